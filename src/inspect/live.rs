//! Reads one commit of a database while a server keeps writing to it.
//!
//! bbolt never modifies a page in place. However, transaction `t + 1` frees pages of transaction
//! `t`, and `t + 2` can reuse them. A reader without a lock can therefore trust the pages of `t`
//! only until `t + 1` commits. A busy server commits at least every 100 ms.
//!
//! Almost all of a database is the `key` bucket. The server only appends to that bucket, so a
//! write replaces just the pages on the tree's right edge:
//!
//! ```text
//!                  [root]
//!               /     |    \
//!        subtree  subtree  [branch]
//!                          /     \
//!                       leaf    [leaf]
//! ```
//!
//! The pages in brackets are *volatile*, as are the meta pages, the freelist and all other buckets.
//! The reader copies the volatile pages to memory between two commits. The remaining subtrees are
//! *sealed*: they stay in place until a compaction.
//!
//! The copied pages, laid over the file, are an exact image of one commit. A compaction records its
//! revision before it deletes a row, so the reader can check afterwards that no compaction ran
//! during the read. A defragmentation writes a new file, so it does not change the file being read.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Read, Seek};
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::time::{Duration, Instant};

use super::keyspace::history::read_meta;
use super::{OpenError, Opening};
use crate::base::disk::{self, Image, Lockable};
use crate::format::bolt::{Metas, Page, Pgid, Reader, Root, Tx};
use crate::format::schema::Bucket;

/// The maximum number of attempts to read the whole database.
pub(super) const MAX_ATTEMPTS: u32 = 5;
/// The maximum number of attempts in `between_commits`. An attempt fails if a commit overlaps it.
const MAX_SHORT_ATTEMPTS: u32 = 1000;
const MAX_VOLATILE_BYTES: usize = 256 << 20;
const MAX_TREE_DEPTH: usize = 64;
const COMPACTION_TIMEOUT: Duration = Duration::from_secs(120);
/// The delay between checks for the end of a compaction. etcd's commit interval is not a multiple
/// of this delay, so the checks do not keep coinciding with commits.
const RETRY_DELAY: Duration = Duration::from_millis(30);

/// Calls `read` on the latest commit. Retries if the server may have overwritten that commit's
/// pages during the call.
pub(super) fn read_consistently<T, E: From<OpenError>>(
    path: &Path,
    opening: &Opening,
    mut read: impl FnMut(&PinnedCommit) -> Result<T, E>,
) -> Result<T, E> {
    let deadline = Instant::now() + COMPACTION_TIMEOUT;
    for attempt in 0..MAX_ATTEMPTS {
        if attempt > 0 {
            wait_for_compaction(path, deadline)?;
        }
        let commit = PinnedCommit::open(path, opening)?;
        let result = read(&commit);
        if commit.is_intact()? {
            return result;
        }
    }
    Err(OpenError::Busy { file: path.to_owned() }.into())
}

fn wait_for_compaction(path: &Path, deadline: Instant) -> Result<(), OpenError> {
    loop {
        std::thread::sleep(RETRY_DELAY);
        let file = disk::open_read_only(path)?;
        let (_, compaction) = between_commits(path, &file, Compaction::read)?;
        let is_compacting = compaction.is_some_and(Compaction::is_running);
        if !is_compacting || Instant::now() >= deadline {
            return Ok(());
        }
    }
}

