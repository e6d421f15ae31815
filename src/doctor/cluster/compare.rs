//! Compares the data of running members while clients write and compact.
//!
//! The comparison uses both revisions and hashes. Comparing revisions finds lost writes, even if
//! the members have no common revision to hash. Comparing hashes finds any other difference.
//! A member applies no write while it hashes, so the members take turns.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures_util::future::join_all;
use tokio::time::Instant;

use super::survey::SurveyedMember;
use crate::client::members::{header, reason};
use crate::client::{Client, Error};
use crate::doctor::agreement::{Agreement, Progress, Relation};
use crate::ops::hashing::{LARGE_HASH_TIMEOUT, is_hash_harmless, is_large};
use crate::pb::errors;
use crate::pb::etcdserverpb::StatusResponse;

/// A comparison may take several rounds, because a compaction can invalidate a round, and a hash
/// mismatch must be confirmed by a second round.
const MAX_ROUNDS: u32 = 8;
const ROUND_INTERVAL: Duration = Duration::from_millis(100);
const SAMPLES_PER_ROUND: usize = 5;

/// When the members' hashes are compared.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum HashPolicy {
    Never,
    /// Only if no hash delays a write for long.
    #[default]
    IfHarmless,
    Always,
}

/// Why no hash was requested.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum HashOmission {
    Declined,
    TooLarge,
}

#[derive(Debug, Default)]
pub(super) struct Comparison {
    pub(super) agreement: Agreement,
    pub(super) omission: Option<HashOmission>,
    /// Why some voters could not be compared.
    pub(super) obstacle: Option<String>,
    /// The obstacle is that etcd denied a request.
    pub(super) is_denied: bool,
    /// The pairs of member IDs `(a, b)` where `a` trails `b` by more revisions than lag can
    /// explain.
    pub(super) shortfalls: BTreeSet<(u64, u64)>,
}

/// A hash of the key history. Two hashes are comparable only if they have the same `revision` and
/// the same `compact_revision`.
#[derive(Debug, Clone, Copy)]
struct KeyHash {
    revision: i64,
    compact_revision: i64,
    value: u32,
}

/// Why a member drops out of the comparison.
struct Failure {
    reason: String,
    is_denied: bool,
    /// The request timed out, so the member may still be hashing.
    is_busy: bool,
}

impl From<String> for Failure {
    fn from(reason: String) -> Self {
        Self { reason, is_denied: false, is_busy: false }
    }
}

/// Consecutive status replies of one member. There are at least two.
struct Samples<'m> {
    member: &'m SurveyedMember,
    replies: Vec<StatusResponse>,
}

impl<'m> Samples<'m> {
    async fn take(client: &Client, member: &'m SurveyedMember) -> Result<Self, String> {
        let mut replies = Vec::new();
        for _ in 0..SAMPLES_PER_ROUND {
            replies.push(member.status(client).await?);
        }
        Ok(Self { member, replies })
    }

    fn revision(&self) -> i64 {
        self.replies.last().map_or(0, |reply| header(reply).revision)
    }

    fn is_idle_at(&self, revision: i64) -> bool {
        self.replies.iter().all(|reply| header(reply).revision == revision)
    }
}

/// Looks for proof that one member lacks revisions that another has. `low` holds consecutive status
/// replies of the first member, and `high` those of the second.
///
/// A status reply is not atomic: etcd reads the revision first and the indexes later. The raft
/// index that belongs to a reply's revision is at least the previous reply's applied index, and at
/// most the same reply's commit index. To avoid false positives, this uses the lower bound for
/// `low` and the upper bound for `high`.
pub(super) fn shortfall(low: &[StatusResponse], high: &[StatusResponse]) -> Option<[Progress; 2]> {
    low.windows(2).find_map(|pair| {
        let low =
            Progress { index: pair[0].raft_applied_index, revision: header(&pair[1]).revision };
        let mut bounds = high.iter().map(|reply| Progress {
            index: reply.raft_index.max(reply.raft_applied_index),
            revision: header(reply).revision,
        });
        // `low.index` is 0 on etcd 3.3, which does not report the applied index.
        Some([low, bounds.find(|high| low.index > 0 && low.falls_short_of(*high))?])
    })
}

