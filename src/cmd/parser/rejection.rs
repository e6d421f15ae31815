//! Why a command line does not run a command.

use super::ParserMessage;

/// An invalid flag. The messages are pflag's.
#[derive(Debug, thiserror::Error)]
pub(crate) enum FlagError {
    #[error("bad flag syntax: --{0}")]
    Syntax(String),
    #[error("unknown flag: --{0}")]
    UnknownLong(String),
    /// `name` has the unknown letter and those after it, which may be meant as a long flag.
    #[error("unknown shorthand flag: {place}")]
    UnknownShort { name: String, place: String },
    /// `--wait` has no valid duration. In other tools, it is a switch.
    #[error("{0}")]
    Wait(String),
    /// In other tools, `-o` names an output file. A command that ignores `-w` must not drop that.
    #[error("-o takes an output format, such as json, but found {0:?}")]
    NoFormat(String),
    /// `--prefix` is a switch, but has a value that is no boolean.
    #[error("{0}")]
    PrefixSwitch(String),
    #[error("{0}")]
    Other(String),
}

impl From<String> for FlagError {
    fn from(text: String) -> Self {
        Self::Other(text)
    }
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum UsageError {
    /// The root has no such command. The text may end with suggestions.
    #[error("{0}")]
    UnknownCommand(String),
    #[error(transparent)]
    Flag(FlagError),
    #[error("{0}")]
    Other(String),
}

/// The text to print instead of running a command.
#[derive(Debug)]
pub(crate) struct ParserRejection {
    pub(crate) message: ParserMessage,
    /// `None` if the line asks for help or for completions.
    pub(crate) error: Option<UsageError>,
}

impl From<ParserMessage> for ParserRejection {
    fn from(message: ParserMessage) -> Self {
        Self { message, error: None }
    }
}
