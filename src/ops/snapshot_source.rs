//! Chooses the member that sends a snapshot.
//!
//! The best source serves a linearizable read, has no CORRUPT alarm, and has every revision that
//! another member reported before that read. The choice reads no metrics. If no endpoint is such a
//! source, the other voters in the member list are tried too. An only voter needs no read, and a
//! slow member has until the client's timeout to serve it.

use std::collections::BTreeSet;
use std::time::Duration;

use futures_util::future::{join, join_all};
use tokio::time::Instant;

use crate::client::choice::{Candidate, EndpointStanding, revision_read};
use crate::client::members::{header, reason, same_address};
use crate::client::{Client, Endpoint, Error};
use crate::ops::survey::{
    Census, EvidenceGap, EvidenceSource, MemberEvidence, MemberProbe, Unchecked, alarmed,
    await_current, is_from_only_voter,
};
use crate::pb::etcdserverpb::{MemberListRequest, StatusResponse};

const PROBE_TIMEOUT: Duration = Duration::from_secs(5);
/// A member without a leader can block on the login token.
const DOUBTFUL_PROBE_TIMEOUT: Duration = Duration::from_secs(1);

/// How many reads must succeed at an endpoint that leads to several members.
const BALANCER_READS: usize = 8;

/// Why a member is not the best source.
#[derive(Debug)]
pub(crate) enum SourceFlaw {
    /// Holds the open question, with its reason and its remedy.
    NotChecked(String),
    /// The endpoint leads to several members, and none of those that answered has a fault.
    AnyMember(String),
    MayBeOutdated(String),
    MayBeCorrupt(String),
}

/// The endpoint to try next.
#[derive(Debug, Default)]
pub(crate) struct ChosenEndpoint {
    pub(crate) endpoint: String,
    /// If this is set, every other endpoint has a flaw too.
    pub(crate) flaw: Option<SourceFlaw>,
    /// The signs of corruption on other members.
    pub(crate) avoided: Vec<String>,
    /// The snapshot has at least this revision.
    pub(crate) revision: i64,
    /// The endpoint comes from the member list.
    pub(crate) is_substitute: bool,
    /// The source is doubtful, but the quorum is lost, and no voter is a better one.
    pub(crate) is_last_resort: bool,
}

impl ChosenEndpoint {
    pub(crate) fn is_doubtful(&self) -> bool {
        matches!(self.flaw, Some(SourceFlaw::MayBeOutdated(_) | SourceFlaw::MayBeCorrupt(_)))
    }

    fn may_be_outdated(&self) -> bool {
        matches!(self.flaw, Some(SourceFlaw::MayBeOutdated(_)))
    }
}

/// The members that may send the snapshot.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SourceScope {
    Endpoints,
    Cluster,
}

/// The endpoints that have not been tried.
#[derive(Debug)]
pub(crate) struct SnapshotSources {
    client: Client,
    candidates: Vec<Candidate>,
    /// The ID and the revision of each member that had a leader, from before any read.
    revisions: Vec<(u64, i64)>,
    /// Why the other endpoints have reported no revision.
    gaps: Vec<EvidenceGap>,
    /// The members that have answered at the endpoints.
    member_ids: Vec<u64>,
    /// The endpoints that come from the member list.
    added: Vec<String>,
    /// The end of the wait for a slow member. `None` if there is no wait, or it has been made.
    deadline: Option<Instant>,
}

#[derive(Default)]
struct Assessment {
    flaw: Option<SourceFlaw>,
    /// The evidence of corruption points to this member, and not only to its cluster.
    is_suspect: bool,
    has_alarm: bool,
    /// Whether it lacks revisions of another member. `None` if that is unknown, or an alarm names it.
    is_behind: Option<bool>,
}

