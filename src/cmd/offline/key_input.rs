//! Opens an input that is either a database or a key file.

use std::ffi::OsStr;
use std::fs::File;
use std::path::Path;
use std::rc::Rc;

use super::{CheckArgs, InputReader};
use crate::base::diagnostic::Diagnostic;
use crate::cmd::analysis::{key_file_hint, may_be_error_message, misnamed_map};
use crate::cmd::input::{InputArgs, Opened, WalChoice, open_for_checks};
use crate::cmd::output::escape_controls;
use crate::cmd::{Error, Exit, Mode};
use crate::format::input::InputOptions;
use crate::inspect::Opening;
use crate::inspect::analysis::{FileSource, StoredRevisions};
use crate::keys::analysis::KeySource;
use crate::keys::key_file::export::ReadError;
use crate::keys::key_file::seed::{KeyFile, Verify};

pub(crate) enum KeyInput {
    /// A snapshot, a database file or a data directory.
    Database(Rc<Opened>),
    /// Any file that `ekctl import` reads.
    File(Box<KeyFile>),
}

/// An input that is open at one revision.
#[derive(Clone, Copy)]
pub(crate) enum StoredKeys<'a> {
    Database(&'a FileSource<'a>),
    File(&'a KeyFile),
}

impl<'a> StoredKeys<'a> {
    pub(crate) fn source(self) -> &'a dyn KeySource {
        match self {
            Self::Database(database) => database,
            Self::File(file) => file,
        }
    }

    pub(crate) fn key_file(self) -> Option<&'a KeyFile> {
        match self {
            Self::Database(_) => None,
            Self::File(file) => Some(file),
        }
    }
}

impl KeyInput {
    /// Like [`InputReader::source`], but also accepts a key file.
    ///
    /// It warns if a key file seems to be incomplete.
    pub(crate) fn open(
        argument: &OsStr,
        wal_dir: Option<&Path>,
        verify: Verify,
        reader: &InputReader,
    ) -> Result<Self, Error> {
        let options = InputOptions { accepts_json: true, ..reader.options.clone() };
        let wal = WalChoice::of(wal_dir);
        let input = reader.open(open_for_checks, Path::new(argument), wal, &options)?;
        if !KeyFile::is_text(input.path()) {
            reader.check_kind(&input)?;
            return Ok(Self::Database(input));
        }
        let name = input.name();
        let file = File::open(input.path()).map_err(ReadError::Io);
        let file = file.and_then(|file| KeyFile::open(file, verify)).map_err(|error| {
            Error::new(format_args!("{name}: {error}")).hint(key_file_hint(&error))
        })?;
        if let Some((reason, hint)) = misnamed_map(&file, name) {
            return Err(Error::new(format_args!("{name}: {reason}")).hint(hint));
        }
        if may_be_error_message(&file, name) {
            let text = format!("{name} is not a snapshot; reading it as a map of keys");
            reader.note(Diagnostic::lone_note(text));
        }
        if let Some(doubts) = file.doubts() {
            reader.warn(format_args!("{name}: {doubts}"));
        }
        Ok(Self::File(Box::new(file)))
    }

    /// Calls `read` on the keys at the value of a revision flag. 0 means the newest revision.
    pub(crate) fn read<C: AsRef<InputReader>, T>(
        &self,
        flags: CheckArgs,
        revision: i64,
        context: &mut C,
        read: impl FnOnce(StoredKeys<'_>, &mut C) -> Result<T, Error>,
    ) -> Result<T, Error> {
        match self {
            Self::Database(input) => input.read(flags, context, |database, context| {
                let rows = StoredRevisions::open(database)?;
                read(StoredKeys::Database(&file_source(&rows, revision)?), context)
            }),
            Self::File(file) if revision == 0 || revision == file.revision() => {
                read(StoredKeys::File(file), context)
            }
            Self::File(_) => Err(Error::new(format_args!(
                "cannot read revision {revision}: a key file has no history"
            ))
            .hint("use a snapshot or a data directory")),
        }
    }
}

/// Resolves a revision flag. The error names the revisions that the database has.
pub(crate) fn resolve(rows: &StoredRevisions<'_>, revision: i64) -> Result<i64, Error> {
    rows.resolve(revision).map_err(|error| {
        let first = rows.compact_revision().max(1);
        let last = rows.revision();
        Error::new(format_args!("cannot read revision {revision}: {error}"))
            .hint(format_args!("the database has revisions {first} to {last}"))
    })
}

/// Opens the database at the value of a revision flag.
pub(crate) fn file_source<'r>(
    rows: &'r StoredRevisions<'r>,
    revision: i64,
) -> Result<FileSource<'r>, Error> {
    Ok(FileSource::new(rows, resolve(rows, revision)?)?)
}

/// Calls `read` on a key file, a snapshot, or a data directory whose WAL is replayed in memory.
pub(crate) fn read_backup<T>(
    argument: &OsStr,
    revision: i64,
    verify: Verify,
    force: bool,
    flags: &InputArgs,
    read: impl FnOnce(StoredKeys<'_>) -> Result<T, Error>,
) -> Result<T, Error> {
    crate::base::os::signals::exit_on_sigbus(Exit::CannotTell.code());
    let opening = Opening { temporary: std::env::temp_dir(), ..Opening::default() };
    let mut reader = InputReader::new(Mode::Native, opening, flags.options());
    reader.accepts_wal_dir = false;
    reader.options.accepts_unknown = force;
    // Require the hash even with --force. Scripts pass that flag to `revert` for other reasons, and
    // must not write a damaged value.
    reader.requires_hash = true;
    let opened = KeyInput::open(argument, None, verify, &reader).and_then(|input| {
        // Replay the WAL even of a running member, because the keys are compared with a cluster.
        let checks = CheckArgs { force, replay: Some(true), include_uncommitted: None };
        input.read(checks, revision, &mut reader, |keys, _| Ok(read(keys)))
    });
    opened.map_err(|error| {
        let escape = |line: &str| escape_controls(line).into_owned();
        reader.explain(error).map_diagnostic(|it| it.map_lines(escape)).with_exit(Exit::Error)
    })?
}
