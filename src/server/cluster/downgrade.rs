//! Validates, enables and cancels downgrades.
//!
//! The target must be one minor version below the cluster version. A few seconds after a downgrade
//! is enabled, the server lowers the cluster and storage versions and writes a disk snapshot.
//! Cancelling restores both versions. The downgrade ends when a server of the target version
//! starts.

use crate::format::schema::Version;
use crate::pb::write::Release;

use super::members::AppliedCluster;
use crate::pb::errors;
use crate::server::cluster::version::version_of;
use crate::server::error::{self, texts};
use crate::server::node::ServerNode;
use crate::server::write::propose::{ClusterChange, Unanswered};

/// The action of a Downgrade request, with its target version.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DowngradeChange {
    Validate(String),
    Enable(String),
    Cancel,
}

/// Why a downgrade was rejected. The messages are etcd's.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DowngradeRefused {
    /// The target is not a version.
    #[error("{}", errors::DOWNGRADE_VERSION_FORMAT)]
    Format,
    /// The target is not one minor version below the cluster version.
    #[error("{}", errors::DOWNGRADE_TARGET)]
    Target,
    /// The cluster has no version yet.
    #[error("{}", errors::CLUSTER_VERSION_UNKNOWN)]
    NoVersion,
    /// Another downgrade is in progress.
    #[error("{}", errors::DOWNGRADE_IN_PROCESS)]
    InProcess,
    #[error(transparent)]
    Unanswered(#[from] Unanswered),
}

/// Parses `3.6` or `3.6.x`. As in etcd, the patch number is ignored.
fn parse(text: &str) -> Option<Version> {
    let text = if text.split('.').count() < 3 { format!("{text}.0") } else { text.to_owned() };
    let version = Version::parse(&text)?;
    Some(Version::new(version.major, version.minor, 0))
}

/// Parses a target version and checks that the cluster can be downgraded to it.
fn validate_target(
    cluster: &AppliedCluster,
    release: Release,
    text: &str,
) -> Result<Version, DowngradeRefused> {
    let target = parse(text).ok_or(DowngradeRefused::Format)?;
    let current = cluster.version().ok_or(DowngradeRefused::NoVersion)?;
    // Refuse on 3.4, whose WAL format has no downgrade entry.
    let supported = release >= Release::V3_5;
    if !supported || (target.major, target.minor + 1) != (current.major, current.minor) {
        return Err(DowngradeRefused::Target);
    }
    if cluster.downgrade().is_some() {
        return Err(DowngradeRefused::InProcess);
    }
    Ok(target)
}

/// Returns the version that the cluster should change to, if any.
///
/// During a downgrade, this is the downgrade's target. Otherwise the cluster version is raised to
/// `release` but never lowered. It can be above `release` if the server was killed soon after an
/// upgrade, before the storage version changed. etcd also keeps the higher version in that case.
pub(crate) fn target_version(cluster: &AppliedCluster, release: Release) -> Option<Version> {
    let current = cluster.version();
    match cluster.downgrade() {
        Some(target) => Version::parse(target).filter(|target| current != Some(target)),
        None => Some(version_of(release)).filter(|own| {
            current.is_none_or(|current| (current.major, current.minor) < (own.major, own.minor))
        }),
    }
}

impl ServerNode {
    /// Handles a Downgrade request, and returns the cluster version, such as `3.7`.
    pub async fn downgrade(&self, action: DowngradeChange) -> Result<String, DowngradeRefused> {
        if let DowngradeChange::Validate(target) | DowngradeChange::Enable(target) = &action {
            parse(target).ok_or(DowngradeRefused::Format)?;
        }
        let linearizable = self.linearizable().await;
        let state = self.cluster_state();
        match (&action, linearizable) {
            // As in etcd, only log a failure to cancel.
            (DowngradeChange::Cancel, Err(error)) => {
                tracing::warn!(%error, "failed to cancel downgrade");
            }
            (_, Err(error)) => return Err(error.into()),
            (DowngradeChange::Cancel, Ok(())) => {
                // As in etcd, canceling writes no entry unless a downgrade is in progress.
                if state.cluster.downgrade().is_some() {
                    self.change_cluster(ClusterChange::Downgrade(None)).await?;
                }
            }
            (DowngradeChange::Validate(target), Ok(())) => {
                validate_target(&state.cluster, self.release(), target)?;
            }
            (DowngradeChange::Enable(target), Ok(())) => {
                let target = validate_target(&state.cluster, self.release(), target)?;
                self.change_cluster(ClusterChange::Downgrade(Some(target))).await?;
            }
        }
        let version = state.cluster.version().ok_or(DowngradeRefused::NoVersion)?;
        Ok(format!("{}.{}", version.major, version.minor))
    }
}

impl From<DowngradeRefused> for error::Refused {
    fn from(refused: DowngradeRefused) -> Self {
        match refused {
            DowngradeRefused::Format => texts::DOWNGRADE_VERSION_FORMAT,
            DowngradeRefused::Target => texts::DOWNGRADE_TARGET,
            DowngradeRefused::NoVersion => texts::CLUSTER_VERSION_UNKNOWN,
            DowngradeRefused::InProcess => texts::DOWNGRADE_IN_PROCESS,
            DowngradeRefused::Unanswered(unanswered) => unanswered.into(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn target_must_be_one_minor_version_below() {
        let cluster =
            AppliedCluster { version: Some(Version::new(3, 7, 0)), ..AppliedCluster::default() };
        let validate = |text: &str| validate_target(&cluster, Release::V3_7, text);
        for text in ["3.6", "3.6.0", "3.6.9"] {
            assert_eq!(validate(text), Ok(Version::new(3, 6, 0)), "{text}");
        }
        for text in ["3.5.0", "3.7.0", "3.8", "2.6"] {
            assert_eq!(validate(text), Err(DowngradeRefused::Target), "{text}");
        }
        for text in ["", "3", "x", "3.x", "3.6.0.0"] {
            assert_eq!(validate(text), Err(DowngradeRefused::Format), "{text}");
        }
        let mut running = cluster.clone();
        running.downgrade.enabled = true;
        assert_eq!(
            validate_target(&running, Release::V3_7, "3.6"),
            Err(DowngradeRefused::InProcess)
        );
        assert_eq!(
            validate_target(&AppliedCluster::default(), Release::V3_7, "3.6"),
            Err(DowngradeRefused::NoVersion)
        );
    }

    #[test]
    fn only_a_downgrade_lowers_the_version() {
        let at = |minor, downgrade: Option<&str>| {
            let version = Some(Version::new(3, minor, 0));
            let mut cluster = AppliedCluster { version, ..AppliedCluster::default() };
            cluster.downgrade.enabled = downgrade.is_some();
            cluster.downgrade.target_version = downgrade.unwrap_or_default().to_owned();
            cluster
        };
        let minor =
            |cluster: &AppliedCluster, release| target_version(cluster, release).map(|to| to.minor);
        assert_eq!(minor(&at(7, None), Release::V3_7), None);
        assert_eq!(minor(&at(7, Some("3.6.0")), Release::V3_7), Some(6));
        assert_eq!(minor(&at(6, Some("3.6.0")), Release::V3_7), None);
        assert_eq!(minor(&at(6, None), Release::V3_7), Some(7), "it was cancelled");
        assert_eq!(minor(&at(7, None), Release::V3_6), None, "upgraded, and killed soon after");
    }
}
