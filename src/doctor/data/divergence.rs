//! Compares the databases of several members, and decides which ones are wrong.

use std::collections::BTreeSet;

use super::subject::ExaminedInput;
use crate::doctor::agreement::{Agreement, Progress, Relation};
use crate::inspect::analysis::{Divergence, Side, StoredRevisions, divergence};
use crate::inspect::verify::Severity;
use crate::inspect::{HistoryError, applied, with_steady_database};
use crate::keys::analysis::KeySelector;

/// How the databases relate. Members are identified by their position among the inputs.
#[derive(Default)]
pub(super) struct DataComparison {
    pub(super) agreement: Agreement,
    pub(super) wrong: BTreeSet<u64>,
    /// A description of each pair of intact databases that could not be compared.
    pub(super) gaps: Vec<String>,
    /// Pairs in which the first has applied entries whose writes only the second holds.
    shortfalls: Vec<[u64; 2]>,
}

impl DataComparison {
    /// Compares each pair of intact databases, and marks the wrong ones where the files prove that.
    ///
    /// `voters` has the IDs of the cluster's voters.
    pub(super) fn of(subjects: &[ExaminedInput<'_>], voters: &[u64]) -> Self {
        let mut this = Self::default();
        let inputs = (0_u64..).zip(subjects);
        let intact: Vec<_> = inputs.filter(|(_, subject)| is_comparable(subject)).collect();
        for (at, one) in intact.iter().enumerate() {
            for other in &intact[at + 1..] {
                this.compare(*one, *other);
            }
        }
        // Give each voter one vote, however many copies of it there are. A voter without a copy
        // gets a position that matches no input.
        let votes: Vec<_> =
            voters.iter().map(|id| best_copy(subjects, *id).unwrap_or(u64::MAX)).collect();
        let outvoted = this.agreement.outvoted(&votes);

        // Blame nobody if the majority lacks writes. They may have been acknowledged, so the
        // operator must decide.
        let majority_lacks_writes =
            this.shortfalls.iter().any(|[_, ahead]| outvoted.contains(ahead));
        // Also blame nobody if --force-new-cluster has removed the outvoted member, and left a
        // majority of one.
        let is_removed = |at: &u64| subjects[*at as usize].evidence.removal().is_some();
        let majority_was_forced = voters.len() == 1 && outvoted.iter().any(is_removed);
        if majority_lacks_writes || majority_was_forced {
            return this;
        }
        this.wrong = outvoted;
        // A database that lacks the writes of its applied entries is wrong without a vote.
        this.wrong.extend(this.shortfalls.iter().map(|[behind, _]| behind));
        this.blame_damaged_sides(subjects);
        this
    }

    /// Settles each remaining difference between a damaged member and an undamaged one.
    fn blame_damaged_sides(&mut self, subjects: &[ExaminedInput<'_>]) {
        let is_damaged =
            |at: u64| subjects[at as usize].evidence.report.verdict() == Severity::Damaged;
        for ([one, other], _) in self.agreement.differences() {
            let has_wrong_side = self.wrong.contains(&one) || self.wrong.contains(&other);
            if !has_wrong_side && is_damaged(one) != is_damaged(other) {
                self.wrong.insert(if is_damaged(one) { one } else { other });
            }
        }
    }

    /// Compares two inputs, each with its position.
    fn compare(&mut self, (i, a): (u64, &ExaminedInput<'_>), (j, b): (u64, &ExaminedInput<'_>)) {
        let [one, other] = [a, b].map(|subject| subject.path().display());
        let mut gap =
            |why: &str| self.gaps.push(format!("cannot compare {one} with {other}: {why}"));
        let (rows, [first, second]) = match read(a, b) {
            Ok(found) => found,
            Err(error) => return gap(&error.to_string()),
        };
        let one_lacks_revisions = first.index.min(second.index) > 0
            && (first.falls_short_of(second) || second.falls_short_of(first));
        let is_first_lower = first.revision < second.revision;
        let relation = match rows {
            Divergence::Diverged { revision, key, .. } => {
                let key = key.escape_ascii();
                let mut evidence =
                    format!("{one} and {other} differ at revision {revision}, in key {key}");
                if one_lacks_revisions {
                    let lower = if is_first_lower { one } else { other };
                    evidence += &format!("; {lower} has too few revisions for its applied index");
                }
                Relation::Different { evidence }
            }
            Divergence::Consistent { .. } | Divergence::Unknown if one_lacks_revisions => {
                if rows != Divergence::Unknown {
                    self.shortfalls.push(if is_first_lower { [i, j] } else { [j, i] });
                }
                let evidence = format!(
                    "{one} has revision {} at index {}, but {other} has revision {} at index {}",
                    first.revision, first.index, second.revision, second.index
                );
                Relation::Different { evidence }
            }
            Divergence::Consistent { revision } => Relation::Same { revision },
            Divergence::Unknown => return gap("one has compacted every revision of the other"),
        };
        self.agreement.record(i, j, relation);
    }
}

/// Returns whether a member has data, and all its rows are readable.
fn is_comparable(subject: &ExaminedInput<'_>) -> bool {
    let database = subject.evidence.report.database.as_ref();
    database.is_some_and(|facts| facts.exact) && !subject.evidence.is_empty()
}

/// Returns the position of the input that speaks for a member: a comparable one, and then the newest.
fn best_copy(subjects: &[ExaminedInput<'_>], id: u64) -> Option<u64> {
    let copies = (0_u64..).zip(subjects).filter(|(_, copy)| copy.evidence.own_id == Some(id));
    let (position, _) =
        copies.max_by_key(|(_, copy)| (is_comparable(copy), copy.evidence.wal.committed))?;
    Some(position)
}

fn read(
    a: &ExaminedInput<'_>,
    b: &ExaminedInput<'_>,
) -> Result<(Divergence, [Progress; 2]), HistoryError> {
    with_steady_database(a.input.path, a.input.opening, |a| {
        with_steady_database(b.input.path, b.input.opening, |b| {
            let one = StoredRevisions::open(a)?;
            let other = StoredRevisions::open(b)?;
            let progress = [(applied(a), one.revision()), (applied(b), other.revision())];
            let sides = [&one, &other].map(|rows| Side { rows, revision: rows.revision() });
            let found = divergence(sides, &KeySelector::all())?;
            Ok((found, progress.map(|(index, revision)| Progress { index, revision })))
        })
    })
}
