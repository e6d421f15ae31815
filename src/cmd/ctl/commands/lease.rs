//! `lease`: grants, revokes, inspects and renews leases.

mod details;
mod revoke;

use std::ffi::OsString;
use std::io::Write;
use std::os::unix::ffi::OsStrExt;

use crate::base::diagnostic::Diagnostic;
use crate::base::go;
use crate::client::{Client, KeepAliveError};
use crate::cmd::ctl::progress_output::ProgressOutput;
use crate::cmd::ctl::session::{CtlContext, CtlSession, RpcName};
use crate::cmd::output::fields::lease_hex;
use crate::cmd::output::lease::TimeToLive;
use crate::cmd::output::{OutputFormat, write_stderr_line};
use crate::cmd::parser::{NATIVE_ONLY, compat_usage};
use crate::cmd::period::{TTL_HINT, parse_seconds};
use crate::cmd::{Error, Exit, Mode, formats};
use crate::pb::errors;
use crate::pb::etcdserverpb::{
    LeaseGrantRequest, LeaseTimeToLiveRequest, LeaseTimeToLiveResponse, RangeRequest,
};

#[derive(Debug, clap::Args)]
#[command(arg = formats::response())]
pub(crate) struct Lease {
    #[command(subcommand)]
    pub command: LeaseCommand,
}

#[derive(Debug, clap::Subcommand)]
pub(crate) enum LeaseCommand {
    /// Create a lease that expires after ttl seconds
    #[command(override_usage = "grant <ttl>")]
    #[command(after_long_help = "  ekctl lease grant 60\n  ekctl lease grant 12h")]
    Grant(GrantArgs),
    /// End a lease and delete its keys
    #[command(
        override_usage = "revoke <leaseID>...",
        after_help = "With several IDs, the command continues after a lease that is gone or that \
            you may not revoke, and then exits with 1.",
        arg = compat_usage("revoke <leaseID>"),
        arg = formats::revocation()
    )]
    #[command(
        after_long_help = "  ekctl lease revoke 694d5765fc71500b\n  ekctl lease revoke 694d5765fc71500b 694d5765fc71500d"
    )]
    Revoke(LeaseArgs),
    /// Show how long a lease has left
    ///
    /// ekctl also accepts a key in place of the ID, and shows the lease of that key.
    #[command(override_usage = "timetolive <leaseID> [options]")]
    #[command(
        after_long_help = "  ekctl lease timetolive 694d5765fc71500b --keys\n  ekctl lease timetolive /app/session"
    )]
    Timetolive(TimetoliveArgs),
    /// Print the ID of every lease
    #[command(override_usage = "list")]
    #[command(arg = formats::with_variant(formats::list(), "--details", &formats::summary()))]
    #[command(after_long_help = "  ekctl lease list\n  ekctl lease list --details")]
    List(ListArgs),
    /// Renew a lease until interrupted
    #[command(override_usage = "keep-alive [options] <leaseID>")]
    #[command(after_long_help = "  ekctl lease keep-alive 694d5765fc71500b")]
    KeepAlive(KeepAliveArgs),
}

