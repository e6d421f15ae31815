//! Evaluates a put, a delete, a transaction or a lease revocation by the rules of `store::apply`.

use super::keys::{KeySpace, LastPut};
use super::leases::LeaseTable;
use super::{Doubt, require};
use crate::format::mvcc::KeyRange;
use crate::pb::etcdserverpb::compare::CompareTarget;
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::{Compare, PutRequest, TxnRequest};
use crate::store::{Op, compare_missing_key, compare_record};

impl KeySpace<'_> {
    pub(super) fn apply(&mut self, op: Op<'_>, leases: &mut LeaseTable) -> Result<(), Doubt> {
        let mut chosen = Vec::new();
        match op {
            Op::Txn(txn) => self.choose(txn, &mut chosen)?,
            _ => chosen.push(op),
        }
        // etcd rejects the whole request if any chosen operation is invalid.
        for op in &chosen {
            if let Op::Put(put) = op
                && !self.is_valid(put, leases)?
            {
                return Ok(());
            }
        }
        for op in chosen {
            match op {
                Op::Put(put) => self.apply_put(put)?,
                Op::DeleteRange(delete) => {
                    self.index()?;
                    let keys = self.in_range(delete.range()).map(|(key, _)| key.into()).collect();
                    self.delete_all(keys)?;
                }
                Op::LeaseRevoke(revoke) if leases.revoke(revoke.id) => {
                    self.index()?;
                    let keys = self.take_attached(revoke.id)?;
                    self.delete_all(keys)?;
                }
                _ => {}
            }
        }
        self.end_request()
    }

    /// Collects the writes that the comparisons lead to. The request decoder bounds the recursion.
    fn choose<'r>(&mut self, txn: &'r TxnRequest, chosen: &mut Vec<Op<'r>>) -> Result<(), Doubt> {
        let mut branch = &txn.success;
        for compare in &txn.compare {
            if !self.holds(compare)? {
                branch = &txn.failure;
                break;
            }
        }
        for request in branch.iter().filter_map(|op| op.request.as_ref()) {
            match request {
                Request::RequestPut(put) => chosen.push(Op::Put(put)),
                Request::RequestDeleteRange(delete) => chosen.push(Op::DeleteRange(delete)),
                Request::RequestTxn(nested) => self.choose(nested, chosen)?,
                Request::RequestRange(range) => {
                    require(range.revision == 0 || self.is_readable(range.revision))?;
                }
            }
        }
        Ok(())
    }

    fn holds(&mut self, compare: &Compare) -> Result<bool, Doubt> {
        self.index()?;
        let mut visited: usize = 0;
        let mut holds = true;
        for (_, last) in self.in_range(KeyRange::new(&compare.key, &compare.range_end)) {
            if compare.target == CompareTarget::Value as i32 {
                require_value(last)?;
            }
            visited += 1;
            holds = self.read(last, |kv| compare_record(compare, &kv))?;
            if !holds {
                break;
            }
        }
        if visited == 0 {
            return Ok(compare_missing_key(compare));
        }
        // The first key costs no more than decoding the comparison did.
        self.spend(visited - 1)?;
        Ok(holds)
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

    fn delete_all(&mut self, keys: Vec<Box<[u8]>>) -> Result<(), Doubt> {
        keys.into_iter().try_for_each(|key| self.delete(&key))
    }
}

fn require_value(last: &LastPut) -> Result<(), Doubt> {
    require(matches!(last, LastPut::Stored(_)))
}
