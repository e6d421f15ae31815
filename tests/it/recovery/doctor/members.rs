//! `ekutl doctor` on members of a cluster. `live::doctors` runs the advice on real etcd.

use etcdkit::inspect::{Opening, members};
use etcdkit::mvcc::Revision;
use etcdkit::pb::etcdserverpb::{
    AlarmMember, AlarmType, InternalRaftRequest, Metadata, RequestHeader,
};
use etcdkit::wal::Entry;
use prost::Message;
use serde_json::{Value, json};

use crate::recovery::workspace::{DB, PAGE, Workspace};
use crate::support::advice::{accept_loss, offline_commands};
use crate::support::database::set;
use crate::support::files::copy_dir;
use crate::support::fixtures::fixture;
use crate::support::requests;
use crate::support::wal_records::{entry, state};

/// Creates the voters `a`, `b` and `c`. Each has committed this many puts that `data` lacks.
fn three_voters(extra_puts: [u64; 3], user: &str) -> Workspace {
    voters_with_sender(extra_puts, user, 0)
}

fn voters_with_sender(extra_puts: [u64; 3], user: &str, auth_revision: u64) -> Workspace {
    let work = Workspace::fixture("data-3.5");
    let listed = members(&work.path("data"), None, &Opening::default()).unwrap().log.unwrap();
    let voters = listed.members.iter().filter(|(_, member)| !member.is_learner);
    for (((id, _), name), count) in voters.zip(["a", "b", "c"]).zip(extra_puts) {
        let member = work.rewritten(|records| {
            let metadata = records.iter_mut().find(|record| record.kind == 1).unwrap();
            let old = Metadata::decode(&metadata.data[..]).unwrap();
            metadata.data = Metadata { node_id: Some(*id), ..old }.encode_to_vec();
            let last = records.iter().rfind(|record| record.kind == 2).unwrap();
            let Entry { term, index, .. } = Entry::decode(&last.data).unwrap();
            for index in index + 1..=index + count {
                let request = InternalRaftRequest {
                    header: Some(RequestHeader { id: 1, username: user.into(), auth_revision }),
                    put: Some(requests::put(&format!("/acknowledged/{index}"), "x")),
                    ..Default::default()
                };
                records.push(entry(0, term + 1, index, &request.encode_to_vec()));
                records.push(state(term + 1, *id, index));
            }
        });
        copy_dir(&member.path("data"), &work.path(name));
    }
    work
}

/// Runs the first command of a report, and counts the extra puts in the snapshot that it writes.
fn salvaged_puts(work: &Workspace, report: &Value) -> usize {
    let command = &offline_commands(&report["steps"][0])[0];
    assert!(command.starts_with("ekutl salvage"), "{report}");
    work.expect(0, &accept_loss(command));
    let keys = work.expect(0, "ekutl get /acknowledged/ --prefix */salvaged.db").stdout;
    keys.matches("/acknowledged/").count()
}

#[test]
fn quorum_that_lacks_committed_entries_is_not_started() {
    for damage in ["true", "truncate -s 8192 c/member/snap/db"] {
        let work = three_voters([0, 0, 5], "");
        let report = work.json(1, &format!("{damage}; ekutl doctor a b c"));
        assert!(report["differences"].to_string().contains("a quorum lacks it"), "{report}");
        assert!(!report.to_string().contains("without loss"), "{report}");
        assert_eq!(salvaged_puts(&work, &report), 5);
    }
}

