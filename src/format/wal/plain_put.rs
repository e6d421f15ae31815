//! Decodes the most common request without copying it.
//!
//! ```text
//!  InternalRaftRequest   100 header   4 put
//!  RequestHeader         1 ID         2 username   3 auth_revision
//!  PutRequest            1 key        2 value      3 lease          4 prev_kv
//! ```
//! A request with any other field is left to [`Payload`](super::Payload).

use super::{Entry, EntryKind};
use crate::pb::wire::Wire;

/// A put outside a transaction, with neither `ignore_value` nor `ignore_lease`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct PlainPut<'a> {
    pub(crate) key: &'a [u8],
    pub(crate) value: &'a [u8],
    pub(crate) lease: i64,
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
    use crate::pb::etcdserverpb::{InternalRaftRequest, PutRequest, RequestHeader};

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
            let expected = is_plain.then_some(PlainPut { key: &key, value: &value, lease });
            prop_assert_eq!(entry.plain_put(), expected);
        }
    }
}
