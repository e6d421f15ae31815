//! Opens the database that a command reads, and explains a refusal.

use std::path::Path;

use super::{Reader, salvage_hint};
use crate::cmd::input::describe_truncation;
use crate::cmd::{Error, ErrorKind, Progress};
use crate::inspect::restored::member_around;
use crate::inspect::verify::VerifyError;
use crate::inspect::{Database, DiskError};
use crate::maintain::{DefragError, LockError, RestoreError};
use crate::recovery::source::{self, Accept, Checks, LossKind, Refusal, SourceError, Usage};
use crate::recovery::{Input, WalHistory, WalUse, with_wal_history};

// The flags that say how much of an input a reader requires.
#[derive(Debug, Clone, Copy, Default, clap::Args)]
pub(crate) struct CheckArgs {
    /// Go on even if keys could be wrong or missing
    #[arg(long)]
    pub(crate) force: bool,
    /// Apply the WAL in memory even if the member runs; =false reads only the database
    #[arg(long, value_name = "bool", num_args = 0..=1, default_missing_value = "true", hide_short_help = true)]
    pub(crate) replay: Option<bool>,
    /// Apply WAL entries that are not known to be committed, even a range delete; =false omits all
    #[arg(long, value_name = "bool", num_args = 0..=1, default_missing_value = "true", hide_short_help = true)]
    pub(crate) include_uncommitted: Option<bool>,
}

impl CheckArgs {
    pub(crate) fn checks(self) -> Checks<'static> {
        let Self { force, replay, include_uncommitted } = self;
        let accept = if force { Accept::Everything } else { Accept::Nothing };
        Checks { accept, replay, include_uncommitted, ..Checks::new(Usage::Read) }
    }
}

/// A snapshot, database file or data directory.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Source<'a> {
    pub(crate) path: &'a Path,
    pub(crate) wal_dir: Option<&'a Path>,
}

type Opener = fn(Input<'_>, Checks<'_>) -> Result<source::Source, SourceError>;

