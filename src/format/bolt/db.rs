//! A writable database: one write transaction at a time, and snapshots for concurrent readers.
//!
//! ```text
//!  Db ---- begin ----> WriteTx ---- commit ----> the next meta
//!   |                     (one at a time: it borrows the Db)
//!   +---- snapshot --> Snapshot, any number, each pinned to the commit that was then current
//! ```
//! A snapshot reads the mapped file while later transactions are written. Commits are
//! copy-on-write, and `alloc` does not reuse a snapshot's pages until the snapshot is dropped.
//!
//! A snapshot never reads past the end of the file, because it reads only pages below its commit's
//! high-water mark, and the file never shrinks. A file that outgrows its memory map gets a new map.
//! The old map is released when the last snapshot that uses it is dropped. See "Mapped files" in
//! docs/architecture.md.

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use super::alloc::{Alloc, Bitmap, Readers};
use super::bucket::{Bucket, Root};
use super::check::{UsedPages, reachable_if_sound};
use super::commit;
use super::meta::Meta;
use super::node::{Arena, Span, Tree};
use super::page::{Fault, PageHeader, Pgid};
use super::reader::{Error, Reader};
use super::tx::Tx;
use crate::base::disk::{
    self, Fields, Handle, Lock, Open, Storage, Window, parent_of, with_suffix,
};

/// The extra bytes added each time the file grows. etcd grows its database by the same amount.
pub(crate) const HEADROOM: u64 = 16 << 20;

