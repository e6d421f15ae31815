//! The input of a restore: opens it, and explains what is wrong with it or missing from it.

use std::fmt::Display;
use std::path::{Path, PathBuf};

use super::{Context, Mode, RestoreArgs};
use crate::backup::{Backup, Target, is_backup, is_url, split_location};
use crate::base::text::shell::quote_path;
use crate::cmd::input::{describe_truncation, environment};
use crate::cmd::utl::backup::parse_target;
use crate::cmd::{Error, Progress};
use crate::format::input::{History, Scratch};
use crate::inspect::restored::active_alarms;
use crate::inspect::{self, OpenError, Opening};
use crate::maintain::{OnDisk, RestoreError, expect_hash};
use crate::pb::etcdserverpb::AlarmType;
use crate::recovery::preflight::CheckedSource;
use crate::recovery::source::{Accept, Checks, Usage};
use crate::recovery::{Input, SalvageOptions, salvage};

pub(super) struct Opened {
    pub(super) checked: CheckedSource,
    /// Holds the snapshot that `--to-rev` has cut from the input.
    _scratch: Option<Scratch>,
}

/// Opens the input at the revision that the flags choose.
pub(super) fn open(
    argument: &Path,
    wal_dir: Option<&Path>,
    args: &RestoreArgs,
    context: &Context,
) -> Result<Opened, Error> {
    let target = parse_target(args.to_rev, args.to_time.as_deref())?;
    let (location, suffix) = split_location(argument);
    let with_suffix = |point: &dyn Display| {
        let mut path = argument.as_os_str().to_owned();
        path.push(format!("@{point}"));
        PathBuf::from(path)
    };
    let (argument, cut) = match target {
        Target::Latest => (argument.to_owned(), None),
        _ if suffix.is_some() => {
            return Err(Error::usage("use either LOCATION@..., or --to-rev or --to-time"));
        }
        Target::Revision(revision) if is_continuous(location) => (with_suffix(&revision), None),
        Target::Revision(revision) => (argument.to_owned(), Some(revision)),
        Target::Time(time) if is_backup(location) || is_url(location) => (with_suffix(&time), None),
        Target::Time(_) => {
            return Err(Error::usage(
                "--to-time needs a continuous backup, because etcd stores no times",
            )
            .hint("use --to-rev"));
        }
    };
    let checked = check(&argument, wal_dir, args, context)?;
    let Some(revision) = cut else {
        return Ok(Opened { checked, _scratch: None });
    };
    // The snapshot of an earlier revision has no alarms.
    if let CheckedSource::Opened(source) = &checked
        && source
            .with_database(&context.reader.opening, active_alarms)?
            .contains(&AlarmType::Corrupt)
    {
        let text = "the input has an active CORRUPT alarm, which --to-rev clears";
        if !args.force {
            return Err(Error::new(text).hint("if the data is from a healthy member, add --force"));
        }
        context.warn(text);
    }
    let scratch = Scratch::new(&context.reader.opening.temporary)?;
    let snapshot = scratch.path().join("snapshot.db");
    let wal_dir = match &checked {
        CheckedSource::Opened(source) => source.wal_dir(),
        CheckedSource::AsEtcdutl(_) => wal_dir,
    };
    cut_at(checked.path(), wal_dir, revision, &snapshot, args, context)?;
    let checked = check(&snapshot, None, args, context)?;
    Ok(Opened { checked, _scratch: Some(scratch) })
}

fn is_continuous(location: &Path) -> bool {
    is_backup(location) || is_url(location) && Backup::open(location, None, &environment()).is_ok()
}

/// Returns whether the same arguments can give a host that runs them later another revision.
pub(super) fn depends_on_the_time(args: &RestoreArgs) -> bool {
    let Some(argument) = args.args.first().filter(|_| args.to_rev.is_none()) else { return false };
    let (location, suffix) = split_location(Path::new(argument));
    match args.to_time.as_deref().or(suffix) {
        None | Some("latest") => is_continuous(location),
        Some(time) => time.trim_end().ends_with("ago"),
    }
}

/// Writes a snapshot of `revision`, which can be in the database's history or in the WAL.
fn cut_at(
    path: &Path,
    wal_dir: Option<&Path>,
    revision: i64,
    out: &Path,
    args: &RestoreArgs,
    context: &Context,
) -> Result<(), Error> {
    let member = inspect::restored::member_around(path);
    let input = Input {
        path: member.as_deref().unwrap_or(path),
        wal_dir,
        opening: &context.reader.opening,
    };
    let options = SalvageOptions {
        to_revision: Some(revision),
        include_uncommitted: args.include_uncommitted.or(Some(true)),
        ..SalvageOptions::default()
    };
    let _progress = Progress::start(context.mode, "going back");
    let report = salvage(input, out, &options)?;
    if !report.has_loss() && report.revision == revision {
        return Ok(());
    }
    let problems = report.problems.iter().map(|problem| format!("\n{problem}"));
    let text =
        format!("cannot rebuild all keys of revision {revision}{}", String::from_iter(problems));
    if !args.force || report.revision != revision {
        return Err(Error::new(text).hint("choose another revision, or an older backup"));
    }
    context.warn(text);
    Ok(())
}

/// Unpacks the input, replays its WAL, and checks it.
fn check(
    argument: &Path,
    wal_dir: Option<&Path>,
    args: &RestoreArgs,
    context: &Context,
) -> Result<CheckedSource, Error> {
    // No client can read the history after --mark-compacted, but it counts toward the quota.
    let history = if args.mark_compacted { History::Drop } else { History::DropIfLarge };
    let input = context.reader.input_with(argument, wal_dir, history)?;
    let path = input.path().to_owned();
    // The restore itself reports every error with etcdutl's message.
    if context.mode == Mode::Compat {
        return Ok(CheckedSource::AsEtcdutl(path));
    }
    if path.exists() {
        inspect::expect_database(&path)?;
    }
    if !path.is_dir() && !args.skip_hash_check && !args.force || !path.exists() {
        expect_hash(&OnDisk::default(), &path).map_err(|error| explain(&path, error, context))?;
    }
    let accept = match (args.force, args.skip_hash_check) {
        (true, _) => Accept::Everything,
        (false, true) => Accept::WrongHash,
        (false, false) => Accept::Nothing,
    };
    // A revision says by itself whether an uncommitted entry is wanted.
    let include_uncommitted = args.include_uncommitted.or(args.to_rev.map(|_| true));
    let checks = Checks { accept, include_uncommitted, ..Checks::new(Usage::Restore) };
    let source = input.open_source(checks, &context.reader)?;
    Ok(CheckedSource::Opened(Box::new(source)))
}

/// Replaces an error with its cause. A truncated file or a wrong file also has no hash.
fn explain(path: &Path, error: RestoreError, context: &Context) -> Error {
    if !matches!(error, RestoreError::NoHash) {
        return error.into();
    }
    if let Some(message) = describe_truncation(path) {
        let name = context.reader.display(&path.to_string_lossy());
        let name = quote_path(Path::new(&name));
        return Error::new(message)
            .hint(format!("download it again, or run `ekutl doctor {name}`"));
    }
    match inspect::with_database::<_, OpenError>(path, &Opening::default(), |_| Ok(())) {
        Err(cause) => cause.into(),
        Ok(()) => Error::from(error).hint(
            "a member's own database has no hash; restore its data directory, or add \
             --skip-hash-check",
        ),
    }
}
