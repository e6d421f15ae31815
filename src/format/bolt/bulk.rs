//! Builds a new database from sorted entries in one pass, with bounded memory.
//!
//! ```text
//!  page 0 1     2 3 4 ...                                            hwm
//!      +----+----+------+------+-- - --+--------+------+-- - --+------+
//!      | metas   | leaf | leaf |       | branch | leaf |       | root |
//!      +----+----+------+------+-- - --+--------+------+-- - --+------+
//!      written last    written as they fill up; a bucket's root is its last page
//! ```
//! Each level of the tree has one open page at a time. A leaf is written when the next entry would
//! make it more than 90% full. A full branch is held back until two elements have arrived for the
//! next branch, so that a level's last branch does not end up with a single element. A page takes
//! at least two elements before it counts as full, and uses overflow pages if they do not fit. A
//! bucket that fits in a quarter of a page is stored inline.
//!
//! The meta pages are written last, after an fsync. A crash therefore never leaves a partial file
//! that opens as a database.

use std::sync::Arc;

use super::commit::meta_page;
use super::cursor::Cursor;
use super::db::{MAX_KEY_BYTES, MAX_VALUE_BYTES, WriteError};
use super::meta::{MAGIC, Meta, VERSION};
use super::node::{Spilled, bucket_value};
use super::page::{PageHeader, Pgid};
use super::reader::Error;
use super::tx::Tx;
use crate::base::disk::{self, Corrupt, Handle};

const WRITE_BUFFER_BYTES: usize = 1 << 20;

/// How many value bytes a full scan reads before it drops mapped pages from resident memory.
pub(crate) const SCAN_RELEASE_BYTES: usize = 16 << 20;

/// A page that is still being filled. `data` holds the keys and values of its elements in order.
#[derive(Debug, Default)]
struct OpenPage {
    /// `(flags, key length, value length)` in a leaf, and `(child, key length, 0)` in a branch.
    elements: Vec<(u64, u32, u32)>,
    data: Vec<u8>,
}

impl OpenPage {
    fn size(&self) -> usize {
        PageHeader::SIZE * (self.elements.len() + 1) + self.data.len()
    }

    fn push(&mut self, flags_or_child: u64, key: &[u8], value: &[u8]) {
        let narrow = |length| u32::try_from(length).expect("lengths were checked");
        self.elements.push((flags_or_child, narrow(key.len()), narrow(value.len())));
        self.data.extend_from_slice(key);
        self.data.extend_from_slice(value);
    }

    /// Returns the total size of the keys and values of the first `count` elements.
    fn data_len(&self, count: usize) -> usize {
        let lengths = self.elements.iter().take(count);
        lengths.map(|&(_, key, value)| key as usize + value as usize).sum()
    }

    fn first_key(&self) -> &[u8] {
        let length = self.elements.first().map_or(0, |&(_, key, _)| key as usize);
        self.data.get(..length).unwrap_or_default()
    }

    /// Removes the first `count` elements, and appends them to `out` as a page.
    fn encode(&mut self, leaf: bool, id: Pgid, overflow: u32, count: usize, out: &mut Vec<u8>) {
        let header = PageHeader {
            id,
            flags: if leaf { 0x02 } else { 0x01 },
            count: u16::try_from(count).expect("a page fills up before its count overflows"),
            overflow,
        };
        header.encode(out);
        let mut data = PageHeader::SIZE * count;
        for (index, &(flags_or_child, key, value)) in self.elements.iter().take(count).enumerate() {
            let pos = u32::try_from(data - PageHeader::SIZE * index).expect("pages below 4 GiB");
            if leaf {
                let flags = u32::try_from(flags_or_child).expect("flags of an element");
                out.extend(flags.to_le_bytes());
                out.extend(pos.to_le_bytes());
                out.extend(key.to_le_bytes());
                out.extend(value.to_le_bytes());
            } else {
                out.extend(pos.to_le_bytes());
                out.extend(key.to_le_bytes());
                out.extend(flags_or_child.to_le_bytes());
            }
            data += key as usize + value as usize;
        }
        let length = self.data_len(count);
        out.extend(self.data.get(..length).unwrap_or_default());
        self.data.drain(..length);
        self.elements.drain(..count);
    }
}

