//! The scenarios. Each one drives etcd to a state, and records the result as a fixture.

use std::fs;
use std::path::Path;
use std::time::Duration;

use bytes::Bytes;
use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::pb::etcdserverpb::*;
use etcdkit::wal;
use prost::Message;
use serde_json::Value;

use super::{BUMP_FLAGS, Etcd, Fixture, ROOT, assert_success, offline_tool, release, run};
use crate::support::archive::Archive;
use crate::support::etcd;
use crate::support::files::open_wal;
use crate::support::process::{Server, eventually, free_ports};
use crate::support::requests::{delete, txn};

/// Runs every scenario that `version` supports.
pub(super) fn generate(version: &'static str) -> Vec<Fixture> {
    let mut fixtures = Vec::new();
    let mut add = |scenario: &dyn Fn(&Path) -> Option<Fixture>| {
        let directory = tempfile::tempdir().unwrap();
        let fixture = scenario(&directory.path().join("data"));
        fixtures.extend(fixture.clone());
        fixture
    };
    let basic = add(&|data| Some(basic(version, data))).unwrap();
    let segments = add(&|data| Some(segments(version, data))).unwrap();
    add(&|data| Some(purged(&segments, data)));
    add(&|data| Some(restored(&basic, "restored", &[], data)));
    let can_bump = version >= "3.6" || version == "3.5" && etcd::patch(version) >= 10;
    add(&|data| can_bump.then(|| restored(&basic, "bumped", &BUMP_FLAGS, data)));
    for scenario in [killed, compacted, auth, alarm, members] {
        add(&|data| Some(scenario(version, data)));
    }
    add(&|data| downgrade(version, data));
    add(&|data| upgraded(version, data));
    fixtures
}

fn start_cluster(version: &'static str, data_dir: &Path, flags: &[&str]) -> Etcd {
    let etcd = Etcd::start(version, data_dir, flags);
    etcd.wait_for_version(version);
    etcd
}

fn put(key: impl Into<Bytes>, value: impl Into<Bytes>) -> PutRequest {
    PutRequest { key: key.into(), value: value.into(), ..Default::default() }
}

/// Writes 40 values to 15 keys under `prefix`.
fn write_keys(etcd: &Etcd, prefix: &str) {
    etcd.with_client(async |client| {
        for number in 0..40 {
            client.put(put(format!("{prefix}/{}", number % 15), number.to_string())).await.unwrap();
        }
    });
}

/// Unusual keys and values, deletes, nested transactions, leases and a lease checkpoint.
fn basic(version: &'static str, data_dir: &Path) -> Fixture {
    let etcd = start_cluster(version, data_dir, &[]);
    write_keys(&etcd, "key");
    etcd.with_client(async |client| {
        let keys: [&[u8]; 5] = [b"\0", b"nul\0key", b"\xff\xfe", b"two\nlines", &[b'k'; 2000]];
        for key in keys {
            client.put(put(key, key)).await.unwrap();
        }
        client.put(put("empty", "")).await.unwrap();
        client.put(put("large", vec![b'v'; 1_000_000])).await.unwrap();
        client.put(put("/registry/pods/ns/a", "k8s\0\n\t\n\x02v1\x12\x03Pod")).await.unwrap();
        client.delete_range(delete("key/1", "key/2")).await.unwrap();
        client.put(put("key/1", "recreated")).await.unwrap();
        let inner = [
            Request::RequestPut(put("inner", "1")),
            Request::RequestDeleteRange(delete("key/3", "")),
        ];
        let outer = [Request::RequestPut(put("outer", "1")), Request::RequestTxn(txn(inner))];
        client.txn(txn(outer)).await.unwrap();
        for id in 1..=3 {
            client.lease_grant(LeaseGrantRequest { id, ttl: 3600 * id }).await.unwrap();
            client.put(PutRequest { lease: id, ..put(format!("leased/{id}"), "v") }).await.unwrap();
        }
        client.lease_revoke(LeaseRevokeRequest { id: 3 }).await.unwrap();
    });
    etcd.server.stop();
    append_checkpoint(version, data_dir);
    Etcd::start(version, data_dir, &[]).record("basic")
}

