//! Checks that etcd would use the restored files, and that they replace nothing that is in use.

use std::fs::{File, TryLockError};
use std::io;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use rustix::process::{FlockType, fcntl_getlk, geteuid};

use crate::base::disk::{OnDisk, Storage as _, parent_of};
use crate::format::data_dir::{LOCK_FILE, layout};
use crate::maintain::{
    InPlaceError, Marker, Occupant, Restore, RestoreError, check_target, expect_stopped,
    settle_interrupted, undo_restore,
};

#[derive(Debug, thiserror::Error)]
pub(crate) enum TargetError {
    #[error("{}: {}", path.display(), crate::base::tls::io_text(source))]
    Missing { path: PathBuf, source: io::Error },
    #[error("a running ekd uses {}", data_dir.display())]
    Held { data_dir: PathBuf },
    /// `data_dir` is the directory around it.
    #[error("{} is a member directory, not a data directory", path.display())]
    MemberDirectory { path: PathBuf, data_dir: PathBuf },
    /// `inner` is not empty.
    #[error(
        "{} is not a data directory: it has no `member`, but {} has",
        path.display(), inner[0].display()
    )]
    AboveDataDirectory { path: PathBuf, inner: Vec<PathBuf> },
    #[error("the data in {} belongs to user {owner}", data_dir.display())]
    OtherOwner { data_dir: PathBuf, owner: u32 },
    #[error("{} has no `member`, so it may not be etcd's data directory", data_dir.display())]
    NoMember { data_dir: PathBuf },
    #[error("the WAL directory {} is missing", wal.display())]
    MissingWal { wal: PathBuf },
    #[error("cannot replace the link or mount point {} atomically", path.display())]
    Link { path: PathBuf },
    #[error("{} is missing, so etcd may keep its WAL elsewhere", wal.display())]
    NoWal { wal: PathBuf },
    #[error(transparent)]
    Restore(#[from] RestoreError),
    #[error(transparent)]
    InPlace(#[from] InPlaceError),
}

/// The free directories of one new member.
pub(crate) struct NewTarget<'a> {
    plan: Restore<'a>,
}

impl<'a> NewTarget<'a> {
    pub(crate) fn check(plan: Restore<'a>) -> Result<Self, TargetError> {
        check_level(plan.data_dir)?;
        expect_no_ekd(plan.data_dir, None)?;
        Self::check_free(plan, true)
    }

    /// Applies only etcdutl's rule: the directories must be missing or empty.
    pub(crate) fn check_as_etcdutl(plan: Restore<'a>) -> Result<Self, TargetError> {
        Self::check_free(plan, false)
    }

    fn check_free(plan: Restore<'a>, adopts_directory: bool) -> Result<Self, TargetError> {
        let plan = Restore { adopts_directory, ..plan };
        check_target(&OnDisk::default(), &plan)?;
        Ok(Self { plan })
    }

    pub(crate) fn plan(&self) -> &Restore<'a> {
        &self.plan
    }
}

/// Where a member keeps its data.
#[derive(Debug, Clone, Copy)]
pub(crate) struct MemberDirectories<'a> {
    pub(crate) data_dir: &'a Path,
    /// etcd's `--wal-dir`. The path of `member/wal` confirms that etcd has none.
    pub(crate) wal_dir: Option<&'a Path>,
    /// The paths are from etcd's configuration, so a missing data directory is no typing error.
    pub(crate) is_configured: bool,
}

/// The directories of a member that may be running, which this user may replace.
#[derive(Debug, Clone)]
pub(crate) struct MemberPaths<'a> {
    pub(crate) data_dir: &'a Path,
    /// The resolved WAL directory, if it is outside `member`.
    separate_wal: Option<PathBuf>,
}

impl<'a> MemberPaths<'a> {
    /// Only reads, and takes no lock.
    pub(crate) fn check(directories: MemberDirectories<'a>) -> Result<Self, TargetError> {
        let data_dir = directories.data_dir;
        // Check the owner first, because another user may not even be able to list the directory.
        if let Some(owner) = other_owner(data_dir) {
            return Err(TargetError::OtherOwner { data_dir: data_dir.to_owned(), owner });
        }
        // If the layout is wrong and an ekd is running, report the ekd, because it explains why
        // `member` is gone.
        let separate_wal = check_layout(directories)
            .map_err(|error| expect_no_ekd(data_dir, None).err().unwrap_or(error))?;
        let disk = OnDisk::default();
        let marker = Marker::read(&disk, &data_dir.join(layout::MEMBER));
        if let Some(marker) = marker.map_err(RestoreError::from)? {
            marker.expect_wal(&disk, separate_wal.as_deref())?;
        }
        Ok(Self { data_dir, separate_wal })
    }

