//! Walks the tree and checks each page once: its header, its elements, and that its keys are within
//! the bounds that its ancestors set.

use std::cmp::Ordering as Order;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use super::finding::{Finding, Problem};
use super::run::Marks;
use crate::bolt::bucket::{Bucket, Root};
use crate::bolt::cursor::DEPTH;
use crate::bolt::page::{Fault, Page, PageHeader, Pgid};
use crate::bolt::tx::Tx;
use crate::{disk, parallel};

/// The flags that [`Marks`] stores for each page.
pub(super) const REACHABLE: u8 = 1;
pub(super) const FREE: u8 = 2;

const MAX_THREADS: usize = 16;

/// The longest key that bbolt writes.
const MAX_KEY_BYTES: usize = 32768;
/// The number of subtrees to divide among the threads, so that they finish at about the same time.
const MIN_SUBTREES: usize = 256;

/// A page to check, with the path that leads to it and the bounds on its keys.
#[derive(Clone)]
struct Task {
    id: Pgid,
    /// The ancestor pages, root first.
    path: Vec<Pgid>,
    bucket: Arc<Vec<Vec<u8>>>,
    low: Option<Vec<u8>>,
    high: Option<Vec<u8>>,
    /// The page, element index and file offset of the reference to this page.
    from: (Pgid, Option<usize>, u64),
}

struct Walk<'w, 'i> {
    tx: &'w Tx<'i>,
    marks: &'w Marks,
    findings: Vec<Finding>,
    /// If this is `Some`, the walk ends at its first finding. All parallel walks share the flag. It
    /// is set at the first finding in any of them, so that the remaining subtrees are skipped.
    stop: Option<&'w AtomicBool>,
}

fn root_task(tx: &Tx<'_>) -> Task {
    let metas = tx.reader().metas();
    let current = metas.current().unwrap_or(0);
    let at = metas.at.get(current).copied().unwrap_or(0);
    task_at(tx.meta().root, (Pgid(current as u64), None, at + 32))
}

fn task_at(id: Pgid, from: (Pgid, Option<usize>, u64)) -> Task {
    Task { id, path: Vec::new(), bucket: Arc::default(), low: None, high: None, from }
}

pub(super) fn in_order(tx: &Tx<'_>, marks: &Marks) -> Result<Vec<Finding>, disk::Error> {
    let mut walk = Walk { tx, marks, findings: Vec::new(), stop: None };
    walk.check_subtree(root_task(tx))?;
    Ok(walk.findings)
}

/// Returns every finding in the subtree at page `id`, in key order.
pub(super) fn below(tx: &Tx<'_>, marks: &Marks, id: Pgid) -> Result<Vec<Finding>, disk::Error> {
    let mut walk = Walk { tx, marks, findings: Vec::new(), stop: None };
    walk.check_subtree(task_at(id, (id, None, tx.reader().offset(id))))?;
    Ok(walk.findings)
}

/// Walks the tree on all cores, and stops at the first finding. Returns true if there is none.
pub(super) fn all_cores(tx: &Tx<'_>, marks: &Marks) -> Result<bool, disk::Error> {
    let stop = AtomicBool::new(false);
    let mut walk = Walk { tx, marks, findings: Vec::new(), stop: Some(&stop) };
    // Expand the tree breadth first until there are enough subtrees for all threads.
    let mut tasks = std::collections::VecDeque::from([root_task(tx)]);
    let mut visited = 0;
    while tasks.len() < MIN_SUBTREES && visited < 4 * MIN_SUBTREES {
        let Some(task) = tasks.pop_front() else { break };
        visited += 1;
        walk.visit(&task, &mut |child| tasks.push_back(child))?;
    }
    if !walk.findings.is_empty() {
        return Ok(false);
    }
    let results = parallel::map_on(parallel::cores(MAX_THREADS), tasks, |task| {
        let mut walk = Walk { tx, marks, findings: Vec::new(), stop: Some(&stop) };
        walk.check_subtree(task)?;
        if !walk.findings.is_empty() {
            stop.store(true, Ordering::Relaxed);
        }
        Ok::<_, disk::Error>(walk.findings.is_empty())
    });
    results.into_iter().try_fold(true, |all, one| Ok(all & one?))
}

