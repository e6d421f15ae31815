//! The one error type of the commands.

use std::fmt::Display;
use std::io;

use super::config::connection::{ConnectionSetting, FlagSources};
use super::output::{ShowError, write_stderr};
use super::{Exit, Mode};
use crate::base::diagnostic::Diagnostic;
use crate::inspect::HistoryError;
use crate::inspect::reader_locks::DatabaseTaken;

/// Why a command failed: a message, its hints and an exit code.
///
/// An error does not depend on the mode. It also holds the message and exit code of etcd's tool
/// where those differ, and the mode selects a form only when the error is printed.
#[derive(Debug, Clone)]
pub(crate) struct Error(Box<Inner>);

#[derive(Debug, Clone)]
struct Inner {
    kind: ErrorKind,
    diagnostic: Diagnostic,
    exit: Exit,
    compat_text: Option<String>,
    compat_exit: Option<Exit>,
    /// The connection settings that may be at fault, until a note names their sources.
    suspects: &'static [ConnectionSetting],
    /// Lines that follow the message and its hints.
    epilogue: String,
}

/// What callers may need to know about an error. They must not inspect its text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum ErrorKind {
    Other,
    /// The command has already reported the problem.
    Reported,
    /// The reader of stdout has gone. Nothing is printed.
    ClosedPipe,
    /// Another write to stdout failed.
    Stdout,
    /// The command does not support the value of `--write-out`.
    Format,
    /// The input does not exist, or its metadata cannot be read.
    NoInput,
    /// The input is damaged.
    Damage,
    /// The condition of a conditional write did not hold, so nothing changed.
    ConditionFailed,
    /// Servers rejected the request with these messages.
    Rejected(Vec<String>),
    /// The address of a container or a Pod leads to another member.
    OtherMember,
}

impl Error {
    /// Creates an error with exit code 1. To keep the hints of a [`Diagnostic`], use `from`.
    pub(crate) fn new(text: impl Display) -> Self {
        Self::with(Exit::Error, text.to_string())
    }

    /// Reports invalid arguments that the command itself detected.
    pub(crate) fn usage(diagnostic: impl Into<Diagnostic>) -> Self {
        Self::with(Exit::BadArgs, diagnostic)
    }

    pub(crate) fn with(exit: Exit, diagnostic: impl Into<Diagnostic>) -> Self {
        let diagnostic = diagnostic.into();
        let kind = ErrorKind::Other;
        Self(Box::new(Inner {
            kind,
            diagnostic,
            exit,
            compat_text: None,
            compat_exit: None,
            suspects: &[],
            epilogue: String::new(),
        }))
    }

    /// Ends a command that has already reported its problem.
    pub(crate) fn reported(exit: Exit) -> Self {
        Self::with(exit, "").with_kind(ErrorKind::Reported)
    }

    pub(crate) fn unknown_format() -> Self {
        Self::with(Exit::Unsupported, "unsupported output format").with_kind(ErrorKind::Format)
    }

    pub(crate) fn with_kind(mut self, kind: ErrorKind) -> Self {
        self.0.kind = kind;
        self
    }

    /// Replaces the exit code in both modes, unless the error prints nothing.
    pub(crate) fn with_exit(mut self, exit: Exit) -> Self {
        if !self.is_silent() {
            self.0.exit = exit;
            self.0.compat_exit = None;
        }
        self
    }

    /// Sets the message of etcd's tool. `None` means that both modes print the same text.
    pub(crate) fn with_compat_text(mut self, text: impl Into<Option<String>>) -> Self {
        self.0.compat_text = text.into();
        self
    }

    pub(crate) fn with_compat_exit(mut self, exit: impl Into<Option<Exit>>) -> Self {
        self.0.compat_exit = exit.into();
        self
    }

    /// Adds a hint. Compatibility mode prints none, because scripts compare its messages.
    pub(crate) fn hint(self, hint: impl Display) -> Self {
        self.hints([hint])
    }

    pub(crate) fn hints(self, hints: impl IntoIterator<Item: Display>) -> Self {
        self.map_diagnostic(|diagnostic| diagnostic.hints(hints))
    }

    /// Sets lines to print last, which stay even if a caller replaces the hints.
    pub(crate) fn followed_by(mut self, lines: String) -> Self {
        self.0.epilogue = lines;
        self
    }

    pub(crate) fn suspect(mut self, settings: &'static [ConnectionSetting]) -> Self {
        self.0.suspects = settings;
        self
    }

    /// Adds a note for each suspected setting that a variable or a context has supplied.
    pub(crate) fn name_sources(mut self, sources: &FlagSources) -> Self {
        let suspects = std::mem::take(&mut self.0.suspects);
        let notes = suspects.iter().filter_map(|setting| sources.describe(*setting));
        self.map_diagnostic(|diagnostic| notes.fold(diagnostic, Diagnostic::note))
    }

    /// Removes the hints, so that a caller that knows more can give its own.
    pub(crate) fn without_hints(mut self) -> Self {
        self.0.diagnostic.hints.clear();
        self
    }

