//! Tests of `ekutl lease list`, on leases whose IDs `ekctl lease grant --id` chose.

use crate::support::sandbox::run;
use crate::support::shell::bash;

#[test]
fn lists_leases_with_their_current_keys() {
    let dir = tempfile::tempdir().unwrap();
    bash(
        dir.path(),
        "ekd run -- sh -ec 'ekctl lease grant 600 --id a1; ekctl lease grant 900 --id b2
         for key in b a detached deleted; do ekctl put $key v --lease a1; done
         ekctl put detached v; ekctl del deleted; ekctl snapshot save a.db
         ekctl lease grant 5 --id a1 2>&1 | grep already.exists
         ekctl lease grant 5 --id 0 2>&1 | grep must.be.a.hex'",
    );
    assert_eq!(
        run(dir.path(), "ekutl", &["lease", "list", "a.db"]).ok(),
        "LEASE              TTL\n00000000000000a1  600s\n00000000000000b2  900s\n"
    );
    assert_eq!(
        run(dir.path(), "ekutl", &["lease", "list", "a.db", "--keys", "-w", "ndjson"]).ok(),
        r#"{"id":"00000000000000a1","granted_ttl":600,"keys":[{"key":"a"},{"key":"b"}]}
{"id":"00000000000000b2","granted_ttl":900,"keys":[]}
"#
    );
}
