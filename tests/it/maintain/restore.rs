//! Tests of `ekutl snapshot restore`: its result, its messages and its crash safety.

use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Barrier, Mutex, Once};

use etcdkit::maintain::{
    InitialCluster, Occupant, Release, Restore, RestoreError, RestoreSource, Restored, restore,
};
use etcdkit::testing::bolt::{BulkBuilder, Db, Options, check};
use etcdkit::testing::disk::simulator::{DiskFault, Random, each_seed};
use etcdkit::testing::disk::{InMemory, Lock, OnDisk, Open, Simulator, Storage};
use etcdkit::testing::snap;
use etcdkit::testing::wal::{self, Preallocation, Start};
use sha2::{Digest, Sha256};

use crate::support::database::forward;
use crate::support::effort::quick_or_long;
use crate::support::faulty_fs::{Action, FaultInjector, with_faults};
use crate::support::files::files;
use crate::support::fixtures;
use crate::support::sandbox::{self, EKUTL, Outcome};
use crate::support::sweep::seeds;

fn snapshot() -> Vec<u8> {
    let path = fixtures::fixture("bolt/compacted-3.6.14.snapshot.db");
    std::fs::read(path).unwrap()
}

fn put(storage: &dyn Storage, path: &str, bytes: &[u8]) {
    let file = storage.open(Path::new(path), Open::New(0o600)).unwrap();
    file.write_at(bytes, 0).unwrap();
    file.sync_all().unwrap();
    storage.sync_dir(Path::new("")).unwrap();
}

/// Returns two handles to a new in-memory disk whose file `s.db` holds `content`.
fn with_snapshot(content: &[u8]) -> (InMemory, Arc<dyn Storage>) {
    let memory = InMemory::new();
    put(&memory, "s.db", content);
    (memory.clone(), Arc::new(memory))
}

const CLUSTER: &str = "m1=http://127.0.0.1:1,m2=http://127.0.0.1:2,m3=http://127.0.0.1:3";

