//! What the recorder tells its monitoring.

use std::fmt::Display;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::time::Instant;

use super::settings::RecorderSettings;
use crate::backup::format::Header;
use crate::backup::incident::kind;
use crate::backup::{BackupTime, Error, IncidentSummary};
use crate::base::diagnostic::Diagnostic;

/// The backup may be this far behind, plus three intervals, before the recorder is unhealthy.
const LAG_ALLOWANCE: Duration = Duration::from_secs(15);

pub(crate) trait RecorderObserver: Send + Sync {
    /// Receives a line for the log. It ends any work that `progress` reported.
    fn note(&self, message: &str);
    fn progress(&self, done_bytes: u64, total_bytes: u64);
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum RecorderRole {
    /// The recorder is choosing a member, or taking a snapshot before which it can store nothing.
    #[default]
    Starting,
    Active,
    Standby,
}

/// The part that failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum FailedPart {
    Cluster,
    Storage,
    Snapshot,
    Prune,
}

impl FailedPart {
    pub(crate) const ALL: [Self; 4] = [Self::Cluster, Self::Storage, Self::Snapshot, Self::Prune];

    pub(super) fn of(error: &Error) -> Self {
        match error {
            Error::Cluster(_) | Error::Member(_) | Error::Compacted(_) => Self::Cluster,
            _ => Self::Storage,
        }
    }
}

/// The recorder's condition at one moment.
#[derive(Debug, serde::Serialize)]
pub(crate) struct RecorderReport {
    #[serde(skip)]
    pub(crate) time: BackupTime,
    pub(crate) role: RecorderRole,
    pub(crate) endpoint: Option<String>,
    #[serde(flatten)]
    pub(crate) stored: Option<Stored>,
    /// The last revision that the watch has delivered.
    pub(crate) received_revision: Option<i64>,
    /// Empty if the recorder is healthy.
    pub(crate) problems: Vec<String>,
    /// The recorder has stored changes lately, seen another process do so, or moved a snapshot.
    #[serde(skip)]
    pub(crate) is_alive: bool,
    /// The recorder has checked the cluster and the location, and has found what to do.
    #[serde(skip)]
    pub(crate) is_ready: bool,
    /// The longest time between two uploads, by this recorder or the active one.
    #[serde(skip)]
    pub(crate) interval: Duration,
    /// `None` until a prune has ended, and while the recorder stands by.
    #[serde(skip)]
    pub(crate) is_prune_failing: Option<bool>,
    /// Indexed by [`FailedPart`].
    #[serde(skip)]
    pub(crate) failures: [u64; 4],
}

/// The end of the backup.
#[derive(Debug, serde::Serialize)]
pub(crate) struct Stored {
    pub(crate) chain: String,
    pub(crate) cluster_id: String,
    pub(crate) recipients_digest: Option<String>,
    pub(crate) revision: i64,
    /// When the backup was last known to have every revision.
    pub(crate) current_at: BackupTime,
    pub(crate) snapshot_at: BackupTime,
    pub(crate) incidents: Vec<IncidentSummary>,
    #[serde(skip)]
    pub(crate) gaps: u64,
    #[serde(skip)]
    pub(crate) history_changes: u64,
    #[serde(skip)]
    pub(crate) is_snapshot_overdue: bool,
}

#[derive(Default)]
struct Facts {
    role: RecorderRole,
    endpoint: Option<String>,
    /// After a failure of the session's first member: the next endpoint, or why there is none.
    watch: Option<Result<String, String>>,
    received: Option<i64>,
    head: Option<Header>,
    has_stored: bool,
    /// When the backup was last known to be up to date with this recorder's cluster.
    current: Option<Instant>,
    /// When the recorder last did useful work.
    worked: Option<Instant>,
    failures: [u64; 4],
    last_failure: Option<String>,
    last_prune: Option<Result<(), String>>,
    is_ready: bool,
}

/// Keeps the facts for a [`RecorderReport`], and passes the log on. Storage threads share it.
pub(super) struct Status {
    facts: Mutex<Facts>,
    observer: Box<dyn RecorderObserver>,
}

impl Status {
    pub(super) fn new(observer: Box<dyn RecorderObserver>) -> Self {
        Self { facts: Mutex::default(), observer }
    }

    fn facts(&self) -> MutexGuard<'_, Facts> {
        self.facts.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn note(&self, message: &str) {
        self.observer.note(message);
    }

    pub(super) fn warn(&self, text: impl Display) {
        self.note(&Diagnostic::warning(text).to_string());
    }

    /// Reports the progress of a snapshot or a replay.
    pub(super) fn progress(&self, done_bytes: u64, total_bytes: u64) {
        self.facts().worked = Some(Instant::now());
        self.observer.progress(done_bytes, total_bytes);
    }

    pub(super) fn role(&self) -> RecorderRole {
        self.facts().role
    }

    pub(super) fn set_role(&self, role: RecorderRole, endpoint: Option<&str>) {
        let mut facts = self.facts();
        // The active recorder prunes, so a result from before or during a standby is outdated.
        if [role, facts.role].contains(&RecorderRole::Standby) {
            facts.last_prune = None;
        }
        facts.role = role;
        facts.endpoint = endpoint.map(str::to_owned);
    }

