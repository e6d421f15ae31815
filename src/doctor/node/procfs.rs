//! Reads the facts about one process from Linux's `/proc`. Other systems yield none.

use std::collections::BTreeMap;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use std::{fmt, fs, io, thread};

use serde::Serialize;

use crate::base::os::procfs::{self, Flock, ProcStatus, Stat, process_age, program_name};
use crate::deployment::server_log::Time;

const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// A process on this machine. Its command line is left out, because it can hold a password.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct Process {
    pub(super) pid: u32,
    pub(super) name: String,
    /// It has a reader's lock, which etcd never takes.
    #[serde(skip)]
    pub(super) is_reader: bool,
}

impl fmt::Display for Process {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "process {} ({})", self.pid, self.name)
    }
}

impl Process {
    /// Finds another process with an `flock` on `file`, if this PID namespace has it.
    pub(super) fn locking(file: &Path) -> Option<Self> {
        let file = file.metadata().ok()?;
        let mut locks = procfs::flocks();
        locks.retain(|lock| lock.pid != std::process::id() && lock.has_inode(file.ino()));
        locks.iter().find_map(|lock| {
            let process = Self::holding(lock)?;
            // Fall back on the open files, because btrfs and overlayfs report another device to
            // `stat` than they list for a lock.
            let locks_this_file =
                lock.has_device(file.dev() as rustix::fs::Dev) || process.has_open(&file);
            locks_this_file.then_some(process)
        })
    }

    fn holding(lock: &Flock) -> Option<Self> {
        let pid = match program_name(lock.pid) {
            Some(_) => lock.pid,
            // That process has exited, and another one has inherited its lock.
            None => {
                procfs::pids().find(|pid| *pid != std::process::id() && lock.is_held_by(*pid))?
            }
        };
        Some(Self { pid, name: program_name(pid)?, is_reader: lock.is_shared })
    }

    fn has_open(&self, file: &fs::Metadata) -> bool {
        let mut open = self.descriptors().unwrap_or_default().into_iter().flat_map(fs::metadata);
        open.any(|open| (open.dev(), open.ino()) == (file.dev(), file.ino()))
    }

    fn list(&self, directory: &str) -> io::Result<Vec<PathBuf>> {
        Ok(fs::read_dir(procfs::entry(self.pid, directory))?
            .flatten()
            .map(|entry| entry.path())
            .collect())
    }

    fn descriptors(&self) -> io::Result<Vec<PathBuf>> {
        self.list("fd")
    }

    pub(super) fn has_open_wal(&self) -> io::Result<bool> {
        let mut files = self.descriptors()?.into_iter().flat_map(fs::read_link);
        // The kernel appends a word to the name of a deleted file.
        Ok(files
            .any(|file| file.to_string_lossy().trim_end_matches(" (deleted)").ends_with(".wal")))
    }

    /// Returns the variables with which the process started. Their values can be secrets.
    pub(super) fn variables(&self) -> io::Result<BTreeMap<String, String>> {
        procfs::environment(self.pid)
    }

    pub(super) fn is_stopped(&self) -> bool {
        Stat::read(self.pid).is_some_and(|stat| stat.state == 'T')
    }

    pub(super) fn started(&self, now: Time) -> Option<Time> {
        let now = now.utc()?.unix_micros() as f64 / 1e6;
        Time::from_seconds(now - process_age(self.pid.into())?)
    }

    /// Returns the kernel function of each thread that stays in one uninterruptible wait for `period`.
    ///
    /// Every fsync is such a wait, so a thread counts only if it never runs in that time.
    pub(super) fn blocked_threads(&self, period: Duration) -> Vec<String> {
        let switches_if_blocked = |task: &Path| {
            let status = ProcStatus::read(&task.join("status"))?;
            status.is_in_uninterruptible_wait().then(|| status.context_switches())
        };
        let tasks = self.list("task").unwrap_or_default().into_iter();
        let mut blocked: Vec<_> =
            tasks.filter_map(|task| Some((switches_if_blocked(&task)?, task))).collect();
        let start = Instant::now();
        while !blocked.is_empty() && start.elapsed() < period {
            thread::sleep(POLL_INTERVAL);
            blocked.retain(|(before, task)| switches_if_blocked(task).as_ref() == Some(before));
        }
        let function = |task: &Path| fs::read_to_string(task.join("wchan")).unwrap_or_default();
        blocked.iter().map(|(_, task)| function(task)).collect()
    }
}