impl SnapshotSources {
    /// Fails if no endpoint responds.
    pub(crate) async fn find(client: &Client) -> Result<Self, Error> {
        let deadline = client.limit();
        let mut candidates = client.choose_member().await?;
        candidates.retain(Candidate::is_in_cluster);
        require_response(&candidates)?;
        let mut revisions = Vec::new();
        let mut gaps = Vec::new();
        for candidate in candidates.iter().filter(|candidate| !candidate.view.is_proxy) {
            let Candidate { endpoint, view, .. } = candidate;
            match why_no_revision(candidate) {
                Some(reason) => {
                    gaps.push(EvidenceGap {
                        member: endpoint.clone(),
                        source: EvidenceSource::Status,
                        reason,
                    });
                }
                None => revisions.push((view.member_id, view.revision)),
            }
        }
        // Drop the members that never responded. They would block the command, and their cluster is
        // unknown.
        candidates.retain(|it| {
            !matches!(it.standing, EndpointStanding::Silent | EndpointStanding::Unreachable(_))
        });
        let member_ids = candidates.iter().map(|it| it.view.member_id).collect();
        Ok(Self {
            client: client.clone(),
            candidates,
            revisions,
            gaps,
            member_ids,
            added: Vec::new(),
            deadline,
        })
    }

    /// Like [`SnapshotSources::take_best`], but compares a doubtful endpoint with the other voters.
    pub(crate) async fn take_checked(&mut self, scope: SourceScope) -> Option<ChosenEndpoint> {
        let mut choice = self.take_best().await?;
        if !choice.is_doubtful() {
            return Some(choice);
        }
        if choice.may_be_outdated() && self.is_only_voter(&choice.endpoint).await {
            return Some(ChosenEndpoint { flaw: None, ..choice });
        }
        let deadline = self.deadline.take();
        let census = Census::take(&self.client).await;
        if scope == SourceScope::Cluster
            && let Some(wider) = self.widen(&census).await
        {
            *self = Self { deadline: None, ..wider };
            choice = self.take_best().await?;
        }
        if choice.may_be_outdated()
            && let Some(deadline) = deadline
            && let Some(again) = self.find_after_wait(&choice.endpoint, deadline).await
        {
            *self = again;
            choice = self.take_best().await?;
        }
        choice.is_last_resort = census.is_quorum_lost && !has_better_voter(&census, &choice);
        Some(choice)
    }

    async fn is_only_voter(&self, endpoint: &str) -> bool {
        let member = self.client.at(endpoint).within(PROBE_TIMEOUT);
        let list = member.member_list(MemberListRequest { linearizable: false }).await;
        list.is_ok_and(|list| is_from_only_voter(&list))
    }

    /// Asks all endpoints again, if the member at `endpoint` catches up before `deadline`.
    async fn find_after_wait(&self, endpoint: &str, deadline: Instant) -> Option<Self> {
        await_current(&self.client.at(endpoint).with_deadline(deadline)).await.ok()?;
        let again = Self::find(&self.client).await.ok()?;
        Some(Self { added: self.added.clone(), deadline: None, ..again })
    }

    /// Adds the voters that are not among the endpoints. `None` if there is no such voter.
    async fn widen(&self, census: &Census) -> Option<Self> {
        let given = self.client.endpoints();
        let mut all = given.clone();
        let others = census.voters.iter().filter(|(url, status)| {
            // Skip loopback addresses, because another cluster with the same IDs can listen there.
            !Endpoint::parse(url, false).is_local()
                && !self.member_ids.contains(&header(status).member_id)
                && !given.iter().any(|it| same_address(it, url))
        });
        all.extend(others.map(|(url, _)| url.clone()));
        if all.len() == given.len() {
            return None;
        }
        self.client.set_endpoints(&all);
        let mut wider = Self::find(&self.client).await.ok()?;
        wider.added = all.split_off(given.len());
        Some(wider)
    }

