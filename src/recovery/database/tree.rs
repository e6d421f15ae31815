//! Reads bucket `key` of one commit, and records which revisions it has lost.

use std::ops::Range;

use rangemap::RangeSet;

use super::pages::{Pages, Step};
use super::roots::Commit;
use super::stale::{RootReach, RootState, Signs, may_be_subtree, root_state};
use crate::format::bolt::{Page, Root};
use crate::format::mvcc::{Revision, RowKey};
use crate::format::schema::Bucket;
use crate::inspect::verify::KeyScan;
use crate::recovery::buckets::Buckets;
use crate::recovery::rows::{END, Row, RowSource, START, gaps};
use crate::recovery::span::{Span, union};

/// What one commit of a database says about the cluster. Its rows are in the shared table.
#[derive(Debug)]
pub(in crate::recovery) struct RecoveredTree {
    pub(in crate::recovery) buckets: Buckets,
    /// The last WAL entry that the commit reflects.
    pub(in crate::recovery) index: Option<u64>,
    /// The revision after that entry. It has no upper bound if the last rows are lost.
    pub(in crate::recovery) revision: Span,
    /// The revisions about which the tree says nothing, including all after its last one.
    pub(in crate::recovery) lost: Vec<Span>,
    /// Outside `lost`, the tree lacks only rows that were superseded by this revision.
    pub(in crate::recovery) compacted: i64,
    /// The tree holds no row that was superseded by this revision.
    pub(in crate::recovery) finished: i64,
    /// This is the last commit of its file, and it shows no damage.
    pub(in crate::recovery) is_intact: bool,
    /// The commit is intact, and a valid SHA-256 covers it.
    pub(in crate::recovery) checksummed: bool,
    /// It is from a continuous backup, which records leases late and compactions not at all.
    pub(in crate::recovery) is_recorded: bool,
    /// The number of its file, where 0 is the input.
    pub(in crate::recovery) file: u8,
}

impl RecoveredTree {
    pub(in crate::recovery) fn covers(&self, revision: i64) -> bool {
        Span::one(revision).parts_of(&self.lost).next().is_none()
    }

    /// etcd 3.4 stores the index only with a new revision, so its other buckets can be ahead.
    pub(in crate::recovery) fn index_may_lag(&self) -> bool {
        // etcd 3.4 keeps the term that a newer restore tool wrote.
        self.buckets.meta().term.is_none()
            || self.buckets.cluster_version().is_some_and(|version| version.minor < 5)
    }
}

/// Adjacent pages that a tree has lost.
#[derive(Debug)]
pub(in crate::recovery) struct LostPages {
    pub(in crate::recovery) rows: Range<Revision>,
    /// The number of leaves that are gone, if it is known.
    pub(in crate::recovery) leaves: Option<u64>,
    /// About how many rows are gone with them, if anything suggests a number.
    pub(in crate::recovery) estimate: Option<u64>,
}

impl LostPages {
    pub(super) const ALL: Self = Self { rows: START..END, leaves: None, estimate: None };
}

/// A tree with its rows.
pub(super) struct Walk {
    pub(super) tree: RecoveredTree,
    pub(super) rows: Vec<Row>,
    /// The ranges whose true set of rows is unknown.
    pub(super) holes: RangeSet<Revision>,
    pub(super) losses: Vec<LostPages>,
    /// This is the last commit of the file.
    pub(super) is_last: bool,
    pub(super) damaged: bool,
    /// The pages of the intact leaves. This is empty after [`Self::of_scan`].
    pub(super) used: Vec<bool>,
}

