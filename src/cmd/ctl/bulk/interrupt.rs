//! Stops the writes of a command between two transactions when a signal arrives.

use std::cell::{Cell, RefCell};
use std::pin::pin;
use std::time::Duration;

use nix::sys::signal::Signal;

use crate::cmd::ctl::args::Stop;
use crate::cmd::ctl::session::CtlSession;
use crate::cmd::{Error, Exit};

/// How long a stopped command waits for a reply. The reply makes the count and the undo exact.
const GRACE: Duration = Duration::from_secs(2);

pub(crate) struct BulkInterrupt<'a> {
    session: &'a CtlSession,
    stop: RefCell<Stop>,
    /// The first signal.
    pub(super) signal: Cell<Option<Signal>>,
    /// The writes must check this before each transaction.
    pub(crate) must_stop: Cell<bool>,
}

impl<'a> BulkInterrupt<'a> {
    /// Installs the handlers. SIGINT and SIGTERM then no longer end the process.
    pub(crate) fn listen(session: &'a CtlSession) -> Result<Self, Error> {
        let stop = RefCell::new(session.block_on(async { Stop::listen() })?);
        Ok(Self { session, stop, signal: Cell::new(None), must_stop: Cell::new(false) })
    }

    /// Runs `writes`. After a signal, it lets them end their transaction, and fails.
    pub(crate) fn run<T>(&self, writes: impl Future<Output = T>) -> Result<T, Error> {
        let mut writes = pin!(writes);
        if let Some(done) = self.until_signal(&mut writes) {
            return Ok(done);
        }
        self.briefly(writes);
        Err(Error::with(Exit::Status(130), "interrupted"))
    }

    /// Runs `work` for at most [`GRACE`], or until the next signal.
    pub(super) fn briefly<T>(&self, work: impl Future<Output = T>) -> Option<T> {
        self.until_signal(async { tokio::time::timeout(GRACE, work).await })?.ok()
    }

    fn until_signal<T>(&self, work: impl Future<Output = T>) -> Option<T> {
        let mut stop = self.stop.borrow_mut();
        self.session.block_on(async {
            tokio::select! {
                biased;
                kind = stop.next() => {
                    let signal = Signal::try_from(kind.as_raw_value()).ok();
                    self.signal.set(self.signal.get().or(signal));
                    self.must_stop.set(true);
                    None
                }
                done = work => Some(done),
            }
        })
    }
}
