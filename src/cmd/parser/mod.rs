//! Parses command lines as cobra and pflag do, using clap's definitions.
//!
//! A tool's derived `clap::Command` is the only definition of its commands and flags. This module
//! walks it as cobra would, so flag syntax, abbreviations and errors match etcd's tools. It then
//! passes clap a normalized line to produce the typed values.
//!
//! ```text
//!  argv --find--> command --pflag--> flags, args --clap--> the derived struct
//!             \_ unknown command  \_ flag error, help
//! ```

mod after_exclude;
mod annotation;
mod bare_prefix;
mod complete;
mod data_dir;
mod deferred;
mod find;
mod grammar;
mod inherited;
mod lock_flags;
mod lost_values;
mod native_help;
mod pflag;
mod placeholders;
mod read;
mod rejection;
mod style;
mod suggest;
mod usage;
mod verdict;

pub(crate) use after_exclude::AFTER_EXCLUDE;
pub(in crate::cmd) use annotation::{
    compat_usage, formats, runs_program, timeout_help, with_variant,
};
pub(crate) use bare_prefix::{BARE_PREFIX, PREFIX_BOOLEAN, PREFIX_SOURCE, PREFIX_VALUE};
pub(in crate::cmd) use complete::{
    CompletionLookup, CompletionSlot, complete, is_completion_request,
};
pub(in crate::cmd) use data_dir::with_data_dir_flag;
pub(crate) use deferred::CommandTree;
pub(in crate::cmd) use deferred::commands;
pub(crate) use grammar::DASH_HINT;
pub(crate) use grammar::Grammar;
pub(crate) use inherited::Inherited;
pub(crate) use lost_values::{EMPTY_PREFIX, lost_value_warnings, reject_repeated};
pub(in crate::cmd) use native_help::{
    as_switch, with_example_sections, with_full_usage, with_switches,
};
pub use pflag::NATIVE_ONLY;
pub(crate) use pflag::{Given, Parsed};
pub(crate) use read::{ParserMessage, read_flags};
pub(crate) use read::{global_flags, parse, parse_with_surplus, usage_error, with_help};
pub(crate) use rejection::{FlagError, ParserRejection, UsageError};
pub(crate) use style::Style;
