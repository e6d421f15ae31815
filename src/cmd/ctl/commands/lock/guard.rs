//! `lock --on-loss stop`: ends the command before its lease can expire.
//!
//! A server restarts the lease's timer after it receives a renewal. The lease therefore lasts for at
//! least one TTL from the moment when the last acknowledged renewal was sent.
//!
//! ```text
//! sent                       2/3 TTL    9/10 TTL   TTL
//!  ├──────────────────────────┼──────────┼──────────┤
//!                           SIGTERM    SIGKILL    another holder can start
//! ```

use std::ffi::OsString;
use std::pin::pin;
use std::time::Duration;

use rustix::process::Signal;
use tokio::time::{Instant, sleep, sleep_until};

use super::process_tree::ProcessTree;
use crate::client::{Mutex, Session as Lease};
use crate::cmd::ctl::exec::{self, Ended};
use crate::cmd::{Error, Exit};

const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// The time between the signals if the lock is already gone, so that another holder may be running.
const DELETED_GRACE: Duration = Duration::from_secs(1);
/// The longest wait for processes to disappear after SIGKILL.
const KILL_TIMEOUT: Duration = Duration::from_secs(2);

fn term_after(lease: &Lease) -> Duration {
    lease.ttl() * 2 / 3
}

fn kill_after(lease: &Lease) -> Duration {
    lease.ttl() * 9 / 10
}

/// Runs the command, and returns how it ended. Fails if the lock was lost, after stopping it.
pub(super) async fn run(
    words: &[OsString],
    variables: &[(&str, OsString)],
    lease: &Lease,
    mutex: &Mutex,
) -> Result<Result<(), Ended>, Error> {
    let lost =
        |outcome, cause| Error::with(Exit::Conflict, format!("lost the lock, {outcome}: {cause}"));
    if lease.confirmed_at().elapsed() >= term_after(lease) {
        return Err(lost("so the command was not started", overdue(lease).await));
    }
    let not_started = |error| Ended::NotStarted { name: words[0].clone(), error };
    let mut tree = match ProcessTree::spawn(exec::command(words, variables, true)) {
        Ok(tree) => tree,
        Err(error) => return Ok(Err(not_started(error))),
    };
    let cause = tokio::select! {
        biased;
        cause = loss(lease, mutex) => cause,
        status = tree.wait() => return Ok(match status {
            Ok(status) if status.success() => Ok(()),
            Ok(status) => Err(Ended::Status(status)),
            Err(error) => {
                // Nothing would notice the end of the command.
                stop(&mut tree, Instant::now()).await;
                Err(not_started(error))
            }
        }),
    };
    // Nothing is printed before the command has ended, because a full pipe would delay the signals.
    let latest = lease.confirmed_at() + kill_after(lease);
    let is_overdue = lease.confirmed_at().elapsed() >= term_after(lease);
    let kill_at = if is_overdue { latest } else { latest.min(Instant::now() + DELETED_GRACE) };
    let survivors = stop(&mut tree, kill_at).await;
    if survivors.is_empty() {
        return Err(lost("so the command was stopped", cause));
    }
    let pids: Vec<_> = survivors.iter().map(i32::to_string).collect();
    Err(lost("but the command could not be stopped", cause)
        .hint(format!("end these processes yourself: {}", pids.join(" "))))
}

/// Waits until the lock is lost or about to be, and returns the cause.
pub(super) async fn loss(lease: &Lease, mutex: &Mutex) -> String {
    tokio::select! {
        biased;
        gone = lease.gone() => gone.to_string(),
        () = mutex.deleted() => "its key was deleted".to_owned(),
        cause = overdue(lease) => cause,
    }
}

/// Waits until it is time for SIGTERM.
///
/// Meanwhile it renews every tenth of the TTL. At the usual third, an election could start with only
/// another third left.
async fn overdue(lease: &Lease) -> String {
    let mut renewal = pin!(sleep(Duration::ZERO));
    loop {
        let term_at = lease.confirmed_at() + term_after(lease);
        if Instant::now() >= term_at {
            let seconds = lease.confirmed_at().elapsed().as_secs_f64();
            return format!("no renewal of its lease was confirmed for {seconds:.1} s");
        }
        tokio::select! {
            () = sleep_until(term_at) => {}
            () = &mut renewal => {
                lease.renew_now();
                renewal.as_mut().reset(Instant::now() + lease.ttl() / 10);
            }
        }
    }
}

/// Sends SIGTERM, and SIGKILL at `kill_at`. Returns the IDs of the processes that outlive both.
async fn stop(tree: &mut ProcessTree, kill_at: Instant) -> Vec<i32> {
    tree.signal(Signal::TERM);
    while Instant::now() < kill_at && !tree.running().is_empty() {
        sleep_until(kill_at.min(Instant::now() + POLL_INTERVAL)).await;
    }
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
