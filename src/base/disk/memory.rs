//! An in-memory filesystem for tests and benchmarks.
//!
//! Every write is durable at once. Use the simulator to inject faults.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::io;
use std::path::{Component, Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, RwLock};

use super::{Error, Handle, Image, Lock, Name, Open, Storage, Window};
use crate::base::disk::zeros;

/// An in-memory filesystem. Clones share their contents.
#[derive(Debug, Clone, Default)]
pub struct InMemory {
    names: Arc<Mutex<BTreeMap<PathBuf, Node>>>,
}

#[derive(Debug, Clone)]
enum Node {
    Directory,
    File(Arc<Inode>),
}

#[derive(Debug, Default)]
struct Inode {
    content: RwLock<Vec<u8>>,
    locks: Mutex<Locks>,
}

impl InMemory {
    pub fn new() -> Self {
        Self::default()
    }

    /// Returns the content of every file, by path.
    pub fn files(&self) -> BTreeMap<PathBuf, Vec<u8>> {
        let names = self.names();
        let files = names.iter().filter_map(|(path, node)| match node {
            Node::Directory => None,
            Node::File(inode) => Some((path.clone(), read(&inode.content).clone())),
        });
        files.collect()
    }

    fn names(&self) -> MutexGuard<'_, BTreeMap<PathBuf, Node>> {
        self.names.lock().expect("the name table's lock is not poisoned")
    }
}

fn read(content: &RwLock<Vec<u8>>) -> std::sync::RwLockReadGuard<'_, Vec<u8>> {
    content.read().expect("the file's lock is not poisoned")
}

/// Reduces a path to its normal components, for use as a lookup key.
pub(super) fn normalize(path: &Path) -> PathBuf {
    path.components().filter(|part| matches!(part, Component::Normal(_))).collect()
}

pub(super) fn fault(operation: &'static str, file: &Path, kind: io::ErrorKind) -> Error {
    Error::Failed { operation, file: file.to_owned(), source: kind.into() }
}

fn has_parent(names: &BTreeMap<PathBuf, Node>, key: &Path) -> bool {
    let parent = key.parent().unwrap_or(Path::new(""));
    parent.as_os_str().is_empty() || matches!(names.get(parent), Some(Node::Directory))
}

fn has_children(names: &BTreeMap<PathBuf, Node>, key: &Path) -> bool {
    names.keys().any(|name| name != key && name.starts_with(key))
}

impl Storage for InMemory {
    fn open(&self, path: &Path, open: Open) -> Result<Arc<dyn Handle>, Error> {
        let key = normalize(path);
        let mut names = self.names();
        let inode = match (names.get(&key), open) {
            (Some(Node::Directory), _) => return Err(Error::Directory { file: path.to_owned() }),
            (Some(Node::File(_)), Open::New(_)) => {
                return Err(fault("create", path, io::ErrorKind::AlreadyExists));
            }
            (Some(Node::File(inode)), _) => inode.clone(),
            (None, Open::Read | Open::Write) => {
                return Err(fault("open", path, io::ErrorKind::NotFound));
            }
            (None, Open::OrCreate(_) | Open::New(_)) => {
                if key.as_os_str().is_empty() || !has_parent(&names, &key) {
                    return Err(fault("create", path, io::ErrorKind::NotFound));
                }
                let inode = Arc::new(Inode::default());
                names.insert(key, Node::File(inode.clone()));
                inode
            }
        };
        let write = open != Open::Read;
        let lock = Arc::new(HeldLocks { inode: inode.clone(), holder: Holder::next() });
        Ok(Arc::new(MemoryFile { path: path.to_owned(), inode, write, lock }))
    }

    fn rename(&self, from: &Path, to: &Path) -> Result<(), Error> {
        let (old, new) = (normalize(from), normalize(to));
        let mut names = self.names();
        let Some(node) = names.get(&old).cloned() else {
            return Err(fault("rename", from, io::ErrorKind::NotFound));
        };
        if !has_parent(&names, &new) {
            return Err(fault("rename", from, io::ErrorKind::NotFound));
        }
        match (&node, names.get(&new)) {
            (Node::Directory, Some(Node::File(_))) => {
                return Err(fault("rename", from, io::ErrorKind::NotADirectory));
            }
            (Node::File(_), Some(Node::Directory)) => {
                return Err(fault("rename", from, io::ErrorKind::IsADirectory));
            }
            (Node::Directory, Some(Node::Directory))
                if old != new && has_children(&names, &new) =>
            {
                return Err(fault("rename", from, io::ErrorKind::DirectoryNotEmpty));
            }
            _ => {}
        }
        let moved: Vec<_> = names.keys().filter(|name| name.starts_with(&old)).cloned().collect();
        for name in moved {
            let node = names.remove(&name).expect("listed a line above");
            let rest = name.strip_prefix(&old).expect("filtered by this prefix");
            // `join("")` would add a slash.
            let name = if rest.as_os_str().is_empty() { new.clone() } else { new.join(rest) };
            names.insert(name, node);
        }
        Ok(())
    }

