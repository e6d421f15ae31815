//! Prints the commands that replace a member's files one by one, where no exchange is possible.
//!
//! The directories that etcd reads stay where they are, so they can be links or mount points.

use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use super::command_line::{self, MEMBER_FLAGS};
use super::job::RestoreJob;
use crate::base::text::shell::{quote, quote_path};
use crate::format::data_dir::layout;
use crate::maintain::{FileOwner, OnDisk, unused_old_name, unused_path};
use crate::recovery::preflight::{MemberPaths, OldMember, RestoreDecision};

/// The flags that the restore to a new directory replaces, apart from the member's own.
const REPLACED: [&str; 9] = [
    "in-place",
    "config",
    "data-dir",
    "wal-dir",
    "source-wal-dir",
    "initial-cluster",
    "initial-cluster-token",
    "bump-revision",
    "mark-compacted",
];

/// `owner` is etcd's user, if its configuration names one.
pub(super) fn hint(
    job: &RestoreJob<'_>,
    decision: &RestoreDecision,
    paths: &MemberPaths<'_>,
    owner: Option<FileOwner>,
) -> String {
    let data_dir = paths.data_dir;
    let wal_dir = paths.separate_wal();
    let member = data_dir.join(layout::MEMBER);
    let old_name = unused_old_name(&OnDisk::default(), data_dir, wal_dir);
    let old = OldMember::set_aside(data_dir, wal_dir, &old_name);
    let new = unused_path(&member, ".restored", Path::exists);
    let wal = wal_dir.map_or_else(|| data_dir.join(layout::WAL), Path::to_owned);
    let old_wal = old.wal.unwrap_or_else(|| old.path.join(layout::WAL_NAME));

    // The restore gives its files to the owner of `new`.
    let owner =
        owner.or_else(|| FileOwner::of_target(&member)).or_else(|| FileOwner::of_target(data_dir));
    let mut create = "install -d -m 700".to_owned();
    if let Some(owner) = owner {
        create += &format!(" -o {}", owner.user());
        if let Ok(model) = member.metadata() {
            create += &format!(" -g {}", model.gid());
        }
    }
    let mut directories = vec![old.path.clone()];
    if !member.exists() {
        directories.push(member);
    }
    let mut moves = Vec::new();
    let parts = [
        (data_dir.join(layout::SNAP), old.path.join(layout::SNAP_NAME), layout::SNAP, ""),
        (wal, old_wal, layout::WAL, ".wal"),
    ];
    for (live, kept, part, suffix) in parts {
        let mv = |from: &Path, to: &Path| {
            format!("mv {}/*{suffix} {}", quote_path(from), quote_path(to))
        };
        if has_entry(&live, suffix) {
            moves.push(mv(&live, &kept));
            directories.push(kept);
        }
        moves.push(mv(&new.join(part), &live));
        if !live.exists() {
            directories.push(live);
        }
    }
    let directories = Vec::from_iter(directories.iter().map(PathBuf::as_path).map(quote_path));

    // The test makes a second run harmless.
    let mut commands = vec![
        format!("test ! -e {}", quote_path(&old.path)),
        format!("{create} {}", quote_path(&new)),
        restore_to(&new, job, decision),
        format!("{create} {}", directories.join(" ")),
    ];
    commands.extend(moves);
    commands.push(format!("rm -r {}", quote_path(&new)));
    format!(
        "make sure that nothing can start etcd until this command has finished, and run it as the \
         same user:\n  {}",
        commands.join(" && ")
    )
}

fn restore_to(data_dir: &Path, job: &RestoreJob<'_>, decision: &RestoreDecision) -> String {
    let RestoreJob { args, context, request, reading, .. } = job;
    let mut words = vec![
        command_line::without(&[&REPLACED[..], &MEMBER_FLAGS[..]].concat(), args, context),
        format!("--data-dir {}", quote_path(data_dir)),
        command_line::member_flags(request.cluster, request.name),
        format!("--initial-cluster {}", quote(&command_line::entries(request.cluster))),
        command_line::flags(decision),
    ];
    if decision.bump == 0 {
        words.push("--bump-revision 0".to_owned());
    }
    if let Some(wal_dir) = reading.wal_dir {
        words.push(format!("--source-wal-dir {}", quote_path(wal_dir)));
    }
    words.join(" ")
}

/// Returns whether the shell's pattern `*SUFFIX` matches anything in `directory`.
fn has_entry(directory: &Path, suffix: &str) -> bool {
    let entries = directory.read_dir().into_iter().flatten().flatten();
    let mut names = entries.map(|entry| entry.file_name().to_string_lossy().into_owned());
    names.any(|name| name.ends_with(suffix) && !name.starts_with('.'))
}