impl<'i> Walk<'_, 'i> {
    /// Checks a page and its descendants, to at most [`DEPTH`] levels. No page is visited twice.
    fn check_subtree(&mut self, task: Task) -> Result<(), disk::Error> {
        if self.stop.is_some_and(|stop| stop.load(Ordering::Relaxed)) {
            return Ok(());
        }
        // The stack has one list of unvisited children per tree level, so `DEPTH` bounds its size.
        let mut waiting = vec![vec![task]];
        while let Some(level) = waiting.last_mut() {
            let Some(task) = level.pop() else {
                waiting.pop();
                continue;
            };
            let mut children = Vec::new();
            self.visit(&task, &mut |child| children.push(child))?;
            if self.stop.is_some() && !self.findings.is_empty() {
                return Ok(());
            }
            children.reverse();
            waiting.push(children);
        }
        Ok(())
    }

    fn add(
        &mut self,
        task: &Task,
        own_page: bool,
        element: Option<usize>,
        byte: u64,
        wrong: Problem,
    ) {
        let mut path = task.path.clone();
        let page = if own_page {
            path.push(task.id);
            task.id
        } else {
            task.from.0
        };
        self.findings.push(Finding {
            page: Some(page),
            element,
            byte: Some(byte),
            path,
            bucket: task.bucket.to_vec(),
            inline: false,
            wrong,
        });
    }

    fn report_reference(&mut self, task: &Task, wrong: Problem) {
        self.add(task, false, task.from.1, task.from.2, wrong);
    }

    /// Checks one page, and calls `enqueue` for each of its children.
    fn visit(&mut self, task: &Task, enqueue: &mut dyn FnMut(Task)) -> Result<(), disk::Error> {
        let (tx, id) = (self.tx, task.id);
        let hwm = tx.meta().hwm;
        if id.0 < 2 {
            self.report_reference(task, Problem::ToMeta { child: id });
            return Ok(());
        }
        if id >= hwm {
            self.report_reference(task, Problem::Beyond { child: id, hwm });
        }
        if task.path.contains(&id) {
            self.report_reference(task, Problem::Cycle { child: id });
            return Ok(());
        }
        if task.path.len() >= DEPTH {
            self.report_reference(task, Problem::Page(Fault::Depth));
            return Ok(());
        }
        if self.marks.set(id.0, REACHABLE) {
            self.report_reference(task, Problem::Twice { child: id });
            return Ok(());
        }
        // Also check pages that are above the high-water mark but inside the file.
        let limit = Pgid(hwm.0.max(tx.reader().file_pages()));
        let offset = tx.reader().offset(id);
        let page = match tx.reader().page(id, limit)? {
            Ok(page) => page,
            Err(Fault::PastEnd { length, .. }) => {
                if id < hwm {
                    self.report_reference(task, Problem::Missing { child: id, length });
                }
                return Ok(());
            }
            // `Problem::Beyond` was already reported above.
            Err(Fault::BeyondHighWater { .. }) => return Ok(()),
            Err(fault) => {
                let (byte, _, _) = fault.describe();
                self.add(task, true, None, offset.saturating_add(byte), Problem::Page(fault));
                return Ok(());
            }
        };
        let overflow = u64::from(page.header().overflow);
        if overflow > 0 && id < hwm && id.0 + overflow >= hwm.0 {
            let fault = Fault::Overflow { overflow: page.header().overflow, hwm };
            self.add(task, true, None, offset + 12, Problem::Page(fault));
        }
        for shared in id.0 + 1..=id.0 + overflow {
            if self.marks.set(shared, REACHABLE) {
                self.add(task, true, None, offset + 12, Problem::Overlap { shared: Pgid(shared) });
            }
        }
        let (header, at) = (*page.header(), page.offset());
        let page = match Page::tree(header, at, id, page.into_bytes()) {
            Ok(page) => page,
            Err(fault) => {
                let (byte, _, _) = fault.describe();
                self.add(task, true, None, at + byte, Problem::Page(fault));
                return Ok(());
            }
        };
        if page.count() == 0
            && (!task.path.is_empty() && self.below_branch(task) || !page.is_leaf())
        {
            self.add(task, true, None, at + 10, Problem::NoElements);
        }
        if page.is_leaf() {
            self.check_leaf(task, &page, false, enqueue);
        } else {
            self.branch(task, &page, enqueue);
        }
        Ok(())
    }

    /// Returns whether the page is a child of a branch, as opposed to the root of a bucket.
    fn below_branch(&self, task: &Task) -> bool {
        task.low.is_some() || task.high.is_some()
    }

    fn check_leaf(
        &mut self,
        task: &Task,
        page: &Page<'i>,
        inline: bool,
        enqueue: &mut dyn FnMut(Task),
    ) {
        let mut keys = KeyChecker::new(page);
        for index in 0..page.count() {
            let element = page.leaf_range(index);
            let (flags, start, middle, end) = match element {
                Ok(range) => range,
                Err(fault) => {
                    let byte = keys.element_offset(index);
                    self.report(task, inline, index, byte, Problem::Page(fault));
                    keys.skip_invalid();
                    continue;
                }
            };
            let key = page.bytes().get(start..middle).unwrap_or_default();
            keys.next(task, index, key, start, end, &mut |byte, wrong| {
                self.report(task, inline, index, byte, wrong);
            });
            if flags > 1 {
                let byte = keys.element_offset(index);
                self.report(task, inline, index, byte, Problem::ElementFlags { flags });
            }
            if flags & 1 != 0 {
                self.bucket(task, page, inline, index, key, enqueue);
            }
        }
        keys.end(task, &mut |index, byte, wrong| self.report(task, inline, index, byte, wrong));
    }

    fn report(&mut self, task: &Task, inline: bool, element: usize, byte: u64, wrong: Problem) {
        self.add(task, true, Some(element), byte, wrong);
        if let Some(last) = self.findings.last_mut() {
            last.inline = inline;
        }
    }

    fn bucket(
        &mut self,
        task: &Task,
        page: &Page<'i>,
        inline: bool,
        index: usize,
        key: &[u8],
        enqueue: &mut dyn FnMut(Task),
    ) {
        let byte = page.offset() + (PageHeader::SIZE * (index + 1)) as u64;
        if inline {
            // bbolt never puts a bucket inside an inline one.
            self.report(task, true, index, byte, Problem::ElementFlags { flags: 1 });
            return;
        }
        let mut names = task.bucket.to_vec();
        names.push(key.to_vec());
        let bucket = Arc::new(names);
        match Bucket::of_element_or_fault(*self.tx, page, index) {
            Err(fault) => {
                self.report(task, false, index, byte, Problem::Page(fault));
            }
            Ok(found) => match found.root() {
                Root::Page(root) => {
                    let mut path = task.path.clone();
                    path.push(task.id);
                    let from = (task.id, Some(index), byte);
                    enqueue(Task { path, bucket, ..task_at(*root, from) });
                }
                Root::Inline(inner) => {
                    let task = Task { bucket, low: None, high: None, ..task.clone() };
                    if inner.header().id != Pgid(0) {
                        let fault = Fault::Id { expected: Pgid(0), found: inner.header().id };
                        self.report(&task, true, index, inner.offset(), Problem::Page(fault));
                    }
                    if inner.header().overflow != 0 {
                        let fault =
                            Fault::Overflow { overflow: inner.header().overflow, hwm: Pgid(0) };
                        self.report(&task, true, index, inner.offset() + 12, Problem::Page(fault));
                    }
                    self.check_leaf(&task, inner, true, enqueue);
                }
            },
        }
    }

    fn branch(&mut self, task: &Task, page: &Page<'i>, enqueue: &mut dyn FnMut(Task)) {
        let mut keys = KeyChecker::new(page);
        let mut children = Vec::with_capacity(page.count());
        for index in 0..page.count() {
            match page.branch_range(index) {
                Ok((start, end, child)) => {
                    let key = page.bytes().get(start..end).unwrap_or_default();
                    keys.next(task, index, key, start, end, &mut |byte, wrong| {
                        self.report(task, false, index, byte, wrong);
                    });
                    children.push((child, index));
                }
                Err(fault) => {
                    let byte = keys.element_offset(index);
                    self.report(task, false, index, byte, Problem::Page(fault));
                    keys.skip_invalid();
                }
            }
        }
        keys.end(task, &mut |index, byte, wrong| self.report(task, false, index, byte, wrong));
        let mut path = task.path.clone();
        path.push(task.id);
        let key_of = |index: usize| page.branch(index).ok().map(|element| element.key.to_vec());
        for (id, index) in children {
            let byte = page.offset() + (PageHeader::SIZE * (index + 1)) as u64 + 8;
            enqueue(Task {
                id,
                path: path.clone(),
                bucket: Arc::clone(&task.bucket),
                low: key_of(index),
                high: key_of(index + 1).or_else(|| task.high.clone()),
                from: (task.id, Some(index), byte),
            });
        }
    }
}

