//! What must hold in every cell of the matrix.

use super::columns::{Column, Reads, Role};
use super::rows::{Etcd, Harm, Row};
use crate::support::sandbox::Outcome;

/// These commands always replay the WAL, which supplies a transaction that the database has lost.
const REPLAYING: [&str; 3] = ["ekutl salvage", "ekutl auth show", "ekutl auth export"];

/// The cells whose output is shorter than that for the source, but is not cut short.
const SHORTER: [(&str, &str); 6] = [
    // The file claims fewer pages.
    ("db-hwm-low", "ek-dump-db pages @"),
    ("db-hwm-low", "ek-dump-db page @ --all"),
    // A run of equal lines is folded.
    ("db-leaf-zeroed", "ek-dump-db dump @ 2"),
    // Stdout gives the reason.
    ("db-compact-revs", "ekutl history --last 3 @"),
    ("wal-empty-segment", "ekutl snap @"),
    ("wal-no-snapshot-record", "ekutl snap @"),
];

/// The commands that can fail on an intact input, each with the answer that explains it.
const NEGATIVE_ANSWERS: [(&str, &str); 5] = [
    ("ekutl k8s ", "found no Kubernetes objects"),
    ("ek-dump-db locate ", "no row has the key"),
    ("ek-dump-logs @ --start-index 1", "found a log that begins at"),
    ("ekutl ", "expected a data directory, found a snapshot file"),
    ("ekutl ", "is not a data directory, so it has no WAL"),
];

/// Only the WAL reveals the damage of these rows.
const UNNOTICED_WITHOUT_WAL: [&str; 1] = ["db-leaf-value-bit"];

/// Returns the rule that `outcome` breaks. `sound` is the outcome for the row's undamaged source.
pub(super) fn check(
    row: &Row,
    column: &Column,
    outcome: &Outcome,
    sound: &Outcome,
) -> Result<(), &'static str> {
    let cell = Cell { row, column, outcome, sound };
    if let Harm::V2Backup { has_snapshot } = row.harm {
        return cell.names_what_it_read(has_snapshot);
    }
    cell.denies_no_loss()?;
    cell.raises_no_false_alarm()?;
    cell.admits_a_partial_result()
}

struct Cell<'a> {
    row: &'a Row,
    column: &'a Column,
    outcome: &'a Outcome,
    sound: &'a Outcome,
}

fn require(holds: bool, rule: &'static str) -> Result<(), &'static str> {
    if holds { Ok(()) } else { Err(rule) }
}

impl Cell<'_> {
    fn says(&self, text: &str) -> bool {
        self.outcome.stdout.contains(text) || self.outcome.stderr.contains(text)
    }

    fn succeeds(&self) -> bool {
        self.outcome.code == 0
    }

    /// Returns whether the command reads a file that is damaged.
    fn meets_damage(&self) -> bool {
        match (self.row.harm, self.column.reads) {
            (Harm::None | Harm::Torn, _) => false,
            (Harm::Database | Harm::LostMeta, Reads::Wal | Reads::Segments) => false,
            (Harm::Snap, Reads::Segments) => false,
            (Harm::Mismatch, Reads::Segments | Reads::Database) => false,
            (Harm::Snap, Reads::Wal) => self.column.role != Role::Judge,
            _ => true,
        }
    }

    fn denies_no_loss(&self) -> Result<(), &'static str> {
        if self.row.etcd == Etcd::Serves {
            return Ok(());
        }
        require(!self.says("no applied data is lost"), "denies a loss")?;
        let is_denied = |text| self.says(text) && !self.sound.stdout.contains(text);
        require(!is_denied("never put") && !is_denied("never existed"), "denies a write")?;
        require(!self.says("verify: sound"), "calls it sound")?;
        // A segment can be sound although another one is missing.
        let judges = match self.column.reads {
            Reads::Wal => self.row.harm == Harm::Wal,
            reads => reads == Reads::Everything,
        };
        require(!(judges && self.column.role == Role::Judge && self.succeeds()), "calls it sound")
    }

    fn raises_no_false_alarm(&self) -> Result<(), &'static str> {
        if self.row.harm == Harm::LostMeta {
            require(!self.says("damaged buckets"), "calls intact buckets damaged")?;
        }
        if self.meets_damage() {
            return Ok(());
        }
        require(!self.says("damaged") && !self.says("corruption"), "calls intact data damaged")?;
        // One torn segment does not show that a crash tore it.
        let may_doubt = self.row.harm == Harm::Torn && self.column.reads == Reads::Segments;
        let must_succeed = !self.is_negative_answer();
        require(self.succeeds() || !must_succeed || may_doubt, "fails on intact data")
    }

    /// Returns whether the exit code only says that the intact input lacks what was asked for.
    fn is_negative_answer(&self) -> bool {
        let is_given =
            |(line, text): &(&str, &str)| self.column.line.starts_with(line) && self.says(text);
        let has_no_match = self.column.line.starts_with("ekutl grep ")
            && self.outcome.code == 1
            && self.outcome.stderr.is_empty();
        self.outcome.code == self.sound.code
            && (has_no_match || NEGATIVE_ANSWERS.iter().any(is_given))
    }

    fn admits_a_partial_result(&self) -> Result<(), &'static str> {
        if !self.meets_damage() || !self.succeeds() || self.column.reads == Reads::Segments {
            return Ok(());
        }
        if self.row.harm == Harm::LostMeta {
            let replays = REPLAYING.iter().any(|name| self.column.line.starts_with(name));
            let is_affected = self.column.reads != Reads::SnapFiles && !replays;
            return require(self.says("meta page") || !is_affected, "hides an older transaction");
        }
        let (ours, sound) = (&self.outcome.stdout, &self.sound.stdout);
        if self.column.role == Role::Listing && self.row.harm == Harm::Wal {
            // `--last` keeps the number of lines, so the last one counts too.
            let is_whole = ours.lines().count() >= sound.lines().count()
                && (!self.column.line.contains("--last")
                    || ours.lines().last() == sound.lines().last());
            return require(
                is_whole || self.row.etcd == Etcd::Serves,
                "is cut short, and exits with 0",
            );
        }
        let is_short = ours.lines().count() < sound.lines().count()
            && !SHORTER.contains(&(self.row.name.as_str(), self.column.line));
        let is_explained = self.outcome.stderr != self.sound.stderr;
        let is_unnoticed =
            !self.column.reads_wal() && UNNOTICED_WITHOUT_WAL.contains(&self.row.name.as_str());
        if self.column.prints_values() && !is_unnoticed {
            return require(ours == sound || is_explained, "prints other keys silently");
        }
        match self.column.role {
            Role::Listing => require(!is_short, "is cut short, and exits with 0"),
            Role::Judge | Role::Reader => {
                require(!is_short || is_explained, "is cut short silently")
            }
        }
    }

    fn names_what_it_read(&self, has_snapshot: bool) -> Result<(), &'static str> {
        require(!self.says("damaged"), "calls intact data damaged")?;
        match self.column.reads {
            Reads::Segments => Ok(()),
            Reads::Database | Reads::Everything if has_snapshot => {
                require(self.says("reading the snapshot input/snapshot.db"), "ignores the snapshot")
            }
            _ => require(self.says("holds no v3 keys"), "hides that there are no v3 keys"),
        }
    }
}
