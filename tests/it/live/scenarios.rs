//! Generates data directories with each installed etcd, and records what that etcd returns for them.
//!
//! The directories are generated once per test process and kept in memory. Each test unpacks its
//! own copies. `ETCDKIT_ONLY=TEXT` selects the fixtures whose name, such as `3.5.1 auth`, contains
//! the text.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::Read;
use std::net::TcpStream;
use std::os::unix::fs::FileExt;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::process::Output;
use std::sync::{LazyLock, Mutex};
use std::time::Duration;

use bytes::Bytes;
use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::pb::etcdserverpb::*;
use etcdkit::pb::write::Release;
use etcdkit::wal;
use prost::Message;
use serde_json::{Value, json};
use tokio::runtime::Runtime;

use crate::support::etcd;
use crate::support::files::open_wal;
use crate::support::process::{Server, eventually, free_ports};
use crate::support::requests::{delete, txn};
use crate::support::sandbox;

pub(crate) const VERSIONS: [(&str, Release); 4] = [
    ("3.4", Release::V3_4),
    ("3.5.1", Release::V3_5),
    ("3.6.14", Release::V3_6),
    ("3.7.1", Release::V3_7),
];

/// The root credentials in the `auth` scenario.
const ROOT: &str = "root:rootpw";

/// The flags of `snapshot restore` in the `bumped` scenario.
pub(crate) const BUMP_FLAGS: [&str; 3] = ["--bump-revision", "1000000", "--mark-compacted"];

/// Returns the path of etcd's offline tool, which is `etcdctl` in 3.4.
pub(crate) fn offline_tool(version: &str) -> PathBuf {
    etcd::binary(version, if version == "3.4" { "etcdctl" } else { "etcdutl" })
}

/// Runs a program in `directory`.
pub(crate) fn run(program: &Path, args: &[&str], directory: &Path) -> Output {
    let mut command = sandbox::command(directory, program);
    command.env("ETCDCTL_API", "3").args(args).output().unwrap()
}

#[track_caller]
pub(crate) fn assert_success(output: &Output, context: &str) {
    assert!(output.status.success(), "{context}: {output:?}");
}

/// The files of a data directory. Blocks of zeros, which fill most of a WAL segment, are omitted.
#[derive(Clone, Default)]
pub(crate) struct Archive(Vec<SparseFile>);

#[derive(Clone)]
struct SparseFile {
    path: PathBuf,
    length: u64,
    blocks: BTreeMap<u64, Bytes>,
}

impl Archive {
    pub(crate) fn read(data_dir: &Path) -> Self {
        const BLOCK: usize = 1 << 15;
        let (zeros, mut buffer) = (vec![0; BLOCK], vec![0; BLOCK]);
        let mut files = Vec::new();
        for directory in ["member/snap", "member/wal"] {
            for entry in fs::read_dir(data_dir.join(directory)).unwrap() {
                let path = Path::new(directory).join(entry.unwrap().file_name());
                let mut file = File::open(data_dir.join(&path)).unwrap();
                let (mut length, mut blocks) = (0, BTreeMap::new());
                while let count @ 1.. = file.read(&mut buffer).unwrap() {
                    if buffer[..count] != zeros[..count] {
                        blocks.insert(length, Bytes::copy_from_slice(&buffer[..count]));
                    }
                    length += count as u64;
                }
                files.push(SparseFile { path, length, blocks });
            }
        }
        Self(files)
    }

    pub(crate) fn unpack(&self, data_dir: &Path) {
        for SparseFile { path, length, blocks } in &self.0 {
            let path = data_dir.join(path);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            let file = File::create(path).unwrap();
            file.set_len(*length).unwrap();
            for (offset, block) in blocks {
                file.write_all_at(block, *offset).unwrap();
            }
        }
    }

    fn count(&self, extension: &str) -> usize {
        self.0.iter().filter(|file| file.path.extension() == Some(extension.as_ref())).count()
    }
}

/// The data directory of member `m0`, and what etcd returned for it.
#[derive(Clone, Default)]
pub(crate) struct Fixture {
    pub(crate) version: &'static str,
    scenario: &'static str,
    pub(crate) files: Archive,
    /// The output of `etcdctl snapshot save`.
    pub(crate) snapshot: Option<Bytes>,
    pub(crate) client_url: String,
    /// etcdctl's output, under the file names that `tests/fixtures/killed-*` uses.
    responses: BTreeMap<&'static str, String>,
}

