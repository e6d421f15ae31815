//! Lets every command take both `P --prefix` and `--prefix=P`.
//!
//! The flag is a switch in etcdctl's commands, and has a value in the others.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;

use super::pflag::{Flag, Flags, Parsed};
use crate::base::go;

/// The value of a `--prefix` that has none. No real argument contains NUL.
pub(crate) const BARE_PREFIX: &[u8] = b"\0";

/// The hidden flag that receives the `P` of `--prefix=P` if `--prefix` is a switch.
pub(crate) const PREFIX_VALUE: &str = "prefix-value";

/// The hidden flag that also receives the `P` of such a `--prefix=P` if it is a boolean.
pub(crate) const PREFIX_BOOLEAN: &str = "prefix-boolean";

/// The hidden flag of `cp` and `mv` that receives the `P` of `--prefix=P`, as the source.
pub(crate) const PREFIX_SOURCE: &str = "prefix-source";

impl<'c> Flags<'c> {
    /// Returns the flags that receive the value of `--flag=value`.
    pub(super) fn receivers<'f>(
        &'f self,
        flag: &'f Flag<'c>,
        value: &[u8],
        parsed: &Parsed,
    ) -> Vec<&'f Flag<'c>> {
        if flag.name != "prefix" {
            return vec![flag];
        }
        // A boolean stays with the switch. It is also recorded, because it may be meant as a prefix.
        if go::flags::boolean(value).is_ok() {
            return self.find(PREFIX_BOOLEAN.as_bytes()).into_iter().chain([flag]).collect();
        }
        // Take the value as the source only if no argument precedes it. In `mv A --prefix=B`,
        // either prefix could be meant as the source.
        if parsed.args.is_empty()
            && let Some(source) = self.find(PREFIX_SOURCE.as_bytes())
        {
            return vec![source];
        }
        vec![self.find(PREFIX_VALUE.as_bytes()).unwrap_or(flag)]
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
