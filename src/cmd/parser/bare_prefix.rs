//! Lets every command take both `P --prefix` and `--prefix=P`.
//!
//! The flag is a switch in etcdctl's commands, and has a value in the others.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;

use super::pflag::{Flag, Flags, Parsed};
use crate::go;

/// The value of a `--prefix` that has none. No real argument contains NUL.
pub(crate) const BARE_PREFIX: &[u8] = b"\0";

/// The hidden flag that receives the `P` of `--prefix=P` if `--prefix` is a switch.
pub(crate) const PREFIX_VALUE: &str = "prefix-value";

/// The hidden flag that also receives the `P` of such a `--prefix=P` if it is a boolean.
pub(crate) const PREFIX_BOOLEAN: &str = "prefix-boolean";

/// The hidden flag of `cp` and `mv` that receives the `P` of `--prefix=P`, as the source.
pub(crate) const PREFIX_SOURCE: &str = "prefix-source";

impl<'c> Flags<'c> {
    /// Returns the flag that records a boolean after `--prefix=`, which may be meant as a prefix.
    pub(super) fn prefix_recorder(&self, flag: &Flag<'_>, value: &[u8]) -> Option<&Flag<'c>> {
        let is_boolean = flag.name == "prefix" && go::flags::boolean(value).is_ok();
        is_boolean.then(|| self.find(PREFIX_BOOLEAN.as_bytes())).flatten()
    }

    /// Returns the flag that takes `value` instead of `flag`. A boolean stays with the switch.
    pub(super) fn prefix_receiver(
        &self,
        flag: &Flag<'_>,
        value: &[u8],
        parsed: &Parsed,
    ) -> Option<&Flag<'c>> {
        if flag.name != "prefix" || go::flags::boolean(value).is_ok() {
            return None;
        }
        // In `mv A --prefix=B`, either prefix could be meant as the source.
        let source = self.find(PREFIX_SOURCE.as_bytes()).filter(|_| parsed.args.is_empty());
        source.or_else(|| self.find(PREFIX_VALUE.as_bytes()))
    }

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