#[derive(Debug, clap::Args)]
pub(crate) struct LeaseArgs {
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct GrantArgs {
    /// Use this lease ID instead of a random one
    #[arg(long, value_name = "hex", help_heading = NATIVE_ONLY)]
    id: Option<OsString>,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct ListArgs {
    /// Also show each lease's TTL, remaining time and number of keys
    #[arg(long, help_heading = NATIVE_ONLY)]
    details: bool,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

#[derive(Debug, clap::Args)]
#[command(arg = formats::response())]
pub(crate) struct TimetoliveArgs {
    /// Also list the keys that use the lease
    #[arg(long)]
    pub keys: bool,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct KeepAliveArgs {
    /// Renew the lease once and exit
    #[arg(long)]
    pub once: bool,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

pub(crate) fn run(args: &Lease, context: &mut CtlContext) -> Result<(), Error> {
    match &args.command {
        LeaseCommand::Grant(args) => grant(args, context),
        LeaseCommand::Revoke(args) => revoke::run(&args.args, context),
        LeaseCommand::Timetolive(args) => time_to_live(args, context),
        LeaseCommand::List(args) if args.details => details::list(context),
        LeaseCommand::List(_) => list(context),
        LeaseCommand::KeepAlive(args) => keep_alive(args, context),
    }
}

/// Returns the only argument, or fails with the message `arity`.
fn id_of(args: &[OsString], arity: &str) -> Result<OsString, Error> {
    match args {
        [id] => Ok(id.clone()),
        _ => Err(Error::usage(arity)),
    }
}

/// Returns a hint for a rejected lease ID that is decimal, as `-w json` prints it.
fn decimal_hint(id: &[u8]) -> Option<String> {
    let id = go::flags::int(id, 10).ok()?;
    Some(format!("this ID looks decimal; in hex, it is {}", lease_hex(id)))
}

/// Parses the hexadecimal lease ID of a put. etcdctl words this error differently.
pub(crate) fn lease_id(text: &[u8]) -> Result<i64, Error> {
    go::flags::int(text, 16).map_err(|error| {
        Error::usage(format!("bad lease ID ({error}), expecting ID in Hex"))
            .hints(decimal_hint(text))
    })
}

fn parse_id(id: &OsString) -> Result<i64, Error> {
    go::flags::int(id.as_bytes(), 16).map_err(|error| {
        Error::usage(format!("bad lease ID arg ({error}), expecting ID in Hex"))
            .hints(decimal_hint(id.as_bytes()))
    })
}

/// Parses a number of seconds. Native mode also accepts a duration, such as `90s` or `7d`.
pub(super) fn parse_ttl(text: &[u8], mode: Mode) -> Result<i64, Error> {
    go::flags::int(text, 10).or_else(|error| {
        if mode == Mode::Compat {
            return Err(Error::usage(format!("bad TTL ({error})")));
        }
        parse_seconds(text).ok_or_else(|| {
            Error::usage(format!("bad TTL {}", go::flags::quoted(text))).hint(TTL_HINT)
        })
    })
}

/// Rejects 0, which asks the server to choose, and negative IDs, which look like flags.
fn parse_chosen_id(text: &OsString) -> Result<i64, Error> {
    go::flags::int(text.as_bytes(), 16).ok().filter(|id| *id > 0).ok_or_else(|| {
        let found = go::flags::quoted(text.as_bytes());
        Error::usage(format!("--id must be a hex number from 1 to {:x}, found {found}", i64::MAX))
    })
}

fn grant(args: &GrantArgs, context: &mut CtlContext) -> Result<(), Error> {
    let [ttl] = &args.args[..] else {
        return Err(Error::usage("lease grant command needs TTL argument"));
    };
    let ttl = parse_ttl(ttl.as_bytes(), context.mode)?;
    let id = args.id.as_ref().map_or(Ok(0), parse_chosen_id)?;
    let session = context.connect()?;
    let client = session.client_with_deadline(context.deadline());
    let reply =
        session.run_logged(RpcName::LEASE_GRANT, client.lease_grant(LeaseGrantRequest { ttl, id }));
    let response = reply.map_err(|failure| failure.under("failed to grant lease"))?;
    context.show(&session.output, &response)
}

/// Runs `ttl`. Its argument is always a key, even if it looks like a lease ID, as `db` does.
pub(crate) fn time_to_live_of_key(
    args: &TimetoliveArgs,
    context: &mut CtlContext,
) -> Result<(), Error> {
    let key = id_of(&args.args, "ttl takes one key")?;
    let session = context.connect()?;
    let Some(id) = find_lease_of_key(key.as_bytes(), &session)? else {
        return Err(Error::new(format!("key {} not found", go::flags::quoted(key.as_bytes())))
            .hint("for a lease ID, use `ekctl lease timetolive`"));
    };
    let response = read_lease(id, args.keys, &session)?;
    context.show(&session.output, &TimeToLive { response, keys: args.keys })
}

fn read_lease(id: i64, keys: bool, session: &CtlSession) -> Result<LeaseTimeToLiveResponse, Error> {
    let request = LeaseTimeToLiveRequest { id, keys };
    let client = session.client_with_timeout();
    let reply = session.run_current(RpcName::LEASE_TIME_TO_LIVE, &client, async |member| {
        member.lease_time_to_live(request).await
    });
    reply.map_err(|failure| failure.with_exit(Exit::BadConnection))
}

fn time_to_live(args: &TimetoliveArgs, context: &mut CtlContext) -> Result<(), Error> {
    let word = id_of(&args.args, "lease timetolive command needs lease ID as argument")?;
    let session = context.connect()?;
    // etcdctl parses the ID after it connects, which decides the error that is reported.
    let id = match parse_id(&word) {
        Err(_) if session.mode == Mode::Native && !word.is_empty() => {
            lease_of_key(word.as_bytes(), &session)?
        }
        parsed => parsed?,
    };
    let response = read_lease(id, args.keys, &session)?;
    if session.behavior.warns && response.granted_ttl == 0 && parse_id(&word).is_ok() {
        warn_if_leased_key(word.as_bytes(), &session);
    }
    context.show(&session.output, &TimeToLive { response, keys: args.keys })
}

/// A key such as `1001` is also a valid ID, of a lease that would seem to have expired.
fn warn_if_leased_key(word: &[u8], session: &CtlSession) {
    let Ok(lease) = lease_of_key(word, session) else { return };
    let text = format!("{} was read as a lease ID, but is also a key", go::flags::quoted(word));
    let hint = format!("for that key, pass its lease {}", lease_hex(lease));
    write_stderr_line(Diagnostic::warning(text).hint(hint));
}

fn lease_of_key(key: &[u8], session: &CtlSession) -> Result<i64, Error> {
    find_lease_of_key(key, session)?.ok_or_else(|| {
        let name = go::flags::quoted(key);
        Error::usage(format!("bad lease ID arg {name}, expecting ID in Hex or an existing key"))
            .hints(decimal_hint(key))
    })
}

/// Returns `None` if the key does not exist, and fails if it has no lease.
fn find_lease_of_key(key: &[u8], session: &CtlSession) -> Result<Option<i64>, Error> {
    // Read the value too, because a read of only the key would omit the lease in etcd 3.7.
    let request = RangeRequest::new(key);
    let name = go::flags::quoted(key);
    let reply = session.run(session.client_with_timeout().range(request));
    let reply = reply.map_err(|failure| {
        failure.under(&format!("failed to read key {name}")).with_exit(Exit::BadConnection)
    })?;
    match reply.kvs.first().map(|pair| pair.lease) {
        Some(0) => Err(Error::new(format!("key {name} has no lease, so it does not expire"))),
        lease => Ok(lease),
    }
}

fn list(context: &mut CtlContext) -> Result<(), Error> {
    let session = context.connect()?;
    let client = session.client_with_timeout();
    let response = session
        .run_current(RpcName::LEASE_LEASES, &client, Client::lease_leases)
        .map_err(|failure| failure.with_exit(Exit::BadConnection))?;
    context.show(&session.output, &response)
}

fn keep_alive(args: &KeepAliveArgs, context: &mut CtlContext) -> Result<(), Error> {
    // Here, etcdctl checks the arguments before it connects.
    let id = parse_id(&id_of(&args.args, "lease keep-alive command needs lease ID as argument")?)?;
    let session = context.connect()?;
    let refused = |gone: KeepAliveError| renewal_error(&gone).with_exit(Exit::BadConnection);
    // Log in first. The renewal task logs in without a deadline, and cannot say why a login stalls.
    if !session.behavior.logs_in_early {
        let login = session.run(session.client_with_timeout().log_in());
        login.map_err(|failure| failure.with_exit(Exit::BadConnection))?;
    }
    if args.once {
        let client = session.client_with_timeout();
        let answer = session.block_on(client.keep_alive_once(id)).map_err(refused)?;
        return context.show(&session.output, &answer);
    }
    session.block_on(async {
        let mut kept = session.client_with_timeout().keep_alive(id);
        let mut output = ProgressOutput::default();
        loop {
            match kept.next().await {
                Ok(answer) => output.try_write(|| {
                    context.show(&session.output, &answer)?;
                    Ok(context.out.flush()?)
                })?,
                Err(gone)
                    if session.mode == Mode::Native
                        && !matches!(gone, KeepAliveError::Expired(_)) =>
                {
                    return Err(refused(gone));
                }
                Err(_) => break,
            }
        }
        if session.output.format == OutputFormat::Simple {
            writeln!(context.out, "lease {} expired or revoked.", lease_hex(id))?;
        }
        Ok(())
    })
}

/// Describes why a renewal failed. Compatibility mode uses etcd's message for an expired lease.
fn renewal_error(error: &KeepAliveError) -> Error {
    match error {
        KeepAliveError::Expired(_) => {
            Error::new(error).with_compat_text(errors::LEASE_NOT_FOUND.to_owned())
        }
        KeepAliveError::Failed(error) => error.into(),
        _ => Error::new(error),
    }
}
