//! Decides whether a member works: it completes a request through raft now.
//!
//! The request is the alarm list. It changes no key and needs no role, but it appends one entry to
//! the log. A member answers it only after it has applied that entry, and so every earlier one.
//! It also succeeds during an alarm, so a caller must check the alarms itself.
//!
//! Raft never resends a request that an election has lost, so the probe is sent again after a second
//! or a new term. The earlier requests stay open, because a slow member still completes them.
//!
//! Other signs prove less. A member that shuts down still answers heartbeats, one that receives a
//! snapshot still reports its status, and one that has lost its WAL still serves linearizable reads.

use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::future::join_all;
use futures_util::stream::FuturesUnordered;
use tokio::time::{Instant, sleep, sleep_until, timeout};

use super::probe::{MAX_ATTEMPTS, pause};
use super::{EvidenceGap, EvidenceSource, MemberEvidence, MemberProbe, MemberSurvey, Reply, lag};
use crate::client::members::{LocatedMember, advertises, display_name, reason};
use crate::client::{Cause, Client, Error};
use crate::pb::errors;
use crate::pb::etcdserverpb::alarm_request::AlarmAction;
use crate::pb::etcdserverpb::{AlarmRequest, AlarmResponse, Member};

/// The longest wait for a member. It is a client's usual timeout.
const MAX_WAIT: Duration = Duration::from_secs(5);
const POLL_INTERVAL: Duration = Duration::from_millis(20);
const RESEND_INTERVAL: Duration = Duration::from_secs(1);
const TERM_POLL_INTERVAL: Duration = Duration::from_millis(100);
/// raft's error during a transfer of the leadership, or without a leader.
const PROPOSAL_DROPPED: &str = "raft proposal dropped";

/// The result of the raft probe for one member.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Liveness {
    Works,
    /// The member did not complete the request, for this reason.
    Fails(String),
    /// An address that the user gave for the member refuses connections.
    Down,
    /// The member cannot be asked. Only then does an indirect sign count.
    Unknown(EvidenceGap),
}

impl Liveness {
    pub(crate) fn failure(&self) -> Option<&str> {
        match self {
            Self::Fails(reason) => Some(reason),
            _ => None,
        }
    }
}

/// Shortens the client's timeout to the longest wait of a probe.
pub(crate) fn for_probes(client: &Client) -> Client {
    client.within(client.limit().map_or(MAX_WAIT, |at| MAX_WAIT.min(at - Instant::now())))
}

impl MemberProbe {
    /// Sends the probe to a voter.
    pub(crate) async fn liveness(&self) -> Liveness {
        match self.send_probe().await {
            Ok(MemberEvidence::Found(_)) => Liveness::Works,
            Ok(MemberEvidence::Missing(gap)) => Liveness::Unknown(gap),
            Err(reason) => Liveness::Fails(reason),
        }
    }

    /// Fails with the reason if the member has taken the request, and has not completed it.
    async fn send_probe(&self) -> Result<MemberEvidence<AlarmResponse>, String> {
        let port = match &self.port {
            Ok(port) => for_probes(port).require_leader(true),
            Err(why) => return Ok(MemberEvidence::Missing(self.gap(EvidenceSource::Status, why))),
        };
        let mut attempt = 1;
        loop {
            let reply = match list_alarms_despite_elections(&port).await {
                Err(error) if is_stalled(&error) => return Err(reason(&error)),
                reply => reply.map_err(|error| reason(&error)),
            };
            let is_misrouted = reply.as_ref().is_ok_and(|reply| {
                reply.sender().is_some_and(|sender| sender != self.id) && attempt < MAX_ATTEMPTS
            });
            match MemberEvidence::new(self.id, &self.name, EvidenceSource::Raft, reply) {
                MemberEvidence::Missing(_) if is_misrouted => pause(self.id, attempt).await,
                evidence => return Ok(evidence),
            }
            attempt += 1;
        }
    }

    /// Fails unless a voter has every committed entry. If it rejects the probe, a linearizable read
    /// decides.
    pub(crate) async fn confirm_caught_up(&self) -> Result<(), EvidenceGap> {
        match self.send_probe().await.map_err(|reason| self.gap(EvidenceSource::Raft, reason))? {
            MemberEvidence::Found(_) => Ok(()),
            MemberEvidence::Missing(_) => self.read().await.required().map(drop),
        }
    }

    /// A learner cannot take the request, so it must apply the entry of a voter's probe instead.
    async fn follow(&self, committed: u64, until: Instant) -> Liveness {
        loop {
            let status = match self.status().await.required() {
                Ok(status) => status,
                Err(gap) => return Liveness::Fails(gap.reason),
            };
            if lag(&status, committed) == Some(0) {
                return Liveness::Works;
            }
            if Instant::now() >= until {
                return Liveness::Fails("it has not applied the latest entries".to_owned());
            }
            sleep(POLL_INTERVAL).await;
        }
    }
}