fn run(
    storage: &Arc<dyn Storage>,
    change: impl FnOnce(&mut Restore<'_>),
) -> Result<Restored, RestoreError> {
    run_in(storage, Path::new(""), change)
}

/// Restores `dir/s.db` to `dir/data`.
fn run_in(
    storage: &Arc<dyn Storage>,
    dir: &Path,
    change: impl FnOnce(&mut Restore<'_>),
) -> Result<Restored, RestoreError> {
    let (snapshot, data_dir) = (dir.join("s.db"), dir.join("data"));
    let cluster = InitialCluster::parse(CLUSTER).unwrap();
    let mut plan = Restore {
        source: RestoreSource::Snapshot(&snapshot),
        name: "m1",
        cluster: &cluster,
        token: "tok1",
        data_dir: &data_dir,
        wal_dir: None,
        adopts_directory: false,
        bump_revision: 0,
        release: Release::V3_6,
        segment_bytes: 4096,
    };
    change(&mut plan);
    restore(storage, &plan)
}

fn skip_hash_check(plan: &mut Restore<'_>) {
    if let RestoreSource::Snapshot(path) = plan.source {
        plan.source = RestoreSource::Unverified(path);
    }
}

fn rows(storage: &Arc<dyn Storage>, bucket: &str) -> Vec<(Vec<u8>, Vec<u8>)> {
    let path = Path::new("data/member/snap/db");
    let mut db = Db::open(&**storage, path, &Options::default()).unwrap();
    let snapshot = db.snapshot().unwrap();
    let bucket = snapshot.tx().bucket(bucket.as_bytes()).unwrap();
    bucket.map_or_else(Vec::new, |bucket| forward(&bucket).unwrap())
}

fn value(storage: &Arc<dyn Storage>, bucket: &str, key: &str) -> Vec<u8> {
    let found = rows(storage, bucket).into_iter().find(|(name, _)| name == key.as_bytes());
    found.unwrap_or_else(|| panic!("{bucket}/{key}")).1
}

fn assert_whole(storage: &Arc<dyn Storage>) {
    assert_whole_at(storage, Path::new("data/member/wal"));
}

/// Checks that the database, the `.snap` file and the WAL exist and agree.
fn assert_whole_at(storage: &Arc<dyn Storage>, wal_dir: &Path) {
    assert_eq!(value(storage, "meta", "consistent_index"), 3_u64.to_be_bytes());
    assert_eq!(value(storage, "meta", "term"), 1_u64.to_be_bytes());
    assert_eq!(rows(storage, "members").len(), 3);
    let chosen = snap::choose(&**storage, Path::new("data/member/snap"), |_| true).unwrap();
    let snap = chosen.snap.expect("there is a .snap");
    assert_eq!((snap.index, snap.term, snap.conf_state.voters.len()), (3, 1, 3));
    assert_eq!(snap.store().unwrap().members.len(), 3);
    let options =
        wal::Options { release: Release::V3_6, ahead: Preallocation::Never, segment_bytes: 4096 };
    let start = Start { index: 3, term: 1 };
    let opened = wal::open(storage, wal_dir, start, 0, &options).unwrap();
    assert!(opened.summary.found_start);
    assert_eq!(opened.repaired, None);
    assert_eq!(opened.summary.hard_state.commit(), 3);
}

#[test]
fn restore_creates_a_member_of_a_new_cluster() {
    let (memory, storage) = with_snapshot(&snapshot());
    storage.create_dir(Path::new("data"), 0o700).unwrap();
    let done = run(&storage, |_| {}).unwrap();
    assert_eq!(done.revision, 703);
    assert_eq!(done.members.len(), 3);
    assert!(done.members.is_sorted());
    assert_whole(&storage);
    let names: Vec<PathBuf> = memory.files().into_keys().collect();
    let want = [
        "data/member/snap/0000000000000001-0000000000000003.snap",
        "data/member/snap/db",
        "data/member/wal/0000000000000000-0000000000000000.wal",
        "s.db",
    ];
    assert_eq!(names, want.map(PathBuf::from));
    let (id, member) = rows(&storage, "members").remove(0);
    let (id, member) = (String::from_utf8(id).unwrap(), String::from_utf8(member).unwrap());
    let number = u64::from_str_radix(&id, 16).unwrap();
    let (_, name) = done.members.iter().find(|(other, _)| *other == number).unwrap();
    let port = &name[1..];
    let want = format!(
        "{{\"id\":{number},\"peerURLs\":[\"http://127.0.0.1:{port}\"],\"name\":\"{name}\"}}"
    );
    assert_eq!(member, want);
}

/// Covers a trailing slash, the default path, and an invalid path inside `member`.
#[test]
fn wal_is_written_to_the_requested_directory() {
    for (wal_dir, at) in [("log/", "log"), ("data/member/wal", "data/member/wal")] {
        let (memory, storage) = with_snapshot(&snapshot());
        run(&storage, |plan| plan.wal_dir = Some(Path::new(wal_dir))).unwrap();
        let files = memory.files();
        let name = "0000000000000000-0000000000000000.wal";
        assert!(files.contains_key(&Path::new(at).join(name)), "{:?}", files.keys());
        assert_eq!(files.len(), 4);
    }
    let (_, storage) = with_snapshot(&snapshot());
    let inside = Some(Path::new("data/member/log"));
    let error = run(&storage, |plan| plan.wal_dir = inside).unwrap_err().to_string();
    assert!(error.contains("is inside \"data/member\""), "{error}");
    assert_eq!(storage.list(Path::new("")).unwrap().len(), 1);
}

#[test]
fn failure_in_a_separate_wal_directory_leaves_nothing() {
    #[derive(Debug)]
    struct NoRoom;
    impl FaultInjector for NoRoom {
        fn grow(&self, path: &Path) -> Action {
            let log = path.extension().is_some_and(|extension| extension == "wal");
            if log { Action::Fail(rustix::io::Errno::NOSPC) } else { Action::Through }
        }
    }
    let (_, storage) = with_snapshot(&snapshot());
    let storage = with_faults(storage, Arc::new(NoRoom));
    run(&storage, |plan| plan.wal_dir = Some(Path::new("log"))).unwrap_err();
    let names = storage.list(Path::new("")).unwrap();
    assert_eq!(names.iter().map(|name| &name.name).collect::<Vec<_>>(), ["s.db"]);
}

#[test]
fn revision_bump_leaves_room_for_future_revisions() {
    let (_, storage) = with_snapshot(&snapshot());
    let max = (etcdkit::mvcc::Revision::LAST - 703) as u64;
    for bump in [max + 1, i64::MAX as u64 - 703, u64::MAX] {
        let error = run(&storage, |plan| plan.bump_revision = bump).unwrap_err();
        assert!(matches!(error, RestoreError::TooFar { .. }), "{error}");
    }
    assert_eq!(
        run(&storage, |plan| plan.bump_revision = max).unwrap().revision,
        etcdkit::mvcc::Revision::LAST
    );
}

#[test]
fn bumped_revision_is_marked_as_compacted() {
    let (_, storage) = with_snapshot(&snapshot());
    let done = run(&storage, |plan| plan.bump_revision = 1000).unwrap();
    assert_eq!(done.revision, 1703);
    let revision = [&1703_u64.to_be_bytes()[..], b"_", &[0; 8]].concat();
    assert_eq!(value(&storage, "meta", "scheduledCompactRev"), revision);
    assert_eq!(rows(&storage, "key").pop().unwrap(), (revision, Vec::new()));

    for bump in [u64::MAX, i64::MAX as u64] {
        let (_, storage) = with_snapshot(&snapshot());
        let error = run(&storage, |plan| plan.bump_revision = bump).unwrap_err();
        assert!(matches!(error, RestoreError::TooFar { revision: 703, .. }), "{error}");
    }
}

/// Checks that restoring `content` fails with a message that starts with `text`, and leaves
/// nothing.
fn assert_rejected(content: &[u8], text: &str) {
    let (memory, storage) = with_snapshot(content);
    let error = run(&storage, |_| {}).unwrap_err().to_string();
    assert!(error.starts_with(text), "{error}");
    assert_eq!(memory.files().len(), 1, "{error}");
    assert!(!storage.exists(Path::new("data")).unwrap(), "{error}");
}

#[test]
fn rejected_restore_leaves_nothing() {
    let whole = snapshot();
    let bare = whole[..whole.len() - 32].to_vec();
    let mut flipped = whole.clone();
    flipped[20_000] ^= 1;
    for (content, text) in [
        (bare.clone(), "snapshot missing hash but --skip-hash-check=false"),
        (flipped.clone(), "s.db: expected SHA-256 "),
        (whole[..20].to_vec(), "s.db: expected a snapshot, found 20 bytes"),
    ] {
        assert_rejected(&content, text);
    }
    for content in [bare, flipped] {
        let (_, storage) = with_snapshot(&content);
        run(&storage, skip_hash_check).unwrap();
        assert_whole(&storage);
    }
    let storage: Arc<dyn Storage> = Arc::new(InMemory::new());
    assert!(matches!(run(&storage, |_| {}), Err(RestoreError::Source(_))));
    put(&*storage, "s.db", &whole);
    storage.create_dir_all(Path::new("w"), 0o700).unwrap();
    let error = run(&storage, |plan| plan.wal_dir = Some(Path::new("w"))).unwrap_err();
    assert_eq!(error.to_string(), "wal-dir \"w\" exists");
    run(&storage, |plan| plan.wal_dir = Some(Path::new("x/wal"))).unwrap();
    assert_eq!(storage.list(Path::new("x/wal")).unwrap().len(), 1);
    let error = run(&storage, |_| {}).unwrap_err();
    assert!(matches!(error, RestoreError::Occupied { occupant: Occupant::Other, .. }));
    assert_eq!(error.to_string(), "data-dir \"data\" not empty or could not be read");
}

/// Appends the SHA-256 trailer.
fn saved(mut database: Vec<u8>) -> Vec<u8> {
    let sum = Sha256::digest(&database);
    database.extend_from_slice(&sum);
    database
}

/// Returns a database that has one row in each of these buckets.
fn with_buckets(names: &[&str]) -> Vec<u8> {
    let memory = InMemory::new();
    let mut bulk = BulkBuilder::new(memory.open(Path::new("db"), Open::New(0o600)).unwrap(), 4096);
    for name in names {
        bulk.bucket(name.as_bytes(), 0).unwrap();
        bulk.put(&etcdkit::mvcc::Revision::new(2, 0).encode(), b"").unwrap();
    }
    bulk.finish(2).unwrap();
    memory.files().remove(Path::new("db")).unwrap()
}

/// An error must name the snapshot and not the removed copy, with an offset only if one applies.
#[test]
fn corruption_errors_name_the_snapshot() {
    let whole = snapshot();
    let pages = whole.len() / 4096;
    let is_branch = |page: &usize| whole[page * 4096 + 8..][..2] == [1, 0];
    let branch = (2..pages).find(is_branch).expect("bucket key has one") * 4096;
    let with = |at: usize, bytes: &[u8]| {
        let mut changed = whole[..whole.len() - 32].to_vec();
        changed[at..at + bytes.len()].copy_from_slice(bytes);
        saved(changed)
    };
    let (child, header) = (branch + 24, branch + 10);
    let meta_and_members = with_buckets(&["members", "meta"]);
    for (content, text) in [
        (saved(vec![7; 8192]), "s.db: no valid meta page: byte 16: "),
        (saved(Vec::new()), "s.db: expected a snapshot, found 32 bytes"),
        (
            saved(whole[..8192].to_vec()),
            "s.db: expected a file of at least 40960 bytes, up to the high-water mark 10, found one \
             of 8192 bytes",
        ),
        (
            with(child, &u64::MAX.to_le_bytes()),
            "s.db: expected a page below the high-water mark 10, found a page at or above it \
             (page 18446744073709551615)",
        ),
        (with(header, &[0xff, 0xff]), &format!("s.db: byte {header}: expected at most ")),
        (saved(with_buckets(&["key"])), "s.db: the required bucket meta is missing"),
        (saved(meta_and_members), "s.db: the required bucket key is missing"),
        (saved(with_buckets(&[])), "s.db: the required bucket key is missing"),
    ] {
        assert_rejected(&content, text);
    }
}

/// The names resemble the temporary directories of a restore or of etcd.
#[test]
fn existing_directories_with_temporary_names_are_untouched() {
    for name in ["log.unfinished", "log.unfinished.tmp", "log.tmp", "log.unfinished/log"] {
        for content in [snapshot(), snapshot()[..40_960].to_vec()] {
            let (memory, storage) = with_snapshot(&content);
            storage.create_dir_all(Path::new(name), 0o700).unwrap();
            let precious = Path::new(name).join("f");
            put(&*storage, precious.to_str().unwrap(), b"precious");
            let done = run(&storage, |plan| plan.wal_dir = Some(Path::new("log")));
            assert_eq!(memory.files().get(&precious).unwrap(), b"precious", "{name}: {done:?}");
            let taken = name.starts_with("log.unfinished") && !name.ends_with(".tmp");
            if taken {
                assert!(matches!(done, Err(RestoreError::WalUnfinished { .. })), "{done:?}");
            } else if content.len() % 512 == 32 {
                done.unwrap();
                assert_whole_at(&storage, Path::new("log"));
                assert!(!storage.exists(Path::new("log.unfinished")).unwrap());
            }
        }
    }
}

#[test]
fn second_restore_fails_without_disturbing_a_running_one() {
    #[derive(Debug)]
    struct Second {
        storage: Arc<dyn Storage>,
        errors: Mutex<Vec<RestoreError>>,
    }
    impl FaultInjector for Second {
        fn sync(&self, path: &Path) -> Action {
            if crate::support::faulty_fs::is_database(path) {
                for (data, wal) in [("data", None), ("other", Some("log"))] {
                    let error = run(&self.storage, |plan| {
                        plan.data_dir = Path::new(data);
                        plan.wal_dir = wal.map(Path::new);
                    });
                    self.errors.lock().unwrap().push(error.unwrap_err());
                }
            }
            Action::Through
        }
    }
    let (_, memory) = with_snapshot(&snapshot());
    let second = Arc::new(Second { storage: memory.clone(), errors: Mutex::default() });
    let storage = with_faults(memory.clone(), second.clone());
    run(&storage, |plan| plan.wal_dir = Some(Path::new("log"))).unwrap();
    assert_whole_at(&memory, Path::new("log"));
    let errors = second.errors.lock().unwrap();
    assert!(!errors.is_empty());
    for pair in errors.chunks(2) {
        let [
            RestoreError::Occupied { occupant: Occupant::Running, .. },
            RestoreError::WalUnfinished { .. },
        ] = pair
        else {
            panic!("{pair:?}");
        };
    }
    assert!(!memory.exists(Path::new("other")).unwrap());
}

#[test]
fn restore_that_finishes_first_makes_the_other_report_the_directory() {
    /// Runs a whole restore when the other one has checked its target and created `data`.
    #[derive(Debug)]
    struct Rival {
        storage: Arc<dyn Storage>,
        data_dir: &'static str,
        once: Once,
    }
    impl FaultInjector for Rival {
        fn sync_dir(&self, _: &Path) -> Action {
            self.once.call_once(|| {
                run(&self.storage, |plan| {
                    plan.data_dir = Path::new(self.data_dir);
                    plan.wal_dir = Some(Path::new("log"));
                })
                .unwrap();
            });
            Action::Through
        }
    }
    for data_dir in ["data", "other"] {
        let (alone, storage) = with_snapshot(&snapshot());
        Rival { storage, data_dir, once: Once::new() }.sync_dir(Path::new(""));

        let (memory, storage) = with_snapshot(&snapshot());
        let rival = Rival { storage: storage.clone(), data_dir, once: Once::new() };
        let storage = with_faults(storage, Arc::new(rival));
        let error = run(&storage, |plan| plan.wal_dir = Some(Path::new("log"))).unwrap_err();
        match (data_dir, &error) {
            ("data", RestoreError::Occupied { occupant: Occupant::Other, .. })
            | ("other", RestoreError::WalExists { .. }) => {}
            _ => panic!("{data_dir}: {error}"),
        }
        assert!(memory.files() == alone.files(), "{data_dir}");
        for leftover in ["data/member.unfinished", "log.unfinished"] {
            assert!(!memory.exists(Path::new(leftover)).unwrap(), "{data_dir}: {leftover}");
        }
    }
}

/// A restore that has written nothing may still be running, so it is not reported as interrupted.
#[test]
fn occupied_directory_error_identifies_the_occupant() {
    let db = "data/member.unfinished/snap/db";
    for (file, bytes, want) in [
        ("data/x", &b""[..], Occupant::Other),
        ("data/member.unfinished/x", b"", Occupant::Begun),
        (db, b"", Occupant::Begun),
        (db, b"some", Occupant::Interrupted),
    ] {
        let (_, storage) = with_snapshot(&snapshot());
        storage.create_dir_all(Path::new(file).parent().unwrap(), 0o700).unwrap();
        put(&*storage, file, bytes);
        match run(&storage, |_| {}) {
            Err(RestoreError::Occupied { occupant, .. }) => assert_eq!(occupant, want, "{file}"),
            done => panic!("{done:?}"),
        }
    }
}

/// Returns the relative path and the contents of every file under `dir`.
fn relative_files(dir: &Path) -> Vec<(PathBuf, Vec<u8>)> {
    let relative = |path: PathBuf| path.strip_prefix(dir).unwrap().to_owned();
    files(dir).into_iter().map(|(path, bytes)| (relative(path), bytes)).collect()
}

#[test]
fn exactly_one_concurrent_restore_succeeds() {
    let storage: Arc<dyn Storage> = Arc::new(OnDisk::default());
    let alone = tempfile::tempdir().unwrap();
    std::fs::write(alone.path().join("s.db"), snapshot()).unwrap();
    run_in(&storage, alone.path(), |_| {}).unwrap();
    let want = relative_files(alone.path());
    for _ in 0..20 {
        let temp = tempfile::tempdir().unwrap();
        std::fs::write(temp.path().join("s.db"), snapshot()).unwrap();
        let begin = Barrier::new(3);
        let done: Vec<_> = std::thread::scope(|scope| {
            let one = || {
                begin.wait();
                run_in(&storage, temp.path(), |_| {})
            };
            let all: Vec<_> = (0..3).map(|_| scope.spawn(one)).collect();
            all.into_iter().map(|each| each.join().unwrap()).collect()
        });
        assert_eq!(done.iter().filter(|done| done.is_ok()).count(), 1, "{done:?}");
        for error in done.iter().filter_map(|done| done.as_ref().err()) {
            let RestoreError::Occupied { occupant, .. } = error else { panic!("{error}") };
            assert_ne!(*occupant, Occupant::Interrupted);
        }
        assert!(relative_files(temp.path()) == want);
    }
}

#[test]
fn locked_database_is_rejected() {
    let (memory, storage) = with_snapshot(&snapshot());
    let server = storage.open(Path::new("s.db"), Open::Write).unwrap();
    assert!(server.try_lock(Lock::Database).unwrap());
    let error = run(&storage, |_| {}).unwrap_err();
    assert!(matches!(error, RestoreError::InUse { .. }), "{error}");
    assert_eq!(memory.files().len(), 1);
    drop(server);
    run(&storage, |_| {}).unwrap();
}

/// A set of restore options. `Bumped` also restores into an existing directory.
#[derive(Debug, Clone, Copy)]
enum Scenario {
    Plain,
    WalDir,
    Bumped,
}

impl Scenario {
    fn run(self, storage: &Arc<dyn Storage>) -> Result<Restored, RestoreError> {
        run(storage, |plan| match self {
            Self::Plain => {}
            Self::WalDir => plan.wal_dir = Some(Path::new("w/wal")),
            Self::Bumped => plan.bump_revision = 1000,
        })
    }

    fn wal(self) -> &'static Path {
        Path::new(if matches!(self, Self::WalDir) { "w/wal" } else { "data/member/wal" })
    }

    /// Checks the WAL, the `.snap` file and every row of the database.
    fn assert_whole(self, storage: &Arc<dyn Storage>, keys: &[(Vec<u8>, Vec<u8>)]) {
        assert_whole_at(storage, self.wal());
        let file = storage.open(Path::new("data/member/snap/db"), Open::Read).unwrap();
        let report = check::check(&*file.window(1 << 30).unwrap()).unwrap();
        assert!(report.findings.is_empty(), "{:?}", report.findings);
        let mut found = rows(storage, "key");
        if matches!(self, Self::Bumped) {
            found.pop().unwrap();
        }
        assert!(found == keys);
    }
}

/// Injects a crash or fault at each disk operation of a restore, or at a random one if not `each`.
///
/// `member` must be complete or absent, and partial data must be under `member.unfinished`. A
/// restore that succeeded must be durable.
fn crash(seed: u64, scenario: Scenario, each: bool) {
    let begin = |seed: u64| {
        let simulator = Simulator::new(seed);
        let storage: Arc<dyn Storage> = Arc::new(simulator.clone());
        put(&*storage, "s.db", &snapshot());
        if matches!(scenario, Scenario::Bumped) {
            storage.create_dir_all(Path::new("data"), 0o700).unwrap();
        }
        let first = simulator.operations();
        (simulator, storage, first)
    };
    let (simulator, storage, first) = begin(seed);
    scenario.run(&storage).unwrap();
    let last = simulator.operations();
    assert!(last - first > 20, "{first} to {last}");
    let mut keys = rows(&storage, "key");
    if matches!(scenario, Scenario::Bumped) {
        keys.pop();
    }
    assert!(keys.len() > 100, "{}", keys.len());
    let member_exists =
        |storage: &Arc<dyn Storage>| storage.exists(Path::new("data/member")).unwrap();
    let faults = [None, Some(DiskFault::Io), Some(DiskFault::Short)];
    let drawn = Random::new(!seed).draw();
    for at in first..=last {
        for (number, fault) in (0..).zip(faults) {
            if !each && drawn % (3 * (last - first + 1)) != 3 * (at - first) + number {
                continue;
            }
            let (simulator, storage, _) = begin(seed ^ (at << 20));
            match fault {
                None => simulator.stop_at(at),
                Some(fault) => simulator.fail_at(at, fault),
            }
            let done = scenario.run(&storage);
            let story = || format!("at {at}, {fault:?}: {done:?}\n{}", simulator.story());
            assert_eq!(done.is_ok(), at == last, "{}", story());
            if done.is_err() && fault.is_some() && !member_exists(&storage) {
                // A failed restore removes what it created.
                let left = storage.list(Path::new("")).unwrap().len();
                let max = if matches!(scenario, Scenario::Bumped) { 2 } else { 1 };
                assert!(left <= max, "{}", story());
            }
            for after in [simulator.after_power_loss(), simulator.after_kill()] {
                let after: Arc<dyn Storage> = Arc::new(after);
                if member_exists(&after) {
                    scenario.assert_whole(&after, &keys);
                    continue;
                }
                assert!(done.is_err(), "{}", story());
                let names = after.list(Path::new("data")).unwrap_or_default();
                let names: Vec<_> = names.into_iter().map(|name| name.name).collect();
                assert!(names.is_empty() || names == ["member.unfinished"], "{}", story());
                match scenario.run(&after) {
                    Ok(_) => scenario.assert_whole(&after, &keys),
                    Err(RestoreError::Occupied {
                        occupant: Occupant::Interrupted | Occupant::Begun,
                        ..
                    }) => {
                        assert!(!names.is_empty(), "{}", story());
                    }
                    Err(error) => panic!("{error}: {}", story()),
                }
            }
        }
    }
}

const SCENARIOS: [Scenario; 3] = [Scenario::Plain, Scenario::WalDir, Scenario::Bumped];

#[test]
fn crash_or_fault_leaves_a_complete_or_an_unfinished_directory() {
    for scenario in SCENARIOS {
        each_seed(0..quick_or_long(1, 3), |seed| crash(seed, scenario, true));
    }
    each_seed(100..100 + seeds(9), |seed| crash(seed, SCENARIOS[(seed % 3) as usize], false));
}

#[test]
#[ignore = "slow: runs ten thousand seeds"]
fn manual_long_crash_or_fault_is_safe_in_ten_thousand_seeds() {
    each_seed(0..10_000, |seed| crash(seed, SCENARIOS[(seed % 3) as usize], false));
}

#[test]
fn errors_match_etcdutl_and_native_mode_reports_each_member() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    std::fs::write(dir.join("s.db"), snapshot()).unwrap();
    std::fs::write(dir.join("bare.db"), &snapshot()[..40_960]).unwrap();
    std::fs::create_dir(dir.join("w")).unwrap();
    std::fs::create_dir_all(dir.join("full/x")).unwrap();
    for (args, text, code) in [
        (&[][..], "snapshot restore requires exactly one argument", 128),
        (&["s.db", "t.db"], "snapshot restore requires exactly one argument", 128),
        (&["s.db", "--mark-compacted"], "--mark-compacted required if --revision-bump > 0", 128),
        (
            &["s.db", "--bump-revision", "1"],
            "--mark-compacted required if --revision-bump > 0",
            128,
        ),
        (
            &["no.db", "--name", "m0"],
            "couldn't find local name \"m0\" in the initial cluster configuration",
            1,
        ),
        (
            &["no.db", "--initial-advertise-peer-urls", "http://x/y"],
            "URL address does not have the form \"host:port\": http://x/y",
            1,
        ),
        (
            &["no.db", "--data-dir", "./full/"],
            "data-dir \"./full/\" not empty or could not be read",
            1,
        ),
        (&["no.db", "--wal-dir", "./w"], "wal-dir \"./w\" exists", 1),
        (&["no.db"], "open no.db: no such file or directory", 1),
        (&["bare.db"], "snapshot missing hash but --skip-hash-check=false", 1),
    ] {
        let args = [&["snapshot", "restore"], args].concat();
        let output = sandbox::run(dir, "etcdutl", &args);
        let stderr = format!("Error: {text}\n");
        assert_eq!(output, Outcome { stdout: String::new(), stderr, code }, "{args:?}");
    }
    assert!(!dir.join("default.etcd").exists());
    let Outcome { stdout, stderr, code } =
        sandbox::run(dir, "ekutl", &["snapshot", "restore", "s.db"]);
    assert_eq!((stdout.as_str(), code), ("", 0), "{stderr}");
    assert!(
        stderr.starts_with("restored revision 703 to default.etcd as member default ("),
        "{stderr}"
    );
    assert!(dir.join("default.etcd/member/snap/db").exists());

    let all = ["--member", "a=http://h:1,b=http://h:2", "--out", "cluster"];
    let args = [&["snapshot", "restore", "s.db"], &all[..]].concat();
    let Outcome { stderr, code, .. } = sandbox::run(dir, "ekutl", &args);
    assert_eq!(code, 0, "{stderr}");
    let log = |name: &str| {
        let path = format!("cluster/{name}/member/wal/0000000000000000-0000000000000000.wal");
        std::fs::read(dir.join(path)).unwrap()
    };
    let (a, b) = (log("a"), log("b"));
    assert!(a[..0x30] != b[..0x30], "each has its own id");
    assert_eq!(stderr.lines().filter(|line| line.starts_with("restored ")).count(), 2);
    std::fs::create_dir_all(dir.join("torn/member.unfinished")).unwrap();
    let args = ["snapshot", "restore", "s.db", "--data-dir", "torn"];
    let Outcome { stderr, code, .. } = sandbox::run(dir, "ekutl", &args);
    assert!(stderr.contains("a restore was interrupted") && code == 1, "{stderr}");
}

