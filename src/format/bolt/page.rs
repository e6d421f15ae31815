//! Decodes a page: a header, a table of elements, and the keys and values that they point to.
//!
//! ```text
//!  offset  0        8       10      12         16                16+16*count
//!          +--------+-------+-------+----------+-----------------+----------------------+
//!          | id     | flags | count | overflow | count elements  | keys and values      |
//!          +--------+-------+-------+----------+-----------------+----------------------+
//!  all little-endian; flags is exactly one of
//!    0x01  branch      0x02  leaf      0x04  meta      0x10  freelist
//!  overflow: the number of following pages that continue this one; they have no header
//!
//!  leaf element            0  flags u32   0 plain, 1 the value is a bucket
//!                          4  pos   u32   from the start of this element to its key
//!                          8  ksize u32
//!                         12  vsize u32   the value follows the key
//!  branch element          0  pos   u32
//!                          4  ksize u32
//!                          8  child u64   page id
//! ```
//! A freelist page has no element table. Its u64 page IDs start at offset 16. If `count` is 0xffff,
//! the u64 at offset 16 is the real count, and the IDs follow it.
//!
//! [`Page::tree`] checks that the element table fits in the page. The bounds of each key and value
//! are checked when the element is accessed.

use std::borrow::Cow;
use std::fmt;

use super::meta::Meta;
use crate::base::disk::{self, Fields, Image, Short};

/// A page ID, which is the page's offset in the file divided by the page size.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Pgid(pub u64);

impl fmt::Display for Pgid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// The type of a page.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Branch,
    Leaf,
    Meta,
    Freelist,
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Self::Branch => "branch",
            Self::Leaf => "leaf",
            Self::Meta => "meta",
            Self::Freelist => "freelist",
        })
    }
}

/// The first 16 bytes of a page. The fields are not validated.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PageHeader {
    pub id: Pgid,
    pub flags: u16,
    pub count: u16,
    pub overflow: u32,
}

impl PageHeader {
    /// The size of a header in bytes. An element has the same size.
    pub const SIZE: usize = 16;

    pub fn decode(f: &mut Fields<'_>) -> Result<Self, Short> {
        Ok(Self {
            id: Pgid(f.u64_le()?),
            flags: f.u16_le()?,
            count: f.u16_le()?,
            overflow: f.u32_le()?,
        })
    }

    pub fn encode(&self, out: &mut Vec<u8>) {
        out.extend(self.id.0.to_le_bytes());
        out.extend(self.flags.to_le_bytes());
        out.extend(self.count.to_le_bytes());
        out.extend(self.overflow.to_le_bytes());
    }

    /// Returns the page type, or `None` if the flags are not exactly one of the four types.
    pub fn kind(&self) -> Option<Kind> {
        match self.flags {
            0x01 => Some(Kind::Branch),
            0x02 => Some(Kind::Leaf),
            0x04 => Some(Kind::Meta),
            0x10 => Some(Kind::Freelist),
            _ => None,
        }
    }
}

/// A defect in a page or in one of its elements.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fault {
    /// The page is at or above the high-water mark.
    BeyondHighWater { hwm: Pgid },
    /// The page extends past the end of the file.
    PastEnd { length: u64, needs: u64 },
    /// The ID in the header does not match the page's position.
    Id { expected: Pgid, found: Pgid },
    /// The flags are not exactly one of the four page types.
    Flags { found: u16 },
    /// The page has a valid type, but not the expected one.
    Kind { expected: &'static str, found: Kind },
    /// The overflow pages reach the high-water mark.
    Overflow { overflow: u32, hwm: Pgid },
    /// The count in the header exceeds the number of elements that fit in the page.
    Count { count: u64, room: u64 },
    /// An element's key or value overlaps the element table or extends past the page.
    Bounds { element: usize, pos: u32, ksize: u32, vsize: u32, room: usize },
    /// The requested element index is not below `count`.
    NoElement { element: usize, count: usize },
    /// A key is out of order, or outside the bounds that the parent page sets.
    Order { element: usize },
    /// A bucket's value is too short for its header, or for the header of its inline page.
    BucketValue { element: usize, length: usize },
    /// The page is its own ancestor.
    Cycle,
    /// A page is reachable twice, or a walk read more pages than the file has.
    Repeated,
    /// The tree is deeper than any that bbolt writes.
    Depth,
}