    /// Removes the best endpoint, and returns it. In a healthy cluster, this usually asks only that one.
    pub(crate) async fn take_best(&mut self) -> Option<ChosenEndpoint> {
        let mut assessments = self.assess_candidates().await;
        let best = (0..assessments.len()).min_by_key(|at| assessments[*at].rank())?;
        let Assessment { flaw, has_alarm, .. } = assessments.remove(best);
        let mut avoided = Vec::new();
        for other in assessments {
            if other.is_suspect
                && let Some(SourceFlaw::MayBeCorrupt(sign)) = other.flaw
            {
                avoided.push(sign);
            }
        }
        if has_alarm && avoided.is_empty() {
            avoided.push("a CORRUPT alarm names another member".to_owned());
        }
        let Candidate { endpoint, view, .. } = self.candidates.remove(best);
        let is_substitute = self.added.contains(&endpoint);
        Some(ChosenEndpoint {
            endpoint,
            flaw,
            avoided,
            revision: view.revision,
            is_substitute,
            is_last_resort: false,
        })
    }

    /// Assesses the first candidate. If that leaves a doubt, it assesses all of them, in order.
    async fn assess_candidates(&self) -> Vec<Assessment> {
        let Some((first, others)) = self.candidates.split_first() else { return Vec::new() };
        let assessment = self.assess(first).await;
        let has_doubt =
            assessment.flaw.is_some() || assessment.has_alarm || self.may_be_ahead(first);
        let mut assessments = vec![assessment];
        if has_doubt {
            assessments.extend(join_all(others.iter().map(|other| self.assess(other))).await);
            weigh_revisions(&mut assessments, &self.candidates);
        }
        assessments
    }

    /// Returns whether at least half of the members reported fewer revisions. New writes cause that too.
    fn may_be_ahead(&self, candidate: &Candidate) -> bool {
        let lower = self.revisions.iter().filter(|(_, other)| *other < candidate.view.revision);
        2 * lower.count() >= self.revisions.len()
    }

    async fn assess(&self, candidate: &Candidate) -> Assessment {
        let endpoint = &candidate.endpoint;
        let flawed = |flaw| Assessment { flaw, ..Assessment::default() };
        if candidate.view.is_proxy {
            let proxy = format!("{endpoint} is a gRPC proxy, so the data may come from any member");
            return flawed(Some(match candidate.doubt() {
                Some(doubt) => SourceFlaw::MayBeOutdated(doubt),
                None => self.assess_balancer(endpoint, proxy).await,
            }));
        }
        let timeout =
            if may_be_current(candidate) { PROBE_TIMEOUT } else { DOUBTFUL_PROBE_TIMEOUT };
        let client = self.client.within(timeout);
        let Some(id) = identify(&client, candidate).await else {
            return flawed(candidate.doubt().map(SourceFlaw::MayBeOutdated));
        };
        let probe = MemberProbe::new(&client, id, endpoint, endpoint);
        let (status, confirmed) = join(probe.exclusive_status(), confirm(&probe, candidate)).await;
        let (revision, outdated) = match confirmed {
            Ok(revision) => (revision, None),
            Err(doubt) => (None, Some(SourceFlaw::MayBeOutdated(doubt))),
        };
        let status = match status {
            MemberEvidence::Found(status) => status,
            MemberEvidence::Missing(gap) if gap.source == EvidenceSource::Address => {
                let text =
                    format!("{endpoint} is a load balancer, so the data may come from any member");
                return flawed(Some(self.assess_balancer(endpoint, text).await));
            }
            MemberEvidence::Missing(gap) => {
                let mut unchecked = Unchecked::default();
                unchecked.add("whether the member has a CORRUPT alarm", [gap]);
                return flawed(outdated.or(unchecked.describe().map(SourceFlaw::NotChecked)));
            }
        };
        self.assess_data(endpoint, id, &status, revision, outdated)
    }

