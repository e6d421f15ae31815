//! Restoring from a data directory, into a prepared volume, and from damaged input.

use std::fs::{self, File};
use std::os::unix::fs::{MetadataExt, chown, symlink};
use std::sync::Arc;

use etcdkit::disk::{OnDisk, Storage};
use etcdkit::testing::pb::write::Release;
use etcdkit::testing::wal;

use super::sandbox::{FIRST_SEGMENT, OfflineSandbox, SNAPSHOT};
use crate::support::database::set;
use crate::support::shell::bash;

const RESTORE: &str = "ekutl snapshot restore input --data-dir new";

fn assert_has_acknowledged_writes(sandbox: &OfflineSandbox, source: &str) {
    let served = fs::read(sandbox.path("input/get-all.json")).unwrap();
    let served: serde_json::Value = serde_json::from_slice(&served).unwrap();
    let found = sandbox.succeeds(&format!("ekutl get '' --prefix -w json {source}")).json_lines();
    assert!(served["kvs"].is_array());
    assert_eq!(found[0]["kvs"], served["kvs"]);
}

#[test]
fn data_directory_is_restored_with_its_wal() {
    for name in ["killed-3.5", "killed-3.7"] {
        let sandbox = OfflineSandbox::with_input(name);
        sandbox.succeeds(RESTORE);
        assert_has_acknowledged_writes(&sandbox, "new");
        sandbox.succeeds("ekutl verify new");
    }
}

#[test]
fn database_file_is_restored_with_the_wal_beside_it() {
    let sandbox = OfflineSandbox::with_input("killed-3.7");
    sandbox
        .succeeds("ekutl snapshot restore input/member/snap/db --skip-hash-check --data-dir new");
    assert_has_acknowledged_writes(&sandbox, "new");
}

#[test]
fn running_member_can_be_replayed_but_not_restored() {
    let sandbox = OfflineSandbox::with_input("killed-3.7");
    let database = File::open(sandbox.path("input/member/snap/db")).unwrap();
    database.lock().unwrap();
    assert_has_acknowledged_writes(&sandbox, "--replay input");
    sandbox.fails(RESTORE, 1, "ekctl snapshot save");
}

#[test]
fn separate_wal_directory_has_a_flag() {
    let sandbox = OfflineSandbox::with_input("data-3.7");
    fs::rename(sandbox.path("input/member/wal"), sandbox.path("log")).unwrap();
    let migrate = "ekutl migrate --data-dir input --force --target-version 3.6";
    for (line, flag) in [(RESTORE, "--source-wal-dir"), (migrate, "--wal-dir")] {
        sandbox.fails(line, 1, flag);
        sandbox.succeeds(&format!("{line} {flag} log"));
    }
    assert!(sandbox.succeeds("ekutl snapshot status input").stdout.ends_with("3.6.0\n"));
}

#[test]
fn prepared_volume_keeps_its_owner_and_lost_and_found_also_as_root() {
    let sandbox = OfflineSandbox::with_input(SNAPSHOT);
    fs::create_dir_all(sandbox.path("new/lost+found")).unwrap();
    if rustix::process::geteuid().is_root() {
        chown(sandbox.path("new"), Some(65534), Some(65534)).unwrap();
    }
    sandbox.fails("etcdutl snapshot restore input --data-dir new", 1, "not empty");
    sandbox.succeeds(&format!("{RESTORE} --wal-dir disk/log"));
    let owner = |name: &str| sandbox.path(name).metadata().unwrap().uid();
    let segment = FIRST_SEGMENT.replace("member/wal", "disk/log");
    for name in ["new/member", "new/member/snap/db", "disk", "disk/log", &segment] {
        assert_eq!(owner(name), owner("new"), "{name}");
    }
    assert_eq!(owner("new/lost+found"), owner("input"));
}

#[test]
fn damaged_snapshot_points_to_a_recovery() {
    let check = |damage: &dyn Fn(&mut Vec<u8>), message: &str| {
        let sandbox = OfflineSandbox::with_input(SNAPSHOT);
        sandbox.edit("input", damage);
        let stderr = sandbox.fails(RESTORE, 1, message).stderr;
        let has_hint =
            stderr.contains("`ekutl doctor input`") || stderr.contains("`ekutl salvage input");
        assert!(has_hint && !stderr.contains("skip"), "{stderr}");
        assert!(!sandbox.path("new").exists());
    };
    for length in [10_000, 8192, 8192 + 32, 40_980] {
        let message = format!("input is truncated: expected 40992 bytes, found {length}");
        check(&|bytes| bytes.truncate(length), &message);
    }
    check(&|bytes| bytes[20_000] ^= 1, "the SHA-256 at the end does not match");
    check(&|bytes| *bytes = vec![7; 9000], "no valid meta page");
}

