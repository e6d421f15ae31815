//! Opens the database that a command reads, and explains a refusal.

use std::path::Path;

use super::{InputReader, salvage_hint};
use crate::base::diagnostic::Diagnostic;
use crate::base::text::count;
use crate::cmd::input::{Opened, describe_truncation, warn_about_lost_meta};
use crate::cmd::output::yield_locks_while_blocked;
use crate::cmd::{Error, ErrorKind, Progress};
use crate::inspect::restored::member_around;
use crate::inspect::verify::VerifyError;
use crate::inspect::{Database, DiskError};
use crate::maintain::{DefragError, LockError, RestoreError};
use crate::recovery::source::{
    self, AcceptedLosses, CheckedInputError, Checks, InputUsage, LossKind, RefusedInput,
};
use crate::recovery::{RecoveryInput, WalHistory, WalUse, with_wal_history};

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
        let accept = if force { AcceptedLosses::Everything } else { AcceptedLosses::Nothing };
        Checks { accept, replay, include_uncommitted, ..Checks::new(InputUsage::Read) }
    }
}

type Opener = fn(RecoveryInput<'_>, Checks<'_>) -> Result<source::CheckedInput, CheckedInputError>;

impl Opened {
    /// Checks the input, replays its WAL, and prints the warnings.
    pub(crate) fn open_source(
        &self,
        checks: Checks<'_>,
        reader: &InputReader,
    ) -> Result<source::CheckedInput, Error> {
        self.open_with(source::open, checks, reader)
    }

    /// Like [`Self::open_source`], without the replay.
    pub(crate) fn check(&self, checks: Checks<'_>, reader: &InputReader) -> Result<(), Error> {
        self.open_with(source::check, checks, reader).map(drop)
    }

