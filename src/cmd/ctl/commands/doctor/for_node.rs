//! Runs the cluster checks for `ekutl doctor`, and tells how one member fares in them.

use std::ffi::OsString;

use super::examine;
use super::report::Report;
use crate::client::{Cause, Failure};
use crate::cmd::Mode;
use crate::cmd::compat::cobra;
use crate::cmd::ctl::cli::{Command, Ctl, STYLE};
use crate::cmd::ctl::session::Context;
use crate::deployment::{Settings, accepts};
use crate::doctor::cluster::{Member, urgency};
use crate::doctor::node::{Answer, Reply};

/// What the doctor knows about its own connection, which decides what a failure proves.
#[derive(Clone, Copy)]
struct Access {
    /// No port mapping lies between the doctor and the member.
    is_direct: bool,
    /// The CA comes from the member's settings.
    has_ca: bool,
    /// By the member's settings, it must accept the doctor's certificate.
    has_accepted_certificate: bool,
}

/// Runs `ekctl doctor` with `flags`. Variables and saved contexts could lead to another cluster, so
/// they do not apply.
pub(in crate::cmd) fn ask_member(settings: &Settings, flags: &[String]) -> Answer {
    let value = |flag: &str| flags.iter().skip_while(|it| *it != flag).nth(1);
    let certificate = value("--cert");
    let access = Access {
        is_direct: settings.workload.is_none() && !settings.is_wrapped,
        has_ca: value("--cacert").is_some(),
        has_accepted_certificate: certificate.is_some_and(|file| accepts(settings, file.as_ref()))
            && !settings.is_set("client-cert-allowed-hostname"),
    };
    let words: Vec<OsString> =
        ["doctor".into()].into_iter().chain(flags.iter().map(Into::into)).collect();
    let Ok(line) = cobra::parse::<Ctl>(&words, Mode::Native, &STYLE) else {
        return Answer {
            reply: Reply::NoAccess("the client URL is invalid".into()),
            checks: Vec::new(),
        };
    };
    let Command::Doctor(args) = &line.args.command else {
        unreachable!("the line starts with doctor")
    };
    let mut failures = Vec::new();
    match examine(args, &mut Context::isolated(line.args.globals, line.inherited), &mut failures) {
        Ok(report) => answer(&report, access),
        Err(error) => {
            let text = error.diagnostic().reason();
            let cause = failures.first().map(|it: &Failure| &it.cause);
            Answer { reply: failed(cause, text, access), checks: Vec::new() }
        }
    }
}

fn failed(cause: Option<&Cause>, text: String, access: Access) -> Reply {
    match cause {
        Some(Cause::Silent(_) | Cause::Pending(_) | Cause::Unanswered(_)) => Reply::None(text),
        Some(Cause::Refused | Cause::ConnectTimedOut(_)) if access.is_direct => Reply::None(text),
        Some(Cause::ClientCertificate(_)) if access.has_accepted_certificate => {
            Reply::Rejected(text)
        }
        // etcd applies its revocation list after the handshake, and then closes the connection.
        Some(Cause::Lost(_)) if access.is_direct && access.has_accepted_certificate => {
            Reply::Rejected(text)
        }
        Some(Cause::Tls(_) | Cause::Lost(_) | Cause::SpeaksPlaintext)
            if access.is_direct && access.has_ca =>
        {
            Reply::FailedHandshake(text)
        }
        _ => Reply::NoAccess(text),
    }
}

fn answer(report: &Report, access: Access) -> Answer {
    let members = &report.survey.members;
    let is_own = |member: &&Member| match report.routes.target() {
        Some(target) => *member.endpoint == target.endpoint(),
        None => member.is_seed,
    };
    let reply = match members.iter().find(is_own).map(|own| (own, &own.state)) {
        None => Reply::NoAccess("the cluster that answers does not list this member".to_owned()),
        Some((own, Err(reason))) => failed(own.cause.as_ref(), reason.clone(), access),
        Some((own, Ok(state))) => Reply::Status {
            id: own.id,
            serves: state.serves()
                && report.findings.iter().all(|it| !it.removes.contains(&own.id)),
            has_quorum: state.has_quorum(),
            members: members.iter().map(|member| member.name.clone()).collect(),
            revision: state.revision(),
        },
    };
    let mut findings: Vec<_> = report.findings.iter().collect();
    findings.sort_by_key(|finding| urgency(finding));
    Answer { reply, checks: findings.into_iter().map(|it| report.for_shell(it)).collect() }
}
