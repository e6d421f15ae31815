//! The arguments and flags that select keys, such as `--prefix`, `--glob` and `--exclude`.
//!
//! They produce an [`analysis::KeySelector`](crate::keys::analysis::KeySelector), which decides
//! what matches.

mod check;
mod coverage;
mod key_args;
mod meaning;
mod patterns;
mod range_args;
mod selector;

pub(crate) use check::{
    CandidateKeys, Mistakes, describe_empty_prefix, find_mistakes, name_in_prompt,
};
pub(crate) use coverage::{SelectionCoverage, warn_empty};
pub(crate) use key_args::KeyArgs;
pub(crate) use patterns::PatternArgs;
pub(crate) use range_args::{
    RangeArgs, exclude, prefixes_hint, range_of, reject_file_as_range_end, sort_before_limit,
};
pub(crate) use selector::{ObjectArgs, Positional, SelectorArgs, is_clearly_prefix};
pub(crate) use selector::{SelectionError, is_input};
