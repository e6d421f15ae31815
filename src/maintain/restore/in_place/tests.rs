//! Interrupts a restore in place at each write, sync and rename.

use std::collections::BTreeMap;

use super::*;
use crate::base::disk::Simulator;
use crate::base::disk::simulator::{DiskFault, each_seed};
use crate::maintain::{InitialCluster, Release, RestoreSource, restore, undo_restore};

const SNAPSHOT: &[u8] =
    include_bytes!("../../../../tests/fixtures/bolt/compacted-3.6.14.snapshot.db");

type Files = BTreeMap<PathBuf, Vec<u8>>;

fn with_plan<T>(
    data_dir: &str,
    wal_dir: Option<&str>,
    bump_revision: u64,
    run: impl Fn(&Restore<'_>) -> T,
) -> T {
    run(&Restore {
        source: RestoreSource::Snapshot(Path::new("/backup")),
        name: "m",
        cluster: &InitialCluster::parse("m=http://m:2380").unwrap(),
        token: &bump_revision.to_string(),
        data_dir: Path::new(data_dir),
        wal_dir: wal_dir.map(Path::new),
        adopts_directory: false,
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
        with_plan(path, None, bump, |plan| restore(&storage, plan)).unwrap();
    }
    disk
}

fn replace(disk: &Simulator) -> Result<(), InPlaceError> {
    with_plan("/data", None, 7, |plan| restore_in_place(disk, plan, None).map(drop))
}

fn files(disk: &Simulator, member: &str) -> Files {
    files_in(disk, member, &format!("{member}/wal"))
}

/// Returns what etcd reads: the files in `member/snap`, and those directly in `wal`.
fn files_in(disk: &Simulator, member: &str, wal: &str) -> Files {
    let mut files = Files::new();
    for (part, directory) in [("snap", Path::new(member).join("snap")), ("wal", wal.into())] {
        for entry in disk.list(&directory).unwrap().into_iter().filter(|it| !it.is_dir) {
            let file = disk.open(&directory.join(&entry.name), Open::Read).unwrap();
            let mut bytes = vec![0; file.length().unwrap() as usize];
            file.read_at(&mut bytes, 0).unwrap();
            files.insert(Path::new(part).join(entry.name), bytes);
        }
    }
    files
}

/// Like [`prepared`], with the old WAL in `/log`, and a second segment.
fn prepared_with_separate_wal(seed: u64) -> Simulator {
    let disk = prepared(seed);
    disk.rename(Path::new("/data/member/wal"), Path::new("/log")).unwrap();
    let second = Path::new("/log/0000000000000001-0000000000000009.wal");
    let file = disk.open(second, Open::New(0o600)).unwrap();
    file.write_at(b"second", 0).unwrap();
    file.sync_all().unwrap();
    for directory in ["/log", "/data/member", "/"] {
        disk.sync_dir(Path::new(directory)).unwrap();
    }
    disk
}

fn replace_both(disk: &Simulator) -> Result<(), InPlaceError> {
    settle_interrupted(disk, Path::new("/data"), Some(Path::new("/log")))?;
    let restore = |plan: &Restore<'_>| restore_in_place(disk, plan, None);
    with_plan("/data", Some("/log"), 7, restore).map(drop)
}

/// Returns what etcd would start with, or `None` if it cannot start.
fn served(disk: &Simulator) -> Option<Files> {
    let is_directory = disk.kind(Path::new("/data/member")).unwrap().unwrap();
    is_directory.then(|| files_in(disk, "/data/member", "/log"))
}

#[test]
fn separate_wal_is_never_mixed_and_the_same_command_finishes_the_restore() {
    each_seed(0..crate::sweep::seeds(2), |seed| {
        let start = prepared_with_separate_wal(seed);
        let (old, new) = (served(&start).unwrap(), files(&start, "/plain/member"));
        let undisturbed = start.after_power_loss();
        replace_both(&undisturbed).unwrap();
        let mut blocked = 0;
        for at in 0..=undisturbed.operations() {
            for fault in [None, Some(DiskFault::NoSpace), Some(DiskFault::Io)] {
                let disk = start.after_power_loss();
                fault.map_or_else(|| disk.stop_at(at), |fault| disk.fail_at(at, fault));
                let outcome = replace_both(&disk);
                for after in [disk.after_kill(), disk.after_power_loss()] {
                    let story = || format!("{fault:?} at {at}: {}", disk.story());
                    let found = served(&after);
                    let is_unfinished = found.is_none() || found.as_ref() == Some(&old);
                    let is_new = found.as_ref() == Some(&new);
                    assert!(is_new || is_unfinished && outcome.is_err(), "{}", story());
                    if found.is_none() && fault.is_none() {
                        blocked += 1;
                        interrupt_each_step_of_the_rollback(&after, &old);
                    }
                    replace_both(&after).unwrap_or_else(|error| panic!("{error}: {}", story()));
                    assert!(served(&after).as_ref() == Some(&new), "{}", story());
                    let kept = files_in(&after, "/data/member.old", "/log/member.old");
                    assert!(kept == old, "{}", story());
                }
            }
        }
        assert!(blocked > 0);
    });
}

fn interrupt_each_step_of_the_rollback(blocked: &Simulator, old: &Files) {
    let undo = |disk: &Simulator| settle_interrupted(disk, "/data".as_ref(), Some("/log".as_ref()));
    let undisturbed = blocked.after_kill();
    undo(&undisturbed).unwrap();
    for at in 0..=undisturbed.operations() {
        let disk = blocked.after_kill();
        disk.stop_at(at);
        _ = undo(&disk);
        let after = disk.after_power_loss();
        assert!(served(&after).is_none_or(|found| found == *old), "{}", disk.story());
        undo(&after).unwrap();
        assert!(served(&after).as_ref() == Some(old), "{}", disk.story());
    }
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
            for fault in
                [None, Some(DiskFault::NoSpace), Some(DiskFault::Short), Some(DiskFault::Io)]
            {
                let disk = start.after_power_loss();
                fault.map_or_else(|| disk.stop_at(at), |fault| disk.fail_at(at, fault));
                let outcome = replace(&disk);
                for after in [disk.after_kill(), disk.after_power_loss()] {
                    let member = files(&after, "/data/member");
                    let is_whole = if member == new {
                        files(&after, "/data/member.old") == old
                    } else {
                        member == old && outcome.is_err()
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

#[test]
fn interrupted_undo_never_mixes_the_data_and_can_be_repeated() {
    each_seed(0..2, |seed| {
        for wal in [None, Some("/log")] {
            let start =
                if wal.is_some() { prepared_with_separate_wal(seed) } else { prepared(seed) };
            let served = |disk: &Simulator| {
                let is_directory = disk.kind(Path::new("/data/member")).unwrap().unwrap();
                is_directory
                    .then(|| files_in(disk, "/data/member", wal.unwrap_or("/data/member/wal")))
            };
            let old = served(&start);
            with_plan("/data", wal, 7, |plan| restore_in_place(&start, plan, None)).unwrap();
            let new = served(&start);
            let undo = |disk: &Simulator| {
                let data_dir = Path::new("/data");
                settle_interrupted(disk, data_dir, wal.map(Path::new))?;
                if disk.exists(&data_dir.join("member.old"))? {
                    undo_restore(disk, data_dir, wal.map(Path::new), "member.old")?;
                }
                Ok::<_, InPlaceError>(())
            };
            let undisturbed = start.after_power_loss();
            undo(&undisturbed).unwrap();
            for at in 0..=undisturbed.operations() {
                for fault in [None, Some(DiskFault::NoSpace), Some(DiskFault::Io)] {
                    let disk = start.after_power_loss();
                    fault.map_or_else(|| disk.stop_at(at), |fault| disk.fail_at(at, fault));
                    let outcome = undo(&disk);
                    for after in [disk.after_kill(), disk.after_power_loss()] {
                        let story = || format!("{fault:?} at {at}: {}", disk.story());
                        let found = served(&after);
                        let is_unfinished = found.is_none() || found == new;
                        assert!(found == old || is_unfinished && outcome.is_err(), "{}", story());
                        undo(&after).unwrap_or_else(|error| panic!("{error}: {}", story()));
                        assert!(served(&after) == old, "{}", story());
                        let log = wal.map_or("/data/member.undone/wal", |_| "/log/member.undone");
                        let kept = files_in(&after, "/data/member.undone", log);
                        assert!(Some(kept) == new, "{}", story());
                    }
                }
            }
        }
    });
}
