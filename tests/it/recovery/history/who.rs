//! `history --who`, `churn --by user`, and lease revocations in `ek-dump-logs --key`.

use std::fs;

use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::testing::server::WriteRequest;
use serde_json::{Value, json};

use crate::recovery::workspace::{DB, Workspace, compact, guarded};
use crate::support::node::put;
use crate::support::requests;

const KEY: &str = "/registry/example.test/widgets/shop/a";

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
    let events = history["events"].as_array().into_iter().flatten();
    events.map(|event| event["who"].pointer(pointer).cloned().unwrap_or_default()).collect()
}

/// Returns one field of each unproven request.
#[track_caller]
fn unproven(work: &Workspace, arguments: &str, pointer: &str) -> Value {
    let history = work.json(0, &format!("ekutl history --who {arguments}"));
    let requests = history["unprovenRequests"].as_array().into_iter().flatten();
    requests.map(|request| request.pointer(pointer).cloned().unwrap_or_default()).collect()
}

#[test]
fn each_revision_has_its_user_and_request() {
    let work = with_users();
    for arguments in ["/web data", "/web data --from-wal", "/web data --replay"] {
        let users = json!([null, "registrar", "cleaner", "registrar", "cleaner"]);
        assert_eq!(facts(&work, arguments, "/user"), users);
        let requests = json!(["put", "put", "leaseEnd", "put", "rangeDelete"]);
        assert_eq!(facts(&work, arguments, "/request/type"), requests);
        assert_eq!(unproven(&work, arguments, ""), json!([]));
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
    fs::copy(work.path(DB), work.path("copy.db")).unwrap();
    assert_eq!(facts(&work, "/other copy.db", "/unknown/user")[0], "the input has no WAL");
    let users = |input| facts(&work, &format!("/other {input}"), "/user");
    assert_eq!(users(DB), users("data"), "a member's `db` file gets the WAL beside it");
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
    let reasons = facts(&work, "other-8 data --force", "/unknown/request");
    assert_eq!(reasons, json!(["the database disagrees with the WAL"]));
    assert_eq!(unproven(&work, "k data --force", "/who/request/type"), json!(vec!["put"; 9]));
}

#[test]
fn kubernetes_client_is_the_entry_that_changed() {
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
        // kubectl takes a field from helm, and another one without a new time.
        (write(&[("helm", 1, "ab"), ("kubectl", 5, "c")]), Some("kubectl")),
        (write(&[("helm", 1, "a"), ("kubectl", 5, "bc")]), None),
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
    // The WAL still has the value before the first stored one.
    assert_eq!(facts(&work, &arguments, "/client/manager")[0], "kubectl");
    fs::copy(work.path(DB), work.path("copy.db")).unwrap();
    assert_eq!(facts(&work, &format!("{KEY} copy.db"), "/client/manager")[0], Value::Null);
    assert_eq!(
        facts(&work, &format!("{arguments} --from-wal"), "/client/manager"),
        json!(managers)
    );
}

/// Runs `script` as `cleaner`, and returns the member with only those requests left in its WAL.
fn aged(script: &str) -> Workspace {
    let work =
        Workspace::serving([put("/services/web", "up"), put("/config", "good"), put(KEY, "")]);
    let script = format!(
        "for user in root cleaner; do
            ekctl user add $user:pw; ekctl user grant-role $user root
        done
        ekctl auth enable; export ETCDCTL_USER=cleaner:pw; ekctl put /start here
        {script}"
    );
    fs::write(work.path("script"), script).unwrap();
    work.expect(0, "ekd run --data-dir data --bcrypt-cost 4 -- sh -e script");
    work.purged(facts(&work, "/start data", "/raftIndex")[0].as_u64().unwrap())
}

#[test]
fn compacted_deletes_of_old_keys_have_their_sender() {
    let work = aged(
        "ekctl del /services/ --prefix; ekctl del /config --if-rev 3
        ekctl del /registry/example.test/widgets/shop/ --prefix
        ekctl put /end 1; ekctl compaction --physical 9; ekctl put /end 2",
    );
    for (selection, request) in [
        ("/services/web", "rangeDelete"),
        ("/services/web --from-wal", "rangeDelete"),
        ("--prefix /services/w", "rangeDelete"),
        ("--namespace shop", "rangeDelete"),
        ("/config", "transaction"),
        ("/config --from-wal", "transaction"),
    ] {
        let arguments = format!("{selection} data");
        assert_eq!(unproven(&work, &arguments, "/who/user"), json!(["cleaner"]), "{selection}");
        assert_eq!(unproven(&work, &arguments, "/who/request/type"), json!([request]));
        assert!(facts(&work, &arguments, "/user").as_array().unwrap().iter().all(Value::is_null));
    }
    for selection in ["/services", "--prefix /x", "--namespace other", "--resource pods"] {
        assert_eq!(unproven(&work, &format!("{selection} data"), ""), json!([]), "{selection}");
    }
    let text = work.expect(0, "ekutl history /services/web data --who").stdout;
    let part =
        "\noutcome not proven: request to delete\n  user:    cleaner\n  request: range delete";
    assert!(text.contains(part) && !text.contains("DELETE"), "{text}");
}

#[test]
fn put_before_an_auth_change_has_its_sender() {
    let work = aged("ekctl put /config broken; ekctl user add monitor:pw");
    assert_eq!(unproven(&work, "/config data", "/who/user"), json!(["cleaner"]));
    let text = work.expect(0, "ekutl history /config data --who").stdout;
    assert!(text.ends_with("  value:   broken\n"), "{text}");
}

/// Writes an object if its key has this mod revision. An entry has a manager, a subresource and
/// the second of its time, which is 0 if it has none.
fn swap_object(revision: i64, entries: &[(&str, &str, u8)]) -> WriteRequest {
    let entries = entries.iter().map(|(manager, subresource, second)| {
        let time = (*second > 0).then(|| format!("2025-03-01T14:30:{second:02}Z"));
        json!({"manager": manager, "operation": "Update", "subresource": subresource, "time": time})
    });
    let metadata = json!({"name": "a", "uid": "1", "managedFields": Value::from_iter(entries)});
    let object = json!({"apiVersion": "example.test/v1", "kind": "Widget", "metadata": metadata});
    guarded(revision, put(KEY, &object.to_string()))
}

/// kube-apiserver 1.34 splits helm's entry when a scale keeps the number of replicas.
#[test]
fn entries_that_the_api_server_adds_name_no_client() {
    let work = Workspace::serving([
        swap_object(0, &[("helm", "", 1)]),
        swap_object(2, &[("helm", "", 0), ("helm", "", 1)]),
        swap_object(3, &[("kubectl", "scale", 0), ("helm", "", 1)]),
        swap_object(4, &[("argo", "", 0), ("before-first-apply", "", 7)]),
    ]);
    let managers = facts(&work, &format!("{KEY} data"), "/client/manager");
    assert_eq!(managers, json!(["helm", null, "kubectl", null]));
}

#[test]
fn logged_value_names_its_client_only_by_a_new_entry() {
    let [helm, rival, kubectl] = [("helm", "", 1), ("rival", "", 5), ("kubectl", "", 5)];
    let full = Workspace::serving([swap_object(0, &[helm])]);
    let start = full.serve([swap_object(2, &[helm, rival])]);
    full.serve([
        // kubectl loses the race, and tries again.
        swap_object(2, &[helm, kubectl]),
        swap_object(3, &[helm, rival, kubectl]),
        swap_object(4, &[("helm", "", 9), rival, kubectl]),
        // Some client removes kubectl's field.
        swap_object(5, &[("helm", "", 9), rival]),
        guarded(6, WriteRequest::DeleteRange(requests::delete(KEY, ""))),
        put("end", "1"),
        compact(8),
    ]);
    let managers = unproven(&full.purged(start), &format!("{KEY} data"), "/who/client/manager");
    assert_eq!(managers, json!([null, null, "helm", null, null]));
}

#[test]
fn restore_after_a_compaction_does_not_name_the_earlier_client() {
    let [helm, alice] = [("helm", "", 1), ("alice", "", 5)];
    let delete = guarded(4, WriteRequest::DeleteRange(requests::delete(KEY, "")));
    for (removal, restore) in [
        (swap_object(4, &[helm]), swap_object(5, &[helm, alice])),
        (delete, swap_object(0, &[helm])),
    ] {
        let full = Workspace::serving([]);
        let start = full.serve([put("start", "1")]);
        let original = [swap_object(0, &[helm]), swap_object(3, &[helm, alice])];
        full.serve(original.into_iter().chain([removal, put("end", "1"), compact(6), restore]));
        for work in [&full.purged(start), &full] {
            for flag in ["", "--from-wal"] {
                let reasons = facts(work, &format!("{KEY} {flag} data"), "/unknown/client");
                assert!(reasons.as_array().unwrap().last().unwrap().is_string(), "{reasons}");
            }
        }
    }
}
