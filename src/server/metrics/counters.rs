//! The counters and histograms that all threads of a server share.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use super::{Applies, CallCounters};
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::response_op::Response;
use crate::pb::etcdserverpb::{DeleteRangeRequest, PutRequest, RequestOp, TxnRequest, TxnResponse};
use crate::server::sync::lock;
use crate::server::write::propose::WriteRequest;
use crate::store::{Applied, Durations};

/// A counter with one writer and any number of readers.
#[derive(Debug, Default)]
pub(in crate::server) struct Count(AtomicU64);

impl Count {
    /// Adds to the counter. This is not an atomic addition, so only one thread may call it.
    pub(in crate::server) fn add(&self, more: u64) {
        self.0.store(self.get().wrapping_add(more), Ordering::Relaxed);
    }

    pub(in crate::server) fn get(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

#[derive(Debug)]
pub(in crate::server) struct ServerCounters {
    /// The WAL metrics, which the persist thread writes.
    pub(in crate::server) log_writes: Durations,
    pub(in crate::server) log_syncs: Durations,
    pub(in crate::server) log_bytes: Count,
    /// The metrics that the apply thread writes.
    pub(in crate::server) operations: Operations,
    pub(in crate::server) applies: Applies,
    pub(in crate::server) lease_ttls: Durations,
    /// The time to encode a `.snap` file, to fsync it, and in total.
    pub(in crate::server) snap_encodings: Durations,
    pub(in crate::server) snap_syncs: Durations,
    pub(in crate::server) snap_saves: Durations,
    /// The number of defragmentations that are running or queued.
    pub(in crate::server) defragmenting: AtomicU64,
    /// The number of leases that were revoked because they expired.
    pub(in crate::server) expired: AtomicU64,
    /// The time to stream a snapshot to a client.
    pub(in crate::server) snapshots: Durations,
    pub(in crate::server) defragmentations: Durations,
    pub(in crate::server) hashes: Durations,
    pub(in crate::server) revision_hashes: Durations,
    /// The number of proposals that timed out or were interrupted by shutdown.
    pub(in crate::server) failed: AtomicU64,
    /// The number of `[healthy, unhealthy]` responses to `/health`.
    pub(in crate::server) health: [AtomicU64; 2],
    pub(super) runtimes: Mutex<Vec<Arc<CallCounters>>>,
}

impl Default for ServerCounters {
    fn default() -> Self {
        let milliseconds = Duration::from_millis;
        Self {
            log_writes: Durations::new(milliseconds(1), 14),
            log_syncs: Durations::new(milliseconds(1), 14),
            log_bytes: Count::default(),
            operations: Operations::default(),
            applies: Applies::default(),
            lease_ttls: Durations::new(Duration::from_secs(1), 24),
            snap_encodings: Durations::new(milliseconds(1), 14),
            snap_syncs: Durations::new(milliseconds(1), 14),
            snap_saves: Durations::new(milliseconds(1), 14),
            defragmenting: AtomicU64::new(0),
            expired: AtomicU64::new(0),
            snapshots: Durations::new(milliseconds(10), 17),
            defragmentations: Durations::new(milliseconds(100), 13),
            hashes: Durations::new(milliseconds(10), 15),
            revision_hashes: Durations::new(milliseconds(10), 15),
            failed: AtomicU64::new(0),
            health: Default::default(),
            runtimes: Mutex::default(),
        }
    }
}

impl ServerCounters {
    /// Creates the RPC counters of a new runtime. `timed` enables its latency histograms.
    pub(in crate::server) fn join(&self, timed: bool) -> Arc<CallCounters> {
        let calls = Arc::new(CallCounters::new(timed));
        self.lock().push(Arc::clone(&calls));
        calls
    }

    pub(super) fn lock(&self) -> std::sync::MutexGuard<'_, Vec<Arc<CallCounters>>> {
        lock(&self.runtimes)
    }
}

/// The applied operations. As in etcd, each operation of a transaction counts separately.
#[derive(Debug, Default)]
pub(in crate::server) struct Operations {
    pub(in crate::server) puts: Count,
    pub(in crate::server) put_bytes: Count,
    pub(in crate::server) deletes: Count,
    /// The reads within write requests. Range calls are counted elsewhere.
    pub(in crate::server) ranges: Count,
    /// The transactions that ran more than one operation.
    pub(in crate::server) txns: Count,
    pub(in crate::server) granted: Count,
    pub(in crate::server) revoked: Count,
}

impl Operations {
    /// Counts an applied request. `lease_keys` is the number of keys that a revocation deleted.
    pub(in crate::server) fn applied(
        &self,
        request: &WriteRequest,
        applied: &Applied,
        lease_keys: usize,
    ) {
        match (request, applied) {
            (WriteRequest::Put(put), _) => self.put(put),
            (WriteRequest::DeleteRange(delete), _) => self.delete(delete),
            // Count a read, because etcd reads a key to get the revision for its response.
            (WriteRequest::Compact(_), _) => self.ranges.add(1),
            (WriteRequest::Txn(request), Applied::Txn(answer)) => {
                let operations = self.branch(request, answer);
                if operations > 1 {
                    self.txns.add(1);
                }
            }
            (WriteRequest::LeaseGrant(_), _) => self.granted.add(1),
            (WriteRequest::LeaseRevoke(_), _) => {
                self.revoked.add(1);
                self.deletes.add(lease_keys as u64);
                if lease_keys > 1 {
                    self.txns.add(1);
                }
            }
            _ => {}
        }
    }

