//! The flags of `ekd`: their definitions, their syntax and their values.

pub(super) mod legacy;
mod parse;
mod table;
mod values;

pub(super) use parse::{Parsed, parse};
pub(super) use table::{DEPRECATED, FLAGS, Flag, Kind, Support, closest, flag};
pub(super) use values::Values;
