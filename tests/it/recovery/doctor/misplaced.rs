//! `ekutl doctor` on a WAL or a data directory that is not where etcd looks.

use etcdkit::testing::server::WriteRequest;
use serde_json::json;

use super::node::write;
use crate::recovery::workspace::{DB, Workspace, delete};
use crate::support::requests;

const FORMS: [&str; 2] = ["ekutl doctor data --wal-dir wal", "ekutl doctor --config etcd.yaml"];

fn configure(work: &Workspace, keys: &[(&str, &str)]) {
    let line = |(key, name): &(&str, &str)| format!("{key}: {}\n", work.path(name).display());
    write(work, "etcd.yaml", &keys.iter().map(line).collect::<String>());
}

/// Returns a member that put a key, was backed up, and deleted the key. Its WAL is in `wal`, and
/// `stale` has the WAL from the time of the backup.
fn member_with_separate_wal() -> Workspace {
    let work = Workspace::serving([WriteRequest::Put(requests::put("color", "green"))]);
    work.expect(0, &format!("cp {DB} backup.db; cp -r data/member/wal stale"));
    work.serve([delete("color", "")]);
    work.expect(0, "mv data/member/wal wal");
    configure(&work, &[("data-dir", "data"), ("wal-dir", "wal")]);
    work
}

#[track_caller]
fn assert_no_findings(work: &Workspace) {
    for doctor in FORMS {
        let report = work.json(0, doctor);
        assert_eq!([&report["causes"], &report["warnings"]], [&json!([]); 2], "{doctor}");
    }
}

#[test]
fn old_wal_beside_a_restored_database_is_a_cause() {
    let work = member_with_separate_wal();
    work.expect(
        0,
        "rm -r data; ekutl snapshot restore backup.db --skip-hash-check --data-dir data",
    );
    for doctor in FORMS {
        let report = work.json(1, doctor);
        assert_eq!(report["causeIds"], json!(["wrong-wal-dir"]), "{report:#}");
        assert_eq!(report["upgradeBlockers"], json!([]));
        assert!(work.expect(1, doctor).stdout.contains("would start, but needs a repair"));
        assert!(report["causes"].to_string().contains("data/member/wal; etcd would use the old"));
    }
    work.expect(0, "mkdir old; mv wal/* old; mv data/member/wal/* wal");
    assert_no_findings(&work);
}

#[test]
fn restore_with_its_own_separate_wal_has_no_findings() {
    let work = member_with_separate_wal();
    let restore = "ekutl snapshot restore backup.db --skip-hash-check --data-dir data";
    work.expect(0, &format!("rm -r data wal; {restore} --wal-dir wal"));
    assert_no_findings(&work);
    work.expect(0, "cp -r wal data/member/wal");
    assert_no_findings(&work);
}

#[test]
fn stale_unused_wal_is_no_finding() {
    let work = member_with_separate_wal();
    work.expect(0, "cp -r stale data/member/wal");
    assert_no_findings(&work);
    // After a crash, the database can lack every write since that copy.
    work.expect(0, &format!("cp backup.db {DB}"));
    assert_no_findings(&work);
}

#[test]
fn old_wal_of_another_cluster_id_gets_the_same_advice() {
    let work = member_with_separate_wal();
    let restore = "ekutl snapshot restore backup.db --skip-hash-check --initial-cluster-token new";
    work.expect(0, &format!("rm -r data; {restore} --data-dir data"));
    for doctor in FORMS {
        let report = work.json(1, doctor);
        assert_eq!(report["causeIds"][0], "wrong-wal-dir", "{report:#}");
        assert_eq!(report["steps"].as_array().unwrap().len(), 1, "{report:#}");
    }
}

#[test]
fn data_that_is_one_level_too_deep_is_named() {
    let work = Workspace::fixture("data-3.6");
    work.expect(0, "mkdir new; cp -r data new/etcd");
    configure(&work, &[("data-dir", "new")]);
    let names_it = |doctor: &str| {
        let report = work.run(&format!("{doctor} -w json")).stdout;
        report.contains("new/etcd/member, which is one level too deep")
    };
    assert!(names_it("ekutl doctor --config etcd.yaml"));
    work.run("ekutl doctor new").warns("did you mean new/etcd?");

    // etcd has started there, and has created an empty store.
    let empty = Workspace::serving([]);
    work.expect(0, &format!("cp -r {} new/", empty.path("data/member").display()));
    assert!(names_it("ekutl doctor --config etcd.yaml") && names_it("ekutl doctor new"));

    // Beside a member with keys, it is only an old copy. That also holds after damage.
    work.expect(0, "rm -r new/member; cp -r data/member new/");
    assert!(!names_it("ekutl doctor --config etcd.yaml") && !names_it("ekutl doctor new"));
    work.edit("new/member/snap/db", |database| database[..8192].fill(0));
    assert!(!names_it("ekutl doctor --config etcd.yaml") && !names_it("ekutl doctor new"));
}