    fn remove(&self, path: &Path) -> Result<(), Error> {
        let key = normalize(path);
        let mut names = self.names();
        match names.get(&key) {
            Some(Node::File(_)) => {
                names.remove(&key);
                Ok(())
            }
            Some(Node::Directory) => Err(fault("remove", path, io::ErrorKind::IsADirectory)),
            None => Err(fault("remove", path, io::ErrorKind::NotFound)),
        }
    }

    fn remove_dir(&self, path: &Path) -> Result<(), Error> {
        let key = normalize(path);
        let mut names = self.names();
        match names.get(&key) {
            Some(Node::Directory) if has_children(&names, &key) => {
                Err(fault("rmdir", path, io::ErrorKind::DirectoryNotEmpty))
            }
            Some(Node::Directory) => {
                names.remove(&key);
                Ok(())
            }
            Some(Node::File(_)) => Err(fault("rmdir", path, io::ErrorKind::NotADirectory)),
            None => Err(fault("rmdir", path, io::ErrorKind::NotFound)),
        }
    }

    fn create_dir(&self, path: &Path, _mode: u32) -> Result<(), Error> {
        let key = normalize(path);
        let mut names = self.names();
        if key.as_os_str().is_empty() || names.contains_key(&key) {
            return Err(fault("mkdir", path, io::ErrorKind::AlreadyExists));
        }
        if !has_parent(&names, &key) {
            return Err(fault("mkdir", path, io::ErrorKind::NotFound));
        }
        names.insert(key, Node::Directory);
        Ok(())
    }

    fn list(&self, path: &Path) -> Result<Vec<Name>, Error> {
        let key = normalize(path);
        let names = self.names();
        if !key.as_os_str().is_empty() && !matches!(names.get(&key), Some(Node::Directory)) {
            return Err(fault("list", path, io::ErrorKind::NotFound));
        }
        let inside = names.iter().filter(|(name, _)| name.parent() == Some(&key));
        let entries = inside.filter_map(|(name, node)| {
            let is_dir = matches!(node, Node::Directory);
            Some(Name { name: name.file_name()?.to_owned(), is_dir })
        });
        Ok(entries.collect())
    }

    fn sync_dir(&self, path: &Path) -> Result<(), Error> {
        match self.kind(path)? {
            Some(true) => Ok(()),
            _ => Err(fault("fsync", path, io::ErrorKind::NotFound)),
        }
    }

    fn kind(&self, path: &Path) -> Result<Option<bool>, Error> {
        let key = normalize(path);
        if key.as_os_str().is_empty() {
            return Ok(Some(true));
        }
        Ok(self.names().get(&key).map(|node| matches!(node, Node::Directory)))
    }
}

/// Identifies the open file that holds a lock.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Holder(u64);

impl Holder {
    pub(super) fn next() -> Self {
        static NEXT: AtomicU64 = AtomicU64::new(0);
        Self(NEXT.fetch_add(1, Ordering::Relaxed))
    }
}

/// The locks on one file. As on Linux, `flock` locks and OFD locks are independent.
#[derive(Debug, Default)]
pub(super) struct Locks {
    /// Each `flock` holder, and whether its lock is exclusive.
    flocks: Vec<(Holder, bool)>,
    ofd_holder: Option<Holder>,
}

impl Locks {
    pub(super) fn try_lock(&mut self, holder: Holder, lock: Lock) -> bool {
        let exclusive = match lock {
            Lock::Segment => {
                let free = self.ofd_holder.is_none_or(|other| other == holder);
                if free {
                    self.ofd_holder = Some(holder);
                }
                return free;
            }
            Lock::Database => true,
            Lock::DatabaseShared => false,
        };
        let conflicts =
            |(other, theirs): &(Holder, bool)| *other != holder && (exclusive || *theirs);
        if self.flocks.iter().any(conflicts) {
            return false;
        }
        self.flocks.retain(|(other, _)| *other != holder);
        self.flocks.push((holder, exclusive));
        true
    }

    pub(super) fn release(&mut self, holder: Holder) {
        self.flocks.retain(|(other, _)| *other != holder);
        self.ofd_holder = self.ofd_holder.filter(|other| *other != holder);
    }
}

#[derive(Debug)]
struct MemoryFile {
    path: PathBuf,
    inode: Arc<Inode>,
    write: bool,
    lock: Arc<HeldLocks>,
}

/// Releases the locks of an open file when its last handle is dropped.
#[derive(Debug)]
struct HeldLocks {
    inode: Arc<Inode>,
    holder: Holder,
}

