//! Decides whether voters can elect a leader among themselves.
//!
//! Followers send each other no raft messages, so a broken link between them does no harm until the
//! leader stops. Their metrics show a link that never came up, or that was closed. Since etcd 3.5,
//! they keep showing a link whose packets are dropped.

use std::collections::BTreeMap;

use super::MemberMetrics;

/// What the members report about their peer connections.
#[derive(Debug, Default)]
pub(crate) struct PeerLinks {
    /// For each member, whether its link to each peer is active. A link that never came up is absent.
    views: BTreeMap<u64, BTreeMap<u64, bool>>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Link {
    Up,
    Down,
    Unknown,
}

/// Whether some voters have a quorum in which each one reaches each other.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum ElectionForecast {
    Possible,
    /// The links between these pairs of members are down.
    Impossible(Vec<[u64; 2]>),
    /// It depends on the links between these pairs.
    Unknown(Vec<[u64; 2]>),
}

impl PeerLinks {
    pub(crate) fn new<'m>(pages: impl IntoIterator<Item = (u64, &'m MemberMetrics)>) -> Self {
        let views = pages.into_iter().map(|(id, page)| (id, page.peer_links()));
        // Drop a page without any link. A member that works has some, so such a page does not
        // report them.
        Self { views: views.filter(|(_, view)| !view.is_empty()).collect() }
    }

    /// Returns whether the member `id` has reported its links.
    pub(crate) fn has_view(&self, id: u64) -> bool {
        self.views.contains_key(&id)
    }

    fn between(&self, [a, b]: [u64; 2]) -> Link {
        let end = |own, peer| self.views.get(&own).map(|view| view.get(&peer).copied());
        match (end(a, b), end(b, a)) {
            // A connection in either direction marks the link at both ends, so it is down if one
            // end has never seen it.
            (Some(None), _) | (_, Some(None)) => Link::Down,
            (Some(Some(true)), Some(Some(true))) => Link::Up,
            // If only one end reports the link as up, it may work in one direction, which suffices.
            // But that end may also have missed its loss.
            (Some(Some(true)), _) | (_, Some(Some(true))) | (None, None) => Link::Unknown,
            (Some(Some(false)), _) | (_, Some(Some(false))) => Link::Down,
        }
    }

    /// Looks for `quorum` voters that all reach each other. One voter that reaches a quorum is not
    /// enough, because it loses the election if its log is the shortest.
    pub(crate) fn election(&self, voters: &[u64], quorum: usize) -> ElectionForecast {
        let pairs = |wanted: Link| {
            let all = voters.iter().enumerate();
            let all = all.flat_map(|(at, a)| voters[at + 1..].iter().map(|b| [*a, *b]));
            all.filter(|pair| self.between(*pair) == wanted).collect()
        };
        if has_group(voters, quorum, &|pair| self.between(pair) == Link::Up) {
            ElectionForecast::Possible
        } else if has_group(voters, quorum, &|pair| self.between(pair) != Link::Down) {
            ElectionForecast::Unknown(pairs(Link::Unknown))
        } else {
            ElectionForecast::Impossible(pairs(Link::Down))
        }
    }
}

/// Returns a clause such as "m2 has no peer connection to m3".
pub(crate) fn describe_broken_links(pairs: &[[u64; 2]], name: impl Fn(u64) -> String) -> String {
    let clause = |[a, b]: &[u64; 2]| format!("{} has no peer connection to {}", name(*a), name(*b));
    pairs.iter().map(clause).collect::<Vec<_>>().join(", and ")
}

/// Returns whether `size` of the `voters` are all linked with each other.
fn has_group(voters: &[u64], size: usize, is_linked: &impl Fn([u64; 2]) -> bool) -> bool {
    if size == 0 {
        return true;
    }
    if voters.len() < size {
        return false;
    }
    (0..voters.len()).any(|at| {
        let later = voters[at + 1..].iter().copied();
        let peers: Vec<_> = later.filter(|peer| is_linked([voters[at], *peer])).collect();
        has_group(&peers, size - 1, is_linked)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each word is one member's view of its links to the members 1, 2 and so on: `+` is active,
    /// `-` was lost, and `.` never came up. `?` is a member without metrics.
    fn links(words: &str) -> PeerLinks {
        let view = |word: &str| {
            let ends = (1..).zip(word.chars()).filter(|(_, end)| *end != '.');
            ends.map(|(peer, end)| (peer, end == '+')).collect()
        };
        let known = (1..).zip(words.split(' ')).filter(|(_, word)| *word != "?");
        PeerLinks { views: known.map(|(id, word)| (id, view(word))).collect() }
    }

    #[test]
    fn link_is_down_if_it_never_came_up_or_no_end_reports_it() {
        let down = ElectionForecast::Impossible(vec![[2, 3]]);
        let unknown = ElectionForecast::Unknown(vec![[2, 3]]);
        for (words, expected) in [
            ("? +.+ ++.", &ElectionForecast::Possible),
            ("? +.. +..", &down),
            ("? +.+ +..", &down),
            ("? +.. ?", &down),
            ("? +.- +-.", &down),
            ("? +.- ?", &down),
            ("? +.- ++.", &unknown),
            ("? +.+ ?", &unknown),
            ("? ? ?", &unknown),
        ] {
            assert_eq!(&links(words).election(&[2, 3], 2), expected, "{words}");
        }
    }

    #[test]
    fn quorum_needs_a_link_between_each_two_of_its_voters() {
        let election = |words| links(words).election(&[2, 3, 4, 5], 3);
        assert_eq!(election("? +..++ +..++ +++.+ ++++."), ElectionForecast::Possible);
        assert_eq!(election("? ? ++.++ +++.+ ++++."), ElectionForecast::Possible);
        assert_eq!(
            election("? +..++ +..++ +++.. +++.."),
            ElectionForecast::Impossible(vec![[2, 3], [4, 5]])
        );
    }
}
