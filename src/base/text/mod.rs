//! Parsing and quoting of short texts: durations, sizes, host names, shell words, encodings and YAML.
//! `bounded` reads such texts.

pub(crate) mod bounded;
pub(crate) mod duration;
mod encoding;
pub(crate) mod host;
pub(crate) mod initial_cluster;
mod plural;
pub(crate) mod shell;
pub(crate) mod size;
pub(crate) mod yaml;

pub(crate) use encoding::{decode_text, is_utf16, to_utf8};
pub(crate) use plural::{and_list, count};
