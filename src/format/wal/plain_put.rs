//! Decodes the two most common requests without copying them: a put, and the compare-and-swap with
//! which Kubernetes creates or updates an object.
//!
//! ```text
//!  InternalRaftRequest   100 header   4 put        6 txn
//!  RequestHeader         1 ID         2 username   3 auth_revision
//!  PutRequest            1 key        2 value      3 lease          4 prev_kv
//!  TxnRequest            1 compare    2 success    3 failure
//!  Compare               2 target     3 key        6 mod_revision
//!  RequestOp             1 range      2 put
//!  RangeRequest          1 key
//! ```
//! A request with any other field is left to [`EntryPayload`](super::EntryPayload).

use super::{Entry, EntryKind};
use crate::pb::etcdserverpb::compare::CompareTarget;
use crate::pb::wire::Wire;

/// The only write of a request. It has neither `ignore_value` nor `ignore_lease`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct PlainPut<'a> {
    pub(crate) key: &'a [u8],
    pub(crate) value: &'a [u8],
    pub(crate) lease: i64,
    /// The put happens only if the key has this mod revision.
    pub(crate) expected: Option<i64>,
}

impl<'a> Entry<'a> {
    /// Returns the put in this entry, if it has a valid header and nothing else.
    #[inline]
    pub(crate) fn plain_put(&self) -> Option<PlainPut<'a>> {
        if self.kind != EntryKind::Normal {
            return None;
        }
        let mut put = None;
        let mut has_header = false;
        let mut wire = Wire::new(self.data());
        while let Some(tag) = wire.tag().ok()? {
            match tag.number {
                4 if put.is_none() => put = Some(decode_put(wire.bytes(tag).ok()?)?),
                6 if put.is_none() => put = Some(decode_swap(wire.bytes(tag).ok()?)?),
                100 => {
                    check_header(wire.bytes(tag).ok()?)?;
                    has_header = true;
                }
                _ => return None,
            }
        }
        if has_header { put } else { None }
    }
}

#[inline]
fn decode_put(bytes: &[u8]) -> Option<PlainPut<'_>> {
    let mut put = PlainPut::default();
    let mut wire = Wire::new(bytes);
    while let Some(tag) = wire.tag().ok()? {
        match tag.number {
            1 => put.key = wire.bytes(tag).ok()?,
            2 => put.value = wire.bytes(tag).ok()?,
            3 => put.lease = wire.number(tag).ok()?.cast_signed(),
            4 => drop(wire.number(tag).ok()?),
            _ => return None,
        }
    }
    Some(put)
}

fn decode_swap(bytes: &[u8]) -> Option<PlainPut<'_>> {
    let mut compare = None;
    let mut put = None;
    let mut wire = Wire::new(bytes);
    while let Some(tag) = wire.tag().ok()? {
        let field = wire.bytes(tag).ok()?;
        match tag.number {
            1 if compare.is_none() => compare = Some(decode_compare(field)?),
            2 if put.is_none() => put = Some(decode_put(only_field(field, 2)?)?),
            // After a conflict, the transaction may read a key.
            3 => drop(only_field(only_field(field, 1)?, 1)?),
            _ => return None,
        }
    }
    let (key, expected) = compare?;
    let put = put.filter(|put| put.key == key)?;
    Some(PlainPut { expected: Some(expected), ..put })
}

/// Returns the key of a comparison, and the mod revision that it must have.
fn decode_compare(bytes: &[u8]) -> Option<(&[u8], i64)> {
    let mut target = 0;
    let mut key = None;
    let mut revision = None;
    let mut wire = Wire::new(bytes);
    while let Some(tag) = wire.tag().ok()? {
        match tag.number {
            2 => target = wire.number(tag).ok()?,
            3 => key = Some(wire.bytes(tag).ok()?),
            6 => revision = Some(wire.number(tag).ok()?.cast_signed()),
            _ => return None,
        }
    }
    if target == CompareTarget::Mod as u64 { key.zip(revision) } else { None }
}