    pub(crate) fn separate_wal(&self) -> Option<&Path> {
        self.separate_wal.as_deref()
    }

    /// Fails if an exchange of `member` would leave a part of the data behind.
    pub(crate) fn expect_no_link(&self) -> Result<(), TargetError> {
        expect_no_link(self.data_dir)
    }
}

/// The directories of a stopped member.
pub(crate) struct InPlaceTarget<'a> {
    pub(super) paths: MemberPaths<'a>,
    /// Keeps other restores out of the data directory.
    _lock: Option<File>,
}

impl<'a> InPlaceTarget<'a> {
    /// Also settles an interrupted restore or undo, so that every later check sees whole data.
    ///
    /// Waits up to `wait` for the member to exit. A `wait` of zero waits forever.
    pub(crate) fn lock(
        paths: &MemberPaths<'a>,
        wait: Option<Duration>,
    ) -> Result<Self, TargetError> {
        let disk = OnDisk::default();
        let lock = lock_directory(paths.data_dir)?;
        settle_interrupted(&disk, paths.data_dir, paths.separate_wal())?;
        expect_stopped(&disk, paths.data_dir, paths.separate_wal(), wait)?;
        expect_no_ekd(paths.data_dir, wait)?;
        Ok(Self { paths: paths.clone(), _lock: lock })
    }

    /// Makes the directory `old_name` the member again. Returns the new name of the current one.
    pub(crate) fn undo(&self, old_name: &str) -> Result<String, TargetError> {
        let paths = &self.paths;
        paths.expect_no_link()?;
        Ok(undo_restore(&OnDisk::default(), paths.data_dir, paths.separate_wal(), old_name)?)
    }
}

/// Returns `None` if the directory is missing, or its file system has no locks.
fn lock_directory(data_dir: &Path) -> Result<Option<File>, RestoreError> {
    let Ok(directory) = File::open(data_dir) else { return Ok(None) };
    match directory.try_lock() {
        Ok(()) => Ok(Some(directory)),
        Err(TryLockError::WouldBlock) => Err(RestoreError::Occupied {
            data_dir: data_dir.to_owned(),
            occupant: Occupant::Running,
        }),
        Err(TryLockError::Error(_)) => Ok(None),
    }
}

/// Returns the owner of the data, if this process is neither that user nor root.
pub(crate) fn other_owner(data_dir: &Path) -> Option<u32> {
    let found = data_dir.join(layout::MEMBER).metadata().or_else(|_| data_dir.metadata());
    let owner = found.ok()?.uid();
    let user = geteuid();
    (!user.is_root() && user.as_raw() != owner).then_some(owner)
}

/// Checks that a restore in place replaces all the data that etcd reads. Returns the WAL directory,
/// if it is outside `member`.
pub(crate) fn check_replaceable(
    directories: MemberDirectories<'_>,
) -> Result<Option<PathBuf>, TargetError> {
    match check_layout(directories) {
        // A wrong directory is the likelier cause, so it comes first.
        Err(
            error @ (TargetError::Missing { .. }
            | TargetError::MemberDirectory { .. }
            | TargetError::AboveDataDirectory { .. }),
        ) => Err(error),
        found => expect_no_link(directories.data_dir).and(found),
    }
}

fn expect_no_link(data_dir: &Path) -> Result<(), TargetError> {
    for name in [layout::MEMBER, layout::SNAP, layout::WAL] {
        let path = data_dir.join(name);
        // A linked WAL counts as a separate one.
        let is_linked_wal = name == layout::WAL && path.is_symlink();
        if !is_linked_wal && is_link_or_mount(&path) {
            return Err(TargetError::Link { path });
        }
    }
    Ok(())
}

fn check_layout(directories: MemberDirectories<'_>) -> Result<Option<PathBuf>, TargetError> {
    let MemberDirectories { data_dir, wal_dir, is_configured } = directories;
    match data_dir.metadata() {
        Err(error) if error.kind() == io::ErrorKind::NotFound && is_configured => {}
        Err(source) => return Err(TargetError::Missing { path: data_dir.to_owned(), source }),
        Ok(_) => check_level(data_dir)?,
    }
    let [member, wal] = [layout::MEMBER, layout::WAL].map(|it| data_dir.join(it));
    if let Some(separate) = find_separate_wal(data_dir, wal_dir)? {
        // Refuse if the separate WAL directory is missing. Its disk may be unmounted, and mounting
        // it would bring the old WAL back.
        if matches!(separate.try_exists(), Ok(false)) && (member.exists() || !is_configured) {
            return Err(TargetError::MissingWal { wal: separate });
        }
        return Ok(Some(separate));
    }
    // Count a path as missing only if the lookup succeeds. A user who cannot search a directory
    // does not know that something is missing from it.
    let is_missing = |path: &Path| matches!(path.try_exists(), Ok(false));
    match wal_dir {
        None if is_missing(&member) && !is_configured => {
            Err(TargetError::NoMember { data_dir: data_dir.to_owned() })
        }
        None if member.is_dir() && is_missing(&wal) => Err(TargetError::NoWal { wal }),
        _ => Ok(None),
    }
}