impl Drop for HeldLocks {
    fn drop(&mut self) {
        if let Ok(mut locks) = self.inode.locks.lock() {
            locks.release(self.holder);
        }
    }
}

/// Copies `content` from `offset` into `buffer`, and returns the number of bytes copied.
pub(super) fn copy_out(content: &[u8], buffer: &mut [u8], offset: u64) -> usize {
    let start = usize::try_from(offset).unwrap_or(usize::MAX).min(content.len());
    let count = buffer.len().min(content.len() - start);
    buffer[..count].copy_from_slice(&content[start..start + count]);
    count
}

pub(super) fn checked_len(
    operation: &'static str,
    file: &Path,
    length: u64,
) -> Result<usize, Error> {
    // A vector cannot be longer than `isize::MAX`.
    match usize::try_from(length) {
        Ok(length) if length <= isize::MAX as usize => Ok(length),
        _ => Err(fault(operation, file, io::ErrorKind::FileTooLarge)),
    }
}

impl MemoryFile {
    fn writable(&self, operation: &'static str) -> Result<(), Error> {
        if self.write {
            return Ok(());
        }
        Err(fault(operation, &self.path, io::ErrorKind::PermissionDenied))
    }

    fn content(&self) -> std::sync::RwLockWriteGuard<'_, Vec<u8>> {
        self.inode.content.write().expect("the file's lock is not poisoned")
    }
}

impl Handle for MemoryFile {
    fn path(&self) -> &Path {
        &self.path
    }

    fn named(&self, path: &Path) -> Arc<dyn Handle> {
        let inode = self.inode.clone();
        let lock = self.lock.clone();
        Arc::new(MemoryFile { path: path.to_owned(), inode, write: self.write, lock })
    }

    fn length(&self) -> Result<u64, Error> {
        Ok(read(&self.inode.content).len() as u64)
    }

    fn read_at(&self, buffer: &mut [u8], offset: u64) -> Result<usize, Error> {
        Ok(copy_out(&read(&self.inode.content), buffer, offset))
    }

    fn write_at(&self, bytes: &[u8], offset: u64) -> Result<(), Error> {
        self.writable("write")?;
        let end = checked_len("write", &self.path, offset.saturating_add(bytes.len() as u64))?;
        let mut content = self.content();
        if content.len() < end {
            zeros::resize(&mut content, end);
        }
        content[end - bytes.len()..end].copy_from_slice(bytes);
        Ok(())
    }

    fn set_length(&self, length: u64) -> Result<(), Error> {
        self.writable("truncate")?;
        zeros::resize(&mut self.content(), checked_len("truncate", &self.path, length)?);
        Ok(())
    }

    fn allocate(&self, length: u64) -> Result<(), Error> {
        self.writable("fallocate")?;
        let length = checked_len("fallocate", &self.path, length)?;
        let mut content = self.content();
        if content.len() < length {
            zeros::resize(&mut content, length);
        }
        Ok(())
    }

    fn sync_data(&self) -> Result<(), Error> {
        Ok(())
    }

    fn sync_all(&self) -> Result<(), Error> {
        Ok(())
    }

    fn try_lock(&self, lock: Lock) -> Result<bool, Error> {
        let mut locks = self.inode.locks.lock().expect("the lock table's mutex is not poisoned");
        Ok(locks.try_lock(self.lock.holder, lock))
    }

    fn window(&self, reserve: u64) -> Result<Arc<dyn Window>, Error> {
        let window = MemoryWindow {
            path: self.path.clone(),
            inode: self.inode.clone(),
            reserve,
            length: AtomicU64::new(0),
        };
        window.extend()?;
        Ok(Arc::new(window))
    }
}

#[derive(Debug)]
struct MemoryWindow {
    path: PathBuf,
    inode: Arc<Inode>,
    reserve: u64,
    length: AtomicU64,
}

impl Image for MemoryWindow {
    fn path(&self) -> &Path {
        &self.path
    }

    fn len(&self) -> u64 {
        self.length.load(Ordering::Acquire)
    }

    fn bytes(&self, offset: u64, length: usize) -> Result<Cow<'_, [u8]>, Error> {
        super::image::check_range(self, offset, length)?;
        let content = read(&self.inode.content);
        let start = checked_len("read", &self.path, offset)?;
        // This fails only if the caller broke the `Window` contract by truncating the file.
        let Some(bytes) = content.get(start..start + length) else {
            return Err(fault("read", &self.path, io::ErrorKind::UnexpectedEof));
        };
        Ok(Cow::Owned(bytes.to_vec()))
    }
}

impl Window for MemoryWindow {
    fn extend(&self) -> Result<u64, Error> {
        let length = self.reserve.min(read(&self.inode.content).len() as u64);
        self.length.fetch_max(length, Ordering::AcqRel);
        Ok(self.len())
    }
}
