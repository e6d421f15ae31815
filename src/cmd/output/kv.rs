//! Prints the responses of `get`, `put`, `del`, `txn` and `watch`.

use std::io::{self, Write};

use prost::Message;
use unicode_width::UnicodeWidthStr;

use super::super::quote::quote;
use super::columns::GAP;
use super::{OutputOptions, Show, ShowError, fields, fit, json, table};
use crate::pb::etcdserverpb::response_op::Response;
use crate::pb::etcdserverpb::{
    DeleteRangeResponse, PutResponse, RangeResponse, TxnResponse, WatchResponse,
};
use crate::pb::mvccpb::{Event, KeyValue};

/// Writes the key and the value on separate lines.
pub(crate) fn simple_pair(
    pair: &KeyValue,
    output: &OutputOptions,
    out: &mut dyn Write,
) -> io::Result<()> {
    if !output.value_only {
        simple_bytes(&pair.key, output.hex, out)?;
    }
    simple_bytes(&pair.value, output.hex, out)
}

/// Writes one line of bytes: unchanged, or as `\xNN` escapes with `hex`.
fn simple_bytes(bytes: &[u8], hex: bool, out: &mut dyn Write) -> io::Result<()> {
    if hex {
        let mut text = String::with_capacity(bytes.len() * 4);
        for byte in bytes {
            const DIGITS: &[u8; 16] = b"0123456789abcdef";
            text.push_str("\\x");
            text.push(char::from(DIGITS[usize::from(byte >> 4)]));
            text.push(char::from(DIGITS[usize::from(byte & 15)]));
        }
        out.write_all(text.as_bytes())?;
    } else {
        out.write_all(bytes)?;
    }
    out.write_all(b"\n")
}

/// Writes a pair as a JSON object.
pub(crate) fn json_pair(pair: &KeyValue, out: &mut dyn Write) -> io::Result<()> {
    json::object(out, |object| {
        object.bytes("key", &pair.key)?;
        object.int("create_revision", pair.create_revision)?;
        object.int("mod_revision", pair.mod_revision)?;
        object.int("version", pair.version)?;
        object.bytes("value", &pair.value)?;
        object.int("lease", pair.lease)
    })
}

/// Writes the six fields of a pair. Each name starts with `prefix`.
pub(crate) fn fields_pair(
    prefix: &str,
    pair: &KeyValue,
    output: &OutputOptions,
    out: &mut dyn Write,
) -> io::Result<()> {
    let mut text = Vec::with_capacity(160 + pair.key.len() + pair.value.len());
    let name = |text: &mut Vec<u8>, name: &str| {
        text.extend_from_slice(b"\"");
        text.extend_from_slice(prefix.as_bytes());
        text.extend_from_slice(name.as_bytes());
        text.extend_from_slice(b"\" : ");
    };
    name(&mut text, "Key");
    quote(&mut text, &pair.key);
    text.push(b'\n');
    for (label, number) in [
        ("CreateRevision", pair.create_revision),
        ("ModRevision", pair.mod_revision),
        ("Version", pair.version),
    ] {
        name(&mut text, label);
        writeln!(text, "{number}")?;
    }
    name(&mut text, "Value");
    quote(&mut text, &pair.value);
    text.push(b'\n');
    out.write_all(&text)?;
    fields::lease(out, &format!("{prefix}Lease"), pair.lease, output)
}

/// A table truncates a key or a value after this many characters.
const MAX_CELL: usize = 64;

pub(crate) const PAIR_HEADINGS: &[&str] =
    &["key", "value", "create revision", "mod revision", "version", "lease"];

/// Returns a table row for [`PAIR_HEADINGS`]. Long keys and values are visibly truncated.
pub(crate) fn pair_row(pair: &KeyValue) -> Vec<String> {
    vec![
        cell(&pair.key),
        cell(&pair.value),
        pair.create_revision.to_string(),
        pair.mod_revision.to_string(),
        pair.version.to_string(),
        if pair.lease == 0 { String::new() } else { fields::lease_hex(pair.lease) },
    ]
}