impl Source<'_> {
    /// Checks the input, replays its WAL, and prints the warnings.
    pub(crate) fn open(self, checks: Checks<'_>, reader: &Reader) -> Result<source::Source, Error> {
        self.open_with(source::open, checks, reader)
    }

    /// Like [`Self::open`], without the replay.
    pub(crate) fn check(self, checks: Checks<'_>, reader: &Reader) -> Result<(), Error> {
        self.open_with(source::check, checks, reader).map(drop)
    }

    /// Calls `read` on a view of the database that does not change. `read` also gets the `context`.
    pub(crate) fn read<C: AsRef<Reader>, T>(
        self,
        flags: CheckArgs,
        context: &mut C,
        read: impl FnOnce(&Database<'_>, &mut C) -> Result<T, Error>,
    ) -> Result<T, Error> {
        let source = self.open(flags.checks(), context.as_ref())?;
        source.with_database(&context.as_ref().opening.clone(), |database| read(database, context))
    }

    /// Checks the input, and calls `read` with the history of the database and the WAL together.
    pub(crate) fn open_wal_history<C: AsRef<Reader>, T>(
        self,
        flags: CheckArgs,
        usage: WalUse,
        context: &mut C,
        read: impl FnOnce(&WalHistory<'_>, &mut C) -> Result<T, Error>,
    ) -> Result<T, Error> {
        if flags.replay == Some(false) || flags.include_uncommitted == Some(true) {
            return Err(Error::usage(
                "--from-wal reads the committed WAL entries, so it cannot be used with \
                 --replay=false or --include-uncommitted",
            ));
        }
        self.check(flags.checks(), context.as_ref())?;
        self.read_wal_history(usage, context, read)
    }

    /// Like [`Self::open_wal_history`], for an input that is already open.
    pub(crate) fn read_wal_history<C: AsRef<Reader>, T>(
        self,
        usage: WalUse,
        context: &mut C,
        read: impl FnOnce(&WalHistory<'_>, &mut C) -> Result<T, Error>,
    ) -> Result<T, Error> {
        let opening = context.as_ref().opening.clone();
        let input = Input { path: self.path, wal_dir: self.wal_dir, opening: &opening };
        let progress = Progress::start(context.as_ref().mode, "reading the WAL");
        with_wal_history(input, usage, |history| {
            drop(progress);
            for warning in &history.warnings {
                context.as_ref().warn(format_args!("{}: {warning}", self.path.display()));
            }
            read(history, context)
        })?
    }

    fn open_with(
        self,
        open: Opener,
        checks: Checks<'_>,
        reader: &Reader,
    ) -> Result<source::Source, Error> {
        let Self { path, wal_dir } = self;
        if wal_dir.is_some() && !path.is_dir() && member_around(path).is_none() {
            let flag = wal_flag(checks.usage);
            return Err(Error::usage(format!("{flag} needs a data directory as input")));
        }
        let omitted = reader.omission(path);
        let checks =
            Checks { omitted: omitted.as_deref(), requires_hash: reader.requires_hash, ..checks };
        let progress = Progress::start(reader.mode, "verifying");
        let opened = open(Input { path, wal_dir, opening: &reader.opening }, checks);
        drop(progress);
        let source = opened.map_err(|error| self.explain(error, checks.usage, reader))?;
        if source.is_running() {
            reader.warn_about_lost_meta(path);
        }
        source.warnings.iter().for_each(|warning| reader.warn(warning));
        Ok(source)
    }

    fn explain(self, error: SourceError, usage: Usage, reader: &Reader) -> Error {
        match error {
            SourceError::Refused(refusal) => self.explain_refusal(&refusal, usage, reader),
            SourceError::UncommittedDelete { .. } if reader.input_flags.is_none() => {
                Error::new(error).hint("to leave out the uncommitted entries, add --force")
            }
            SourceError::UncommittedDelete { .. } => Error::new(error).hint(
                "add --include-uncommitted=true if the delete succeeded, or \
                 --include-uncommitted=false to leave out all uncommitted entries",
            ),
            SourceError::InUse { file } if usage == Usage::Defragment => {
                let error = DefragError::Lock(LockError::Disk(DiskError::Locked { file }));
                super::defrag_error(self.path, &error)
            }
            SourceError::InUse { file } => RestoreError::InUse { file }.into(),
            SourceError::Unreadable(VerifyError::Open(error)) => error.into(),
            SourceError::Unreadable(error) => Error::new(error),
        }
    }

    fn explain_refusal(self, refusal: &Refusal, usage: Usage, reader: &Reader) -> Error {
        let mut error = Error::new(refusal);
        let name = reader.name_of(&refusal.path);
        let flags = reader.input_flags.as_deref().unwrap_or_default();
        if refusal.has(LossKind::NoWal) {
            let advice = match reader.accepts_wal_dir {
                true => format!("use {}", wal_flag(usage)),
                false => salvage_hint(&name, Some(Path::new("WAL_DIR")), flags),
            };
            error = error.hint(format_args!("if the WAL is stored elsewhere, {advice}"));
        }
        if refusal.is_damage() {
            let truncation = describe_truncation(self.path);
            let salvage = match &reader.input_flags {
                Some(flags) => salvage_hint(&name, self.wal_dir, flags),
                None => "recover the keys with `ekutl salvage`, and use its snapshot".to_owned(),
            };
            error = error
                .with_kind(ErrorKind::Damage)
                .hints(truncation.map(|text| format!("{text}; download it again")))
                .hint(salvage);
        }
        let force = match usage {
            Usage::Read => "to read it as it is, add --force",
            Usage::Serve | Usage::Restore => "to restore it as it is, add --force",
            Usage::Defragment => "to erase what `salvage` could recover, add --force",
        };
        let is_final = refusal.has(LossKind::NoDatabase)
            || usage == Usage::Restore && refusal.has(LossKind::Unreadable)
            || reader.requires_hash && refusal.has(LossKind::WrongHash);
        error.hints((!is_final).then_some(force))
    }
}

/// In a restore, `--wal-dir` names the output.
fn wal_flag(usage: Usage) -> &'static str {
    if usage == Usage::Restore { "--source-wal-dir" } else { "--wal-dir" }
}
