//! `ekutl snapshot restore --in-place`: replaces the data of a stopped member.

use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use super::source::Source;
use super::{Context, RestoreArgs, advice, parse_cluster, plan, report};
use crate::cmd::{Error, Progress};
use crate::data_dir::layout;
use crate::diagnostic::Diagnostic;
use crate::doctor::repair::{Identity, new_token, revision_bump};
use crate::inspect::restored::{
    current_members, has_kubernetes_keys, newest_revision, only_member, stored_members,
};
use crate::inspect::{self, MembersReport};
use crate::maintain::{
    InPlaceError, InitialCluster, OnDisk, RestoreError, RestoreOptions, Storage, expect_stopped,
    unused_path,
};
use crate::text::shell::quote_path;

const MEMBER_FLAGS: [&str; 3] = ["name", "initial-cluster", "initial-advertise-peer-urls"];
const SAME_RESTORE: &str = "every member needs the same restore, with the same backup, \
    --initial-cluster, token and --bump-revision; if a member prints another token, use the first \
    one; stop all members before you start any";
const SWAP_BY_HAND: &str = "make sure that nothing can start etcd, restore to new directories \
    without --in-place, and then swap the old and the new files with `mv`";

pub(super) fn run(args: &RestoreArgs, input: &Path, context: &Context) -> Result<(), Error> {
    let data_dir = Path::new(&args.data_dir);
    let (disk, opening) = (OnDisk::default(), &context.reader.opening);
    check_layout(args, data_dir)?;
    expect_stopped(&disk, data_dir, opening.timeout).map_err(explain)?;
    let stored = current_members(data_dir, opening);
    let (name, cluster) = choose_cluster(args, stored.as_ref(), context)?;
    let source = Source::open(input, args, context)?;
    check_revision(args, &source, context)?;

    let image = source.replayed.as_ref().map(|replayed| replayed.image.clone() as _);
    let plan = plan(args, &source.path, &cluster, &name, data_dir, None);
    let progress = Progress::start(context.mode, "restoring");
    let outcome = RestoreOptions { image, adopt_directory: true }.restore_in_place(&disk, &plan);
    drop(progress);
    let (restored, old) = outcome.map_err(|error| match error {
        InPlaceError::Restore(error @ RestoreError::Occupied { .. }) => Error::from(error)
            .map_text(|_| format!("{} holds an unfinished restore", data_dir.display())),
        InPlaceError::Restore(error) => source.explain(error, context),
        error => explain(error),
    })?;
    report(&plan, &restored, context);
    match old {
        Some(old) => show_way_back(&data_dir.join(layout::MEMBER), &old, context),
        None => context.warn(format_args!(
            "{} had no member directory; check that it is etcd's --data-dir",
            data_dir.display()
        )),
    }
    if let Some(stored) = stored.as_ref().filter(|it| stored_members(it).len() > 1)
        && stored.writer.is_some_and(|writer| writer.cluster_id == restored.cluster_id)
    {
        let text = "the cluster keeps its ID, so a member with the old data can rejoin and undo the restore";
        let token = new_token(restored.cluster_id);
        context.note(
            Diagnostic::warning(text)
                .hint(format!("restore every member with --initial-cluster-token {token}")),
        );
    }
    if restored.members.len() > 1 {
        context.note(SAME_RESTORE);
    } else if stored.is_some_and(|stored| stored_members(&stored).len() > 1) {
        context.note(
            Diagnostic::warning("the old data has other members, but the new cluster has only one")
                .hint("keep the others stopped until you add them again, without their old data"),
        );
    }
    source.warn_about_omitted_writes(context);
    advice::advise(data_dir, args.bump_revision > 0, context);
    Ok(())
}

/// Rejects a data directory whose content one exchange cannot replace.
fn check_layout(args: &RestoreArgs, data_dir: &Path) -> Result<(), Error> {
    if args.data_dir.is_empty() || !args.member.is_empty() {
        return Err(Error::usage("--in-place needs the --data-dir of one member"));
    }
    let disk = OnDisk::default();
    let top = data_dir.metadata().map_err(|error| {
        Error::new(format_args!("{}: {}", data_dir.display(), crate::tls::io_text(&error)))
            .hint("--in-place needs the member's existing data directory")
    })?;
    let [member, snap, wal] =
        [layout::MEMBER, layout::SNAP, layout::WAL].map(|it| data_dir.join(it));
    let user = rustix::process::geteuid();
    let owner = member.metadata().map_or(top.uid(), |it| it.uid());
    if !user.is_root() && user.as_raw() != owner {
        let text = format!("the data in {} belongs to user {owner}", data_dir.display());
        return Err(Error::new(text).hint("run the command as that user, or with sudo"));
    }
    let refuse = |what: String| {
        Err(Error::new(format!("--in-place cannot replace {what} atomically")).hint(SWAP_BY_HAND))
    };
    if !args.wal_dir.is_empty() && disk.resolve(Path::new(&args.wal_dir)) != disk.resolve(&wal) {
        return refuse("a data directory and a separate WAL directory".to_owned());
    }
    for path in [&member, &snap, &wal] {
        if path.symlink_metadata().is_ok_and(|it| it.is_symlink() || it.dev() != top.dev()) {
            return refuse(format!("the link or mount point {}", path.display()));
        }
    }
    if args.wal_dir.is_empty() && member.exists() && !wal.exists() {
        let text = format!("{} is missing, so etcd may keep its WAL elsewhere", wal.display());
        return Err(Error::new(text)
            .hint(format!("if etcd has no --wal-dir, add --wal-dir {}", quote_path(&wal)))
            .hint(format!("otherwise, {SWAP_BY_HAND}")));
    }
    Ok(())
}

