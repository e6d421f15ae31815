//! The arguments and flags that select keys, such as `--prefix`, `--glob` and `--exclude`.
//!
//! They produce an [`analysis::Selector`](crate::analysis::Selector), which decides what matches.

mod check;
mod coverage;
mod key_args;
mod patterns;
mod range_args;
mod selector;

pub(crate) use check::{Checked, Keys, check_exclusions, check_write, name_in_prompt};
pub(crate) use coverage::{Coverage, warn_empty};
pub(crate) use key_args::KeyArgs;
pub(crate) use patterns::PatternArgs;
pub(crate) use range_args::{RangeArgs, exclude, prefixes_hint, range_of};
pub(crate) use selector::{ObjectArgs, Positional, SelectorArgs, is_clearly_prefix};
pub(crate) use selector::{SelectionError, is_input};
