//! What the receiver and the uploader of one session tell each other.

use std::cell::{Cell, RefCell};

use tokio::sync::Notify;

use super::settings::RecorderSettings;
use super::spool::{Entry, Spool};
use crate::backup::Error;
use crate::backup::format::State;

/// The state of the receiver.
pub(super) enum Watch {
    Following,
    Reconnecting,
    /// The receiver keeps trying, but the members that respond cannot continue the spool.
    Refused(Error),
    /// The spool gets no further entry.
    Ended(Result<(), Error>),
}

/// What the uploader asks of the receiver.
#[derive(Default)]
pub(super) struct Requests {
    /// Pass on a part as soon as this revision has arrived.
    pub(super) flush_at: Option<i64>,
    /// Receive the cluster's current revision, and then end.
    pub(super) finish: bool,
    /// Use another member, because a request to this one failed.
    pub(super) member_failure: Option<Error>,
    /// The next parts go to a new chain, which has this state.
    pub(super) new_chain: Option<State>,
}

pub(super) struct Link<M> {
    pub(super) spool: RefCell<Spool<M>>,
    pub(super) watch: RefCell<Watch>,
    pub(super) requests: RefCell<Requests>,
    /// The last revision received. It may not be in the spool yet.
    pub(super) received: Cell<i64>,
    /// The last revision that the backup is known to have.
    pub(super) stored: Cell<i64>,
    pub(super) wake_receiver: Notify,
    pub(super) wake_uploader: Notify,
}

impl<M: Clone> Link<M> {
    /// Returns the link of a session that receives the revisions after `revision`.
    pub(super) fn new(settings: &RecorderSettings, revision: i64) -> Self {
        Self {
            spool: Spool::new(settings).into(),
            watch: Watch::Following.into(),
            requests: RefCell::default(),
            received: revision.into(),
            stored: revision.into(),
            wake_receiver: Notify::new(),
            wake_uploader: Notify::new(),
        }
    }

    pub(super) fn set_watch(&self, watch: Watch) {
        self.watch.replace(watch);
        self.wake_uploader.notify_one();
    }

    pub(super) fn request(&self, change: impl FnOnce(&mut Requests)) {
        change(&mut self.requests.borrow_mut());
        self.wake_receiver.notify_one();
    }

    /// Returns whether the receiver still follows the member that sent the oldest part.
    pub(super) fn is_connected(&self) -> bool {
        matches!(*self.watch.borrow(), Watch::Following) && !self.spool.borrow().has_reconnection()
    }

    pub(super) fn has_unstored(&self) -> bool {
        self.received.get() > self.stored.get()
    }

    /// Returns an entry of the spool. It stays there until [`Link::release`].
    pub(super) fn entry(&self, index: usize) -> Result<Option<Entry<M>>, Error> {
        self.spool.borrow().get(index)
    }

    /// Removes the oldest entry, after the storage has everything up to `revision`.
    pub(super) fn release(&self, revision: i64) {
        self.spool.borrow_mut().pop();
        self.stored.set(revision);
        self.wake_receiver.notify_one();
    }
}
