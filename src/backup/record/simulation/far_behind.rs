//! Scripted runs after more revisions than a snapshot job replays.

use std::future::pending;

use super::faults::Faults;
use super::oracle::load;
use super::scenario::{Run, with_run};
use super::scripts::{reasons, write};

const WARNING: &str = "which can stall its writes";

/// Runs `script` after a snapshot job has stored 200 keys. Returns the log.
fn after_first_night(large_database: bool, script: impl AsyncFnOnce(&mut Run)) -> String {
    let log = with_run(0, Faults { large_database, ..Faults::default() }, async |run| {
        for key in 0..200 {
            run.world.histories.borrow_mut()[0].write(&key.to_string(), Some(key));
        }
        once(run, true).await;
        script(run).await;
        Ok(())
    });
    log.join("\n")
}

async fn once(run: &Run, full: bool) {
    assert_eq!(run.start_once(full, pending()).await.unwrap(), Ok(true));
}

#[test]
fn snapshot_job_catches_up_over_at_most_10_000_revisions() {
    for (revisions, reason, extension) in [(10_000, "scheduled", 10_000), (10_001, "far-behind", 0)]
    {
        let log = after_first_night(false, async |run| {
            let first = run.production().revision();
            write(run, revisions);
            once(run, true).await;
            assert_eq!(reasons(run), ["first", reason]);
            let chains = load(run).chains;
            let [old, new] = [0, 1].map(|at| chains[at].head.as_ref().unwrap());
            assert_eq!(old.state.revision, first + extension);
            assert_eq!(old.origin.history, new.origin.history);
        });
        assert!(!log.contains(WARNING), "{log}");
    }
}

#[test]
fn recorder_warns_and_catches_up() {
    let log = after_first_night(false, async |run| {
        write(run, 10_001);
        once(run, false).await;
        assert_eq!(reasons(run), ["first"]);
    });
    assert_eq!(log.matches(&format!("at least 10001 revisions, {WARNING}")).count(), 1, "{log}");
}

/// The difference is too early for the sample of a large database, so only the snapshot shows it.
#[test]
fn snapshot_job_notices_another_history() {
    for is_large in [false, true] {
        after_first_night(is_large, async |run| {
            write(run, 10_001);
            let mut other = run.production();
            other.rows[1].value = "other".into();
            let other = run.add_history(other);
            for endpoint in 0..3 {
                run.world.serve(endpoint, Some(other));
            }
            once(run, true).await;
            assert_eq!(reasons(run), ["first", "history-changed"], "large: {is_large}");
        });
    }
}
