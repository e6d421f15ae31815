//! Which revision a restore chooses, and what it warns about.

use etcdkit::pb::etcdserverpb::alarm_request::AlarmAction;
use etcdkit::pb::etcdserverpb::{AlarmRequest, AlarmType};

use super::harness::{Setup, now, put};

/// Returns the state after a kill just after chain 2 began at revision 1. Chain 1 has revision 3.
fn with_overlap() -> Setup {
    let setup = Setup::new();
    setup.run(
        "once; cp -a b c; ekctl backup run c --once --full
         ekctl put a 2; ekctl put a 3; once; cp -a c/chain-00000002-* c/etcdkit-latest b",
    );
    setup
}

#[test]
fn a_time_just_after_a_chain_began_is_not_in_a_gap() {
    let setup = with_overlap();
    let time = now();
    setup.run("for n in 4 5 6; do ekctl put a $n; done; once; once --full");
    assert_eq!(setup.restore(&format!("--to-time {time}"))["revision"], 3);
}

#[test]
fn the_last_restorable_revision_can_be_in_the_previous_chain() {
    let setup = with_overlap();
    let restore = "ekutl backup restore b --out x --to-rev 99";
    setup.expect(1, restore, "the last restorable revision before it is 3");
    setup.expect(0, "ekutl backup verify b --newest", "chain-00000001");
    setup.run("rm b/chain-00000002-*/head");
    setup.expect(1, restore, "the last restorable revision is 3");
}

#[test]
fn a_restore_clears_nospace_and_warns_about_corrupt() {
    let setup = Setup::new();
    for kind in [AlarmType::Nospace, AlarmType::Corrupt] {
        let action = AlarmAction::Activate.into();
        let alarm = AlarmRequest { action, member_id: 1, alarm: kind.into() };
        setup.runtime.block_on(setup.server.client().alarm(alarm)).unwrap();
        setup.run("once --full; ekctl alarm disarm; ekctl put a 2; once");
    }
    assert_eq!(setup.restore("--chain 1")["warnings"], serde_json::json!([]));
    setup.run(
        "ekutl snapshot restore b/chain-00000001-* --data-dir a; ekd run --data-dir a -- ekctl put b 1",
    );
    setup.expect(
        0,
        "ekutl backup restore b --out x --chain 1 --compact=false",
        "has a NOSPACE alarm",
    );
    setup.expect(0, "ekutl backup restore b --out y --chain 2", "has a CORRUPT alarm");
}

#[test]
fn snapshot_restore_goes_back_to_a_revision_or_a_time() {
    let setup = Setup::new();
    setup.run("ekctl put a old; once; date -u +%FT%T.%NZ >then; ekctl put a new; once");
    setup.run("ekctl snapshot save s.db");
    for (at, source) in
        ["b --to-rev 2", "b --to-time $(cat then)", "s.db --to-rev 2"].iter().enumerate()
    {
        setup.expect(0, &format!("ekutl snapshot restore {source} --data-dir {at}"), "revision 2 ");
        assert_eq!(setup.run(&format!("ekutl get a {at}")), "a\nold\n");
    }
    let restore = "ekutl snapshot restore --data-dir x";
    setup.expect(
        128,
        &format!("{restore} s.db --to-time $(cat then)"),
        "needs a continuous backup",
    );
    setup.expect(128, &format!("{restore} b@2 --to-rev 3"), "use either");
    setup.expect(1, &format!("{restore} b --to-rev 4"), "revision 4");
    setup.expect(1, &format!("{restore} s.db --to-rev 4"), "revision");
    assert!(!setup.path("x").exists());
}

#[test]
fn a_revision_from_before_a_restore_with_a_bumped_revision_gets_a_warning() {
    let mut setup = Setup::new();
    setup.run("ekctl put a 2; ekctl snapshot save s.db; ekctl put a 3; once");
    setup.restart(
        "rm -r data; ekutl snapshot restore s.db --data-dir data --bump-revision 1000 --mark-compacted",
    );
    setup.run("once");
    setup.expect(0, "ekutl backup restore b --out x --to-rev 3", "restored or replaced");
}

