//! `page --decode`: finds the bucket of a page, and decodes its rows as `iterate-bucket` does.

use std::collections::HashMap;

use super::row::Undecoded;
use super::{DumpError, record};
use crate::cmd::output::json::{self, JsonObject};
use crate::inspect::db::{
    Bucket, KnownBucket, Page, Pgid, Root, Row, RowKey, RowPlace, Rows, Tx, walk_pages,
};

pub(super) struct PageDecoder<'a, 'i> {
    tx: Tx<'i>,
    owners: HashMap<Pgid, KnownBucket>,
    undecoded: &'a Undecoded,
}

impl<'a, 'i> PageDecoder<'a, 'i> {
    /// Walks etcd's buckets, because a page does not name its own. Damage elsewhere is ignored.
    pub(super) fn new(tx: Tx<'i>, undecoded: &'a Undecoded) -> Self {
        let mut owners = HashMap::new();
        for bucket in KnownBucket::ALL {
            if let Ok(Some(rows)) = Rows::of(&tx, bucket.name().as_bytes())
                && !rows.is_inline()
            {
                walk_pages(&rows, &mut |_, page, _| {
                    owners.extend(page.map(|it| (it.id(), bucket)))
                });
            }
        }
        Self { tx, owners, undecoded }
    }

    /// Returns the name of a page's bucket. A freed page of `key` is recognized by its revisions.
    pub(super) fn bucket_of(&self, page: &Page<'_>) -> Option<&'static str> {
        let has_revision = page.key(0).is_some_and(|key| RowKey::decode(key).is_ok());
        let owner = self.owners.get(&page.id()).copied();
        owner.or(has_revision.then_some(KnownBucket::Key)).map(|bucket| bucket.name())
    }

    pub(super) fn is_reachable(&self, page: &Page<'_>) -> bool {
        self.owners.contains_key(&page.id())
    }

    /// Calls `write` for the row in an item of a leaf, or for each row of an inline bucket there.
    fn each_row(
        &self,
        page: &Page<'_>,
        index: usize,
        mut write: impl FnMut(&[u8], &Row<'_>, RowPlace) -> Result<(), DumpError>,
    ) -> Result<(), DumpError> {
        let id = page.id();
        let mut visit = |bucket: &[u8], leaf: &Page<'_>, element: usize, inline: bool| {
            let (flags, start, middle, end) = leaf
                .leaf_range(element)
                .map_err(|fault| self.tx.reader().corrupt(leaf.offset(), id, &fault))?;
            let (key, value) = (&leaf.bytes()[start..middle], &leaf.bytes()[middle..end]);
            let byte = Some(leaf.offset() + middle as u64);
            let row = Row { key, value, flags, page: id, element };
            write(bucket, &row, RowPlace { page: id, element, byte, inline })
        };
        match (page.leaf(index), self.bucket_of(page)) {
            (Ok(item), _) if item.is_bucket() => {
                let bucket = Bucket::of_element(self.tx, page, index)?;
                let Root::Inline(leaf) = bucket.root() else { return Ok(()) };
                (0..leaf.count()).try_for_each(|element| visit(item.key, leaf, element, true))
            }
            (_, Some(bucket)) => visit(bucket.as_bytes(), page, index, false),
            (_, None) => Ok(()),
        }
    }

    /// Appends one line for each row in an item. The rows of an inline bucket are indented.
    pub(super) fn text(
        &self,
        page: &Page<'_>,
        index: usize,
        text: &mut Vec<u8>,
    ) -> Result<(), DumpError> {
        self.each_row(page, index, |bucket, row, place| {
            if place.inline {
                text.extend_from_slice(b"  ");
            }
            record::text(text, row, self.undecoded.decode(bucket, row, || place));
            Ok(())
        })
    }

    /// Writes the member `rows` of an item.
    pub(super) fn json(
        &self,
        page: &Page<'_>,
        index: usize,
        item: &mut JsonObject<'_>,
    ) -> Result<(), DumpError> {
        let encoding = item.encoding();
        let mut separator = "";
        let out = item.member("rows")?;
        out.write_all(b"[")?;
        self.each_row(page, index, |bucket, row, place| {
            let record = self.undecoded.decode(bucket, row, || place);
            let place = place.inline.then_some(place);
            out.write_all(std::mem::replace(&mut separator, ",").as_bytes())?;
            Ok(json::object_as(encoding, out, |it| record::json(it, row, place, record))?)
        })?;
        Ok(out.write_all(b"]")?)
    }
}
