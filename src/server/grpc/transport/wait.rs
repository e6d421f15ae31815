//! Cheap delays for the writes of a connection.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::task::{Context, Poll, Waker};
use std::time::Duration;

/// The longest time that the acknowledgement of a bandwidth probe is delayed.
const PROBE_DELAY: Duration = Duration::from_millis(100);

/// The delayed PING acknowledgements of one runtime's connections, which share one timer.
///
/// grpc-go measures bandwidth with a PING after each reply, unless its last one is unacknowledged.
/// A prompt acknowledgement would double the packets and the wakeups of a lightly loaded server.
#[derive(Debug, Clone, Default)]
pub struct PingAcks(Rc<RefCell<Vec<Rc<Wait>>>>);

impl PingAcks {
    pub(super) fn wait(&self) -> Rc<Wait> {
        let wait = Rc::<Wait>::default();
        let mut all = self.0.borrow_mut();
        all.push(Rc::clone(&wait));
        if all.len() == 1 {
            let all = Rc::clone(&self.0);
            tokio::task::spawn_local(async move {
                tokio::time::sleep(PROBE_DELAY).await;
                all.take().iter().for_each(|wait| wait.end());
            });
        }
        wait
    }
}

/// A delay after which held bytes must be written.
#[derive(Debug, Default)]
pub(super) struct Wait {
    over: Cell<bool>,
    waker: RefCell<Option<Waker>>,
}

impl Wait {
    /// Returns a delay that ends once the thread's other tasks have run.
    pub(super) fn turn() -> Rc<Self> {
        let turn = Rc::<Self>::default();
        let own = Rc::clone(&turn);
        tokio::task::spawn_local(async move { own.end() });
        turn
    }

    pub(super) fn poll(&self, cx: &Context<'_>) -> Poll<()> {
        if self.over.get() {
            return Poll::Ready(());
        }
        self.waker.replace(Some(cx.waker().clone()));
        Poll::Pending
    }

    /// Prevents a spurious wakeup when the delay ends.
    pub(super) fn cancel(&self) {
        self.waker.take();
    }

    fn end(&self) {
        self.over.set(true);
        if let Some(waker) = self.waker.take() {
            waker.wake();
        }
    }
}
