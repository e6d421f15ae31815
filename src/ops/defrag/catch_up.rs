//! Waits until a member has caught up, before and after its turn.

use std::io;
use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::report::{DefragCallback, DefragEvent, OnlineDefragError};
use crate::ops::leadership::is_leader;
use crate::ops::survey::MemberProbe;

const MAX_WAIT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Whether a member may be defragmented.
pub(super) enum Turn {
    CaughtUp,
    /// The member cannot catch up, and no leader sends it a snapshot.
    WithoutQuorum,
    Skipped,
}

/// Only a member that `is_alone` in the run gets its turn without a quorum.
pub(super) async fn before_turn(
    member: &MemberProbe,
    is_alone: bool,
    timeout: Duration,
    report: DefragCallback<'_>,
) -> io::Result<Turn> {
    let endpoint = &member.name;
    let deadline = Instant::now() + timeout.min(MAX_WAIT);
    let mut has_reported = false;
    loop {
        let status = member.status().await.required();
        if is_alone && status.as_ref().is_ok_and(|status| status.leader == 0) {
            return Ok(Turn::WithoutQuorum);
        }
        let Err(gap) = member.confirm_caught_up().await else { return Ok(Turn::CaughtUp) };
        if is_alone && status.as_ref().is_ok_and(is_leader) {
            return Ok(Turn::WithoutQuorum);
        }
        if !has_reported {
            has_reported = true;
            report(DefragEvent::AwaitsCatchUp { endpoint })?;
        } else if Instant::now() >= deadline {
            let reason = &format!("it has not caught up ({})", gap.reason);
            return report(DefragEvent::Behind { endpoint, reason }).map(|()| Turn::Skipped);
        }
        sleep(POLL_INTERVAL).await;
    }
}

/// Waits until the member has applied the writes that it missed.
pub(super) async fn after_turn(member: &MemberProbe) -> Result<(), OnlineDefragError> {
    let started = Instant::now();
    while member.confirm_caught_up().await.is_err() {
        if started.elapsed() >= MAX_WAIT {
            return Err(OnlineDefragError::Lagging {
                endpoint: member.name.clone(),
                after: MAX_WAIT,
            });
        }
        sleep(POLL_INTERVAL).await;
    }
    Ok(())
}
