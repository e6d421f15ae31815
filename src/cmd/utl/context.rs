//! What every `ekutl` command receives: global settings, input handling and output.

use std::cell::RefCell;
use std::ffi::OsStr;
use std::fmt::Display;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::time::Duration;

use super::Failure;
use crate::cmd::compat::cobra;
use crate::cmd::input::{self, InputArgs, Opened};
use crate::cmd::output::{Format, OutputOptions, Show, escape_controls, stderr};
use crate::cmd::{Mode, Output};
use crate::inspect::{self, DataDir, Opening, Unapplied, UnappliedCount};
use crate::text::count;

pub(super) struct Context {
    pub(super) mode: Mode,
    pub(super) write_out: String,
    pub(super) opening: Opening,
    /// How long a command that writes waits for the database lock. Zero waits forever.
    pub(super) wait: Duration,
    /// The flags that appeared on the command line.
    pub(super) given: Vec<cobra::Given>,
    pub(super) out: Output,
    pub(super) input_args: InputArgs,
    /// Keeps unpacked files alive until the command ends.
    pub(super) inputs: RefCell<Vec<Opened>>,
}

impl Context {
    /// Returns a readable path for a file argument, unpacking archives and stdin.
    ///
    /// Compatibility mode unpacks nothing, because scripts use etcdutl to validate a file.
    pub(super) fn input(&self, argument: impl AsRef<OsStr>) -> Result<PathBuf, Failure> {
        let argument = Path::new(&argument);
        if self.mode == Mode::Compat {
            return Ok(argument.to_owned());
        }
        let opened = input::open(argument, &self.input_args.options(), self.mode)?;
        let path = opened.path().to_owned();
        self.inputs.borrow_mut().push(opened);
        Ok(path)
    }

    /// Like [`Context::input`], but requires a database, snapshot or data directory.
    pub(super) fn database(&self, argument: impl AsRef<OsStr>) -> Result<PathBuf, Failure> {
        self.expect_database(self.input(argument)?)
    }

    /// Checks that the path of an opened input is a database, snapshot or data directory.
    pub(super) fn expect_database(&self, path: PathBuf) -> Result<PathBuf, Failure> {
        match std::fs::metadata(&path) {
            Ok(_) if self.mode == Mode::Native => inspect::expect_database(&path)?,
            Ok(_) => {}
            Err(source) => return Err(Failure::Stat { path, source }),
        }
        Ok(path)
    }

    /// Returns the data directory that a command will modify.
    pub(super) fn data_dir(&self, path: &Path) -> Result<DataDir, Failure> {
        match self.mode {
            // etcdutl cleans the path as Go does, and does not check it.
            Mode::Compat => {
                let path = inspect::clean(path);
                Ok(DataDir::at(path.strip_prefix(".").unwrap_or(&path)))
            }
            Mode::Native if path.as_os_str().is_empty() => {
                Err(Failure::Args("--data-dir is empty".to_owned()))
            }
            Mode::Native => Ok(inspect::expect_data_dir(path)?),
        }
    }

    /// Returns whether `path` is in the temporary copy of an input.
    pub(super) fn is_unpacked(&self, path: &Path) -> bool {
        self.inputs.borrow().iter().any(|input| input.name_of(path).is_some())
    }

    /// Returns the name to show for `path`, which may be in the temporary copy of an input.
    pub(super) fn name_of(&self, path: &Path) -> PathBuf {
        let name = self.inputs.borrow().iter().find_map(|input| input.name_of(path));
        name.unwrap_or_else(|| path.to_owned())
    }

    /// Replaces temporary paths in `text` with the names of their inputs.
    pub(super) fn display(&self, text: &str) -> String {
        self.inputs.borrow().iter().fold(text.to_owned(), |text, input| input.display(&text))
    }

    /// Applies [`Context::display`] to the messages of a report, which may quote a reader's error.
    pub(super) fn name_inputs<'a>(&self, messages: impl IntoIterator<Item = &'a mut String>) {
        for message in messages {
            *message = self.display(message);
        }
    }

    /// Returns the format that `--write-out` names.
    pub(super) fn output(&self) -> Result<OutputOptions, Failure> {
        Format::named(&self.write_out).map(OutputOptions::of).ok_or(Failure::UnknownFormat)
    }

    /// Prints a report. The caller must have replaced its temporary paths with the inputs' names.
    pub(super) fn show<T: Show>(
        &mut self,
        output: &OutputOptions,
        answer: &T,
    ) -> Result<(), Failure> {
        Ok(output.show(answer, &mut self.out)?)
    }

    /// Prints a line on stderr.
    pub(super) fn note(&self, message: impl Display) {
        let _ = writeln!(stderr(), "{}", escape_controls(&self.display(&message.to_string())));
    }

    /// In native mode, warns if a data directory's WAL continues after the entry `applied`.
    pub(super) fn warn_unapplied(&self, path: &Path, applied: u64) {
        if self.mode == Mode::Native
            && let Some(beyond) = inspect::unapplied(path, None, applied)
            && let Some(message) = describe_unapplied(&beyond)
        {
            self.note(format_args!("{}: {message}", path.display()));
        }
    }
}

/// Describes the WAL entries that a database lacks. Returns `None` if there are none.
pub(super) fn describe_unapplied(beyond: &Unapplied) -> Option<String> {
    Some(match beyond.ahead {
        Ok(UnappliedCount { entries: 0, .. }) => return None,
        Ok(UnappliedCount { entries, committed }) => format!(
            "the WAL has {} beyond the database ({committed} known to be committed)",
            count(entries, "entry")
        ),
        Err(ref error) => format!("could not check the WAL for newer entries: {error}"),
    })
}