/// Appends a checkpoint of lease 1 to the WAL, for etcd to apply at its next start.
///
/// etcd itself writes the first checkpoint after five minutes, and has no flag to shorten that.
fn append_checkpoint(version: &str, data_dir: &Path) {
    let release = release(version);
    let checkpoints = vec![LeaseCheckpoint { id: 1, remaining_ttl: 3300 }];
    let request = InternalRaftRequest {
        header: Some(RequestHeader { id: 1, ..Default::default() }),
        lease_checkpoint: Some(LeaseCheckpointRequest { checkpoints }),
        ..Default::default()
    };
    let data = request.encode_to_vec();
    let mut writer = open_wal(data_dir, release).writer;
    let (term, index) = (writer.encoder().hard_state().term(), writer.encoder().last_index() + 1);
    let entry = wal::Entry { kind: wal::EntryKind::Normal, term, index, data: Some(&data) };
    writer.append([entry], None).unwrap();
}

/// Records the responses of a server on a copy, so that the fixture keeps the files unchanged.
fn record_from_copy(version: &'static str, scenario: &'static str, data_dir: &Path) -> Fixture {
    let (files, copy) = (Archive::read(data_dir), data_dir.with_file_name("copy"));
    files.unpack(&copy);
    Fixture { files, snapshot: None, ..start_cluster(version, &copy, &[]).record(scenario) }
}

/// SIGKILL during eight concurrent writers. The database lags behind the WAL.
fn killed(version: &'static str, data_dir: &Path) -> Fixture {
    let etcd = start_cluster(version, data_dir, &[]);
    write_keys(&etcd, "key");
    etcd.server.stop();
    let mut etcd = Etcd::start(version, data_dir, &["--backend-batch-interval=1h"]);
    let mut acknowledged = String::new();
    etcd.runtime.block_on(async {
        let client = etcd.server.client();
        let mut pending = tokio::task::JoinSet::new();
        for number in 0..200 {
            let (client, key) = (client.clone(), format!("acknowledged/{number}"));
            pending.spawn(async move {
                client.put(put(key.clone(), number.to_string())).await.unwrap();
                format!("{key}\t{number}\n")
            });
            if pending.len() == 8 {
                acknowledged += &pending.join_next().await.unwrap().unwrap();
            }
        }
        etcd.server.child.kill().unwrap();
    });
    drop(etcd);
    let mut fixture = record_from_copy(version, "killed", data_dir);
    fixture.responses.insert("acknowledged.txt", acknowledged);
    fixture
}

/// A defragmentation, then a three-level tree, a compaction at a tombstone and a range delete.
fn compacted(version: &'static str, data_dir: &Path) -> Fixture {
    let etcd = start_cluster(version, data_dir, &[]);
    write_keys(&etcd, "key");
    etcd.script(&["compaction --physical 20", "defrag"]);
    etcd.with_client(async |client| {
        // A branch page has room for about 120 children, and these rows fill several hundred leaves.
        for batch in 0..30 {
            let keys = (0..100).map(|row| format!("wide/{:04}", (batch * 100 + row) % 2000));
            let puts = keys.map(|key| Request::RequestPut(put(key, vec![b'w'; 400])));
            client.txn(txn(puts)).await.unwrap();
        }
        let deleted = client.delete_range(delete("key/7", "")).await.unwrap();
        let revision = deleted.header.unwrap().revision;
        client.delete_range(delete("wide/0500", "wide/0700")).await.unwrap();
        client.compact(CompactionRequest { revision, physical: true }).await.unwrap();
    });
    write_keys(&etcd, "later");
    etcd.record("compacted")
}

