//! Lets the selector's `--prefix` stand without a value, so that `P --prefix` works as in `get`.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;

use super::pflag::{Flag, Flags};

/// The value of a `--prefix` that has none. No real argument contains NUL.
pub(crate) const BARE_PREFIX: &[u8] = b"\0";

impl Flags<'_> {
    /// Returns whether `flag` is the selector's `--prefix`, and only flags or nothing follow it.
    pub(super) fn is_bare_prefix(&self, flag: &Flag<'_>, rest: &[OsString]) -> bool {
        let is_flag = |word: &OsString| match word.as_bytes() {
            [b'-', b'-', ..] => true,
            [b'-', letter, ..] => self.find_short(*letter).is_some(),
            _ => false,
        };
        flag.name == "prefix" && flag.is_repeatable() && rest.first().is_none_or(is_flag)
    }
}
