//! Read transactions.

use super::bucket::{Bucket, Root};
use super::meta::{MAGIC, Meta, VERSION};
use super::page::{Fault, Page, Pgid};
use super::reader::{Error, Reader};
use crate::base::disk::Image;

/// A read-only view of the database at one meta page. It borrows the file, and is cheap to copy.
#[derive(Debug, Clone, Copy)]
pub struct Tx<'i> {
    reader: Reader<'i>,
    meta: Meta,
}

impl<'i> Tx<'i> {
    pub(super) fn new(reader: Reader<'i>, meta: Meta) -> Self {
        Self { reader, meta }
    }

    /// Creates a transaction on `meta` without reading the file's meta pages. See `Reader::pinned`.
    pub(super) fn pinned(image: &'i dyn Image, meta: Meta) -> Self {
        Self::new(Reader::pinned(image, meta), meta)
    }

    /// Returns a view of every page in a file, ignoring its meta pages. The view has no root.
    pub(crate) fn without_meta(image: &'i dyn Image, page_size: u32) -> Self {
        let hwm = Pgid(image.len().div_ceil(page_size.into()));
        let meta = Meta {
            magic: MAGIC,
            version: VERSION,
            page_size,
            flags: 0,
            root: Pgid(0),
            sequence: 0,
            freelist: Meta::NO_FREELIST,
            hwm,
            txid: 0,
            checksum: 0,
        };
        Self::pinned(image, meta)
    }

    pub fn reader(&self) -> &Reader<'i> {
        &self.reader
    }

    pub fn meta(&self) -> &Meta {
        &self.meta
    }

    /// Returns the number of pages that are both below the high-water mark and inside the file.
    ///
    /// Tree walks use this number to limit how many pages they read. A walk therefore ends even if
    /// the tree has a cycle or the high-water mark is corrupt.
    pub fn pages_at_most(&self) -> u64 {
        self.meta.hwm.0.min(self.reader.file_pages())
    }

    /// Reads a page of any type.
    pub fn page(&self, id: Pgid) -> Result<Page<'i>, Error> {
        self.reader
            .page(id, self.meta.hwm)?
            .map_err(|fault| self.reader.corrupt(self.reader.offset(id), id, &fault))
    }

    /// Reads a branch or leaf page.
    pub fn tree_page(&self, id: Pgid) -> Result<Page<'i>, Error> {
        self.tree_page_or_fault(id)?
            .map_err(|fault| self.reader.corrupt(self.reader.offset(id), id, &fault))
    }

    /// Like [`Tx::tree_page`], but returns corruption as a [`Fault`] in the inner result.
    pub fn tree_page_or_fault(&self, id: Pgid) -> Result<Result<Page<'i>, Fault>, Error> {
        let page = match self.reader.page(id, self.meta.hwm)? {
            Ok(page) => page,
            Err(fault) => return Ok(Err(fault)),
        };
        Ok(Page::tree(*page.header(), page.offset(), id, page.into_bytes()))
    }

    pub(super) fn fault(&self, page: &Page<'_>, fault: &Fault) -> Error {
        self.reader.corrupt(page.offset(), page.id(), fault)
    }

    /// Returns the root bucket, whose entries are the top-level buckets.
    pub fn root(&self) -> Bucket<'i> {
        Bucket::new(*self, Root::Page(self.meta.root), self.meta.sequence)
    }

    /// Returns the top-level bucket called `name`.
    pub fn bucket(&self, name: &[u8]) -> Result<Option<Bucket<'i>>, Error> {
        self.root().bucket(name)
    }

    /// Returns all top-level buckets, sorted by name.
    pub fn buckets(&self) -> Result<Vec<(Vec<u8>, Bucket<'i>)>, Error> {
        self.root().buckets()
    }

    /// Returns the freelist page, or `None` if the file stores no freelist.
    pub fn freelist(&self) -> Result<Option<Page<'i>>, Error> {
        let Some(id) = self.meta.freelist_page() else { return Ok(None) };
        let page = self.page(id)?;
        match page.header().kind() {
            Some(super::page::Kind::Freelist) => Ok(Some(page)),
            Some(found) => Err(self.fault(&page, &Fault::Kind { expected: "freelist", found })),
            None => Err(self.fault(&page, &Fault::Flags { found: page.header().flags })),
        }
    }
}
