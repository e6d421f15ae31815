//! Raises or lowers the storage version of a data directory.
//!
//! ```text
//!  bucket meta                3.5                3.6                    3.7
//!  storageVersion             absent             3.6.0                  3.7.0
//!  term                       present            present                present
//! ```
//! Nothing else differs in the database. A downgrade also checks the WAL entries after the newest
//! snapshot record, because the older server must be able to apply them. The rules are those of
//! etcdutl 3.7.

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use super::lock::{Access, LockError, lock_database};
use crate::base::disk::{self, Storage};
use crate::base::release::MIGRATABLE;
use crate::format::bolt::{self, Db, Options, Reader, Tx};
use crate::format::data_dir::DataDir;
use crate::format::schema::{Bucket, Meta, StorageVersion, Undecodable, Version, keys};
use crate::format::wal::{self, Entry, EntryPayload, PayloadError, Start};
use crate::pb::etcdserverpb::InternalRaftRequest;

const NEWEST_VERSION: (i64, i64) = (3, MIGRATABLE.newest);
/// The oldest storage version that a migration can target, as major and minor version. The caller
/// must reject an older target, because [`plan`] and [`migrate()`] do not.
pub const OLDEST_TARGET_VERSION: (i64, i64) = (3, MIGRATABLE.oldest);

/// A migration failed. The directory is unchanged, unless the final commit failed partway.
#[derive(Debug, thiserror::Error)]
pub enum MigrateError {
    #[error(transparent)]
    Lock(#[from] LockError),
    #[error(transparent)]
    Disk(#[from] disk::Error),
    #[error(transparent)]
    Read(#[from] bolt::Error),
    #[error(transparent)]
    Write(#[from] bolt::WriteError),
    #[error("{}: {source}", file.display())]
    Schema { file: PathBuf, source: Undecodable },
    /// The database has no storage version and no term. It is new, or from etcd 3.4.
    #[error("missing term information")]
    Unmarked,
    #[error("{0}")]
    Obstacle(Box<Obstacle>),
    #[error("failed to open wal: {0}")]
    OpenLog(wal::Error),
    /// The WAL is read from the snapshot at `index`, but every segment's name has a higher index.
    #[error("failed to open wal: no WAL segment begins at or before index {index}")]
    NoSegment { index: u64 },
    #[error("failed to read wal: {}: byte {offset}: {problem}", file.display())]
    ReadLog { file: PathBuf, offset: u64, problem: String },
    /// The WAL is read from the snapshot at `index`, but has no record of that snapshot.
    #[error(
        "failed to read wal: {}: the snapshot record at index {index} is missing", folder.display()
    )]
    NoStart { folder: PathBuf, index: u64 },
}

impl MigrateError {
    /// Returns whether waiting for the database's lock timed out.
    pub fn is_locked(&self) -> bool {
        matches!(self, Self::Lock(error) if error.is_locked())
    }

    /// Returns the underlying disk error, if there is one.
    pub fn disk(&self) -> Option<&disk::Error> {
        match self {
            Self::Disk(error) | Self::Lock(LockError::Disk(error)) => Some(error),
            Self::Read(error) => error.disk(),
            Self::Write(error) => error.disk(),
            _ => None,
        }
    }
}

/// A problem that blocks a migration unless it is forced. The messages follow etcdutl's.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Obstacle {
    /// The migration passes through unsupported versions. `step` is the first of them.
    Unsupported { step: Version },
    /// The migration would change the major version.
    Major,
    /// WAL entry `index` needs a newer version than the target.
    Log { needs: Version, target: Version, index: u64 },
    /// WAL entry `index` is not a valid request.
    NoRequest { index: u64 },
}

impl fmt::Display for Obstacle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let plan = "cannot create migration plan";
        match self {
            Self::Unsupported { step } => {
                write!(f, "{plan}: version \"{step}\" is not supported")
            }
            Self::Major => write!(f, "{plan}: changing major storage version is not supported"),
            Self::Log { needs, target, .. } => write!(
                f,
                "cannot downgrade storage, WAL contains newer entries, as the target version \
                 ({target}) is lower than the version ({needs}) detected from WAL logs"
            ),
            Self::NoRequest { index } => {
                write!(f, "WAL entry {index} is not a valid request, so no server can apply it")
            }
        }
    }
}

/// The steps of a migration, and the problems found while planning it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Plan {
    pub current: Version,
    pub target: Version,
    /// The versions to pass through, ending with the target. Empty if there is no step to take.
    pub steps: Vec<Version>,
    /// The problems that block the migration unless it is forced.
    pub obstacles: Vec<Obstacle>,
    /// Problems that etcdutl ignores, but that would stop a server of the target version.
    pub warnings: Vec<String>,
}

