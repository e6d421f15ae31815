//! Tests of offline defragmentation and migration, including crashes at every disk operation.

use std::path::Path;
use std::sync::{Arc, mpsc};
use std::time::Duration;

use etcdkit::data_dir::{DataDir, Kind};
use etcdkit::maintain::{DefragError, MigrateError, defrag, migrate, plan};
use etcdkit::pb::etcdserverpb::Request;
use etcdkit::schema::Version;
use etcdkit::testing::bolt::{Db, Options, check};
use etcdkit::testing::disk::simulator::{DiskFault, Random, Simulator, each_seed};
use etcdkit::testing::disk::{InMemory, OnDisk, Open, Storage};
use etcdkit::testing::wal;
use prost::Message as _;

use crate::support::database::{Rows, rows_of};
use crate::support::effort::quick_or_long;
use crate::support::faulty_fs::{FaultInjector, with_faults};
use crate::support::sweep::seeds;

const DB: &str = "d/member/snap/db";
/// The `meta` bucket of an etcd 3.6 database.
const META: &[(&str, &[u8])] = &[
    ("consistent_index", &9_u64.to_be_bytes()),
    ("storageVersion", b"3.6.0"),
    ("term", &2_u64.to_be_bytes()),
];

/// Creates a data directory whose database has free pages.
fn directory(storage: &Arc<dyn Storage>, meta: &[(&str, &[u8])]) {
    storage.create_dir_all(Path::new("d/member/snap"), 0o700).unwrap();
    let options = Options { create: Some(0o600), headroom: 0, ..Options::default() };
    let mut db = Db::open(&**storage, Path::new(DB), &options).unwrap();
    for round in 0..3u8 {
        let mut tx = db.begin().unwrap();
        let key = tx.bucket_or_create(b"key").unwrap();
        for at in 0..120u32 {
            tx.put(key, &at.to_be_bytes(), &[round; 300]).unwrap();
        }
        for at in 0..20u32 {
            tx.delete(key, &at.to_be_bytes()).unwrap();
        }
        let bucket = tx.bucket_or_create(b"meta").unwrap();
        for (key, value) in meta {
            tx.put(bucket, key.as_bytes(), value).unwrap();
        }
        tx.commit().unwrap();
    }
}

fn rows(storage: &dyn Storage) -> Rows {
    rows_of(storage, Path::new(DB))
}

#[test]
fn defrag_keeps_every_row_and_drops_free_pages() {
    let storage: Arc<dyn Storage> = Arc::new(InMemory::new());
    directory(&storage, &[("term", &[0; 8])]);
    let before = rows(&*storage);
    let done = defrag(&storage, &DataDir::at(Path::new("d")), Duration::from_millis(60)).unwrap();
    assert!(done.after.file < done.before.file, "{done:?}");
    assert!(done.before.in_use < done.before.allocated, "{done:?}");
    let copy = storage.open(Path::new(DB), Open::Read).unwrap();
    let pages = etcdkit::bolt::check::check(&*copy.window(done.after.file).unwrap()).unwrap();
    assert_eq!(
        [done.after.allocated, done.after.in_use],
        [pages.present * 4096, pages.in_use * 4096]
    );
    drop(copy);
    assert_eq!(rows(&*storage), before);
    let options = Options::default();
    let db = Db::open(&*storage, Path::new(DB), &options).unwrap();
    assert_eq!(db.free_pages(), (0, 0));
    let error =
        defrag(&storage, &DataDir::at(Path::new("d")), Duration::from_millis(60)).unwrap_err();
    assert_eq!(error.to_string(), "d/member/snap/db: locked by another process");
    let error =
        defrag(&storage, &DataDir::at(Path::new("e")), Duration::ZERO).unwrap_err().to_string();
    assert_eq!(error, "stat e/member/snap/db: no such file or directory");
}

