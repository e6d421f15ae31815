//! A cursor that seeks and steps through the entries of a bucket in either direction.
//!
//! ```text
//!  cursor.seek(b"k")?;                            // or first, last
//!  while let Some(entry) = cursor.entry()? {
//!      use(entry.key, entry.value);
//!      cursor.forward()?;                         // or backward
//!  }
//! ```
//! As in bbolt, the cursor assumes that keys are sorted, and returns the entries of an unsorted
//! page in their stored order. `check` and the scans in `inspect` report unsorted pages. Every walk
//! ends, because the cursor fails on a cycle or after reading more pages than the file has.

use std::borrow::Cow;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use super::bucket::{Bucket, Root};
use super::page::{Fault, Page, PageHeader, Pgid, part};
use super::reader::Error;
use super::tx::Tx;

/// The maximum depth of a tree. A valid tree would need 2^64 keys to exceed it.
pub(super) const DEPTH: usize = 64;

/// A key and its value, with their location.
#[derive(Debug, Clone, Copy)]
pub struct Entry<'c> {
    pub key: &'c [u8],
    /// The value. For a nested bucket, this is the bucket's header and any inline page.
    pub value: &'c [u8],
    /// The element's flags. Bit 0 is set if the value is a bucket.
    pub flags: u32,
    /// The leaf page, or 0 in an inline bucket.
    pub page: Pgid,
    /// The index of the element in the leaf.
    pub element: usize,
}

impl Entry<'_> {
    pub fn is_bucket(&self) -> bool {
        self.flags & 1 != 0
    }
}

#[derive(Debug)]
struct Frame<'i> {
    page: Page<'i>,
    index: usize,
}

#[derive(Clone, Copy)]
enum Target<'k> {
    First,
    Last,
    Key(&'k [u8]),
}

/// A position among the entries of a bucket.
///
/// A cursor has no current entry when it is new, or after it has moved past either end.
#[derive(Debug)]
pub struct Cursor<'i> {
    tx: Tx<'i>,
    root: Root<'i>,
    /// The pages from the root to the leaf. The path is empty if there is no current entry.
    path: Vec<Frame<'i>>,
    /// The number of pages that the cursor may still read. Each seek resets it.
    pages_left: u64,
    /// The number of pages that all cursors of one `Parts` may still read in total. A cursor's root
    /// page does not count.
    shared_budget: Option<Arc<AtomicU64>>,
}

impl<'i> Cursor<'i> {
    pub(super) fn new(tx: Tx<'i>, root: Root<'i>, shared_budget: Option<Arc<AtomicU64>>) -> Self {
        Self { tx, root, path: Vec::new(), pages_left: 0, shared_budget }
    }

