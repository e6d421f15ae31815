//! `backup restore`: writes a snapshot of one revision.

use std::path::PathBuf;
use std::time::Duration;

use super::command::{SourceArgs, keyring, with_progress};
use crate::backup::{RestoreOptions, RestorePoint, is_url};
use crate::base::text::shell::quote_path;
use crate::cmd::analysis::{SummaryFormat, count, reject_age_name};
use crate::cmd::output::{escape_controls, humanize};
use crate::cmd::period::{parse_period, parse_time};
use crate::cmd::utl::UtlContext;
use crate::cmd::{Error, Exit};
use crate::format::input::HistoryRetention;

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
    /// Leave out the earlier revisions (default: only if they take much space)
    #[arg(long, value_name = "bool", num_args = 0..=1, default_missing_value = "true")]
    compact: Option<bool>,
    #[command(flatten)]
    source: SourceArgs,
}

/// Returns what `--to-rev` and `--to-time` choose.
pub(in crate::cmd::utl) fn parse_target(
    revision: Option<i64>,
    time: Option<&str>,
) -> Result<RestorePoint, Error> {
    match (revision, time) {
        (None, None) => Ok(RestorePoint::Latest),
        (Some(revision @ 1..), None) => Ok(RestorePoint::Revision(revision)),
        (Some(_), None) => Err(Error::usage("--to-rev must be at least 1")),
        (None, Some(time)) => parse_time(time)
            .map(RestorePoint::Time)
            .map_err(|error| Error::usage(format!("--to-time: {error}"))),
        (Some(_), Some(_)) => Err(Error::usage("use either --to-rev or --to-time")),
    }
}

pub(super) fn run(
    args: &RestoreArgs,
    format: SummaryFormat,
    context: &mut UtlContext,
) -> Result<Exit, Error> {
    let target = parse_target(args.to_rev, args.to_time.as_deref())?;
    let path = (args.out.as_deref())
        .filter(|path| path.file_name().is_some() && path.as_os_str() != "-" && !is_url(path))
        .ok_or_else(|| Error::usage("--out must name the local snapshot file to create"))?;
    reject_age_name(path).map_err(|error| {
        Error::usage(error.hint("choose another name, and encrypt it with `age`"))
    })?;
    let backup = args.source.open()?;
    let options = RestoreOptions {
        keyring: keyring(context),
        min_lease_ttl: args.min_lease_ttl.unwrap_or_default(),
        history: match args.compact {
            None => HistoryRetention::DropIfLarge,
            Some(true) => HistoryRetention::Drop,
            Some(false) => HistoryRetention::Keep,
        },
    };
    let mut restored = with_progress(context, "restoring", |progress| {
        backup.restore(target, path, &options, progress)
    })?;
    if restored.size_bytes >= DEFAULT_QUOTA {
        restored.warnings.push("the snapshot exceeds etcd's default --quota-backend-bytes".into());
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