#[test]
fn defragmented_database_does_not_look_like_a_snapshot() {
    for extra_commits in 0..2 {
        let (dir, storage) = on_disk(META);
        let path = dir.path().join("member/snap/db");
        for _ in 0..extra_commits {
            let mut db = Db::open(&*storage, &path, &Options::default()).unwrap();
            let mut tx = db.begin().unwrap();
            tx.bucket_or_create(b"lease").unwrap();
            tx.commit().unwrap();
        }
        defrag(&storage, &DataDir::at(dir.path()), Duration::ZERO).unwrap();
        let copy = dir.path().join("copy.db");
        // An empty commit leaves two equal meta pages, as in a snapshot.
        for _ in 0..3 {
            std::fs::copy(&path, &copy).unwrap();
            assert!(matches!(Kind::of(&copy).unwrap(), Kind::Database(_)));
            let options = Options { headroom: 0, ..Options::default() };
            Db::open(&*storage, &path, &options).unwrap().begin().unwrap().commit().unwrap();
        }
    }
}

/// Reports each failed attempt to lock a file.
#[derive(Debug)]
struct LockObserver(mpsc::Sender<()>);

impl FaultInjector for LockObserver {
    fn found_locked(&self, _: &Path) {
        let _ = self.0.send(());
    }
}

/// A server can defragment, and so replace the file, while another process waits for its lock.
#[test]
fn defrag_reopens_a_database_that_was_replaced_during_the_wait() {
    let dir = tempfile::tempdir().unwrap();
    let storage: Arc<dyn Storage> = Arc::new(OnDisk::default());
    let snap = dir.path().join("d/member/snap");
    storage.create_dir_all(&snap, 0o700).unwrap();
    let (path, place) = (snap.join("db"), snap.join("db.tmp.new"));
    let make = |path: &Path, value: &[u8]| {
        let options = Options { create: Some(0o600), headroom: 0, ..Options::default() };
        let mut db = Db::open(&*storage, path, &options).unwrap();
        let mut tx = db.begin().unwrap();
        let key = tx.bucket_or_create(b"key").unwrap();
        tx.put(key, b"which", value).unwrap();
        tx.commit().unwrap();
        db
    };
    let old = make(&path, b"old");
    let directory = DataDir::at(&dir.path().join("d"));
    let (waiting_tx, waiting) = mpsc::channel();
    let observed = with_faults(Arc::clone(&storage), Arc::new(LockObserver(waiting_tx)));
    std::thread::scope(|scope| {
        let waits = scope.spawn(move || defrag(&observed, &directory, Duration::ZERO).unwrap());
        waiting.recv().expect("defrag waits for the lock");
        drop(make(&place, b"new"));
        storage.rename(&place, &path).unwrap();
        drop(old);
        waits.join().unwrap();
    });
    let mut db = Db::open(&*storage, &path, &Options::default()).unwrap();
    let mut tx = db.begin().unwrap();
    let key = tx.bucket_or_create(b"key").unwrap();
    assert_eq!(tx.get(key, b"which").unwrap().as_deref(), Some(&b"new"[..]));
}

/// Checks the database's integrity, and returns its rows and length.
fn checked_contents(storage: &dyn Storage) -> (Rows, u64) {
    let file = storage.open(Path::new(DB), Open::Read).unwrap();
    let image = file.window(1 << 30).unwrap();
    let report = check::check(&*image).unwrap();
    assert!(report.findings.is_empty(), "{:?}", report.findings);
    (rows(storage), file.length().unwrap())
}

type Change<'c> = &'c dyn Fn(&Arc<dyn Storage>) -> Result<(), String>;

