//! Shell completion for all five tools.
//!
//! Each shell has one script, which knows no commands or flags. It calls the tool's hidden
//! `__complete` command, and `cmd::parser` answers from the command definitions.

mod programs;
mod scripts;
mod standalone;
mod values;

pub(in crate::cmd) use programs::programs;
pub(in crate::cmd) use scripts::{SHELLS, script};
pub(in crate::cmd) use standalone::{command, intercept, intercept_with};
pub(in crate::cmd) use values::fixed_values;
