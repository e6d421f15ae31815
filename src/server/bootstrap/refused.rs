//! The reasons for which the server rejects a data directory.
//!
//! If a reason indicates damage, `ekd` adds a hint to run `ekutl doctor`.

use std::path::PathBuf;

use crate::base::release::{READABLE, WRITABLE};
use crate::format::schema::{Member, Version};
use crate::server::cluster::members;
use crate::server::write::entry::UnsupportedEntry;

/// Why the server cannot start on a data directory.
#[derive(Debug, thiserror::Error)]
pub enum DirectoryRefused {
    #[error(
        "{}: auth is enabled, but user or role records are damaged",
        db.display()
    )]
    AuthOn { db: PathBuf },
    #[error("{}: entry {index} cannot be applied: {reason}. Start and stop the etcd that wrote this directory, so that it applies the entry", wal.display())]
    Entry { wal: PathBuf, index: u64, reason: UnsupportedEntry },
    #[error(
        "{}: the cluster has {} voters, but ekd runs a single member:{}\nUse etcd, or pass --force-new-cluster to remove the other members. They must never rejoin",
        dir.display(), voters.len(), voter_lines(voters)
    )]
    Voters { dir: PathBuf, voters: Vec<Member> },
    /// `--force-new-cluster` cannot help, because a member ID is never reused.
    #[error(
        "{}: member {member:x} has been permanently removed from the cluster; the data-dir used by this member must be removed. To read the keys in its database, pass {} to --from",
        dir.display(), db.display()
    )]
    Removed { dir: PathBuf, member: u64, db: PathBuf },
    #[error("{}: cannot force a new cluster for member {member:x}: {reason}. Check --initial-advertise-peer-urls", dir.display())]
    Forced { dir: PathBuf, member: u64, reason: members::MembershipRefused },
    #[error(
        "{}: entry {index} deletes a range of keys, and this member does not know whether the cluster committed it. To choose, restore the directory with `ekutl snapshot restore` and --include-uncommitted=true or =false",
        wal.display()
    )]
    UncommittedDelete { wal: PathBuf, index: u64 },
    #[error(
        "{}: entry {index} is newer than every .snap file in {} and cannot be applied: {reason}. Start the etcd that wrote this directory with --snapshot-count=1, put a v3 key, and stop it. To read only the v3 keys in its database, pass its member/snap/db to --from",
        wal.display(), snap.display()
    )]
    V2 { wal: PathBuf, index: u64, reason: UnsupportedEntry, snap: PathBuf },
    #[error("{}: version {:?} is not supported: ekd supports {WRITABLE}, or {READABLE} with --from", db.display(), version.to_string())]
    Newer { db: PathBuf, version: Version },
    #[error(
        "{}: cluster version {found} is not supported: ekd supports {WRITABLE}, or {READABLE} with --from",
        place.display()
    )]
    NewerCluster { place: PathBuf, found: Version },
    #[error(
        "{}: the database is at entry {found}, but there is no WAL at {}. If the WAL is elsewhere, pass --wal-dir (with --from, create a symbolic link to it)",
        db.display(), wal.display()
    )]
    NoLog { db: PathBuf, wal: PathBuf, found: u64 },
    #[error(
        "{}: the database has keys but no consistent index, so it is unknown which WAL entries it contains",
        db.display()
    )]
    NoIndex { db: PathBuf },
    #[error("{}: the WAL changed during startup: it ended at entry {last}, then at entry {found}. Stop any process that writes to it", wal.display())]
    Changed { wal: PathBuf, last: u64, found: u64 },
    #[error(
        "{}: there is no database, and the WAL cannot rebuild it because of a snapshot at entry {snapshot}. Put back the database or {}, or restore a backup into a new directory",
        db.display(), wanted.display()
    )]
    NoDatabase { db: PathBuf, snapshot: u64, wanted: PathBuf },
    #[error(
        "{}: failed to find database snapshot file (snap: snapshot file doesn't exist): its consistent index is {found}, the WAL's newest snapshot is at entry {snapshot}, and there is no {}",
        db.display(), wanted.display()
    )]
    BehindSnapshot { db: PathBuf, found: u64, snapshot: u64, wanted: PathBuf },
    #[error("{}: the WAL's commit index {commit} is out of range [{first}, {last}]", wal.display())]
    Commit { wal: PathBuf, commit: u64, first: u64, last: u64 },
    #[error("{}: {what} {found} exceeds the supported maximum", wal.display())]
    NoRoom { wal: PathBuf, what: &'static str, found: u64 },
    #[error("{}: the WAL has no metadata record with the member and cluster IDs", wal.display())]
    NoMetadata { wal: PathBuf },
    #[error("{}: byte {offset}: {problem}", file.display())]
    Log { file: PathBuf, offset: u64, problem: String },
}

fn voter_lines(voters: &[Member]) -> String {
    let line = |member: &Member| {
        let name = if member.name.is_empty() { "(not started)" } else { &member.name };
        format!("\n  {:x}  {name}  {}", member.id, member.peer_urls.join(","))
    };
    voters.iter().map(line).collect()
}
