//! `history --who`, `churn --by user`, and lease revocations in `ek-dump-logs --key`.

use std::fs;

use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::server::WriteRequest;
use serde_json::{Value, json};

use super::workspace::{DB, Workspace, compact, guarded};
use crate::support::node::put;
use crate::support::requests;

/// Returns a member on which `registrar` and `cleaner` have written, and `guest` was denied.
fn with_users() -> Workspace {
    let work = Workspace::serving([]);
    let script = "
        for user in root registrar cleaner; do
            ekctl user add $user:pw; ekctl user grant-role $user root
        done
        ekctl user add guest:pw; ekctl put /web before; ekctl auth enable
        grant() { ekctl --user root:pw lease grant 9000 | cut -d' ' -f2; }
        used=$(grant); other=$(grant)
        ekctl --user guest:pw put /web up || true
        ekctl --user registrar:pw put /web up --lease $used
        ekctl --user registrar:pw put /other up --lease $other
        ekctl --user cleaner:pw lease revoke $used
        ekctl --user root:pw lease revoke $other
        ekctl --user registrar:pw put /web again
        ekctl --user cleaner:pw del /w --prefix";
    fs::write(work.path("script"), script).unwrap();
    work.expect(0, "ekd run --data-dir data --bcrypt-cost 4 -- sh -e script");
    work
}

/// Returns one field of `who` for each event.
#[track_caller]
fn facts(work: &Workspace, arguments: &str, pointer: &str) -> Value {
    let history = work.json(0, &format!("ekutl history --who {arguments}"));
    let events = history["events"].as_array().unwrap().iter();
    events.map(|event| event["who"].pointer(pointer).cloned().unwrap_or_default()).collect()
}

#[test]
fn each_revision_has_its_user_and_request() {
    let work = with_users();
    for arguments in ["/web data", "/web data --from-wal", "/web data --replay"] {
        let users = json!([null, "registrar", "cleaner", "registrar", "cleaner"]);
        assert_eq!(facts(&work, arguments, "/user"), users);
        let requests = json!(["put", "put", "leaseEnd", "put", "rangeDelete"]);
        assert_eq!(facts(&work, arguments, "/request/type"), requests);
    }
    let text = work.expect(0, "ekutl history /web data --who").stdout;
    for part in [
        "  user:    unknown (the request has no user, as when auth is off)\n",
        "DELETE\n  user:    cleaner\n  request: range delete from /w up to /x, at raft index",
        "  member:  default (",
        "  time:    unknown (only a continuous backup records times)\nagain\n",
    ] {
        assert!(text.contains(part), "{part}\n{text}");
    }
    let text = work.expect(0, "ekutl history /other data --who").stdout;
    assert!(text.contains("DELETE\n  user:    unknown (the lease may have expired"), "{text}");
    assert_eq!(facts(&work, &format!("/other {DB}"), "/unknown/user")[0], "the input has no WAL");
    work.expect(128, "ekutl history /web data --who -w k8s-json");
}

#[test]
fn churn_groups_by_user() {
    let work = with_users();
    let churn = work.json(0, "ekutl churn data --by user");
    assert_eq!(churn["by"], "user");
    assert_eq!(
        churn["groups"][0],
        json!({"name": "registrar", "puts": 3, "deletes": 0, "bytes": 23})
    );
    let groups = work.json(0, "ekutl churn data --by user --prefix /other")["groups"].take();
    assert_eq!(groups, json!([{"name": "registrar", "puts": 1, "deletes": 0, "bytes": 8}]));
    assert!(work.expect(0, "ekutl churn data --by user").stdout.contains("(no user)"));
    assert!(work.expect(128, "ekutl top data --by user").stderr.contains("ekutl churn --by user"));
}

#[test]
fn key_filter_includes_the_revocation_of_its_lease() {
    let work = with_users();
    for flags in ["--key /web", "--prefix /w", "--key /web --all", "--key /web -w json"] {
        let text = work.expect(0, &format!("ek-dump-logs data {flags}")).stdout;
        let revocations: Vec<_> =
            text.lines().filter(|line| line.contains("lease_revoke")).collect();
        assert!(matches!(revocations[..], [line] if line.contains("cleaner")), "{flags}\n{text}");
    }
}

