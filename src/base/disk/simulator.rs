//! A deterministic filesystem that injects I/O errors and power failures.
//!
//! ```text
//!   file       visible    the content that reads return
//!              durable    the content on disk
//!              unsynced   per 512-byte sector, its versions since the last sync
//!   directory  visible, durable    its entries, as seen and on disk
//!              pending    creations, renames and removals since the last sync, in order
//!
//!   power loss: each unsynced sector keeps its old content or gets one of its newer versions, and
//!   each pending change is applied or lost; a sector is never partly written
//! ```
//!
//! Operations that modify something are numbered from 0. If the simulated machine stops during an
//! operation, that operation's effect may or may not survive. As on Linux, a failed sync drops the
//! unwritten data although reads still return it. A single-threaded run is reproducible from its
//! seed.

mod directory;
mod handle;
mod inode;
mod random;

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fmt::Write as _;
use std::io;
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard};

use directory::{Change, Directory};
use handle::SimulatedFile;
use inode::{Inode, SECTOR, put_sector, sector_of};
pub use random::Random;

use super::memory::{fault, normalize};
use super::{Error, Exchange, Handle, Name, Open, Storage};

/// An error to inject.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DiskFault {
    /// ENOSPC. A write writes nothing.
    NoSpace,
    /// EIO. A write may write a prefix of its data.
    Io,
    /// ENOSPC. A write may write a prefix of its data.
    Short,
}

/// Calls `run` with each seed. If it panics, the panic message names the seed.
pub fn each_seed(seeds: impl IntoIterator<Item = u64>, run: impl Fn(u64)) {
    for seed in seeds {
        let outcome = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| run(seed)));
        if let Err(payload) = outcome {
            let text = payload
                .downcast_ref::<String>()
                .map(String::as_str)
                .or_else(|| payload.downcast_ref::<&str>().copied())
                .unwrap_or("a panic without a message");
            panic!("seed {seed} replays this: {text}");
        }
    }
}

/// A simulated filesystem. Clones share their state.
#[derive(Debug, Clone)]
pub struct Simulator {
    state: Arc<Mutex<State>>,
}

#[derive(Debug)]
struct State {
    seed: u64,
    random: Random,
    /// All files and directories, by node number. Node 0 is the root.
    nodes: Vec<Node>,
    operations: u64,
    faults: BTreeMap<u64, DiskFault>,
    stop_at: Option<u64>,
    stopped: bool,
    history: Vec<String>,
}

#[derive(Debug, Clone)]
enum Node {
    File(Box<Inode>),
    Directory(Directory),
}

enum Step {
    Succeed,
    Fail(DiskFault),
    /// The machine stops during the operation.
    Stop,
}

impl Simulator {
    pub fn new(seed: u64) -> Self {
        Self::with(seed, Random::new(seed), vec![Node::Directory(Directory::default())])
    }

    fn with(seed: u64, random: Random, nodes: Vec<Node>) -> Self {
        let state = State {
            seed,
            random,
            nodes,
            operations: 0,
            faults: BTreeMap::new(),
            stop_at: None,
            stopped: false,
            history: Vec::new(),
        };
        Self { state: Arc::new(Mutex::new(state)) }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(std::sync::PoisonError::into_inner)
    }

    /// Returns the number of operations so far, which is also the number of the next operation.
    pub fn operations(&self) -> u64 {
        self.state().operations
    }

    /// Makes the operation with the given number fail.
    pub fn fail_at(&self, operation: u64, fault: DiskFault) {
        self.state().faults.insert(operation, fault);
    }

    /// Stops the machine during the given operation, so that it and all later ones fail.
    pub fn stop_at(&self, operation: u64) {
        self.state().stop_at = Some(operation);
    }

    /// Returns whether the machine has stopped.
    pub fn stopped(&self) -> bool {
        self.state().stopped
    }

