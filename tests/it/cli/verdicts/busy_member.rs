//! Copies the directory of real etcd while it takes writes, and restores each copy.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use etcdkit::client::Client;
use etcdkit::pb::etcdserverpb::CompactionRequest;
use rustix::process::Signal;
use tokio::runtime::Runtime;

use super::restores::{Answer, Route, doubts_keys};
use crate::support::process::Server;
use crate::support::sweep::seeds;
use crate::support::{etcd, requests};

const KEYS: usize = 300;
/// The test never fills this much of a file. The rest is preallocated.
const USED_BYTES: u64 = 8 << 20;

/// A client, and the model of its writes. Each value starts with the number of its write.
struct Writer {
    runtime: Runtime,
    client: Client,
    random: fastrand::Rng,
    writes: Vec<(String, String)>,
}

impl Writer {
    fn put(&mut self, key: usize) {
        let padding = "v".repeat(self.random.usize(300..1500));
        let (key, value) = (format!("/k/{key:03}"), format!("{:06}{padding}", self.writes.len()));
        self.runtime.block_on(self.client.put(requests::put(&key, &value))).unwrap();
        self.writes.push((key, value));
    }

    fn put_some(&mut self) {
        for _ in 0..self.random.usize(1..8) {
            let key = self.random.usize(..KEYS);
            self.put(key);
        }
    }

    fn compact(&self) {
        let request = CompactionRequest { revision: self.writes.len() as i64 + 1, physical: true };
        self.runtime.block_on(self.client.compact(request)).unwrap();
    }

    /// Returns the keys after the first `count` writes, as `get` prints them.
    fn state(&self, count: usize) -> String {
        let keys: BTreeMap<_, _> = self.writes[..count].iter().cloned().collect();
        keys.iter().map(|(key, value)| format!("{key}\n{value}\n")).collect()
    }

    /// Returns whether `keys` is the state after some write, from the first `count` on.
    fn had(&self, keys: &str, count: usize) -> bool {
        let numbers = keys.lines().filter_map(|line| line.get(..6)?.parse::<usize>().ok());
        numbers.max().is_some_and(|last| last + 1 >= count && keys == self.state(last + 1))
    }

    /// Copies the files in `from`, and writes after each block of the first `slow_blocks`.
    fn copy(&mut self, from: &Path, to: &Path, slow_blocks: usize) {
        fs::create_dir_all(to).unwrap();
        let mut names = Vec::from_iter(from.read_dir().unwrap().map(|it| it.unwrap().file_name()));
        names.sort();
        for name in names {
            let source = File::open(from.join(&name)).unwrap();
            let mut target = File::create(to.join(&name)).unwrap();
            for _ in 0..slow_blocks {
                io::copy(&mut (&source).take(1 << 16), &mut target).unwrap();
                self.put_some();
            }
            io::copy(&mut (&source).take(USED_BYTES), &mut target).unwrap();
            target.set_len(source.metadata().unwrap().len()).unwrap();
        }
    }
}

/// Returns the problems with the copies of one server.
fn check_copies(binary: &Path, dir: &Path) -> Vec<String> {
    let data = dir.join("data");
    // Each write is committed at once, so that a small copy spans many commits.
    let mut server =
        Server::start(binary, &data, &["--backend-batch-limit=1", "--unsafe-no-fsync"]);
    server.wait_until("etcd serves", |it| it.ctl(&["get", "x"]).status.success().then_some(()));
    let runtime = Runtime::new().unwrap();
    let client = runtime.block_on(async { server.client() });
    let random = fastrand::Rng::with_seed(1);
    let mut writer = Writer { runtime, client, random, writes: Vec::new() };
    (0..KEYS).for_each(|key| writer.put(key));

    let mut copies: Vec<(PathBuf, usize)> = Vec::new();
    let (db_first, wal_first) = (["snap", "wal"], ["wal", "snap"]);
    for round in 0..seeds(2).min(8) {
        let ways = [(db_first, 0), (wal_first, 0), (db_first, 12), (db_first, 6), (wal_first, 6)];
        for (order, slow_blocks) in ways {
            let copy = dir.join(format!("{round}-{}-first-{slow_blocks}-slow", order[0]));
            copies.push((copy.clone(), writer.writes.len()));
            for part in order.map(|name| Path::new("member").join(name)) {
                writer.copy(&data.join(&part), &copy.join(&part), slow_blocks);
                writer.put_some();
            }
            // A compaction frees pages, which later writes overwrite during a copy.
            writer.compact();
        }
    }
    server.signal_and_wait(Signal::KILL);

    let mut wrong = Vec::new();
    for route in Route::BOTH {
        for (copy, written_before) in &copies {
            if let Answer::Keys { keys, stderr } = route.run(copy)
                && !writer.had(&keys, *written_before)
                && !doubts_keys(&stderr)
            {
                wrong.push(format!("{} | {route:?}: has wrong keys", copy.display()));
            }
        }
        match route.run(&data) {
            Answer::Keys { keys, stderr } if !doubts_keys(&stderr) => {
                assert!(writer.had(&keys, writer.writes.len()), "{route:?} loses keys");
            }
            Answer::Keys { stderr, .. } | Answer::Refusal(stderr) => {
                wrong.push(format!("the killed member | {route:?}: {stderr}"));
            }
        }
    }
    wrong
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn copies_of_a_busy_member_change_no_key_silently() {
    let dir = tempfile::tempdir().unwrap();
    let wrong = check_copies(&etcd::newest(), dir.path());
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
