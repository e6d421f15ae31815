//! Finds out whether `downgrade enable` is in effect. It keeps the cluster version from rising.

use crate::base::release::{EtcdVersion, Version};
use crate::client::Client;
use crate::client::members::reason;
use crate::pb::errors::{DOWNGRADE_IN_PROCESS, DOWNGRADE_TARGET};
use crate::pb::etcdserverpb::downgrade_request::DowngradeAction;
use crate::pb::etcdserverpb::{DowngradeRequest, StatusResponse};

#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) enum DowngradeState {
    #[default]
    Off,
    /// etcd 3.5 does not tell the target.
    InProgress { target: Option<EtcdVersion> },
    /// Holds the reason why no member could tell.
    Unknown(String),
}

impl DowngradeState {
    /// Reads the status replies since etcd 3.6, and asks a member of 3.5. etcd 3.4 has no downgrade.
    ///
    /// A status comes with a handle for its member if that is a voter with a quorum.
    pub(crate) async fn find(members: &[(&StatusResponse, Option<Client>)]) -> Self {
        // Ask the member with the highest applied index, because one that lags may not know of the
        // start or the end.
        let newest = members
            .iter()
            .map(|(status, _)| status)
            .filter(|status| status.downgrade_info.is_some())
            .max_by_key(|status| status.raft_applied_index);
        if let Some(info) = newest.and_then(|status| status.downgrade_info.as_ref()) {
            let target = EtcdVersion::parse(&info.target_version);
            let target = target.map(|it| EtcdVersion::new(3, it.minor()));
            return if info.enabled { Self::InProgress { target } } else { Self::Off };
        }
        let mut of_3_5 = members.iter().filter(|(status, _)| {
            Version::parse(&status.version).is_some_and(|it| (it.major, it.minor) == (3, 5))
        });
        if of_3_5.clone().next().is_none() {
            return Self::Off;
        }
        match of_3_5.find_map(|(_, voter)| voter.as_ref()) {
            Some(voter) => Self::validate(voter).await,
            None => Self::Unknown("no voter of etcd 3.5 has a quorum".to_owned()),
        }
    }

    /// Asks etcd to validate a downgrade, which changes nothing, and fails if one is in progress.
    /// etcd first checks that the target is one below the cluster version. That is 3.4 while any
    /// member runs that release, so this tries two targets.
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
        // Neither target fits, as in a new cluster. It has the version 3.0, from which no downgrade
        // can begin.
        Self::Off
    }

    pub(crate) fn is_in_progress(&self) -> bool {
        matches!(self, Self::InProgress { .. })
    }
}
