//! The checks that turn a survey into findings.

use std::cmp::Reverse;

use serde::{Serialize, Serializer};

use super::certificates::{self, LocalCertificates};
use super::finding::ClusterFinding;
use super::survey::{ClusterSurvey, State, SurveyedMember, names};
use super::{
    activity, client_urls, disk, gateway, integrity, membership, peers, reachability, space,
    upgrade, versions,
};
use crate::base::causes::CauseId;
use crate::doctor::DoctorSeverity;
pub(super) use crate::ops::survey::METRICS_HINT;

/// The lag check warns if a member has more than this many committed entries left to apply. At a
/// lag of 5,000, a member rejects writes.
const MAX_LAG: u64 = 1000;

/// A check of a cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ClusterCheck {
    Alarms,
    Certificates,
    ClientUrls,
    Elections,
    Fragmentation,
    Fsync,
    Gateway,
    Hashes,
    Heartbeats,
    Lag,
    Leader,
    Leases,
    Load,
    Membership,
    PeerLinks,
    PeerUrls,
    Quorum,
    Quota,
    Reachability,
    Reads,
    Revision,
    Upgrade,
    Versions,
    Writes,
}

impl ClusterCheck {
    /// Returns the name, which scripts may match, and the usual causes of an error and a warning.
    fn entry(self) -> (&'static str, [CauseId; 2]) {
        use CauseId::*;
        match self {
            Self::Alarms => ("alarms", [QuotaExceeded; 2]),
            Self::Certificates => ("certificates", [InvalidCertificate, ExpiringCertificate]),
            Self::ClientUrls => ("client-urls", [WrongClientUrl; 2]),
            Self::Elections => ("elections", [FrequentElections; 2]),
            Self::Fragmentation => ("fragmentation", [Fragmentation; 2]),
            Self::Fsync => ("fsync", [SlowSync; 2]),
            Self::Gateway => ("gateway", [BrokenGateway; 2]),
            Self::Hashes => ("hashes", [Divergence, IncompleteCheck]),
            Self::Heartbeats => ("heartbeats", [LateHeartbeats; 2]),
            Self::Lag => ("lag", [LaggingMember; 2]),
            Self::Leader => ("leader", [NoLeader; 2]),
            Self::Leases => ("leases", [ManyLeases; 2]),
            Self::Load => ("load", [HeavyLoad; 2]),
            Self::Membership => ("membership", [MemberListsDiffer; 2]),
            Self::PeerLinks => ("peer-links", [BadPeerLink; 2]),
            Self::PeerUrls => ("peer-urls", [WrongPeerUrl; 2]),
            Self::Quorum => ("quorum", [LostQuorum, FragileQuorum]),
            Self::Quota => ("quota", [NearQuota; 2]),
            Self::Reachability => ("reachability", [MemberDown, IncompleteCheck]),
            Self::Reads => ("reads", [ReadTimeout; 2]),
            Self::Revision => ("revision", [LostEntries; 2]),
            Self::Upgrade => ("upgrade", [UpgradeBlocked; 2]),
            Self::Versions => ("versions", [SkippedVersion, UnsafeVersion]),
            Self::Writes => ("writes", [NoAnswer; 2]),
        }
    }

    pub(crate) fn name(self) -> &'static str {
        self.entry().0
    }

    pub(super) fn usual_cause(self, severity: DoctorSeverity) -> Option<CauseId> {
        let [error, warning] = self.entry().1;
        match severity {
            DoctorSeverity::Error => Some(error),
            DoctorSeverity::Warning => Some(warning),
            DoctorSeverity::Ok | DoctorSeverity::Skipped => None,
        }
    }
}

impl Serialize for ClusterCheck {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name())
    }
}