/// Injects a crash or fault at each disk operation of `change`, or at a random one if not `each`.
///
/// The database must be intact and either old or new, and new if `change` succeeded. A second run
/// of `change` must then succeed.
fn crash(seed: u64, each: bool, change: Change<'_>) {
    let begin = |seed: u64| {
        let simulator = Simulator::new(seed);
        let storage: Arc<dyn Storage> = Arc::new(simulator.clone());
        directory(&storage, META);
        let options = wal::Options {
            ahead: wal::Preallocation::Never,
            segment_bytes: 4096,
            ..wal::Options::new(etcdkit::testing::pb::write::Release::V3_6)
        };
        let metadata = wal::Metadata { node_id: 1, cluster_id: 2 };
        let log = wal::create(&storage, Path::new("d/member/wal"), metadata, &options);
        drop(log.unwrap());
        (simulator, storage)
    };
    let (simulator, storage) = begin(seed);
    let (first, old) = (simulator.operations(), checked_contents(&*storage));
    change(&storage).unwrap();
    let (last, new) = (simulator.operations(), checked_contents(&*storage));
    assert!(last > first + 3 && old != new, "{last} operations");
    let faults = [None, Some(DiskFault::Io), Some(DiskFault::NoSpace), Some(DiskFault::Short)];
    let drawn = Random::new(!seed).draw();
    for at in first..=last {
        for (number, fault) in (0..).zip(faults) {
            if !each && drawn % (4 * (last - first + 1)) != 4 * (at - first) + number {
                continue;
            }
            let (simulator, storage) = begin(seed ^ (at << 20));
            match fault {
                None => simulator.stop_at(at),
                Some(fault) => simulator.fail_at(at, fault),
            }
            let done = change(&storage);
            assert_eq!(done.is_ok(), at == last, "at {at}, {fault:?}: {done:?}");
            for after in [simulator.after_power_loss(), simulator.after_kill()] {
                let after: Arc<dyn Storage> = Arc::new(after);
                let found = checked_contents(&*after);
                let story = || format!("at {at}, {fault:?}\n{}", simulator.story());
                assert!(found == new || found == old && done.is_err(), "{}", story());
                change(&after).unwrap();
                assert_eq!(checked_contents(&*after), new, "{}", story());
                let names = after.list(Path::new("d/member/snap")).unwrap();
                assert_eq!(names.len(), 1, "{}", story());
            }
        }
    }
}

fn crash_of_defrag(seed: u64, each: bool) {
    crash(seed, each, &|storage| {
        let done = defrag(storage, &DataDir::at(Path::new("d")), Duration::from_millis(60));
        done.map(drop).map_err(|error| error.to_string())
    });
}

fn crash_of_migrate(seed: u64, each: bool) {
    let target = Version::new(3, if seed.is_multiple_of(2) { 5 } else { 7 }, 0);
    crash(seed, each, &|storage| {
        let done = migrate(
            storage,
            &DataDir::at(Path::new("d")),
            &target,
            false,
            Duration::from_millis(60),
        );
        done.map(drop).map_err(|error| error.to_string())
    });
}

#[test]
fn a_crash_or_fault_at_each_operation_leaves_the_old_or_the_new_database() {
    for crash in [crash_of_defrag, crash_of_migrate] {
        each_seed(0..quick_or_long(1, 6), |seed| crash(seed, true));
        each_seed(100..100 + seeds(10), |seed| crash(seed, false));
    }
}

#[test]
#[ignore = "slow: runs ten thousand seeds"]
fn manual_long_crash_or_fault_is_safe_in_ten_thousand_seeds() {
    for crash in [crash_of_defrag, crash_of_migrate] {
        each_seed(0..10_000, |seed| crash(seed, false));
    }
}

/// Creates a data directory on the real filesystem.
fn on_disk(meta: &[(&str, &[u8])]) -> (tempfile::TempDir, Arc<dyn Storage>) {
    let dir = tempfile::tempdir().unwrap();
    let storage: Arc<dyn Storage> = Arc::new(etcdkit::disk::OnDisk::default());
    let memory: Arc<dyn Storage> = Arc::new(InMemory::new());
    directory(&memory, meta);
    std::fs::create_dir_all(dir.path().join("member/snap")).unwrap();
    let file = memory.open(Path::new(DB), Open::Read).unwrap();
    let mut bytes = vec![0; usize::try_from(file.length().unwrap()).unwrap()];
    file.read_at(&mut bytes, 0).unwrap();
    std::fs::write(dir.path().join("member/snap/db"), bytes).unwrap();
    let options = wal::Options::new(etcdkit::testing::pb::write::Release::V3_6);
    let metadata = wal::Metadata { node_id: 1, cluster_id: 2 };
    drop(wal::create(&storage, &dir.path().join("member/wal"), metadata, &options).unwrap());
    (dir, storage)
}

