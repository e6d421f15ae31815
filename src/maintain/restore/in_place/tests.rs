//! Interrupts a restore in place at each write, sync and rename.

use std::collections::BTreeMap;

use super::*;
use crate::disk::Simulator;
use crate::disk::simulator::{Fault, each_seed};
use crate::maintain::{InitialCluster, Release, restore};

const SNAPSHOT: &[u8] =
    include_bytes!("../../../../tests/fixtures/bolt/compacted-3.6.14.snapshot.db");

type Files = BTreeMap<PathBuf, Vec<u8>>;

fn with_plan<T>(data_dir: &str, bump_revision: u64, run: impl Fn(&Restore<'_>) -> T) -> T {
    run(&Restore {
        snapshot: Path::new("/backup"),
        name: "m",
        cluster: &InitialCluster::parse("m=http://m:2380").unwrap(),
        token: &bump_revision.to_string(),
        data_dir: Path::new(data_dir),
        wal_dir: None,
        skip_hash_check: false,
        placed: false,
        bump_revision,
        release: Release::V3_7,
        segment_bytes: 4096,
    })
}

/// Returns a disk with the old member in `/data`, and a plain restore of the new one in `/plain`.
fn prepared(seed: u64) -> Simulator {
    let disk = Simulator::new(seed);
    let file = disk.open(Path::new("/backup"), Open::New(0o600)).unwrap();
    file.write_at(SNAPSHOT, 0).unwrap();
    file.sync_all().unwrap();
    let storage: Arc<dyn Storage> = Arc::new(disk.clone());
    for (path, bump) in [("/data", 0), ("/plain", 7)] {
        with_plan(path, bump, |plan| restore(&storage, plan)).unwrap();
    }
    disk
}

fn replace(disk: &Simulator) -> Result<(), InPlaceError> {
    with_plan("/data", 7, |plan| RestoreOptions::default().restore_in_place(disk, plan).map(drop))
}

fn files(disk: &Simulator, member: &str) -> Files {
    let mut files = Files::new();
    for part in ["snap", "wal"].map(Path::new) {
        for entry in disk.list(&Path::new(member).join(part)).unwrap() {
            let name = part.join(entry.name);
            let file = disk.open(&Path::new(member).join(&name), Open::Read).unwrap();
            let mut bytes = vec![0; file.length().unwrap() as usize];
            file.read_at(&mut bytes, 0).unwrap();
            files.insert(name, bytes);
        }
    }
    files
}

#[test]
fn crash_or_error_at_each_operation_leaves_a_whole_member_and_the_old_data() {
    each_seed(0..3, |seed| {
        let start = prepared(seed);
        let [old, new] = ["/data/member", "/plain/member"].map(|path| files(&start, path));
        assert!(old != new);
        let undisturbed = start.after_power_loss();
        replace(&undisturbed).unwrap();
        assert!(undisturbed.history().iter().any(|line| line.contains("exchange")));
        for at in 0..=undisturbed.operations() {
            for fault in [None, Some(Fault::NoSpace), Some(Fault::Short), Some(Fault::Io)] {
                let disk = start.after_power_loss();
                fault.map_or_else(|| disk.stop_at(at), |fault| disk.fail_at(at, fault));
                let outcome = replace(&disk);
                for after in [disk.after_kill(), disk.after_power_loss()] {
                    let member = files(&after, "/data/member");
                    let is_whole = match member == new {
                        true => files(&after, "/data/member.old") == old,
                        false => member == old && outcome.is_err(),
                    };
                    assert!(is_whole, "{fault:?} at {at}: {}", disk.story());
                }
            }
        }
    });
}

#[test]
fn member_that_started_during_the_restore_keeps_its_data() {
    let segment = "/data/member/wal/0000000000000000-0000000000000000.wal";
    for (path, lock) in [("/data/member/snap/db", Lock::Database), (segment, Lock::Segment)] {
        let disk = prepared(0);
        let old = files(&disk, "/data/member");
        let file = disk.open(Path::new(path), Open::Write).unwrap();
        assert!(file.try_lock(lock).unwrap());
        assert!(matches!(replace(&disk), Err(InPlaceError::Running { .. })));
        assert!(files(&disk, "/data/member") == old);
        assert_eq!(disk.list(Path::new("/data")).unwrap().len(), 1);
    }
}
