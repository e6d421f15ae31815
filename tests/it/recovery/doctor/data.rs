//! `ekutl doctor`: its predictions, and the effect of the commands that it recommends.

use std::fs;

use etcdkit::pb::etcdserverpb::{AlarmRequest, LeaseGrantRequest};
use etcdkit::testing::server::WriteRequest;
use serde_json::{Value, json};

use crate::recovery::workspace::{DB, PAGE, WAL, Workspace, pairs};
use crate::support::advice::{self, accept_loss};
use crate::support::database::set;
use crate::support::node::put;

const SNAP: &str = "data/member/snap/0000000000000002-00000000000002ca.snap";

fn commands(diagnosis: &Value, step: usize) -> Vec<String> {
    advice::offline_commands(&diagnosis["steps"][step])
}

/// Runs the `ekctl` commands of the first step between two lines, on a server with another port.
fn run_online(work: &Workspace, diagnosis: &Value, before: &str, after: &str) {
    let mut script = format!("{before}\n");
    for command in advice::commands(&diagnosis["steps"][0]) {
        script += &format!("{}\n", command.split_once(" --endpoints ").unwrap().0);
    }
    fs::write(work.path("script"), script + after).unwrap();
    work.expect(0, "ekd run --data-dir data -- sh -e script");
}

#[test]
fn healthy_directories_need_nothing() {
    for name in ["data-3.4", "data-3.5", "data-3.6", "data-3.7", "killed-3.5", "killed-3.7"] {
        let diagnosis = Workspace::fixture(name).json(0, "ekutl doctor data");
        assert_eq!([&diagnosis["verdict"], &diagnosis["start"]], ["sound", "starts"], "{name}");
        assert_eq!(diagnosis["etcdVersion"], name[name.len() - 3..]);
        assert_eq!(diagnosis["steps"], json!([]), "{name}");
    }
}

#[test]
fn recommended_salvage_yields_a_working_directory() {
    type Damage = fn(&mut Vec<u8>);
    let cases: [(&str, Damage, &str, i32); 4] = [
        (DB, |db| db[..2 * PAGE].fill(0), "fails", 0),
        (DB, |db| db[..PAGE].fill(0), "starts", 0),
        (WAL, |wal| wal[3090] ^= 1, "fails", 0),
        (WAL, |wal| wal.truncate(90_000), "hangs", 1),
    ];
    for (file, damage, start, exit) in cases {
        let work = Workspace::fixture("data-3.6");
        let keys = work.keys("data");
        work.edit(file, damage);
        fs::rename(work.path("data"), work.path("it's; data")).unwrap();
        let diagnosis = work.json(1, "ekutl doctor it*data");
        assert_eq!(diagnosis["start"], start, "{diagnosis}");
        let [salvage, restore] = &commands(&diagnosis, 0)[..] else { panic!("{diagnosis}") };
        // The files cannot show what the lost end of a WAL held.
        work.expect(exit, salvage);
        if exit != 0 {
            work.expect(0, &accept_loss(salvage));
        }
        work.expect(0, restore);
        work.expect(0, "ekutl doctor it*data");
        assert_eq!(work.json(0, "ekd run --from it*data -- ekctl get '' --from-key")["kvs"], keys);
    }
}

#[test]
fn damaged_snap_file_is_set_aside() {
    let work = Workspace::fixture("data-3.6");
    work.edit(SNAP, |snap| snap[3000] ^= 4);
    let diagnosis = work.json(1, "ekutl doctor data");
    assert_eq!(diagnosis["causeIds"], json!(["damaged-snap-file"]));
    assert_eq!(commands(&diagnosis, 0), [format!("mv {SNAP} {SNAP}.broken")]);
    work.expect(0, &commands(&diagnosis, 0)[0]);
    work.expect(0, "ekutl doctor data");
}

#[test]
fn cluster_member_is_replaced_before_it_is_salvaged() {
    let work = Workspace::fixture("data-3.5");
    work.edit(DB, Vec::clear);
    let diagnosis = work.json(1, "ekutl doctor data");
    let plan = advice::commands(&diagnosis["steps"][0]);
    let [_, remove, add, rename, ..] = &plan[..] else { panic!("{diagnosis}") };
    assert!(
        remove.starts_with("ekctl member remove ")
            && remove.ends_with(" --if-safe --endpoints CLIENT_URLS"),
        "{remove}"
    );
    assert_eq!(rename, "mv data/member data/member.old");
    assert!(add.contains(" member add m0 --peer-urls http://"), "{add}");
    assert_eq!(
        commands(&diagnosis, 1)[0],
        "ekutl salvage data --on-loss stop --out data/salvaged.db"
    );
}

