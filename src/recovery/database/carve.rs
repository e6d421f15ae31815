//! Finds rows and buckets by their byte patterns, in pages whose element table is unusable.

use std::borrow::Cow;

use prost::encoding::decode_varint;

use crate::base::disk::Fields;
use crate::format::bolt::{Page, PageHeader, Pgid, Root};
use crate::format::mvcc::{KeyValue, Revision, RowKey};
use crate::recovery::rows::{Row, RowSource};

/// Visits the rows of bucket `key` in `bytes`, which start at file offset `offset`.
pub(super) fn rows(bytes: &[u8], offset: u64, mut visit: impl FnMut(Row)) {
    // A row starts with its main revision, `_` and its sub revision.
    const SEPARATOR_AT: usize = 8;
    let next_separator =
        |from: usize| bytes.get(from + SEPARATOR_AT..)?.iter().position(|byte| *byte == b'_');
    let mut at = 0;
    while let Some(distance) = next_separator(at) {
        at += distance;
        match bytes.get(at..).and_then(|rest| row_at(rest, offset + at as u64)) {
            Some(row) => {
                at = (row.offset - offset) as usize + row.length as usize;
                visit(row);
            }
            None => at += 1,
        }
    }
}

fn row_at(bytes: &[u8], offset: u64) -> Option<Row> {
    let mut fields = Fields::new(bytes);
    let main = fields.u64_be().ok()?;
    let _separator = fields.u8();
    let sub = fields.u64_be().ok()?;
    let sub = i32::try_from(sub).ok()?;
    let tombstone = fields.rest().first() == Some(&b't');
    let start = if tombstone { Revision::LENGTH + 1 } else { Revision::LENGTH };
    let value = key_value_prefix(bytes.get(start..)?)?;
    // A put repeats its revision in the value, so it survives a corrupt row key.
    let main = if tombstone { main.cast_signed() } else { KeyValue::decode(value).ok()?.modified };
    let key = RowKey { revision: Revision::new(main, sub.into()), tombstone };
    Row::validate(key, value, offset + start as u64, RowSource::DamagedPage)
}

/// Returns the `KeyValue` at the start of `bytes`. etcd writes its fields in order, and the next
/// row starts with a zero byte, which is not a field tag.
fn key_value_prefix(bytes: &[u8]) -> Option<&[u8]> {
    const TAGS: [u8; 6] = [0x0a, 0x10, 0x18, 0x20, 0x2a, 0x30];
    const LENGTH_DELIMITED: u8 = 2;
    let mut rest = bytes;
    for tag in TAGS {
        let Some(field) = rest.strip_prefix(&[tag]) else { continue };
        rest = field;
        let number = decode_varint(&mut rest).ok()?;
        if tag & 7 == LENGTH_DELIMITED {
            rest = rest.get(usize::try_from(number).ok()?..)?;
        }
    }
    bytes.get(..bytes.len() - rest.len()).filter(|value| !value.is_empty())
}

/// Finds `name` followed by a bucket header in the bytes of a root page.
pub(super) fn bucket(
    bytes: &[u8],
    offset: u64,
    name: &[u8],
    page_count: u64,
) -> Option<Root<'static>> {
    (0..bytes.len()).find_map(|at| {
        let mut fields = Fields::new(bytes.get(at..)?.strip_prefix(name)?);
        match (fields.u64_le().ok()?, fields.u64_le().ok()?) {
            (0, 0) => {
                let inline = fields.rest();
                let offset = offset + (bytes.len() - inline.len()) as u64;
                let header = PageHeader::decode(&mut fields).ok()?;
                // The length of the value is unknown, except for an empty bucket.
                let inline =
                    if header.count == 0 { inline.get(..PageHeader::SIZE)? } else { inline };
                let page = Page::tree(header, offset, Pgid(0), Cow::Owned(inline.to_vec())).ok()?;
                page.is_leaf().then_some(Root::Inline(page))
            }
            (root, 0) if root < page_count => Some(Root::Page(Pgid(root))),
            _ => None,
        }
    })
}
