//! Applies puts, deletes, transactions, compactions, lease changes and alarms to the key space.
//!
//! A CORRUPT alarm blocks all of these requests except alarm requests and lease checkpoints. A
//! NOSPACE alarm blocks puts, transactions that contain a put, and lease grants.
//!
//! A rejected request must change nothing, and every replay must reject it again. The store cannot
//! roll back, so a transaction evaluates all comparisons and checks all chosen operations before
//! its first write.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use super::view::{StoreView, WalkOutcome};
use super::writer::{StoreWriter, Txn};
use super::{Error, load};
use crate::format::mvcc::{End, KeyRange, KeyValue, OutOfRange};
use crate::format::schema::{Bucket, Row};
use crate::pb::errors;
use crate::pb::etcdserverpb::compare::{CompareResult, CompareTarget, TargetUnion};
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::response_op::Response;
use crate::pb::etcdserverpb::{
    AlarmMember, AlarmRequest, AlarmType, CompactionRequest, Compare, DeleteRangeRequest,
    DeleteRangeResponse, InternalRaftRequest, LeaseCheckpointRequest, LeaseGrantRequest,
    LeaseRevokeRequest, PutRequest, PutResponse, RangeRequest, RangeResponse, RequestOp,
    ResponseHeader, ResponseOp, TxnRequest, TxnResponse,
};

/// The reason for which a request is rejected. The messages are etcd's.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ApplyRefusal {
    #[error("{}", errors::KEY_NOT_FOUND)]
    KeyNotFound,
    #[error("{}", errors::LEASE_NOT_FOUND)]
    LeaseNotFound,
    #[error("{}", errors::LEASE_EXISTS)]
    LeaseExists,
    #[error("{}", errors::LEASE_TTL)]
    LeaseTtl,
    #[error("etcdserver: {0}")]
    OutOfRange(#[from] OutOfRange),
    #[error("{}", errors::NO_SPACE)]
    NoSpace,
    #[error("{}", errors::CORRUPT)]
    Corrupt,
}

