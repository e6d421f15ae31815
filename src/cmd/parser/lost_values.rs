//! Finds the flag values that pflag's rules would drop in silence.
//!
//! A repeated flag keeps only its last value. An empty value adds nothing to a list, and makes many
//! other flags count as absent. Only native mode reports them.

use super::Given;
use super::pflag::{Flag, Kind};
use crate::base::diagnostic::Diagnostic;
use crate::base::text::and_list;

pub(crate) const EMPTY_PREFIX: &str = "the prefix is empty, so every key has it";

/// The flags that scripts override or leave empty on purpose. None selects keys, members or an input.
const EXEMPT: [&str; 11] = [
    "auth-jwt-token",
    "color",
    "dest-cacert",
    "dest-cert",
    "dest-key",
    "dest-password",
    "dest-user",
    "password",
    super::PREFIX_BOOLEAN,
    "user",
    "write-out",
];

/// What the uses of one flag have lost.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Losses {
    is_replaced: bool,
    is_empty: bool,
}

impl Losses {
    /// Records one use of `flag`. `differs` says whether an earlier use had another value.
    pub(super) fn record(&mut self, flag: &Flag<'_>, value: &[u8], differs: bool) {
        let is_timeout = flag.kind == Kind::Duration && flag.inherited;
        if flag.kind == Kind::Bool || is_timeout || EXEMPT.contains(&flag.name) {
            return;
        }
        self.is_replaced |= differs && !flag.is_repeatable();
        // The commands check the other empty values themselves.
        let is_only_prefix = flag.name == "prefix" && !flag.is_repeatable();
        let can_be_lost = flag.kind == Kind::List || flag.defaults_to_empty() || is_only_prefix;
        // A later value replaces an empty one, except in a list.
        self.is_empty &= flag.is_repeatable();
        self.is_empty |= value.is_empty() && can_be_lost;
    }
}

/// Fails if a flag of the command itself has lost a value. Wrappers override the inherited flags.
pub(crate) fn reject_repeated(given: &[Given]) -> Result<(), Diagnostic> {
    let repeated = given.iter().filter(|given| given.losses.is_replaced && !given.inherited);
    let names = Vec::from_iter(repeated.map(|given| format!("--{}", given.name)));
    if names.is_empty() {
        return Ok(());
    }
    let verb = if names.len() == 1 { "is" } else { "are" };
    Err(Diagnostic::new(format!("{} {verb} repeated with different values", and_list(&names)))
        .hint("pass only the value that you mean"))
}

/// Returns the lines for stderr.
pub(crate) fn lost_value_warnings(given: &[Given]) -> String {
    let mut texts = Vec::new();
    for Given { name, losses, .. } in given {
        if losses.is_replaced {
            texts.push(format!("--{name} is repeated; only its last value applies"));
        }
        if losses.is_empty && name == "prefix" {
            texts.push(EMPTY_PREFIX.to_owned());
        } else if losses.is_empty {
            texts.push(format!("--{name} has an empty value"));
        }
    }
    texts.iter().map(|text| format!("{}\n", Diagnostic::warning(text))).collect()
}
