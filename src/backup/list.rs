//! Lists the restorable ranges of a backup, and its incidents.

use serde::Serialize;

use super::chain::{Chain, Extent};
use super::format::{Header, Incident, Period, State, reason};
use super::leftovers::Unfinished;
use super::monitor::displacement;
use super::{BackupCatalog, BackupTime, Error, IncidentSummary};

#[derive(Debug, Serialize)]
pub(crate) struct BackupListing {
    pub(crate) chains: Vec<ChainSummary>,
    pub(crate) unfinished: Vec<Unfinished>,
    /// When the newest chain was last known to have every revision.
    pub(crate) current_at: Option<BackupTime>,
    pub(crate) problems: Vec<String>,
    pub(crate) incidents: Vec<IncidentSummary>,
    /// Describes a cluster that has lost this location to another one.
    pub(crate) displaced: Option<String>,
    /// The name of each chain that reports a gap, and the last restorable revision before it.
    #[serde(skip)]
    gap_starts: Vec<(String, i64)>,
}

#[derive(Debug, Default, Serialize)]
pub(crate) struct ChainSummary {
    pub(crate) name: String,
    pub(crate) reason: String,
    history: String,
    cluster_id: String,
    #[serde(skip)]
    follows_pruned: bool,
    pub(crate) size_bytes: u64,
    pub(crate) encrypted: bool,
    pub(crate) recipients_digest: Option<String>,
    /// `verify` had no identity for this chain.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) checksums_only: bool,
    /// The snapshot has the revisions from this one on. They have no times before `restorable`.
    pub(crate) oldest_revision: Option<i64>,
    pub(crate) restorable: Option<Range>,
    pub(crate) imprecise: Vec<Range>,
    /// The first and last revision that are missing between the earlier chains and this one.
    pub(crate) gap_before: Option<[i64; 2]>,
    /// Only `verify` compares hashes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) hashes: Option<Hashes>,
}

#[derive(Debug, Serialize)]
pub(crate) struct Range {
    pub(crate) first_revision: i64,
    pub(crate) last_revision: i64,
    pub(crate) first_time: BackupTime,
    pub(crate) last_time: BackupTime,
}

/// The comparison of a replay with the server's hashes.
#[derive(Debug, Default, Serialize)]
pub(crate) struct Hashes {
    pub(crate) matched: u64,
    /// These hashes depend on rows that compaction may or may not have removed.
    pub(crate) skipped: u64,
    /// The revision of the last hash that matched.
    pub(crate) last_revision: Option<i64>,
}

impl BackupCatalog {
    /// Checks that all files are present, without reading them.
    pub(crate) fn list(&self) -> Result<BackupListing, Error> {
        self.list_with(Chain::survey)
    }

    pub(super) fn list_with(
        &self,
        survey: fn(&Chain) -> Result<Extent, Error>,
    ) -> Result<BackupListing, Error> {
        let mut listing = BackupListing::new(self)?;
        for (index, chain) in self.chains.iter().enumerate() {
            let extent = survey(chain)?;
            if extent.problem.is_none() || !self.is_pruned_since(index)? {
                listing.add(chain, extent, None);
            }
        }
        listing.displaced = displacement(&*self.chains[0].store, &listing.incidents)?;
        Ok(listing)
    }
}

impl BackupListing {
    pub(super) fn new(backup: &BackupCatalog) -> Result<Self, Error> {
        let problems = Vec::from_iter(backup.end_problem.clone());
        Ok(Self {
            chains: Vec::new(),
            unfinished: backup.unfinished()?,
            current_at: None,
            problems,
            incidents: Vec::new(),
            displaced: None,
            gap_starts: Vec::new(),
        })
    }

    pub(super) fn add(
        &mut self,
        chain: &Chain,
        extent: Extent,
        hashes: Option<Hashes>,
    ) -> &mut ChainSummary {
        let name = chain.name.clone();
        let size_bytes = chain.bytes();
        let mut summary = ChainSummary { name, size_bytes, hashes, ..ChainSummary::default() };
        summary.follows_pruned = chain.follows_pruned;
        summary.encrypted = chain.is_encrypted();
        if let Some(head) = &chain.head {
            self.add_incidents(head, chain.follows_pruned);
            summary.reason.clone_from(&head.origin.reason);
            summary.history.clone_from(&head.origin.history);
            summary.recipients_digest = head.origin.recipients_digest();
            summary.cluster_id = format!("{:x}", head.origin.cluster_id);
        }
        if let Some(head) = &extent.intact {
            if !chain.follows_pruned
                && let Some(last) = self.last_revision()
            {
                summary.gap_before = head.origin.gap_after(last);
            }
            summary.oldest_revision = Some(head.origin.oldest());
            summary.restorable = Some(Range {
                first_revision: head.origin.revision,
                last_revision: head.state.revision,
                first_time: BackupTime(head.origin.time),
                last_time: BackupTime(head.state.time),
            });
            let range = |Period { from, to }: &Period| Range {
                first_revision: from.revision.saturating_add(1),
                last_revision: to.revision,
                first_time: BackupTime(from.time),
                last_time: BackupTime(to.time),
            };
            summary.imprecise = head.state.catch_ups.iter().map(range).collect();
            self.current_at = Some(BackupTime(head.state.confirmed.time));
        }
        self.problems.extend(extent.problem);
        self.chains.push(summary);
        self.chains.last_mut().expect("a chain was just added")
    }

    /// Returns the highest restorable revision since the last change of history.
    fn last_revision(&self) -> Option<i64> {
        let start = self
            .chains
            .iter()
            .rposition(|chain| chain.reason == reason::HISTORY_CHANGED || chain.follows_pruned);
        let ranges = self.chains[start.unwrap_or(0)..].iter().flat_map(|chain| &chain.restorable);
        ranges.map(|range| range.last_revision).max()
    }

    /// Merges the incidents of the next chain with those of the earlier ones.
    fn add_incidents(&mut self, head: &Header, follows_pruned: bool) {
        for incident in &mut self.incidents {
            incident.end.get_or_insert(BackupTime(head.origin.time).max(incident.start));
        }
        // Derive the incidents from the ends of the chains too, because some releases stored none.
        let times = self.chains.iter().flat_map(|chain| &chain.restorable);
        let previous = if !follows_pruned
            && let Some(revision) = self.last_revision()
            && let Some(range) = times.last()
        {
            Some(State { revision, time: range.last_time.0, ..State::default() })
        } else {
            None
        };
        let implied = Incident::at_start(&head.origin, previous.as_ref());
        // Remember where the gap starts now, to shorten its incident. A recorder can fill a gap
        // from its buffer after another one has reported it.
        if let Some(previous) = previous
            && head.state.has_gap_before(&head.origin.name)
        {
            self.gap_starts.push((head.origin.name.clone(), previous.revision));
        }
        let mut state = head.state.clone();
        self.gap_starts.iter().for_each(|(chain, last)| state.shorten_gap(chain, *last));
        for incident in implied.iter().chain(&state.incidents).map(IncidentSummary::from) {
            self.incidents
                .retain(|each| (&each.kind, &each.chain) != (&incident.kind, &incident.chain));
            self.incidents.push(incident);
        }
        self.incidents.sort_by_key(|incident| incident.start);
    }
}
