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

use crate::support::sweep;
use columns::COLUMNS;
use rows::Row;

/// Runs the columns on the rows and on their sources, and fails with all violations.
fn check(rows: &[Row]) {
    let mut cells = sweep::cells(rows, COLUMNS);
    cells.retain(|(row, column)| column.applies_to(&row.input));
    let cells = sweep::choose(cells, |(row, column)| {
        // A sample verifies every row, because another command may not read the damaged file.
        if column.line == "ekutl verify @" {
            [row.name.clone()]
        } else {
            [format!("{} {:?} {:?}", column.tool(), column.role, column.reads)]
        }
    });
    let mut wrong = Vec::new();
    let mut of_source = HashMap::new();
    for (row, column) in &cells {
        let outcome = column.run(&row.input);
        let sound = if row.input == row.source {
            &outcome
        } else {
            of_source.entry((&row.source, column.line)).or_insert_with(|| column.run(&row.source))
        };
        if let Err(rule) = rules::check(row, column, &outcome, sound) {
            let last = outcome.stdout.lines().last().unwrap_or_default();
            let (code, stderr) = (outcome.code, &outcome.stderr);
            wrong.push(format!(
                "{} | {}: {rule}: {code} {last:.80} {stderr:?}",
                row.name, column.line
            ));
        }
    }
    assert!(wrong.is_empty(), "{} of {} cells:\n{}", wrong.len(), cells.len(), wrong.join("\n"));
}

#[test]
fn sound_inputs_raise_no_alarm() {
    let dir = tempfile::tempdir().unwrap();
    check(&rows::sound(dir.path()));
}

#[test]
fn members_with_a_special_history_raise_no_alarm() {
    let dir = tempfile::tempdir().unwrap();
    check(&rows::recorded_members(dir.path()));
}

#[test]
fn missing_and_truncated_segments_are_never_hidden() {
    let dir = tempfile::tempdir().unwrap();
    check(&rows::segments(dir.path()));
}

#[test]
fn lost_meta_page_is_never_hidden() {
    let dir = tempfile::tempdir().unwrap();
    check(&rows::meta_pages(dir.path()));
}

#[test]
fn v2_backup_is_never_an_empty_store() {
    let dir = tempfile::tempdir().unwrap();
    check(&rows::v2_backups(dir.path()));
}

#[test]
fn damaged_fixtures_get_one_verdict() {
    let dir = tempfile::tempdir().unwrap();
    check(&rows::damaged(dir.path()));
}
