//! Applies the recorder's retention. A failure does not end the recording.

use std::rc::Rc;
use std::time::Duration;

use tokio::time::Instant;

use super::recorder::{BackupRecorder, Pruning};
use super::settings::RecorderSettings;
use super::status::FailedPart;
use crate::backup::prune::remove_unfinished;
use crate::backup::{BackupCatalog, BackupRetention, Error};
use crate::base::diagnostic::Diagnostic;

/// The delay after a temporary failure doubles from the first of these to the second. A prune can
/// read every chain that it counts.
const MIN_RETRY_DELAY: Duration = Duration::from_secs(5);
const MAX_RETRY_DELAY: Duration = Duration::from_secs(300);
/// The shortest time between two prunes that a lack of space starts.
const MAKE_ROOM_INTERVAL: Duration = Duration::from_secs(30);

impl BackupRecorder {
    /// Applies the retention, if there is one.
    pub(super) async fn prune(&self) -> Result<(), Error> {
        let RecorderSettings { keep, keep_for, .. } = self.settings;
        if keep.is_none() && keep_for.is_none() {
            return Ok(());
        }
        let now = self.now();
        let since = keep_for.map(|age| now.minus(age));
        let retention =
            BackupRetention { chains: keep.unwrap_or(1), since, now, earlier_histories: true };
        let prune =
            move |store: &_| BackupCatalog::load(store)?.prune(retention, false, &|_, _| {});
        let pruned = self.blocking(prune).await?;
        for text in &pruned.warnings {
            self.status.note(&Diagnostic::warning(text).to_line());
        }
        pruned.protections.iter().for_each(|text| self.status.note(text));
        pruned.removed.iter().for_each(|chain| self.status.note(&format!("removed {chain}")));
        Ok(())
    }

    /// Removes what is left of this process's last failed snapshot, so that the next one has room.
    pub(super) async fn discard_unfinished(&self) {
        let Some(name) = self.unfinished.borrow().clone() else { return };
        // Ignore a failure. A recorder does not need the permission to delete. `list` shows what
        // stays.
        if self.blocking(move |store| remove_unfinished(store, name)).await.is_ok() {
            self.unfinished.take();
        }
    }

    pub(super) fn prune_in_background(self: &Rc<Self>) {
        if self.settings.once {
            return;
        }
        if self.pruning.is_running.replace(true) {
            // Schedule another prune, because the running prune may not know of the newest chain.
            self.pruning.due.set(Some(Instant::now()));
            return;
        }
        self.pruning.due.set(None);
        let recorder = self.clone();
        tokio::task::spawn_local(async move {
            recorder.prune_and_report().await;
            recorder.pruning.is_running.set(false);
        });
    }

    pub(super) fn prune_again_if_due(self: &Rc<Self>) {
        if self.pruning.due.get().is_some_and(|due| due <= Instant::now()) {
            self.prune_in_background();
        }
    }

    /// Prunes if `error` says that the storage or `TMPDIR` is full.
    pub(super) async fn make_room(&self, error: &Error) {
        let Pruning { is_running, made_room, .. } = &self.pruning;
        let is_recent = made_room.get().is_some_and(|at| at.elapsed() < MAKE_ROOM_INTERVAL);
        if error.is_out_of_space() && !is_running.get() && !is_recent {
            made_room.set(Some(Instant::now()));
            self.prune_and_report().await;
        }
    }

    async fn prune_and_report(&self) {
        let Pruning { due, retry_delay, .. } = &self.pruning;
        let Err(error) = self.prune().await else {
            retry_delay.take();
            return self.status.pruned();
        };
        self.status.failed(FailedPart::Prune, &error);
        self.status.note(&Diagnostic::warning(format_args!("pruning failed: {error}")).to_line());
        if error.io_kind().is_some() && !error.is_permanent() {
            retry_delay.set((2 * retry_delay.get()).clamp(MIN_RETRY_DELAY, MAX_RETRY_DELAY));
            due.set(Some(Instant::now() + retry_delay.get()));
        }
    }
}
