//! Reads the backup and the data that a restore replaces, as far as its plan depends on them.

use std::path::{Path, PathBuf};

use super::{OldCluster, RestoreRequest};
use crate::base::disk::parent_of;
use crate::base::excerpt::Url;
use crate::format::data_dir::layout;
use crate::format::wal::has_segments;
use crate::inspect::restored::{
    current_members, has_kubernetes_keys, has_only_founding_entries, newest_revision,
    plausible_revision, stored_members,
};
use crate::inspect::{self, Database, MembersReport, OpenError, Opening};
use crate::maintain::{InitialCluster, Marker, OnDisk, wal_segments};
use crate::store::{self, ReplayOptions};

/// Returns whether a directory is known to have WAL segments.
pub(crate) fn holds_wal(directory: &Path) -> bool {
    matches!(has_segments(directory), Ok(true))
}

/// What decides whether the revision of a backup must be bumped.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct DataContent {
    /// The revision to which a bump is added.
    pub(crate) revision: u64,
    /// The API server keeps stale caches unless the revision rises.
    pub(crate) is_kubernetes: bool,
}

impl DataContent {
    pub(crate) fn of(database: &Database<'_>) -> Result<Self, OpenError> {
        let is_kubernetes = has_kubernetes_keys(database)?;
        Ok(Self { revision: newest_revision(database)?, is_kubernetes })
    }
}

/// A `member` directory, or one that a restore has set aside.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct OldMember {
    pub(crate) path: PathBuf,
    /// The directory of its segments, if the member has a separate WAL.
    pub(crate) wal: Option<PathBuf>,
    /// etcd's separate WAL directory, which also holds the segments of the other copies.
    wal_dir: Option<PathBuf>,
}

impl OldMember {
    /// Returns what etcd would start with, once a marker is settled. An empty `member` is no data.
    pub(crate) fn current(data_dir: &Path, wal_dir: Option<&Path>) -> Option<Self> {
        let path = data_dir.join(layout::MEMBER);
        let wal = wal_dir.map(Path::to_owned);
        let mut current = Self { path, wal: wal.clone(), wal_dir: wal };
        if let Ok(Some(marker)) = Marker::read(&OnDisk::default(), &current.path) {
            current = Self::set_aside(data_dir, wal_dir, &marker.old);
            if current.existing_wal().is_none() {
                current.wal = wal_dir.map(Path::to_owned);
            }
        }
        let is_empty = current.path.read_dir().is_ok_and(|mut entries| entries.next().is_none());
        (current.path.is_dir() && !is_empty).then_some(current)
    }

    /// Returns the data that a restore or an undo has kept under `name`.
    pub(crate) fn set_aside(data_dir: &Path, wal_dir: Option<&Path>, name: &str) -> Self {
        Self {
            path: data_dir.join(name),
            wal: wal_dir.map(|wal| wal.join(name)),
            wal_dir: wal_dir.map(Path::to_owned),
        }
    }

    /// Returns the data that a server has used last.
    ///
    /// No client has seen a restore that never ran, so the data that it has set aside counts instead.
    pub(crate) fn last_used(
        data_dir: &Path,
        wal_dir: Option<&Path>,
        opening: &Opening,
    ) -> Option<Self> {
        let current = Self::current(data_dir, wal_dir)?;
        if !current.is_unused_restore(opening) {
            return Some(current);
        }
        current.used_copies(layout::is_old_member, opening).into_iter().max_by_key(|old| {
            old.path.join(layout::DATABASE_IN_MEMBER).metadata().and_then(|it| it.modified()).ok()
        })
    }

    /// Returns the directories beside this one that a server has used, and whose name is accepted.
    fn used_copies(&self, accepts: fn(&str) -> bool, opening: &Opening) -> Vec<Self> {
        let data_dir = parent_of(&self.path);
        let entries = data_dir.read_dir().into_iter().flatten().flatten();
        let names = entries.filter_map(|entry| entry.file_name().into_string().ok());
        let copies = names
            .filter(|name| accepts(name))
            .map(|name| Self::set_aside(data_dir, self.wal_dir.as_deref(), &name));
        let has_files = |old: &Self| old.path.read_dir().is_ok_and(|mut it| it.next().is_some());
        copies.filter(|old| has_files(old) && !old.is_unused_restore(opening)).collect()
    }

    /// Returns whether the directory that etcd reads as its WAL is known to have no segments.
    pub(crate) fn lacks_wal(&self) -> bool {
        let wal = self.wal.clone().unwrap_or_else(|| self.path.join(layout::WAL_NAME));
        wal_segments(&OnDisk::default(), &wal).is_ok_and(|names| names.is_empty())
    }

    /// Says why the WAL cannot be shown to continue the database, unless that is unreadable.
    pub(crate) fn wal_mismatch(&self, opening: &Opening) -> Option<String> {
        let opening = &Opening { timeout: None, ..opening.clone() };
        let database = MembersReport::of_file(&inspect::database_path(&self.path), opening).ok()?;
        let stored = database.database.as_ref().ok()?;
        let log = inspect::unapplied(&self.path, self.wal.as_deref(), stored.index)?;
        if let Err(error) = log.ahead {
            return Some(error.to_string());
        }
        let writer = log.metadata?.node_id;
        if stored.members.is_empty() || stored.members.contains_key(&writer) {
            return None;
        }
        Some(format!("it belongs to the unknown member {writer:x}"))
    }

