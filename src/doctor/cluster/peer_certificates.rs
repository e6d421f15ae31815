//! Decides whether the other members accept a member's peer certificate.
//!
//! The doctor cannot see the peers' CA file, which often differs from its own. It therefore
//! compares the members with each other.

use std::cmp::Reverse;

use super::certificates::{LocalCertificates, Problem};
use super::ports::PeerPort;
use super::survey::{ClusterSurvey, SurveyedMember, names};
use crate::base::tls::{CertificateChain, CertificateUsage, Handshake};
use crate::client::Endpoint;
use crate::doctor::DoctorSeverity;
use crate::doctor::certificate::{Defect, Requirements, defects};

const FLAG: &str = "--peer-cert-file";

/// Returns the handshake, unless it comes from `--peer-auto-tls`. With that flag, the members
/// verify nothing, not even the dates.
pub(super) fn enforced(port: &PeerPort) -> Option<&Handshake> {
    let is_generated =
        |chain: &CertificateChain| chain.leaf.subject == "O=etcd" && chain.is_self_issued();
    port.handshake.as_ref().filter(|it| it.client_authorities.is_some() || !is_generated(&it.chain))
}

pub(super) fn problems(
    survey: &ClusterSurvey,
    member: &SurveyedMember,
    local: &LocalCertificates,
    now: i64,
) -> Vec<Problem> {
    if member.peer_port.has_internal_error {
        return vec![unusable_key_pair()];
    }
    let Some(own @ Handshake { chain, .. }) = enforced(&member.peer_port) else {
        return Vec::new();
    };
    if survey.members.len() == 1 {
        // Only warn, because nobody verifies this certificate until a second member joins.
        let warn = |it| Problem { severity: DoctorSeverity::Warning, ..Problem::in_file(it, FLAG) };
        return defects(chain, Requirements::default(), now).into_iter().map(warn).collect();
    }
    let hosts: Vec<_> = member.peer_urls.iter().map(|url| Endpoint::of(url).name).collect();
    let roots = local.roots_of(chain, now);
    let mut found = defects(
        chain,
        Requirements { usages: &[CertificateUsage::Server], hosts: &hosts, roots },
        now,
    );
    found.retain(|defect| !local.explains(defect));
    let mut problems: Vec<_> = found.into_iter().map(|it| Problem::in_file(it, FLAG)).collect();

    let is_connected = survey.is_connected(member);
    let opponents = opponents(survey, member, local, now);
    if !opponents.is_empty() {
        // Say "not trusted" only if no opponent lists the CA's name. Different keys under one name
        // do not show which of them the members trust.
        let mut ports = opponents.iter().filter_map(|other| enforced(&other.peer_port));
        let relation = if ports.all(|port| omits_authority(port, chain)) {
            "a CA that is not trusted by"
        } else {
            "another CA than that of"
        };
        problems.push(authority_problem(format!("is signed by {relation} {}", names(&opponents))));
    }
    if needs_second_certificate(own) {
        // Say nothing if all members lack clientAuth and still work. They then probably have second
        // certificates.
        if !is_connected {
            problems.push(missing_client_usage());
        } else if handshakes(survey).any(|(_, other)| other.chain.allows(CertificateUsage::Client))
        {
            problems.push(Problem { severity: DoctorSeverity::Warning, ..missing_client_usage() });
        }
    }
    if is_connected {
        for problem in
            problems.iter_mut().filter(|problem| problem.severity == DoctorSeverity::Error)
        {
            problem.hint +=
                "; until then, restart no member, because only the open connections work";
        }
    }
    problems
}

/// Returns whether the member cannot dial its peers with the certificate that it serves.
pub(super) fn needs_second_certificate(handshake: &Handshake) -> bool {
    handshake.client_authorities.is_some() && !handshake.chain.allows(CertificateUsage::Client)
}

/// Explains an internal error in the handshake. etcd loads its key pair for each handshake, and
/// does not start again while the pair is unusable.
fn unusable_key_pair() -> Problem {
    let text = "is not served: the peer port ends the TLS handshake with an internal error";
    let hint = "check that etcd can read its --peer-cert-file and --peer-key-file, and that the key \
                belongs to the certificate; until then, restart no member, unless it uses \
                --peer-auto-tls";
    Problem { severity: DoctorSeverity::Error, text: text.to_owned(), hint: hint.to_owned() }
}

fn missing_client_usage() -> Problem {
    let problem = Problem::in_file(Defect::MissingUsage(CertificateUsage::Client), FLAG);
    let hint = format!("unless the member has a --peer-client-cert-file, {}", problem.hint);
    Problem { hint, ..problem }
}

fn authority_problem(text: String) -> Problem {
    let hint = "every member's --peer-trusted-ca-file must hold the CA of every peer certificate; \
                compare them, and correct the side that was changed; etcd reads that file only at \
                its start, so restart each member that is older than its file, one at a time; \
                if the cluster serves, use `ekctl member restart NAME... -- COMMAND`";
    Problem { severity: DoctorSeverity::Error, text, hint: hint.to_owned() }
}

/// Returns whether a server lists the CAs that it accepts, and none has a name from `chain`.
fn omits_authority(server: &Handshake, chain: &CertificateChain) -> bool {
    server.client_authorities.as_ref().is_some_and(|it| !it.is_empty() && !chain.names_any(it))
}

fn handshakes(survey: &ClusterSurvey) -> impl Iterator<Item = (&SurveyedMember, &Handshake)> {
    survey.members.iter().filter_map(|member| Some((member, enforced(&member.peer_port)?)))
}

/// Returns the members that reject the CA of `member`. If two members reject each other, only the
/// less credible one is reported.
fn opponents<'s>(
    survey: &'s ClusterSurvey,
    member: &SurveyedMember,
    local: &LocalCertificates,
    now: i64,
) -> Vec<&'s SurveyedMember> {
    let Some(own) = enforced(&member.peer_port) else { return Vec::new() };
    let rejects = |by: &Handshake, of: &Handshake| rejects_authority(by, &of.chain, local, now);
    let credibility = |member: &SurveyedMember, handshake: &Handshake| {
        let rejections = handshakes(survey).filter(|(_, other)| rejects(other, handshake)).count();
        let has_local_issuer = local.is_issuer_of(&handshake.chain, now) == Some(true);
        (survey.is_connected(member), has_local_issuer, Reverse(rejections))
    };
    let opponents = handshakes(survey).filter(|(other, theirs)| {
        other.id != member.id
            && rejects(theirs, own)
            && (!rejects(own, theirs) || credibility(member, own) <= credibility(other, theirs))
    });
    opponents.map(|(other, _)| other).collect()
}

/// Returns whether a server's handshake shows that it does not trust the CA of `chain`.
fn rejects_authority(
    server: &Handshake,
    chain: &CertificateChain,
    local: &LocalCertificates,
    now: i64,
) -> bool {
    let accepted = server.client_authorities.as_deref().unwrap_or_default();
    if omits_authority(server, chain) {
        return true;
    }
    // A regenerated CA has the old name, so compare the issuers too. Do that only for a server that
    // accepts a single CA, which is presumably its own.
    if accepted.len() != 1 || !server.chain.names_any(accepted) {
        return false;
    }
    match [chain, &server.chain].map(|chain| local.is_issuer_of(chain, now)) {
        [Some(one), Some(other)] if one || other => one != other,
        _ => chain.authority_key().zip(server.chain.authority_key()).is_some_and(|(a, b)| a != b),
    }
}