/// Checks the layout and order of one page's keys as they are visited.
struct KeyChecker<'p> {
    page_offset: u64,
    bytes: &'p [u8],
    /// The offset within the page at which the next key must start, or `None` after an invalid
    /// element.
    expected: Option<usize>,
    previous: Option<&'p [u8]>,
    last: Option<usize>,
}

fn shorten(key: &[u8]) -> Vec<u8> {
    key.iter().take(64).copied().collect()
}

impl<'p> KeyChecker<'p> {
    fn new(page: &'p Page<'_>) -> Self {
        let expected = Some(PageHeader::SIZE * (page.count() + 1));
        Self {
            page_offset: page.offset(),
            bytes: page.bytes(),
            expected,
            previous: None,
            last: None,
        }
    }

    fn element_offset(&self, index: usize) -> u64 {
        self.page_offset + (PageHeader::SIZE * (index + 1)) as u64
    }

    fn skip_invalid(&mut self) {
        self.expected = None;
    }

    fn next(
        &mut self,
        task: &Task,
        index: usize,
        key: &[u8],
        start: usize,
        end: usize,
        add: &mut dyn FnMut(u64, Problem),
    ) {
        let at = self.page_offset + start as u64;
        if let Some(expected) = self.expected
            && expected != start
        {
            let expected = self.page_offset + expected as u64;
            add(self.element_offset(index), Problem::Layout { expected, found: at });
        }
        self.expected = Some(end);
        if key.is_empty() || key.len() > MAX_KEY_BYTES {
            add(self.element_offset(index), Problem::KeySize { ksize: key.len() });
        }
        match self.previous {
            Some(before) => match key.cmp(before) {
                Order::Greater => {}
                Order::Equal => add(at, Problem::Duplicate { key: shorten(key) }),
                Order::Less => {
                    add(at, Problem::Order { key: shorten(key), before: shorten(before) })
                }
            },
            // Compare only the first key with the lower bound, because the other keys of a sorted
            // page are greater. The bound is the parent's key for this page, and the first key must
            // equal it. If the first key is greater, the page is newer than its parent.
            None => match task.low.as_ref().map(|low| (low, key.cmp(low))) {
                Some((low, Order::Less)) => {
                    add(at, Problem::BelowAncestor { key: shorten(key), bound: shorten(low) });
                }
                Some((low, Order::Greater)) if index == 0 => {
                    add(at, Problem::NotAsReferred { key: shorten(key), referred: shorten(low) });
                }
                _ => {}
            },
        }
        self.previous = self.bytes.get(start..start + key.len());
        self.last = Some(index);
    }

    /// Checks the last key, which is the greatest in a sorted page, against the upper bound.
    fn end(&self, task: &Task, add: &mut dyn FnMut(usize, u64, Problem)) {
        if let (Some(key), Some(index), Some(high)) = (self.previous, self.last, &task.high)
            && key >= high.as_slice()
        {
            let wrong = Problem::AboveAncestor { key: shorten(key), bound: shorten(high) };
            add(index, self.element_offset(index), wrong);
        }
    }
}
