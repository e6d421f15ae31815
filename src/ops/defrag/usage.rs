//! Makes a member report its current size in use.
//!
//! etcd counts the pages that a compaction has freed only at a later commit of its backend. A full
//! or idle cluster makes no such commit, so its status keeps the size from before the compaction.

use std::pin::pin;
use std::time::Duration;

use tokio::time::{sleep, timeout};

use super::rolling::PROBE_TIMEOUT;
use crate::base::os::signals::DelayedTermination;
use crate::client::{Client, Error};
use crate::ops::survey::alarmed;
use crate::pb::etcdserverpb::alarm_request::AlarmAction;
use crate::pb::etcdserverpb::{AlarmRequest, AlarmType, CompactionRequest, StatusResponse};

/// Every store has this revision compacted, even a new one.
const COMPACTED_REVISION: i64 = -1;
/// The owner of a temporary alarm. etcd accepts any ID.
const NO_MEMBER: u64 = u64::MAX;
/// By default, etcd commits a pending write within 100 ms.
const COMMIT_TIME: Duration = Duration::from_millis(150);
/// Two commits can be needed to release the pages from the previous read transactions, and the next
/// one counts them. The last is a margin.
const COMMITS_DURING_ALARM: usize = 4;

/// Returns a later status than `status`, after a commit that changes no key and no history.
///
/// etcd rejects a physical compaction of a compacted revision, but it first waits for a running
/// compaction, and commits.
pub(super) async fn measure(
    member: &Client,
    status: StatusResponse,
    work_timeout: Duration,
) -> Result<StatusResponse, Error> {
    if status.leader == 0 {
        return Ok(status);
    }
    // Wait first, so that the forced commit is not the one that ends a recent compaction.
    sleep(COMMIT_TIME).await;
    let request = CompactionRequest { revision: COMPACTED_REVISION, physical: true };
    // Ignore the result. The rejection is expected, and after another error the member keeps its
    // old size in use. If the member does not work, the checks before its turn say so.
    let _ = member.within(work_timeout).compact(request).await;
    // During a NOSPACE alarm, force commits by raising and clearing a second one, which has no
    // other effect. etcd 3.4 skips an empty commit, and an old size in use would keep a full
    // cluster full.
    for _ in 0..COMMITS_DURING_ALARM {
        let status = member.status().await?;
        if alarmed([&status].into_iter(), "NOSPACE").is_empty() {
            return Ok(status);
        }
        finish_before_exit(raise_and_clear_alarm(member)).await?;
        sleep(COMMIT_TIME).await;
    }
    member.status().await
}

async fn raise_and_clear_alarm(member: &Client) -> Result<(), Error> {
    let request = |action: AlarmAction| AlarmRequest {
        action: action.into(),
        member_id: NO_MEMBER,
        alarm: AlarmType::Nospace.into(),
    };
    // Clear the alarm even if raising it has failed, because that request may still be applied.
    let raised = member.alarm(request(AlarmAction::Activate)).await;
    member.alarm(request(AlarmAction::Deactivate)).await?;
    raised.map(drop)
}

/// Runs `work`. A signal ends the process only afterwards, or after [`PROBE_TIMEOUT`].
async fn finish_before_exit<T>(work: impl Future<Output = T>) -> T {
    const POLL_INTERVAL: Duration = Duration::from_millis(50);
    let mut termination = DelayedTermination::begin();
    let mut work = pin!(work);
    while !termination.is_pending() {
        if let Ok(result) = timeout(POLL_INTERVAL, &mut work).await {
            return result;
        }
    }
    let _ = timeout(PROBE_TIMEOUT, work).await;
    drop(termination);
    // The signal has ended the process.
    std::future::pending().await
}
