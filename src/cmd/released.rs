//! Names that earlier releases exported. New code does not use them.

use std::ffi::OsStr;

use super::{Mode, Progress};

pub use crate::go::flags as go_flags;

pub mod cobra {
    pub use crate::cmd::parser::*;
}

/// The mode of a tool, selected by the name under which it was started.
// An alias of `Mode` could not rename its variants.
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

    pub(super) fn mode(self) -> Mode {
        match self {
            Self::Ours => Mode::Native,
            Self::Original => Mode::Compat,
        }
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
