//! Adds the result of the cluster checks to the diagnosis of a member.
//!
//! A finding is a cause only if this member does not serve. All other findings are warnings.

use serde::Serialize;

use super::findings::Findings;
use super::log::on;
use super::member::ExaminedMember;
use super::{open_files, supervisor};
use crate::base::causes::CauseId;
use crate::base::excerpt::Url;
use crate::client::Cause;
use crate::deployment::server_config::Flag;
use crate::doctor::cluster::ClusterCheck;
use crate::doctor::repair::{Fix, Procedure, QuorumView, RepairPlan};
use crate::doctor::{Diagnosis, DoctorFinding, DoctorSeverity, StartForecast};

/// The result of asking the member.
pub(crate) struct MemberAnswer {
    pub(crate) reply: MemberReply,
    /// The results of the cluster checks, the most urgent first.
    pub(crate) checks: Vec<DoctorFinding>,
    /// The member rejects a client without a password.
    pub(crate) needs_login: bool,
    /// The alarm that such a member shows at `/health`.
    pub(crate) alarm: Option<&'static str>,
    /// The advertised client URLs that fail, although the member answers at its local one.
    pub(crate) failed_urls: Vec<(Url, Cause)>,
}

pub(crate) enum MemberReply {
    /// The doctor lacks credentials, which says nothing about the member.
    NoAccess(String),
    /// The connection failed. The cause can be the member, or the route to it.
    NoConnection(String),
    None(String),
    /// The member rejects the certificates that its own settings name.
    Rejected(String),
    /// The handshake fails, although the doctor used the member's own settings.
    FailedHandshake(String),
    Status {
        id: u64,
        serves: bool,
        quorum: QuorumView,
        members: Vec<String>,
        revision: i64,
        version: String,
        /// The names of the members that are sending a snapshot to a client.
        snapshot_senders: Vec<String>,
    },
}

/// Whether the member answered a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum RequestOutcome {
    NotTried,
    NoAccess,
    Unanswered,
    Answered,
}

pub(super) fn check(
    member: &ExaminedMember<'_>,
    answer: Option<&MemberAnswer>,
    data: &Diagnosis,
    found: &mut Findings,
) -> RequestOutcome {
    let name = member.name;
    check_defragmentation(member, answer.map(|it| &it.reply), found);
    let Some(MemberAnswer { reply, checks, alarm, .. }) = answer else {
        return RequestOutcome::NotTried;
    };
    let mut problems = checks.iter().filter_map(|check| Some((check.cause?, check)));
    let request = match reply {
        MemberReply::NoAccess(reason) | MemberReply::NoConnection(reason) => {
            if member.is_running() {
                found.skipped.push(format!("the cluster: {reason}"));
                if let Some(alarm) = alarm.or(stored_alarm(data)) {
                    report_alarm(member, alarm, data, found);
                }
            }
            RequestOutcome::NoAccess
        }
        MemberReply::None(reason) => {
            report_silence(member, reason, found);
            RequestOutcome::Unanswered
        }
        MemberReply::Rejected(_) | MemberReply::FailedHandshake(_) if !member.is_running() => {
            RequestOutcome::NoAccess
        }
        MemberReply::Rejected(_) | MemberReply::FailedHandshake(_)
            if found.prevent_start()
                || found.fails_handshakes
                || found.has(CauseId::OwnCertificateRejected) =>
        {
            RequestOutcome::Unanswered
        }
        MemberReply::Rejected(reason) => {
            let text = format!(
                "{name} rejects a client with the certificates of its own settings: {reason}"
            );
            found.fault(
                CauseId::RejectedCertificate,
                StartForecast::Starts,
                text,
                trust_again(member),
            );
            RequestOutcome::Unanswered
        }
        MemberReply::FailedHandshake(reason) => {
            found.is_inconclusive = true;
            found.warnings.push(format!(
                "a TLS handshake with {name}'s own settings fails, so it may serve no client: \
                 {reason}"
            ));
            RequestOutcome::NoAccess
        }
        MemberReply::Status { id, .. } if is_another_process(member, *id) => {
            found.warnings.push(format!(
                "member {id:x} answers at {name}'s client URL, but nothing shows that it uses this \
                 data directory; `ps -C etcd -o pid,args` shows its settings"
            ));
            return RequestOutcome::NoAccess;
        }
        MemberReply::Status { id, serves: false, .. }
            if checks.iter().any(|it| is_transfer(it, *id)) =>
        {
            found.is_starting = true;
            RequestOutcome::Answered
        }
        MemberReply::Status { serves, .. } => {
            // Report the first failed check as the cause, unless the member serves or its
            // handshakes stall. The doctor shares such a bad network, so its checks would wrongly
            // blame the peers.
            let needs_cause = !*serves && !found.has(CauseId::StalledHandshake);
            if needs_cause
                && let Some((cause, check)) = problems.next()
                && !found.has(cause.as_logged())
            {
                let repair = repair_of(check, cause, data);
                found.fault(cause, StartForecast::Starts, check.labelled(), repair);
            }
            RequestOutcome::Answered
        }
    };
    if member.is_running() {
        for (cause, check) in problems {
            let list = if cause == CauseId::IncompleteCheck {
                &mut found.skipped
            } else {
                &mut found.warnings
            };
            list.push(check.labelled());
        }
        found
            .skipped
            .extend(checks.iter().filter(|it| awaits_hashes(it)).map(DoctorFinding::labelled));
    }
    request
}