/// The reason that a database could not be written.
#[derive(Debug, thiserror::Error)]
pub enum WriteError {
    #[error(transparent)]
    Read(#[from] Error),
    #[error(transparent)]
    Disk(#[from] disk::Error),
    #[error("{}: writes are disabled because an earlier write or fsync failed; check the \
         disk, then restart", file.display())]
    Poisoned { file: PathBuf },
    #[error("{}: a key must be 1 to {} bytes long, found {length} bytes", file.display(), MAX_KEY_BYTES)]
    Key { file: PathBuf, length: usize },
    #[error("{}: a value must be at most {} bytes long, found {length} bytes", file.display(), MAX_VALUE_BYTES)]
    Value { file: PathBuf, length: usize },
    /// A plain key was used as a bucket, or a bucket as a plain key.
    #[error("{}: key {key:02x?} is {found}, not {expected}", file.display())]
    Incompatible { file: PathBuf, key: Vec<u8>, expected: &'static str, found: &'static str },
    /// A key passed to [`BulkBuilder`](super::BulkBuilder) does not sort after the previous key.
    #[error("{}: keys out of order: {key:02x?} after {last:02x?}", file.display())]
    Order { file: PathBuf, last: Vec<u8>, key: Vec<u8> },
}

impl WriteError {
    /// Returns the underlying disk error, if there is one.
    pub fn disk(&self) -> Option<&disk::Error> {
        match self {
            Self::Disk(error) => Some(error),
            Self::Read(error) => error.disk(),
            _ => None,
        }
    }
}

// These limits are the same as bbolt's.
pub(super) const MAX_KEY_BYTES: usize = 32_768;
pub(super) const MAX_VALUE_BYTES: usize = (1 << 31) - 2;

/// Options for opening a database for writing.
#[derive(Debug, Clone, Copy)]
pub struct Options {
    /// If set, a missing database is created with these permission bits.
    pub create: Option<u32>,
    /// The page size of a new database, in bytes.
    pub page_size: u32,
    /// The extra bytes to add each time the file grows.
    pub headroom: u64,
    /// The minimum address space to map, in bytes. If the file outgrows the map, the new map is at
    /// least twice as large.
    pub reserve: u64,
}

impl Default for Options {
    fn default() -> Self {
        Self { create: None, page_size: 4096, headroom: HEADROOM, reserve: 1 << 30 }
    }
}

/// A database opened for writing. It holds an exclusive lock on the file until it is dropped.
pub struct Db {
    window: Arc<dyn Window>,
    state: State,
}

/// The part of a [`Db`] that a write transaction changes.
#[derive(Debug)]
pub(super) struct State {
    pub(super) handle: Arc<dyn Handle>,
    /// The meta of the last commit.
    pub(super) meta: Meta,
    pub(super) alloc: Alloc,
    pub(super) readers: Arc<Readers>,
    /// Set after a failed commit. The disk's contents are then unknown, so no write is allowed.
    pub(super) poisoned: bool,
    /// Whether the current meta page is known to be durable.
    meta_durable: bool,
    pub(super) length: u64,
    pub(super) headroom: u64,
}

impl Db {
    /// Opens and locks a database. Creates it if [`Options::create`] is set.
    ///
    /// # Errors
    /// Returns [`disk::Error::Locked`] without waiting if the file is locked. Fails if any
    /// reachable page is corrupt.
    pub fn open(storage: &dyn Storage, path: &Path, options: &Options) -> Result<Self, WriteError> {
        if let Some(mode) = options.create
            && !storage.exists(path)?
        {
            // Initialize the file under a temporary name, so that a crash leaves no partial
            // database. The name matches `db.tmp*`, so etcd removes a leftover file when it starts.
            let temporary = with_suffix(path, ".tmp.new");
            storage.remove_all(&temporary)?;
            let handle = storage.open(&temporary, Open::New(mode))?;
            commit::create(&*handle, options.page_size)?;
            if !handle.try_lock(Lock::Database)? {
                return Err(disk::Error::Locked { file: path.to_owned() }.into());
            }
            storage.rename(&temporary, path)?;
            storage.sync_dir(parent_of(path))?;
            let mut db = Self::of_handle(handle.named(path), options)?;
            db.state.meta_durable = true;
            return Ok(db);
        }
        let handle = storage.open(path, Open::Write)?;
        if !handle.try_lock(Lock::Database)? {
            return Err(disk::Error::Locked { file: path.to_owned() }.into());
        }
        // Sync the directory, in case the file's creator crashed before syncing it.
        storage.sync_dir(parent_of(path))?;
        if options.create.is_some() && handle.length()? == 0 {
            commit::create(&*handle, options.page_size)?;
        }
        Self::of_handle(handle, options)
    }

    /// Like [`Db::open`], but for a file that is already open and locked.
    pub(crate) fn of_handle(
        handle: Arc<dyn Handle>,
        options: &Options,
    ) -> Result<Self, WriteError> {
        Self::of_copy(handle, None, options)
    }

    /// Like [`Db::of_handle`], for a copy of a file. `checked` is what the original's check found.
    pub(crate) fn of_copy(
        handle: Arc<dyn Handle>,
        checked: Option<&UsedPages>,
        options: &Options,
    ) -> Result<Self, WriteError> {
        let length = handle.length()?;
        let window = handle.window(map_size(length, options.reserve))?;
        let (meta, alloc) = scan_free_pages(&*window, checked)?;
        let needed = meta.hwm.0 * u64::from(meta.page_size);
        if length < needed {
            handle.set_length(needed)?;
        }
        let state = State {
            handle,
            meta,
            alloc,
            readers: Arc::default(),
            poisoned: false,
            meta_durable: false,
            length: length.max(needed),
            headroom: options.headroom,
        };
        let mut db = Self { window, state };
        db.extend_map()?;
        Ok(db)
    }

    pub(crate) fn path(&self) -> &Path {
        self.state.handle.path()
    }

    /// Returns the meta of the last commit.
    pub fn meta(&self) -> &Meta {
        &self.state.meta
    }

    /// Returns the number of free pages, and the number of freed pages that readers may still see.
    pub fn free_pages(&self) -> (u64, u64) {
        self.state.alloc.counts()
    }

    /// Returns the allocated and used bytes, which etcd calls `dbSize` and `dbSizeInUse`.
    pub(crate) fn sizes(&self) -> (u64, u64) {
        let (free, pending) = self.state.alloc.counts();
        let used = self.state.meta.hwm.0.saturating_sub(free + pending);
        let page_size = u64::from(self.state.meta.page_size);
        (self.state.meta.hwm.0.saturating_mul(page_size), used.saturating_mul(page_size))
    }

    pub fn poisoned(&self) -> bool {
        self.state.poisoned
    }

    /// Returns a snapshot of the last commit. It can be sent to other threads.
    ///
    /// # Errors
    /// Fails if the file has outgrown its memory map and a larger map cannot be created.
    pub fn snapshot(&mut self) -> Result<CommitSnapshot, disk::Error> {
        self.extend_map()?;
        let readers = Arc::clone(&self.state.readers);
        let meta = self.state.meta;
        readers.enter(meta.txid);
        let window = Arc::clone(&self.window);
        Ok(CommitSnapshot { window, meta, readers, cached_bucket: OnceLock::new() })
    }

    /// Extends or replaces the memory map, so that it covers the whole file.
    fn extend_map(&mut self) -> Result<(), disk::Error> {
        let mapped = self.window.len();
        if self.state.length > mapped && self.window.extend()? < self.state.length {
            let reserve = map_size(self.state.length, mapped.saturating_mul(2));
            self.window = self.state.handle.window(reserve)?;
        }
        Ok(())
    }

    /// Rewrites the current meta page unchanged, and syncs it.
    ///
    /// The previous writer may have crashed before its fsync, or the fsync may have failed. The
    /// page cache then holds the new meta while the disk holds the old one, and the next commit
    /// could overwrite pages that the old meta refers to. Syncing without the rewrite is not
    /// enough, because a failed fsync can leave the page marked as clean.
    fn sync_current_meta(&mut self) -> Result<(), disk::Error> {
        let page_size = self.state.meta.page_size;
        for slot in 0..2 {
            let at = slot * u64::from(page_size);
            let page = self.window.bytes(at, page_size as usize)?.into_owned();
            let found =
                page.get(PageHeader::SIZE..).map(|body| Meta::decode(&mut Fields::new(body)));
            if matches!(found, Some(Ok(meta)) if meta == self.state.meta) {
                self.state.handle.write_at(&page, at)?;
            }
        }
        self.state.handle.sync_data()?;
        self.state.meta_durable = true;
        Ok(())
    }

    /// Begins a write transaction. Dropping it without a commit discards its changes.
    pub fn begin(&mut self) -> Result<WriteTx<'_>, WriteError> {
        if self.state.poisoned {
            return Err(WriteError::Poisoned { file: self.path().to_owned() });
        }
        if !self.state.meta_durable {
            self.sync_current_meta()?;
        }
        self.extend_map()?;
        self.state.alloc.release(&self.state.readers.txids());
        let tx = Tx::pinned(&*self.window, self.state.meta);
        let mut bytes = Arena::new(tx);
        let root = Tree::open(&mut bytes, Root::Page(self.state.meta.root), 0.5)?;
        Ok(WriteTx { state: &mut self.state, bytes, root, buckets: Vec::new() })
    }
}

/// Returns the address space to map: twice the file's length, and at least `minimum`.
fn map_size(length: u64, minimum: u64) -> u64 {
    length.saturating_mul(2).max(minimum).min(isize::MAX.unsigned_abs() as u64)
}

/// A subtree that has yet to be scanned, with the bounds on its keys.
struct Subtree {
    root: Pgid,
    from: Vec<u8>,
    until: Option<Vec<u8>>,
}

/// Returns the page that stores the freelist, unless that page is invalid.
pub(super) fn valid_freelist<'i>(tx: &super::Tx<'i>) -> Result<Option<super::Page<'i>>, Error> {
    match tx.freelist() {
        Err(error) if error.disk().is_none() => Ok(None),
        found => found,
    }
}

