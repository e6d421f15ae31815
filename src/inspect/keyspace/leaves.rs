//! Splits a bucket into leaf pages, so that several threads can check and checksum it.

use std::ops::Range;

use crate::base::disk::Corrupt;
use crate::base::os::parallel::in_ranges;
use crate::format::bolt::{self, Bucket, Fault, Page, Parts, Pgid, Root, Tx};
use crate::format::mvcc::Checksum;

/// The leaf pages of one bucket, divided into parts that can be read independently.
#[derive(Debug)]
pub(crate) struct BucketLeaves<'i> {
    tx: Tx<'i>,
    parts: Parts<'i>,
    /// The only page of an inline bucket.
    inline: Option<Page<'i>>,
}

impl<'i> BucketLeaves<'i> {
    pub(crate) fn of(bucket: &Bucket<'i>) -> Result<Self, bolt::Error> {
        let inline = match bucket.root() {
            Root::Inline(page) => Some(page.clone()),
            Root::Page(_) => None,
        };
        Ok(Self { tx: *bucket.tx(), parts: bucket.parts()?, inline })
    }

    pub(crate) fn len(&self) -> usize {
        self.parts.len()
    }

    pub(crate) fn parts(&self) -> &Parts<'i> {
        &self.parts
    }

    pub(crate) fn inline(&self) -> Option<&Page<'i>> {
        self.inline.as_ref()
    }

    /// Visits the leaf pages of one part in key order. A part is one leaf unless the tree is
    /// unbalanced.
    pub(crate) fn pages<E: From<bolt::Error>>(
        &self,
        part: usize,
        mut visit: impl FnMut(&Page<'i>) -> Result<(), E>,
    ) -> Result<(), E> {
        match self.leaf(part)? {
            Some(page) => visit(&page),
            None => self.leaves_below(part)?.iter().try_for_each(visit),
        }
    }

    /// Like [`BucketLeaves::pages`], but in reverse order.
    pub(crate) fn pages_back<E: From<bolt::Error>>(
        &self,
        part: usize,
        mut visit: impl FnMut(&Page<'i>) -> Result<(), E>,
    ) -> Result<(), E> {
        match self.leaf(part)? {
            Some(page) => visit(&page),
            None => self.leaves_below(part)?.iter().rev().try_for_each(visit),
        }
    }

    /// Returns the leaf of a part, or `None` if the part is a branch page.
    pub(crate) fn leaf(&self, part: usize) -> Result<Option<Page<'i>>, bolt::Error> {
        if let Some(page) = &self.inline {
            return Ok(Some(page.clone()));
        }
        let page = self.tx.tree_page(self.parts.pages()[part])?;
        Ok(page.is_leaf().then_some(page))
    }

    /// Returns the leaves under a part that is a branch page. Only an unbalanced tree has such a
    /// part. bbolt reads unbalanced trees but never writes them.
    fn leaves_below(&self, part: usize) -> Result<Vec<Page<'i>>, bolt::Error> {
        let mut pages = Vec::new();
        let mut cursor = self.parts.cursor(part);
        let mut before = None;
        cursor.first()?;
        while let Some(entry) = cursor.entry()? {
            if before != Some(entry.page) {
                before = Some(entry.page);
                pages.push(self.tx.tree_page(entry.page)?);
            }
            cursor.forward()?;
        }
        Ok(pages)
    }

    /// Returns the last key before a part, or an empty key if there is none.
    pub(crate) fn key_before(&self, part: usize) -> Result<Vec<u8>, bolt::Error> {
        for part in (0..part).rev() {
            let mut cursor = self.parts.cursor(part);
            cursor.last()?;
            if let Some(entry) = cursor.entry()? {
                return Ok(entry.key.to_vec());
            }
        }
        Ok(Vec::new())
    }

    /// Checks that all keys ascend, and calls `visit` for every leaf.
    pub(crate) fn in_order(
        &self,
        visit: impl Fn(&Page<'i>) -> Result<(), bolt::Error> + Sync,
    ) -> Result<(), bolt::Error> {
        let done = in_ranges(self.len(), |range| {
            let mut before = self.key_before(range.start)?;
            range.into_iter().try_for_each(|part| {
                self.pages(part, |page| {
                    self.page_in_order(page, &mut before)?;
                    visit(page)
                })
            })
        });
        done.map(drop)
    }

    /// Checks that a leaf's keys ascend and follow `before`, then sets `before` to its last key.
    pub(crate) fn page_in_order(
        &self,
        page: &Page<'_>,
        before: &mut Vec<u8>,
    ) -> Result<(), bolt::Error> {
        let mut last = &before[..];
        for element in 0..page.count() {
            let (_, start, end, _) = page
                .leaf_range(element)
                .map_err(|fault| self.tx.reader().corrupt(page.offset(), page.id(), &fault))?;
            let key = &page.bytes()[start..end];
            if !is_above(key, last) && !last.is_empty() {
                return Err(out_of_order(&self.tx, page, element, "above", last));
            }
            last = key;
        }
        if let Some(last) = page.count().checked_sub(1).and_then(|element| page.key(element)) {
            last.clone_into(before);
        }
        Ok(())
    }

    /// Returns the checksum of the keys and values in the parts in `range`. A nested bucket
    /// contributes only its name, because bbolt returns no value for it.
    pub(crate) fn sum(&self, range: Range<usize>) -> Result<Checksum, bolt::Error> {
        let mut sum = Checksum::default();
        for part in range {
            self.pages(part, |page| sum_page(&self.tx, page, &mut sum, |_| false))?;
        }
        Ok(sum)
    }
}

