//! The connection state of one endpoint. It connects on first use, and again after a failure.
//!
//! ```text
//!  New ──▶ Connecting ──▶ Ready ──lost──▶ Failed ──▶ Connecting ...
//!               └──refused, timed out──────▲   (pauses grow 100 ms x 1.6^n up to 10 s)
//! ```
//! The state follows from the connection alone; there is no list of banned endpoints.

use std::pin::pin;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use tokio::sync::Notify;
use tokio::time::Instant;

use super::conn::{self, Conn, Health, Times};
use super::dial::{Peer, answers_to_tls, dial};
use super::endpoint::Endpoint;
use super::proxy::Proxy;
use super::tls::{HUNG_UP, HUNG_UP_ON_IT, Trust};
use crate::client::error::{Cause, Failure};
use crate::client::tasks::Tasks;

/// grpc waits 1 s and up to 120 s: too long for a store of three members.
const FIRST_PAUSE: Duration = Duration::from_millis(100);
const LONGEST_PAUSE: Duration = Duration::from_secs(10);

/// How long it may take to find out whether a peer that hung up speaks TLS.
const TLS_PROBE_TIMEOUT: Duration = Duration::from_secs(1);

/// After this long, a first connection continues in the background and calls stop waiting for its turn.
const SLOW_CONNECT: Duration = Duration::from_secs(2);

/// A learner is asked this often whether it has been promoted.
const LEARNER_CHECK_INTERVAL: Duration = Duration::from_secs(3);

#[derive(Debug)]
pub(crate) struct Channel {
    pub(crate) endpoint: Endpoint,
    state: Mutex<State>,
    /// Dials that have ended in failure, over all time.
    failed_dials: AtomicU64,
    /// When it said that it is a learner; none after an answer that a learner would not give.
    learner: Mutex<Option<Instant>>,
    shared: Arc<Dialing>,
}

/// What all channels of a client share.
#[derive(Debug)]
pub(crate) struct Dialing {
    pub(crate) trust: Trust,
    pub(crate) proxy: Proxy,
    pub(crate) times: Times,
    /// Rung whenever a channel changes its state.
    pub(crate) changed: Notify,
    pub(crate) tasks: Tasks,
}

#[derive(Debug)]
enum State {
    /// Never dialled.
    New,
    /// `first`: it has not failed before, so a call may wait for it.
    Connecting {
        first: bool,
        last: Option<Cause>,
        since: Instant,
    },
    Ready(Arc<Conn>),
    Failed {
        cause: Cause,
        failures: u32,
        again: Instant,
        /// When the dial failed; none if a connection was lost that had worked.
        at: Option<Instant>,
    },
}

impl State {
    /// It worked and may be dialled again at once.
    fn lost(cause: Cause) -> Self {
        Self::Failed { cause, failures: 0, again: Instant::now(), at: None }
    }
}

/// What a call that picks sees.
#[derive(Debug, Clone)]
pub(crate) enum View {
    New,
    Connecting {
        first: bool,
    },
    Ready(Arc<Conn>),
    /// It worked, and is silent now. It may come back by itself.
    Suspect(Arc<Conn>),
    /// May be dialled again from `again` on.
    Failed {
        again: Instant,
        at: Option<Instant>,
    },
}

impl Channel {
    pub(crate) fn new(endpoint: Endpoint, shared: Arc<Dialing>) -> Arc<Self> {
        Arc::new(Self {
            endpoint,
            state: Mutex::new(State::New),
            failed_dials: AtomicU64::new(0),
            learner: Mutex::new(None),
            shared,
        })
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no panic while it is held")
    }

    pub(crate) fn view(&self) -> View {
        match &*self.state() {
            State::New => View::New,
            State::Connecting { first, since, .. } => {
                View::Connecting { first: *first && since.elapsed() < SLOW_CONNECT }
            }
            State::Ready(conn) if conn.is_usable() => View::Ready(conn.clone()),
            State::Ready(conn) if conn.health() == Health::Suspect && conn.is_established() => {
                View::Suspect(conn.clone())
            }
            // Silent since it was opened, or just dead: its end is noted in a moment.
            State::Ready(_) => View::Connecting { first: false },
            State::Failed { again, at, .. } => View::Failed { again: *again, at: *at },
        }
    }

    /// The last cause, if it is not usable now.
    pub(crate) fn failure(&self) -> Option<Failure> {
        let cause = match &*self.state() {
            State::Failed { cause, .. } => cause.clone(),
            State::Connecting { last: Some(cause), .. } => cause.clone(),
            State::Connecting { since, .. } => Cause::ConnectTimedOut(since.elapsed()),
            State::Ready(conn) if !conn.is_usable() || !conn.is_established() => conn.cause(),
            State::New | State::Ready(_) => return None,
        };
        Some(Failure { endpoint: self.endpoint.text.clone(), cause })
    }

    /// The two ends of its connection, if it has one over which the peer has spoken.
    pub(crate) fn peer(&self) -> Option<Peer> {
        match &*self.state() {
            State::Ready(conn) if conn.is_established() => conn.peer,
            _ => None,
        }
    }

    /// Returns the certificate that the server presented on the current connection, in DER.
    pub(crate) fn server_certificate(&self) -> Option<Vec<u8>> {
        match &*self.state() {
            State::Ready(conn) => conn.certificate.clone(),
            _ => None,
        }
    }

    pub(crate) fn failed_dials(&self) -> u64 {
        self.failed_dials.load(Ordering::Acquire)
    }

    pub(crate) fn is_learner(&self) -> bool {
        self.learner.lock().expect("no panic while it is held").is_some()
    }

    pub(crate) fn set_learner(&self, learner: bool) {
        let mut since = self.learner.lock().expect("no panic while it is held");
        *since = learner.then(Instant::now);
    }

