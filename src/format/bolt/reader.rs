//! Opens a file for reading: detects the page size and validates both meta pages.
//!
//! The page size comes from the meta at byte 0. If that meta is invalid, the reader looks for meta
//! page 1 at each power of two from 512 bytes to 16 MiB. bbolt does the same, but starts at 1024.

use std::borrow::Cow;
use std::path::PathBuf;

use super::meta::{Meta, MetaFault};
use super::page::{Fault, Page, PageHeader, Pgid};
use super::tx::Tx;
use crate::base::disk::{self, Corrupt, Fields, Image};

/// The reason that a database could not be read.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Disk(#[from] disk::Error),
    #[error(transparent)]
    Corrupt(#[from] Corrupt),
    #[error("{}: expected a bbolt database, found an empty file", file.display())]
    Empty { file: PathBuf },
    /// The file is corrupt, and the affected offset is past its end.
    #[error("{}: expected {expected}, found {found}", file.display())]
    Outside { file: PathBuf, expected: String, found: String },
    /// Neither meta page is valid.
    #[error(
        "{}: no valid meta page: byte {}: {}; byte {}: {}", file.display(),
        at[0] + faults[0].byte(), faults[0], at[1] + faults[1].byte(), faults[1]
    )]
    NoMeta { file: PathBuf, at: [u64; 2], faults: [MetaFault; 2] },
}

impl Error {
    /// Returns the underlying disk error, if there is one.
    pub fn disk(&self) -> Option<&disk::Error> {
        match self {
            Self::Disk(error) => Some(error),
            _ => None,
        }
    }
}

/// The result of reading both meta pages of a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Metas {
    /// The page size in bytes, or `None` if neither meta is valid.
    pub page_size: Option<u32>,
    /// The file offset at which each meta page was read.
    pub at: [u64; 2],
    pub pages: [Result<Meta, MetaFault>; 2],
}

impl Metas {
    /// Reads and validates both meta pages.
    pub fn read(image: &dyn Image) -> Result<Self, disk::Error> {
        let first = meta_at(image, 0)?;
        let found = match first {
            Ok(meta) => Some(meta.page_size),
            Err(_) => search_page_size(image)?,
        };
        // If the page size is unknown, assume the usual 4096 bytes.
        let at = u64::from(found.unwrap_or(4096));
        Ok(Self { page_size: found, at: [0, at], pages: [first, meta_at(image, at)?] })
    }

    /// Returns the index of the current meta, which is the valid one with the higher txid.
    pub fn current(&self) -> Option<usize> {
        match self.pages {
            [Ok(zero), Ok(one)] if one.txid > zero.txid => Some(1),
            [Ok(_), _] => Some(0),
            [Err(_), Ok(_)] => Some(1),
            [Err(_), Err(_)] => None,
        }
    }
}

impl Metas {
    /// Returns the length of the database in bytes, if the file looks like a snapshot.
    ///
    /// In a file from `snapshot save` or a leader's snapshot transfer, the two metas are equal,
    /// except that page 0's txid is 1 higher. A file that `BulkBuilder` built with an even txid
    /// also matches this pattern, until its first commit.
    ///
    /// The metas of a live database describe two different commits, so they match only if the last
    /// commit changed nothing. That cannot happen since etcd 3.5, which rewrites the consistent
    /// index in every commit, even if the index is unchanged.
    pub fn copied_pages(&self) -> Option<u64> {
        let [Ok(zero), Ok(one)] = self.pages else { return None };
        let twin = Meta { txid: zero.txid, checksum: zero.checksum, ..one };
        let is_copy = one.txid.checked_add(1) == Some(zero.txid) && twin == zero;
        is_copy.then(|| zero.hwm.0.saturating_mul(u64::from(zero.page_size)))
    }
}

pub(super) fn meta_at(image: &dyn Image, at: u64) -> Result<Result<Meta, MetaFault>, disk::Error> {
    match image.bytes(at, Meta::SIZE) {
        Ok(bytes) => Ok(Meta::read(&bytes)),
        Err(disk::Error::PastEnd { .. }) => Ok(Err(MetaFault::Missing)),
        Err(error) => Err(error),
    }
}

/// Looks for a valid meta page 1, and returns its page size. Prefers a meta whose page size matches
/// its offset.
fn search_page_size(image: &dyn Image) -> Result<Option<u32>, disk::Error> {
    let mut other = None;
    for shift in 9..=24 {
        let at = 1u64 << shift;
        if let Ok(meta) = meta_at(image, at)? {
            if u64::from(meta.page_size) == at {
                return Ok(Some(meta.page_size));
            }
            other = other.or(Some(meta.page_size));
        }
    }
    Ok(other)
}

/// A database file opened for reading.
#[derive(Clone, Copy)]
pub struct Reader<'i> {
    image: &'i dyn Image,
    metas: Metas,
    page_size: u32,
    current: usize,
}

impl std::fmt::Debug for Reader<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Reader")
            .field("file", &self.image.path())
            .field("metas", &self.metas)
            .finish()
    }
}

impl<'i> Reader<'i> {
    /// Reads both meta pages. Fails if neither is valid.
    pub fn open(image: &'i dyn Image) -> Result<Self, Error> {
        let metas = Metas::read(image)?;
        let file = || image.path().to_owned();
        if image.is_empty() {
            return Err(Error::Empty { file: file() });
        }
        match (metas.page_size, metas.current(), metas.pages) {
            (Some(page_size), Some(current), _) => Ok(Self { image, metas, page_size, current }),
            (_, _, [first, second]) => {
                let fault =
                    |page: Result<Meta, MetaFault>| page.err().unwrap_or(MetaFault::Missing);
                let faults = [fault(first), fault(second)];
                Err(Error::NoMeta { file: file(), at: metas.at, faults })
            }
        }
    }

