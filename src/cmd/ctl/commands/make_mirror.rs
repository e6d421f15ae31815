//! `make-mirror`: copies a prefix to another cluster and keeps it in sync.
//!
//! Through a gRPC proxy, or before etcd 3.4.25 and 3.5.8, the printed revision of an idle prefix
//! advances only every 10 minutes, so a compaction can overtake it.

use std::ffi::OsString;
use std::io::Write;
use std::os::unix::ffi::OsStrExt;
use std::path::PathBuf;
use std::sync::atomic::{AtomicI64, Ordering};
use std::time::Duration;

use crate::base::go::flags::quoted;
use crate::base::os::signals::TerminationHook;
use crate::client::choice::revision_read;
use crate::client::members::same_address;
use crate::client::{self, Client, Identity, Tls, WatchError};
use crate::cmd::ctl::progress_output::ProgressOutput;
use crate::cmd::ctl::session::{CtlContext, CtlSession, RpcName, Setup, monitor_leader, runtime};
use crate::cmd::output::{warn, write_note};
use crate::cmd::workload::CONTAINER_HINT;
use crate::cmd::{Error, Exit, Mode, formats};
use crate::ops::mirror::{Mirror, MirrorError, MirrorOptions, is_same_cluster};
use crate::pb::errors;
use crate::pb::etcdserverpb::{MemberListRequest, RangeRequest};
use crate::pb::redact::debug_only;

#[derive(clap::Args)]
#[command(
    override_usage = "make-mirror [options] <destination>",
    after_help = "The destination is a comma-separated list of the endpoints of one cluster.",
    after_long_help = "  ekctl make-mirror standby-1:2379,standby-2:2379,standby-3:2379 --prefix /app/",
    arg = formats::text_only()
)]
pub(crate) struct MirrorArgs {
    /// Copy only the keys that start with this prefix
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true)]
    pub prefix: OsString,
    /// Skip the initial copy and replay changes from this revision
    #[arg(long, value_name = "int", default_value = "0", hide_default_value = true)]
    pub rev: i64,
    /// Limit each transaction on the destination to this many operations
    #[arg(long, value_name = "uint", default_value = "128")]
    pub max_txn_ops: u64,
    /// Replace --prefix with this prefix in the copied keys
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true)]
    pub dest_prefix: OsString,
    /// Remove --prefix from the copied keys
    #[arg(long)]
    pub no_dest_prefix: bool,
    /// Client certificate file for the destination
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true)]
    pub dest_cert: OsString,
    /// Private key file for --dest-cert
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true)]
    pub dest_key: OsString,
    /// CA file that verifies the destination's certificate
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true)]
    pub dest_cacert: OsString,
    /// Allow plaintext to the destination; set to false to require TLS
    #[arg(long, value_name = "bool", num_args = 0..=1, default_value = "true", default_missing_value = "true", action = clap::ArgAction::Set)]
    pub dest_insecure_transport: bool,
    /// Log in to the destination as NAME or NAME:PASSWORD
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true)]
    pub dest_user: String,
    /// Password for --dest-user; prompted for if missing
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true)]
    pub dest_password: String,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

// `--dest-user` can hold a password too.
debug_only!(MirrorArgs: prefix, dest_prefix, rev);

const REPORT_INTERVAL: Duration = Duration::from_secs(30);

const COPY_AGAIN: &str = "run the mirror without --rev to copy all keys again; first delete the earlier copies, or keys that the source no longer has will remain";

/// The `--rev` that resumes the mirror, or 0. It is static, because a termination hook reads it.
static RESUME_REVISION: AtomicI64 = AtomicI64::new(0);

