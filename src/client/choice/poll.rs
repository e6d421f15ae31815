//! Asks all endpoints at once, and stops as soon as the slow ones no longer matter.

use std::time::Duration;

use futures_util::future::BoxFuture;
use futures_util::stream::{FuturesUnordered, StreamExt};
use tokio::time::{Instant, timeout};

use super::probe::{CONFIRM_TIMEOUT, View};
use super::ranking::{Candidate, Standing, cluster_majority, majority, rank};
use crate::client::{Client, Error, rpc_errors};

/// The wait for endpoints that cannot change the result. It lets healthy ones take part.
const GRACE: Duration = Duration::from_millis(50);
/// The wait for silent endpoints that could tie with the majority so far.
const TIE_WAIT: Duration = Duration::from_millis(500);
/// The wait for silent endpoints that could outvote the majority so far.
const OUTVOTE_WAIT: Duration = Duration::from_secs(1);
/// The timeout of the probes that follow a read.
const RECHECK_TIMEOUT: Duration = Duration::from_secs(1);

/// What a poll must establish.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Goal {
    Cluster,
    CurrentMember,
}

type Answer = (usize, Standing, Option<View>);

impl Client {
    /// Returns all endpoints, with the best source of the cluster's data first.
    ///
    /// The first candidate is not current if no voter served a read within 5 s.
    ///
    /// # Errors
    ///
    /// Fails if two clusters have equally many endpoints.
    pub(crate) async fn choose_member(&self) -> Result<Vec<Candidate>, Error> {
        // A long-running caller chooses again after its cluster was replaced, and must log in there.
        let previous = self.core.pin.as_ref().and_then(|pin| pin.reopen());
        let mut candidates = poll(self, Goal::CurrentMember, previous).await;
        let cluster = rank(&mut candidates, previous)?;
        if let Some(pin) = &self.core.pin {
            pin.settle(&self.core, cluster, &candidates);
        }
        Ok(candidates)
    }
}

/// Returns one candidate per endpoint, in the order of the endpoints.
pub(super) async fn poll(client: &Client, goal: Goal, previous: Option<u64>) -> Vec<Candidate> {
    let silent =
        |endpoint| Candidate { endpoint, standing: Standing::Silent, view: View::default() };
    let mut candidates: Vec<_> = client.endpoints().into_iter().map(silent).collect();
    let mut pending: FuturesUnordered<BoxFuture<'static, Answer>> = FuturesUnordered::new();
    for (at, candidate) in candidates.iter().enumerate() {
        pending.push(Box::pin(identify(client.at(&candidate.endpoint), at)));
    }
    loop {
        let mut wait = next_wait(&candidates, goal, previous).unwrap_or(Duration::MAX);
        // The call that started the vote needs most of its time for itself.
        if let Some(deadline) = client.options.by
            && goal == Goal::Cluster
            && wait != Duration::MAX
        {
            wait = wait.min((deadline - Instant::now()) / 4);
        }
        let Ok(Some((at, standing, view))) = timeout(wait, pending.next()).await else {
            return candidates;
        };
        let candidate = &mut candidates[at];
        if goal == Goal::CurrentMember && matches!(standing, Standing::Unchecked) {
            pending.push(Box::pin(confirm(client.at(&candidate.endpoint), at)));
        }
        candidate.standing = standing;
        candidate.view = view.unwrap_or(candidate.view);
    }
}

async fn identify(member: Client, at: usize) -> Answer {
    match member.view().await {
        Ok(view) => (at, Standing::Unchecked, Some(view)),
        Err(error) => (at, Standing::Unreachable(error), None),
    }
}

/// Makes the read. The view is taken again, because the read may have waited for an election.
async fn confirm(member: Client, at: usize) -> Answer {
    let read = member.confirm_current().await;
    let member = member.within(RECHECK_TIMEOUT);
    let standing = match read {
        Ok(_) => Standing::Current,
        Err(error) if error.is_text(rpc_errors::LEARNER) => Standing::Learner,
        Err(_) if member.is_leaderless().await => Standing::Leaderless,
        Err(error) => Standing::Unconfirmed(error),
    };
    (at, standing, member.view().await.ok())
}

/// Returns how long to wait for the next answer, or `None` if no endpoint has answered yet.
fn next_wait(candidates: &[Candidate], goal: Goal, previous: Option<u64>) -> Option<Duration> {
    let count =
        |test: fn(&Standing) -> bool| candidates.iter().filter(|each| test(&each.standing)).count();
    let silent = count(|standing| matches!(standing, Standing::Silent));
    if silent + count(|standing| matches!(standing, Standing::Unreachable(_))) == candidates.len() {
        return None;
    }
    let cluster = cluster_majority(candidates, previous);
    let id = cluster.map(|cluster| cluster.value);
    let own = || candidates.iter().filter(|each| each.view.cluster_id == id);
    let leadership = majority(own().filter_map(Candidate::leadership), None);
    let is_confirmed = own().any(|each| {
        each.is_current()
            && leadership.is_none_or(|most| most.lead == 0 || each.leadership() == Some(most.value))
    });
    if goal == Goal::CurrentMember && !is_confirmed {
        return Some(CONFIRM_TIMEOUT + 2 * RECHECK_TIMEOUT);
    }
    let lead = cluster.map_or(0, |cluster| cluster.lead);
    let is_split = leadership.is_some_and(|most| most.lead == 0);
    Some(match silent.cmp(&lead) {
        std::cmp::Ordering::Less if !is_split => GRACE,
        std::cmp::Ordering::Less | std::cmp::Ordering::Equal => TIE_WAIT,
        std::cmp::Ordering::Greater => OUTVOTE_WAIT,
    })
}

#[cfg(test)]
mod tests {
    use super::super::ranking::tests::candidates;
    use super::*;

    #[test]
    fn wait_depends_on_what_the_silent_endpoints_could_change() {
        let read = Some(CONFIRM_TIMEOUT + 2 * RECHECK_TIMEOUT);
        for (words, goal, expected) in [
            ("s s x", Goal::Cluster, None),
            ("u11 s s", Goal::Cluster, Some(OUTVOTE_WAIT)),
            ("u11 s x", Goal::Cluster, Some(TIE_WAIT)),
            ("u11 u11 s", Goal::Cluster, Some(GRACE)),
            ("u11 u10 s", Goal::Cluster, Some(GRACE)),
            ("u11 u12 s", Goal::Cluster, Some(TIE_WAIT)),
            ("u11 u11 s", Goal::CurrentMember, read),
            ("c11 u11 s", Goal::CurrentMember, Some(GRACE)),
            ("c22 u11 u11", Goal::CurrentMember, read),
            ("c12 u11 u11", Goal::CurrentMember, read),
        ] {
            assert_eq!(next_wait(&candidates(words), goal, None), expected, "{words}");
        }
    }
}
