//! Names that earlier releases exported. New code does not use them.

use std::sync::Arc;

use super::maintenance::snapshot::Trigger;
use super::{
    Applier, Cluster, ClusterState, Conf, MemberChange, MembersRefused, Node, NodeStatus, Rules,
    RunState, Snapshots, Unanswered,
};
use crate::store;

pub use super::{
    AppliedBatch as Done, ApplyOptions as Applying, BatchResult as Stepped, ClusterState as Known,
    CompactionHash as Kept, DefragmentError as Defragment, ListenerKind as Door,
    NodeStatus as Facts, REQUEST_TIMEOUT as PATIENCE, RESERVED_FILES as OWN_FILES,
    RunState as Life, TimeToLive as Left, UnsupportedEntry as Unserved, WriteRequest as Checked,
    is_write_error as of_writing,
};
pub use crate::os::signals::ignore_signal;

impl Node {
    pub fn afford(&self, cost: u64) -> Result<(), store::Refusal> {
        self.check_quota(cost)
    }

    pub async fn ask<T: Send + 'static>(
        &self,
        query: impl FnOnce(&mut Applier) -> T + Send + 'static,
    ) -> Result<T, Unanswered> {
        self.query(query).await
    }

    pub fn facts(&self) -> NodeStatus {
        self.status()
    }

    pub fn known(&self) -> Arc<ClusterState> {
        self.cluster_state()
    }

    pub fn life(&self) -> RunState {
        self.run_state()
    }

    pub fn may_change_members(&self, change: &MemberChange) -> Result<(), MembersRefused> {
        self.validate_member_change(change)
    }
}

impl Cluster {
    pub fn may(
        &self,
        change: &MemberChange,
        id: u64,
        rules: Rules,
    ) -> Result<Conf, MembersRefused> {
        self.validate_change(change, id, rules)
    }
}

impl Snapshots {
    #[doc(hidden)]
    pub fn because(&self) -> (bool, u64, u64) {
        let Trigger { forced, last, count } = self.trigger();
        (forced, last, count)
    }
}