    /// Rewrites the message of both modes, and keeps the hints.
    pub(crate) fn map_text(mut self, map: impl Fn(&str) -> String) -> Self {
        self.0.compat_text = self.0.compat_text.as_deref().map(&map);
        self.map_diagnostic(|diagnostic| diagnostic.map_text(map))
    }

    /// Changes the message to `summary (message)`, as etcdctl wraps errors.
    pub(crate) fn under(self, summary: &str) -> Self {
        self.map_text(|text| format!("{summary} ({text})"))
    }

    /// Rewrites the native form.
    pub(crate) fn map_diagnostic(mut self, map: impl FnOnce(Diagnostic) -> Diagnostic) -> Self {
        self.0.diagnostic = map(std::mem::take(&mut self.0.diagnostic));
        self
    }

    pub(crate) fn kind(&self) -> &ErrorKind {
        &self.0.kind
    }

    /// Returns whether a server sent `message`, which is a constant of [`crate::pb::errors`].
    pub(crate) fn is(&self, message: &str) -> bool {
        matches!(self.kind(), ErrorKind::Rejected(all) if all.iter().any(|each| each == message))
    }

    pub(crate) fn is_reported(&self) -> bool {
        *self.kind() == ErrorKind::Reported
    }

    /// Returns whether the error ends the command without a message.
    pub(crate) fn is_silent(&self) -> bool {
        matches!(self.kind(), ErrorKind::Reported | ErrorKind::ClosedPipe)
    }

    /// Returns the native form.
    pub(crate) fn diagnostic(&self) -> &Diagnostic {
        &self.0.diagnostic
    }

    pub(crate) fn exit(&self, mode: Mode) -> Exit {
        match mode {
            Mode::Compat => self.0.compat_exit.unwrap_or(self.0.exit),
            Mode::Native => self.0.exit,
        }
    }

    /// Returns the text that follows `Error: `.
    pub(crate) fn render(&self, mode: Mode) -> String {
        match mode {
            Mode::Native => self.0.diagnostic.to_string(),
            Mode::Compat => self.0.compat_text.as_ref().unwrap_or(&self.0.diagnostic.text).clone(),
        }
    }

    /// Prints `summary (message)` for one of several endpoints, while the command goes on.
    pub(crate) fn print_under(&self, summary: &str, mode: Mode) {
        write_stderr(&format!("{}\n", self.clone().under(summary).render(mode)));
    }

    /// Prints the error, and returns its exit code.
    pub(crate) fn report(&self, mode: Mode) -> Exit {
        if !self.is_silent() {
            write_stderr(&format!("Error: {}\n", self.render(mode)));
        }
        write_stderr(&self.0.epilogue);
        self.exit(mode)
    }
}

impl From<Diagnostic> for Error {
    fn from(diagnostic: Diagnostic) -> Self {
        Self::with(Exit::Error, diagnostic)
    }
}

/// A bare I/O error comes from stdout. Any other I/O error must first get the name of its file.
impl From<io::Error> for Error {
    fn from(error: io::Error) -> Self {
        if error.kind() == io::ErrorKind::BrokenPipe {
            // Exit as if killed by SIGPIPE.
            return Self::with(Exit::Status(128 + 13), "").with_kind(ErrorKind::ClosedPipe);
        }
        match error.downcast::<DatabaseTaken>() {
            Ok(taken) => Self::with(Exit::CannotTell, format!("{taken}; the output is incomplete"))
                .hint("run the command again, and redirect its output to a file"),
            Err(error) => {
                Self::new(format_args!("writing to stdout: {error}")).with_kind(ErrorKind::Stdout)
            }
        }
    }
}

impl From<ShowError> for Error {
    fn from(error: ShowError) -> Self {
        match error {
            // Stored values are read while they are printed, so this may be a read error.
            ShowError::Io(error) => {
                error.downcast::<HistoryError>().map_or_else(Self::from, Self::from)
            }
            ShowError::Unsupported(_) => {
                Self::with(Exit::Unsupported, error.to_string()).with_kind(ErrorKind::Format)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hints_follow_the_wrapped_message_in_native_mode_only() {
        let error = Error::new("refused").with_compat_text("deadline".to_owned()).hint("start it");
        let error = error.hint("or wait").under("Failed to get it");
        assert_eq!(
            error.render(Mode::Native),
            "Failed to get it (refused)\nhint: start it\nhint: or wait"
        );
        assert_eq!(error.render(Mode::Compat), "Failed to get it (deadline)");
    }

    #[test]
    fn message_that_quotes_a_server_error_is_not_that_error() {
        const DENIED: &str = crate::pb::errors::PERMISSION_DENIED;
        assert!(!Error::new(format!("key {DENIED:?} does not exist")).is(DENIED));
        assert!(Error::new("").with_kind(ErrorKind::Rejected(vec![DENIED.into()])).is(DENIED));
    }

    #[test]
    fn closed_pipe_keeps_the_exit_code_of_sigpipe() {
        let error = Error::from(io::Error::from(io::ErrorKind::BrokenPipe));
        assert_eq!(error.with_exit(Exit::CannotTell).exit(Mode::Native), Exit::Status(141));
    }
}
