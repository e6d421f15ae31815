//! Apply latency by request type.
//!
//! Each entry is charged the time until its whole batch is visible, since its client waits that
//! long.

use std::time::Duration;

use super::Count;
use crate::server::write::propose::{ClusterChange, WriteRequest};
use crate::store::Durations;
use crate::store::auth::AuthChange;

/// The values of etcd's `op` label.
pub(super) const OPERATIONS: [&str; 22] = [
    "Put",
    "DeleteRange",
    "Txn",
    "Compaction",
    "LeaseGrant",
    "LeaseRevoke",
    "LeaseCheckpoint",
    "Alarm",
    "ClusterVersionSet",
    "ClusterMemberAttrSet",
    "DowngradeInfoSet",
    "AuthEnable",
    "AuthDisable",
    "AuthUserAdd",
    "AuthUserDelete",
    "AuthUserChangePassword",
    "AuthUserGrantRole",
    "AuthUserRevokeRole",
    "AuthRoleAdd",
    "AuthRoleDelete",
    "AuthRoleGrantPermission",
    "AuthRoleRevokePermission",
];

fn operation_index(request: &WriteRequest) -> Option<usize> {
    Some(match request {
        WriteRequest::Put(_) => 0,
        WriteRequest::DeleteRange(_) => 1,
        WriteRequest::Txn(_) => 2,
        WriteRequest::Compact(_) => 3,
        WriteRequest::LeaseGrant(_) => 4,
        WriteRequest::LeaseRevoke(_) => 5,
        WriteRequest::LeaseCheckpoint(_) => 6,
        WriteRequest::Alarm(_) => 7,
        WriteRequest::Cluster(change) => match **change {
            ClusterChange::Version(_) => 8,
            ClusterChange::Attributes { .. } => 9,
            ClusterChange::Downgrade(_) => 10,
            ClusterChange::Nothing | ClusterChange::Conf(_) => return None,
        },
    })
}

/// The `[failed, succeeded]` entry counts of a batch, indexed like `OPERATIONS`.
#[derive(Debug, Default)]
pub struct ApplyTally([[u32; 2]; OPERATIONS.len()]);

impl ApplyTally {
    pub(in super::super) fn count(&mut self, request: &WriteRequest, succeeded: bool) {
        if let Some(index) = operation_index(request) {
            self.0[index][usize::from(succeeded)] += 1;
        }
    }

    pub(in super::super) fn count_auth(&mut self, change: &AuthChange, succeeded: bool) {
        if let Some(index) = OPERATIONS.iter().position(|name| *name == change.name()) {
            self.0[index][usize::from(succeeded)] += 1;
        }
    }

    /// Returns the total number of entries.
    pub(crate) fn all(&self) -> u32 {
        self.0.iter().flatten().sum()
    }
}

/// The apply metrics. Only the apply thread writes them.
#[derive(Debug)]
pub(in super::super) struct Applies {
    /// The `[failed, succeeded]` latencies, indexed like `OPERATIONS`.
    pub(super) took: [[Durations; 2]; OPERATIONS.len()],
    pub(super) slow: Count,
}

impl Default for Applies {
    /// Uses etcd's histogram buckets.
    fn default() -> Self {
        let durations = || Durations::new(Duration::from_micros(100), 20);
        let took = OPERATIONS.map(|_| [durations(), durations()]);
        Self { took, slow: Count::default() }
    }
}

impl Applies {
    pub(in super::super) fn record(&self, took: Duration, tally: &ApplyTally, slow: bool) {
        for (durations, counts) in self.took.iter().flatten().zip(tally.0.iter().flatten()) {
            if *counts > 0 {
                durations.record_many(took, (*counts).into());
            }
        }
        self.slow.add(slow.into());
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pb::etcdserverpb::{CompactionRequest, PutRequest};

    #[test]
    fn each_entry_is_charged_its_batch_duration() {
        let applies = Applies::default();
        let mut tally = ApplyTally::default();
        let put = WriteRequest::Put(PutRequest::default());
        tally.count(&put, true);
        tally.count(&put, true);
        tally.count(&put, false);
        tally.count(&WriteRequest::Compact(CompactionRequest::default()), true);
        tally.count(&WriteRequest::Cluster(Box::new(ClusterChange::Nothing)), true);
        applies.record(Duration::from_millis(3), &tally, true);
        let of = |name, succeeded: bool| {
            let index = OPERATIONS.iter().position(|own| *own == name).unwrap();
            let durations = &applies.took[index][usize::from(succeeded)];
            (durations.cumulative().last().unwrap().1, durations.total())
        };
        assert_eq!(of("Put", true), (2, Duration::from_millis(6)));
        assert_eq!(of("Put", false), (1, Duration::from_millis(3)));
        assert_eq!(of("Compaction", true), (1, Duration::from_millis(3)));
        assert_eq!((tally.all(), applies.slow.get()), (4, 1));
    }
}
