//! etcd's server settings: the flags, their variables and YAML keys, and the rules for their values.
//!
//! `ekd` reads its own settings with this module, and `deployment` reads those of a real
//! etcd. Both take the defaults of container images from `image`. The checks that hold only for a
//! single node are in `cmd::serve`.

pub(crate) mod access_lists;
pub(crate) mod config_file;
pub(crate) mod environment;
pub(crate) mod file_keys;
pub(crate) mod ignored;
pub(crate) mod image;
pub(crate) mod legacy;
mod merge;
pub(crate) mod own_variables;
mod parse;
mod property;
pub(crate) mod rules;
mod table;
mod values;

pub(crate) use merge::{ServerFiles, merge};
pub(crate) use parse::{ParsedFlags, kind_of, parse};
pub(crate) use property::Property;
pub(crate) use table::{DEPRECATED, Flag, FlagKind, FlagSupport, closest, may_show_value};
pub(crate) use values::{FlagDialect, FlagValues};