/// Returns the member's name and its new cluster, from the flags or else from the old data.
fn choose_cluster(
    args: &RestoreArgs,
    stored: Option<&MembersReport>,
    context: &Context,
) -> Result<(String, InitialCluster), Error> {
    let given = MEMBER_FLAGS.map(|flag| context.given.iter().any(|given| given.name == flag));
    if !given.contains(&false) {
        return Ok((args.name.clone(), parse_cluster(args, context)?));
    }
    let members = stored.map(stored_members).unwrap_or_default();
    let only = stored.and_then(only_member);
    let own = only.or(stored.and_then(|stored| Some(stored.writer?.node_id)));
    let facts = own.and_then(|id| members.get(&id).cloned()).unwrap_or_default();
    let own = Identity::stored(&facts);
    let reason = match members.len() {
        2.. => "the old data has several members",
        _ if only.is_none() || !own.is_known() => "the old data does not show which member this is",
        _ if given.contains(&true) => "these flags must be given together or not at all",
        _ => {
            // The member ID depends on the exact URLs, and those of `own` are redacted.
            let entries = facts.peer_urls.iter().flatten().map(|url| format!("{}={url}", own.name));
            let cluster = InitialCluster::parse(&Vec::from_iter(entries).join(","))?;
            return Ok((own.name, cluster));
        }
    };
    // A restore would make a learner a voter.
    let voters = members.values().map(Identity::stored).filter(|it| !it.is_learner);
    let all: Vec<_> = voters.map(|it| it.cluster_entries()).collect();
    let token = stored
        .and_then(|it| it.writer)
        .map_or("NEW_TOKEN".to_owned(), |it| new_token(it.cluster_id));
    let known = (!all.is_empty())
        .then(|| format!("{} --initial-cluster-token {token}", own.restore_flags(&all.join(","))));
    Err(Error::usage(format!(
        "--in-place needs --name, --initial-cluster and --initial-advertise-peer-urls, because \
         {reason}"
    ))
    .hints(known.map(|flags| format!("the old data has {flags}")))
    .hints(only.is_none().then_some(SAME_RESTORE)))
}

/// Rejects Kubernetes data whose revision could go back. The API server would serve stale lists.
fn check_revision(args: &RestoreArgs, source: &Source, context: &Context) -> Result<(), Error> {
    // The restore itself reports a source that cannot be read.
    let Ok((true, restored)) =
        source.read(|db| Ok((has_kubernetes_keys(db)?, newest_revision(db)?)))
    else {
        return Ok(());
    };
    let old =
        inspect::with_database(args.data_dir.as_ref(), &context.reader.opening, newest_revision);
    let behind = old.unwrap_or(0).saturating_sub(restored);
    if args.bump_revision > behind {
        return Ok(());
    }
    let mut text = "this is Kubernetes data, and the API server and its clients keep stale caches \
        unless the revision rises"
        .to_owned();
    if behind > 0 {
        text += &format!("; the backup is {} behind", crate::text::count(behind, "revision"));
    }
    let bump = revision_bump(behind);
    Err(Error::new(text).hint(format!("restore with --bump-revision {bump} --mark-compacted")))
}

fn show_way_back(member: &Path, old: &Path, context: &Context) {
    let undone = unused_path(member, ".undone", Path::exists);
    let [member, old, undone] = [member, old, &undone].map(quote_path);
    context.note(format_args!("the old data is in {old}; to go back, stop etcd and run:"));
    context.note(format_args!(
        "  test -d {old} && test ! -e {undone} && mv {member} {undone} && mv {old} {member}"
    ));
}

fn explain(error: InPlaceError) -> Error {
    let hint = match error {
        InPlaceError::Restore(error) => return error.into(),
        InPlaceError::Running { .. } => {
            "stop etcd and whatever restarts it; --timeout waits for it to exit"
        }
        InPlaceError::NoExchange(_) => SWAP_BY_HAND,
        InPlaceError::NotDurable { .. } => "check the disk before you start etcd",
    };
    Error::new(error).hint(hint)
}
