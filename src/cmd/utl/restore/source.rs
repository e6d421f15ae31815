//! The input of a restore: opens it, and explains what is wrong with it or missing from it.

use std::fmt::Display;
use std::path::{Path, PathBuf};

use super::{Mode, RestoreArgs, UtlContext};
use crate::backup::{BackupCatalog, RestorePoint, is_backup, is_url, split_location};
use crate::base::text::shell::quote_path;
use crate::cmd::input::{describe_truncation, environment};
use crate::cmd::offline::salvage_hint;
use crate::cmd::utl::backup::parse_target;
use crate::cmd::{Error, Progress};
use crate::format::input::{HistoryRetention, Scratch};
use crate::inspect::restored::{active_alarms, member_around, newest_revision, plausible_revision};
use crate::inspect::{self, Database, OpenError, Opening};
use crate::maintain::{OnDisk, RestoreError, expect_hash};
use crate::pb::etcdserverpb::AlarmType;
use crate::recovery::preflight::CheckedSource;
use crate::recovery::source::{
    AcceptedLosses, CheckedInput, Checks, InputUsage, describe_lone_file, replay,
};
use crate::recovery::{RecoveryInput, SalvageOptions, salvage};
use crate::store::ReplayEnd;

/// An input, and how a restore reads it.
#[derive(Clone, Copy)]
pub(super) struct Reading<'a> {
    pub(super) input: &'a Path,
    /// The input's separate WAL directory.
    pub(super) wal_dir: Option<&'a Path>,
    /// Other hosts restore copies of the input, and a copy of a `db` file has no WAL beside it.
    pub(super) has_other_hosts: bool,
    /// No client can read the history after a bump, but it counts toward the quota.
    pub(super) drops_history: bool,
}

pub(super) struct Opened {
    pub(super) checked: CheckedSource,
    pub(super) is_continuous: bool,
    /// Holds the snapshot that `--to-rev` has cut from the input.
    scratch: Option<Scratch>,
}

impl Opened {
    pub(super) fn sha256(
        &self,
        args: &RestoreArgs,
        context: &UtlContext,
    ) -> Result<Option<[u8; 32]>, Error> {
        let is_verified = !args.force && !args.skip_hash_check;
        Ok(self.checked.sha256(is_verified, &context.reader.opening)?)
    }

    /// Returns the file from which etcdutl would restore the same database. It can be a temporary one.
    pub(super) fn file(&self) -> Option<&Path> {
        let path = self.checked.path();
        (!self.is_continuous && self.scratch.is_none() && !path.is_dir()).then_some(path)
    }
}

/// Opens the input at the revision that the flags choose.
pub(super) fn open(
    reading: Reading<'_>,
    args: &RestoreArgs,
    context: &UtlContext,
) -> Result<Opened, Error> {
    let argument = reading.input;
    let target = parse_target(args.to_rev, args.to_time.as_deref())?;
    let (location, suffix) = split_location(argument);
    let with_suffix = |point: &dyn Display| {
        let mut path = argument.as_os_str().to_owned();
        path.push(format!("@{point}"));
        PathBuf::from(path)
    };
    if suffix.is_some() && !matches!(target, RestorePoint::Latest) {
        return Err(Error::usage("use either LOCATION@..., or --to-rev or --to-time"));
    }
    let (argument, cut) = match target {
        RestorePoint::Latest => (argument.to_owned(), None),
        RestorePoint::Revision(revision) if is_continuous(location) => {
            (with_suffix(&revision), None)
        }
        RestorePoint::Revision(revision) => (argument.to_owned(), Some(revision)),
        RestorePoint::Time(time) if is_backup(location) || is_url(location) => {
            (with_suffix(&time), None)
        }
        RestorePoint::Time(_) => {
            return Err(Error::usage(
                "--to-time needs a continuous backup, because etcd stores no times",
            )
            .hint("use --to-rev"));
        }
    };
    let (checked, is_continuous) = check(Reading { input: &argument, ..reading }, args, context)?;
    let Some(revision) = cut else {
        return Ok(Opened { checked, is_continuous, scratch: None });
    };
    // Check for a CORRUPT alarm now, because the snapshot of an earlier revision has no alarms.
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
    let mut input =
        RecoveryInput { path: checked.path(), wal_dir: None, opening: &context.reader.opening };
    if let CheckedSource::Opened(source) = &checked
        && let Some(member) = source.member()
    {
        input = RecoveryInput { path: member, wal_dir: source.wal_dir(), ..input };
    }
    cut_at(input, revision, &snapshot, args, context)?;
    let (checked, _) =
        check(Reading { input: &snapshot, wal_dir: None, ..reading }, args, context)?;
    Ok(Opened { checked, is_continuous, scratch: Some(scratch) })
}