#[test]
fn index_of_a_damaged_member_counts_only_with_a_later_revision() {
    let work = three_voters([0; 3], "");
    let database = work.path("c/member/snap/db");
    set(&database, "meta", b"consistent_index", Some(&65701_u64.to_be_bytes()));
    let report = work.json(1, "ekutl doctor a b c");
    let steps = report["steps"].to_string();
    assert!(steps.contains("member remove") && !steps.contains("ekutl salvage"), "{report}");
    assert!(report["warnings"].to_string().contains("c names entry 65701"), "{report}");
    assert!(!report["summary"].to_string().contains("newer log"), "{report}");
    assert!(!work.json(1, "ekutl doctor c").to_string().contains("at least 65701"));
    assert!(!steps.contains("without loss") && steps.contains("If entry 65701 was"), "{report}");
    let steps = work.json(1, "ekutl doctor a c")["steps"].to_string();
    assert!(steps.contains("entry 65701 was never") && steps.contains("not examined"), "{steps}");

    // This row creates the key `k` at revision 9000.
    let row = b"\x0a\x01k\x10\xa8\x46\x18\xa8\x46\x20\x01";
    set(&database, "key", &Revision::new(9000, 0).encode(), Some(row));
    let report = work.json(1, "ekutl doctor a b c");
    assert!(report["differences"].to_string().contains("a quorum lacks it"), "{report}");
}

#[test]
fn index_counts_if_the_rows_that_could_confirm_it_are_lost() {
    let work = three_voters([0; 3], "");
    set(&work.path("c/member/snap/db"), "meta", b"consistent_index", Some(&900_u64.to_be_bytes()));
    work.edit("c/member/snap/db", |db| {
        let has_revisions =
            |page: &&mut [u8]| page.windows(9).any(|key| key == b"_\0\0\0\0\0\0\0\0");
        let is_branch = |page: &&mut [u8]| page[8..10] == [1, 0];
        db.chunks_mut(PAGE).filter(is_branch).filter(has_revisions).for_each(|page| page.fill(0));
    });
    let report = work.json(1, "ekutl doctor a b c");
    assert!(report["differences"].to_string().contains("a quorum lacks it"), "{report}");
    assert!(!report.to_string().contains("without loss"), "{report}");
}

#[test]
fn one_lagging_member_loses_nothing() {
    let work = three_voters([0, 5, 5], "");
    assert!(work.json(0, "ekutl doctor a b c")["steps"].to_string().contains("without loss"));
    let steps = work.json(0, "ekutl doctor a b")["steps"].to_string();
    assert!(steps.contains("not examined") && !steps.contains("without loss"), "{steps}");
}

#[test]
fn rebuild_uses_every_directory() {
    let work = three_voters([0, 5, 0], "");
    let report = work.json(1, "rm -r b/member/snap/db c/member/wal; ekutl doctor a b c");
    assert!(report["steps"].to_string().contains("ekutl salvage b --base a --base c "), "{report}");
    assert_eq!(salvaged_puts(&work, &report), 5);
}

#[test]
fn all_directories_are_kept_if_none_is_intact() {
    let work = three_voters([5, 5, 0], "");
    let report = work.json(1, "rm -r [ab]/member/snap/db c/member/wal; ekutl doctor a b c");
    assert!(report["summary"].as_str().unwrap().starts_with("Keep all"), "{report}");
    assert_eq!(report["keep"], Value::Null);
}

#[test]
fn lagging_base_does_not_hide_a_lost_wal() {
    let work = three_voters([5, 5, 1], "");
    let text = work.expect(1, "rm -r a/member/wal; ekutl salvage a --base c --out 1.db").stdout;
    assert!(
        text.contains("later writes may be missing") && text.contains("--bump-revision"),
        "{text}"
    );
    // Every quorum includes one of two members.
    work.expect(0, "ekutl salvage a --base c --base b --out 2.db");
}

#[test]
fn start_of_a_member_without_its_entries_depends_on_its_peers() {
    let work = three_voters([0; 3], "");
    assert_eq!(work.json(1, "rm -r a/member/wal; ekutl doctor a")["start"], "fails");
    set(&work.path("b/member/snap/db"), "meta", b"consistent_index", Some(&9000_u64.to_be_bytes()));
    assert_eq!(work.json(1, "ekutl doctor b")["start"], "unknown");
}

#[test]
fn commands_log_in_if_only_the_wal_shows_auth() {
    let work = three_voters([1; 3], "root");
    let step = work.json(1, "rm a/member/snap/db; ekutl doctor a")["steps"][0].to_string();
    assert!(step.contains(" --if-safe --endpoints CLIENT_URLS --user root"), "{step}");
}

