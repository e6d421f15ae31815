//! Checks that etcd would use the restored files, and that they replace nothing that is in use.

use std::fs::File;
use std::io;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use rustix::process::{FlockType, fcntl_getlk, geteuid};

use crate::data_dir::{LOCK_FILE, layout};
use crate::disk::{OnDisk, Storage as _, parent_of};
use crate::maintain::{InPlaceError, Restore, RestoreError, RestoreOptions, expect_stopped};

#[derive(Debug, thiserror::Error)]
pub(crate) enum TargetError {
    #[error("{}: {}", path.display(), crate::tls::io_text(source))]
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
    #[error("--in-place cannot replace a data directory and a separate WAL directory atomically")]
    SeparateWal,
    #[error("--in-place cannot replace the link or mount point {} atomically", path.display())]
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
    adopts_directory: bool,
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
        let options = RestoreOptions { image: None, adopt_directory: adopts_directory };
        options.check_target(&OnDisk::default(), &plan)?;
        Ok(Self { plan, adopts_directory })
    }

    pub(crate) fn plan(&self) -> &Restore<'a> {
        &self.plan
    }

    pub(super) fn adopts_directory(&self) -> bool {
        self.adopts_directory
    }
}

/// The data directory of a stopped member, which this user may replace.
pub(crate) struct InPlaceTarget<'a>(&'a Path);

impl<'a> InPlaceTarget<'a> {
    /// Waits up to `wait` for the member to exit. A `wait` of zero waits forever.
    pub(crate) fn check(
        data_dir: &'a Path,
        wal_dir: Option<&Path>,
        wait: Option<Duration>,
    ) -> Result<Self, TargetError> {
        // Another user may not even see what is in the directory.
        if let Some(owner) = other_owner(data_dir) {
            return Err(TargetError::OtherOwner { data_dir: data_dir.to_owned(), owner });
        }
        check_replaceable(data_dir, wal_dir)?;
        expect_stopped(&OnDisk::default(), data_dir, wait)?;
        expect_no_ekd(data_dir, wait)?;
        Ok(Self(data_dir))
    }

    pub(super) fn data_dir(&self) -> &'a Path {
        self.0
    }
}

/// Returns the owner of the data, if this process is neither that user nor root.
pub(crate) fn other_owner(data_dir: &Path) -> Option<u32> {
    let found = data_dir.join(layout::MEMBER).metadata().or_else(|_| data_dir.metadata());
    let (owner, user) = (found.ok()?.uid(), geteuid());
    (!user.is_root() && user.as_raw() != owner).then_some(owner)
}

/// Checks that an exchange of `member` replaces all the data that etcd reads from `data_dir`.
pub(crate) fn check_replaceable(
    data_dir: &Path,
    wal_dir: Option<&Path>,
) -> Result<(), TargetError> {
    let missing = |source| TargetError::Missing { path: data_dir.to_owned(), source };
    data_dir.metadata().map_err(missing)?;
    check_level(data_dir)?;
    let [member, snap, wal] =
        [layout::MEMBER, layout::SNAP, layout::WAL].map(|it| data_dir.join(it));
    let disk = OnDisk::default();
    if wal_dir.is_some_and(|wal_dir| disk.resolve(wal_dir) != disk.resolve(&wal)) {
        return Err(TargetError::SeparateWal);
    }
    for path in [&member, &snap, &wal] {
        if is_link_or_mount(path) {
            return Err(TargetError::Link { path: path.clone() });
        }
    }
    // A user who cannot search `member` does not know that the WAL is missing.
    if wal_dir.is_none() && member.exists() && matches!(wal.try_exists(), Ok(false)) {
        return Err(TargetError::NoWal { wal });
    }
    Ok(())
}

/// Returns whether a rename of the directory `path` would fail, or would leave its files behind.
pub(crate) fn is_link_or_mount(path: &Path) -> bool {
    // A final slash would make the lookup follow a link.
    let Ok(found) = path.components().as_path().symlink_metadata() else { return false };
    found.is_symlink() || path.join("..").metadata().is_ok_and(|above| above.dev() != found.dev())
}

/// Rejects a path that is one level below or above a data directory. etcd would not read the result.
fn check_level(path: &Path) -> Result<(), TargetError> {
    let has_member = path.join(layout::MEMBER).is_dir();
    let resolved = OnDisk::default().resolve(path);
    let is_member = match resolved.ends_with(layout::MEMBER) {
        true => has_member_files(path),
        // A data directory can have its WAL in `wal`, so only the database proves a renamed one.
        false => !has_member && path.join(layout::DATABASE_IN_MEMBER).is_file(),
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
    match inner.is_empty() {
        true => Ok(()),
        false => Err(TargetError::AboveDataDirectory { path: path.to_owned(), inner }),
    }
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
        let error = crate::disk::Error::Io { file: path.clone(), source };
        TargetError::Restore(error.into())
    };
    let (file, start) = (File::open(&path).map_err(failed)?, Instant::now());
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
