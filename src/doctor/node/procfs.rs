//! Reads the facts about one process from Linux's `/proc`. Other systems yield none.

use std::collections::BTreeMap;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use std::{fmt, fs, io, thread};

use serde::Serialize;

use crate::os::procfs::process_age;
use crate::server_log::Time;

const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// The command line is left out, because it can hold a password.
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
        let metadata = file.metadata().ok()?;
        let device = metadata.dev() as rustix::fs::Dev;
        let inode = format!(":{}", metadata.ino());
        let id =
            format!("{:02x}:{:02x}{inode}", rustix::fs::major(device), rustix::fs::minor(device));
        fs::read_to_string("/proc/locks").ok()?.lines().find_map(|line| {
            // The line of a waiting process has a further field, `->`.
            let [_, "FLOCK", _, kind, pid, locked, ..] =
                Vec::from_iter(line.split_whitespace())[..]
            else {
                return None;
            };
            let pid = pid
                .parse()
                .ok()
                .filter(|pid| *pid != std::process::id() && locked.ends_with(&inode))?;
            let name =
                |pid| Some(fs::read_to_string(format!("/proc/{pid}/comm")).ok()?.trim().to_owned());
            let pid = if name(pid).is_some() { pid } else { heir(locked)? };
            let name = name(pid)?;
            let process = Self { pid, name, is_reader: kind == "READ" };
            // btrfs and overlayfs report another device to `stat` than they list here.
            let is_same = |open: &PathBuf| {
                open.metadata()
                    .is_ok_and(|it| (it.dev(), it.ino()) == (metadata.dev(), metadata.ino()))
            };
            (locked == id || process.descriptors().ok()?.iter().any(is_same)).then_some(process)
        })
    }

    fn path(&self, name: &str) -> PathBuf {
        format!("/proc/{}/{name}", self.pid).into()
    }

    fn list(&self, directory: &str) -> io::Result<Vec<PathBuf>> {
        Ok(fs::read_dir(self.path(directory))?.flatten().map(|entry| entry.path()).collect())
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
        let bytes = fs::read(self.path("environ"))?;
        let text = String::from_utf8_lossy(&bytes);
        let pairs = text.split('\0').filter_map(|pair| pair.split_once('='));
        Ok(pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect())
    }

    pub(super) fn is_stopped(&self) -> bool {
        fs::read_to_string(self.path("status")).is_ok_and(|text| text.contains("\nState:\tT"))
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
            let status = fs::read_to_string(task.join("status")).ok()?;
            let switches = status.lines().filter(|line| line.contains("ctxt_switches"));
            status.contains("\nState:\tD").then(|| switches.collect::<String>())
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

/// Finds a process that has inherited a lock from one that has exited. `id` names the file.
fn heir(id: &str) -> Option<u32> {
    let list = |directory: &Path| fs::read_dir(directory).into_iter().flatten().flatten();
    let id = format!(" {id} ");
    let has_lock =
        |info: fs::DirEntry| fs::read_to_string(info.path()).is_ok_and(|it| it.contains(&id));
    list("/proc".as_ref()).find_map(|process| {
        let pid =
            process.file_name().to_str()?.parse().ok().filter(|it| *it != std::process::id())?;
        list(&process.path().join("fdinfo")).any(has_lock).then_some(pid)
    })
}
