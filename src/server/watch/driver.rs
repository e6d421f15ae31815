//! Drives the `Hub` that holds the watchers of one server thread.
//!
//! The driver opens and closes watch streams, feeds applied writes to the hub, and runs the task
//! that replays history to watchers that are behind.

use std::cell::{RefCell, RefMut};
use std::future::poll_fn;
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;

use super::{Counts, Hub, Ids, StreamId};
use crate::server::metrics::CallCounters;
use crate::server::node::ServerNode;
use crate::server::options::GRPC_OVERHEAD_BYTES;
use crate::server::state::Interest;
use crate::store::{self, StoreView};

/// The default of `--watch-progress-notify-interval`.
pub(crate) const NOTIFY_INTERVAL: Duration = Duration::from_secs(600);
const MIN_NOTIFY_INTERVAL: Duration = Duration::from_millis(100);

/// Owns the watch hub of one server thread.
#[derive(Debug)]
pub(crate) struct WatchDriver {
    hub: RefCell<Hub>,
    interest: Interest,
    interval: Duration,
    calls: Arc<CallCounters>,
}

impl WatchDriver {
    /// Creates a driver. `interval` is the value of `--watch-progress-notify-interval`.
    pub(crate) fn new(
        node: &ServerNode,
        interest: Interest,
        max_request_bytes: usize,
        interval: Duration,
        calls: Arc<CallCounters>,
    ) -> Self {
        let crate::server::node::Ids { cluster, member, term } = node.ids();
        let ids = Ids { cluster, member, term };
        let hub =
            Hub::new(ids, max_request_bytes.saturating_add(GRPC_OVERHEAD_BYTES), &node.view());
        Self {
            hub: RefCell::new(hub),
            interest,
            interval: interval.max(MIN_NOTIFY_INTERVAL),
            calls,
        }
    }

    /// Borrows the hub. Dropping the guard wakes the streams that have new responses.
    pub(crate) fn hub(&self) -> HubGuard<'_> {
        HubGuard { hub: self.hub.borrow_mut(), calls: &self.calls }
    }

    pub(crate) fn open(&self) -> StreamId {
        // Subscribe to applied writes before the stream first reads the store, so none is missed.
        self.interest.set(true);
        self.hub().open()
    }

    pub(crate) fn close(&self, stream: StreamId) {
        let mut hub = self.hub();
        hub.close(stream);
        if hub.counts().streams == 0 {
            self.interest.set(false);
        }
    }

    /// Returns a stream's progress notification interval, with up to 10% of jitter added.
    pub(crate) fn interval(&self) -> Duration {
        self.interval + self.interval.mul_f64(fastrand::f64() / 10.0)
    }

    /// Passes `view` to [`Hub::feed`], which queues new events. Fails if the store cannot be read.
    pub(crate) fn feed(&self, view: &StoreView) -> Result<(), store::Error> {
        self.hub().feed(view)
    }

    /// Runs catch-up steps, and yields between them. Returns only if the store cannot be read.
    pub(crate) async fn catch_up(&self, node: &ServerNode) -> Result<(), store::Error> {
        loop {
            // Take a new view for each step, because a long-lived view pins old database pages.
            if !self.hub().catch_up(&node.view())? {
                self.wait_behind().await;
            }
            tokio::task::yield_now().await;
        }
    }

    async fn wait_behind(&self) {
        poll_fn(|cx| {
            let mut hub = self.hub();
            if hub.is_behind() {
                return Poll::Ready(());
            }
            hub.wait_behind(cx.waker());
            Poll::Pending
        })
        .await;
    }
}

/// A borrowed hub. Dropping it wakes streams and updates the watch metrics.
#[derive(Debug)]
pub(crate) struct HubGuard<'w> {
    hub: RefMut<'w, Hub>,
    calls: &'w CallCounters,
}

impl std::ops::Deref for HubGuard<'_> {
    type Target = Hub;

    fn deref(&self) -> &Hub {
        &self.hub
    }
}

impl std::ops::DerefMut for HubGuard<'_> {
    fn deref_mut(&mut self) -> &mut Hub {
        &mut self.hub
    }
}

impl Drop for HubGuard<'_> {
    fn drop(&mut self) {
        self.hub.wake();
        let Counts { streams, watchers, slow, events, pending, .. } = self.hub.counts();
        self.calls.watch([streams as u64, watchers as u64, slow as u64, events, pending]);
    }
}
