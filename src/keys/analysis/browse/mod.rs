//! The key tree of the terminal browser, and the interface that fills it.

mod memory;
mod store;
mod tree;

pub(crate) use memory::MemoryStore;
pub(crate) use store::{BrowseStore, ChildrenPage, ChildrenRequest, KeyChange, Update};
pub(crate) use tree::{BrowseTree, TreeRow, TreeRowKind};
