//! Asks all endpoints at once, and stops as soon as the slow ones no longer matter.

use std::cmp::Ordering;
use std::time::Duration;

use futures_util::stream::{FuturesUnordered, StreamExt};
use tokio::time::{Instant, timeout};

use super::probe::View;
use super::ranking::{Candidate, Standing, cluster_majority, mark_foreign, sort};
use super::split::mark_split;
use crate::client::{Client, Error, rpc_errors};

/// The wait for endpoints that cannot change the result. It lets healthy ones take part.
const GRACE: Duration = Duration::from_millis(50);
/// The wait for silent endpoints that could tie with the majority so far.
const TIE_WAIT: Duration = Duration::from_millis(500);
/// The wait for silent endpoints that could outvote the majority so far.
const OUTVOTE_WAIT: Duration = Duration::from_secs(1);
/// The wait for any silent endpoint, if the caller is [`Pace::Thorough`].
const THOROUGH_WAIT: Duration = Duration::from_secs(2);
/// The timeout of the probes that follow a failed read.
const RECHECK_TIMEOUT: Duration = Duration::from_secs(1);

/// How long to wait for the other endpoints once one has answered.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Pace {
    Quick,
    Thorough,
}

impl Client {
    /// Returns all endpoints in their order, with those of other clusters marked.
    ///
    /// # Errors
    ///
    /// Fails if two clusters have equally many endpoints, or if the login fails.
    pub(crate) async fn vet_endpoints(&self) -> Result<Vec<Candidate>, Error> {
        let _gate = self.core.pin.lock().await;
        vet(self, Pace::Thorough).await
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
            if candidates[at].is_current() {
                wait = GRACE;
            }
        }
        sort(&mut candidates);
        Ok(candidates)
    }
}

async fn confirm(member: Client) -> Standing {
    // The read may use up the caller's deadline.
    let mut recheck = member.within(RECHECK_TIMEOUT);
    recheck.options.by = None;
    match member.confirm_current().await {
        Ok(_) => Standing::Current,
        Err(error) if error.is_text(rpc_errors::LEARNER) => Standing::Learner,
        Err(_) if recheck.is_leaderless().await => Standing::Leaderless,
        Err(error) => Standing::Unconfirmed(error),
    }
}

/// Finds the cluster, and records it in the client's pin. The caller must hold the pin's lock.
pub(super) async fn vet(client: &Client, pace: Pace) -> Result<Vec<Candidate>, Error> {
    let pin = &client.core.pin;
    let previous = pin.cluster_id();
    let mut candidates = identify(client, pace, previous).await;
    if candidates.iter().all(|each| matches!(each.standing, Standing::Unreachable(_))) {
        return Ok(candidates);
    }
    let first = candidates.iter().find_map(|each| each.view.cluster_id);
    let cluster = mark_foreign(&mut candidates, previous.or(first.filter(|_| pin.is_lenient())))?;
    // The next step may log in, and must not do that in another cluster.
    pin.record(&client.core, cluster, &candidates);
    match mark_split(client, &mut candidates).await {
        Err(Error::SplitCluster { .. }) if pin.is_lenient() => {}
        result => result?,
    }
    pin.record(&client.core, cluster, &candidates);
    pin.finish_vote();
    Ok(candidates)
}

/// Returns one candidate per endpoint, in the order of the endpoints.
async fn identify(client: &Client, pace: Pace, previous: Option<u64>) -> Vec<Candidate> {
    let silent =
        |endpoint| Candidate { endpoint, standing: Standing::Silent, view: View::default() };
    let mut candidates: Vec<_> = client.endpoints().into_iter().map(silent).collect();
    let mut views = FuturesUnordered::new();
    for (at, candidate) in candidates.iter().enumerate() {
        let member = client.at(&candidate.endpoint);
        views.push(async move { (at, member.view().await) });
    }
    let mut wait = Duration::MAX;
    while let Ok(Some((at, view))) = timeout(wait, views.next()).await {
        let candidate = &mut candidates[at];
        (candidate.standing, candidate.view) = match view {
            Ok(view) => (Standing::Unchecked, view),
            Err(error) => (Standing::Unreachable(error), View::default()),
        };
        if candidates.iter().any(Candidate::is_unchecked) {
            // The command needs most of its time for itself.
            let share = client.options.by.map_or(Duration::MAX, |by| (by - Instant::now()) / 4);
            wait = next_wait(&candidates, pace, previous).min(share);
        }
    }
    candidates
}

fn next_wait(candidates: &[Candidate], pace: Pace, previous: Option<u64>) -> Duration {
    let silent = candidates.iter().filter(|each| matches!(each.standing, Standing::Silent)).count();
    let lead = cluster_majority(candidates, previous).map_or(0, |cluster| cluster.lead);
    match silent.cmp(&lead) {
        _ if pace == Pace::Thorough => THOROUGH_WAIT,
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