    /// Looks for signs of corruption in the alarms and the revision of the member `id`.
    ///
    /// `revision` is that of its linearizable read, and `outdated` is set if no read succeeded.
    fn assess_data(
        &self,
        endpoint: &str,
        id: u64,
        status: &StatusResponse,
        revision: Option<i64>,
        outdated: Option<SourceFlaw>,
    ) -> Assessment {
        let alarmed = corrupt_alarms(status);
        let has_alarm = !alarmed.is_empty();
        let corrupt = |sign| Assessment {
            flaw: Some(SourceFlaw::MayBeCorrupt(sign)),
            has_alarm,
            ..Assessment::default()
        };
        if alarmed.contains(&id) {
            let sign = format!("a CORRUPT alarm names {endpoint}");
            return Assessment { is_suspect: true, ..corrupt(sign) };
        }
        let unalarmed = self.revisions.iter().filter(|(id, _)| !alarmed.contains(id));
        let highest = unalarmed.map(|(_, revision)| *revision).max();
        let mut is_behind = None;
        if let (Some(own), Some(highest)) = (revision, highest) {
            if own < highest {
                let sign = format!(
                    "{endpoint} has caught up at revision {own}, but another member has {highest}"
                );
                return Assessment { is_behind: Some(true), is_suspect: true, ..corrupt(sign) };
            }
            is_behind = Some(false);
        }
        // etcd uses the ID 0 if it cannot tell which member is wrong.
        if alarmed.contains(&0) {
            let sign = "a CORRUPT alarm is active, and names no member".to_owned();
            return Assessment { is_behind, is_suspect: outdated.is_some(), ..corrupt(sign) };
        }
        // Doubt the leader too if an alarm names a follower. etcd's periodic check compares each
        // follower with the leader, and blames the follower.
        if has_alarm && status.leader == id {
            let sign = format!(
                "a CORRUPT alarm names a follower, which also happens if the leader {endpoint} has \
                 the wrong data"
            );
            return Assessment { is_behind, ..corrupt(sign) };
        }
        let flaw = outdated.or_else(|| self.lacks_comparison(id));
        Assessment { flaw, is_suspect: false, has_alarm, is_behind }
    }

    /// Samples the members behind a load balancer or a proxy. `text` says which of these it is.
    async fn assess_balancer(&self, endpoint: &str, text: String) -> SourceFlaw {
        let port = self.client.at(endpoint).within(PROBE_TIMEOUT);
        // Do not require a leader. The client would repeat a read that a member without a leader
        // rejects.
        let patient = port.require_leader(false);
        let reads = join_all((0..BALANCER_READS).map(|_| patient.range(revision_read())));
        match join(port.status(), reads).await {
            (Ok(status), _) if !corrupt_alarms(&status).is_empty() => {
                SourceFlaw::MayBeCorrupt(format!("a CORRUPT alarm is active, and {text}"))
            }
            (Ok(_), reads) if reads.iter().all(Result::is_ok) => SourceFlaw::AnyMember(text),
            _ => SourceFlaw::MayBeOutdated(text),
        }
    }

    /// Reports that the user listed other endpoints, but that none of them told its revision.
    fn lacks_comparison(&self, id: u64) -> Option<SourceFlaw> {
        if self.gaps.is_empty() || self.revisions.iter().any(|(other, _)| *other != id) {
            return None;
        }
        let mut unchecked = Unchecked::default();
        unchecked.add("whether another member has more revisions", self.gaps.iter().cloned());
        unchecked.describe().map(SourceFlaw::NotChecked)
    }
}

impl Assessment {
    /// The lowest rank is the best.
    fn rank(&self) -> u8 {
        match self.flaw {
            None => 0,
            Some(SourceFlaw::NotChecked(_)) => 1,
            Some(SourceFlaw::AnyMember(_)) => 2,
            Some(SourceFlaw::MayBeCorrupt(_)) if !self.is_suspect => 3,
            Some(SourceFlaw::MayBeOutdated(_)) => 4,
            Some(SourceFlaw::MayBeCorrupt(_)) => 5,
        }
    }
}

/// Fails if every endpoint is unreachable.
fn require_response(candidates: &[Candidate]) -> Result<(), Error> {
    let mut errors = Vec::new();
    for candidate in candidates {
        let EndpointStanding::Unreachable(error) = &candidate.standing else { return Ok(()) };
        errors.push(error);
    }
    match errors[..] {
        [only] => Err(only.clone()),
        _ => Err(Error::Unreachable(errors.iter().flat_map(|error| error.failures()).collect())),
    }
}

