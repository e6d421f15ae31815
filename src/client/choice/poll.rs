//! Asks all endpoints at once, and stops as soon as the slow ones no longer matter.

use std::cmp::Ordering;
use std::time::Duration;

use futures_util::stream::{FuturesUnordered, StreamExt};
use tokio::time::{Instant, timeout};

use super::pin::VoteScope;
use super::probe::{View, ask_view, ask_view_by_watch};
use super::ranking::{
    Candidate, EndpointStanding, cluster_majority, mark_foreign, mark_foreign_by, sort,
};
use super::split::{confirm_one, mark_split};
use crate::client::rpc::rpc_errors;
use crate::client::state::login::Token;
use crate::client::{Client, Error};

/// The wait for endpoints that cannot change the result. It lets healthy ones take part.
const GRACE: Duration = Duration::from_millis(50);
/// The wait for silent endpoints that could tie with the majority so far.
const TIE_WAIT: Duration = Duration::from_millis(500);
/// The wait for silent endpoints that could outvote the majority so far.
const OUTVOTE_WAIT: Duration = Duration::from_secs(1);
/// The wait for any silent endpoint, if the caller is [`Pace::Thorough`].
const THOROUGH_WAIT: Duration = Duration::from_secs(2);
/// The user is told about an endpoint that delays a vote for this long.
const NOTICEABLE_WAIT: Duration = Duration::from_millis(300);
/// The timeout of the probes that follow a failed read.
const RECHECK_TIMEOUT: Duration = Duration::from_secs(1);

/// How long to wait for the other endpoints once one has answered.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Pace {
    Quick,
    Thorough,
}

/// Why a vote is held.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    /// Balanced calls need a cluster.
    Calls(Pace, VoteScope),
    /// The caller acts on single members, so it must also know which endpoints are proxies.
    Members(Pace),
}

impl Client {
    /// Returns all endpoints in their order, with proxies and those of other clusters marked.
    ///
    /// # Errors
    ///
    /// Fails if two clusters have equally many endpoints, or if the login fails.
    pub(crate) async fn vet_endpoints(&self) -> Result<Vec<Candidate>, Error> {
        let _gate = self.core.pin.lock().await;
        vet(self, Purpose::Members(Pace::Thorough)).await
    }

    /// Like [`Client::vet_endpoints`], but waits only for endpoints that could change the majority.
    pub(crate) async fn vet_endpoints_quickly(&self) -> Result<Vec<Candidate>, Error> {
        let _gate = self.core.pin.lock().await;
        vet(self, Purpose::Members(Pace::Quick)).await
    }

    /// Like [`Client::vet_endpoints`], with the best source of the cluster's data first.
    ///
    /// The first candidate is not current if no voter served a read within 5 s.
    pub(crate) async fn choose_member(&self) -> Result<Vec<Candidate>, Error> {
        let mut candidates = self.vet_endpoints().await?;
        let mut reads = FuturesUnordered::new();
        for (at, candidate) in candidates.iter().enumerate().filter(|(_, each)| each.is_unchecked())
        {
            let member = self.at(&candidate.endpoint);
            reads.push(async move { (at, confirm(member).await) });
        }
        let mut wait = Duration::MAX;
        while let Ok(Some((at, standing))) = timeout(wait, reads.next()).await {
            candidates[at].standing = standing;
            if candidates[at].is_current() && !candidates[at].view.is_proxy {
                wait = GRACE;
            }
        }
        sort(&mut candidates);
        Ok(candidates)
    }
}

async fn confirm(member: Client) -> EndpointStanding {
    // Give the second check its own time limit, because the read may use up the caller's deadline.
    let mut recheck = member.within(RECHECK_TIMEOUT);
    recheck.options.deadline = None;
    match member.confirm_current().await {
        Ok(_) => EndpointStanding::Current,
        Err(error) if error.is_text(rpc_errors::LEARNER) => EndpointStanding::Learner,
        Err(_) if recheck.is_leaderless().await => EndpointStanding::Leaderless,
        Err(error) => EndpointStanding::Unconfirmed(error),
    }
}

