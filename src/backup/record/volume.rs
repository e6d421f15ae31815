//! Waits for a volume that is unmounted.
//!
//! The location then shows the mount point. That is empty, or another recorder has begun a backup
//! in it.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::recorder::Recorder;
use super::status::Failure;
use super::tip::Tip;
use super::writes::RETRY_DELAY;
use crate::backup::format::{Header, chain_number};
use crate::backup::storage::Store;
use crate::backup::{Backup, Error};

/// How long a missing chain counts as a missing volume, and not as a deleted backup.
const MISSING_VOLUME_TIMEOUT: Duration = Duration::from_secs(600);

impl Recorder {
    /// Like [`Recorder::read_tip`], but waits for the volume that this process last used.
    pub(super) async fn read_mounted_tip(&self) -> Result<Option<Tip>, Error> {
        let tip = self.read_tip().await?;
        let Some(head) = self.status.head() else { return Ok(tip) };
        let own = &head.origin.name;
        let newest = tip.as_ref().map(|tip| &tip.newest);
        if newest.is_some_and(|it| it.name == *own || Some(it.number) > chain_number(own)) {
            self.volume_lost.take();
            return Ok(tip);
        }
        self.wait_for_volume(&head).await?;
        self.read_tip().await
    }

    /// Waits while the volume of `head` is missing. Returns whether it was, and has returned.
    pub(super) async fn wait_for_volume(&self, head: &Header) -> Result<bool, Error> {
        let (since, mut failures) = (self.volume_lost.get().unwrap_or_else(Instant::now), 0);
        while !self.settings.once && since.elapsed() < MISSING_VOLUME_TIMEOUT {
            let own = head.clone();
            if !self.request(move |store| is_mount_point(store, &own)).await? {
                return Ok(self.volume_lost.take().is_some());
            }
            self.volume_lost.set(Some(since));
            let problem = "the location is empty or holds another backup; mount its volume, or \
                           restart the recorder if you deleted the backup";
            self.report_retry(Failure::Storage, &Error::damaged(problem), &mut failures);
            sleep(RETRY_DELAY).await;
        }
        Ok(false)
    }
}

/// Returns whether the location has neither the chain of `head` nor one that can have replaced it.
fn is_mount_point(store: &Arc<dyn Store>, head: &Header) -> Result<bool, Error> {
    let own = &head.origin;
    if store.list("")?.contains_key(&own.name) {
        return Ok(Backup::load_newest(store)?.chains.is_empty());
    }
    let (chains, number) = (Backup::load(store)?.chains, chain_number(&own.name));
    Ok(match chains.iter().find(|chain| Some(chain.number) == number) {
        // The backup in the mount point is the younger one, so its recorder does not wait.
        Some(other) => other.head.as_ref().is_some_and(|it| it.origin.time > own.time),
        None => chains.iter().all(|chain| Some(chain.number) < number),
    })
}
