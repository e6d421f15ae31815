//! Reads a range in key order, in time linear in the number of keys.
//!
//! etcd counts all keys up to `range_end` on every request, whatever the limit. Paging with a fixed
//! `range_end` therefore takes quadratic time. The cursor avoids this by restricting each request
//! to a window: the keys that share a prefix with the next unread key. After reading a whole
//! window, the cursor shortens the prefix, which widens the next window. It approaches the
//! length of the last crowded window one byte at a time. Otherwise, the end of each directory would
//! make etcd count the whole range again.

use bytes::Bytes;

use super::keys::{next_key, prefix_end};
use crate::format::mvcc::KeyRange;
use crate::pb::etcdserverpb::{RangeRequest, RangeResponse};

/// Plans the requests for one range. No request reaches outside that range.
#[derive(Debug, Clone)]
pub(crate) struct RangeCursor {
    /// The part of the range that is unread.
    rest: RangeRequest,
    /// The `range_end` of the next request.
    window_end: Bytes,
    /// The number of bytes to remove from the window's prefix the next time that the window widens.
    step: usize,
    /// The prefix length of the last window that had too many keys.
    crowded: usize,
    is_done: bool,
}

impl RangeCursor {
    pub(crate) fn new(range: RangeRequest) -> Self {
        Self {
            window_end: range.range_end.clone(),
            rest: range,
            step: 0,
            crowded: 0,
            is_done: false,
        }
    }

    /// Returns the next request, or `None` at the end. The first request covers the whole range.
    pub(crate) fn request(&self, limit: i64) -> Option<RangeRequest> {
        if self.is_done {
            return None;
        }
        Some(RangeRequest { limit, range_end: self.window_end.clone(), ..self.rest.clone() })
    }

    /// Moves past the keys in `reply`. If the original request has no revision, later requests use
    /// the revision of the first reply.
    pub(crate) fn advance(&mut self, reply: &RangeResponse) {
        if self.rest.revision <= 0 {
            self.rest.revision = reply.header.map_or(0, |header| header.revision);
        }
        if reply.more
            && let (Some(first), Some(last)) = (reply.kvs.first(), reply.kvs.last())
        {
            self.rest.key = next_key(&last.key);
            self.step = 0;
            // Narrow the window only if etcd counted many keys. Counting a few thousand keys costs
            // less than the extra requests needed to widen the window again.
            if reply.count > 4 * reply.kvs.len().max(1000) as i64 {
                // The end of a prefix differs from it in the last byte.
                self.crowded = shared_length(&last.key, &self.window_end) + 1;
                self.set_window(shared_length(&first.key, &last.key));
            }
        } else if self.window_end == self.rest.range_end {
            self.is_done = true;
        } else {
            self.rest.key = self.window_end.clone();
            let length = self.rest.key.len();
            let cautious = length.saturating_sub(self.step.min(1)).min(self.crowded + 1);
            self.set_window(length.saturating_sub(self.step).max(cautious));
            self.step = self.step.saturating_mul(2).max(1);
        }
    }

    /// Skips the remaining keys under `prefix`. The last key read must be under that prefix.
    pub(crate) fn skip_prefix(&mut self, prefix: &[u8]) {
        let end = prefix_end(prefix);
        if !self.is_inside(&end) {
            self.is_done = true;
        } else if end > self.rest.key {
            if !KeyRange::new(b"", &self.window_end).holds(&end) {
                self.window_end = self.rest.range_end.clone();
            }
            self.rest.key = end;
        }
    }

    /// Limits requests to the keys that share their first `length` bytes with the next key.
    fn set_window(&mut self, length: usize) {
        let end = prefix_end(&self.rest.key[..length]);
        self.window_end = if self.is_inside(&end) { end } else { self.rest.range_end.clone() };
    }

    /// Returns whether `end` comes before the end of the range. `\0` is the end of all keys.
    fn is_inside(&self, end: &Bytes) -> bool {
        end != "\0" && KeyRange::new(b"", &self.rest.range_end).holds(end)
    }
}

fn shared_length(a: &[u8], b: &[u8]) -> usize {
    a.iter().zip(b).take_while(|(a, b)| a == b).count()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pb::mvccpb::KeyValue;

    #[test]
    fn every_key_is_read_once_and_counted_a_few_times() {
        const KEYS: u32 = 100_000;
        let shapes: [fn(u32) -> Vec<u8>; 4] = [
            |n| format!("/jobs/{:03}/{n:08}", n % 1000).into(),
            |n| format!("/app/{n:08}").into(),
            |n| format!("/registry/pods/team-{}/web-{n:x}", n % 37).into(),
            |n| n.wrapping_mul(2_654_435_761).to_be_bytes().into(),
        ];
        for shape in shapes {
            let mut keys: Vec<Bytes> = (0..KEYS).map(|n| shape(n).into()).collect();
            keys.sort();
            let key = keys[5].clone();
            let range_end = keys.pop().unwrap();
            let range = RangeRequest { key, range_end, ..RangeRequest::default() };
            let mut cursor = RangeCursor::new(range.clone());
            let mut read = Vec::new();
            let mut counted = 0;
            while let Some(request) = cursor.request(100) {
                assert!(range.key <= request.key && request.range_end <= range.range_end);
                let [start, end] = [request.key, request.range_end]
                    .map(|at| keys.partition_point(|key| *key < at));
                let page = &keys[start..end.min(start + 100)];
                let kvs =
                    page.iter().map(|key| KeyValue { key: key.clone(), ..KeyValue::default() });
                let count = (end - start) as i64;
                cursor.advance(&RangeResponse {
                    header: None,
                    kvs: kvs.collect(),
                    more: count > 100,
                    count,
                });
                read.extend_from_slice(page);
                counted += count;
            }
            assert!(read == keys[5..]);
            // Paging toward a fixed end counts each key 500 times on average.
            assert!(counted < 50 * i64::from(KEYS), "{counted}");
        }
    }
}