    /// Creates a reader that uses `meta` as the current meta. The file's meta pages are not read,
    /// because later commits may have replaced them.
    pub(super) fn pinned(image: &'i dyn Image, meta: Meta) -> Self {
        let at = [0, u64::from(meta.page_size)];
        let metas = Metas { page_size: Some(meta.page_size), at, pages: [Ok(meta), Ok(meta)] };
        Self { image, metas, page_size: meta.page_size, current: 0 }
    }

    pub fn image(&self) -> &'i dyn Image {
        self.image
    }

    /// Returns the page size in bytes.
    pub fn page_size(&self) -> u32 {
        self.page_size
    }

    pub fn metas(&self) -> &Metas {
        &self.metas
    }

    /// Returns a read transaction on the current meta.
    pub fn tx(&self) -> Tx<'i> {
        let [zero, one] = self.metas.pages;
        let meta = if self.current == 0 { zero } else { one };
        let meta = meta.expect("`open` has found the current meta valid");
        Tx::new(*self, meta)
    }

    /// Returns a read transaction on meta page 0 or 1, if that page is valid.
    pub fn tx_of(&self, meta: usize) -> Option<Tx<'i>> {
        let meta = self.metas.pages.get(meta)?.ok()?;
        Some(Tx::new(*self, meta))
    }

    /// Returns the file offset of page `id`.
    pub fn offset(&self, id: Pgid) -> u64 {
        id.0.saturating_mul(self.page_size.into())
    }

    /// Returns the number of pages in the file, including a partial last page.
    pub fn file_pages(&self) -> u64 {
        self.image.len().div_ceil(self.page_size.into())
    }

    /// Reads a page's header without validating it. Returns `Ok(Err(_))` if the file is too short.
    pub fn header(&self, id: Pgid) -> Result<Result<PageHeader, Fault>, disk::Error> {
        let offset = self.offset(id);
        match self.image.bytes(offset, PageHeader::SIZE) {
            Ok(bytes) => Ok(PageHeader::decode(&mut Fields::new(&bytes)).map_err(|_| {
                let needs = offset.saturating_add(PageHeader::SIZE as u64);
                Fault::PastEnd { length: self.image.len(), needs }
            })),
            Err(disk::Error::PastEnd { .. }) => Ok(Err(Fault::PastEnd {
                length: self.image.len(),
                needs: offset.saturating_add(self.page_size.into()),
            })),
            Err(error) => Err(error),
        }
    }

    /// Reads page `id` and its overflow pages, which must all be below `limit`.
    ///
    /// This checks the ID and the flags in the header. It accepts any page type, and does not check
    /// the elements.
    pub fn page(&self, id: Pgid, limit: Pgid) -> Result<Result<Page<'i>, Fault>, disk::Error> {
        if id >= limit {
            return Ok(Err(Fault::BeyondHighWater { hwm: limit }));
        }
        let size = self.page_size as usize;
        let offset = self.offset(id);
        // Read a full page along with the header, because few pages have overflow.
        let first = match self.image.bytes(offset, size) {
            Ok(bytes) => bytes,
            Err(disk::Error::PastEnd { .. }) => return Ok(Err(self.past_end(id, 0))),
            Err(error) => return Err(error),
        };
        let Ok(header) = PageHeader::decode(&mut Fields::new(&first)) else {
            return Ok(Err(self.past_end(id, 0)));
        };
        if header.id != id {
            return Ok(Err(Fault::Id { expected: id, found: header.id }));
        }
        if header.kind().is_none() {
            return Ok(Err(Fault::Flags { found: header.flags }));
        }
        let bytes = if header.overflow == 0 {
            first
        } else {
            if id.0.saturating_add(header.overflow.into()) >= limit.0 {
                return Ok(Err(Fault::Overflow { overflow: header.overflow, hwm: limit }));
            }
            match self.read_with_overflow(offset, header.overflow)? {
                Some(bytes) => bytes,
                None => return Ok(Err(self.past_end(id, header.overflow))),
            }
        };
        Ok(Ok(Page::raw(header, offset, id, bytes)))
    }

    /// Reads a page and its overflow pages. Returns `None` if the file is too short.
    fn read_with_overflow(
        &self,
        offset: u64,
        overflow: u32,
    ) -> Result<Option<Cow<'i, [u8]>>, disk::Error> {
        let pages = u64::from(overflow) + 1;
        let Ok(length) = usize::try_from(pages * u64::from(self.page_size)) else {
            return Ok(None);
        };
        match self.image.bytes(offset, length) {
            Ok(bytes) => Ok(Some(bytes)),
            Err(disk::Error::PastEnd { .. }) => Ok(None),
            Err(error) => Err(error),
        }
    }

    fn past_end(&self, id: Pgid, overflow: u32) -> Fault {
        let end = id.0.saturating_add(u64::from(overflow)).saturating_add(1);
        Fault::PastEnd {
            length: self.image.len(),
            needs: end.saturating_mul(self.page_size.into()),
        }
    }

    /// Builds the error for a fault in the page at `offset`.
    pub fn corrupt(&self, offset: u64, id: Pgid, fault: &Fault) -> Error {
        let (byte, expected, found) = fault.describe();
        let found = format!("{found} (page {id})");
        let file = self.image.path().to_owned();
        let offset = offset.saturating_add(byte);
        if offset >= self.image.len() {
            return Error::Outside { file, expected, found };
        }
        Error::Corrupt(Corrupt { file, offset, expected, found })
    }
}
