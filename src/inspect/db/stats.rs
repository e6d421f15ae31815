//! Counts pages and keys as `bbolt stats` does.

use std::sync::atomic::{AtomicU64, Ordering};

use crate::base::os::parallel::in_ranges;
use crate::format::bolt::{Bucket, Error, Fault, Page, Pgid, Root, Tx};
use crate::inspect::keyspace::leaves::Leaves;

/// Page and key counts of one or more buckets.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Stats {
    /// The number of branch pages, without their overflow pages.
    pub branch_pages: u64,
    /// The number of pages that continue a branch page.
    pub branch_overflow: u64,
    /// The number of leaf pages, without their overflow pages.
    pub leaf_pages: u64,
    /// The number of pages that continue a leaf page.
    pub leaf_overflow: u64,
    /// The number of leaf elements. The name of a nested bucket counts as one.
    pub keys: u64,
    /// The depth of the deepest tree.
    pub depth: u64,
    /// The bytes allocated to branch pages.
    pub branch_alloc: u64,
    /// The bytes of branch pages that hold headers and keys.
    pub branch_in_use: u64,
    /// The bytes allocated to leaf pages.
    pub leaf_alloc: u64,
    /// The bytes of leaf pages that hold headers, keys and values.
    pub leaf_in_use: u64,
    /// The number of buckets, including the outer one and inline ones.
    pub buckets: u64,
    /// The number of buckets that are stored inside a leaf of their parent.
    pub inline_buckets: u64,
    /// The bytes that inline buckets take in those leaves.
    pub inline_in_use: u64,
}

impl Stats {
    /// Adds the counts of another bucket and keeps the greater depth.
    pub fn add(&mut self, other: &Self) {
        self.branch_pages += other.branch_pages;
        self.branch_overflow += other.branch_overflow;
        self.leaf_pages += other.leaf_pages;
        self.leaf_overflow += other.leaf_overflow;
        self.keys += other.keys;
        self.depth = self.depth.max(other.depth);
        self.branch_alloc += other.branch_alloc;
        self.branch_in_use += other.branch_in_use;
        self.leaf_alloc += other.leaf_alloc;
        self.leaf_in_use += other.leaf_in_use;
        self.buckets += other.buckets;
        self.inline_buckets += other.inline_buckets;
        self.inline_in_use += other.inline_in_use;
    }
}

/// The limit on tree depth and on bucket nesting. bbolt never reaches it.
pub(super) const MAX_DEPTH: u64 = 64;

/// Counts the pages and keys of a bucket and its nested buckets.
///
/// # Errors
///
/// Fails if a page is damaged or keys are out of order.
pub fn stats(bucket: &Bucket<'_>) -> Result<Stats, Error> {
    let page_budget = AtomicU64::new(bucket.tx().pages_at_most().saturating_mul(2));
    of_bucket(bucket, &page_budget, MAX_DEPTH)
}

struct Walk<'w, 'i> {
    tx: Tx<'i>,
    page_budget: &'w AtomicU64,
    nesting_budget: u64,
    stats: Stats,
    nested_stats: Stats,
    /// The leaves to count in parallel later. They are at depth `leaf_level`.
    leaves: Vec<Pgid>,
    leaf_level: u64,
}

fn of_bucket(
    bucket: &Bucket<'_>,
    page_budget: &AtomicU64,
    nesting_budget: u64,
) -> Result<Stats, Error> {
    Leaves::of(bucket)?.in_order(|_| Ok(()))?;
    let tx = *bucket.tx();
    let mut walk = Walk {
        tx,
        page_budget,
        nesting_budget,
        stats: Stats { buckets: 1, ..Stats::default() },
        nested_stats: Stats::default(),
        leaves: Vec::new(),
        leaf_level: 0,
    };
    match bucket.root() {
        Root::Inline(page) => {
            walk.stats.inline_buckets = 1;
            walk.stats.keys = page.count() as u64;
            walk.stats.depth = 1;
            walk.stats.inline_in_use = used(&tx, page)?;
        }
        Root::Page(root) => {
            let page = tx.tree_page(*root)?;
            walk.page(&page, 1)?;
        }
    }
    let (leaves, level) = (std::mem::take(&mut walk.leaves), walk.leaf_level);
    let results = in_ranges(leaves.len(), |range| {
        let mut part = Walk { stats: Stats::default(), leaves: Vec::new(), ..walk.empty() };
        for id in leaves.get(range).unwrap_or_default() {
            let page = part.tx.tree_page(*id)?;
            part.page(&page, level)?;
            // In an unbalanced tree, `page` may be a branch. Count the leaves that it just queued.
            while let Some(id) = part.leaves.pop() {
                let page = part.tx.tree_page(id)?;
                part.page(&page, part.leaf_level)?;
            }
        }
        Ok::<_, Error>((part.stats, part.nested_stats))
    })?;
    for (stats, nested_stats) in results {
        walk.stats.add(&stats);
        walk.nested_stats.add(&nested_stats);
    }
    let mut stats = walk.stats;
    let page_size = u64::from(tx.reader().page_size());
    stats.branch_alloc = (stats.branch_pages + stats.branch_overflow) * page_size;
    stats.leaf_alloc = (stats.leaf_pages + stats.leaf_overflow) * page_size;
    stats.depth += walk.nested_stats.depth;
    stats.add(&walk.nested_stats);
    Ok(stats)
}

