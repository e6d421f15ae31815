//! The settings for reading files, and the inputs that a command has opened.

use std::cell::RefCell;
use std::ffi::OsStr;
use std::fmt::Display;
use std::path::{Path, PathBuf};

use crate::backup::{self, WriteTimes};
use crate::base::diagnostic::Diagnostic;
use crate::cmd::analysis::note;
use crate::cmd::compat::go_error;
use crate::cmd::input::{self, Opened, damage_hint};
use crate::cmd::{Error, ErrorKind, Mode};
use crate::format::input::{History, Options, Subject};
use crate::inspect::{self, Opening};

pub(crate) struct Reader {
    pub(super) mode: Mode,
    pub(crate) opening: Opening,
    pub(crate) options: Options,
    /// Whether the command has `--wal-dir`, so that a message can name it.
    pub(crate) accepts_wal_dir: bool,
    /// Whether a wrong SHA-256 is an error even with `--force`.
    pub(super) requires_hash: bool,
    /// The flags of `ekutl` that a hint repeats. `None` in `ekctl`, whose hints name no such flag.
    pub(crate) input_flags: Option<String>,
    /// Keeps unpacked files alive until the command ends.
    inputs: RefCell<Vec<Opened>>,
}

impl AsRef<Self> for Reader {
    fn as_ref(&self) -> &Self {
        self
    }
}

impl Reader {
    pub(crate) fn new(mode: Mode, opening: Opening, options: Options) -> Self {
        let inputs = RefCell::default();
        Self {
            mode,
            opening,
            options,
            accepts_wal_dir: true,
            requires_hash: false,
            input_flags: None,
            inputs,
        }
    }

    /// Unpacks an argument if it needs that. Returns a readable path, and the name to show.
    ///
    /// The caller must check the input with [`super::Source`].
    pub(super) fn open(
        &self,
        argument: &Path,
        options: &Options,
    ) -> Result<(PathBuf, String), Error> {
        Ok(self.keep(input::open_for_checks(argument, options, self.mode)?))
    }

    fn keep(&self, opened: Opened) -> (PathBuf, String) {
        let names = (opened.path().to_owned(), opened.name().to_owned());
        self.inputs.borrow_mut().push(opened);
        names
    }

    /// Returns a readable path for a file argument, unpacking archives and stdin.
    ///
    /// Compatibility mode unpacks nothing, because scripts use etcdutl to validate a file.
    pub(crate) fn input(&self, argument: impl AsRef<OsStr>) -> Result<PathBuf, Error> {
        self.unpack(Path::new(&argument), &self.options)
    }

    /// Like [`Reader::open`], and chooses what a continuous backup gives of its history.
    pub(crate) fn input_with(&self, argument: &Path, history: History) -> Result<PathBuf, Error> {
        if self.mode == Mode::Compat {
            return Ok(argument.to_owned());
        }
        Ok(self.open(argument, &Options { history, ..self.options.clone() })?.0)
    }

    /// Like [`Reader::input`], for a command that reads something other than the keys.
    pub(crate) fn input_for(
        &self,
        argument: impl AsRef<OsStr>,
        subject: Subject,
    ) -> Result<PathBuf, Error> {
        self.unpack(Path::new(&argument), &Options { subject, ..self.options.clone() })
    }

    fn unpack(&self, argument: &Path, options: &Options) -> Result<PathBuf, Error> {
        if self.mode == Mode::Compat {
            return Ok(argument.to_owned());
        }
        Ok(self.keep(input::open(argument, options, self.mode)?).0)
    }

    /// Like [`Reader::input`], but requires a database, snapshot or data directory.
    pub(crate) fn database(&self, argument: impl AsRef<OsStr>) -> Result<PathBuf, Error> {
        self.check_kind(self.input(argument)?).inspect(|path| self.warn_about_lost_meta(path))
    }

    /// Like [`Reader::database`], for a caller that checks the input with [`super::Source`].
    pub(crate) fn source(&self, argument: impl AsRef<OsStr>) -> Result<PathBuf, Error> {
        self.check_kind(self.input_with(Path::new(&argument), History::Keep)?)
    }

