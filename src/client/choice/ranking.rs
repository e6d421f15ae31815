//! Orders endpoints by what they reported. This file does no I/O.

use std::cmp::Reverse;

use super::probe::View;
use crate::client::Error;
use crate::client::cluster::members::reason;

/// How far an endpoint can be trusted.
#[derive(Debug, Clone)]
pub(crate) enum EndpointStanding {
    /// A voter that served a linearizable read.
    Current,
    /// The member responds, and no read has finished.
    Unchecked,
    /// The member reports a leader, but its read failed.
    Unconfirmed(Error),
    /// A learner serves no linearizable read, so nothing shows that it has caught up.
    Learner,
    Leaderless,
    /// The member has the cluster's ID, but belongs to a separate cluster.
    Split,
    /// The endpoint had not responded when the others settled the choice.
    Silent,
    Unreachable(Error),
    /// The member belongs to the cluster with this ID.
    Foreign(u64),
}

/// An endpoint and what is known about it.
#[derive(Debug, Clone)]
pub(crate) struct Candidate {
    pub(crate) endpoint: String,
    pub(crate) standing: EndpointStanding,
    pub(crate) view: View,
}

impl Candidate {
    pub(crate) fn is_current(&self) -> bool {
        matches!(self.standing, EndpointStanding::Current)
    }

    pub(super) fn is_unchecked(&self) -> bool {
        matches!(self.standing, EndpointStanding::Unchecked)
    }

    /// Returns whether the endpoint may serve the chosen cluster's data, current or not.
    pub(crate) fn is_in_cluster(&self) -> bool {
        !matches!(self.standing, EndpointStanding::Foreign(_) | EndpointStanding::Split)
    }

    /// Describes why the member's data may not be the cluster's current data.
    pub(crate) fn doubt(&self) -> Option<String> {
        let problem = match &self.standing {
            EndpointStanding::Current => return None,
            EndpointStanding::Unchecked | EndpointStanding::Silent => {
                "did not respond in time".to_owned()
            }
            EndpointStanding::Unconfirmed(error) => {
                format!("cannot confirm its data with a leader ({})", reason(error))
            }
            EndpointStanding::Learner => "is a learner".to_owned(),
            EndpointStanding::Leaderless => "has no leader".to_owned(),
            EndpointStanding::Split => "belongs to another cluster with the same ID".to_owned(),
            EndpointStanding::Unreachable(error) => format!("was unreachable ({})", reason(error)),
            EndpointStanding::Foreign(id) => format!("belongs to another cluster ({id:x})"),
        };
        Some(format!("{} {problem}", self.endpoint))
    }

    /// Returns the member's leader, if it has one and told which.
    pub(super) fn leader(&self) -> Option<u64> {
        self.view.leader.filter(|leader| *leader != 0)
    }
}

/// The most common value of a list.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::client) struct Majority<T> {
    /// After a tie, this is the value that comes first.
    pub(in crate::client) value: T,
    /// How many more votes it has than the next value. 0 means a tie.
    pub(in crate::client) margin: usize,
}

impl<T> Majority<T> {
    pub(super) fn is_tie(&self) -> bool {
        self.margin == 0
    }
}

/// Returns the most common value. `preferred` wins a tie, as if it had one more vote.
pub(in crate::client) fn majority<T: Copy + Eq>(
    values: impl IntoIterator<Item = T>,
    preferred: Option<T>,
) -> Option<Majority<T>> {
    let mut votes: Vec<(T, usize)> = Vec::new();
    for value in values {
        match votes.iter_mut().find(|(other, _)| *other == value) {
            Some((_, count)) => *count += 1,
            None => votes.push((value, 1)),
        }
    }
    // Put the most votes first, and `preferred` first among equals.
    votes.sort_by_key(|(value, count)| (Reverse(*count), Reverse(Some(*value) == preferred)));
    let (value, count) = *votes.first()?;
    let mut margin = count - votes.get(1).map_or(0, |(_, count)| *count);
    if margin == 0 && Some(value) == preferred {
        margin = 1;
    }
    Some(Majority { value, margin })
}

pub(super) fn cluster_majority(
    candidates: &[Candidate],
    preferred: Option<u64>,
) -> Option<Majority<u64>> {
    majority(candidates.iter().filter_map(|each| each.view.cluster_id), preferred)
}

/// Marks the endpoints of other clusters. Returns the cluster's ID, if any endpoint reported one.
///
/// `previous` is the cluster that this client used before. It settles a tie.
pub(super) fn mark_foreign(
    candidates: &mut [Candidate],
    previous: Option<u64>,
) -> Result<Option<u64>, Error> {
    mark_foreign_by(candidates, previous, |_| true)
}

