//! Compares the backup at the end of a run with the model.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use super::cluster::History;
use super::scenario::{AUTH_INTERVAL, Run};
use crate::backup::chain::Chain;
use crate::backup::format::reason;
use crate::backup::incident::kind;
use crate::backup::record::RecorderRole;
use crate::backup::record::compare::all_keys;
use crate::backup::record::host::Host;
use crate::backup::restore::with_replay;
use crate::backup::storage::BackupStore;
use crate::backup::{BackupCatalog, BackupListing, BackupTime, Error, RestorePoint};
use crate::inspect::{self, Database};
use crate::pb::mvccpb::KeyValue;

macro_rules! ensure {
    ($condition:expr, $($problem:tt)*) => {
        if !$condition {
            return Err(format!($($problem)*));
        }
    };
}

pub(super) fn load(run: &Run) -> BackupCatalog {
    let mut backup =
        BackupCatalog::load(&(run.host.store.clone() as Arc<dyn BackupStore>)).unwrap();
    for chain in &mut backup.chains {
        *chain = chain.unlock(&run.reader).unwrap();
    }
    backup
}

/// Returns the result of `list --max-age`.
fn list_with_max_age(run: &Run) -> BackupListing {
    let mut backup =
        BackupCatalog::load_newest(&(run.host.store.clone() as Arc<dyn BackupStore>)).unwrap();
    backup.chains.drain(..backup.furthest());
    let mut listing = backup.list_briefly().unwrap();
    listing.check_age(Duration::from_secs(15), run.host.now());
    listing
}

/// Returns whether production is recorded again, or is known to have lost the location.
pub(super) fn has_settled(run: &Run, healed: BackupTime) -> bool {
    let active = run.own_reports().filter(|report| report.role == RecorderRole::Active);
    let Some(stored) = active.filter_map(|it| it.stored).find(|it| it.current_at > healed) else {
        return run.host.now().since(healed) > Duration::from_secs(60)
            && list_with_max_age(run).displaced.is_some();
    };
    let newest = load(run).chains.pop().unwrap();
    let head = newest.head.unwrap();
    !stored.is_snapshot_overdue
        && head.origin.auth == [run.production().auth]
        && head.state.due.is_none()
}

/// Checks what a successful `--once` promises.
pub(super) fn check_once(
    store: &Arc<dyn BackupStore>,
    revision: i64,
    snapshot_since: BackupTime,
) -> Result<(), String> {
    let listing = BackupCatalog::load(store).unwrap().list().unwrap();
    let mut ranges = listing.chains.iter().flat_map(|chain| &chain.restorable);
    ensure!(
        ranges.any(|range| range.last_revision >= revision && range.first_time >= snapshot_since),
        "--once succeeded without revision {revision}, or without its snapshot"
    );
    Ok(())
}

