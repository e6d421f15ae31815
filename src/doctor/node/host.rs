//! Checks the file systems of the data, and etcd's access to its files.

use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use rustix::fs::{StatVfsMountFlags, statvfs};

use super::access;
use super::findings::Findings;
use super::member::ExaminedMember;
use crate::base::causes::CauseId;
use crate::base::os::procfs;
use crate::base::text::shell::quote_path;
use crate::base::text::size::humanize;
use crate::doctor::StartForecast;
use crate::doctor::repair::Procedure;
use crate::format::data_dir::layout;
use crate::format::snap::FileKind;
use crate::format::wal::SEGMENT_BYTES;

/// bbolt grows a large database by this much at a time.
const GROWTH_BYTES: u64 = 16 << 20;

pub(super) fn check(member: &ExaminedMember<'_>, found: &mut Findings) {
    let owner = member.data_dir.and_then(|it| it.metadata().ok()).map(|it| it.uid());
    let user = member.settings.user_id.or(owner);
    if let Some(data_dir) = member.data_dir {
        check_file_systems(member, data_dir, user == Some(0), found);
    }
    if let Some(user) = user.filter(|user| *user != 0) {
        access::check(member, user, found);
    }
}

fn check_file_systems(
    member: &ExaminedMember<'_>,
    data_dir: &Path,
    is_root: bool,
    found: &mut Findings,
) {
    let directories = [Some(data_dir), member.wal_dir.as_deref()].into_iter().flatten();
    let mut mounts: Vec<_> = directories.filter_map(mount_point).collect();
    mounts.dedup();
    if let Some(root) = member.settings.root.directory().and_then(|root| root.canonicalize().ok()) {
        mounts.retain(|mount| mount.starts_with(&root));
        if mounts.is_empty() {
            found
                .skipped
                .push("free space: the data is not on the node's own file system".to_owned());
        }
    }
    for mount in &mounts {
        check_file_system(member, mount, is_root, found);
    }
}

/// Returns the top of the file system on which `path` is, or would be created.
fn mount_point(path: &Path) -> Option<PathBuf> {
    let path = path.ancestors().find_map(|it| it.canonicalize().ok())?;
    let device = |path: &Path| path.metadata().ok().map(|it| it.dev());
    let flags = |path: &Path| statvfs(path).ok().map(|it| it.f_flag.bits());
    // Compare the mount flags too, because a bind mount can have the device of its parent.
    let is_same_mount = |it: &&Path| device(it) == device(&path) && flags(it) == flags(&path);
    path.ancestors().take_while(is_same_mount).last().map(Path::to_owned)
}

fn check_file_system(
    member: &ExaminedMember<'_>,
    mount: &Path,
    is_root: bool,
    found: &mut Findings,
) {
    let Ok(stats) = statvfs(mount) else { return };
    let subject = format!("the file system of {}'s data ({})", member.name, mount.display());
    // The doctor and etcd can have different mounts of one file system. So it counts as read-only
    // for etcd only after a logged error, or if all of its mounts are.
    let is_read_only = stats.f_flag.contains(StatVfsMountFlags::RDONLY);
    let is_read_only_for_etcd = is_read_only
        && (member.failed_with(CauseId::StorageError)
            || (member.is_in_place() && has_read_only_superblock(mount)));
    let quoted = quote_path(mount);
    let free = if is_root { stats.f_bfree } else { stats.f_bavail }.saturating_mul(stats.f_frsize);
    let lacks_inodes = stats.f_files > 0 && stats.f_ffree == 0;
    let is_low = stats.f_blocks > 0 && free < SEGMENT_BYTES;
    let mut wal = member.wal_dir.iter().flat_map(|wal| member.settings.root.list(wal));
    let has_next_segment = wal.any(|(name, file)| {
        name.ends_with(".tmp") && file.metadata().is_ok_and(|it| it.blocks() * 512 >= SEGMENT_BYTES)
    });
    if is_read_only_for_etcd && !member.may_be_copy() {
        let repair = Procedure::new(
            "Look for disk errors in `dmesg`, and repair the file system if there are any. Then \
             make it writable.",
            [format!("mount -o remount,rw {quoted}")],
        );
        found.fault(
            CauseId::StorageError,
            StartForecast::Fails,
            format!("{subject} is read-only"),
            repair,
        );
    } else if lacks_inodes || (is_low && (!has_next_segment || free < GROWTH_BYTES)) {
        let (state, unit) = if lacks_inodes {
            ("it has no free inode".to_owned(), "--inodes")
        } else {
            (format!("{} are free, and a WAL segment needs 64 MB", humanize(free)), "-ah")
        };
        let reclaimable = defrag_copy_bytes(member, mount);
        let deletion = match reclaimable {
            0 => "Delete nothing".to_owned(),
            bytes => format!(
                "An unfinished defragmentation takes {}. If it no longer runs, delete \
                 `member/snap/db.tmp*`. Delete nothing else",
                humanize(bytes)
            ),
        };
        let repair = Procedure::new(
            format!(
                "Free some space there, or enlarge the file system. {deletion} in etcd's `member` \
                 and WAL directories."
            ),
            [],
        )
        .then(Procedure::new(
            "List what takes the most space.",
            [format!("du -x {unit} {quoted} | sort -rh | head -20")],
        ));
        let is_exhausted = (free == 0 || lacks_inodes) && reclaimable == 0;
        let effect = if is_exhausted { StartForecast::Fails } else { StartForecast::Unknown };
        found.fault(CauseId::DiskFull, effect, format!("{subject} is full: {state}"), repair);
    } else {
        if is_low {
            found.warnings.push(format!(
                "{subject} has only {} free; etcd has allocated its next WAL segment, but the \
                 one after it needs 64 MB",
                humanize(free)
            ));
        }
        if !member.may_be_copy() {
            found.ruled_out.push(CauseId::DiskFull);
            if !is_read_only && member.settings.workload.is_none() {
                found.ruled_out.push(CauseId::StorageError);
            }
        }
    }
}

/// Returns the space that unfinished defragmentations take at `mount`. etcd keeps the partial copy
/// after a failure. Versions before 3.7 delete it at their next start.
fn defrag_copy_bytes(member: &ExaminedMember<'_>, mount: &Path) -> u64 {
    let root = &member.settings.root;
    let snap = member.data_dir.map(|it| root.confine(&it.join(layout::SNAP)));
    snap.iter()
        .filter(|snap| mount_point(snap).as_deref() == Some(mount))
        .flat_map(|snap| root.list(snap))
        .filter(|(name, _)| FileKind::of(name) == FileKind::DefragScratch)
        .filter_map(|(_, file)| file.metadata().ok())
        .map(|it| it.blocks() * 512)
        .sum()
}

/// Returns whether every mount of the file system at `mount` is read-only.
fn has_read_only_superblock(mount: &Path) -> bool {
    let topmost = procfs::mounts("self").into_iter().rfind(|entry| entry.point == mount);
    topmost.is_some_and(|entry| entry.has_read_only_superblock)
}
