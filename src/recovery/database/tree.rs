//! Reads bucket `key` of one commit, and records which revisions it has lost.

use std::ops::Range;

use super::pages::{Pages, Step};
use super::roots::Commit;
use crate::bolt::{Page, Root};
use crate::mvcc::{Revision, RowKey};
use crate::recovery::buckets::Buckets;
use crate::recovery::rows::{END, Holes, Row, START, Source, gaps};
use crate::recovery::span::{Span, union};
use crate::schema::Bucket;

/// What one commit of a database says about the cluster. Its rows are in the shared table.
#[derive(Debug)]
pub(in crate::recovery) struct Tree {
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
    /// The number of its file, where 0 is the input.
    pub(in crate::recovery) file: u8,
}

impl Tree {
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
pub(in crate::recovery) struct Loss {
    pub(in crate::recovery) rows: Range<Revision>,
    /// The number of leaves that are gone, if it is known.
    pub(in crate::recovery) leaves: Option<u64>,
}

/// A tree with its rows.
pub(super) struct Walk {
    pub(super) tree: Tree,
    pub(super) rows: Vec<Row>,
    pub(super) holes: Holes,
    pub(super) losses: Vec<Loss>,
    /// This is the last commit of the file.
    pub(super) is_last: bool,
    pub(super) damaged: bool,
    /// The pages of the intact leaves.
    pub(super) used: Vec<bool>,
}

impl Walk {
    /// Returns `None` if the commit has no bucket `key`. A commit that `may_be_stale` can name
    /// pages that were reused since.
    pub(super) fn read<'i>(
        pages: &Pages<'i>,
        commit: &Commit<'i>,
        fallback: &Buckets,
        may_be_stale: bool,
    ) -> Option<Self> {
        let root = commit.buckets.get(&Bucket::Key)?;
        let mut used = vec![false; pages.count() as usize];
        let (mut rows, mut losses) = read_rows(pages, root, &mut used);
        let buckets = commit.read_buckets(pages, fallback);
        let (meta, mut compacted) = (buckets.meta(), buckets.compacted());
        let meta_is_intact = buckets.are_intact(&[Bucket::Meta]);

        let is_short =
            rows.last().is_some_and(|row| row.main < compacted) && has_later_rows(pages, &buckets);
        let is_one_leaf = matches!(root, Root::Page(id) if used.get(id.0 as usize) == Some(&true));
        if is_short && is_one_leaf {
            // The root page holds an old leaf. Its rows are no better than those of a free page.
            (rows, losses) = (Vec::new(), vec![Loss { rows: START..END, leaves: None }]);
            used.fill(false);
        }
        let mut holes = Holes::default();
        holes.add(rows.last().filter(|_| is_short).map(|row| row.successor()..END));
        holes.add(losses.iter().map(|loss| loss.rows.clone()));
        let gaps = gaps(&rows, compacted);
        // The row after a gap is suspect too, because its own revision may be corrupt.
        holes.add(gaps.iter().map(|gap| gap.start..Revision::new(gap.end.main, gap.end.sub + 1)));
        if (may_be_stale || is_short || !gaps.is_empty()) && is_subtree(pages, root, &used) {
            let first = rows.first().map_or(END, Row::revision);
            holes.add([START..first, rows.last().map_or(END, Row::successor)..END]);
        }
        let last = rows.last().map_or(1, |row| row.main).max(compacted);
        if !meta_is_intact && let Some(gap) = gaps.last() {
            compacted = gap.end.main;
        }
        // etcd 3.4 stores no index before the first write.
        let unused = rows.is_empty() && losses.is_empty();
        let index = meta.consistent_index.or(unused.then_some(0)).filter(|_| meta_is_intact);
        let damaged = commit.damaged || !buckets.damaged.is_empty() || !holes.0.is_empty();
        let tree = Tree {
            buckets,
            index,
            revision: if holes.is_open_ended() { Span::at_least(last) } else { Span::one(last) },
            lost: union(holes.0.iter().map(Span::overlapping).chain([Span::at_least(last + 1)])),
            compacted,
            finished: meta
                .finished_compact
                .filter(|_| !is_short)
                .map_or(0, |mark| mark.revision.main.min(compacted)),
            is_intact: commit.is_last && !damaged,
            checksummed: false,
            file: 0,
        };
        Some(Self { tree, rows, holes, losses, is_last: commit.is_last, damaged, used })
    }
}