/// As in Go, `..` is resolved lexically. Symbolic links are followed.
#[test]
fn equivalent_path_spellings_are_accepted() {
    for (args, made) in [
        (&["--data-dir", "a/../o"][..], &["o"][..]),
        (&["--data-dir", "./o/."], &["o"]),
        (&["--data-dir", "o", "--wal-dir", "sub/../o/member/wal"], &["o"]),
        (&["--data-dir", "o", "--wal-dir", "../HERE/o/member/wal"], &["o"]),
        (&["--data-dir", "link/o", "--wal-dir", "real/o/member/wal"], &[]),
        (&["--data-dir", "o", "--wal-dir", "x/../w"], &["o", "w"]),
        (&["--data-dir", "o", "--wal-dir", "o/wal"], &["o"]),
    ] {
        let temp = tempfile::tempdir().unwrap();
        let dir = temp.path().join("HERE");
        std::fs::create_dir_all(dir.join("real")).unwrap();
        std::os::unix::fs::symlink("real", dir.join("link")).unwrap();
        std::fs::write(dir.join("s.db"), snapshot()).unwrap();
        let line = [&["snapshot", "restore", "s.db"], args].concat();
        let Outcome { stderr, code, .. } = sandbox::run(&dir, "etcdutl", &line);
        assert_eq!(code, 0, "{args:?}: {stderr}");
        let mut want = [made, &["link", "real", "s.db"]].concat();
        want.sort_unstable();
        assert_eq!(names(&dir), want, "{args:?}");
        assert!(files(&dir).len() >= 4, "{args:?}");
    }
}

