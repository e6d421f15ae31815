//! An embedded server, and a shell whose `ekctl` talks to it.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use etcdkit::server::embedded::{Fault, Server};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::cluster::Cluster;
use crate::support::etcd;
use crate::support::sandbox::Outcome;
use crate::support::shell::bash_command;

pub(crate) fn shell(directory: &Path, endpoints: &str, script: &str) -> Command {
    let mut command = bash_command(directory, script);
    command.env("TMPDIR", directory).env("ETCDCTL_ENDPOINTS", endpoints);
    command
}

/// Runs a script in a directory of its own, against one server.
pub(crate) type Run<'a> = &'a dyn Fn(&str) -> Outcome;

pub(crate) fn on_ekd(test: impl Fn(Run<'_>)) {
    let server = Server::builder().bcrypt_cost(4).start().unwrap();
    let directory = TempDir::new().unwrap();
    test(&|script| shell(directory.path(), server.endpoint(), script).output().unwrap().into());
}

/// Runs `test` on an empty member of each etcd version. `$REAL_CTL` is that version's etcdctl.
#[expect(clippy::print_stdout, reason = "a failure shows its version")]
pub(crate) fn on_each_etcd(test: impl Fn(Run<'_>)) {
    for (version, binary) in etcd::servers() {
        println!("etcd {version}");
        let cluster = Cluster::launch(&binary, 1, &["--unsafe-no-fsync"]);
        test(&|script| {
            let mut command = shell(cluster.directory(), &cluster.url(0), script);
            command.env("REAL_CTL", etcd::binary(version, "etcdctl")).output().unwrap().into()
        });
    }
}

/// A server in the test process, and a working directory for scripts.
pub(crate) struct EmbeddedServer {
    pub(crate) server: Server,
    directory: TempDir,
}

impl EmbeddedServer {
    /// Starts a server and puts each `key=value`. The first gets revision 2.
    pub(crate) fn with(pairs: &str) -> Self {
        let directory = TempDir::new().unwrap();
        let pairs: Vec<_> = pairs.split_whitespace().map(|pair| pair.replace('=', ": ")).collect();
        let seed = directory.path().join("seed");
        fs::write(&seed, format!("{{{}}}", pairs.join(", "))).unwrap();
        let server = Server::builder().seed(seed).test_controls(true).start().unwrap();
        Self { server, directory }
    }

    /// Loads the Kubernetes fixture.
    pub(crate) fn with_kubernetes() -> Self {
        let this = Self::with("");
        this.ok("ekutl export \"$FIXTURES\"/kubernetes/snapshot.db.gz | ekctl import");
        this
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    pub(crate) fn command(&self, script: &str) -> Command {
        shell(self.directory.path(), self.server.endpoint(), script)
    }

    /// Checks the exit code and a part of stderr, and returns stdout.
    #[track_caller]
    pub(crate) fn exits(&self, script: &str, code: i32, message: &str) -> String {
        let output = self.command(script).output().unwrap();
        let stderr = String::from_utf8_lossy(&output.stderr);
        assert_eq!(output.status.code(), Some(code), "{script}: {output:?}");
        assert!(stderr.contains(message), "{script}: expected {message:?} in {stderr}");
        String::from_utf8(output.stdout).unwrap()
    }

    #[track_caller]
    pub(crate) fn ok(&self, script: &str) -> String {
        self.exits(script, 0, "")
    }

    #[track_caller]
    pub(crate) fn json(&self, script: &str) -> Value {
        serde_json::from_str(&self.ok(script)).unwrap()
    }

    /// Returns all keys as `key=value`, with `*` after those that have a lease.
    pub(crate) fn state(&self) -> String {
        let describe = |line| {
            let pair: Value = serde_json::from_str(line).unwrap();
            let [key, value] = ["key", "value"].map(|name| pair[name].as_str().unwrap());
            format!("{key}={value}{}", if pair["lease"].is_null() { "" } else { "*" })
        };
        let lines = self.ok("ekctl get '' --prefix -w ndjson");
        lines.lines().map(describe).collect::<Vec<_>>().join(" ")
    }

    pub(crate) fn revision(&self) -> i64 {
        self.json("ekctl get any -w json")["header"]["revision"].as_i64().unwrap()
    }

    /// Stores a Kubernetes object in JSON at `/registry/PATH`.
    pub(crate) fn put_object(&self, path: &str, kind: &str, fields: Value) {
        let mut object = json!({"apiVersion": "v1", "kind": kind});
        object.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
        self.ok(&format!("ekctl put /registry/{path} '{object}'"));
    }

    /// Applies the next transaction, but replies with an error.
    pub(crate) fn lose_reply(&self, error: &str) {
        self.server.fail_next(Fault::new(error).method("Txn").after_apply()).unwrap();
    }
}
