//! Compares `ekutl status` with etcdctl and etcdutl, on a running member, on the same member after
//! SIGKILL, and on its snapshot.

use std::path::Path;

use rustix::process::Signal;
use serde_json::{Value, json};

use crate::support::process::eventually;
use crate::support::scenarios::{Etcd, offline_tool, run};
use crate::support::{etcd, sandbox};

fn ctl(etcd: &Etcd, line: &str) -> Value {
    etcd.ctl(&Vec::from_iter(line.split(' ')))
}

fn hex(id: &Value) -> String {
    format!("{:x}", id.as_u64().unwrap())
}

/// Returns the figures that both a snapshot and a directory hold, according to etcdctl.
fn served(etcd: &Etcd, version: &str) -> Value {
    let length = |line, list: &str| ctl(etcd, line)[list].as_array().unwrap().len();
    let range = ctl(etcd, "get / --from-key --keys-only");
    let alarms = ctl(etcd, "alarm list")["alarms"].as_array().cloned().unwrap_or_default();
    let alarm = |it: &Value| json!({ "alarm": "NOSPACE", "member_id": hex(&it["memberID"]) });
    json!({
        "cluster_version": format!("{}.0", etcd::minor(version)),
        "revision": range["header"]["revision"],
        "compact_revision": ctl(etcd, "endpoint hashkv")[0]["HashKV"]["compact_revision"],
        "keys": range["count"],
        "leases": length("lease list", "leases"),
        "users": length("user list", "users"),
        "roles": length("role list", "roles"),
        "members": length("member list", "members"),
        "alarms": Value::from_iter(alarms.iter().map(alarm)),
    })
}

#[track_caller]
fn assert_status(directory: &Path, input: &str, expected: &[&Value]) -> Value {
    let got = sandbox::run(directory, "ekutl", &["status", input, "-w", "json"]).json();
    for (name, value) in expected.iter().flat_map(|part| part.as_object().unwrap()) {
        assert_eq!(&got[name], value, "{name} of {got}");
    }
    got
}

#[test]
#[ignore = "needs real etcd in ETCDKIT_LIVE"]
fn figures_agree_with_etcd() {
    for (version, _) in etcd::servers() {
        let temp = tempfile::tempdir().unwrap();
        let (root, data) = (temp.path(), temp.path().join("data"));
        let flags =
            ["--backend-batch-interval=1h", "--bcrypt-cost=4", "--quota-backend-bytes=120000"];
        let mut etcd = Etcd::start(version, &data, &flags);
        // Since 3.6, a new member raises its storage version in a commit of its own.
        ctl(&etcd, "defrag");
        eventually("the storage version is set", || {
            let stored = &ctl(&etcd, "endpoint status")[0]["Status"]["storageVersion"];
            version < "3.6" || *stored == format!("{version}.0")
        });
        let setup = "put /a 1;put /a 2;put /b 1;put /c 1;del /b;compaction 4 --physical;\
            lease grant 900;role add root;user add root:rootpw;user grant-role root root;\
            member add l --learner --peer-urls=unix://absent:1;snapshot save ../a.db";
        setup.split(';').for_each(|line| drop(ctl(&etcd, line)));
        let tool = run(&offline_tool(version), &["snapshot", "status", "a.db", "-w=json"], root);
        let tool: Value = serde_json::from_slice(&tool.stdout).unwrap();
        let file = json!({
            "size_bytes": tool["totalSize"], "storage_version": tool["version"], "auth_enabled": false,
        });
        assert_status(root, "a.db", &[&served(&etcd, version), &file]);

        // The batch interval keeps these writes out of the database. The large put raises NOSPACE.
        ctl(&etcd, "put /d 1");
        ctl(&etcd, "lease grant 900");
        assert!(!etcd.server.ctl(&["put", "/large", &"v".repeat(120_000)]).status.success());
        let status = &ctl(&etcd, "endpoint status")[0]["Status"];
        let member = json!({
            "member_id": hex(&status["header"]["member_id"]),
            "cluster_id": hex(&status["header"]["cluster_id"]),
            "member_name": "m0",
            "learners": 1,
            "size_bytes": status["dbSize"],
            "replayed_index": status["raftAppliedIndex"],
        });
        let running = assert_status(root, "data", &[&member, &json!({ "live": true })]);
        etcd.server.signal_and_wait(Signal::KILL);
        let killed = assert_status(root, "data", &[&member, &json!({ "live": false })]);
        assert_eq!(killed["wal"]["last_index"], status["raftIndex"]);
        assert_eq!(killed["wal"]["last_term"], status["raftTerm"]);
        assert_eq!(killed["alarms"][0]["alarm"], "NOSPACE");

        let etcd = Etcd::start(version, &data, &flags);
        for (name, value) in served(&etcd, version).as_object().unwrap() {
            assert_eq!([&running[name], &killed[name]], [value; 2], "{version}: {name}");
        }
        // A server also counts the pages that its last commit freed, which a defragmentation resets.
        ctl(&etcd, "defrag");
        let in_use = &ctl(&etcd, "endpoint status")[0]["Status"]["dbSizeInUse"];
        assert_status(root, "data", &[&json!({ "size_in_use_bytes": in_use })]);
        ctl(&etcd, "auth enable");
        assert_status(root, "data", &[&json!({ "auth_enabled": true })]);
    }
}