    fn start(&mut self) -> Result<Page<'i>, Error> {
        self.path.clear();
        self.pages_left = self.tx.pages_at_most();
        match &self.root {
            Root::Inline(page) => Ok(page.clone()),
            Root::Page(id) => self.tx.tree_page(*id),
        }
    }

    /// Moves to the first entry.
    pub fn first(&mut self) -> Result<(), Error> {
        let page = self.start()?;
        self.descend(page, Target::First)?;
        self.skip_empty_forward()
    }

    /// Moves to the last entry.
    pub fn last(&mut self) -> Result<(), Error> {
        let page = self.start()?;
        self.descend(page, Target::Last)?;
        self.skip_empty_backward()
    }

    /// Moves to the first entry whose key is not less than `key`.
    pub fn seek(&mut self, key: &[u8]) -> Result<(), Error> {
        let page = self.start()?;
        self.descend(page, Target::Key(key))?;
        self.skip_empty_forward()
    }

    /// Moves to the last entry whose key is less than `key`.
    pub fn seek_before(&mut self, key: &[u8]) -> Result<(), Error> {
        let page = self.start()?;
        self.descend(page, Target::Key(key))?;
        self.backward()
    }

    /// Returns the current entry.
    #[inline]
    pub fn entry(&self) -> Result<Option<Entry<'_>>, Error> {
        let Some(frame) = self.path.last() else { return Ok(None) };
        let page = frame.page.id();
        let element = frame.index;
        match frame.page.leaf(element) {
            Ok(leaf) => Ok(Some(Entry {
                key: leaf.key,
                value: leaf.value,
                flags: leaf.flags,
                page,
                element,
            })),
            Err(fault) => Err(self.tx.fault(&frame.page, &fault)),
        }
    }

    /// Returns the file offsets of the current key and value.
    pub fn place(&self) -> Option<(u64, u64)> {
        let frame = self.path.last()?;
        let (_, start, middle, _) = frame.page.leaf_range(frame.index).ok()?;
        let page = frame.page.offset();
        Some((page + start as u64, page + middle as u64))
    }

    /// Returns the file offset of the current leaf element, or 0 if there is none.
    pub(crate) fn element_offset(&self) -> u64 {
        let offset =
            |frame: &Frame<'_>| frame.page.offset() + (PageHeader::SIZE * (frame.index + 1)) as u64;
        self.path.last().map_or(0, offset)
    }

    /// Returns the current value. It borrows from the file, so it can outlive the cursor.
    pub fn value(&self) -> Result<Option<Cow<'i, [u8]>>, Error> {
        let Some(frame) = self.path.last() else { return Ok(None) };
        let range = frame.page.leaf_range(frame.index);
        let (_, _, start, end) = range.map_err(|fault| self.tx.fault(&frame.page, &fault))?;
        Ok(part(frame.page.cow(), start, end))
    }

    /// Returns the current entry as a bucket, or `None` if it is a plain key.
    pub fn bucket(&self) -> Result<Option<Bucket<'i>>, Error> {
        match (self.entry()?, self.path.last()) {
            (Some(entry), Some(frame)) if entry.is_bucket() => {
                Bucket::of_element(self.tx, &frame.page, frame.index).map(Some)
            }
            _ => Ok(None),
        }
    }

    /// Moves to the next entry.
    #[inline]
    pub fn forward(&mut self) -> Result<(), Error> {
        if let Some(frame) = self.path.last_mut() {
            frame.index += 1;
            if frame.index < frame.page.count() {
                return Ok(());
            }
        }
        self.skip_empty_forward()
    }

    /// Moves to the previous entry.
    #[inline]
    pub fn backward(&mut self) -> Result<(), Error> {
        if let Some(frame) = self.path.last_mut()
            && let Some(index) = frame.index.checked_sub(1)
        {
            frame.index = index;
            return Ok(());
        }
        self.path.pop();
        self.skip_empty_backward()
    }

    /// If the cursor is past the end of a leaf, moves to the next non-empty leaf.
    fn skip_empty_forward(&mut self) -> Result<(), Error> {
        while let Some(frame) = self.path.last_mut() {
            if frame.page.is_leaf() {
                if frame.index < frame.page.count() {
                    return Ok(());
                }
                self.path.pop();
                continue;
            }
            frame.index += 1;
            if frame.index < frame.page.count() {
                let child = self.child()?;
                self.descend(child, Target::First)?;
            } else {
                self.path.pop();
            }
        }
        Ok(())
    }

    /// If the path ends at an empty leaf or a branch, moves to the last entry before that position.
    fn skip_empty_backward(&mut self) -> Result<(), Error> {
        while let Some(frame) = self.path.last_mut() {
            if frame.page.is_leaf() {
                if frame.page.count() > 0 {
                    return Ok(());
                }
                self.path.pop();
                continue;
            }
            match frame.index.checked_sub(1) {
                Some(index) => {
                    frame.index = index;
                    let child = self.child()?;
                    self.descend(child, Target::Last)?;
                }
                None => {
                    self.path.pop();
                }
            }
        }
        Ok(())
    }

    fn child(&mut self) -> Result<Page<'i>, Error> {
        let Some(frame) = self.path.last() else {
            return self.start();
        };
        let element = frame.page.branch(frame.index);
        let id = element.map_err(|fault| self.tx.fault(&frame.page, &fault))?.child;
        let fault = if self.path.iter().any(|frame| frame.page.id() == id) {
            Some(Fault::Cycle)
        } else if self.path.len() >= DEPTH {
            Some(Fault::Depth)
        } else if self.pages_left == 0 || !self.take_from_shared_budget() {
            Some(Fault::Repeated)
        } else {
            None
        };
        if let Some(fault) = fault {
            let reader = self.tx.reader();
            return Err(reader.corrupt(reader.offset(id), id, &fault));
        }
        self.pages_left -= 1;
        self.tx.tree_page(id)
    }

    fn take_from_shared_budget(&self) -> bool {
        self.shared_budget.as_ref().is_none_or(|shared_budget| {
            let less = |left: u64| left.checked_sub(1);
            shared_budget.fetch_update(Ordering::Relaxed, Ordering::Relaxed, less).is_ok()
        })
    }

    /// Descends from `page` to a leaf, or to an empty branch if the tree is corrupt.
    fn descend(&mut self, mut page: Page<'i>, target: Target<'_>) -> Result<(), Error> {
        loop {
            let index = match target {
                Target::First => 0,
                Target::Last => page.count().saturating_sub(1),
                Target::Key(key) => self.search(&page, key)?,
            };
            let leaf = page.is_leaf();
            let empty = page.count() == 0;
            self.path.push(Frame { page, index });
            if leaf || empty {
                return Ok(());
            }
            page = self.child()?;
        }
    }

    /// In a leaf, returns the index of the first element not less than `key`. In a branch, returns
    /// the index of the child that may contain `key`.
    fn search(&self, page: &Page<'i>, key: &[u8]) -> Result<usize, Error> {
        let (mut low, mut high) = (0, page.count());
        while low < high {
            let middle = low + (high - low) / 2;
            let before = if page.is_leaf() {
                page.leaf(middle).map(|element| element.key < key)
            } else {
                page.branch(middle).map(|element| element.key <= key)
            };
            if before.map_err(|fault| self.tx.fault(page, &fault))? {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        Ok(if page.is_leaf() { low } else { low.saturating_sub(1) })
    }
}