/// Returns why an endpoint has reported no revision that can be compared, if it has not.
fn why_no_revision(Candidate { standing, view, .. }: &Candidate) -> Option<String> {
    if let EndpointStanding::Unreachable(error) = standing {
        return Some(reason(error));
    }
    if matches!(standing, EndpointStanding::Silent) {
        return Some("it did not respond in time".to_owned());
    }
    // Ignore the revision of a member without a leader, because that member may be left over from
    // before a restore.
    if view.leader == Some(0) {
        return Some("it has no leader".to_owned());
    }
    if view.member_id == 0 {
        return Some("it rejects the request".to_owned());
    }
    None
}

/// Returns the IDs that the CORRUPT alarms in `status` name.
fn corrupt_alarms(status: &StatusResponse) -> BTreeSet<u64> {
    alarmed([status].into_iter(), "CORRUPT")
}

/// Returns whether another voter has no CORRUPT alarm of its own. If `choice` may be outdated, that
/// voter must also have a later revision.
fn has_better_voter(census: &Census, choice: &ChosenEndpoint) -> bool {
    census.voters.iter().any(|(endpoint, status)| {
        let is_corrupt = corrupt_alarms(status).contains(&header(status).member_id);
        if is_corrupt || same_address(endpoint, &choice.endpoint) {
            return false;
        }
        !choice.may_be_outdated() || header(status).revision > choice.revision
    })
}

/// A member that has applied entries twice has too many revisions. So the higher revision is right
/// only if most members have it.
fn weigh_revisions(all: &mut [Assessment], candidates: &[Candidate]) {
    let mut behind_ids = BTreeSet::new();
    let mut ahead_ids = BTreeSet::new();
    for (member, candidate) in all.iter().zip(candidates) {
        let Some(is_behind) = member.is_behind else { continue };
        let ids = if is_behind { &mut behind_ids } else { &mut ahead_ids };
        ids.insert(candidate.view.member_id);
    }
    let (behind, ahead) = (behind_ids.len(), ahead_ids.len());
    if behind == 0 || behind < ahead {
        return;
    }
    for (member, Candidate { endpoint, .. }) in all.iter_mut().zip(candidates) {
        match member.is_behind {
            Some(true) => member.is_suspect = behind == ahead,
            Some(false) => {
                let sign =
                    format!("{endpoint} has more revisions than a member that has caught up");
                member.flaw = Some(SourceFlaw::MayBeCorrupt(sign));
                member.is_suspect = behind > ahead;
            }
            None => {}
        }
    }
}

/// The choice does not wait long for a second read, so an unchecked member may be current too.
fn may_be_current(candidate: &Candidate) -> bool {
    matches!(candidate.standing, EndpointStanding::Current | EndpointStanding::Unchecked)
}

/// Returns the member's ID. `None` if it reports none, as a server that is no raft member.
async fn identify(client: &Client, candidate: &Candidate) -> Option<u64> {
    if candidate.view.member_id != 0 {
        return Some(candidate.view.member_id);
    }
    if !candidate.is_current() {
        return None;
    }
    let endpoint = client.at(&candidate.endpoint);
    match endpoint.read_linearizably().await {
        Ok((_, header)) => header.map(|header| header.member_id),
        Err(_) if endpoint.confirm_current().await.is_ok() => None,
        // No reply matches this ID, so the member counts as unconfirmed.
        Err(_) => Some(0),
    }
}

/// Returns the revision of a current member, or why its data may be outdated.
async fn confirm(probe: &MemberProbe, candidate: &Candidate) -> Result<Option<i64>, String> {
    if !may_be_current(candidate)
        && let Some(doubt) = candidate.doubt()
    {
        return Err(doubt);
    }
    match probe.read().await {
        MemberEvidence::Found(read) => Ok(read.revision),
        MemberEvidence::Missing(gap) => {
            Err(format!("{} cannot confirm its data with a leader ({})", gap.member, gap.reason))
        }
    }
}
