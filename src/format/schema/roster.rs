//! Decides which membership changes etcd applies and which it rejects.
//!
//! etcd validates a change at apply time, after logging it. A WAL therefore also holds rejected
//! changes, such as adding a duplicate peer URL. These affect neither the member list nor raft's
//! ConfState.

pub(super) mod replay;

use std::collections::{BTreeMap, BTreeSet};

use crate::format::wal::ConfChangeType;

use super::MemberChange;

/// The default of `--max-learners`. etcd 3.5 and earlier always use this limit.
pub const MAX_LEARNERS: usize = 1;

/// Returns how many of `voters` must agree to elect a leader or to commit an entry.
pub(crate) fn quorum(voters: usize) -> usize {
    voters / 2 + 1
}

/// The reason for which a membership change is rejected.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Refusal {
    /// A member with this ID was removed earlier.
    Removed,
    Exists,
    UrlExists,
    NotFound,
    /// The member to promote is already a voter.
    NotLearner,
    TooManyLearners,
}

/// A requested membership change.
#[derive(Debug, Clone, Copy)]
pub struct ChangeRequest<'a> {
    pub kind: ConfChangeType,
    pub node: u64,
    pub promote: bool,
    /// Whether the change's context describes a learner.
    pub learner: bool,
    pub peer_urls: &'a [String],
}

impl<'a> ChangeRequest<'a> {
    pub fn new(kind: ConfChangeType, node: u64, context: &'a MemberChange) -> Self {
        Self {
            kind,
            node,
            promote: context.is_promote,
            learner: context.member.is_learner,
            peer_urls: &context.member.peer_urls,
        }
    }
}

/// The membership that a change is validated against.
pub trait Membership {
    /// Returns whether member `id` is a learner, or `None` if there is no such member.
    fn learner(&self, id: u64) -> Option<bool>;
    fn is_removed(&self, id: u64) -> bool;
    /// Returns whether any member other than `except` has this peer URL.
    fn has_url(&self, url: &str, except: Option<u64>) -> bool;
    fn learners(&self) -> usize;
}

/// Validates a change against the membership at the time that it is applied.
///
/// # Errors
/// Returns the reason for a rejection. [`Refusal::TooManyLearners`] is checked last, so it implies
/// that the change is otherwise valid.
pub fn validate_change(
    members: &impl Membership,
    request: &ChangeRequest<'_>,
    max_learners: usize,
) -> Result<(), Refusal> {
    if members.is_removed(request.node) {
        return Err(Refusal::Removed);
    }
    let is_learner = members.learner(request.node);
    let url_in_use = |except| request.peer_urls.iter().any(|url| members.has_url(url, except));
    match request.kind {
        ConfChangeType::AddNode | ConfChangeType::AddLearnerNode if request.promote => {
            match is_learner {
                None => Err(Refusal::NotFound),
                Some(false) => Err(Refusal::NotLearner),
                Some(true) => Ok(()),
            }
        }
        ConfChangeType::AddNode | ConfChangeType::AddLearnerNode => {
            if is_learner.is_some() {
                return Err(Refusal::Exists);
            }
            if url_in_use(None) {
                return Err(Refusal::UrlExists);
            }
            if request.learner && members.learners() >= max_learners {
                return Err(Refusal::TooManyLearners);
            }
            Ok(())
        }
        ConfChangeType::RemoveNode => is_learner.map(drop).ok_or(Refusal::NotFound),
        ConfChangeType::UpdateNode if is_learner.is_none() => Err(Refusal::NotFound),
        ConfChangeType::UpdateNode if url_in_use(Some(request.node)) => Err(Refusal::UrlExists),
        ConfChangeType::UpdateNode | ConfChangeType::Unknown(_) => Ok(()),
    }
}

