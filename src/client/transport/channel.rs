//! Manages the connection to one endpoint. A channel dials on first use and after a failure.
//!
//! ```text
//!                              dial succeeds
//!  New ──▶ Connecting ─────────────────────────▶ Ready
//!            ▲    │                                │
//!     redial │    │ dial fails                     │ connection is lost
//!            │    ▼                                │
//!            Failed ◀──────────────────────────────┘
//! ```
//!
//! A lost connection can be redialed at once. After `n` failed dials in a row, the backoff is
//! 100 ms * 1.6^n, capped at 10 s, with 20% jitter.

use std::pin::pin;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use tokio::sync::Notify;
use tokio::time::{Instant, timeout};

use super::checked::{Checked, check};
use super::conn::{self, Conn, ConnectionHealth, ConnectionTimes};
use super::dial::{Peer, answers_to_tls, dial};
use super::endpoint::Endpoint;
use super::proxy::Proxy;
use super::tls::TlsCache;
use crate::base::container::{WorkloadRoute, WorkloadRoutes};
use crate::base::excerpt::Url;
use crate::base::tls::CertificateChain;
use crate::client::config::Identity;
use crate::client::error::{Cause, Failure};
use crate::client::state::tasks::Tasks;

/// The base of the redial backoff. grpc-go waits 1 s to 120 s, which is too long for a client that
/// has only a few endpoints.
const FIRST_PAUSE: Duration = Duration::from_millis(100);
const LONGEST_PAUSE: Duration = Duration::from_secs(10);

/// The timeout for probing whether a server that closed the connection expects TLS.
const TLS_PROBE_TIMEOUT: Duration = Duration::from_secs(1);

/// The timeout of the dial that confirms the rejection of a client certificate.
const SECOND_DIAL_TIMEOUT: Duration = Duration::from_secs(3);

/// How long calls wait for an endpoint's first dial. A slower dial continues in the background.
const SLOW_CONNECT: Duration = Duration::from_secs(2);

const LEARNER_CHECK_INTERVAL: Duration = Duration::from_secs(3);

#[derive(Debug)]
pub(crate) struct Channel {
    pub(crate) endpoint: Endpoint,
    state: Mutex<State>,
    /// The total number of failed dials.
    failed_dials: AtomicU64,
    /// When the learner status was last reported or checked. `None` if not known to be a learner.
    learner: Mutex<Option<Instant>>,
    /// New calls prefer other endpoints until this time.
    demoted_until: Mutex<Instant>,
    shared: Arc<Dialing>,
}

/// The state that all channels of a client share.
#[derive(Debug)]
pub(crate) struct Dialing {
    pub(crate) trust: TlsCache,
    pub(crate) proxy: Proxy,
    pub(crate) routes: WorkloadRoutes,
    /// Some members tell who they are only after a login.
    pub(crate) credentials: Identity,
    pub(crate) times: ConnectionTimes,
    /// Notified whenever a channel changes its state.
    pub(crate) changed: Notify,
    pub(crate) tasks: Tasks,
    /// When a working connection was last lost.
    pub(crate) last_loss: Mutex<Option<Instant>>,
}

impl Dialing {
    /// Returns the route of an endpoint that stands for a container or a Pod.
    pub(crate) fn route(&self, endpoint: &Endpoint) -> Option<&Arc<WorkloadRoute>> {
        self.routes.find(&endpoint.name, endpoint.port()?)
    }

    pub(crate) fn has_lost_a_connection_since(&self, time: Instant) -> bool {
        self.last_loss.lock().expect("no panic while it is held").is_some_and(|at| at > time)
    }
}

#[derive(Debug)]
enum State {
    /// Not dialed yet.
    New,
    /// `first` is true for the endpoint's first dial, which a call may wait for.
    Connecting {
        first: bool,
        last: Option<Cause>,
        since: Instant,
        /// The socket is open, and the TLS handshake is in progress.
        is_accepted: bool,
    },
    Ready(Checked),
    Failed {
        cause: Cause,
        failures: u32,
        again: Instant,
        /// When the dial failed. `None` if a working connection was lost.
        at: Option<Instant>,
    },
}