/// Returns the sorted names in a directory.
fn names(dir: &Path) -> Vec<String> {
    let entries = std::fs::read_dir(dir).unwrap();
    let mut names: Vec<String> =
        entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
    names.sort();
    names
}

#[test]
fn invalid_arguments_are_explained_and_create_nothing() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let mut flipped = snapshot();
    flipped[20_000] ^= 1;
    std::fs::write(dir.join("s.db"), snapshot()).unwrap();
    std::fs::write(dir.join("flipped.db"), flipped).unwrap();
    for made in ["empty", "w", "old/b/x", "mine.unfinished", "d/member/snap", "d/member/wal"] {
        std::fs::create_dir_all(dir.join(made)).unwrap();
    }
    std::fs::write(dir.join("d/member/snap/db"), &snapshot()[..40_960]).unwrap();
    std::fs::write(dir.join("w/0000000000000000-0000000000000000.wal"), "").unwrap();
    let before = names(dir);
    let two = "b=http://h:1,c=http://h:2";
    for (args, text) in [
        (&["s.db", "--mark-compacted"][..], "--mark-compacted requires a --bump-revision above 0"),
        (&["s.db", "--bump-revision", "1"], "--bump-revision requires --mark-compacted"),
        (
            &["s.db", "--member", "a", "--out", "o"],
            "--member: expected a URL for each name, found \"a\"",
        ),
        (&["s.db", "--member", ",", "--out", "o"], "--member: \",\" names no member"),
        (&["s.db", "--member", "a=http://h", "--out", "o"], "--member: URL address does not have"),
        (
            &["s.db", "--member", "a=http://h:1,b=http://h:1", "--out", "o"],
            "--member: initial cluster a=http://h:1,b=http://h:1 has duplicate url",
        ),
        (&["s.db", "--initial-cluster", "a"], "--initial-cluster: expected a URL for each name"),
        (
            &["s.db", "--initial-advertise-peer-urls", "tcp://h:1"],
            "--initial-advertise-peer-urls: URL scheme must be",
        ),
        (
            &["s.db", "--member", two, "--out", "o", "--data-dir", "x"],
            "--data-dir cannot be used with --member",
        ),
        (
            &["s.db", "--member", two, "--out", "o", "--wal-dir", "x"],
            "--wal-dir cannot be used with --member",
        ),
        (
            &["s.db", "--member", two, "--out", "o", "--name", "default"],
            "--name cannot be used with --member",
        ),
        (
            &["s.db", "--member", two, "--out", "o", "--initial-cluster", two],
            "--initial-cluster cannot be used with --member",
        ),
        (
            &["s.db", "--member", two, "--out", "o", "--initial-advertise-peer-urls", "http://h:1"],
            "--initial-advertise-peer-urls cannot be used with --member",
        ),
        // The second member's directory is occupied, so the first must not be created.
        (
            &["s.db", "--member", "a=http://h:1,b=http://h:2", "--out", "old"],
            "data-dir \"old/b\" not empty",
        ),
        (&["empty"], "empty: expected a data directory, but it has no `member` subdirectory\n"),
        (&["d"], "d cannot be read completely"),
        (&["d/member"], "d/member cannot be read completely"),
        (&["flipped.db", "--data-dir", "x1/x2/x3"], "flipped.db is damaged"),
        (&["flipped.db", "--data-dir", "o", "--wal-dir", "x/y"], "flipped.db is damaged"),
        (&["flipped.db", "--member", two, "--out", "mo"], "flipped.db is damaged"),
        (&["s.db", "--wal-dir", "w"], "wal-dir \"w\" exists\nhint: choose a --wal-dir"),
        (
            &["s.db", "--wal-dir", "mine"],
            "wal-dir \"mine\": \"mine.unfinished\" exists\nhint: remove it",
        ),
        (
            &["s.db", "--data-dir", "o", "--wal-dir", "o"],
            "wal-dir \"o\" is or contains data-dir \"o\"",
        ),
        (
            &["s.db", "--data-dir", "o/p", "--wal-dir", "q/../o"],
            "wal-dir \"q/../o\" is or contains data-dir \"o/p\"",
        ),
        (
            &["s.db", "--data-dir", "o", "--wal-dir", "o/member/log"],
            "wal-dir \"o/member/log\" is inside",
        ),
        (
            &["s.db", "--data-dir", "o", "--wal-dir", "o/member.unfinished"],
            "wal-dir \"o/member.unfinished\" is inside",
        ),
    ] {
        let line = [&["snapshot", "restore"], args].concat();
        let Outcome { stdout, stderr, code } = sandbox::run(dir, "ekutl", &line);
        assert!(stderr.starts_with(&format!("Error: {text}")), "{args:?}: {stderr}");
        assert!(stdout.is_empty() && code > 0, "{args:?}: {stdout} {code}");
        assert_eq!(names(dir), before, "{args:?}");
        assert_eq!(names(&dir.join("old")), ["b"], "{args:?}");
    }
    // Compatibility mode prints the hashes as Go prints byte slices.
    let Outcome { stderr, .. } =
        sandbox::run(dir, "etcdutl", &["snapshot", "restore", "flipped.db"]);
    let sums = stderr.strip_prefix("Error: expected sha256 [").expect(&stderr);
    let sums =
        sums.strip_suffix("]\n").and_then(|sums| sums.split_once("], got [")).expect(&stderr);
    for sum in [sums.0, sums.1] {
        let numbers: Vec<u8> = sum.split(' ').map(|number| number.parse().unwrap()).collect();
        assert_eq!(numbers.len(), 32, "{stderr}");
    }
}

