//! Opens the database that an analysis command reads.

use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};

use crate::cmd::analysis::ChecksumArgs;
use crate::cmd::input::Opened;
use crate::cmd::offline::{CheckArgs, KeyInput, StoredKeys};
use crate::cmd::utl::UtlContext;
use crate::cmd::{Error, ErrorKind};
use crate::inspect::analysis::StoredRevisions;
use crate::keys::key_file::seed::Verify;
use crate::recovery::source::CheckedInput;
use crate::recovery::{WalHistory, WalUse};

#[derive(Debug, clap::Args)]
pub(in crate::cmd::utl) struct SourceArgs {
    /// WAL directory, if it is outside the data directory
    #[arg(long, value_name = "dir")]
    wal_dir: Option<PathBuf>,
    #[command(flatten)]
    checks: CheckArgs,
    #[command(flatten)]
    checksum: ChecksumArgs,
}

impl SourceArgs {
    pub(super) fn new(checks: CheckArgs) -> Self {
        Self { wal_dir: None, checks, checksum: ChecksumArgs::default() }
    }

    pub(super) fn force(&self) -> bool {
        self.checks.force
    }

    /// Opens a database or a key file.
    pub(super) fn input(&self, argument: &OsStr, context: &UtlContext) -> Result<KeyInput, Error> {
        let verify = self.checksum.verify(Verify::IfHeader);
        KeyInput::open(argument, self.wal_dir.as_deref(), verify, &context.reader)
    }

    /// Checks a database, and replays its WAL.
    pub(super) fn source(
        &self,
        input: &Opened,
        context: &UtlContext,
    ) -> Result<CheckedInput, Error> {
        input.open_source(self.checks.checks(), &context.reader)
    }

    /// Calls `read` on the keys at the value of a revision flag. 0 means the newest revision.
    pub(super) fn read<T>(
        &self,
        input: &KeyInput,
        revision: i64,
        context: &mut UtlContext,
        read: impl FnOnce(StoredKeys<'_>, &mut UtlContext) -> Result<T, Error>,
    ) -> Result<T, Error> {
        input.read(self.checks, revision, context, read)
    }

    /// Calls `read` on a view of the database that does not change.
    pub(super) fn open<T>(
        &self,
        input: &Opened,
        context: &mut UtlContext,
        read: impl FnOnce(&StoredRevisions<'_>, &mut UtlContext) -> Result<T, Error>,
    ) -> Result<T, Error> {
        input.read(self.checks, context, |database, context| {
            read(&StoredRevisions::open(database)?, context)
        })
    }

    /// Calls `read` with the history that the database and the WAL hold together.
    pub(super) fn open_wal_history<T>(
        &self,
        input: &Opened,
        usage: WalUse,
        context: &mut UtlContext,
        read: impl FnOnce(&WalHistory<'_>, &mut UtlContext) -> Result<T, Error>,
    ) -> Result<T, Error> {
        input.open_wal_history(self.checks, usage, context, read)
    }
}

/// Returns the only positional argument.
pub(in crate::cmd::utl) fn one_input<'a>(
    command: &str,
    args: &'a [OsString],
) -> Result<&'a OsStr, Error> {
    match args {
        [input] => Ok(input),
        _ => Err(Error::usage(format!("{command} takes one snapshot, database or data directory"))),
    }
}

/// Adds a hint if the input is missing, but the first argument exists as a path.
pub(in crate::cmd::utl) fn explain_order(failure: Error, args: &[OsString], usage: &str) -> Error {
    let is_swapped = *failure.kind() == ErrorKind::NoInput
        && matches!(args, [first, _, ..] if Path::new(first).exists());
    if !is_swapped {
        return failure;
    }
    failure.hint(format!("the file is the last argument: `ekutl {usage} FILE`"))
}
