//! The pages that a walk still has to check.

use std::sync::Arc;

use crate::format::bolt::page::{Page, PageHeader, Pgid};
use crate::format::bolt::tx::Tx;

/// A page to check, with the path that leads to it and the bounds on its keys.
#[derive(Clone)]
pub(super) struct Task {
    pub(super) id: Pgid,
    /// The ancestor pages, root first.
    pub(super) path: Vec<Pgid>,
    pub(super) bucket: Arc<Vec<Vec<u8>>>,
    pub(super) low: Option<Vec<u8>>,
    pub(super) high: Option<Vec<u8>>,
    /// The page, element index and file offset of the reference to this page.
    pub(super) from: (Pgid, Option<usize>, u64),
}

impl Task {
    pub(super) fn root(tx: &Tx<'_>) -> Self {
        let metas = tx.reader().metas();
        let current = metas.current().unwrap_or(0);
        let at = metas.at.get(current).copied().unwrap_or(0);
        Self::at(tx.meta().root, (Pgid(current as u64), None, at + 32))
    }

    pub(super) fn at(id: Pgid, from: (Pgid, Option<usize>, u64)) -> Self {
        Self { id, path: Vec::new(), bucket: Arc::default(), low: None, high: None, from }
    }
}

/// The pages that one checked page refers to. A branch stands for all its children, because a task
/// for every leaf of a large file would take too much memory.
pub(super) enum Children<'i> {
    /// The root page of a bucket.
    Root(Task),
    OfBranch(Task, Page<'i>),
}

impl Children<'_> {
    /// Returns the page and the index of each child, in key order. It omits invalid elements.
    pub(super) fn pages(&self) -> impl Iterator<Item = (Pgid, usize)> {
        let count = match self {
            Self::Root(_) => 1,
            Self::OfBranch(_, page) => page.count(),
        };
        (0..count).filter_map(|index| Some((self.page(index)?, index)))
    }

    fn page(&self, index: usize) -> Option<Pgid> {
        match self {
            Self::Root(task) => Some(task.id),
            Self::OfBranch(_, page) => page.branch_range(index).ok().map(|(_, _, child)| child),
        }
    }

    /// Returns the task for one of the [`Children::pages`].
    pub(super) fn task(&self, id: Pgid, index: usize) -> Task {
        let (parent, page) = match self {
            Self::Root(task) => return task.clone(),
            Self::OfBranch(parent, page) => (parent, page),
        };
        let key_of = |index: usize| page.branch(index).ok().map(|element| element.key.to_vec());
        let byte = page.offset() + (PageHeader::SIZE * (index + 1)) as u64 + 8;
        Task {
            id,
            path: [&parent.path[..], &[parent.id]].concat(),
            bucket: Arc::clone(&parent.bucket),
            low: key_of(index),
            high: key_of(index + 1).or_else(|| parent.high.clone()),
            from: (parent.id, Some(index), byte),
        }
    }
}
