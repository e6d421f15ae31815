//! Finds the members that a signal stops again and again.

use std::time::Duration;

use super::timeline::MAX_LOOP_PERIOD;
use crate::deployment::server_log::Time;
use crate::deployment::server_log::report::LogSpan;

/// The fewest short-lived processes in a loop.
const MIN_STOPS: u64 = 3;
/// A process that runs for longer is not part of a loop. kubeadm's probes allow about five minutes.
const MAX_UPTIME: Duration = Duration::from_secs(10 * 60);

#[derive(Debug, Clone)]
pub(crate) struct StopLoop {
    pub(crate) stops: LogSpan,
    pub(crate) signal: &'static str,
    /// The start of the first process that lasted.
    pub(crate) ended: Option<Time>,
}

/// The series of stops of one member. Only the last one can still grow.
#[derive(Debug, Clone, Default)]
pub(crate) struct Restarts(Vec<StopLoop>);

impl Restarts {
    /// Counts the stop of a process that began at `started`.
    pub(crate) fn stop(&mut self, started: Time, signal: &'static str, span: &LogSpan) {
        if span.first.since(started) > MAX_UPTIME {
            return;
        }
        let last = self.0.last_mut().filter(|it| it.ended.is_none());
        match last.filter(|it| span.first.since(it.stops.last) <= MAX_LOOP_PERIOD) {
            Some(last) => last.stops.merge(span),
            None => {
                self.excuse();
                self.0.push(StopLoop { stops: span.clone(), signal, ended: None });
            }
        }
    }

    /// Notes that the process that began at `started` still ran at `time`.
    pub(crate) fn ran_until(&mut self, started: Time, time: Time) {
        if time.since(started) > MAX_UPTIME
            && let Some(last) = self.0.last_mut()
        {
            last.ended.get_or_insert(started);
        }
    }

    /// Forgets the latest stops, unless they already are a loop.
    pub(crate) fn excuse(&mut self) {
        self.0.pop_if(|last| last.stops.count < MIN_STOPS);
    }

    pub(crate) fn finish(mut self) -> Vec<StopLoop> {
        self.excuse();
        self.0
    }
}
