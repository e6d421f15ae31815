//! Names that earlier releases exported. New code does not use them.

use std::ffi::OsString;

use clap::CommandFactory;

use super::{Line, Message, Style, Tree, global_flags, parse, usage_error};
use crate::cmd::Voice;

pub use super::{Message as Said, NATIVE_ONLY as BEYOND};
pub use read as read_own;

/// Parses a command line without the program name. The error holds the help or message to print.
pub fn read<C: Tree>(words: &[OsString], voice: Voice, style: &Style) -> Result<Line<C>, Message> {
    parse(words, voice.mode(), style).map_err(|rejection| rejection.message)
}

/// Formats `error` with the usage of the command `name`.
pub fn wrong<C: CommandFactory>(name: &str, error: &str, voice: Voice, style: &Style) -> Message {
    usage_error::<C>(name, error, voice.mode(), style)
}

/// Lists the global flags for `etcdctl options`, one per line.
pub fn root_flags<C: CommandFactory>(voice: Voice, style: &Style) -> String {
    global_flags::<C>(voice.mode(), style)
}