    /// Calls `read` on a view of the database that does not change. `read` also gets the `context`.
    pub(crate) fn read<C: AsRef<InputReader>, T>(
        &self,
        flags: CheckArgs,
        context: &mut C,
        read: impl FnOnce(&Database<'_>, &mut C) -> Result<T, Error>,
    ) -> Result<T, Error> {
        let source = self.open_source(flags.checks(), context.as_ref())?;
        source.with_database(&context.as_ref().opening.clone(), |database| read(database, context))
    }

    /// Checks the input, and calls `read` with the history of the database and the WAL together.
    pub(crate) fn open_wal_history<C: AsRef<InputReader>, T>(
        &self,
        flags: CheckArgs,
        usage: WalUse,
        context: &mut C,
        read: impl FnOnce(&WalHistory<'_>, &mut C) -> Result<T, Error>,
    ) -> Result<T, Error> {
        if flags.replay == Some(false) {
            return Err(Error::usage("--from-wal cannot be used with --replay=false"));
        }
        let mut source = self.open_source(flags.checks(), context.as_ref())?;
        source.discard_replay();
        self.read_wal_history(&source, usage, context, read)
    }

    /// Like [`Self::open_wal_history`], for an input that is already open as `source`.
    pub(crate) fn read_wal_history<C: AsRef<InputReader>, T>(
        &self,
        source: &source::CheckedInput,
        usage: WalUse,
        context: &mut C,
        read: impl FnOnce(&WalHistory<'_>, &mut C) -> Result<T, Error>,
    ) -> Result<T, Error> {
        let opening = context.as_ref().opening.clone();
        let input =
            RecoveryInput { path: source.member().unwrap_or(self.path()), ..self.files(&opening) };
        let progress = Progress::start(context.as_ref().mode, "reading the WAL");
        with_wal_history(input, usage, source.includes_uncommitted(), |history| {
            drop(progress);
            for warning in &history.warnings {
                context.as_ref().warn(format_args!("{}: {warning}", self.path().display()));
            }
            read(history, context)
        })?
    }

    fn open_with(
        &self,
        open: Opener,
        checks: Checks<'_>,
        reader: &InputReader,
    ) -> Result<source::CheckedInput, Error> {
        let path = self.path();
        if self.wal_dir().is_some() && !path.is_dir() && member_around(path).is_none() {
            let flag = wal_flag(checks.usage);
            return Err(Error::usage(format!("{flag} needs a data directory as input")));
        }
        let checks =
            Checks { omitted: self.omission(), requires_hash: reader.requires_hash, ..checks };
        if checks.usage == InputUsage::Read {
            yield_locks_while_blocked();
        }
        let progress = Progress::start(reader.mode, "verifying");
        let opened = open(self.files(&reader.opening), checks);
        drop(progress);
        self.note_replay(opened.as_ref().ok(), checks, reader);
        let source = opened.map_err(|error| self.explain(error, checks.usage, reader))?;
        if source.is_running() {
            warn_about_lost_meta(self);
        }
        source.warnings.iter().for_each(|warning| reader.warn(warning));
        Ok(source)
    }

    /// Says what a configured WAL has added, because it can be newer than the user expects.
    fn note_replay(
        &self,
        source: Option<&source::CheckedInput>,
        checks: Checks<'_>,
        reader: &InputReader,
    ) {
        if checks.replay == Some(false) {
            return;
        }
        let Some(mut text) = self.describe_configured_wal() else { return };
        if let Some(replayed) = source.and_then(source::CheckedInput::replayed)
            && replayed.to > replayed.from
        {
            text += &format!("; applied {}", count(replayed.to - replayed.from, "entry"));
            if checks.usage == InputUsage::Read && reader.input_flags.is_some() {
                text += ", which --replay=false leaves out";
            }
        }
        reader.note(Diagnostic::lone_note(text));
    }

    fn explain(&self, error: CheckedInputError, usage: InputUsage, reader: &InputReader) -> Error {
        match error {
            CheckedInputError::Refused(refusal) => self.explain_refusal(&refusal, usage, reader),
            CheckedInputError::UncommittedDelete { .. } if reader.input_flags.is_none() => {
                Error::new(error).hint("to leave out the uncommitted entries, add --force")
            }
            CheckedInputError::UncommittedDelete { .. } => explain_uncommitted(error),
            CheckedInputError::InUse { file } if usage == InputUsage::Defragment => {
                let error = DefragError::Lock(LockError::Disk(DiskError::Locked { file }));
                super::defrag_error(self.path(), &error)
            }
            CheckedInputError::InUse { file } => RestoreError::InUse { file }.into(),
            CheckedInputError::Unreadable(VerifyError::Open(error)) => error.into(),
            CheckedInputError::Unreadable(error) => Error::new(error),
        }
    }

    fn explain_refusal(
        &self,
        refusal: &RefusedInput,
        usage: InputUsage,
        reader: &InputReader,
    ) -> Error {
        let mut error = Error::new(refusal);
        let name = reader.name_of(&refusal.path);
        let flags = reader.input_flags.as_deref().unwrap_or_default();
        if refusal.has(LossKind::NoWal) {
            let advice = if reader.accepts_wal_dir {
                format!("use {}", wal_flag(usage))
            } else {
                salvage_hint(&name, Some(Path::new("WAL_DIR")), flags)
            };
            error = error.hint(format_args!("if the WAL is stored elsewhere, {advice}"));
        }
        if refusal.is_damage() {
            let truncation = describe_truncation(self.path());
            let salvage = match &reader.input_flags {
                Some(flags) => salvage_hint(&name, self.wal_dir(), flags),
                None => "recover the keys with `ekutl salvage`, and use its snapshot".to_owned(),
            };
            error = error
                .with_kind(ErrorKind::Damage)
                .hints(truncation.map(|text| format!("{text}; download it again")))
                .hint(salvage);
        }
        let force = match usage {
            InputUsage::Read => "to read it as it is, add --force",
            InputUsage::Serve | InputUsage::Restore => "to restore it as it is, add --force",
            InputUsage::Defragment => "to erase what `salvage` could recover, add --force",
        };
        let cannot_be_forced = refusal.has(LossKind::NoDatabase)
            || (usage == InputUsage::Restore && refusal.has(LossKind::Unreadable))
            || (reader.requires_hash && refusal.has(LossKind::WrongHash));
        if cannot_be_forced { error } else { error.hint(force) }
    }
}

/// Adds the choices to [`SourceError::UncommittedDelete`].
pub(crate) fn explain_uncommitted(error: CheckedInputError) -> Error {
    Error::new(error).hint(
        "add --include-uncommitted=true if the delete succeeded, or --include-uncommitted=false \
         to leave out all uncommitted entries",
    )
}

/// In a restore, `--wal-dir` names the output.
fn wal_flag(usage: InputUsage) -> &'static str {
    if usage == InputUsage::Restore { "--source-wal-dir" } else { "--wal-dir" }
}