#[test]
fn failed_repetition_at_the_start_of_a_purged_wal_is_not_the_writer() {
    let keys = || (0..12).map(|n| format!("config/{n}"));
    let creates = || keys().map(|key| guarded(0, put(&key, "1")));
    let swaps = || keys().zip(2..).take(5).map(|(key, at)| guarded(at, put(&key, "2")));
    for repeated in [Vec::from_iter(creates()), Vec::from_iter(swaps())] {
        let full = Workspace::serving(creates());
        let start = full.serve(swaps().filter(|_| repeated.len() == 5));
        full.serve(repeated);
        let indexes = facts(&full.purged(start), "--prefix config/ data", "/raftIndex");
        assert!(indexes.as_array().unwrap().iter().all(Value::is_null), "{indexes}");
    }
}

#[test]
fn purged_wal_of_only_swaps_has_its_later_writers() {
    let swap = |revision: i64| guarded(revision, put("lock", &format!("after-{revision}")));
    let full = Workspace::serving([put("lock", "first")]);
    let start = full.serve((2..10).map(swap));
    full.serve((10..50).map(swap).chain([compact(20)]));
    let indexes = |work: &Workspace| facts(work, "lock data", "/raftIndex");
    let [found, all] = [indexes(&full.purged(start)), indexes(&full)];
    // Eight rows must match before the WAL counts as begun.
    assert_eq!(found.as_array().unwrap()[..7], [const { Value::Null }; 7]);
    assert_eq!(found.as_array().unwrap()[7..], all.as_array().unwrap()[7..]);
}

#[test]
fn database_that_disagrees_with_its_wal_names_nobody() {
    let work = Workspace::serving((0..9).map(|n| put("k", &format!("mine-{n}"))));
    let other = Workspace::serving((0..9).map(|n| put(&format!("other-{n}"), "x")));
    fs::copy(other.path(DB), work.path(DB)).unwrap();
    let reasons = facts(&work, "other-8 data", "/unknown/request");
    assert_eq!(reasons, json!(["the database disagrees with the WAL"]));
}

#[test]
fn kubernetes_client_is_the_entry_that_changed() {
    const KEY: &str = "/registry/example.test/widgets/shop/a";
    let value = |entries: &[(&str, u8, &str)]| {
        let entries = entries.iter().map(|(manager, second, fields)| {
            let fields: Value =
                fields.chars().map(|name| (format!("f:{name}"), json!({}))).collect();
            json!({"manager": manager, "operation": "Update", "fieldsV1": {"f:spec": fields},
                   "time": format!("2025-03-01T14:30:{second:02}Z")})
        });
        let metadata = json!({"name": "a", "uid": "1", "managedFields": Value::from_iter(entries)});
        json!({"apiVersion": "example.test/v1", "kind": "Widget", "metadata": metadata}).to_string()
    };
    let in_txn = |request| WriteRequest::Txn(Box::new(requests::txn([request])));
    let write = |entries| in_txn(Request::RequestPut(requests::put(KEY, &value(entries))));
    let steps = [
        (write(&[("helm", 1, "abc")]), Some("helm")),
        // kubectl takes a field from helm, and another one within the same second.
        (write(&[("helm", 1, "ab"), ("kubectl", 5, "c")]), Some("kubectl")),
        (write(&[("helm", 1, "a"), ("kubectl", 5, "bc")]), Some("kubectl")),
        // A client that only removes a field leaves no entry.
        (write(&[("helm", 1, "a"), ("kubectl", 5, "b")]), None),
        (write(&[("helm", 9, "a"), ("kubectl", 5, "b")]), Some("helm")),
        (write(&[("helm", 10, "a"), ("kubectl", 10, "b")]), None),
        // A tool writes the first value back, also after a deletion.
        (write(&[("helm", 1, "abc")]), None),
        (in_txn(Request::RequestDeleteRange(requests::delete(KEY, ""))), None),
        (write(&[("helm", 10, "a")]), None),
        (put(KEY, &value(&[("helm", 20, "a")])), None),
    ];
    let (writes, managers): (Vec<_>, Vec<_>) = steps.into_iter().unzip();
    let work = Workspace::serving(writes);
    let arguments = format!("{KEY} data");
    assert_eq!(facts(&work, &arguments, "/client/manager"), json!(managers));
    let text = work.expect(0, &format!("ekutl history --who {arguments}")).stdout;
    assert!(text.contains("  client:  kubectl (Update at 2025-03-01T14:30:05Z)\n"), "{text}");
    work.serve([compact(3)]);
    assert_eq!(facts(&work, &arguments, "/client/manager")[0], Value::Null);
    assert_eq!(
        facts(&work, &format!("{arguments} --from-wal"), "/client/manager"),
        json!(managers)
    );
}
