//! `backup restore`: writes a snapshot of one revision.

use std::path::PathBuf;
use std::time::Duration;

use super::command::{SourceArgs, keyring, with_progress};
use crate::backup::{RestoreOptions, Target, is_url};
use crate::cmd::analysis::{SummaryFormat, count};
use crate::cmd::output::{escape_controls, humanize};
use crate::cmd::period::{parse_period, parse_time};
use crate::cmd::utl::Context;
use crate::cmd::{Error, Exit};
use crate::input::History;
use crate::text::shell::quote_path;

const DEFAULT_QUOTA: u64 = 2 << 30;

#[derive(Debug, clap::Args)]
pub(super) struct RestoreArgs {
    /// Snapshot file to create
    #[arg(long, value_name = "path")]
    out: Option<PathBuf>,
    /// Restore this revision
    #[arg(long, value_name = "int", visible_alias = "rev")]
    to_rev: Option<i64>,
    /// Restore the last revision by this time: RFC 3339, or an age such as "2m ago"
    #[arg(long, value_name = "time")]
    to_time: Option<String>,
    /// Raise shorter lease TTLs to this, so that their keys do not expire soon after the start
    #[arg(long, value_name = "period", value_parser = parse_period)]
    min_lease_ttl: Option<Duration>,
    /// Write only the keys that exist at the revision, without their history
    #[arg(long)]
    compact: bool,
    #[command(flatten)]
    source: SourceArgs,
}

impl RestoreArgs {
    fn target(&self) -> Result<Target, String> {
        match (self.to_rev, &self.to_time) {
            (None, None) => Ok(Target::Latest),
            (Some(revision @ 1..), None) => Ok(Target::Revision(revision)),
            (Some(_), None) => Err("--to-rev must be at least 1".into()),
            (None, Some(time)) => {
                parse_time(time).map(Target::Time).map_err(|error| format!("--to-time: {error}"))
            }
            (Some(_), Some(_)) => Err("use either --to-rev or --to-time".into()),
        }
    }
}

pub(super) fn run(
    args: &RestoreArgs,
    format: SummaryFormat,
    context: &mut Context,
) -> Result<Exit, Error> {
    let target = args.target().map_err(Error::usage)?;
    let path = (args.out.as_deref())
        .filter(|path| path.file_name().is_some() && path.as_os_str() != "-" && !is_url(path))
        .ok_or_else(|| Error::usage("--out must name the local snapshot file to create"))?;
    let backup = args.source.open()?;
    let options = RestoreOptions {
        keyring: keyring(context),
        min_lease_ttl: args.min_lease_ttl.unwrap_or_default(),
        history: if args.compact { History::Drop } else { History::KeepAndWarn },
    };
    let mut restored = with_progress(context, "restoring", |progress| {
        backup.restore(target, path, &options, progress)
    })?;
    if restored.size_bytes >= DEFAULT_QUOTA {
        restored.warnings.push("the snapshot exceeds etcd's default --quota-backend-bytes".into());
    }
    if path.extension().is_some_and(|extension| extension == "age") {
        restored.warnings.push("this .age file is not encrypted; encrypt it with `age`".into());
    }
    for warning in &restored.warnings {
        context.warn(warning);
    }
    format.write(&restored, &mut context.out, |restored, out| {
        let seen = restored.time.map(|time| format!(", first seen at {time}")).unwrap_or_default();
        writeln!(out, "Restored revision {} of {}{seen}", restored.revision, restored.chain)?;
        writeln!(
            out,
            "Wrote {}: {}, {} since the snapshot, {}",
            escape_controls(&quote_path(path)),
            humanize(restored.size_bytes),
            count(restored.changes, "change"),
            count(restored.leases as u64, "lease"),
        )
    })?;
    Ok(Exit::Success)
}
