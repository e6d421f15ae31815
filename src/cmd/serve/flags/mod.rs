//! The flags of `ekd`: their definitions, their syntax and their values.

pub(in crate::cmd) mod legacy;
mod parse;
mod table;
mod values;

pub(super) use parse::{Parsed, parse};
pub(in crate::cmd) use table::{DEPRECATED, FLAGS, Flag, Kind, Support, closest, flag};
pub(in crate::cmd) use values::Values;
