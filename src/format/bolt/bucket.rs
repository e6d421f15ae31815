//! Buckets. A bucket has its own tree, or is stored inline in its parent's leaf element.
//!
//! ```text
//!  the value of a leaf element that has the bucket flag (0x01)
//!  offset  0            8            16
//!          +------------+------------+------------------------------+
//!          | root u64   | sequence   | if root is 0: a leaf page    |
//!          +------------+------------+------------------------------+
//! ```

use std::borrow::Cow;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use super::cursor::{Cursor, Entry};
use super::page::{Fault, Kind, Page, PageHeader, Pgid, part};
use super::reader::Error;
use super::tx::Tx;
use crate::base::disk::Fields;

pub(super) const BUCKET_HEADER: usize = 16;

/// The location of a bucket's entries.
#[derive(Debug, Clone)]
pub enum Root<'i> {
    Page(Pgid),
    Inline(Page<'i>),
}

/// A bucket of one [`Tx`].
#[derive(Debug, Clone)]
pub struct Bucket<'i> {
    tx: Tx<'i>,
    root: Root<'i>,
    sequence: u64,
}

impl<'i> Bucket<'i> {
    pub(super) fn new(tx: Tx<'i>, root: Root<'i>, sequence: u64) -> Self {
        Self { tx, root, sequence }
    }

    /// Opens the bucket stored in element `index` of the leaf `page`.
    pub fn of_element(tx: Tx<'i>, page: &Page<'i>, index: usize) -> Result<Self, Error> {
        Self::of_element_or_fault(tx, page, index).map_err(|fault| tx.fault(page, &fault))
    }

    pub(super) fn of_element_or_fault(
        tx: Tx<'i>,
        page: &Page<'i>,
        index: usize,
    ) -> Result<Self, Fault> {
        let (_, _, start, end) = page.leaf_range(index)?;
        let invalid = Fault::BucketValue { element: index, length: end - start };
        let value = part(page.cow(), start, end).ok_or(invalid)?;
        let mut fields = Fields::new(&value);
        let header = fields.u64_le().and_then(|root| Ok((Pgid(root), fields.u64_le()?)));
        let (root, sequence) = header.map_err(|_| invalid)?;
        if root != Pgid(0) {
            return Ok(Self::new(tx, Root::Page(root), sequence));
        }
        let inline = part(&value, BUCKET_HEADER, value.len()).ok_or(invalid)?;
        let header = PageHeader::decode(&mut Fields::new(&inline)).map_err(|_| invalid)?;
        let offset = page.offset() + (start + BUCKET_HEADER) as u64;
        let inline = Page::tree(header, offset, Pgid(0), inline)?;
        if !inline.is_leaf() {
            return Err(Fault::Kind { expected: "leaf", found: Kind::Branch });
        }
        Ok(Self::new(tx, Root::Inline(inline), sequence))
    }

    pub fn tx(&self) -> &Tx<'i> {
        &self.tx
    }

    pub fn root(&self) -> &Root<'i> {
        &self.root
    }

    /// Returns bbolt's per-bucket sequence counter, which etcd leaves at 0.
    pub fn sequence(&self) -> u64 {
        self.sequence
    }

    /// Returns an unpositioned [`Cursor`] over this bucket.
    pub fn cursor(&self) -> Cursor<'i> {
        Cursor::new(self.tx, self.root.clone(), None)
    }

    /// Returns the value of `key`, or `None` if the key is absent or is a nested bucket.
    pub fn get(&self, key: &[u8]) -> Result<Option<Cow<'i, [u8]>>, Error> {
        let mut cursor = self.cursor();
        cursor.seek(key)?;
        match cursor.entry()? {
            Some(entry) if entry.key == key && !entry.is_bucket() => cursor.value(),
            _ => Ok(None),
        }
    }

    /// Returns the nested bucket called `name`.
    pub fn bucket(&self, name: &[u8]) -> Result<Option<Bucket<'i>>, Error> {
        let mut cursor = self.cursor();
        cursor.seek(name)?;
        match cursor.entry()? {
            Some(entry) if entry.key == name && entry.is_bucket() => cursor.bucket(),
            _ => Ok(None),
        }
    }

    /// Returns the nested buckets, sorted by name.
    pub fn buckets(&self) -> Result<Vec<(Vec<u8>, Bucket<'i>)>, Error> {
        let mut found = Vec::new();
        let mut cursor = self.cursor();
        cursor.first()?;
        while let Some(entry) = cursor.entry()? {
            if entry.is_bucket() {
                let name = entry.key.to_vec();
                if let Some(bucket) = cursor.bucket()? {
                    found.push((name, bucket));
                }
            }
            cursor.forward()?;
        }
        Ok(found)
    }

    /// Splits this bucket into its leaves, so that they can be read in parallel.
    ///
    /// This reads only the branch pages and the first child of each.
    pub fn parts(&self) -> Result<Parts<'i>, Error> {
        let budget = self.tx.pages_at_most();
        let mut parts = Parts { bucket: self.clone(), pages: Vec::new(), budget: Arc::default() };
        parts.budget.store(budget, Ordering::Relaxed);
        let Root::Page(root) = self.root else { return Ok(parts) };
        let mut left = budget;
        let mut path = Vec::new();
        let page = self.tx.tree_page(root)?;
        if page.is_leaf() {
            parts.pages.push(root);
        } else {
            parts.collect(page, &mut path, &mut left)?;
        }
        Ok(parts)
    }
}

