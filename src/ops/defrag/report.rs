//! The progress and the errors of a rolling defragmentation.

use std::io;
use std::time::Duration;

use crate::client::Error;
use crate::ops::survey::{Transfer, Unchecked};

/// Receives each step when it is done. A dry run reports the steps that it would take.
pub(super) type DefragCallback<'r> = &'r mut dyn FnMut(DefragEvent<'_>) -> io::Result<()>;

/// One step. Sizes are in bytes.
#[derive(Debug)]
pub(crate) enum DefragEvent<'e> {
    /// The member was skipped, because learners reject defragmentation.
    Learner {
        endpoint: &'e str,
    },
    /// The endpoint was skipped, because it is a gRPC proxy.
    Proxy {
        endpoint: &'e str,
    },
    /// The member was skipped, because its database does not meet the `SizeCondition`.
    Skipped {
        endpoint: &'e str,
        size: i64,
        in_use: i64,
    },
    /// A dry run has applied the `SizeCondition` to a size in use that may be too high.
    Unmeasured {
        endpoint: &'e str,
    },
    /// The member was skipped, because it does not answer.
    Unreachable {
        endpoint: &'e str,
        took: Duration,
        error: &'e Error,
    },
    /// The member was skipped, because it has not caught up.
    Behind {
        endpoint: &'e str,
        reason: &'e str,
    },
    AwaitsCatchUp {
        endpoint: &'e str,
    },
    /// The run waits, because the member is sending its database.
    AwaitsTransfer {
        endpoint: &'e str,
        transfer: Transfer,
    },
    /// The run goes on without these checks.
    NotChecked(&'e Unchecked),
    Compacted {
        revision: i64,
    },
    /// `to` is the name of the new leader.
    LeaderMoved {
        endpoint: &'e str,
        to: &'e str,
    },
    /// The member is defragmented as the leader, although the cluster has other voters.
    StaysLeader {
        endpoint: &'e str,
        reason: &'e str,
    },
    /// `took` is `None` in a dry run.
    Defragmented {
        endpoint: &'e str,
        took: Option<Duration>,
        before: i64,
        after: Option<i64>,
    },
    Disarmed {
        alarms: usize,
    },
    /// The alarm is cleared, but this member may raise it again.
    AlarmMayReturn {
        member: &'e str,
        reason: &'e str,
    },
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum OnlineDefragError {
    #[error(transparent)]
    Request(#[from] Error),
    #[error(transparent)]
    Report(#[from] io::Error),
    /// Holds the description of an endpoint that belongs to another cluster.
    #[error("{0}")]
    Stray(String),
    #[error("{one} and {other} lead to the same member, so another member was not reached")]
    SameMember { one: String, other: String },
    #[error("{endpoint} does not answer, and may still be defragmenting")]
    Busy { endpoint: String },
    #[error("the cluster has no leader")]
    NoLeader,
    #[error("{endpoint} has no leader, although other members have one")]
    CutOff { endpoint: String },
    #[error("a CORRUPT alarm is active, and compaction would discard the evidence")]
    Corrupt,
    #[error("{endpoint} does not report its quota")]
    UnknownQuota { endpoint: String },
    #[error("{endpoint} is still sending {transfer}")]
    StillSending { endpoint: String, transfer: Transfer },
    #[error("cannot compact {endpoint}: {source}")]
    Compact { endpoint: String, source: Error },
    #[error("cannot defragment {endpoint}: {source}")]
    Defragment { endpoint: String, took: Duration, source: Box<Error> },
    #[error("{endpoint} did not catch up within {} s", after.as_secs())]
    Lagging { endpoint: String, after: Duration },
    #[error("the NOSPACE alarm stays active: {member} has {size} bytes, and its quota is {quota}")]
    StillFull { member: String, is_learner: bool, size: i64, quota: i64 },
}
