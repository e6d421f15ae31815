//! Ends every child process and removes the temporary files, even if this process is killed.
//!
//! The watchdog is a shell in its own process group. It reads a pipe that only this process keeps
//! open, so it sees the end of its input when this process dies for any reason. Unlike
//! `PR_SET_PDEATHSIG`, this works on every Unix and reaches the children's descendants.
//!
//! Each line on the pipe is `SLOT PID` to register a process, `SLOT` to forget it, or `end`.
//!
//! A background job whose parent has exited is nobody's descendant. On Linux, the watchdog finds it
//! by a variable that every registered process passes on.

use std::io::{self, PipeReader, PipeWriter, Write as _};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use rustix::process::{Pid, Signal, kill_process_group};

use super::error::Error;

/// A process is stopped before its children are listed, so that it cannot start more. The paths
/// come from the environment, so that a search for `ekd` in command lines does not find the shell.
const SCRIPT: &str = r#"trap '' HUP INT QUIT TERM
PATH=$PATH:/usr/bin:/bin
children() {
    pgrep -P "$1" || grep -ls "^PPid:[[:space:]]*$1\$" /proc/[0-9]*/status | cut -d/ -f3
}
end() {
    kill -s STOP "$1" && for child in $(children "$1"); do end "$child"; done
    kill -s KILL -- "-$1"
    kill -s KILL "$1"
}
slots=
while read -r slot pid && [ "$slot" != end ]; do
    eval "pid_$slot=\$pid"
    [ -z "$pid" ] || slots="$slot $slots"
done
for slot in $slots; do
    eval "pid=\$pid_$slot"
    [ -z "$pid" ] || end "$pid"
done
for pid in $(grep -lszxF "EKD_CLUSTER_RUN=$ENTRY" /proc/[0-9]*/environ | cut -d/ -f3); do
    end "$pid"
done
rm -rf -- "$ENTRY" "$DIRECTORY" || { sleep 1; rm -rf -- "$DIRECTORY"; }"#;

/// The watchdog process. Dropping this runs its cleanup and waits for it.
#[derive(Debug)]
pub(crate) struct Watchdog {
    shell: Child,
    pipe: Arc<PipeWriter>,
    next_slot: AtomicU32,
    /// The registry entry, which is unique to this run.
    entry: PathBuf,
    /// Prevents SIGPIPE in a new child if someone has killed the shell.
    _reader: PipeReader,
}

impl Watchdog {
    /// Starts a watchdog that finally removes `directory` and the registry's `entry`.
    pub(crate) fn start(directory: &Path, entry: &Path) -> Result<Self, Error> {
        Self::spawn_shell(directory, entry)
            .map_err(Error::system("start /bin/sh, which ends the members if ekd is killed"))
    }

    fn spawn_shell(directory: &Path, entry: &Path) -> io::Result<Self> {
        let (reader, writer) = io::pipe()?;
        let shell = Command::new("/bin/sh")
            .args(["-c", SCRIPT])
            .envs([("DIRECTORY", directory), ("ENTRY", entry)])
            .stdin(reader.try_clone()?)
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .process_group(0)
            .spawn()?;
        Ok(Self {
            shell,
            pipe: Arc::new(writer),
            next_slot: 0.into(),
            entry: entry.to_owned(),
            _reader: reader,
        })
    }

    /// Makes the process that `command` starts register itself. Spawn the command only once.
    ///
    /// The child writes its PID before `exec`, while it still holds the pipe open. The watchdog
    /// therefore learns of it even if this process is killed during the spawn.
    #[expect(unsafe_code, reason = "only pre_exec runs between fork and exec")]
    pub(crate) fn guard(&self, command: &mut Command) -> Guard {
        command.env("EKD_CLUSTER_RUN", &self.entry);
        let slot = self.next_slot.fetch_add(1, Ordering::Relaxed);
        let pipe = Arc::clone(&self.pipe);
        let register = move || {
            let mut line = io::Cursor::new([0; 24]);
            writeln!(line, "{slot} {}", std::process::id())?;
            (&*pipe).write_all(&line.get_ref()[..line.position() as usize])
        };
        // SAFETY: the closure formats into a stack buffer and makes two system calls. It does not
        // allocate or take locks.
        unsafe { command.pre_exec(register) };
        Guard { slot, pipe: Arc::clone(&self.pipe) }
    }
}

impl Drop for Watchdog {
    fn drop(&mut self) {
        // If either call fails, the shell is already gone.
        let _ = (&*self.pipe).write_all(b"end\n");
        let _ = self.shell.wait();
    }
}

/// A registered process. Drop this when the process has exited, because its PID can be reused.
#[derive(Debug)]
pub(crate) struct Guard {
    slot: u32,
    pipe: Arc<PipeWriter>,
}

impl Guard {
    /// Kills what is left in the process group of `pid`, which has exited.
    pub(crate) fn kill_group(self, pid: u32) {
        if let Some(pid) = Pid::from_raw(pid.cast_signed()) {
            // Ignore the error, because the group is usually empty.
            let _ = kill_process_group(pid, Signal::KILL);
        }
    }
}

impl Drop for Guard {
    fn drop(&mut self) {
        // A single write is atomic. It fails only after the watchdog has been dropped.
        let _ = (&*self.pipe).write_all(format!("{}\n", self.slot).as_bytes());
    }
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead as _, BufReader};
    use std::os::unix::process::ExitStatusExt as _;

    use super::*;

    #[test]
    #[cfg(target_os = "linux")]
    fn background_job_of_an_exited_process_is_killed() {
        let root = tempfile::tempdir().unwrap();
        let watchdog = Watchdog::start(root.path(), &root.path().join("socket")).unwrap();
        let mut command = Command::new("sh");
        command.args(["-c", "(echo started; while :; do sleep 1; done) &"]).stdout(Stdio::piped());
        let guard = watchdog.guard(&mut command);
        let mut parent = command.spawn().unwrap();
        let mut lines = BufReader::new(parent.stdout.take().unwrap()).lines();
        assert_eq!(lines.next().unwrap().unwrap(), "started");
        parent.wait().unwrap();
        drop(guard);
        drop(watchdog);
        assert!(lines.next().is_none());
    }

    #[test]
    fn descendants_are_killed_and_forgotten_processes_are_not() {
        let root = tempfile::tempdir().unwrap();
        let watchdog = Watchdog::start(root.path(), &root.path().join("socket")).unwrap();
        let spawn = |script| {
            let mut command = Command::new("sh");
            command.args(["-c", script]).stdin(Stdio::piped()).stdout(Stdio::piped());
            let guard = watchdog.guard(&mut command);
            (command.spawn().unwrap(), guard)
        };
        let (mut parent, _guard) = spawn("sleep 600 & echo started; wait");
        let (mut forgotten, _) = spawn("exec env -i sh -c 'echo started; exec cat'");
        let mut cat = BufReader::new(forgotten.stdout.take().unwrap()).lines();
        assert_eq!(cat.next().unwrap().unwrap(), "started");
        let mut lines = BufReader::new(parent.stdout.take().unwrap()).lines();
        assert_eq!(lines.next().unwrap().unwrap(), "started");
        drop(watchdog);
        // `sleep` holds the pipe until it dies.
        assert!(lines.next().is_none());
        assert_eq!(parent.wait().unwrap().signal(), Some(9));
        assert!(forgotten.wait().unwrap().success());
        assert!(!root.path().exists());
    }
}
