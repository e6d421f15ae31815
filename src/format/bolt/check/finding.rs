//! The findings of the structural check, and their messages.

use std::fmt;
use std::ops::Range;

use crate::format::bolt::meta::MetaFault;
use crate::format::bolt::page::{Fault, PageHeader, Pgid};

/// A problem in a database file, with its location.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Finding {
    /// The affected page, or `None` if the problem concerns the whole file. For an invalid
    /// reference, this is the page that holds the reference.
    pub page: Option<Pgid>,
    /// The index of the element in that page, or in the inline bucket's page if `inline` is set.
    pub element: Option<usize>,
    /// The offset from the start of the file.
    pub byte: Option<u64>,
    /// The pages from the root of the tree down to the affected page, inclusive.
    pub path: Vec<Pgid>,
    /// The names of the enclosing buckets, outermost first. It is empty in the root tree.
    pub bucket: Vec<Vec<u8>>,
    /// Whether the problem is in the inline page of the innermost bucket.
    pub inline: bool,
    /// The kind of problem.
    pub wrong: Problem,
}

/// The kinds of problem that the check reports. Keys are truncated to 64 bytes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Problem {
    /// The file is empty.
    Empty,
    /// Neither meta page is valid. `leaves` counts the leaf pages whose ID matches their position,
    /// given the guessed `page_size`.
    NoMeta { length: u64, page_size: u32, leaves: u64 },
    /// A meta page is invalid. `page` is its byte range in the file.
    Meta { fault: MetaFault, page: Range<u64> },
    /// A meta page is valid, except that its page header has the wrong ID or type.
    MetaHeader(PageHeader),
    /// Meta page 1 is at offset `at`, but the `claimed` page size puts it elsewhere.
    PageSize { claimed: u32, at: u64 },
    /// The two meta pages declare different page sizes.
    PageSizes { zero: u32, one: u32 },
    /// The file ends before the high-water mark. `in_use` lists the `missing` pages that the tree
    /// is known to use.
    Short { length: u64, needed: u64, missing: Range<Pgid>, in_use: Vec<Pgid> },
    /// The high-water mark is not above every page in use.
    HighWater { hwm: Pgid, highest: Pgid },
    /// A page or one of its elements is invalid.
    Page(Fault),
    /// A reference to a page at or above the high-water mark.
    Beyond { child: Pgid, hwm: Pgid },
    /// A reference to a page past the end of the file.
    Missing { child: Pgid, length: u64 },
    /// A reference to a meta page.
    ToMeta { child: Pgid },
    /// A reference to an ancestor page.
    Cycle { child: Pgid },
    /// A second reference to the same page.
    Twice { child: Pgid },
    /// One of this page's overflow pages also belongs to another page.
    Overlap { shared: Pgid },
    /// A key that sorts before the previous key.
    Order { key: Vec<u8>, before: Vec<u8> },
    /// A key that occurs twice in a row.
    Duplicate { key: Vec<u8> },
    /// A key below the lower bound that the parent branch sets for this page.
    BelowAncestor { key: Vec<u8>, bound: Vec<u8> },
    /// The page's first key is greater than the key that the parent branch stores for the page.
    ///
    /// bbolt's check accepts such a page, but bbolt always writes the same key in both places. A
    /// difference indicates a torn copy of a running database.
    NotAsReferred { key: Vec<u8>, referred: Vec<u8> },
    /// A key at or above the upper bound that an ancestor branch sets for this page.
    AboveAncestor { key: Vec<u8>, bound: Vec<u8> },
    /// A key that does not start where the previous element ends, which leaves a gap or an overlap.
    Layout { expected: u64, found: u64 },
    /// Element flags that bbolt never writes.
    ElementFlags { flags: u32 },
    /// A key that is empty or exceeds bbolt's limit.
    KeySize { ksize: usize },
    /// An empty branch, or an empty leaf below a branch.
    NoElements,
    /// The freelist page is invalid.
    Freelist(Fault),
    /// A page that stores the freelist is also part of the tree.
    FreelistInTree,
    /// A freelist entry outside `2..hwm`. `list` is the file offset of the freelist.
    FreeOutside { list: u64, free: Pgid, hwm: Pgid },
    /// A page that is listed as free twice.
    FreeTwice { free: Pgid },
    /// A page that is listed as free but is reachable.
    FreeInUse { free: Pgid },
    /// Free pages that are not listed in ascending order.
    FreeOrder { free: Pgid },
    /// Pages that are neither reachable nor listed as free.
    Unreachable { pages: Range<Pgid> },
}

