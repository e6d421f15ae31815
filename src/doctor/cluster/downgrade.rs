//! Reports a downgrade that is in progress.

use super::checks::ClusterCheck;
use super::finding::ClusterFinding;
use super::survey::SurveyedMember;
use crate::base::causes::CauseId;
use crate::base::release::EtcdVersion;
use crate::client::Client;
use crate::doctor::DoctorSeverity;
pub(super) use crate::ops::membership::DowngradeState;

pub(super) async fn find(client: &Client, members: &[SurveyedMember]) -> DowngradeState {
    let members = members.iter().filter_map(|member| {
        let state = member.state.as_ref().ok()?;
        let can_tell = !member.is_learner && state.has_quorum();
        Some((&state.status, can_tell.then(|| client.at(&member.endpoint.address()))))
    });
    DowngradeState::find(&members.collect::<Vec<_>>()).await
}

impl DowngradeState {
    /// Warns of a downgrade in progress, and names the ways to end it.
    pub(super) fn warning(&self) -> Option<ClusterFinding> {
        let Self::InProgress { target } = self else { return None };
        let (message, hint) = match target {
            // Advise only a cancellation. A cluster reports this target only if it has since moved
            // to 3.6.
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
        let finding = ClusterFinding::new(ClusterCheck::Versions, DoctorSeverity::Warning, message);
        Some(finding.caused_by(CauseId::WrongVersion).hint(hint))
    }

    /// Objects to an upgrade to `wanted`, or says that this obstacle could not be ruled out.
    pub(super) fn upgrade_obstacle(&self, wanted: EtcdVersion) -> Option<ClusterFinding> {
        match self {
            Self::Off => None,
            Self::InProgress { target: Some(target) } if wanted.minor() <= target.minor() => None,
            Self::InProgress { .. } => {
                let message =
                    format!("cannot upgrade to {wanted} while a downgrade is in progress");
                Some(ClusterFinding::new(ClusterCheck::Upgrade, DoctorSeverity::Error, message).hint(
                    "run `ekctl downgrade cancel --endpoints CLIENT_URLS`, and wait a few seconds \
                     for the cluster version to rise",
                ))
            }
            Self::Unknown(reason) => {
                let message = format!("cannot tell whether a downgrade is in progress: {reason}");
                Some(ClusterFinding::new(ClusterCheck::Upgrade, DoctorSeverity::Skipped, message))
            }
        }
    }
}
