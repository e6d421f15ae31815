//! Opens the database that an analysis command reads.

use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};

use crate::cmd::analysis::ChecksumArgs;
use crate::cmd::offline::{KeyInput, Purpose, Source, StoredKeys};
use crate::cmd::utl::Context;
use crate::cmd::{Error, ErrorKind};
use crate::inspect::analysis::Rows;
use crate::key_file::seed::Verify;

#[derive(Debug, clap::Args)]
pub(in crate::cmd::utl) struct SourceArgs {
    /// Apply the data directory's WAL in memory first, to include the latest writes
    #[arg(long)]
    pub(super) replay: bool,
    /// WAL directory, if it is outside the data directory
    #[arg(long, value_name = "dir")]
    wal_dir: Option<PathBuf>,
    #[command(flatten)]
    checksum: ChecksumArgs,
}

impl SourceArgs {
    pub(in crate::cmd::utl) fn new(replay: bool) -> Self {
        Self { replay, wal_dir: None, checksum: ChecksumArgs::default() }
    }

    /// Opens a database or a key file. `--replay` rules out a key file, which has no WAL.
    pub(super) fn input(&self, argument: &OsStr, context: &Context) -> Result<KeyInput, Error> {
        if self.replay {
            return context.reader.database(argument).map(KeyInput::Database);
        }
        KeyInput::open(argument, self.checksum.verify(Verify::IfHeader), &context.reader)
    }

    pub(in crate::cmd::utl) fn at<'a>(&'a self, path: &'a Path) -> Source<'a> {
        Source { path, wal_dir: self.wal_dir.as_deref() }
    }

    /// Calls `read` on the keys at the value of a revision flag. 0 means the newest revision.
    pub(in crate::cmd::utl) fn read<T>(
        &self,
        input: &KeyInput,
        revision: i64,
        purpose: Purpose,
        context: &mut Context,
        read: impl FnOnce(StoredKeys<'_>, &mut Context) -> Result<T, Error>,
    ) -> Result<T, Error> {
        input.read(self.replay.then_some(purpose), self.wal_dir.as_deref(), revision, context, read)
    }

    /// Calls `read` on a view of the database that does not change.
    pub(in crate::cmd::utl) fn open<T>(
        &self,
        path: &Path,
        purpose: Purpose,
        context: &mut Context,
        read: impl FnOnce(&Rows<'_>, &mut Context) -> Result<T, Error>,
    ) -> Result<T, Error> {
        self.at(path).read(self.replay.then_some(purpose), context, |database, context| {
            read(&Rows::open(database)?, context)
        })
    }
}

/// Warns if a snapshot's SHA-256 is wrong. Use it if the output can be written to a cluster.
pub(super) fn warn_if_damaged(
    rows: &Rows<'_>,
    path: &Path,
    context: &Context,
) -> Result<(), Error> {
    if rows.has_wrong_hash().map_err(Error::new)? {
        context.warn(format_args!(
            "{} is damaged: its SHA-256 does not match, so a key or value may be wrong",
            path.display()
        ));
    }
    Ok(())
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
    failure
        .hints(is_swapped.then(|| format!("the file is the last argument: `ekutl {usage} FILE`")))
}