impl Finding {
    pub(super) fn of_file(wrong: Problem) -> Self {
        let path = Vec::new();
        let bucket = Vec::new();
        Self { page: None, element: None, byte: None, path, bucket, inline: false, wrong }
    }

    /// Creates a finding about a page outside the tree.
    pub(super) fn new(page: Pgid, byte: u64, wrong: Problem) -> Self {
        Self { page: Some(page), byte: Some(byte), ..Self::of_file(wrong) }
    }

    /// Returns the missing page, if the finding is about a tree page past the end of the file.
    pub(super) fn reached_past_end(&self) -> Option<Pgid> {
        match self.wrong {
            Problem::Missing { child, .. } => Some(child),
            Problem::Page(Fault::PastEnd { .. }) => self.page,
            _ => None,
        }
    }
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.write_message(f, self.byte)
    }
}

/// Displays a finding without its byte offset, for callers that print the offset separately.
pub struct WithoutByte<'f>(pub &'f Finding);

impl fmt::Display for WithoutByte<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.write_message(f, None)
    }
}

impl Finding {
    /// Returns the file offset of the problem. For a truncated file, this is the file's length.
    pub fn place(&self) -> Option<u64> {
        self.byte.or(match self.wrong {
            Problem::Short { length, .. } => Some(length),
            _ => None,
        })
    }

