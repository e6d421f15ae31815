//! Parsers for transaction and watch input.

pub(crate) mod compare;
pub(crate) mod split;
pub(crate) mod txn_file;
pub(crate) mod txn_lines;
pub(crate) mod watch_args;

pub(crate) use txn_lines::fuzz_txn;
