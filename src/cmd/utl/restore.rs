//! `ekutl snapshot restore`: creates the data directories of a new cluster from a backup.
//!
//! Arguments are checked in etcdutl's order: their number, the revision flags, the URLs, the
//! cluster, the target directories, and then the input.

mod advice;
mod in_place;
mod source;

use std::ffi::OsString;
use std::net::ToSocketAddrs;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use clap::ValueHint::DirPath;
use serde_json::json;

use super::etcd_log::log;
use super::{Context, Mode};
use crate::cmd::parser::NATIVE_ONLY;
use crate::cmd::{Error, Progress};
use crate::data_dir::layout;
use crate::maintain::{
    ClusterError, InitialCluster, Occupant, OnDisk, PeerUrl, Release, Resolver, Restore,
    RestoreError, RestoreOptions, Restored, SEGMENT_BYTES, Storage,
};
use source::Source;

use crate::diagnostic::Diagnostic;
use crate::text::shell::quote_path;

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
    /// Replace the data of the stopped member in --data-dir, and keep the old data
    #[arg(long, help_heading = NATIVE_ONLY)]
    in_place: bool,
    /// Restore all of these members at once, as name=URL pairs
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true, help_heading = NATIVE_ONLY)]
    member: String,
    /// Directory that receives one data directory per --member
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true, help_heading = NATIVE_ONLY)]
    out: OsString,
    /// WAL directory of the input, if it is outside the input's data directory
    #[arg(long, value_name = "string", value_hint = DirPath, help_heading = NATIVE_ONLY)]
    source_wal_dir: Option<PathBuf>,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

/// The flags that `--member` and `--out` replace.
const SINGLE_MEMBER_FLAGS: &[&str] =
    &["data-dir", "wal-dir", "name", "initial-cluster", "initial-advertise-peer-urls"];

pub(super) fn run(args: &RestoreArgs, context: &mut Context) -> Result<(), Error> {
    let [file] = &args.args[..] else {
        return Err(Error::usage("snapshot restore requires exactly one argument"));
    };
    check_flags(args, context)?;
    if args.in_place {
        return in_place::run(args, Path::new(file), context);
    }
    if !args.member.is_empty() {
        return restore_cluster(args, Path::new(file), context);
    }
    let cluster = parse_cluster(args, context)?;
    let data_dir = match args.data_dir.is_empty() {
        true => PathBuf::from(format!("{}.etcd", args.name)),
        false => PathBuf::from(&args.data_dir),
    };
    let wal_dir = PathBuf::from(&args.wal_dir);
    let wal_dir = Some(&*wal_dir).filter(|wal_dir| !wal_dir.as_os_str().is_empty());
    let plan = plan(args, Path::new(file), &cluster, &args.name, &data_dir, wal_dir);
    restore_members(args, Path::new(file), vec![plan], context)
}

fn parse_cluster(args: &RestoreArgs, context: &Context) -> Result<InitialCluster, Error> {
    let urls = &args.initial_advertise_peer_urls;
    let advertised = PeerUrl::parse_all(urls.split(','))
        .map_err(flag_error("--initial-advertise-peer-urls", urls))?;
    let cluster = InitialCluster::parse(&args.initial_cluster)
        .map_err(flag_error("--initial-cluster", &args.initial_cluster))?;
    let patience = match context.mode {
        Mode::Compat => Duration::from_secs(30),
        // Report an unknown host at once.
        Mode::Native => Duration::ZERO,
    };
    cluster.verify(&args.name, &advertised, &Resolver { lookup: &lookup, patience })?;
    Ok(cluster)
}

