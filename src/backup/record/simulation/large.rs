//! Scripted runs with a database that is too large to hash.

use std::future::pending;
use std::time::Duration;

use super::cluster::History;
use super::faults::Faults;
use super::oracle::load;
use super::scenario::{Run, with_run};
use super::scripts::{assert_complete, pass, reasons, until, write};
use crate::backup::record::RecorderRole;

/// Runs `script` after a recorder for `endpoints` has stored a snapshot and 200 other keys.
fn with_large(endpoints: &[usize], script: impl AsyncFnOnce(&mut Run)) -> String {
    let log = with_run(0, Faults { large_database: true, ..Faults::default() }, async |run| {
        run.settings.interval = Duration::from_secs(2);
        run.settings.full_interval = Duration::from_secs(3600);
        run.add_service("first", endpoints.to_vec());
        until(run, 0, |report| report.role == RecorderRole::Active).await;
        for key in 0..200 {
            run.world.histories.borrow_mut()[0].write(&key.to_string(), Some(key));
        }
        write(run, 3);
        pass(10).await;
        script(run).await;
        Ok(())
    });
    log.join("\n")
}

/// Returns production with another value at `revision`, and with its raft log, as after the
/// rollback of a disk. All later writes are the same.
fn diverged_at(run: &Run, revision: usize) -> History {
    let mut history = run.production();
    history.rows[revision - 2].value = "other".into();
    history
}

fn costs(run: &Run) -> [u32; 2] {
    [run.world.hashes.get(), run.world.full_reads.get()]
}

#[test]
fn no_member_is_scanned_for_a_reconnect_a_resume_or_a_snapshot() {
    let log = with_large(&[0, 1], async |run| {
        run.restart_members();
        write(run, 3);
        pass(400).await;
        run.services[0].process.abort();
        write(run, 3);
        run.add_service("second", vec![0, 1]);
        until(run, 1, |report| report.role == RecorderRole::Active).await;
        run.services[1].recorder.request_snapshot();
        pass(30).await;
        assert_eq!(reasons(run), ["first", "requested"]);
        assert_complete(run, 1);
        assert_eq!(costs(run), [0, 0]);
        // The snapshot's own hash checks the first chain.
        let listing = load(run).verify(&run.reader, &run.settings.temporary, &|_, _| {}).unwrap();
        assert_eq!(listing.chains[0].hashes.as_ref().unwrap().last_revision, Some(211));
    });
    assert!(log.contains("the snapshot was not compared with the other members"), "{log}");
}

#[test]
fn an_explicit_interval_hashes_any_size() {
    with_large(&[0], async |run| {
        run.services[0].process.abort();
        run.settings.hashes_any_size = true;
        run.add_service("second", vec![0]);
        until(run, 1, |report| report.role == RecorderRole::Active).await;
        let before = run.world.hashes.get();
        write(run, 3);
        pass(60).await;
        assert!(run.world.hashes.get() > before);
    });
}

#[test]
fn two_peers_outvote_a_damaged_member() {
    let log = with_large(&[0, 1, 2], async |run| {
        assert_eq!(costs(run), [3, 0]);
        run.services[0].process.abort();
        run.world.endpoints.borrow_mut()[0].is_damaged = true;
        assert_eq!(run.start_once(true, pending()).await.unwrap(), Ok(true));
        assert_eq!(reasons(run), ["first", "scheduled"]);
    });
    assert!(log.contains("0: its data differs from 1 at revision 205, and most"), "{log}");
}

#[test]
fn a_restore_shows_in_the_raft_index() {
    with_large(&[0], async |run| {
        let mut restored = diverged_at(run, 3);
        restored.index_lead = restored.restored(2).index_lead;
        run.world.serve(0, Some(run.add_history(restored)));
        pass(30).await;
        assert_eq!(reasons(run), ["first", "history-changed"]);
        assert_eq!(costs(run), [0, 0]);
    });
}

#[test]
fn a_recent_difference_shows_in_the_sample() {
    // After a snapshot, the chain has no rows to take the sample from.
    for (takes_snapshot, expected) in [
        (false, &["first", "history-changed"][..]),
        (true, &["first", "requested", "history-changed"]),
    ] {
        with_large(&[0], async |run| {
            if takes_snapshot {
                run.services[0].recorder.request_snapshot();
                pass(30).await;
            }
            run.world.serve(0, Some(run.add_history(diverged_at(run, 150))));
            pass(30).await;
            assert_eq!(reasons(run), expected);
            assert_eq!(costs(run), [0, 0]);
        });
    }
}

#[test]
fn an_early_difference_shows_in_the_next_snapshot() {
    let log = with_large(&[0], async |run| {
        run.world.serve(0, Some(run.add_history(diverged_at(run, 3))));
        pass(30).await;
        assert_eq!(reasons(run), ["first"]);
        run.services[0].recorder.request_snapshot();
        pass(60).await;
        assert_eq!(reasons(run), ["first", "history-changed"]);
        assert_eq!(costs(run), [0, 0]);
    });
    assert!(log.contains("its snapshot differs from chain-00000001"), "{log}");
}
