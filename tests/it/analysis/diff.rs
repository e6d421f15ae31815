//! Tests of `ekutl diff`.

use serde_json::{Value, json};

use super::harness::KubernetesSandbox;

#[test]
fn changes_are_listed_and_set_the_exit_code() {
    let sandbox = KubernetesSandbox::with_ekd("");
    sandbox.script(
        "put same 1; put gone 1; put edit 1; snapshot save a.db; \
         put same 1; del gone; put edit 2; put new 1; put brief 1; del brief; snapshot save b.db",
    );
    let changes = "~ edit\n- gone\n+ new\n1 added, 1 removed, 1 changed (revision 4 to 10)\n";
    assert_eq!(
        sandbox.utl("diff a.db b.db").exits(1).stdout,
        format!("{changes}The histories match through revision 4.\n")
    );
    assert_eq!(sandbox.utl("diff --rev-a 4 b.db").exits(1).stdout, changes);
    assert!(sandbox.utl("diff a.db b.db --values").stdout.starts_with("changed edit\n-1\n+2\n"));
    sandbox.utl("diff a.db b.db --rev-b 4 --strict").exits(0);
    sandbox.utl("diff a.db b.db --prefix same").exits(0);
    sandbox.utl("diff a.db b.db --prefix same --strict").exits(1);
    sandbox.utl("diff a.db --rev-a 99").exits(2).warns("revisions 1 to 4");
    for line in ["diff a.db", "diff a.db missing", "diff a.db keys.yaml", "diff a.db b.db --typo"] {
        sandbox.utl(line).exits(2);
    }
}

#[test]
fn divergence_is_found_despite_lag_and_compaction() {
    let [one, other] = ["2", "wrong"].map(|value| {
        let member = KubernetesSandbox::with_ekd("");
        member.script(&format!(
            "put a 1; snapshot save early.db; put a 2; put b {value}; put a 3; put b 3; \
             snapshot save full.db; compact 5 --physical; snapshot save compacted.db"
        ));
        member
    });
    std::os::unix::fs::symlink(other.path(""), one.path("other")).unwrap();
    let diverged =
        |exact: bool| json!({"status": "diverged", "revision": 4, "exact": exact, "key": "b"});
    for (files, expected, code) in [
        ("full.db other/full.db", diverged(true), 1),
        ("full.db other/compacted.db", diverged(false), 1),
        ("full.db compacted.db", json!({"status": "consistent", "revision": 6}), 0),
        ("full.db other/full.db --prefix a", json!({"status": "consistent", "revision": 6}), 0),
        ("early.db other/full.db", json!({"status": "consistent", "revision": 2}), 1),
        ("early.db compacted.db", json!({"status": "unknown"}), 1),
    ] {
        let output = one.utl(&format!("diff --strict -w json {files}")).exits(code).stdout;
        assert_eq!(serde_json::from_str::<Value>(&output).unwrap()["history"], expected, "{files}");
    }
}
