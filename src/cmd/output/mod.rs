//! Prints responses in the formats of `--write-out`.
//!
//! Each response type implements [`Show`], and [`OutputOptions`] selects the format. The `simple`, `json`,
//! `fields`, `table` and `protobuf` formats match etcdctl byte for byte.

pub mod cluster;
pub(crate) mod color;
mod columns;
pub(crate) mod diff;
pub mod endpoint;
pub mod fields;
pub(crate) mod fit;
mod format;
pub(crate) mod help;
pub mod json;
pub mod kv;
pub mod lease;
pub mod member;
pub(crate) mod ndjson;
mod note;
pub mod permission;
mod plain;
mod range;
mod released;
mod stdout;
pub mod table;
mod terminal;
mod text;
pub(crate) mod yaml;

pub use crate::pb::base64::decode as decode_base64;
pub(crate) use color::Color;
pub use format::{COMMON, Format, OutputOptions, Show, ShowError, WITH_FIELDS};
pub use note::{Headed, Note, Noted};
pub use range::RangeWriter;
pub(crate) use range::write_count;
pub use stdout::Output;
pub(crate) use terminal::{
    Escaping, escape_for_terminal, escape_stderr, stderr, warn, write_hint, write_note,
    write_stderr, write_stderr_line,
};
pub use text::{escape_controls, humanize};
pub(crate) use text::{printable_bytes, single_line};

#[doc(hidden)]
pub use released::*;