/// The membership that results from applying a WAL's changes in order.
///
/// The WAL does not record `--max-learners`. The roster assumes a limit of [`MAX_LEARNERS`], or the
/// highest learner count so far if that is larger.
///
/// A learner beyond that limit is accepted only if the database or a `.snap` file lists its ID,
/// which shows that etcd accepted the change. The listed ID cannot come from a later retry, because
/// etcd derives a member's ID from the time of the request.
#[derive(Debug, Clone, Default)]
pub struct Roster {
    /// Maps each ID to whether the member is a learner, and to its peer URLs.
    members: BTreeMap<u64, (bool, Vec<String>)>,
    removed: BTreeSet<u64>,
    /// The members that use each peer URL.
    urls: BTreeMap<String, BTreeSet<u64>>,
    learners: usize,
    /// The highest number of simultaneous learners so far.
    peak_learners: usize,
    known: BTreeSet<u64>,
}

impl Roster {
    /// Adds or replaces a member. `peer_urls` may be empty if the URLs are unknown.
    pub fn insert(&mut self, id: u64, learner: bool, peer_urls: &[String]) {
        self.drop_member(id);
        for url in peer_urls {
            self.urls.entry(url.clone()).or_default().insert(id);
        }
        self.members.insert(id, (learner, peer_urls.to_vec()));
        if learner {
            self.learners += 1;
        }
        self.peak_learners = self.peak_learners.max(self.learners);
    }

    fn drop_member(&mut self, id: u64) {
        let Some((learner, urls)) = self.members.remove(&id) else { return };
        if learner {
            self.learners -= 1;
        }
        for url in urls {
            if let Some(owners) = self.urls.get_mut(&url) {
                owners.remove(&id);
            }
        }
    }

    /// Records the IDs of removed members.
    pub fn removed(&mut self, ids: impl IntoIterator<Item = u64>) {
        self.removed.extend(ids);
    }

    /// Records the IDs of current and former members from the database or a `.snap` file.
    pub fn known(&mut self, ids: impl IntoIterator<Item = u64>) {
        self.known.extend(ids);
    }

    /// Returns the voters' IDs in ascending order.
    pub fn voters(&self) -> impl Iterator<Item = u64> {
        self.members.iter().filter(|(_, (learner, _))| !learner).map(|(id, _)| *id)
    }

    /// Validates and applies a change.
    ///
    /// # Errors
    /// Returns the reason for a rejection, and leaves the roster unchanged.
    pub fn change(&mut self, request: &ChangeRequest<'_>) -> Result<(), Refusal> {
        match validate_change(self, request, self.peak_learners.max(MAX_LEARNERS)) {
            Err(Refusal::TooManyLearners) if self.known.contains(&request.node) => {}
            result => result?,
        }
        match request.kind {
            ConfChangeType::AddNode | ConfChangeType::AddLearnerNode if request.promote => {
                if let Some((learner, _)) = self.members.get_mut(&request.node)
                    && *learner
                {
                    *learner = false;
                    self.learners -= 1;
                }
            }
            ConfChangeType::AddNode | ConfChangeType::AddLearnerNode => {
                self.insert(request.node, request.learner, request.peer_urls);
            }
            ConfChangeType::RemoveNode => {
                self.drop_member(request.node);
                self.removed.insert(request.node);
            }
            ConfChangeType::UpdateNode => {
                let learner = self.learner(request.node) == Some(true);
                self.insert(request.node, learner, request.peer_urls);
            }
            ConfChangeType::Unknown(_) => {}
        }
        Ok(())
    }
}

impl Membership for Roster {
    fn learner(&self, id: u64) -> Option<bool> {
        self.members.get(&id).map(|(learner, _)| *learner)
    }

    fn is_removed(&self, id: u64) -> bool {
        self.removed.contains(&id)
    }

    fn has_url(&self, url: &str, except: Option<u64>) -> bool {
        self.urls.get(url).is_some_and(|owners| owners.iter().any(|id| Some(*id) != except))
    }

