//! `lock`: holds a named lock while a command runs, or until a signal arrives.

mod guard;
pub(crate) mod list;
mod process_tree;
mod shutdown;
mod signals;

use std::ffi::{OsStr, OsString};
use std::io::Write;
use std::os::unix::ffi::OsStrExt;
use std::time::Duration;

use tokio::time::{Instant, timeout_at};

use crate::base::go::flags::GoDuration;
use crate::client::{Mutex, RecipeError, Session as Lease};
use crate::cmd::ctl::args::{Stop, TTL, grant_and_listen, recipe_failure, report_failed_revoke};
use crate::cmd::ctl::effect::Effect;
use crate::cmd::ctl::exec;
use crate::cmd::ctl::log::Field;
use crate::cmd::ctl::session::{CtlContext, CtlSession, RpcName};
use crate::cmd::output::warn;
use crate::cmd::parser::{NATIVE_ONLY, runs_program};
use crate::cmd::{Error, Exit, Mode, formats};
use crate::pb::etcdserverpb::RangeRequest;

const DEADLINE_SLACK: Duration = Duration::from_millis(10);

/// The extra time after `--wait` for leaving the queue and looking up the holder.
const CLEANUP_GRACE: Duration = Duration::from_secs(1);

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "lock [options] <name> [--] [command...]",
    long_about = concat!(
        "Hold a lock until interrupted, or while a command runs\n\n",
        "The command receives ETCD_LOCK_KEY and ETCD_LOCK_REV in its environment.",
    ),
    after_help = "`lock ls [prefix]` lists holders and waiters. `lock -- ls` takes a lock named ls.",
    after_long_help = concat!(
        "  ekctl lock deploy --wait 30s -- ./deploy.sh\n",
        "  ekctl lock scheduler --ttl 5m -- ./scheduler\n",
        "  ekctl lock ls",
    ),
    arg = formats::locks(),
    arg = runs_program()
)]
pub(crate) struct LockArgs {
    /// Seconds until the lock is released if this process dies
    ///
    /// The default is 60 with a command, and otherwise 10. A duration such as 5m works too.
    #[arg(long, value_name = "int", default_value = "10", hide_default_value = true)]
    pub ttl: i64,
    /// Exit 7 if the lock is still taken after this long; 0s tries once
    #[arg(long, value_name = "duration", help_heading = NATIVE_ONLY)]
    pub wait: Option<GoDuration>,
    /// Whether to stop the command and exit 7 if the lock is lost, or to warn
    ///
    /// With stop, the command and its children get SIGTERM when no renewal has been confirmed for two
    /// thirds of the TTL, and SIGKILL before the TTL ends. They get SIGTERM at once if the lock's key
    /// is deleted. If ekctl gets a signal, or one second after the command fails, they get SIGTERM,
    /// and SIGKILL one TTL later. The lock is then released after all of them have exited. A command
    /// that ends by itself keeps its daemons, which are the processes with a session of their own.
    /// A second signal kills the processes at once, and ends ekctl.
    /// With warn, the command keeps running. ekctl then warns about a lost lease, but does not notice
    /// a deleted key.
    #[arg(long, value_name = "action", default_value = "stop", value_parser = ["stop", "warn"], help_heading = NATIVE_ONLY)]
    on_loss: String,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

impl LockArgs {
    fn stops_on_loss(&self, mode: Mode) -> bool {
        mode == Mode::Native && self.on_loss == "stop"
    }
}

pub(crate) fn run(args: &LockArgs, context: &mut CtlContext) -> Result<(), Error> {
    let Some((name, command)) = args.args.split_first() else {
        return Err(Error::usage(
            "lock takes a lock name argument and an optional command to execute",
        ));
    };
    // `lock -- ls` still takes a lock named `ls`.
    let after_dash = context.words.windows(2).any(|pair| pair[0] == "--" && pair[1] == "ls");
    if context.mode == Mode::Native && name == "ls" && !after_dash {
        context.effect = Effect::Reads;
        return list::run(command, context);
    }
    if args.wait.is_some_and(|wait| wait.0 < 0) {
        return Err(Error::usage("--wait cannot be negative"));
    }
    let setup = context.configure()?;
    let session = setup.connect(&setup.globals.endpoints)?;
    session.block_on(hold(args, command, &session, context))
}

async fn hold(
    args: &LockArgs,
    command: &[OsString],
    session: &CtlSession,
    context: &mut CtlContext,
) -> Result<(), Error> {
    // With `--wait 0s`, the requests still get the command timeout.
    let time = |wait: GoDuration| if wait.0 == 0 { session.timeout() } else { wait.wait() };
    let by = args.wait.map(|wait| Instant::now() + time(wait));
    // Use a longer default TTL for a command. With etcdctl's default of 10 s, a restart of etcd
    // would stop the command.
    let has_own_ttl = context.given.iter().any(|given| given.name == "ttl");
    let needs_long_ttl = session.mode == Mode::Native && !command.is_empty() && !has_own_ttl;
    // Like clientv3, use its default if the TTL is not positive.
    let ttl = if needs_long_ttl || args.ttl <= 0 { TTL } else { args.ttl };
    if args.ttl <= 0 {
        session.warn(
            "concurrency/session.go:133",
            "WithTTL(): TTL should be > 0, preserving current TTL",
            &[("current-session-ttl", Field::Number(TTL.unsigned_abs()))],
        );
    }
    let granted = grant_and_listen(ttl, by, session).await;
    let (lease, mut stop) = granted.map_err(|failure| match by {
        // No holder was seen, so this is not a conflict. The server enforces the same deadline and
        // may reach it slightly earlier.
        Some(by) if by <= Instant::now() + DEADLINE_SLACK => failure.map_text(|text| {
            format!("not locked within {}: {text}", args.wait.unwrap_or_default())
        }),
        _ => failure,
    })?;
    let result = with_lease(args, by, command, &lease, &mut stop, session, context).await;

    if session.behavior.revokes_leases && !result.as_ref().is_err_and(Error::is_reported) {
        if !command.is_empty() {
            // Discard earlier signals, which were meant for the command.
            stop = Stop::listen()?;
        }
        let close = stop.clean_up(lease.close());
        // After a loss, or after `--wait` has elapsed, limit the cleanup too. The lease expires anyway.
        let is_lost = args.stops_on_loss(session.mode)
            && result.as_ref().is_err_and(|error| error.exit(session.mode) == Exit::Conflict);
        let deadline = if is_lost { Some(Instant::now()) } else { by };
        let closed = match deadline {
            Some(by) if result.is_err() && by <= Instant::now() => {
                timeout_at(by + CLEANUP_GRACE, close).await.unwrap_or(Ok(Ok(())))
            }
            _ => close.await,
        };
        match closed {
            Ok(Err(error)) if result.is_ok() => report_failed_revoke(&error),
            // If a command ran, its exit status takes precedence.
            Err(failure) if command.is_empty() => return Err(failure),
            _ => {}
        }
    }
    result
}

async fn with_lease(
    args: &LockArgs,
    by: Option<Instant>,
    command: &[OsString],
    lease: &Lease,
    stop: &mut Stop,
    session: &CtlSession,
    context: &mut CtlContext,
) -> Result<(), Error> {
    let name = args.args[0].as_bytes();
    let mut mutex = Mutex::new(lease, name);
    let header = tokio::select! {
        biased;
        locked = async {
            match args.wait {
                Some(GoDuration(0)) => mutex.try_lock().await,
                _ => mutex.lock().await,
            }
        } => match locked {
            Err(RecipeError::Locked) => return Err(timeout_failure(args, Instant::now(), session).await),
            locked => locked.map_err(|error| recipe_failure(&error, session))?,
        },
        () = stop.wanted() => {
            // If this fails, the key is deleted when the lease ends.
            let _ = stop.clean_up(mutex.unlock()).await?;
            return Err(Error::new("context canceled"));
        }
        gone = lease.gone(), if session.behavior.checks_leader => {
            return Err(Error::new(format_args!("lost the place in the queue: {gone}")));
        }
        by = limit(by) => {
            if let Ok(left) = timeout_at(by + CLEANUP_GRACE, stop.clean_up(mutex.unlock())).await {
                let _ = left?;
            }
            return Err(timeout_failure(args, by, session).await);
        }
    };
    let key = mutex.key().clone();
    if !command.is_empty() {
        let variables = [
            ("ETCD_LOCK_KEY", OsStr::from_bytes(&key).to_owned()),
            ("ETCD_LOCK_REV", header.revision.to_string().into()),
        ];
        context.out.flush()?;
        let ended = if args.stops_on_loss(session.mode) {
            guard::run(command, &variables, lease, &mutex, stop).await?
        } else {
            run_watching(command, &variables, lease, session).await
        };
        // Discard earlier signals, which were meant for the command. Yielding lets the runtime
        // deliver a pending one to the old listener.
        tokio::task::yield_now().await;
        let mut stop = Stop::listen()?;
        let unlocked = stop.clean_up(unlock(&mut mutex, session)).await?;
        return match ended {
            Err(ended) => {
                let exit = ended.code().map_or(Exit::Error, Exit::Status);
                Err(Error::with(exit, ended.to_string()))
            }
            // Ignore a failed unlock. The caller revokes the lease, which removes the key too, and
            // reports a failure.
            Ok(()) if session.behavior.revokes_leases => Ok(()),
            Ok(()) => unlocked,
        };
    }
    let request = RangeRequest::new(key);
    let own = session.run_logged_async(RpcName::RANGE, session.client.range(request)).await?;
    if own.kvs.is_empty() {
        return Err(Error::new("lock lost on init"));
    }
    context.show(&session.output, &own)?;
    context.out.flush()?;
    tokio::select! {
        biased;
        () = stop.wanted() => stop.clean_up(unlock(&mut mutex, session)).await?,
        lost = mutex.lost(), if args.stops_on_loss(session.mode) => {
            Err(Error::with(Exit::Conflict, lost.to_string()))
        }
        gone = lease.gone() => {
            let error = Error::new(format_args!("lost the lock: {gone}"));
            Err(error.with_compat_text("session expired".to_owned()))
        }
    }
}

/// Runs the command. Native mode warns immediately if the lock is lost meanwhile.
async fn run_watching(
    command: &[OsString],
    variables: &[(&'static str, OsString)],
    lease: &Lease,
    session: &CtlSession,
) -> Result<(), exec::Ended> {
    let mut running = std::pin::pin!(exec::run_in_background(command, variables, true));
    tokio::select! {
        biased;
        ended = &mut running => return ended,
        gone = lease.gone(), if session.behavior.warns => {
            warn(format_args!("lost the lock, but the command is still running: {gone}"));
        }
    }
    running.await
}

async fn limit(by: Option<Instant>) -> Instant {
    match by {
        Some(by) => tokio::time::sleep_until(by).await,
        None => std::future::pending().await,
    }
    Instant::now()
}

async fn unlock(mutex: &mut Mutex, session: &CtlSession) -> Result<(), Error> {
    mutex.unlock().await.map(|_| ()).map_err(|error| recipe_failure(&error, session))
}

/// Builds the error for an expired `--wait`. It is a conflict only if the holder can be identified.
async fn timeout_failure(args: &LockArgs, over: Instant, session: &CtlSession) -> Error {
    let text = format!("not locked within {}", args.wait.unwrap_or_default());
    match list::holder(
        args.args[0].as_bytes(),
        &session.client_with_deadline((over + CLEANUP_GRACE).into()),
    )
    .await
    {
        Ok(Some(lease)) => Error::with(Exit::Conflict, format!("{text}: held by lease {lease:x}")),
        Ok(None) => Error::with(Exit::Conflict, text),
        Err(error) => {
            let error = session.explained(error).await;
            Error::from(&error).map_text(|cause| format!("{text}: {cause}"))
        }
    }
}