pub(super) async fn compare(
    client: &Client,
    members: &[SurveyedMember],
    policy: HashPolicy,
) -> Comparison {
    let voters = members.iter().filter(|member| !member.is_learner);
    let mut statuses = voters.flat_map(|member| &member.state).map(|state| &state.status);
    let omission = match policy {
        HashPolicy::Never => Some(HashOmission::Declined),
        HashPolicy::IfHarmless if !statuses.all(is_hash_harmless) => Some(HashOmission::TooLarge),
        HashPolicy::IfHarmless | HashPolicy::Always => None,
    };
    let result = Comparison { omission, ..Comparison::default() };
    let members: Vec<_> = members.iter().filter(|member| member.state.is_ok()).collect();
    if members.len() < 2 {
        return result;
    }
    let mut run = Run { client, members, result, mismatches: BTreeSet::new(), failure: None };
    for round in 0..MAX_ROUNDS {
        tokio::time::sleep(ROUND_INTERVAL * round.min(3)).await;
        let samples = run.compare_revisions().await;
        if omission.is_some() {
            break;
        }
        run.compare_hashes(&samples, round).await;
        if run.open_pairs(&samples).is_empty() {
            break;
        }
    }
    Comparison { obstacle: run.failure.or(run.result.obstacle), ..run.result }
}

struct Run<'a> {
    client: &'a Client,
    /// The members that have not failed a request.
    members: Vec<&'a SurveyedMember>,
    result: Comparison,
    /// The pairs whose hashes differed once. An unfinished compaction can cause a single mismatch.
    mismatches: BTreeSet<[u64; 2]>,
    failure: Option<String>,
}

impl<'a> Run<'a> {
    fn give_up_on(&mut self, member: &SurveyedMember, Failure { reason, is_denied, .. }: Failure) {
        self.members.retain(|other| other.id != member.id);
        if self.failure.is_none() {
            self.failure = Some(format!("cannot hash {}: {reason}", member.name));
            self.result.is_denied = is_denied;
        }
    }

