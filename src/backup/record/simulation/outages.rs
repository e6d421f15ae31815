//! Scripted runs in which something else happens while the storage fails.

use std::future::pending;
use std::time::Duration;

use super::faults::Faults;
use super::oracle::{check, load};
use super::scenario::{Run, with_run};
use super::scripts::{
    assert_complete, pass, reasons, report, until, with_recorder, write, write_under_compaction,
};
use crate::backup::BackupRetention;
use crate::backup::record::RecorderRole;
use crate::backup::record::host::Host;

/// Asserts that every revision has the model's data, and that nothing reports a loss.
pub(super) fn assert_nothing_lost(run: &mut Run, service: usize) {
    assert_complete(run, service);
    run.first_revision = 2;
    check(run).unwrap();
}

pub(super) async fn add_standby(run: &mut Run) {
    run.add_service("second", vec![1]);
    until(run, 1, |report| report.role == RecorderRole::Standby).await;
}

#[test]
fn member_restarts_do_not_end_the_buffering() {
    with_recorder(async |run| {
        run.host.store.bucket().is_down = true;
        for _ in 0..3 {
            write_under_compaction(run, 30).await;
            run.world.serve(0, None);
            pass(8).await;
            assert!(report(run, 0).problems[1].starts_with("no changes are being received"));
            run.world.serve(0, Some(0));
            pass(6).await;
        }
        write_under_compaction(run, 5).await;
        run.host.store.bucket().is_down = false;
        pass(20).await;
        assert_eq!(reasons(run), ["first"]);
        assert_nothing_lost(run, 0);
    });
}

#[test]
fn the_first_snapshot_outlasts_an_outage_and_a_member_restart() {
    with_run(0, Faults::default(), async |run| {
        run.host.store.bucket().rejects_snapshots = true;
        run.add_service("first", vec![0]);
        pass(5).await;
        write_under_compaction(run, 5).await;
        run.restart_members();
        write_under_compaction(run, 5).await;
        run.host.store.bucket().rejects_snapshots = false;
        pass(30).await;
        assert_nothing_lost(run, 0);
        Ok(())
    });
}

#[test]
fn a_cluster_that_is_restored_during_an_outage_does_not_extend_the_chain() {
    with_recorder(async |run| {
        run.host.store.bucket().is_down = true;
        write_under_compaction(run, 4).await;
        let mut restored = run.production().restored(10);
        (0..30).for_each(|value| restored.write("other", Some(value)));
        run.world.serve(0, Some(run.add_history(restored)));
        pass(20).await;
        run.host.store.bucket().is_down = false;
        pass(20).await;
        assert_eq!(reasons(run), ["first", "history-changed"]);
        assert_eq!(load(run).chains[0].head().unwrap().state.revision, 22);
    });
}

#[test]
fn a_gap_that_the_standby_reported_is_filled_and_withdrawn() {
    with_recorder(async |run| {
        add_standby(run).await;
        run.host.store.bucket().cut_off = Some("first");
        write_under_compaction(run, 5).await;
        run.restart_members();
        write_under_compaction(run, 30).await;
        assert_eq!(report(run, 1).stored.unwrap().gaps, 1);
        run.host.store.bucket().cut_off = None;
        until(run, 0, |report| report.role == RecorderRole::Standby).await;
        pass(20).await;
        assert_eq!(report(run, 1).stored.unwrap().gaps, 0);
        assert_nothing_lost(run, 1);
    });
}

#[test]
fn the_buffer_follows_what_a_killed_standby_has_stored() {
    with_recorder(async |run| {
        add_standby(run).await;
        run.host.store.bucket().cut_off = Some("first");
        write(run, 3);
        until(run, 1, |report| report.role == RecorderRole::Active).await;
        write_under_compaction(run, 5).await;
        run.services[1].process.abort();
        write_under_compaction(run, 20).await;
        run.host.store.bucket().cut_off = None;
        pass(30).await;
        assert_eq!(reasons(run), ["first"]);
        assert_nothing_lost(run, 0);
    });
}

#[test]
fn a_standby_returns_soon_after_a_long_outage_of_its_member() {
    with_recorder(async |run| {
        add_standby(run).await;
        run.world.vote_delay.set(Duration::from_secs(10));
        for seconds in [200, 215, 230, 245] {
            run.world.serve(1, None);
            pass(seconds).await;
            run.world.serve(1, Some(0));
            pass(25).await;
            assert_eq!(report(run, 1).role, RecorderRole::Standby);
        }
    });
}

#[test]
fn a_member_without_keys_can_continue_the_buffer() {
    with_recorder(async |run| {
        run.host.store.bucket().is_down = true;
        write_under_compaction(run, 5).await;
        for key in ["first", "key"] {
            run.world.histories.borrow_mut()[0].write(key, None);
        }
        run.world.changed.notify_waiters();
        pass(1).await;
        run.restart_members();
        write_under_compaction(run, 5).await;
        run.host.store.bucket().is_down = false;
        pass(10).await;
        assert_nothing_lost(run, 0);
    });
}

#[test]
fn once_fails_if_its_snapshot_fails_or_is_interrupted() {
    with_recorder(async |run| {
        run.services[0].process.abort();
        run.host.store.bucket().rejects_snapshots = true;
        assert_eq!(run.start_once(true, pending()).await.unwrap(), Ok(false));
        assert!(load(run).leftovers.is_empty());
        // The snapshot is still due.
        assert_eq!(run.start_once(false, pending()).await.unwrap(), Ok(false));
        run.host.store.bucket().rejects_snapshots = false;
        run.host.store.bucket().snapshot_time = Duration::from_secs(60);
        assert_eq!(run.start_once(true, pass(30)).await.unwrap(), Ok(false));
        assert_eq!(run.start_once(true, pending()).await.unwrap(), Ok(true));
    });
}

#[test]
fn once_takes_the_snapshot_that_a_service_owes() {
    with_recorder(async |run| {
        run.host.store.bucket().rejects_snapshots = true;
        run.world.histories.borrow_mut()[0].auth += 1;
        assert_eq!(run.start_once(false, pending()).await.unwrap(), Ok(false));
        run.host.store.bucket().rejects_snapshots = false;
        assert_eq!(run.start_once(false, pending()).await.unwrap(), Ok(true));
        assert_eq!(reasons(run), ["first", "auth-changed"]);
    });
}

#[test]
fn an_unfinished_chain_is_pruned_only_after_its_writer_is_replaced() {
    with_recorder(async |run| {
        let now = run.host.now();
        let retention = BackupRetention { chains: 1, since: None, now, earlier_histories: true };
        let prune = |run: &Run| load(run).prune(retention, false, &|_, _| {}).unwrap();
        run.host.store.bucket().snapshot_time = Duration::from_secs(600);
        run.services[0].recorder.request_snapshot();
        pass(60).await;
        let first = prune(run);
        assert_eq!((first.removed.len(), first.unfinished.len()), (0, 1));
        run.services[0].process.abort();
        run.add_service("second", vec![1]);
        pass(60).await;
        let second = prune(run);
        assert_eq!((second.removed, second.unfinished.len()), (first.unfinished, 1));
    });
}
