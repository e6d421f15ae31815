//! Compares a restore with the data that it replaces.

use std::path::{Path, PathBuf};

use crate::data_dir::layout;
use crate::excerpt::Url;
use crate::inspect::restored::{
    has_kubernetes_keys, has_only_founding_entries, newest_revision, plausible_revision,
    stored_members,
};
use crate::inspect::{self, Database, MembersReport, OpenError, Opening};
use crate::maintain::InitialCluster;
use crate::store::{self, ReplayOptions};

/// What decides whether the revision of a backup must be bumped.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Content {
    /// The revision to which a bump is added.
    pub(crate) revision: u64,
    /// The API server keeps stale caches unless the revision rises.
    pub(crate) is_kubernetes: bool,
}

impl Content {
    pub(crate) fn of(database: &Database<'_>) -> Result<Self, OpenError> {
        let is_kubernetes = has_kubernetes_keys(database)?;
        Ok(Self { revision: newest_revision(database)?, is_kubernetes })
    }
}

/// Returns the data in `data_dir` that a server has used last.
///
/// No client has seen a restore that never ran, so the data that it has set aside counts instead.
pub(crate) fn last_used_member(data_dir: &Path, opening: &Opening) -> Option<PathBuf> {
    let member = data_dir.join(layout::MEMBER);
    if !member.exists() {
        return None;
    }
    if !is_unused_restore(&member, opening) {
        return Some(member);
    }
    let entries = data_dir.read_dir().into_iter().flatten().flatten();
    let set_aside = entries.filter(|it| it.file_name().to_str().is_some_and(layout::is_old_member));
    let used = set_aside.map(|entry| entry.path()).filter(|old| !is_unused_restore(old, opening));
    used.max_by_key(|old| {
        old.join(layout::DATABASE_IN_MEMBER).metadata().and_then(|it| it.modified()).ok()
    })
}

/// A restore logs one entry per member in term 1. The first election adds another.
fn is_unused_restore(member: &Path, opening: &Opening) -> bool {
    let read = |database: &Database<'_>| {
        Ok::<_, OpenError>((inspect::applied(database), has_only_founding_entries(database)?))
    };
    let Ok((applied, true)) = inspect::with_database(member, opening, read) else { return false };
    let beyond = inspect::unapplied(member, None, applied).and_then(|it| it.ahead.ok());
    beyond.is_some_and(|count| count.entries == 0)
}

/// How the revision of the old data compares with a restore.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum OldRevision {
    /// The bumped revision is high enough, or there is no old data.
    Passed,
    /// The old data has reached this revision, and the bump does not cover it.
    Ahead(u64),
    /// The old database is missing or damaged.
    Unknown,
}

impl OldRevision {
    pub(crate) fn compare(
        data_dir: &Path,
        wal_dir: Option<&Path>,
        content: Content,
        bump: u64,
        opening: &Opening,
    ) -> Self {
        let Some(member) = &last_used_member(data_dir, opening) else { return Self::Passed };
        let read = |database: &Database<'_>| {
            Ok::<_, OpenError>((plausible_revision(database)?, inspect::applied(database)))
        };
        let Ok((Some(stored), applied)) = inspect::with_database(member, opening, read) else {
            return Self::Unknown;
        };
        let bumped = content.revision.saturating_add(bump);
        let highest_passed = bumped.saturating_sub(content.is_kubernetes.into());
        // Each entry that is only in the WAL can add one revision. That bound usually decides.
        let unapplied = inspect::unapplied(member, wal_dir, applied).and_then(|it| it.ahead.ok());
        let bound = stored.saturating_add(unapplied.map_or(0, |count| count.entries));
        let old = match bound > highest_passed && bound > stored {
            true => replayed_revision(member, wal_dir, opening).unwrap_or(bound),
            false => bound,
        };
        if old > highest_passed { Self::Ahead(old) } else { Self::Passed }
    }
}

fn replayed_revision(member: &Path, wal_dir: Option<&Path>, opening: &Opening) -> Option<u64> {
    let options = ReplayOptions { no_mmap: opening.no_mmap, wait: None };
    let replayed = store::replay(member, wal_dir, options).ok()?;
    // Other members may have committed the entries that this one omits.
    Some(replayed.view.revision().unsigned_abs() + (replayed.last - replayed.to))
}

/// Returns the member of `cluster` that owned the old data, if that is not `name`.
///
/// A peer URL identifies a host better than a name does, so it decides first.
pub(crate) fn former_member<'c>(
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
