//! Nodes, the in-memory form of the pages that a write transaction changes.
//!
//! ```text
//!  Arena       stores the transaction's keys and values: loaded pages, and chunks of new data
//!  Node        the elements of one page, which refer to the arena and, in a branch, to children
//!  Tree        the loaded nodes of one bucket
//!
//!  put, delete   load the path to the leaf, change the leaf, and mark the path as changed
//!  rebalance     merges the nodes that deletes made too small, from the leaves up
//!  spill         splits oversized nodes and encodes changed nodes as new pages, from the leaves up
//! ```
//! Splits and merges follow bbolt's rules. Both use the fill size, which is the page size times
//! `Tree::fill`.
//!
//! A node is split only if it has more than 4 elements and does not fit in a page. The first part
//! takes as many elements as fit in the fill size. Each part keeps at least two elements.
//!
//! A node is merged if it shrinks to half the fill size, or to one element (two in a branch). A
//! first child merges with its right sibling, and any other node merges with its left sibling.
//!
//! Nodes and chunks are never removed during a transaction, so their indices stay valid.

#![expect(
    clippy::indexing_slicing,
    reason = "node and chunk indices are private to this file and stay valid; element ranges \
              were checked against their page when it was loaded"
)]

use std::borrow::Cow;

use super::alloc::{Alloc, Run};
use super::bucket::{BUCKET_HEADER, Root};
use super::page::{Fault, Kind, Page, PageHeader, Pgid};
use super::reader::Error;
use super::tx::Tx;

/// The size of a chunk for new keys and values. A larger value gets its own chunk.
const CHUNK: usize = 256 * 1024;

/// The minimum number of elements on each side of a split, as in bbolt.
const MIN_KEYS: usize = 2;

const DEPTH: usize = super::cursor::DEPTH;

/// A reference to a key or value in [`Arena`].
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Span {
    chunk: u32,
    at: u32,
    length: u32,
}

/// The storage for a transaction's keys and values.
#[derive(Debug)]
pub(super) struct Arena<'a> {
    tx: Tx<'a>,
    chunks: Vec<Cow<'a, [u8]>>,
    /// The chunk that new data is appended to.
    open: Option<u32>,
}

impl<'a> Arena<'a> {
    pub(super) fn new(tx: Tx<'a>) -> Self {
        Self { tx, chunks: Vec::new(), open: None }
    }