impl Walk {
    /// Reads the rows of a commit, and decides in which ranges it may lack some.
    ///
    /// Returns `None` if the commit has no bucket `key`. A commit that `may_be_stale` can name
    /// pages that were reused since.
    pub(super) fn read<'i>(
        pages: &Pages<'i>,
        commit: &Commit<'i>,
        fallback: &Buckets,
        may_be_stale: bool,
    ) -> Option<Self> {
        let leaves = Leaves::read(pages, commit.buckets.get(&Bucket::Key)?, &[]);
        Self::of_leaves(pages, commit, fallback, may_be_stale, leaves)
    }

    /// Like [`Self::read`] for the last commit, but takes its rows from `scan`.
    pub(super) fn of_scan<'i>(
        pages: &Pages<'i>,
        last: &Commit<'i>,
        scan: &KeyScan,
    ) -> Option<Self> {
        let mut rows = Vec::with_capacity(scan.row_count());
        for (key, offset, length) in scan.rows() {
            rows.push(Row::at(key, offset, length, RowSource::Tree)?);
        }
        let leaves = Leaves { rows, page_count: scan.page_count(), ..Leaves::default() };
        Self::of_leaves(pages, last, &Buckets::default(), false, leaves)
    }

    fn of_leaves<'i>(
        pages: &Pages<'i>,
        commit: &Commit<'i>,
        fallback: &Buckets,
        may_be_stale: bool,
        mut leaves: Leaves,
    ) -> Option<Self> {
        let root = commit.buckets.get(&Bucket::Key)?;
        let buckets = commit.read_buckets(pages, fallback);
        let meta = buckets.meta();
        let mut compacted = buckets.compacted();
        let finished = meta.finished_compact.map_or(0, |mark| mark.revision.main.min(compacted));

        // Both checks for outdated pages compare the rows with bucket `meta`, so they need it intact.
        let meta_is_intact = buckets.are_intact(&[Bucket::Meta]);
        if meta_is_intact {
            leaves.reject_old_copies(pages, root, finished);
        }
        let reach = leaves.reach();
        let state = if meta_is_intact && !leaves.may_end_anywhere() {
            root_state(pages, commit, &buckets, reach)
        } else {
            RootState::Unknown
        };

        let gaps = gaps(&leaves.rows, compacted);
        let signs = Signs {
            may_be_stale,
            has_gap: !gaps.is_empty(),
            has_loss: !leaves.losses.is_empty(),
            has_misplaced_page: leaves.has_misplaced_page,
            compacted,
        };
        let is_partial = may_be_subtree(pages, root, &leaves.rows, reach, &state, signs);
        let holes = leaves.holes(&gaps, is_partial);

        // Use the compacted revision as a lower bound, because a compaction can remove the newest
        // rows if they are tombstones.
        let last = reach.revision.max(compacted);
        let is_open_ended = holes.last().is_some_and(|hole| hole.end == END);
        // Without bucket `meta`, treat every gap as compacted, because any of them may be the work
        // of a compaction.
        if !meta_is_intact && let Some(gap) = gaps.last() {
            compacted = gap.end.main;
        }
        let Leaves { rows, losses, used, .. } = leaves;
        let index = if !meta_is_intact {
            None
        } else if meta.consistent_index.is_none() && rows.is_empty() && losses.is_empty() {
            // etcd 3.4 stores no index before the first write.
            Some(0)
        } else {
            meta.consistent_index
        };
        let damaged = commit.damaged || !buckets.damaged.is_empty() || !holes.is_empty();
        let tree = RecoveredTree {
            buckets,
            index,
            revision: if is_open_ended { Span::at_least(last) } else { Span::one(last) },
            lost: union(holes.iter().map(Span::overlapping).chain([Span::at_least(last + 1)])),
            compacted,
            finished,
            is_intact: commit.is_last && !damaged,
            checksummed: false,
            is_recorded: false,
            file: 0,
        };
        let mut walk = Self { tree, rows, holes, losses, is_last: commit.is_last, damaged, used };
        // Discard the rows of an outdated root, because it shows another moment than the other
        // buckets do.
        if matches!(state, RootState::Stale(_)) {
            walk.discard();
        }
        Some(walk)
    }

    /// Forgets bucket `key`, as if its root were zeroed. A scan then finds the leaves again.
    pub(super) fn discard(&mut self) {
        self.rows = Vec::new();
        self.holes.insert(START..END);
        self.losses = vec![LostPages::ALL];
        self.used.fill(false);
        self.damaged = true;
        self.tree.revision = Span::at_least(self.tree.buckets.compacted().max(1));
        self.tree.lost = vec![Span::at_least(0)];
        self.tree.is_intact = false;
    }

    /// Treats the compacted revisions as lost, so that orphaned leaves and bases can supply them.
    pub(super) fn doubt_compacted_revisions(&mut self) {
        let rows = START..Revision::new(self.tree.compacted + 1, 0);
        self.tree.lost = union(self.tree.lost.iter().copied().chain([Span::overlapping(&rows)]));
        self.holes.insert(rows.clone());
        self.losses.retain(|loss| loss.rows.start >= rows.end);
        self.losses.insert(0, LostPages { rows, ..LostPages::ALL });
        self.damaged = true;
        self.tree.is_intact = false;
    }
}

/// What is readable below the root of bucket `key`.
#[derive(Default)]
struct Leaves {
    /// The rows of the intact leaves.
    rows: Vec<Row>,
    /// The pages of those leaves.
    used: Vec<bool>,
    /// The number of those pages. After a scan, `used` is empty.
    page_count: u64,
    /// The ranges of the other pages.
    losses: Vec<LostPages>,
    /// One of the other pages is valid, but belongs elsewhere.
    has_misplaced_page: bool,
}

