//! The recorder's settings.

use std::path::PathBuf;
use std::time::Duration;

use crate::ops::analysis::MAX_SHORT_REPLAY;

/// The usual [`RecorderSettings::file_size`].
pub(crate) const FILE_SIZE: usize = 4 << 20;

#[derive(Clone)]
pub(crate) struct RecorderSettings {
    /// The longest time between two uploads. It must not be zero.
    pub(crate) interval: Duration,
    pub(crate) hash_interval: Duration,
    /// Also hash a database that is so large that its member's writes wait.
    pub(crate) hashes_any_size: bool,
    /// The age, and the bytes of changes, at which a chain ends.
    pub(crate) full_interval: Duration,
    /// This also limits the changes that wait in the temporary directory.
    pub(crate) full_size: u64,
    /// The row bytes that end a change file early.
    pub(crate) file_size: usize,
    /// The shortest time between two snapshots that auth changes start.
    pub(crate) auth_interval: Duration,
    /// Begin with a snapshot.
    pub(crate) full: bool,
    /// Stop when the backup is up to date.
    pub(crate) once: bool,
    pub(crate) on_history_change: OnHistoryChange,
    /// The retention. If neither is set, the recorder does not prune.
    pub(crate) keep: Option<usize>,
    pub(crate) keep_for: Option<Duration>,
    /// How long an incident makes the recorder unhealthy.
    pub(crate) incident_period: Duration,
    /// The timeout of ordinary requests.
    pub(crate) timeout: Duration,
    pub(crate) temporary: PathBuf,
}

impl RecorderSettings {
    /// Returns whether this run is one of a series of snapshots. Compactions between two such runs
    /// are normal.
    pub(super) fn is_snapshot_job(&self) -> bool {
        self.once && self.full
    }

    /// Returns whether this run must not make etcd replay that many revisions. A snapshot costs
    /// etcd far less, and a snapshot job takes one anyway.
    pub(super) fn forbids_replay(&self, revisions: i64) -> bool {
        self.is_snapshot_job() && revisions > MAX_SHORT_REPLAY
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum OnHistoryChange {
    Follow,
    Stop,
}
