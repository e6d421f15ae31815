//! `ekutl doctor` on members of a cluster. `live::doctors` runs the advice on real etcd.

use etcdkit::inspect::{Opening, members};
use etcdkit::pb::etcdserverpb::{AlarmMember, AlarmType};
use prost::Message;
use serde_json::{Value, json};

use super::workspace::{DB, Workspace};
use crate::server::recover::set;
use crate::support::fixtures::fixture;

#[test]
fn corrupt_alarm_for_another_member_does_not_remove_this_one() {
    let listed = members(&fixture("data-3.5"), None, &Opening::default()).unwrap().log.unwrap();
    assert!(listed.members.len() > 1);
    for (member_id, facts) in listed.members {
        let (work, name) = (Workspace::fixture("data-3.5"), facts.name.unwrap());
        let alarm = AlarmMember { member_id, alarm: AlarmType::Corrupt.into() };
        set(&work.path(DB), "alarm", &alarm.encode_to_vec(), Some(b""));
        let diagnosis = work.json(0, "ekutl doctor data");
        assert!(diagnosis["warnings"][0].as_str().unwrap().ends_with(&name), "{diagnosis}");
        let steps = diagnosis["steps"].to_string();
        assert_eq!(steps.contains("member remove"), name == "m0", "{steps}");
        assert!(steps.contains("alarm disarm"), "{steps}");
    }
}

#[test]
fn restored_revision_does_not_go_back() {
    let work = Workspace::fixture("data-3.6").purged(408);
    std::fs::remove_file(work.path(DB)).unwrap();
    let commands = work.json(1, "ekutl doctor data")["steps"][0]["commands"].take();
    work.expect(1, commands[0].as_str().unwrap());
    work.expect(0, commands[1].as_str().unwrap());
    let reply = work.json(0, "ekd run --data-dir data.restored -- ekctl get any");
    // etcd left the fixture at revision 711.
    assert!(reply["header"]["revision"].as_i64().unwrap() > 711, "{reply}");
}

#[test]
fn copies_of_one_member_are_not_a_quorum() {
    let work = Workspace::fixture("data-3.5");
    let report = work.json(0, "cp -R data copy; tar czf data.tgz data; ekutl doctor data.tgz copy");
    assert_eq!((&report["keep"], &report["differences"]), (&json!("data.tgz"), &json!([])));
    assert_eq!(
        report["steps"][1]["commands"][0],
        "ekutl salvage data.tgz --out data.tgz.salvaged.db"
    );
}

#[test]
fn directories_of_different_clusters_are_not_ranked() {
    let (work, other) = (Workspace::fixture("data-3.5"), Workspace::fixture("data-3.6"));
    let report = work.json(1, &format!("ekutl doctor data '{}'", other.path("data").display()));
    assert_eq!((&report["keep"], &report["steps"]), (&Value::Null, &json!([])));
    assert!(report["summary"].to_string().contains("different clusters"), "{report}");
}

#[test]
fn comparison_rejects_what_is_not_a_data_directory() {
    let work = Workspace::fixture("data-3.5");
    for (code, arguments, text) in [
        (128, DB, "is not a data directory"),
        (128, "data --wal-dir data/member/wal", "--wal-dir is for one data directory"),
        (2, "missing", "missing"),
    ] {
        let ran = work.expect(code, &format!("ekutl doctor data {arguments}"));
        assert!(ran.stderr.contains(text) && ran.stdout.is_empty(), "{ran:?}");
    }
}
