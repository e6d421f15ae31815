//! Validates a request without reading the key space.
//!
//! The checks run in etcd's order, because the client sees only the first failure.
//!
//! Only this module constructs [`Validated`]. `ServerNode::write_for` and `ServerNode::enqueue_for`
//! require it.
//! `ServerNode::propose` skips validation, so use it only for the server's own requests.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::{Bound, Deref};

use super::propose::{WriteCommand, WriteRequest};
use crate::pb::etcdserverpb::alarm_request::AlarmAction;
use crate::pb::etcdserverpb::range_request::{SortOrder, SortTarget};
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::{
    AlarmRequest, AlarmType, CompactionRequest, DeleteRangeRequest, LeaseGrantRequest,
    LeaseRevokeRequest, PutRequest, RangeRequest, RequestOp, TxnRequest,
};
use crate::pb::status::Code;
use crate::pb::write::Release;
use crate::server::error::{Refused, texts};
use crate::server::read::has_filters;
use crate::store::auth::AuthChange;

/// A request that has passed this module's checks. Size, quota and permissions are separate checks.
#[derive(Debug)]
pub(crate) struct Validated<T = WriteCommand>(T);

impl<T> Deref for Validated<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

impl Validated {
    pub(crate) fn into_command(self) -> WriteCommand {
        self.0
    }
}

impl Validated<TxnRequest> {
    pub(crate) fn into_write(self) -> Validated {
        Validated(WriteRequest::Txn(Box::new(self.0)).into())
    }
}

pub(crate) fn range(request: &RangeRequest) -> Result<(), Refused> {
    if request.key.is_empty() {
        return Err(texts::EMPTY_KEY);
    }
    if SortOrder::try_from(request.sort_order).is_err()
        || SortTarget::try_from(request.sort_target).is_err()
    {
        return Err(texts::INVALID_SORT_OPTION);
    }
    Ok(())
}

/// Validates a RangeStream request. etcd 3.7 supports only key order, and no revision filters.
pub(crate) fn range_stream(request: &RangeRequest) -> Result<(), Refused> {
    range(request)?;
    // As in etcd, any sort target is accepted if the order is `NONE`.
    let by_key = request.sort_target == SortTarget::Key as i32;
    let plain = request.sort_order == SortOrder::None as i32
        || (request.sort_order == SortOrder::Ascend as i32 && by_key);
    if !plain {
        return Err(texts::STREAM_SORTS);
    }
    if has_filters(request) { Err(texts::STREAM_FILTERS) } else { Ok(()) }
}

pub(crate) fn put(request: PutRequest) -> Result<Validated, Refused> {
    check_put(&request)?;
    Ok(Validated(WriteRequest::Put(request).into()))
}

fn check_put(request: &PutRequest) -> Result<(), Refused> {
    if request.key.is_empty() {
        return Err(texts::EMPTY_KEY);
    }
    if request.ignore_value && !request.value.is_empty() {
        return Err(texts::VALUE_PROVIDED);
    }
    if request.ignore_lease && request.lease != 0 {
        return Err(texts::LEASE_PROVIDED);
    }
    Ok(())
}

pub(crate) fn delete_range(request: DeleteRangeRequest) -> Result<Validated, Refused> {
    check_delete_range(&request)?;
    Ok(Validated(WriteRequest::DeleteRange(request).into()))
}

fn check_delete_range(request: &DeleteRangeRequest) -> Result<(), Refused> {
    if request.key.is_empty() { Err(texts::EMPTY_KEY) } else { Ok(()) }
}

/// Accepts any compaction. Only the store can check the revision.
pub(crate) fn compaction(request: CompactionRequest) -> Validated {
    Validated(WriteRequest::Compact(request).into())
}

/// Accepts any grant. The store checks the ID and the TTL.
pub(crate) fn lease_grant(request: LeaseGrantRequest) -> Validated {
    Validated(WriteRequest::LeaseGrant(request).into())
}

/// Accepts any revocation. Only the store can check the ID.
pub(crate) fn lease_revoke(request: LeaseRevokeRequest) -> Validated {
    Validated(WriteRequest::LeaseRevoke(request).into())
}

/// Validates an alarm request, so that the WAL never gets an entry that would crash the given
/// etcd release during a replay.
///
/// Returns `None` if the caller should report success without writing a WAL entry.
pub(crate) fn alarm(request: AlarmRequest, release: Release) -> Result<Option<Validated>, Refused> {
    let Ok(action) = AlarmAction::try_from(request.action) else {
        let text = "etcdserver: alarm action must be GET, ACTIVATE or DEACTIVATE";
        return Err(Refused::new(Code::InvalidArgument, text));
    };
    let known = [AlarmType::Nospace, AlarmType::Corrupt].map(|kind| kind as i32);
    if action == AlarmAction::Activate && release < Release::V3_6 && !known.contains(&request.alarm)
    {
        if request.alarm == AlarmType::None as i32 {
            return Ok(None);
        }
        let text = "etcdserver: alarm type must be NOSPACE or CORRUPT before storage version 3.6";
        return Err(Refused::new(Code::InvalidArgument, text));
    }
    Ok(Some(Validated(WriteRequest::Alarm(request).into())))
}

