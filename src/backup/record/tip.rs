//! Reads where the backup ends, and finds out whether another process is extending it.

use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::recorder::BackupRecorder;
use crate::backup::chain::Chain;
use crate::backup::format::{Header, Writer};
use crate::backup::{BackupCatalog, BackupTime, Error};

/// The interval of a writer that did not record its own.
const DEFAULT_INTERVAL: Duration = Duration::from_secs(5);
/// The time that a writer gets for an upload, in addition to two intervals.
const UPLOAD_ALLOWANCE: Duration = Duration::from_secs(2);
/// The longest that [`Patience::Short`] waits.
const MAX_SHORT_WAIT: Duration = Duration::from_secs(30);
/// How far a live writer's clock may be behind ours without causing a takeover.
const MAX_TAKEOVER_SKEW: Duration = Duration::from_secs(600);
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// The end of a backup that has at least one chain.
pub(super) struct Tip {
    pub(super) newest: Chain,
    /// The chain with the latest readable data.
    pub(super) furthest: Option<Chain>,
    /// The newest readable head, with the revision and the time of `furthest`.
    pub(super) end: Option<Header>,
}

/// How long to wait for a sign of another writer.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Patience {
    /// Trust the clocks. A wrong guess only makes one of two writers of a history stand by.
    Short,
    Full,
}

impl BackupRecorder {
    /// Fails if this process has no identity for the end of the backup, or would not encrypt it.
    pub(super) async fn read_tip(&self) -> Result<Option<Tip>, Error> {
        let mut backup = self.request(BackupCatalog::load_newest).await?;
        self.keyring.check_writable(backup.is_encrypted)?;
        let Some(last) = backup.chains.iter().rposition(|chain| chain.head.is_some()) else {
            return Ok(backup.chains.pop().map(|newest| Tip { newest, furthest: None, end: None }));
        };
        let furthest = backup.furthest().min(last);
        for chain in &mut backup.chains[furthest..=last] {
            *chain = chain.unlock(&self.keyring).map_err(explain_identity)?;
        }
        let newest = backup.chains[backup.chains.len() - 1].clone();
        let furthest = Some(backup.chains[furthest].clone());
        let mut end = backup.chains[last].head.clone();
        if let (Some(end), Some(Chain { head: Some(head), .. })) = (&mut end, &furthest) {
            end.state.revision = head.state.revision;
            end.state.time = head.state.time;
        }
        Ok(Some(Tip { newest, furthest, end }))
    }

    async fn read_end(&self) -> Result<Option<Header>, Error> {
        Ok(self.read_tip().await?.and_then(|tip| tip.end))
    }

    /// Fails unless the backup still ends with `expected`.
    pub(super) async fn check_ended(&self, expected: Option<&Header>) -> Result<(), Error> {
        let end = self.retry(async || self.read_mounted_tip().await).await?.and_then(|tip| tip.end);
        if end.as_ref() == expected { Ok(()) } else { Err(Error::Conflict) }
    }

    /// Returns how long the writer of `end` may stay silent, or `None` if it cannot be running.
    pub(super) fn silence_limit(&self, end: &Header) -> Option<Duration> {
        let writer = end.state.writer;
        if writer.is_some_and(|writer| !writer.is_running || writer.id == self.id) {
            return None;
        }
        let interval = writer.map_or(DEFAULT_INTERVAL, Writer::interval);
        Some(interval.saturating_mul(2).saturating_add(UPLOAD_ALLOWANCE))
    }

    /// Waits for another process to extend the backup, and returns whether one did.
    pub(super) async fn has_live_writer(
        &self,
        end: &Header,
        patience: Patience,
    ) -> Result<bool, Error> {
        let Some(limit) = self.silence_limit(end) else { return Ok(false) };
        let age = self.now().since(BackupTime(end.state.time));
        let wait = match patience {
            Patience::Short => limit.saturating_sub(age).min(MAX_SHORT_WAIT),
            Patience::Full => limit.saturating_sub(age.saturating_sub(MAX_TAKEOVER_SKEW)),
        };
        if wait > DEFAULT_INTERVAL {
            self.status.note("checking whether another process is recording to this location");
        }
        let started = Instant::now();
        while started.elapsed() < wait {
            sleep(POLL_INTERVAL.max(wait / 32)).await;
            if let Some(current) = self.read_end().await?.filter(|current| current != end) {
                return Ok(self.silence_limit(&current).is_some());
            }
        }
        Ok(false)
    }
}

fn explain_identity(error: Error) -> Error {
    match error {
        Error::Identity(cause) => Error::Identity(cause.hint(
            "to change the key, give the old and the new identity until the next chain is stored; \
             if the old one is lost, use another location",
        )),
        other => other,
    }
}
