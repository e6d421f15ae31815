//! One run of a member's etcd process.

use std::fs::{File, OpenOptions};
use std::io::{self, Read as _, Seek as _, SeekFrom};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use nix::sys::signal::SigSet;
use rustix::process::{Pid, Signal, WaitOptions, kill_process_group, waitpid};
use tokio::sync::watch;

use super::error::Error;
use super::watchdog::Watchdog;

/// How much of the end of a log is searched for the cause of an exit.
const TAIL_BYTES: u64 = 256 << 10;
const REMOVED: &str = "permanently removed from the cluster";
const EXCERPT_LINES: usize = 5;
const EXCERPT_LINE_CHARS: usize = 600;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum State {
    Running,
    Paused,
    /// The process has ended, as in "exited with status 1".
    Ended(String),
}

#[derive(Debug)]
pub(super) struct Process {
    pub(super) pid: u32,
    pub(super) started: Instant,
    /// The process has answered on its client port.
    pub(super) has_served: AtomicBool,
    state: watch::Sender<State>,
    told_to_end: AtomicBool,
    log: PathBuf,
    /// The length of the log before this run.
    log_start: u64,
}

impl Process {
    /// Starts `command` in a new process group, and appends its output to `log`.
    ///
    /// The calling thread must outlive the process, because `PR_SET_PDEATHSIG` is per thread.
    #[expect(unsafe_code, reason = "only pre_exec can change the signals of one child")]
    pub(super) fn spawn(
        mut command: Command,
        log: &Path,
        watchdog: &Watchdog,
    ) -> Result<Self, Error> {
        let open = || {
            let file = OpenOptions::new().create(true).append(true).open(log)?;
            Ok((file.metadata()?.len(), file.try_clone()?, file))
        };
        let (log_start, stdout, stderr) = open().map_err(Error::at(log))?;
        // In its own group, a member does not get the terminal's Ctrl-C before the command has
        // finished its cleanup.
        command.stdin(Stdio::null()).stdout(stdout).stderr(stderr).process_group(0);
        let guard = watchdog.guard(&mut command);
        let prepare = || {
            // Ask the kernel to kill the member, in case the watchdog is killed together with this
            // process.
            #[cfg(target_os = "linux")]
            rustix::process::set_parent_process_death_signal(Some(Signal::KILL))?;
            reset_inherited_state()
        };
        // SAFETY: the closure only makes system calls. It does not allocate or take locks.
        let child = unsafe { command.pre_exec(prepare) }.spawn();
        let child = child.map_err(Error::at(command.get_program().as_ref()))?;
        let pid = child.id();
        let state = watch::Sender::new(State::Running);
        let sender = state.clone();
        let follow = move || {
            let how = follow(Pid::from_child(&child), &sender);
            // Kill the whole group, because `--etcd` may name a script that runs etcd as its child.
            guard.kill_group(pid);
            sender.send_replace(State::Ended(how));
        };
        let thread = std::thread::Builder::new().name("member".to_owned()).spawn(follow);
        thread.map_err(Error::system("start a thread"))?;
        Ok(Self {
            pid,
            started: Instant::now(),
            has_served: false.into(),
            state,
            told_to_end: false.into(),
            log: log.to_owned(),
            log_start,
        })
    }

    pub(super) fn state(&self) -> State {
        self.state.borrow().clone()
    }

    pub(super) fn has_ended(&self) -> bool {
        matches!(self.state(), State::Ended(_))
    }

    pub(super) fn was_told_to_end(&self) -> bool {
        self.told_to_end.load(Ordering::Relaxed)
    }

    pub(super) fn signal(&self, signal: Signal) {
        if self.has_ended() {
            return;
        }
        if [Signal::KILL, Signal::TERM].contains(&signal) {
            self.told_to_end.store(true, Ordering::Relaxed);
        }
        if let Some(pid) = Pid::from_raw(self.pid.cast_signed()) {
            // This fails only if the process has just ended.
            let _ = kill_process_group(pid, signal);
        }
        // On macOS, `waitpid` does not return when a child continues.
        if signal == Signal::CONT {
            self.state.send_if_modified(|state| {
                let is_paused = *state == State::Paused;
                if is_paused {
                    *state = State::Running;
                }
                is_paused
            });
        }
    }

    /// Waits until the state is no longer `old`.
    pub(super) async fn leaves(&self, old: State) {
        // The wait cannot fail, because `self` holds a sender.
        let _ = self.state.subscribe().wait_for(|state| *state != old).await;
    }

    pub(super) async fn ended(&self) {
        let _ = self.state.subscribe().wait_for(|state| matches!(state, State::Ended(_))).await;
    }