/// Scans every tree to find the free pages, unless `checked` describes the current commit. Returns
/// the current meta and an allocator.
///
/// The contents of a stored freelist are ignored, because a wrong entry would let a commit
/// overwrite live data. The pages that store the freelist count as used. The first commit frees
/// them and, like etcd, stores no new freelist. An invalid freelist page counts as absent.
///
/// Keys that are out of order are an error, because lookups would miss some of them. bbolt also
/// rejects them when it rebuilds its freelist.
fn scan_free_pages(
    image: &dyn disk::Image,
    checked: Option<&UsedPages>,
) -> Result<(Meta, Alloc), WriteError> {
    let reader = Reader::open(image)?;
    let tx = reader.tx();
    let meta = *tx.meta();
    if let Some(alloc) = checked.and_then(|pages| pages.allocator(&meta)) {
        return Ok((meta, alloc));
    }
    let needs = meta.hwm.0.saturating_mul(meta.page_size.into());
    let reached = reachable_if_sound(&tx)?;
    // As in bbolt, the file may lack free pages at its end. Its length still bounds the bitmap.
    if needs > image.len() && (reached.is_none() || meta.hwm.0 > image.len() / 8) {
        let (_, mut expected, found) = Fault::PastEnd { length: image.len(), needs }.describe();
        expected.push_str(&format!(", up to the high-water mark {}", meta.hwm));
        return Err(Error::Outside { file: image.path().to_owned(), expected, found }.into());
    }
    let mut used = Bitmap::new(meta.hwm.0);
    let mark = |used: &mut Bitmap, id: Pgid, overflow: u32| {
        let pages = id.0..=id.0.saturating_add(overflow.into());
        if pages.into_iter().all(|page| page >= 2 && used.set(page)) {
            return Ok(());
        }
        Err(reader.corrupt(reader.offset(id), id, &Fault::Repeated))
    };
    if let Some(page) = valid_freelist(&tx)? {
        mark(&mut used, page.id(), page.header().overflow)?;
    }
    if let Some(reached) = reached {
        let mut pages = (0..meta.hwm.0).map(Pgid).filter(|id| reached.contains(*id));
        pages.try_for_each(|id| mark(&mut used, id, 0))?;
        return Ok((meta, Alloc::rebuild(meta.hwm.0, &used)));
    }
    // The check is stricter than bbolt. This slower walk rejects only what would break a commit or
    // a lookup.
    let mut todo = vec![Subtree { root: meta.root, from: Vec::new(), until: None }];
    while let Some(Subtree { root: id, from, until }) = todo.pop() {
        let page = tx.tree_page(id)?;
        mark(&mut used, id, page.header().overflow)?;
        let mut before = &from[..];
        for index in 0..page.count() {
            let fault = |fault| tx.fault(&page, &fault);
            let key = if page.is_leaf() {
                let element = page.leaf(index).map_err(fault)?;
                if element.is_bucket() {
                    let bucket = super::Bucket::of_element(tx, &page, index)?;
                    if let Root::Page(root) = bucket.root() {
                        todo.push(Subtree { root: *root, from: Vec::new(), until: None });
                    }
                }
                element.key
            } else {
                let element = page.branch(index).map_err(fault)?;
                let until = if index + 1 < page.count() {
                    Some(page.branch(index + 1).map_err(fault)?.key.to_vec())
                } else {
                    until.clone()
                };
                todo.push(Subtree { root: element.child, from: element.key.to_vec(), until });
                element.key
            };
            let in_order = if index == 0 { before <= key } else { before < key };
            if !in_order || until.as_ref().is_some_and(|until| key >= &until[..]) {
                return Err(fault(Fault::Order { element: index }).into());
            }
            before = key;
        }
    }
    Ok((meta, Alloc::rebuild(meta.hwm.0, &used)))
}

