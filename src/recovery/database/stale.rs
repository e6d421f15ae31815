//! Detects a root page of bucket `key` that is well formed, but outdated.
//!
//! If the disk loses a write, the page keeps its earlier content. Below the root, the parent's keys
//! expose that. Nothing describes the root, so the tree just seems smaller. Only compaction removes
//! rows, however, and it never removes the newest put.

use std::iter::successors;

use super::pages::{MAX_DEPTH, Pages};
use super::roots::{Commit, orphaned_commits};
use super::tree::leaf_rows;
use crate::base::disk::Image;
use crate::format::bolt::{Page, Pgid, Root};
use crate::format::mvcc::{Revision, RowKey};
use crate::format::schema::Bucket;
use crate::inspect::verify::FindingCause;
use crate::recovery::buckets::Buckets;
use crate::recovery::rows::{Row, RowSource, START};

/// An interrupted commit can leave this many later revisions in a small database.
const MIN_LATER_REVISIONS: u64 = 64;

/// What a walk from the root reached.
#[derive(Clone, Copy)]
pub(in crate::recovery) struct RootReach {
    /// The revision of the last row, or 1.
    pub(in crate::recovery) revision: i64,
    pub(in crate::recovery) rows: u64,
    pub(in crate::recovery) pages: u64,
}

#[derive(PartialEq, Eq)]
pub(super) enum RootState {
    /// The root is outdated, for this reason.
    Stale(String),
    /// The previous commit has another root page with the same first row.
    Confirmed,
    Unknown,
}

/// Checks the last commit without walking bucket `key`. Returns the cause, the file offset and
/// the description of each fault. `wal_end` is the index of the last entry in the member's WAL.
pub(in crate::recovery) fn examine_last_commit(
    image: &dyn Image,
    reach: RootReach,
    wal_end: Option<u64>,
) -> Vec<(FindingCause, Option<u64>, String)> {
    let pages = Pages::open(image).with_wal_end(wal_end);
    let Some(root) = pages.meta_roots.first() else { return Vec::new() };
    let commit = Commit::read(&pages, *root);
    let mut faults = Vec::new();
    let mut buckets = Buckets::default();
    // Check that these buckets have only valid rows, because a corrupt key in them makes etcd
    // ignore the row.
    for bucket in [Bucket::Meta, Bucket::Auth, Bucket::Cluster] {
        if commit.buckets.contains_key(&bucket) && !commit.copy_bucket(&pages, bucket, &mut buckets)
        {
            let what = format!("bucket {} has a row that etcd does not write", bucket.name());
            faults.push((FindingCause::Inconsistent(bucket), None, what));
        }
    }
    if let RootState::Stale(reason) = root_state(&pages, &commit, &buckets, reach) {
        let byte = key_root(&pages, &commit).map(|page| page.offset());
        let what = format!("the root page of bucket key is outdated, so rows are hidden: {reason}");
        faults.push((FindingCause::StaleRoot, byte, what));
    }
    faults
}

/// `buckets` holds the commit's bucket `meta`.
pub(super) fn root_state<'i>(
    pages: &Pages<'i>,
    commit: &Commit<'i>,
    buckets: &Buckets,
    reach: RootReach,
) -> RootState {
    let Some(root) = key_root(pages, commit) else { return RootState::Unknown };
    match lacks_newest_rows(pages, &root, buckets, reach, commit.is_last) {
        Some(reason) => RootState::Stale(reason),
        None if commit.is_last => {
            compare_with_previous(pages, &root, buckets).unwrap_or(RootState::Unknown)
        }
        None => RootState::Unknown,
    }
}

/// The damage that a walk has found below a root. `verify` reports each kind by itself.
#[derive(Clone, Copy)]
pub(super) struct Signs {
    /// The commit is not the last one, so its pages may have been reused.
    pub(super) may_be_stale: bool,
    /// A revision after the compacted one is missing.
    pub(super) has_gap: bool,
    pub(super) has_loss: bool,
    pub(super) has_misplaced_page: bool,
    pub(super) compacted: i64,
}