impl State {
    /// Returns the state after losing a working connection, which allows an immediate redial.
    fn lost(cause: Cause) -> Self {
        Self::Failed { cause, failures: 0, again: Instant::now(), at: None }
    }
}

/// A channel's state, as the balancer sees it.
#[derive(Debug, Clone)]
pub(crate) enum ChannelView {
    New,
    Connecting {
        first: bool,
    },
    Ready(Arc<Conn>),
    /// The connection worked but has stopped responding. It may recover.
    Suspect(Arc<Conn>),
    /// The next dial is allowed at `again`.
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
            demoted_until: Mutex::new(Instant::now()),
            shared,
        })
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no panic while it is held")
    }

    pub(crate) fn view(&self) -> ChannelView {
        match &*self.state() {
            State::New => ChannelView::New,
            State::Connecting { first, since, .. } => {
                ChannelView::Connecting { first: *first && since.elapsed() < SLOW_CONNECT }
            }
            State::Ready(conn) if conn.is_usable() => ChannelView::Ready(Arc::clone(conn)),
            State::Ready(conn)
                if conn.health() == ConnectionHealth::Suspect && conn.is_established() =>
            {
                ChannelView::Suspect(Arc::clone(conn))
            }
            // The connection never responded or has just died. `run` will record the failure.
            State::Ready(_) => ChannelView::Connecting { first: false },
            State::Failed { again, at, .. } => ChannelView::Failed { again: *again, at: *at },
        }
    }

    /// Returns the last failure, unless the channel is usable.
    pub(crate) fn failure(&self) -> Option<Failure> {
        let cause = match &*self.state() {
            State::Failed { cause, .. } => cause.clone(),
            State::Connecting { last: Some(cause), .. } => cause.clone(),
            State::Connecting { since, is_accepted: true, .. } => Cause::Silent(since.elapsed()),
            State::Connecting { since, .. } => Cause::ConnectTimedOut(since.elapsed()),
            State::Ready(conn) if !conn.is_usable() || !conn.is_established() => conn.cause(),
            State::New | State::Ready(_) => return None,
        };
        Some(Failure { endpoint: self.endpoint.text.clone(), cause })
    }

    /// Returns the connection's addresses once the server has responded.
    pub(crate) fn peer(&self) -> Option<Peer> {
        match &*self.state() {
            State::Ready(conn) if conn.is_established() => conn.peer,
            _ => None,
        }
    }

    /// Returns the certificate that the server presented on the current connection.
    pub(crate) fn server_certificate(&self) -> Option<CertificateChain> {
        match &*self.state() {
            State::Ready(conn) => CertificateChain::new(conn.certificates.clone()),
            _ => None,
        }
    }

    pub(crate) fn failed_dials(&self) -> u64 {
        self.failed_dials.load(Ordering::Acquire)
    }

    /// Makes new calls prefer other endpoints for `time` from now.
    pub(crate) fn demote(&self, time: Duration) {
        *self.demoted_until.lock().expect("no panic while it is held") = Instant::now() + time;
    }

    pub(crate) fn is_demoted(&self) -> bool {
        *self.demoted_until.lock().expect("no panic while it is held") > Instant::now()
    }

    pub(crate) fn is_learner(&self) -> bool {
        self.learner.lock().expect("no panic while it is held").is_some()
    }

    pub(crate) fn set_learner(&self, learner: bool) {
        let mut since = self.learner.lock().expect("no panic while it is held");
        *since = learner.then(Instant::now);
    }

    /// Returns true at most once per `LEARNER_CHECK_INTERVAL`, while the member is a learner.
    pub(crate) fn learner_check_due(&self) -> bool {
        let mut since = self.learner.lock().expect("no panic while it is held");
        let old = since.is_some_and(|since| since.elapsed() >= LEARNER_CHECK_INTERVAL);
        if old {
            *since = Some(Instant::now());
        }
        old
    }

    /// Starts connecting, unless the channel is already connecting or connected.
    pub(crate) fn start(self: &Arc<Self>) {
        let failures = {
            let mut state = self.state();
            let failures;
            let since = Instant::now();
            (*state, failures) = match &*state {
                State::New => {
                    (State::Connecting { first: true, last: None, since, is_accepted: false }, 0)
                }
                State::Failed { cause, failures, .. } => {
                    let last = Some(cause.clone());
                    (State::Connecting { first: false, last, since, is_accepted: false }, *failures)
                }
                State::Connecting { .. } | State::Ready(_) => return,
            };
            failures
        };
        let channel = self.clone();
        self.shared.tasks.spawn(async move { channel.run(failures).await });
    }

    /// Connects and drives the connection until it ends. `failures` counts failed dials in a row.
    async fn run(self: Arc<Self>, failures: u32) {
        let shared = self.shared.clone();
        let opened = async {
            let (stream, guess) = dial(&self.endpoint, &shared, || self.note_accepted()).await?;
            let wants_client_certificate = stream.wants_client_certificate();
            let opened = conn::open(stream, shared.times, shared.trust.has_certificate()).await?;
            Ok((opened, guess, wants_client_certificate))
        };
        let cause = match opened.await {
            Ok(((conn, driver), guess, wants_client_certificate)) => {
                let conn = Arc::new(conn);
                let same = Arc::downgrade(&conn);
                let mut health_changes = conn.health_changes();
                let mut check = pin!(check(&self, conn, guess, &shared));
                let mut run = pin!(driver.run());
                let mut is_checked = false;
                let (mut cause, spoke) = loop {
                    tokio::select! {
                        biased;
                        checked = &mut check, if !is_checked => match checked {
                            Ok(conn) => {
                                is_checked = true;
                                self.change(State::Ready(conn));
                            }
                            Err(cause) => return self.failed(cause, failures.saturating_add(1)),
                        },
                        ended = &mut run => break ended,
                        // Wake the waiting calls, because a suspect connection may have recovered.
                        _ = health_changes.changed() => shared.changed.notify_waiters(),
                    }
                };
                let silent = matches!(cause, Cause::Silent(_));
                // A close before the server's first byte counts as a failed dial.
                let closed_early = !spoke && !silent;
                if closed_early && matches!(cause, Cause::Lost(_)) {
                    cause = self.diagnose_early_close(cause, wants_client_certificate).await;
                }
                // Leave the state alone if `retire` has already replaced this connection.
                let is_current = matches!(
                    &*self.state(),
                    State::Ready(now) if same.as_ptr() == Arc::as_ptr(now)
                );
                if is_checked && !is_current {
                    return;
                }
                // Report a connection that worked as lost, unless it went silent. Count any other
                // as a failed dial.
                let is_failed_dial = !is_checked || silent || closed_early || never_worked(&cause);
                if !is_failed_dial {
                    return self.change(State::lost(cause));
                }
                cause
            }
            Err(cause) => cause,
        };
        self.failed(cause, failures.saturating_add(1));
    }

    fn note_accepted(&self) {
        if let State::Connecting { is_accepted, .. } = &mut *self.state() {
            *is_accepted = true;
        }
    }

    /// Finds out why a server closed the connection before sending anything.
    async fn diagnose_early_close(&self, cause: Cause, wants_client_certificate: bool) -> Cause {
        if self.endpoint.tls {
            if !wants_client_certificate {
                return cause;
            }
            // A reset can discard the alert of a server that rejects the certificate. A server
            // that stops closes the connection in the same way, but does not do so twice.
            let limit = self.shared.times.connect.min(SECOND_DIAL_TIMEOUT);
            return timeout(limit, self.confirm_rejection()).await.ok().flatten().unwrap_or(cause);
        }
        let limit = self.shared.times.connect.min(TLS_PROBE_TIMEOUT);
        if answers_to_tls(&self.endpoint, &self.shared, limit).await {
            Cause::SpeaksTls
        } else {
            cause
        }
    }

    /// Dials again. Returns the cause if the server rejects the client certificate.
    async fn confirm_rejection(&self) -> Option<Cause> {
        let has_certificate = self.shared.trust.has_certificate();
        let stream = match dial(&self.endpoint, &self.shared, || {}).await {
            Ok((stream, _)) => stream,
            Err(cause) => return cause.is_bad_client_certificate().then_some(cause),
        };
        let end = match conn::open(stream, self.shared.times, has_certificate).await {
            Ok((conn, driver)) => tokio::select! {
                Ok(()) = conn.established() => return None,
                (cause, spoke) = driver.run() => {
                    // A server that has sent anything did not reject the certificate.
                    if spoke {
                        return None;
                    }
                    cause
                }
            },
            Err(cause) => cause,
        };
        match end {
            Cause::Lost(_) if has_certificate => {
                let reason = "the server closed the connection after receiving it";
                Some(Cause::ClientCertificate(reason.to_owned()))
            }
            Cause::Lost(_) => Some(Cause::NoClientCertificate),
            _ => end.is_bad_client_certificate().then_some(end),
        }
    }

    /// Records a failed dial and schedules the next one.
    fn failed(&self, cause: Cause, failures: u32) {
        if !cause.is_tls_failure()
            && let Some(route) = self.shared.route(&self.endpoint)
        {
            route.discard_forward();
        }
        self.failed_dials.fetch_add(1, Ordering::Release);
        let again = Instant::now() + pause(failures);
        self.change(State::Failed { cause, failures, again, at: Some(Instant::now()) });
    }

    /// Stops using a connection for new calls. Calls in flight continue. A stream reset affects
    /// only its own call, so it does not retire the connection.
    pub(crate) fn retire(&self, conn: &Arc<Conn>, cause: Cause) {
        if matches!(cause, Cause::Reset(_)) {
            return;
        }
        let current = matches!(&*self.state(), State::Ready(now) if Arc::ptr_eq(now, conn));
        // If the server never responded, leave it to `run` to record a failed dial.
        if current && conn.is_established() {
            self.change(State::lost(cause));
        }
    }

    /// Releases the connection, which closes when its last call in flight ends.
    pub(crate) fn release(&self) {
        let ready = matches!(&*self.state(), State::Ready(_));
        if ready {
            self.change(State::New);
        }
    }

    fn change(&self, to: State) {
        let failure =
            if let State::Failed { cause, .. } = &to { Some(cause.clone()) } else { None };
        let is_ready = matches!(to, State::Ready(_));
        let before = std::mem::replace(&mut *self.state(), to);
        let endpoint = Url::new(&self.endpoint.text).to_string();
        match (&before, failure) {
            (State::Ready(conn), Some(cause)) if conn.is_established() => {
                *self.shared.last_loss.lock().expect("no panic while it is held") =
                    Some(Instant::now());
                tracing::warn!(endpoint, %cause, "connection lost");
            }
            (_, Some(cause)) => tracing::debug!(endpoint, %cause, "cannot connect"),
            (State::Connecting { first: false, .. }, None) if is_ready => {
                tracing::info!(endpoint, "reconnected")
            }
            _ => {}
        }
        self.shared.changed.notify_waiters();
    }
}

/// Returns whether the cause is a protocol or TLS error, which an immediate redial cannot fix.
fn never_worked(cause: &Cause) -> bool {
    matches!(
        cause,
        Cause::SpeaksTls
            | Cause::SpeaksPlaintext
            | Cause::NotHttp2(_)
            | Cause::ClientCertificate(_)
            | Cause::NoClientCertificate
            | Cause::HandshakeClosed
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
    fn backoff_grows_up_to_the_cap() {
        let between = |failures, low: u64, high: u64| {
            let pause = pause(failures);
            pause >= Duration::from_millis(low) && pause <= Duration::from_millis(high)
        };
        assert!(between(1, 128, 192));
        assert!(between(2, 204, 308));
        assert!(between(u32::MAX, 8_000, 12_000));
    }
}