    /// Whether it is time to ask again if it still is one. True once, then not for a while.
    pub(crate) fn learner_check_due(&self) -> bool {
        let mut since = self.learner.lock().expect("no panic while it is held");
        let old = since.is_some_and(|since| since.elapsed() >= LEARNER_CHECK_INTERVAL);
        if old {
            *since = Some(Instant::now());
        }
        old
    }

    /// Begins to connect, unless it is connecting or connected.
    pub(crate) fn start(self: &Arc<Self>) {
        let failures = {
            let mut state = self.state();
            let failures;
            let since = Instant::now();
            (*state, failures) = match &*state {
                State::New => (State::Connecting { first: true, last: None, since }, 0),
                State::Failed { cause, failures, .. } => {
                    let last = Some(cause.clone());
                    (State::Connecting { first: false, last, since }, *failures)
                }
                State::Connecting { .. } | State::Ready(_) => return,
            };
            failures
        };
        let channel = self.clone();
        self.shared.tasks.spawn(async move { channel.run(failures).await });
    }

    /// Connects, and then drives the connection until it ends. So many dials in a row have failed.
    async fn run(self: Arc<Self>, failures: u32) {
        let shared = self.shared.clone();
        let opened = async {
            let stream = dial(&self.endpoint, &shared).await?;
            let wants_client_certificate = stream.wants_client_certificate();
            Ok((conn::open(stream, shared.times).await?, wants_client_certificate))
        };
        let cause = match opened.await {
            Ok(((conn, driver), wants_client_certificate)) => {
                let conn = Arc::new(conn);
                let (same, mut health_changes) = (Arc::downgrade(&conn), conn.health_changes());
                self.change(State::Ready(conn));
                let mut run = pin!(driver.run());
                let (mut cause, spoke) = loop {
                    tokio::select! {
                        ended = &mut run => break ended,
                        // Silent, it is not picked; once it speaks, who waits has to be told.
                        _ = health_changes.changed() => shared.changed.notify_waiters(),
                    }
                };
                let silent = matches!(cause, Cause::Silent(_));
                // A server that is being stopped may do that as well; then the next dial says more.
                let mute = !spoke && !silent;
                if mute && matches!(cause, Cause::Lost(_)) {
                    cause = self.diagnose_early_close(cause, wants_client_certificate).await;
                }
                // One that a call has given up (`retire`) has been replaced since.
                let current = matches!(&*self.state(), State::Ready(now) if same.as_ptr() == Arc::as_ptr(now));
                if !current {
                    return;
                }
                if !silent && !mute && !never_worked(&cause) {
                    return self.change(State::lost(cause));
                }
                cause
            }
            Err(cause) => cause,
        };
        self.failed(cause, failures.saturating_add(1));
    }

    /// Why a peer may have ended a connection before it said anything on it.
    async fn diagnose_early_close(&self, cause: Cause, wants_client_certificate: bool) -> Cause {
        if self.endpoint.tls {
            // What it says of our certificate goes under when we have sent something meanwhile.
            let given = self.shared.trust.has_certificate();
            let text = if given { HUNG_UP_ON_IT } else { HUNG_UP };
            return if wants_client_certificate {
                Cause::ClientCertificate(text.to_owned())
            } else {
                cause
            };
        }
        let limit = self.shared.times.connect.min(TLS_PROBE_TIMEOUT);
        if answers_to_tls(&self.endpoint, &self.shared.proxy, limit).await {
            Cause::SpeaksTls
        } else {
            cause
        }
    }

    /// Notes the last of so many failed dials, and when the next may follow.
    fn failed(&self, cause: Cause, failures: u32) {
        self.failed_dials.fetch_add(1, Ordering::Release);
        let again = Instant::now() + pause(failures);
        self.change(State::Failed { cause, failures, again, at: Some(Instant::now()) });
    }

    /// Gives a connection up that takes no more calls; those under way on it go on. One on which
    /// the server has ended a stream, and nothing else, stays.
    pub(crate) fn retire(&self, conn: &Arc<Conn>, cause: Cause) {
        if matches!(cause, Cause::Reset(_)) {
            return;
        }
        let current = matches!(&*self.state(), State::Ready(now) if Arc::ptr_eq(now, conn));
        // One that ended before the peer said anything is a failed dial: its driver says why.
        if current && conn.is_established() {
            self.change(State::lost(cause));
        }
    }

    /// Lets its connection go, which ends with the last call on it.
    pub(crate) fn release(&self) {
        let ready = matches!(&*self.state(), State::Ready(_));
        if ready {
            self.change(State::New);
        }
    }

    fn change(&self, to: State) {
        *self.state() = to;
        self.shared.changed.notify_waiters();
    }
}

/// Found out by talking: the endpoint will not do better at the next try.
fn never_worked(cause: &Cause) -> bool {
    matches!(
        cause,
        Cause::SpeaksTls
            | Cause::SpeaksPlaintext
            | Cause::NotHttp2(_)
            | Cause::ClientCertificate(_)
            | Cause::Tls(_)
    )
}

fn pause(failures: u32) -> Duration {
    let grown = FIRST_PAUSE.as_secs_f64() * 1.6f64.powi(failures.min(30).cast_signed());
    let capped = grown.min(LONGEST_PAUSE.as_secs_f64());
    Duration::from_secs_f64(capped * (0.8 + 0.4 * fastrand::f64()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pauses_grow_and_end_at_the_cap() {
        let between = |failures, low: u64, high: u64| {
            let pause = pause(failures);
            pause >= Duration::from_millis(low) && pause <= Duration::from_millis(high)
        };
        assert!(between(1, 128, 192));
        assert!(between(2, 204, 308));
        assert!(between(u32::MAX, 8_000, 12_000));
    }
}
