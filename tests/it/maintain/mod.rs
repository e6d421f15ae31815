//! Tests of the offline writers.

mod defrag_migrate;
mod restore;
