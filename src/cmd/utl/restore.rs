//! `ekutl snapshot restore`: creates the data directories of a new cluster from a backup.
//!
//! Arguments are checked in etcdutl's order: their number, the revision flags, the URLs, the
//! cluster, the target directories, and then the input.

mod alarms;
mod by_hand;
mod command_line;
mod forced_cluster;
mod in_place;
mod job;
mod member;
mod node_wal;
mod owner;
mod remedy;
mod report;
mod source;
mod static_pod;
mod target;
mod undo;

use std::ffi::OsString;
use std::net::ToSocketAddrs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::ValueHint::{DirPath, FilePath};

use super::{Mode, UtlContext};
use crate::base::text::shell::quote_path;
use crate::cmd::parser::NATIVE_ONLY;
use crate::cmd::{Error, Progress};
use crate::deployment;
use crate::format::data_dir::layout;
use crate::maintain::{
    ClusterError, InitialCluster, PeerUrl, Release, Resolver, Restore, RestoreError, RestoreSource,
    SEGMENT_BYTES,
};
use crate::recovery::preflight::{NewTarget, RestoreRequest, TargetError};
use job::RestoreJob;
use node_wal::NodeWal;
use owner::NewFiles;
use report::RestoreReport;

#[derive(Debug, clap::Args)]
pub(super) struct RestoreArgs {
    /// Raise the restored revision by this amount
    #[arg(long, value_name = "uint", default_value = "0", hide_default_value = true)]
    bump_revision: u64,
    /// Data directory to create (default NAME.etcd)
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true, value_hint = DirPath)]
    data_dir: OsString,
    /// Comma-separated peer URLs of this member
    #[arg(long, value_name = "string", default_value = "http://localhost:2380")]
    initial_advertise_peer_urls: String,
    /// All members of the new cluster, as name=URL pairs
    #[arg(long, value_name = "string", default_value = "default=http://localhost:2380")]
    initial_cluster: String,
    /// Token from which the new cluster and member IDs are derived
    #[arg(long, value_name = "string", default_value = "etcd-cluster")]
    initial_cluster_token: String,
    /// Accepted for compatibility and ignored
    #[arg(long, value_name = "uint", default_value = "10737418240")]
    initial_memory_map_size: u64,
    /// Treat all earlier revisions as compacted; use with --bump-revision
    #[arg(long)]
    mark_compacted: bool,
    /// Name of this member in --initial-cluster
    #[arg(long, value_name = "string", default_value = "default")]
    name: String,
    /// Accept a file whose SHA-256 is missing or wrong
    #[arg(long)]
    skip_hash_check: bool,
    /// Create the WAL here instead of in the data directory
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true, value_hint = DirPath)]
    wal_dir: OsString,
    /// Replace the data in --data-dir; keep the old
    #[arg(long, help_heading = NATIVE_ONLY)]
    in_place: bool,
    /// Restore in place, with the settings in this file
    ///
    /// The file is a systemd unit, a Pod manifest, an environment file or etcd's YAML file. It
    /// supplies the directories, the name and the peer URLs, but not --initial-cluster.
    #[arg(long, value_name = "file", value_hint = FilePath, help_heading = NATIVE_ONLY)]
    config: Option<PathBuf>,
    /// Check everything, and print the command to run
    ///
    /// This changes nothing, and works while etcd runs. For several members, the command is the same
    /// on every host, and refuses any other backup. Without --initial-cluster, a restore in place
    /// takes the old voters.
    #[arg(long, help_heading = NATIVE_ONLY)]
    dry_run: bool,
    /// Bring back old data, such as DIR/member.old
    ///
    /// The member must be stopped. If it has a separate WAL, also pass --wal-dir or --config. The
    /// restored data stays as member.undone.
    #[arg(long, value_name = "dir", value_hint = DirPath, help_heading = NATIVE_ONLY, hide_short_help = true)]
    undo: Option<PathBuf>,
    /// Restore the keys of this earlier revision
    #[arg(long, value_name = "int", help_heading = NATIVE_ONLY)]
    to_rev: Option<i64>,
    /// Restore a continuous backup as of this time: RFC 3339, or an age such as "2m ago"
    #[arg(long, value_name = "time", help_heading = NATIVE_ONLY, hide_short_help = true)]
    to_time: Option<String>,
    /// Apply the WAL entries that the input did not record as committed (default: unless one deletes a range)
    #[arg(long, value_name = "bool", num_args = 0..=1, default_missing_value = "true", help_heading = NATIVE_ONLY, hide_short_help = true)]
    include_uncommitted: Option<bool>,
    /// Restore despite a refusal
    ///
    /// This never changes an ID or a revision.
    #[arg(long, help_heading = NATIVE_ONLY)]
    force: bool,
    /// Restore all these members, as name=URL pairs
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true, help_heading = NATIVE_ONLY)]
    member: String,
    /// Parent of the data directories of --member
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true, help_heading = NATIVE_ONLY)]
    out: OsString,
    /// WAL directory of the input, if it is outside the input's data directory
    #[arg(long, value_name = "string", value_hint = DirPath, help_heading = NATIVE_ONLY)]
    source_wal_dir: Option<PathBuf>,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