/// Auth is enabled, with every kind of permission. The directory also has several `.snap` files.
fn auth(version: &'static str, data_dir: &Path) -> Fixture {
    let mut etcd = start_cluster(version, data_dir, &["--bcrypt-cost=4", "--snapshot-count=10"]);
    write_keys(&etcd, "key");
    etcd.script(&[
        &format!("user add {ROOT}"),
        "role add root",
        "user grant-role root root",
        "user add alice:alicepw",
        "user add cert --no-password",
        "role add unused",
        "role add app",
        "role grant-permission app read key/1",
        "role grant-permission app write a b",
        "role grant-permission app readwrite key/ --prefix",
        "role grant-permission app read z --from-key",
        "user grant-role alice app",
    ]);
    etcd.with_client(async |client| client.auth_enable().await.unwrap());
    etcd.has_auth = true;
    etcd.script(&["put authenticated 1"]);
    let fixture = etcd.record("auth");
    assert!(fixture.files.count("snap") > 1);
    fixture
}

/// The NOSPACE alarm is active.
fn alarm(version: &'static str, data_dir: &Path) -> Fixture {
    let etcd = start_cluster(version, data_dir, &["--quota-backend-bytes=500000"]);
    etcd.with_client(async |client| {
        while client.put(put("fill", vec![b'f'; 50_000])).await.is_ok() {
            // etcd only sees the new size after a commit, which the Hash RPC forces.
            client.hash().await.unwrap();
        }
    });
    eventually("NOSPACE is raised", || etcd.ctl(&["alarm", "list"])["alarms"].is_array());
    etcd.record("alarm")
}

/// A second voter that joined as a learner, a removed member and a learner that never started.
fn members(version: &'static str, data_dir: &Path) -> Fixture {
    // Two members need a longer election timeout on a busy machine.
    let flags =
        ["--strict-reconfig-check=false", "--heartbeat-interval=100", "--election-timeout=1000"];
    let etcd = start_cluster(version, data_dir, &flags);
    let urls: Vec<_> =
        free_ports(3).iter().map(|port| format!("http://127.0.0.1:{port}")).collect();
    // Raft drops a change that follows another too closely, and older etcd releases reply before the
    // next change is safe (etcd issue 15528). `--wait` sends a dropped change again.
    let change = |line: &str| {
        let line = format!("member {line} --wait=1m -w=json");
        let reply = etcd.server.stdout(&line.split(' ').collect::<Vec<_>>());
        serde_json::from_str::<Value>(&reply).unwrap()
    };
    let add = |url: &str, is_learner: bool| {
        let added = change(&format!("add new --peer-urls={url} --learner={is_learner}"));
        added["member"]["ID"].as_u64().unwrap()
    };
    let own_url = etcd.ctl(&["member", "list"])["members"][0]["peerURLs"][0].take();
    let promoted = add(&urls[0], true);
    let cluster = format!("--initial-cluster=m0={},m1={}", own_url.as_str().unwrap(), urls[0]);
    let mut join = vec!["--name=m1", "--initial-cluster-state=existing", &cluster];
    join.extend(["--listen-peer-urls", &urls[0], "--initial-advertise-peer-urls", &urls[0]]);
    let _second =
        Server::start(&etcd::binary(version, "etcd"), &data_dir.with_file_name("m1"), &join);
    eventually("the learner has started", || {
        etcd.ctl(&["member", "list"]).to_string().contains("\"m1\"")
    });
    change(&format!("promote {promoted:x}"));
    change(&format!("remove {:x}", add(&urls[1], false)));
    add(&urls[2], true);
    write_keys(&etcd, "key");
    etcd.record("members")
}

