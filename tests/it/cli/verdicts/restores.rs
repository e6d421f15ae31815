//! Restores each input and serves it with `ekd --from`, and reads the keys of the result.
//!
//! The keys must be those of the member, or the command must refuse or warn.

use std::collections::HashMap;
use std::fs;
use std::path::Path;

use super::rows::{self, Etcd, Harm, Row};
use crate::support::sandbox::{self, Outcome};
use crate::support::sweep;

/// The ways in which a backup becomes the data of a server.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Route {
    Restore,
    Serve,
}

#[derive(Debug)]
pub(super) enum Answer {
    Refusal(String),
    /// `keys` has the keys and their values, as `get` prints them.
    Keys {
        keys: String,
        stderr: String,
    },
}

impl Route {
    pub(super) const BOTH: [Self; 2] = [Self::Restore, Self::Serve];

    pub(super) fn run(self, input: &Path) -> Answer {
        let dir = tempfile::tempdir().unwrap();
        let run = |name, first: &[&str], rest: &[&str]| {
            let mut command = sandbox::tool(dir.path(), name);
            Outcome::from(command.args(first).arg(input).args(rest).output().unwrap())
        };
        let outcome = match self {
            Self::Restore => {
                let wal = rows::separate_wal(input);
                let wal = wal.map(|wal| format!("--source-wal-dir={}", wal.display()));
                let flags = Vec::from_iter(wal.as_deref().into_iter().chain(["--data-dir=new"]));
                let mut outcome = run("ekutl", &["snapshot", "restore"], &flags);
                assert_eq!(dir.path().join("new").exists(), outcome.code == 0, "{outcome:?}");
                if outcome.code == 0 {
                    outcome.stdout = stored_keys(&dir.path().join("new"));
                }
                outcome
            }
            Self::Serve => {
                // The fixtures with users share this login. A failed client is no refusal.
                let get =
                    "ekctl get '' --prefix --user root:rootpw --command-timeout 1m 2>&1; true";
                run("ekd", &["run", "--from"], &["--", "sh", "-c", get])
            }
        };
        match outcome.code {
            0 => Answer::Keys { keys: outcome.stdout, stderr: outcome.stderr },
            _ => Answer::Refusal(outcome.stderr),
        }
    }
}

/// Returns whether a warning says that keys may be wrong or missing.
pub(super) fn doubts_keys(stderr: &str) -> bool {
    // A busy machine makes `ekd` warn about slow requests.
    let is_logged = |line: &str| line.contains(r#""warn""#) && !line.contains("request_log/");
    let is_warning = |line: &&str| line.starts_with("warning: ") || is_logged(line);
    stderr.lines().filter(is_warning).any(|line| !line.contains("does not affect the keys"))
}

fn stored_keys(input: &Path) -> String {
    let mut get = sandbox::tool(Path::new("/"), "ekutl");
    get.args(["get", "", "--prefix"]).args(input.is_dir().then_some("--replay"));
    let outcome = Outcome::from(get.arg(input).output().unwrap());
    if outcome.code == 0 { outcome.stdout } else { outcome.stderr }
}

/// Returns what etcd served, if a fixture has recorded it, and else the keys of the intact source.
fn expected_keys(row: &Row) -> String {
    fs::read_to_string(row.source.join("keys.txt")).unwrap_or_else(|_| stored_keys(&row.source))
}

fn broken_rule(row: &Row, expected: &str, answer: &Answer) -> Option<&'static str> {
    let is_intact = matches!(row.harm, Harm::None | Harm::Torn);
    // A `.snap` file has no keys, and the WAL replaces a lost transaction.
    let is_harmless = matches!(row.harm, Harm::Snap | Harm::LostMeta) && row.etcd == Etcd::Serves;
    match answer {
        Answer::Refusal(_) if is_intact => Some("refuses intact data"),
        Answer::Refusal(_) if is_harmless => Some("refuses intact keys"),
        Answer::Refusal(_) => None,
        Answer::Keys { keys, stderr } if keys != expected => {
            (is_intact || !doubts_keys(stderr)).then_some("has wrong keys")
        }
        Answer::Keys { stderr, .. } => {
            (row.input == row.source && doubts_keys(stderr)).then_some("doubts intact data")
        }
    }
}

fn check(rows: &[Row]) {
    let mut cells = sweep::cells(rows, Route::BOTH);
    // `--from` has no flag for a separate WAL.
    cells.retain(|(row, route)| *route != Route::Serve || rows::separate_wal(&row.input).is_none());
    let cells =
        sweep::choose(cells, |(row, route)| [format!("{:?} {:?} {route:?}", row.harm, row.etcd)]);
    let mut wrong = Vec::new();
    let mut of_source = HashMap::new();
    for (row, route) in cells {
        let expected = of_source.entry(&row.source).or_insert_with(|| expected_keys(row));
        let answer = route.run(&row.input);
        let rule = broken_rule(row, expected, &answer);
        let (Answer::Refusal(stderr) | Answer::Keys { stderr, .. }) = &answer;
        wrong.extend(rule.map(|rule| format!("{} | {route:?}: {rule}: {stderr:?}", row.name)));
    }
    assert!(wrong.is_empty(), "{} in {} rows:\n{}", wrong.len(), rows.len(), wrong.join("\n"));
}

#[test]
fn sound_inputs_are_restored_exactly() {
    let dir = tempfile::tempdir().unwrap();
    let mut rows = rows::sound(dir.path());
    rows.extend(rows::recorded_members(dir.path()));
    check(&rows);
}

#[test]
fn lost_segments_and_meta_pages_change_no_key_silently() {
    let dir = tempfile::tempdir().unwrap();
    let mut rows = rows::segments(dir.path());
    rows.extend(rows::meta_pages(dir.path()));
    check(&rows);
}

#[test]
fn damaged_fixtures_change_no_key_silently() {
    let dir = tempfile::tempdir().unwrap();
    check(&rows::damaged(dir.path()));
}
