//! Follows the watchers of one stream, and logs the start and the end of each.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use prost::Message as _;

use super::describe;
use super::recorder::{Line, Lines};
use super::replies::{self, integer};
use crate::pb::etcdserverpb::WatchRequest;
use crate::pb::etcdserverpb::watch_request::RequestUnion;
use crate::pb::status::Code;
use crate::server::error::{Refused, texts};

// The fields of `WatchResponse`.
const WATCH_ID: u32 = 2;
const CREATED: u32 = 3;
const CANCELED: u32 = 4;
const COMPACT_REVISION: u32 = 5;
const CANCEL_REASON: u32 = 6;
const EVENTS: u32 = 11;

#[derive(Debug, Default)]
pub(super) struct Watchers {
    /// The create requests without a reply. The server answers them in order.
    requested: VecDeque<Line>,
    started: BTreeMap<i64, Watcher>,
}

#[derive(Debug)]
struct Watcher {
    line: Line,
    events: usize,
}

impl Watcher {
    fn end(mut self, id: i64) -> Line {
        self.line.result.word("ended").field("watch_id", id).field("events", self.events);
        self.line
    }
}

impl Watchers {
    pub(super) fn received(&mut self, request: &Bytes) {
        let request = WatchRequest::decode(request.clone()).unwrap_or_default();
        if let Some(RequestUnion::CreateRequest(create)) = &request.request_union {
            self.requested.push_back(Line::new(describe::watch(create)));
        }
    }

    pub(super) fn sent(&mut self, reply: &[u8], lines: &mut Lines) {
        let id = integer(reply, WATCH_ID);
        let is_canceled = integer(reply, CANCELED) != 0;
        if integer(reply, CREATED) != 0 {
            let Some(mut line) = self.requested.pop_front() else { return };
            line.revision = replies::revision(reply);
            if is_canceled {
                return lines.write(&mut line, Some(&refusal(replies::part(reply, CANCEL_REASON))));
            }
            line.result.word("started").field("watch_id", id);
            lines.write(&mut line, None);
            self.started.insert(id, Watcher { line, events: 0 });
        } else if let Some(watcher) = self.started.get_mut(&id) {
            watcher.events += replies::parts(reply, EVENTS).count();
            watcher.line.revision = replies::revision(reply).or(watcher.line.revision);
        }
        if is_canceled && let Some(watcher) = self.started.remove(&id) {
            let mut line = watcher.end(id);
            let compacted = integer(reply, COMPACT_REVISION);
            line.result.number("compact_revision", compacted);
            lines.write(&mut line, (compacted != 0).then_some(&texts::COMPACTED));
        }
    }

    /// Returns the last entries of the watchers that end with their stream.
    pub(super) fn close(&mut self) -> Vec<Line> {
        let started = std::mem::take(&mut self.started).into_iter();
        started.map(|(id, watcher)| watcher.end(id)).chain(self.requested.drain(..)).collect()
    }
}

/// Converts the reason for a rejected watcher, which has a code only if a permission check failed.
fn refusal(reason: &[u8]) -> Refused {
    let reason = String::from_utf8_lossy(reason);
    let status = reason.strip_prefix("rpc error: code = ").and_then(|it| it.split_once(" desc = "));
    match status.and_then(|(code, text)| Some((Code::from_name(code)?, text))) {
        Some((code, text)) => Refused::with(code, text.to_owned()),
        None => Refused::unknown(reason),
    }
}
