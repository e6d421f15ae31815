//! Finds out whether `downgrade enable` is in effect. It keeps the cluster version from rising.

use super::checks::Check;
use super::finding::Finding;
use super::survey::Member;
use crate::causes::CauseId;
use crate::client::Client;
use crate::client::members::reason;
use crate::doctor::Severity;
use crate::pb::errors::{DOWNGRADE_IN_PROCESS, DOWNGRADE_TARGET};
use crate::pb::etcdserverpb::DowngradeRequest;
use crate::pb::etcdserverpb::downgrade_request::DowngradeAction;
use crate::release::{EtcdVersion, Version};

#[derive(Debug, Default, PartialEq, Eq)]
pub(super) enum Downgrade {
    #[default]
    Off,
    /// etcd 3.5 does not tell the target.
    InProgress { target: Option<EtcdVersion> },
    /// Holds the reason why no member could tell.
    Unknown(String),
}

impl Downgrade {
    /// Reads the status replies since etcd 3.6, and asks a member of 3.5. etcd 3.4 has no downgrade.
    pub(super) async fn find(client: &Client, members: &[Member]) -> Self {
        let states =
            members.iter().filter_map(|member| Some((member, member.state.as_ref().ok()?)));
        let statuses = states.clone().map(|(_, state)| &state.status);
        // A member that lags may not know of the start or the end.
        let newest = statuses
            .filter(|status| status.downgrade_info.is_some())
            .max_by_key(|status| status.raft_applied_index);
        if let Some(info) = newest.and_then(|status| status.downgrade_info.as_ref()) {
            let target = EtcdVersion::parse(&info.target_version);
            let target = target.map(|it| EtcdVersion::new(3, it.minor()));
            return if info.enabled { Self::InProgress { target } } else { Self::Off };
        }
        let mut of_3_5 = states.filter(|(_, state)| {
            Version::parse(&state.status.version).is_some_and(|it| (it.major, it.minor) == (3, 5))
        });
        if of_3_5.clone().next().is_none() {
            return Self::Off;
        }
        match of_3_5.find(|(member, state)| !member.is_learner && state.has_quorum()) {
            Some((member, _)) => Self::validate(&client.at(&member.endpoint.address())).await,
            None => Self::Unknown("no voter of etcd 3.5 has a quorum".to_owned()),
        }
    }

    /// A validation changes nothing. etcd first checks that the target is one below the cluster
    /// version, which is 3.4 while any member runs that release.
    async fn validate(member: &Client) -> Self {
        for version in ["3.4.0", "3.3.0"] {
            let action = DowngradeAction::Validate.into();
            match member.downgrade(DowngradeRequest { action, version: version.into() }).await {
                Ok(_) => return Self::Off,
                Err(error) if error.is(DOWNGRADE_IN_PROCESS) => {
                    return Self::InProgress { target: None };
                }
                Err(error) if error.is(DOWNGRADE_TARGET) => {}
                Err(error) => return Self::Unknown(reason(&error)),
            }
        }
        // A new cluster has the version 3.0, from which no downgrade can begin.
        Self::Off
    }

    /// Warns of a downgrade in progress, and names the ways to end it.
    pub(super) fn warning(&self) -> Option<Finding> {
        let Self::InProgress { target } = self else { return None };
        let (message, hint) = match target {
            // Only a cluster that has since moved to 3.6 reports this target.
            Some(target) if target.minor() <= 4 => (
                format!("a downgrade to {target} is in progress"),
                "end it with `ekctl downgrade cancel --endpoints CLIENT_URLS`",
            ),
            Some(target) => (
                format!("a downgrade to {target} is in progress"),
                "finish it as in docs/guides/upgrade.md, or end it with \
                 `ekctl downgrade cancel --endpoints CLIENT_URLS`",
            ),
            None => (
                "a downgrade is in progress".to_owned(),
                "if its target is 3.4, no member can restart as 3.5; `ekctl downgrade cancel \
                 --endpoints CLIENT_URLS` ends it, even if that request times out",
            ),
        };
        let finding = Finding::new(Check::Versions, Severity::Warning, message);
        Some(finding.caused_by(CauseId::WrongVersion).hint(hint))
    }

    /// Objects to an upgrade to `wanted`, or says that this obstacle could not be ruled out.
    pub(super) fn upgrade_obstacle(&self, wanted: EtcdVersion) -> Option<Finding> {
        match self {
            Self::Off => None,
            Self::InProgress { target: Some(target) } if wanted.minor() <= target.minor() => None,
            Self::InProgress { .. } => {
                let message =
                    format!("cannot upgrade to {wanted} while a downgrade is in progress");
                Some(Finding::new(Check::Upgrade, Severity::Error, message).hint(
                    "run `ekctl downgrade cancel --endpoints CLIENT_URLS`, and wait a few seconds \
                     for the cluster version to rise",
                ))
            }
            Self::Unknown(reason) => {
                let message = format!("cannot tell whether a downgrade is in progress: {reason}");
                Some(Finding::new(Check::Upgrade, Severity::Skipped, message))
            }
        }
    }
}
