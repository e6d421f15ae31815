//! The native commands of `ek-dump-db`, and the native formats of `ek-dump-logs`.

use super::example::Example;

#[test]
fn db_locate() {
    Example::offline("ek-dump-db locate tuesday.db /app/config").check();
}

#[test]
fn db_tree() {
    Example::offline("ek-dump-db tree compacted-3.6.14.snapshot.db")
        .with_files("bolt/compacted-3.6.14.snapshot.db")
        .check();
}

#[test]
fn logs() {
    Example::offline("ek-dump-logs m0.etcd --from 11 --to 19 -w table").check();
}