#[test]
fn versions_and_v2_entries_block_a_start() {
    let work = Workspace::fixture("killed-3.5");
    assert_eq!(work.json(0, "ekutl doctor data")["upgradeBlockers"].to_string(), "[]");
    work.expect(0, "ekutl doctor data --etcd-version v3.6.14");
    for version in ["3.4", "3.7"] {
        let diagnosis = work.json(1, &format!("ekutl doctor data --etcd-version {version}"));
        assert_eq!([&diagnosis["verdict"], &diagnosis["start"]], ["sound", "fails"]);
    }
    work.expect(128, "ekutl doctor data --etcd-version 2.3");
    work.expect(2, "ekutl doctor missing");
}

#[test]
fn recommended_commands_clear_nospace() {
    let alarm = WriteRequest::Alarm(AlarmRequest { action: 1, member_id: 1, alarm: 1 });
    let work = Workspace::serving([put("a", "1"), put("a", "2"), alarm]);
    let diagnosis = work.json(0, "ekutl doctor data");
    assert_eq!(diagnosis["alarms"], json!(["NOSPACE"]));
    run_online(&work, &diagnosis, "if ekctl put b 1; then exit 9; fi", "ekctl put b 1");
    assert_eq!(work.json(0, "ekutl doctor data")["alarms"], json!([]));
}

#[test]
fn compaction_follows_a_backup_and_needs_a_confirmed_address() {
    let alarm = WriteRequest::Alarm(AlarmRequest { action: 1, member_id: 1, alarm: 1 });
    let work = Workspace::serving([put("a", "1"), put("a", "2"), alarm]);
    let plan =
        work.json(0, "ekd run --data-dir data -- true; ekutl doctor data")["steps"].to_string();
    assert!(plan.contains("defrag --compact --disarm --command-timeout"), "{plan}");
    work.expect(0, "ekd run --data-dir data -- ekctl compaction 2 --physical");
    work.expect(0, "printf 'ETCD_%s\n' DATA_DIR=$PWD/data {LISTEN,ADVERTISE}_CLIENT_URLS=http://127.0.0.1:1 >etcd.env");
    for (input, address) in [("data", "CLIENT_URLS"), ("--config etcd.env", "http://127.0.0.1:1")] {
        let report = work.json(0, &format!("ekutl doctor {input}"));
        let plan = advice::commands(report["steps"].as_array().unwrap().last().unwrap());
        assert!(
            plan[1].starts_with("ekctl endpoint status --member=")
                && plan[2].starts_with("ekctl snapshot save ")
                && plan[3].starts_with("ekctl defrag --if 'used<")
                && plan[4].starts_with("ekctl defrag --compact --disarm --if 'size>"),
            "{plan:#?}"
        );
        assert!(plan.iter().all(|it| it.ends_with(address)), "{plan:#?}");
    }
}

#[test]
fn live_keys_that_fill_the_quota_are_named_and_not_compacted() {
    let work = Workspace::fixture("data-3.6");
    let fill = "head -c 200000 /dev/zero | tr -c x x >value; n=0; \
        while ekctl put /registry/events/$((n += 1)) <value; do :; done";
    work.expect(
        0,
        &format!("ekd run --data-dir full --quota-backend-bytes 8000000 -- sh -c '{fill}'"),
    );
    work.expect(0, "ekutl defrag full");
    let report = work.json(0, "ekutl doctor full");
    assert!(report["warnings"].to_string().contains("under /registry/events/"), "{report:#}");
    assert!(!report["steps"].to_string().contains("defrag"), "{report:#}");
}

#[test]
fn recommended_defrag_removes_fragmentation() {
    let work = Workspace::fixture("data-3.6");
    let free = |megabytes: usize| {
        set(&work.path(DB), "meta", b"filler", Some(&vec![1; megabytes << 20]));
        set(&work.path(DB), "meta", b"filler", None);
        work.json(0, "ekutl doctor data")
    };
    assert_eq!(free(4)["steps"], json!([]));
    run_online(&work, &free(100), "", "");
    assert!(work.json(0, "ekutl doctor data")["freeBytes"].as_u64().unwrap() < 100_000);
}