    pub(super) fn tx(&self) -> &Tx<'a> {
        &self.tx
    }

    fn page_size(&self) -> usize {
        self.tx.meta().page_size as usize
    }

    fn push(&mut self, chunk: Cow<'a, [u8]>) -> u32 {
        self.chunks.push(chunk);
        u32::try_from(self.chunks.len() - 1).expect("fewer chunks than 2^32 fit memory")
    }

    pub(super) fn store_borrowed(&mut self, bytes: &'a [u8]) -> Span {
        let length = u32::try_from(bytes.len()).expect("`put` rejects longer values");
        Span { chunk: self.push(Cow::Borrowed(bytes)), at: 0, length }
    }

    pub(super) fn store_copy(&mut self, bytes: &[u8]) -> Span {
        let length = u32::try_from(bytes.len()).expect("`put` rejects longer values");
        let chunk = match self.open {
            Some(open) if self.chunks[open as usize].len() + bytes.len() <= CHUNK => open,
            _ => {
                let chunk = self.push(Cow::Owned(Vec::with_capacity(CHUNK.max(bytes.len()))));
                self.open = Some(chunk);
                chunk
            }
        };
        let Cow::Owned(into) = &mut self.chunks[chunk as usize] else {
            unreachable!("the open chunk is always owned")
        };
        let at = u32::try_from(into.len()).expect("a chunk is smaller than 2^32");
        into.extend_from_slice(bytes);
        Span { chunk, at, length }
    }

    pub(super) fn get(&self, span: Span) -> &[u8] {
        let at = span.at as usize;
        &self.chunks[span.chunk as usize][at..at + span.length as usize]
    }

    /// Stores a page, and returns its elements as references into it.
    fn load(&mut self, page: Page<'a>) -> Result<Vec<Item>, Error> {
        let chunk = u32::try_from(self.chunks.len()).expect("fewer chunks than 2^32 fit memory");
        let narrow = |at: usize| u32::try_from(at).ok();
        let mut items = Vec::with_capacity(page.count() + 1);
        let fault = |page: &Page<'_>, fault| self.tx.fault(page, &fault);
        for index in 0..page.count() {
            let item = if page.is_leaf() {
                let range = page.leaf_range(index).map_err(|cause| fault(&page, cause))?;
                let (flags, start, middle, end) = range;
                let (Some(at), Some(middle), Some(end)) =
                    (narrow(start), narrow(middle), narrow(end))
                else {
                    return Err(fault(&page, Fault::Depth));
                };
                let key = Span { chunk, at, length: middle - at };
                let value = Span { chunk, at: middle, length: end - middle };
                Item { key, value, flags, page: Pgid(0), node: NOT_LOADED }
            } else {
                let element = page.branch(index).map_err(|cause| fault(&page, cause))?;
                // The key is a subslice of the page, so its pointer gives its offset.
                let at = element.key.as_ptr() as usize - page.bytes().as_ptr() as usize;
                let (Some(at), Some(length)) = (narrow(at), narrow(element.key.len())) else {
                    return Err(fault(&page, Fault::Depth));
                };
                let key = Span { chunk, at, length };
                Item {
                    key,
                    value: Span::default(),
                    flags: 0,
                    page: element.child,
                    node: NOT_LOADED,
                }
            };
            items.push(item);
        }
        self.push(page.into_bytes());
        Ok(items)
    }
}

const NOT_LOADED: u32 = u32::MAX;

#[derive(Debug, Clone, Copy)]
struct Item {
    key: Span,
    value: Span,
    flags: u32,
    /// In a branch, the child's page.
    page: Pgid,
    /// In a branch, the child's node, or `NOT_LOADED`.
    node: u32,
}

#[derive(Debug)]
struct Node {
    leaf: bool,
    /// The pages that the node was loaded from. They are freed when the node is rewritten.
    from: Option<Run>,
    items: Vec<Item>,
    changed: bool,
    /// Whether the node has lost an element, and may need to be merged.
    unbalanced: bool,
}

impl Node {
    fn size(&self) -> usize {
        size_of_items(&self.items)
    }
}

fn size_of(item: &Item) -> usize {
    PageHeader::SIZE + item.key.length as usize + item.value.length as usize
}

fn size_of_items(items: &[Item]) -> usize {
    PageHeader::SIZE + items.iter().map(size_of).sum::<usize>()
}

/// The root of a bucket after `Tree::spill` has encoded the bucket's changed nodes.
#[derive(Debug)]
pub(super) enum Spilled {
    Page(Pgid),
    /// The encoded leaf of an inline bucket, to be stored in the bucket's value.
    Inline(Vec<u8>),
}

/// The encoded pages that a commit will write.
#[derive(Debug, Default)]
pub(super) struct Dirty {
    /// The page contents, in chunks. One growing buffer would need copying, and would fragment the
    /// heap.
    pub(super) chunks: Vec<Vec<u8>>,
    pub(super) pages: Vec<DirtyPage>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct DirtyPage {
    pub(super) id: u64,
    pub(super) chunk: usize,
    pub(super) start: usize,
    pub(super) end: usize,
}

impl Dirty {
    /// The minimum capacity of a chunk in bytes.
    const CHUNK: usize = 128 << 10;

