//! Keeps the command of `lock` and its descendants from outliving the lock.
//!
//! After a signal or a failure of the command, the lock is held until they have all exited. A
//! command that ends by itself keeps its daemons, which are the processes in other sessions. If
//! renewals fail, the processes are stopped on this schedule, which starts when the last
//! acknowledged renewal was sent:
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
use tokio::sync::oneshot;
use tokio::time::{Instant, timeout};

use super::process_tree::{ProcessTree, Recipient};
use super::shutdown::{POLL_INTERVAL, Shutdown, listed, wait_for_exit};
use super::signals::{Interruption, Signals};
use crate::client::{Mutex, Session as Lease};
use crate::cmd::ctl::args::Stop;
use crate::cmd::ctl::exec::{self, Ended};
use crate::cmd::{Error, Exit, Mode};

/// The time between the signals if the lock is already gone, so that another holder may be running.
const DELETED_GRACE: Duration = Duration::from_secs(1);
/// The time that the rest of a failed job gets before SIGTERM, so that a logger can store the error.
const FAILURE_GRACE: Duration = Duration::from_secs(1);

/// Runs the command, and returns how it ended. Fails after a lost lock or a second signal.
pub(super) async fn run(
    words: &[OsString],
    variables: &[(&str, OsString)],
    lease: &Lease,
    mutex: &Mutex,
    listener: &mut Stop,
) -> Result<Result<(), Ended>, Error> {
    if lease.is_overdue() {
        return Err(lost("so the command was not started", mutex.lost().await.reason()));
    }
    let mut signals = Signals::listen(listener)?;
    let not_started = |error| Ended::NotStarted { name: words[0].clone(), error };
    let mut tree = match ProcessTree::spawn(exec::command(words, variables, true)) {
        Ok(tree) => tree,
        Err(error) => return Ok(Err(not_started(error))),
    };
    let mut shutdown = Shutdown::default();
    let (sender, first_signal) = oneshot::channel();
    let guarded = async {
        let cause = tokio::select! {
            biased;
            loss = mutex.lost() => loss.reason(),
            status = supervise(&mut tree, &mut shutdown, first_signal, lease.ttl()) => {
                return Ok(status);
            }
        };
        let survivors = shutdown.stop(&mut tree, kill_time(lease)).await;
        if survivors.is_empty() {
            return Err(lost("so the command was stopped", cause));
        }
        Err(lost("but the command could not be stopped", cause).hint(end_yourself(&survivors)))
    };
    tokio::select! {
        biased;
        () = signals.until_second(sender) => Err(abort(&mut tree, &mut shutdown).await),
        status = guarded => Ok(match status? {
            Ok(status) if status.success() => Ok(()),
            Ok(status) => Err(Ended::Status(status)),
            Err(error) => Err(not_started(error)),
        }),
    }
}

fn lost(outcome: &str, cause: impl std::fmt::Display) -> Error {
    Error::with(Exit::Conflict, format!("lost the lock, {outcome}: {cause}"))
}

fn end_yourself(survivors: &[Recipient]) -> String {
    format!("end these processes yourself: {}", listed(survivors))
}

/// Returns when the processes get SIGKILL, if the lock is lost now.
fn kill_time(lease: &Lease) -> Instant {
    let latest = lease.confirmed_at() + lease.ttl() * 9 / 10;
    if lease.is_overdue() { latest } else { latest.min(Instant::now() + DELETED_GRACE) }
}

/// Returns the command's status once the lock may be released.
async fn supervise(
    tree: &mut ProcessTree,
    shutdown: &mut Shutdown,
    mut first_signal: oneshot::Receiver<Interruption>,
    grace: Duration,
) -> io::Result<ExitStatus> {
    let mut command = pin!(maybe_done(tree.wait()));
    let mut interruption = tokio::select! {
        biased;
        signal = &mut first_signal => signal.ok(),
        () = &mut command => None,
    };
    if interruption.is_none() {
        // Wait briefly for a signal. A command that handles a signal to the whole group can exit
        // before this process sees it.
        interruption = timeout(POLL_INTERVAL, &mut first_signal).await.ok().and_then(Result::ok);
    }
    let has_succeeded =
        matches!(command.as_mut().output_mut(), Some(Ok(status)) if status.success());
    match interruption {
        Some(Interruption::CtrlC) => {
            // Give the command time to exit first, because SIGTERM would abort the cleanup that the
            // command has just started.
            let _ = timeout(grace, &mut command).await;
            shutdown.stop_and_wait(tree, grace).await;
        }
        Some(Interruption::Other) => shutdown.stop_and_wait(tree, grace).await,
        // Whatever a successful command leaves running is meant to stay.
        None if has_succeeded => {}
        None => {
            tree.exclude_daemons();
            tokio::select! {
                () = wait_for_exit(tree, Instant::now() + FAILURE_GRACE) => {}
                _ = first_signal => {}
            }
            shutdown.stop_and_wait(tree, grace).await;
        }
    }
    command.as_mut().await;
    command.take_output().expect("the future has completed")
}

/// Kills the processes at once, and returns the error with which `lock` ends.
async fn abort(tree: &mut ProcessTree, shutdown: &mut Shutdown) -> Error {
    let survivors = shutdown.kill(tree).await;
    let error = Error::with(Exit::Status(130), "interrupted by a second signal");
    if survivors.is_empty() {
        return error;
    }
    let error = error.map_text(|text| format!("{text}; the lock stays until its lease expires"));
    // After an error that is already reported, the caller does not revoke the lease.
    Error::reported(error.hint(end_yourself(&survivors)).report(Mode::Native))
}
