//! One test for each invariant in the module docs of `salvage`.

use std::collections::BTreeSet;
use std::fs;
use std::panic::{AssertUnwindSafe, catch_unwind};

use bytes::Bytes;
use fastrand::Rng;

use super::case::{Case, DB, Salvaged, read};
use super::model::{Event, Keys, Model, keys_of};
use crate::format::schema::Bucket;
use crate::keys::analysis::KeySelector;
use crate::pb::mvccpb::KeyValue;
use crate::recovery::buckets::AUTH;
use crate::recovery::{Depth, Error, SalvageOptions, WalHistory, WalUse, with_wal_history};
use crate::store::RequestOperation;

/// Declares a quick and a long test for each check. A check can name the histories that it needs.
macro_rules! invariants {
    ($($check:ident $(on $history:ident)?,)*) => {$(
        mod $check {
            fn run(seeds: std::ops::Range<u64>) {
                let history = [$(super::Model::$history,)? super::Model::run][0];
                super::for_each_case_of(history, seeds, super::$check);
            }

            #[test]
            fn few_seeds() {
                run(0..crate::sweep::seeds(4));
            }

            #[test]
            #[ignore = "a longer run of the same check"]
            fn manual_long_many_seeds() {
                run(4..600);
            }
        }
    )*};
}

invariants! {
    healthy_input_comes_out_unchanged,
    backup_that_the_wal_reaches_repairs_everything,
    every_wrong_key_is_reported,
    another_source_never_replaces_a_current_row,
    more_evidence_never_loses_a_write on run_eventful,
    disagreement_is_reported,
    stale_pages_never_pass_unnoticed,
    files_from_different_moments_never_pass_unnoticed,
    changed_value_far_into_the_wal_is_found,
    backup_of_another_history_never_gives_a_complete_wrong_result,
    wal_history_has_every_logged_put_and_proves_only_real_changes,
    attribution_names_only_the_real_entry,
    every_logged_put_and_delete_is_a_listed_request,
}

#[test]
fn inputs_depend_only_on_the_seed() {
    let files = |seed| {
        let model = Model::run(&mut Rng::with_seed(seed));
        model.commits.into_iter().map(|commit| commit.file).collect::<Vec<_>>()
    };
    assert!((0..5).all(|seed| files(seed) == files(seed)));
}

#[test]
fn changed_value_is_found_despite_wrong_estimates() {
    cov_mark::check!(row_is_disputed_under_wrong_estimates);
    for_each_case([107, 214], changed_value_far_into_the_wal_is_found);
}

#[test]
fn changed_value_is_found_despite_a_put_that_ignores_the_value() {
    cov_mark::check!(row_matches_only_a_put_without_a_value);
    for_each_case([104, 236], changed_value_far_into_the_wal_is_found);
}

#[test]
fn valid_backup_is_used_although_mixed_pages_contradict_it() {
    cov_mark::check!(rows_contradict_the_base);
    for_each_case([200, 480, 507, 588], stale_pages_never_pass_unnoticed);
}

#[test]
fn outdated_root_is_found_despite_repeated_alarm_requests() {
    cov_mark::check!(root_is_outdated_after_repeated_alarm_requests);
    for_each_case([449], stale_pages_never_pass_unnoticed);
}

#[test]
fn put_that_repeats_one_from_a_gap_does_not_move_a_backup() {
    cov_mark::check!(put_repeats_one_from_a_gap);
    for_each_case([111], backup_that_the_wal_reaches_repairs_everything);
}

#[test]
fn backup_without_a_shared_put_keeps_its_index() {
    cov_mark::check!(base_shares_none_of_the_earlier_puts);
    for_each_case([121, 350, 380, 433, 438], backup_that_the_wal_reaches_repairs_everything);
}

#[test]
fn failed_put_that_repeats_an_old_row_does_not_rewind_a_backup() {
    cov_mark::check!(uncertain_put_could_rewind_the_base);
    for_each_case([128, 419, 598], backup_that_the_wal_reaches_repairs_everything);
    for_each_case([95, 482], disagreement_is_reported);
    for_each_case([440], healthy_input_comes_out_unchanged);
    for_each_case([33, 482], every_wrong_key_is_reported);
}

#[test]
fn backup_or_damaged_tree_does_not_undo_a_likely_put() {
    cov_mark::check!(likely_put_replaces_a_row_of_the_base);
    for_each_case_of(
        Model::run_eventful,
        [10, 23, 439, 491, 584],
        more_evidence_never_loses_a_write,
    );
}

