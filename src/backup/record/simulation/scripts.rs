//! Scripted runs, for situations that the random faults do not produce.

use std::time::Duration;

use tokio::time::sleep;

use super::faults::Faults;
use super::oracle::load;
use super::scenario::{Run, with_run};
use crate::backup::RestorePoint;
use crate::backup::record::host::Host;
use crate::backup::record::{FailedPart, RecorderReport, RecorderRole, RecorderSettings};
use crate::backup::restore::with_replay;
use crate::format::schema::Bucket;

/// Runs `script` after a recorder for endpoint 0 has stored its first chain.
pub(super) fn with_recorder(script: impl AsyncFnOnce(&mut Run)) {
    with_settings(|_| {}, script);
}

/// Like [`with_recorder`], and lets `configure` change the settings first.
fn with_settings(configure: fn(&mut RecorderSettings), script: impl AsyncFnOnce(&mut Run)) {
    with_run(0, Faults::default(), async |run| {
        run.settings.interval = Duration::from_secs(2);
        run.settings.full_interval = Duration::from_secs(3600);
        run.settings.incident_period = Duration::from_secs(60);
        configure(&mut run.settings);
        run.add_service("first", vec![0]);
        until(run, 0, |report| report.role == RecorderRole::Active).await;
        script(run).await;
        Ok(())
    });
}

pub(super) async fn pass(seconds: u64) {
    sleep(Duration::from_secs(seconds)).await;
}

pub(super) fn report(run: &Run, service: usize) -> RecorderReport {
    run.services[service].recorder.report()
}

/// Waits up to five simulated minutes for a service's report to meet `condition`.
pub(super) async fn until(run: &Run, service: usize, condition: impl Fn(&RecorderReport) -> bool) {
    for _ in 0..15_000 {
        if condition(&report(run, service)) {
            return;
        }
        sleep(Duration::from_millis(20)).await;
    }
    panic!("the condition was not met: {:?}", report(run, service));
}

/// Adds revisions to the history of endpoint 0.
pub(super) fn write(run: &Run, count: u64) {
    let history = run.world.endpoints.borrow()[0].history.unwrap();
    for value in 0..count {
        run.world.histories.borrow_mut()[history].write("key", Some(value));
    }
    run.world.changed.notify_waiters();
}

/// Writes ten revisions and compacts them at once.
fn write_and_compact(run: &Run) {
    write(run, 10);
    let history = &mut run.world.histories.borrow_mut()[0];
    history.compacted = history.revision();
}

/// Returns why each chain began.
pub(super) fn reasons(run: &Run) -> Vec<String> {
    load(run).chains.iter().map(|chain| chain.head().unwrap().origin.reason.clone()).collect()
}

/// Returns the problems of `list --strict --since 1m`.
fn strict_problems(run: &Run) -> Vec<String> {
    let mut listing = load(run).list().unwrap();
    listing.check_incidents(Some(run.host.now().minus(Duration::from_secs(60))));
    listing.problems
}

/// Makes a compaction cancel the first recorder's watch after revision 32.
async fn cancel_watch(run: &Run) {
    write(run, 30);
    pass(5).await;
    run.world.endpoints.borrow_mut()[0].is_slow = true;
    write_and_compact(run);
    until(run, 0, |report| report.failures[FailedPart::Cluster as usize] > 0).await;
    run.world.endpoints.borrow_mut()[0].is_slow = false;
}

#[test]
fn a_compaction_in_an_earlier_history_does_not_prevent_a_resume() {
    with_recorder(async |run| {
        cancel_watch(run).await;
        pass(20).await;
        let restored = run.add_history(run.production().restored(5));
        run.world.serve(0, Some(restored));
        pass(20).await;
        run.world.serve(0, Some(restored));
        write(run, 3);
        pass(20).await;
        assert_eq!(reasons(run), ["first", "compacted", "history-changed"]);
        assert_eq!(report(run, 0).stored.unwrap().revision, 8);
    });
}

#[test]
fn a_compaction_in_an_earlier_history_does_not_prevent_a_takeover() {
    with_recorder(async |run| {
        cancel_watch(run).await;
        run.world.serve(0, None);
        let restored = run.add_history(run.production().restored(5));
        run.world.serve(1, Some(restored));
        run.add_service("second", vec![1]);
        until(run, 1, |report| report.role == RecorderRole::Active).await;
        run.world.serve(0, Some(restored));
        until(run, 0, |report| report.role == RecorderRole::Standby).await;
        run.services[1].process.abort();
        write(run, 3);
        pass(30).await;
        assert_eq!(reasons(run), ["first", "history-changed"]);
        assert_eq!(report(run, 0).stored.unwrap().revision, 8);
    });
}