/// Draws rows of [`pair_row`]. On a terminal, a truncated value takes one line. If the other
/// columns leave too little room for the values, those columns get a second table.
pub(crate) fn draw_pairs(
    out: &mut dyn Write,
    headings: &[&str],
    rows: &[Vec<String>],
) -> io::Result<()> {
    const KEY: usize = 0;
    const VALUE: usize = 1;
    const MIN_ROOM: usize = 24;
    let width = match fit::terminal_width() {
        Some(width) if !table::fits(headings, rows) => width,
        _ => return table::borderless(out, headings, rows),
    };
    let widest = |at: usize| rows.iter().map(|row| row[at].width()).max().unwrap_or(0);
    // A narrow table drops its empty columns, and wraps its headings.
    let needed = |at: usize| match widest(at) {
        0 => 0,
        cells => headings[at].split(' ').map(str::len).fold(cells, usize::max) + GAP,
    };
    let beside_key = width.saturating_sub(needed(KEY));
    let beside_all = beside_key.saturating_sub((VALUE + 1..headings.len()).map(needed).sum());
    let splits = beside_all < widest(VALUE).min(MIN_ROOM);
    let room = if splits { beside_key.max(MIN_ROOM) } else { beside_all };
    let mut headings = headings.to_vec();
    let mut rows = rows.to_vec();
    for row in &mut rows {
        shorten(&mut row[VALUE], room);
    }
    if splits {
        table::borderless(out, &headings[..=VALUE], &rows)?;
        writeln!(out)?;
        headings.remove(VALUE);
        for row in &mut rows {
            row.remove(VALUE);
        }
    }
    table::borderless(out, &headings, &rows)
}

/// Shortens a truncated cell to `width`, and keeps the size at its end.
fn shorten(cell: &mut String, width: usize) {
    let Some((end, _)) = cell.char_indices().nth(MAX_CELL) else { return };
    let size = cell.split_off(end);
    while cell.width() > width.saturating_sub(size.width()) {
        cell.pop();
    }
    cell.push_str(&size);
}

/// Escapes and truncates bytes for a table cell.
fn cell(bytes: &[u8]) -> String {
    let mut quoted = Vec::new();
    let shown = &bytes[..bytes.len().min(4 * MAX_CELL)];
    super::super::quote::quote_open(&mut quoted, shown);
    let text = String::from_utf8_lossy(&quoted).replace("\\\"", "\"");
    if text.chars().count() <= MAX_CELL && shown.len() == bytes.len() {
        return text;
    }
    let cut: String = text.chars().take(MAX_CELL).collect();
    format!("{cut}… ({} bytes)", bytes.len())
}

impl Show for RangeResponse {
    const IS_LIST: bool = true;

    fn table(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        output.expect_native()?;
        let rows: Vec<_> = self.kvs.iter().map(pair_row).collect();
        Ok(draw_pairs(out, PAIR_HEADINGS, &rows)?)
    }

    fn raw(&self, out: &mut dyn Write) -> Result<(), ShowError> {
        Ok(self.kvs.iter().try_for_each(|pair| out.write_all(&pair.value))?)
    }

    fn simple(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        self.kvs.iter().try_for_each(|pair| simple_pair(pair, output, out))
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::object(out, |object| {
            object.header(self.header.as_ref())?;
            object.list("kvs", &self.kvs, |out, pair| json_pair(pair, out))?;
            object.flag("more", self.more)?;
            object.int("count", self.count)
        })
    }

    fn fields(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        fields::header(self.header.as_ref(), output, out)?;
        for pair in &self.kvs {
            fields_pair("", pair, output, out)?;
        }
        fields::plain(out, "More", self.more)?;
        Ok(fields::plain(out, "Count", self.count)?)
    }

    fn protobuf(&self) -> Result<Vec<u8>, ShowError> {
        Ok(self.encode_to_vec())
    }
}

impl Show for PutResponse {
    fn simple(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        out.write_all(b"OK\n")?;
        self.prev_kv.iter().try_for_each(|pair| simple_pair(pair, output, out))
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::object(out, |object| {
            object.header(self.header.as_ref())?;
            match &self.prev_kv {
                Some(pair) => json_pair(pair, object.member("prev_kv")?),
                None => Ok(()),
            }
        })
    }

    fn fields(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        fields::header(self.header.as_ref(), output, out)?;
        Ok(self.prev_kv.iter().try_for_each(|pair| fields_pair("Prev", pair, output, out))?)
    }

    fn protobuf(&self) -> Result<Vec<u8>, ShowError> {
        Ok(self.encode_to_vec())
    }
}

impl Show for DeleteRangeResponse {
    fn simple(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        writeln!(out, "{}", self.deleted)?;
        self.prev_kvs.iter().try_for_each(|pair| simple_pair(pair, output, out))
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::object(out, |object| {
            object.header(self.header.as_ref())?;
            object.int("deleted", self.deleted)?;
            object.list("prev_kvs", &self.prev_kvs, |out, pair| json_pair(pair, out))
        })
    }

    fn fields(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        fields::header(self.header.as_ref(), output, out)?;
        fields::plain(out, "Deleted", self.deleted)?;
        Ok(self.prev_kvs.iter().try_for_each(|pair| fields_pair("Prev", pair, output, out))?)
    }