    pub(super) fn put(&self, put: &PutRequest) {
        self.puts.add(1);
        self.put_bytes.add((put.key.len() + put.value.len()) as u64);
        self.ranges.add(u64::from(put.prev_kv || put.ignore_value || put.ignore_lease));
    }

    pub(super) fn delete(&self, delete: &DeleteRangeRequest) {
        self.deletes.add(1);
        self.ranges.add(u64::from(delete.prev_kv));
    }

    /// Counts the operations of the branch that ran, and returns their number.
    pub(super) fn branch(&self, request: &TxnRequest, answer: &TxnResponse) -> u64 {
        let taken = if answer.succeeded { &request.success } else { &request.failure };
        let mut count = 0;
        for (index, op) in taken.iter().enumerate() {
            let nested = answer.responses.get(index).and_then(|answer| answer.response.as_ref());
            count += self.operation(op, nested);
        }
        count
    }

    pub(super) fn operation(&self, op: &RequestOp, answer: Option<&Response>) -> u64 {
        match (&op.request, answer) {
            (Some(Request::RequestPut(put)), _) => self.put(put),
            (Some(Request::RequestDeleteRange(delete)), _) => self.delete(delete),
            (Some(Request::RequestRange(_)), _) => self.ranges.add(1),
            (Some(Request::RequestTxn(nested)), Some(Response::ResponseTxn(answer))) => {
                return self.branch(nested, answer);
            }
            _ => return 0,
        }
        1
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pb::etcdserverpb::{LeaseRevokeRequest, RangeRequest, ResponseOp};

    #[test]
    fn each_operation_of_the_branch_that_was_taken_counts() {
        let put = |key: &'static str, value: &'static str| PutRequest {
            key: key.into(),
            value: value.into(),
            ..PutRequest::default()
        };
        let op = |request| RequestOp { request: Some(request) };
        let inner = TxnRequest {
            success: vec![op(Request::RequestPut(put("b", "12")))],
            ..TxnRequest::default()
        };
        let request = TxnRequest {
            success: vec![
                op(Request::RequestPut(put("a", "1"))),
                op(Request::RequestTxn(inner)),
                op(Request::RequestRange(RangeRequest::default())),
            ],
            failure: vec![op(Request::RequestPut(put("never", "")))],
            ..TxnRequest::default()
        };
        let nested = TxnResponse { succeeded: true, ..TxnResponse::default() };
        let answers = [None, Some(Response::ResponseTxn(nested)), None];
        let responses = answers.map(|response| ResponseOp { response }).to_vec();
        let answer = TxnResponse { succeeded: true, responses, ..TxnResponse::default() };
        let counted = Operations::default();
        counted.applied(&WriteRequest::Txn(Box::new(request)), &Applied::Txn(answer), 0);
        let seen = [&counted.puts, &counted.put_bytes, &counted.ranges, &counted.txns];
        assert_eq!(seen.map(Count::get), [2, 5, 1, 1]);
        counted.applied(&WriteRequest::Put(put("a", "")), &Applied::Done, 0);
        assert_eq!([counted.puts.get(), counted.txns.get()], [3, 1]);
        // `prev_kv` counts as a read.
        let put = PutRequest { prev_kv: true, ..put("a", "") };
        counted.applied(&WriteRequest::Put(put), &Applied::Done, 0);
        let delete = DeleteRangeRequest { prev_kv: true, ..DeleteRangeRequest::default() };
        counted.applied(&WriteRequest::DeleteRange(delete), &Applied::Done, 0);
        assert_eq!([&counted.puts, &counted.deletes, &counted.ranges].map(Count::get), [4, 1, 3]);
        for lease_keys in [1, 2] {
            let revoke = WriteRequest::LeaseRevoke(LeaseRevokeRequest { id: 1 });
            counted.applied(&revoke, &Applied::Done, lease_keys);
        }
        assert_eq!([counted.deletes.get(), counted.txns.get()], [4, 2], "a transaction of two");
    }
}
