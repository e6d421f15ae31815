//! Records the arguments that directly follow an exclusion, because clap does not see the order.
//!
//! A shell expands `--exclude /app/{a,b}` to two words, of which the second is a plain argument.

use super::pflag::{Flag, Flags};

/// The hidden flag that also receives those arguments.
pub(crate) const AFTER_EXCLUDE: &str = "after-exclude";

impl<'c> Flags<'c> {
    /// Returns the flag that records the arguments after the long flag `text`, which has no dashes.
    pub(super) fn follower_recorder(&self, text: &[u8]) -> Option<&Flag<'c>> {
        let is_exclusion = text == b"exclude" || text.starts_with(b"exclude=");
        if is_exclusion { self.find(AFTER_EXCLUDE.as_bytes()) } else { None }
    }
}