/// Returns the first reply to any of its requests, within the timeout of one. An error is that of
/// the first request.
async fn list_alarms_despite_elections(port: &Client) -> Result<AlarmResponse, Error> {
    let port = &port.with_deadline(port.limit().unwrap_or_else(|| Instant::now() + MAX_WAIT));
    let repeated = async {
        let mut requests = FuturesUnordered::new();
        loop {
            let mut pause = std::pin::pin!(timeout(RESEND_INTERVAL, wait_for_new_term(port)));
            loop {
                tokio::select! {
                    Some(reply) = requests.next() => if let Ok(reply) = reply {
                        return reply;
                    },
                    _ = &mut pause => break,
                }
            }
            requests.push(list_alarms(port));
        }
    };
    let first = async {
        let reply = list_alarms(port).await;
        if reply.as_ref().is_err_and(is_lost_in_election) {
            sleep_until(port.limit().unwrap_or_else(Instant::now)).await;
        }
        reply
    };
    tokio::select! {
        biased;
        reply = first => reply,
        reply = repeated => Ok(reply),
    }
}

/// Returns when the member follows another leader, or the same one in a later term.
async fn wait_for_new_term(port: &Client) {
    let mut first = None;
    loop {
        sleep(TERM_POLL_INTERVAL).await;
        let Ok(status) = port.status().await else { continue };
        let current = (status.raft_term, status.leader);
        if *first.get_or_insert(current) != current && status.leader != 0 {
            return;
        }
    }
}

fn is_lost_in_election(error: &Error) -> bool {
    [errors::LEADER_CHANGED, errors::TIMEOUT_LEADER_FAILURE].iter().any(|it| error.is(it))
        || error.status().is_some_and(|status| status.message == PROPOSAL_DROPPED)
}

/// Lists the alarms. etcd 3.4 sends this reply without a header, so this then takes the header of a
/// status on the same connection.
async fn list_alarms(port: &Client) -> Result<AlarmResponse, Error> {
    let request = AlarmRequest { action: AlarmAction::Get.into(), ..AlarmRequest::default() };
    let mut reply = port.alarm(request).await?;
    if reply.sender().is_none_or(|sender| sender == 0) {
        reply.header = port.status().await?.header;
    }
    Ok(reply)
}

/// Returns whether the member failed, as opposed to rejecting the request before raft. etcd rejects
/// a call without a login that way.
fn is_stalled(error: &Error) -> bool {
    error.is_transient() || error.is(errors::TOO_MANY_REQUESTS)
}

impl MemberSurvey {
    /// Probes each member as soon as it is found. `search` has the timeout for finding it.
    pub(crate) async fn liveness(
        &self,
        search: &Client,
        client: &Client,
    ) -> BTreeMap<u64, Liveness> {
        let checks = self.members().iter().map(async |member| {
            let location = self.locate(search, member).await;
            let probe =
                MemberProbe::new(client, member.id, &display_name(member), &location.endpoint);
            let liveness = match &location.status {
                Err(why) => Some(self.judge_absence(member, location, &probe, why)),
                Ok(status) if status.leader == 0 => {
                    Some(Liveness::Fails("it has no leader".to_owned()))
                }
                Ok(status) if status.is_learner => None,
                Ok(_) => Some(probe.liveness().await),
            };
            (probe, location, liveness)
        });
        let mut results = join_all(checks).await;
        let mut refusing: Vec<_> = results
            .iter_mut()
            .filter(|(_, location, liveness)| {
                location.cause == Some(Cause::Refused) && *liveness != Some(Liveness::Down)
            })
            .collect();
        // The user can have another name for a member's address. So count the refusing members as
        // down if at least as many of the user's unlisted endpoints refuse too.
        if refusing.len() <= self.count_unlisted_refusals() {
            for (.., liveness) in &mut refusing {
                *liveness = Some(Liveness::Down);
            }
        }
        let voter = results.iter().find(|(.., liveness)| *liveness == Some(Liveness::Works));
        let all = results.iter().map(async |(probe, _, liveness)| {
            let liveness = match liveness {
                Some(liveness) => liveness.clone(),
                None => check_learner(client, probe, voter.map(|(voter, ..)| voter)).await,
            };
            (probe.id, liveness)
        });
        join_all(all).await.into_iter().collect()
    }

    /// Judges a member that has reported no status.
    fn judge_absence(
        &self,
        member: &Member,
        at: &LocatedMember,
        probe: &MemberProbe,
        why: &str,
    ) -> Liveness {
        let topology = &self.topology;
        if topology.refusals().any(|url| advertises(member, url) && !topology.is_shared(url)) {
            return Liveness::Down;
        }
        match at.cause {
            Some(Cause::Silent(_) | Cause::Pending(_) | Cause::Unanswered(_)) => {
                Liveness::Fails(why.to_owned())
            }
            // This proves no fault, because an advertised URL can be wrong, or closed to this
            // machine.
            _ => Liveness::Unknown(probe.gap(EvidenceSource::Status, why)),
        }
    }

    fn count_unlisted_refusals(&self) -> usize {
        let is_listed = |url: &str| self.members().iter().any(|member| advertises(member, url));
        self.topology.refusals().filter(|url| !is_listed(url)).count()
    }
}

/// Waits for a learner to apply what `voter` has committed. `voter` has just completed the probe.
async fn check_learner(
    client: &Client,
    learner: &MemberProbe,
    voter: Option<&MemberProbe>,
) -> Liveness {
    let Some(voter) = voter else {
        return Liveness::Unknown(
            learner.gap(EvidenceSource::Raft, "no voter completes a request"),
        );
    };
    let until = for_probes(client).limit().unwrap_or_else(Instant::now);
    match voter.status().await.required() {
        Ok(status) => learner.follow(status.raft_index, until).await,
        Err(gap) => Liveness::Unknown(gap),
    }
}

impl Reply for AlarmResponse {
    fn sender(&self) -> Option<u64> {
        Some(self.header?.member_id)
    }
}
