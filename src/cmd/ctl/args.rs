//! Helpers that commands share: argument checks, ordered lease IDs and shutdown signals.

use std::ffi::{OsStr, OsString};
use std::time::Duration;

use tokio::signal::unix::{Signal, SignalKind, signal};
use tokio::time::Instant;

use super::session::{Behavior, CtlSession, RpcName};
use crate::base::calendar::unix_time;
use crate::base::diagnostic::Diagnostic;
use crate::base::go::flags::quoted;
use crate::client::{self, RecipeError, Session as Lease};
use crate::cmd::output::{warn, write_note};
use crate::cmd::{Error, Exit};
use crate::pb::errors;
use crate::pb::etcdserverpb::LeaseGrantRequest;

/// Converts an argument for a protobuf string field, which must be UTF-8.
pub(crate) fn text(arg: &OsStr) -> Result<String, Error> {
    // The message of Go's protobuf encoder.
    const INVALID: &str = "rpc error: code = Internal desc = grpc: error while marshaling: \
                           string field contains invalid UTF-8";
    OsString::from(arg).into_string().map_err(|_| Error::new(INVALID))
}

/// In native mode, warns about arguments that etcdctl would ignore silently.
pub(crate) fn warn_ignored(arguments: &[OsString], behavior: Behavior) {
    if behavior.warns && !arguments.is_empty() {
        warn(ignored_message(arguments));
    }
}

/// In native mode, fails for arguments that etcdctl would ignore silently.
pub(crate) fn reject_ignored(arguments: &[OsString], behavior: Behavior) -> Result<(), Error> {
    if !behavior.warns || arguments.is_empty() {
        return Ok(());
    }
    Err(Error::usage(describe_extra("unexpected extra arguments", arguments)))
}

pub(crate) fn ignored_message(arguments: &[OsString]) -> Diagnostic {
    describe_extra("ignoring extra arguments", arguments)
}

fn describe_extra(summary: &str, arguments: &[OsString]) -> Diagnostic {
    let list: Vec<_> = arguments.iter().map(|arg| quoted(arg.as_encoded_bytes())).collect();
    let is_flag = |arg: &OsString| matches!(arg.as_encoded_bytes(), [b'-', b'-' | b'a'..=b'z', ..]);
    let hint = if arguments.iter().any(is_flag) {
        "a flag after -- has no effect; write all flags first, and quote a value with spaces"
    } else {
        "quote an argument that contains spaces"
    };
    Diagnostic::new(format!("{summary}: {}", list.join(" "))).hint(hint)
}

/// clientv3's default session TTL, in seconds.
pub(crate) const TTL: i64 = 60;

/// How long a signal waits for the reply to a grant, so that the lease can be revoked.
const GRANT_GRACE: Duration = Duration::from_secs(2);

/// Grants the lease of a lock or an election, and installs the signal handlers.
pub(crate) async fn grant_and_listen(
    ttl: i64,
    by: Option<Instant>,
    session: &CtlSession,
) -> Result<(Lease, Stop), Error> {
    let mut grant = std::pin::pin!(grant_ordered_lease(ttl, by, session));
    if !session.behavior.revokes_leases {
        return Ok((grant.await?, Stop::listen()?));
    }
    let mut stop = Stop::listen()?;
    tokio::select! {
        biased;
        () = stop.wanted() => {}
        lease = &mut grant => return Ok((lease?, stop)),
    }
    if let Ok(Ok(lease)) = stop.clean_up(tokio::time::timeout(GRANT_GRACE, grant)).await? {
        // If this fails, the lease expires.
        let _ = stop.clean_up(lease.close()).await?;
    }
    Err(Error::new("context canceled"))
}

