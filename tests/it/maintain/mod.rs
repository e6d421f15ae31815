//! Tests of the offline writers.

pub(crate) mod defrag_migrate;
pub(crate) mod restore;
