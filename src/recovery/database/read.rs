//! Chooses the commits of a database file to read, and collects their rows.

use std::cmp::Reverse;

use rangemap::RangeSet;

use super::orphans::Orphans;
use super::pages::Pages;
use super::roots::{Commit, orphaned_commits, read_commits};
use super::stale::newest_revision;
use super::tree::{LostPages, RecoveredTree, Walk};
use crate::base::disk::Image;
use crate::format::mvcc::Revision;
use crate::format::schema::Bucket;
use crate::inspect::verify::KeyScan;
use crate::recovery::buckets::Buckets;
use crate::recovery::rows::{END, Row, RowSource, merge};
use crate::recovery::span::Span;

/// The most trees that one file contributes.
pub(in crate::recovery) const MAX_TREES: usize = 3;

/// What is not trusted in a database. The leaves of a distrusted tree count only as free pages.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::recovery) enum DatabaseDistrust {
    None,
    /// The trees that are damaged, or that are not from the last commit.
    Damaged,
    All,
    /// The trees keep their rows, but a row that they lack need not have been compacted.
    Compaction,
    /// No row in the file is used. The other buckets are.
    Rows,
}

/// Everything that is readable in one database file.
pub(in crate::recovery) struct RecoveredDatabase {
    /// In revision order.
    pub(in crate::recovery) rows: Vec<Row>,
    /// Newest first. An undamaged file has one.
    pub(in crate::recovery) trees: Vec<RecoveredTree>,
    /// The newest readable content of each bucket.
    pub(in crate::recovery) buckets: Buckets,
    /// What the newest tree has lost.
    pub(in crate::recovery) losses: Vec<LostPages>,
    /// Compacted rows that free pages still hold. They show how old the free pages are.
    pub(in crate::recovery) free_rows: Vec<Row>,
    /// The revisions that orphaned leaves span. Compaction has removed the rows that they lack.
    pub(in crate::recovery) spanned: Vec<Span>,
    /// The newest tree is from the last commit, so the file holds nothing newer.
    pub(in crate::recovery) is_current: bool,
    pub(in crate::recovery) damaged: bool,
}

impl RecoveredDatabase {
    /// Returns a database of which nothing is usable.
    pub(in crate::recovery) fn lost() -> Self {
        let mut buckets = Buckets::default();
        buckets.damaged.extend(Bucket::ALL);
        let (rows, trees, losses, free_rows, spanned) = Default::default();
        Self { rows, trees, buckets, losses, free_rows, spanned, is_current: false, damaged: true }
    }

    /// `wal_end` is the index of the last entry in the member's WAL.
    pub(in crate::recovery) fn read(
        image: &dyn Image,
        wal_end: Option<u64>,
        distrust: DatabaseDistrust,
    ) -> Self {
        let pages = Pages::open(image).with_wal_end(wal_end);
        let (mut walks, buckets) = walk_commits(&pages);
        for walk in &mut walks {
            match distrust {
                DatabaseDistrust::Damaged if !walk.tree.is_intact => walk.discard(),
                DatabaseDistrust::All | DatabaseDistrust::Rows => walk.discard(),
                DatabaseDistrust::Compaction => walk.doubt_compacted_revisions(),
                _ => {}
            }
        }
        let mut found = Self { buckets, ..Self::lost() };
        let mut holes = RangeSet::new();
        if let Some(newest) = walks.first_mut() {
            found.buckets = newest.tree.buckets.clone();
            found.is_current = newest.is_last && newest.tree.index.is_some();
            found.damaged = newest.damaged || !found.is_current;
            // Check that no page has a later revision. If the root page of the last commit is
            // outdated, an earlier commit passes for the last.
            if found.damaged && found.is_current {
                found.is_current = newest_revision(&pages) <= Some(newest.tree.revision.high);
            }
            found.losses = std::mem::take(&mut newest.losses);
            holes = newest.holes.clone();
            if !found.is_current {
                holes.insert(Revision::new(newest.tree.revision.low + 1, 0)..END);
            }
        } else {
            found.buckets.damaged.extend(Bucket::ALL);
            found.losses.push(LostPages::ALL);
            holes.insert(Revision::new(1, 0)..END);
        }
        let mut used = vec![false; pages.count() as usize];
        for (number, mut walk) in walks.into_iter().enumerate() {
            let source = if number == 0 { RowSource::Tree } else { RowSource::OlderTree };
            for row in &mut walk.rows {
                row.source = source;
                row.trees = 1 << number;
            }
            merge(&mut found.rows, walk.rows);
            used.iter_mut().zip(walk.used).for_each(|(used, now)| *used |= now);
            found.trees.push(walk.tree);
        }
        if !holes.is_empty() && distrust != DatabaseDistrust::Rows {
            let doubted =
                if distrust == DatabaseDistrust::Compaction { &found.rows[..] } else { &[] };
            found.add_orphans(Orphans::scan(&pages, &used, doubted), &holes);
        }
        found
    }