#[test]
fn a_gap_ends_at_the_compaction() {
    let setup = Setup::new();
    setup.run(
        "ekctl put kept 2; once; ekctl put a 3; ekctl put a 4; ekctl put a 5
         lease=$(ekctl lease grant 900 | cut -d' ' -f2); ekctl put leased 6 --lease $lease
         ekctl lease revoke $lease; ekctl put a 8; ekctl compact 5 --physical",
    );
    let between = now();
    setup.expect(0, "once", "the backup has a gap: revisions 3 to 4 were not recorded");
    setup.expect(0, "ekutl backup list b", "gap: revisions 3 to 4 cannot be restored");
    let by_time = format!("ekutl backup restore b --to-time {between} --out x");
    setup.expect(1, &by_time, "lacks revisions 3 to 4; the last restorable revision is 2");
    setup.expect(1, "ekutl backup list b --strict", "revisions 3 to 4 were not recorded");
    setup.expect(1, "ekutl get a b@4", "the last restorable revision before it is 2");
    for revision in 5..=8 {
        setup.assert_equals_server(&format!("b@{revision}"), revision);
    }
    let restored = setup.restore("--to-rev 6 --compact");
    assert_eq!(restored["estimated_leases"].as_array().unwrap().len(), 1);
    assert_eq!(setup.json("ekutl snapshot status out.db")["revision"], 6);
    setup.assert_equals_server("out.db", 6);

    setup.run("ekctl put a 9; ekctl put a 10; ekctl compact 9 --physical; once");
    setup.assert_equals_server("b@9", 9);
    assert_eq!(setup.json("ekutl backup list b")["incidents"].as_array().unwrap().len(), 1);
}

#[test]
fn a_compact_restore_has_only_the_current_keys() {
    let setup = Setup::new();
    setup.run("ekctl put leased 2 --lease $(ekctl lease grant 900 | cut -d' ' -f2); ekctl put gone 3; once");
    for _ in 0..8 {
        setup.write(vec![put("large", &"x".repeat(200_000), 0), put("small", "y", 0)]);
    }
    setup.run("ekctl del gone; once");
    let warning = "the old revisions are left out";
    setup.expect(0, "ekutl backup restore b --out small.db", warning);
    setup.expect(0, "ekutl snapshot restore b --data-dir small", warning);
    setup.run(
        "ekutl backup restore b --out whole.db --compact=false; ekutl get small whole.db --rev 11",
    );
    let size = |path| std::fs::metadata(setup.path(path)).unwrap().len();
    assert!(size("small.db") < 300_000 && size("whole.db") > 1_600_000);
    setup.assert_equals_server("small.db", 12);
    assert!(!setup.run("ekutl get small b 2>&1").contains(warning));

    let restored = setup.restore("--compact");
    assert_eq!((&restored["leases"], &restored["warnings"]), (&1.into(), &serde_json::json!([])));
    assert!(restored["size_bytes"].as_u64() < Some(300_000), "{restored}");
    setup.assert_equals_server("out.db", 12);
    setup.expect(1, "ekutl get small out.db --rev 11", "compacted");
    setup.run("ekutl verify out.db; ekctl compact 12 --physical");
    let hash = &setup.json("ekctl endpoint hashkv")[0]["HashKV"]["hash"];
    assert_eq!(setup.json("ekutl hashkv out.db")["hash"].as_u64().unwrap(), hash.as_u64().unwrap());

    let bump = "ekutl snapshot restore b --data-dir bumped --bump-revision 100 --mark-compacted";
    setup.expect(0, bump, "restored revision 112");
    assert!(std::fs::metadata(setup.path("bumped/member/snap/db")).unwrap().len() < 1_000_000);
}