pub(crate) fn run(args: &MirrorArgs, context: &mut CtlContext) -> Result<(), Error> {
    let [destination] = &args.args[..] else {
        let hint =
            (args.args.len() > 1).then_some("separate the destination's endpoints with commas");
        return Err(Error::usage("make-mirror takes one destination argument").hints(hint));
    };
    let identity = identity(args, context)?;
    let file = |path: &OsString| (!path.is_empty()).then(|| PathBuf::from(path));
    let tls = Tls {
        cert: file(&args.dest_cert),
        key: file(&args.dest_key),
        ca: file(&args.dest_cacert),
        required: !args.dest_insecure_transport,
        ..Tls::default()
    };
    let destination = destination.to_string_lossy();
    let endpoints = match context.mode {
        Mode::Native => destination.split(',').map(|each| each.trim().to_owned()).collect(),
        Mode::Compat => vec![destination.into_owned()],
    };
    let mut destination = context.destination(endpoints, tls, identity);
    // A shared runtime keeps both connections running while either is awaited.
    let runtime = runtime()?;
    // etcdctl connects to the destination before it reads the source's settings.
    let early = if context.mode == Mode::Native { Some(context.configure()?) } else { None };
    if let Some(source) = &early {
        destination.read_only = runtime.block_on(destination_guard(source, &destination))?;
    }
    let destination =
        destination.anonymous(&destination.globals.endpoints, &runtime, "etcd-client")?;
    destination.log_in()?;
    let source = match early {
        Some(source) => source,
        None => context.configure()?,
    };
    let source = source.anonymous(&source.globals.endpoints, &runtime, "etcd-client")?;
    source.log_in()?;
    if args.no_dest_prefix && !args.dest_prefix.is_empty() {
        return Err(Error::usage(
            "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one",
        ));
    }
    let native = source.mode == Mode::Native;
    let options = MirrorOptions {
        prefix: args.prefix.as_bytes(),
        destination_prefix: destination_prefix(args, source.mode),
        start_revision: args.rev,
        max_txn_ops: usize::try_from(args.max_txn_ops).unwrap_or(usize::MAX),
        batch_existing: native,
        retry: native,
    };
    if native {
        source.block_on(check_start_revision(args, &source))?;
        source.block_on(check_destination(&options, &source, &destination))?;
    }
    let note = |text: &str| write_note(text);
    let mirror = Mirror::new(&source.client, &destination.client, options, &note, &RESUME_REVISION);
    let _hook = if native { Some(TerminationHook::install(note_resume_revision)) } else { None };
    source.block_on(async {
        let mut work = std::pin::pin!(mirror.run());
        let mut report = tokio::time::interval_at(
            tokio::time::Instant::now() + REPORT_INTERVAL,
            REPORT_INTERVAL,
        );
        let mut monitor = std::pin::pin!(monitor_leader(&source, "the mirror"));
        let mut noted_revision = None;
        let mut output = ProgressOutput::default();
        loop {
            tokio::select! {
                biased;
                result = &mut work => return Err(match result {
                    Ok(()) => Error::new("the watch on the source ended"),
                    Err(error) => {
                        let hint = restart_hint(&error, mirror.copied());
                        explain(error, &source, &destination).hints(hint)
                    }
                }),
                never = &mut monitor => match never {},
                _ = report.tick() => {
                    output.try_write(|| {
                        writeln!(context.out, "{}", mirror.copied())?;
                        Ok(context.out.flush()?)
                    })?;
                    if native && resume_revision() != noted_revision {
                        noted_revision = resume_revision();
                        note_resume_revision();
                    }
                }
            }
        }
    })
}

/// Returns `None` until the initial copy is complete.
fn resume_revision() -> Option<i64> {
    Some(RESUME_REVISION.load(Ordering::Relaxed)).filter(|revision| *revision != 0)
}

fn note_resume_revision() {
    if let Some(revision) = resume_revision() {
        write_note(format_args!("--rev {revision} resumes the mirror from here"));
    }
}

