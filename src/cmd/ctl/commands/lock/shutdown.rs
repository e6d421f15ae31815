//! Stops the processes of the command of `lock`, and names them on stderr.

use std::collections::BTreeSet;
use std::time::Duration;

use rustix::process::Signal;
use tokio::time::{Instant, sleep, sleep_until, timeout_at};

use super::process_tree::{ProcessTree, Recipient};
use crate::client::run_on_thread;
use crate::cmd::output::warn;

pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// The longest wait for processes to disappear after SIGKILL.
const KILL_TIMEOUT: Duration = Duration::from_secs(2);
/// The interval of the checks for processes that cannot be stopped.
const SURVIVOR_INTERVAL: Duration = Duration::from_millis(500);
/// The longest wait for a message to be written. A full pipe must not delay a signal or a renewal.
const PRINT_TIMEOUT: Duration = Duration::from_secs(1);

const STOPPING: &str = "stopping the command's processes with SIGTERM";
const KILLED: &str = "killed the command's processes with SIGKILL";
const HOLDING: &str = "holding the lock until a second signal, or until these processes exit, \
                       because ekctl cannot stop them";

/// Remembers which message has named which process, so that none is repeated.
#[derive(Debug, Default)]
pub(super) struct Shutdown {
    named: BTreeSet<(&'static str, i32)>,
}

impl Shutdown {
    /// Sends SIGTERM, and SIGKILL at `kill_at`. Returns the processes that outlive both.
    pub(super) async fn stop(
        &mut self,
        tree: &mut ProcessTree,
        kill_at: Instant,
    ) -> Vec<Recipient> {
        self.terminate(tree, kill_at).await;
        wait_for_exit(tree, kill_at).await;
        self.kill(tree).await
    }

    /// Like [`Shutdown::stop`], but waits for any process that survives, such as another user's.
    pub(super) async fn stop_and_wait(&mut self, tree: &mut ProcessTree, grace: Duration) {
        let kill_at = Instant::now() + grace;
        let denied = self.terminate(tree, kill_at).await;
        self.name(HOLDING, &denied, kill_at).await;
        wait_for_exit(tree, kill_at).await;
        loop {
            let survivors = self.kill(tree).await;
            if survivors.is_empty() {
                return;
            }
            self.name(HOLDING, &survivors, Instant::now() + PRINT_TIMEOUT).await;
            sleep(SURVIVOR_INTERVAL).await;
        }
    }

    /// Sends SIGTERM, and returns the processes for which that was not permitted.
    async fn terminate(&mut self, tree: &mut ProcessTree, kill_at: Instant) -> Vec<Recipient> {
        let (denied, reached): (Vec<_>, Vec<_>) =
            tree.signal(Signal::TERM).into_iter().partition(|process| process.is_denied);
        self.name(STOPPING, &reached, kill_at).await;
        denied
    }

    /// Sends SIGKILL, and returns the processes that outlive it.
    pub(super) async fn kill(&mut self, tree: &mut ProcessTree) -> Vec<Recipient> {
        let give_up = Instant::now() + KILL_TIMEOUT;
        let mut killed = Vec::new();
        // A process can fork between the listing and its signal, so this repeats.
        let survivors = loop {
            let signaled = tree.signal(Signal::KILL);
            if signaled.iter().all(|process| process.is_denied) || Instant::now() >= give_up {
                break signaled;
            }
            killed.extend(signaled);
            sleep(POLL_INTERVAL).await;
        };
        killed.retain(|it| !it.is_denied && survivors.iter().all(|other| other.pid != it.pid));
        self.name(KILLED, &killed, Instant::now() + PRINT_TIMEOUT).await;
        survivors
    }

    /// Prints `message` for the processes that it has not named yet. Returns by `deadline`.
    async fn name(&mut self, message: &'static str, processes: &[Recipient], deadline: Instant) {
        let list = listed(processes.iter().filter(|it| self.named.insert((message, it.pid))));
        if !list.is_empty() {
            let print = run_on_thread(move || warn(format_args!("{message}: {list}")));
            let _ = timeout_at(deadline.min(Instant::now() + PRINT_TIMEOUT), print).await;
        }
    }
}

pub(super) fn listed<'a>(processes: impl IntoIterator<Item = &'a Recipient>) -> String {
    Vec::from_iter(processes.into_iter().map(Recipient::to_string)).join(", ")
}

/// Returns when every process has exited, or at `deadline`.
pub(super) async fn wait_for_exit(tree: &mut ProcessTree, deadline: Instant) {
    while Instant::now() < deadline && !tree.running().is_empty() {
        sleep_until(deadline.min(Instant::now() + POLL_INTERVAL)).await;
    }
}
