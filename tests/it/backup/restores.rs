//! Which revision a restore chooses, and what it warns about.

use etcdkit::pb::etcdserverpb::alarm_request::AlarmAction;
use etcdkit::pb::etcdserverpb::{AlarmRequest, AlarmType};

use super::harness::{Setup, now};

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
fn a_restore_warns_about_an_alarm_in_the_snapshot() {
    let setup = Setup::new();
    let alarm = AlarmRequest {
        action: AlarmAction::Activate.into(),
        member_id: 1,
        alarm: AlarmType::Nospace.into(),
    };
    setup.runtime.block_on(setup.server.client().alarm(alarm)).unwrap();
    setup.run("once; ekctl alarm disarm; ekctl put a 2; once; once --full");
    setup.expect(0, "ekutl backup restore b --out x --chain 1", "has a NOSPACE alarm");
    assert_eq!(setup.restore("--chain 2")["warnings"], serde_json::json!([]));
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
