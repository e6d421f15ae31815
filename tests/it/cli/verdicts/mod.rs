//! Runs every command that reads a member's files on sound and on damaged inputs.
//!
//! `rows` builds the inputs, `columns` lists the commands, and `rules` judges each cell.
//! `messages` checks the exact answers for single inputs, and `live` those beside a running server.
//! `restores` and `busy_member` read the keys that a restore of each input gives.
//! `starts` compares the doctor's prediction with each release of etcd.

mod busy_member;
mod columns;
mod live;
mod messages;
mod restores;
mod rows;
mod rules;
mod starts;

use std::collections::HashMap;

use crate::support::effort::quick_or_long;
use columns::{COLUMNS, Column};
use rows::Row;

/// Runs each column on each row and on the row's source, and fails with all violations.
///
/// `is_selected` also gets the number of the cell's diagonal.
fn check(rows: &[Row], is_selected: impl Fn(usize, &Column) -> bool) {
    let (mut wrong, mut cells, mut of_source) = (Vec::new(), 0, HashMap::new());
    for (at, row) in rows.iter().enumerate() {
        for (_, column) in (at..).zip(COLUMNS).filter(|(line, it)| is_selected(*line, it)) {
            let Some(outcome) = column.run(&row.input) else { continue };
            let run_source = || column.run(&row.source).unwrap();
            let sound = if row.input == row.source {
                &outcome
            } else {
                of_source.entry((&row.source, column.line)).or_insert_with(run_source)
            };
            cells += 1;
            if let Err(rule) = rules::check(row, column, &outcome, sound) {
                let last = outcome.stdout.lines().last().unwrap_or_default();
                let (code, stderr) = (outcome.code, &outcome.stderr);
                wrong.push(format!(
                    "{} | {}: {rule}: {code} {last:.80} {stderr:?}",
                    row.name, column.line
                ));
            }
        }
    }
    assert!(cells > 0);
    assert!(wrong.is_empty(), "{} of {cells} cells:\n{}", wrong.len(), wrong.join("\n"));
}

/// Selects every sixth cell in a quick run, so that each column meets rows of every kind.
fn is_sampled(diagonal: usize) -> bool {
    quick_or_long(diagonal.is_multiple_of(6), true)
}

#[test]
fn sound_inputs_raise_no_alarm() {
    let dir = tempfile::tempdir().unwrap();
    check(&rows::sound(dir.path()), |diagonal, column| column.reads_wal() || is_sampled(diagonal));
}

#[test]
fn members_with_a_special_history_raise_no_alarm() {
    let dir = tempfile::tempdir().unwrap();
    let rows = rows::recorded_members(dir.path());
    check(&rows, |diagonal, column| column.reads_wal() || is_sampled(diagonal));
}

#[test]
fn missing_and_truncated_segments_are_never_hidden() {
    let dir = tempfile::tempdir().unwrap();
    check(&rows::segments(dir.path()), |_, column| quick_or_long(column.reads_wal(), true));
}

#[test]
fn lost_meta_page_is_never_hidden() {
    let dir = tempfile::tempdir().unwrap();
    check(&rows::meta_pages(dir.path()), |_, _| true);
}

#[test]
fn v2_backup_is_never_an_empty_store() {
    let dir = tempfile::tempdir().unwrap();
    check(&rows::v2_backups(dir.path()), |_, _| true);
}

#[test]
fn damaged_fixtures_get_one_verdict() {
    let dir = tempfile::tempdir().unwrap();
    let is_quick =
        |column: &Column| ["ekutl verify @", "ek-dump-logs @ --frames"].contains(&column.line);
    check(&rows::damaged(dir.path()), |diagonal, column| is_quick(column) || is_sampled(diagonal));
}