    /// Returns whether this is a restore that was killed before it took the place of `member`.
    pub(crate) fn is_abandoned_restore(&self, opening: &Opening) -> bool {
        // With a separate WAL, the new files never have the name of old ones.
        if self.wal.is_some() {
            return false;
        }
        // A server does not change the time of these directories.
        let created = |path: &Path| path.metadata().and_then(|it| it.modified()).ok();
        let member = created(&parent_of(&self.path).join(layout::MEMBER));
        member.is_some() && created(&self.path) > member && self.is_unused_restore(opening)
    }

    /// An earlier restore may have kept the WAL inside the member, before it became separate.
    fn existing_wal(&self) -> Option<&Path> {
        self.wal.as_deref().filter(|wal| wal.exists())
    }

    /// Returns the number of entries that only the WAL has, if it is readable.
    fn unapplied(&self, applied: u64) -> Option<u64> {
        Some(inspect::unapplied(&self.path, self.existing_wal(), applied)?.ahead.ok()?.entries)
    }

    /// A restore logs one entry per member in term 1. The first election adds another.
    fn is_unused_restore(&self, opening: &Opening) -> bool {
        let read = |database: &Database<'_>| {
            Ok::<_, OpenError>((inspect::applied(database), has_only_founding_entries(database)?))
        };
        let found = inspect::with_database(&self.path, opening, read);
        matches!(found, Ok((applied, true)) if self.unapplied(applied) == Some(0))
    }

    pub(crate) fn members(&self, opening: &Opening) -> Option<MembersReport> {
        match self.existing_wal() {
            Some(wal) => inspect::members(&self.path, Some(wal), opening).ok(),
            None => current_members(&self.path, opening),
        }
    }

    /// Like [`Self::own_revision`], and also counts the restores that have run and were undone.
    pub(crate) fn revision(&self, exact_from: u64, opening: &Opening) -> Option<u64> {
        let own = self.own_revision(exact_from, opening)?;
        let undone = self.used_copies(layout::is_undone_member, opening);
        Some(
            undone.iter().filter_map(|it| it.own_revision(exact_from, opening)).fold(own, u64::max),
        )
    }

    /// Returns the highest revision that this data can have served, or `None` if its database is
    /// missing or damaged. A result below `exact_from` can be too high, which saves a replay.
    pub(crate) fn own_revision(&self, exact_from: u64, opening: &Opening) -> Option<u64> {
        let read = |database: &Database<'_>| {
            Ok::<_, OpenError>((plausible_revision(database)?, inspect::applied(database)))
        };
        let (stored, applied) = inspect::with_database(&self.path, opening, read).ok()?;
        let stored = stored?;
        // Compute an upper bound of the revision. Each entry that is only in the WAL can add one
        // revision.
        let bound = stored.saturating_add(self.unapplied(applied).unwrap_or(0));
        if bound < exact_from || bound == stored {
            return Some(bound);
        }
        let options = ReplayOptions { no_mmap: opening.no_mmap, wait: None };
        Some(match store::replay(&self.path, self.existing_wal(), options) {
            // Add a revision for each entry that the replay omits, because other members may have
            // committed it.
            Ok(replayed) => replayed.view.revision().unsigned_abs() + (replayed.last - replayed.to),
            Err(_) => bound,
        })
    }

    /// Reads what `request` must be compared with.
    pub(crate) fn cluster(&self, request: &RestoreRequest<'_>, opening: &Opening) -> OldCluster {
        let members = self.members(opening);
        let members = members.as_ref();
        let former = members.and_then(|it| former_member(it, request.cluster, request.name));
        OldCluster {
            revision: self.revision(request.lowest_revision(), opening),
            id: members.and_then(|it| Some(it.writer?.cluster_id)),
            has_peers: members.is_some_and(|it| stored_members(it).len() > 1),
            other_member: former.map(str::to_owned),
        }
    }
}

/// Returns the member of `cluster` that owned the old data, if that is not `name`.
///
/// A peer URL identifies a host better than a name does, so it decides first.
fn former_member<'c>(
    old: &MembersReport,
    cluster: &'c InitialCluster,
    name: &str,
) -> Option<&'c str> {
    let owner = stored_members(old).remove(&old.writer?.node_id)?;
    let old_urls = owner.peer_url_list();
    let has_old_url = |member: &&str| {
        let urls = cluster.urls(member).unwrap_or_default();
        urls.iter().any(|url| Url::new(url.to_string()).is_among(&old_urls))
    };
    let has_old_name = |member: &&str| owner.name.as_deref() == Some(*member);
    let former = cluster.names().find(has_old_url).or_else(|| cluster.names().find(has_old_name));
    former.filter(|former| *former != name)
}
