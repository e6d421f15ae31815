//! Damages a [`Cluster`] of three members, follows the advice of the doctors, and checks the result.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;
use std::time::Duration;

use etcdkit::client::{Client, Config, Identity};
use etcdkit::pb::etcdserverpb::*;
use tokio::runtime::Runtime;

use super::advice::fill_in;
use super::assertions::assert_has;
use super::cluster::Cluster;
use super::database::set;
use super::etcd::sampled_servers;
use super::process::eventually;
use super::shell::bash;

/// Runs `test` on a new, unstarted cluster for each of the [`sampled_servers`]. The tests mostly
/// wait for etcd's timers, so the versions run concurrently.
pub(crate) fn each_version(test: impl Fn(&mut TrackedCluster) + Sync) {
    std::thread::scope(|threads| {
        for (version, binary) in sampled_servers() {
            let thread = std::thread::Builder::new().name(format!("etcd {version}"));
            let test = &test;
            thread
                .spawn_scoped(threads, move || test(&mut TrackedCluster::new(version, binary)))
                .unwrap();
        }
    });
}

/// A cluster that tracks its acknowledged writes and its running members.
///
/// The members are m0, m1 and m2. Their data directories have the same names.
pub(crate) struct TrackedCluster {
    version: &'static str,
    binary: PathBuf,
    cluster: Option<Cluster>,
    is_running: [bool; 3],
    /// Extra flags for the next starts of each member.
    pub(crate) flags: [Vec<String>; 3],
    pub(crate) runtime: Runtime,
    /// Every acknowledged key under `/kept/`.
    keys: BTreeMap<Vec<u8>, Vec<u8>>,
    revision: i64,
    /// The client to use while auth is enabled. It is shared, because each login is a raft entry.
    pub(crate) root: Option<Client>,
}

impl TrackedCluster {
    pub(crate) fn new(version: &'static str, binary: PathBuf) -> Self {
        Self {
            version,
            binary,
            cluster: None,
            is_running: [true; 3],
            flags: Default::default(),
            runtime: Runtime::new().unwrap(),
            keys: BTreeMap::new(),
            revision: 0,
            root: None,
        }
    }

    /// Starts all members with `flags` added, makes m0 the leader and writes some keys.
    pub(crate) fn launch(&mut self, flags: &[&str]) {
        self.cluster = Some(Cluster::launch(&self.binary, 3, flags));
        self.settle();
        self.lead(0);
        self.write();
    }

    pub(crate) fn members(&self) -> &Cluster {
        self.cluster.as_ref().expect("the cluster has been launched")
    }

    pub(crate) fn lead(&self, at: usize) {
        eventually("the leader moves", || {
            self.shell(&format!("ekctl move-leader m{at} --endpoints {} || true", self.url(at)));
            self.running().all(|other| self.status(other).leader == self.id(at))
        });
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.members().directory().join(name)
    }

    pub(crate) fn url(&self, at: usize) -> String {
        self.members().url(at)
    }

    pub(crate) fn peer_url(&self, at: usize) -> String {
        self.members().peer_url(at)
    }

    pub(crate) fn start(&mut self, at: usize) {
        self.start_with(at, "");
    }

    /// Starts a member with settings in the format that `member add` prints.
    pub(crate) fn start_with(&mut self, at: usize, settings: &str) {
        let settings =
            settings.lines().filter_map(|line| line.strip_prefix("ETCD_")?.split_once('='));
        let flags = settings.map(|(name, value)| {
            format!("--{}={}", name.to_lowercase().replace('_', "-"), value.trim_matches('"'))
        });
        let flags: Vec<_> = flags.chain(self.flags[at].iter().cloned()).collect();
        self.members().run_with(at, &flags.iter().map(String::as_str).collect::<Vec<_>>());
        self.is_running[at] = true;
    }

    pub(crate) fn kill(&mut self, at: usize) {
        self.kill_all(&[at]);
    }

    pub(crate) fn kill_all(&mut self, members: &[usize]) {
        self.members().kill_all(members.iter().copied());
        members.iter().for_each(|at| self.is_running[*at] = false);
    }

    /// Kills members after they commit their databases, which the Hash RPC forces.
    pub(crate) fn stop(&mut self, members: &[usize]) {
        for at in members {
            self.runtime.block_on(self.client(*at).hash()).unwrap();
        }
        self.kill_all(members);
    }

