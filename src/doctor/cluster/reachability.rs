//! Says why a member does not answer, and advises a replacement only where that would help.

use super::activity::{closed_peer_port, transfer};
use super::checks::ClusterCheck;
use super::finding::ClusterFinding;
use super::membership::replace;
use super::survey::{ClusterSurvey, SurveyedMember, ids, names};
use crate::base::causes::CauseId;
use crate::base::excerpt::Url;
use crate::client::Cause;
use crate::client::members::{OUTSIDE_HINT, same_address};
use crate::doctor::DoctorSeverity;

/// Why a member does not report its status.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Trouble {
    /// Its address serves the cluster with this ID.
    OtherCluster(u64),
    CannotCheckLogin,
    NotStarted,
    Defragmenting,
    /// It runs, and etcd opens its client port only after it has joined a quorum.
    NotJoined,
    /// Its client port accepts connections, and nothing shows why it does not answer.
    Silent,
    /// It works with its peers, and its client port accepts connections but does not answer.
    ServesOnlyPeers,
    Tls,
    /// The handshake fails, and nothing shows that the server on that port is the member.
    UnknownServer,
    /// It answered with an error.
    Rejected,
    /// It runs, but its client URL does not lead to it from this machine.
    WrongAddress,
    Refused,
    NoRoute,
    Unknown,
}

impl Trouble {
    fn of(member: &SurveyedMember, survey: &ClusterSurvey) -> Self {
        let is_connected = survey.is_connected(member);
        let is_running =
            is_connected || member.peer_port.has_answered() || member.metrics.is_some();
        let cluster = member.peer_port.cluster_id.or(member.other_cluster);
        if let Some(id) = cluster
            && id != survey.cluster_id
            && !is_connected
        {
            return Self::OtherCluster(id);
        }
        let defrags = member.metrics.as_ref().and_then(|it| it.value("etcd_disk_defrag_inflight"));
        if defrags > Some(0.0) {
            return Self::Defragmenting;
        }
        if member.is_cut_off {
            return Self::CannotCheckLogin;
        }
        if !member.has_started {
            return if is_running { Self::NotJoined } else { Self::NotStarted };
        }
        match &member.cause {
            Some(Cause::Silent(_)) if is_running && !is_connected => Self::NotJoined,
            Some(Cause::Silent(_) | Cause::Pending(_) | Cause::Unanswered(_)) if is_connected => {
                Self::ServesOnlyPeers
            }
            Some(Cause::Silent(_) | Cause::Pending(_) | Cause::Unanswered(_)) => Self::Silent,
            Some(cause) if cause.is_tls_failure() && !is_running => Self::UnknownServer,
            Some(cause) if cause.is_tls_failure() => Self::Tls,
            Some(Cause::Status(_)) => Self::Rejected,
            _ => Self::of_address(member.cause.as_ref(), is_running),
        }
    }

    /// Judges a member whose client URL has not led to it.
    fn of_address(cause: Option<&Cause>, is_running: bool) -> Self {
        if is_running {
            return Self::WrongAddress;
        }
        match cause {
            Some(Cause::Refused) => Self::Refused,
            Some(
                Cause::ConnectTimedOut(_)
                | Cause::Socket(_)
                | Cause::Proxy(_)
                | Cause::OtherMember(_)
                | Cause::Resolve { .. },
            ) => Self::NoRoute,
            _ => Self::Unknown,
        }
    }

    fn cause(self) -> CauseId {
        match self {
            Self::OtherCluster(_) => CauseId::ClusterIdMismatch,
            Self::CannotCheckLogin | Self::NotJoined => CauseId::NotJoined,
            Self::Defragmenting
            | Self::Silent
            | Self::ServesOnlyPeers
            | Self::Rejected
            | Self::WrongAddress => CauseId::NoAnswer,
            Self::Tls => CauseId::FailedHandshake,
            Self::NotStarted
            | Self::UnknownServer
            | Self::Refused
            | Self::NoRoute
            | Self::Unknown => CauseId::MemberDown,
        }
    }

    /// Returns whether a new member could end this trouble. It would inherit a wrong certificate,
    /// address or firewall rule.
    fn may_need_replacement(self) -> bool {
        use Trouble::{NoRoute, NotStarted, OtherCluster, Refused, Unknown};
        matches!(self, OtherCluster(_) | NotStarted | Refused | NoRoute | Unknown)
    }

