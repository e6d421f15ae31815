//! The progress and the errors of a rolling restart.

use std::io;
use std::time::Duration;

use crate::client::Error;
use crate::client::members::SelectError;
use crate::ops::leadership::LeaderMove;
use crate::ops::membership::ClusterObservation;
use crate::pb::etcdserverpb::Member;

/// Receives each step. A dry run reports the steps that it would take.
pub(super) type Reporter<'r> = &'r mut dyn FnMut(RestartEvent<'_>) -> io::Result<()>;

#[derive(Debug)]
pub(crate) enum RestartEvent<'e> {
    /// The run goes on without its lock, for this reason.
    Unlocked(&'e str),
    /// This repeats while the obstacle lasts.
    Waiting(&'e RestartObstacle),
    LeaderMove {
        from: &'e Member,
        step: LeaderMove<'e>,
    },
    CanStop {
        member: &'e Member,
        cluster: &'e ClusterObservation,
    },
    /// The cluster has no quorum without the member, and the run is forced.
    Outage(&'e Member),
    /// The hook is about to run. `version` is `None` if the member does not answer.
    Restarting {
        member: &'e Member,
        version: Option<&'e str>,
        proof: RestartProof,
    },
    /// The hook has ended, and nothing shows a restart yet. This repeats.
    AwaitsStop(&'e Member),
    /// This repeats until the member is back.
    AwaitsReturn(&'e Member),
    /// A member that was down answers again. Its supervisor may have started it, so the run waits
    /// in case the hook still stops it.
    AwaitsLateStop(&'e Member),
    /// All members are back, but the run can no longer revoke its lease.
    AwaitsLockExpiry,
    Back {
        member: &'e Member,
        old_version: Option<&'e str>,
        new_version: &'e str,
        proof: RestartProof,
        took: Duration,
    },
}

/// What shows that a member has restarted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RestartProof {
    /// A held connection breaks, and the start time in the metrics changes.
    StartTime,
    /// A held connection breaks. A tunnel that drops would look the same.
    Connection,
    /// The member accepted no connection before the hook ran, and now it answers.
    Answer,
}

/// Why the next member may not stop yet.
#[derive(Debug)]
pub(crate) enum RestartObstacle {
    Request(Error),
    /// This run did not renew its lock in time. The lock's lease exists, but another run may hold
    /// it by now.
    LapsedLock,
    NotWorking {
        name: String,
        reason: String,
    },
    CannotStop {
        member: Member,
        cluster: Box<ClusterObservation>,
    },
}

#[derive(Debug)]
pub(crate) struct HookFailure {
    /// Continues "the command", as in "failed: exit status 1".
    pub(crate) reason: String,
    pub(crate) has_started: bool,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum RestartError {
    #[error(transparent)]
    Report(#[from] io::Error),
    #[error(transparent)]
    Request(#[from] Error),
    #[error(transparent)]
    Select(#[from] SelectError),
    #[error("another run of `member restart` holds the lock, or has just failed")]
    Locked,
    #[error("{name} does not answer: {reason}")]
    Silent { name: String, reason: String },
    #[error("{0} is no longer a member")]
    Removed(String),
    #[error("with fewer than 3 voters, the cluster stops serving while a voter restarts")]
    TooFewVoters,
    #[error("the cluster has raised a {0} alarm")]
    NewAlarm(&'static str),
    #[error("the next member cannot stop")]
    Blocked(Box<RestartObstacle>),
    #[error("cannot hold a connection to {name}, which would show its restart: {reason}")]
    NoConnection { name: String, reason: String },
    #[error("the command for {name} {reason}")]
    Hook { name: String, reason: String },
    #[error("{0} did not restart")]
    NotRestarted(String),
    #[error("{name} did not come back")]
    NotBack { name: String, reason: String },
    #[error("another cluster, {cluster_id:x}, answers at the address of {name}")]
    OtherCluster { name: String, cluster_id: u64 },
    #[error("{name} came back at revision {after}, but the cluster was at {before}")]
    LostData { name: String, before: i64, after: i64 },
    #[error("interrupted")]
    Interrupted,
}

impl From<RestartObstacle> for RestartError {
    fn from(obstacle: RestartObstacle) -> Self {
        Self::Blocked(Box::new(obstacle))
    }
}