/// A tree under construction, with one open page per level. Level 0 is the leaf.
#[derive(Debug, Default)]
struct Levels {
    open: Vec<OpenPage>,
    /// For each level, how many elements the open branch had when it became full, or 0 if not full.
    full: Vec<usize>,
    last_key: Vec<u8>,
    has_keys: bool,
}

/// Builds a database from buckets and keys that arrive in ascending order.
#[derive(Debug)]
pub struct BulkBuilder {
    handle: Arc<dyn Handle>,
    page_size: usize,
    next_page: u64,
    buffer: Vec<u8>,
    /// The file offset at which `buffer` will be written.
    buffer_offset: u64,
    buckets: Levels,
    bucket: Option<(Vec<u8>, u64, Levels)>,
}

impl BulkBuilder {
    /// Creates a builder that writes to the empty file `handle`. `page_size` is in bytes.
    pub fn new(handle: Arc<dyn Handle>, page_size: u32) -> Self {
        let page_size = page_size as usize;
        Self {
            handle,
            page_size,
            next_page: 2,
            buffer: Vec::with_capacity(WRITE_BUFFER_BYTES + page_size),
            buffer_offset: 2 * page_size as u64,
            buckets: Levels::default(),
            bucket: None,
        }
    }

    /// Begins the next bucket.
    ///
    /// # Errors
    /// Fails if the name is invalid or does not sort after the previous name, or if a write fails.
    pub fn bucket(&mut self, name: &[u8], sequence: u64) -> Result<(), WriteError> {
        self.close_bucket()?;
        validate_entry(&self.buckets, &self.handle, name, &[])?;
        self.bucket = Some((name.to_vec(), sequence, Levels::default()));
        Ok(())
    }

    /// Adds a key to the current bucket.
    ///
    /// # Errors
    /// Fails if the key is empty or does not sort after the previous key, if the key or value is
    /// too long, or if a write fails.
    pub fn put(&mut self, key: &[u8], value: &[u8]) -> Result<(), WriteError> {
        let (_, _, levels) = self.bucket.as_mut().expect("`bucket` must be called before `put`");
        validate_entry(levels, &self.handle, key, value)?;
        let mut levels = std::mem::take(levels);
        self.add(&mut levels, 0, key, value)?;
        if let Some((_, _, slot)) = &mut self.bucket {
            *slot = levels;
        }
        Ok(())
    }

    /// Copies all buckets and keys from another database.
    ///
    /// # Errors
    /// Fails if the source is corrupt or has nested buckets, which etcd never creates, or if a
    /// write fails.
    pub(crate) fn copy(&mut self, tx: Tx<'_>) -> Result<(), WriteError> {
        let image = tx.reader().image();
        let mut walked = 0;
        let mut buckets = tx.root().cursor();
        buckets.first()?;
        while let Some(entry) = buckets.entry()? {
            let Some(bucket) = buckets.bucket()? else {
                buckets.forward()?;
                continue;
            };
            let begun = self.bucket(entry.key, bucket.sequence());
            begun.map_err(|error| locate_in_source(tx, &buckets, error))?;
            let mut cursor = bucket.cursor();
            cursor.first()?;
            while let Some(entry) = cursor.entry()? {
                if entry.is_bucket() {
                    let file = tx.reader().image().path().to_owned();
                    let key = entry.key.to_vec();
                    let expected = "a plain key";
                    let found = "a nested bucket";
                    return Err(WriteError::Incompatible { file, key, expected, found });
                }
                let put = self.put(entry.key, entry.value);
                put.map_err(|error| locate_in_source(tx, &cursor, error))?;
                walked += entry.value.len();
                if walked >= SCAN_RELEASE_BYTES {
                    image.forget(0, image.len());
                    walked = 0;
                }
                cursor.forward()?;
            }
            buckets.forward()?;
        }
        image.forget(0, image.len());
        Ok(())
    }

