//! `--exit-with-parent`: ends a server whose test runner was killed.

use std::io;
use std::time::Duration;

use rustix::process::{Pid, Signal, getpid, getppid, kill_process};

const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Sends SIGTERM to this process once `parent` is no longer its parent.
///
/// `PR_SET_PDEATHSIG` would not do. It fires when the thread that started `ekd` exits, and test
/// runners start servers from short-lived threads.
pub(super) fn terminate_after(parent: Option<Pid>) -> io::Result<()> {
    let watch = move || {
        while getppid() == parent {
            std::thread::sleep(POLL_INTERVAL);
        }
        tracing::info!("the parent process has exited");
        // A process may always signal itself.
        let _ = kill_process(getpid(), Signal::TERM);
    };
    std::thread::Builder::new().name("parent".to_owned()).spawn(watch).map(drop)
}