impl RestoreArgs {
    fn wal_dir(&self) -> Option<&Path> {
        if self.wal_dir.is_empty() { None } else { Some(Path::new(&self.wal_dir)) }
    }

    fn is_in_place(&self) -> bool {
        self.in_place || self.config.is_some()
    }
}

/// The flags that `--member` and `--out` replace.
const SINGLE_MEMBER_FLAGS: &[&str] = &[
    "data-dir",
    "wal-dir",
    "name",
    "initial-cluster",
    "initial-advertise-peer-urls",
    "in-place",
    "config",
];

fn is_given(flag: &str, context: &UtlContext) -> bool {
    context.given.iter().any(|given| given.name == flag)
}

pub(super) fn run(args: &RestoreArgs, context: &mut UtlContext) -> Result<(), Error> {
    // etcdutl ignores the output format here.
    if context.mode == Mode::Compat {
        return restore(args, context).map(drop);
    }
    let output = context.output()?;
    if let Some(old) = &args.undo {
        let report = undo::run(args, old, context)?;
        return context.show(&output, &report);
    }
    let report = restore(args, context)?;
    context.show(&output, &report)
}

fn restore(args: &RestoreArgs, context: &UtlContext) -> Result<RestoreReport, Error> {
    let [file] = &args.args[..] else {
        return Err(Error::usage("snapshot restore requires exactly one argument"));
    };
    check_flags(args, context)?;
    if args.is_in_place() {
        return in_place::run(args, Path::new(file), context);
    }
    if !args.member.is_empty() {
        return restore_cluster(args, Path::new(file), context);
    }
    let urls = &args.initial_advertise_peer_urls;
    let cluster = parse_cluster(&args.name, urls, &args.initial_cluster, context)?;
    let data_dir = if args.data_dir.is_empty() {
        PathBuf::from(format!("{}.etcd", args.name))
    } else {
        PathBuf::from(&args.data_dir)
    };
    let mut plan = plan(args, Path::new(file), &cluster, &args.name, &data_dir, args.wal_dir());
    let reads_settings = context.mode == Mode::Native && plan.wal_dir.is_none();
    let node_wal = if reads_settings { NodeWal::of(&data_dir) } else { None };
    if let Some(wal) = &node_wal {
        // Report an occupied data directory before any problem with the WAL.
        NewTarget::check(plan).map_err(target::explain)?;
        if wal.takes_new_member(args, context)? {
            plan.wal_dir = Some(&wal.directory);
        }
    }
    restore_members(args, Path::new(file), vec![plan], context)
}

/// Parses `list`, and checks that it has the member `name` with the peer URLs `urls`.
fn parse_cluster(
    name: &str,
    urls: &str,
    list: &str,
    context: &UtlContext,
) -> Result<InitialCluster, Error> {
    let advertised = PeerUrl::parse_all(urls.split(','))
        .map_err(flag_error("--initial-advertise-peer-urls", urls))?;
    let cluster = InitialCluster::parse(list).map_err(flag_error("--initial-cluster", list))?;
    let patience = match context.mode {
        Mode::Compat => Duration::from_secs(30),
        // Report an unknown host at once.
        Mode::Native => Duration::ZERO,
    };
    cluster.verify(name, &advertised, &Resolver { lookup: &lookup, patience })?;
    Ok(cluster)
}

fn check_flags(args: &RestoreArgs, context: &UtlContext) -> Result<(), Error> {
    if (args.bump_revision > 0) != args.mark_compacted {
        let text = if args.mark_compacted {
            "--mark-compacted requires a --bump-revision above 0"
        } else {
            "--bump-revision requires --mark-compacted"
        };
        // etcdutl's message misnames `--bump-revision`.
        let compat_text = "--mark-compacted required if --revision-bump > 0".to_owned();
        return Err(Error::usage(text).with_compat_text(compat_text));
    }
    if args.member.is_empty() != args.out.is_empty() {
        return Err(Error::usage("--member and --out must be used together"));
    }
    if !args.member.is_empty()
        && let Some(given) =
            context.given.iter().find(|given| SINGLE_MEMBER_FLAGS.contains(&&*given.name))
    {
        return Err(Error::usage(format!(
            "--{} cannot be used with --member, which describes all members",
            given.name
        )));
    }
    Ok(())
}

/// Prefixes the native message with the flag that caused the error.
fn flag_error(flag: &str, value: &str) -> impl Fn(ClusterError) -> Error {
    move |error| {
        let text = match &error {
            ClusterError::Scheme { url } if url.is_empty() => {
                format!("{flag}: expected a URL for each name, found {value:?}")
            }
            error => format!("{flag}: {error}"),
        };
        Error::new(text).with_compat_text(error.to_string())
    }
}