#[test]
fn risk_includes_a_lost_end_of_the_wal() {
    let work = Workspace::fixture("data-3.6");
    fs::remove_file(work.path(DB)).unwrap();
    work.edit(WAL, |wal| wal[80_000..].fill(0));
    let diagnosis = work.json(1, "ekutl doctor data");
    assert_eq!(diagnosis["causes"][1], "member/snap/db: expected the database, found no such file");
    assert!(diagnosis["risk"].to_string().contains("but entry 714 was committed"), "{diagnosis}");
}

#[test]
fn snap_file_gives_the_version_without_a_database() {
    let work = Workspace::archived("reused-root-purged-3.5.1");
    fs::remove_file(work.path(DB)).unwrap();
    assert_eq!(work.json(1, "ekutl doctor data")["etcdVersion"], "3.5");
}

#[test]
fn truncated_snapshot_names_the_flags_that_help() {
    let work = Workspace::fixture("data-3.6");
    work.salvage(0, "data");
    work.edit("out.db", |file| file.truncate(file.len() - 32));
    let diagnosis = work.json(1, "ekutl doctor out.db");
    assert!(diagnosis["causes"].to_string().contains("--skip-hash-check"), "{diagnosis}");
    assert_eq!(diagnosis["warnings"], json!([]));
    work.edit("out.db", |file| file.truncate(4 * PAGE));
    let warnings = work.json(1, "ekutl doctor out.db")["warnings"].to_string();
    assert!(warnings.contains("3.7 is assumed; set yours with --etcd-version"), "{warnings}");
}

#[test]
fn index_just_beyond_the_wal_only_delays_the_start() {
    for (excess, start) in [(3, "starts"), (6, "unknown"), (20, "hangs")] {
        let work = Workspace::serving([]);
        let index = (work.serve([]) + excess).to_be_bytes();
        crate::support::database::set(&work.path(DB), "meta", b"consistent_index", Some(&index));
        let report = work.json(1, "ekutl doctor data");
        assert_eq!([&report["verdict"], &report["start"]], ["damaged", start]);
        assert!(report["steps"][0].to_string().contains("ekutl salvage"), "{report}");
    }
}

#[test]
fn commands_work_for_an_owner_who_cannot_write_to_the_parent() {
    let work = Workspace::fixture("data-3.6");
    work.edit(DB, |db| db[..2 * PAGE].fill(0));
    // Without this capability, root has the rights of an ordinary owner.
    let owner = if rustix::process::geteuid().is_root() {
        "setpriv --bounding-set -dac_override"
    } else {
        ""
    };
    work.expect(0, "mkdir lib; mv data lib/etcd; chmod 555 lib");
    let diagnosis = work.json(1, &format!("{owner} ekutl doctor lib/etcd"));
    let outcomes =
        commands(&diagnosis, 0).into_iter().map(|line| work.run(&format!("{owner} {line}")));
    let codes: Vec<_> = outcomes.map(|outcome| outcome.code).collect();
    work.expect(0, "chmod 755 lib");
    assert_eq!(codes, [0, 0], "{diagnosis}");
    work.expect(0, "ekutl verify lib/etcd");
}

#[test]
fn only_member_with_a_new_wal_is_salvaged_under_its_own_name() {
    let work = Workspace::serving([]);
    let old = Workspace::fixture("data-3.6");
    fs::copy(old.path(DB), work.path(DB)).unwrap();
    let diagnosis = work.json(1, "ekutl doctor data");
    let [salvage, restore] = &commands(&diagnosis, 0)[..] else { panic!("{diagnosis}") };
    assert!(restore.contains(" --name default --initial-cluster default="), "{restore}");
    assert_eq!(diagnosis["warnings"], json!([]));
    work.expect(0, &accept_loss(salvage));
    work.expect(0, restore);
    assert_eq!(pairs(&work.keys("data")), pairs(&old.keys("data")));
}

#[test]
fn directory_of_etcd_2_is_sent_to_its_own_version() {
    let work = Workspace::fixture("data-3.4").rewritten(|records| {
        for data in records.iter_mut().map(|record| &mut record.data) {
            if let Some(at) = data.windows(5).position(|bytes| bytes == b"3.4.0") {
                data[at..at + 5].copy_from_slice(b"2.3.0");
            }
        }
    });
    work.expect(0, &format!("rm -f {DB} data/member/snap/*.snap"));
    let diagnosis = work.json(1, "ekutl doctor data");
    let step = diagnosis["steps"][0]["description"].as_str().unwrap();
    assert!(step.starts_with("Start etcd 2.3."), "{diagnosis}");
    assert!(!diagnosis["warnings"].to_string().contains("assumed"), "{diagnosis}");
}

