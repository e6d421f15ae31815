//! Evaluates a put, a delete, a transaction or a lease revocation by the rules of `store::apply`.

use super::keys::{KeySpace, LastPut};
use super::leases::LeaseTable;
use super::{Doubt, require};
use crate::format::mvcc::KeyRange;
use crate::pb::etcdserverpb::compare::{CompareTarget, TargetUnion};
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::{Compare, PutRequest, TxnRequest};
use crate::store::{RequestOperation, compare_missing_key, compare_record};

impl KeySpace<'_> {
    /// Runs the request of entry `index`.
    pub(super) fn apply(
        &mut self,
        index: u64,
        op: RequestOperation<'_>,
        leases: &mut LeaseTable,
    ) -> Result<(), Doubt> {
        let expects_write = self.expects_write(index);
        let mut chosen = Vec::new();
        match op {
            RequestOperation::Txn(txn) => self.choose(txn, expects_write, &mut chosen)?,
            _ => chosen.push(op),
        }
        // etcd rejects the whole request if any chosen operation is invalid.
        for op in &chosen {
            if let RequestOperation::Put(put) = op
                && !self.is_valid(put, leases)?
            {
                return Ok(());
            }
        }
        for op in chosen {
            match op {
                RequestOperation::Put(put) => self.apply_put(put)?,
                RequestOperation::DeleteRange(delete) => {
                    self.delete_range(delete.range(), expects_write)?
                }
                RequestOperation::LeaseRevoke(revoke) => {
                    let has_lost_key = expects_write && leases.predates_wal(revoke.id);
                    if leases.revoke(revoke.id) {
                        self.delete_attached(revoke.id, has_lost_key)?;
                    }
                }
                _ => {}
            }
        }
        self.end_request()
    }

    /// Collects the writes that the comparisons lead to. The request decoder bounds the recursion.
    fn choose<'r>(
        &mut self,
        txn: &'r TxnRequest,
        expects_write: bool,
        chosen: &mut Vec<RequestOperation<'r>>,
    ) -> Result<(), Doubt> {
        let mut branch = &txn.success;
        for compare in &txn.compare {
            if !self.holds(compare)?.unwrap_or(expects_write) {
                branch = &txn.failure;
                break;
            }
        }
        for request in branch.iter().filter_map(|op| op.request.as_ref()) {
            match request {
                Request::RequestPut(put) => chosen.push(RequestOperation::Put(put)),
                Request::RequestDeleteRange(delete) => {
                    chosen.push(RequestOperation::DeleteRange(delete))
                }
                Request::RequestTxn(nested) => self.choose(nested, expects_write, chosen)?,
                Request::RequestRange(range) => {
                    require(range.revision == 0 || self.is_readable(range.revision))?;
                }
            }
        }
        Ok(())
    }

    /// Returns `None` if the result depends on a lost key. A range is assumed to have none.
    fn holds(&mut self, compare: &Compare) -> Result<Option<bool>, Doubt> {
        self.index()?;
        if compare.range_end.is_empty()
            && let Some(highest) = self.lost_at(&compare.key)
        {
            let is_too_new = compare.expected_revision().is_some_and(|it| it > highest);
            return Ok(if is_too_new { Some(false) } else { None });
        }
        let mut is_open = false;
        let mut visited: usize = 0;
        let mut holds = true;
        for (_, last) in self.in_range(KeyRange::new(&compare.key, &compare.range_end)) {
            if compare.target == CompareTarget::Value as i32 {
                require_value(last)?;
            }
            visited += 1;
            if needs_lost_counter(compare, last) {
                is_open = true;
                continue;
            }
            holds = self.read(last, |kv| compare_record(compare, &kv))?;
            if !holds {
                break;
            }
        }
        if visited == 0 {
            return Ok(Some(compare_missing_key(compare)));
        }
        // The first key costs no more than decoding the comparison did.
        self.spend(visited - 1)?;
        Ok(if holds && is_open { None } else { Some(holds) })
    }

    fn is_valid(&mut self, put: &PutRequest, leases: &mut LeaseTable) -> Result<bool, Doubt> {
        if put.ignore_value || put.ignore_lease {
            self.index()?;
            if self.get(&put.key).is_none() {
                return Ok(false);
            }
        }
        Ok(leases.accepts(put.lease))
    }

    fn apply_put(&mut self, put: &PutRequest) -> Result<(), Doubt> {
        if !put.ignore_value && !put.ignore_lease {
            return self.put(&put.key, &put.value, put.lease);
        }
        self.index()?;
        let last = self.get(&put.key).ok_or(Doubt)?;
        let mut kv = self.read(last, |kv| kv.to_message())?;
        if put.ignore_value {
            require_value(last)?;
        } else {
            kv.value = put.value.clone();
        }
        if !put.ignore_lease {
            kv.lease = put.lease;
        }
        self.put(&put.key, &kv.value, kv.lease)
    }

    fn delete_range(&mut self, range: KeyRange<'_>, expects_write: bool) -> Result<(), Doubt> {
        self.index()?;
        let keys: Vec<Box<[u8]>> = self.in_range(range).map(|(key, _)| key.into()).collect();
        let may_have_lost_key = self.delete_lost(range)?;
        if keys.is_empty() && may_have_lost_key && expects_write {
            return self.delete(range.start);
        }
        keys.iter().try_for_each(|key| self.delete(key))
    }

    fn delete_attached(&mut self, lease: i64, has_lost_key: bool) -> Result<(), Doubt> {
        self.index()?;
        let keys = self.take_attached(lease)?;
        if keys.is_empty() && has_lost_key {
            // The name of that key is unknown. No stored tombstone has an empty name.
            return self.delete(b"");
        }
        for key in keys {
            self.delete_lost(KeyRange::one(&key))?;
            self.delete(&key)?;
        }
        Ok(())
    }
}

/// Returns whether the operand is among the versions or create revisions that a key can have.
fn needs_lost_counter(compare: &Compare, last: &LastPut) -> bool {
    let LastPut::Compacted(put) = last else { return false };
    put.may_be_older
        && match compare.target_union {
            Some(TargetUnion::Version(version)) => {
                compare.target == CompareTarget::Version as i32 && version >= put.kv.version
            }
            Some(TargetUnion::CreateRevision(create)) => {
                compare.target == CompareTarget::Create as i32
                    && (2..=put.kv.create).contains(&create)
            }
            _ => false,
        }
}

fn require_value(last: &LastPut) -> Result<(), Doubt> {
    require(matches!(last, LastPut::Stored(_)))
}
