//! Visits the pages of a bucket's B+tree, and continues after damage.

use std::fmt::{self, Display};

use super::Rows;
use super::stats::MAX_DEPTH;
use crate::format::bolt::{Fault, Page, Pgid, Root, Tx};

const MAX_LISTED: usize = 20;

/// The damage that a walk found. It is displayed with one problem per line.
#[derive(Debug, Default)]
pub(crate) struct Problems {
    listed: Vec<String>,
    unlisted: u64,
}

impl Problems {
    pub(crate) fn add(&mut self, problem: impl Display) {
        if self.listed.len() < MAX_LISTED {
            self.listed.push(problem.to_string());
        } else {
            self.unlisted += 1;
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.listed.is_empty()
    }
}

impl Display for Problems {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.listed.join("\n"))?;
        if self.unlisted > 0 { write!(f, "\nand {} more", self.unlisted) } else { Ok(()) }
    }
}

/// Receives the path from the root to a page, and the page unless it is unreadable or repeated.
type Visitor<'v> = dyn FnMut(&[Pgid], Option<&Page<'_>>, &mut Problems) + 'v;

/// Visits each page before its children, in key order. Nested buckets are not entered.
///
/// The path of an inline bucket is the leaf that holds it.
pub(crate) fn walk_pages(rows: &Rows<'_>, visit: &mut Visitor<'_>) -> Problems {
    let tx = *rows.bucket.tx();
    let mut walk = Walk {
        tx,
        path: Vec::new(),
        seen: vec![false; usize::try_from(tx.pages_at_most()).unwrap_or(0)],
        last_key: Vec::new(),
        problems: Problems::default(),
    };
    match rows.bucket.root() {
        Root::Page(root) => walk.descend(*root, visit),
        Root::Inline(page) => {
            walk.path.push(rows.home);
            visit(&walk.path, Some(page), &mut walk.problems);
            walk.check_leaf(page);
        }
    }
    walk.problems
}

struct Walk<'i> {
    tx: Tx<'i>,
    path: Vec<Pgid>,
    seen: Vec<bool>,
    last_key: Vec<u8>,
    problems: Problems,
}

impl<'i> Walk<'i> {
    fn descend(&mut self, id: Pgid, visit: &mut Visitor<'_>) {
        let page = self.read(id).map_err(|problem| self.problems.add(problem)).ok();
        self.path.push(id);
        visit(&self.path, page.as_ref(), &mut self.problems);
        match &page {
            Some(page) if page.is_leaf() => self.check_leaf(page),
            Some(page) if page.count() == 0 => {
                self.add_fault(page, Fault::NoElement { element: 0, count: 0 });
            }
            Some(page) => {
                for index in 0..page.count() {
                    match page.branch(index) {
                        Ok(element) => self.descend(element.child, visit),
                        Err(fault) => self.add_fault(page, fault),
                    }
                }
            }
            None => {}
        }
        self.path.pop();
    }

    fn read(&mut self, id: Pgid) -> Result<Page<'i>, String> {
        let page = self.tx.tree_page(id).map_err(|error| error.to_string())?;
        let reader = self.tx.reader();
        let corrupt = |fault| reader.corrupt(page.offset(), id, &fault).to_string();
        if self.path.contains(&id) {
            return Err(corrupt(Fault::Cycle));
        }
        if self.path.len() as u64 >= MAX_DEPTH {
            return Err(corrupt(Fault::Depth));
        }
        let seen = usize::try_from(id.0).ok().and_then(|at| self.seen.get_mut(at));
        if seen.is_some_and(|seen| std::mem::replace(seen, true)) {
            let file = reader.image().path().display();
            return Err(format!("{file}: expected one reference to page {id}, found another"));
        }
        Ok(page)
    }

    fn check_leaf(&mut self, page: &Page<'_>) {
        for index in 0..page.count() {
            match page.leaf(index) {
                Ok(element) => {
                    if element.key <= &self.last_key[..] {
                        self.add_fault(page, Fault::Order { element: index });
                    }
                    element.key.clone_into(&mut self.last_key);
                }
                Err(fault) => self.add_fault(page, fault),
            }
        }
    }

    fn add_fault(&mut self, page: &Page<'_>, fault: Fault) {
        let id = self.path.last().copied().unwrap_or(page.id());
        self.problems.add(self.tx.reader().corrupt(page.offset(), id, &fault));
    }
}