/// etcd accepts a watch at a future revision, and sends none of the changes before it.
async fn check_start_revision(args: &MirrorArgs, source: &CtlSession) -> Result<(), Error> {
    if args.rev <= 1 {
        return Ok(());
    }
    let read =
        RangeRequest { key: RangeRequest::prefix(args.prefix.as_bytes()).key, ..revision_read() };
    // Ignore an error, because the mirror itself reports an unreachable source.
    let reply = source.client_with_timeout().range(read).await;
    match reply.ok().and_then(|reply| Some(reply.header?.revision)) {
        Some(current) if current < args.rev - 1 => Err(Error::usage(format!(
            "the source is only at revision {current}, so the mirror would skip every change before revision {}",
            args.rev
        ))
        .hint(format!("if the source was restored, {COPY_AGAIN}"))),
        _ => Ok(()),
    }
}

/// Refuses a mirror whose copies would be new changes in its own source.
async fn check_destination(
    options: &MirrorOptions<'_>,
    source: &CtlSession,
    destination: &CtlSession,
) -> Result<(), Error> {
    if !options.destination_prefix.starts_with(options.prefix) {
        return Ok(());
    }
    let (source, destination) = (source.client_with_timeout(), destination.client_with_timeout());
    let (own, other) = tokio::join!(cluster_id(&source), cluster_id(&destination));
    if own.is_none() || own != other {
        return Ok(());
    }
    match is_same_cluster(&source, &destination).await {
        Ok(true) => Err(Error::usage(
            "the destination is the source's own cluster, so the mirror would copy its copies forever",
        )
        .hint("name another cluster, or pass a --dest-prefix that is outside --prefix")),
        // A read-only destination ends the mirror at its first write.
        Ok(false) | Err(client::Error::ReadOnly { .. }) => Ok(()),
        Err(error) => {
            warn(format_args!("cannot check that the destination is another cluster: {error}"));
            Ok(())
        }
    }
}

/// Extends the guard of a read-only source to a destination that may be the same cluster.
async fn destination_guard(source: &Setup, destination: &Setup) -> Result<Option<String>, Error> {
    let Some(guard) = &source.read_only else { return Ok(None) };
    let addresses = &destination.globals.endpoints;
    let is_shared = |own: &String| addresses.iter().any(|address| same_address(own, address));
    if source.globals.endpoints.iter().any(is_shared) {
        return Ok(Some(guard.clone()));
    }
    let timeout = source.globals.command_timeout.wait();
    let connect =
        |setup: &Setup| Ok::<_, Error>(setup.client(&setup.globals.endpoints)?.within(timeout));
    let (source, destination) = (connect(source)?, connect(destination)?);
    let Some(id) = cluster_id(&destination).await else { return Ok(None) };
    if cluster_id(&source).await != Some(id) || are_twins(&source, &destination).await {
        return Ok(None);
    }
    Ok(Some(format!("it has the source's cluster ID {id:x}, and {guard}")))
}

async fn cluster_id(client: &Client) -> Option<u64> {
    let vetted = client.vet_endpoints().await;
    let mut own = vetted.iter().flatten().filter(|each| each.is_in_cluster());
    own.find_map(|each| each.view.cluster_id)
}

/// Returns whether two single servers are known to differ, although they have the same IDs.
///
/// etcd derives the IDs from the peer URL, so all servers with the default one share them.
async fn are_twins(one: &Client, other: &Client) -> bool {
    let only_member = async |client: &Client| {
        let list = client.member_list(MemberListRequest { linearizable: false }).await.ok()?;
        let [member] = list.members.try_into().ok()?;
        Some(member)
    };
    let (Some(one), Some(other)) = (only_member(one).await, only_member(other).await) else {
        return false;
    };
    // A gRPC proxy lists itself, with the ID 0.
    one.id != 0
        && one.id == other.id
        && (one.name, one.client_ur_ls) != (other.name, other.client_ur_ls)
}

/// Returns the destination's credentials, prompting for a missing password.
fn identity(args: &MirrorArgs, context: &mut CtlContext) -> Result<Identity, Error> {
    if args.dest_user.is_empty() {
        return Ok(Identity::None);
    }
    let (user, password) = if !args.dest_password.is_empty() {
        (args.dest_user.clone(), args.dest_password.clone())
    } else if let Some((user, password)) = args.dest_user.split_once(':') {
        (user.to_owned(), password.to_owned())
    } else {
        (args.dest_user.clone(), context.ask("Destination Password: ")?)
    };
    Ok(Identity::Password { user, password })
}

