//! Notices a member that loses its data, and then forms a new, empty cluster.
//!
//! A member also starts without data when it is new, when it replaces another, and when it joins a
//! restored cluster. It then follows a leader that has the data. A log file that several clusters
//! share in turn has another data directory, peer URL or member list for each.

use super::History;
use crate::base::causes::CauseId;
use crate::deployment::server_log::Time;
use crate::deployment::server_log::collect::fact::{
    ProblemSubject, Proof, Sighting, StartStep, Symptom,
};
use crate::deployment::server_log::report::{LogSpan, ProblemPhase, SettingChange};

/// After a change of one of these settings, the earlier data is not this member's.
const IDENTITY: [&str; 3] = ["data-dir", "initial-advertise-peer-urls", "initial-cluster"];

/// The lowest term in which a new cluster has a leader.
const FIRST_TERM: u64 = 2;

/// What has become of a member's data.
#[derive(Debug, Clone, Copy, Default)]
pub(super) enum Lineage {
    /// Nothing shows that the member had data.
    #[default]
    New,
    HasData,
    /// The member has started without its data, and is not ready yet.
    Lost {
        /// The last term that it saw with its data, or 0.
        old_term: u64,
        first_leader: Option<Sighting>,
    },
}

impl Lineage {
    pub(super) fn start(&mut self, step: StartStep, term: u64) {
        match (step, *self) {
            (StartStep::NewWal, Self::HasData) => {
                *self = Self::Lost { old_term: term, first_leader: None };
            }
            // The member found a WAL again, so its data may have been restored.
            (StartStep::ExistingWal, Self::Lost { .. }) => *self = Self::HasData,
            _ => {}
        }
    }

    pub(super) fn change_settings(&mut self, changes: &[SettingChange]) {
        if changes.iter().any(|change| IDENTITY.contains(&change.setting)) {
            *self = Self::New;
        }
    }

    pub(super) fn see_leader(&mut self, sighting: Sighting) {
        if let Self::Lost { first_leader, .. } = self {
            first_leader.get_or_insert(sighting);
        }
    }
}

impl History<'_> {
    /// Judges the start of a member that has become ready at `time`.
    pub(super) fn check_lineage(&mut self, member: usize, time: Time) {
        let process = &mut self.processes[member];
        let lineage = std::mem::replace(&mut process.lineage, Lineage::HasData);
        let Lineage::Lost { old_term, first_leader: Some(leader) } = lineage else { return };
        // The cluster is new if this member won the election, or if the term fell, which it never
        // does within one cluster. An equal term counts only with the state `new`, because a member
        // that joins can meet its old term again.
        let is_new_cluster = leader.is_win
            || match self.settings.value(member, "initial-cluster-state") {
                Some("new") => leader.term <= old_term.max(FIRST_TERM),
                Some(_) => false,
                None => leader.term < old_term,
            };
        if is_new_cluster && !self.roster.interleaved {
            let span = LogSpan { last: time, ..self.events[process.event].span.clone() };
            let symptom =
                Symptom::new(ProblemSubject::new(CauseId::EmptyCluster, None), Proof::Direct);
            self.problem(member, ProblemPhase::Running, symptom, &span, false);
        }
    }
}