    /// Describes how the process ended, with the part of its log that says why.
    pub(super) fn exit_error(&self, name: &str) -> Error {
        let how = match self.state() {
            State::Ended(how) => how,
            State::Running | State::Paused => "is still running".to_owned(),
        };
        let log = self.read_log();
        // Search the log for a removal. A removed member exits with 0, and may name the cause only
        // in a line about a lost peer.
        if how == "exited with status 0" && log.as_ref().is_ok_and(|log| log.contains(REMOVED)) {
            return Error::Removed(name.to_owned());
        }
        let excerpt = log.map_or_else(|error| error.to_string(), |log| excerpt(&log));
        Error::Exited { name: name.to_owned(), how, log: self.log.clone(), excerpt }
    }

    /// Returns the end of what this run has logged.
    pub(super) fn read_log(&self) -> io::Result<String> {
        let mut file = File::open(&self.log)?;
        let start = file.metadata()?.len().saturating_sub(TAIL_BYTES).max(self.log_start);
        file.seek(SeekFrom::Start(start))?;
        let mut bytes = Vec::new();
        file.take(TAIL_BYTES).read_to_end(&mut bytes)?;
        Ok(String::from_utf8_lossy(&bytes).into_owned())
    }
}

/// Publishes each pause and resumption of a child, and returns how it ended.
fn follow(pid: Pid, state: &watch::Sender<State>) -> String {
    loop {
        let status = match waitpid(Some(pid), WaitOptions::UNTRACED | WaitOptions::CONTINUED) {
            Ok(Some((_, status))) => status,
            Ok(None) | Err(rustix::io::Errno::INTR) => continue,
            Err(error) => return format!("ended with an unknown status ({error})"),
        };
        if let Some(code) = status.exit_status() {
            return format!("exited with status {code}");
        }
        if let Some(signal) = status.terminating_signal() {
            return format!("was killed by signal {signal}");
        }
        state.send_replace(if status.stopped() { State::Paused } else { State::Running });
    }
}

/// Runs in a child before `exec`, and undoes the settings of `ekd` that the child would inherit.
pub(crate) fn reset_inherited_state() -> io::Result<()> {
    // Enable huge pages again, which this process's allocator has disabled.
    #[cfg(target_os = "linux")]
    let _ = rustix::thread::disable_transparent_huge_pages(false);
    // Unblocking the signals in the parent instead would let one kill it and orphan the child.
    Ok(SigSet::all().thread_unblock()?)
}

/// Returns the line that names a fatal error, or else the last lines.
///
/// The last lines alone are not enough: a stack trace follows a panic, and the usage text follows a
/// bad flag.
fn excerpt(log: &str) -> String {
    const STARTS: [&str; 5] =
        ["flag provided but", "flag needs an", "invalid value", "invalid boolean", "panic: "];
    const PARTS: [&str; 5] =
        [r#""level":"fatal""#, r#""level":"panic""#, " C | ", REMOVED, "failed to verify flags"];
    let is_cause = |line: &&str| {
        STARTS.iter().any(|start| line.starts_with(start))
            || PARTS.iter().any(|part| line.contains(part))
    };
    let lines: Vec<_> = log.lines().filter(|line| !line.trim().is_empty()).collect();
    let shown = match lines.iter().position(is_cause) {
        Some(at) => &lines[at..=at],
        None if lines.is_empty() => &["(no output)"],
        None => &lines[lines.len().saturating_sub(EXCERPT_LINES)..],
    };
    let cut =
        |line: &&str| format!("  {}", line.chars().take(EXCERPT_LINE_CHARS).collect::<String>());
    shown.iter().map(cut).collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn continued_process_is_running_without_a_report_from_waitpid() {
        let mut child = Command::new("sleep").arg("60").process_group(0).spawn().unwrap();
        let process = Process {
            pid: child.id(),
            started: Instant::now(),
            has_served: false.into(),
            state: watch::Sender::new(State::Paused),
            told_to_end: false.into(),
            log: PathBuf::new(),
            log_start: 0,
        };
        process.signal(Signal::CONT);
        child.kill().unwrap();
        child.wait().unwrap();
        assert_eq!(process.state(), State::Running);
    }

    #[test]
    fn excerpt_shows_the_cause_instead_of_what_follows_it() {
        let filler = "more\n".repeat(20);
        for cause in ["flag provided but not defined: -sise", r#"{"level":"panic","msg":"x"}"#] {
            assert_eq!(excerpt(&format!("{filler}{cause}\n{filler}")), format!("  {cause}"));
        }
        assert_eq!(excerpt("1\n2\n3\n4\n5\n6\n"), "  2\n  3\n  4\n  5\n  6");
    }
}
