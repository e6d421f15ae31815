//! Waits until a member no longer sends its database.
//!
//! A defragmentation would wait for that transfer too, but would block the member meanwhile.

use std::time::Duration;

use futures_util::future::join_all;
use tokio::time::{Instant, sleep};

use super::report::{DefragCallback, DefragEvent, OnlineDefragError};
use crate::ops::survey::{EvidenceGap, EvidenceSource, MemberProbe, Transfer, Unchecked};

const POLL_INTERVAL: Duration = Duration::from_secs(1);

#[derive(Default)]
pub(super) struct TransferGuard {
    /// The endpoints that a warning has named.
    unchecked: Vec<String>,
}

impl TransferGuard {
    /// Waits for `member`. If it cannot be checked, one warning also names the `later` members that
    /// cannot.
    pub(super) async fn wait(
        &mut self,
        member: &MemberProbe,
        later: &[MemberProbe],
        timeout: Duration,
        report: DefragCallback<'_>,
    ) -> Result<(), OnlineDefragError> {
        let gap = match find_transfer(member).await {
            Ok(Some(transfer)) => {
                report(DefragEvent::AwaitsTransfer { endpoint: &member.name, transfer })?;
                wait_for_end(member, transfer, timeout).await?;
                check_address(member).await.err()
            }
            Ok(None) => check_address(member).await.err(),
            Err(gap) => Some(gap),
        };
        match gap {
            Some(gap) => self.warn(gap, later, report).await,
            None => Ok(()),
        }
    }

    async fn warn(
        &mut self,
        gap: EvidenceGap,
        later: &[MemberProbe],
        report: DefragCallback<'_>,
    ) -> Result<(), OnlineDefragError> {
        if self.unchecked.contains(&gap.member) {
            return Ok(());
        }
        let later = later.iter().filter(|member| !self.unchecked.contains(&member.name));
        let mut gaps = vec![gap];
        gaps.extend(join_all(later.map(find_transfer)).await.into_iter().filter_map(Result::err));
        self.unchecked.extend(gaps.iter().map(|gap| gap.member.clone()));
        let mut unchecked = Unchecked::default();
        unchecked
            .add("whether a backup is running, which would block its member until it ends", gaps);
        Ok(report(DefragEvent::NotChecked(&unchecked))?)
    }
}

async fn wait_for_end(
    member: &MemberProbe,
    mut transfer: Transfer,
    timeout: Duration,
) -> Result<(), OnlineDefragError> {
    let started = Instant::now();
    while started.elapsed() < timeout {
        sleep(POLL_INTERVAL).await;
        match find_transfer(member).await {
            Ok(Some(latest)) => transfer = latest,
            Ok(None) => return Ok(()),
            // Keep waiting, because nothing shows that the transfer has ended.
            Err(_) => {}
        }
    }
    Err(OnlineDefragError::StillSending { endpoint: member.name.clone(), transfer })
}

async fn find_transfer(member: &MemberProbe) -> Result<Option<Transfer>, EvidenceGap> {
    let metrics = member.metrics().await.required()?;
    metrics.transfer().map_err(|why| member.gap(EvidenceSource::Metrics, why))
}

/// A balancer could pass the defragmentation to a member that was not checked.
async fn check_address(member: &MemberProbe) -> Result<(), EvidenceGap> {
    member.exclusive_status().await.required().map(drop)
}
