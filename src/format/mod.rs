//! etcd's file formats, and the archives and directories that hold them.

pub mod bolt;
pub mod data_dir;
pub(crate) mod input;
pub mod mvcc;
pub(crate) mod request_text;
pub mod schema;
pub mod snap;
pub mod wal;
