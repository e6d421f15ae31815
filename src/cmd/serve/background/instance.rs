//! `ekd.instance`, the file in which a directory keeps the facts of its last start.
//!
//! The file is JSON, and a stored format. It holds no password. Its settings can name any address
//! and any file, so they count only if this user owns the file and its mode is 600. Git stores
//! neither, so a cloned repository cannot choose them.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, ErrorKind, Read as _, Write as _};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::time::{SystemTime, UNIX_EPOCH};

use serde::{Deserialize, Serialize};

use super::error::{Error, at};
use super::paths::absolute;
use super::spec::InstanceSpec;
use crate::base::text::shell::quote_path;
use crate::cmd::serve::data_dir::entries;
use crate::format::data_dir::{INSTANCE_FILE, layout};
use crate::maintain::{AtomicFile, FileOwner};
use crate::server::wal_member_id;

const MAX_BYTES: u64 = 1 << 20;

#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Instance {
    /// The canonical path of the directory. It differs after a copy or a rename.
    pub(super) directory: String,
    #[serde(flatten)]
    pub(super) spec: InstanceSpec,
    pub(super) endpoint: String,
    pub(super) log: Option<String>,
    /// The absolute path of a WAL outside the store.
    pub(super) wal_dir: Option<String>,
    /// The `snap` and WAL directories of the stores that `ekd` has created, oldest first.
    pub(super) created: Vec<DirectoryId>,
    /// The members of those stores. Copying other files into a directory keeps its identity.
    pub(super) members: Vec<u64>,
    /// The credentials that any start has generated, as paths below the directory.
    pub(super) generated: BTreeSet<String>,
    pub(super) is_cluster: bool,
    /// The hash of the seed that the store has loaded, which is empty if there was none.
    pub(super) seed: Option<String>,
}

pub(super) enum Stored {
    Missing,
    Trusted(Instance),
    /// Holds what the file claims, as far as it can be parsed.
    Untrusted(Instance),
}

impl Instance {
    pub(super) fn read(directory: &Path) -> Result<Stored, Error> {
        let path = directory.join(INSTANCE_FILE);
        match fs::symlink_metadata(&path) {
            Ok(metadata) if metadata.is_file() => {}
            Ok(_) => return Ok(Stored::Untrusted(Self::default())),
            Err(error)
                if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) =>
            {
                return Ok(Stored::Missing);
            }
            Err(error) => return Err(at(&path)(error)),
        }
        let file = File::open(&path).map_err(at(&path))?;
        let metadata = file.metadata().map_err(at(&path))?;
        let parsed = serde_json::from_reader(io::BufReader::new(file.take(MAX_BYTES)));
        if !is_trusted(&metadata) {
            return Ok(Stored::Untrusted(parsed.unwrap_or_default()));
        }
        parsed.map(Stored::Trusted).map_err(|error| at(&path)(error.into()))
    }

    /// Returns whether the file is one that another user trusts.
    pub(super) fn is_of_other_user(directory: &Path) -> bool {
        fs::symlink_metadata(directory.join(INSTANCE_FILE)).is_ok_and(|it| {
            it.uid() != rustix::process::geteuid().as_raw()
                && it.mode() & 0o7777 == AtomicFile::PRIVATE
        })
    }

    /// Returns `None` for a file that is missing, unreadable or not trusted.
    pub(super) fn read_trusted(directory: &Path) -> Option<Self> {
        if let Ok(Stored::Trusted(instance)) = Self::read(directory) {
            Some(instance)
        } else {
            None
        }
    }

    /// Returns whether this is the `snap` or the WAL directory of a recorded store.
    pub(super) fn has_created(&self, path: &Path) -> bool {
        self.has_directory(path) && wal_member_id(path).is_none_or(|id| self.members.contains(&id))
    }

    /// Like [`Self::has_created`], but the directory can have another member's files by now.
    pub(super) fn has_directory(&self, path: &Path) -> bool {
        !path.is_symlink() && DirectoryId::of(path).is_ok_and(|id| self.created.contains(&id))
    }

    /// Returns whether a restore in place has set the newest recorded store aside for a newer one.
    pub(super) fn is_restored(&self, store: &Path) -> bool {
        let Some([newest, _wal]) = self.created.last_chunk::<2>() else { return false };
        let is_newest = |old: &PathBuf| {
            old.file_name().is_some_and(|name| layout::is_old_member(&name.to_string_lossy()))
                && DirectoryId::of(&old.join(layout::SNAP_NAME)).is_ok_and(|id| id == *newest)
        };
        DirectoryId::of(&store.join(layout::SNAP)).is_ok_and(|id| id.born >= newest.born)
            && entries(store).iter().any(is_newest)
    }

    /// Records the store in `staged` too, which is about to replace the one in `directory`.
    pub(super) fn add_staged(&mut self, directory: &Path, staged: &Path) -> io::Result<()> {
        let parts =
            |member: PathBuf| [layout::SNAP_NAME, layout::WAL_NAME].map(|it| member.join(it));
        let paths = entries(directory).into_iter().flat_map(parts);
        let present = Vec::from_iter(paths.filter_map(|path| DirectoryId::of(&path).ok()));
        self.created.retain(|id| present.contains(id));
        self.wal_dir = None;
        self.add_store(staged)
    }

    fn add_store(&mut self, store: &Path) -> io::Result<()> {
        let wal = self.wal_dir.as_ref().map_or_else(|| store.join(layout::WAL), Into::into);
        self.created.extend([DirectoryId::of(&store.join(layout::SNAP))?, DirectoryId::of(&wal)?]);
        if let Some(id) = wal_member_id(&wal).filter(|id| !self.members.contains(id)) {
            self.members.push(id);
        }
        Ok(())
    }

    /// Replaces the file. The caller holds the lock of `directory`.
    ///
    /// `new_stores` has the data directories that this start has created. Without any, the earlier
    /// ones stay recorded.
    pub(super) fn save(mut self, directory: &Path, new_stores: &[&Path]) -> io::Result<Unsynced> {
        let previous = Self::read_trusted(directory);
        self.directory = absolute(directory.canonicalize()?);
        new_stores.iter().try_for_each(|store| self.add_store(store))?;
        if let Some(previous) = &previous {
            self.generated.extend(previous.generated.iter().cloned());
        }
        if let Some(previous) = &previous
            && new_stores.is_empty()
        {
            self.created.clone_from(&previous.created);
            self.members.clone_from(&previous.members);
            self.seed.clone_from(&previous.seed);
            // Record a restored store now, because the user can delete the old store, which is the
            // only sign of the restore.
            if previous.is_restored(directory) {
                self.add_store(directory)?;
            }
        }
        if previous.as_ref() == Some(&self) {
            return Ok(Unsynced(None));
        }
        self.write(directory)
    }

    pub(super) fn write(&self, directory: &Path) -> io::Result<Unsynced> {
        let (file, _) =
            AtomicFile::create_named(&directory.join(INSTANCE_FILE), AtomicFile::PRIVATE)?;
        // If root serves the store of another user, the record stays with that store.
        let mut file = file.owned_by(FileOwner::of_target(&directory.join(layout::SNAP)));
        file.write_all(&serde_json::to_vec_pretty(self)?)?;
        file.rename()?;
        Ok(Unsynced(Some(file)))
    }
}

