//! Runs the cluster checks for `ekutl doctor`, and tells how one member fares in them.

use super::report::ClusterDoctorReport;
use super::{DEFAULT_SAMPLE, examine};
use crate::base::excerpt::Url;
use crate::client::{Cause, Failure};
use crate::cmd::ctl::session::CtlContext;
use crate::deployment::server_config::Flag;
use crate::deployment::{AccessTarget, MemberAccess, MemberSettings, accepts};
use crate::doctor::cluster::{HashPolicy, SurveyOptions, SurveyedMember, urgency};
use crate::doctor::node::{MemberAnswer, MemberReply};
use crate::ops::v2_api::read_health_alarm;
use crate::pb::errors;

/// What the doctor knows about its own connection, which decides what a failure proves.
#[derive(Clone, Copy)]
struct Connection {
    /// No port mapping lies between the doctor and the member.
    is_direct: bool,
    /// The CA comes from the member's settings.
    has_ca: bool,
    /// By the member's settings, it must accept the doctor's certificate.
    has_accepted_certificate: bool,
}

/// Runs the checks of `ekctl doctor`. Variables and saved contexts could lead to another cluster,
/// so they do not apply.
pub(in crate::cmd) fn ask_member(
    settings: &MemberSettings,
    access: &MemberAccess<'_>,
) -> MemberAnswer {
    let connection = Connection {
        is_direct: settings.workload.is_none() && !settings.is_wrapped,
        has_ca: access.uses_tls && access.ca.is_some(),
        has_accepted_certificate: access.uses_tls
            && access.client.as_ref().is_some_and(|[cert, _]| accepts(settings, cert))
            && !settings.is_set(Flag::ClientCertAllowedHostname),
    };
    let options = SurveyOptions {
        hashes: HashPolicy::IfHarmless,
        metrics_urls: access.metrics_url.as_slice(),
        sample: DEFAULT_SAMPLE.wait(),
        upgrade: None,
    };
    let mut failures = Vec::new();
    let mut answer = match examine(options, &mut CtlContext::for_member(access), &mut failures) {
        Ok(report) => answer(&report, connection),
        Err(error) => {
            let text = error.diagnostic().reason();
            let cause = failures.first().map(|it: &Failure| &it.cause);
            let denials = [errors::USER_EMPTY, errors::PERMISSION_DENIED];
            // The maintenance service of some releases has its own prefix.
            let needs_login = denials
                .iter()
                .any(|it| error.is(it) || error.is(&it.replace("etcdserver", "auth")));
            let reply = if needs_login {
                MemberReply::NoAccess(text)
            } else {
                failed(cause, text, connection)
            };
            let alarm = if needs_login { read_alarm(settings, access) } else { None };
            MemberAnswer { reply, checks: Vec::new(), needs_login, alarm, failed_urls: Vec::new() }
        }
    };
    if answer.needs_login || matches!(answer.reply, MemberReply::Status { .. }) {
        answer.failed_urls = try_advertised_urls(settings, access);
    }
    answer
}

/// Returns the advertised URLs that fail while the local one answers. This needs no login.
fn try_advertised_urls(settings: &MemberSettings, access: &MemberAccess<'_>) -> Vec<(Url, Cause)> {
    // Skip a container or a Pod, because its addresses are not those of this machine.
    let AccessTarget::Endpoint(local) = &access.target else { return Vec::new() };
    let mut urls = settings.urls(Flag::AdvertiseClientUrls);
    urls.retain(|url| (url.is_http() || url.is_https()) && url.address() != local.address());
    if urls.is_empty() {
        return Vec::new();
    }
    let Ok(session) = CtlContext::for_member(access).connect() else { return Vec::new() };
    let failure_at = |url: &Url| {
        let port = session.client.at(&url.address()).wait_for_ready(false);
        let error = session.block_on(port.within(session.timeout()).view()).err()?;
        error.failures().into_iter().next().map(|failure| failure.cause)
    };
    let mut failed = Vec::new();
    for url in urls {
        // Leave a failed handshake to the checks of the certificates.
        if let Some(cause) = failure_at(&url).filter(|cause| !cause.is_tls_failure()) {
            failed.push((url, cause));
        }
    }
    // Report nothing if the local URL now fails too, because the member may have stopped since it
    // answered.
    if !failed.is_empty() && failure_at(local).is_some() {
        failed.clear();
    }
    failed
}

fn read_alarm(settings: &MemberSettings, access: &MemberAccess<'_>) -> Option<&'static str> {
    let session = CtlContext::for_member(access).connect().ok()?;
    let client = session.client.within(session.timeout());
    let port = access.metrics_url.as_ref().map_or(client.clone(), |it| client.at(&it.address()));
    session.block_on(read_health_alarm(&client, &port, settings.v2_api()))
}

fn failed(cause: Option<&Cause>, text: String, connection: Connection) -> MemberReply {
    match cause {
        Some(Cause::Silent(_) | Cause::Pending(_) | Cause::Unanswered(_)) => {
            MemberReply::None(text)
        }
        Some(Cause::Refused | Cause::ConnectTimedOut(_)) if connection.is_direct => {
            MemberReply::None(text)
        }
        Some(cause) if cause.is_bad_client_certificate() && connection.has_accepted_certificate => {
            MemberReply::Rejected(text)
        }
        // etcd applies its revocation list after the handshake, and then closes the connection.
        Some(Cause::Lost(_)) if connection.is_direct && connection.has_accepted_certificate => {
            MemberReply::Rejected(text)
        }
        Some(Cause::Tls(_) | Cause::HandshakeClosed | Cause::Lost(_) | Cause::SpeaksPlaintext)
            if connection.is_direct && connection.has_ca =>
        {
            MemberReply::FailedHandshake(text)
        }
        Some(cause) if cause.is_tls_failure() => MemberReply::NoAccess(text),
        _ => MemberReply::NoConnection(text),
    }
}

fn answer(report: &ClusterDoctorReport, connection: Connection) -> MemberAnswer {
    let members = &report.survey.members;
    let is_asked_member = |member: &&SurveyedMember| match report.routes.target() {
        Some(target) => member.endpoint.exact() == target.endpoint(),
        None => member.is_seed,
    };
    let reply = match members.iter().find(is_asked_member).map(|own| (own, &own.state)) {
        None => {
            MemberReply::NoAccess("the cluster that answers does not list this member".to_owned())
        }
        Some((own, Err(reason))) => failed(own.cause.as_ref(), reason.clone(), connection),
        Some((own, Ok(state))) => MemberReply::Status {
            id: own.id,
            serves: state.serves()
                && report.findings.iter().all(|it| !it.removes.contains(&own.id)),
            quorum: report.survey.quorum_view(own),
            members: members.iter().map(|member| member.name.clone()).collect(),
            revision: state.revision(),
            version: state.status.version.clone(),
            snapshot_senders: report.survey.snapshot_senders(),
        },
    };
    let mut findings: Vec<_> = report.findings.iter().collect();
    findings.sort_by_key(|finding| urgency(finding));
    let checks = findings.into_iter().map(|it| report.for_shell(it)).collect();
    let needs_login = report.survey.needs_login();
    MemberAnswer { reply, checks, needs_login, alarm: None, failed_urls: Vec::new() }
}
