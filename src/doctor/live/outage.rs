//! Finds out what it can when no member reports its status.
//!
//! There is no member list then. If an endpoint with etcd's default client port accepts a
//! connection, the doctor assumes that the member also uses the default peer port.

use futures_util::future::join_all;
use tokio::time::Instant;

use super::certificates::{LocalCertificates, Problem, server_problems};
use super::finding::{Finding, Severity};
use super::peer_certificates::{
    FLAG, authority_problem, enforced, missing_client_usage, needs_second_certificate,
    omits_authority,
};
use super::ports::{self, PeerPort};
use super::reachability::CHECK;
use crate::client::{Cause, Client, Endpoint, Failure, prometheus};
use crate::doctor::certificate::{Requirements, defects};
use crate::schema::quorum;

/// Returns the errors that the ports of the failed endpoints and the metrics URLs show.
pub(crate) async fn explain_outage(
    client: &Client,
    failures: &[Failure],
    metrics_urls: &[String],
    local: &LocalCertificates,
    now: i64,
) -> Vec<Finding> {
    let deadline = ports::deadline(client);
    let (endpoints, listeners) = tokio::join!(
        join_all(failures.iter().map(|failure| examine(client, failure, local, deadline, now))),
        join_all(metrics_urls.iter().map(|url| missing_leader(client, url, deadline))),
    );
    endpoints.into_iter().flatten().chain(listeners.into_iter().flatten()).collect()
}

async fn examine(
    client: &Client,
    Failure { endpoint, cause }: &Failure,
    local: &LocalCertificates,
    deadline: Instant,
    now: i64,
) -> Vec<Finding> {
    let mut findings = Vec::new();
    if let Some(chain) = ports::server_certificate(client, endpoint, Some(cause), deadline).await {
        let rejected_at = cause.is_bad_server_certificate().then_some(endpoint.as_str());
        let subject = format!("the server certificate at {endpoint}");
        let problems = server_problems(&chain, rejected_at, local, now);
        findings.extend(problems.into_iter().map(|problem| problem.about(&subject)));
    }
    let is_silent = matches!(cause, Cause::Silent(_));
    let url = Endpoint::parse(endpoint, client.config().tls.is_set()).default_peer_url();
    let Some(url) = url.filter(|_| is_silent || cause.is_tls_failure()) else { return findings };
    let mut port = PeerPort::observe(client, &url, deadline).await;
    if let Some(handshake) = enforced(&port) {
        // The peers may dial this member by another name, so its names cannot be judged.
        let found = defects(&handshake.chain, Requirements::default(), now);
        let subject = format!("the peer certificate at {}", url.text);
        findings.extend(found.into_iter().map(|it| Problem::in_file(it, FLAG).about(&subject)));
        if is_silent && omits_authority(handshake, &handshake.chain) {
            let text = "is signed by a CA that its own member does not trust".to_owned();
            findings.push(authority_problem(text).about(&subject));
        }
        if is_silent && needs_second_certificate(handshake) {
            findings.push(missing_client_usage().about(&subject));
        }
    }
    if is_silent {
        port.identify(client, &url, deadline).await;
        findings.extend(port.has_answered().then(|| missing_quorum(endpoint, &port)));
    }
    findings
}

fn missing_quorum(endpoint: &str, port: &PeerPort) -> Finding {
    let mut message = format!("etcd runs at {endpoint}, but has not joined a quorum");
    let voters = port.members.iter().filter(|member| !member.is_learner);
    let mut urls: Vec<_> = voters.filter_map(|voter| voter.peer_urls.first().cloned()).collect();
    urls.sort();
    if let Some(id) = port.cluster_id.filter(|_| !urls.is_empty()) {
        let needed = quorum(urls.len());
        message += &format!("; its cluster {id:x} needs {needed} of {}", urls.join(", "));
    }
    let finding = Finding::new(CHECK, Severity::Error, message);
    match enforced(port) {
        Some(_) => finding.hint("if most members run, check their peer certificates"),
        None => finding,
    }
}

async fn missing_leader(client: &Client, url: &str, deadline: Instant) -> Option<Finding> {
    let page = client.at(url).with_deadline(deadline).metrics().await.ok()?;
    (prometheus::value(&page, "etcd_server_has_leader")? == 0.0).then(|| {
        Finding::new(CHECK, Severity::Error, format!("etcd runs at {url}, but has no leader"))
    })
}
