//! Reads as much as possible of a damaged bbolt database.
//!
//! The newest tree is read first. Other sources only fill the ranges that this tree lost: the tree
//! of the other meta page, then orphaned leaves, then rows inside damaged pages. A stale free page
//! therefore cannot add a row to a range that the tree still covers.

#![cfg_attr(not(test), warn(clippy::indexing_slicing, clippy::unwrap_used))]

mod carve;
mod orphans;
mod pages;
mod read;
mod roots;
mod stale;
mod tree;

pub(super) use read::{DatabaseDistrust, MAX_TREES, RecoveredDatabase, read_intact};
pub(crate) use roots::{read_buckets, read_opened_buckets};
pub(super) use stale::{RootReach, examine_last_commit};
pub(super) use tree::{LostPages, RecoveredTree};
