//! What a command with `--keep-after` knows about its earlier runs.

use super::is_compacted;
use crate::cmd::ctl::long_replay::FOR_HISTORY;
use crate::cmd::ctl::session::CtlSession;
use crate::keys::analysis::KeySelector;
use crate::ops::analysis::deleted_between;
use crate::ops::edit::{Cutoff, Goal, RevisionSet, Traces};

pub(crate) enum EarlierRuns {
    /// Their transactions. There are none without `--keep-after`.
    Known(RevisionSet),
    /// The history since the revision of `--keep-after` was compacted.
    Compacted,
    /// That history cannot be read.
    Unknown,
}

impl Default for EarlierRuns {
    fn default() -> Self {
        Self::Known(RevisionSet::default())
    }
}

impl EarlierRuns {
    /// A failed read only shortens the undo, so it does not keep the command from finishing.
    pub(super) fn find(
        session: &CtlSession,
        cutoff: &Cutoff,
        traces: &Traces,
        goal: Goal<'_>,
    ) -> Self {
        if cutoff.deleted.is_none() {
            return Self::Compacted;
        }
        let client = session.client_with_timeout();
        let found = session.block_on(traces.earlier_runs(&client, cutoff, goal));
        found.map_or(Self::Unknown, Self::Known)
    }

    /// Like `find`, for a `del` that was resumed after `revision`, and read its keys at `current`.
    pub(crate) fn of_deletion(
        session: &CtlSession,
        selector: &KeySelector,
        [revision, current]: [i64; 2],
        deletes: &dyn Fn(&[u8]) -> bool,
    ) -> Self {
        let client = session.client_with_timeout();
        let deleted =
            session.block_on(deleted_between(&client, selector, revision, current, FOR_HISTORY));
        let deleted = match (is_compacted(session, selector, revision), deleted) {
            (Ok(true), _) => return Self::Compacted,
            (Ok(false), Ok(deleted)) => Some(deleted),
            _ => return Self::Unknown,
        };
        let cutoff = Cutoff { revision, deleted };
        Self::find(session, &cutoff, &Traces::default(), Goal::Deletes(deletes))
    }
}