    fn add(
        &mut self,
        levels: &mut Levels,
        flags: u64,
        key: &[u8],
        value: &[u8],
    ) -> Result<(), disk::Error> {
        if levels.open.is_empty() {
            levels.open.push(OpenPage::default());
            levels.full.push(0);
        }
        let size = PageHeader::SIZE + key.len() + value.len();
        let leaf = levels.open.first().expect("pushed above");
        if leaf.elements.len() >= 2 && leaf.size() + size > self.page_size / 10 * 9 {
            self.close(levels, 0, leaf.elements.len())?;
        }
        levels.open.first_mut().expect("pushed above").push(flags, key, value);
        levels.last_key.clear();
        levels.last_key.extend_from_slice(key);
        levels.has_keys = true;
        Ok(())
    }

    /// Writes the first `count` elements of a level as a page, and links it from the level above.
    fn close(
        &mut self,
        levels: &mut Levels,
        level: usize,
        count: usize,
    ) -> Result<(), disk::Error> {
        let key = levels.open.get(level).map(|open| open.first_key().to_vec()).unwrap_or_default();
        let page = self.emit(levels, level, count)?;
        if levels.open.len() == level + 1 {
            levels.open.push(OpenPage::default());
            levels.full.push(0);
        }
        let page_size = self.page_size;
        let (Some(above), Some(full)) =
            (levels.open.get_mut(level + 1), levels.full.get_mut(level + 1))
        else {
            unreachable!("pushed above")
        };
        let limit = page_size / 10 * 9;
        let fits = above.size() + PageHeader::SIZE + key.len() <= limit;
        if *full == 0 && !fits && above.elements.len() >= 2 {
            *full = above.elements.len();
        }
        above.push(page.0, &key, &[]);
        let count = above.elements.len();
        let full = *full;
        if full > 0 && count >= full + 2 {
            if let Some(full) = levels.full.get_mut(level + 1) {
                *full = 0;
            }
            self.close(levels, level + 1, full)?;
        }
        Ok(())
    }

    fn emit(
        &mut self,
        levels: &mut Levels,
        level: usize,
        count: usize,
    ) -> Result<Pgid, disk::Error> {
        let open = levels.open.get_mut(level).expect("the level has an open page");
        let size = PageHeader::SIZE * (count + 1) + open.data_len(count);
        let pages = size.div_ceil(self.page_size);
        let id = Pgid(self.next_page);
        self.next_page += pages as u64;
        let end = self.buffer.len() + pages * self.page_size;
        let overflow = u32::try_from(pages - 1).expect("fewer pages than 2^32");
        open.encode(level == 0, id, overflow, count, &mut self.buffer);
        self.buffer.resize(end, 0);
        if self.buffer.len() >= WRITE_BUFFER_BYTES {
            self.flush()?;
        }
        Ok(id)
    }

    fn flush(&mut self) -> Result<(), disk::Error> {
        self.handle.write_at(&self.buffer, self.buffer_offset)?;
        self.buffer_offset += self.buffer.len() as u64;
        self.buffer.clear();
        // Release the capacity that a very large value may have added.
        self.buffer.shrink_to(WRITE_BUFFER_BYTES + self.page_size);
        Ok(())
    }

    /// Writes the open page of every level, and returns the root page.
    fn root(&mut self, mut levels: Levels) -> Result<Pgid, disk::Error> {
        let mut level = 0;
        loop {
            let full = levels.full.get(level).copied().unwrap_or(0);
            if full > 2 {
                // Hold one element back, or the last branch would have only one element.
                self.close(&mut levels, level, full - 1)?;
            }
            let count = levels.open.get(level).map_or(0, |open| open.elements.len());
            if levels.open.len() == level + 1 {
                return self.emit(&mut levels, level, count);
            }
            self.close(&mut levels, level, count)?;
            level += 1;
        }
    }

    fn close_bucket(&mut self) -> Result<(), disk::Error> {
        let Some((name, sequence, mut levels)) = self.bucket.take() else { return Ok(()) };
        if levels.open.is_empty() {
            levels.open.push(OpenPage::default());
            levels.full.push(0);
        }
        let spilled = match levels.open.as_mut_slice() {
            [leaf] if leaf.size() <= self.page_size / 4 => {
                let count = leaf.elements.len();
                let mut image = Vec::new();
                leaf.encode(true, Pgid(0), 0, count, &mut image);
                Spilled::Inline(image)
            }
            _ => Spilled::Page(self.root(levels)?),
        };
        let mut buckets = std::mem::take(&mut self.buckets);
        self.add(&mut buckets, 1, &name, &bucket_value(&spilled, sequence))?;
        self.buckets = buckets;
        Ok(())
    }