/// Restores every member that `--member` lists.
fn restore_cluster(
    args: &RestoreArgs,
    file: &Path,
    context: &UtlContext,
) -> Result<RestoreReport, Error> {
    let wrong = flag_error("--member", &args.member);
    let cluster = InitialCluster::parse(&args.member).map_err(&wrong)?;
    if cluster.names().next().is_none() {
        return Err(Error::usage(format!("--member: {:?} names no member", args.member)));
    }
    let no_lookup = |_: &str| Err("nothing is looked up".to_owned());
    let resolver = Resolver { lookup: &no_lookup, patience: Duration::ZERO };
    for name in cluster.names() {
        let urls = cluster.urls(name).unwrap_or_default();
        cluster.verify(name, urls, &resolver).map_err(&wrong)?;
        if name.is_empty() || name == "." || name == ".." || name.contains('/') {
            return Err(Error::usage(format!("--member: {name:?} cannot name a directory")));
        }
    }
    let targets: Vec<_> =
        cluster.names().map(|name| (name, Path::new(&args.out).join(name))).collect();
    let plans = targets.iter().map(|(name, target)| plan(args, file, &cluster, name, target, None));
    restore_members(args, file, plans.collect(), context)
}

fn plan<'a>(
    args: &'a RestoreArgs,
    snapshot: &'a Path,
    cluster: &'a InitialCluster,
    name: &'a str,
    data_dir: &'a Path,
    wal_dir: Option<&'a Path>,
) -> Restore<'a> {
    Restore {
        source: if args.skip_hash_check {
            RestoreSource::Unverified(snapshot)
        } else {
            RestoreSource::Snapshot(snapshot)
        },
        name,
        cluster,
        token: &args.initial_cluster_token,
        data_dir,
        wal_dir,
        adopts_directory: false,
        bump_revision: args.bump_revision,
        release: Release::V3_7,
        segment_bytes: SEGMENT_BYTES,
    }
}

fn restore_members(
    args: &RestoreArgs,
    input: &Path,
    plans: Vec<Restore<'_>>,
    context: &UtlContext,
) -> Result<RestoreReport, Error> {
    let check = match context.mode {
        Mode::Native => NewTarget::check,
        Mode::Compat => NewTarget::check_as_etcdutl,
    };
    // Check every target before unpacking or creating anything.
    let targets: Result<Vec<_>, _> = plans.into_iter().map(check).collect();
    let targets = targets.map_err(|error| match error {
        TargetError::Restore(error @ RestoreError::Occupied { .. }) if !args.member.is_empty() => {
            Error::from(error).without_hints().hint("choose a new or empty directory for --out")
        }
        error => target::explain(error),
    })?;
    for target in &targets {
        check_settings(target.plan(), args, context)?;
    }
    let first = targets.first().expect("a cluster has a member").plan();
    let wal_dir = args.source_wal_dir.as_deref();
    let mut job = RestoreJob::open(input, wal_dir, first.cluster, first.name, args, context)?;
    let decision = job.decide(None)?;
    let mut report = RestoreReport::new(&job, &decision);
    for target in &targets {
        let Restore { name, data_dir, wal_dir, .. } = *target.plan();
        if args.dry_run {
            report.add(
                name,
                data_dir,
                RestoreRequest { name, ..job.request }.predict(&decision)?,
                &job,
            );
            continue;
        }
        let new_files = NewFiles::of(data_dir, wal_dir, context.mode);
        let progress = Progress::start(context.mode, "restoring");
        let restored = job.source.checked.restore(target, &decision)?;
        drop(progress);
        report.add(name, data_dir, restored, &job);
        new_files.warn_about_owner(None, context);
    }
    if context.mode == Mode::Native {
        let data_dir = first.data_dir;
        if args.member.is_empty() && data_dir.ends_with(layout::MEMBER) {
            context.warn(format_args!(
                "the data is in {}; etcd finds it only with --data-dir {}",
                data_dir.join(layout::MEMBER).display(),
                quote_path(data_dir)
            ));
        }
        report::explain(&job, &decision, None);
    }
    Ok(report)
}

/// Applies the refusals that follow from this machine's settings for the directory of a new member.
fn check_settings(
    plan: &Restore<'_>,
    args: &RestoreArgs,
    context: &UtlContext,
) -> Result<(), Error> {
    if context.mode == Mode::Compat {
        return Ok(());
    }
    // `--member` never writes to that WAL, because its directories are meant to be copied.
    if !args.member.is_empty()
        && let Some(wal) = NodeWal::of(plan.data_dir)
    {
        wal.refuse_segments(args, context)?;
    }
    if plan.cluster.names().nth(1).is_some()
        && let Some(settings) = deployment::settings_of(plan.data_dir)
    {
        forced_cluster::check(&settings, args, context)?;
    }
    Ok(())
}

fn lookup(address: &str) -> Result<std::net::SocketAddr, String> {
    let host = address.rsplit_once(':').map_or(address, |(host, _)| host);
    match address.to_socket_addrs() {
        Ok(mut found) => found.next().ok_or_else(|| format!("lookup {host}: no such host")),
        Err(error) => Err(format!("lookup {host}: {error}")),
    }
}