/// Two WAL segments that start at index 1, and a small database.
fn segments(version: &'static str, data_dir: &Path) -> Fixture {
    let etcd = start_cluster(version, data_dir, &[]);
    write_keys(&etcd, "first");
    etcd.with_client(async |client| {
        // The failure branch goes to the WAL but is never applied. A segment holds 64 MB.
        let failure = txn([Request::RequestPut(put("unused", vec![0; 1_000_000]))]).success;
        for number in 0..66 {
            let applied = txn([Request::RequestPut(put("counter", number.to_string()))]);
            client.txn(TxnRequest { failure: failure.clone(), ..applied }).await.unwrap();
        }
    });
    write_keys(&etcd, "second");
    let fixture = etcd.record("segments");
    assert_eq!(fixture.files.count("wal"), 2);
    fixture
}

/// Continues `segments` until etcd has purged the first segment and the older `.snap` files.
fn purged(segments: &Fixture, data_dir: &Path) -> Fixture {
    segments.files.unpack(data_dir);
    let flags = ["--snapshot-count=10", "--max-wals=1", "--max-snapshots=2"];
    let etcd = Etcd::start(segments.version, data_dir, &flags);
    write_keys(&etcd, "third");
    etcd.server.stop();
    // etcd purges at startup, and then only every 30 seconds.
    let etcd = Etcd::start(segments.version, data_dir, &flags);
    let first = data_dir.join("member/wal/0000000000000000-0000000000000000.wal");
    eventually("the first segment is purged", || !first.exists());
    etcd.script(&["put last 1"]);
    etcd.record("purged")
}

/// The result of etcd's own `snapshot restore`. No server has run on it.
fn restored(source: &Fixture, scenario: &'static str, flags: &[&str], data_dir: &Path) -> Fixture {
    let directory = data_dir.parent().unwrap();
    fs::write(directory.join("source.db"), source.snapshot.as_ref().unwrap()).unwrap();
    let mut args = vec!["snapshot", "restore", "source.db", "--data-dir=data", "--name=m0"];
    args.push("--initial-cluster=m0=http://localhost:2380");
    args.extend(flags);
    assert_success(&run(&offline_tool(source.version), &args, directory), scenario);
    Fixture {
        snapshot: source.snapshot.clone(),
        ..record_from_copy(source.version, scenario, data_dir)
    }
}

/// A downgrade to the previous minor version is enabled.
fn downgrade(version: &'static str, data_dir: &Path) -> Option<Fixture> {
    let target = etcd::previous_minor(version)?;
    let etcd = start_cluster(version, data_dir, &[]);
    write_keys(&etcd, "key");
    let action = downgrade_request::DowngradeAction::Enable.into();
    let request = DowngradeRequest { action, version: target.into() };
    if etcd::minor(version) == "3.5" {
        // etcd 3.5 stores the target, but never responds and keeps its cluster version.
        let applied =
            || etcd.with_client(async |client| client.status().await.unwrap().raft_applied_index);
        let before = applied();
        eventually("the downgrade is stored", || {
            let _timed_out = etcd.with_client(async |client| {
                client.within(Duration::from_millis(300)).downgrade(request.clone()).await
            });
            applied() > before
        });
    } else {
        etcd.with_client(async |client| client.downgrade(request).await.unwrap());
        etcd.wait_for_version(target);
    }
    Some(etcd.record("downgrade"))
}

/// One directory that successive versions have written, with `.snap` files from each.
fn upgraded(version: &'static str, data_dir: &Path) -> Option<Fixture> {
    let earlier: &[_] = match version {
        "3.4" => return None,
        "3.5.1" | "3.5" => &["3.4"],
        "3.6" if etcd::optional("3.5", "etcd").is_some() => &["3.5"],
        "3.6" => &["3.5.1"],
        _ => etcd::optional("3.6", "etcd").map(|_| &["3.5.1", "3.6"])?,
    };
    let write = |version| {
        let etcd = start_cluster(version, data_dir, &["--snapshot-count=30"]);
        write_keys(&etcd, version);
        etcd
    };
    for version in earlier {
        write(version).server.stop();
    }
    Some(write(version).record("upgraded"))
}
