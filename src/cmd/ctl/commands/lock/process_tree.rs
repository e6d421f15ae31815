//! A command and all its descendants.
//!
//! A process group would not do: programs such as `timeout` leave it, and a new group loses the
//! terminal. The descendants are therefore found by their parent IDs. On Linux, this process adopts
//! orphans, so that a background job whose parent has exited is found too.

use std::collections::BTreeSet;
use std::os::unix::process::ExitStatusExt as _;
use std::process::{Command, ExitStatus};
use std::{fmt, io};

use nix::unistd::getsid;
use rustix::io::Errno;
use rustix::process::{Pid, Signal, WaitOptions, kill_process};

use crate::base::container::forwarding_processes;
use crate::base::os::procfs::{self, Stat};
use crate::client::run_on_thread;

/// A process that is not a zombie.
#[derive(Debug, Clone, Copy)]
struct Process {
    pid: i32,
    parent: i32,
}

/// A process that a signal was meant for.
#[derive(Debug)]
pub(super) struct Recipient {
    pub(super) pid: i32,
    name: Option<String>,
    /// The signal was not permitted, as for a process of another user.
    pub(super) is_denied: bool,
}

impl fmt::Display for Recipient {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.name {
            Some(name) => write!(f, "{} ({name})", self.pid),
            None => write!(f, "{}", self.pid),
        }
    }
}

#[derive(Debug)]
pub(super) struct ProcessTree {
    root: Pid,
    /// The descendants that this process already had, such as those of a shell that ran `exec`.
    earlier: BTreeSet<i32>,
    /// The members of the tree at the last listing. They stay members if they lose their parent.
    known: BTreeSet<i32>,
    includes_daemons: bool,
}

impl ProcessTree {
    /// Starts the command. The calling thread must outlive it.
    pub(super) fn spawn(mut command: Command) -> io::Result<Self> {
        let earlier = descendants(&list(), BTreeSet::from([own_pid()]), &BTreeSet::new());
        #[cfg(target_os = "linux")]
        tie_to_this_process(&mut command)?;
        let root = Pid::from_child(&command.spawn()?);
        let known = BTreeSet::from([root.as_raw_nonzero().get()]);
        Ok(Self { root, earlier, known, includes_daemons: true })
    }

    /// From now on, leaves out the descendants that have started a session, and their children.
    pub(super) fn exclude_daemons(&mut self) {
        self.includes_daemons = false;
    }

    /// Returns whether a process is outside the sessions of this process and of the command.
    fn is_daemon(&self, pid: i32) -> bool {
        getsid(Some(nix::unistd::Pid::from_raw(pid))).is_ok_and(|session| {
            getsid(None) != Ok(session) && session.as_raw() != self.root.as_raw_nonzero().get()
        })
    }

    /// Waits for the command itself. Adopted orphans that exit meanwhile are reaped too.
    pub(super) fn wait(&self) -> impl Future<Output = io::Result<ExitStatus>> + use<> {
        let root = self.root;
        async move { run_on_thread(move || reap_until(root)).await? }
    }

    /// Returns the IDs of the processes that have not exited.
    pub(super) fn running(&mut self) -> Vec<i32> {
        // Exclude the port forwards. One that starts after the command is no part of it.
        let forwards = forwarding_processes();
        let all = list();
        let excluded = &self.earlier | &*forwards;
        drop(forwards);
        let mut found = std::mem::take(&mut self.known);
        if all.is_empty() {
            // Without a listing, the processes that are already known still get their signals.
            found.retain(|pid| exists(*pid));
        } else {
            found.retain(|pid| all.iter().any(|process| process.pid == *pid));
        }
        found.insert(own_pid());
        self.known = descendants(&all, found, &excluded);
        self.known.remove(&own_pid());
        let pids = self.known.iter().copied();
        pids.filter(|pid| self.includes_daemons || !self.is_daemon(*pid)).collect()
    }