    fn write_message(&self, f: &mut fmt::Formatter<'_>, byte: Option<u64>) -> fmt::Result {
        if let Some(page) = self.page {
            write!(f, "page {page}")?;
            if !self.bucket.is_empty() {
                let names: Vec<_> =
                    self.bucket.iter().map(|name| name.escape_ascii().to_string()).collect();
                let inline = if self.inline { ", inline" } else { "" };
                write!(f, " (bucket {}{inline}", names.join("/"))?;
                if self.path.len() > 1 {
                    let path: Vec<_> = self.path.iter().map(Pgid::to_string).collect();
                    write!(f, ", path {}", path.join(">"))?;
                }
                f.write_str(")")?;
            }
            f.write_str(": ")?;
        }
        if let Some(byte) = byte {
            write!(f, "byte {byte}: ")?;
        }
        if let Some(element) = self.element {
            write!(f, "element {element}: ")?;
        }
        write!(f, "{}", self.wrong)
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = |key: &[u8]| format!("\"{}\"", key.escape_ascii());
        match self {
            Self::Empty => {
                f.write_str("expected a bbolt database, found an empty file: no meta page")
            }
            Self::NoMeta { length, leaves: 0, .. } => write!(
                f,
                "both meta pages are invalid: the database cannot be opened; its {length} bytes \
                 contain no leaf page"
            ),
            Self::NoMeta { length, page_size, leaves } => write!(
                f,
                "both meta pages are invalid: the database cannot be opened; its {length} bytes \
                 still contain {leaves} leaf pages of {page_size} bytes"
            ),
            Self::Meta { fault, page } => {
                write!(f, "invalid meta page (bytes {} to {}): {fault}", page.start, page.end)
            }
            Self::MetaHeader(header) => write!(
                f,
                "the meta page has an invalid header: id {}, flags {:#04x}",
                header.id, header.flags
            ),
            Self::PageSize { claimed, at } => write!(
                f,
                "the meta page declares a page size of {claimed}, but meta page 1 is at byte {at}"
            ),
            Self::PageSizes { zero, one } => {
                write!(f, "expected page size {zero} as in meta page 0, found {one}")
            }
            Self::Short { length, needed, missing, in_use } => {
                let count = missing.end.0.saturating_sub(missing.start.0);
                write!(
                    f,
                    "the file ends before the high-water mark: expected {needed} bytes, found \
                     {length}: {count} pages missing, {} to {}",
                    missing.start,
                    missing.end.0.saturating_sub(1)
                )?;
                if in_use.is_empty() {
                    f.write_str(", all of them free")
                } else {
                    let shown: Vec<_> = in_use.iter().take(20).map(Pgid::to_string).collect();
                    let more = if in_use.len() > shown.len() { ", ..." } else { "" };
                    write!(
                        f,
                        ", at least {} of them in use: {}{more}",
                        in_use.len(),
                        shown.join(", ")
                    )
                }
            }
            Self::HighWater { hwm, highest } => write!(
                f,
                "expected a high-water mark above every page in use, found {hwm}, below page \
                 {highest}"
            ),
            Self::Page(fault) => {
                let (_, expected, found) = fault.describe();
                write!(f, "expected {expected}, found {found}")
            }
            Self::Beyond { child, hwm } => write!(
                f,
                "expected a reference to a page below the high-water mark {hwm}, found page {child}"
            ),
            Self::Missing { child, length } => {
                write!(f, "page {child} is needed, but the file ends at byte {length}")
            }
            Self::ToMeta { child } => {
                write!(f, "expected a reference to a page of the tree, found meta page {child}")
            }
            Self::Cycle { child } => write!(
                f,
                "the tree has a cycle: expected a child page, found ancestor page {child}"
            ),
            Self::Twice { child } => {
                write!(f, "page {child} is reachable twice")
            }
            Self::Overlap { shared } => {
                write!(f, "overflow page {shared} also belongs to another page")
            }
            Self::Order { key, before } => {
                write!(f, "wrong order: expected a key above {}, found {}", text(before), text(key))
            }
            Self::Duplicate { key } => write!(f, "duplicate key {}", text(key)),
            Self::BelowAncestor { key, bound } => write!(
                f,
                "wrong order: expected a key of at least {}, the lower bound from the parent page, \
                 found {}",
                text(bound),
                text(key)
            ),
            Self::NotAsReferred { key, referred } => write!(
                f,
                "expected the first key to be {}, as in the parent page, found {}: the keys \
                 between them are missing",
                text(referred),
                text(key)
            ),
            Self::AboveAncestor { key, bound } => write!(
                f,
                "wrong order: expected a key below {}, the upper bound from the parent page, found \
                 {}",
                text(bound),
                text(key)
            ),
            Self::Layout { expected, found } => write!(
                f,
                "expected the key at byte {expected}, directly after the previous data, found it \
                 at byte {found}"
            ),
            Self::ElementFlags { flags } => {
                write!(f, "expected flags 0, or 1 for a bucket, found {flags:#x}")
            }
            Self::KeySize { ksize } => {
                write!(f, "expected a key of 1 to 32768 bytes, found {ksize} bytes")
            }
            Self::NoElements => f.write_str("expected at least one element, found none"),
            Self::Freelist(fault) => {
                let (_, expected, found) = fault.describe();
                write!(f, "invalid freelist page: expected {expected}, found {found}")
            }
            Self::FreelistInTree => {
                f.write_str("the page that stores the freelist is also part of the tree")
            }
            Self::FreeOutside { list, free, hwm } => write!(
                f,
                "the freelist at byte {list}: expected a page from 2 to the high-water mark {hwm}, \
                 found page {free}"
            ),
            Self::FreeTwice { free } => write!(f, "the freelist has page {free} twice"),
            Self::FreeInUse { free } => {
                write!(f, "the freelist has page {free}, which is in use")
            }
            Self::FreeOrder { free } => {
                write!(f, "the freelist: expected ascending pages, found page {free} out of order")
            }
            Self::Unreachable { pages } => {
                let last = pages.end.0.saturating_sub(1);
                if pages.start.0 == last {
                    write!(f, "page {last} is neither reachable nor in the freelist")
                } else {
                    write!(
                        f,
                        "pages {} to {last} are neither reachable nor in the freelist",
                        pages.start
                    )
                }
            }
        }
    }
}
