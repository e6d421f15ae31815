//! Warnings and hints for common mistakes.

use crate::support::shell::bash;

#[test]
fn common_mistakes_get_advice() {
    for (command, advice) in [
        ("ekctl --user app: get k", "the password is empty, so --user is ignored"),
        ("ekctl snapshot save a.db.gz", "not compressed; add --compress gzip"),
        ("ekctl lease grant 1500ms", "hint: give the TTL in whole seconds"),
        ("ekctl put k", "hint: stdin was empty"),
        ("ekctl elect job", "hint: give a value to campaign with"),
        ("echo 'version(\"k\") = 0' | ekctl txn", "hint: quote the key and the value"),
        ("ekctl lock list true", "run `ekctl lock ls`"),
        ("ekctl --endpoints unix:none --user a:b doctor", "a password login needs a quorum"),
    ] {
        let home = tempfile::tempdir().unwrap();
        std::fs::write(home.path().join("script"), command).unwrap();
        let stderr = bash(home.path(), "ekd run -- sh script 2>&1 >/dev/null || true");
        assert!(stderr.contains(advice), "{command}: {stderr}");
    }
}