    /// Simulates a power failure, and returns a new filesystem with the data that survived. Each
    /// call may produce a different result.
    pub fn after_power_loss(&self) -> Self {
        let mut state = self.state();
        let mut random = Random::new(state.random.draw());
        let mut nodes = state.nodes.clone();
        for node in &mut nodes {
            match node {
                Node::Directory(directory) => {
                    directory.persist_randomly(&mut random);
                    directory.visible = directory.durable.clone();
                }
                Node::File(inode) => {
                    inode.persist_randomly(&mut random);
                    inode.visible = inode.durable.clone();
                }
            }
        }
        Self::with(state.seed, random, nodes)
    }

    /// Simulates the death of the process, and returns the resulting filesystem.
    ///
    /// Unsynced writes stay visible. Data that a failed sync dropped may or may not be visible.
    pub fn after_kill(&self) -> Self {
        let mut state = self.state();
        let mut random = Random::new(state.random.draw());
        let mut nodes = state.nodes.clone();
        for node in &mut nodes {
            let Node::File(inode) = node else { continue };
            for sector in 0..inode.visible.len().div_ceil(SECTOR) {
                let on_disk = sector_of(&inode.durable, sector).to_vec();
                let dropped = !inode.unsynced.contains_key(&sector)
                    && on_disk.len() == sector_of(&inode.visible, sector).len()
                    && on_disk != sector_of(&inode.visible, sector);
                if dropped && random.one_in(2) {
                    put_sector(&mut inode.visible, sector, &on_disk);
                }
            }
        }
        Self::with(state.seed, random, nodes)
    }

    /// Returns one line for each operation so far, with its number, name and path.
    pub fn history(&self) -> Vec<String> {
        self.state().history.clone()
    }

    /// Returns the seed and the last 40 operations, for a test's failure message.
    pub fn story(&self) -> String {
        let state = self.state();
        let mut text = format!("seed {}, {} operations", state.seed, state.operations);
        let skip = state.history.len().saturating_sub(40);
        for line in &state.history[skip..] {
            let _ = write!(text, "\n  {line}");
        }
        text
    }
}

impl State {
    fn step(&mut self, operation: &'static str, path: &Path) -> Result<Step, Error> {
        self.check_running(operation, path)?;
        let number = self.operations;
        self.operations += 1;
        let fault = self.faults.get(&number).copied();
        let stop = self.stop_at == Some(number);
        let outcome = match (stop, fault) {
            (true, _) => " (the machine stops)".to_owned(),
            (false, Some(fault)) => format!(" ({fault:?})"),
            (false, None) => String::new(),
        };
        self.history.push(format!("{number} {operation} {}{outcome}", path.display()));
        if stop {
            self.stopped = true;
            return Ok(Step::Stop);
        }
        Ok(fault.map_or(Step::Succeed, Step::Fail))
    }

    fn check_running(&self, operation: &'static str, path: &Path) -> Result<(), Error> {
        if self.stopped { Err(stopped(operation, path)) } else { Ok(()) }
    }

    fn directory(&mut self, number: usize) -> Option<&mut Directory> {
        match self.nodes.get_mut(number)? {
            Node::Directory(directory) => Some(directory),
            Node::File(_) => None,
        }
    }

    fn file(&mut self, number: usize) -> &mut Inode {
        match self.nodes.get_mut(number) {
            Some(Node::File(inode)) => inode,
            _ => unreachable!("a handle refers to a file, and nodes are never removed"),
        }
    }

    fn find(&self, path: &Path) -> Option<usize> {
        let mut at = 0;
        for part in normalize(path).components() {
            let Node::Directory(directory) = self.nodes.get(at)? else { return None };
            at = *directory.visible.get(part.as_os_str())?;
        }
        Some(at)
    }

    /// Returns the node of the parent directory of `path`, and the file name.
    fn locate(&self, operation: &'static str, path: &Path) -> Result<(usize, OsString), Error> {
        let key = normalize(path);
        let missing = || fault(operation, path, io::ErrorKind::NotFound);
        let parent = self.find(key.parent().ok_or_else(missing)?).ok_or_else(missing)?;
        match &self.nodes[parent] {
            Node::Directory(_) => Ok((parent, key.file_name().ok_or_else(missing)?.to_owned())),
            Node::File(_) => Err(fault(operation, path, io::ErrorKind::NotADirectory)),
        }
    }

