//! Scripted runs, for situations that the random faults do not produce.

use std::time::Duration;

use tokio::time::sleep;

use super::oracle::load;
use super::scenario::{Faults, Run, with_run};
use crate::backup::record::host::Host;
use crate::backup::record::{Failure, Report, Role};
use crate::backup::restore::with_replay;
use crate::schema::Bucket;

/// Runs `script` after a recorder for endpoint 0 has stored its first chain.
fn with_recorder(script: impl AsyncFnOnce(&mut Run)) {
    with_run(0, Faults::default(), async |run| {
        run.settings.interval = Duration::from_secs(2);
        run.settings.full_interval = Duration::from_secs(3600);
        run.settings.incident_period = Duration::from_secs(60);
        run.add_service("first", vec![0]);
        until(run, 0, |report| report.role == Role::Active).await;
        script(run).await;
        Ok(())
    });
}

async fn pass(seconds: u64) {
    sleep(Duration::from_secs(seconds)).await;
}

fn report(run: &Run, service: usize) -> Report {
    run.services[service].recorder.report()
}

/// Waits up to five simulated minutes for a service's report to meet `condition`.
async fn until(run: &Run, service: usize, condition: impl Fn(&Report) -> bool) {
    for _ in 0..15_000 {
        if condition(&report(run, service)) {
            return;
        }
        sleep(Duration::from_millis(20)).await;
    }
    panic!("the condition was not met: {:?}", report(run, service));
}

/// Adds revisions to the history of endpoint 0.
fn write(run: &Run, count: u64) {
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
fn reasons(run: &Run) -> Vec<String> {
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
    until(run, 0, |report| report.failures[Failure::Cluster as usize] > 0).await;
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
        until(run, 1, |report| report.role == Role::Active).await;
        run.world.serve(0, Some(restored));
        until(run, 0, |report| report.role == Role::Standby).await;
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
        until(run, 1, |report| report.role == Role::Standby && report.problems.is_empty()).await;
        run.world.endpoints.borrow_mut()[0].is_slow = true;
        for _ in 0..180 {
            write(run, 1);
            pass(1).await;
        }
        let standby = report(run, 1);
        assert_eq!((standby.role, standby.problems.len()), (Role::Standby, 1), "{standby:?}");
        assert!(standby.problems[0].contains("seconds behind"), "{standby:?}");
    });
}

#[test]
fn a_gap_is_reported_after_an_upload_that_outlasts_the_period() {
    with_recorder(async |run| {
        run.host.store.bucket().snapshot_time = Duration::from_secs(120);
        cancel_watch(run).await;
        until(run, 0, |report| report.role == Role::Active).await;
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
        pass(20).await;
        assert_eq!(reasons(run), ["damaged"]);
        for problems in [report(run, 0).problems, strict_problems(run)] {
            assert_eq!(problems.len(), 1, "{problems:?}");
            assert!(problems[0].contains("replaced a damaged chain"), "{problems:?}");
        }
    });
}