/// A read-only view of one commit. Its pages are not reused until it is dropped.
pub struct CommitSnapshot {
    window: Arc<dyn Window>,
    meta: Meta,
    readers: Arc<Readers>,
    /// Caches the name, root page and sequence of the first non-inline bucket that was looked up.
    cached_bucket: OnceLock<(Box<[u8]>, Pgid, u64)>,
}

impl CommitSnapshot {
    /// Returns a read transaction on this snapshot.
    pub fn tx(&self) -> Tx<'_> {
        Tx::pinned(&*self.window, self.meta)
    }

    /// Returns the top-level bucket called `name`. The first non-inline bucket found is cached.
    ///
    /// # Errors
    /// Fails if the root tree cannot be read.
    pub fn bucket(&self, name: &[u8]) -> Result<Option<Bucket<'_>>, Error> {
        if let Some((first, root, sequence)) = self.cached_bucket.get()
            && **first == *name
        {
            return Ok(Some(Bucket::new(self.tx(), Root::Page(*root), *sequence)));
        }
        let found = self.tx().bucket(name)?;
        if let Some(bucket) = &found
            && let Root::Page(root) = bucket.root()
        {
            let _already_cached = self.cached_bucket.set((name.into(), *root, bucket.sequence()));
        }
        Ok(found)
    }

    pub(crate) fn meta(&self) -> &Meta {
        &self.meta
    }

    /// Returns the number of open snapshots of the database, including this one.
    pub(crate) fn open(&self) -> usize {
        self.readers.count()
    }

    /// Returns the two meta pages that start a file copy of this snapshot. Read the remaining
    /// pages, from page 2 on, from [`CommitSnapshot::image`].
    pub(crate) fn meta_pages(&self) -> [Vec<u8>; 2] {
        [0, 1].map(|id| {
            let mut meta = self.meta;
            // As in a copy made by bbolt, page 1 has the same tree as page 0, but a lower txid.
            meta.txid = self.meta.txid.saturating_sub(id);
            meta.seal();
            super::commit::meta_page(&meta, id)
        })
    }

    /// Releases the mapped pages from this process's resident memory. Call this after a full scan.
    pub(crate) fn forget(&self) {
        self.window.forget(0, self.window.len());
    }

    /// Returns the underlying file. It has every page below `meta().hwm`, but its meta pages may
    /// belong to later commits.
    pub(crate) fn image(&self) -> &dyn disk::Image {
        &*self.window
    }
}