fn is_continuous(location: &Path) -> bool {
    is_backup(location)
        || is_url(location) && BackupCatalog::open(location, None, &environment()).is_ok()
}

/// Returns whether the same arguments can give a host that runs them later another revision.
pub(super) fn depends_on_the_time(args: &RestoreArgs) -> bool {
    if args.to_rev.is_some() {
        return false;
    }
    let Some(argument) = args.args.first() else { return false };
    let (location, suffix) = split_location(Path::new(argument));
    match args.to_time.as_deref().or(suffix) {
        None | Some("latest") => is_continuous(location),
        Some(time) => time.trim_end().ends_with("ago"),
    }
}

/// Writes a snapshot of `revision`, which can be in the database's history or in the WAL.
fn cut_at(
    input: RecoveryInput<'_>,
    revision: i64,
    out: &Path,
    args: &RestoreArgs,
    context: &UtlContext,
) -> Result<(), Error> {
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

/// Unpacks the input, replays its WAL, and checks it. Also returns whether it is a continuous backup.
fn check(
    reading: Reading<'_>,
    args: &RestoreArgs,
    context: &UtlContext,
) -> Result<(CheckedSource, bool), Error> {
    let history =
        if reading.drops_history { HistoryRetention::Drop } else { HistoryRetention::DropIfLarge };
    let input = context.reader.input_with(reading.input, reading.wal_dir, history)?;
    let path = input.path().to_owned();
    // The restore itself reports every error with etcdutl's message.
    if context.mode == Mode::Compat {
        return Ok((CheckedSource::AsEtcdutl(path), false));
    }
    if path.exists() {
        inspect::expect_database(&path)?;
    }
    let may_lack_hash = path.is_dir() || args.skip_hash_check || args.force;
    if !may_lack_hash || !path.exists() {
        expect_hash(&OnDisk::default(), &path).map_err(|error| explain(&path, error, context))?;
    }
    let accept = match (args.force, args.skip_hash_check) {
        (true, _) => AcceptedLosses::Everything,
        (false, true) => AcceptedLosses::WrongHash,
        (false, false) => AcceptedLosses::Nothing,
    };
    // With `--to-rev`, include uncommitted entries by default, because the revision already says
    // which are wanted.
    let include_uncommitted = args.include_uncommitted.or(args.to_rev.map(|_| true));
    let mut checks = Checks { accept, include_uncommitted, ..Checks::new(InputUsage::Restore) };
    let ignored_member = if reading.has_other_hosts { member_around(&path) } else { None };
    if ignored_member.is_some() {
        checks.replay = Some(false);
    }
    let source = input.open_source(checks, &context.reader)?;
    if let Some(member) = &ignored_member {
        let member = RecoveryInput { path: member, ..input.files(&context.reader.opening) };
        expect_nothing_in_wal(&source, member, args, context)?;
    }
    Ok((CheckedSource::Opened(Box::new(source)), input.backup.is_some()))
}

/// Refuses to restore the `db` file `source` alone if the WAL of `member` has later revisions.
fn expect_nothing_in_wal(
    source: &CheckedInput,
    member: RecoveryInput<'_>,
    args: &RestoreArgs,
    context: &UtlContext,
) -> Result<(), Error> {
    let file = source.path().display();
    let is_committed_only = args.include_uncommitted == Some(false);
    let end = if is_committed_only { ReplayEnd::Committed } else { ReplayEnd::Last };
    let replayed = replay(member, None, end).map_err(|error| error.to_string());
    let logged = replayed.and_then(|replayed| match &replayed.corruption {
        Some(corruption) => Err(corruption.clone()),
        None => Ok(replayed.view.revision()),
    });
    let logged = match logged {
        Ok(revision) => revision.min(args.to_rev.unwrap_or(i64::MAX)).unsigned_abs(),
        Err(reason) => {
            context.warn(describe_lone_file(source.path(), &reason));
            return Ok(());
        }
    };
    let read = |database: &Database<'_>| match plausible_revision(database)? {
        Some(revision) => Ok(revision),
        None => newest_revision(database),
    };
    let stored = source.with_database(member.opening, read)?;
    if logged <= stored {
        return Ok(());
    }
    let text = format!(
        "{file} has revision {stored}, but its WAL goes on to {logged}; with other hosts, the file \
         is restored without its WAL"
    );
    if args.force {
        context.warn(text);
        return Ok(());
    }
    let flags = context.reader.input_flags.as_deref().unwrap_or_default();
    let salvage = salvage_hint(&context.reader.name_of(member.path), member.wal_dir, flags);
    Err(Error::new(text)
        .hint(format!("{salvage}, on every host"))
        .hint("to leave out those writes, add --force"))
}

/// Replaces an error with its cause. A truncated file or a wrong file also has no hash.
fn explain(path: &Path, error: RestoreError, context: &UtlContext) -> Error {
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
