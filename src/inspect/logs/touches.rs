//! Filters WAL entries by the keys that they read or write.

use std::collections::HashMap;
use std::convert::Infallible;
use std::path::Path;

use super::{Content, Log};
use crate::format::mvcc::KeyRange;
use crate::format::wal::{Entry, EntryKind};
use crate::inspect::{DataDir, Keys};
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::{PutRequest, TxnRequest};
use crate::pb::fields::{self, Kind, Message};
use crate::pb::wire::{MAX_DEPTH, Wire};

/// Matches the entries that refer to a key or a prefix.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KeyFilter {
    keys: Keys,
    /// The leases that puts of these keys use, each with the index of the first such put.
    leases: HashMap<i64, u64>,
}

impl KeyFilter {
    /// Matches one key.
    pub fn key(key: &[u8]) -> Self {
        Self { keys: Keys::One(key.to_vec()), leases: HashMap::new() }
    }

    /// Matches all keys that start with `prefix`.
    pub fn prefix(prefix: &[u8]) -> Self {
        Self { keys: Keys::prefix(prefix), leases: HashMap::new() }
    }

    /// Also matches the revocation of each lease that an earlier put of a matching key uses.
    pub(crate) fn with_revocations_in(mut self, log: &Log) -> Self {
        let mut leases = HashMap::new();
        let Ok(()) = log.each::<Infallible>(|event| {
            if let Ok(located) = event
                && let Ok(Content::Entry(entry)) = Content::of(&located.record)
                && self.touched_by(&entry)
                && let Some(request) = entry.request()
            {
                let mut add = |put: &PutRequest| {
                    if put.lease != 0 && self.overlaps(&put.key, &[]) {
                        let first = leases.entry(put.lease).or_insert(entry.index);
                        *first = entry.index.min(*first);
                    }
                };
                request.put.iter().for_each(&mut add);
                request.txn.iter().for_each(|txn| each_put(txn, &mut add));
            }
            Ok(())
        });
        self.leases = leases;
        self
    }

    /// Returns whether a request, comparison or permission in the entry covers a matching key.
    pub fn touched_by(&self, entry: &Entry<'_>) -> bool {
        entry.kind == EntryKind::Normal
            && self.in_message(&fields::ETCDSERVERPB_INTERNALRAFTREQUEST, entry.data(), MAX_DEPTH)
            || self.revokes_lease(entry)
    }

    fn revokes_lease(&self, entry: &Entry<'_>) -> bool {
        if self.leases.is_empty() {
            return false;
        }
        let Some(request) = entry.request() else { return false };
        let first_put = request.lease_revoke.and_then(|revoke| self.leases.get(&revoke.id));
        first_put.is_some_and(|index| *index < entry.index)
    }

    fn in_message(&self, message: &'static Message, bytes: &[u8], depth: usize) -> bool {
        let Some(depth) = depth.checked_sub(1) else { return false };
        let mut key = None;
        let mut range_end = &[][..];
        let mut wire = Wire::new(bytes);
        while let Ok(Some(tag)) = wire.tag() {
            let field = message.field(tag.number).map(|(_, field)| field);
            match field.map(|field| (field.kind, field.name)) {
                Some((Kind::Message(nested), _)) => {
                    let Ok(bytes) = wire.bytes(tag) else { return false };
                    if self.in_message(nested, bytes, depth) {
                        return true;
                    }
                }
                Some((Kind::Bytes, "key")) => key = wire.bytes(tag).ok(),
                Some((Kind::Bytes, "range_end")) => {
                    range_end = wire.bytes(tag).unwrap_or_default();
                }
                _ => {
                    let Ok(_) = wire.skip(tag) else { return false };
                }
            }
        }
        key.is_some_and(|key| self.overlaps(key, range_end))
    }

    fn overlaps(&self, key: &[u8], range_end: &[u8]) -> bool {
        self.keys.range().overlaps(KeyRange::new(key, range_end))
    }
}

/// Returns the last entry after `index` that has a put of `key`, if `path` is a data directory.
pub(crate) fn find_put_after(path: &Path, key: &[u8], index: u64) -> Option<u64> {
    let listing = Log::list(DataDir::open(path).ok()?.wal()).ok()?;
    let log = Log::open(&listing, index, false).ok()?;
    let summary = log.summarize_across(index).ok()?;
    let mut found = None;
    let Ok(_) = summary.visit_above::<Infallible>(&log.wal, index, |entry| {
        let Some(request) = entry.request() else { return Ok(()) };
        let mut visit = |put: &PutRequest| {
            if put.key == key {
                found = Some(entry.index);
            }
        };
        request.put.iter().for_each(&mut visit);
        request.txn.iter().for_each(|txn| each_put(txn, &mut visit));
        Ok(())
    });
    found
}

/// Visits the puts of both branches. The decoder's nesting limit bounds the recursion.
pub(crate) fn each_put(txn: &TxnRequest, visit: &mut impl FnMut(&PutRequest)) {
    for op in txn.success.iter().chain(&txn.failure) {
        match &op.request {
            Some(Request::RequestPut(put)) => visit(put),
            Some(Request::RequestTxn(nested)) => each_put(nested, visit),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn overlap_follows_etcd_range_rules() {
        let prefix = KeyFilter::prefix(b"b");
        for (key, end, overlaps) in [
            (&b"b"[..], &b""[..], true),
            (b"ba", b"", true),
            (b"a", b"", false),
            (b"c", b"", false),
            (b"a", b"b", false),
            (b"a", b"b\0", true),
            (b"bz", b"z", true),
            (b"a", b"\0", true),
            (b"c", b"\0", false),
            (b"b", b"a", false),
        ] {
            assert_eq!(prefix.overlaps(key, end), overlaps, "{key:?} {end:?}");
        }
        assert!(
            KeyFilter::key(b"b").overlaps(b"b", b"") && !KeyFilter::key(b"b").overlaps(b"ba", b"")
        );
        assert_eq!(
            KeyFilter::prefix(b"a\xff\xff").keys,
            Keys::Range(b"a\xff\xff".into(), b"b".into())
        );
        assert_eq!(KeyFilter::prefix(b"\xff").keys, Keys::From(b"\xff".into()));
        assert!(KeyFilter::prefix(b"").overlaps(b"any", b""));
    }

    #[test]
    fn a_key_is_found_in_a_transaction() {
        // txn{success{request_put{key k}}}
        let data = [0x32, 7, 0x12, 5, 0x12, 3, 0x0a, 1, b'k'];
        let entry = Entry { kind: EntryKind::Normal, term: 1, index: 1, data: Some(&data) };
        assert!(KeyFilter::key(b"k").touched_by(&entry));
        assert!(!KeyFilter::key(b"l").touched_by(&entry));
    }
}