#[test]
fn a_lease_that_only_the_snapshot_saw_is_not_restored() {
    with_recorder(async |run| {
        // Lease 2 begins and ends between two listings.
        let stored = report(run, 0).stored.unwrap().current_at;
        until(run, 0, |report| report.stored.as_ref().unwrap().current_at > stored).await;
        run.world.histories.borrow_mut()[0].leases = vec![1, 2];
        run.services[0].recorder.request_snapshot();
        sleep(Duration::from_millis(300)).await;
        run.world.histories.borrow_mut()[0].leases = vec![1];
        pass(20).await;
        assert_eq!(reasons(run), ["first", "requested"]);
        let chain = load(run).chains.pop().unwrap();
        let leases = with_replay(&chain, &run.settings.temporary, &|_, _| {}, |tx, _| {
            let buckets = tx.buckets()?;
            let found = buckets.iter().find(|(name, _)| Bucket::named(name) == Some(Bucket::Lease));
            let mut cursor = found.unwrap().1.cursor();
            cursor.first()?;
            let mut ids = Vec::new();
            while let Some(entry) = cursor.entry()? {
                ids.push(i64::from_be_bytes(entry.key.try_into().unwrap()));
                cursor.forward()?;
            }
            Ok(ids)
        });
        assert_eq!(leases.unwrap(), [1]);
    });
}

#[test]
fn the_watchdog_is_fed_during_an_outage_only_if_changes_are_buffered() {
    with_recorder(async |run| {
        run.host.store.bucket().is_down = true;
        pass(60).await;
        assert!(!report(run, 0).is_alive);
        write(run, 3);
        pass(60).await;
        let buffering = report(run, 0);
        assert!(buffering.is_alive);
        assert!(buffering.problems[0].contains("seconds behind"), "{buffering:?}");
    });
}

#[test]
fn a_standby_reports_the_lag_of_the_active_recorder() {
    with_recorder(async |run| {
        run.add_service("second", vec![1]);
        until(run, 1, |report| report.role == RecorderRole::Standby && report.problems.is_empty())
            .await;
        run.world.endpoints.borrow_mut()[0].is_slow = true;
        for _ in 0..180 {
            write(run, 1);
            pass(1).await;
        }
        let standby = report(run, 1);
        assert_eq!(
            (standby.role, standby.problems.len()),
            (RecorderRole::Standby, 1),
            "{standby:?}"
        );
        assert!(standby.problems[0].contains("seconds behind"), "{standby:?}");
    });
}

#[test]
fn a_gap_is_reported_after_an_upload_that_outlasts_the_period() {
    with_recorder(async |run| {
        run.host.store.bucket().snapshot_time = Duration::from_secs(120);
        cancel_watch(run).await;
        until(run, 0, |report| report.role == RecorderRole::Active).await;
        for problems in [report(run, 0).problems, strict_problems(run)] {
            assert_eq!(problems.len(), 1, "{problems:?}");
            assert!(problems[0].starts_with("revisions 33 to 41 were not"), "{problems:?}");
        }
        pass(61).await;
        assert!(report(run, 0).problems.is_empty() && strict_problems(run).is_empty());
    });
}

#[test]
fn a_location_that_is_emptied_under_the_recorder_is_reported() {
    with_recorder(async |run| {
        write(run, 3);
        pass(5).await;
        run.host.store.bucket().files.clear();
        // For ten minutes, this can be a missing volume.
        pass(620).await;
        assert_eq!(reasons(run), ["damaged"]);
        for problems in [report(run, 0).problems, strict_problems(run)] {
            assert_eq!(problems.len(), 1, "{problems:?}");
            assert!(problems[0].contains("replaced a damaged chain"), "{problems:?}");
        }
    });
}

/// Writes for `seconds`, and compacts each revision a second after the watch has delivered it.
pub(super) async fn write_under_compaction(run: &Run, seconds: u64) {
    for _ in 0..seconds {
        write(run, 5);
        pass(1).await;
        let history = &mut run.world.histories.borrow_mut()[0];
        history.compacted = history.revision();
    }
}

pub(super) fn assert_complete(run: &Run, service: usize) {
    assert_eq!(report(run, service).stored.unwrap().revision, run.production().revision());
    let listing = load(run).list().unwrap();
    assert_eq!((listing.problems, listing.incidents), (Vec::new(), Vec::new()));
}