/// Returns the most serious alarm in the files, which show it without a login.
fn stored_alarm(data: &Diagnosis) -> Option<&'static str> {
    ["CORRUPT", "NOSPACE"].into_iter().find(|name| data.alarms.contains(name))
}

/// Returns the repair of a failed cluster check, or `None` if the advice for the data is its repair.
fn repair_of(check: &DoctorFinding, cause: CauseId, data: &Diagnosis) -> Option<Procedure> {
    if !data.alarms.is_empty() && !data.steps.is_empty() {
        return None;
    }
    Some(match &check.repair {
        Some(repair) => repair.clone().into_sentences(),
        None => Procedure::new(cause.entry().repair, []),
    })
}

/// Reports a running member that does not answer, unless another finding explains that.
fn report_silence(member: &ExaminedMember<'_>, reason: &str, found: &mut Findings) {
    let is_silence_explained = found.prevent_start()
        || found.is_starting
        || found.has(CauseId::NoAnswer)
        || found.has(CauseId::NoLeader)
        || found.has(CauseId::StalledHandshake)
        || found.has(CauseId::NotJoined);
    if !member.is_running() || is_silence_explained {
        return;
    }
    let mut text = format!("{} runs, but does not answer: {reason}", member.name);
    if let Some(open_files) = open_files::near_limit(member) {
        text += &format!("; {open_files}");
    }
    found.fault(CauseId::NoAnswer, StartForecast::Starts, text, examine_process(member));
}

fn report_alarm(member: &ExaminedMember<'_>, alarm: &str, data: &Diagnosis, found: &mut Findings) {
    let (cause, effect) = match alarm {
        "NOSPACE" => (CauseId::QuotaExceeded, "accepts only reads and deletes"),
        _ => (CauseId::CorruptAlarm, "rejects writes"),
    };
    let repair = if data.alarms.is_empty() {
        let plan =
            RepairPlan::ekctl("Log in, and follow the advice of this command.", [Fix::Diagnose]);
        Some(member.connection().via_member(plan).complete())
    } else {
        None
    };
    let text = format!("{} has an active {alarm} alarm, so it {effect}", member.name);
    found.fault(cause, StartForecast::Starts, text, repair);
}

fn check_defragmentation(
    member: &ExaminedMember<'_>,
    reply: Option<&MemberReply>,
    found: &mut Findings,
) {
    if !member.is_running() {
        return;
    }
    let Some(since) = member.log.as_ref().and_then(|log| log.member.defragmenting_since) else {
        return;
    };
    let text = format!(
        "{} began a defragmentation{}, and has not logged its end; it serves no requests meanwhile",
        member.name,
        on(since)
    );
    match reply {
        Some(MemberReply::Status { serves: true, .. }) => {}
        Some(MemberReply::None(_)) => {
            let wait = "Wait until it has finished. If a backup of this member has stalled, end \
                        that backup, because the defragmentation waits for it.";
            found.fault(CauseId::NoAnswer, StartForecast::Starts, text, Procedure::new(wait, []));
        }
        _ => found.warnings.push(text),
    }
}

/// Returns whether a finding says that the hashes are compared only on request.
fn awaits_hashes(finding: &DoctorFinding) -> bool {
    finding.check == Some(ClusterCheck::Hashes)
        && finding.severity == DoctorSeverity::Skipped
        && finding.repair.is_some()
}

/// Returns whether a finding says that a member serves no reads while it receives a snapshot.
fn is_transfer(finding: &DoctorFinding, id: u64) -> bool {
    finding.check == Some(ClusterCheck::Reads) && finding.snapshot_receiver == Some(id)
}

/// Returns whether the server that answered as `id` does not use this member's files.
fn is_another_process(member: &ExaminedMember<'_>, id: u64) -> bool {
    let has_seen_files = member.subject.is_some() || member.is_empty;
    let writer = member.data().and_then(|data| data.wal.writer);
    (has_seen_files && !member.is_running()) || writer.is_some_and(|writer| writer.node_id != id)
}

fn trust_again(member: &ExaminedMember<'_>) -> Procedure {
    let mut text = "etcd reads --trusted-ca-file only at its start. If that CA was replaced by \
        mistake, put the old CA and certificates back. If it was replaced on purpose, restart etcd."
        .to_owned();
    if member.has_peers() {
        text += " Before a restart, make sure that the other members trust its peer certificate.";
    }
    if member.settings.is_set(Flag::ClientCrlFile) {
        text.insert_str(0, "First check that --client-crl-file is a valid list in DER form. ");
    }
    Procedure::new(text, [])
}

/// Returns the steps that show the state of the process, which tells the causes of silence apart.
fn examine_process(member: &ExaminedMember<'_>) -> Procedure {
    let text = format!(
        "State T means that it is paused, D that it waits for the disk, and pipe_write that \
         nothing reads its log. If none appears, look for a firewall on the client port, or for \
         too many connections, and read {}.",
        supervisor::log_of(member)
    );
    let list = "ps -L -C etcd,k3s-server -o pid,stat,wchan:20,pcpu".to_owned();
    Procedure::new(
        "Keep the data. If etcd has just started, wait until it has loaded its database.",
        [],
    )
    .then(Procedure::new("Otherwise, list its threads on its host.", [list]))
    .then(Procedure::new(text, []))
}
