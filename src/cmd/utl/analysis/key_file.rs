//! Opens an input that is either a database or a key file.

use std::ffi::OsStr;
use std::fs::File;
use std::path::{Path, PathBuf};

use super::source::{SourceArgs, file_source};
use crate::analysis::Source;
use crate::analysis::export::ReadError;
use crate::analysis::seed::{KeyFile, Verify};
use crate::cmd::analysis::{key_file_hint, may_be_error_message, misnamed_map};
use crate::cmd::input;
use crate::cmd::utl::source::Purpose;
use crate::cmd::utl::{Context, Failure};
use crate::input::Options;
use crate::inspect::analysis::FileSource;

pub(in crate::cmd::utl) enum KeyInput {
    /// A snapshot, a database file or a data directory.
    Database(PathBuf),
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
    pub(crate) fn source(self) -> &'a dyn Source {
        match self {
            Self::Database(database) => database,
            Self::File(file) => file,
        }
    }
}

impl KeyInput {
    /// Like [`Context::database`], but also accepts a key file.
    ///
    /// It warns if a key file seems to be incomplete.
    pub(in crate::cmd::utl) fn open(
        argument: &OsStr,
        verify: Verify,
        context: &Context,
    ) -> Result<Self, Failure> {
        let options = Options { accepts_json: true, ..context.input_args.options() };
        let opened = input::open(Path::new(argument), &options, context.mode)?;
        let path = opened.path().to_owned();
        let name = opened.name().to_owned();
        context.inputs.borrow_mut().push(opened);
        if !KeyFile::is_text(&path) {
            return context.expect_database(path).map(Self::Database);
        }
        let file = File::open(path).map_err(ReadError::Io);
        let file = file.and_then(|file| KeyFile::open(file, verify)).map_err(|error| {
            Failure::new(format_args!("{name}: {error}")).with_hint(key_file_hint(&error))
        })?;
        if let Some((reason, hint)) = misnamed_map(&file, &name) {
            return Err(Failure::new(format_args!("{name}: {reason}")).with_hint(hint));
        }
        if may_be_error_message(&file, &name) {
            context
                .note(format_args!("note: {name} is not a snapshot; reading it as a map of keys"));
        }
        if let Some(doubts) = file.doubts() {
            context.note(format_args!("warning: {name}: {doubts}"));
        }
        Ok(Self::File(Box::new(file)))
    }

    /// Calls `read` on the keys at the value of a revision flag. 0 means the newest revision.
    pub(in crate::cmd::utl) fn read<T>(
        &self,
        args: &SourceArgs,
        revision: i64,
        purpose: Purpose,
        context: &mut Context,
        read: impl FnOnce(StoredKeys<'_>, &mut Context) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        match self {
            Self::Database(path) => args.open(path, purpose, context, |rows, context| {
                read(StoredKeys::Database(&file_source(rows, revision)?), context)
            }),
            Self::File(file) if revision == 0 || revision == file.revision() => {
                read(StoredKeys::File(file), context)
            }
            Self::File(_) => Err(Failure::new(format_args!(
                "cannot read revision {revision}: a key file has no history"
            ))
            .with_hint("use a snapshot or a data directory")),
        }
    }

    pub(super) fn is_data_dir(&self) -> bool {
        matches!(self, Self::Database(path) if path.is_dir())
    }
}