#[test]
fn leases_are_named_only_if_they_take_a_notable_share() {
    let grants = (1..=2000).map(|id| WriteRequest::LeaseGrant(LeaseGrantRequest { id, ttl: 9000 }));
    let work = Workspace::serving(grants);
    let online = "ekd run --data-dir data -- ekctl";
    let commands = [
        "ekutl top data",
        "ekutl doctor data",
        &format!("{online} top"),
        &format!("{online} doctor"),
    ];
    for command in commands {
        assert!(work.expect(0, command).stdout.contains("2000 leases"), "{command}");
    }
    work.serve([put("large", &"x".repeat(1 << 20))]);
    for command in commands {
        assert!(!work.expect(0, command).stdout.contains("leases"), "{command}");
    }
    assert_eq!(work.json(0, "ekutl top data")["leases"]["count"], 2000);
}

#[test]
fn quiet_member_of_3_4_is_sound() {
    assert_eq!(Workspace::archived("quiet-3.4").json(0, "ekutl doctor data")["verdict"], "sound");
}

#[test]
fn cut_wal_record_needs_a_release_that_repairs_it() {
    // Only a database with the last entry shows that the file lost no more than one record.
    for (fixture, code, verdict) in [("data-3.5", 0, "torn"), ("killed-3.5", 2, "unknown")] {
        let work = Workspace::fixture(fixture).rewritten(|records| {
            records.push(crate::support::wal_records::entry(0, 99, 9999, &[b'x'; 500]));
        });
        work.edit(WAL, |wal| {
            wal.truncate(wal.iter().rposition(|byte| *byte == b'x').unwrap() - 100)
        });
        assert_eq!(work.json(code, "ekutl doctor data --etcd-version 3.5.7")["verdict"], verdict);
        let report = work.json(1, "ekutl doctor data --etcd-version 3.5.5");
        assert!(report["steps"].to_string().contains("3.5.7"), "{report}");
    }
}

#[test]
fn downgrade_advice_fits_the_stored_version() {
    for (fixture, older, advice) in [
        ("killed-3.5", "3.4", "--next-cluster-version-compatible"),
        ("data-3.6", "3.5", "ekctl downgrade enable"),
    ] {
        let line = format!("ekutl doctor data --etcd-version {older}");
        let report = Workspace::fixture(fixture).json(1, &line);
        assert!(report["steps"].to_string().contains(advice), "{report}");
    }
}

#[test]
fn running_member_without_a_visible_wal_needs_only_the_flag() {
    let work = Workspace::fixture("data-3.6");
    work.expect(0, "mv data/member/wal log");
    // A server holds the lock of its database, and has a segment open.
    let database = fs::File::open(work.path(DB)).unwrap();
    database.lock().unwrap();
    let name = WAL.rsplit('/').next().unwrap();
    let _segment = fs::File::open(work.path("log").join(name)).unwrap();

    assert!(work.expect(2, "ekutl verify data").stdout.contains("--wal-dir"));
    let report = work.json(2, "ekutl doctor data");
    assert_eq!([&report["verdict"], &report["start"]], ["unknown", "unknown"]);
    let [step] = &report["steps"].as_array().unwrap()[..] else { panic!("{report}") };
    assert!(step["description"].to_string().contains("--wal-dir") && step["then"].is_null());
    assert!(work.expect(2, "ekutl doctor --quorum-lost data").stdout.contains("--wal-dir"));
    work.expect(0, "ekutl doctor data --wal-dir log");
}

#[test]
fn old_wal_that_the_running_server_has_not_locked_is_no_damage() {
    let work = Workspace::fixture("data-3.6").rewritten(|records| records.truncate(100));
    work.expect(1, "ekutl verify data");
    let database = fs::File::open(work.path(DB)).unwrap();
    database.lock().unwrap();
    assert!(work.expect(2, "ekutl verify data").stdout.contains("--wal-dir"));
    let steps = work.json(2, "ekutl doctor data")["steps"].to_string();
    assert!(steps.contains("--wal-dir") && !steps.contains("salvage"), "{steps}");
}