/// Returns whether this user owns a file, and its mode is 600.
pub(super) fn is_trusted(file: &fs::Metadata) -> bool {
    file.uid() == rustix::process::geteuid().as_raw() && file.mode() & 0o7777 == AtomicFile::PRIVATE
}

/// Says why the record in `directory` is [`Stored::Untrusted`].
pub(super) fn describe_untrusted(directory: &Path) -> String {
    let path = quote_path(&directory.join(INSTANCE_FILE));
    format!("{path} is not trusted, because it is not your own file with mode 600")
}

/// A saved file that is not durable yet. The user does not have to wait for that.
#[must_use]
#[derive(Default)]
pub(in crate::cmd::serve) struct Unsynced(Option<AtomicFile>);

impl Unsynced {
    pub(in crate::cmd::serve) fn sync(self) {
        let Some(file) = self.0 else { return };
        if let Err(error) = file.file().sync_all().and_then(|()| file.sync_directory()) {
            tracing::warn!(%error, "cannot sync {INSTANCE_FILE}");
        }
    }
}

/// Tells a directory from a copy, and from another one that has taken its path.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct DirectoryId {
    inode: u64,
    /// Unix time in nanoseconds, if the file system records it. An inode number can be reused.
    born: Option<u64>,
}

impl DirectoryId {
    /// Does not follow a link.
    fn of(path: &Path) -> io::Result<Self> {
        let metadata = fs::symlink_metadata(path)?;
        let age = metadata.created().ok().and_then(|time| time.duration_since(UNIX_EPOCH).ok());
        Ok(Self { inode: metadata.ino(), born: age.and_then(|it| it.as_nanos().try_into().ok()) })
    }
}

/// Records a cluster that has become ready. `new_stores` is as for [`Instance::save`].
pub(in crate::cmd::serve) fn save_cluster(
    directory: &Path,
    endpoints: &str,
    new_stores: &[&Path],
    generated: BTreeSet<String>,
) -> io::Result<Unsynced> {
    let endpoint = endpoints.to_owned();
    Instance { endpoint, generated, is_cluster: true, ..Instance::default() }
        .save(directory, new_stores)
}

/// Adds the store of a member to the record of its cluster, if it was created after `since`.
pub(in crate::cmd::serve) fn add_cluster_store(
    directory: &Path,
    store: &Path,
    since: SystemTime,
) -> io::Result<()> {
    let born = store.join(layout::SNAP).metadata().and_then(|metadata| metadata.created());
    let is_new = born.is_ok_and(|born| born >= since) && store.join(layout::WAL).exists();
    if !is_new {
        return Ok(());
    }
    let Some(mut instance) = Instance::read_trusted(directory) else { return Ok(()) };
    instance.add_store(store)?;
    instance.write(directory).map(Unsynced::sync)
}
