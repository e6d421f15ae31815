//! Decides when a snapshot starts. This file does no I/O.
//!
//! The chain's state records that a snapshot is due, so a restart neither forgets it nor delays the
//! report that it is overdue.

use std::time::Duration;

use tokio::time::Instant;

use super::settings::RecorderSettings;
use crate::backup::BackupTime;
use crate::backup::format::{Due, Header, Incident, State, reason};
use crate::backup::incident::kind;

/// The delay after a failed snapshot doubles from the first of these to the second.
const MIN_RETRY_DELAY: Duration = Duration::from_secs(30);
const MAX_RETRY_DELAY: Duration = Duration::from_secs(1800);
/// A snapshot is overdue after it has been due for the full interval, within these bounds.
const MIN_GRACE: Duration = Duration::from_secs(5);
const MAX_GRACE: Duration = Duration::from_secs(1800);
/// A smaller backward step of the clock only holds the recorded time still.
const MAX_CLOCK_STEP: Duration = Duration::from_secs(2);

pub(super) struct Schedule {
    /// `--full` has not been served yet.
    is_forced: bool,
    /// The operator has asked for a snapshot that has not started yet.
    is_requested: bool,
    /// The chain's times are in the future.
    is_clock_stepped: bool,
    /// The latest wall-clock time seen.
    clock: BackupTime,
    pub(super) has_completed: bool,
    retry_delay: Duration,
    retry_at: Option<Instant>,
    /// When an auth change last started a snapshot.
    auth_started: Option<Instant>,
}

impl Schedule {
    pub(super) fn new(settings: &RecorderSettings) -> Self {
        Self {
            is_forced: settings.full,
            is_requested: false,
            is_clock_stepped: false,
            clock: BackupTime(0),
            has_completed: false,
            retry_delay: MIN_RETRY_DELAY,
            retry_at: None,
            auth_started: None,
        }
    }

    pub(super) fn request(&mut self) {
        self.is_requested = true;
        self.retry_at = None;
    }

    /// Compares later times with those of the chain that has `state`.
    pub(super) fn set_clock(&mut self, state: &State) {
        self.clock = BackupTime(state.time);
    }

    pub(super) fn observe_clock(&mut self, now: BackupTime) {
        self.is_clock_stepped |= self.clock.since(now) > MAX_CLOCK_STEP;
        self.clock = self.clock.max(now);
    }

    /// Returns whether a snapshot is due, and this process has not taken one yet.
    pub(super) fn is_due(
        &self,
        settings: &RecorderSettings,
        head: &Header,
        now: BackupTime,
    ) -> bool {
        !self.has_completed
            && (head.state.due.is_some() || self.other_reason(settings, head, now).is_some())
    }

    /// Returns the reason for a snapshot other than an auth change.
    fn other_reason(
        &self,
        settings: &RecorderSettings,
        head: &Header,
        now: BackupTime,
    ) -> Option<&'static str> {
        let due = head.state.due.as_ref().map(|due| &*due.reason);
        let is_chain_old_or_large = head.state.row_bytes >= settings.full_size
            || now.since(BackupTime(head.origin.time)) >= settings.full_interval;
        if self.is_clock_stepped {
            Some(reason::CLOCK_STEPPED)
        } else if self.is_requested || due == Some(reason::REQUESTED) {
            Some(reason::REQUESTED)
        } else {
            let is_due = due.is_some_and(|due| due != reason::AUTH_CHANGED);
            (self.is_forced || is_chain_old_or_large || is_due).then_some(reason::SCHEDULED)
        }
    }

    /// Records in `head` that a snapshot is due or overdue. Returns whether it became overdue.
    pub(super) fn update(
        &self,
        settings: &RecorderSettings,
        head: &mut Header,
        has_auth_changed: bool,
        now: BackupTime,
    ) -> bool {
        // `--once` takes at most one snapshot, so it ends even if they are always due.
        if settings.once && self.has_completed {
            return false;
        }
        let other = self.other_reason(settings, head, now);
        let Some(reason) = has_auth_changed.then_some(reason::AUTH_CHANGED).or(other) else {
            return false;
        };
        let due = head.state.due.get_or_insert(Due { time: now.0, reason: reason.to_owned() });
        due.time = due.time.min(now.0);
        if has_auth_changed {
            reason.clone_into(&mut due.reason);
        }
        let wait = if other.is_some() { Duration::ZERO } else { settings.auth_interval };
        let grace = settings.full_interval.clamp(MIN_GRACE, MAX_GRACE).saturating_add(wait);
        let start = due.time;
        if now.since(BackupTime(start)) <= grace
            || head.state.incidents.iter().any(Incident::is_open)
        {
            return false;
        }
        head.state.add_incident(Incident {
            kind: kind::SNAPSHOT_OVERDUE.to_owned(),
            chain: head.origin.name.clone(),
            start,
            ..Incident::default()
        });
        true
    }

    /// Returns the reason if a snapshot must start now.
    pub(super) fn start(
        &mut self,
        settings: &RecorderSettings,
        head: &Header,
        now: BackupTime,
    ) -> Option<&'static str> {
        let due = head.state.due.as_ref()?;
        if !settings.once && self.retry_at.is_some_and(|retry_at| Instant::now() < retry_at) {
            return None;
        }
        let other = self.other_reason(settings, head, now);
        let is_auth_allowed = settings.once
            || self.auth_started.is_none_or(|at| at.elapsed() >= settings.auth_interval)
                && (head.origin.reason != reason::AUTH_CHANGED
                    || now.since(BackupTime(head.origin.time)) >= settings.auth_interval);
        let reason = if due.reason == reason::AUTH_CHANGED && other.is_none() && is_auth_allowed {
            self.auth_started = Some(Instant::now());
            reason::AUTH_CHANGED
        } else {
            other?
        };
        self.is_requested = false;
        Some(reason)
    }

    pub(super) fn completed(&mut self, state: &State) {
        self.set_clock(state);
        self.is_forced = false;
        self.is_clock_stepped = false;
        self.has_completed = true;
        self.retry_delay = MIN_RETRY_DELAY;
        self.retry_at = None;
    }

    /// Delays the next attempt, because each one makes the member send its whole database.
    pub(super) fn failed(&mut self) {
        self.retry_at = Some(Instant::now() + self.retry_delay);
        self.retry_delay = (2 * self.retry_delay).min(MAX_RETRY_DELAY);
    }
}