/// The result of a migration.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Migrated {
    pub plan: Plan,
    /// Whether anything was written.
    pub changed: bool,
}

/// Plans a migration of `directory` to `target` without changing anything.
pub fn plan(
    storage: &Arc<dyn Storage>,
    directory: &DataDir,
    target: &Version,
    wait: Duration,
) -> Result<Plan, MigrateError> {
    let file = lock_database(&**storage, &directory.database(), Access::Read, wait)?;
    let image = file.window(file.length()?)?;
    build_plan(&**storage, directory, Reader::open(&*image)?.tx(), target)
}

/// Migrates `directory` to `target`. With `force`, obstacles are ignored.
pub fn migrate(
    storage: &Arc<dyn Storage>,
    directory: &DataDir,
    target: &Version,
    force: bool,
    wait: Duration,
) -> Result<Migrated, MigrateError> {
    let file = lock_database(&**storage, &directory.database(), Access::Write, wait)?;
    let image = file.window(file.length()?)?;
    let plan = build_plan(&**storage, directory, Reader::open(&*image)?.tx(), target)?;
    drop(image);
    if plan.steps.is_empty() && plan.obstacles.is_empty() {
        return Ok(Migrated { plan, changed: false });
    }
    if !force && let Some(obstacle) = plan.obstacles.first() {
        return Err(MigrateError::Obstacle(Box::new(obstacle.clone())));
    }
    let mut db = Db::of_handle(file, &Options { headroom: 0, ..Options::default() })?;
    let mut tx = db.begin()?;
    let meta = tx.bucket_or_create(Bucket::Meta.name().as_bytes())?;
    if (target.major, target.minor) < (3, 6) {
        tx.delete(meta, keys::STORAGE_VERSION)?;
    } else {
        tx.put(meta, keys::STORAGE_VERSION, target.to_string().as_bytes())?;
    }
    tx.commit()?;
    Ok(Migrated { plan, changed: true })
}

fn storage_version(tx: Tx<'_>) -> Result<Version, MigrateError> {
    let mut meta = Meta::default();
    if let Some(bucket) = tx.bucket(Bucket::Meta.name().as_bytes())? {
        let mut cursor = bucket.cursor();
        cursor.first()?;
        while let Some(entry) = cursor.entry()? {
            if let Err(source) = meta.take(entry.key, entry.value)
                && entry.key != keys::STORAGE_VERSION
            {
                let file = tx.reader().image().path().to_owned();
                return Err(MigrateError::Schema { file, source });
            }
            cursor.forward()?;
        }
    }
    match meta.version() {
        StorageVersion::Stored(version) => Ok(version),
        StorageVersion::V3_5 => Ok(Version::new(3, 5, 0)),
        StorageVersion::Unmarked => Err(MigrateError::Unmarked),
    }
}

fn cluster_version(tx: Tx<'_>) -> Option<Version> {
    let bucket = tx.bucket(Bucket::Cluster.name().as_bytes()).ok()??;
    Version::parse(str::from_utf8(&bucket.get(keys::CLUSTER_VERSION).ok()??).ok()?)
}

fn build_plan(
    storage: &dyn Storage,
    directory: &DataDir,
    tx: Tx<'_>,
    target: &Version,
) -> Result<Plan, MigrateError> {
    let current = storage_version(tx)?;
    let target = target.clone();
    let (from, to) = ((current.major, current.minor), (target.major, target.minor));
    let mut plan =
        Plan { current, target, steps: Vec::new(), obstacles: Vec::new(), warnings: Vec::new() };
    if let Some(cluster) = cluster_version(tx)
        && (cluster.major, cluster.minor) > to
    {
        let Version { major, minor, .. } = cluster;
        plan.warnings.push(format!(
            "etcd {}.{} will not start, because the cluster version is still {major}.{minor}; \
             start etcd {major}.{minor}, and first run \
             `ekctl downgrade enable {major}.{} --endpoints CLIENT_URLS`",
            to.0,
            to.1,
            minor - 1
        ));
    }
    if from == to {
        return Ok(plan);
    }
    // Like etcdutl, read the WAL before planning, for upgrades as well as downgrades.
    let requirements = WalRequirements::read(storage, directory.wal())?;
    if from.0 != to.0 {
        plan.obstacles.push(Obstacle::Major);
        return Ok(plan);
    }
    let mut minor = from.1;
    while minor != to.1 {
        let previous = minor;
        minor += if to.1 > minor { 1 } else { -1 };
        let step = Version::new(from.0, minor, 0);
        // As in etcdutl, a step up or down requires the higher of its two versions to be supported.
        let higher = previous.max(minor);
        let is_too_new = (from.0, higher) > NEWEST_VERSION;
        if is_too_new || (from.0, minor) < OLDEST_TARGET_VERSION {
            // Plan no further steps. A forced migration goes straight to the target.
            let step = if is_too_new { Version::new(from.0, higher, 0) } else { step };
            plan.obstacles.push(Obstacle::Unsupported { step });
            plan.steps.push(plan.target.clone());
            break;
        }
        plan.steps.push(step);
    }
    if to < from
        && let Some((needs, index)) = requirements.needs
        && (needs.major, needs.minor) > to
    {
        let target = plan.target.clone();
        plan.obstacles.push(Obstacle::Log { needs, target, index });
    }
    // As in etcdutl, an invalid request blocks a downgrade, but not an upgrade.
    match requirements.invalid_request {
        Some(index) if to < from => plan.obstacles.push(Obstacle::NoRequest { index }),
        Some(index) => plan.warnings.push(Obstacle::NoRequest { index }.to_string()),
        None => {}
    }
    if to >= (3, 7)
        && let Some(index) = requirements.v2_request
    {
        plan.warnings.push(format!(
            "WAL entry {index} is a v2 request, which can stop etcd 3.7; run `ekutl doctor` on the \
             data, with the exact release in --etcd-version"
        ));
    }
    Ok(plan)
}