/// Grants a lease whose ID increases with time, as server-chosen IDs do. Lock keys contain the
/// lease ID, so they sort in order of arrival.
async fn grant_ordered_lease(
    ttl: i64,
    by: Option<Instant>,
    session: &CtlSession,
) -> Result<Lease, Error> {
    // Native mode applies the command timeout and requires a leader. No lock is held yet, so
    // failing early loses nothing.
    let Behavior { checks_leader, limits_every_call, .. } = session.behavior;
    let client =
        if checks_leader { session.client.require_leader(true) } else { session.client.clone() };
    let granting =
        if limits_every_call { client.within(session.timeout()) } else { client.clone() };
    let granting = by.map_or(granting.clone(), |by| granting.with_deadline(by));
    loop {
        let sent = Instant::now();
        let request =
            LeaseGrantRequest { ttl, id: ordered_lease_id(unix_time(), fastrand::u64(..)) };
        match granting.lease_grant(request).await {
            Ok(lease) => return Ok(Lease::adopt(&client, lease.id, lease.ttl, sent)),
            // Another client or a retry of this request took the ID. Try a new one.
            Err(error) if error.is(errors::LEASE_EXISTS) => {}
            Err(error) => {
                return Err(session.failed(RpcName::LEASE_GRANT, &session.explained(error).await));
            }
        }
    }
}

/// Converts an error from a lock or an election.
pub(crate) fn recipe_failure(error: &RecipeError, session: &CtlSession) -> Error {
    match error {
        RecipeError::Call(error) => session.failed(RpcName::TXN, error),
        other => Error::new(other.to_string()),
    }
}

/// Reports a failed revocation, unless the lease no longer exists.
pub(crate) fn report_failed_revoke(error: &client::Error) {
    if !error.is(errors::LEASE_NOT_FOUND) {
        write_note(format_args!(
            "could not revoke the lease, so it will expire on its own: {error}"
        ));
    }
}

/// Builds an ID from 41 bits of milliseconds and 22 random bits. It is never 0, which would ask the
/// server to choose.
fn ordered_lease_id(since: Duration, random: u64) -> i64 {
    const RANDOM: u32 = 22;
    #[expect(clippy::cast_possible_truncation, reason = "cut to 41 bits")]
    let millis = since.as_millis() as u64 & ((1 << 41) - 1);
    let id = millis << RANDOM | random & ((1 << RANDOM) - 1);
    id.max(1).cast_signed()
}

/// Installs a handler, so that the signal no longer ends the process.
pub(crate) fn listen(kind: SignalKind) -> Result<Signal, Error> {
    signal(kind).map_err(|error| Error::new(format!("cannot listen for signals: {error}")))
}

/// Catches SIGINT and SIGTERM, so that a command can clean up before it exits.
pub(crate) struct Stop {
    interrupt: Signal,
    terminate: Signal,
}

impl Stop {
    /// Installs the handlers. The signals then no longer end the process.
    pub(crate) fn listen() -> Result<Self, Error> {
        let interrupt = listen(SignalKind::interrupt())?;
        let terminate = listen(SignalKind::terminate())?;
        Ok(Self { interrupt, terminate })
    }

    /// Waits for either signal.
    pub(crate) async fn wanted(&mut self) {
        self.next().await;
    }

    /// Waits for either signal, and returns it.
    pub(crate) async fn next(&mut self) -> SignalKind {
        tokio::select! {
            _ = self.interrupt.recv() => SignalKind::interrupt(),
            _ = self.terminate.recv() => SignalKind::terminate(),
        }
    }

    /// Runs the cleanup `work`. Another signal aborts it.
    pub(crate) async fn clean_up<T>(&mut self, work: impl Future<Output = T>) -> Result<T, Error> {
        tokio::select! {
            biased;
            done = work => Ok(done),
            () = self.wanted() => Err(Error::reported(Exit::Status(130))),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_grow_with_time_and_are_never_zero() {
        let at = |millis| Duration::from_millis(millis);
        assert_eq!(ordered_lease_id(Duration::ZERO, 0), 1);
        assert!(ordered_lease_id(at(5), u64::MAX) < ordered_lease_id(at(6), 0));
        assert!(ordered_lease_id(Duration::from_secs(1 << 40), u64::MAX) > 0);
    }

    #[test]
    fn text_is_utf8() {
        use std::os::unix::ffi::OsStrExt;
        assert_eq!(text(OsStr::new("é")).unwrap(), "é");
        assert!(text(OsStr::from_bytes(b"\xff")).is_err());
    }
}