/// Returns the rows of the intact leaves, and the ranges of the other pages.
fn read_rows<'i>(pages: &Pages<'i>, root: &Root<'i>, used: &mut [bool]) -> (Vec<Row>, Vec<Loss>) {
    let (mut rows, mut leaf, mut next) = (Vec::new(), Vec::new(), START);
    // Each lost range with the depths of its pages.
    let (mut lost, mut depths, mut leaf_depth) = (Vec::new(), Vec::new(), None);
    pages.walk(root, &mut |step, depth| {
        let Step::Leaf(page) = step else { return depths.push(depth) };
        leaf_depth = Some(depth);
        if leaf_rows(page, Source::Tree, next, &mut leaf).is_none() {
            return depths.push(depth);
        }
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
    let losses = lost.into_iter().map(|(rows, depths)| {
        let only_leaves = depths.iter().all(|depth| Some(*depth) == leaf_depth);
        Loss { rows, leaves: only_leaves.then_some(depths.len() as u64) }
    });
    (rows, losses.collect())
}

/// Returns whether any leaf in the file has a row that the last compaction must have kept.
fn has_later_rows(pages: &Pages<'_>, buckets: &Buckets) -> bool {
    // Before 3.6, etcd may remove the tombstones of the compacted revision itself.
    let (compacted, keeps_tombstones) =
        (buckets.compacted(), buckets.meta().storage_version.is_some());
    let is_kept = |row: &Row| {
        row.main > compacted || row.main == compacted && (keeps_tombstones || !row.tombstone)
    };
    let mut rows = Vec::new();
    pages.ids().filter_map(|id| pages.get(id)).any(|page| {
        page.is_leaf()
            && leaf_rows(&page, Source::OrphanPage, START, &mut rows).is_some()
            && rows.iter().any(is_kept)
    })
}

/// Returns whether the page at `root` was probably reused for a small part of a later tree.
fn is_subtree(pages: &Pages<'_>, root: &Root<'_>, used: &[bool]) -> bool {
    let Root::Page(id) = root else { return false };
    let first_row = |page: &Page<'_>| Some(RowKey::decode(page.key(0)?).ok()?.revision);
    let Some(root) = pages.get(*id) else { return false };
    let branches = pages.ids().filter_map(|id| pages.get(id)).filter(|page| !page.is_leaf());
    let contains_root = |page: &Page<'_>| {
        (0..page.count()).any(|index| {
            page.branch(index)
                .is_ok_and(|child| child.child == *id && Some(child.key) == root.key(0))
        })
    };
    let is_small = used.iter().filter(|used| **used).count() * 2 < used.len();
    is_small
        && branches.into_iter().any(|page| {
            first_row(&page).is_some()
                && (first_row(&page) < first_row(&root) || contains_root(&page))
        })
}

/// Fills `rows` with the rows of a leaf. Returns `None` unless all are valid and ascend from `next`.
pub(super) fn leaf_rows(
    page: &Page<'_>,
    source: Source,
    mut next: Revision,
    rows: &mut Vec<Row>,
) -> Option<()> {
    rows.clear();
    for index in 0..page.count() {
        let (_, start, middle, end) = page.leaf_range(index).ok()?;
        let key = RowKey::decode(page.bytes().get(start..middle)?)
            .ok()
            .filter(|key| key.revision >= next)?;
        let row = Row::validate(
            key,
            page.bytes().get(middle..end)?,
            page.offset() + middle as u64,
            source,
        )?;
        next = row.successor();
        rows.push(row);
    }
    Some(())
}
