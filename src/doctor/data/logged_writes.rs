//! Summarizes the puts, deletes and transactions of a WAL.

use crate::format::wal::{Entry, Located, RecordKind};
use crate::inspect::logs::each_put;
use crate::keys::kubernetes::ObjectKey;
use crate::pb::etcdserverpb::alarm_request::AlarmAction;
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::{InternalRaftRequest, PutRequest, RequestOp};
use crate::recovery::{Error, WalIndex};

#[derive(Default)]
pub(super) struct LoggedWrites {
    /// The index of the last write, or 0.
    pub(super) last: u64,
    pub(super) has_kubernetes_keys: bool,
    /// The indexes of the requests that certainly raise the revision.
    certain: Vec<u64>,
    /// An earlier entry can have made etcd reject the later puts.
    has_restriction: bool,
    /// The index of the last record that [`Self::record`] has taken.
    last_seen: Option<u64>,
    /// Some of those records were overwritten, or a gap follows them.
    has_jump: bool,
}

impl LoggedWrites {
    pub(super) fn read(log: &WalIndex) -> Result<Self, Error> {
        let mut writes = Self::default();
        log.each_entry(0..=u64::MAX, |entry| {
            writes.add(entry);
            Ok(())
        })?;
        Ok(writes)
    }

    /// Takes the next record of a pass over the whole WAL.
    pub(super) fn record(&mut self, located: &Located<'_>) {
        if located.record.kind == RecordKind::Entry
            && let Ok(entry) = Entry::decode(located.record.data())
        {
            let before = self.last_seen.replace(entry.index);
            self.has_jump |= before.is_some_and(|it| it.checked_add(1) != Some(entry.index));
            self.add(&entry);
        }
    }

    /// Returns whether the records that were taken are exactly the usable entries of `log`.
    pub(super) fn cover(&self, log: &WalIndex) -> bool {
        !self.has_jump && !log.summary.damaged && self.last_seen == Some(log.last_index())
    }

    /// Returns how many requests up to entry `index` have certainly raised the revision.
    pub(super) fn count_certain(&self, index: u64) -> i64 {
        self.certain.partition_point(|certain| *certain <= index) as i64
    }

    fn add(&mut self, entry: &Entry<'_>) {
        if let Some(put) = entry.plain_put() {
            self.add_write(entry.index, put.lease == 0 && put.expected.is_none());
            self.add_put(put.key, put.value);
            return;
        }
        let Some(request) = entry.request() else { return };
        // Count only an activation, because a health check also logs an alarm request, which only
        // lists the alarms.
        let raises_alarm =
            request.alarm.is_some_and(|it| it.action == AlarmAction::Activate as i32);
        self.has_restriction |= request.auth_enable.is_some() || raises_alarm;
        if request.put.is_some() || request.delete_range.is_some() || request.txn.is_some() {
            self.add_write(entry.index, is_certain_write(&request));
        }
        let mut visit = |put: &PutRequest| self.add_put(&put.key, &put.value);
        request.put.iter().for_each(&mut visit);
        request.txn.iter().for_each(|txn| each_put(txn, &mut visit));
    }

    fn add_write(&mut self, index: u64, is_certain: bool) {
        self.last = index;
        if is_certain && !self.has_restriction {
            self.certain.push(index);
        }
    }

    fn add_put(&mut self, key: &[u8], value: &[u8]) {
        if !self.has_kubernetes_keys {
            self.has_kubernetes_keys = ObjectKey::of_stored(key, value).is_some();
        }
    }
}

/// Returns whether a request writes whatever the state is, given the permission and the space.
fn is_certain_write(request: &InternalRaftRequest) -> bool {
    let is_plain = |put: &PutRequest| put.lease == 0 && !put.ignore_value && !put.ignore_lease;
    let is_plain_put =
        |op: &RequestOp| matches!(&op.request, Some(Request::RequestPut(put)) if is_plain(put));
    request.put.as_ref().is_some_and(is_plain)
        || request.txn.as_ref().is_some_and(|txn| {
            txn.compare.is_empty()
                && !txn.success.is_empty()
                && txn.success.iter().all(is_plain_put)
        })
}