    /// Signals every running process.
    pub(super) fn signal(&mut self, signal: Signal) -> Vec<Recipient> {
        // The names come first, because a child may exit as soon as its parent has the signal.
        let named = |pid: i32| (pid, procfs::program_name(pid.cast_unsigned()));
        let processes = Vec::from_iter(self.running().into_iter().map(named));
        let send = |(pid, name)| {
            let is_denied = kill_process(Pid::from_raw(pid)?, signal) == Err(Errno::PERM);
            Some(Recipient { pid, name, is_denied })
        };
        processes.into_iter().filter_map(send).collect()
    }
}

/// Adopts the command's orphans, and has the command killed if this process dies.
#[cfg(target_os = "linux")]
#[expect(unsafe_code, reason = "only pre_exec can set the parent-death signal of a child")]
fn tie_to_this_process(command: &mut Command) -> io::Result<()> {
    use std::os::unix::process::CommandExt as _;

    use rustix::process::{getpid, set_child_subreaper, set_parent_process_death_signal};

    set_child_subreaper(Some(getpid()))?;
    // SAFETY: the closure makes one system call. It does not allocate or take locks.
    unsafe { command.pre_exec(|| Ok(set_parent_process_death_signal(Some(Signal::KILL))?)) };
    Ok(())
}

fn own_pid() -> i32 {
    std::process::id().cast_signed()
}

/// Returns `found` with all its descendants, except those in or below `excluded`.
fn descendants(
    all: &[Process],
    mut found: BTreeSet<i32>,
    excluded: &BTreeSet<i32>,
) -> BTreeSet<i32> {
    loop {
        let before = found.len();
        for process in all {
            if found.contains(&process.parent) && !excluded.contains(&process.pid) {
                found.insert(process.pid);
            }
        }
        if found.len() == before {
            return found;
        }
    }
}

/// Reaps children until `root` exits, and returns its status.
fn reap_until(root: Pid) -> io::Result<ExitStatus> {
    loop {
        match rustix::process::wait(WaitOptions::empty()) {
            Ok(Some((pid, status))) if pid == root => {
                return Ok(ExitStatus::from_raw(status.as_raw()));
            }
            Ok(_) | Err(Errno::INTR) => {}
            Err(error) => return Err(error.into()),
        }
    }
}

fn exists(pid: i32) -> bool {
    Pid::from_raw(pid).is_some_and(|pid| rustix::process::test_kill_process(pid).is_ok())
}

fn list() -> Vec<Process> {
    if cfg!(target_os = "linux") { list_from_proc() } else { list_from_ps().unwrap_or_default() }
}

fn list_from_proc() -> Vec<Process> {
    let read = |pid: u32| {
        let stat = Stat::read(pid)?;
        unless_zombie(pid.cast_signed(), stat.state, stat.parent)
    };
    procfs::pids().filter_map(read).collect()
}

fn list_from_ps() -> Option<Vec<Process>> {
    let mut ps = Command::new("/bin/ps");
    ps.args(["-A", "-o", "pid=", "-o", "state=", "-o", "ppid="])
        .stdout(std::process::Stdio::piped());
    let mut ps = ps.spawn().ok()?;
    let text = io::read_to_string(ps.stdout.take()?).ok()?;
    // Ignore a failure, because the thread in `wait` may reap it first.
    let _ = ps.wait();
    let read = |line: &str| {
        let mut fields = line.split_whitespace();
        let pid = fields.next()?.parse().ok().filter(|pid| *pid != ps.id().cast_signed())?;
        let state = fields.next()?.chars().next()?;
        unless_zombie(pid, state, fields.next()?.parse().ok()?)
    };
    Some(text.lines().filter_map(read).collect())
}

fn unless_zombie(pid: i32, state: char, parent: i32) -> Option<Process> {
    (!matches!(state, 'Z' | 'X')).then_some(Process { pid, parent })
}
