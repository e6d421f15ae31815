//! What reading the history costs the server.

use etcdkit::pb::etcdserverpb::PutRequest;
use futures_util::future::try_join_all;

use crate::editing::harness::EmbeddedServer;
use crate::support::client::client_of;
use crate::support::process::http_get;

const WARNING: &str = "can stall its writes";

/// Puts 12,000 revisions under `/jobs/` between two changes of `/app/host`.
fn busy_server() -> EmbeddedServer {
    let jobs = Vec::from_iter((0..12_000).map(|number| format!("/jobs/{number}=v"))).join(" ");
    let etcd = EmbeddedServer::with(&format!("/app/host=old /web/host=old {jobs}"));
    etcd.ok("ekctl put /app/host new");
    etcd
}

fn sent_events(etcd: &EmbeddedServer) -> u64 {
    let address = etcd.server.endpoint().replace("http://", "").parse().unwrap();
    let metrics = http_get(address, "/metrics").unwrap();
    let value = metrics.lines().find_map(|it| it.strip_prefix("etcd_debugging_mvcc_events_total "));
    value.unwrap().parse().unwrap()
}

#[test]
fn other_keys_are_replayed_only_after_a_warning() {
    let etcd = busy_server();
    let revisions = |flags: &str| {
        let text = etcd.ok(&format!("ekctl history {flags} -w table 2>&1"));
        let rows = text.lines().filter_map(|line| line.split_whitespace().next()?.parse().ok());
        (Vec::<i64>::from_iter(rows), text.matches(WARNING).count())
    };
    assert_eq!(revisions("/app/host --last 2"), (vec![2, 12_004], 0));
    assert_eq!(sent_events(&etcd), 0, "the versions of a key need no watch");
    assert_eq!(revisions("--last 5 --prefix /app/ --prefix /web/"), (vec![2, 3, 12_004], 0));
    assert_eq!(revisions("--prefix /app/ --prefix /web/"), (vec![2, 12_004, 3], 0));
    assert_eq!(revisions("--last 1 --glob '*/host'"), (vec![12_004], 0));
    let hinted = etcd.ok("ekctl export --exact-key /none --force 2>&1");
    assert!(sent_events(&etcd) < 1000 && !hinted.contains(WARNING));

    assert_eq!(revisions("--last 5 --glob '*/host'"), (vec![2, 3, 12_004], 1));
    assert_eq!(revisions("--glob '/*/host'"), (vec![2, 12_004, 3], 1));
    etcd.exits("ekctl get / --prefix --deleted", 0, "hint: `ekutl get --deleted` reads");
    etcd.exits("ekctl revert --prefix / --undelete 2", 1, "hint: `ekutl export --deleted` reads");

    // Compacted revisions cost nothing.
    etcd.ok("ekctl compaction 12000");
    assert_eq!(revisions("--last 5 --glob '*/host'"), (vec![12_004], 0));
}

#[tokio::test(flavor = "multi_thread")]
async fn transactions_keep_their_order_however_far_apart_they_are() {
    let etcd = EmbeddedServer::with("");
    let client = client_of(&[etcd.server.endpoint().to_owned()], |_| {});
    for _ in 0..3 {
        etcd.ok(r"printf '\nput /web/v 1\nput /app/v 1\n\n\n' | ekctl txn");
        let puts = (0..1000).map(|_| client.put(PutRequest::new("other", "")));
        try_join_all(puts).await.unwrap();
    }
    for transactions in 1..=3 {
        let flags = format!("--last {} --prefix /app/ --prefix /web/ -w table", 2 * transactions);
        let table = etcd.ok(&format!("ekctl history {flags}"));
        let keys = Vec::from_iter(table.split_whitespace().filter(|word| word.starts_with('/')));
        assert_eq!(keys, ["/web/v", "/app/v"].repeat(transactions));
    }
}

#[test]
fn history_above_the_reply_limit_arrives_in_fragments() {
    let etcd = EmbeddedServer::with("");
    etcd.ok("for key in k1 k2 k3 k4; do printf %01000000d 0 | ekctl put $key; done");
    let limits = "--max-request-bytes 1000 --max-recv-bytes 3000000";
    let history = etcd.json(&format!("ekctl history --prefix k -w json {limits}"));
    let events = history["events"].as_array().unwrap();
    assert_eq!(events.len(), 4);
}