    /// Adds a page of `size` bytes. The output of `encode` is padded with zeros.
    fn add(&mut self, id: Pgid, size: usize, encode: impl FnOnce(&mut Vec<u8>)) {
        let fits = |chunk: &Vec<u8>| chunk.len() + size <= chunk.capacity();
        if !self.chunks.last().is_some_and(fits) {
            self.chunks.push(Vec::with_capacity(size.max(Self::CHUNK)));
        }
        let number = self.chunks.len() - 1;
        let chunk = &mut self.chunks[number];
        let (start, end) = (chunk.len(), chunk.len() + size);
        encode(chunk);
        chunk.resize(end, 0);
        self.pages.push(DirtyPage { id: id.0, chunk: number, start, end });
    }
}

pub(super) struct Spill<'c> {
    pub(super) alloc: &'c mut Alloc,
    pub(super) dirty: &'c mut Dirty,
    pub(super) txid: u64,
    /// Whether to record which transaction allocated each page. See [`Alloc`].
    pub(super) track: bool,
}

/// The loaded part of one bucket's tree.
#[derive(Debug)]
pub(super) struct Tree {
    nodes: Vec<Node>,
    /// The fraction of a page to fill when a node is split, from 0.1 to 1.
    fill: f64,
    /// The ancestors and ID of the rightmost leaf, cached so that appends need no search.
    rightmost_leaf: Option<(Vec<u32>, u32)>,
}

const ROOT: u32 = 0;

impl Tree {
    pub(super) fn empty(fill: f64) -> Self {
        let root =
            Node { leaf: true, from: None, items: Vec::new(), changed: true, unbalanced: false };
        Self { nodes: vec![root], fill, rightmost_leaf: None }
    }

