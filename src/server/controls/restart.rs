//! Orders the reply to a restart request after the close of every other connection.
//!
//! The reply must leave the old server, because its connection does not survive. Once the old
//! server has no other connection and accepts none, no later request can see it.

use std::cell::RefCell;
use std::fmt;
use std::future::pending;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use tokio::sync::{Notify, watch};

/// How long the other connections have to close in an orderly way. A client that acknowledges the
/// GOAWAY in that time does not send its next call on the closed connection.
const CLOSE_TIMEOUT: Duration = Duration::from_millis(100);

/// What the server serves after a restart.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Restart {
    /// The server refuses connections for the time `away`.
    SameData { away: Duration },
    /// The seed or the backup, or else an empty store.
    InitialData,
}

/// The restart requests of one server.
pub(super) struct Restarts {
    /// The restart in progress. Its receivers are the open connections and the runtimes.
    current: watch::Sender<Option<Restart>>,
    begin: Box<dyn Fn(Restart) + Send + Sync>,
    has_disrupted: Arc<AtomicBool>,
}

impl fmt::Debug for Restarts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Restarts").field(&*self.current.borrow()).finish()
    }
}

impl Restarts {
    /// `begin` must shut the server down without blocking, and start it again.
    pub(super) fn new(begin: impl Fn(Restart) + Send + Sync + 'static) -> Self {
        Self {
            current: watch::Sender::new(None),
            begin: Box::new(begin),
            has_disrupted: Arc::default(),
        }
    }

    pub(super) fn has_disrupted(&self) -> bool {
        self.has_disrupted.load(Ordering::Relaxed)
    }

    pub(super) fn finish(&self) {
        self.current.send_replace(None);
    }

    pub(super) fn track(&self) -> OpenConnection {
        OpenConnection {
            current: RefCell::new(Some(self.current.subscribe())),
            spared: Notify::new(),
            has_disrupted: Arc::clone(&self.has_disrupted),
        }
    }

    /// Begins a restart, or joins an equal one. Returns `false` if a different one is in progress.
    pub(super) fn request(&self, restart: Restart) -> bool {
        let mut accepted = true;
        self.current.send_if_modified(|current| {
            if let Some(current) = current {
                accepted = *current == restart;
                return false;
            }
            *current = Some(restart);
            if matches!(restart, Restart::SameData { away } if !away.is_zero()) {
                self.has_disrupted.store(true, Ordering::Relaxed);
            }
            (self.begin)(restart);
            true
        });
        accepted
    }

    /// Waits until only the connections of the callers are left.
    pub(super) async fn others_closed(&self, caller: &OpenConnection) {
        caller.spared.notify_one();
        self.current.closed().await;
    }
}

/// Delays the reply to a restart request until it is dropped.
#[derive(Debug)]
pub(crate) struct OpenConnection {
    current: RefCell<Option<watch::Receiver<Option<Restart>>>>,
    spared: Notify,
    has_disrupted: Arc<AtomicBool>,
}

impl OpenConnection {
    /// Waits until a restart needs this connection closed. Never returns for the caller's own.
    pub(crate) async fn must_close(&self) {
        if let Some(mut current) = self.current.take() {
            let timeout = async {
                let _ = current.wait_for(Option::is_some).await;
                self.has_disrupted.store(true, Ordering::Relaxed);
                tokio::time::sleep(CLOSE_TIMEOUT).await;
            };
            tokio::select! {
                biased;
                () = self.spared.notified() => {}
                () = timeout => {
                    // The connection counts as open until its socket is dropped too.
                    self.current.replace(Some(current));
                    return;
                }
            }
        }
        pending().await
    }
}