    fn message(self, member: &SurveyedMember, reason: &str) -> String {
        let SurveyedMember { name, endpoint, .. } = member;
        match self {
            Self::OtherCluster(id) => {
                format!("the etcd at the address of {name} belongs to another cluster ({id:x})")
            }
            Self::Defragmenting => format!("{name} defragments, and serves no requests meanwhile"),
            Self::CannotCheckLogin => format!("{name} has no leader, so it cannot check the login"),
            Self::NotJoined => {
                format!("{name} runs, but has not joined a quorum, so it serves no clients")
            }
            Self::ServesOnlyPeers => {
                let activity = if member.is_learner { "replicates" } else { "votes" };
                format!("{name} still {activity}, but does not answer a new client: {reason}")
            }
            Self::UnknownServer => format!(
                "a server listens at the address of {name}, but the TLS handshake fails: {reason}"
            ),
            Self::Tls => format!("{name} runs, but the TLS handshake fails: {reason}"),
            Self::Rejected => format!("{name} runs, but does not report its status: {reason}"),
            // Say only "appears", because a copy that was started with `--force-new-cluster` has
            // the same ID in its metrics.
            Self::WrongAddress if !endpoint.exact().is_empty() => {
                format!("{name} appears to run, but is unreachable at {endpoint}: {reason}")
            }
            _ => format!("{name} is unreachable: {reason}"),
        }
    }

    fn workload_hint(self, member: &SurveyedMember) -> Option<String> {
        use Trouble::{NoRoute, NotJoined, NotStarted, Refused, Unknown, WrongAddress};
        let flags = member.workload.as_ref()?.quoted_flags();
        if !matches!(self, NoRoute | NotJoined | NotStarted | Refused | Unknown | WrongAddress) {
            return None;
        }
        Some(format!("run `ekutl doctor {flags}`"))
    }

    fn hint(self, member: &SurveyedMember) -> &'static str {
        match self {
            // Without client URLs, the member has never joined, because it publishes them at its
            // first join. So it has no log to lose.
            Self::OtherCluster(_) if member.has_started && member.endpoint.exact().is_empty() => {
                "it has never joined this cluster; if you restored it together with the others, stop \
                 it, and restore it again from the same backup file, with the same flags"
            }
            Self::OtherCluster(_) => {
                "its clients read and write other data; unless you restored it on purpose, stop it \
                 now, and keep its data directory, which holds their writes"
            }
            Self::Defragmenting => {
                "wait until it has finished; if a backup of it has stalled, end that backup first"
            }
            Self::CannotCheckLogin => "check the network between the peer URLs",
            Self::NotStarted if member.is_learner => {
                "start it with an empty data directory and the settings that `member add` \
                 printed; if you lost those or mistyped its peer URL, remove it and add it anew, \
                 because an update breaks a learner on older releases"
            }
            Self::NotStarted => {
                "start it with the settings that `member add` printed; if you mistyped its peer \
                 URL, run `ekctl member update ID --peer-urls URL` first; if that update has no \
                 quorum, follow the advice for voters that are lost for good"
            }
            Self::NotJoined => {
                "it may be loading its data, catching up with the leader or cut off from the \
                 voters; its log tells these apart, so run `sudo ekutl doctor` on its node"
            }
            Self::Silent => {
                "it may be frozen, busy or waiting for a quorum; its log tells these apart, so run \
                 `sudo ekutl doctor` on its node"
            }
            Self::ServesOnlyPeers => {
                "it may be at its limit of open files, or overloaded; compare process_open_fds \
                 with process_max_fds in its metrics, because etcd accepts no client within 150 \
                 of the limit"
            }
            Self::UnknownServer => {
                "either its TLS settings are wrong, or another process has its port; `sudo ekutl \
                 doctor` on its node shows which"
            }
            Self::Tls => match member.cause {
                Some(Cause::ClientCertificate(_) | Cause::NoClientCertificate) => {
                    "compare its --trusted-ca-file and its clock with those of the other members"
                }
                Some(Cause::SpeaksTls | Cause::SpeaksPlaintext) => {
                    "use the same scheme in its --listen-client-urls and --advertise-client-urls"
                }
                _ => "correct its server certificate or TLS settings; its data is not affected",
            },
            Self::Rejected => "check its log, and run `ekctl doctor` again",
            Self::WrongAddress => {
                "add a working address for it to --endpoints, or check its --advertise-client-urls \
                 and the firewall"
            }
            Self::Refused | Self::Unknown => {
                "run `sudo ekutl doctor` on its node, and start it; if it is running, add an \
                 address for it to --endpoints"
            }
            Self::NoRoute => {
                "check that its host is up, and that DNS, routes and firewalls let this machine \
                 reach it"
            }
        }
    }
}