/// Repeats `read`, which must be quick, until no commit overlaps it. Returns the meta pages and the
/// result of `read`. If the database is too damaged to open, the result is `None` and `read` is not
/// called.
fn between_commits<T>(
    path: &Path,
    file: &File,
    read: impl Fn(&Tx<'_>) -> Option<T>,
) -> Result<(Metas, Option<T>), OpenError> {
    for _ in 0..MAX_SHORT_ATTEMPTS {
        let before = Metas::read(&*disk::image(path, file, true)?)?;
        // Take the file length after reading the meta pages, so the image covers the whole commit.
        let image = disk::image(path, file, true)?;
        let result = Reader::open(&*image).ok().and_then(|reader| read(&reader.tx()));
        if Metas::read(&*image)? == before {
            return Ok((before, result));
        }
    }
    Err(OpenError::Busy { file: path.to_owned() })
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Compaction {
    scheduled: Option<i64>,
    finished: Option<i64>,
}

impl Compaction {
    /// Returns `None` if the `meta` bucket is missing or unreadable.
    fn read(tx: &Tx<'_>) -> Option<Self> {
        tx.bucket(Bucket::Meta.name().as_bytes()).ok()??;
        let (meta, _) = read_meta(tx).ok()?;
        Some(Self {
            scheduled: meta.scheduled_compact.map(|row| row.revision.main),
            finished: meta.finished_compact.map(|row| row.revision.main),
        })
    }

    fn is_running(self) -> bool {
        self.scheduled > self.finished
    }
}

/// The pages of a commit that later writes can replace.
struct VolatilePages {
    compaction: Compaction,
    by_offset: BTreeMap<u64, Vec<u8>>,
    size: usize,
    /// The first key and the root page of each sealed subtree.
    sealed: Vec<(Vec<u8>, Pgid)>,
}

impl VolatilePages {
    /// Returns `None` during a compaction, and for a database that is damaged or not etcd's.
    fn capture(tx: &Tx<'_>) -> Option<Self> {
        let compaction = Compaction::read(tx).filter(|compaction| !compaction.is_running())?;
        let metas = tx.reader().image().bytes(0, 2 * tx.reader().page_size() as usize).ok()?;
        let by_offset = BTreeMap::from([(0, metas.into_owned())]);
        let mut pages = Self { compaction, by_offset, size: 0, sealed: Vec::new() };
        if let Some(freelist) = tx.freelist().ok()? {
            pages.keep(&freelist)?;
        }
        let mut right_edge = key_root(tx);
        let mut pending = vec![tx.meta().root];
        while let Some(id) = pending.pop() {
            let page = tx.tree_page(id).ok()?;
            pages.keep(&page)?;
            for index in 0..page.count() {
                if page.is_leaf() {
                    if page.leaf(index).ok()?.is_bucket() {
                        let (root, _) = page.bucket_header(index).ok()?;
                        // An inline bucket has no page of its own.
                        if root != Pgid(0) {
                            pending.push(root);
                        }
                    }
                    continue;
                }
                let element = page.branch(index).ok()?;
                if right_edge == Some(id) {
                    if index + 1 < page.count() {
                        pages.sealed.push((element.key.to_vec(), element.child));
                        continue;
                    }
                    right_edge = Some(element.child);
                }
                pending.push(element.child);
            }
        }
        Some(pages)
    }

    /// Copies a page. Returns `None` if the size limit is exceeded or the page was already copied.
    /// The second check stops a cycle in a damaged tree.
    fn keep(&mut self, page: &Page<'_>) -> Option<()> {
        self.size += page.bytes().len();
        let is_new = self.by_offset.insert(page.offset(), page.bytes().to_vec()).is_none();
        (is_new && self.size <= MAX_VOLATILE_BYTES).then_some(())
    }
}

fn key_root(tx: &Tx<'_>) -> Option<Pgid> {
    match tx.bucket(Bucket::Key.name().as_bytes()).ok()??.root() {
        Root::Page(id) => Some(*id),
        Root::Inline(_) => None,
    }
}

/// Returns whether the search for `key` in the `key` bucket passes through the page `target`.
fn reaches(tx: &Tx<'_>, key: &[u8], target: Pgid) -> bool {
    let child = |id: &Pgid| {
        let page = tx.tree_page(*id).ok().filter(|page| !page.is_leaf())?;
        let mut elements = (0..page.count()).rev().filter_map(|index| page.branch(index).ok());
        elements.find(|element| element.key <= key).map(|element| element.child)
    };
    std::iter::successors(key_root(tx), child).take(MAX_TREE_DEPTH).any(|id| id == target)
}

/// The image of one commit. Data read from it is valid only if `is_intact` returns true afterwards.
pub(super) struct PinnedCommit {
    file: Lockable,
    image: Box<dyn Image>,
    metas: Metas,
    /// The copied pages. Without them, the image is valid only until the next commit.
    volatile: Option<VolatilePages>,
}

impl PinnedCommit {
    fn open(path: &Path, opening: &Opening) -> Result<Self, OpenError> {
        let file = disk::open_read_only(path)?;
        let (metas, volatile) = between_commits(path, &file, VolatilePages::capture)?;
        let image = disk::image(path, &file, opening.no_mmap)?;
        Ok(Self { file, image, metas, volatile })
    }

    fn is_intact(&self) -> Result<bool, OpenError> {
        let (metas, compaction) = between_commits(self.path(), &self.file, Compaction::read)?;
        if metas == self.metas {
            return Ok(true);
        }
        let Some(volatile) = &self.volatile else { return Ok(false) };
        if compaction != Some(volatile.compaction) {
            return Ok(false);
        }
        // Check that each sealed subtree is still in the tree. This catches a writer that changes
        // old rows without recording a compaction.
        for (key, root) in &volatile.sealed {
            let in_place = |tx: &Tx<'_>| Some(reaches(tx, key, *root));
            if between_commits(self.path(), &self.file, in_place)?.1 != Some(true) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Copies the image to an unnamed file, which is freed even if the process is killed.
    pub(super) fn copy_into(&self, directory: &Path) -> io::Result<File> {
        let mut copy = tempfile::tempfile_in(directory)?;
        let mut source: &File = &self.file;
        source.rewind()?;
        if io::copy(&mut source.take(self.len()), &mut copy)? < self.len() {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        for (offset, bytes) in self.volatile.iter().flat_map(|pages| &pages.by_offset) {
            copy.write_all_at(bytes, *offset)?;
        }
        Ok(copy)
    }
}

impl Image for PinnedCommit {
    fn path(&self) -> &Path {
        self.image.path()
    }

    fn len(&self) -> u64 {
        self.image.len()
    }

    fn bytes(&self, offset: u64, length: usize) -> Result<Cow<'_, [u8]>, disk::Error> {
        let mut bytes = self.image.bytes(offset, length)?;
        let Some(volatile) = &self.volatile else { return Ok(bytes) };
        let end = offset + length as u64;
        for (&start, page) in volatile.by_offset.range(..end).rev() {
            let (from, to) = (start.max(offset), end.min(start + page.len() as u64));
            if from >= to {
                break;
            }
            let part = &page[(from - start) as usize..(to - start) as usize];
            if part.len() == length {
                return Ok(Cow::Borrowed(part));
            }
            bytes.to_mut()[(from - offset) as usize..][..part.len()].copy_from_slice(part);
        }
        Ok(bytes)
    }

    fn forget(&self, offset: u64, length: u64) {
        self.image.forget(offset, length);
    }
}