    pub(super) fn open<'a>(
        bytes: &mut Arena<'a>,
        root: Root<'a>,
        fill: f64,
    ) -> Result<Self, Error> {
        let page = match root {
            Root::Page(id) => bytes.tx.tree_page(id)?,
            Root::Inline(page) => page,
        };
        let mut tree = Self { nodes: Vec::new(), fill, rightmost_leaf: None };
        tree.load(bytes, page)?;
        Ok(tree)
    }

    fn load<'a>(&mut self, bytes: &mut Arena<'a>, page: Page<'a>) -> Result<u32, Error> {
        let from = if page.id() == Pgid(0) {
            None
        } else {
            Some(Run { start: page.id().0, pages: u64::from(page.header().overflow) + 1 })
        };
        let leaf = page.is_leaf();
        let items = bytes.load(page)?;
        self.nodes.push(Node { leaf, from, items, changed: false, unbalanced: false });
        Ok(u32::try_from(self.nodes.len() - 1).expect("fewer nodes than 2^32 fit memory"))
    }

    fn node(&mut self, id: u32) -> &mut Node {
        &mut self.nodes[id as usize]
    }

    fn child(&mut self, bytes: &mut Arena<'_>, parent: u32, index: usize) -> Result<u32, Error> {
        let item = self.nodes[parent as usize].items[index];
        if item.node != NOT_LOADED {
            return Ok(item.node);
        }
        let page = bytes.tx.tree_page(item.page)?;
        let node = self.load(bytes, page)?;
        self.node(parent).items[index].node = node;
        Ok(node)
    }

    /// In a leaf, returns the index at which `key` belongs, and whether the key exists. In a
    /// branch, returns the index of the child that may contain the key, and false.
    fn search(&self, bytes: &Arena<'_>, node: u32, key: &[u8]) -> (usize, bool) {
        let node = &self.nodes[node as usize];
        if node.leaf {
            let at = node.items.partition_point(|item| bytes.get(item.key) < key);
            let found = node.items.get(at).is_some_and(|item| bytes.get(item.key) == key);
            (at, found)
        } else {
            let after = node.items.partition_point(|item| bytes.get(item.key) <= key);
            (after.saturating_sub(1), false)
        }
    }

    /// Finds the leaf for `key`. Returns the leaf's ancestors, the leaf, the key's index in it and
    /// whether the key exists.
    fn descend(
        &mut self,
        bytes: &mut Arena<'_>,
        key: &[u8],
    ) -> Result<(Vec<u32>, u32, usize, bool), Error> {
        let mut path = Vec::new();
        let mut node = ROOT;
        let mut rightmost = true;
        loop {
            let (index, found) = self.search(bytes, node, key);
            let here = &self.nodes[node as usize];
            if here.leaf {
                if rightmost {
                    self.rightmost_leaf = Some((path.clone(), node));
                }
                return Ok((path, node, index, found));
            }
            if here.items.is_empty() || path.len() >= DEPTH {
                let id = here.from.map_or(Pgid(0), |run| Pgid(run.start));
                let reader = bytes.tx.reader();
                let fault = if here.items.is_empty() {
                    Fault::NoElement { element: 0, count: 0 }
                } else {
                    Fault::Depth
                };
                return Err(reader.corrupt(reader.offset(id), id, &fault));
            }
            rightmost &= index + 1 == here.items.len();
            path.push(node);
            node = self.child(bytes, node, index)?;
        }
    }

    fn mark_changed(&mut self, path: &[u32], leaf: u32) {
        for &node in path.iter().chain([&leaf]) {
            self.node(node).changed = true;
        }
    }

    /// Returns the flags and the value of a key.
    pub(super) fn get(
        &mut self,
        bytes: &mut Arena<'_>,
        key: &[u8],
    ) -> Result<Option<(u32, Span)>, Error> {
        let (_, leaf, index, found) = self.descend(bytes, key)?;
        let item = &self.nodes[leaf as usize].items;
        Ok(found.then(|| (item[index].flags, item[index].value)))
    }

    /// Sets a key. `key` and `value` must be stored in `bytes`.
    ///
    /// Returns false and changes nothing if a plain key would replace a bucket, or the reverse.
    pub(super) fn put(
        &mut self,
        bytes: &mut Arena<'_>,
        key: Span,
        value: Span,
        flags: u32,
    ) -> Result<bool, Error> {
        let item = Item { key, value, flags, page: Pgid(0), node: NOT_LOADED };
        if let Some((path, leaf)) = &self.rightmost_leaf {
            let node = &self.nodes[*leaf as usize];
            let appends =
                node.items.last().is_some_and(|last| bytes.get(last.key) < bytes.get(key));
            if appends {
                let leaf = *leaf;
                if !node.changed {
                    let path = path.clone();
                    self.mark_changed(&path, leaf);
                }
                self.node(leaf).items.push(item);
                return Ok(true);
            }
        }
        let name = bytes.get(key).to_vec();
        let (path, leaf, index, found) = self.descend(bytes, &name)?;
        if found && (self.nodes[leaf as usize].items[index].flags ^ flags) & 1 != 0 {
            return Ok(false);
        }
        self.mark_changed(&path, leaf);
        let items = &mut self.node(leaf).items;
        if found {
            items[index] = item;
        } else {
            items.insert(index, item);
        }
        Ok(true)
    }

    pub(super) fn delete(&mut self, bytes: &mut Arena<'_>, key: &[u8]) -> Result<bool, Error> {
        let (path, leaf, index, found) = self.descend(bytes, key)?;
        if found {
            self.mark_changed(&path, leaf);
            let node = self.node(leaf);
            node.items.remove(index);
            node.unbalanced = true;
        }
        Ok(found)
    }

    /// Returns every key in order. This loads the whole tree.
    pub(super) fn keys(&mut self, bytes: &mut Arena<'_>) -> Result<Vec<Span>, Error> {
        let mut found = Vec::new();
        self.collect(bytes, ROOT, 0, &mut found)?;
        Ok(found)
    }

    fn collect(
        &mut self,
        bytes: &mut Arena<'_>,
        node: u32,
        depth: usize,
        found: &mut Vec<Span>,
    ) -> Result<(), Error> {
        let here = &self.nodes[node as usize];
        if here.leaf {
            found.extend(here.items.iter().map(|item| item.key));
            return Ok(());
        }
        let max_pages = bytes.tx.pages_at_most();
        if depth >= DEPTH || self.nodes.len() as u64 > max_pages.saturating_add(1) {
            let id = here.from.map_or(Pgid(0), |run| Pgid(run.start));
            let reader = bytes.tx.reader();
            let fault = if depth >= DEPTH { Fault::Depth } else { Fault::Repeated };
            return Err(reader.corrupt(reader.offset(id), id, &fault));
        }
        for index in 0..here.items.len() {
            let child = self.child(bytes, node, index)?;
            self.collect(bytes, child, depth + 1, found)?;
        }
        Ok(())
    }

    pub(super) fn set_fill(&mut self, fill: f64) {
        self.fill = fill.clamp(0.1, 1.0);
    }

    pub(super) fn changed(&self) -> bool {
        self.nodes[ROOT as usize].changed
    }

    fn free(&mut self, bytes: &Arena<'_>, spill: &mut Spill<'_>, node: u32) -> Result<(), Error> {
        let Some(run) = self.node(node).from.take() else { return Ok(()) };
        free(bytes.tx(), spill, run)
    }

    /// Merges the nodes that deletes have made too small.
    pub(super) fn rebalance(
        &mut self,
        bytes: &mut Arena<'_>,
        spill: &mut Spill<'_>,
    ) -> Result<(), Error> {
        self.rightmost_leaf = None;
        self.merge_children(bytes, spill, ROOT)?;
        // Replace a root branch with its only child, or with an empty leaf if it has no children.
        loop {
            let root = &self.nodes[ROOT as usize];
            if root.leaf || root.items.len() > 1 || !root.changed {
                return Ok(());
            }
            if root.items.is_empty() {
                self.node(ROOT).leaf = true;
                return Ok(());
            }
            let child = self.child(bytes, ROOT, 0)?;
            self.free(bytes, spill, child)?;
            let child = self.node(child);
            let leaf = child.leaf;
            let items = std::mem::take(&mut child.items);
            let root = self.node(ROOT);
            root.leaf = leaf;
            root.items = items;
        }
    }

    fn merge_children(
        &mut self,
        bytes: &mut Arena<'_>,
        spill: &mut Spill<'_>,
        parent: u32,
    ) -> Result<(), Error> {
        if self.nodes[parent as usize].leaf || !self.nodes[parent as usize].changed {
            return Ok(());
        }
        #[expect(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            clippy::cast_precision_loss,
            reason = "the result is at most the page size"
        )]
        let min_size = (bytes.page_size() as f64 * self.fill) as usize / 2;
        let mut index = 0;
        while index < self.nodes[parent as usize].items.len() {
            let child = self.nodes[parent as usize].items[index].node;
            if child == NOT_LOADED {
                index += 1;
                continue;
            }
            self.merge_children(bytes, spill, child)?;
            let node = &self.nodes[child as usize];
            let min_items = if node.leaf { 1 } else { 2 };
            let small =
                node.unbalanced && (node.size() <= min_size || node.items.len() <= min_items);
            if node.items.is_empty() {
                self.free(bytes, spill, child)?;
                let parent = self.node(parent);
                parent.items.remove(index);
                parent.unbalanced = true;
            } else if small && self.nodes[parent as usize].items.len() > 1 {
                // Merge the right node of the pair into the left one.
                let left = index.saturating_sub(1);
                let into = self.child(bytes, parent, left)?;
                let right = self.child(bytes, parent, left + 1)?;
                if self.nodes[into as usize].leaf != self.nodes[right as usize].leaf {
                    let reader = bytes.tx.reader();
                    let id = self.nodes[right as usize].from.map_or(Pgid(0), |run| Pgid(run.start));
                    let leaf = self.nodes[right as usize].leaf;
                    let (expected, found) =
                        if leaf { ("branch", Kind::Leaf) } else { ("leaf", Kind::Branch) };
                    let fault = Fault::Kind { expected, found };
                    return Err(reader.corrupt(reader.offset(id), id, &fault));
                }
                if index == 0 {
                    // The right sibling's children have not been rebalanced yet.
                    self.merge_children(bytes, spill, right)?;
                }
                self.free(bytes, spill, right)?;
                let items = std::mem::take(&mut self.node(right).items);
                let into = self.node(into);
                into.items.extend(items);
                (into.changed, into.unbalanced) = (true, false);
                let parent = self.node(parent);
                parent.items.remove(left + 1);
                parent.unbalanced = true;
                index = left + 1;
            } else {
                self.node(child).unbalanced = false;
                index += 1;
            }
        }
        Ok(())
    }

    /// Encodes the changed nodes as new pages, or as an inline page if the bucket is small enough.
    pub(super) fn spill(
        &mut self,
        bytes: &mut Arena<'_>,
        spill: &mut Spill<'_>,
        may_be_inline: bool,
    ) -> Result<Spilled, Error> {
        self.rightmost_leaf = None;
        let root = &self.nodes[ROOT as usize];
        let plain = root.items.iter().all(|item| item.flags & 1 == 0);
        if may_be_inline && root.leaf && plain && root.size() <= bytes.page_size() / 4 {
            let mut image = Vec::with_capacity(root.size());
            encode(bytes, true, Pgid(0), 0, &root.items, &mut image);
            self.free(bytes, spill, ROOT)?;
            return Ok(Spilled::Inline(image));
        }
        let mut parts = self.spill_node(bytes, spill, ROOT)?;
        while parts.len() > 1 {
            let node =
                Node { leaf: false, from: None, items: parts, changed: true, unbalanced: false };
            self.nodes.push(node);
            let id = u32::try_from(self.nodes.len() - 1).expect("fewer nodes than 2^32");
            parts = self.spill_node(bytes, spill, id)?;
        }
        Ok(Spilled::Page(parts.first().expect("a node has at least one part").page))
    }

    /// Splits and encodes a node and its changed descendants. Returns one branch element for each
    /// of the node's new pages.
    fn spill_node(
        &mut self,
        bytes: &Arena<'_>,
        spill: &mut Spill<'_>,
        id: u32,
    ) -> Result<Vec<Item>, Error> {
        let mut items = std::mem::take(&mut self.node(id).items);
        let leaf = self.nodes[id as usize].leaf;
        if !leaf {
            let mut spilled = Vec::with_capacity(items.len());
            for item in &items {
                if item.node != NOT_LOADED && self.nodes[item.node as usize].changed {
                    spilled.extend(self.spill_node(bytes, spill, item.node)?);
                } else {
                    spilled.push(Item { node: NOT_LOADED, ..*item });
                }
            }
            items = spilled;
        }
        self.free(bytes, spill, id)?;
        let page_size = bytes.page_size();
        let mut parts = Vec::new();
        let mut rest: &[Item] = &items;
        loop {
            let (part, after) = rest.split_at(split(rest, page_size, self.fill));
            let pages = size_of_items(part).div_ceil(page_size) as u64;
            let page = Pgid(spill.alloc.allocate(spill.txid, pages, spill.track));
            let size = usize::try_from(pages).expect("a page that fits memory") * page_size;
            spill.dirty.add(page, size, |out| encode(bytes, leaf, page, pages - 1, part, out));
            let key = part.first().map_or(Span::default(), |first| first.key);
            parts.push(Item { key, value: Span::default(), flags: 0, page, node: NOT_LOADED });
            rest = after;
            if rest.is_empty() {
                return Ok(parts);
            }
        }
    }
}

