//! Keeps a client's balanced calls within one cluster.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use tokio::time::Instant;

use super::poll::{Goal, poll};
use super::ranking::{Candidate, Standing, majority, rank};
use crate::client::core::{Core, Options};
use crate::client::{Client, Error};

/// How long calls prefer other endpoints over one that was silent or leaderless in the vote.
const LATE_DEMOTION: Duration = Duration::from_secs(2);
/// How long calls prefer other endpoints over one that is excluded.
const EXCLUDED_DEMOTION: Duration = Duration::from_secs(60);

type Warn = Box<dyn Fn(&str) + Send + Sync>;

/// The cluster that the endpoints voted for. Several clients with the same endpoints can share it.
pub(crate) struct ClusterPin {
    state: Mutex<State>,
    /// Held during a vote, so that concurrent calls share it.
    gate: tokio::sync::Mutex<()>,
    warn: Warn,
    /// The first endpoint settles a tie.
    prefers_first: bool,
}

#[derive(Debug, Default)]
struct State {
    cluster_id: Option<u64>,
    has_voted: bool,
    /// The endpoints that have the cluster's ID, but followed another leader than most of them.
    split: BTreeSet<String>,
    /// The warnings that were already given.
    warnings: BTreeSet<String>,
}

impl fmt::Debug for ClusterPin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("ClusterPin").field(&self.state).finish()
    }
}

impl ClusterPin {
    /// `warn` receives one message for each endpoint that is left out.
    pub(crate) fn new(warn: impl Fn(&str) + Send + Sync + 'static) -> Arc<Self> {
        Self::with(Box::new(warn), false)
    }

    /// Returns a pin that neither warns nor fails, for a caller that reports on every endpoint.
    pub(crate) fn for_diagnosis() -> Arc<Self> {
        Self::with(Box::new(|_| {}), true)
    }

    fn with(warn: Warn, prefers_first: bool) -> Arc<Self> {
        Arc::new(Self { state: Mutex::default(), gate: Default::default(), warn, prefers_first })
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no panic while it is held")
    }

    fn warn_once(&self, message: String) {
        if self.state().warnings.insert(message.clone()) {
            (self.warn)(&message);
        }
    }

    pub(in crate::client) fn has_voted(&self) -> bool {
        self.state().has_voted
    }

    /// Holds the vote, unless that has been done.
    pub(in crate::client) async fn vote(
        &self,
        core: &Arc<Core>,
        deadline: Option<Instant>,
    ) -> Result<(), Error> {
        let _gate = self.gate.lock().await;
        let State { has_voted, cluster_id: previous, .. } = *self.state();
        if has_voted {
            return Ok(());
        }
        let options = Options { by: deadline, ..Options::default() };
        let client = Client { core: core.clone(), options };
        let mut candidates = poll(&client, Goal::Cluster, previous).await;
        // The call finds the same failures itself, and reports them in the usual form.
        if candidates.iter().all(|each| matches!(each.standing, Standing::Unreachable(_))) {
            return Ok(());
        }
        let first = candidates.iter().find_map(|each| each.view.cluster_id);
        let cluster = rank(&mut candidates, previous.or(first.filter(|_| self.prefers_first)))?;
        self.settle(core, cluster, &candidates);
        Ok(())
    }

    /// Makes the next call vote again. Returns the cluster that was used until now.
    pub(super) fn reopen(&self) -> Option<u64> {
        let mut state = self.state();
        state.has_voted = false;
        state.cluster_id
    }

    /// Records the result of a vote. `candidates` must be ranked.
    pub(super) fn settle(&self, core: &Core, cluster_id: Option<u64>, candidates: &[Candidate]) {
        let own =
            || candidates.iter().filter(|each| !matches!(each.standing, Standing::Foreign(_)));
        // Without Status there is only the term. A member that is cut off can raise that alone.
        let leader = |each: &Candidate| each.view.leader.filter(|leader| *leader != 0);
        let most = majority(own().filter_map(leader), None);
        let leadership = majority(own().filter_map(Candidate::leadership), None);
        let mut split = BTreeSet::new();
        for candidate in candidates {
            let endpoint = &candidate.endpoint;
            let demotion = match (&candidate.standing, leader(candidate).zip(most)) {
                (Standing::Foreign(id), _) => {
                    self.warn_about_cluster(endpoint, *id);
                    EXCLUDED_DEMOTION
                }
                (_, Some((own, most))) if own != most.value && most.lead > 0 => {
                    self.warn_once(format!(
                        "not using {endpoint}, which follows another leader than most endpoints"
                    ));
                    split.insert(endpoint.clone());
                    EXCLUDED_DEMOTION
                }
                (_, Some((own, most))) if own != most.value => {
                    self.warn_once(format!(
                        "{endpoint} follows another leader than the other endpoints, so they may \
                         hold different data"
                    ));
                    continue;
                }
                _ if candidate.leadership() != leadership.map(|most| most.value) => LATE_DEMOTION,
                _ => continue,
            };
            core.channel(endpoint).demote(demotion);
        }
        let mut state = self.state();
        state.cluster_id = cluster_id.or(state.cluster_id);
        state.has_voted = true;
        state.split = split;
    }

    /// Fails with the reason if calls must not use `endpoint`, which reported `cluster_id`.
    ///
    /// If no endpoint reported a cluster in the vote, the first one to do so sets it.
    pub(in crate::client) fn admit(
        &self,
        endpoint: &str,
        cluster_id: Option<u64>,
    ) -> Result<(), String> {
        let mut state = self.state();
        if state.split.contains(endpoint) {
            return Err("it follows another leader than most endpoints".to_owned());
        }
        let Some(found) = cluster_id else { return Ok(()) };
        let expected = *state.cluster_id.get_or_insert(found);
        drop(state);
        if found == expected {
            return Ok(());
        }
        self.warn_about_cluster(endpoint, found);
        Err(format!("it belongs to cluster {found:x}, not {expected:x}"))
    }

    fn warn_about_cluster(&self, endpoint: &str, id: u64) {
        self.warn_once(format!("not using {endpoint}, which belongs to another cluster ({id:x})"));
    }
}