/// A bucket split into parts that can be read in parallel. Each part is normally one leaf page, and
/// the parts are in key order.
#[derive(Debug)]
pub struct Parts<'i> {
    bucket: Bucket<'i>,
    /// The root page of each part. It is a leaf unless the tree has uneven depth.
    pages: Vec<Pgid>,
    /// The number of pages that the parts' cursors may still read in total. This limit ensures that
    /// a walk of a corrupt tree ends.
    budget: Arc<AtomicU64>,
}

impl<'i> Parts<'i> {
    fn collect(
        &mut self,
        page: Page<'i>,
        path: &mut Vec<Pgid>,
        left: &mut u64,
    ) -> Result<(), Error> {
        let tx = self.bucket.tx;
        let fault = |page: &Page<'_>, fault| Err(tx.fault(page, &fault));
        if path.contains(&page.id()) {
            return fault(&page, Fault::Cycle);
        }
        if path.len() >= super::cursor::DEPTH {
            return fault(&page, Fault::Depth);
        }
        path.push(page.id());
        for index in 0..page.count() {
            *left = match left.checked_sub(1) {
                Some(left) => left,
                None => return fault(&page, Fault::Repeated),
            };
            let child = page.branch(index).map_err(|invalid| tx.fault(&page, &invalid))?.child;
            // bbolt keeps all leaves at one depth. If the first child is a leaf, so are the others.
            if index == 0 && tx.tree_page(child)?.is_leaf() {
                for index in 0..page.count() {
                    let element =
                        page.branch(index).map_err(|invalid| tx.fault(&page, &invalid))?;
                    self.pages.push(element.child);
                }
                *left = match left.checked_sub(page.count() as u64 - 1) {
                    Some(left) => left,
                    None => return fault(&page, Fault::Repeated),
                };
                break;
            }
            let child = tx.tree_page(child)?;
            if child.is_leaf() {
                self.pages.push(child.id());
            } else {
                self.collect(child, path, left)?;
            }
        }
        path.pop();
        Ok(())
    }

    /// Returns the number of parts. An inline bucket has one.
    pub fn len(&self) -> usize {
        if matches!(self.bucket.root, Root::Inline(_)) { 1 } else { self.pages.len() }
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the page of each part. The slice is empty for an inline bucket.
    pub fn pages(&self) -> &[Pgid] {
        &self.pages
    }

    /// Returns a cursor over one part.
    pub fn cursor(&self, index: usize) -> Cursor<'i> {
        let root = match (&self.bucket.root, self.pages.get(index)) {
            (Root::Inline(page), _) => Root::Inline(page.clone()),
            (Root::Page(_), Some(id)) => Root::Page(*id),
            // `index` is out of range. Page 0 is not a tree page, so the cursor returns an error.
            (Root::Page(_), None) => Root::Page(Pgid(0)),
        };
        Cursor::new(self.bucket.tx, root, Some(Arc::clone(&self.budget)))
    }

    /// Calls `visit` with the index of each part, in file order and on several threads.
    ///
    /// Prefer this to key order, which reads an aged file many times if it does not fit in memory.
    /// Each piece of the file gets a state from `start`. The states are returned in file order.
    pub(crate) fn in_file_order<S: Send, E: Send>(
        &self,
        start: impl Fn() -> S + Sync,
        visit: impl Fn(&mut S, usize) -> Result<(), E> + Sync,
    ) -> Result<Vec<S>, E> {
        let page_of = |part| self.pages.get(part).copied().unwrap_or(Pgid(0));
        let parts = (0..self.len()).map(|part| (page_of(part), part)).collect();
        super::file_order::scan(parts, start, visit)
    }

    /// Visits every entry of the parts in `range`, in key order.
    pub fn each<E: From<Error>>(
        &self,
        range: Range<usize>,
        mut visit: impl FnMut(Entry<'_>) -> Result<(), E>,
    ) -> Result<(), E> {
        for index in range {
            let mut cursor = self.cursor(index);
            cursor.first()?;
            while let Some(entry) = cursor.entry()? {
                visit(entry)?;
                cursor.forward()?;
            }
        }
        Ok(())
    }

    /// Visits every entry of the parts in `range`, in reverse key order.
    pub fn each_back<E: From<Error>>(
        &self,
        range: Range<usize>,
        mut visit: impl FnMut(Entry<'_>) -> Result<(), E>,
    ) -> Result<(), E> {
        for index in range.rev() {
            let mut cursor = self.cursor(index);
            cursor.last()?;
            while let Some(entry) = cursor.entry()? {
                visit(entry)?;
                cursor.backward()?;
            }
        }
        Ok(())
    }
}