/// Returns the bytes of field `number`, if a message has no other field.
fn only_field(bytes: &[u8], number: u32) -> Option<&[u8]> {
    let mut wire = Wire::new(bytes);
    let tag = wire.tag().ok()?.filter(|tag| tag.number == number)?;
    let field = wire.bytes(tag).ok()?;
    if wire.tag().ok()?.is_none() { Some(field) } else { None }
}

#[inline]
fn check_header(bytes: &[u8]) -> Option<()> {
    let mut wire = Wire::new(bytes);
    while let Some(tag) = wire.tag().ok()? {
        match tag.number {
            1 | 3 => drop(wire.number(tag).ok()?),
            2 => drop(str::from_utf8(wire.bytes(tag).ok()?).ok()?),
            _ => return None,
        }
    }
    Some(())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use prost::Message;

    use super::*;
    use crate::pb::etcdserverpb::compare::TargetUnion;
    use crate::pb::etcdserverpb::request_op::Request;
    use crate::pb::etcdserverpb::{
        Compare, InternalRaftRequest, PutRequest, RangeRequest, RequestHeader, RequestOp,
        TxnRequest,
    };

    fn op(request: Request) -> RequestOp {
        RequestOp { request: Some(request) }
    }

    proptest! {
        #[test]
        fn only_plain_puts_decode(
            key: Vec<u8>, value: Vec<u8>, lease: i64, username: String, flags: [bool; 4],
        ) {
            let [has_header, prev_kv, ignore_value, ignore_lease] = flags;
            let put = PutRequest {
                key: key.clone().into(), value: value.clone().into(),
                lease, prev_kv, ignore_value, ignore_lease,
            };
            let header = has_header.then_some(RequestHeader { id: 7, username, auth_revision: 3 });
            let request = InternalRaftRequest { header, put: Some(put), ..Default::default() };
            let data = request.encode_to_vec();
            let entry = Entry { kind: EntryKind::Normal, term: 2, index: 9, data: Some(&data) };
            let is_plain = has_header && !ignore_value && !ignore_lease;
            let plain = PlainPut { key: &key, value: &value, lease, expected: None };
            prop_assert_eq!(entry.plain_put(), is_plain.then_some(plain));
        }

        #[test]
        fn only_plain_swaps_decode(revision: i64, change in 0..10) {
            let put = PutRequest { key: "k".into(), value: "v".into(), ..Default::default() };
            let put = op(Request::RequestPut(put));
            let get = |revision| {
                let range = RangeRequest { key: "k".into(), revision, ..Default::default() };
                op(Request::RequestRange(range))
            };
            let compare = Compare {
                key: "k".into(),
                target: CompareTarget::Mod.into(),
                target_union: Some(TargetUnion::ModRevision(revision)),
                ..Default::default()
            };
            let mut txn = TxnRequest {
                compare: vec![compare.clone()], success: vec![put.clone()], failure: vec![get(0)],
            };
            match change {
                0 => {}
                1 => txn.failure.clear(),
                2 => txn.failure = vec![get(5)],
                3 => txn.failure = vec![put],
                4 => txn.success.push(put),
                5 => txn.compare.push(compare),
                6 => txn.compare[0].key = "other".into(),
                7 => txn.compare[0].range_end = "z".into(),
                8 => txn.compare[0].result = 1,
                _ => txn.compare[0].target = CompareTarget::Create.into(),
            }
            let header = Some(RequestHeader { id: 7, ..Default::default() });
            let request = InternalRaftRequest { header, txn: Some(txn), ..Default::default() };
            let data = request.encode_to_vec();
            let entry = Entry { kind: EntryKind::Normal, term: 2, index: 9, data: Some(&data) };
            let swap = PlainPut { key: b"k", value: b"v", lease: 0, expected: Some(revision) };
            prop_assert_eq!(entry.plain_put(), (change < 2).then_some(swap));
        }
    }
}