/// Like [`mark_foreign`], but counts only some endpoints. If none of them reported a cluster,
/// `previous` stays.
pub(super) fn mark_foreign_by(
    candidates: &mut [Candidate],
    previous: Option<u64>,
    has_vote: impl Fn(&Candidate) -> bool,
) -> Result<Option<u64>, Error> {
    let voters = candidates.iter().filter(|each| has_vote(each));
    let cluster = majority(voters.filter_map(|each| each.view.cluster_id), previous);
    if cluster.is_some_and(|cluster| cluster.is_tie()) {
        let ids = candidates.iter().map(|each| (each.endpoint.as_str(), each.view.cluster_id));
        return Err(Error::mixed_clusters(ids));
    }
    let cluster = cluster.map(|cluster| cluster.value).or(previous);
    for candidate in candidates.iter_mut() {
        if let Some(id) = candidate.view.cluster_id.filter(|id| Some(*id) != cluster) {
            candidate.standing = EndpointStanding::Foreign(id);
        }
    }
    Ok(cluster)
}

/// Sorts from most to least trusted. Current members keep the user's order, before any proxy.
pub(super) fn sort(candidates: &mut [Candidate]) {
    candidates.sort_by_key(|each| match each.standing {
        EndpointStanding::Current if !each.view.is_proxy => (0, Reverse(1)),
        EndpointStanding::Current => (0, Reverse(0)),
        // None of these is proven current, so prefer the one with the newest data.
        EndpointStanding::Unchecked
        | EndpointStanding::Unconfirmed(_)
        | EndpointStanding::Learner
        | EndpointStanding::Leaderless => (1, Reverse(each.view.revision)),
        EndpointStanding::Silent => (2, Reverse(0)),
        EndpointStanding::Unreachable(_) => (3, Reverse(0)),
        EndpointStanding::Split | EndpointStanding::Foreign(_) => (4, Reverse(0)),
    });
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    /// Builds one candidate per word: a standing, then digits for the cluster, leader and revision.
    pub(in crate::client::choice) fn candidates(words: &str) -> Vec<Candidate> {
        let candidate = |(at, word): (usize, &str)| {
            let digit =
                |at: usize| word.chars().nth(at).and_then(|c| c.to_digit(10)).map(u64::from);
            let standing = match &word[..1] {
                "c" => EndpointStanding::Current,
                "u" => EndpointStanding::Unchecked,
                "l" => EndpointStanding::Learner,
                "n" => EndpointStanding::Leaderless,
                "s" => EndpointStanding::Silent,
                _ => EndpointStanding::Unreachable(Error::Closed),
            };
            let revision = digit(3).unwrap_or(0).cast_signed();
            let view = View { cluster_id: digit(1), leader: digit(2), revision, ..View::default() };
            Candidate { endpoint: at.to_string(), standing, view }
        };
        words.split(' ').enumerate().map(candidate).collect()
    }

    /// Returns the usable endpoints in order.
    fn order(words: &str, previous: Option<u64>) -> Result<String, String> {
        let mut all = candidates(words);
        mark_foreign(&mut all, previous).map_err(|error| error.to_string())?;
        sort(&mut all);
        Ok(all.into_iter().filter(Candidate::is_in_cluster).map(|each| each.endpoint).collect())
    }

    #[test]
    fn current_voters_of_the_majority_come_first() {
        for (words, expected) in [
            ("c115 c119 c117", "012"),
            ("n109 c115 c115", "120"),
            ("l119 x c115", "201"),
            ("c229 c115 c115", "12"),
            ("c229 n103 n105", "21"),
            ("s x n103 l115", "3201"),
        ] {
            assert_eq!(order(words, None).unwrap(), expected, "{words}");
        }
    }

    #[test]
    fn endpoint_without_a_vote_cannot_move_the_client_to_its_cluster() {
        for (words, expected) in [("x x u2", 1), ("u3 x u2", 3), ("u3 u1 u3", 1)] {
            let winner = mark_foreign_by(&mut candidates(words), Some(1), |it| it.endpoint != "2");
            assert_eq!(winner.unwrap(), Some(expected), "{words}");
        }
    }

    #[test]
    fn tie_is_an_error_unless_the_client_knows_its_cluster() {
        let expected = "the endpoints belong to different clusters: 0 to 2, 1 to 1";
        assert_eq!(order("c22 c11 x", None).unwrap_err(), expected);
        assert_eq!(order("c22 c11 x", Some(1)).unwrap(), "12");
        assert_eq!(order("c22 c11 c22", Some(1)).unwrap(), "02");
    }
}
