//! Makes a member report its current size in use.
//!
//! etcd counts the pages that a compaction has freed only at a later commit of its backend. A full
//! or idle cluster makes no such commit, so its status keeps the size from before the compaction.

use std::time::Duration;

use crate::base::release::Version;
use crate::client::{Client, Error};
use crate::ops::survey::alarmed;
use crate::pb::errors;
use crate::pb::etcdserverpb::alarm_request::AlarmAction;
use crate::pb::etcdserverpb::{AlarmRequest, AlarmType, CompactionRequest, StatusResponse};

/// Every store has this revision compacted, even a new one.
const COMPACTED_REVISION: i64 = -1;
/// The owner of a temporary alarm. etcd accepts any ID.
const NO_MEMBER: u64 = u64::MAX;
/// A commit can end the compaction, two can be needed to release its pages from the previous read
/// transactions, and the next one counts them. The rest is a margin. The number must be even.
const COMMITS: usize = 6;

/// Returns a later status than `status`, after several commits that change no key and no history.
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
    // etcd 3.4 skips an empty commit. A second NOSPACE alarm is a write that has no effect.
    let needs_write = Version::parse(&status.version).is_some_and(|it| it.minor < 5)
        && !alarmed([&status].into_iter(), "NOSPACE").is_empty();
    for action in [AlarmAction::Activate, AlarmAction::Deactivate].repeat(COMMITS / 2) {
        if needs_write {
            let (action, alarm) = (action.into(), AlarmType::Nospace.into());
            member.alarm(AlarmRequest { action, member_id: NO_MEMBER, alarm }).await?;
        }
        let request = CompactionRequest { revision: COMPACTED_REVISION, physical: true };
        let reply = member.within(work_timeout).compact(request).await;
        // The member keeps its old figure. If it does not work, the checks before its turn say so.
        if !needs_write && reply.is_err_and(|error| !error.is(errors::COMPACTED)) {
            break;
        }
    }
    member.status().await
}
