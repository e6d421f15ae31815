//! Checks that the cluster still has the history that a stream's watches follow.
//!
//! After a restore, etcd accepts a watch at a revision that it has not reached, and sends nothing.
//! Behind `etcd grpc-proxy`, the stream does not even break. A periodic linearizable read shows it.

use std::sync::Weak;
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::BoxFuture;
use tokio::time::{Instant, sleep_until};

use crate::client::choice::revision_read;
use crate::client::state::core::{Core, HandleOptions};
use crate::client::{Client, ClusterHistory, Error};
use crate::pb::etcdserverpb::{RangeRequest, WatchResponse};

const INTERVAL: Duration = Duration::from_secs(10);
const READ_TIMEOUT: Duration = Duration::from_secs(5);

/// The check for one stream. It does nothing unless `detect_restores` is on.
pub(super) struct Audit {
    /// `None` if the check is off.
    core: Option<Weak<Core>>,
    options: HandleOptions,
    history: ClusterHistory,
    due: Instant,
    /// The future is stored here so that it survives when `failure` is canceled.
    reading: Option<BoxFuture<'static, Result<(), Error>>>,
}

impl Audit {
    pub(super) fn new(core: &Weak<Core>, options: &HandleOptions) -> Self {
        let is_enabled = core.upgrade().is_some_and(|core| core.detects_restores);
        Self {
            core: is_enabled.then(|| core.clone()),
            options: HandleOptions { timeout: Some(READ_TIMEOUT), ..options.clone() },
            history: ClusterHistory::default(),
            due: Instant::now() + INTERVAL,
            reading: None,
        }
    }

    /// Forgets the history, once no watch follows it.
    pub(super) fn reset(&mut self) {
        self.history = ClusterHistory::default();
        self.reading = None;
        self.due = Instant::now() + INTERVAL;
    }

    /// Drops the read in flight. Call this before any wait that does not poll [`Audit::failure`].
    ///
    /// The read may hold the lock of a login or a vote, which would block the client's other calls.
    pub(super) fn cancel_read(&mut self) {
        self.reading = None;
    }

    /// Fails if the reply comes from another cluster.
    pub(super) fn observe(&mut self, reply: &WatchResponse) -> Result<(), Error> {
        if self.core.is_none() {
            return Ok(());
        }
        // Audit at once if the member is behind this watch, because it either lags or was restored.
        if reply.created && self.history.is_ahead_of(reply.header) {
            self.due = Instant::now();
        }
        self.history.observe(reply.header)
    }

    /// Completes when a read of `key` shows another history. This method is cancel safe.
    pub(super) async fn failure(&mut self, key: &Bytes) -> Error {
        loop {
            let Some(core) = &self.core else { return std::future::pending().await };
            if self.reading.is_none() {
                sleep_until(self.due).await;
                self.due = Instant::now() + INTERVAL;
                let Some(core) = core.upgrade() else { continue };
                let client = Client { core, options: self.options.clone() };
                self.reading = Some(Box::pin(read(client, key.clone(), self.history)));
            }
            let Some(reading) = &mut self.reading else { continue };
            let result = reading.await;
            self.reading = None;
            if let Err(error) = result {
                return error;
            }
        }
    }
}

async fn read(client: Client, key: Bytes, mut history: ClusterHistory) -> Result<(), Error> {
    let any = revision_read();
    let request = if key.is_empty() { any } else { RangeRequest { key, ..any } };
    // Ignore a failed read, because the stream itself deals with an outage.
    client.range(request).await.map_or(Ok(()), |reply| history.confirm(reply.header))
}