/// Frees a run of pages. If they were not in use, reports the tree as corrupt.
pub(super) fn free(tx: &Tx<'_>, spill: &mut Spill<'_>, run: Run) -> Result<(), Error> {
    let txid = spill.txid;
    spill.alloc.free(txid, run).map_err(|_| {
        let reader = tx.reader();
        let id = Pgid(run.start);
        reader.corrupt(reader.offset(id), id, &Fault::Repeated)
    })
}

/// Returns how many elements go into the first page: all of them if no split is needed.
fn split(items: &[Item], page_size: usize, fill: f64) -> usize {
    // The element count of a page is a u16. Only very large pages can reach this limit.
    const MAX_ELEMENTS: usize = 0xfff0;
    // Stop summing once a page is full. Otherwise a large node would take quadratic time to split.
    let mut size = PageHeader::SIZE;
    let fits = items.len() <= MAX_ELEMENTS
        && items.iter().all(|item| {
            size += size_of(item);
            size < page_size
        });
    if items.len() <= MIN_KEYS * 2 || fits {
        return items.len();
    }
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        clippy::cast_precision_loss,
        reason = "the result is at most the page size"
    )]
    let threshold = (page_size as f64 * fill.clamp(0.1, 1.0)) as usize;
    let mut size = PageHeader::SIZE;
    for (index, item) in items.iter().enumerate().take(items.len() - MIN_KEYS) {
        if (index >= MIN_KEYS && size + size_of(item) > threshold) || index >= MAX_ELEMENTS {
            return index;
        }
        size += size_of(item);
    }
    // The loop found no split point before the last two elements. Like bbolt, split at the last
    // index that the loop visited.
    items.len() - MIN_KEYS - 1
}

