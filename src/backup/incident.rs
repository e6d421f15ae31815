//! The events that an operator must learn of, as a backup stores them.

use std::fmt;

use serde::Serialize;

use super::BackupTime;
use super::format::{Header, Incident, Origin, State, reason};

/// A head has the incidents of its own chain and of earlier ones, up to this many.
const MAX_STORED: usize = 16;

/// The values of [`Incident::kind`].
pub(super) mod kind {
    pub(crate) const GAP: &str = "gap";
    pub(crate) const HISTORY_CHANGED: &str = "history-changed";
    pub(crate) const DAMAGED: &str = "damaged";
    pub(crate) const SNAPSHOT_OVERDUE: &str = "snapshot-overdue";
}

impl Incident {
    /// Returns what the start of a chain says about the end of its predecessor.
    pub(super) fn at_start(origin: &Origin, previous: Option<&State>) -> Option<Self> {
        let gap = previous.and_then(|state| origin.gap_after(state.revision));
        let kind = match &*origin.reason {
            reason::HISTORY_CHANGED => kind::HISTORY_CHANGED,
            reason::DAMAGED => kind::DAMAGED,
            _ => gap.map(|_| kind::GAP)?,
        };
        let [first_revision, last_revision] = gap.unwrap_or_default();
        Some(Self {
            kind: kind.to_owned(),
            chain: origin.name.clone(),
            start: previous.map_or(origin.time, |state| state.time.min(origin.time)),
            end: origin.time,
            first_revision,
            last_revision,
        })
    }

    pub(super) fn is_gap_before(&self, chain: &str) -> bool {
        self.kind == kind::GAP && self.chain == chain
    }

    pub(super) fn is_open(&self) -> bool {
        self.end == 0
    }
}

impl State {
    pub(super) fn has_gap_before(&self, chain: &str) -> bool {
        self.incidents.iter().any(|incident| incident.is_gap_before(chain))
    }

    /// Corrects the gap before `chain`, now that the earlier chains reach `revision`.
    pub(super) fn shorten_gap(&mut self, chain: &str, revision: i64) {
        self.incidents.retain(|it| !it.is_gap_before(chain) || revision < it.last_revision);
        for gap in self.incidents.iter_mut().filter(|it| it.is_gap_before(chain)) {
            gap.first_revision = gap.first_revision.max(revision + 1);
        }
    }

    /// The oldest incident makes room. Any period that includes it also includes the later ones.
    pub(super) fn add_incident(&mut self, incident: Incident) {
        self.incidents.push(incident);
        self.incidents.drain(..self.incidents.len().saturating_sub(MAX_STORED));
    }
}

impl Header {
    /// Ends the incidents that this new chain resolves, and corrects times that lie after `now`.
    ///
    /// Readers learn of the chain's own incident only now. If that incident ended at the snapshot's
    /// time, a slow upload would move it out of the period that monitoring checks.
    pub(super) fn end_incidents(&mut self, now: BackupTime) {
        for incident in &mut self.state.incidents {
            let ends_now = incident.is_open() || incident.chain == self.origin.name;
            incident.start = incident.start.min(now.0);
            incident.end = if ends_now { now.0 } else { incident.end.min(now.0) };
        }
    }

    pub(super) fn incidents(&self) -> impl Iterator<Item = IncidentSummary> {
        self.state.incidents.iter().map(IncidentSummary::from)
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(crate) struct IncidentSummary {
    pub(crate) kind: String,
    /// The chain that began after the incident, or whose snapshot became too old.
    pub(crate) chain: String,
    pub(crate) start: BackupTime,
    /// `None` if the incident goes on.
    pub(crate) end: Option<BackupTime>,
    /// The first and last revision that cannot be restored.
    pub(crate) revisions: Option<[i64; 2]>,
}

impl From<&Incident> for IncidentSummary {
    fn from(incident: &Incident) -> Self {
        let revisions = [incident.first_revision, incident.last_revision];
        Self {
            kind: incident.kind.clone(),
            chain: incident.chain.clone(),
            start: BackupTime(incident.start),
            end: (!incident.is_open()).then_some(BackupTime(incident.end)),
            revisions: (incident.first_revision > 0).then_some(revisions),
        }
    }
}

impl IncidentSummary {
    /// Returns whether the incident ended at or after `time`, or goes on.
    pub(crate) fn is_since(&self, time: BackupTime) -> bool {
        self.end.is_none_or(|end| end >= time)
    }
}

impl fmt::Display for IncidentSummary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { chain, start, .. } = self;
        let Some(end) = self.end else {
            return match &*self.kind {
                kind::SNAPSHOT_OVERDUE => write!(f, "a snapshot has been overdue since {start}"),
                other => write!(f, "{other:?} since {start}"),
            };
        };
        match (&*self.kind, self.revisions) {
            (kind::GAP, Some([first, last])) => {
                write!(f, "revisions {first} to {last} were not recorded between {start} and {end}")
            }
            (kind::HISTORY_CHANGED, _) => write!(
                f,
                "the cluster was restored or replaced between {start} and {end}; {chain} begins \
                 the new history"
            ),
            (kind::DAMAGED, _) => write!(f, "{chain} replaced a damaged chain at {end}"),
            (kind::SNAPSHOT_OVERDUE, _) => {
                write!(f, "a snapshot was overdue from {start} to {end}")
            }
            (other, _) => write!(f, "{other:?} from {start} to {end}"),
        }
    }
}
