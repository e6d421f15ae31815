//! Reads as much as possible of a damaged bbolt database.
//!
//! The newest tree is read first. Other sources only fill the ranges that this tree lost: the tree
//! of the other meta page, then orphaned leaves, then rows inside damaged pages. A stale free page
//! therefore cannot add a row to a range that the tree still covers.

mod carve;
mod keys;
mod pages;
mod roots;

pub(super) use keys::Database;
pub(super) use roots::read_buckets;