/// Appends an encoded page to `out`, without padding.
fn encode(
    bytes: &Arena<'_>,
    leaf: bool,
    id: Pgid,
    overflow: u64,
    items: &[Item],
    out: &mut Vec<u8>,
) {
    let header = PageHeader {
        id,
        flags: if leaf { 0x02 } else { 0x01 },
        count: u16::try_from(items.len()).expect("`split` keeps the count below 0xffff"),
        overflow: u32::try_from(overflow).expect("a page of less than 2^32 pages"),
    };
    header.encode(out);
    let mut data = PageHeader::SIZE * items.len();
    for (index, item) in items.iter().enumerate() {
        let at = data - PageHeader::SIZE * index;
        let pos = u32::try_from(at).expect("pages of less than 4 GiB");
        if leaf {
            out.extend(item.flags.to_le_bytes());
            out.extend(pos.to_le_bytes());
            out.extend(item.key.length.to_le_bytes());
            out.extend(item.value.length.to_le_bytes());
        } else {
            out.extend(pos.to_le_bytes());
            out.extend(item.key.length.to_le_bytes());
            out.extend(item.page.0.to_le_bytes());
        }
        data += item.key.length as usize + item.value.length as usize;
    }
    for item in items {
        out.extend_from_slice(bytes.get(item.key));
        if leaf {
            out.extend_from_slice(bytes.get(item.value));
        }
    }
}

