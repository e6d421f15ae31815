//! Generates data directories with each installed etcd, and records what that etcd returns for them.
//!
//! The directories are generated once per test process and kept in memory. Each test unpacks its
//! own copies. `ETCDKIT_ONLY=TEXT` selects the fixtures whose name, such as `3.5.1 auth`, contains
//! the text.

mod generate;

use std::collections::BTreeMap;
use std::fs;
use std::net::TcpStream;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::process::Output;
use std::sync::{LazyLock, Mutex};
use std::time::Duration;

use bytes::Bytes;
use etcdkit::pb::etcdserverpb::*;
use etcdkit::testing::pb::write::Release;
use serde_json::{Value, json};
use tokio::runtime::Runtime;

use self::generate::generate;
use super::archive::Archive;
use super::etcd;
use super::process::{Server, eventually};
use super::sandbox;

/// The root credentials in the `auth` scenario.
const ROOT: &str = "root:rootpw";

/// The flags of `snapshot restore` in the `bumped` scenario.
pub(crate) const BUMP_FLAGS: [&str; 3] = ["--bump-revision", "1000000", "--mark-compacted"];

/// Returns the encoding that a version writes.
pub(crate) fn release(version: &str) -> Release {
    match etcd::minor(version) {
        "3.4" => Release::V3_4,
        "3.5" => Release::V3_5,
        "3.6" => Release::V3_6,
        _ => Release::V3_7,
    }
}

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

    /// Returns `false` if etcd cannot start on its own directory or snapshot. That happens to 3.5
    /// after it has enabled a downgrade.
    pub(crate) fn etcd_can_restart(&self) -> bool {
        !(etcd::minor(self.version) == "3.5" && self.is("downgrade"))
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
        let installed = etcd::servers();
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
        let expected = format!("{}.0", etcd::minor(version));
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