fn check_flags(args: &RestoreArgs, context: &Context) -> Result<(), Error> {
    if (args.bump_revision > 0) != args.mark_compacted {
        let text = match args.mark_compacted {
            true => "--mark-compacted requires a --bump-revision above 0",
            false => "--bump-revision requires --mark-compacted",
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
fn restore_cluster(args: &RestoreArgs, file: &Path, context: &Context) -> Result<(), Error> {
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
        snapshot,
        name,
        cluster,
        token: &args.initial_cluster_token,
        data_dir,
        wal_dir,
        skip_hash_check: args.skip_hash_check,
        placed: false,
        bump_revision: args.bump_revision,
        release: Release::V3_7,
        segment_bytes: SEGMENT_BYTES,
    }
}

fn restore_members(
    args: &RestoreArgs,
    input: &Path,
    plans: Vec<Restore<'_>>,
    context: &Context,
) -> Result<(), Error> {
    let storage: Arc<dyn Storage> = Arc::new(OnDisk::default());
    let mut options = RestoreOptions { image: None, adopt_directory: context.mode == Mode::Native };
    // Check every target before unpacking or creating anything.
    for plan in &plans {
        options.check_target(&*storage, plan).map_err(name_contents)?;
    }
    let source = Source::open(input, args, context)?;
    if let Some(replayed) = &source.replayed {
        options.image = Some(replayed.image.clone());
    }
    for plan in &plans {
        let plan = Restore { snapshot: &source.path, ..*plan };
        let progress = Progress::start(context.mode, "restoring");
        let restored =
            options.restore(&storage, &plan).map_err(|error| source.explain(error, context))?;
        drop(progress);
        report(&plan, &restored, context);
    }
    source.warn_about_omitted_writes(context);
    if let (Some(plan), Mode::Native) = (plans.first(), context.mode) {
        advice::advise(plan.data_dir, args.bump_revision > 0, context);
    }
    Ok(())
}

fn report(plan: &Restore<'_>, restored: &Restored, context: &Context) {
    let Restored { member_id, cluster_id, members, revision } = restored;
    if context.mode == Mode::Compat {
        log_members(plan.cluster, *cluster_id, members);
    }
    context.note(format_args!(
        "restored revision {revision} to {} as member {} ({member_id:x}) of the {}-member cluster \
         {cluster_id:x}",
        plan.data_dir.display(),
        plan.name,
        members.len()
    ));
    warn_about_owner(plan.data_dir, context);
}

fn log_members(cluster: &InitialCluster, cluster_id: u64, members: &[(u64, String)]) {
    for (id, name) in members {
        let urls = cluster.urls(name).unwrap_or_default().iter().map(ToString::to_string);
        let fields = json!({
            "cluster-id": format!("{cluster_id:x}"),
            "local-member-id": "0",
            "added-peer-id": format!("{id:x}"),
            "added-peer-peer-urls": urls.collect::<Vec<_>>(),
            "added-peer-is-learner": false,
        });
        log("info", "added member", &fields);
    }
}

/// Adds the contents of an occupied target directory to the error.
fn name_contents(error: RestoreError) -> Error {
    const MAX_NAMES: usize = 5;
    let RestoreError::Occupied { data_dir, occupant: Occupant::Other } = &error else {
        return error.into();
    };
    let entries = data_dir.read_dir().into_iter().flatten().flatten();
    let mut names: Vec<_> = entries.map(|entry| format!("{:?}", entry.file_name())).collect();
    names.sort();
    let found = match names.len() {
        0 if data_dir.is_file() => "it is a file".to_owned(),
        0 => return error.into(),
        1..=MAX_NAMES => format!("it contains {}", names.join(", ")),
        all => {
            format!("it contains {} and {} more", names[..MAX_NAMES].join(", "), all - MAX_NAMES)
        }
    };
    let hint = format!("{found}; move the old data aside, or choose a new or empty directory");
    let in_place = data_dir
        .join(layout::MEMBER)
        .is_dir()
        .then_some("to replace a stopped member's data and keep the old files, add --in-place");
    Error::from(error).without_hints().hint(hint).hints(in_place)
}

/// Warns if root's files ended up in or directly under another user's directory.
fn warn_about_owner(data_dir: &Path, context: &Context) {
    let owner =
        |name: &str| data_dir.join(name).metadata().ok().map(|found| (found.uid(), found.gid()));
    if let Some((0, _)) = owner(layout::MEMBER)
        && let Some((user, group)) =
            [".", ".."].into_iter().filter_map(owner).find(|ids| ids.0 != 0)
    {
        context.note(Diagnostic::warning("only root can read the restored files").hint(format!(
            "if the server runs as user {user}, run `chown -R {user}:{group} {}`",
            quote_path(data_dir)
        )));
    }
}

fn lookup(address: &str) -> Result<std::net::SocketAddr, String> {
    let host = address.rsplit_once(':').map_or(address, |(host, _)| host);
    match address.to_socket_addrs() {
        Ok(mut found) => found.next().ok_or_else(|| format!("lookup {host}: no such host")),
        Err(error) => Err(format!("lookup {host}: {error}")),
    }
}
