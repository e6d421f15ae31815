//! Keeps a client's balanced calls within one cluster.
//!
//! A restore with a new token gives the same addresses a new cluster ID. If an endpoint that was in
//! the cluster reports another ID, those endpoints therefore vote again.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use tokio::time::Instant;

use super::poll::{Pace, Purpose, vet};
use super::ranking::{Candidate, EndpointStanding, majority};
use crate::base::diagnostic::Diagnostic;
use crate::client::state::core::{Core, HandleOptions};
use crate::client::{Client, Error};

/// How long calls use an endpoint that the vote did not confirm only if the others fail.
const DEMOTION: Duration = Duration::from_secs(3600);

/// The least time between two votes that a changed cluster ID causes.
const REVOTE_INTERVAL: Duration = Duration::from_secs(1);

type Warn = Box<dyn Fn(&Diagnostic) + Send + Sync>;

/// How many endpoints a vote must check for a split.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::client) enum VoteScope {
    /// One is enough. With a password, that saves a call to each endpoint.
    OneEndpoint,
    AllEndpoints,
}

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
    /// When the last vote ended. `None` if the next call must hold one.
    voted_at: Option<Instant>,
    /// The only endpoint that the vote checked for a split. Using another one takes a full vote.
    only_checked: Option<String>,
    /// The endpoints that have been in the client's cluster at any time.
    members: BTreeSet<String>,
    /// The endpoints that have the cluster's ID, but form a separate cluster.
    split: BTreeSet<String>,
    /// The subjects of the warnings that were already given.
    warnings: BTreeSet<String>,
    is_muted: bool,
}

impl fmt::Debug for ClusterPin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("ClusterPin").field(&self.state).finish()
    }
}

impl ClusterPin {
    /// `warn` receives one message for each endpoint that is left out or slow.
    pub(crate) fn strict(warn: impl Fn(&Diagnostic) + Send + Sync + 'static) -> Arc<Self> {
        Arc::new(Self { policy: Policy::Strict(Box::new(warn)), ..Self::default() })
    }

    /// Returns a strict pin that emits its warnings as `tracing` events. It omits their hints,
    /// which name flags of `ekctl`.
    pub(in crate::client) fn logging() -> Arc<Self> {
        Self::strict(|warning| tracing::warn!("{}", warning.text))
    }

    /// Returns a pin that neither warns nor fails, for a caller that reports on every endpoint.
    pub(crate) fn lenient() -> Arc<Self> {
        Arc::new(Self { policy: Policy::Lenient, ..Self::default() })
    }