impl Fault {
    /// Returns the fault's offset in the page, and descriptions of what was expected and found.
    pub fn describe(&self) -> (u64, String, String) {
        let element = |index: usize| (PageHeader::SIZE + index * PageHeader::SIZE) as u64;
        match *self {
            Self::BeyondHighWater { hwm } => (
                0,
                format!("a page below the high-water mark {hwm}"),
                "a page at or above it".to_owned(),
            ),
            Self::PastEnd { length, needs } => {
                (0, format!("a file of at least {needs} bytes"), format!("one of {length} bytes"))
            }
            Self::Id { expected, found } => {
                (0, format!("page {expected}"), format!("page {found}"))
            }
            Self::Flags { found } => {
                (8, "page flags 0x01, 0x02, 0x04 or 0x10".to_owned(), format!("flags {found:#04x}"))
            }
            Self::Kind { expected, found } => {
                (8, format!("a {expected} page"), format!("a {found} page"))
            }
            Self::Overflow { overflow, hwm } => (
                12,
                format!("a page that ends below the high-water mark {hwm}"),
                format!("an overflow of {overflow} pages"),
            ),
            Self::Count { count, room } => {
                (10, format!("at most {room} elements"), format!("a count of {count}"))
            }
            Self::Order { element: index } => (
                element(index),
                "a key above the previous key and within the bounds of the parent page".to_owned(),
                "one out of order".to_owned(),
            ),
            Self::Bounds { element: index, pos, ksize, vsize, room } => (
                element(index),
                format!("element {index} to fit in the remaining {room} bytes of the page"),
                format!("pos {pos}, ksize {ksize}, vsize {vsize}"),
            ),
            Self::NoElement { element: index, count } => {
                (10, format!("an element {index}"), format!("a page of {count} elements"))
            }
            Self::BucketValue { element: index, length } => (
                element(index),
                format!("element {index} to hold a bucket of at least 16 bytes, 32 if inline"),
                format!("{length} bytes"),
            ),
            Self::Cycle => {
                (0, "a page that is not its own ancestor".to_owned(), "a cycle".to_owned())
            }
            Self::Repeated => (
                0,
                "every page to be reachable once".to_owned(),
                "more pages than the file has".to_owned(),
            ),
            Self::Depth => (0, "a tree of at most 64 levels".to_owned(), "a deeper one".to_owned()),
        }
    }
}

/// An element of a leaf.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LeafElement<'p> {
    pub flags: u32,
    pub key: &'p [u8],
    pub value: &'p [u8],
}

impl LeafElement<'_> {
    /// Returns whether the value is a nested bucket.
    pub fn is_bucket(&self) -> bool {
        self.flags & 1 != 0
    }
}

/// An element of a branch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BranchElement<'p> {
    pub key: &'p [u8],
    pub child: Pgid,
}

/// A page with all its bytes, overflow pages included.
#[derive(Debug, Clone)]
pub struct Page<'i> {
    header: PageHeader,
    offset: u64,
    id: Pgid,
    bytes: Cow<'i, [u8]>,
}

fn u32_at(bytes: &[u8], at: usize) -> Option<u32> {
    bytes.get(at..)?.first_chunk::<4>().map(|four| u32::from_le_bytes(*four))
}

fn u64_at(bytes: &[u8], at: usize) -> Option<u64> {
    bytes.get(at..)?.first_chunk::<8>().map(|eight| u64::from_le_bytes(*eight))
}

/// Passes the key and value of the leaf element at file offset `offset` to `visit`.
pub(crate) fn with_leaf_element<T>(
    image: &dyn Image,
    offset: u64,
    visit: impl FnOnce(&[u8], &[u8]) -> T,
) -> Result<T, disk::Error> {
    let element = image.bytes(offset, PageHeader::SIZE)?;
    let [pos, ksize, vsize] = [4, 8, 12].map(|at| u32_at(&element, at).unwrap_or_default());
    let length = (ksize as usize).saturating_add(vsize as usize);
    let data = image.bytes(offset + u64::from(pos), length)?;
    let (key, value) = data.split_at(ksize as usize);
    Ok(visit(key, value))
}