#[test]
fn a_takeover_is_reported_after_production_has_compacted_the_copied_revision() {
    with_recorder(async |run| {
        write(run, 10);
        pass(5).await;
        run.services[0].process.abort();
        let copy = run.add_history(run.production().restored(5));
        run.world.serve(1, Some(copy));
        run.add_service("drill", vec![1]);
        until(run, 1, |report| report.role == RecorderRole::Active).await;
        write_and_compact(run);
        run.add_service("first", vec![0]);
        pass(300).await;
        assert!(run.services[2].process.is_finished());
        assert!(load(run).list().unwrap().displaced.is_some());

        run.services[1].process.abort();
        run.add_service("first", vec![0]);
        until(run, 3, |report| report.role == RecorderRole::Active).await;
        assert_eq!(reasons(run), ["first", "history-changed", "history-changed"]);
        assert_eq!(load(run).list().unwrap().displaced, None);
    });
}

#[test]
fn a_busy_copy_stays_behind_the_compactions_of_production() {
    cov_mark::check!(other_writer_stays_behind_the_compactions);
    with_recorder(async |run| {
        write(run, 10);
        pass(5).await;
        run.services[0].process.abort();
        let copy = run.add_history(run.production().restored(5));
        run.world.serve(1, Some(copy));
        run.add_service("drill", vec![1]);
        until(run, 1, |report| report.role == RecorderRole::Active).await;
        write_and_compact(run);
        run.add_service("first", vec![0]);
        for second in 0..300 {
            run.world.histories.borrow_mut()[copy].write("drill", Some(second));
            write_under_compaction(run, 1).await;
        }
        assert!(load(run).list().unwrap().displaced.is_some());
    });
}

#[test]
fn a_losing_recorder_writes_to_its_pruned_chain() {
    cov_mark::check!(file_is_created_in_a_pruned_chain);
    with_settings(
        |settings| settings.keep = Some(1),
        async |run| {
            run.add_service("second", vec![1]);
            pass(20).await;
            let stored = report(run, 0).stored.unwrap().current_at;
            until(run, 0, |report| report.stored.as_ref().unwrap().current_at > stored).await;
            // The first recorder's next upload comes only after the takeover and the prune.
            run.host.store.bucket().freezes = Some("first");
            write(run, 3);
            until(run, 1, |report| report.role == RecorderRole::Active).await;
            run.services[1].recorder.request_snapshot();
            pass(20).await;
            write(run, 3);
            until(run, 0, |report| report.role == RecorderRole::Standby).await;
            // The late upload leaves a head without a snapshot, until the next prune.
            run.services[1].recorder.request_snapshot();
            pass(20).await;
            assert_eq!(reasons(run), ["requested"]);
            assert_complete(run, 1);
        },
    );
}

#[test]
fn a_later_snapshot_has_other_data_at_a_recorded_revision() {
    with_recorder(async |run| {
        write(run, 10);
        pass(5).await;
        let mut restored = run.production().restored(5);
        (0..20).for_each(|value| restored.write("other", Some(value)));
        assert_ne!(restored.keys(10), run.production().keys(10));
        restored.compacted = restored.revision();
        run.world.serve(0, Some(run.add_history(restored)));
        pass(30).await;
        let backup = load(run);
        let target = RestorePoint::Revision(10);
        let found = backup.select(target).unwrap();
        assert_eq!((found.index, backup.chains.len()), (0, 2));
        assert!(backup.history_warning(target, 0).unwrap().contains("restored or replaced"));
    });
}

#[test]
fn buffered_changes_outlast_an_outage_and_the_member() {
    with_settings(
        |settings| settings.file_size = 100,
        async |run| {
            run.host.store.bucket().is_down = true;
            write_under_compaction(run, 60).await;
            assert!(report(run, 0).is_alive);
            run.world.serve(0, None);
            pass(60).await;
            assert!(report(run, 0).is_alive);
            run.host.store.bucket().is_down = false;
            pass(60).await;
            assert_complete(run, 0);
            assert!(!report(run, 0).is_alive);
        },
    );
}

#[test]
fn an_outage_leaves_no_gap_on_a_server_that_drops_tombstones() {
    with_settings(
        |settings| settings.file_size = 100,
        async |run| {
            run.world.drops_tombstones.set(true);
            run.host.store.bucket().is_down = true;
            write_under_compaction(run, 60).await;
            run.host.store.bucket().is_down = false;
            pass(60).await;
            assert_eq!(reasons(run), ["first"]);
            assert_complete(run, 0);
        },
    );
}