/// Returns whether the root of a damaged tree may be an old branch, so that rows lie outside it.
///
/// This decides how much is lost, not whether anything is. A mass deletion also leaves a small
/// tree among old branches, so a tree without other damage never counts.
pub(super) fn may_be_subtree(
    pages: &Pages<'_>,
    root: &Root<'_>,
    rows: &[Row],
    reach: RootReach,
    state: &RootState,
    signs: Signs,
) -> bool {
    // A root that is known to be stale is reported as such.
    if matches!(state, RootState::Stale(_)) {
        return false;
    }
    // The next check scans the whole file, so it runs only if most of it is unreachable.
    if reach.pages * 2 >= pages.count() || !is_subtree(pages, root) {
        return false;
    }
    let ends_before_compaction = rows.last().is_some_and(|row| row.main < signs.compacted);
    if signs.may_be_stale || signs.has_gap || (signs.has_loss && ends_before_compaction) {
        return true;
    }
    // The remaining signs are weaker, so they do not count against a confirmed root.
    if *state == RootState::Confirmed {
        return false;
    }
    if signs.has_misplaced_page {
        return true;
    }
    // A row that lacks its predecessor points outside the tree, unless a lost page or the
    // compaction explains that.
    !signs.has_loss && pages.links(rows).is_none_or(|links| links.last_break > signs.compacted)
}

/// Returns whether another branch page starts before the page at `root`, or has it as a child.
fn is_subtree(pages: &Pages<'_>, root: &Root<'_>) -> bool {
    let Root::Page(id) = root else { return false };
    let Some(root) = pages.get(*id) else { return false };
    let mut branches = pages.all().filter(|page| !page.is_leaf());
    let contains_root = |page: &Page<'_>| {
        (0..page.count()).any(|index| {
            page.branch(index)
                .is_ok_and(|child| child.child == *id && Some(child.key) == root.key(0))
        })
    };
    branches.any(|page| {
        first_row(&page).is_some() && (first_row(&page) < first_row(&root) || contains_root(&page))
    })
}

/// Looks for unreachable rows that the tree must have, if it ends earlier than bucket `meta` says.
///
/// Later rows alone prove nothing. A crash during a commit leaves some, and so do the writes that
/// a server takes while it sends a snapshot. That excuses only the last commit. An earlier one is
/// read because the file is damaged, and a stale root there would hide every other leaf.
fn lacks_newest_rows(
    pages: &Pages<'_>,
    root: &Page<'_>,
    buckets: &Buckets,
    reach: RootReach,
    is_last: bool,
) -> Option<String> {
    let last = reach.revision;
    let compacted = buckets.compacted();
    if last < compacted {
        let kept = row_kept_by_compaction(pages, buckets, is_last)
            .or_else(|| missing_row(pages, root, buckets, last))?;
        return Some(format!(
            "the tree ends at revision {last}, before the compaction at {compacted}, but an \
             unreachable page has revision {kept}"
        ));
    }
    // The remaining checks scan the whole file, so they run only if most of it is unreachable.
    if reach.pages * 2 >= pages.high_water_mark {
        return None;
    }
    // An entry adds at most one revision, so one above the index may be from a later commit.
    let index = buckets.meta().consistent_index?;
    if let Some(missing) = missing_row(pages, root, buckets, last)
        && newest_revision(pages).is_some_and(|newest| newest.cast_unsigned() <= index)
    {
        return Some(format!("the tree lacks revision {missing}, but a later page still has it"));
    }
    // Most rows can be hidden only if the index leaves room for them.
    let hidden = last.cast_unsigned() + reach.rows.max(MIN_LATER_REVISIONS)..=index;
    if hidden.is_empty() {
        return None;
    }
    let newest = newest_revision(pages)?;
    if !hidden.contains(&newest.cast_unsigned()) {
        return None;
    }
    // Report nothing if the later rows can belong to an interrupted commit, which has no meta page.
    if is_last && may_be_interrupted(pages, index, newest - last) {
        return None;
    }
    Some(format!(
        "the tree ends at revision {last} after {index} entries, but an unreachable page has \
         revision {newest}"
    ))
}

/// Returns the revision of a row in the file that the commit's compaction cannot have removed.
///
/// Older releases remove the tombstones of the compacted revision, so a healthy tree can end below
/// it. They keep a put of that revision, and every later row.
fn row_kept_by_compaction(pages: &Pages<'_>, buckets: &Buckets, is_last: bool) -> Option<i64> {
    let compacted = buckets.compacted();
    let put = newest_row(pages, compacted, |row| row.main == compacted && !row.tombstone);
    if put.is_some() && !(is_last && may_be_restored(buckets)) {
        return put;
    }
    let newest = newest_revision(pages)?;
    if newest <= compacted {
        return None;
    }
    // An interrupted commit after the last one can have left the row, so rule that out.
    if is_last {
        let index = buckets.meta().consistent_index?;
        if newest.cast_unsigned() > index || may_be_interrupted(pages, index, newest - compacted) {
            return None;
        }
    }
    Some(newest)
}

