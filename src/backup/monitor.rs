//! The checks of `list` that monitoring runs: the age of a backup, and its incidents.
//!
//! With `--max-age`, `list` checks only the snapshot and the first and last change file of a chain
//! that has more than 990.

use std::time::Duration;

use super::chain::{Chain, Extent};
use super::error::finding;
use super::format::{self, DISPLACED, changes_name};
use super::incident::{IncidentSummary, kind};
use super::storage::BackupStore;
use super::{BackupCatalog, BackupListing, BackupTime, Error};

/// How far a reader's clock may differ from the writer's before the reader reports a problem.
pub(super) const MAX_READER_SKEW: Duration = Duration::from_secs(60);
/// S3 lists up to 1,000 names in one request. A chain has three files besides its numbered ones.
const MAX_LISTED_FILES: u64 = 990;

impl BackupCatalog {
    /// Like [`BackupCatalog::list`], but the number of requests does not depend on a chain's
    /// length.
    pub(crate) fn list_briefly(&self) -> Result<BackupListing, Error> {
        self.list_with(|chain| match &chain.head {
            Some(head) if head.sequence > MAX_LISTED_FILES => survey_ends(chain),
            _ => chain.survey(),
        })
    }
}

/// Describes the cluster that lost this location to another one, if a recorder reported that.
pub(super) fn displacement(
    store: &dyn BackupStore,
    incidents: &[IncidentSummary],
) -> Result<Option<String>, Error> {
    let Some(content) = store.read(DISPLACED)? else { return Ok(None) };
    let note = match finding(format::decode(DISPLACED, &content))? {
        Ok((note, _)) => note,
        Err(problem) => return Ok(Some(problem)),
    };
    let has_later_history_change = incidents.iter().any(|incident| {
        incident.kind == kind::HISTORY_CHANGED
            && format::chain_number(&incident.chain) > format::chain_number(&note.origin.name)
    });
    if has_later_history_change {
        return Ok(None);
    }
    Ok(Some(format!(
        "another cluster is recorded here, although the original one was still running at {}; stop \
         the wrong recorder, or remove {DISPLACED} if the change is intended",
        BackupTime(note.origin.time)
    )))
}

/// Checks only that the snapshot, the first change file and the last one are present.
fn survey_ends(chain: &Chain) -> Result<Extent, Error> {
    let head = chain.head()?;
    let mut is_whole = chain.serves_snapshot()?;
    for sequence in [0, head.sequence] {
        is_whole = is_whole && chain.store.open(&changes_name(&chain.name, sequence))?.is_some();
    }
    if is_whole { Ok(chain.whole()) } else { chain.survey() }
}

impl BackupListing {
    /// Adds a problem unless the location's own cluster was fully recorded within `max_age`.
    pub(crate) fn check_age(&mut self, max_age: Duration, now: BackupTime) {
        self.check_present();
        let Some(current) = self.current_at else { return };
        if current.since(now) > MAX_READER_SKEW {
            self.problems
                .push(format!("the backup ends in the future, at {current}; check the clocks"));
        } else if now.since(current) > max_age {
            let limit = humantime::format_duration(max_age);
            self.problems.push(format!("the backup is older than {limit}: it ends at {current}"));
        }
    }

    /// Adds a problem for each incident that lasted until `since` or later.
    pub(crate) fn check_incidents(&mut self, since: Option<BackupTime>) {
        self.check_present();
        let ended = self.incidents.iter().filter(|incident| incident.end.is_some());
        let recent = ended.filter(|incident| since.is_none_or(|since| incident.is_since(since)));
        self.problems.extend(recent.map(ToString::to_string));
    }

    /// Adds a problem for each incident that goes on.
    fn check_present(&mut self) {
        let open = self.incidents.iter().filter(|incident| incident.end.is_none());
        for problem in open.map(ToString::to_string).chain(self.displaced.clone()) {
            if !self.problems.contains(&problem) {
                self.problems.push(problem);
            }
        }
    }
}
