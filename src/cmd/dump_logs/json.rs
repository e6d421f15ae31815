//! `-w json` and `-w ndjson`: print one object per line.
//!
//! ```text
//!  {"type":"log","node":"8e9e05c52164694d","cluster":"..","term":2,"commit":24,"entries":24,..}
//!  {"type":"entry","segment":"..wal","offset":80,"term":1,"index":1,"state":"committed",
//!   "request":{"header":{"ID":9},"put":{"key":"Zm9v","value":"YmFy"}}}
//! ```
//!
//! IDs that etcd prints in hexadecimal are hex strings. An entry has one of `request`, `v2`,
//! `conf_change` and `data`. `data` is an undecodable payload in base64, and comes with
//! `entry_type`. `request` is null for the empty entry of a new leader. `--all` adds the types
//! `metadata`, `crc`, `state`, `snapshot`, `unknown`, `damage` and `doubt`.

use std::io::Write;

use crate::cmd::output::{Encoding, plain};
use crate::cmd::{Exit, Mode};
use crate::inspect::logs::{
    ConfChange, Content, Entry, EntryKind, WalHealth, try_each_entry, workers,
};
use crate::pb::fields::ETCDSERVERPB_INTERNALRAFTREQUEST as REQUEST;
use crate::pb::json::{bytes_member, string, write};

use super::all::State;
use super::args::Options;
use super::errors::DumpError;
use super::normal::{entry_types, finish};
use super::open::{Notes, conf_state_json, open};
use super::row::{Shape, V2Request, method};
use super::{Paths, base, kubernetes, select};

pub(super) fn dump(
    options: &Options,
    mode: Mode,
    paths: &Paths,
    out: &mut dyn Write,
    errors: &mut dyn Write,
) -> Result<Exit, DumpError> {
    // Send notes to stderr in both modes, so that stdout has only these objects.
    let opened = {
        let mut notes = Notes { mode: Mode::Native, paths, out, errors };
        open(options, paths, &mut notes, false)?
    };
    let encoding = options.format.encoding();
    let log = &opened.log;
    let summary = &opened.summary;
    let metadata = summary.metadata.unwrap_or_default();
    let state = &summary.hard_state;
    let snapshot = opened.snapshot.as_ref().map_or("null".to_owned(), |snapshot| {
        format!(
            r#"{{"term":{},"index":{},"conf_state":{}}}"#,
            snapshot.term,
            snapshot.index,
            conf_state_json(&snapshot.conf_state.clone().unwrap_or_default(), encoding)
        )
    });
    writeln!(
        out,
        r#"{{"type":"log","snapshot":{snapshot},"node":"{:x}","cluster":"{:x}","term":{},"vote":"{:x}","commit":{},"entries":{},"overridden":{},"last_index":{},"torn":{}}}"#,
        metadata.node_id,
        metadata.cluster_id,
        state.term(),
        state.vote(),
        state.commit(),
        summary.entries,
        summary.overridden,
        summary.last_index.map_or("null".to_owned(), |last| last.to_string()),
        summary.torn.is_some()
    )?;
    let types = entry_types(options, mode, errors)?;
    let wanted = select::wanted(options, &types, &opened)?;
    let is_committed = opened.commit_test();
    let line = |entry: &Entry<'_>, at: crate::inspect::logs::Position, out: &mut Vec<u8>| {
        let shape = Shape::of(entry);
        if !super::row::shown(options, &types, shape, entry) || !wanted.has(entry) {
            return false;
        }
        let state =
            if is_committed(entry.index, at) { State::Committed } else { State::Uncommitted };
        kubernetes::write_entry(options, entry, out, |entry, out| {
            let content = Content::Entry(*entry);
            record(out, encoding, &base(log.file(at)), at.offset, &content, shape, Some(state));
        });
        true
    };
    try_each_entry(log, summary, workers(), line, |block| {
        out.write_all(block).map_err(DumpError::Output)
    })?;
    finish(&opened, mode, paths, out, errors)
}