    fn learners(&self) -> usize {
        self.learners
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The kind, member ID, promote flag, learner flag and peer URL of a change.
    type Step = (ConfChangeType, u64, bool, bool, &'static str);

    fn step(roster: &mut Roster, (kind, node, promote, learner, url): Step) -> Result<(), Refusal> {
        let urls = [url.to_owned()];
        let peer_urls = if url.is_empty() { &[][..] } else { &urls };
        roster.change(&ChangeRequest { kind, node, promote, learner, peer_urls })
    }

    #[test]
    fn changes_are_validated_as_in_etcd() {
        use ConfChangeType::{AddLearnerNode, AddNode, RemoveNode, UpdateNode};
        let mut roster = Roster::default();
        let steps: [(Step, Result<(), Refusal>); 20] = [
            ((AddNode, 1, false, false, "http://a:1"), Ok(())),
            ((AddNode, 1, false, false, "http://b:1"), Err(Refusal::Exists)),
            ((AddNode, 2, false, false, "http://a:1"), Err(Refusal::UrlExists)),
            ((AddLearnerNode, 3, false, true, "http://a:1"), Err(Refusal::UrlExists)),
            ((AddLearnerNode, 3, false, true, "http://c:1"), Ok(())),
            ((AddLearnerNode, 4, false, true, "http://d:1"), Err(Refusal::TooManyLearners)),
            ((AddNode, 7, true, false, ""), Err(Refusal::NotFound)),
            ((AddNode, 1, true, false, ""), Err(Refusal::NotLearner)),
            ((AddNode, 3, true, false, ""), Ok(())),
            ((AddNode, 3, true, false, ""), Err(Refusal::NotLearner)),
            ((UpdateNode, 7, false, false, "http://e:1"), Err(Refusal::NotFound)),
            ((UpdateNode, 3, false, false, "http://a:1"), Err(Refusal::UrlExists)),
            ((UpdateNode, 3, false, false, "http://c:1"), Ok(())),
            ((UpdateNode, 3, false, false, "http://c:2"), Ok(())),
            // The update released the old URL.
            ((AddLearnerNode, 4, false, true, "http://c:1"), Ok(())),
            ((RemoveNode, 7, false, false, ""), Err(Refusal::NotFound)),
            ((RemoveNode, 4, false, false, ""), Ok(())),
            ((RemoveNode, 4, false, false, ""), Err(Refusal::Removed)),
            ((AddNode, 4, false, false, "http://f:1"), Err(Refusal::Removed)),
            // The removal released the URL and the learner slot.
            ((AddLearnerNode, 5, false, true, "http://c:1"), Ok(())),
        ];
        for (position, (request, want)) in steps.into_iter().enumerate() {
            assert_eq!(step(&mut roster, request), want, "step {position}");
        }
        let members: Vec<_> = roster.members.into_iter().collect();
        let urls = |url: &str| vec![url.to_owned()];
        assert_eq!(
            members,
            [
                (1, (false, urls("http://a:1"))),
                (3, (false, urls("http://c:2"))),
                (5, (true, urls("http://c:1"))),
            ]
        );
    }

    /// This WAL could come from a server with `--max-learners=2`.
    #[test]
    fn extra_learner_is_accepted_only_if_its_id_is_known() {
        use ConfChangeType::{AddLearnerNode, AddNode};
        let mut roster = Roster::default();
        roster.known([3]);
        let learner = |id, url| (AddLearnerNode, id, false, true, url);
        assert_eq!(step(&mut roster, learner(2, "http://b:1")), Ok(()));
        assert_eq!(
            step(&mut roster, learner(4, "http://d:1")),
            Err(Refusal::TooManyLearners),
            "the ID is unknown"
        );
        assert_eq!(step(&mut roster, learner(3, "http://c:1")), Ok(()));
        // The limit is now two, the highest count so far.
        assert_eq!(step(&mut roster, (AddNode, 3, true, false, "")), Ok(()));
        assert_eq!(step(&mut roster, learner(5, "http://e:1")), Ok(()));
        assert_eq!(step(&mut roster, learner(6, "http://f:1")), Err(Refusal::TooManyLearners));
    }
}
