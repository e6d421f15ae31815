//! Which cluster a location belongs to. All `ekd` servers here have the same cluster ID.

use rustix::process::Signal;

use super::harness::{Recorder, Setup};
use crate::support::process::eventually;

/// Starts a server on a restore of the backup, and returns it with a command prefix that uses it.
fn start_drill(production: &Setup) -> (Setup, String) {
    production.restore("");
    let mut drill = Setup::new();
    let snapshot = production.path("out.db");
    drill.restart(&format!("rm -r data; ekutl snapshot restore {snapshot:?} --data-dir data"));
    let id = |setup: &Setup| setup.json("ekctl get a")["header"]["cluster_id"].clone();
    assert_eq!(id(&drill), id(production));
    let prefix = format!("export ETCDCTL_ENDPOINTS={};", drill.server.endpoint);
    (drill, prefix)
}

/// Returns production, whose recorder has stored the key `color`.
fn start_production(flags: &str) -> (Setup, Recorder) {
    let mut setup = Setup::new();
    setup.run("ekctl put color before; ekctl snapshot save first.db");
    // A restore with the default names gives both servers their ID.
    setup.restart("rm -r data; ekutl snapshot restore first.db --data-dir data");
    let recorder = setup.record(flags);
    (setup, recorder)
}

#[test]
fn a_drill_cannot_take_over_from_a_running_recorder() {
    let (setup, recorder) = start_production("--interval 2s");
    let (drill, in_drill) = start_drill(&setup);
    drill.run("ekctl put color drill; ekctl put color drill");
    setup.run("ekctl put size large");
    setup.wait();
    setup.expect(
        1,
        &format!("{in_drill} ekctl backup run b"),
        "give each cluster its own location",
    );
    setup.run("ekctl put color after");
    setup.wait();
    recorder.stop();
    assert_eq!(setup.reasons(), ["first"]);
    setup.assert_equals_server("b", 0);
    setup.expect(0, "ekutl backup list b --strict --max-age 1h", "No file is missing");
}

#[test]
fn a_standby_exits_when_its_copy_of_the_cluster_diverges() {
    let (setup, _recorder) = start_production("--interval 1s");
    for (round, is_drill_written) in [(1, true), (2, false)] {
        let (drill, in_drill) = start_drill(&setup);
        let standby = Recorder::start(&setup.path(""), &in_drill, "b");
        eventually("it stands by", || setup.log().matches("standing by").count() == round);
        (if is_drill_written { &drill } else { &setup }).run("ekctl put color changed");
        assert_eq!(standby.wait().code(), Some(1));
        assert_eq!(setup.log().matches("give each cluster its own location").count(), round);
    }
    setup.wait();
    assert_eq!(setup.reasons(), ["first"]);
    setup.assert_equals_server("b", 0);
}

#[test]
fn max_age_fails_while_another_cluster_has_taken_the_location() {
    let (setup, recorder) = start_production("");
    let (drill, in_drill) = start_drill(&setup);
    recorder.stop();
    drill.run("ekctl put color drill");
    setup.run("ekctl put color after; once");
    let intruder = Recorder::start(&setup.path(""), &in_drill, "b --interval 2s");
    eventually("the drill is recorded", || setup.run("ekutl get color b") == "color\ndrill\n");
    setup.expect(1, "once", "give each cluster its own location");
    setup.expect(1, "ekutl backup list b --max-age 1h", "another cluster is recorded here");
    intruder.stop();
    setup.run("once");
    setup.expect(0, "ekutl backup list b --max-age 1h", "No file is missing");
    setup.expect(1, "ekutl backup list b --strict", "the cluster was restored or replaced");
    setup.assert_equals_server("b", 0);
}

#[test]
fn stop_leaves_a_new_history_to_the_operator() {
    let mut setup = Setup::new();
    setup.run("ekctl put a 2; once --on-history-change stop");
    setup.restart("rm -r data");
    setup.expect(1, "ekctl backup run b --on-history-change stop", "restored or replaced");
    // The new cluster has passed the backup's revision, and has compacted it.
    setup.run("ekctl put b 2; ekctl put c 3; ekctl put c 4; ekctl compact 4 --physical");
    setup.expect(1, "once --on-history-change=stop", "restored or replaced");
    assert_eq!(setup.reasons(), ["first"]);
    setup.run("once; ekctl put c 5; ekctl put c 6; ekctl compact 6; once --on-history-change=stop");
    assert_eq!(setup.reasons(), ["first", "history-changed", "compacted"]);
    // No key is left that could confirm the history.
    setup.run("ekctl put c 7; once; ekctl put b 8; ekctl put c 9; ekctl compact 9");
    setup.expect(1, "once --on-history-change=stop", "cannot confirm that");
}

#[test]
fn two_recorders_that_start_together_store_one_history() {
    let setup = Setup::new();
    let _recorders = [0, 1].map(|_| Recorder::start(&setup.path(""), &setup.exports, "b"));
    eventually("one stands by", || setup.log().contains("standing by"));
    setup.wait();
    assert_eq!(setup.reasons(), ["first"]);
}

#[test]
fn a_rollback_is_compared_with_the_furthest_chain() {
    let mut setup = Setup::new();
    setup.run("ekctl put a good");
    setup.restart("cp -a data earlier");
    // The second chain ends at the good revision, and the first one goes on.
    setup.run(
        "once; cp -a b c; ekctl backup run c --once --full; ekctl put a bad; ekctl put a bad; once
         cp -a c/chain-00000002-* c/etcdkit-latest b",
    );
    setup.restart("rm -r data; cp -a earlier data");
    setup.run("ekctl put a repaired; once");
    assert_eq!(setup.reasons(), ["first", "scheduled", "history-changed"]);
    setup.expect(0, "ekutl get a b@4", "from before the cluster was restored");
}

#[test]
fn a_paused_recorder_resumes_the_chain_of_another_process() {
    let setup = Setup::new();
    let first = setup.record("");
    first.signal(Signal::STOP);
    setup.run("ekctl put a 2; once --full");
    first.signal(Signal::CONT);
    setup.run("ekctl put a 3");
    setup.wait();
    first.stop();
    assert_eq!(setup.reasons(), ["first", "scheduled"]);
    setup.expect(0, "ekutl backup list b --strict", "No file is missing");
    setup.assert_equals_server("b", 3);
}