/// Adds one page to `sum`, and skips each key for which `exclude` returns true.
#[inline]
pub(crate) fn sum_page(
    tx: &Tx<'_>,
    page: &Page<'_>,
    sum: &mut Checksum,
    exclude: impl Fn(&[u8]) -> bool,
) -> Result<(), bolt::Error> {
    let mut run = Run::default();
    for element in 0..page.count() {
        let (flags, start, middle, end) = page
            .leaf_range(element)
            .map_err(|fault| tx.reader().corrupt(page.offset(), page.id(), &fault))?;
        if exclude(&page.bytes()[start..middle]) {
            continue;
        }
        let end = if flags & 1 == 0 { end } else { middle };
        run.take(sum, page.bytes(), start..end);
    }
    run.end(sum, page.bytes());
    Ok(())
}

/// Returns `key > before`. Comparing the first eight bytes as integers usually avoids `memcmp`.
#[inline]
fn is_above(key: &[u8], before: &[u8]) -> bool {
    match (key.first_chunk::<8>(), before.first_chunk::<8>()) {
        (Some(a), Some(b)) if a != b => u64::from_be_bytes(*a) > u64::from_be_bytes(*b),
        _ => key > before,
    }
}

/// Returns the error for an out-of-order key. `before` is the key that it was compared with, and
/// `side` is the expected order: "above" or "below".
#[cold]
pub(crate) fn out_of_order(
    tx: &Tx<'_>,
    page: &Page<'_>,
    element: usize,
    side: &str,
    before: &[u8],
) -> bolt::Error {
    // Truncate the keys in the message, because a key may be as long as a page.
    let shown = |key: &[u8]| format!("\"{}\"", key[..key.len().min(64)].escape_ascii());
    let (key, start) = match (page.leaf(element), page.leaf_range(element)) {
        (Ok(leaf), Ok((_, start, ..))) => (leaf.key, start),
        _ => (&[][..], 0),
    };
    // An inline bucket's page has no number.
    let place = match page.id() {
        Pgid(0) => format!("inline, element {element}"),
        id => format!("page {id}, element {element}"),
    };
    bolt::Error::Corrupt(Corrupt {
        file: tx.reader().image().path().to_owned(),
        offset: page.offset() + start as u64,
        expected: format!("a key {side} {}", shown(before)),
        found: format!("{} ({place})", shown(key)),
    })
}

/// Looks up a nested bucket. If the lookup finds nothing, a full scan confirms the result, because
/// misordered keys can hide a bucket.
pub(crate) fn bucket_in<'i>(
    parent: &Bucket<'i>,
    name: &[u8],
) -> Result<Option<Bucket<'i>>, bolt::Error> {
    let found = parent.bucket(name)?;
    if found.is_none() {
        absent(parent, name, true)?;
    }
    Ok(found)
}

/// Scans all of `parent` to verify that `key` is absent. The scan looks for a nested bucket if
/// `bucket` is true, and for a plain key otherwise.
pub(crate) fn absent(parent: &Bucket<'_>, key: &[u8], bucket: bool) -> Result<(), bolt::Error> {
    let leaves = BucketLeaves::of(parent)?;
    leaves.in_order(|page| {
        for element in 0..page.count() {
            let wrong = |fault: Fault| leaves.tx.reader().corrupt(page.offset(), page.id(), &fault);
            let leaf = page.leaf(element).map_err(wrong)?;
            if leaf.key == key && leaf.is_bucket() == bucket {
                return Err(wrong(Fault::Order { element }));
            }
        }
        Ok(())
    })
}

/// Joins adjacent byte ranges of a page, because one long CRC is much faster than several short
/// ones.
#[derive(Debug, Default)]
pub(crate) struct Run(Range<usize>);

impl Run {
    pub(crate) fn take(&mut self, sum: &mut Checksum, page: &[u8], next: Range<usize>) {
        if self.0.end == next.start {
            self.0.end = next.end;
        } else {
            let before = std::mem::replace(&mut self.0, next);
            sum.bytes(&page[before]);
        }
    }

    pub(crate) fn end(self, sum: &mut Checksum, page: &[u8]) {
        sum.bytes(&page[self.0]);
    }
}
