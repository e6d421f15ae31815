//! Commands overlap the calls that they need for each key or lease.

use etcdkit::pb::etcdserverpb::RangeRequest;
use etcdkit::server::embedded::Fault;
use prost::Message;
use serde_json::{Value, json};

use crate::editing::harness::EmbeddedServer;
use crate::support::slow_link::{Filter, SlowLink};
use crate::support::sweep;

const KEYS: usize = 200;
const MAX_IN_FLIGHT: usize = 64;
const FIRST_LEASE: usize = 0x1000;

const LOOKUP: Filter = |method, _| method == "LeaseTimeToLive";
const GRANT: Filter = |method, _| method == "LeaseGrant";
/// A read of one of the keys, or of the queue of one of the locks.
const READ: Filter = |method, body| {
    method == "Range" && range(body).key.starts_with(b"/a/0") && !range(body).count_only
};

fn range(body: &[u8]) -> RangeRequest {
    RangeRequest::decode(body).unwrap()
}

/// Writes the file `locks`, in which each key is a lock with a lease and a TTL of its own.
fn with_file() -> EmbeddedServer {
    let etcd = EmbeddedServer::with("");
    let lines = (0..KEYS).map(|number| {
        let id = format!("{:016x}", FIRST_LEASE + number);
        let key = format!("/a/{number:04}/{:x}", FIRST_LEASE + number);
        let lease = json!({"type": "lease", "id": id, "ttl": 1000 + number});
        format!("{lease}\n{}\n", json!({"type": "key", "key": key, "value": "v", "lease": id}))
    });
    std::fs::write(etcd.path("locks"), String::from_iter(lines)).unwrap();
    etcd
}

fn with_locks() -> EmbeddedServer {
    let etcd = with_file();
    etcd.ok("ekctl import --skip-checksum locks");
    etcd
}

/// Runs `ekctl` over a slow link, and checks that it overlaps the `calls` that pass `filter`.
#[track_caller]
fn overlaps(etcd: &EmbeddedServer, args: &str, filter: Filter, calls: usize) -> String {
    let link = SlowLink::start(etcd.server.endpoint(), filter);
    let out = etcd.ok(&format!("ETCDCTL_ENDPOINTS={} ekctl {args}", link.endpoint));
    assert_eq!(link.calls(), calls, "{args}");
    let most = link.most_in_flight();
    assert!((SlowLink::GATE..=MAX_IN_FLIGHT).contains(&most), "{args}: {most} in flight");
    out
}

fn leases(etcd: &EmbeddedServer) -> usize {
    etcd.json("ekctl lease list -w json")["leases"].as_array().map_or(0, Vec::len)
}

#[test]
fn import_overlaps_lookups_lock_checks_and_grants() {
    let cases = [(LOOKUP, ""), (READ, ""), (GRANT, ""), (LOOKUP, "--prune --prefix /a/")];
    for (filter, flags) in sweep::choose(cases, |(_, flags)| [(*flags).to_owned()]) {
        let etcd = with_file();
        overlaps(&etcd, &format!("import locks --skip-checksum {flags}"), filter, KEYS);
        assert_eq!((etcd.state().matches("=v*").count(), leases(&etcd)), (KEYS, KEYS));
    }
}

#[test]
fn failed_grant_leaves_the_leases_of_at_most_one_batch() {
    let etcd = with_file();
    etcd.server.fail_next(Fault::new("no-space").method("LeaseGrant")).unwrap();
    etcd.exits("ekctl import --skip-checksum locks", 1, "space");
    assert_eq!((etcd.state().as_str(), leases(&etcd)), ("", 0));
    etcd.server.fail_next(Fault::new("permission-denied").method("Txn")).unwrap();
    etcd.exits("ekctl import --skip-checksum --prune --prefix /a/ locks", 1, "permission");
    assert_eq!((etcd.state().as_str(), leases(&etcd)), ("", 128));
    etcd.ok("ekctl import --skip-checksum --allow-unsafe locks");
    assert_eq!((etcd.state().matches("=v*").count(), leases(&etcd)), (KEYS, KEYS));
}