    fn is_directory(&self, number: usize) -> bool {
        matches!(self.nodes[number], Node::Directory(_))
    }

    fn has_entries(&self, number: usize) -> bool {
        matches!(&self.nodes[number], Node::Directory(directory) if !directory.visible.is_empty())
    }

    /// Applies changes to directory entries as one operation, unless a fault is injected.
    fn change_entries(
        &mut self,
        operation: &'static str,
        path: &Path,
        changes: Vec<(usize, Change)>,
    ) -> Result<(), Error> {
        let step = self.step(operation, path)?;
        if let Step::Fail(injected) = step {
            return Err(injected.error(operation, path));
        }
        for (directory, change) in changes {
            self.directory(directory).expect("`locate` checked the directory").change(change);
        }
        if matches!(step, Step::Stop) { Err(stopped(operation, path)) } else { Ok(()) }
    }
}

fn stopped(operation: &'static str, path: &Path) -> Error {
    let source = io::Error::other("the machine has stopped");
    Error::Failed { operation, file: path.to_owned(), source }
}

impl DiskFault {
    fn error(self, operation: &'static str, path: &Path) -> Error {
        let errno = match self {
            DiskFault::NoSpace | DiskFault::Short => rustix::io::Errno::NOSPC,
            DiskFault::Io => rustix::io::Errno::IO,
        };
        Error::Failed { operation, file: path.to_owned(), source: errno.into() }
    }
}

impl Exchange for Simulator {
    fn exchange(&self, one: &Path, other: &Path) -> Result<(), Error> {
        let mut state = self.state();
        let missing = || fault("exchange", one, io::ErrorKind::NotFound);
        let nodes = state.find(one).zip(state.find(other)).ok_or_else(missing)?;
        let (parent, one_name) = state.locate("exchange", one)?;
        let (_, other_name) = state.locate("exchange", other)?;
        let change = Change::Exchange([(one_name, nodes.1), (other_name, nodes.0)]);
        state.change_entries("exchange", one, vec![(parent, change)])
    }

    fn link(&self, from: &Path, to: &Path) -> Result<(), Error> {
        let mut state = self.state();
        let node = state.find(from).ok_or_else(|| fault("link", from, io::ErrorKind::NotFound))?;
        if state.find(to).is_some() {
            return Err(fault("link", to, io::ErrorKind::AlreadyExists));
        }
        let (parent, name) = state.locate("link", to)?;
        state.change_entries("link", to, vec![(parent, Change::Link(name, node))])
    }
}

impl Storage for Simulator {
    fn open(&self, path: &Path, open: Open) -> Result<Arc<dyn Handle>, Error> {
        let mut state = self.state();
        state.check_running("open", path)?;
        let node = match (state.find(path), open) {
            (Some(node), _) if state.is_directory(node) => {
                return Err(Error::Directory { file: path.to_owned() });
            }
            (Some(_), Open::New(_)) => {
                return Err(fault("create", path, io::ErrorKind::AlreadyExists));
            }
            (Some(node), _) => node,
            (None, Open::Read | Open::Write) => {
                return Err(fault("open", path, io::ErrorKind::NotFound));
            }
            (None, Open::OrCreate(_) | Open::New(_)) => {
                let (directory, name) = state.locate("create", path)?;
                let node = state.nodes.len();
                state.nodes.push(Node::File(Box::default()));
                state.change_entries(
                    "create",
                    path,
                    vec![(directory, Change::Link(name, node))],
                )?;
                node
            }
        };
        drop(state);
        Ok(Arc::new(SimulatedFile::new(path, self, node, open != Open::Read)))
    }

