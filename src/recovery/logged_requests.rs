//! Finds the requests in the WAL that may have written the selected keys.
//!
//! An entry proves who sent its request, even if nothing proves the outcome. The replay lists the
//! possible writes of the keys that it knows. A key that is older than the WAL and was compacted
//! away is not among those, so the entries of that period are searched too.

use std::borrow::Cow;

use super::attribution::Receivers;
use super::timeline::TimelineReplay;
use super::{Error, RequestAttribution, RequestKind};
use crate::format::mvcc::range_order::prefix_end;
use crate::format::mvcc::{End, KeyRange};
use crate::inspect::logs::KeyFilter;
use crate::keys::analysis::{KeyScope, KeySelector};
use crate::pb::etcdserverpb::{DeleteRangeRequest, PutRequest};
use crate::store::RequestOperation;

/// A WAL entry and a key that it may have written.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct LoggedRequest<'a> {
    /// Empty for a range delete that covers no known key of the selection.
    pub(crate) key: Cow<'a, [u8]>,
    pub(crate) index: u64,
}

/// What a request asks etcd to do with a key.
pub(crate) struct RequestedWrite {
    /// `None` for a delete.
    pub(crate) put: Option<PutRequest>,
    /// The request is a transaction that expects the key to be absent.
    pub(crate) is_create: bool,
    pub(crate) sender: RequestAttribution,
}

pub(crate) struct LoggedRequests<'a> {
    replay: &'a TimelineReplay<'a>,
    receivers: &'a Receivers,
    selector: &'a KeySelector,
    /// Sorted by key and index. It includes the requests whose outcome is proven.
    pub(crate) all: Vec<LoggedRequest<'a>>,
}

impl<'a> LoggedRequests<'a> {
    /// Without `is_strict`, the replay is not trusted to rule out a request.
    pub(super) fn find(
        replay: &'a TimelineReplay<'a>,
        is_strict: bool,
        receivers: &'a Receivers,
        selector: &'a KeySelector,
    ) -> Result<Self, Error> {
        let mut this = Self { replay, receivers, selector, all: Vec::new() };
        this.add_replayed();
        this.add_searched(is_strict)?;
        this.all.sort_unstable();
        this.all.dedup();
        Ok(this)
    }

    fn add_replayed(&mut self) {
        let replay = self.replay;
        let journal = self.replay.journal;
        for (number, write) in replay.writes.iter().enumerate() {
            let key = journal.keys.name(write.key);
            let may_be_stored = || {
                let span = replay.span_of(write);
                let row = replay.last_row(write.key, span.high);
                row.is_some_and(|row| span.contains(journal.sources.table.rows[row].main))
            };
            if self.selector.contains(key) && (may_be_stored() || replay.may_be_unstored(number)) {
                let index = journal.index_of(write.step);
                self.all.push(LoggedRequest { key: key.into(), index });
            }
        }
    }

    /// Returns the last index at which a key may exist that the replay does not know.
    fn unknown_keys_through(&self) -> u64 {
        let replay = self.replay;
        let journal = self.replay.journal;
        let horizons = replay.unlogged_revisions().map(|span| journal.coverage.horizon(span));
        let Some(horizon) = horizons.max() else { return 0 };
        let first = replay.writes.partition_point(|write| replay.span_of(write).low <= horizon);
        replay.writes.get(first).map_or(u64::MAX, |write| journal.index_of(write.step) - 1)
    }

