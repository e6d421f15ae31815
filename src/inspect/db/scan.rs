//! Scans all leaf pages for rows, including unreachable and freed pages.

use super::page::{PageError, read_page};
use crate::format::bolt::{Bucket, Error, Kind, Page, Pgid, Reader, Root, Tx};
use crate::format::mvcc::{BadRowKey, RowKey};
use crate::format::schema::Bucket as EtcdBucket;

/// An item that [`scan_keys`] finds.
#[derive(Debug)]
pub enum Scanned<'p> {
    /// An element whose key is a revision, as in the `key` bucket.
    Row { place: ScanPlace, row: RowKey, key: &'p [u8], value: &'p [u8] },
    /// A key that is neither a revision nor a bucket name.
    NotRevision { place: ScanPlace, key: &'p [u8], error: BadRowKey },
    /// An element that extends outside its page.
    NoElement { page: Pgid, index: usize, error: Error },
    /// A page that cannot be read.
    NoPage { page: Pgid, error: PageError },
}

/// The location of an element in the file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ScanPlace {
    /// The leaf page that contains the element or its inline bucket.
    pub page: Pgid,
    /// The index of the element in that leaf or inline bucket.
    pub index: usize,
    /// The number of elements in that leaf or inline bucket, according to its header.
    pub count: usize,
    /// The file offset of the key.
    pub byte: u64,
    /// The file offset of the value.
    pub value: u64,
    /// Whether the element's bucket is stored inside a leaf of its parent.
    pub inline: bool,
}

/// Searches every leaf page for revisions, whether or not the page is reachable.
///
/// Like `etcd-dump-db scan-keys`, the scan skips the rest of a page when it finds a key that names
/// an etcd bucket. If `inline` is true, it also scans a `key` bucket that is stored inline.
pub fn scan_keys<E: From<Error>>(
    tx: &Tx<'_>,
    inline: bool,
    mut visit: impl FnMut(Scanned<'_>) -> Result<(), E>,
) -> Result<(), E> {
    let reader = tx.reader();
    let hwm = tx.meta().hwm;
    // Read one page past the end of a truncated file, so that the truncation is reported.
    let end = hwm.0.min(reader.file_pages().saturating_add(1));
    let mut id = 2;
    while id < end {
        let page = match read_page(reader, Pgid(id)) {
            Ok(page) => page,
            Err(error) => {
                visit(Scanned::NoPage { page: Pgid(id), error })?;
                id += 1;
                continue;
            }
        };
        if page.header().kind() != Some(Kind::Leaf) {
            id += 1;
            continue;
        }
        scan_leaf(reader, &page, Pgid(id), &mut visit)?;
        if inline && let Some(bucket) = inline_keys(tx, &page) {
            scan_leaf(reader, &bucket, Pgid(id), &mut visit)?;
        }
        id += u64::from(page.header().overflow) + 1;
    }
    Ok(())
}

/// Returns the page of the `key` bucket, if this leaf holds it inline.
fn inline_keys<'i>(tx: &Tx<'i>, page: &Page<'i>) -> Option<Page<'i>> {
    let named = |index: &usize| {
        page.leaf(*index).is_ok_and(|element| {
            element.is_bucket() && element.key == EtcdBucket::Key.name().as_bytes()
        })
    };
    let index = (0..page.count()).find(named)?;
    match Bucket::of_element(*tx, page, index).ok()?.root() {
        Root::Inline(page) => Some(page.clone()),
        Root::Page(_) => None,
    }
}

/// Scans `page`, which is either the leaf `id` or an inline bucket stored in that leaf.
fn scan_leaf<E: From<Error>>(
    reader: &Reader<'_>,
    page: &Page<'_>,
    id: Pgid,
    visit: &mut impl FnMut(Scanned<'_>) -> Result<(), E>,
) -> Result<(), E> {
    for index in 0..page.count() {
        let element = match (page.leaf(index), page.leaf_range(index)) {
            (Ok(element), Ok((_, start, middle, _))) => (element, start, middle),
            (Err(fault), _) | (_, Err(fault)) => {
                let error = reader.corrupt(page.offset(), id, &fault);
                visit(Scanned::NoElement { page: id, index, error })?;
                // A corrupt count can exceed the number of elements that fit in the page.
                if index * 16 > page.bytes().len() {
                    break;
                }
                continue;
            }
        };
        let (element, start, middle) = element;
        let place = ScanPlace {
            page: id,
            index,
            count: page.count(),
            byte: page.offset() + start as u64,
            value: page.offset() + middle as u64,
            inline: page.id() != id,
        };
        let (key, value) = (element.key, element.value);
        match RowKey::decode(key) {
            Ok(row) => visit(Scanned::Row { place, row, key, value })?,
            Err(_) if EtcdBucket::named(key).is_some() => break,
            Err(error) => visit(Scanned::NotRevision { place, key, error })?,
        }
    }
    Ok(())
}
