//! Waits for a volume that is unmounted.
//!
//! The location then shows the mount point. That is empty, or it holds another backup, or an earlier
//! copy of this one. The recorder cannot tell which of two backups the user wants, so it waits for
//! its own.

use std::cell::{Cell, RefCell};
use std::sync::Arc;
use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::recorder::BackupRecorder;
use super::status::FailedPart;
use super::tip::Tip;
use super::writes::{RETRY_DELAY, read_head};
use crate::backup::chain::Chain;
use crate::backup::format::{Header, chain_number, changes_name, changes_number, is_snapshot};
use crate::backup::storage::BackupStore;
use crate::backup::{BackupCatalog, Error};

/// How long the recorder keeps its buffer while the storage may only have lost its volume.
pub(super) const MISSING_VOLUME_TIMEOUT: Duration = Duration::from_secs(600);

/// What the recorder knows about a missing volume.
#[derive(Default)]
pub(super) struct Volume {
    /// When it went missing. All waits for it share one timeout.
    pub(super) lost_at: Cell<Option<Instant>>,
    /// The end of the backup that the recorder had before it began one in an empty location.
    pub(super) former_head: RefCell<Option<Header>>,
}

impl BackupRecorder {
    /// Like [`BackupRecorder::read_tip`], but waits for the volume that this process last used.
    pub(super) async fn read_mounted_tip(&self) -> Result<Option<Tip>, Error> {
        let tip = self.read_tip().await?;
        let Some(own) = self.status.head() else { return Ok(tip) };
        let is_own_chain = |chain: &Chain| {
            chain.name == own.origin.name
                && chain.head.as_ref().is_none_or(|head| head.sequence >= own.sequence)
        };
        if tip.as_ref().is_some_and(|tip| is_own_chain(&tip.newest)) {
            self.volume.lost_at.take();
            return Ok(tip);
        }
        self.wait_for_volume().await?;
        self.read_tip().await
    }

    /// Waits while the volume that this process last used is missing. Returns whether it was, and
    /// has returned.
    pub(super) async fn wait_for_volume(&self) -> Result<bool, Error> {
        let Some(own) = self.status.head() else { return Ok(false) };
        let Volume { lost_at, former_head } = &self.volume;
        let since = lost_at.get().unwrap_or_else(Instant::now);
        let mut failures = 0;
        while !self.settings.once && since.elapsed() < MISSING_VOLUME_TIMEOUT {
            let heads = [Some(own.clone()), former_head.borrow().clone()];
            if self.request(move |store| is_mounted(store, &heads)).await? {
                return Ok(lost_at.take().is_some());
            }
            lost_at.set(Some(since));
            let problem = "the location is empty or holds another backup; mount its volume, or \
                           restart the recorder if you deleted or replaced the backup";
            self.report_retry(FailedPart::Storage, &Error::damaged(problem), &mut failures);
            sleep(RETRY_DELAY).await;
        }
        Ok(false)
    }
}

/// Returns whether the location has the chain of `head`.
///
/// A write during the unmount can leave single files of that chain in the mount point.
fn has_chain(store: &dyn BackupStore, head: &Header) -> Result<bool, Error> {
    let is_start = |name: &String| is_snapshot(name) || changes_number(name) == Some(0);
    Ok(store.list(&head.origin.name)?.keys().any(is_start) && !ends_before(store, head)?)
}

/// Returns whether the chain of `head` ends earlier in the location, as it does in an old copy.
pub(super) fn ends_before(store: &dyn BackupStore, head: &Header) -> Result<bool, Error> {
    let name = &head.origin.name;
    // Also look for the last change file. A writer stores a file before its head, so the head alone
    // can lag.
    Ok(read_head(store, name)?.is_some_and(|stored| stored.sequence < head.sequence)
        && store.open(&changes_name(name, head.sequence))?.is_none())
}

/// Returns whether `store` has the chain of one of the `heads`, or its successor.
fn is_mounted(store: &Arc<dyn BackupStore>, heads: &[Option<Header>]) -> Result<bool, Error> {
    for head in heads.iter().flatten() {
        if has_chain(&**store, head)? || has_successor(store, head)? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns whether another writer has continued the backup after `head`, and pruned its chain.
fn has_successor(store: &Arc<dyn BackupStore>, head: &Header) -> Result<bool, Error> {
    // Rule out an old copy of the backup. It still has the chain, and another writer can continue
    // it too.
    if ends_before(&**store, head)? {
        return Ok(false);
    }
    let own = &head.origin;
    let number = chain_number(&own.name);
    let chains = BackupCatalog::load(store)?.chains;
    let later =
        chains.iter().filter(|chain| Some(chain.number) >= number && chain.name != own.name);
    let Some(Header { origin, .. }) = later.flat_map(|chain| &chain.head).next() else {
        return Ok(false);
    };
    // A history is named after its first chain.
    let is_new_history = chain_number(&origin.history) > number && origin.time > head.state.time;
    Ok(origin.history == own.history || is_new_history)
}