    fn protobuf(&self) -> Result<Vec<u8>, ShowError> {
        Ok(self.encode_to_vec())
    }
}

impl Show for TxnResponse {
    fn simple(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        out.write_all(if self.succeeded { b"SUCCESS\n" } else { b"FAILURE\n" })?;
        for response in &self.responses {
            out.write_all(b"\n")?;
            match &response.response {
                Some(Response::ResponseDeleteRange(each)) => each.simple(output, out)?,
                Some(Response::ResponsePut(each)) => each.simple(output, out)?,
                Some(Response::ResponseRange(each)) => each.simple(output, out)?,
                Some(Response::ResponseTxn(each)) => each.simple(output, out)?,
                None => writeln!(out, "unexpected response")?,
            }
        }
        Ok(())
    }

    fn json(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::object(out, |object| {
            object.header(self.header.as_ref())?;
            object.flag("succeeded", self.succeeded)?;
            object.list("responses", &self.responses, |out, response| {
                json::object(out, |object| {
                    object.object("Response", |object| match &response.response {
                        Some(Response::ResponseRange(each)) => {
                            each.json(output, object.member("response_range")?)
                        }
                        Some(Response::ResponsePut(each)) => {
                            each.json(output, object.member("response_put")?)
                        }
                        Some(Response::ResponseDeleteRange(each)) => {
                            each.json(output, object.member("response_delete_range")?)
                        }
                        Some(Response::ResponseTxn(each)) => {
                            each.json(output, object.member("response_txn")?)
                        }
                        None => Ok(()),
                    })
                })
            })
        })
    }

    fn fields(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        fields::header(self.header.as_ref(), output, out)?;
        fields::plain(out, "Succeeded", self.succeeded)?;
        for response in &self.responses {
            match &response.response {
                Some(Response::ResponseDeleteRange(each)) => each.fields(output, out)?,
                Some(Response::ResponsePut(each)) => each.fields(output, out)?,
                Some(Response::ResponseRange(each)) => each.fields(output, out)?,
                Some(Response::ResponseTxn(each)) => each.fields(output, out)?,
                None => fields::quoted(out, "Unknown", b"")?,
            }
        }
        Ok(())
    }

    fn protobuf(&self) -> Result<Vec<u8>, ShowError> {
        Ok(self.encode_to_vec())
    }
}

/// Returns `PUT` or `DELETE`.
pub(crate) fn event_name(event: &Event) -> &'static str {
    event.r#type().as_str_name()
}

impl Show for WatchResponse {
    const IS_LIST: bool = true;

    fn simple(&self, output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        for event in &self.events {
            writeln!(out, "{}", event_name(event))?;
            if let Some(pair) = &event.prev_kv {
                simple_pair(pair, output, out)?;
            }
            simple_pair(&event.kv.clone().unwrap_or_default(), output, out)?;
        }
        Ok(())
    }

    /// etcdctl encodes clientv3's struct, which has capitalized names and omits no fields.
    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::object(out, |object| {
            match &self.header {
                Some(header) => object.object("Header", |object| json::header(header, object))?,
                None => object.member("Header")?.write_all(b"null")?,
            }
            let events = object.member("Events")?;
            if self.events.is_empty() {
                events.write_all(b"null")?;
            } else {
                json::list(events, &self.events, |out, event| {
                    json::object(out, |object| {
                        object.int("type", i64::from(event.r#type))?;
                        if let Some(pair) = &event.kv {
                            json_pair(pair, object.member("kv")?)?;
                        }
                        match &event.prev_kv {
                            Some(pair) => json_pair(pair, object.member("prev_kv")?),
                            None => Ok(()),
                        }
                    })
                })?;
            }
            object.value("CompactRevision", self.compact_revision)?;
            object.value("Canceled", self.canceled)?;
            object.value("Created", self.created)?;
            object.always_text("CancelReason", &self.cancel_reason)
        })
    }

    fn fields(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        fields::header(self.header.as_ref(), output, out)?;
        for event in &self.events {
            fields::plain(out, "Type", event_name(event))?;
            if let Some(pair) = &event.prev_kv {
                fields_pair("Prev", pair, output, out)?;
            }
            fields_pair("", &event.kv.clone().unwrap_or_default(), output, out)?;
        }
        Ok(())
    }

    /// Omits the watch ID and the cancel reason, which etcd's client does not pass on.
    fn protobuf(&self) -> Result<Vec<u8>, ShowError> {
        let kept = WatchResponse {
            watch_id: 0,
            fragment: false,
            cancel_reason: String::new(),
            ..self.clone()
        };
        Ok(kept.encode_to_vec())
    }
}
