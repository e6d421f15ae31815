//! A cluster of real etcd members, run by `ekd cluster`.
//!
//! Member `at` is named `m{at}`. The fault methods return as soon as the fault is in effect, so
//! that a test can observe what follows. [`Cluster::control`] also waits for the other members.

use std::fs::{self, File};
use std::io::{BufRead as _, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use etcdkit::client::{Client, Config};
use serde_json::Value;

use super::process::{free_ports, until};
use super::requests::{get, put};
use super::sandbox::{self, EKCTL, EKD, Outcome};

/// A running cluster. Dropping it ends the members and deletes their data.
pub(crate) struct Cluster {
    /// `ekd cluster`. Its command ends when this process closes its input, or dies.
    ekd: Child,
    /// The status of each member when it was added. Names and URLs do not change.
    members: Vec<Value>,
    directory: tempfile::TempDir,
}

impl Cluster {
    /// Starts an empty cluster, and waits until every member serves clients.
    ///
    /// `flags` are those of `ekd cluster`, which passes etcd's flags to every member.
    pub(crate) fn launch(etcd: &Path, size: usize, flags: &[&str]) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let mut ekd = sandbox::command(directory.path(), EKD)
            .env("TMPDIR", directory.path())
            .args(["cluster", "--data-dir=.", &format!("--size={size}"), "--etcd"])
            .arg(etcd)
            .arg("--bcrypt-cost=4")
            .args(flags)
            .args(["--", "sh", "-c", "echo ready; exec cat"])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(File::create(directory.path().join("ekd.log")).unwrap())
            .spawn()
            .unwrap();
        let line = BufReader::new(ekd.stdout.take().unwrap()).lines().next();
        let mut cluster = Self { ekd, members: Vec::new(), directory };
        assert!(line.is_some(), "the cluster did not start: {}", cluster.stderr());
        cluster.members = cluster.status()["members"].as_array().unwrap().clone();
        cluster
    }

    /// Like [`Cluster::launch`] without fsync, and waits until every member has the key `ready`.
    pub(crate) async fn start(etcd: &Path, size: usize, flags: &[&str]) -> Self {
        let cluster = Self::launch(etcd, size, &[&["--unsafe-no-fsync"], flags].concat());
        cluster.ready().await;
        for endpoint in cluster.endpoints() {
            let member = cluster.client().at(&endpoint).within(Duration::from_secs(10));
            until("the member serves", async || member.range(get("ready")).await.is_ok()).await;
        }
        cluster
    }

    /// Writes the key `ready`, and retries until the cluster accepts it.
    pub(crate) async fn ready(&self) {
        let client = self.client().wait_for_ready(true).within(Duration::from_secs(30));
        until("a write succeeds", async || client.put(put("ready", "1")).await.is_ok()).await;
    }

    /// Returns the directory that holds each member's data directory and log.
    pub(crate) fn directory(&self) -> &Path {
        self.directory.path()
    }

    pub(crate) fn data_dir(&self, at: usize) -> PathBuf {
        self.member(at)["data_dir"].as_str().unwrap().into()
    }

    /// Returns what the member has logged in all its runs.
    pub(crate) fn log(&self, at: usize) -> String {
        String::from_utf8_lossy(&fs::read(self.members[at]["log"].as_str().unwrap()).unwrap())
            .into()
    }

    /// Returns what `ekd cluster` has written to stderr.
    pub(crate) fn stderr(&self) -> String {
        fs::read_to_string(self.directory().join("ekd.log")).unwrap()
    }

    /// Returns the client URL.
    pub(crate) fn url(&self, at: usize) -> String {
        self.members[at]["endpoint"].as_str().unwrap().to_owned()
    }

    pub(crate) fn peer_url(&self, at: usize) -> String {
        self.members[at]["peer_url"].as_str().unwrap().to_owned()
    }

    /// Returns the client address as `host:port`.
    pub(crate) fn endpoint(&self, at: usize) -> String {
        self.url(at).split_once("://").unwrap().1.to_owned()
    }

    pub(crate) fn endpoints(&self) -> Vec<String> {
        (0..self.members.len()).map(|at| self.endpoint(at)).collect()
    }

    pub(crate) fn client(&self) -> Client {
        self.client_with(|_| {})
    }

    pub(crate) fn client_with(&self, change: impl FnOnce(&mut Config)) -> Client {
        let mut config = Config { endpoints: self.endpoints(), ..Config::default() };
        change(&mut config);
        Client::new(config).unwrap()
    }

    fn command(&self, args: &[&str]) -> Command {
        let mut command = sandbox::command(self.directory(), EKD);
        command.args(["cluster", "--data-dir=.", "-w", "json"]).args(args);
        command.stdout(Stdio::piped()).stderr(Stdio::piped());
        command
    }

    /// Runs a control command in [`Cluster::directory`]. It may fail.
    pub(crate) fn try_control(&self, args: &[&str]) -> Outcome {
        self.command(args).output().unwrap().into()
    }

    /// Runs a control command, such as `["isolate", "leader"]`, and returns the resulting status.
    ///
    /// The command returns when every member has reacted to it.
    #[track_caller]
    pub(crate) fn control(&self, args: &[&str]) -> Value {
        self.try_control(args).json()
    }

    #[track_caller]
    pub(crate) fn status(&self) -> Value {
        self.control(&["status"])
    }

    /// Returns the current status of one member.
    #[track_caller]
    pub(crate) fn member(&self, at: usize) -> Value {
        self.status()["members"][at].take()
    }

    /// Returns the position of the leader, if there is one now.
    pub(crate) fn leader(&self) -> Option<usize> {
        let status = self.status();
        self.members.iter().position(|member| member["name"] == status["leader"])
    }

    /// Returns the end of a member's log if the member has exited by itself.
    pub(crate) fn exit_log(&self, at: usize) -> Option<String> {
        let log = (self.member(at)["state"] == "exited").then(|| self.log(at).into_bytes())?;
        Some(String::from_utf8_lossy(&log[log.len().saturating_sub(4000)..]).into_owned())
    }

    /// Runs `kill`, `stop`, `pause`, `resume`, `isolate` or `heal`, without waiting for the others.
    #[track_caller]
    pub(crate) fn inject(&self, action: &str, at: usize) {
        self.control(&[action, &format!("m{at}"), "--no-wait"]);
    }

    #[track_caller]
    pub(crate) fn kill(&self, at: usize) {
        self.inject("kill", at);
    }

    /// Kills members at nearly the same time, so that they hold no election in between.
    pub(crate) fn kill_all(&self, members: impl IntoIterator<Item = usize>) {
        for outcome in self.try_kill_all(members) {
            outcome.ok();
        }
    }

    fn try_kill_all(&self, members: impl IntoIterator<Item = usize>) -> Vec<Outcome> {
        let spawn = |at| self.command(&["kill", &format!("m{at}"), "--no-wait"]).spawn().unwrap();
        let commands: Vec<_> = members.into_iter().map(spawn).collect();
        commands.into_iter().map(|command| command.wait_with_output().unwrap().into()).collect()
    }

    /// Starts a member that is down, and waits only until it has loaded its data.
    #[track_caller]
    pub(crate) fn run(&self, at: usize) {
        self.run_with(at, &[]);
    }

    /// Like [`Cluster::run`], with etcd flags for this start.
    #[track_caller]
    pub(crate) fn run_with(&self, at: usize, flags: &[&str]) {
        self.control(&[&["start", &format!("m{at}"), "--no-wait", "--"], flags].concat());
    }

    /// Adds and starts a voter or a learner. Returns its position once it has caught up.
    ///
    /// etcd accepts a new member only after its members have been connected for 5 seconds.
    pub(crate) fn add_member(&mut self, is_learner: bool) -> usize {
        let at = self.members.len();
        let name = format!("m{at}");
        let mut add = sandbox::command(self.directory(), EKCTL);
        add.args(["member", "add", &name, "--wait=2m", &format!("--learner={is_learner}")])
            .arg(format!("--peer-urls=http://127.0.0.1:{}", free_ports(1)[0]))
            .args(["--endpoints", &self.url(self.leader().expect("the cluster has a leader"))]);
        Outcome::from(add.output().unwrap()).ok();
        self.members.push(self.control(&["start", &name])["members"][at].take());
        at
    }
}

impl Drop for Cluster {
    #[expect(clippy::print_stderr, reason = "explains a failed test")]
    fn drop(&mut self) {
        // This is faster than a clean shutdown. It fails if `ekd cluster` has already exited.
        self.try_kill_all(0..self.members.len());
        drop(self.ekd.stdin.take());
        let _ = self.ekd.wait();
        if std::thread::panicking() {
            eprintln!("stderr of ekd cluster: {}", self.stderr());
        }
    }
}
