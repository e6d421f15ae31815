//! Says which cluster a member belongs to, and warns if its settings expect another one.

use std::collections::BTreeSet;

use serde::Serialize;

use super::answer::{MemberAnswer, MemberReply};
use super::findings::Findings;
use super::member::ExaminedMember;

#[derive(Debug, Serialize)]
pub(crate) struct ClusterSummary {
    pub(crate) members: Vec<String>,
    pub(crate) keys: Option<u64>,
    pub(crate) revision: Option<i64>,
}

pub(super) fn summarize(
    member: &ExaminedMember<'_>,
    answer: Option<&MemberAnswer>,
) -> Option<ClusterSummary> {
    match (member.data(), answer.map(|it| &it.reply)) {
        (Some(data), _) => {
            let facts = if data.has_all_rows() { data.report.database.as_ref() } else { None };
            let mut members: Vec<_> = data.members.keys().map(|id| data.name_of(*id)).collect();
            members.sort();
            Some(ClusterSummary {
                members,
                keys: facts.map(|it| it.keys),
                revision: facts.map(|_| data.revision()),
            })
        }
        (None, Some(MemberReply::Status { members, revision, .. })) if !member.is_empty => {
            Some(ClusterSummary {
                members: members.clone(),
                keys: (*revision == 1).then_some(0),
                revision: Some(*revision),
            })
        }
        _ => None,
    }
}

pub(super) fn check(member: &ExaminedMember<'_>, summary: &ClusterSummary, found: &mut Findings) {
    let ExaminedMember { name, settings, .. } = member;
    let is_kubernetes = settings.installer.is_some_and(|it| !it.client_certificates().is_empty());
    if is_kubernetes && summary.keys == Some(0) {
        found.warnings.push(format!(
            "{name} has no keys; unless this Kubernetes cluster is new, check --data-dir and \
             its volume"
        ));
    }
    let listed: BTreeSet<_> =
        settings.initial_cluster().into_iter().map(|(name, _)| name).collect();
    let Some(data) = member.data().filter(|data| !data.members.is_empty()) else { return };
    if listed.len() > data.members.len() + data.removed.len() {
        found.warnings.push(format!(
            "--initial-cluster lists {}, but this data has only had {}; etcd ignores that setting \
             once it has data, so the others may form separate clusters; `ekctl doctor` with all \
             their endpoints shows that",
            Vec::from_iter(listed).join(", "),
            summary.members.join(", ")
        ));
    }
}