/// Rejects a user or role name that is too long to store. etcd would crash replaying the entry.
pub(crate) fn auth_change(change: AuthChange) -> Result<Validated, Refused> {
    change.check_names()?;
    Ok(Validated(WriteCommand::Auth(Box::new(change))))
}

pub(crate) fn txn(request: TxnRequest, max_ops: usize) -> Result<Validated<TxnRequest>, Refused> {
    check_txn(&request, max_ops)?;
    Ok(Validated(request))
}

/// Checks a transaction's size, each of its operations, and that no key is written twice.
fn check_txn(request: &TxnRequest, max_ops: usize) -> Result<(), Refused> {
    check_operations(request, max_ops)?;
    collect_writes(&request.success)?;
    collect_writes(&request.failure)?;
    Ok(())
}

fn check_operations(request: &TxnRequest, max_ops: usize) -> Result<(), Refused> {
    let count = request.compare.len().max(request.success.len()).max(request.failure.len());
    // As in etcd, sibling transactions do not share `remaining`: each may use all of it.
    let Some(remaining) = max_ops.checked_sub(count) else { return Err(texts::TOO_MANY_OPS) };
    if request.compare.iter().any(|compare| compare.key.is_empty()) {
        return Err(texts::EMPTY_KEY);
    }
    for op in request.success.iter().chain(&request.failure) {
        match &op.request {
            Some(Request::RequestRange(request)) => range(request)?,
            Some(Request::RequestPut(request)) => check_put(request)?,
            Some(Request::RequestDeleteRange(request)) => check_delete_range(request)?,
            Some(Request::RequestTxn(request)) => check_operations(request, remaining)?,
            // etcd returns this error for an empty operation.
            None => return Err(texts::KEY_NOT_FOUND),
        }
    }
    Ok(())
}

/// Returns whether a transaction only reads. As in etcd, any nested transaction counts as a write.
pub(crate) fn reads_only(request: &TxnRequest) -> bool {
    let reads = |op: &RequestOp| matches!(op.request, Some(Request::RequestRange(_)));
    request.success.iter().chain(&request.failure).all(reads)
}

/// Returns whether every range in a read-only transaction is serializable.
pub(crate) fn serializable(request: &TxnRequest) -> bool {
    request
        .success
        .iter()
        .chain(&request.failure)
        .all(|op| !matches!(&op.request, Some(Request::RequestRange(range)) if !range.serializable))
}

/// The keys that a list of operations puts, and the ranges that it deletes.
#[derive(Debug, Default)]
struct Writes<'r> {
    puts: BTreeSet<&'r [u8]>,
    deletes: Deletes<'r>,
}

/// A set of disjoint ranges, as a map from start to end.
#[derive(Debug, Default)]
struct Deletes<'r>(BTreeMap<&'r [u8], RangeEnd<'r>>);

/// The end of a range. An inclusive end sorts after an exclusive end with the same key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct RangeEnd<'r> {
    key: &'r [u8],
    inclusive: bool,
}

impl<'r> Deletes<'r> {
    fn add(&mut self, request: &'r DeleteRangeRequest) {
        // As in etcd's duplicate key check, a `range_end` of `\0` counts as an empty range.
        let (start, end) = (&request.key[..], &request.range_end[..]);
        let end = match end {
            [] => RangeEnd { key: start, inclusive: true },
            end if end <= start => return,
            end => RangeEnd { key: end, inclusive: false },
        };
        self.insert(start, end);
    }

    fn insert(&mut self, mut start: &'r [u8], mut end: RangeEnd<'r>) {
        if let Some((&before, &bound)) =
            self.0.range::<[u8], _>((Bound::Unbounded, Bound::Included(start))).next_back()
            && bound.covers(start)
        {
            start = before;
            end = end.max(bound);
        }
        let next = |deletes: &Self| {
            let next =
                deletes.0.range::<[u8], _>((Bound::Included(start), Bound::Unbounded)).next();
            next.map(|(&key, &bound)| (key, bound))
        };
        while let Some((key, bound)) = next(self)
            && end.covers(key)
        {
            self.0.remove(key);
            end = end.max(bound);
        }
        self.0.insert(start, end);
    }

    fn contains(&self, key: &[u8]) -> bool {
        let before = self.0.range::<[u8], _>((Bound::Unbounded, Bound::Included(key))).next_back();
        before.is_some_and(|(_, bound)| bound.covers(key))
    }
}

