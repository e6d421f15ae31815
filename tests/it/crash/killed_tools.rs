//! Kills `ekutl snapshot restore`, `defrag` and `migrate` at random times. Each must leave the
//! complete old state, the complete new state, or output that is marked as unfinished.
//!
//! Some rounds wait for the command's first temporary file, so that the kill lands during its work.
//! `ETCDKIT_KILLS` sets the number of rounds.

use std::path::{Path, PathBuf};
use std::process::{Child, Stdio};
use std::sync::Arc;
use std::time::{Duration, Instant};

use etcdkit::disk::{OnDisk, Open, Storage};
use etcdkit::mvcc::Revision;
use etcdkit::pb::mvccpb::KeyValue;
use etcdkit::testing::bolt::{BulkBuilder, Reader, check};
use etcdkit::testing::disk::simulator::Random;
use etcdkit::testing::pb::write::Release;
use etcdkit::testing::wal;
use prost::Message;
use rustix::process::Signal;
use sha2::{Digest, Sha256};

use crate::support::database::forward;
use crate::support::process::send_signal;
use crate::support::sandbox;
use crate::support::sweep;

const ROWS: i64 = 30_000;

fn rounds() -> u64 {
    let rounds = std::env::var("ETCDKIT_KILLS").ok().and_then(|count| count.parse().ok());
    rounds.unwrap_or_else(|| sweep::seeds(10))
}

/// Creates a database of about 10 MB.
fn create_database(path: &Path) {
    let file = OnDisk::default().open(path, Open::New(0o600)).unwrap();
    let mut bulk = BulkBuilder::new(file, 4096);
    bulk.bucket(b"key", 0).unwrap();
    for main in 2..ROWS {
        let row = KeyValue {
            key: format!("key-{main}").into(),
            create_revision: main,
            mod_revision: main,
            version: 1,
            value: vec![(main % 251) as u8; 300].into(),
            lease: 0,
        };
        bulk.put(&Revision::new(main, 0).encode(), &row.encode_to_vec()).unwrap();
    }
    bulk.bucket(b"meta", 0).unwrap();
    let (index, term) = (9_u64.to_be_bytes(), 2_u64.to_be_bytes());
    for (key, value) in
        [("consistent_index", &index[..]), ("storageVersion", b"3.6.0"), ("term", &term)]
    {
        bulk.put(key.as_bytes(), value).unwrap();
    }
    bulk.finish(2).unwrap();
}

/// Checks a database, and returns a digest of its `key` bucket and its storage version.
fn content(path: &Path) -> (Vec<u8>, Option<String>) {
    let file = OnDisk::default().open(path, Open::Read).unwrap();
    let image = file.window(file.length().unwrap()).unwrap();
    let report = check::check(&*image).unwrap();
    assert!(report.findings.is_empty(), "{:?}", report.findings);
    let reader = Reader::open(&*image).unwrap();
    let mut digest = Sha256::new();
    let rows = reader.tx().bucket(b"key").unwrap().unwrap();
    for (key, value) in forward(&rows).unwrap() {
        digest.update(key);
        digest.update(value);
    }
    let meta = reader.tx().bucket(b"meta").unwrap().unwrap();
    let version = meta.get(b"storageVersion").unwrap();
    (digest.finalize().to_vec(), version.map(|v| String::from_utf8(v.into_owned()).unwrap()))
}

/// Runs and kills `ekutl` in a temporary directory.
struct Runner {
    dir: tempfile::TempDir,
    random: Random,
    /// The duration of the last run that was not killed.
    duration: Duration,
    /// The number of runs that were killed, and of runs that exited first.
    killed: u64,
    ended: u64,
}