/// What a server must support to apply the WAL entries after the newest snapshot record.
#[derive(Default)]
struct WalRequirements {
    /// The highest version that any entry needs, and the index of the first entry that needs it.
    needs: Option<(Version, u64)>,
    /// The index of the first v2 request.
    v2_request: Option<u64>,
    /// The index of the first invalid request.
    invalid_request: Option<u64>,
}

impl WalRequirements {
    fn read(storage: &dyn Storage, folder: &Path) -> Result<Self, MigrateError> {
        let all = wal::open_all_read_only(storage, folder).map_err(MigrateError::OpenLog)?;
        let failed = |error: &wal::ReadAllError, wal: &wal::Wal, start| {
            let (at, problem) = error.message(start);
            let file = wal.path(at.segment).to_owned();
            MigrateError::ReadLog { file, offset: at.offset, problem }
        };
        let snapshots =
            wal::valid_snapshots(&all).map_err(|error| failed(&error, &all, Start::default()))?;
        let newest = snapshots.last().cloned().unwrap_or_default();
        let start = Start { index: newest.index, term: newest.term };
        // Like etcd, select the segments by their file names.
        let wal =
            wal::open_read_only_from(storage, folder, start.index).map_err(
                |error| match error {
                    wal::Error::NotFound { index, .. } => MigrateError::NoSegment { index },
                    error => MigrateError::OpenLog(error),
                },
            )?;
        let summary = wal::read_all(&wal, start).map_err(|error| failed(&error, &wal, start))?;
        if !summary.found_start {
            let folder = folder.to_owned();
            let index = start.index;
            return Err(MigrateError::NoStart { folder, index });
        }
        let mut requirements = Self::default();
        summary.try_each_entry_above::<MigrateError>(&wal, 0, |entry| {
            requirements.entry(entry);
            Ok(())
        })?;
        Ok(requirements)
    }

    fn entry(&mut self, entry: &Entry<'_>) {
        let request = match EntryPayload::decode(entry) {
            Ok(EntryPayload::V3(request)) => request,
            Ok(EntryPayload::Empty | EntryPayload::ConfChange) | Err(PayloadError::Kind(_)) => {
                return;
            }
            Ok(EntryPayload::V2(request)) if request.path.is_some() => {
                self.v2_request.get_or_insert(entry.index);
                return;
            }
            Ok(EntryPayload::V2(_)) | Err(PayloadError::Decode(_)) => {
                self.invalid_request.get_or_insert(entry.index);
                return;
            }
        };
        let needs = needed_by(&request);
        if self.needs.as_ref().is_none_or(|(highest, _)| (highest.major, highest.minor) < needs) {
            self.needs = Some((Version::new(needs.0, needs.1, 0), entry.index));
        }
    }
}

/// Returns the oldest etcd version that understands `request`.
fn needed_by(request: &InternalRaftRequest) -> (i64, i64) {
    if let Some(test) = &request.downgrade_version_test {
        let carried = Version::parse(&test.ver).map(|version| (version.major, version.minor));
        return carried.unwrap_or((3, 6)).max((3, 6));
    }
    let password =
        request.auth_user_add.as_ref().is_some_and(|add| !add.hashed_password.is_empty())
            || request
                .auth_user_change_password
                .as_ref()
                .is_some_and(|change| !change.hashed_password.is_empty());
    if password
        || request.auth_status.is_some()
        || request.cluster_version_set.is_some()
        || request.cluster_member_attr_set.is_some()
        || request.downgrade_info_set.is_some()
    {
        return (3, 5);
    }
    if request.lease_checkpoint.is_some() { (3, 4) } else { (3, 0) }
}
