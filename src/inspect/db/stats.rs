//! Counts pages and keys as `bbolt stats` does.

use std::sync::atomic::{AtomicU64, Ordering};

use crate::base::os::parallel::in_ranges;
use crate::format::bolt::{Bucket, Error, Fault, Page, Pgid, Root, Tx};
use crate::inspect::keyspace::leaves::BucketLeaves;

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

/// Counts some of the pages of one bucket, and checks the order of their keys.
struct Walk<'w, 'i> {
    tx: Tx<'i>,
    leaves: &'w BucketLeaves<'i>,
    page_budget: &'w AtomicU64,
    nesting_budget: u64,
    stats: Stats,
    nested_stats: Stats,
    /// The last key before the next leaf.
    before: Vec<u8>,
}

fn of_bucket(
    bucket: &Bucket<'_>,
    page_budget: &AtomicU64,
    nesting_budget: u64,
) -> Result<Stats, Error> {
    let tx = *bucket.tx();
    let leaves = &BucketLeaves::of(bucket)?;
    let start = |before| Walk {
        tx,
        leaves,
        page_budget,
        nesting_budget,
        stats: Stats::default(),
        nested_stats: Stats::default(),
        before,
    };
    let mut walk = start(Vec::new());
    walk.stats.buckets = 1;
    let mut parts = Vec::new();
    match bucket.root() {
        Root::Inline(page) => {
            leaves.page_in_order(page, &mut walk.before)?;
            walk.stats.inline_buckets = 1;
            walk.stats.keys = page.count() as u64;
            walk.stats.depth = 1;
            walk.stats.inline_in_use = used(&tx, page)?;
        }
        Root::Page(root) => {
            walk.spend(&tx.tree_page(*root)?, 1)?;
            walk.down_to_parts(*root, 1, &mut parts)?;
        }
    }
    let results = in_ranges(parts.len(), |range| {
        let mut walk = start(leaves.key_before(range.start)?);
        for (id, level) in &parts[range] {
            walk.subtree(*id, *level)?;
        }
        Ok::<_, Error>((walk.stats, walk.nested_stats))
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

impl<'i> Walk<'_, 'i> {
    fn corrupt(&self, page: &Page<'_>, fault: Fault) -> Error {
        self.tx.reader().corrupt(page.offset(), page.id(), &fault)
    }

    /// Takes `pages` from the budget, which ends the walk of a tree that repeats its pages.
    fn spend(&self, at: &Page<'_>, pages: u64) -> Result<(), Error> {
        let less = |budget: u64| budget.checked_sub(pages);
        match self.page_budget.fetch_update(Ordering::Relaxed, Ordering::Relaxed, less) {
            Ok(_) => Ok(()),
            Err(_) => Err(self.corrupt(at, Fault::Repeated)),
        }
    }

    /// Counts the branches above the parts of the bucket, and lists each part with its level.
    ///
    /// The root is at level 1.
    fn down_to_parts(
        &mut self,
        id: Pgid,
        level: u64,
        parts: &mut Vec<(Pgid, u64)>,
    ) -> Result<(), Error> {
        if self.leaves.parts().pages().get(parts.len()) == Some(&id) {
            parts.push((id, level));
            return Ok(());
        }
        for child in self.page(&self.tx.tree_page(id)?, level)? {
            self.down_to_parts(child, level + 1, parts)?;
        }
        Ok(())
    }

    /// Counts a part, which is a single leaf unless the tree is unbalanced.
    fn subtree(&mut self, id: Pgid, level: u64) -> Result<(), Error> {
        for child in self.page(&self.tx.tree_page(id)?, level)? {
            self.subtree(child, level + 1)?;
        }
        Ok(())
    }

    /// Counts one page, and returns its children.
    fn page(&mut self, page: &Page<'i>, level: u64) -> Result<Vec<Pgid>, Error> {
        if level > MAX_DEPTH {
            return Err(self.corrupt(page, Fault::Depth));
        }
        self.stats.depth = self.stats.depth.max(level);
        if page.is_leaf() {
            self.leaf(page)?;
            return Ok(Vec::new());
        }
        self.spend(page, page.count() as u64)?;
        self.stats.branch_pages += 1;
        self.stats.branch_overflow += u64::from(page.header().overflow);
        self.stats.branch_in_use += used(&self.tx, page)?;
        let children =
            (0..page.count()).map(|index| page.branch(index).map(|element| element.child));
        children.collect::<Result<_, _>>().map_err(|fault| self.corrupt(page, fault))
    }

    fn leaf(&mut self, page: &Page<'i>) -> Result<(), Error> {
        self.leaves.page_in_order(page, &mut self.before)?;
        self.stats.keys += page.count() as u64;
        self.stats.leaf_pages += 1;
        self.stats.leaf_overflow += u64::from(page.header().overflow);
        self.stats.leaf_in_use += used(&self.tx, page)?;
        for index in 0..page.count() {
            if !page.leaf(index).map_err(|fault| self.corrupt(page, fault))?.is_bucket() {
                continue;
            }
            if self.nesting_budget == 0 {
                return Err(self.corrupt(page, Fault::Depth));
            }
            let bucket = Bucket::of_element(self.tx, page, index)?;
            self.nested_stats.add(&of_bucket(&bucket, self.page_budget, self.nesting_budget - 1)?);
        }
        Ok(())
    }
}
