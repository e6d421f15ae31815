//! Scripted runs in which the location's volume is missing for a while.

use std::collections::BTreeMap;
use std::future::pending;

use super::oracle::load;
use super::outages::{add_standby, assert_nothing_lost};
use super::scenario::Run;
use super::scripts::{pass, reasons, report, until, with_recorder, write, write_under_compaction};
use super::store::missing_bucket;
use crate::backup::BackupRetention;
use crate::backup::record::RecorderRole;
use crate::backup::record::host::Host;

type Files = BTreeMap<String, Vec<u8>>;

/// Mounts or unmounts the volume. `hidden` has the files that the location does not show.
fn swap(run: &Run, hidden: &mut Files) {
    std::mem::swap(&mut run.host.store.bucket().files, hidden);
}

/// Stores `count` chains with `--once`, and prunes all but the last one.
async fn back_up_and_prune(run: &Run, count: usize) {
    for _ in 0..count {
        assert_eq!(run.start_once(true, pending()).await.unwrap(), Ok(true));
    }
    let now = run.host.now();
    let retention = BackupRetention { chains: 1, since: None, now, earlier_histories: true };
    load(run).prune(retention, false, &|_, _| {}).unwrap();
}

/// Shows `mount_point` for a while. The recorder must leave it as it is, and lose nothing.
async fn assert_outlasts(run: &mut Run, service: usize, mount_point: Files) {
    let mut hidden = mount_point.clone();
    swap(run, &mut hidden);
    write_under_compaction(run, 60).await;
    swap(run, &mut hidden);
    assert!(hidden == mount_point, "the recorder wrote to the mount point");
    pass(10).await;
    assert_nothing_lost(run, service);
}

#[test]
fn a_missing_bucket_and_then_an_empty_one_are_waited_out() {
    with_recorder(async |run| {
        run.host.store.bucket().outage_error = Some(missing_bucket);
        run.host.store.bucket().is_down = true;
        write_under_compaction(run, 30).await;
        let files = std::mem::take(&mut run.host.store.bucket().files);
        run.host.store.bucket().is_down = false;
        write_under_compaction(run, 30).await;
        run.host.store.bucket().files = files;
        pass(10).await;
        assert_nothing_lost(run, 0);
    });
}

#[test]
fn both_recorders_wait_for_a_volume_that_is_unmounted() {
    with_recorder(async |run| {
        add_standby(run).await;
        let files = std::mem::take(&mut run.host.store.bucket().files);
        pass(30).await;
        run.restart_members();
        write_under_compaction(run, 30).await;
        assert!(run.host.store.bucket().files.is_empty());
        run.host.store.bucket().files = files;
        pass(10).await;
        assert_nothing_lost(run, 0);
    });
}

#[test]
fn a_backup_in_the_mount_point_does_not_end_the_buffering() {
    with_recorder(async |run| {
        let mut hidden = std::mem::take(&mut run.host.store.bucket().files);
        run.add_service("second", vec![1]);
        until(run, 1, |report| report.role == RecorderRole::Active).await;
        // The second unmount shows the backup that the first one left behind.
        for _ in 0..3 {
            write_under_compaction(run, 30).await;
            swap(run, &mut hidden);
        }
        pass(30).await;
        assert_eq!(reasons(run), ["first"]);
        assert_nothing_lost(run, 0);
    });
}

#[test]
fn a_standby_that_reconnects_leaves_the_mount_point_empty() {
    with_recorder(async |run| {
        add_standby(run).await;
        run.world.serve(1, None);
        until(run, 1, |report| report.role == RecorderRole::Starting).await;
        let files = std::mem::take(&mut run.host.store.bucket().files);
        run.world.serve(1, Some(0));
        write_under_compaction(run, 90).await;
        assert!(run.host.store.bucket().files.is_empty());
        run.host.store.bucket().files = files;
        pass(30).await;
        assert_nothing_lost(run, 0);
    });
}

#[test]
fn an_older_backup_in_the_mount_point_does_not_end_the_buffering() {
    for chains in [0, 1, 3] {
        with_recorder(async |run| {
            run.services[0].process.abort();
            back_up_and_prune(run, chains).await;
            let older = std::mem::take(&mut run.host.store.bucket().files);
            run.services.clear();
            run.add_service("second", vec![0]);
            until(run, 0, |report| report.role == RecorderRole::Active).await;
            assert_outlasts(run, 0, older).await;
        });
    }
}

#[test]
fn a_backup_that_overtakes_the_hidden_chain_does_not_end_the_buffering() {
    with_recorder(async |run| {
        let mut hidden = Files::new();
        swap(run, &mut hidden);
        write_under_compaction(run, 5).await;
        back_up_and_prune(run, 3).await;
        write_under_compaction(run, 30).await;
        swap(run, &mut hidden);
        pass(10).await;
        assert_nothing_lost(run, 0);
    });
}

#[test]
fn an_old_copy_in_the_mount_point_does_not_end_the_buffering() {
    with_recorder(async |run| {
        let copy = run.host.store.bucket().files.clone();
        write_under_compaction(run, 5).await;
        assert_outlasts(run, 0, copy).await;
    });
}

#[test]
fn a_copy_that_another_writer_continued_does_not_end_the_buffering() {
    with_recorder(async |run| {
        let mut hidden = run.host.store.bucket().files.clone();
        write_under_compaction(run, 5).await;
        swap(run, &mut hidden);
        write_under_compaction(run, 5).await;
        assert_eq!(run.start_once(true, pending()).await.unwrap(), Ok(true));
        write_under_compaction(run, 30).await;
        swap(run, &mut hidden);
        pass(10).await;
        assert_nothing_lost(run, 0);
    });
}

#[test]
fn a_takeover_that_prunes_the_chain_is_not_a_missing_volume() {
    // After a compaction, the new writer begins a history of its own.
    for compacts in [false, true] {
        with_recorder(async |run| {
            run.host.store.bucket().cut_off = Some("first");
            if compacts {
                write_under_compaction(run, 5).await;
            }
            back_up_and_prune(run, 2).await;
            write(run, 1);
            run.host.store.bucket().cut_off = None;
            pass(30).await;
            assert_eq!(report(run, 0).stored.unwrap().revision, run.production().revision());
        });
    }
}

#[test]
fn the_recorder_returns_to_a_volume_that_it_has_given_up() {
    with_recorder(async |run| {
        let mut hidden = Files::new();
        swap(run, &mut hidden);
        pass(590).await;
        assert!(run.host.store.bucket().files.is_empty());
        pass(30).await;
        assert_eq!(reasons(run), ["damaged"]);
        swap(run, &mut hidden);
        write(run, 3);
        pass(30).await;
        assert_eq!(reasons(run), ["first"]);
        assert_eq!(load(run).chains[0].head().unwrap().state.revision, run.production().revision());
    });
}

#[test]
#[cfg(feature = "s3")]
fn an_unknown_session_token_is_retried_for_ten_minutes() {
    with_recorder(async |run| {
        run.host.store.bucket().outage_error = Some(crate::backup::storage::unknown_session);
        for _ in 0..2 {
            run.host.store.bucket().is_down = true;
            write_under_compaction(run, 5).await;
            pass(570).await;
            run.host.store.bucket().is_down = false;
            pass(20).await;
        }
        assert_nothing_lost(run, 0);
        run.host.store.bucket().is_down = true;
        pass(620).await;
        assert!(run.services[0].process.is_finished());
    });
}