/// Finds the cluster, and records it in the client's pin. The caller must hold the pin's lock.
pub(super) async fn vet(client: &Client, purpose: Purpose) -> Result<Vec<Candidate>, Error> {
    let pin = &client.core.pin;
    let previous = pin.cluster_id();
    let tries_one = purpose == Purpose::Calls(Pace::Quick, VoteScope::OneEndpoint)
        && previous.is_none()
        && client.core.login.can_log_in();
    let mut candidates = identify(client, purpose, tries_one, previous).await;
    if candidates.iter().all(|each| matches!(each.standing, EndpointStanding::Unreachable(_))) {
        return Ok(candidates);
    }
    let first = candidates.iter().find_map(|each| each.view.cluster_id);
    let cluster = match purpose {
        // Let only the members of the previous cluster vote, so that a stray endpoint cannot win
        // while that cluster is down.
        Purpose::Calls(..) if previous.is_some() => {
            mark_foreign_by(&mut candidates, previous, |each| pin.was_member(&each.endpoint))?
        }
        _ => {
            let preferred = if pin.is_lenient() { previous.or(first) } else { previous };
            mark_foreign(&mut candidates, preferred)?
        }
    };
    // Record the cluster first, so that a login in the next step cannot reach another cluster.
    pin.record(&client.core, cluster, &candidates);
    if tries_one && let Some(endpoint) = confirm_one(client, &candidates).await? {
        pin.finish_vote_for_one(&client.core, &endpoint);
        return Ok(candidates);
    }
    match mark_split(client, &mut candidates, matches!(purpose, Purpose::Members(_))).await {
        Err(Error::SplitCluster { .. }) if pin.is_lenient() => {}
        result => result?,
    }
    pin.record(&client.core, cluster, &candidates);
    pin.finish_vote(&candidates);
    Ok(candidates)
}

/// Returns one candidate per endpoint, in the order of the endpoints.
async fn identify(
    client: &Client,
    purpose: Purpose,
    expects_login: bool,
    previous: Option<u64>,
) -> Vec<Candidate> {
    let (Purpose::Calls(pace, _) | Purpose::Members(pace)) = purpose;
    let silent = |endpoint| Candidate {
        endpoint,
        standing: EndpointStanding::Silent,
        view: View::default(),
    };
    let mut candidates: Vec<_> = client.endpoints().into_iter().map(silent).collect();
    let mut views = FuturesUnordered::new();
    for (at, candidate) in candidates.iter().enumerate() {
        let member = client.at(&candidate.endpoint);
        views.push(async move { (at, view_of(member, purpose, expects_login).await) });
    }
    let mut first_answer = None;
    let mut slow = Vec::new();
    let mut wait = Duration::MAX;
    while let Ok(Some((at, view))) = timeout(wait, views.next()).await {
        let candidate = &mut candidates[at];
        (candidate.standing, candidate.view) = match view {
            Ok(view) => (EndpointStanding::Unchecked, view),
            Err(error) => (EndpointStanding::Unreachable(error), View::default()),
        };
        if candidates.iter().any(Candidate::is_unchecked) {
            if first_answer.get_or_insert_with(Instant::now).elapsed() >= NOTICEABLE_WAIT {
                slow.push(at);
            }
            // Wait at most a quarter of the remaining time, because the command needs the rest.
            let deadline = client.options.deadline;
            let time_budget = deadline.map_or(Duration::MAX, |at| (at - Instant::now()) / 4);
            wait = next_wait(&candidates, pace, previous).min(time_budget);
        }
    }
    if let Some(waited) = first_answer.map(|at| at.elapsed()).filter(|it| *it >= NOTICEABLE_WAIT) {
        for (at, each) in candidates.iter().enumerate() {
            if slow.contains(&at) || matches!(each.standing, EndpointStanding::Silent) {
                let is_listed = client.service_at(&each.endpoint).is_none();
                client.core.pin.warn_about_delay(each, is_listed, waited);
            }
        }
    }
    candidates
}

async fn view_of(endpoint: Client, purpose: Purpose, expects_login: bool) -> Result<View, Error> {
    if expects_login {
        return endpoint.ask(Token::default(), ask_view_by_watch).await;
    }
    let view = endpoint.ask(Token::default(), ask_view).await?;
    if matches!(purpose, Purpose::Members(_)) && endpoint.is_grpc_proxy().await {
        return Ok(View { is_proxy: true, member_id: 0, ..view });
    }
    Ok(view)
}

fn next_wait(candidates: &[Candidate], pace: Pace, previous: Option<u64>) -> Duration {
    if pace == Pace::Thorough {
        return THOROUGH_WAIT;
    }
    let silent =
        candidates.iter().filter(|each| matches!(each.standing, EndpointStanding::Silent)).count();
    let margin = cluster_majority(candidates, previous).map_or(0, |cluster| cluster.margin);
    match silent.cmp(&margin) {
        Ordering::Less => GRACE,
        Ordering::Equal => TIE_WAIT,
        Ordering::Greater => OUTVOTE_WAIT,
    }
}

#[cfg(test)]
mod tests {
    use super::super::ranking::tests::candidates;
    use super::*;

    #[test]
    fn wait_depends_on_what_the_silent_endpoints_could_change() {
        for (words, expected) in [
            ("u1 s s", OUTVOTE_WAIT),
            ("u1 u2 s", OUTVOTE_WAIT),
            ("u1 s x", TIE_WAIT),
            ("u1 u1 s", GRACE),
        ] {
            assert_eq!(next_wait(&candidates(words), Pace::Quick, None), expected, "{words}");
        }
    }
}