/// Runs every check. `now` is in Unix seconds.
pub(crate) fn diagnose(
    survey: &ClusterSurvey,
    local: &LocalCertificates,
    now: i64,
) -> Vec<ClusterFinding> {
    let down = survey.unreachable();
    let qualify = |finding| note_unchecked(finding, &down);
    let unhashed: Vec<_> =
        survey.members.iter().filter(|member| member.is_learner || member.state.is_err()).collect();
    let mut findings = reachability::check(survey);
    findings.extend([leader(survey), membership::quorum(survey)]);
    findings.extend(membership::mislisted(survey));
    findings.extend(peers::reads(survey));
    findings.extend(peers::writes(survey));
    findings.extend([
        membership::zombies(survey).unwrap_or_else(|| peers::member_lists(survey)),
        peers::peer_urls(survey),
        client_urls::check(survey),
        gateway::check(survey),
    ]);
    findings.push(qualify(lag(survey)));
    findings.extend(versions::check(survey));
    findings.extend(unknown_authentication(survey));
    findings.extend([space::quota(survey), space::fragmentation(survey)].map(qualify));
    findings.extend(space::leases(survey));
    findings.extend(alarms(survey));
    findings.push(note_unchecked(integrity::hashes(survey), &unhashed));
    findings.extend(certificates::check(survey, local, now));
    findings.extend(disk::fsync(survey, now));
    if survey.members.len() > 1 {
        findings.extend([disk::heartbeats(survey), activity::elections(survey, now)]);
        findings.extend(activity::peer_links(survey, now));
    }
    findings.push(activity::load(survey));
    findings.extend(survey.upgrade.into_iter().flat_map(|target| upgrade::check(survey, target)));
    findings
}

/// Orders errors before warnings, and then causes before their symptoms.
pub(crate) fn urgency(finding: &ClusterFinding) -> impl Ord + use<> {
    (Reverse(finding.severity), finding.cause)
}

/// Returns the problem to fix first.
pub(crate) fn most_urgent(findings: &[ClusterFinding]) -> Option<&ClusterFinding> {
    use CauseId::{BadPeerLink, NoLeader, ReadTimeout, SlowSync, WrongPeerUrl};
    let first = |test: fn(CauseId) -> bool| {
        findings.iter().filter(|it| it.cause.is_some_and(test)).min_by_key(|it| urgency(it))
    };
    let worst = first(|_| true)?;
    // Prefer a fault of the network to these errors. It is only a warning, but it can explain them.
    match worst.cause {
        Some(NoLeader | ReadTimeout | SlowSync) => {
            first(|it| matches!(it, WrongPeerUrl | BadPeerLink)).or(Some(worst))
        }
        _ => Some(worst),
    }
}

pub(super) fn note_unchecked(
    mut finding: ClusterFinding,
    members: &[&SurveyedMember],
) -> ClusterFinding {
    if finding.severity == DoctorSeverity::Ok && !members.is_empty() {
        finding.message += &format!(" (not checked: {})", names(members));
    }
    finding
}

/// Reports that it is unknown whether authentication is on, and so whether the known bypasses of a
/// release matter.
fn unknown_authentication(survey: &ClusterSurvey) -> Option<ClusterFinding> {
    let reason = survey.authentication_gap.as_ref()?;
    let message = format!(
        "this release has known authorization bypasses; cannot tell whether authentication is \
         on: {reason}"
    );
    Some(ClusterFinding::new(ClusterCheck::Versions, DoctorSeverity::Skipped, message))
}