/// Returns whether the file may have pages of an abandoned history.
///
/// A restore lowers the index, and keeps the later pages of the history that it abandons. Such a
/// page can have a put of the compacted revision, or rows that a healthy tree has compacted.
fn may_be_restored(buckets: &Buckets) -> bool {
    let index = buckets.meta().consistent_index;
    index.is_some_and(|index| buckets.compacted().cast_unsigned() > index)
}

/// Calls [`missing_row_in_later_page`], unless a healthy tree could lack such a row.
fn missing_row(pages: &Pages<'_>, root: &Page<'_>, buckets: &Buckets, last: i64) -> Option<i64> {
    if buckets.meta().consistent_index.is_none() || may_be_restored(buckets) {
        return None;
    }
    // A tree starts like this after all keys were deleted and compacted.
    let compacted = buckets.compacted();
    let deletion = RowKey { revision: Revision::new(compacted, 0), tombstone: true };
    if RowKey::decode(root.key(0)?).is_ok_and(|first| first == deletion) {
        return None;
    }
    missing_row_in_later_page(pages, root, last, compacted)
}

/// Returns a revision that the tree lacks, although a page from a later commit still has it.
///
/// The tree ends at revision `last`. If it is healthy, a page with a revision after `last` and
/// `compacted` is from a later commit. A commit only appends rows and removes rows, so the tree
/// has all earlier rows of that page. The keys of a branch page count too, because each names a row.
///
/// An old branch can lead to later rows through a reused page. The rows below a branch therefore
/// count only if the tree also looks like one of its subtrees.
fn missing_row_in_later_page(
    pages: &Pages<'_>,
    root: &Page<'_>,
    last: i64,
    compacted: i64,
) -> Option<i64> {
    let first = first_row(root).unwrap_or(START);
    let end = last.max(compacted);
    let is_later = |page: &Page<'_>| {
        let names_later_row =
            row_at(page, page.count().saturating_sub(1)).is_some_and(|row| row.main > end);
        let leads_to_later_row =
            || is_parent_level(pages, page, root) && last_revision(pages, page.id()) > Some(end);
        (names_later_row || leads_to_later_row()) && page.is_well_formed()
    };
    let is_missing = |row: &Revision| row.main <= end && (*row < first || row.main > last);
    let mut later = pages.all().filter(is_later);
    later
        .find_map(|page| (0..page.count()).filter_map(|at| row_at(&page, at)).find(is_missing))
        .map(|row| row.main)
}

/// Returns whether a child of `page`, other than the first, is a branch that starts where `root` does.
fn is_parent_level(pages: &Pages<'_>, page: &Page<'_>, root: &Page<'_>) -> bool {
    !page.is_leaf()
        && (1..page.count()).filter_map(|at| page.branch(at).ok()).any(|element| {
            Some(element.key) == root.key(0)
                && pages.get(element.child).is_some_and(|child| !child.is_leaf())
        })
}

/// Returns whether an interrupted commit after `index` can have written `revisions` new revisions.
///
/// Such a commit leaves its root page, unless it ends before that. The WAL has its entries in
/// either case, and each entry adds at most one revision. If the root is outdated after all, the
/// comparison with the WAL finds the hidden writes.
fn may_be_interrupted(pages: &Pages<'_>, index: u64, revisions: i64) -> bool {
    let later_entries = pages.wal_end.map_or(0, |end| end.saturating_sub(index));
    if revisions.cast_unsigned() <= later_entries {
        return true;
    }
    let named = pages.meta_roots.iter().map(|root| Commit::read(pages, *root));
    orphaned_commits(pages)
        .chain(named)
        .any(|other| meta_of(pages, &other).meta().consistent_index > Some(index))
}

/// Returns the highest revision in any leaf of the file.
pub(super) fn newest_revision(pages: &Pages<'_>) -> Option<i64> {
    newest_row(pages, 0, |_| true)
}