/// Encodes a bucket's value: the header, followed by the page if the bucket is inline.
pub(super) fn bucket_value(root: &Spilled, sequence: u64) -> Vec<u8> {
    let (page, image): (u64, &[u8]) = match root {
        Spilled::Page(id) => (id.0, &[]),
        Spilled::Inline(image) => (0, image),
    };
    let mut value = Vec::with_capacity(BUCKET_HEADER + image.len());
    value.extend(page.to_le_bytes());
    value.extend(sequence.to_le_bytes());
    value.extend_from_slice(image);
    value
}

#[cfg(test)]
mod tests {
    use super::*;

    fn items(count: u32, length: u32) -> Vec<Item> {
        let key = Span { chunk: 0, at: 0, length };
        let item = Item { key, value: Span::default(), flags: 0, page: Pgid(0), node: NOT_LOADED };
        vec![item; count as usize]
    }

    #[test]
    fn split_leaves_two_elements_per_side_and_skips_small_nodes() {
        // Each element takes 100 bytes, so half a page holds the header and 20 elements.
        assert_eq!(split(&items(100, 84), 4096, 0.5), 20);
        assert_eq!(split(&items(100, 84), 4096, 0.9), 36);
        assert_eq!(split(&items(40, 84), 4096, 0.5), 40, "it fits");
        assert_eq!(split(&items(41, 84), 4096, 1.0), 38, "some are left for the right side");
        assert_eq!(split(&items(4, 30_000), 4096, 0.5), 4, "four elements are never split");
        assert_eq!(split(&items(5, 30_000), 4096, 0.5), 2);
    }

    #[test]
    fn split_keeps_the_element_count_within_u16() {
        assert!(split(&items(70_000, 1), 1 << 24, 1.0) < 0xffff);
    }
}