pub(super) fn check(run: &Run) -> Result<(), String> {
    let production = run.production();
    let backup = load(run);
    let mut strict = backup.list().unwrap();
    ensure!(strict.problems.is_empty(), "the backup is damaged: {:?}", strict.problems);
    strict.check_incidents(None);
    let has_changed = strict.incidents.iter().any(|each| each.kind == kind::HISTORY_CHANGED);
    ensure!(!has_changed || run.faults.can_change_history(), "a stray replaced the history");
    let is_encrypted = backup.chains.iter().map(Chain::is_encrypted);
    ensure!(is_encrypted.is_sorted(), "an unencrypted chain follows an encrypted one");
    let mut matches = BTreeMap::new();
    for chain in &backup.chains {
        matches.insert(&chain.name, matching_revisions(run, chain, &production)?);
    }

    let latest = &backup.chains[backup.furthest()];
    let is_current = latest.end().unwrap().state.revision == production.revision()
        && matches[&latest.name].contains(&production.revision());
    let is_selected = backup.select(RestorePoint::Latest).is_ok();
    ensure!(is_selected || run.faults.can_change_history(), "the latest state is refused");
    let max_age = list_with_max_age(run);
    ensure!(is_current || run.faults.can_change_history(), "the backup does not catch up");
    ensure!(is_current || !strict.problems.is_empty(), "list --strict passes another cluster");
    ensure!(
        is_current || !max_age.problems.is_empty(),
        "list --max-age passes although production is not recorded"
    );
    if is_current {
        let auth = &latest.head().unwrap().origin.auth;
        ensure!(*auth == [production.auth], "an auth change is lost");
    }

    let since = run.settings.keep_for.map(|age| run.host.now().minus(age));
    let is_unhealthy = run.own_reports().all(|report| !report.problems.is_empty());
    for revision in run.first_revision..=production.revision() {
        if since.is_some_and(|since| run.acknowledged[revision as usize - 2] < since) {
            continue;
        }
        let target = RestorePoint::Revision(revision);
        let found = backup.select(target);
        let is_ambiguous = match &found {
            Ok(found) => backup.history_warning(target, found.index).is_some(),
            Err(error) => matches!(error, Error::Ambiguous(_)),
        };
        let is_restored =
            found.map(|found| matches[&backup.chains[found.index].name].contains(&revision));
        if is_restored.as_ref().is_ok_and(|is_right| *is_right) {
            continue;
        }
        ensure!(run.faults.can_break_watch(), "revision {revision} is lost: {is_restored:?}");
        // A revision number with two meanings gets an error or a warning, and `--chain` finds it.
        if is_ambiguous && matches.values().any(|revisions| revisions.contains(&revision)) {
            continue;
        }
        let was_buffered = run.services.iter().any(|it| it.buffered.contains(&revision));
        ensure!(
            !was_buffered || run.faults.can_reject_spool(),
            "revision {revision} was received and then dropped: {is_restored:?}"
        );
        // A compaction up to the first missed revision leaves no gap. A rollback can pass as one.
        if run.faults.can_change_history() && is_unconfirmed_without_gap(&backup, &strict, revision)
        {
            continue;
        }
        let is_in_gap = strict
            .incidents
            .iter()
            .flat_map(|incident| incident.revisions)
            .any(|[first, last]| (first..=last).contains(&revision));
        // If the server cannot prove that it continues a chain, a rollback looks like a gap.
        let acknowledged = run.acknowledged[revision as usize - 2];
        let is_flagged = strict.incidents.iter().any(|incident| {
            incident.kind != kind::SNAPSHOT_OVERDUE && incident.is_since(acknowledged)
        });
        let is_unproven =
            run.faults.can_change_history() && (is_flagged || strict.displaced.is_some());
        ensure!(
            (is_in_gap && is_restored.is_err()) || is_unproven,
            "list --strict does not report revision {revision}: {is_restored:?}"
        );
        ensure!(is_unhealthy, "the health route does not report revision {revision}");
    }
    if !run.faults.can_break_watch() {
        let is_false = strict.incidents.iter().any(|each| each.kind != kind::SNAPSHOT_OVERDUE);
        ensure!(!is_false, "false alarm: {:?}", strict.problems);
    }
    check_auth_spacing(&backup)
}

/// Returns whether a chain after `revision` began with a compaction, but without an incident.
fn is_unconfirmed_without_gap(
    backup: &BackupCatalog,
    listing: &BackupListing,
    revision: i64,
) -> bool {
    backup.chains.iter().flat_map(|chain| &chain.head).map(|head| &head.origin).any(|origin| {
        [reason::COMPACTED, reason::UNVERIFIED].contains(&&*origin.reason)
            && origin.history == origin.name
            && revision < origin.oldest()
            && listing.incidents.iter().all(|incident| incident.chain != origin.name)
    })
}

fn check_auth_spacing(backup: &BackupCatalog) -> Result<(), String> {
    let origins = backup.chains.iter().flat_map(|chain| &chain.head).map(|head| &head.origin);
    let origins: Vec<_> = origins.collect();
    for pair in origins.windows(2) {
        let is_close = BackupTime(pair[1].time).since(BackupTime(pair[0].time)) < AUTH_INTERVAL;
        let is_auth = pair.iter().all(|origin| origin.reason == reason::AUTH_CHANGED);
        ensure!(!(is_auth && is_close), "{} follows too soon", pair[1].name);
    }
    Ok(())
}

/// Replays a chain, checks its hashes, and returns the revisions at which it equals `history`.
fn matching_revisions(run: &Run, chain: &Chain, history: &History) -> Result<Vec<i64>, String> {
    let head = chain.head().unwrap();
    let replayed = with_replay(chain, &run.settings.temporary, &|_, _| {}, |tx, hashes| {
        for hash in hashes {
            let found = inspect::hashkv_after_compaction(tx, hash.revision, hash.compact_revision)?;
            if found.is_some_and(|found| found != hash.value) && !run.faults.damaged_member {
                return Err(Error::damaged(format!("wrong hash at revision {}", hash.revision)));
            }
        }
        let database = Database::of(tx.reader().image())?;
        let mut matching = Vec::new();
        for revision in head.origin.oldest()..=head.state.revision.min(history.revision()) {
            if keys_at(&database, revision)? == history.keys(revision) {
                matching.push(revision);
            }
        }
        Ok(matching)
    });
    replayed.map_err(|error| format!("{} cannot be replayed: {error}", chain.name))
}

fn keys_at(database: &Database<'_>, revision: i64) -> Result<Vec<KeyValue>, Error> {
    let mut keys = Vec::new();
    inspect::get(database, &all_keys(revision))?.each(|row| {
        keys.push(row.clone());
        Ok::<_, Error>(())
    })?;
    Ok(keys)
}
