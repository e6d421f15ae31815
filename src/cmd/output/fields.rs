//! The `fields` format: one `"Name" : value` per line.

use std::io::{self, Write};

use super::super::quote::quote;
use super::OutputOptions;
use crate::pb::etcdserverpb::ResponseHeader;

/// Writes a field with an unquoted value.
pub(crate) fn plain(
    out: &mut dyn Write,
    name: &str,
    value: impl std::fmt::Display,
) -> io::Result<()> {
    writeln!(out, "\"{name}\" : {value}")
}

/// Writes a field whose value is quoted as by Go's `%q`.
pub(crate) fn quoted(out: &mut dyn Write, name: &str, value: &[u8]) -> io::Result<()> {
    let mut text = Vec::with_capacity(value.len() + name.len() + 8);
    text.extend_from_slice(b"\"");
    text.extend_from_slice(name.as_bytes());
    text.extend_from_slice(b"\" : ");
    quote(&mut text, value);
    text.push(b'\n');
    out.write_all(&text)
}

/// Writes a member or cluster ID: in decimal, or in unpadded hex with `--hex`.
pub(crate) fn id(
    out: &mut dyn Write,
    name: &str,
    id: u64,
    output: &OutputOptions,
) -> io::Result<()> {
    if output.hex { plain(out, name, format_args!("{id:x}")) } else { plain(out, name, id) }
}

/// Writes a lease ID: in decimal, or as 16 hex digits with `--hex`.
pub(crate) fn lease(
    out: &mut dyn Write,
    name: &str,
    id: i64,
    output: &OutputOptions,
) -> io::Result<()> {
    if output.hex {
        plain(out, name, format_args!("{}", lease_hex(id)))
    } else {
        plain(out, name, id)
    }
}

/// Formats a lease ID as Go's `%016x` does. A minus sign counts toward the width.
pub(crate) fn lease_hex(id: i64) -> String {
    if id < 0 { format!("-{:015x}", id.unsigned_abs()) } else { format!("{id:016x}") }
}

/// Writes the fields of a response header. A missing header prints as zeros.
pub(crate) fn header(
    header: Option<&ResponseHeader>,
    output: &OutputOptions,
    out: &mut dyn Write,
) -> io::Result<()> {
    let header = header.copied().unwrap_or_default();
    id(out, "ClusterID", header.cluster_id, output)?;
    id(out, "MemberID", header.member_id, output)?;
    if header.revision > 0 {
        plain(out, "Revision", header.revision)?;
    }
    plain(out, "RaftTerm", header.raft_term)
}