/// Returns the highest revision of a wanted row in the leaves that reach revision `lowest`.
fn newest_row(pages: &Pages<'_>, lowest: i64, is_wanted: impl Fn(&Row) -> bool) -> Option<i64> {
    let mut newest = None;
    let mut rows = Vec::new();
    for page in pages.all().filter(Page::is_leaf) {
        let last = row_at(&page, page.count().saturating_sub(1));
        if last.is_some_and(|last| Some(last.main) > newest && last.main >= lowest)
            && leaf_rows(&page, RowSource::OrphanPage, START, &mut rows).is_some()
        {
            let wanted = rows.iter().filter(|row| is_wanted(row));
            newest = newest.max(wanted.map(|row| row.main).max());
        }
    }
    newest
}

/// Without a compaction, a commit keeps the first row of the tree and never shrinks the tree.
///
/// A crash during the next commit can overwrite pages of the previous one. Those pages hold no
/// older rows, so they cannot make a healthy tree seem to start late. They can make it seem to end
/// early or to shrink, so that counts only if there is no sign of such a commit.
fn compare_with_previous<'i>(
    pages: &Pages<'i>,
    root: &Page<'i>,
    buckets: &Buckets,
) -> Option<RootState> {
    let previous = Commit::read(pages, *pages.meta_roots.get(1)?);
    let old_root = key_root(pages, &previous).filter(|old| old.id() != root.id())?;
    let old = meta_of(pages, &previous).meta();
    let new = buckets.meta();
    let index = new.consistent_index?;
    if old.consistent_index? > index {
        return None;
    }
    if let Some((old_last, last)) =
        last_revision(pages, old_root.id()).zip(last_revision(pages, root.id()))
        && let end = last.max(buckets.compacted())
        && old_last > end
        && !may_be_interrupted(pages, index, old_last - end)
    {
        return Some(RootState::Stale(format!(
            "the tree ends at revision {last}, but the previous commit ends at {old_last}"
        )));
    }
    let old_first = first_row(&old_root)?;
    let first = first_row(root)?;
    let is_compacting = old.finished_compact != new.scheduled_compact;
    Some(if !is_compacting && old_first < first {
        RootState::Stale(format!(
            "the tree starts at revision {}, but the previous commit starts at {}, and no \
             compaction ran between them",
            first.main, old_first.main
        ))
    } else if !is_compacting
        && root.is_leaf()
        && has_many_leaves(pages, old_root)
        && !may_be_interrupted(pages, index, 1)
    {
        RootState::Stale("the tree has one leaf, but the previous commit has many".into())
    } else if old_first == first {
        RootState::Confirmed
    } else {
        RootState::Unknown
    })
}

/// Returns the revision of the last row of a tree, if the path to it is intact.
fn last_revision(pages: &Pages<'_>, root: Pgid) -> Option<i64> {
    let last_child = |page: &Page<'_>| pages.child(page, page.count().checked_sub(1)?);
    let leaf = successors(pages.get(root), last_child).take(MAX_DEPTH).find(Page::is_leaf)?;
    let mut rows = Vec::new();
    leaf_rows(&leaf, RowSource::Tree, START, &mut rows)?;
    rows.last().map(|row| row.main)
}

/// Returns whether a tree is too large for an interrupted commit to have grown it from one leaf.
fn has_many_leaves<'i>(pages: &Pages<'i>, root: Page<'i>) -> bool {
    const MANY: usize = 8;
    let mut path = successors(Some(root), |page| pages.child(page, 0)).take(MAX_DEPTH);
    path.any(|page| !page.is_leaf() && page.count() >= MANY)
}

fn key_root<'i>(pages: &Pages<'i>, commit: &Commit<'i>) -> Option<Page<'i>> {
    match commit.buckets.get(&Bucket::Key)? {
        Root::Page(id) => pages.get(*id),
        Root::Inline(_) => None,
    }
}

fn meta_of<'i>(pages: &Pages<'i>, commit: &Commit<'i>) -> Buckets {
    let mut buckets = Buckets::default();
    commit.copy_bucket(pages, Bucket::Meta, &mut buckets);
    buckets
}

fn first_row(page: &Page<'_>) -> Option<Revision> {
    row_at(page, 0)
}

fn row_at(page: &Page<'_>, index: usize) -> Option<Revision> {
    Some(RowKey::decode(page.key(index)?).ok()?.revision)
}