impl RangeEnd<'_> {
    fn covers(&self, key: &[u8]) -> bool {
        key < self.key || (self.inclusive && key == self.key)
    }
}

/// Collects the writes of `ops`. Fails if they overlap in a way that etcd rejects.
fn collect_writes(ops: &[RequestOp]) -> Result<Writes<'_>, Refused> {
    let mut writes = Writes::default();
    for op in ops {
        if let Some(Request::RequestDeleteRange(delete)) = &op.request {
            writes.deletes.add(delete);
        }
    }
    for op in ops {
        let Some(Request::RequestTxn(nested)) = &op.request else { continue };
        let success = collect_writes(&nested.success)?;
        let failure = collect_writes(&nested.failure)?;
        for key in &success.puts {
            if writes.puts.contains(key) || writes.deletes.contains(key) {
                return Err(texts::DUPLICATE_KEY);
            }
        }
        for key in &failure.puts {
            // Only one branch runs, so both may put the same key.
            let twice = writes.puts.contains(key) && !success.puts.contains(key);
            if twice || writes.deletes.contains(key) {
                return Err(texts::DUPLICATE_KEY);
            }
        }
        for branch in [success, failure] {
            writes.puts.extend(branch.puts);
            for (start, end) in branch.deletes.0 {
                writes.deletes.insert(start, end);
            }
        }
    }
    for op in ops {
        if let Some(Request::RequestPut(put)) = &op.request
            && (writes.deletes.contains(&put.key) || !writes.puts.insert(&put.key))
        {
            return Err(texts::DUPLICATE_KEY);
        }
    }
    Ok(writes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pb::etcdserverpb::Compare;
    use proptest::prelude::*;

    fn op(request: Request) -> RequestOp {
        RequestOp { request: Some(request) }
    }

    fn put_of(key: &'static str) -> RequestOp {
        op(Request::RequestPut(PutRequest { key: key.into(), ..PutRequest::default() }))
    }

    fn get_of(key: &'static str) -> RequestOp {
        op(Request::RequestRange(RangeRequest { key: key.into(), ..RangeRequest::default() }))
    }

    fn delete_of(key: &'static str, end: &'static str) -> RequestOp {
        let (key, range_end) = (key.into(), end.into());
        op(Request::RequestDeleteRange(DeleteRangeRequest { key, range_end, prev_kv: false }))
    }

    fn txn_of(success: Vec<RequestOp>, failure: Vec<RequestOp>) -> TxnRequest {
        TxnRequest { success, failure, ..TxnRequest::default() }
    }

    fn nested(success: Vec<RequestOp>, failure: Vec<RequestOp>) -> RequestOp {
        op(Request::RequestTxn(txn_of(success, failure)))
    }

    #[test]
    fn put_reports_its_first_error() {
        let base = PutRequest { key: "k".into(), ..PutRequest::default() };
        assert_eq!(check_put(&base), Ok(()));
        let both = PutRequest {
            value: "v".into(),
            lease: 1,
            ignore_value: true,
            ignore_lease: true,
            ..base.clone()
        };
        assert_eq!(
            check_put(&PutRequest { key: "".into(), ..both.clone() }),
            Err(texts::EMPTY_KEY)
        );
        assert_eq!(check_put(&both), Err(texts::VALUE_PROVIDED));
        assert_eq!(check_put(&PutRequest { value: "".into(), ..both }), Err(texts::LEASE_PROVIDED));
    }

    #[test]
    fn unsupported_sort_options_are_rejected() {
        let of = |sort_order, sort_target| RangeRequest {
            key: "k".into(),
            sort_order,
            sort_target,
            ..RangeRequest::default()
        };
        for (order, target, one, stream) in [
            (0, 0, Ok(()), Ok(())),
            (1, 0, Ok(()), Ok(())),
            (0, 4, Ok(()), Ok(())),
            (2, 0, Ok(()), Err(texts::STREAM_SORTS)),
            (1, 4, Ok(()), Err(texts::STREAM_SORTS)),
            (3, 0, Err(texts::INVALID_SORT_OPTION), Err(texts::INVALID_SORT_OPTION)),
            (0, 5, Err(texts::INVALID_SORT_OPTION), Err(texts::INVALID_SORT_OPTION)),
            (-1, 0, Err(texts::INVALID_SORT_OPTION), Err(texts::INVALID_SORT_OPTION)),
        ] {
            assert_eq!(range(&of(order, target)), one, "{order} {target}");
            assert_eq!(range_stream(&of(order, target)), stream, "{order} {target}");
        }
        let filtered = RangeRequest { max_create_revision: -1, ..of(0, 0) };
        assert_eq!(range_stream(&filtered), Err(texts::STREAM_FILTERS));
    }

    #[test]
    fn operations_are_counted_by_level() {
        let many = |count: usize| (0..count).map(|_| get_of("k")).collect::<Vec<_>>();
        assert_eq!(check_txn(&txn_of(many(128), many(128)), 128), Ok(()));
        assert_eq!(check_txn(&txn_of(many(129), vec![]), 128), Err(texts::TOO_MANY_OPS));
        assert_eq!(check_txn(&txn_of(vec![], many(129)), 128), Err(texts::TOO_MANY_OPS));
        let compares =
            TxnRequest { compare: vec![Compare::default(); 129], ..txn_of(vec![], vec![]) };
        assert_eq!(check_txn(&compares, 128), Err(texts::TOO_MANY_OPS));
        assert_eq!(
            check_txn(&TxnRequest { compare: vec![Compare::default()], ..compares }, 128),
            Err(texts::EMPTY_KEY)
        );
        // The 100 outer operations leave 28 for each of the two nested transactions.
        for (inside, want) in [(28, Ok(())), (29, Err(texts::TOO_MANY_OPS))] {
            let mut ops = many(98);
            ops.extend([nested(many(inside), vec![]), nested(many(inside), vec![])]);
            assert_eq!(check_txn(&txn_of(ops, vec![]), 128), want);
        }
        let mut ops = many(127);
        ops.push(nested(vec![], vec![]));
        assert_eq!(check_txn(&txn_of(ops, vec![]), 128), Ok(()));
        let none = RequestOp { request: None };
        assert_eq!(check_txn(&txn_of(vec![none], vec![]), 128), Err(texts::KEY_NOT_FOUND));
    }

    /// The expected results come from real etcd.
    #[test]
    fn duplicate_key_check_matches_etcd() {
        let duplicate = Err(texts::DUPLICATE_KEY);
        for (success, failure, want) in [
            (vec![put_of("a"), put_of("b")], vec![put_of("a")], Ok(())),
            (vec![put_of("a"), put_of("a")], vec![], duplicate.clone()),
            (vec![put_of("a"), delete_of("a", "")], vec![], duplicate.clone()),
            (vec![put_of("b"), delete_of("a", "c")], vec![], duplicate.clone()),
            (vec![put_of("c"), delete_of("a", "c")], vec![], Ok(())),
            (vec![put_of("b"), delete_of("a", "\0")], vec![], Ok(())),
            (vec![delete_of("a", "c"), delete_of("b", "d")], vec![], Ok(())),
            (vec![nested(vec![put_of("a")], vec![put_of("a")])], vec![], Ok(())),
            (
                vec![nested(vec![put_of("a")], vec![]), nested(vec![], vec![put_of("a")])],
                vec![],
                duplicate.clone(),
            ),
            (
                vec![nested(vec![delete_of("a", "")], vec![]), nested(vec![put_of("a")], vec![])],
                vec![],
                duplicate.clone(),
            ),
            (
                vec![nested(vec![put_of("a")], vec![]), nested(vec![delete_of("a", "")], vec![])],
                vec![],
                Ok(()),
            ),
            (vec![nested(vec![put_of("a")], vec![]), put_of("a")], vec![], duplicate.clone()),
            (vec![get_of("a"), put_of("a"), get_of("a")], vec![], Ok(())),
            (vec![], vec![put_of("a"), put_of("a")], duplicate),
        ] {
            let request = txn_of(success, failure);
            assert_eq!(check_txn(&request, 128).map(drop), want, "{request:?}");
        }
    }

    #[test]
    fn a_transaction_with_a_nested_one_is_a_write() {
        assert!(reads_only(&txn_of(vec![], vec![])));
        assert!(reads_only(&txn_of(vec![get_of("a")], vec![get_of("b")])));
        assert!(!reads_only(&txn_of(vec![get_of("a")], vec![put_of("b")])));
        assert!(!reads_only(&txn_of(vec![nested(vec![], vec![])], vec![])));
    }

    proptest! {
        #[test]
        fn merged_ranges_contain_the_same_keys(
            ranges in proptest::collection::vec((0u8..20, 0u8..22), 0..12),
            key in 0u8..22,
        ) {
            let requests: Vec<_> = ranges.iter().map(|(start, end)| DeleteRangeRequest {
                key: vec![b'a' + start].into(),
                // 21 selects an empty `range_end`, which means a single key.
                range_end: if *end == 21 { "".into() } else { vec![b'a' + end].into() },
                prev_kv: false,
            }).collect();
            let mut deletes = Deletes::default();
            for request in &requests {
                deletes.add(request);
            }
            let want = ranges.iter().any(|&(start, end)| {
                if end == 21 { key == start } else { start <= key && key < end }
            });
            prop_assert_eq!(deletes.contains(&[b'a' + key]), want);
        }
    }
}