impl fmt::Debug for Db {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Db").field("state", &self.state).finish_non_exhaustive()
    }
}

impl fmt::Debug for CommitSnapshot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let file = self.window.path();
        f.debug_struct("CommitSnapshot").field("file", &file).field("meta", &self.meta).finish()
    }
}

impl Drop for CommitSnapshot {
    fn drop(&mut self) {
        self.readers.leave(self.meta.txid);
    }
}

/// Identifies a bucket within one [`WriteTx`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BucketId(usize);

#[derive(Debug)]
pub(super) struct OpenBucket {
    pub(super) name: Vec<u8>,
    pub(super) sequence: u64,
    pub(super) tree: Tree,
}

/// A write transaction.
#[derive(Debug)]
pub struct WriteTx<'d> {
    pub(super) state: &'d mut State,
    pub(super) bytes: Arena<'d>,
    pub(super) root: Tree,
    pub(super) buckets: Vec<OpenBucket>,
}

/// The default fraction of a page that is filled when a node is split.
const DEFAULT_FILL: f64 = 0.5;

impl<'a> WriteTx<'a> {
    /// Returns the txid that this transaction will commit as.
    pub fn txid(&self) -> u64 {
        self.state.meta.txid.wrapping_add(1)
    }

    fn file(&self) -> PathBuf {
        self.state.handle.path().to_owned()
    }

    /// Opens the top-level bucket called `name`.
    pub(crate) fn bucket(&mut self, name: &[u8]) -> Result<Option<BucketId>, WriteError> {
        if let Some(at) = self.buckets.iter().position(|bucket| bucket.name == name) {
            return Ok(Some(BucketId(at)));
        }
        let Some((flags, _)) = self.root.get(&mut self.bytes, name)? else { return Ok(None) };
        if flags & 1 == 0 {
            return Err(self.incompatible(name, "a bucket", "a plain key"));
        }
        let Some(bucket) = self.bytes.tx().bucket(name)? else { return Ok(None) };
        let sequence = bucket.sequence();
        let tree = Tree::open(&mut self.bytes, bucket.root().clone(), DEFAULT_FILL)?;
        self.buckets.push(OpenBucket { name: name.to_vec(), sequence, tree });
        Ok(Some(BucketId(self.buckets.len() - 1)))
    }

    /// Opens the top-level bucket called `name`, and creates it if it does not exist.
    pub fn bucket_or_create(&mut self, name: &[u8]) -> Result<BucketId, WriteError> {
        if let Some(id) = self.bucket(name)? {
            return Ok(id);
        }
        self.check_lengths(name, &[])?;
        self.buckets.push(OpenBucket {
            name: name.to_vec(),
            sequence: 0,
            tree: Tree::empty(DEFAULT_FILL),
        });
        Ok(BucketId(self.buckets.len() - 1))
    }

    /// Sets how full a bucket's pages are after a split, from 0.1 to 1. The default is 0.5.
    pub fn set_fill(&mut self, bucket: BucketId, fill: f64) {
        if let Some(opened) = self.buckets.get_mut(bucket.0) {
            opened.tree.set_fill(fill);
        }
    }

