//! Keeps the evidence of who wrote each record, and decides it after all files are read.

pub(super) mod identity;
pub(super) mod members;
pub(super) mod roster;
pub(super) mod writers;