    fn add_searched(&mut self, is_strict: bool) -> Result<(), Error> {
        let selector = self.selector;
        let unlisted = self.replay.last_unlisted_delete().unwrap_or(0);
        let last = if is_strict { self.unknown_keys_through().max(unlisted) } else { u64::MAX };
        let filters = selector.scopes().iter().map(|scope| match scope {
            KeyScope::Key(key) => KeyFilter::key(key),
            KeyScope::Prefix(prefix) => KeyFilter::prefix(prefix),
            // The filters only save work. The selector decides below.
            KeyScope::Range(..) => KeyFilter::prefix(b""),
        });
        let filters: Vec<_> = filters.collect();
        let mut found = Vec::new();
        self.replay.journal.sources.logs.each_entry(0..=last, |entry| {
            if !filters.iter().any(|filter| filter.touched_by(entry)) {
                return Ok(());
            }
            let Some(request) = entry.request() else { return Ok(()) };
            let index = entry.index;
            let is_listed = || self.all.binary_search_by_key(&index, |it| it.index).is_ok();
            let mut add =
                |key: &[u8]| found.push(LoggedRequest { key: key.to_vec().into(), index });
            RequestOperation::of(&request).each_write(&mut |op| match op {
                // In a strict replay, add only a put with `ignore_value`, because the replay
                // records no put that keeps an unknown value.
                RequestOperation::Put(put)
                    if (!is_strict || put.ignore_value) && selector.contains(&put.key) =>
                {
                    add(&put.key);
                }
                RequestOperation::DeleteRange(delete) if !delete.range_end.is_empty() => {
                    let range = delete.range();
                    let named = selector.exact_keys().iter().filter(|key| range.holds(key));
                    named.for_each(|key| add(key));
                    if overlaps_prefix(selector, range) && !is_listed() {
                        add(b"");
                    }
                }
                RequestOperation::DeleteRange(one) if !is_strict && selector.contains(&one.key) => {
                    add(&one.key)
                }
                _ => {}
            });
            Ok(())
        })?;
        self.all.append(&mut found);
        Ok(())
    }

    /// Returns whether the WAL has every entry from `first` to `last`.
    pub(crate) fn are_connected(&self, first: u64, last: u64) -> bool {
        self.replay.journal.sources.logs.run_start(last).is_some_and(|start| start <= first)
    }

    /// Reads a request. A transaction can have a write of the key in each branch.
    pub(crate) fn read(&self, logged: &LoggedRequest<'_>) -> Result<Vec<RequestedWrite>, Error> {
        let key = &logged.key[..];
        let request = self.replay.journal.sources.logs.request(logged.index)?;
        let mut compares = request.txn.iter().flat_map(|txn| &txn.compare);
        let is_create = compares.any(|it| it.key == key && it.expected_revision() == Some(0));
        let covers = |range: KeyRange<'_>| match key {
            [] => range.end != End::One && overlaps_prefix(self.selector, range),
            _ => range.holds(key),
        };
        let mut writes = Vec::new();
        RequestOperation::of(&request).each_write(&mut |op| {
            let (put, kind) = match op {
                RequestOperation::Put(put) if put.key == key => {
                    (Some(put.clone()), RequestKind::Put)
                }
                RequestOperation::DeleteRange(delete) if covers(delete.range()) => {
                    (None, kind_of_delete(delete))
                }
                RequestOperation::LeaseRevoke(revoke) => {
                    (None, RequestKind::LeaseEnd { lease: revoke.id })
                }
                _ => return,
            };
            let kind = if request.txn.is_none() {
                kind
            } else if let RequestKind::RangeDelete { key, range_end } = kind {
                RequestKind::TransactionWithRange { key, range_end }
            } else {
                RequestKind::Transaction
            };
            let sender = self.receivers.identify(request.header.clone(), logged.index, kind);
            writes.push(RequestedWrite { put, is_create, sender });
        });
        Ok(writes)
    }
}

fn kind_of_delete(delete: &DeleteRangeRequest) -> RequestKind {
    match &delete.range_end[..] {
        [] => RequestKind::Delete,
        end => RequestKind::RangeDelete { key: delete.key.to_vec(), range_end: end.to_vec() },
    }
}

/// Returns whether a range can hold a key that a prefix, a namespace or a resource selects.
fn overlaps_prefix(selector: &KeySelector, range: KeyRange<'_>) -> bool {
    let overlaps = |scope: &KeyScope| {
        let first = scope.start().max(range.start);
        scope.contains(first) && range.holds(first)
    };
    let is_exact_key =
        |scope: &KeyScope| matches!(scope, KeyScope::Key(key) if selector.names(key));
    // Only a range within one resource can be compared with the namespaces and resources.
    let object = selector.root().parse(range.start).filter(|object| {
        selector.objects().is_set()
            && prefix_end(object.collection).is_some_and(|end| !range.holds(&end))
    });
    selector.scopes().iter().any(|scope| !is_exact_key(scope) && overlaps(scope))
        && object.is_none_or(|it| selector.objects().scopes_of_resource(&it).iter().any(overlaps))
}