    /// Discards later warnings, for a caller that takes over the terminal.
    #[cfg(feature = "browse")]
    pub(crate) fn mute(&self) {
        self.state().is_muted = true;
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

    pub(super) fn was_member(&self, endpoint: &str) -> bool {
        self.state().members.contains(endpoint)
    }

    /// Returns why calls do not use `endpoint`, unless it has ever been in the client's cluster.
    pub(super) fn stray(&self, endpoint: &str, cluster_id: Option<u64>) -> Option<String> {
        let state = self.state();
        if state.members.contains(endpoint) {
            return None;
        }
        state.exclusion(endpoint, cluster_id)?.doubt()
    }

    pub(in crate::client) fn needs_vote(&self, scope: VoteScope) -> bool {
        let state = self.state();
        state.voted_at.is_none() || scope == VoteScope::AllEndpoints && state.only_checked.is_some()
    }

    pub(super) fn finish_vote(&self, candidates: &[Candidate]) {
        let mut state = self.state();
        state.voted_at = Some(Instant::now());
        state.only_checked = None;
        for split in
            candidates.iter().filter(|each| matches!(each.standing, EndpointStanding::Split))
        {
            state.members.remove(&split.endpoint);
        }
    }

    /// Ends a vote that checked only `endpoint` for a split.
    pub(super) fn finish_vote_for_one(&self, core: &Core, endpoint: &str) {
        for channel in core.balancer.channels().iter() {
            channel.demote(if channel.endpoint.text == endpoint {
                Duration::ZERO
            } else {
                DEMOTION
            });
        }
        let mut state = self.state();
        state.voted_at = Some(Instant::now());
        state.only_checked = Some(endpoint.to_owned());
    }

    /// Holds the vote, unless that has been done. If no endpoint responds, the call that follows
    /// reports the failures.
    pub(in crate::client) async fn vote(
        &self,
        core: &Arc<Core>,
        deadline: Option<Instant>,
        scope: VoteScope,
    ) -> Result<(), Error> {
        let _gate = self.lock().await;
        if !self.needs_vote(scope) {
            return Ok(());
        }
        let options = HandleOptions { deadline, ..HandleOptions::default() };
        let client = Client { core: core.clone(), options };
        match vet(&client, Purpose::Calls(Pace::Quick, scope)).await {
            // Vote again and wait longer, because a slow endpoint may settle the tie.
            Err(Error::SplitCluster { .. }) => {
                vet(&client, Purpose::Calls(Pace::Thorough, scope)).await.map(drop)
            }
            result => result.map(drop),
        }
    }

    /// Records what a vote has found so far.
    pub(super) fn record(&self, core: &Core, cluster_id: Option<u64>, candidates: &[Candidate]) {
        // Endpoints that hide their leader count as one group, so that a minority cannot win by
        // being the only one to report it.
        let has_leader = |each: &&Candidate| each.is_unchecked() && each.view.leader != Some(0);
        let common = majority(candidates.iter().filter(has_leader).map(Candidate::leader), None);
        for candidate in candidates {
            let is_confirmed = has_leader(&candidate)
                && common.is_some_and(|common| common.value == candidate.leader());
            core.channel(&candidate.endpoint).demote(if is_confirmed {
                Duration::ZERO
            } else {
                DEMOTION
            });
            if !candidate.is_in_cluster() {
                self.warn_about_stray(candidate);
            }
        }
        let mut state = self.state();
        let previous = state.cluster_id;
        state.cluster_id = cluster_id.or(previous);
        // Forget the split endpoints only if this vote could compare endpoints, or the cluster
        // changed.
        let can_compare = candidates.iter().filter(has_leader).count() > 1;
        if can_compare || previous != state.cluster_id {
            state.split.clear();
        }
        for candidate in candidates {
            let endpoint = candidate.endpoint.clone();
            if matches!(candidate.standing, EndpointStanding::Split) {
                state.split.insert(endpoint);
            } else if candidate.is_unchecked() && candidate.view.cluster_id.is_some() {
                state.members.insert(endpoint);
            }
        }
        drop(state);
        if let Some((old, new)) = previous.zip(cluster_id).filter(|(old, new)| old != new) {
            let text = format!("the endpoints now belong to cluster {new:x} instead of {old:x}");
            self.warn_once(text.clone(), &text.into());
        }
    }

    /// Fails with the reason if calls must not use `endpoint`, which reported `cluster_id`. The
    /// failure can make the next attempt hold a vote.
    ///
    /// If no endpoint reported a cluster in the vote, the first one to do so sets it.
    pub(in crate::client) fn admit(
        &self,
        endpoint: &str,
        cluster_id: Option<u64>,
    ) -> Result<(), String> {
        let mut state = self.state();
        state.cluster_id = state.cluster_id.or(cluster_id);
        let Some(stray) = state.exclusion(endpoint, cluster_id) else {
            // If the last vote checked only another endpoint, vote again before using this one.
            if state.only_checked.take_if(|checked| checked != endpoint).is_some() {
                state.voted_at = None;
                return Err(format!("{endpoint} has not been compared with the other endpoints"));
            }
            if cluster_id.is_some() && !state.members.contains(endpoint) {
                state.members.insert(endpoint.to_owned());
            }
            return Ok(());
        };
        if matches!(stray.standing, EndpointStanding::Foreign(_))
            && state.members.contains(endpoint)
        {
            // A former member now reports another cluster. Vote again, but at a limited rate.
            state.voted_at.take_if(|at| at.elapsed() >= REVOTE_INTERVAL);
        } else {
            drop(state);
            self.warn_about_stray(&stray);
        }
        Err(stray.doubt().unwrap_or_default())
    }

    fn warn_about_stray(&self, stray: &Candidate) {
        let text = format!("{}, so it is not used", stray.doubt().unwrap_or_default());
        self.warn_once(text.clone(), &text.into());
    }

    /// `is_listed` says whether the user listed the endpoint, and so can leave it out.
    pub(super) fn warn_about_delay(&self, slow: &Candidate, is_listed: bool, waited: Duration) {
        let is_down =
            matches!(slow.standing, EndpointStanding::Silent | EndpointStanding::Unreachable(_));
        let problem = if is_down { "did not respond" } else { "responded late" };
        // Give the hint only for a member that is down, because a slow one is still needed for
        // failover.
        let hint = (is_down && is_listed)
            .then_some("if that is normal on this machine, leave it out of --endpoints");
        let endpoint = &slow.endpoint;
        let seconds = waited.as_secs_f64();
        let warning =
            Diagnostic::new(format!("waited {seconds:.1} s for {endpoint}, which {problem}"))
                .hints(hint);
        self.warn_once(endpoint.clone(), &warning);
    }

    fn warn_once(&self, subject: String, warning: &Diagnostic) {
        let mut state = self.state();
        let is_due = !state.is_muted && state.warnings.insert(subject);
        drop(state);
        if is_due && let Policy::Strict(warn) = &self.policy {
            warn(warning);
        }
    }
}

impl State {
    /// Returns the endpoint with its standing, if it is outside the client's cluster.
    fn exclusion(&self, endpoint: &str, cluster_id: Option<u64>) -> Option<Candidate> {
        let standing = if let Some((id, pinned)) = cluster_id.zip(self.cluster_id)
            && id != pinned
        {
            EndpointStanding::Foreign(id)
        } else if self.split.contains(endpoint) {
            EndpointStanding::Split
        } else {
            return None;
        };
        Some(Candidate { endpoint: endpoint.to_owned(), standing, view: Default::default() })
    }
}

impl Client {
    /// Returns why balanced calls will not use an endpoint that reported `cluster_id`.
    pub(crate) fn stray_reason(&self, endpoint: &str, cluster_id: Option<u64>) -> Option<String> {
        let reason = self.core.pin.stray(endpoint, cluster_id)?;
        (self.endpoints().len() > 1).then_some(reason)
    }
}