fn leader(survey: &ClusterSurvey) -> ClusterFinding {
    let finding = |severity, message| ClusterFinding::new(ClusterCheck::Leader, severity, message);
    let Some((term, id)) = survey.leader() else {
        if !survey.roles().has_answering_voter {
            let message =
                "no voter answers, and a learner does not notice a lost leader".to_owned();
            return finding(DoctorSeverity::Skipped, message).hint("add a voter to --endpoints");
        }
        let message = "no reachable member has a leader, so writes to them fail".to_owned();
        return finding(DoctorSeverity::Error, message);
    };
    let leader = survey.member(id).map_or_else(|| format!("{id:x}"), |member| member.name.clone());
    match names_where(survey, |_, state| state.status.leader != id) {
        None if survey.member(id).is_some_and(|member| member.state.is_err()) => finding(
            DoctorSeverity::Ok,
            format!("the reachable members follow {leader} in term {term} (not checked: {leader})"),
        ),
        None => finding(DoctorSeverity::Ok, format!("{leader} leads in term {term}")),
        Some(others) => finding(
            DoctorSeverity::Error,
            format!("the leader {leader} is not followed by {others}"),
        )
        .hint("check the network between the peer URLs, or try again after the election"),
    }
}

fn lag(survey: &ClusterSurvey) -> ClusterFinding {
    let behind = describe(survey, |member, state| {
        let lag = state.lag.filter(|lag| *lag > MAX_LAG)?;
        Some(format!("{} is {lag} entries behind", member.name))
    });
    if let Some(message) = behind {
        return ClusterFinding::new(ClusterCheck::Lag, DoctorSeverity::Warning, message)
            .hint("check its disk, CPU and network");
    }
    if !survey.members.iter().any(SurveyedMember::is_leader) {
        return ClusterFinding::new(
            ClusterCheck::Lag,
            DoctorSeverity::Skipped,
            "there is no leader to compare with",
        );
    }
    if let Some(names) = names_where(survey, |_, state| state.lag.is_none()) {
        return ClusterFinding::new(
            ClusterCheck::Lag,
            DoctorSeverity::Skipped,
            format!("the applied index is unknown for {names}"),
        );
    }
    let largest = survey.reachable().filter_map(|(_, state)| state.lag).max().unwrap_or(0);
    let message =
        if largest == 0 { "none".to_owned() } else { format!("at most {largest} behind") };
    ClusterFinding::new(ClusterCheck::Lag, DoctorSeverity::Ok, message)
}

fn alarms(survey: &ClusterSurvey) -> Vec<ClusterFinding> {
    let mut findings = Vec::from_iter(integrity::corrupt_alarm(survey));
    findings.extend(space::nospace_alarm(survey));
    if findings.is_empty() {
        // Without a leader, name the unreachable members as unchecked. The others then do not learn
        // of new alarms.
        let unknown = if survey.leader().is_some() { Vec::new() } else { survey.unreachable() };
        findings.push(note_unchecked(
            ClusterFinding::new(ClusterCheck::Alarms, DoctorSeverity::Ok, "none"),
            &unknown,
        ));
    }
    findings
}

/// Calls `problem` on each reachable member, and joins the messages. `None` if there are none.
pub(super) fn describe(
    survey: &ClusterSurvey,
    problem: impl Fn(&SurveyedMember, &State) -> Option<String>,
) -> Option<String> {
    let parts: Vec<_> =
        survey.reachable().filter_map(|(member, state)| problem(member, state)).collect();
    (!parts.is_empty()).then(|| parts.join(", "))
}

/// Lists the reachable members that pass `test`. Returns `None` if no member passes.
pub(super) fn names_where(
    survey: &ClusterSurvey,
    test: impl Fn(&SurveyedMember, &State) -> bool,
) -> Option<String> {
    describe(survey, |member, state| test(member, state).then(|| member.name.clone()))
}

/// Groups members by a key, in order of first appearance.
pub(super) fn group<'m, K: PartialEq>(
    pairs: impl IntoIterator<Item = (K, &'m SurveyedMember)>,
) -> Vec<(K, Vec<&'m SurveyedMember>)> {
    let mut groups: Vec<(K, Vec<_>)> = Vec::new();
    for (key, member) in pairs {
        match groups.iter_mut().find(|(other, _)| *other == key) {
            Some((_, members)) => members.push(member),
            None => groups.push((key, vec![member])),
        }
    }
    groups
}
