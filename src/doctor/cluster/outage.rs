//! Finds out what it can when no member reports its status.
//!
//! There is no member list then. The doctor contacts only the addresses that the user gave.

use futures_util::future::join_all;
use tokio::time::Instant;

use super::certificates::{LocalCertificates, server_problems};
use super::checks::ClusterCheck;
use super::finding::ClusterFinding;
use super::ports;
use crate::base::excerpt::Url;
use crate::client::{Cause, Client, Endpoint, Failure, prometheus};
use crate::doctor::DoctorSeverity;

/// Returns the errors that the ports of the failed endpoints and the metrics URLs show.
pub(crate) async fn explain_outage(
    client: &Client,
    failures: &[Failure],
    metrics_urls: &[Url],
    local: &LocalCertificates,
    now: i64,
) -> Vec<ClusterFinding> {
    let deadline = ports::deadline(client);
    let (endpoints, listeners) = tokio::join!(
        join_all(failures.iter().map(|failure| examine(client, failure, local, deadline, now))),
        join_all(metrics_urls.iter().map(|url| read_metrics(client, url, deadline))),
    );
    endpoints.into_iter().flatten().chain(listeners.into_iter().flatten()).collect()
}

async fn examine(
    client: &Client,
    Failure { endpoint, cause }: &Failure,
    local: &LocalCertificates,
    deadline: Instant,
    now: i64,
) -> Vec<ClusterFinding> {
    let mut findings = Vec::new();
    if let Some(chain) = ports::server_certificate(client, endpoint, Some(cause), deadline).await {
        // For a container or a Pod, take the server name from its service. Its endpoint is only a
        // label.
        let name = client
            .service_at(endpoint)
            .map_or_else(|| Endpoint::parse(endpoint, true).name, |it| it.server_name.clone());
        let rejected_for = cause.is_bad_server_certificate().then_some(name.as_str());
        let subject = format!("the server certificate at {endpoint}");
        let problems = server_problems(&chain, rejected_for, local, now);
        findings.extend(problems.into_iter().map(|problem| problem.about(&subject)));
    }
    if matches!(cause, Cause::Pending(_)) {
        findings.extend(read_metrics(client, &Url::new(endpoint), deadline).await);
    }
    findings
}

async fn read_metrics(client: &Client, url: &Url, deadline: Instant) -> Option<ClusterFinding> {
    let page = client.at(&url.address()).with_deadline(deadline).metrics().await.ok()?;
    let state = if prometheus::value(&page, "etcd_disk_defrag_inflight") > Some(0.0) {
        "serves no requests until its defragmentation has finished"
    } else if prometheus::value(&page, "etcd_server_has_leader")? == 0.0 {
        "has no leader"
    } else {
        return None;
    };
    Some(ClusterFinding::new(
        ClusterCheck::Reachability,
        DoctorSeverity::Error,
        format!("etcd runs at {url}, but {state}"),
    ))
}