/// Returns the replacement for `--prefix` in the destination's keys.
fn destination_prefix(args: &MirrorArgs, mode: Mode) -> &[u8] {
    let keeps = !args.no_dest_prefix && args.dest_prefix.is_empty();
    // etcdctl strips the prefix if `--rev` skips the initial copy. ekctl keeps it.
    if keeps && (args.rev <= 1 || mode == Mode::Native) {
        return args.prefix.as_bytes();
    }
    args.dest_prefix.as_bytes()
}

fn explain(error: MirrorError, source: &CtlSession, destination: &CtlSession) -> Error {
    let native = source.mode == Mode::Native;
    match error {
        MirrorError::Read(error @ client::Error::Login(_)) => {
            source.failed(RpcName::AUTHENTICATE, &error).with_exit(Exit::BadConnection)
        }
        // Remove the usual hint. It leads to `--rev`, which would skip the rest of the initial
        // copy.
        MirrorError::Read(error) if error.is(errors::COMPACTED) => {
            source.failed(RpcName::RANGE, &error).without_hints()
        }
        MirrorError::Read(error) => source.failed(RpcName::RANGE, &error),
        MirrorError::Watch(error @ WatchError::Compacted { .. }) => {
            Error::new(error).with_compat_text(errors::COMPACTED.to_owned())
        }
        MirrorError::Watch(WatchError::Failed(error)) => source.failed(RpcName::WATCH, &error),
        MirrorError::Watch(error) => Error::new(error),
        MirrorError::Put { key, value_size, source: error }
            if native && error.is_request_too_large() =>
        {
            let advice = match error {
                client::Error::RequestTooLarge { .. } => {
                    "this is ekctl's own limit, so run the mirror with a higher --max-request-bytes"
                }
                _ => "raise the destination's --max-request-bytes",
            };
            let key = quoted(&key);
            Error::new(error).hint(format!("key {key} has a value of {value_size} bytes; {advice}"))
        }
        MirrorError::Put { source: error, .. } => {
            destination_failure(RpcName::PUT, &error, destination)
        }
        MirrorError::Txn(error) => destination_failure(RpcName::TXN, &error, destination),
    }
}

/// Converts an error of the destination. Its hints name the `--dest-` flags.
fn destination_failure(rpc: RpcName, error: &client::Error, destination: &CtlSession) -> Error {
    const FLAGS: [(&str, &str); 5] = [
        ("--cacert", "--dest-cacert"),
        ("--cert", "--dest-cert"),
        ("--key", "--dest-key"),
        ("--user", "--dest-user"),
        ("--endpoints", "the destination argument"),
    ];
    destination.failed(rpc, error).map_diagnostic(|mut diagnostic| {
        // Drop the hint about containers, because `--container` and `--pod` select only the source.
        diagnostic.hints.retain(|hint| hint != CONTAINER_HINT);
        for hint in &mut diagnostic.hints {
            *hint = FLAGS.iter().fold(hint.clone(), |hint, (from, to)| hint.replace(from, to));
        }
        diagnostic.map_text(|text| format!("cannot write to the destination: {text}"))
    })
}

/// Says how to continue after `error`, when `copied` changes have reached the destination.
fn restart_hint(error: &MirrorError, copied: u64) -> Option<String> {
    let needs_copy = match error {
        MirrorError::Watch(error) => error.needs_new_read(),
        MirrorError::Put { source: error, .. } | MirrorError::Txn(error) => {
            matches!(error, client::Error::HistoryChanged { .. })
        }
        MirrorError::Read(_) => false,
    };
    if needs_copy {
        return Some(COPY_AGAIN.to_owned());
    }
    match resume_revision() {
        Some(revision) => Some(format!("to resume, add --rev {revision}")),
        None if copied > 0 => Some(format!("the initial copy is incomplete; {COPY_AGAIN}")),
        None => None,
    }
}