impl Fixture {
    /// Returns a fixture without any files.
    pub(crate) fn empty(version: &'static str) -> Self {
        let client_url = "http://127.0.0.1:2379".to_owned();
        Self { version, scenario: "empty", client_url, ..Self::default() }
    }

    pub(crate) fn name(&self) -> String {
        format!("{} {}", self.version, self.scenario)
    }

    pub(crate) fn is(&self, scenario: &str) -> bool {
        self.scenario == scenario
    }

    /// Returns `false` if etcd cannot start on its own directory or snapshot. That happens to 3.5.1
    /// after it has enabled a downgrade.
    pub(crate) fn etcd_can_restart(&self) -> bool {
        !(self.version == "3.5.1" && self.is("downgrade"))
    }

    pub(crate) fn response(&self, file: &str) -> Option<String> {
        self.responses.get(file).cloned()
    }

    pub(crate) fn json(&self, file: &str) -> Value {
        serde_json::from_str(&self.responses[file]).unwrap()
    }
}

/// Runs `test` on every fixture, and reports all failures at the end.
///
/// The second argument of `test` is a temporary directory with the fixture unpacked in `data`.
pub(crate) fn each_fixture(test: impl Fn(&Fixture, &Path) + Sync) {
    static FIXTURES: LazyLock<Vec<Vec<Fixture>>> = LazyLock::new(|| {
        let installed = etcd::servers(&VERSIONS.map(|(version, _)| version));
        let threads: Vec<_> =
            installed.iter().map(|&(each, _)| std::thread::spawn(move || generate(each))).collect();
        threads.into_iter().map(|thread| thread.join().unwrap()).collect()
    });
    let filter = std::env::var("ETCDKIT_ONLY").unwrap_or_default();
    let is_selected = |fixture: &&Fixture| fixture.name().contains(&filter);
    assert!(
        FIXTURES.iter().flatten().any(|each| is_selected(&each)),
        "ETCDKIT_ONLY matches nothing"
    );
    let failed = Mutex::new(Vec::new());
    std::thread::scope(|threads| {
        for of_version in &*FIXTURES {
            threads.spawn(|| {
                for fixture in of_version.iter().filter(is_selected) {
                    let directory = tempfile::tempdir().unwrap();
                    fixture.files.unpack(&directory.path().join("data"));
                    if catch_unwind(AssertUnwindSafe(|| test(fixture, directory.path()))).is_err() {
                        failed.lock().unwrap().push(fixture.name());
                    }
                }
            });
        }
    });
    let failed = failed.into_inner().unwrap();
    assert!(failed.is_empty(), "these fixtures failed: {failed:?}");
}

/// A running etcd, with the etcdctl of the same version.
pub(crate) struct Etcd {
    pub(crate) server: Server,
    version: &'static str,
    data_dir: PathBuf,
    has_auth: bool,
    runtime: Runtime,
}

impl Etcd {
    /// Starts etcd with short raft timers, and waits until it serves linearizable reads.
    pub(crate) fn start(version: &'static str, data_dir: &Path, flags: &[&str]) -> Self {
        let flags = [&["--heartbeat-interval=10", "--election-timeout=100"], flags].concat();
        let mut server = Server::start(&etcd::binary(version, "etcd"), data_dir, &flags);
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        server.wait_until("etcd listens", |server| TcpStream::connect(&server.endpoint).ok());
        let has_auth = server.wait_until("etcd is ready", |server| {
            let range = RangeRequest { key: "ready".into(), ..Default::default() };
            let result = runtime.block_on(async {
                server.client().within(Duration::from_secs(2)).range(range).await
            });
            match result {
                Ok(_) => Some(false),
                Err(error) => error.to_string().contains("user name is empty").then_some(true),
            }
        });
        Self { server, version, data_dir: data_dir.to_owned(), has_auth, runtime }
    }

