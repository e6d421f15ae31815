//! Prints responses in the formats of `--write-out`.
//!
//! Each response type implements [`Show`], and [`OutputOptions`] selects the format. The `simple`, `json`,
//! `fields`, `table` and `protobuf` formats match etcdctl byte for byte.

mod blocked;
pub(crate) mod cluster;
pub(crate) mod color;
pub(crate) mod columns;
pub(crate) mod diff;
pub(crate) mod endpoint;
pub(crate) mod fields;
pub(crate) mod fit;
mod format;
pub(crate) mod help;
pub(crate) mod json;
pub(crate) mod kv;
pub(crate) mod lease;
pub(crate) mod member;
mod note;
pub(crate) mod permission;
pub(crate) mod plain;
mod range;
mod report;
mod stdout;
pub(crate) mod table;
mod terminal;
mod text;
pub(crate) mod yaml;

pub(crate) use crate::base::text::size::humanize;
pub(crate) use crate::pb::base64::decode as decode_base64;
pub(crate) use crate::pb::json_encoding::Encoding;
pub(crate) use blocked::yield_locks_while_blocked;
pub(crate) use color::Color;
pub(crate) use format::{OutputFormat, OutputOptions, Show, ShowError};
pub(crate) use note::{Headed, Note};
pub(crate) use range::RangeWriter;
pub(crate) use range::write_count;
pub(crate) use report::StructuredReport;
pub(crate) use stdout::Output;
pub(crate) use terminal::{
    Escaping, escape_for_terminal, escape_stderr, stderr, warn, write_hint, write_note,
    write_stderr, write_stderr_line,
};
pub(crate) use text::{escape_controls, printable_bytes, single_line};

#[cfg(test)]
mod tests;