    /// Writes the remaining pages and then both meta pages, with an fsync after each step. Returns
    /// the current meta.
    ///
    /// # Errors
    /// Fails if a write or fsync fails. The file must then be discarded.
    pub fn finish(mut self, txid: u64) -> Result<Meta, WriteError> {
        // The older meta page gets `txid - 1`, so `txid` must be at least 1.
        let txid = txid.max(1);
        self.close_bucket()?;
        let mut buckets = std::mem::take(&mut self.buckets);
        if buckets.open.is_empty() {
            buckets.open.push(OpenPage::default());
            buckets.full.push(0);
        }
        let root = self.root(buckets)?;
        self.flush()?;
        self.handle.sync_data()?;
        let mut meta = Meta {
            magic: MAGIC,
            version: VERSION,
            page_size: u32::try_from(self.page_size).expect("`new` took the page size as a u32"),
            flags: 0,
            root,
            sequence: 0,
            freelist: Meta::NO_FREELIST,
            hwm: Pgid(self.next_page),
            txid,
            checksum: 0,
        };
        meta.seal();
        let mut before = Meta { txid: txid - 1, ..meta };
        before.seal();
        let mut pages = [meta_page(&meta, meta.txid % 2), meta_page(&before, before.txid % 2)];
        if meta.txid % 2 == 1 {
            pages.reverse();
        }
        self.handle.write_at(&pages.concat(), 0)?;
        self.handle.sync_all()?;
        Ok(meta)
    }

    /// Like [`Self::finish`], for a file that will replace a member's database.
    ///
    /// Adds one unused page, because a file that ends at its last page can be mistaken for a
    /// snapshot without its SHA-256.
    pub(crate) fn finish_as_database(self, txid: u64) -> Result<Meta, WriteError> {
        let handle = Arc::clone(&self.handle);
        let meta = self.finish(txid)?;
        handle.set_length((meta.hwm.0 + 1) * u64::from(meta.page_size))?;
        handle.sync_all()?;
        Ok(meta)
    }
}

/// Converts an error about an invalid entry into a corruption error that points into the source
/// file. `error` itself names the output file, which is discarded after a failure.
fn locate_in_source(tx: Tx<'_>, cursor: &Cursor<'_>, error: WriteError) -> WriteError {
    let (expected, found) = match &error {
        WriteError::Key { length, .. } => {
            (format!("a key of 1 to {MAX_KEY_BYTES} bytes"), format!("one of {length} bytes"))
        }
        WriteError::Value { length, .. } => (
            format!("a value of at most {MAX_VALUE_BYTES} bytes"),
            format!("one of {length} bytes"),
        ),
        WriteError::Order { last, key, .. } => {
            (format!("a key above {last:02x?}"), format!("{key:02x?}"))
        }
        _ => return error,
    };
    let file = tx.reader().image().path().to_owned();
    let place = cursor.place();
    let page = cursor.entry().ok().flatten().map_or(Pgid(0), |entry| entry.page);
    let found = format!("{found} (page {page})");
    let offset = place.map_or(0, |(key, _)| key);
    Error::Corrupt(Corrupt { file, offset, expected, found }).into()
}

fn validate_entry(
    levels: &Levels,
    handle: &Arc<dyn Handle>,
    key: &[u8],
    value: &[u8],
) -> Result<(), WriteError> {
    let file = || handle.path().to_owned();
    if key.is_empty() || key.len() > MAX_KEY_BYTES {
        return Err(WriteError::Key { file: file(), length: key.len() });
    }
    if value.len() > MAX_VALUE_BYTES {
        return Err(WriteError::Value { file: file(), length: value.len() });
    }
    if levels.has_keys && key <= levels.last_key.as_slice() {
        let last = levels.last_key.clone();
        return Err(WriteError::Order { file: file(), last, key: key.to_vec() });
    }
    Ok(())
}