pub(super) fn check(survey: &ClusterSurvey) -> Vec<ClusterFinding> {
    let finding =
        |severity, message| ClusterFinding::new(ClusterCheck::Reachability, severity, message);
    let mut down: Vec<_> =
        survey.unreachable().into_iter().map(|it| (it, Trouble::of(it, survey))).collect();
    // Put the members that may need a replacement last, because the last finding gets that plan.
    down.sort_by_key(|(_, trouble)| trouble.may_need_replacement());
    down.retain(|(member, _)| !member.is_out_of_reach && !survey.zombies.contains(&member.id));
    let mut findings = check_from_outside(survey);
    down.retain(|(member, trouble)| {
        let Some(found) = explain_catch_up(survey, member, *trouble) else { return true };
        findings.push(found);
        false
    });
    for (member, trouble) in &down {
        let Err(reason) = &member.state else { continue };
        let hint = if survey.alarmed("CORRUPT").contains(&member.id) {
            "a CORRUPT alarm names it, so read the advice for that alarm before you start it"
                .to_owned()
        } else {
            trouble.workload_hint(member).unwrap_or(trouble.hint(member).to_owned())
        };
        let message = trouble.message(member, reason);
        findings
            .push(finding(DoctorSeverity::Error, message).caused_by(trouble.cause()).hint(hint));
    }
    let with = |test: fn(Trouble) -> bool| -> Vec<&SurveyedMember> {
        down.iter().filter(|(_, trouble)| test(*trouble)).map(|(member, _)| *member).collect()
    };
    let strays = with(|trouble| matches!(trouble, Trouble::OtherCluster(_)));
    // Replace all of them in one plan, because etcd refuses to add a member while a voter is down.
    let lost = with(Trouble::may_need_replacement);
    if !lost.is_empty()
        && survey.zombies.is_empty()
        && !survey.is_outside()
        && survey.observation().can_lose(&ids(&lost))
        && !survey.data_is_in_doubt()
        && let Some(last) = findings.pop()
    {
        let obstacle = if strays.is_empty() {
            "has lost its host or disk, or cannot be started after the repair that `ekutl \
             doctor` prints for it"
        } else {
            "cannot be started on the data directory from this cluster"
        };
        let condition = format!("only if {} {obstacle}, ", names(&lost));
        findings.push(replace(last, survey, &lost, &condition));
    }
    let is_reported =
        |url: &Url| strays.iter().any(|it| same_address(&it.endpoint.address(), &url.address()));
    for endpoint in survey.foreign_endpoints.iter().filter(|url| !is_reported(url)) {
        let message = format!("{endpoint} belongs to another cluster");
        findings.push(
            finding(DoctorSeverity::Error, message)
                .caused_by(CauseId::ClusterIdMismatch)
                .hint("list the endpoints of only one cluster"),
        );
    }
    for endpoint in &survey.unlisted_endpoints {
        let message = format!("{endpoint} has this cluster's ID, but is not one of its members");
        findings
            .push(finding(DoctorSeverity::Error, message).caused_by(CauseId::SplitCluster).hint(
            "it was removed, or it is a separate cluster after --force-new-cluster or a restore \
             without --initial-cluster; `ekctl member list` at that endpoint alone shows its \
             members; back up each side, and compare them with `ekutl diff` before you stop one",
        ));
    }
    for failure in &survey.failed_endpoints {
        findings.push(finding(DoctorSeverity::Warning, format!("cannot use endpoint {failure}")));
    }
    if let Some(error) = &survey.member_list_error {
        let message = format!("checked only the given endpoints; cannot list the members: {error}");
        findings.push(finding(DoctorSeverity::Warning, message));
    }
    if findings.is_empty() {
        let message = format!("{0} of {0} members respond", survey.reachable().count());
        findings.push(finding(DoctorSeverity::Ok, message));
    }
    findings
}

/// Explains the silence of a member that waits for a snapshot, or receives one.
fn explain_catch_up(
    survey: &ClusterSurvey,
    member: &SurveyedMember,
    trouble: Trouble,
) -> Option<ClusterFinding> {
    let is_waiting = matches!(trouble, Trouble::NotJoined | Trouble::Silent);
    if is_waiting && let Some(found) = closed_peer_port(survey, member) {
        return Some(found);
    }
    // Look for a transfer also if the member works with its peers, because it answers heartbeats
    // while it receives a snapshot.
    let is_running = matches!(trouble, Trouble::NotJoined | Trouble::ServesOnlyPeers);
    if is_running { transfer(survey, member, ClusterCheck::Reachability) } else { None }
}

/// Reports the members whose URLs this machine cannot use. Only their peers can tell that one is down.
fn check_from_outside(survey: &ClusterSurvey) -> Vec<ClusterFinding> {
    let mut hidden: Vec<_> = survey.members.iter().filter(|it| it.is_out_of_reach).collect();
    if hidden.is_empty() {
        return Vec::new();
    }
    let message =
        format!("this machine is outside the cluster's network (not checked: {})", names(&hidden));
    let mut findings = vec![
        ClusterFinding::new(ClusterCheck::Reachability, DoctorSeverity::Skipped, message)
            .hint(OUTSIDE_HINT),
    ];
    hidden.retain(|member| survey.samples().all(|(_, sample)| sample.is_never_linked(member.id)));
    if !hidden.is_empty() && survey.samples().next().is_some() {
        let message = format!("no member that answers has a peer connection to {}", names(&hidden));
        let hint = "run `ekutl doctor` for each one: with --pod or --container, or on its node";
        findings.push(
            ClusterFinding::new(ClusterCheck::Reachability, DoctorSeverity::Error, message)
                .hint(hint),
        );
    }
    findings
}
