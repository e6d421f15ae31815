//! Walks the tree and checks each page once: its header, its elements, and that its keys are within
//! the bounds that its ancestors set.

use std::cmp::Ordering as Order;
use std::sync::Arc;

use super::finding::{Finding, Problem};
use super::run::Marks;
use super::task::{Children, Task};
use crate::base::disk;
use crate::format::bolt::bucket::{Bucket, Root};
use crate::format::bolt::cursor::DEPTH;
use crate::format::bolt::page::{Fault, Page, PageHeader, Pgid};
use crate::format::bolt::tx::Tx;

/// The flags that [`Marks`] stores for each page.
pub(super) const REACHABLE: u8 = 1;
pub(super) const FREE: u8 = 2;

/// The longest key that bbolt writes.
const MAX_KEY_BYTES: usize = 32768;

/// What the check of one page hands on.
pub(super) enum Found<'a, 'i> {
    Children(Children<'i>),
    /// A leaf page, or the page of an inline bucket. It may have findings.
    Leaf(&'a Task, &'a Page<'i>),
}

type OnFound<'f, 'i> = dyn FnMut(Found<'_, 'i>) + 'f;

pub(super) struct Walk<'w, 'i> {
    tx: &'w Tx<'i>,
    marks: &'w Marks,
    pub(super) findings: Vec<Finding>,
}

/// Returns every finding, in key order.
pub(super) fn in_order(tx: &Tx<'_>, marks: &Marks) -> Result<Vec<Finding>, disk::Error> {
    Walk::new(tx, marks).check_subtree(Task::root(tx))
}

/// Returns every finding in the subtree at page `id`, in key order.
pub(super) fn below(tx: &Tx<'_>, marks: &Marks, id: Pgid) -> Result<Vec<Finding>, disk::Error> {
    Walk::new(tx, marks).check_subtree(Task::at(id, (id, None, tx.reader().offset(id))))
}

impl<'w, 'i> Walk<'w, 'i> {
    pub(super) fn new(tx: &'w Tx<'i>, marks: &'w Marks) -> Self {
        Self { tx, marks, findings: Vec::new() }
    }

    /// Checks a page and its descendants, to at most [`DEPTH`] levels. No page is visited twice.
    fn check_subtree(mut self, task: Task) -> Result<Vec<Finding>, disk::Error> {
        // The stack has one list of unvisited children per tree level, so `DEPTH` bounds its size.
        let mut waiting = vec![vec![task]];
        while let Some(level) = waiting.last_mut() {
            let Some(task) = level.pop() else {
                waiting.pop();
                continue;
            };
            let mut tasks = Vec::new();
            self.visit(&task, &mut |found| {
                if let Found::Children(children) = found {
                    tasks.extend(children.pages().map(|(id, index)| children.task(id, index)));
                }
            })?;
            tasks.reverse();
            waiting.push(tasks);
        }
        Ok(self.findings)
    }

    fn add(
        &mut self,
        task: &Task,
        faulty: FaultyPage,
        element: Option<usize>,
        byte: u64,
        wrong: Problem,
    ) {
        let mut path = task.path.clone();
        let page = match faulty {
            FaultyPage::Own => {
                path.push(task.id);
                task.id
            }
            FaultyPage::Parent => task.from.0,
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
        self.add(task, FaultyPage::Parent, task.from.1, task.from.2, wrong);
    }

    /// Checks one page.
    pub(super) fn visit(
        &mut self,
        task: &Task,
        on_found: &mut OnFound<'_, 'i>,
    ) -> Result<(), disk::Error> {
        let tx = self.tx;
        let id = task.id;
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
                self.add(
                    task,
                    FaultyPage::Own,
                    None,
                    offset.saturating_add(byte),
                    Problem::Page(fault),
                );
                return Ok(());
            }
        };
        let overflow = u64::from(page.header().overflow);
        if overflow > 0 && id < hwm && id.0 + overflow >= hwm.0 {
            let fault = Fault::Overflow { overflow: page.header().overflow, hwm };
            self.add(task, FaultyPage::Own, None, offset + 12, Problem::Page(fault));
        }
        for shared in id.0 + 1..=id.0 + overflow {
            if self.marks.set(shared, REACHABLE) {
                self.add(
                    task,
                    FaultyPage::Own,
                    None,
                    offset + 12,
                    Problem::Overlap { shared: Pgid(shared) },
                );
            }
        }
        let header = *page.header();
        let at = page.offset();
        let page = match Page::tree(header, at, id, page.into_bytes()) {
            Ok(page) => page,
            Err(fault) => {
                let (byte, _, _) = fault.describe();
                self.add(task, FaultyPage::Own, None, at + byte, Problem::Page(fault));
                return Ok(());
            }
        };
        // Only a leaf that is the root of a bucket may be empty.
        let is_child = !task.path.is_empty() && self.below_branch(task);
        if page.count() == 0 && (is_child || !page.is_leaf()) {
            self.add(task, FaultyPage::Own, None, at + 10, Problem::NoElements);
        }
        if page.is_leaf() {
            self.check_leaf(task, &page, false, on_found);
        } else {
            self.branch(task, &page);
            on_found(Found::Children(Children::OfBranch(task.clone(), page)));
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
        on_found: &mut OnFound<'_, 'i>,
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
                self.bucket(task, page, inline, index, key, on_found);
            }
        }
        keys.end(task, &mut |index, byte, wrong| self.report(task, inline, index, byte, wrong));
        on_found(Found::Leaf(task, page));
    }

    /// Adds a finding about an element. `inline` is true if the element is in an inline bucket.
    fn report(&mut self, task: &Task, inline: bool, element: usize, byte: u64, wrong: Problem) {
        self.add(task, FaultyPage::Own, Some(element), byte, wrong);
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
        on_found: &mut OnFound<'_, 'i>,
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
                    let root = Task { path, bucket, ..Task::at(*root, from) };
                    on_found(Found::Children(Children::Root(root)));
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
                    self.check_leaf(&task, inner, true, on_found);
                }
            },
        }
    }

    fn branch(&mut self, task: &Task, page: &Page<'i>) {
        let mut keys = KeyChecker::new(page);
        for index in 0..page.count() {
            match page.branch_range(index) {
                Ok((start, end, _)) => {
                    let key = page.bytes().get(start..end).unwrap_or_default();
                    keys.next(task, index, key, start, end, &mut |byte, wrong| {
                        self.report(task, false, index, byte, wrong);
                    });
                }
                Err(fault) => {
                    let byte = keys.element_offset(index);
                    self.report(task, false, index, byte, Problem::Page(fault));
                    keys.skip_invalid();
                }
            }
        }
        keys.end(task, &mut |index, byte, wrong| self.report(task, false, index, byte, wrong));
    }
}

/// The page that a finding is about.
#[derive(Clone, Copy)]
enum FaultyPage {
    /// The page of the task.
    Own,
    /// The page that refers to it.
    Parent,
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
