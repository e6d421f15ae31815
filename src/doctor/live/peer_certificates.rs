//! Decides whether the other members accept a member's peer certificate.
//!
//! The doctor cannot see the peers' CA file, which often differs from its own. It therefore
//! compares the members with each other.

use super::certificates::{LocalCertificates, Problem};
use super::finding::Severity;
use super::ports::PeerPort;
use super::survey::{Member, Survey, names};
use crate::client::Endpoint;
use crate::doctor::certificate::{Defect, Requirements, defects};
use crate::tls::{Chain, Handshake, Usage};

pub(super) const FLAG: &str = "--peer-cert-file";

/// Returns the handshake, unless it comes from `--peer-auto-tls`. With that flag, the members
/// verify nothing, not even the dates.
pub(super) fn enforced(port: &PeerPort) -> Option<&Handshake> {
    let is_generated = |chain: &Chain| chain.leaf.subject == "O=etcd" && chain.is_self_issued();
    port.handshake.as_ref().filter(|it| it.client_authorities.is_some() || !is_generated(&it.chain))
}

pub(super) fn problems(
    survey: &Survey,
    member: &Member,
    local: &LocalCertificates,
    now: i64,
) -> Vec<Problem> {
    let Some(Handshake { chain, .. }) = enforced(&member.peer_port) else { return Vec::new() };
    if survey.members.len() == 1 {
        // Nobody verifies this certificate until a second member joins.
        let warn = |it| Problem { severity: Severity::Warning, ..Problem::in_file(it, FLAG) };
        return defects(chain, Requirements::default(), now).into_iter().map(warn).collect();
    }
    let hosts: Vec<_> =
        member.peer_urls.iter().map(|url| Endpoint::parse(url, true).name).collect();
    let roots = local.roots_of(chain, now);
    let mut found =
        defects(chain, Requirements { usages: &[Usage::Server], hosts: &hosts, roots }, now);
    found.retain(|defect| !local.explains(defect));
    let mut problems: Vec<_> = found.into_iter().map(|it| Problem::in_file(it, FLAG)).collect();

    let others = survey.members.iter().filter(|it| it.id != member.id && survey.is_connected(it));
    let (others, handshakes): (Vec<_>, Vec<_>) =
        others.filter_map(|other| Some((other, enforced(&other.peer_port)?))).unzip();
    let is_connected = survey.is_connected(member);
    if has_other_authority(chain, is_connected, &handshakes, |it| local.is_issuer_of(it, now)) {
        problems.push(Problem {
            severity: Severity::Error,
            text: format!("is signed by another CA than that of {}", names(&others)),
            hint: "reissue it from their CA, and put that CA in its --peer-trusted-ca-file".into(),
        });
    }
    // If all members lack clientAuth and work, they dial with a second certificate.
    let dials_with_it =
        |it: &&Handshake| it.client_authorities.is_some() && it.chain.allows(Usage::Client);
    if !chain.allows(Usage::Client) && handshakes.iter().any(dials_with_it) {
        let problem = Problem::in_file(Defect::MissingUsage(Usage::Client), FLAG);
        problems.push(Problem {
            severity: if is_connected { Severity::Warning } else { Severity::Error },
            hint: format!("unless the member has a --peer-client-cert-file, {}", problem.hint),
            ..problem
        });
    }
    for problem in problems.iter_mut().filter(|it| is_connected && it.severity == Severity::Error) {
        problem.hint += "; until then, restart no member, because only the open connections work";
    }
    problems
}

/// Returns whether all `others` reject the CA of `chain`, as far as their handshakes show.
fn has_other_authority(
    chain: &Chain,
    is_connected: bool,
    others: &[&Handshake],
    has_local_issuer: impl Fn(&Chain) -> Option<bool>,
) -> bool {
    let rejects = |other: &&Handshake| {
        let accepted = other.client_authorities.as_deref().unwrap_or_default();
        if !accepted.is_empty() && !chain.names_any(accepted) {
            return true;
        }
        // A regenerated CA has the old name. A member that trusts several CAs may be in a rotation.
        let keys = chain.authority_key().zip(other.chain.authority_key());
        let differs = match (has_local_issuer(chain), has_local_issuer(&other.chain)) {
            (Some(true), _) if is_connected => false,
            (Some(own), Some(theirs)) if own || theirs => own != theirs,
            _ => keys.is_some_and(|(own, theirs)| own != theirs),
        };
        differs && accepted.len() == 1
    };
    !others.is_empty() && others.iter().all(rejects)
}
