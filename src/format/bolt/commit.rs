//! Commits a transaction, and initializes a new file.
//!
//! ```text
//!  1  merge small nodes and split large ones, first in each bucket and then in the root tree
//!  2  free the pages of a stored freelist; no new freelist is stored
//!  3  grow the file if the high-water mark has passed its end, fsync
//!  4  write the new pages in ID order, fdatasync
//!  5  write meta page (txid mod 2), fdatasync
//! ```
//! bbolt uses the same order. The previous commit stays current until step 5 is durable, and no
//! step overwrites that commit's meta page or tree.
//!
//! After any failure, the database is poisoned: it rejects all further writes. A retry would be
//! unsafe, because a second fsync can succeed even though the data was lost. See "Invariants" in
//! docs/architecture.md.

use super::alloc::Run;
use super::db::{OpenBucket, State, WriteError, WriteTx};
use super::meta::{MAGIC, Meta, VERSION};
use super::node::{Arena, Dirty, DirtyPage, Spill, Spilled, Tree, bucket_value, free};
use super::page::{PageHeader, Pgid};
use super::reader::Error;
use crate::base::disk::{self, Handle};

pub(super) fn commit(tx: WriteTx<'_>) -> Result<Meta, WriteError> {
    // Set the flag first, so that an error or a panic leaves the database poisoned.
    tx.state.poisoned = true;
    let WriteTx { state, bytes, root, buckets } = tx;
    let (meta, dirty) = spill(state, bytes, root, buckets)?;
    write(state, &meta, dirty)?;
    state.meta = meta;
    state.poisoned = false;
    Ok(meta)
}

/// Performs steps 1 and 2 of the module documentation, which only change memory.
fn spill(
    state: &mut State,
    mut bytes: Arena<'_>,
    mut root: Tree,
    buckets: Vec<OpenBucket>,
) -> Result<(Meta, Dirty), WriteError> {
    let last = state.meta;
    let Some(txid) = last.txid.checked_add(1) else {
        return Err(corrupt_meta(&bytes, "a txid below the maximum", last.txid).into());
    };
    // Record allocations only if a reader is older than the last commit. See `Alloc::allocated_by`.
    let track = state.readers.txids().first().is_some_and(|&oldest| oldest < last.txid);
    let mut dirty = Dirty::default();
    let mut spill = Spill { alloc: &mut state.alloc, dirty: &mut dirty, txid, track };
    for mut bucket in buckets {
        if !bucket.tree.changed() {
            continue;
        }
        bucket.tree.rebalance(&mut bytes, &mut spill)?;
        let spilled = bucket.tree.spill(&mut bytes, &mut spill, true)?;
        let value = bytes.store_copy(&bucket_value(&spilled, bucket.sequence));
        let name = bytes.store_copy(&bucket.name);
        root.put(&mut bytes, name, value, 1)?;
    }
    let mut meta = Meta { txid, magic: MAGIC, version: VERSION, ..last };
    if root.changed() {
        root.rebalance(&mut bytes, &mut spill)?;
        if let Spilled::Page(id) = root.spill(&mut bytes, &mut spill, false)? {
            meta.root = id;
        }
    }
    if let Some(page) = super::db::valid_freelist(bytes.tx())? {
        let run = Run { start: page.id().0, pages: u64::from(page.header().overflow) + 1 };
        free(bytes.tx(), &mut spill, run)?;
    }
    meta.freelist = Meta::NO_FREELIST;
    meta.hwm = Pgid(state.alloc.high_water);
    meta.seal();
    Ok((meta, dirty))
}

fn corrupt_meta(bytes: &Arena<'_>, expected: &str, found: u64) -> Error {
    let reader = bytes.tx().reader();
    Error::Corrupt(disk::Corrupt {
        file: reader.image().path().to_owned(),
        offset: reader.offset(Pgid(found % 2)) + 64,
        expected: expected.to_owned(),
        found: format!("txid {found}"),
    })
}

