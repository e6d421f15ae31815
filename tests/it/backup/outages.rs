//! What a failing S3 service leaves behind, and what the commands say about it.

use http::Method;

use super::harness::{Monitor, Recorder, Setup};
use super::mock_s3::MockS3;
use crate::support::process::eventually;

#[test]
fn once_fails_until_its_snapshot_is_stored() {
    let mut setup = Setup::new();
    let s3 = MockS3::start(&mut setup);
    setup.run("once; ekctl put a 2");
    s3.set_rule(|request| {
        let is_snapshot = request.method == Method::PUT && request.uri.path().contains("snapshot");
        is_snapshot.then_some((507, "XMinioStorageFull"))
    });
    assert!(!setup.expect(1, "once --full", "XMinioStorageFull").contains("Backed up"));
    setup.assert_equals_server("$B", 2);
    s3.set_rule(|_| None);
    setup.expect(0, "once", "revision 2 in chain-00000002");
    // The changes of this very run make the next snapshot due.
    setup.expect(0, "ekctl put a 3; once --full-size 1", "revision 3 in chain-00000003");
}

#[test]
fn revisions_outlast_a_missing_bucket_and_a_member_restart() {
    let (mut setup, monitor) = (Setup::new(), Monitor::new());
    let s3 = MockS3::start(&mut setup);
    let recorder =
        Recorder::start(&setup.path(""), &setup.exports, &format!("$B {}", monitor.flag()));
    eventually("it records", || setup.log().contains("following"));
    s3.set_rule(|_| Some((404, "NoSuchBucket")));
    for last in [4, 7] {
        setup.restart("");
        setup.run(&format!("for n in $(seq {} {last}); do ekctl put a $n; done", last - 2));
        eventually("it receives", || monitor.health().1["received_revision"] == last);
        setup.run(&format!("ekctl compact {last} --physical"));
    }
    s3.set_rule(|_| None);
    eventually("it is stored", || monitor.metric("last_stored_revision") == Some(7.0));
    recorder.stop();
    setup.run("ekutl backup list $B --strict; ekutl backup verify $B");
    assert_eq!(setup.run("ekutl get a $B@2; ekutl get a $B@5"), "a\n2\na\n5\n");
}

#[test]
fn an_unfinished_chain_is_listed_and_pruned_after_its_recorder_stops() {
    let mut setup = Setup::new();
    let s3 = MockS3::start(&mut setup);
    setup.run("once");
    s3.set_rule(|request| {
        let path = request.uri.path();
        let is_refused = path.contains("chain-00000002") && path.ends_with(".changes");
        is_refused.then_some((507, "XMinioStorageFull"))
    });
    let recorder = Recorder::start(&setup.path(""), &setup.exports, "$B --full");
    eventually("the snapshot is stored", || setup.log().contains("XMinioStorageFull"));
    setup.expect(0, "ekutl backup prune $B --keep 1", "a recorder may still be writing it");
    setup.expect(0, "ekutl backup list $B --strict", "unfinished: chain-00000002");
    recorder.stop();
    let chain = &setup.json("ekutl backup list $B")["unfinished"][0];
    assert_eq!([&chain["encrypted"], &chain["abandoned"]], [false, true]);
    setup.expect(0, "ekutl backup prune $B --keep 1", "Removed 1 chain");
    assert!(!s3.objects().keys().any(|name| name.contains("chain-00000002")));
}