/// Root is exempt from the process limit, so the test then runs as another user.
#[test]
fn restore_succeeds_if_no_thread_can_be_started_also_as_root() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    std::fs::write(dir.join("s.db"), snapshot()).unwrap();
    // Copy in another process. If another test's child inherited the writable descriptor, `exec`
    // would fail with ETXTBSY.
    assert!(sandbox::command(dir, "cp").args([EKUTL, "ekutl"]).status().unwrap().success());
    let mut command = sandbox::command(dir, "sh");
    // bash uses `-u`, and dash uses `-p`.
    let line =
        "ulimit -u 1 2>/dev/null || ulimit -p 1; exec ./ekutl snapshot restore s.db --data-dir o";
    command.args(["-c", line]);
    if rustix::process::geteuid().is_root() {
        std::os::unix::fs::chown(dir, Some(65534), Some(65534)).unwrap();
        command.uid(65534).gid(65534);
    }
    let done = command.output().unwrap();
    assert!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
    assert!(dir.join("o/member/snap/db").exists());
}

/// Exceeding `ulimit -f` must not kill the process with SIGXFSZ.
#[test]
fn file_size_limit_is_reported_as_an_error() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    std::fs::write(dir.join("s.db"), snapshot()).unwrap();
    let line = "ulimit -f 8; exec \"$0\" snapshot restore s.db --data-dir o";
    let output = sandbox::command(dir, "sh").args(["-c", line, EKUTL]).output().unwrap();
    Outcome::from(output).exits(1).warns("File too large");
}