/// Returns a subrange of `bytes`. It is borrowed if `bytes` is borrowed, and copied otherwise.
pub(super) fn part<'i>(bytes: &Cow<'i, [u8]>, start: usize, end: usize) -> Option<Cow<'i, [u8]>> {
    match bytes {
        Cow::Borrowed(bytes) => bytes.get(start..end).map(Cow::Borrowed),
        Cow::Owned(bytes) => bytes.get(start..end).map(|part| Cow::Owned(part.to_vec())),
    }
}

impl<'i> Page<'i> {
    /// Creates a page without validating it.
    pub fn raw(header: PageHeader, offset: u64, id: Pgid, bytes: Cow<'i, [u8]>) -> Self {
        Self { header, offset, id, bytes }
    }

    /// Creates a branch or leaf page, after checking its type and that its element table fits.
    pub fn tree(
        header: PageHeader,
        offset: u64,
        id: Pgid,
        bytes: Cow<'i, [u8]>,
    ) -> Result<Self, Fault> {
        match header.kind() {
            None => return Err(Fault::Flags { found: header.flags }),
            Some(Kind::Branch | Kind::Leaf) => {}
            Some(found) => return Err(Fault::Kind { expected: "branch or leaf", found }),
        }
        let room = (bytes.len().saturating_sub(PageHeader::SIZE) / PageHeader::SIZE) as u64;
        let room = room.min(0xfffe);
        if u64::from(header.count) > room {
            return Err(Fault::Count { count: header.count.into(), room });
        }
        Ok(Self { header, offset, id, bytes })
    }

    pub fn header(&self) -> &PageHeader {
        &self.header
    }

    /// Returns the ID that the page was read from, or 0 for an inline page.
    pub fn id(&self) -> Pgid {
        self.id
    }

    /// Returns the page's offset in the file.
    pub fn offset(&self) -> u64 {
        self.offset
    }

    /// Returns the page's bytes, including the header and any overflow pages.
    pub fn bytes(&self) -> &[u8] {
        &self.bytes
    }

