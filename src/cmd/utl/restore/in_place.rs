//! `ekutl snapshot restore --in-place`: replaces the data of a stopped member.

use std::path::Path;

use super::{Context, RestoreArgs, advice, parse_cluster, plan, report, source, target};
use crate::cmd::{Error, Progress};
use crate::data_dir::layout;
use crate::diagnostic::Diagnostic;
use crate::doctor::repair::{Identity, bump_flags, new_token, revision_bump};
use crate::excerpt::Url;
use crate::inspect::MembersReport;
use crate::inspect::restored::{current_members, only_member, stored_members};
use crate::maintain::{InPlaceError, InitialCluster, RestoreError, unused_path};
use crate::recovery::preflight::{
    CheckedSource, InPlaceTarget, OldRevision, former_member, last_used_member,
};
use crate::text::count;
use crate::text::shell::{quote, quote_path};

const MEMBER_FLAGS: [&str; 3] = ["name", "initial-cluster", "initial-advertise-peer-urls"];
const SAME_RESTORE: &str = "every member needs the same restore, with the same backup, \
    --initial-cluster, token and --bump-revision; if a member prints another token, use the first \
    one; stop all members before you start any";

pub(super) fn run(args: &RestoreArgs, input: &Path, context: &Context) -> Result<(), Error> {
    if args.data_dir.is_empty() || !args.member.is_empty() {
        return Err(Error::usage("--in-place needs the --data-dir of one member"));
    }
    let (data_dir, opening) = (Path::new(&args.data_dir), &context.reader.opening);
    let target =
        InPlaceTarget::check(data_dir, args.wal_dir(), opening.timeout).map_err(target::explain)?;
    let stored = current_members(data_dir, opening);
    let (name, cluster) = choose_cluster(args, stored.as_ref(), context)?;
    let source = source::open(input, args, context)?;
    let revision_warning = check_revision(args, &source, context)?;
    let member = data_dir.join(layout::MEMBER);
    let last_used = last_used_member(data_dir, opening);
    let used = last_used.as_ref().and_then(|it| current_members(it, opening));
    let member_warning = used.as_ref().and_then(|used| check_member(used, &cluster, &name));

    let plan = plan(args, source.path(), &cluster, &name, data_dir, None);
    let progress = Progress::start(context.mode, "restoring");
    let outcome = source.restore_in_place(&target, &plan);
    drop(progress);
    let (restored, old) = outcome.map_err(|error| match error {
        InPlaceError::Restore(error @ RestoreError::Occupied { .. }) => Error::from(error)
            .map_text(|_| format!("{} holds an unfinished restore", data_dir.display())),
        InPlaceError::Restore(error) => source::explain(&source, error, context),
        error => target::explain_in_place(error),
    })?;
    report(&plan, &restored, context);
    // After a restore that never ran, the old data is what that restore has set aside.
    match last_used.filter(|used| *used != member).or(old) {
        Some(old) => show_way_back(&member, &old, context),
        None => context.warn(format_args!(
            "{} had no member directory; check that it is etcd's --data-dir",
            data_dir.display()
        )),
    }
    check_cluster_id(used.as_ref(), stored.as_ref(), restored.cluster_id, context);
    if restored.members.len() > 1 {
        context.note(SAME_RESTORE);
    } else if used.or(stored).is_some_and(|old| stored_members(&old).len() > 1) {
        context.note(
            Diagnostic::warning("the old data has other members, but the new cluster has only one")
                .hint("keep the others stopped until you add them again, without their old data"),
        );
    }
    source::warn(&source, context);
    for warning in [member_warning, revision_warning].into_iter().flatten() {
        context.note(warning);
    }
    advice::advise(data_dir, args.bump_revision > 0, context);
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
        _ if !Path::new(&args.data_dir).join(layout::MEMBER).exists() => {
            "the directory has no member; check that it is etcd's --data-dir"
        }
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

/// Says so if a member with old data would be accepted by the restored cluster.
///
/// `stored` differs from `used` after a restore that never ran here. Other hosts may have run it.
fn check_cluster_id(
    used: Option<&MembersReport>,
    stored: Option<&MembersReport>,
    cluster_id: u64,
    context: &Context,
) {
    let has_same_id = |old: &MembersReport| {
        stored_members(old).len() > 1 && old.writer.is_some_and(|it| it.cluster_id == cluster_id)
    };
    let remedy =
        format!("restore every member with --initial-cluster-token {}", new_token(cluster_id));
    if used.is_some_and(has_same_id) {
        let text = "the cluster keeps its ID, so a member with the old data can rejoin and undo the restore";
        context.note(Diagnostic::warning(text).hint(remedy));
    } else if stored.is_some_and(has_same_id) {
        context.note(format!(
            "if any member has started since the earlier restore with this token, it can rejoin \
             and undo the restore; in that case, {remedy}"
        ));
    }
}

/// Warns if a command that was copied from another host turns this member into a second one.
fn check_member(
    stored: &MembersReport,
    cluster: &InitialCluster,
    name: &str,
) -> Option<Diagnostic> {
    let former = former_member(stored, cluster, name)?;
    let urls = Vec::from_iter(cluster.urls(former)?.iter().map(|url| Url::new(url.to_string())));
    let text = format!(
        "the old data belongs to {former}, but this directory is now {name}; etcd panics if two \
         hosts run as one member"
    );
    Some(Diagnostic::warning(text).hint(format!(
        "if this is the host of {former}, restore again with --name {} \
         --initial-advertise-peer-urls {}",
        quote(former),
        quote(&Url::join(&urls, ","))
    )))
}

/// Returns a warning if the requested bump falls short.
///
/// Rejects Kubernetes data whose revision would not rise. The API server would serve stale lists.
fn check_revision(
    args: &RestoreArgs,
    source: &CheckedSource,
    context: &Context,
) -> Result<Option<Diagnostic>, Error> {
    // The restore itself reports a source that cannot be read.
    let Ok(content) = source.content() else { return Ok(None) };
    let (data_dir, bump) = (Path::new(&args.data_dir), args.bump_revision);
    if bump == 0 && !content.is_kubernetes {
        return Ok(None);
    }
    let found = OldRevision::compare(data_dir, None, content, bump, &context.reader.opening);
    let behind = match found {
        OldRevision::Ahead(old) => old.saturating_sub(content.revision),
        OldRevision::Passed | OldRevision::Unknown => 0,
    };
    let enough = bump_flags(revision_bump(behind));
    let bumped = content.revision.saturating_add(bump);
    if content.is_kubernetes && bump <= behind {
        let mut text = "this is Kubernetes data, and the API server and its clients keep stale \
            caches unless the revision rises"
            .to_owned();
        if behind > 0 {
            text += &format!("; the backup is {} behind", count(behind, "revision"));
        }
        return Err(Error::new(text).hint(format!("restore with {enough}")));
    }
    Ok(match found {
        OldRevision::Passed => None,
        OldRevision::Ahead(old) => Some(
            Diagnostic::warning(format_args!(
                "the revision falls from {old} to {bumped}, so a client that resumes a watch \
                 misses writes"
            ))
            .hint(format!("before you start etcd, restore every member again with {enough}")),
        ),
        OldRevision::Unknown => Some(Diagnostic::warning(format_args!(
            "cannot read the revision of the old data; if clients have seen one above {bumped}, \
             as after an earlier bump, restore again with a larger --bump-revision"
        ))),
    })
}

fn show_way_back(member: &Path, old: &Path, context: &Context) {
    let undone = unused_path(member, ".undone", Path::exists);
    let [member, old, undone] = [member, old, &undone].map(quote_path);
    context.note(format_args!("the old data is in {old}; to go back, stop etcd and run:"));
    context.note(format_args!(
        "  test -d {old} && test ! -e {undone} && mv {member} {undone} && mv {old} {member}"
    ));
}