/// Returns `wal_dir` unless it is `member/wal`, and otherwise the target of that link.
fn find_separate_wal(
    data_dir: &Path,
    wal_dir: Option<&Path>,
) -> Result<Option<PathBuf>, RestoreError> {
    let disk = OnDisk::default();
    let member = data_dir.join(layout::MEMBER);
    // The link is in the displaced member while a marker blocks the directory.
    let old = Marker::read(&disk, &member)?.map(|marker| data_dir.join(marker.displaced()));
    let inside = old.as_ref().unwrap_or(&member).join(layout::WAL_NAME);
    // Only the parent is resolved, because the last part can be the link.
    let is_default = |path: &Path| {
        path.ends_with(layout::WAL_NAME) && disk.resolve(parent_of(path)) == disk.resolve(&member)
    };
    let separate = match (wal_dir.filter(|path| !is_default(path)), inside.read_link()) {
        (Some(wal_dir), _) => disk.resolve(wal_dir),
        (None, Ok(target)) => disk.resolve(&parent_of(&inside).join(target)),
        (None, Err(_)) => return Ok(None),
    };
    let member_path = disk.resolve(&member);
    if separate == member_path.join(layout::WAL_NAME) {
        Ok(None)
    } else if separate.starts_with(&member_path) {
        Err(RestoreError::WalInside { wal_dir: separate, member })
    } else if member_path.starts_with(&separate) {
        Err(RestoreError::WalAbove { wal_dir: separate, data_dir: data_dir.to_owned() })
    } else {
        Ok(Some(separate))
    }
}

/// Returns whether a rename of the directory `path` would fail, or would leave its files behind.
fn is_link_or_mount(path: &Path) -> bool {
    // Strip a final slash, which would make the lookup follow a link.
    let Ok(found) = path.components().as_path().symlink_metadata() else { return false };
    found.is_symlink() || path.join("..").metadata().is_ok_and(|above| above.dev() != found.dev())
}

/// Rejects a path that is one level below or above a data directory. etcd would not read the result.
fn check_level(path: &Path) -> Result<(), TargetError> {
    let has_member = path.join(layout::MEMBER).exists();
    let resolved = OnDisk::default().resolve(path);
    let is_member = if resolved.ends_with(layout::MEMBER) {
        has_member_files(path)
    } else {
        // A data directory can have its WAL in `wal`, so only the database proves a renamed one.
        !has_member && path.join(layout::DATABASE_IN_MEMBER).is_file()
    };
    if is_member {
        let spelled = if path.file_name() == resolved.file_name() { path } else { &resolved };
        let data_dir = parent_of(spelled).to_owned();
        return Err(TargetError::MemberDirectory { path: path.to_owned(), data_dir });
    }
    if has_member {
        return Ok(());
    }
    let entries = path.read_dir().into_iter().flatten().flatten().map(|entry| entry.path());
    let mut inner = Vec::from_iter(entries.filter(|it| has_member_files(&it.join(layout::MEMBER))));
    inner.sort();
    if inner.is_empty() {
        return Ok(());
    }
    Err(TargetError::AboveDataDirectory { path: path.to_owned(), inner })
}

fn has_member_files(member: &Path) -> bool {
    member.join(layout::SNAP_NAME).is_dir() || member.join(layout::WAL_NAME).is_dir()
}

/// A background `ekd` keeps serving its open files after someone has moved `member` away.
fn expect_no_ekd(data_dir: &Path, wait: Option<Duration>) -> Result<(), TargetError> {
    const RETRY_INTERVAL: Duration = Duration::from_millis(50);
    let path = data_dir.join(LOCK_FILE);
    if !path.is_file() {
        return Ok(());
    }
    let failed = |source| {
        let error = crate::base::disk::Error::Io { file: path.clone(), source };
        TargetError::Restore(error.into())
    };
    let file = File::open(&path).map_err(failed)?;
    let start = Instant::now();
    // Asking for the holder takes no lock, so it cannot disturb a server that starts.
    let holder = || fcntl_getlk(&file, &FlockType::ReadLock.into());
    while holder().map_err(|errno| failed(errno.into()))?.is_some() {
        if wait.is_none_or(|wait| !wait.is_zero() && start.elapsed() >= wait) {
            return Err(TargetError::Held { data_dir: data_dir.to_owned() });
        }
        std::thread::sleep(RETRY_INTERVAL);
    }
    Ok(())
}
