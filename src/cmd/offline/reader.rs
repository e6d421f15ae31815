//! The settings for reading files, and the inputs that a command has opened.

use std::cell::RefCell;
use std::ffi::OsStr;
use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use crate::backup;
use crate::base::diagnostic::Diagnostic;
use crate::cmd::analysis::note;
use crate::cmd::compat::go_error;
use crate::cmd::input::{self, Opened, WalChoice, damage_hint};
use crate::cmd::{Error, ErrorKind, Mode};
use crate::format::input::{HistoryRetention, InputOptions, InputSubject};
use crate::inspect::{self, Opening};

type InputOpener =
    fn(&Path, &InputOptions, WalChoice<'_>, Mode) -> Result<Opened, crate::format::input::Error>;

pub(crate) struct InputReader {
    pub(super) mode: Mode,
    pub(crate) opening: Opening,
    pub(crate) options: InputOptions,
    /// Whether the command has `--wal-dir`, so that a message can name it.
    pub(crate) accepts_wal_dir: bool,
    /// Whether a wrong SHA-256 is an error even with `--force`.
    pub(super) requires_hash: bool,
    /// The flags of `ekutl` that a hint repeats. `None` in `ekctl`, whose hints name no such flag.
    pub(crate) input_flags: Option<String>,
    /// The inputs whose names replace their temporary paths in a message.
    inputs: RefCell<Vec<Rc<Opened>>>,
}

impl AsRef<Self> for InputReader {
    fn as_ref(&self) -> &Self {
        self
    }
}

impl InputReader {
    pub(crate) fn new(mode: Mode, opening: Opening, options: InputOptions) -> Self {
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

    /// Opens an argument, unpacking archives and stdin. `wal_dir` is the value of the flag.
    pub(crate) fn input(
        &self,
        argument: impl AsRef<OsStr>,
        wal_dir: Option<&Path>,
        subject: InputSubject,
    ) -> Result<Rc<Opened>, Error> {
        let options = InputOptions { subject, ..self.options.clone() };
        self.open(input::open, Path::new(&argument), WalChoice::of(wal_dir), &options)
    }

    /// Like [`InputReader::input`], but does not look for a WAL.
    pub(crate) fn input_without_wal(
        &self,
        argument: impl AsRef<OsStr>,
        subject: InputSubject,
    ) -> Result<Rc<Opened>, Error> {
        let options = InputOptions { subject, ..self.options.clone() };
        self.open(input::open, Path::new(&argument), WalChoice::Unused, &options)
    }

    /// Opens an argument that the caller checks with [`Opened::open_source`] or its like.
    ///
    /// `history` is what a continuous backup gives of its earlier revisions.
    pub(crate) fn input_with(
        &self,
        argument: &Path,
        wal_dir: Option<&Path>,
        history: HistoryRetention,
    ) -> Result<Rc<Opened>, Error> {
        let options = InputOptions { history, ..self.options.clone() };
        self.open(input::open_for_checks, argument, WalChoice::of(wal_dir), &options)
    }

    /// Like [`InputReader::input_with`], but requires a database, snapshot or data directory.
    pub(crate) fn source(
        &self,
        argument: impl AsRef<OsStr>,
        wal_dir: Option<&Path>,
    ) -> Result<Rc<Opened>, Error> {
        let input = self.input_with(Path::new(&argument), wal_dir, HistoryRetention::Keep)?;
        self.check_kind(&input)?;
        Ok(input)
    }

    /// Returns the readable path of a database, snapshot or data directory whose WAL is not read.
    pub(crate) fn database(&self, argument: impl AsRef<OsStr>) -> Result<PathBuf, Error> {
        let input = self.input_without_wal(argument, InputSubject::Keys)?;
        self.check_kind(&input)?;
        if self.mode == Mode::Native {
            input::warn_about_lost_meta(&input);
        }
        Ok(input.path().to_owned())
    }

    /// Compatibility mode unpacks nothing, because scripts use etcdutl to validate a file.
    pub(super) fn open(
        &self,
        open: InputOpener,
        argument: &Path,
        wal: WalChoice<'_>,
        options: &InputOptions,
    ) -> Result<Rc<Opened>, Error> {
        match self.mode {
            Mode::Native => Ok(self.keep(open(argument, options, wal, self.mode)?)),
            Mode::Compat => Ok(Rc::new(Opened::plain(argument, wal, self.mode))),
        }
    }

    fn keep(&self, opened: Opened) -> Rc<Opened> {
        let opened = Rc::new(opened);
        self.inputs.borrow_mut().push(Rc::clone(&opened));
        opened
    }

    /// Checks that an input is a database, snapshot or data directory.
    pub(crate) fn check_kind(&self, input: &Opened) -> Result<(), Error> {
        let path = input.path();
        match std::fs::metadata(path) {
            Ok(_) if self.mode == Mode::Native => Ok(inspect::expect_database(path)?),
            Ok(_) => Ok(()),
            Err(source) => {
                let text = format!("stat {}: {}", path.display(), go_error(&source));
                Err(Error::new(text).with_kind(ErrorKind::NoInput))
            }
        }
    }

    /// Unpacks the chain's snapshot, if `input` is a continuous backup.
    pub(crate) fn chain_snapshot(
        &self,
        input: &Opened,
    ) -> Result<Option<Rc<Opened>>, backup::Error> {
        Ok(input.chain_snapshot(&self.options)?.map(|snapshot| self.keep(snapshot)))
    }

    /// Deletes the temporary copies of the inputs that were opened so far.
    pub(crate) fn close_inputs(&mut self) {
        self.inputs.get_mut().clear();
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

    /// Applies [`InputReader::display`] to the messages of a report, which may quote a reader's
    /// error.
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
    pub(crate) fn explain(&self, mut error: Error) -> Error {
        if *error.kind() == ErrorKind::Damage && error.diagnostic().hints.is_empty() {
            let hint = match &self.inputs.borrow()[..] {
                [input] => damage_hint(input),
                _ => "run `ekutl doctor` on the damaged input".to_owned(),
            };
            error = error.hint(hint);
        }
        error.map_diagnostic(|diagnostic| diagnostic.map_lines(|line| self.display(line)))
    }
}