/// Returns the bytes in use as bbolt counts them: up to the end of the last element's data.
pub(super) fn used(tx: &Tx<'_>, page: &Page<'_>) -> Result<u64, Error> {
    let Some(last) = page.count().checked_sub(1) else { return Ok(16) };
    let wrong = |fault: Fault| tx.reader().corrupt(page.offset(), page.id(), &fault);
    let start = page.bytes().as_ptr() as usize;
    let end = if page.is_leaf() {
        page.leaf(last).map_err(wrong)?.value.as_ptr_range().end
    } else {
        page.branch(last).map_err(wrong)?.key.as_ptr_range().end
    };
    Ok((end as usize - start) as u64)
}

impl<'w, 'i> Walk<'w, 'i> {
    fn empty(&self) -> Walk<'w, 'i> {
        Walk {
            tx: self.tx,
            page_budget: self.page_budget,
            nesting_budget: self.nesting_budget,
            stats: Stats::default(),
            nested_stats: Stats::default(),
            leaves: Vec::new(),
            leaf_level: self.leaf_level,
        }
    }

    fn corrupt(&self, page: &Page<'_>, fault: Fault) -> Error {
        self.tx.reader().corrupt(page.offset(), page.id(), &fault)
    }

    /// Counts a page at depth `level`. The root is at depth 1.
    fn page(&mut self, page: &Page<'i>, level: u64) -> Result<(), Error> {
        if level > MAX_DEPTH {
            return Err(self.corrupt(page, Fault::Depth));
        }
        let less = |page_budget: u64| page_budget.checked_sub(1);
        if self.page_budget.fetch_update(Ordering::Relaxed, Ordering::Relaxed, less).is_err() {
            return Err(self.corrupt(page, Fault::Repeated));
        }
        self.stats.depth = self.stats.depth.max(level);
        let overflow = u64::from(page.header().overflow);
        if page.is_leaf() {
            self.stats.keys += page.count() as u64;
            self.stats.leaf_pages += 1;
            self.stats.leaf_overflow += overflow;
            self.stats.leaf_in_use += used(&self.tx, page)?;
            for index in 0..page.count() {
                let element = page.leaf(index).map_err(|fault| self.corrupt(page, fault))?;
                if element.is_bucket() {
                    if self.nesting_budget == 0 {
                        return Err(self.corrupt(page, Fault::Depth));
                    }
                    let bucket = Bucket::of_element(self.tx, page, index)?;
                    self.nested_stats.add(&of_bucket(
                        &bucket,
                        self.page_budget,
                        self.nesting_budget - 1,
                    )?);
                }
            }
            return Ok(());
        }
        self.stats.branch_pages += 1;
        self.stats.branch_overflow += overflow;
        self.stats.branch_in_use += used(&self.tx, page)?;
        let child = |index| {
            page.branch(index)
                .map(|element| element.child)
                .map_err(|fault| self.corrupt(page, fault))
        };
        let children = (0..page.count()).map(child).collect::<Result<Vec<_>, _>>()?;
        let Some(first) = children.first() else { return Ok(()) };
        if self.tx.tree_page(*first)?.is_leaf() {
            self.leaf_level = level + 1;
            self.leaves.extend(children);
            return Ok(());
        }
        for child in children {
            let page = self.tx.tree_page(child)?;
            self.page(&page, level + 1)?;
        }
        Ok(())
    }
}
