//! The key tree of the terminal browser, and the interface that fills it.

mod store;
mod tree;

pub(crate) use store::{Change, Listing, Page, Store, Update};
pub(crate) use tree::{Row, RowKind, Tree};
