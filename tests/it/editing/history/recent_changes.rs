//! `history --last` and `--since-rev`, and the table that `history` shares with `watch`.

use serde_json::Value;

use crate::editing::harness::{EmbeddedServer, Run, on_each_etcd, on_ekd};

/// Makes eight changes, of which the last is the expiry of a lease.
const CHANGES: &str = r"
    ekctl put /b 1; ekctl put /a 1
    printf '\nput /z 1\ndel /b\nput /a 2\n\n\n' | ekctl txn
    ekctl put /b 2; ekctl put /leased 1 --ttl 1; ekctl wait /leased --absent --timeout 60s
    ekctl snapshot save a.db";

fn events(json: &str) -> Vec<(Value, Value)> {
    let lists = json.lines().map(|line| {
        let document: Value = serde_json::from_str(line).unwrap();
        document.get("events").unwrap_or(&document["Events"]).as_array().unwrap().clone()
    });
    lists.flatten().map(|event| (event["type"].clone(), event["kv"].clone())).collect()
}

fn compare_with_watch(run: Run<'_>) {
    run(CHANGES).ok();
    let watched =
        run(r#": > log; timeout 60 "${REAL_CTL:-ekctl}" watch / --prefix --rev 1 -w json > log &
        until grep -q '"mod_revision":7' log; do kill -0 $!; sleep 0.05; done; kill $!; cat log"#);
    let watched = events(&watched.ok());
    assert_eq!(watched.len(), 8);
    for (flags, expected) in [
        ("--last 5", &[3, 4, 5, 6, 7][..]),
        ("--last 99", &[0, 1, 2, 3, 4, 5, 6, 7]),
        ("--since-rev 5 --last 4", &[5, 6, 7]),
        ("--last 4 --prefix /a --prefix /b --prefix /z", &[2, 3, 4, 5]),
        ("--last 3 --exact-key /b", &[0, 3, 5]),
        ("--last 2 --exact-key /a --exact-key /z", &[2, 4]),
    ] {
        let expected = Vec::from_iter(expected.iter().map(|at: &usize| watched[*at].clone()));
        for command in ["ekctl history", "ekutl history a.db"] {
            assert_eq!(
                events(&run(&format!("{command} {flags} -w json")).ok()),
                expected,
                "{flags}"
            );
        }
    }
    run("ekctl compaction 4 --physical; ekctl snapshot save b.db").ok();
    for command in ["ekctl history", "ekutl history b.db"] {
        for (flags, cut) in [("--last 3", None), ("--last 4", Some(4)), ("--since-rev 4", Some(4))]
        {
            let found = run(&format!("{command} {flags} -w json")).json();
            assert_eq!(events(&found.to_string()), watched[5..], "{command} {flags}");
            assert_eq!(found["compactRevision"].as_i64(), cut, "{command} {flags}");
        }
    }
}

#[test]
fn last_changes_are_the_end_of_a_watch() {
    on_ekd(compare_with_watch);
}

#[test]
#[ignore = "needs etcd"]
fn last_changes_are_the_end_of_a_watch_by_etcdctl() {
    on_each_etcd(compare_with_watch);
}

#[test]
fn old_changes_are_found_and_compared_with_the_value_before_them() {
    let others = Vec::from_iter((0..300).map(|number| format!("/other/{number}=v")));
    let etcd = EmbeddedServer::with(&format!("/a=one {}", others.join(" ")));
    etcd.ok("ekctl put /a two; ekctl snapshot save a.db");
    for command in ["ekctl history /a", "ekutl history /a a.db"] {
        let both = "revision 2: PUT, version 1\none\n\nrevision 303: PUT, version 2\ntwo\n";
        assert_eq!(etcd.ok(&format!("{command} --last 2")), both);
        let diff = etcd.ok(&format!("{command} --last 1 --diff"));
        assert_eq!(diff, "revision 303: PUT, version 2\n-one\n+two\n");
        etcd.exits(&format!("{command} --last 0"), 128, "at least 1");
    }
}

#[test]
fn table_has_one_line_per_change() {
    let etcd = EmbeddedServer::with("/a=1 /bcd=2");
    etcd.ok(r"ekctl del /bcd; ekctl put /a $'x\n'$(printf %050d 0)");
    let expected = [
        "REVISION  OPERATION  KEY   VALUE",
        "       3  PUT        /bcd  2",
        "       4  DELETE     /bcd",
        r"       5  PUT        /a    x\n000000000000000000000000000000000000…",
    ];
    assert_eq!(Vec::from_iter(etcd.ok("ekctl history --last 3 -w table").lines()), expected);
    let watched =
        etcd.ok("timeout 60 ekctl watch /b --from-key --only delete --rev 1 --count 1 -w table");
    assert_eq!(Vec::from_iter(watched.lines().skip(1)), [expected[2]]);
}
