//! Finds the containers or Pods of the other members.
//!
//! Pods with one owner can be separate clusters with equal IDs, so a member list decides who belongs
//! together. Without a list, only `--initial-cluster` shows that.

use std::time::Duration;

use super::service;
use crate::base::container::{self, EtcdService};
use crate::client::Client;
use crate::pb::etcdserverpb::{Member, MemberListRequest};

/// How long the named member may take to open or to answer before the others are tried too.
pub(crate) const PATIENCE: Duration = Duration::from_secs(3);

/// Finds the workloads that may be the other members, without a request to etcd.
pub(crate) fn peers(own: &EtcdService) -> Result<Vec<EtcdService>, container::Error> {
    Ok(own.peers_among(own.workload.neighbors()?.into_iter().map(service).collect()))
}

/// What a cluster says about the peers of one member.
pub(crate) struct PeerSearch<'a> {
    own: &'a EtcdService,
    /// The other members, or `None` if nobody sent a list.
    listed: Option<Vec<Member>>,
}

impl<'a> PeerSearch<'a> {
    /// Asks `own` for its members. If it is down, the list of a candidate that includes it counts.
    ///
    /// If nobody answers, and the settings leave a doubt, this waits up to `wait` for `own`.
    pub(crate) async fn run<E>(
        own: &'a EtcdService,
        candidates: &[EtcdService],
        connect: impl Fn(&EtcdService) -> Result<Client, E>,
        wait: Option<Duration>,
    ) -> Result<Self, E> {
        let unproven: Vec<_> = candidates.iter().filter(|it| !own.is_configured_with(it)).collect();
        // Wait less if the settings already prove every candidate, so that a frozen member does not
        // delay the command for long.
        let limit = if unproven.is_empty() { PATIENCE / 3 } else { PATIENCE };
        let hurried = |client: Client| client.wait_for_ready(false).within(limit);
        if let Some(list) = MemberList::ask(hurried(connect(own)?)).await {
            return Ok(Self { own, listed: Some(list.others) });
        }
        for candidate in &unproven {
            let list = MemberList::ask(hurried(connect(candidate)?)).await;
            if let Some(others) = list.and_then(|list| list.peers_of(own)) {
                return Ok(Self { own, listed: Some(others) });
            }
        }
        let list = match wait {
            Some(wait) if !unproven.is_empty() => MemberList::ask(connect(own)?.within(wait)).await,
            _ => None,
        };
        Ok(Self { own, listed: list.map(|list| list.others) })
    }

    /// Returns whether a command may send its requests to `candidate`.
    pub(crate) fn is_member(&self, candidate: &EtcdService) -> bool {
        self.is_listed(candidate).unwrap_or_else(|| self.own.is_configured_with(candidate))
    }

    /// Also accepts a candidate that only the settings name, because it may have split off.
    pub(crate) fn may_be_member(&self, candidate: &EtcdService) -> bool {
        self.own.is_configured_with(candidate) || self.is_listed(candidate) != Some(false)
    }

    fn is_listed(&self, candidate: &EtcdService) -> Option<bool> {
        Some(self.listed.as_ref()?.iter().any(|member| candidate.may_run(member)))
    }
}

struct MemberList {
    sender: Option<Member>,
    others: Vec<Member>,
}

impl MemberList {
    async fn ask(client: Client) -> Option<Self> {
        let list = client.member_list(MemberListRequest::default()).await.ok()?;
        let id = list.header?.member_id;
        let mut others = list.members;
        let sender = others.extract_if(.., |member| member.id == id).next();
        Some(Self { sender, others })
    }

    /// Returns every member but that of `service`, or `None` if the list is of another cluster.
    fn peers_of(mut self, service: &EtcdService) -> Option<Vec<Member>> {
        let at = self.others.iter().position(|member| service.may_run(member))?;
        self.others.remove(at);
        self.others.extend(self.sender);
        Some(self.others)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::container::{Workload, recorded};

    #[test]
    fn member_list_overrides_the_settings_except_for_the_doctor() {
        let pod = |name| service(Workload::Pod(recorded::pod(name)));
        let own = pod("etcd-0");
        for (candidate, listed, expected) in [
            ("etcd-1", None, (true, true)),
            ("etcd-1", Some("etcd-1"), (true, true)),
            ("etcd-1", Some("etcd-2"), (false, true)),
            ("single", None, (false, true)),
            ("single", Some("etcd-2"), (false, false)),
        ] {
            let members =
                listed.map(|name| vec![Member { name: name.into(), ..Member::default() }]);
            let search = PeerSearch { own: &own, listed: members };
            let other = pod(candidate);
            assert_eq!(
                (search.is_member(&other), search.may_be_member(&other)),
                expected,
                "{candidate} {listed:?}"
            );
        }
    }
}