    fn check_lengths(&self, key: &[u8], value: &[u8]) -> Result<(), WriteError> {
        if key.is_empty() || key.len() > MAX_KEY_BYTES {
            return Err(WriteError::Key { file: self.file(), length: key.len() });
        }
        if value.len() > MAX_VALUE_BYTES {
            return Err(WriteError::Value { file: self.file(), length: value.len() });
        }
        Ok(())
    }

    fn incompatible(&self, key: &[u8], expected: &'static str, found: &'static str) -> WriteError {
        WriteError::Incompatible { file: self.file(), key: key.to_vec(), expected, found }
    }

    /// Sets a key.
    pub fn put(&mut self, bucket: BucketId, key: &[u8], value: &[u8]) -> Result<(), WriteError> {
        self.check_lengths(key, value)?;
        let value = self.bytes.store_copy(value);
        self.put_span(bucket, key, value)
    }

    /// Sets a key, and borrows the value instead of copying it.
    pub(crate) fn put_lent(
        &mut self,
        bucket: BucketId,
        key: &[u8],
        value: &'a [u8],
    ) -> Result<(), WriteError> {
        self.check_lengths(key, value)?;
        let value = self.bytes.store_borrowed(value);
        self.put_span(bucket, key, value)
    }

    fn put_span(&mut self, bucket: BucketId, key: &[u8], value: Span) -> Result<(), WriteError> {
        let key = self.bytes.store_copy(key);
        let opened = self.buckets.get_mut(bucket.0).expect("an id of this transaction");
        if opened.tree.put(&mut self.bytes, key, value, 0)? {
            return Ok(());
        }
        let key = self.bytes.get(key).to_vec();
        Err(self.incompatible(&key, "a plain key", "a bucket"))
    }

    /// Removes a key, and returns whether it existed.
    pub fn delete(&mut self, bucket: BucketId, key: &[u8]) -> Result<bool, WriteError> {
        let opened = self.buckets.get_mut(bucket.0).expect("an id of this transaction");
        if let Some((flags, _)) = opened.tree.get(&mut self.bytes, key)?
            && flags & 1 != 0
        {
            return Err(self.incompatible(key, "a plain key", "a bucket"));
        }
        Ok(opened.tree.delete(&mut self.bytes, key)?)
    }

    /// Returns the value of a key, including this transaction's changes.
    pub fn get(&mut self, bucket: BucketId, key: &[u8]) -> Result<Option<Vec<u8>>, WriteError> {
        let opened = self.buckets.get_mut(bucket.0).expect("an id of this transaction");
        let found = opened.tree.get(&mut self.bytes, key)?;
        Ok(found.map(|(_, value)| self.bytes.get(value).to_vec()))
    }

    /// Returns every key of a bucket in order. This loads the whole bucket into memory.
    pub fn keys(&mut self, bucket: BucketId) -> Result<Vec<Vec<u8>>, WriteError> {
        let opened = self.buckets.get_mut(bucket.0).expect("an id of this transaction");
        let found = opened.tree.keys(&mut self.bytes)?;
        Ok(found.into_iter().map(|key| self.bytes.get(key).to_vec()).collect())
    }

    /// Writes and syncs the data pages, and then the meta page.
    ///
    /// After an error, the [`Db`] rejects all further writes.
    pub fn commit(self) -> Result<Meta, WriteError> {
        commit::commit(self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::disk::{InMemory, MemoryImage};
    use crate::format::bolt::Metas;

    #[test]
    fn copy_is_recognized_after_odd_and_even_commits() {
        let options = Options { create: Some(0o600), reserve: 1 << 16, ..Options::default() };
        let mut db = Db::open(&InMemory::new(), Path::new("db"), &options).unwrap();
        for name in [b"a", b"b"] {
            let mut tx = db.begin().unwrap();
            tx.bucket_or_create(name).unwrap();
            tx.commit().unwrap();
            let content = db.snapshot().unwrap().meta_pages().concat();
            let metas = Metas::read(&MemoryImage { name: "copy".into(), content }).unwrap();
            let length = db.meta().hwm.0 * u64::from(db.meta().page_size);
            assert_eq!(metas.copied_pages(), Some(length));
        }
    }
}