#[test]
fn migrate_upgrades_downgrades_and_reports_obstacles() {
    let (dir, storage) = on_disk(META);
    let (path, wait) = (dir.path(), Duration::from_millis(60));
    let directory = DataDir::at(path);
    let version = |minor| Version::new(3, minor, 0);
    let stored = || {
        let db = Db::open(&*storage, &path.join("member/snap/db"), &Options::default());
        let mut db = db.unwrap();
        let snapshot = db.snapshot().unwrap();
        let bucket = snapshot.tx().bucket(b"meta").unwrap().unwrap();
        bucket.get(b"storageVersion").unwrap().map(|value| value.into_owned())
    };
    let planned = plan(&storage, &directory, &version(5), wait).unwrap();
    assert_eq!((planned.steps.len(), planned.obstacles.len()), (1, 0));
    assert_eq!(stored().as_deref(), Some(&b"3.6.0"[..]), "a plan writes nothing");
    assert!(!migrate(&storage, &directory, &version(6), false, wait).unwrap().changed);
    let error = migrate(&storage, &directory, &version(9), false, wait).unwrap_err().to_string();
    assert_eq!(error, "cannot create migration plan: version \"3.8.0\" is not supported");
    let error = migrate(&storage, &directory, &version(4), false, wait).unwrap_err().to_string();
    assert_eq!(error, "cannot create migration plan: version \"3.4.0\" is not supported");
    let error = migrate(&storage, &directory, &Version::new(4, 0, 0), false, wait).unwrap_err();
    let major = "cannot create migration plan: changing major storage version is not supported";
    assert_eq!(error.to_string(), major);
    assert!(migrate(&storage, &directory, &version(7), false, wait).unwrap().changed);
    assert_eq!(stored().as_deref(), Some(&b"3.7.0"[..]));
    assert!(migrate(&storage, &directory, &version(5), false, wait).unwrap().changed);
    assert_eq!(stored(), None);
    assert!(migrate(&storage, &directory, &version(9), true, wait).unwrap().changed);
    assert_eq!(stored().as_deref(), Some(&b"3.9.0"[..]));
    // There is no downgrade path from an unknown version.
    let error = migrate(&storage, &directory, &version(6), false, wait).unwrap_err().to_string();
    assert_eq!(error, "cannot create migration plan: version \"3.9.0\" is not supported");

    let (dir, storage) = on_disk(&[("consistent_index", &9_u64.to_be_bytes())]);
    for force in [false, true] {
        let error =
            migrate(&storage, &DataDir::at(dir.path()), &version(6), force, wait).unwrap_err();
        assert!(matches!(error, MigrateError::Unmarked), "{error}");
    }
}

#[test]
fn failed_defrag_removes_its_copy_and_reports_an_unsynced_rename() {
    let begin = || {
        let simulator = Simulator::new(7);
        let storage: Arc<dyn Storage> = Arc::new(simulator.clone());
        directory(&storage, &[("term", &[0; 8])]);
        (simulator, storage)
    };
    let run = |storage: &Arc<dyn Storage>| {
        defrag(storage, &DataDir::at(Path::new("d")), Duration::from_millis(60))
    };
    let (simulator, storage) = begin();
    let (first, old) = (simulator.operations(), checked_contents(&*storage));
    run(&storage).unwrap();
    let mut unsynced = 0;
    for at in first..simulator.operations() {
        let (simulator, storage) = begin();
        simulator.fail_at(at, DiskFault::Io);
        let error = run(&storage).unwrap_err();
        let names = storage.list(Path::new("d/member/snap")).unwrap();
        assert_eq!(names.len(), 1, "at {at}: {error}: {names:?}");
        let is_old = checked_contents(&*storage) == old;
        let is_unsynced = matches!(error, DefragError::Unsynced { .. });
        assert_eq!(is_old, !is_unsynced, "at {at}: {error}");
        unsynced += usize::from(is_unsynced);
    }
    assert_eq!(unsynced, 1);
    // A directory with the copy's name belongs to the user and must stay.
    let (_, storage) = begin();
    storage.create_dir_all(Path::new("d/member/snap/db.tmp.defrag/keep"), 0o700).unwrap();
    run(&storage).unwrap_err();
    assert!(storage.exists(Path::new("d/member/snap/db.tmp.defrag/keep")).unwrap());
}

