//! Exit codes, as etcd's tools use them.

use std::io::Write;
use std::process::ExitCode;

use super::output::write_stderr;
use super::parser::ParserMessage;
use super::{Error, Mode, Output};

/// The result of a command. The codes match those of etcd's tools.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Exit {
    Success,
    /// A runtime error, or bad arguments that the parser found.
    Error,
    /// `verify` could not reach a verdict, or a Go-style flag was invalid.
    CannotTell,
    /// Connecting or logging in failed. Also used where etcd's tool panics.
    BadConnection,
    /// The input on stdin was invalid.
    InvalidInput,
    /// The command does not support a format or option.
    Unsupported,
    Interrupted,
    Io,
    /// The condition of `put` or `del` was false, or a lock was taken. etcd has no such code.
    Conflict,
    /// Bad arguments that the command itself found.
    BadArgs,
    /// The exit status of a command that was run for the user.
    Status(u8),
}

impl Exit {
    /// Returns the process exit code.
    pub fn code(self) -> u8 {
        match self {
            Self::Success => 0,
            Self::Error => 1,
            Self::CannotTell | Self::BadConnection => 2,
            Self::InvalidInput => 3,
            Self::Unsupported => 4,
            Self::Interrupted => 5,
            Self::Io => 6,
            Self::Conflict => 7,
            Self::BadArgs => 128,
            Self::Status(code) => code,
        }
    }
}

impl From<Exit> for ExitCode {
    fn from(exit: Exit) -> Self {
        ExitCode::from(exit.code())
    }
}

/// Prints a help page or a usage error, and returns its exit code.
pub(super) fn print_message(message: &ParserMessage) -> Exit {
    let mut out = Output::stdout();
    let written = out.write_all(message.stdout.as_bytes()).and_then(|()| out.flush());
    write_stderr(&message.stderr);
    written.map_or_else(|error| Error::from(error).report(Mode::Native), |()| message.exit)
}