impl Runner {
    fn new() -> Self {
        let (dir, random) = (tempfile::tempdir().unwrap(), Random::new(rounds()));
        Self { dir, random, duration: Duration::ZERO, killed: 0, ended: 0 }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    fn start(&self, args: &[&str]) -> Child {
        let mut command = sandbox::tool(self.dir.path(), "ekutl");
        command.args(args).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap()
    }

    /// Runs a command to completion, and returns whether it succeeded and its output.
    fn run(&mut self, args: &[&str]) -> (bool, String) {
        let begun = Instant::now();
        let output = self.start(args).wait_with_output().unwrap();
        self.duration = begun.elapsed();
        let text = [output.stdout, output.stderr].concat();
        (output.status.success(), String::from_utf8_lossy(&text).into_owned())
    }

    #[expect(clippy::print_stderr, reason = "the test reports statistics")]
    fn report(&self, unfinished: u64) {
        eprintln!("killed {}, ended {}, unfinished {unfinished}", self.killed, self.ended);
    }

    /// Starts a command, waits until `marker` exists, and kills the command after a random delay.
    fn kill(&mut self, args: &[&str], marker: Option<&Path>) {
        let max_delay = if marker.is_some() { self.duration / 4 } else { self.duration };
        let delay = self.random.below(max_delay.as_micros() as u64 + 1);
        let mut child = self.start(args);
        if let Some(marker) = marker {
            while !marker.exists() && child.try_wait().unwrap().is_none() {
                std::hint::spin_loop();
            }
        }
        std::thread::sleep(Duration::from_micros(delay));
        child.kill().unwrap();
        if child.wait().unwrap().code().is_some() {
            self.ended += 1;
        } else {
            self.killed += 1;
        }
    }
}

#[test]
fn killed_restore_is_complete_or_marked_unfinished() {
    let mut runner = Runner::new();
    let snapshot = runner.path("s.db");
    create_database(&snapshot);
    let mut bytes = std::fs::read(&snapshot).unwrap();
    let (checksum, (keys, _)) = (Sha256::digest(&bytes), content(&snapshot));
    bytes.extend_from_slice(&checksum);
    std::fs::write(&snapshot, bytes).unwrap();
    let args = ["snapshot", "restore", "s.db", "--data-dir", "data"];
    let restore_and_remove = |runner: &mut Runner| {
        let (succeeded, output) = runner.run(&args);
        assert!(succeeded, "{output}");
        let (succeeded, output) = runner.run(&["verify", "data"]);
        assert!(succeeded, "{output}");
        std::fs::remove_dir_all(runner.path("data")).unwrap();
    };
    restore_and_remove(&mut runner);
    let (data, member) = (runner.path("data"), runner.path("data/member"));
    let (staging, db) = (runner.path("data/member.unfinished"), runner.path("data/member/snap/db"));
    let (mut unfinished, mut round) = (0, 0);
    // On a busy machine, the command may finish first. Continue until one run is interrupted.
    while round < rounds() || unfinished == 0 && round < 500 {
        round += 1;
        runner.kill(&args, Some(&*staging).filter(|_| round % 2 == 0));
        if member.exists() {
            assert_eq!(content(&db).0, keys, "round {round}");
            let (succeeded, output) = runner.run(&["verify", "data"]);
            assert!(succeeded, "round {round}: {output}");
        } else if staging.exists() {
            assert_eq!(std::fs::read_dir(&data).unwrap().count(), 1, "round {round}");
            let (succeeded, output) = runner.run(&args);
            assert!(!succeeded && output.contains("interrupted"), "round {round}: {output}");
            unfinished += 1;
        } else {
            restore_and_remove(&mut runner);
        }
        let _ = std::fs::remove_dir_all(&data);
    }
    runner.report(unfinished);
    assert!(unfinished > 0);
}

#[test]
fn killed_defrag_leaves_the_old_or_the_new_database() {
    let mut runner = Runner::new();
    std::fs::create_dir_all(runner.path("data/member/snap")).unwrap();
    let (db, copy) =
        (runner.path("data/member/snap/db"), runner.path("data/member/snap/db.tmp.defrag"));
    create_database(&db);
    let before = content(&db);
    let args = ["defrag", "--data-dir", "data"];
    let (succeeded, output) = runner.run(&args);
    assert!(succeeded, "{output}");
    let (mut unfinished, mut round) = (0, 0);
    // On a busy machine, the command may finish first. Continue until one run is interrupted.
    while round < rounds() || unfinished == 0 && round < 500 {
        round += 1;
        runner.kill(&args, Some(&*copy).filter(|_| round % 2 == 0));
        assert_eq!(content(&db), before, "round {round}");
        unfinished += u64::from(copy.exists());
    }
    runner.report(unfinished);
    assert!(unfinished > 0);
    let (succeeded, output) = runner.run(&args);
    assert!(succeeded && !copy.exists(), "{output}");
    assert_eq!(content(&db), before);
}

#[test]
fn killed_migration_leaves_the_old_or_the_new_version() {
    let mut runner = Runner::new();
    std::fs::create_dir_all(runner.path("data/member/snap")).unwrap();
    let db = runner.path("data/member/snap/db");
    create_database(&db);
    let storage: Arc<dyn Storage> = Arc::new(OnDisk::default());
    let options = wal::Options::new(Release::V3_6);
    let metadata = wal::Metadata { node_id: 1, cluster_id: 2 };
    drop(wal::create(&storage, &runner.path("data/member/wal"), metadata, &options).unwrap());
    let (keys, _) = content(&db);
    let mut current = "3.6".to_owned();
    for round in 0..rounds() * 2 {
        let target = if current == "3.6" { "3.7" } else { "3.6" };
        let args = ["migrate", "--data-dir", "data", "--target-version", target];
        if round == 0 {
            // Measure the duration of a migration.
            let (succeeded, output) =
                runner.run(&["migrate", "--data-dir", "data", "--target-version", "3.6"]);
            assert!(succeeded, "{output}");
        }
        runner.kill(&args, None);
        let (found, version) = content(&db);
        assert_eq!(found, keys, "round {round}");
        let version = version.unwrap();
        assert!(version == format!("{current}.0") || version == format!("{target}.0"), "{version}");
        current = version[..3].to_owned();
    }
    runner.report(0);
    let (succeeded, output) =
        runner.run(&["migrate", "--data-dir", "data", "--target-version", "3.7"]);
    assert!(succeeded, "{output}");
    assert_eq!(content(&db), (keys, Some("3.7.0".to_owned())));
}

#[test]
fn salvage_leaves_no_part_file_after_a_signal() {
    let runner = Runner::new();
    create_database(&runner.path("s.db"));
    let has_unfinished_output = || {
        let mut entries = runner.dir.path().read_dir().unwrap().flatten();
        entries.any(|entry| entry.file_name().as_encoded_bytes().starts_with(b"etcdkit-"))
    };
    let is_interrupted = |signal: Signal| {
        let mut child = runner.start(&["salvage", "s.db", "--out", "out.db"]);
        while child.try_wait().unwrap().is_none() {
            if has_unfinished_output() {
                send_signal(&child, signal);
                break;
            }
        }
        let status = child.wait().unwrap();
        let is_complete = std::fs::remove_file(runner.path("out.db")).is_ok();
        assert_eq!(runner.dir.path().read_dir().unwrap().count(), 1, "{signal:?}");
        status.code().is_none() && !is_complete
    };
    let signals = [Signal::INT, Signal::TERM, Signal::HUP];
    for signal in sweep::last_or_all(signals) {
        // On a busy machine, the command may finish first.
        assert!((0..100).any(|_| is_interrupted(signal)), "{signal:?}");
    }
}