/// The error must not name the copy, which is removed before the user sees the error.
#[test]
fn unordered_keys_are_reported_at_their_offset_in_the_original() {
    let storage: Arc<dyn Storage> = Arc::new(InMemory::new());
    directory(&storage, &[("term", &[0; 8])]);
    let file = storage.open(Path::new(DB), Open::Write).unwrap();
    let mut bytes = vec![0; usize::try_from(file.length().unwrap()).unwrap()];
    file.read_at(&mut bytes, 0).unwrap();
    let row = |key: u32| [&key.to_be_bytes()[..], &[2; 300]].concat();
    let place = |key: u32| bytes.windows(304).position(|window| window == row(key)).unwrap();
    let (at, next) = (place(50), place(51));
    file.write_at(&200u32.to_be_bytes(), at as u64).unwrap();
    let directory = DataDir::at(Path::new("d"));
    let error = defrag(&storage, &directory, Duration::from_millis(60)).unwrap_err().to_string();
    let page = next / 4096;
    let want = format!(
        "{DB}: byte {next}: expected a key above [00, 00, 00, c8], found [00, 00, 00, 33] (page {page})"
    );
    assert_eq!(error, want);
}

/// Like etcdutl, a migration must not treat such a WAL as empty.
#[test]
fn migrate_rejects_a_wal_without_its_starting_snapshot_record() {
    let segment = "member/wal/0000000000000000-0000000000000000.wal";
    let renamed = "member/wal/0000000000000000-0000000000000005.wal";
    for (is_empty, message) in [
        (true, "the snapshot record at index 0 is missing"),
        (false, "failed to open wal: no WAL segment begins at or before index 0"),
    ] {
        for minor in [5, 7] {
            let (dir, storage) = on_disk(META);
            let path = dir.path();
            if is_empty {
                std::fs::write(path.join(segment), b"").unwrap();
            } else {
                std::fs::rename(path.join(segment), path.join(renamed)).unwrap();
            }
            let before = std::fs::read(path.join("member/snap/db")).unwrap();
            let (directory, target) = (DataDir::at(path), Version::new(3, minor, 0));
            let wait = Duration::from_millis(60);
            let error = migrate(&storage, &directory, &target, true, wait).unwrap_err().to_string();
            assert!(error.ends_with(message), "{error}");
            assert_eq!(std::fs::read(path.join("member/snap/db")).unwrap(), before);
        }
    }
}

#[test]
fn invalid_entries_and_v2_requests_are_reported_differently() {
    let v2 = Request {
        method: Some("PUT".to_owned()),
        path: Some("/0/version".to_owned()),
        val: Some("3.6.0".to_owned()),
        ..Request::default()
    };
    let no_request = "WAL entry 1 is not a valid request";
    let v2_request = "WAL entry 1 is a v2 request";
    for (data, minor, obstacle, warning) in [
        (vec![0xff; 54], 5, Some(no_request), None),
        (vec![0xff; 54], 7, None, Some(no_request)),
        (v2.encode_to_vec(), 5, None, None),
        (v2.encode_to_vec(), 7, None, Some(v2_request)),
    ] {
        let (dir, storage) = on_disk(META);
        let options = wal::Options::new(etcdkit::testing::pb::write::Release::V3_6);
        let log = dir.path().join("member/wal");
        let mut opened = wal::open(&storage, &log, wal::Start::default(), 0, &options).unwrap();
        let kind = wal::EntryKind::Normal;
        let entry = wal::Entry { kind, term: 2, index: 1, data: Some(&data) };
        opened.writer.append([entry], None).unwrap();
        drop(opened);
        let (directory, target) = (DataDir::at(dir.path()), Version::new(3, minor, 0));
        let plan = plan(&storage, &directory, &target, Duration::from_millis(60)).unwrap();
        let expect = |texts: Vec<String>, wanted: Option<&str>| {
            assert_eq!(texts.len(), usize::from(wanted.is_some()), "{texts:?}");
            assert!(texts.iter().all(|text| text.starts_with(wanted.unwrap())), "{texts:?}");
        };
        expect(plan.obstacles.iter().map(ToString::to_string).collect(), obstacle);
        expect(plan.warnings, warning);
    }
}