    fn rename(&self, from: &Path, to: &Path) -> Result<(), Error> {
        let mut state = self.state();
        let failed = |kind| fault("rename", from, kind);
        let node = state.find(from).ok_or_else(|| failed(io::ErrorKind::NotFound))?;
        let (old_parent, old_name) = state.locate("rename", from)?;
        let (new_parent, new_name) = state.locate("rename", to)?;
        match state.find(to) {
            Some(other) if state.is_directory(node) && !state.is_directory(other) => {
                return Err(failed(io::ErrorKind::NotADirectory));
            }
            Some(other) if !state.is_directory(node) && state.is_directory(other) => {
                return Err(failed(io::ErrorKind::IsADirectory));
            }
            Some(other) if other != node && state.has_entries(other) => {
                return Err(failed(io::ErrorKind::DirectoryNotEmpty));
            }
            _ => {}
        }
        let changes = if old_parent == new_parent {
            vec![(old_parent, Change::Rename(old_name, new_name, node))]
        } else {
            // The two directories become durable independently.
            vec![(new_parent, Change::Link(new_name, node)), (old_parent, Change::Unlink(old_name))]
        };
        state.change_entries("rename", from, changes)
    }

    fn remove(&self, path: &Path) -> Result<(), Error> {
        let mut state = self.state();
        match state.find(path) {
            None => Err(fault("remove", path, io::ErrorKind::NotFound)),
            Some(node) if state.is_directory(node) => {
                Err(fault("remove", path, io::ErrorKind::IsADirectory))
            }
            Some(_) => {
                let (directory, name) = state.locate("remove", path)?;
                state.change_entries("remove", path, vec![(directory, Change::Unlink(name))])
            }
        }
    }

    fn remove_dir(&self, path: &Path) -> Result<(), Error> {
        let mut state = self.state();
        match state.find(path) {
            None => Err(fault("rmdir", path, io::ErrorKind::NotFound)),
            Some(node) if !state.is_directory(node) => {
                Err(fault("rmdir", path, io::ErrorKind::NotADirectory))
            }
            Some(node) if state.has_entries(node) => {
                Err(fault("rmdir", path, io::ErrorKind::DirectoryNotEmpty))
            }
            Some(_) => {
                let (directory, name) = state.locate("rmdir", path)?;
                state.change_entries("rmdir", path, vec![(directory, Change::Unlink(name))])
            }
        }
    }

    fn create_dir(&self, path: &Path, _mode: u32) -> Result<(), Error> {
        let mut state = self.state();
        if state.find(path).is_some() {
            return Err(fault("mkdir", path, io::ErrorKind::AlreadyExists));
        }
        let (directory, name) = state.locate("mkdir", path)?;
        let node = state.nodes.len();
        state.nodes.push(Node::Directory(Directory::default()));
        state.change_entries("mkdir", path, vec![(directory, Change::Link(name, node))])
    }

    fn list(&self, path: &Path) -> Result<Vec<Name>, Error> {
        let state = self.state();
        state.check_running("list", path)?;
        let Some(Node::Directory(directory)) = state.find(path).map(|node| &state.nodes[node])
        else {
            return Err(fault("list", path, io::ErrorKind::NotFound));
        };
        let mut names = Vec::new();
        for (name, node) in &directory.visible {
            names.push(Name { name: name.clone(), is_dir: state.is_directory(*node) });
        }
        Ok(names)
    }

    fn sync_dir(&self, path: &Path) -> Result<(), Error> {
        let mut state = self.state();
        let Some(node) = state.find(path).filter(|node| state.is_directory(*node)) else {
            return Err(fault("fsync", path, io::ErrorKind::NotFound));
        };
        let step = state.step("sync folder", path)?;
        let mut random = Random::new(state.random.draw());
        let directory = state.directory(node).expect("filtered above");
        match step {
            Step::Succeed => {
                directory.pending.clear();
                directory.durable = directory.visible.clone();
                Ok(())
            }
            Step::Fail(injected) => {
                directory.persist_randomly(&mut random);
                Err(injected.error("fsync", path))
            }
            Step::Stop => Err(stopped("fsync", path)),
        }
    }

    fn kind(&self, path: &Path) -> Result<Option<bool>, Error> {
        let state = self.state();
        state.check_running("stat", path)?;
        Ok(state.find(path).map(|node| state.is_directory(node)))
    }
}

#[cfg(test)]
mod tests;
