//! Describes each page and each level of a bucket's B+tree.

use super::stats::used;
use super::{Kind, Pgid, Problems, Rows, walk_pages};

/// The size and the content of one page, or of several together.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct PageUsage {
    pub(crate) branch_pages: u64,
    pub(crate) leaf_pages: u64,
    pub(crate) overflow_pages: u64,
    pub(crate) items: u64,
    pub(crate) used_bytes: u64,
    pub(crate) size_bytes: u64,
}

impl PageUsage {
    fn add(&mut self, other: &Self) {
        self.branch_pages += other.branch_pages;
        self.leaf_pages += other.leaf_pages;
        self.overflow_pages += other.overflow_pages;
        self.items += other.items;
        self.used_bytes += other.used_bytes;
        self.size_bytes += other.size_bytes;
    }
}

#[derive(Debug)]
pub(crate) struct TreePage {
    pub(crate) id: Pgid,
    pub(crate) parent: Option<Pgid>,
    /// The root is at level 1.
    pub(crate) level: usize,
    /// `None` if the page is unreadable, or was reached before.
    pub(crate) kind: Option<Kind>,
    pub(crate) usage: PageUsage,
    pub(crate) first_key: Option<Vec<u8>>,
    /// Positions in [`BucketLayout::pages`].
    pub(crate) children: Vec<usize>,
}

#[derive(Debug, Default)]
pub(crate) struct BucketLayout {
    /// The root is first, and each page precedes its children.
    pub(crate) pages: Vec<TreePage>,
    pub(crate) levels: Vec<PageUsage>,
    pub(crate) total: PageUsage,
    pub(crate) rows: u64,
    pub(crate) is_inline: bool,
    pub(crate) problems: Problems,
}

impl BucketLayout {
    pub(crate) fn of(rows: &Rows<'_>) -> Self {
        let mut tree = Self { is_inline: rows.is_inline(), ..Self::default() };
        let mut ancestors: Vec<usize> = Vec::new();
        let problems = walk_pages(rows, &mut |path, page, _| {
            let Some((&id, above)) = path.split_last() else { return };
            let usage = page.map_or_else(PageUsage::default, |page| PageUsage {
                branch_pages: if page.is_leaf() { 0 } else { 1 },
                leaf_pages: if page.is_leaf() && !rows.is_inline() { 1 } else { 0 },
                overflow_pages: page.header().overflow.into(),
                items: page.count() as u64,
                // The walk reports an element that is out of bounds.
                used_bytes: used(rows.bucket.tx(), page).unwrap_or(0),
                size_bytes: page.bytes().len() as u64,
            });
            let kind = page.and_then(|page| page.header().kind());
            if kind == Some(Kind::Leaf) {
                tree.rows += usage.items;
            }
            tree.levels.resize(tree.levels.len().max(path.len()), PageUsage::default());
            tree.levels[above.len()].add(&usage);
            tree.total.add(&usage);
            let position = tree.pages.len();
            ancestors.truncate(above.len());
            if let Some(&parent) = ancestors.last() {
                tree.pages[parent].children.push(position);
            }
            ancestors.push(position);
            tree.pages.push(TreePage {
                id,
                parent: above.last().copied(),
                level: path.len(),
                kind,
                usage,
                first_key: page.and_then(|page| page.key(0)).map(<[u8]>::to_vec),
                children: Vec::new(),
            });
        });
        Self { problems, ..tree }
    }
}
