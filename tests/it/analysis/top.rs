//! Tests of `top` and `churn`.

use serde_json::json;

use super::harness::KubernetesSandbox;
use crate::support::etcd;

const WRITES: &str = "put /a/x 1; put /a/x 22; put /a/x 333; put /a/y 4444; put /b/z 55555; \
                      del /b/z; put flat 6; snapshot save s.db";

#[test]
fn space_is_split_into_live_and_history() {
    let sandbox = KubernetesSandbox::with_ekd("");
    sandbox.script(WRITES);
    let top = sandbox.utl("top s.db -w json").json();
    let group = |name: &str, [keys, live, history, revisions, tombstones]: [u64; 5]| {
        json!({"name": name, "keys": keys, "live_bytes": live,
               "history_bytes": history, "revisions": revisions, "tombstones": tombstones})
    };
    let groups = [
        group("/a/", [2, 15, 11, 4, 0]),
        group("/b/", [0, 0, 13, 2, 1]),
        group("", [1, 5, 0, 1, 0]),
    ];
    assert_eq!(top["groups"], json!(groups));
    assert_eq!(top["largest"][0], json!({"key": "/a/y", "live_bytes": 8, "version": 1}));
    assert_eq!(top["most_rewritten"][0]["key"], "/a/x");
    assert_eq!(top["most_rewritten"][1]["tombstones"], 1);
    assert_eq!(sandbox.utl("top s.db -w json --no-mmap").json(), top);
    assert_eq!(sandbox.utl("top s.db -w json --limit 1").json()["total"], top["total"]);
    assert_eq!(sandbox.utl("top s.db -w json --prefix /b/").json()["groups"], json!([groups[1]]));

    let live = sandbox.ctl("top -w json").json();
    assert_eq!(live["total"], json!({"keys": 3, "live_bytes": 20}));
    assert_eq!(live["largest"], top["largest"]);
}

#[test]
fn kubernetes_resources_have_kubectls_names() {
    let top = KubernetesSandbox::new().utl("top k8s.db --by resource --limit 0 -w json").json();
    let groups = top["groups"].as_array().unwrap();
    let keys = |name: &str| &groups.iter().find(|group| group["name"] == name).unwrap()["keys"];
    assert_eq!([keys("nodes"), keys("widgets.example.test")], [1, 5]);
}

fn check_size_prediction(sandbox: &KubernetesSandbox) {
    // Rows just over half a page, and rows of several pages, pack least predictably.
    let sizes = [30, 700, 2100, 9000];
    for filler in ["a", "b"] {
        sandbox.fill((0..800).map(|n| (format!("{n:03}"), filler.repeat(sizes[n / 200]))));
    }
    sandbox.script("snapshot save before.db");
    let before = sandbox.utl("top before.db -w json").json();
    sandbox.script(&format!(
        "compact {} --physical; defrag; snapshot save after.db",
        before["revision"]
    ));
    let actual = sandbox.path("after.db").metadata().unwrap().len();
    let predicted = before["size_after_compact_and_defrag"].as_u64().unwrap();
    assert!(predicted.abs_diff(actual) < actual / 20, "predicted {predicted}, found {actual}");
}

#[test]
fn size_prediction_matches_ekd() {
    check_size_prediction(&KubernetesSandbox::with_ekd(""));
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn size_prediction_matches_etcd() {
    check_size_prediction(&KubernetesSandbox::with_etcd(&etcd::newest()));
}

#[test]
fn churn_counts_puts_deletes_and_transactions() {
    let sandbox = KubernetesSandbox::with_ekd("");
    sandbox.script(WRITES);
    sandbox.pipe("version(\"t\") > \"0\"\n\nget t\n\nput t 1\n\n", "txn").ok();
    let segment = "data/member/wal/0000000000000000-0000000000000000.wal";
    for input in ["data", "data/member/wal", segment] {
        let churn = sandbox.utl(&format!("churn {input} -w json")).json();
        assert_eq!(churn["total"], json!({"puts": 7, "deletes": 1, "bytes": 42}));
        assert_eq!(churn["keys"][0], json!({"key": "/a/x", "puts": 3, "deletes": 0, "bytes": 18}));
    }
    sandbox.utl("churn s.db").exits(1).warns("use `ekutl top`");
}

#[test]
fn watch_counts_concurrent_writes() {
    let sandbox = KubernetesSandbox::with_ekd("");
    // On a busy machine, a short window can pass without a write.
    let watch =
        |seconds| sandbox.ctl(&format!("top --watch {seconds}s --prefix /a/ -w json")).json();
    let rates = std::thread::scope(|threads| {
        let top =
            threads.spawn(|| [1, 30].into_iter().map(watch).find(|top| top["total"]["puts"] != 0));
        while !top.is_finished() {
            sandbox.script("put /a/x 1; put /b/ignored 1");
        }
        top.join().unwrap().unwrap()
    });
    let puts = rates["total"]["puts"].as_u64().unwrap();
    assert_eq!(
        rates["keys"],
        json!([{"key": "/a/x", "puts": puts, "deletes": 0, "bytes": 5 * puts}])
    );
}