    /// Copies the data directory of an idle member.
    pub(crate) fn copy(&self, at: usize, to: &str) {
        self.runtime.block_on(self.client(at).hash()).unwrap();
        self.shell(&format!("cp -r m{at} {to}"));
    }

    pub(crate) fn wait_for_exit(&mut self, at: usize) {
        eventually("the member exits", || self.members().exit_log(at).is_some());
        self.is_running[at] = false;
    }

    fn running(&self) -> impl Iterator<Item = usize> {
        (0..3).filter(|at| self.is_running[*at])
    }

    pub(crate) fn client(&self, at: usize) -> Client {
        let _guard = self.runtime.enter();
        let client = Client::new(Config { endpoints: vec![self.url(at)], ..Config::default() });
        let client = self.root.as_ref().map_or(client.unwrap(), |root| root.at(&self.url(at)));
        client.wait_for_ready(true).within(Duration::from_secs(60))
    }

    pub(crate) fn status(&self, at: usize) -> StatusResponse {
        self.runtime.block_on(self.client(at).status()).unwrap()
    }

    pub(crate) fn id(&self, at: usize) -> u64 {
        self.status(at).header.unwrap().member_id
    }

    /// Waits until the running members follow one of them, and have applied the same entries.
    pub(crate) fn settle(&self) {
        eventually("the members settle", || {
            let all: Vec<_> = self.running().map(|at| self.status(at)).collect();
            let leader = all.iter().find(|one| one.leader == one.header.unwrap().member_id);
            leader.is_some_and(|leader| {
                all.iter().all(|one| {
                    (one.leader, one.raft_applied_index) == (leader.leader, leader.raft_index)
                })
            })
        });
    }

    /// Writes five new keys through the first running member.
    pub(crate) fn write(&mut self) {
        let client = self.client(self.running().next().unwrap());
        for number in self.keys.len()..self.keys.len() + 5 {
            let (key, value) = (format!("/kept/{number}"), format!("value-{number}-end"));
            self.keys.insert(key.clone().into(), value.clone().into());
            let put = PutRequest { key: key.into(), value: value.into(), ..Default::default() };
            let revision = self.runtime.block_on(client.put(put)).unwrap().header.unwrap().revision;
            assert!(revision > self.revision, "the revision went back");
            self.revision = revision;
        }
        self.settle();
    }

    /// Restarts a member with one changed byte in a stored value.
    pub(crate) fn corrupt_value(&mut self, at: usize) {
        self.stop(&[at]);
        let file = self.path(&format!("m{at}/member/snap/db"));
        let mut bytes = fs::read(&file).unwrap();
        while let Some(offset) = bytes.windows(11).position(|window| window == b"value-1-end") {
            bytes[offset] = b'V';
        }
        fs::write(file, bytes).unwrap();
        self.start(at);
        self.settle();
    }

    /// Restarts members with a database that lacks five writes, but counts them as applied.
    pub(crate) fn lose_writes(&mut self, members: &[usize]) {
        let mut earlier = Vec::new();
        for &at in members {
            let file = self.path(&format!("m{at}/member/snap/db"));
            self.runtime.block_on(self.client(at).hash()).unwrap();
            earlier.push((at, fs::read(&file).unwrap(), file));
        }
        self.write();
        for (at, bytes, file) in earlier {
            let index = self.status(at).raft_applied_index;
            self.stop(&[at]);
            fs::write(&file, bytes).unwrap();
            set(&file, "meta", b"consistent_index", Some(&index.to_be_bytes()));
            self.start(at);
            self.settle();
        }
    }

    /// Enables auth, and writes the password of root to the file `password`.
    pub(crate) fn enable_auth(&mut self) {
        self.shell(&format!(
            "export ETCDCTL_ENDPOINTS={}; echo secret >password; ekctl user add root:secret
             ekctl auth enable",
            self.url(0)
        ));
        let identity = Identity::Password { user: "root".into(), password: "secret".into() };
        let config = Config { endpoints: vec![self.url(0)], identity, ..Config::default() };
        let _guard = self.runtime.enter();
        self.root = Some(Client::new(config).unwrap());
    }