#[test]
fn export_puts_each_lease_before_its_first_key() {
    let etcd = with_locks();
    let before = etcd.revision();
    etcd.ok(
        "ekctl put /a/0007/plain v; ekctl put /a/shared v --lease 1003; ekctl lease revoke 1005",
    );
    let mut expected = Vec::new();
    for number in (0..KEYS).filter(|number| *number != 5) {
        expected.push(format!("{}", 1000 + number));
        expected.push(format!("/a/{number:04}/{:x}", FIRST_LEASE + number));
        expected.extend((number == 7).then(|| "/a/0007/plain".to_owned()));
    }
    expected.push("/a/shared".to_owned());
    let records = |export: &str| {
        let lines = export.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
        Vec::from_iter(lines.filter_map(|line| match line["type"].as_str()? {
            "lease" => Some(line["ttl"].to_string()),
            _ => Some(line["key"].as_str()?.to_owned()),
        }))
    };
    assert_eq!(records(&overlaps(&etcd, "export /a/ | tee out", LOOKUP, KEYS - 1)), expected);
    etcd.ok("ekctl import --dry-run out");
    // The key of the revoked lease follows the key before it.
    let past = records(&etcd.ok(&format!("ekctl export /a/ --rev {before}")));
    assert_eq!(past[9..12], ["/a/0004/1004", "/a/0005/1005", "1006"]);
}

#[test]
fn lock_list_overlaps_its_reads_and_keeps_its_order() {
    let etcd = with_locks();
    for filter in [LOOKUP, READ] {
        let list = overlaps(&etcd, "lock ls", filter, KEYS);
        assert_eq!(list.lines().count(), KEYS);
        for (number, line) in list.lines().enumerate() {
            let start = format!("/a/{number:04}, held, {:x}, ", FIRST_LEASE + number);
            assert!(line.starts_with(&start), "{line}");
        }
    }
    overlaps(&etcd, "lease list --details", LOOKUP, KEYS);
}

#[test]
fn copy_and_move_look_up_no_lease() {
    let etcd = with_locks();
    let link = SlowLink::start(etcd.server.endpoint(), LOOKUP);
    for command in ["cp --prefix /a/ /b/", "mv --prefix /a/ /c/"] {
        etcd.ok(&format!("ETCDCTL_ENDPOINTS={} ekctl {command} --allow-unsafe", link.endpoint));
    }
    assert_eq!((link.calls(), etcd.state().matches("=v*").count()), (0, 2 * KEYS));
}

#[test]
fn revert_overlaps_lookups_and_skips_ended_leases() {
    let etcd = with_locks();
    let before = etcd.revision();
    etcd.ok("ekctl del --prefix /a/");
    etcd.ok("ekctl lease revoke 1005");
    for target in [format!("--rev {before}"), format!("--undo {}", before + 1)] {
        let args = format!("revert --prefix /a/ {target} --allow-unsafe --dry-run");
        let plan = overlaps(&etcd, &args, LOOKUP, KEYS);
        let skipped = Vec::from_iter(plan.lines().filter(|line| line.starts_with('!')));
        assert_eq!(skipped, ["! /a/0005/1005 (its lease has ended)"]);
    }
}

#[test]
fn deleted_keys_overlap_the_reads_of_their_last_and_earlier_values() {
    let etcd = EmbeddedServer::with("");
    for metadata in [json!({}), json!({"deletionTimestamp": "2024-01-01T00:00:00Z"})] {
        let pods = (0..KEYS).map(|number| {
            let pod = json!({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "n": number});
            (format!("/registry/pods/a/{number:04}"), Value::from(pod.to_string()))
        });
        std::fs::write(etcd.path("pods"), Value::from_iter(pods).to_string()).unwrap();
        etcd.ok("ekctl import --overwrite --yes pods");
    }
    etcd.ok("ekctl del --prefix /registry/");
    let any: Filter =
        |method, body| method == "Range" && range(body).key.starts_with(b"/registry/pods/a/0");
    let keys = overlaps(&etcd, "get --deleted --prefix /registry/ --keys-only", any, KEYS);
    assert_eq!(keys.matches("/registry/pods/a/").count(), KEYS);
    // Each import has two transactions, so the first values are those up to revision 4.
    let earlier: Filter =
        |method, body| method == "Range" && (1..=4).contains(&range(body).revision);
    let export = overlaps(&etcd, "export --deleted /registry/", earlier, KEYS);
    for (number, line) in export.lines().skip(1).take(KEYS).enumerate() {
        let line: Value = serde_json::from_str(line).unwrap();
        let pod: Value = serde_json::from_str(line["value"].as_str().unwrap()).unwrap();
        assert_eq!((&pod["n"], &pod["metadata"]), (&json!(number), &json!({})));
    }
}

#[test]
fn scan_overlaps_the_first_pages_of_its_ranges() {
    let etcd = with_locks();
    etcd.ok("for key in $(seq 20); do echo /a/0070/k$key: v; done | ekctl import");
    // One more read opens the cluster, and another finishes the long range.
    let export = overlaps(&etcd, "export $(seq -f /a/%04g/ 0 199)", READ, KEYS + 2);
    let whole = etcd.ok("ekctl export /a/");
    let records =
        |text: &str| Vec::from_iter(text.lines().skip(1).take(2 * KEYS + 20).map(String::from));
    assert_eq!(records(&export), records(&whole));
}
