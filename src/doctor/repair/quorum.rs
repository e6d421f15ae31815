//! What a plan knows about the quorum, and the ways out of a lost one.

use super::{DataPersistence, Fix, RepairPlan, Site, unused};

/// What the doctor knows about a member's cluster.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct ClusterFacts {
    /// The number of voters, or 0 if it is unknown.
    pub(crate) voters: usize,
    /// A client must log in with a password, which needs a quorum.
    pub(crate) needs_login: bool,
    /// The leader's metrics are out of reach, so `--if-safe` cannot prove that a member is down.
    pub(crate) hides_metrics: bool,
    /// `None` unless the member has answered.
    pub(crate) view: Option<QuorumView>,
}

/// The state of the voters when a member answered.
#[derive(Debug, Clone, Copy)]
pub(crate) struct QuorumView {
    pub(crate) has_quorum: bool,
    /// The member is part of a quorum, and too few other voters could store an entry without it.
    pub(crate) is_needed: bool,
    /// The other voters have a quorum once those that lag have caught up.
    pub(crate) catching_up_suffices: bool,
    pub(crate) all_voters_answer: bool,
}

/// Says how to go on if a cluster has lost its quorum. Its members probably have the same storage.
pub(crate) fn without_quorum<'a>(mut sites: impl Iterator<Item = &'a Site>) -> &'static str {
    if sites.any(|site| matches!(site.storage, DataPersistence::Volatile(_))) {
        "do not stop a member that runs, because that erases its data; restore its `ekctl snapshot \
         save` on a lasting volume"
    } else {
        "save each member that answers, stop all members, and run `ekutl doctor --quorum-lost \
         DIR...` on all data directories that are left"
    }
}

/// Plans how to save the data of a running member without a quorum, if a stop would erase it.
pub(crate) fn rescue(site: &Site) -> Option<RepairPlan> {
    let DataPersistence::Volatile(kind) = site.storage else { return None };
    let save = RepairPlan::ekctl(
        format!(
            "Do not stop a member that runs, because its data is on {kind}. If it has ever served, \
             save a snapshot."
        ),
        [Fix::Backup { file: unused("rescued".as_ref(), ".db") }],
    );
    Some(save.then(RepairPlan::manual(
        "If the others run, open the network between the peer URLs in both directions. If most \
         have stopped and lost their data, restore the snapshot on lasting volumes, as the guide \
         \"Back up and restore\" describes (docs/guides/backup-restore.md).",
    )))
}