pub(super) fn record(
    out: &mut Vec<u8>,
    encoding: Encoding,
    segment: &str,
    offset: u64,
    content: &Content<'_>,
    shape: Option<Shape>,
    state: Option<State>,
) {
    let kind = match content {
        Content::Metadata(_) => "metadata",
        Content::Entry(_) => "entry",
        Content::State(_) => "state",
        Content::Crc(_) => "crc",
        Content::Snapshot(_) => "snapshot",
        Content::Unknown(_) => "unknown",
    };
    head(out, kind, segment, Some(offset));
    let more = match content {
        Content::Metadata(metadata) => {
            format!(r#","node":"{:x}","cluster":"{:x}""#, metadata.node_id, metadata.cluster_id)
        }
        Content::Crc(crc) => format!(r#","crc":{crc}"#),
        Content::State(state) => format!(
            r#","term":{},"vote":"{:x}","commit":{}"#,
            state.term(),
            state.vote(),
            state.commit()
        ),
        Content::Snapshot(snapshot) => format!(
            r#","term":{},"index":{},"conf_state":{}"#,
            snapshot.term,
            snapshot.index,
            snapshot
                .conf_state
                .as_ref()
                .map_or("null".to_owned(), |it| conf_state_json(it, encoding))
        ),
        Content::Unknown(number) => format!(r#","number":{number}"#),
        Content::Entry(entry) => format!(
            r#","term":{},"index":{},"state":"{}""#,
            entry.term,
            entry.index,
            state.map_or("", State::word)
        ),
    };
    out.extend_from_slice(more.as_bytes());
    if let Content::Entry(entry) = content {
        body(out, encoding, shape, entry);
    }
    out.extend_from_slice(b"}\n");
}

pub(super) fn damage(
    out: &mut Vec<u8>,
    segment: &str,
    offset: Option<u64>,
    health: WalHealth,
    what: &str,
) {
    head(out, if health == WalHealth::Unknown { "doubt" } else { "damage" }, segment, offset);
    let torn = health == WalHealth::Torn;
    out.extend_from_slice(format!(r#","torn":{torn},"what":"#).as_bytes());
    string(out, what);
    out.extend_from_slice(b"}\n");
}

fn head(out: &mut Vec<u8>, kind: &str, segment: &str, offset: Option<u64>) {
    out.extend_from_slice(format!(r#"{{"type":"{kind}","segment":"#).as_bytes());
    string(out, segment);
    if let Some(offset) = offset {
        out.extend_from_slice(format!(r#","offset":{offset}"#).as_bytes());
    }
}

fn body(out: &mut Vec<u8>, encoding: Encoding, shape: Option<Shape>, entry: &Entry<'_>) {
    let data = entry.data();
    let change = match shape {
        Some(Shape::ConfigChange) => Some(ConfChange::decode(data)),
        _ => None,
    };
    match (shape, change) {
        (Some(Shape::Request), _) if data.is_empty() => {
            out.extend_from_slice(br#","request":null"#)
        }
        (Some(Shape::Request), _) => {
            out.extend_from_slice(br#","request":"#);
            write(out, &REQUEST, data, encoding);
        }
        (Some(Shape::V2), _) => {
            let request = V2Request::of(data);
            for (name, value) in [
                (r#","v2":{"method":"#, request.method),
                (r#","path":"#, request.path),
                (r#","value":"#, request.value),
            ] {
                out.extend_from_slice(name.as_bytes());
                string(out, &String::from_utf8_lossy(value));
            }
            out.push(b'}');
        }
        (_, Some(Ok(change))) => {
            let method = method(change.kind);
            let id = change.node_id;
            let text = format!(r#","conf_change":{{"method":"{method}","id":"{id:x}","context":"#);
            out.extend_from_slice(text.as_bytes());
            // The context is normally a member in JSON. Anything else is printed as a string.
            match serde_json::from_slice::<serde_json::Value>(change.context) {
                Ok(mut value) => {
                    if encoding == Encoding::Plain {
                        value = plain::of_value(value, false);
                    }
                    out.extend_from_slice(value.to_string().as_bytes());
                }
                Err(_) if change.context.is_empty() => out.extend_from_slice(b"null"),
                Err(_) => string(out, &String::from_utf8_lossy(change.context)),
            }
            out.push(b'}');
        }
        _ => {
            let kind = match entry.kind {
                EntryKind::Normal => r#""EntryNormal""#.to_owned(),
                EntryKind::ConfChange => r#""EntryConfChange""#.to_owned(),
                EntryKind::ConfChangeV2 => r#""EntryConfChangeV2""#.to_owned(),
                EntryKind::Unknown(number) => number.to_string(),
            };
            out.extend_from_slice(format!(r#","entry_type":{kind},"#).as_bytes());
            bytes_member(out, "data", data, encoding);
        }
    }
}