    pub(super) fn into_bytes(self) -> Cow<'i, [u8]> {
        self.bytes
    }

    pub(super) fn cow(&self) -> &Cow<'i, [u8]> {
        &self.bytes
    }

    /// Returns whether the page is a leaf.
    pub fn is_leaf(&self) -> bool {
        self.header.flags == 0x02
    }

    /// Returns the element count from the header.
    pub fn count(&self) -> usize {
        self.header.count.into()
    }

    /// Returns the element at `index` of a leaf.
    #[inline]
    pub fn leaf(&self, index: usize) -> Result<LeafElement<'_>, Fault> {
        let (flags, start, middle, end) = self.leaf_range(index)?;
        let bytes: &[u8] = &self.bytes;
        match (bytes.get(start..middle), bytes.get(middle..end)) {
            (Some(key), Some(value)) => Ok(LeafElement { flags, key, value }),
            _ => Err(self.no_element(index)),
        }
    }

    /// Returns a leaf element's flags and three page offsets: key start, value start and value end.
    #[inline]
    pub fn leaf_range(&self, index: usize) -> Result<(u32, usize, usize, usize), Fault> {
        let bytes: &[u8] = &self.bytes;
        let at = PageHeader::SIZE.saturating_mul(index.saturating_add(1));
        if index >= self.count() {
            return Err(self.no_element(index));
        }
        let fields = bytes.get(at..).and_then(|rest| rest.first_chunk::<16>());
        let Some(fields) = fields else { return Err(self.no_element(index)) };
        let word = |at| u32_at(fields, at).unwrap_or_default();
        let (flags, pos, ksize, vsize) = (word(0), word(4), word(8), word(12));
        // These sums of u32 values cannot overflow a u64.
        let start = at as u64 + u64::from(pos);
        let middle = start + u64::from(ksize);
        let end = middle + u64::from(vsize);
        let table = PageHeader::SIZE * (self.count() + 1);
        if start < table as u64 || end > bytes.len() as u64 {
            return Err(Fault::Bounds {
                element: index,
                pos,
                ksize,
                vsize,
                room: bytes.len() - at,
            });
        }
        #[expect(clippy::cast_possible_truncation, reason = "at most bytes.len()")]
        Ok((flags, start as usize, middle as usize, end as usize))
    }

    /// Returns the element at `index` of a branch.
    #[inline]
    pub fn branch(&self, index: usize) -> Result<BranchElement<'_>, Fault> {
        let (start, end, child) = self.branch_range(index)?;
        match self.bytes.get(start..end) {
            Some(key) => Ok(BranchElement { key, child }),
            None => Err(self.no_element(index)),
        }
    }

    /// Returns a branch element's key start and key end as page offsets, and its child's page ID.
    #[inline]
    pub(super) fn branch_range(&self, index: usize) -> Result<(usize, usize, Pgid), Fault> {
        let bytes: &[u8] = &self.bytes;
        let at = PageHeader::SIZE.saturating_mul(index.saturating_add(1));
        if index >= self.count() {
            return Err(self.no_element(index));
        }
        let fields = bytes.get(at..).and_then(|rest| rest.first_chunk::<16>());
        let Some(fields) = fields else { return Err(self.no_element(index)) };
        let (pos, ksize) = (u32_at(fields, 0).unwrap_or(0), u32_at(fields, 4).unwrap_or(0));
        let child = Pgid(u64_at(fields, 8).unwrap_or(0));
        let start = at as u64 + u64::from(pos);
        let end = start + u64::from(ksize);
        let table = PageHeader::SIZE * (self.count() + 1);
        if start < table as u64 || end > bytes.len() as u64 {
            let room = bytes.len() - at;
            return Err(Fault::Bounds { element: index, pos, ksize, vsize: 0, room });
        }
        #[expect(clippy::cast_possible_truncation, reason = "at most bytes.len()")]
        Ok((start as usize, end as usize, child))
    }

    /// Returns the key of an element of a leaf or a branch.
    pub(crate) fn key(&self, index: usize) -> Option<&[u8]> {
        Some(if self.is_leaf() { self.leaf(index).ok()?.key } else { self.branch(index).ok()?.key })
    }

    /// Returns whether the elements are contiguous and in key order, as bbolt writes them.
    pub(crate) fn is_well_formed(&self) -> bool {
        let mut next = PageHeader::SIZE * (self.count() + 1);
        let mut previous = None;
        for index in 0..self.count() {
            let range = if self.is_leaf() {
                self.leaf_range(index)
            } else {
                self.branch_range(index).map(|(start, end, _)| (0, start, end, end))
            };
            let Ok((0 | 1, start, middle, end)) = range else { return false };
            let key = self.bytes.get(start..middle);
            if start != next || key <= previous {
                return false;
            }
            next = end;
            previous = key;
        }
        // An empty leaf has zeros after its header. Data there means that the count of 0 is wrong.
        let blank = || self.bytes.iter().skip(next).take(PageHeader::SIZE).all(|byte| *byte == 0);
        self.count() > 0 || self.is_leaf() && blank()
    }

    fn no_element(&self, element: usize) -> Fault {
        Fault::NoElement { element, count: self.count() }
    }

    /// Decodes the page as a meta without validating it. Returns `None` if the page is too short.
    pub fn meta(&self) -> Option<Meta> {
        Meta::decode(&mut Fields::new(self.bytes.get(PageHeader::SIZE..)?)).ok()
    }

    /// Returns the root page (0 if inline) and the sequence of the bucket in element `index`.
    pub fn bucket_header(&self, index: usize) -> Result<(Pgid, u64), Fault> {
        let value = self.leaf(index)?.value;
        let too_short = |_| Fault::BucketValue { element: index, length: value.len() };
        let mut fields = Fields::new(value);
        let root = fields.u64_le().map_err(too_short)?;
        Ok((Pgid(root), fields.u64_le().map_err(too_short)?))
    }

    /// Returns the number of IDs in a freelist page, and the page offset of the first ID.
    pub fn freelist(&self) -> Result<(u64, usize), Fault> {
        let (count, start) = if self.header.count == 0xffff {
            (u64_at(&self.bytes, PageHeader::SIZE).unwrap_or(u64::MAX), PageHeader::SIZE + 8)
        } else {
            (u64::from(self.header.count), PageHeader::SIZE)
        };
        let room = (self.bytes.len().saturating_sub(start) / 8) as u64;
        if count > room { Err(Fault::Count { count, room }) } else { Ok((count, start)) }
    }

    /// Returns the IDs in a freelist page. Fails if the page is too small for the stored count.
    pub fn free_ids(&self) -> Result<impl Iterator<Item = Pgid> + '_, Fault> {
        let (count, start) = self.freelist()?;
        let ids = self.bytes.get(start..).unwrap_or_default();
        let (ids, _) = ids.as_chunks::<8>();
        // `freelist` checked the count against the page's length, so it fits in a usize.
        let count = usize::try_from(count).unwrap_or(0);
        Ok(ids.iter().take(count).map(|id| Pgid(u64::from_le_bytes(*id))))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the start of a leaf page with two entries, in the layout of etcd 3.4.23.
    fn leaf() -> Vec<u8> {
        let mut page = vec![
            9, 0, 0, 0, 0, 0, 0, 0, 2, 0, 2, 0, 0, 0, 0, 0, // page 9, leaf, 2 elements
            0, 0, 0, 0, 32, 0, 0, 0, 1, 0, 0, 0, 2, 0, 0, 0, // pos 32: "a" = "bc"
            1, 0, 0, 0, 19, 0, 0, 0, 3, 0, 0, 0, 0, 0, 0, 0, // pos 19: "def" = "", a bucket
        ];
        page.extend(b"abcdef");
        page.resize(64, 0);
        page
    }

    fn decode(bytes: &[u8]) -> Result<Page<'_>, Fault> {
        let header = PageHeader::decode(&mut Fields::new(bytes)).unwrap();
        Page::tree(header, 0, Pgid(9), Cow::Borrowed(bytes))
    }

    #[test]
    fn leaf_decodes_as_documented() {
        let bytes = leaf();
        let page = decode(&bytes).unwrap();
        assert_eq!((page.header().id, page.header().kind()), (Pgid(9), Some(Kind::Leaf)));
        let first = page.leaf(0).unwrap();
        assert_eq!((first.key, first.value, first.is_bucket()), (&b"a"[..], &b"bc"[..], false));
        let second = page.leaf(1).unwrap();
        assert_eq!((second.key, second.value, second.is_bucket()), (&b"def"[..], &b""[..], true));
        assert_eq!(page.leaf(2), Err(Fault::NoElement { element: 2, count: 2 }));
        assert_eq!(page.leaf(usize::MAX), Err(Fault::NoElement { element: usize::MAX, count: 2 }));
    }

    #[test]
    fn corrupting_any_byte_does_not_panic() {
        let good = leaf();
        for at in 8..good.len() {
            for value in 0..=255 {
                let mut bytes = good.clone();
                bytes[at] = value;
                let Ok(page) = decode(&bytes) else { continue };
                for index in 0..page.count() {
                    let _ = page.leaf(index);
                    let _ = page.branch(index);
                }
            }
        }
    }

    #[test]
    fn a_key_inside_the_table_is_out_of_bounds() {
        let mut bytes = leaf();
        bytes[20] = 16;
        let page = decode(&bytes).unwrap();
        assert!(matches!(page.leaf(0), Err(Fault::Bounds { element: 0, pos: 16, .. })));
    }

    #[test]
    fn long_freelist_stores_its_count_before_the_ids() {
        let mut bytes = vec![0; 8 * 5];
        bytes[8] = 0x10;
        bytes[10..12].copy_from_slice(&[0xff, 0xff]);
        bytes[16] = 2;
        bytes[24] = 7;
        bytes[32] = 8;
        let header = PageHeader::decode(&mut Fields::new(&bytes)).unwrap();
        let page = Page::raw(header, 0, Pgid(2), Cow::Borrowed(&bytes));
        assert_eq!(page.free_ids().unwrap().collect::<Vec<_>>(), [Pgid(7), Pgid(8)]);
        bytes[16] = 3;
        let page = Page::raw(header, 0, Pgid(2), Cow::Borrowed(&bytes));
        assert_eq!(page.freelist(), Err(Fault::Count { count: 3, room: 2 }));
    }
}