    async fn compare_revisions(&mut self) -> Vec<Samples<'a>> {
        let members = self.members.clone();
        let taken = join_all(members.iter().map(|member| Samples::take(self.client, member))).await;
        let mut samples = Vec::new();
        for (member, taken) in members.into_iter().zip(taken) {
            match taken {
                Ok(taken) => samples.push(taken),
                Err(reason) => self.give_up_on(member, reason.into()),
            }
        }
        for (a, b) in samples.iter().flat_map(|a| samples.iter().map(move |b| (a, b))) {
            if a.member.id != b.member.id
                && let Some([low, high]) = shortfall(&a.replies, &b.replies)
            {
                let a = a.member;
                let b = b.member;
                let evidence = format!(
                    "{} has revision {} at index {}, but {} has revision {} at index {}",
                    a.name, low.revision, low.index, b.name, high.revision, high.index
                );
                self.result.agreement.record(a.id, b.id, Relation::Different { evidence });
                self.result.shortfalls.insert((a.id, b.id));
            }
        }
        samples
    }

    /// Returns the pairs of voters that have no result yet. Omits learners, which reject `HashKV`.
    fn open_pairs<'s>(&self, samples: &'s [Samples<'a>]) -> Vec<[&'s Samples<'a>; 2]> {
        let can_hash = |samples: &&Samples<'_>| {
            self.members.iter().any(|member| member.id == samples.member.id && !member.is_learner)
        };
        let voters = samples.iter().filter(can_hash);
        let pairs = voters.clone().enumerate();
        pairs
            .flat_map(|(at, a)| voters.clone().skip(at + 1).map(move |b| [a, b]))
            .filter(|[a, b]| self.result.agreement.get(a.member.id, b.member.id).is_none())
            .collect()
    }

    async fn compare_hashes(&mut self, samples: &[Samples<'a>], round: u32) {
        let pairs = self.open_pairs(samples);
        let common = pairs.iter().map(|[a, b]| a.revision().min(b.revision()));
        // `common` has the newest revision that both members of each pair have. Even rounds hash
        // the highest of these, which covers the most data. Odd rounds hash the lowest, which
        // lagging members also have.
        let revision = if round.is_multiple_of(2) { common.max() } else { common.min() };
        let Some(revision) = revision else { return };
        let mut current = pairs.iter().flatten().filter(|samples| samples.revision() >= revision);
        let is_idle = current.all(|samples| samples.is_idle_at(revision));
        let members: BTreeMap<_, _> =
            pairs.iter().flatten().map(|samples| (samples.member.id, samples.member)).collect();
        let mut hashes = BTreeMap::new();
        for member in members.values() {
            match key_hash(self.client, member, revision, is_idle).await {
                Ok(hash) => hashes.extend(hash.map(|hash| (member.id, hash))),
                // If a working member times out, it may still be hashing. Stop the comparison, so
                // that no other member is blocked as well.
                Err(failure) if failure.is_busy && !is_stalled(member) => {
                    self.give_up_on(member, failure);
                    self.members.clear();
                    break;
                }
                Err(failure) => self.give_up_on(member, failure),
            }
        }
        for [a, b] in pairs.iter().map(|pair| pair.map(|samples| samples.member)) {
            match self.relate([a, b], hashes.get(&a.id).zip(hashes.get(&b.id))) {
                Ok(relation) => self.result.agreement.record(a.id, b.id, relation),
                Err(why) => self.result.obstacle = Some(format!("{} and {} {why}", a.name, b.name)),
            }
        }
    }

    fn relate(
        &mut self,
        [a, b]: [&SurveyedMember; 2],
        hashes: Option<(&KeyHash, &KeyHash)>,
    ) -> Result<Relation, String> {
        let Some((one, other)) = hashes.filter(|(one, other)| one.revision == other.revision)
        else {
            return Err("have no revision in common; try again when both have caught up".to_owned());
        };
        if one.compact_revision != other.compact_revision {
            let [one, other] = [one, other].map(|hash| hash.compact_revision.max(0));
            return Err(format!(
                "are compacted to revisions {one} and {other}; try again after a write and a \
                 compaction"
            ));
        }
        if one.value == other.value {
            return Ok(Relation::Same { revision: one.revision });
        }
        if self.mismatches.insert([a.id, b.id]) {
            return Err("had different hashes once; try again to confirm that".to_owned());
        }
        let evidence = format!(
            "at revision {}, {} has hash {} and {} has hash {}",
            one.revision, a.name, one.value, b.name, other.value
        );
        Ok(Relation::Different { evidence })
    }
}

fn is_stalled(member: &SurveyedMember) -> bool {
    member.state.as_ref().is_ok_and(|state| state.stall().is_some())
}

/// Hashes the keys at `revision`, or at the latest one of an idle member that lags. Returns `None`
/// for a compacted or future revision.
async fn key_hash(
    client: &Client,
    member: &SurveyedMember,
    revision: i64,
    was_idle: bool,
) -> Result<Option<KeyHash>, Failure> {
    let status = member.status(client).await?;
    // If no writes are arriving, request revision 0 (the latest), for which etcd always computes a
    // new hash. An explicit revision is less reliable: if it was just compacted, etcd fails or
    // returns a cached hash. A write can have arrived during the previous member's turn.
    let revision = if was_idle && header(&status).revision <= revision { 0 } else { revision };
    let mut timeout = client.limit().map_or(LARGE_HASH_TIMEOUT, |at| at - Instant::now());
    if is_large(&status) && !is_stalled(member) {
        timeout = timeout.max(LARGE_HASH_TIMEOUT);
    }
    let reply = match member.probe(&client.within(timeout)).hash(revision).await {
        Ok(reply) => reply.required().map_err(|gap| gap.reason)?,
        Err(error) => {
            return match error.status().map(|status| status.message.as_str()) {
                Some(errors::COMPACTED | errors::FUTURE_REVISION) => Ok(None),
                message => Err(Failure {
                    reason: reason(&error),
                    // etcd's releases put different prefixes before this message.
                    is_denied: message.is_some_and(|it| it.ends_with(": permission denied")),
                    is_busy: matches!(error, Error::Deadline { .. }),
                }),
            };
        }
    };
    let header = reply.header.unwrap_or_default();
    let revision = if revision == 0 { header.revision } else { revision };
    Ok(Some(KeyHash { revision, compact_revision: reply.compact_revision, value: reply.hash }))
}
