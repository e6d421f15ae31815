//! Keeps a client's balanced calls within one cluster.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use tokio::time::Instant;

use super::poll::{Pace, vet};
use super::ranking::{Candidate, Standing, majority};
use crate::client::core::{Core, Options};
use crate::client::{Client, Error};

/// How long calls use an endpoint that the vote did not confirm only if the others fail.
const DEMOTION: Duration = Duration::from_secs(3600);

type Warn = Box<dyn Fn(&str) + Send + Sync>;

#[derive(Default)]
enum Policy {
    /// Calls use any endpoint.
    #[default]
    Off,
    Strict(Warn),
    /// Nothing is reported, and the first endpoint settles a tie.
    Lenient,
}

/// The cluster that the endpoints voted for. Several clients with the same endpoints can share it.
///
/// The default pin does not restrict calls.
#[derive(Default)]
pub(crate) struct ClusterPin {
    policy: Policy,
    state: Mutex<State>,
    /// Held during a vote, so that concurrent calls share it.
    gate: tokio::sync::Mutex<()>,
}

#[derive(Debug, Default)]
struct State {
    cluster_id: Option<u64>,
    has_voted: bool,
    /// The endpoints that have the cluster's ID, but form a separate cluster.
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
    pub(crate) fn strict(warn: impl Fn(&str) + Send + Sync + 'static) -> Arc<Self> {
        Arc::new(Self { policy: Policy::Strict(Box::new(warn)), ..Self::default() })
    }

    /// Returns a pin that neither warns nor fails, for a caller that reports on every endpoint.
    pub(crate) fn lenient() -> Arc<Self> {
        Arc::new(Self { policy: Policy::Lenient, ..Self::default() })
    }

    pub(in crate::client) fn is_enabled(&self) -> bool {
        !matches!(self.policy, Policy::Off)
    }

    pub(super) fn is_lenient(&self) -> bool {
        matches!(self.policy, Policy::Lenient)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no panic while it is held")
    }

    pub(super) async fn lock(&self) -> tokio::sync::MutexGuard<'_, ()> {
        self.gate.lock().await
    }

    pub(super) fn cluster_id(&self) -> Option<u64> {
        self.state().cluster_id
    }

    pub(in crate::client) fn has_voted(&self) -> bool {
        self.state().has_voted
    }

    pub(super) fn finish_vote(&self) {
        self.state().has_voted = true;
    }

    /// Holds the vote, unless that has been done. If no endpoint responds, the call that follows
    /// reports the failures.
    pub(in crate::client) async fn vote(
        &self,
        core: &Arc<Core>,
        deadline: Option<Instant>,
    ) -> Result<(), Error> {
        let _gate = self.lock().await;
        if self.has_voted() {
            return Ok(());
        }
        let options = Options { by: deadline, ..Options::default() };
        let client = Client { core: core.clone(), options };
        match vet(&client, Pace::Quick).await {
            // A slow endpoint may settle the tie.
            Err(Error::SplitCluster { .. }) => vet(&client, Pace::Thorough).await.map(drop),
            result => result.map(drop),
        }
    }

    /// Records what a vote has found so far.
    pub(super) fn record(&self, core: &Core, cluster_id: Option<u64>, candidates: &[Candidate]) {
        // Endpoints that hide their leader count as one group, so that a minority cannot win by
        // being the only one to tell.
        let has_leader = |each: &&Candidate| each.is_unchecked() && each.view.leader != Some(0);
        let most = majority(candidates.iter().filter(has_leader).map(Candidate::leader), None);
        for candidate in candidates {
            let is_confirmed =
                has_leader(&candidate) && most.is_some_and(|most| most.value == candidate.leader());
            core.channel(&candidate.endpoint).demote(if is_confirmed {
                Duration::ZERO
            } else {
                DEMOTION
            });
            if !candidate.is_in_cluster() {
                self.warn_about(candidate);
            }
        }
        let split = candidates.iter().filter(|each| matches!(each.standing, Standing::Split));
        let mut state = self.state();
        state.cluster_id = cluster_id.or(state.cluster_id);
        state.split = split.map(|each| each.endpoint.clone()).collect();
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
        let standing = match cluster_id {
            _ if state.split.contains(endpoint) => Standing::Split,
            Some(id) if id != *state.cluster_id.get_or_insert(id) => Standing::Foreign(id),
            _ => return Ok(()),
        };
        drop(state);
        let stray = Candidate { endpoint: endpoint.to_owned(), standing, view: Default::default() };
        self.warn_about(&stray);
        Err(stray.doubt().unwrap_or_default())
    }

    fn warn_about(&self, stray: &Candidate) {
        let message = format!("{}, so it is not used", stray.doubt().unwrap_or_default());
        if let Policy::Strict(warn) = &self.policy
            && self.state().warnings.insert(message.clone())
        {
            warn(&message);
        }
    }
}
