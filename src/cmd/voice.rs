//! The released name of [`Mode`], and the released functions that take or name a mode.
//!
//! An alias cannot rename a variant, so this is a separate type. Nothing in the crate uses it.

use std::ffi::{OsStr, OsString};

use clap::CommandFactory;

use super::output::Format;
use super::parser::{self, Line, Message, Style, Tree};
use super::{Mode, Progress};

/// The mode of a tool, selected by the name under which it was started.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Voice {
    /// Native mode.
    Ours,
    /// Compatibility mode.
    Original,
}

impl Voice {
    /// Selects compatibility mode if the file name is `bbolt` or starts with `etcd`.
    pub fn of(argv0: &OsStr) -> Self {
        match Mode::of(argv0) {
            Mode::Native => Self::Ours,
            Mode::Compat => Self::Original,
        }
    }

    fn mode(self) -> Mode {
        match self {
            Self::Ours => Mode::Native,
            Self::Original => Mode::Compat,
        }
    }
}

/// Parses a command line without the program name. The error holds the help or message to print.
pub fn read<C: Tree>(words: &[OsString], voice: Voice, style: &Style) -> Result<Line<C>, Message> {
    parser::parse(words, voice.mode(), style).map_err(|rejection| rejection.message)
}

/// Formats `error` with the usage of the command `name`.
pub fn wrong<C: CommandFactory>(name: &str, error: &str, voice: Voice, style: &Style) -> Message {
    parser::usage_error::<C>(name, error, voice.mode(), style)
}

/// Lists the global flags for `etcdctl options`, one per line.
pub fn root_flags<C: CommandFactory>(voice: Voice, style: &Style) -> String {
    parser::global_flags::<C>(voice.mode(), style)
}

impl Format {
    /// Returns the format with this name, including those that etcd's tools lack.
    pub fn named_by_us(name: &str) -> Option<Self> {
        Self::named_in_native_mode(name)
    }
}

impl Progress {
    /// Starts an indicator for a command that prints only when it is done.
    pub fn until_done(voice: Voice, activity: &str) -> Self {
        Self::start(voice.mode(), activity)
    }

    /// Starts an indicator for a command that prints as it goes.
    pub fn while_printing(voice: Voice, activity: &str) -> Self {
        Self::start_while_printing(voice.mode(), activity)
    }
}