/// etcd logs the name in a client certificate at auth revision 1, even if auth was never set up.
#[test]
fn name_of_a_certificate_does_not_enable_auth() {
    for (auth_revision, expected) in [(1, false), (4, true)] {
        let work = voters_with_sender([1; 3], "apiserver", auth_revision);
        let report = work.run("rm a/member/snap/db; ekutl doctor a").stdout;
        assert_eq!(report.contains("--user root"), expected, "{report}");
    }
}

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
    let commands = offline_commands(&work.json(1, "ekutl doctor data")["steps"][1]);
    work.expect(1, &commands[0]);
    work.expect(0, &accept_loss(&commands[0]));
    work.expect(0, &commands[1]);
    let reply = work.json(0, "ekd run --data-dir data -- ekctl get any");
    // etcd left the fixture at revision 711.
    assert!(reply["header"]["revision"].as_i64().unwrap() > 711, "{reply}");
}

#[test]
fn copies_of_one_member_are_not_a_quorum() {
    let work = Workspace::fixture("data-3.5");
    let report = work.json(0, "cp -R data copy; tar czf data.tgz data; ekutl doctor data.tgz copy");
    assert_eq!((&report["keep"], &report["differences"]), (&json!("data.tgz"), &json!([])));
    assert_eq!(
        offline_commands(&report["steps"][1])[0],
        "ekutl salvage data.tgz --on-loss stop --out data.tgz.salvaged.db"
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

#[test]
fn empty_member_is_replaced_and_never_kept_or_salvaged() {
    for name in ["wiped-3.5", "failed-join-3.5"] {
        let work = three_voters([0, 3, 0], "");
        copy_dir(&Workspace::archived(name).path("data"), &work.path("empty"));
        let alone = work.json(1, "ekutl doctor empty");
        assert_eq!([&alone["verdict"], &alone["start"]], ["empty", "unknown"]);
        assert!(alone["causes"].to_string().contains("the directory has no keys"), "{alone}");
        let all = work.json(1, "ekutl doctor empty a b");
        assert_eq!([&all["members"][0]["state"], &all["keep"]], ["empty", "b"]);
        for steps in [alone, all].map(|report| report["steps"].to_string()) {
            assert!(steps.contains("member remove") && !steps.contains("salvage"), "{steps}");
        }
        let damaged = work.json(1, "truncate -s 8192 ?/member/snap/db; ekutl doctor empty a b");
        assert_eq!(damaged["keep"], Value::Null);
        assert_eq!(salvaged_puts(&work, &damaged), 3);
        assert_eq!(work.json(1, "ekutl doctor --quorum-lost empty")["steps"], json!([]));
    }
}

#[test]
fn healthy_running_members_get_no_advice() {
    let work = three_voters([0; 3], "");
    let _locks = ["a", "b", "c"].map(|name| {
        let file = std::fs::File::open(work.path(name).join("member/snap/db")).unwrap();
        file.lock().unwrap();
        file
    });
    let report = work.json(0, "ekutl doctor a b c");
    assert_eq!([&report["steps"], &report["warnings"]], [&json!([]); 2]);
    assert!(report["summary"].to_string().contains("are sound and agree"), "{report}");
}

#[test]
fn status_names_the_uncommitted_writes_only_of_a_stopped_member() {
    let work = Workspace::fixture("data-3.5").rewritten(|records| {
        let last = records.iter().rfind(|record| record.kind == 2).unwrap();
        let Entry { term, index, .. } = Entry::decode(&last.data).unwrap();
        let header = Some(RequestHeader { id: 1, ..Default::default() });
        let request = InternalRaftRequest {
            header,
            put: Some(requests::put("k", "v")),
            ..Default::default()
        };
        records.push(entry(0, term, index + 1, &request.encode_to_vec()));
    });
    assert!(work.expect(0, "ekutl status data").stderr.contains("are included"));
    let _running = work.lock_as_etcd();
    let messages = work.expect(0, "ekutl status data").stderr;
    assert!(messages.is_empty(), "{messages}");
}

#[test]
fn report_includes_the_writes_of_the_wal() {
    let work = Workspace::fixture("killed-3.7");
    assert!(work.expect(0, "ekutl report data --out -").stdout.contains(">after<"));
}