/// Why a request could not be applied.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ApplyFailure {
    /// The request was rejected, and nothing changed.
    #[error(transparent)]
    Refused(#[from] ApplyRefusal),
    /// The store failed, and the caller must stop applying requests.
    #[error(transparent)]
    Broken(#[from] Error),
}

/// The result of an applied request.
#[derive(Debug)]
pub enum Applied {
    Put(PutResponse),
    DeleteRange(DeleteRangeResponse),
    Txn(TxnResponse),
    /// The alarms that the request listed, activated or deactivated.
    Alarm(Vec<AlarmMember>),
    /// A compaction or lease request succeeded. These have no result besides the revision.
    Done,
    /// The request changes membership, versions or auth, which the caller handles.
    Elsewhere,
}

/// The operation of a request in the WAL.
#[derive(Debug, Clone, Copy)]
pub(crate) enum RequestOperation<'r> {
    Put(&'r PutRequest),
    DeleteRange(&'r DeleteRangeRequest),
    Txn(&'r TxnRequest),
    Compact(&'r CompactionRequest),
    LeaseGrant(&'r LeaseGrantRequest),
    LeaseRevoke(&'r LeaseRevokeRequest),
    LeaseCheckpoint(&'r LeaseCheckpointRequest),
    Alarm(&'r AlarmRequest),
    /// A membership, version or auth request, which does not affect the key space.
    Elsewhere,
}

impl<'r> RequestOperation<'r> {
    /// Returns the operation in `request`. If several fields are set, the first wins, as in etcd.
    pub(crate) fn of(request: &'r InternalRaftRequest) -> Self {
        None.or(request.put.as_ref().map(Self::Put))
            .or(request.delete_range.as_ref().map(Self::DeleteRange))
            .or(request.txn.as_ref().map(Self::Txn))
            .or(request.compaction.as_ref().map(Self::Compact))
            .or(request.lease_grant.as_ref().map(Self::LeaseGrant))
            .or(request.lease_revoke.as_ref().map(Self::LeaseRevoke))
            .or(request.lease_checkpoint.as_ref().map(Self::LeaseCheckpoint))
            .or(request.alarm.as_ref().map(Self::Alarm))
            .unwrap_or(Self::Elsewhere)
    }

    /// Visits each put, delete, grant and revocation, whether or not it would run.
    ///
    /// A transaction's success branch comes first. The request decoder bounds the recursion.
    pub(crate) fn each_write(self, visit: &mut impl FnMut(Self)) {
        match self {
            Self::Put(_) | Self::DeleteRange(_) | Self::LeaseGrant(_) | Self::LeaseRevoke(_) => {
                visit(self)
            }
            Self::Txn(txn) => {
                for op in txn.success.iter().chain(&txn.failure) {
                    match &op.request {
                        Some(Request::RequestPut(put)) => visit(Self::Put(put)),
                        Some(Request::RequestDeleteRange(delete)) => {
                            visit(Self::DeleteRange(delete))
                        }
                        Some(Request::RequestTxn(nested)) => Self::Txn(nested).each_write(visit),
                        Some(Request::RequestRange(_)) | None => {}
                    }
                }
            }
            Self::Compact(_) | Self::LeaseCheckpoint(_) | Self::Alarm(_) | Self::Elsewhere => {}
        }
    }
}

/// A callback that serves the range operations of a transaction. It need not set response headers.
///
/// With `None`, range operations are skipped and their responses stay empty.
pub(crate) type Ranges<'r> =
    Option<&'r mut dyn FnMut(&StoreView, &RangeRequest) -> Result<RangeResponse, Error>>;

/// etcd's maximum lease TTL, in seconds.
const MAX_LEASE_TTL: i64 = 9_000_000_000;

/// The active alarms, as pairs of member ID and alarm type.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Alarms(BTreeSet<(u64, i32)>);

impl Alarms {
    /// Reads the alarms from the database.
    pub(crate) fn load(view: &StoreView) -> Result<Self, Error> {
        let tx = view.base().tx();
        let mut alarms = BTreeSet::new();
        load::each(tx, Bucket::Alarm, |key, value| {
            if let Row::Alarm(alarm) = load::decode(tx, Bucket::Alarm, key, value)? {
                alarms.insert((alarm.member_id, alarm.alarm));
            }
            Ok(())
        })?;
        Ok(Self(alarms))
    }

    pub(crate) fn raised(&self, kind: AlarmType) -> bool {
        self.0.iter().any(|(_, raised)| *raised == kind as i32)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = AlarmMember> + '_ {
        self.0.iter().map(|&(member_id, alarm)| AlarmMember { member_id, alarm })
    }

    /// Lists (action 0), activates (1) or deactivates (2) alarms. Returns the response's alarms.
    ///
    /// As in etcd, activating type NONE does nothing. Activating an active alarm reports it again,
    /// but deactivating an inactive alarm reports nothing.
    fn apply(&mut self, writer: &mut StoreWriter, request: &AlarmRequest) -> Vec<AlarmMember> {
        use prost::Message;
        let alarm = AlarmMember { member_id: request.member_id, alarm: request.alarm };
        let alarm_id = (request.member_id, request.alarm);
        let none = AlarmType::None as i32;
        let (changed, reported) = match request.action {
            0 => {
                let requested = |alarm: &AlarmMember| [none, alarm.alarm].contains(&request.alarm);
                return self.iter().filter(requested).collect();
            }
            1 if request.alarm != none => (self.0.insert(alarm_id), true),
            2 => {
                let removed = self.0.remove(&alarm_id);
                (removed, removed)
            }
            _ => (false, false),
        };
        if changed {
            let value = (request.action == 1).then(Vec::new);
            writer.set(Bucket::Alarm, alarm.encode_to_vec(), value);
        }
        if reported { vec![alarm] } else { Vec::new() }
    }

    /// Rejects `op` if an active alarm forbids it.
    ///
    /// If `nested` is true, NOSPACE also applies to puts in nested transactions.
    pub(super) fn allow(&self, op: RequestOperation<'_>, nested: bool) -> Result<(), ApplyRefusal> {
        if self.0.is_empty() {
            return Ok(());
        }
        let exempt = matches!(
            op,
            RequestOperation::LeaseCheckpoint(_)
                | RequestOperation::Alarm(_)
                | RequestOperation::Elsewhere
        );
        if !exempt && self.raised(AlarmType::Corrupt) {
            return Err(ApplyRefusal::Corrupt);
        }
        let uses_space = match op {
            RequestOperation::Put(_) | RequestOperation::LeaseGrant(_) => true,
            RequestOperation::Txn(txn) => contains_put(txn, nested),
            _ => false,
        };
        if uses_space && self.raised(AlarmType::Nospace) {
            return Err(ApplyRefusal::NoSpace);
        }
        Ok(())
    }
}

/// Applies a request. Its changes become visible at the next [`StoreWriter::publish`].
///
/// `as_3_6` selects the rules of etcd 3.6 and later, which store lease checkpoints and enforce
/// NOSPACE in nested transactions.
///
/// # Errors
/// Fails if the request is rejected or the store fails. See [`ApplyFailure`].
pub(crate) fn apply(
    writer: &mut StoreWriter,
    alarms: &mut Alarms,
    op: RequestOperation<'_>,
    ranges: Ranges<'_>,
    as_3_6: bool,
) -> Result<Applied, ApplyFailure> {
    alarms.allow(op, as_3_6)?;
    match op {
        RequestOperation::Put(put) => return self::put(writer, put).map(Applied::Put),
        RequestOperation::DeleteRange(delete) => {
            let mut txn = writer.txn();
            let response = delete_range(&mut txn, delete)?;
            txn.finish();
            return Ok(Applied::DeleteRange(response));
        }
        RequestOperation::Txn(request) => return txn(writer, request, ranges).map(Applied::Txn),
        RequestOperation::Compact(compaction) => {
            writer.compact(compaction.revision).map_err(ApplyRefusal::from)?
        }
        RequestOperation::LeaseGrant(grant) => lease_grant(writer, grant)?,
        RequestOperation::LeaseRevoke(revoke) => {
            writer.revoke(revoke.id).ok_or(ApplyRefusal::LeaseNotFound)?;
        }
        RequestOperation::LeaseCheckpoint(checkpoint) => {
            for each in &checkpoint.checkpoints {
                // As in etcd, a checkpoint for a lease that no longer exists is ignored.
                writer.checkpoint(each.id, each.remaining_ttl, as_3_6);
            }
        }
        RequestOperation::Alarm(alarm) => return Ok(Applied::Alarm(alarms.apply(writer, alarm))),
        RequestOperation::Elsewhere => return Ok(Applied::Elsewhere),
    }
    Ok(Applied::Done)
}

/// Returns whether either branch contains a put. Searches nested transactions only if `nested` is
/// set, because the NOSPACE check of older etcd releases does not look inside them.
fn contains_put(txn: &TxnRequest, nested: bool) -> bool {
    // The request decoder bounds the recursion.
    txn.success.iter().chain(&txn.failure).any(|op| match &op.request {
        Some(Request::RequestPut(_)) => true,
        Some(Request::RequestTxn(nested_txn)) => nested && contains_put(nested_txn, nested),
        _ => false,
    })
}

/// Rejects a grant with an ID of 0 or too large a TTL. Neither check needs the store.
pub(crate) fn check_grant(grant: &LeaseGrantRequest) -> Result<(), ApplyRefusal> {
    if grant.id == 0 {
        return Err(ApplyRefusal::LeaseNotFound);
    }
    if grant.ttl > MAX_LEASE_TTL { Err(ApplyRefusal::LeaseTtl) } else { Ok(()) }
}

fn lease_grant(writer: &mut StoreWriter, grant: &LeaseGrantRequest) -> Result<(), ApplyRefusal> {
    check_grant(grant)?;
    if writer.grant(grant.id, grant.ttl) { Ok(()) } else { Err(ApplyRefusal::LeaseExists) }
}

/// Applies a put as its own transaction.
pub(crate) fn put(
    writer: &mut StoreWriter,
    request: &PutRequest,
) -> Result<PutResponse, ApplyFailure> {
    let mut txn = writer.txn();
    if request.lease != 0 && txn.leases().get(request.lease).is_none() {
        return Err(ApplyRefusal::LeaseNotFound.into());
    }
    let response = put_in_txn(&mut txn, request)?;
    txn.finish();
    Ok(response)
}

/// Applies a put within `txn`. The caller must check that the lease exists.
fn put_in_txn(txn: &mut Txn<'_>, request: &PutRequest) -> Result<PutResponse, ApplyFailure> {
    let reuses_previous = request.ignore_value || request.ignore_lease;
    if !reuses_previous && !request.prev_kv {
        txn.put(&request.key, &request.value, request.lease);
        return Ok(PutResponse::default());
    }
    let before = txn.record(&request.key, |record| record.to_message())?;
    let mut value = &request.value;
    let mut lease = request.lease;
    match &before {
        None if reuses_previous => return Err(ApplyRefusal::KeyNotFound.into()),
        Some(before) => {
            if request.ignore_value {
                value = &before.value;
            }
            if request.ignore_lease {
                lease = before.lease;
            }
        }
        None => {}
    }
    txn.put(&request.key, value, lease);
    let prev_kv = if request.prev_kv { before } else { None };
    Ok(PutResponse { prev_kv, ..PutResponse::default() })
}

fn delete_range(
    txn: &mut Txn<'_>,
    request: &DeleteRangeRequest,
) -> Result<DeleteRangeResponse, Error> {
    let range = request.range();
    let mut prev_kvs = Vec::new();
    if request.prev_kv {
        txn.now().range(range, 0, 0, |found| {
            prev_kvs.push(found.record(|record| record.to_message())?);
            Ok(ControlFlow::Continue(()))
        })?;
    }
    let deleted = txn.delete(range, |_, _| {}).cast_signed();
    Ok(DeleteRangeResponse { deleted, prev_kvs, ..DeleteRangeResponse::default() })
}

/// The branch that a transaction takes, and the branches of the transactions nested in that branch.
struct Branches {
    succeeded: bool,
    nested: Vec<Branches>,
}

fn chosen_ops(request: &TxnRequest, succeeded: bool) -> &[RequestOp] {
    if succeeded { &request.success } else { &request.failure }
}

/// Applies a transaction.
pub(crate) fn txn(
    writer: &mut StoreWriter,
    request: &TxnRequest,
    mut ranges: Ranges<'_>,
) -> Result<TxnResponse, ApplyFailure> {
    let mut txn = writer.txn();
    let branches = choose_branches(&txn, request)?;
    check(&txn, request, &branches, &mut None)?;
    let outcome = run(&mut txn, request, &branches, &mut ranges);
    let response = outcome.map_err(|failure| match failure {
        // The transaction is partly applied and cannot be rolled back, so the store must stop.
        ApplyFailure::Refused(refusal) => {
            let reason = format!("a transaction failed after its first write: {refusal}");
            ApplyFailure::Broken(Error::Stopped { reason })
        }
        broken @ ApplyFailure::Broken(_) => broken,
    })?;
    txn.finish();
    Ok(response)
}

fn choose_branches(txn: &Txn<'_>, request: &TxnRequest) -> Result<Branches, Error> {
    let mut succeeded = true;
    for compare in &request.compare {
        if !holds(txn, compare)? {
            succeeded = false;
            break;
        }
    }
    let mut nested = Vec::new();
    for op in chosen_ops(request, succeeded) {
        if let Some(Request::RequestTxn(nested_txn)) = &op.request {
            nested.push(choose_branches(txn, nested_txn)?);
        }
    }
    Ok(Branches { succeeded, nested })
}

/// Returns whether a comparison is true for every key in its range.
fn holds(txn: &Txn<'_>, compare: &Compare) -> Result<bool, Error> {
    if !compare.range_end.is_empty() {
        return all_hold(&txn.now(), compare);
    }
    let one = txn.record(&compare.key, |record| compare_record(compare, &record))?;
    Ok(one.unwrap_or_else(|| compare_missing_key(compare)))
}

fn all_hold(view: &StoreView, compare: &Compare) -> Result<bool, Error> {
    let mut comparing = Comparing::begin(compare);
    loop {
        if let Some(holds) = comparing.step(view, usize::MAX)? {
            return Ok(holds);
        }
    }
}

/// Evaluates a comparison in bounded steps, so that the caller can yield during a large range.
#[derive(Debug)]
pub(crate) struct Comparing<'c> {
    compare: &'c Compare,
    /// The key at which the next step resumes.
    next: Vec<u8>,
    found_any: bool,
}

impl<'c> Comparing<'c> {
    pub(crate) fn begin(compare: &'c Compare) -> Self {
        Self { compare, next: compare.key.to_vec(), found_any: false }
    }

    /// Compares up to `max_keys` more keys. Returns the result, or `None` if keys remain.
    pub(crate) fn step(
        &mut self,
        view: &StoreView,
        max_keys: usize,
    ) -> Result<Option<bool>, Error> {
        let compare = self.compare;
        let start = std::mem::take(&mut self.next);
        let end = KeyRange::new(&compare.key, &compare.range_end).end;
        let mut examined = 0;
        let mut holds = true;
        let ended = view.walk(KeyRange { start: &start, end }, 0, |found| {
            examined += 1;
            holds = found.record(|record| compare_record(compare, &record))?;
            if holds && examined < max_keys {
                return Ok(ControlFlow::Continue(()));
            }
            self.next.extend_from_slice(found.key);
            self.next.push(0);
            Ok(ControlFlow::Break(()))
        })?;
        self.found_any |= examined > 0;
        if !holds {
            return Ok(Some(false));
        }
        Ok(match ended {
            WalkOutcome::Broken => None,
            WalkOutcome::Paused(key) => {
                self.next = key;
                None
            }
            WalkOutcome::Ended => Some(self.found_any || compare_missing_key(compare)),
        })
    }
}

/// Evaluates a comparison for a missing key.
///
/// As in etcd, every value comparison is false, and the numeric fields count as 0.
pub(crate) fn compare_missing_key(compare: &Compare) -> bool {
    let value = compare.target == CompareTarget::Value as i32;
    !value && compare_record(compare, &KeyValue::default())
}

pub(crate) fn compare_record(compare: &Compare, record: &KeyValue<'_>) -> bool {
    let target = compare.target_union.as_ref();
    let number = |own: i64, pick: fn(&TargetUnion) -> Option<i64>| {
        own.cmp(&target.and_then(pick).unwrap_or(0))
    };
    let order = match CompareTarget::try_from(compare.target) {
        Ok(CompareTarget::Version) => number(record.version, |target| match target {
            TargetUnion::Version(version) => Some(*version),
            _ => None,
        }),
        Ok(CompareTarget::Create) => number(record.create, |target| match target {
            TargetUnion::CreateRevision(revision) => Some(*revision),
            _ => None,
        }),
        Ok(CompareTarget::Mod) => number(record.modified, |target| match target {
            TargetUnion::ModRevision(revision) => Some(*revision),
            _ => None,
        }),
        Ok(CompareTarget::Lease) => number(record.lease, |target| match target {
            TargetUnion::Lease(lease) => Some(*lease),
            _ => None,
        }),
        Ok(CompareTarget::Value) => match target {
            Some(TargetUnion::Value(value)) => record.value.cmp(value),
            _ => record.value.cmp(&[]),
        },
        // etcd treats an unknown target as equal.
        Err(_) => std::cmp::Ordering::Equal,
    };
    match CompareResult::try_from(compare.result) {
        Ok(CompareResult::Equal) => order.is_eq(),
        Ok(CompareResult::NotEqual) => order.is_ne(),
        Ok(CompareResult::Greater) => order.is_gt(),
        Ok(CompareResult::Less) => order.is_lt(),
        Err(_) => true,
    }
}

/// Rejects the transaction if any chosen operation would fail. Runs before the first write.
///
/// A put with `ignore_value` or `ignore_lease` needs its key to exist. An earlier operation can
/// delete that key with an open-ended range (`range_end` is `\0`). Request validation does not
/// detect this conflict, and etcd crashes when it applies the put. This function rejects it.
///
/// `deleted_from` is the lowest start key of the open-ended deletes seen so far.
fn check<'r>(
    txn: &Txn<'_>,
    request: &'r TxnRequest,
    branches: &Branches,
    deleted_from: &mut Option<&'r [u8]>,
) -> Result<(), ApplyFailure> {
    let mut nested = branches.nested.iter();
    for op in chosen_ops(request, branches.succeeded) {
        match &op.request {
            Some(Request::RequestPut(put)) => {
                if put.lease != 0 && txn.leases().get(put.lease).is_none() {
                    return Err(ApplyRefusal::LeaseNotFound.into());
                }
                let reuses_previous = put.ignore_value || put.ignore_lease;
                let deleted = deleted_from.is_some_and(|from| from <= &put.key[..]);
                if reuses_previous && (deleted || txn.record(&put.key, |_| ())?.is_none()) {
                    return Err(ApplyRefusal::KeyNotFound.into());
                }
            }
            Some(Request::RequestDeleteRange(delete)) if delete.range().end == End::Open => {
                *deleted_from =
                    Some(deleted_from.map_or(&delete.key[..], |from| from.min(&delete.key)));
            }
            Some(Request::RequestRange(range)) if range.revision != 0 => {
                if range.revision > txn.revision() {
                    return Err(ApplyRefusal::from(OutOfRange::Future).into());
                }
                if range.revision < txn.compacted() {
                    return Err(ApplyRefusal::from(OutOfRange::Compacted).into());
                }
            }
            Some(Request::RequestTxn(nested_txn)) => {
                if let Some(branches) = nested.next() {
                    check(txn, nested_txn, branches, deleted_from)?;
                }
            }
            _ => {}
        }
    }
    Ok(())
}

fn run(
    txn: &mut Txn<'_>,
    request: &TxnRequest,
    branches: &Branches,
    ranges: &mut Ranges<'_>,
) -> Result<TxnResponse, ApplyFailure> {
    let mut response = TxnResponse { succeeded: branches.succeeded, ..TxnResponse::default() };
    let mut nested = branches.nested.iter();
    // As in etcd, each operation's header has only a revision. Nested transactions report 0.
    let header = |revision| Some(ResponseHeader { revision, ..ResponseHeader::default() });
    for op in chosen_ops(request, branches.succeeded) {
        let op_response = match &op.request {
            Some(Request::RequestPut(put)) => {
                let mut put = put_in_txn(txn, put)?;
                put.header = header(txn.revision());
                Some(Response::ResponsePut(put))
            }
            Some(Request::RequestDeleteRange(delete)) => {
                let mut deleted = delete_range(txn, delete)?;
                deleted.header = header(txn.revision());
                Some(Response::ResponseDeleteRange(deleted))
            }
            Some(Request::RequestTxn(nested_txn)) => match nested.next() {
                Some(branches) => {
                    let mut nested_txn = run(txn, nested_txn, branches, ranges)?;
                    nested_txn.header = header(0);
                    Some(Response::ResponseTxn(nested_txn))
                }
                None => None,
            },
            Some(Request::RequestRange(range)) => match ranges {
                Some(ranges) => {
                    let mut found = ranges(&txn.now(), range)?;
                    found.header = header(txn.revision());
                    Some(Response::ResponseRange(found))
                }
                None => None,
            },
            None => None,
        };
        response.responses.push(ResponseOp { response: op_response });
    }
    Ok(response)
}