    /// Returns the flag that makes the leader compare hashes every two seconds.
    pub(crate) fn corruption_check(&self) -> &'static str {
        if self.version < "3.6" {
            "--experimental-corrupt-check-time=2s"
        } else {
            "--corrupt-check-time=2s"
        }
    }

    /// Rewrites one key until the quota is reached.
    pub(crate) fn fill(&self) {
        let put =
            PutRequest { key: "big".into(), value: vec![0; 100_000].into(), ..Default::default() };
        let client = self.client(0);
        while self.runtime.block_on(client.put(put.clone())).is_ok() {}
        self.wait_for_alarm("NOSPACE");
    }

    pub(crate) fn wait_for_alarm(&self, alarm: &str) {
        eventually(alarm, || {
            self.running().all(|at| self.status(at).errors.concat().contains(alarm))
        });
    }

    pub(crate) fn shell(&self, line: &str) -> String {
        bash(self.members().directory(), line)
    }

    /// Runs a command that must exit with `code`, and returns all its output.
    #[track_caller]
    pub(crate) fn expect(&self, code: i32, line: &str) -> String {
        let output = self.shell(&format!("set +e; {line} 2>&1; echo \"exit $?\""));
        assert!(output.ends_with(&format!("exit {code}\n")), "{line}\n{output}");
        output
    }

    #[track_caller]
    pub(crate) fn doctor(&self, code: i32, at: usize) -> String {
        self.expect(code, &format!("ekctl doctor --sample 0 --endpoints {}", self.url(at)))
    }

    /// Runs each command of a report's first alternative, and starts and stops members where its
    /// text says so.
    #[track_caller]
    pub(crate) fn follow(&mut self, report: &str) {
        if let Err(failure) = self.try_follow(report) {
            panic!("{failure}\n{report}");
        }
    }

    /// Like [`Self::follow`], but returns the first command that fails, with its output.
    pub(crate) fn try_follow(&mut self, report: &str) -> Result<(), String> {
        let (mut settings, mut read) = (String::new(), String::new());
        for line in report.lines().take_while(|line| !line.starts_with("Option 2")) {
            let text = line.trim_start();
            read += &format!(" {text}");
            if line.starts_with("       ")
                && ["ekctl ", "ekutl ", "mv ", "("].iter().any(|name| text.starts_with(name))
            {
                let line = fill_in(&read, text);
                let output = self.shell(&format!("{line} 2>&1 || echo Error: $?"));
                if output.contains("Error:") {
                    return Err(format!("{line}\n{output}"));
                }
                if text.contains("member add") {
                    settings = output;
                }
            } else if let Some((_, action)) = text.to_lowercase().split_once("by hand: ") {
                (0..3).for_each(|at| self.obey(action, at, &settings));
            }
        }
        Ok(())
    }

    /// Does what the first line of a manual action says about one member.
    fn obey(&mut self, action: &str, at: usize, settings: &str) {
        let says = |start: &str| action.starts_with(&start.replace('@', &format!("m{at}")));
        let resumed = action.split_once(" with the existing data").map_or("", |it| it.0);
        if says("if @ still answers") && self.is_running[at] {
            self.shell(&format!(
                "ekctl snapshot save backup-m{at}-.db --endpoints {}",
                self.url(at)
            ));
        } else if says("stop @,") {
            self.kill(at);
        } else if says("set the data of @ aside") {
            self.shell(&format!("test ! -e m{at} || mv m{at} m{at}.aside"));
        } else if says("start @ with the settings") {
            self.settle();
            self.start_with(at, settings);
        } else if says("start @ with its usual") || resumed.contains(&format!("m{at}")) {
            self.start(at);
        }
    }

    /// Asserts that a plan has saved every acknowledged key from this member, and deletes that file.
    #[track_caller]
    pub(crate) fn assert_saved(&self, at: usize) {
        let saved =
            self.shell(&format!("ekutl get /kept/ --prefix backup-m{at}-*; rm backup-m{at}-*"));
        let expected = self.keys.iter().flat_map(|(key, value)| [&key[..], value]);
        assert!(saved.lines().map(str::as_bytes).eq(expected), "m{at}: {saved}");
    }

    /// Asserts that three voters accept writes, and that each has every acknowledged key.
    pub(crate) fn assert_recovered(&mut self) {
        self.settle();
        self.write();
        for at in 0..3 {
            let range = RangeRequest {
                key: "/kept/".into(),
                range_end: "/kept0".into(),
                ..Default::default()
            };
            let pairs = self.runtime.block_on(self.client(at).range(range)).unwrap().kvs;
            let found = pairs.iter().map(|pair| (pair.key.to_vec(), pair.value.to_vec()));
            assert_eq!(found.collect::<BTreeMap<_, _>>(), self.keys, "m{at}");
        }
        let report = self.doctor(0, 0);
        assert_has(&report, "ok quorum 3 of 3 voters are active");
        assert_has(&report, "ok hashes 3 members agree");
    }
}