    pub(super) fn set_ready(&self) {
        self.facts().is_ready = true;
    }

    /// Returns the head of the newest chain that this process has read or written.
    pub(super) fn head(&self) -> Option<Header> {
        self.facts().head.clone()
    }

    /// Records a head that was read from the storage. That proves nothing about the present.
    pub(super) fn found(&self, head: &Header) {
        self.facts().head = Some(head.clone());
    }

    /// Records a head that had every revision of the recorder's cluster `lag` ago.
    pub(super) fn stored(&self, head: &Header, lag: Duration) {
        let mut facts = self.facts();
        facts.head = Some(head.clone());
        facts.has_stored = true;
        facts.current = Instant::now().checked_sub(lag);
        facts.worked = Some(Instant::now());
        facts.last_failure = None;
    }

    /// Returns whether this process has extended the backup, or has seen another one do so.
    pub(super) fn has_stored(&self) -> bool {
        self.facts().has_stored
    }

    /// Buffering counts as work, because a restart would discard the buffer.
    pub(super) fn received(&self, revision: i64, is_buffering: bool) {
        let mut facts = self.facts();
        facts.received = Some(revision);
        if is_buffering {
            facts.worked = Some(Instant::now());
        }
    }

    /// Records the endpoint of a new watch, or why there is no watch.
    pub(super) fn set_watch(&self, watch: Result<&str, &Error>) {
        self.facts().watch = Some(watch.map(str::to_owned).map_err(Error::to_string));
    }

    pub(super) fn session_ended(&self) {
        let mut facts = self.facts();
        facts.watch = None;
        facts.received = None;
    }

    pub(super) fn failed(&self, part: FailedPart, error: &Error) {
        let mut facts = self.facts();
        facts.failures[part as usize] += 1;
        match part {
            FailedPart::Prune => facts.last_prune = Some(Err(error.to_string())),
            _ => facts.last_failure = Some(error.to_string()),
        }
    }

    pub(super) fn pruned(&self) {
        self.facts().last_prune = Some(Ok(()));
    }

    pub(super) fn report(&self, settings: &RecorderSettings, now: BackupTime) -> RecorderReport {
        let facts = self.facts();
        let writer = facts.head.as_ref().and_then(|head| head.state.writer);
        let interval = writer.map_or(settings.interval, |it| it.interval().max(settings.interval));
        let limit = interval.saturating_mul(3).saturating_add(LAG_ALLOWANCE);
        let stored = facts.head.as_ref().map(summarize);
        let mut problems = Vec::new();
        let cause = facts.last_failure.as_ref().map(|it| format!(": {it}")).unwrap_or_default();
        match facts.current.map(|current| current.elapsed()) {
            None => problems.push(format!("recording has not begun{cause}")),
            Some(lag) if lag > limit => {
                problems.push(format!("the backup is {} seconds behind{cause}", lag.as_secs()));
            }
            Some(_) => {}
        }
        let (role, endpoint) = match &facts.watch {
            None => (facts.role, facts.endpoint.clone()),
            Some(Ok(endpoint)) => (facts.role, Some(endpoint.clone())),
            Some(Err(cause)) => {
                // Add this only to other problems, so that a quick reconnect does not make the
                // recorder unhealthy.
                if !problems.is_empty() {
                    problems.push(format!("no changes are being received: {cause}"));
                }
                (RecorderRole::Starting, None)
            }
        };
        let incidents = stored.iter().flat_map(|stored| &stored.incidents);
        let recent = incidents.filter(|incident| match &*incident.kind {
            // Report an overdue snapshot only while it lasts, because the snapshot that ends the
            // incident repairs it.
            kind::SNAPSHOT_OVERDUE => incident.end.is_none(),
            _ => incident.is_since(now.minus(settings.incident_period)),
        });
        problems.extend(recent.map(ToString::to_string));
        let last_prune =
            if facts.role == RecorderRole::Standby { None } else { facts.last_prune.as_ref() };
        if let Some(Err(cause)) = last_prune {
            problems.push(format!("pruning failed: {cause}"));
        }
        RecorderReport {
            time: now,
            role,
            endpoint,
            received_revision: facts.received,
            stored,
            problems,
            is_alive: facts.worked.is_some_and(|worked| worked.elapsed() <= limit),
            is_ready: facts.is_ready,
            interval,
            is_prune_failing: last_prune.map(Result::is_err),
            failures: facts.failures,
        }
    }
}

fn summarize(head: &Header) -> Stored {
    let incidents: Vec<_> = head.incidents().collect();
    let count = |kind| incidents.iter().filter(|incident| incident.kind == kind).count() as u64;
    Stored {
        chain: head.origin.name.clone(),
        cluster_id: format!("{:x}", head.origin.cluster_id),
        recipients_digest: head.origin.recipients_digest(),
        revision: head.state.revision,
        current_at: BackupTime(head.state.confirmed.time),
        snapshot_at: BackupTime(head.origin.time),
        gaps: count(kind::GAP),
        history_changes: count(kind::HISTORY_CHANGED),
        is_snapshot_overdue: incidents.iter().any(|incident| incident.end.is_none()),
        incidents,
    }
}