#[test]
fn a_full_buffer_pauses_the_watch() {
    with_settings(
        |settings| (settings.file_size, settings.full_size) = (100, 1000),
        async |run| {
            run.host.store.bucket().is_down = true;
            for _ in 0..60 {
                write(run, 5);
                pass(1).await;
            }
            assert!(!report(run, 0).is_alive);
            run.host.store.bucket().is_down = false;
            pass(60).await;
            assert_complete(run, 0);
        },
    );
}

#[test]
fn a_restart_without_conditional_writes_leaves_no_gap_despite_an_outage() {
    with_recorder(async |run| {
        run.services[0].process.abort();
        write(run, 3);
        run.host.store.bucket().ignores_conditions = true;
        run.host.store.bucket().rejects_snapshots = true;
        run.add_service("second", vec![0]);
        until(run, 1, |report| report.failures[FailedPart::Storage as usize] > 0).await;
        write_under_compaction(run, 60).await;
        run.host.store.bucket().rejects_snapshots = false;
        pass(30).await;
        assert_eq!(reasons(run), ["first", "no-conditional-writes"]);
        assert_complete(run, 1);
    });
}

#[test]
fn a_recorder_prunes_a_full_disk_before_its_first_write() {
    with_recorder(async |run| {
        run.services[0].recorder.request_snapshot();
        pass(10).await;
        run.services[0].process.abort();
        write(run, 3);
        run.host.store.bucket().is_full = true;
        run.settings.keep = Some(1);
        run.add_service("second", vec![0]);
        pass(30).await;
        assert_eq!(reasons(run), ["requested"]);
        assert_complete(run, 1);
    });
}

#[test]
fn a_running_recorder_prunes_when_the_disk_fills_up() {
    with_settings(
        |settings| settings.keep_for = Some(Duration::from_secs(60)),
        async |run| {
            run.services[0].recorder.request_snapshot();
            pass(10).await;
            run.host.store.bucket().is_full = true;
            write_under_compaction(run, 120).await;
            pass(5).await;
            assert_eq!(reasons(run), ["requested"]);
            assert_complete(run, 0);
        },
    );
}

#[test]
fn a_prune_is_repeated_after_a_temporary_failure() {
    with_settings(
        |settings| settings.keep = Some(1),
        async |run| {
            run.host.store.bucket().rejects_removals = true;
            run.services[0].recorder.request_snapshot();
            until(run, 0, |report| report.is_prune_failing == Some(true)).await;
            run.host.store.bucket().rejects_removals = false;
            until(run, 0, |report| report.problems.is_empty()).await;
            assert_eq!(reasons(run), ["requested"]);
        },
    );
}

#[test]
fn a_standby_forgets_its_failed_prune() {
    with_settings(
        |settings| settings.keep = Some(1),
        async |run| {
            run.add_service("second", vec![1]);
            run.host.store.bucket().rejects_removals = true;
            run.services[0].recorder.request_snapshot();
            until(run, 0, |report| report.is_prune_failing == Some(true)).await;
            run.world.serve(0, None);
            until(run, 1, |report| report.role == RecorderRole::Active).await;
            // The takeover is complete with the first upload.
            pass(5).await;
            run.world.serve(0, Some(0));
            until(run, 0, |report| {
                report.role == RecorderRole::Standby && report.problems.is_empty()
            })
            .await;
        },
    );
}

#[test]
#[cfg(feature = "encryption")]
fn an_encrypting_recorder_takes_over_and_the_others_exit() {
    with_recorder(async |run| {
        run.add_service("standby", vec![1]);
        until(run, 1, |report| report.role == RecorderRole::Standby).await;
        run.keys = 1;
        run.add_service("encrypting", vec![2]);
        write_under_compaction(run, 30).await;
        pass(10).await;
        assert!(run.services[..2].iter().all(|service| service.process.is_finished()));
        assert_eq!(reasons(run), ["first", "encryption-changed"]);
        assert_complete(run, 2);

        run.keys = 2;
        run.add_service("rekeyed", vec![0]);
        until(run, 3, |report| report.role == RecorderRole::Standby).await;
        run.services[2].process.abort();
        write(run, 3);
        pass(30).await;
        assert_eq!(reasons(run), ["first", "encryption-changed", "encryption-changed"]);
        assert_complete(run, 3);
    });
}