#[test]
fn corrupt_wal_is_not_mistaken_for_a_torn_one() {
    let damages: [fn(&mut [u8]); 3] =
        [|frame| frame[4] ^= 1, |frame| frame[..8].fill(0), |frame| frame[..700].fill(0)];
    for damage in damages {
        let sandbox = OfflineSandbox::with_input("killed-3.7");
        let entries = sandbox.succeeds("ek-dump-logs input -w json").json_lines();
        let offset = entries[entries.len() / 3]["offset"].as_u64().unwrap() as usize;
        let segment = format!("input/{FIRST_SEGMENT}");
        sandbox.edit(&segment, |bytes| damage(&mut bytes[offset..]));
        let before = fs::read(sandbox.path(&segment)).unwrap();
        sandbox.fails(RESTORE, 1, "ekutl salvage input ");

        let storage: Arc<dyn Storage> = Arc::new(OnDisk::default());
        let (directory, options) =
            (sandbox.path("input/member/wal"), wal::Options::new(Release::V3_7));
        let error =
            wal::open(&storage, &directory, wal::Start::default(), 0, &options).unwrap_err();
        assert!(error.to_string().contains("nothing was changed"), "{error}");
        assert!(fs::read(sandbox.path(&segment)).unwrap() == before);
        assert_eq!(fs::read_dir(directory).unwrap().count(), 1);
    }
}

#[test]
fn common_mistakes_get_a_hint() {
    let sandbox = OfflineSandbox::with_input(SNAPSHOT);
    sandbox.fails(&format!("{RESTORE} --name m1"), 1, "--initial-cluster m1=PEER_URL");
    sandbox.edit("input", |bytes| *bytes = zstd::encode_all(&bytes[..], 1).unwrap()[..1000].into());
    sandbox.fails(RESTORE, 1, "ekutl salvage part.db");
}

#[test]
fn hole_after_the_last_page_is_not_copied() {
    let sandbox = OfflineSandbox::with_input("data-3.7/member/snap/db");
    File::options().write(true).open(sandbox.path("input")).unwrap().set_len(1 << 30).unwrap();
    sandbox.succeeds(&format!("{RESTORE} --skip-hash-check"));
    assert!(sandbox.path("new/member/snap/db").metadata().unwrap().len() < 64 << 20);
    sandbox.succeeds("ekutl verify new");
}

#[test]
fn defrag_keeps_a_linked_database_on_its_volume() {
    let sandbox = OfflineSandbox::with_input("data-3.6");
    let (link, target) = (sandbox.path("input/member/snap/db"), sandbox.path("db"));
    fs::rename(&link, &target).unwrap();
    symlink(&target, &link).unwrap();
    let before = target.metadata().unwrap().len();
    sandbox.succeeds("ekutl defrag --data-dir input");
    assert!(link.is_symlink() && target.metadata().unwrap().len() < before);
}

#[test]
fn restored_alarm_is_reported_with_a_command_that_clears_it() {
    for (kind, name) in [(1, "NOSPACE"), (2, "CORRUPT")] {
        let sandbox = OfflineSandbox::with_input("killed-3.7");
        // An AlarmMember of member 7, which the new cluster does not have.
        set(&sandbox.path("input/member/snap/db"), "alarm", &[8, 7, 16, kind], Some(b""));
        let stderr = sandbox.succeeds(RESTORE).stderr;
        assert!(stderr.contains(&format!("active {name} alarm")), "{stderr}");
        let disarm = stderr.split('`').nth(1).unwrap();
        let disarm = disarm.replace("--endpoints CLIENT_URLS", "");
        let script = format!("! ekctl put a b && {disarm} && ekctl put a b");
        let stdout =
            bash(&sandbox.path(""), &format!("ekd run --data-dir new -- sh -c '{script}'"));
        assert!(stdout.ends_with("OK\n"), "{stdout}");
    }
}
