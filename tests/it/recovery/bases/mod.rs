//! `ekutl salvage --base`.

mod foreign;
mod forked;
pub(super) mod merge;
mod random;
mod recorded;
