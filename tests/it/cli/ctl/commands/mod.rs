//! Tests of single commands. `recorded` and `tests/corpus/ctl` compare the rest with etcdctl.

mod auth;
mod bench;
mod compaction;
mod context;
mod context_import;
mod del;
mod get;
mod lease;
mod lock;
mod ls;
mod make_mirror;
mod put;
mod role;
mod tree;
mod txn;
mod user;
mod watch;