    /// Adds the orphaned rows of the ranges that no tree covers, and estimates what remains lost.
    fn add_orphans(&mut self, mut orphans: Orphans, holes: &RangeSet<Revision>) {
        // Where a tree is readable, it decides. An orphaned row that it lacks was compacted, or is
        // from an interrupted commit.
        let is_covered = |row: &mut Row| {
            !holes.contains(&row.revision()) || self.trees.iter().any(|tree| tree.covers(row.main))
        };
        for row in orphans.rows.extract_if(.., is_covered) {
            if row.is_evidence() && row.copy_in(&self.rows).is_none() {
                self.free_rows.push(row);
            }
        }
        self.free_rows.append(&mut orphans.compacted);

        // If the damage is small and a lost range has orphans, assume that only their branch page is
        // gone. No leaf is then missing, so the salvage withdraws other sources' puts in that range.
        for loss in &mut self.losses {
            let first = orphans.rows.partition_point(|row| row.revision() < loss.rows.start);
            let has_orphans =
                orphans.rows.get(first).is_some_and(|row| row.revision() < loss.rows.end);
            if loss.leaves.is_none() && has_orphans && !orphans.has_large_damage {
                loss.leaves = Some(0);
            }
        }
        self.spanned = orphans.spanned;
        merge(&mut self.rows, orphans.rows);

        // Below a lost branch, assume that the unreadable pages held as many rows as the others.
        let rows = self.rows.len() as u64;
        if rows > 0 && orphans.has_known_size && orphans.readable_pages > 0 {
            self.spread_lost_rows(rows * orphans.unreadable_pages / orphans.readable_pages);
        }
    }

    /// Gives each loss without an estimate an equal part of what the others leave of `total`.
    fn spread_lost_rows(&mut self, total: u64) {
        let counted: u64 = self.losses.iter().filter_map(|loss| loss.estimate).sum();
        let parts = self.losses.iter().filter(|loss| loss.estimate.is_none()).count() as u64;
        for loss in &mut self.losses {
            if loss.estimate.is_none() {
                loss.estimate = Some(total.saturating_sub(counted) / parts);
            }
        }
    }
}

/// Returns the rows and the tree of the last commit, unless [`RecoveredDatabase::read`] would find
/// damage. Without a `scan`, this walks bucket `key`.
pub(in crate::recovery) fn read_intact(
    image: &dyn Image,
    scan: Option<&KeyScan>,
) -> Option<(Vec<Row>, RecoveredTree)> {
    let pages = Pages::open(image);
    let last = Commit::read(&pages, *pages.meta_roots.first()?);
    // A scan is also empty if the count of the root leaf has become 0. Only a walk notices that.
    let Walk { rows, tree, .. } = match scan.filter(|scan| scan.row_count() > 0) {
        Some(scan) => Walk::of_scan(&pages, &last, scan)?,
        None => Walk::read(&pages, &last, &Buckets::default(), false)?,
    };
    (tree.is_intact && tree.index.is_some()).then_some((rows, tree))
}

/// Returns the useful trees, newest first, and the newest readable content of each bucket.
fn walk_commits(pages: &Pages<'_>) -> (Vec<Walk>, Buckets) {
    let (mut commits, buckets) = read_commits(pages);
    commits.retain(|commit| commit.has_meta_page);
    if let Some(last) = commits.iter().find(|commit| commit.is_last)
        && let Some(walk) = Walk::read(pages, last, &buckets, false).filter(|walk| !walk.damaged)
    {
        return (vec![walk], buckets);
    }
    // Look for a root that is newer than the meta pages. It means that those are stale or lost.
    let named = commits.iter().map(|commit| commit.recency(pages)).max();
    let newer = orphaned_commits(pages)
        .filter(|commit| commit.buckets.contains_key(&Bucket::Key))
        .max_by_key(|commit| commit.recency(pages))
        .filter(|commit| Some(commit.recency(pages)) > named);
    let mut walks: Vec<_> = commits
        .iter()
        .filter_map(|commit| Walk::read(pages, commit, &buckets, newer.is_some()))
        .collect();
    walks.sort_by_key(|walk| Reverse(walk.tree.index.unwrap_or(u64::MAX)));
    // Without any meta page, the newest root in the file is the last one written.
    let may_be_stale = !pages.meta_roots.is_empty();
    // Accept the newer root only if its revision is no lower. A root from before a restore has a
    // higher index too, but no higher revision.
    if let Some(walk) = newer.and_then(|commit| Walk::read(pages, &commit, &buckets, may_be_stale))
        && walks.iter().all(|named| named.tree.revision.low <= walk.tree.revision.low)
    {
        walks.insert(0, walk);
    }
    if let Some(intact) = walks.iter().position(|walk| !walk.damaged) {
        walks.truncate(intact + 1);
    }
    (walks, buckets)
}
