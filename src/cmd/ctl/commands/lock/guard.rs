//! Keeps the command of `lock` and its descendants from outliving the lock.
//!
//! After a signal or a failure of the command, the lock is held until they have all exited. If
//! renewals fail, they are stopped on this schedule, which starts when the last acknowledged
//! renewal was sent:
//!
//! ```text
//! sent                       2/3 TTL    9/10 TTL   TTL
//!  ├──────────────────────────┼──────────┼──────────┤
//!                           SIGTERM    SIGKILL    another holder can start
//! ```

use std::ffi::OsString;
use std::io;
use std::pin::pin;
use std::process::ExitStatus;
use std::time::Duration;

use futures_util::future::maybe_done;
use rustix::process::Signal;
use tokio::time::{Instant, sleep, sleep_until, timeout};

use super::process_tree::ProcessTree;
use super::signals::{Interruption, Signals};
use crate::client::{Mutex, Session as Lease, run_on_thread};
use crate::cmd::ctl::args::Stop;
use crate::cmd::ctl::exec::{self, Ended};
use crate::cmd::output::warn;
use crate::cmd::{Error, Exit};

const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// The time between the signals if the lock is already gone, so that another holder may be running.
const DELETED_GRACE: Duration = Duration::from_secs(1);
/// The time that the rest of a failed job gets before SIGTERM, so that a logger can store the error.
const FAILURE_GRACE: Duration = Duration::from_secs(1);
/// The longest wait for processes to disappear after SIGKILL.
const KILL_TIMEOUT: Duration = Duration::from_secs(2);

/// Runs the command, and returns how it ended. Fails if the lock was lost, after stopping it.
pub(super) async fn run(
    words: &[OsString],
    variables: &[(&str, OsString)],
    lease: &Lease,
    mutex: &Mutex,
    listener: &mut Stop,
) -> Result<Result<(), Ended>, Error> {
    let lost =
        |outcome, cause| Error::with(Exit::Conflict, format!("lost the lock, {outcome}: {cause}"));
    if lease.is_overdue() {
        return Err(lost("so the command was not started", mutex.lost().await.reason()));
    }
    let mut signals = Signals::listen(listener)?;
    let not_started = |error| Ended::NotStarted { name: words[0].clone(), error };
    let mut tree = match ProcessTree::spawn(exec::command(words, variables, true)) {
        Ok(tree) => tree,
        Err(error) => return Ok(Err(not_started(error))),
    };
    let cause = tokio::select! {
        biased;
        loss = mutex.lost() => loss.reason(),
        status = supervise(&mut tree, &mut signals, lease.ttl()) => return Ok(match status {
            Ok(status) if status.success() => Ok(()),
            Ok(status) => Err(Ended::Status(status)),
            Err(error) => Err(not_started(error)),
        }),
    };
    // Nothing is printed before the command has ended, because a full pipe would delay the signals.
    let latest = lease.confirmed_at() + lease.ttl() * 9 / 10;
    let kill_at =
        if lease.is_overdue() { latest } else { latest.min(Instant::now() + DELETED_GRACE) };
    let survivors = stop(&mut tree, kill_at).await;
    if survivors.is_empty() {
        return Err(lost("so the command was stopped", cause));
    }
    Err(lost("but the command could not be stopped", cause)
        .hint(format!("end these processes yourself: {}", listed(&survivors))))
}

/// Returns the command's status once the lock may be released.
///
/// A command that succeeds may have started a daemon on purpose, which is left running.
async fn supervise(
    tree: &mut ProcessTree,
    signals: &mut Signals<'_>,
    grace: Duration,
) -> io::Result<ExitStatus> {
    let mut command = pin!(maybe_done(tree.wait()));
    let interruption = tokio::select! {
        biased;
        interruption = signals.next() => Some(interruption),
        () = &mut command => None,
    };
    if interruption == Some(Interruption::CtrlC) {
        // SIGTERM would abort the cleanup that the command has just started.
        tokio::select! {
            _ = timeout(grace, &mut command) => {}
            _ = signals.next() => {}
        }
    }
    let has_succeeded =
        matches!(command.as_mut().output_mut(), Some(Ok(status)) if status.success());
    if interruption.is_none() && !has_succeeded {
        tokio::select! {
            () = wait_for_exit(tree, Instant::now() + FAILURE_GRACE) => {}
            _ = signals.next() => {}
        }
    }
    // A command that handles a signal to the whole group can exit before this process sees it.
    if interruption.is_some()
        || !has_succeeded
        || timeout(POLL_INTERVAL, signals.next()).await.is_ok()
    {
        stop_and_wait(tree, grace).await;
    }
    command.as_mut().await;
    command.take_output().expect("the future has completed")
}

/// Stops the tree, and waits for any process that cannot be killed, such as another user's.
async fn stop_and_wait(tree: &mut ProcessTree, grace: Duration) {
    let survivors = stop(tree, Instant::now() + grace).await;
    if survivors.is_empty() {
        return;
    }
    let text = format!(
        "holding the lock until these processes exit, because they cannot be killed: {}",
        listed(&survivors)
    );
    // A full pipe must not block the renewals.
    let _ = run_on_thread(move || warn(text)).await;
    while !tree.signal(Signal::KILL).is_empty() {
        sleep(KILL_TIMEOUT).await;
    }
}

fn listed(pids: &[i32]) -> String {
    pids.iter().map(i32::to_string).collect::<Vec<_>>().join(" ")
}

/// Returns when every process has exited, or at `deadline`.
async fn wait_for_exit(tree: &mut ProcessTree, deadline: Instant) {
    while Instant::now() < deadline && !tree.running().is_empty() {
        sleep_until(deadline.min(Instant::now() + POLL_INTERVAL)).await;
    }
}

/// Sends SIGTERM, and SIGKILL at `kill_at`. Returns the IDs of the processes that outlive both.
async fn stop(tree: &mut ProcessTree, kill_at: Instant) -> Vec<i32> {
    tree.signal(Signal::TERM);
    wait_for_exit(tree, kill_at).await;
    // A process can fork between the listing and its signal, so this repeats.
    let give_up = Instant::now() + KILL_TIMEOUT;
    loop {
        let signaled = tree.signal(Signal::KILL);
        if signaled.is_empty() || Instant::now() >= give_up {
            return signaled;
        }
        sleep(POLL_INTERVAL).await;
    }
}