impl Leaves {
    /// A leaf with one of the sorted `rejected` rows counts as lost.
    fn read<'i>(pages: &Pages<'i>, root: &Root<'i>, rejected: &[Revision]) -> Self {
        let mut used = vec![false; pages.count() as usize];
        let mut rows = Vec::new();
        let mut leaf = Vec::new();
        let mut next = START;
        // Each lost range with the depths of its pages.
        let mut lost = Vec::new();
        let mut depths = Vec::new();
        let mut leaf_depth = None;
        let mut has_misplaced_page = false;
        let mut leaf_count = 0;
        pages.walk(root, &mut |step, depth| {
            has_misplaced_page |=
                matches!(step, Step::Lost(_, Some(page)) if page.is_well_formed());
            let Step::Leaf(page) = step else { return depths.push(depth) };
            leaf_depth = Some(depth);
            if leaf_rows(page, RowSource::Tree, next, &mut leaf).is_none()
                || leaf.iter().any(|row| rejected.binary_search(&row.revision()).is_ok())
            {
                return depths.push(depth);
            }
            leaf_count += 1;
            let id = page.id().0 as usize;
            if let Some(used) = used.get_mut(id..=id + page.header().overflow as usize) {
                used.fill(true);
            }
            if let Some((first, last)) = leaf.first().zip(leaf.last()) {
                if !depths.is_empty() {
                    lost.push((next..first.revision(), std::mem::take(&mut depths)));
                }
                next = last.successor();
                rows.extend_from_slice(&leaf);
            }
        });
        if !depths.is_empty() {
            lost.push((next..END, depths));
        }
        let row_count = rows.len() as u64;
        let losses = lost.into_iter().map(|(rows, depths)| {
            let only_leaves = depths.iter().all(|depth| Some(*depth) == leaf_depth);
            let leaves = only_leaves.then_some(depths.len() as u64);
            let estimate = leaves.and_then(|leaves| (leaves * row_count).checked_div(leaf_count));
            LostPages { rows, leaves, estimate }
        });
        let page_count = used.iter().filter(|used| **used).count() as u64;
        Self { rows, used, page_count, losses: losses.collect(), has_misplaced_page }
    }

    /// Counts a leaf as lost if it has a row that the compaction at revision `finished` removed.
    /// Such a leaf is an old copy, and may lack rows too.
    fn reject_old_copies<'i>(&mut self, pages: &Pages<'i>, root: &Root<'i>, finished: i64) {
        let is_old_tombstone = |row: &Row| row.tombstone && row.main < finished;
        // Return unless there is a first sign of stale pages, because finding all old copies takes
        // another pass.
        if !self.has_misplaced_page && !self.rows.iter().any(is_old_tombstone) {
            return;
        }
        let successors = pages.links(&self.rows).map(|links| links.next).unwrap_or_default();
        let mut removed = Vec::new();
        for (row, successor) in self.rows.iter().zip(successors) {
            let successor = self.rows.get(successor as usize);
            if is_old_tombstone(row) || successor.is_some_and(|next| next.main <= finished) {
                removed.push(row.revision());
            }
        }
        *self = Self::read(pages, root, &removed);
    }

    fn reach(&self) -> RootReach {
        RootReach {
            revision: self.rows.last().map_or(1, |row| row.main),
            rows: self.rows.len() as u64,
            pages: self.page_count,
        }
    }

    /// Returns whether a lost last page explains why the rows end early. A misplaced page is no
    /// such explanation, because an outdated root leads to pages that were reused.
    fn may_end_anywhere(&self) -> bool {
        let lacks_last_page = self.losses.last().is_some_and(|loss| loss.rows.end == END);
        lacks_last_page && !self.has_misplaced_page
    }

    /// Returns the ranges whose true set of rows is unknown. `gaps` are the missing revisions.
    /// If the tree `is_partial`, rows can also lie before its first row and after its last.
    fn holes(&self, gaps: &[Range<Revision>], is_partial: bool) -> RangeSet<Revision> {
        let mut holes: Vec<_> = self.losses.iter().map(|loss| loss.rows.clone()).collect();
        for gap in gaps {
            // Include the row after the gap in the hole, because its own revision may be corrupt.
            holes.push(gap.start..Revision::new(gap.end.main, gap.end.sub + 1));
        }
        if is_partial {
            holes.push(START..self.rows.first().map_or(END, Row::revision));
            holes.push(self.rows.last().map_or(END, Row::successor)..END);
        }
        // Drop the empty ranges, because `RangeSet` panics on them.
        holes.into_iter().filter(|hole| !hole.is_empty()).collect()
    }
}

/// Fills `rows` with the rows of a leaf. Returns `None` unless all are valid and ascend from `next`.
pub(super) fn leaf_rows(
    page: &Page<'_>,
    source: RowSource,
    mut next: Revision,
    rows: &mut Vec<Row>,
) -> Option<()> {
    rows.clear();
    for index in 0..page.count() {
        let (_, start, middle, end) = page.leaf_range(index).ok()?;
        let (key, value) = (page.bytes().get(start..middle)?, page.bytes().get(middle..end)?);
        let key = RowKey::decode(key).ok().filter(|key| key.revision >= next)?;
        let row = Row::validate(key, value, page.offset() + middle as u64, source)?;
        next = row.successor();
        rows.push(row);
    }
    Some(())
}
