//! Reads the key space of a database file.

pub(crate) mod get;
pub(crate) mod hashkv;
pub(crate) mod history;
pub(crate) mod key_count;
pub(crate) mod leaves;
pub(crate) mod row_table;
pub(crate) mod status;
