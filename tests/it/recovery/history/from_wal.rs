//! `--from-wal` of `history`, `get --deleted` and `export --deleted`.

use etcdkit::testing::server::WriteRequest;
use serde_json::json;

use crate::recovery::bases::merge::with_backup;
use crate::recovery::workspace::{Workspace, compact, delete, guarded};
use crate::support::node::put;

#[test]
fn compacted_value_is_found_in_the_wal() {
    let (_, work) = with_backup();
    for (command, code) in [("get a --deleted", 0), ("history a", 0), ("export --deleted", 1)] {
        let ran = work.expect(code, &format!("ekutl {command} data"));
        assert!(ran.stderr.contains("--from-wal"), "{ran:?}");
        let ran = work.expect(1, &format!("ekutl {command} --from-wal backup.db"));
        assert!(ran.stderr.contains("has no WAL"), "{ran:?}");
    }
    let ran = work.expect(0, "ekutl get a --deleted --from-wal data");
    assert_eq!(
        [ran.stdout, ran.stderr],
        ["# deleted at revision 6, last written at revision 5\na\n2\n", ""]
    );
    let history = work.json(0, "ekutl history a --from-wal data");
    let events = history["events"].as_array().unwrap().iter();
    let events: Vec<_> =
        events.map(|event| json!([event["revision"], event["kv"]["value"]])).collect();
    assert_eq!(events, [json!([4, "MQ=="]), json!([5, "Mg=="]), json!([6, null])]);
    work.expect(128, "ekutl get a --from-wal data");
    work.expect(128, "ekutl export --deleted --from-wal --rev 4 data");
}

#[test]
fn request_with_an_unknown_outcome_is_marked() {
    let full = Workspace::serving([put("a", "1"), put("a", "2"), put("a", "3")]);
    let start = full.serve([]);
    full.serve([guarded(3, put("a", "rejected")), delete("a", ""), put("b", "1"), compact(6)]);
    let work = full.purged(start);
    assert_eq!(
        work.json(0, "ekutl get a --deleted --from-wal data")["kvs"][0]["outcome_unknown"],
        true
    );
    assert!(
        work.expect(0, "ekutl history a --from-wal data")
            .stdout
            .contains("outcome unknown)\nrejected\n")
    );
    let filtered = "ekutl get a --deleted --from-wal --min-mod-rev 2 --min-create-rev 2 data";
    assert_eq!(work.json(0, filtered)["kvs"][0]["key"], "YQ==");
    let ran = work.expect(0, "ekutl export --deleted --from-wal data | tee a.ndjson");
    assert!(
        ran.stdout.contains(r#""outcome_unknown":true"#)
            && ran.stderr.contains("of a is not proven"),
        "{ran:?}"
    );
    let imported = work.expect(0, "ekd run -- sh -c 'ekctl import a.ndjson >&2 && ekctl get a'");
    assert_eq!(imported.stdout, "a\nrejected\n");
}

#[test]
fn proven_value_before_a_gap_may_not_be_the_last() {
    let full = Workspace::serving([put("a", "1")]);
    let left = full.serve([]);
    let returned = full.serve([put("a", "2"), delete("a", ""), put("b", "1"), compact(5)]);
    full.serve([put("b", "2")]);
    let work = full.caught_up(left, returned);
    let ran = work.expect(0, "ekutl get a --deleted --from-wal data");
    assert!(ran.stdout.ends_with("written at revision 2 (outcome unknown)\na\n1\n"), "{ran:?}");
    ran.warns("or the WAL may lack later changes");
}

#[test]
fn key_that_may_never_have_existed_is_exported_only_by_name() {
    let full = Workspace::serving([put("x", "1"), put("x", "2"), put("x", "3")]);
    let start = full.serve([]);
    full.serve([guarded(1, put("a", "rejected")), delete("a", ""), put("b", "1"), compact(5)]);
    let work = full.purged(start);
    let ran = work.expect(1, "ekutl export --deleted --from-wal data");
    assert!(!ran.stdout.contains("rejected") && ran.stderr.contains("left out a,"), "{ran:?}");
    assert!(
        work.expect(0, "ekutl export --deleted --exact-key a --from-wal data")
            .stdout
            .contains("rejected")
    );
}

#[test]
fn delete_before_a_put_in_one_transaction_is_listed() {
    let [WriteRequest::Txn(mut txn), WriteRequest::Txn(then)] =
        [delete("y", "\0"), put("y", "2")].map(|write| guarded(2, write))
    else {
        unreachable!()
    };
    txn.success.extend(then.success);
    let work =
        Workspace::serving([put("y", "1"), WriteRequest::Txn(txn), put("a", "1"), compact(4)]);
    let history = work.json(0, "ekutl history y --from-wal data");
    let values: Vec<_> =
        history["events"].as_array().unwrap().iter().map(|event| &event["kv"]["value"]).collect();
    assert_eq!(json!(values), json!(["MQ==", null, "Mg=="]));
}

#[test]
fn partial_list_of_deleted_keys_says_what_it_can_lack() {
    let full = Workspace::serving([put("old", "1"), put("x", "1")]);
    let start = full.serve([]);
    full.serve([put("new", "1"), delete("new", ""), delete("old", ""), put("x", "2"), compact(7)]);
    let purged = full.purged(start);
    for command in ["get '' --prefix", "export"] {
        let line = format!("ekutl {command} --deleted --from-wal data");
        assert!(!full.expect(0, &line).stderr.contains("may be missing"));
        purged.expect(0, &line).warns("or earlier may be missing; try an older snapshot");
    }
}

#[test]
fn commands_without_wal_dir_advise_salvage() {
    let work = Workspace::fixture("data-3.6");
    work.expect(0, "mv data/member/wal log");
    for command in
        ["ekutl diff data data", "ekutl diff --replay data data", "ekd run -- ekctl diff data"]
    {
        let ran = work.run(command);
        let advice = "elsewhere, run `ekutl salvage data --wal-dir WAL_DIR --out recovered.db`";
        assert!(ran.stderr.contains(advice), "{command}: {ran:?}");
    }
    work.expect(0, "ekutl salvage data --wal-dir log --out recovered.db");
    work.expect(0, "mv log data/member/wal; ekutl diff data recovered.db");
}

#[test]
fn separate_wal_is_not_called_damaged() {
    let (_, work) = with_backup();
    work.expect(0, "mv data/member/wal log");
    let get = "ekutl get a --deleted --from-wal data";
    let ran = work.expect(1, get).warns("if the WAL is stored elsewhere, use --wal-dir");
    assert!(!ran.stderr.contains("damaged"), "{ran:?}");
    assert!(work.expect(0, &format!("{get} --wal-dir log")).stdout.ends_with("a\n2\n"));
}

#[test]
fn every_format_of_history_reports_a_compaction() {
    let (_, work) = with_backup();
    for format in ["table", "k8s-yaml", "k8s-json"] {
        work.expect(0, &format!("ekutl history a -w {format} data")).warns("compacted at revision");
    }
}