/// Performs steps 3 to 5 of the module documentation.
fn write(state: &mut State, meta: &Meta, mut dirty: Dirty) -> Result<(), disk::Error> {
    let page_size = u64::from(meta.page_size);
    let needed = meta.hwm.0.saturating_mul(page_size);
    if needed > state.length {
        let length = if state.headroom == 0 {
            needed
        } else {
            needed.saturating_add(page_size).saturating_add(state.headroom)
        };
        state.handle.set_length(length)?;
        state.handle.sync_all()?;
        state.length = length;
    }
    dirty.pages.sort_unstable();
    let mut runs = dirty.pages.iter().copied().peekable();
    while let Some(DirtyPage { id, chunk, start, mut end }) = runs.next() {
        // Use one write for pages that are adjacent both in the file and in memory.
        while let Some(next) = runs.peek() {
            let follows = (next.id - id).checked_mul(page_size) == Some((end - start) as u64);
            if !follows || (next.chunk, next.start) != (chunk, end) {
                break;
            }
            end = next.end;
            runs.next();
        }
        let image = dirty.chunks.get(chunk).and_then(|chunk| chunk.get(start..end));
        let image = image.expect("a dirty page is inside its chunk");
        state.handle.write_at(image, id * page_size)?;
    }
    if !dirty.pages.is_empty() {
        state.handle.sync_data()?;
    }
    state.handle.write_at(&meta_page(meta, meta.txid % 2), meta.txid % 2 * page_size)?;
    state.handle.sync_data()
}

pub(super) fn meta_page(meta: &Meta, id: u64) -> Vec<u8> {
    let mut page = Vec::with_capacity(meta.page_size as usize);
    PageHeader { id: Pgid(id), flags: 0x04, count: 0, overflow: 0 }.encode(&mut page);
    meta.encode(&mut page);
    page.resize(meta.page_size as usize, 0);
    page
}

/// Writes the four pages of a new bbolt file: two meta pages, an empty freelist and an empty leaf.
pub(super) fn create(handle: &dyn Handle, page_size: u32) -> Result<(), WriteError> {
    let mut pages = Vec::new();
    for id in 0..2 {
        let mut meta = Meta {
            magic: MAGIC,
            version: VERSION,
            page_size,
            flags: 0,
            root: Pgid(3),
            sequence: 0,
            freelist: Pgid(2),
            hwm: Pgid(4),
            txid: id,
            checksum: 0,
        };
        meta.seal();
        pages.extend(meta_page(&meta, id));
    }
    for (id, flags) in [(2, 0x10), (3, 0x02)] {
        PageHeader { id: Pgid(id), flags, count: 0, overflow: 0 }.encode(&mut pages);
        pages.resize(page_size as usize * usize::try_from(id + 1).expect("3 or 4"), 0);
    }
    handle.write_at(&pages, 0)?;
    handle.sync_data()?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;
    use crate::base::disk::{InMemory, Open, Storage};

    #[test]
    fn new_file_has_the_same_checksums_as_in_bbolt() {
        let storage = InMemory::new();
        let handle = storage.open(Path::new("db"), Open::New(0o600)).unwrap();
        create(&*handle, 4096).unwrap();
        assert_eq!(handle.length().unwrap(), 4 * 4096);
        let mut checksum = [0; 8];
        handle.read_at(&mut checksum, 72).unwrap();
        assert_eq!(checksum, [0xee, 0xfd, 0x89, 0x46, 0x11, 0x6e, 0x51, 0x07]);
        handle.read_at(&mut checksum, 4096 + 72).unwrap();
        assert_eq!(checksum, [0x0f, 0x48, 0x79, 0x51, 0x1a, 0x35, 0x4c, 0x26]);
        let mut header = [0; 16];
        handle.read_at(&mut header, 2 * 4096).unwrap();
        assert_eq!(header, [2, 0, 0, 0, 0, 0, 0, 0, 0x10, 0, 0, 0, 0, 0, 0, 0]);
    }
}