    /// Runs an etcdctl command that must succeed. Returns `Null` if it prints no JSON.
    #[track_caller]
    pub(crate) fn ctl(&self, args: &[&str]) -> Value {
        let mut all = vec!["--endpoints", &self.server.endpoint, "--command-timeout=30s"];
        all.extend(["--dial-timeout=30s", "-w", "json"]);
        if self.has_auth {
            all.extend(["--user", ROOT]);
        }
        all.extend(args);
        let output = run(&etcd::binary(self.version, "etcdctl"), &all, &self.data_dir);
        assert_success(&output, &format!("etcdctl {} {args:?}", self.version));
        serde_json::from_slice(&output.stdout).unwrap_or(Value::Null)
    }

    /// Runs each line as an etcdctl command. Arguments are separated by spaces.
    fn script(&self, lines: &[&str]) {
        for line in lines {
            self.ctl(&line.split(' ').collect::<Vec<_>>());
        }
    }

    /// Runs `calls` with a client for this server.
    pub(crate) fn with_client<T>(
        &self,
        calls: impl AsyncFnOnce(&etcdkit::client::Client) -> T,
    ) -> T {
        self.runtime.block_on(async { calls(&self.server.client()).await })
    }

    /// Waits until the cluster version, and the storage version if there is one, reach `version`.
    fn wait_for_version(&self, version: &str) {
        let expected = format!("{}.0", &version[..3]);
        eventually("the cluster version is set", || {
            let response = self.server.http("/version");
            let body = response.split_once("\r\n\r\n").unwrap().1;
            let found: Value = serde_json::from_str(body).unwrap();
            found["etcdcluster"] == expected
                && (found["storage"].is_null() || found["storage"] == expected)
        });
    }

    /// Records the server's responses and a snapshot, stops the server and reads its files.
    fn record(self, scenario: &'static str) -> Fixture {
        let leases = self.ctl(&["lease", "list"]);
        let ids = leases["leases"].as_array().into_iter().flatten();
        let ids = ids.map(|lease| format!("{:x}", lease["id"].as_u64().unwrap()));
        let ttls = ids.map(|id| self.ctl(&["lease", "timetolive", &id, "--keys"])).collect();
        let mut responses = vec![
            ("get-all.json", self.ctl(&["get", "", "--from-key"])),
            ("hashkv.json", self.ctl(&["endpoint", "hashkv"])),
            ("status.json", self.ctl(&["endpoint", "status"])),
            ("members.json", self.ctl(&["member", "list"])),
            ("lease-ttls.json", Value::Array(ttls)),
            ("leases.json", leases),
        ];
        if self.has_auth {
            let [users, roles] = [("user", "users"), ("role", "roles")].map(|(kind, field)| {
                let list = self.ctl(&[kind, "list"]);
                let names =
                    list[field].as_array().unwrap().iter().map(|name| name.as_str().unwrap());
                names.map(|name| (name, self.ctl(&[kind, "get", name]))).collect::<Value>()
            });
            let status = (self.version != "3.4").then(|| self.ctl(&["auth", "status"]));
            responses
                .push(("auth.json", json!({ "status": status, "users": users, "roles": roles })));
        }
        let snapshot = self.data_dir.with_extension("db");
        self.ctl(&["snapshot", "save", snapshot.to_str().unwrap()]);
        let client_url = format!("http://{}", self.server.endpoint);
        self.server.stop();
        Fixture {
            version: self.version,
            scenario,
            files: Archive::read(&self.data_dir),
            snapshot: Some(fs::read(snapshot).unwrap().into()),
            client_url,
            responses: responses.into_iter().map(|(file, json)| (file, json.to_string())).collect(),
        }
    }
}

/// Runs every scenario that `version` supports.
fn generate(version: &'static str) -> Vec<Fixture> {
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
    add(&|data| (version >= "3.6").then(|| restored(&basic, "bumped", &BUMP_FLAGS, data)));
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
    let release = VERSIONS.iter().find(|(each, _)| *each == version).unwrap().1;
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
    let target = VERSIONS.iter().rfind(|(each, _)| *each < version)?.0;
    let etcd = start_cluster(version, data_dir, &[]);
    write_keys(&etcd, "key");
    let action = downgrade_request::DowngradeAction::Enable.into();
    let request = DowngradeRequest { action, version: target[..3].into() };
    if version == "3.5.1" {
        // etcd 3.5.1 stores the target, but never responds and keeps its cluster version.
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
        "3.5.1" => &["3.4"],
        "3.6.14" => &["3.5.1"],
        _ => etcd::optional("3.6.14", "etcd").map(|_| &["3.5.1", "3.6.14"])?,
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
