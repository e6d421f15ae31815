//! Checks the client URLs that the members advertise. etcdctl's `--cluster` and the endpoint sync
//! of client libraries trust them.

use std::time::Duration;

use futures_util::future::join_all;

use super::checks::ClusterCheck;
use super::finding::ClusterFinding;
use super::survey::{ClusterSurvey, SurveyedMember};
use crate::client::members::{Topology, advertises, display_name, same_address};
use crate::client::{Cause, Client};
use crate::doctor::DoctorSeverity;
use crate::pb::etcdserverpb as pb;

const PROBE_TIMEOUT: Duration = Duration::from_secs(2);

/// What is wrong with the advertised URLs.
#[derive(Debug, Default)]
pub(super) struct ClientUrls {
    pub(super) problems: Vec<String>,
    /// The URLs that failed for a reason that may apply only to this machine, such as a firewall.
    unchecked: Vec<String>,
}

enum Verdict {
    Works,
    Unknown,
    Wrong(String),
}

pub(super) async fn examine(
    client: &Client,
    topology: &Topology,
    found: &[SurveyedMember],
) -> ClientUrls {
    let is_outside = found.iter().any(|member| member.is_out_of_reach);
    let listed = topology.members.iter().zip(found);
    let urls: Vec<_> = listed
        .flat_map(|(listed, found)| listed.client_ur_ls.iter().map(move |url| (listed, found, url)))
        .collect();
    let verdicts = urls
        .iter()
        .map(|(listed, found, url)| judge(client, topology, listed, found, url, is_outside));
    let mut result = ClientUrls::default();
    for ((.., url), verdict) in urls.iter().zip(join_all(verdicts).await) {
        match verdict {
            Verdict::Wrong(problem) if !result.problems.contains(&problem) => {
                result.problems.push(problem);
            }
            Verdict::Unknown => result.unchecked.push((*url).clone()),
            Verdict::Wrong(_) | Verdict::Works => {}
        }
    }
    result
}

async fn judge(
    client: &Client,
    topology: &Topology,
    listed: &pb::Member,
    found: &SurveyedMember,
    url: &str,
    is_outside: bool,
) -> Verdict {
    let all = || topology.members.iter();
    let owners: Vec<_> = all().filter(|each| advertises(each, url)).collect();
    if let [first, _, ..] = owners[..] {
        // Use the first owner's spelling, so that all owners give the same message, which then
        // appears once.
        let url = first.client_ur_ls.iter().find(|own| same_address(own, url)).map_or(url, |it| it);
        let names: Vec<_> = owners.into_iter().map(display_name).collect();
        return Verdict::Wrong(format!("{url} is shared by {}", names.join(", ")));
    }
    let wrong = |problem: &str| Verdict::Wrong(format!("{url} of {} {problem}", found.name));
    if all().flat_map(|each| &each.peer_ur_ls).any(|peer| same_address(peer, url)) {
        return wrong("is a peer URL");
    }
    if found.state.is_err() || found.workload.is_some() || is_outside {
        return Verdict::Unknown;
    }
    if same_address(&found.endpoint.address(), url) {
        return Verdict::Works;
    }
    match client.at(url).wait_for_ready(false).within(PROBE_TIMEOUT).view().await {
        Ok(view) if view.cluster_id.is_none() => Verdict::Unknown,
        Ok(view) if (view.cluster_id, view.member_id) == (Some(topology.cluster_id), listed.id) => {
            Verdict::Works
        }
        Ok(_) => wrong("leads to another member"),
        Err(error) => match error.failures().first().map(|failure| &failure.cause) {
            Some(Cause::Refused) => wrong("is unused: it refuses connections from this machine"),
            Some(Cause::NotHttp2(_)) => wrong("does not serve gRPC, and may be a peer port"),
            _ => Verdict::Unknown,
        },
    }
}

pub(super) fn check(survey: &ClusterSurvey) -> ClusterFinding {
    let finding = |severity, message: String| {
        ClusterFinding::new(ClusterCheck::ClientUrls, severity, message)
    };
    let ClientUrls { problems, unchecked } = &survey.client_urls;
    if survey.member_list_error.is_some() {
        return finding(DoctorSeverity::Skipped, "the members cannot be listed".to_owned());
    }
    if !problems.is_empty() {
        return finding(DoctorSeverity::Warning, problems.join("; ")).hint(
            "etcdctl --cluster and clients that sync their endpoints use these URLs; give each \
             member its own client address in --advertise-client-urls",
        );
    }
    let mut message = "none is shared, unused or a peer URL".to_owned();
    if !unchecked.is_empty() {
        message += &format!(" (not checked: {})", unchecked.join(", "));
    }
    finding(DoctorSeverity::Ok, message)
}