fn for_each_case(seeds: impl IntoIterator<Item = u64>, check: fn(&mut Case<'_>, &mut Rng)) {
    for_each_case_of(Model::run, seeds, check);
}

fn for_each_case_of(
    history: fn(&mut Rng) -> Model,
    seeds: impl IntoIterator<Item = u64>,
    check: fn(&mut Case<'_>, &mut Rng),
) {
    let fails = |seed: &u64| {
        let mut random = Rng::with_seed(*seed);
        let model = history(&mut random);
        let run = || (0..3).for_each(|_| check(&mut Case::new(&model, &mut random), &mut random));
        catch_unwind(AssertUnwindSafe(run)).is_err()
    };
    assert_eq!(seeds.into_iter().filter(fails).collect::<Vec<_>>(), [0; 0], "these seeds failed");
}

/// Returns the keys whose value or lease differs.
fn wrong_keys(found: &Keys, truth: &Keys) -> BTreeSet<Bytes> {
    let content = |keys: &Keys, key| keys.get(key).map(|pair| (pair.value.clone(), pair.lease));
    found
        .keys()
        .chain(truth.keys())
        .filter(|key| content(found, *key) != content(truth, *key))
        .cloned()
        .collect()
}

/// Checks the keys at the compacted revision, and every row after it.
#[track_caller]
fn assert_exact(model: &Model, result: &Salvaged, revision: i64) {
    let compacted = result.report.compacted;
    let problems = &result.report.problems;
    assert_eq!(wrong_keys(&result.keys, &model.keys_at(revision)), BTreeSet::new(), "{problems:?}");
    assert_eq!(result.report.revision, revision, "{problems:?}");
    let (old, new) =
        result.rows.split_at(result.rows.partition_point(|row| row.mod_revision <= compacted));
    assert!(keys_of(old.iter()) == model.keys_at(compacted), "compacted keys differ: {problems:?}");
    let rows = model.events.iter().map(|event| &event.pair);
    let history = rows.filter(|row| (compacted + 1..=revision).contains(&row.mod_revision));
    assert!(history.eq(new), "the history differs: {problems:?}");
}

#[track_caller]
fn assert_complete(model: &Model, result: &Salvaged) {
    assert_eq!(result.report.problems, [""; 0]);
    assert_exact(model, result, model.last().revision);
    let truth = read(&model.last().file).0.buckets;
    assert_eq!(result.report.compacted, truth.compacted());
    for bucket in AUTH.into_iter().chain([Bucket::Lease]) {
        assert_eq!(result.buckets.get(bucket), truth.get(bucket), "{bucket:?}");
    }
}

/// Checks that each wrong key is named, unless no source has its last change.
#[track_caller]
fn assert_reported(case: &Case<'_>, result: &Salvaged, revision: i64) {
    for key in wrong_keys(&result.keys, &case.model.keys_at(revision)) {
        let mut events =
            case.model.events.iter().filter(|event| event.pair.mod_revision <= revision);
        let is_unverified = |revision: i64| {
            let ranges = &result.report.unverified_revisions;
            ranges
                .iter()
                .any(|range| (range.from..=range.to.unwrap_or(i64::MAX)).contains(&revision))
        };
        // The revocation of a lease does not name its keys, so a lost put can hide a deletion.
        let last = events.rfind(|event| event.pair.key == key);
        let put = events
            .rfind(|event| event.pair.key == key)
            .filter(|put| put.pair.lease != 0 && last.unwrap().pair.version == 0);
        let is_lost = last.into_iter().chain(put).any(|event| {
            !case.logged.contains(&event.index) && is_unverified(event.pair.mod_revision)
        });
        assert!(is_lost || result.names(&key), "{key:?} is wrong: {:?}", result.report.problems);
        assert!(!result.report.is_complete());
    }
}

fn salvage_damaged(case: &Case<'_>, input: &str, options: &SalvageOptions) -> Option<Salvaged> {
    match case.salvage(input, options) {
        Err(Error::NothingRecovered(_)) => None,
        result => Some(result.unwrap()),
    }
}

fn random_backup(case: &Case<'_>, random: &mut Rng) -> SalvageOptions {
    let commit = &case.model.commits[random.usize(..case.model.commits.len())];
    SalvageOptions { bases: case.backup(commit), ..SalvageOptions::default() }
}

fn healthy_input_comes_out_unchanged(case: &mut Case<'_>, random: &mut Rng) {
    assert_eq!(case.assess(Depth::Full), [""; 0]);
    for options in [SalvageOptions::default(), random_backup(case, random)] {
        let result = case.salvage("data", &options).unwrap();
        assert_complete(case.model, &result);
        assert_eq!(result.report.corrected_keys.count, 0);
        assert!(!result.report.notes.concat().contains("disagrees"), "{:?}", result.report.notes);
    }
}

fn backup_that_the_wal_reaches_repairs_everything(case: &mut Case<'_>, random: &mut Rng) {
    let model = case.model;
    let commit = model.commits.iter().find(|commit| case.reaches(commit.index)).unwrap();
    if case.repeats_a_put_from_a_gap_after(commit) {
        cov_mark::hit!(put_repeats_one_from_a_gap);
    }
    let mut options = SalvageOptions { bases: case.backup(commit), ..SalvageOptions::default() };
    case.lose_pages(random);
    let result = case.salvage("data", &options).unwrap();
    assert_exact(model, &result, model.last().revision);
    if result.report.is_complete() {
        assert_complete(model, &result);
    }
    let revision = random.i64(commit.revision..=model.last().revision);
    options.to_revision = Some(revision);
    assert_exact(model, &case.salvage("data", &options).unwrap(), revision);
}

fn every_wrong_key_is_reported(case: &mut Case<'_>, random: &mut Rng) {
    let kind = random.u8(..4);
    if kind > 0 {
        case.lose_pages(random);
    }
    if kind < 2 {
        case.lose_entries(random);
    }
    for mut options in [SalvageOptions::default(), random_backup(case, random)] {
        let Some(result) = salvage_damaged(case, "data", &options) else { continue };
        assert_reported(case, &result, case.model.last().revision);
        if result.report.is_complete() {
            assert_complete(case.model, &result);
        }
        let revision = random.i64(1..=case.model.last().revision);
        options.to_revision = Some(revision);
        match case.salvage("data", &options) {
            Err(Error::RevisionUnavailable { .. } | Error::NothingRecovered(_)) => {}
            result => assert_reported(case, &result.unwrap(), revision),
        }
    }
}

fn another_source_never_replaces_a_current_row(case: &mut Case<'_>, random: &mut Rng) {
    case.lose_pages(random);
    if random.bool() {
        case.lose_entries(random);
    }
    if !case.path(DB).exists() {
        return;
    }
    let Some(alone) = salvage_damaged(case, DB, &SalvageOptions::default()) else { return };
    let truth = case.model.keys_at(case.model.last().revision);
    for options in [SalvageOptions::default(), random_backup(case, random)] {
        let keys =
            salvage_damaged(case, "data", &options).map(|result| result.keys).unwrap_or_default();
        for (key, pair) in alone.keys.iter().filter(|(key, pair)| truth.get(*key) == Some(pair)) {
            assert!(keys.get(key) == Some(pair), "{key:?} was right in the database alone");
        }
    }
}

fn more_evidence_never_loses_a_write(case: &mut Case<'_>, random: &mut Rng) {
    let model = case.model;
    let none = SalvageOptions::default();
    let backup = random_backup(case, random);
    fs::remove_file(case.path(DB)).unwrap();
    let Some(alone) = salvage_damaged(case, "data", &none) else { return };
    let mut results = vec![(case.salvage("data", &backup).unwrap(), false)];
    fs::write(case.path(DB), &case.commit.file).unwrap();
    case.lose_pages(random);
    results.extend([&none, &backup].map(|options| (case.salvage("data", options).unwrap(), true)));

    for (key, pair) in model.keys_at(i64::MAX) {
        let put = model.events.iter().rfind(|event| event.pair.key == key).unwrap();
        let is_right = |keys: &Keys| keys.get(&key).is_some_and(|it| it.value == pair.value);
        // Without the put, the WAL has the right value only because clients repeat values.
        if !is_right(&alone.keys) || !case.logged.contains(&put.index) {
            continue;
        }
        for (result, has_database) in results.iter().filter(|(result, _)| !is_right(&result.keys)) {
            let is_stored = |row: &KeyValue| model.events.iter().any(|event| event.pair == *row);
            let mut missing = result.report.missing_keys.keys.iter();
            let is_overruled = result.keys.get(&key).is_some_and(is_stored)
                || missing.any(|listed| listed.key == key && listed.is_probably_deleted);
            let is_exempt = (*has_database && is_overruled) || depends_on_other_writes(case, put);
            assert!(is_exempt && result.names(&key), "{key:?} was right in the WAL alone");
        }
    }
}

/// Returns whether a put is conditional, or a later request that failed could have replaced it.
fn depends_on_other_writes(case: &Case<'_>, put: &Event) -> bool {
    let key = &put.pair.key;
    case.logged.range(put.index..).any(|index| {
        let Some(request) = case.model.entry(*index).request() else { return false };
        let is_later = *index > put.index;
        let mut depends = false;
        RequestOperation::of(&request).each_write(&mut |op| {
            depends |= match op {
                RequestOperation::Put(it) => {
                    it.key == key && (is_later || it.ignore_value || it.ignore_lease)
                }
                RequestOperation::DeleteRange(it) => is_later && it.range().holds(key),
                RequestOperation::LeaseRevoke(it) => it.id == put.pair.lease,
                _ => false,
            };
        });
        depends || (!is_later && request.txn.is_some())
    })
}

fn disagreement_is_reported(case: &mut Case<'_>, random: &mut Rng) {
    let model = case.model;
    let stored = case.model.keys_at(case.commit.revision);
    let Some(pair) = random.choice(stored.values()) else { return };
    let commit = model.commits.iter().find(|commit| case.reaches(commit.index)).unwrap();
    // If their only shared row differs, the backup could belong to another history.
    let rows = read(&commit.file).1;
    let is_only_shared_row =
        || read(&case.commit.file).1.iter().filter(|it| rows.contains(it)).eq([pair]);
    if commit.index > case.commit.index || stored.len() < 4 || is_only_shared_row() {
        return;
    }
    assert!(case.flip_bit(pair, random));
    let options = SalvageOptions { bases: case.backup(commit), ..SalvageOptions::default() };
    let result = case.salvage("data", &options).unwrap();
    assert_exact(model, &result, model.last().revision);
    let is_corrected =
        result.report.corrected_keys.keys.iter().any(|listed| listed.key == pair.key);
    assert!(is_corrected || result.names(&pair.key), "{:?}", pair.key);
}

/// Checks that a passed assessment and a complete salvage both mean that every key is right.
#[track_caller]
fn assert_no_silent_loss(case: &Case<'_>) {
    let findings = case.assess(Depth::Full);
    let result = salvage_damaged(case, "data", &SalvageOptions::default());
    if findings.is_empty() || result.as_ref().is_some_and(|result| result.report.is_complete()) {
        assert_complete(case.model, &result.unwrap());
    }
}

fn stale_pages_never_pass_unnoticed(case: &mut Case<'_>, random: &mut Rng) {
    case.revert_pages(random);
    assert_no_silent_loss(case);
    if read(&fs::read(case.path(DB)).unwrap()).0.damaged {
        assert_ne!(case.assess(Depth::WithoutReplay), [""; 0], "only salvage sees the damage");
    }
    let model = case.model;
    let commit = model.commits.iter().find(|commit| case.reaches(commit.index)).unwrap();
    let options = SalvageOptions { bases: case.backup(commit), ..SalvageOptions::default() };
    assert_exact(model, &case.salvage("data", &options).unwrap(), model.last().revision);
}

fn files_from_different_moments_never_pass_unnoticed(case: &mut Case<'_>, random: &mut Rng) {
    case.mix_moments(random);
    assert_no_silent_loss(case);
    if let Some(result) = salvage_damaged(case, "data", &SalvageOptions::default()) {
        assert_reported(case, &result, case.model.last().revision);
    }
}

fn changed_value_far_into_the_wal_is_found(case: &mut Case<'_>, random: &mut Rng) {
    const EARLIER_PUTS: usize = 12;
    let model = case.model;
    let stored = model.keys_at(case.commit.revision);
    let start = (1..).find(|index| case.reaches(*index)).unwrap();
    let events = model.events.iter().filter(|event| event.index > start);
    let rows = events.map(|event| &event.pair).filter(|pair| stored.get(&pair.key) == Some(pair));
    // A put with `ignore_value` does not log the value.
    let is_logged = |pair: &&KeyValue| pair.version == 1;
    let Some(pair) = random.choice(rows.skip(EARLIER_PUTS).filter(is_logged).collect::<Vec<_>>())
    else {
        return;
    };
    assert!(case.flip_bit(pair, random));
    assert_ne!(case.assess(Depth::Full), [""; 0], "{:?}", pair.key);
    let result = case.salvage("data", &SalvageOptions::default()).unwrap();
    let is_right = result.keys.get(&pair.key) == model.keys_at(i64::MAX).get(&pair.key);
    assert!(is_right || result.names(&pair.key), "{:?}: {:?}", pair.key, result.report.problems);
}

fn backup_of_another_history_never_gives_a_complete_wrong_result(
    case: &mut Case<'_>,
    random: &mut Rng,
) {
    let other = Model::run(random);
    let commit = &other.commits[random.usize(2..other.commits.len())];
    if random.bool() {
        case.lose_pages(random);
    }
    match case.salvage(
        "data",
        &SalvageOptions { bases: case.backup(commit), ..SalvageOptions::default() },
    ) {
        Err(error) => assert!(
            matches!(error, Error::OtherHistory { .. } | Error::NothingRecovered(_)),
            "{error}"
        ),
        Ok(result) if result.report.is_complete() => assert_complete(case.model, &result),
        Ok(_) => {}
    }
}

fn wal_history_has_every_logged_put_and_proves_only_real_changes(case: &mut Case<'_>, _: &mut Rng) {
    let events = &case.model.events;
    let check = |history: &WalHistory<'_>| {
        for key in
            events.iter().map(|event| &event.pair.key).collect::<BTreeSet<_>>().into_iter().take(12)
        {
            let real = events.iter().filter(|event| event.pair.key == key);
            let changes = history.changes(&KeySelector::key(key)).unwrap();
            let pairs: Vec<_> =
                changes.iter().map(|change| history.pair(change).unwrap()).collect();
            for (change, pair) in changes.iter().zip(&pairs).filter(|(change, _)| change.is_proven)
            {
                assert!(
                    real.clone().any(|event| {
                        (&event.pair.value, event.pair.lease) == (&pair.value, pair.lease)
                            && change.index.is_none_or(|index| index == event.index)
                            && change.revision.is_none_or(|main| main == event.pair.mod_revision)
                    }),
                    "{key:?} never had {change:?}"
                );
            }
            for event in
                real.filter(|event| case.logged.contains(&event.index) && event.pair.version == 1)
            {
                assert!(
                    pairs.iter().any(|pair| pair.value == event.pair.value),
                    "{key:?} lacks entry {}",
                    event.index
                );
            }
        }
        for deleted in
            history.deleted(|_| true).unwrap().keys.iter().filter(|key| !key.outcome_unknown)
        {
            let pair = history.pair(&deleted.last_value).unwrap();
            let mut real =
                events.iter().rev().map(|event| &event.pair).filter(|real| real.key == pair.key);
            let delete = real.next().unwrap();
            let put = real.next().unwrap();
            assert_eq!((delete.version, &put.value), (0, &pair.value));
            assert!(deleted.deleted_revision.is_none_or(|main| main == delete.mod_revision));
        }
    };
    case.with_input("data", |input| with_wal_history(input, WalUse::Changes, false, check))
        .unwrap();
}

fn attribution_names_only_the_real_entry(case: &mut Case<'_>, random: &mut Rng) {
    if random.bool() {
        case.lose_pages(random);
    }
    let check = |history: &WalHistory<'_>| {
        for event in &case.model.events {
            let found = history.attribute(&event.pair, event.pair.version == 0, None).unwrap();
            if let Ok(attribution) = found {
                assert_eq!(attribution.index, event.index, "{:?}", event.pair);
            }
        }
    };
    case.with_input("data", |input| with_wal_history(input, WalUse::Attribution, false, check))
        .unwrap();
}

fn every_logged_put_and_delete_is_a_listed_request(case: &mut Case<'_>, _: &mut Rng) {
    let events = &case.model.events;
    let check = |history: &WalHistory<'_>| {
        let keys = events.iter().map(|event| event.pair.key.to_vec()).collect();
        let selector = KeySelector::new(Vec::new(), keys, Default::default());
        let requests = history.requests(&selector).unwrap();
        let listed: BTreeSet<_> = requests.all.iter().map(|it| (&it.key[..], it.index)).collect();
        // A lease that a key got before the WAL began can end without a trace of that key.
        let mut has_unlogged_lease = BTreeSet::new();
        for event in events {
            let key = &event.pair.key[..];
            let is_logged = case.logged.contains(&event.index);
            let may_be_hidden = event.pair.version == 0 && has_unlogged_lease.remove(key);
            if is_logged && !may_be_hidden {
                assert!(listed.contains(&(key, event.index)), "{}: {:?}", event.index, event.pair);
            }
            if !is_logged && event.pair.lease != 0 {
                has_unlogged_lease.insert(key);
            }
        }
    };
    case.with_input("data", |input| with_wal_history(input, WalUse::Attribution, false, check))
        .unwrap();
}