    /// Describes the part of the opened input `path` that is not read.
    pub(super) fn omission(&self, path: &Path) -> Option<String> {
        let inputs = self.inputs.borrow();
        inputs.iter().find(|input| input.path() == path)?.omission().map(str::to_owned)
    }

    /// Warns if the database of the opened input `path` has only one valid meta page.
    pub(crate) fn warn_about_lost_meta(&self, path: &Path) {
        if let Some(input) = self.inputs.borrow().iter().find(|input| input.path() == path) {
            input::warn_about_lost_meta(input);
        }
    }

    /// Checks that the path of an opened input is a database, snapshot or data directory.
    pub(crate) fn check_kind(&self, path: PathBuf) -> Result<PathBuf, Error> {
        match std::fs::metadata(&path) {
            Ok(_) if self.mode == Mode::Native => inspect::expect_database(&path)?,
            Ok(_) => {}
            Err(source) => {
                let text = format!("stat {}: {}", path.display(), go_error(&source));
                return Err(Error::new(text).with_kind(ErrorKind::NoInput));
            }
        }
        Ok(path)
    }

    /// Reads when the revisions were written, if `path` is the copy of a continuous backup.
    pub(crate) fn write_times(&self, path: &Path) -> Result<Option<WriteTimes>, backup::Error> {
        let inputs = self.inputs.borrow();
        let choice =
            inputs.iter().find(|input| input.path() == path).and_then(|it| it.backup.as_ref());
        choice.map(|choice| choice.write_times(&self.options, &input::environment())).transpose()
    }

    /// Unpacks the chain's snapshot, if `path` is the copy of a continuous backup.
    pub(crate) fn chain_snapshot(&self, path: &Path) -> Result<Option<PathBuf>, backup::Error> {
        let mut inputs = self.inputs.borrow_mut();
        let Some(input) = inputs.iter().find(|input| input.path() == path) else { return Ok(None) };
        let snapshot = input.chain_snapshot(&self.options)?;
        let path = snapshot.as_ref().map(|snapshot| snapshot.path().to_owned());
        inputs.extend(snapshot);
        Ok(path)
    }

    /// Deletes the temporary copies of the inputs that were opened so far.
    pub(crate) fn close_inputs(&mut self) {
        self.inputs.get_mut().clear();
    }

    /// Returns whether `path` is in the temporary copy of an input.
    pub(crate) fn is_unpacked(&self, path: &Path) -> bool {
        self.inputs.borrow().iter().any(|input| input.name_of(path).is_some())
    }

    /// Returns the name to show for `path`, which may be in the temporary copy of an input.
    pub(crate) fn name_of(&self, path: &Path) -> PathBuf {
        let name = self.inputs.borrow().iter().find_map(|input| input.name_of(path));
        name.unwrap_or_else(|| path.to_owned())
    }

    /// Replaces temporary paths in `text` with the names of their inputs.
    pub(crate) fn display(&self, text: &str) -> String {
        self.inputs.borrow().iter().fold(text.to_owned(), |text, input| input.display(&text))
    }

    /// Applies [`Reader::display`] to the messages of a report, which may quote a reader's error.
    pub(crate) fn name_inputs<'a>(&self, messages: impl IntoIterator<Item = &'a mut String>) {
        for message in messages {
            *message = self.display(message);
        }
    }

    /// Prints a line on stderr.
    pub(crate) fn note(&self, message: impl Display) {
        note(self.display(&message.to_string()));
    }

    pub(crate) fn warn(&self, text: impl Display) {
        self.note(Diagnostic::warning(text));
    }

    /// Completes an error with what is known about the inputs: their names, and how to recover one.
    pub(crate) fn explain(&self, error: Error) -> Error {
        let needs_hint = *error.kind() == ErrorKind::Damage && error.diagnostic().hints.is_empty();
        let hint = needs_hint.then(|| match &self.inputs.borrow()[..] {
            [input] => damage_hint(input),
            _ => "run `ekutl doctor` on the damaged input".to_owned(),
        });
        error.hints(hint).map_diagnostic(|it| it.map_lines(|line| self.display(line)))
    }
}
