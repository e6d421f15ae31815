//! Formats the times of a report, with the date only where it is needed.

use std::time::Duration;

use crate::base::calendar::Timestamp;
use crate::deployment::server_log::{LogSpan, LogTimeRange, ServerLogReport, Time};

pub(super) struct Clock {
    /// The first and the last time that the report covers.
    pub(super) period: Option<(Time, Time)>,
}

impl Clock {
    pub(super) fn new(report: &ServerLogReport, options: LogTimeRange) -> Self {
        let timed = || report.authors().filter(|member| member.last.utc().is_some());
        let first = timed().map(|it| it.first).min().map(|it| it.max(options.since.unwrap_or(it)));
        let last = timed().map(|it| it.last).max().map(|it| it.min(options.until.unwrap_or(it)));
        Self { period: first.zip(last) }
    }

    pub(super) fn time(&self, time: Time) -> String {
        let is_clear =
            self.period.is_some_and(|(a, b)| is_same_day(a, time) && is_same_day(b, time));
        format(time, if is_clear { Timestamp::clock } else { date_and_clock })
    }

    pub(super) fn span(&self, span: &LogSpan) -> String {
        match self.time(span.first) {
            first if first == self.time(span.last) => first,
            first => format!("{first} to {}", after(span.first, span.last)),
        }
    }
}

pub(super) fn dated_range(first: Time, last: Time) -> String {
    match first.utc() {
        Some(_) => format!("{} to {} UTC", format(first, date_and_clock), after(first, last)),
        None => "no timestamps".to_owned(),
    }
}

/// Formats a time that is printed after `earlier`.
pub(super) fn after(earlier: Time, time: Time) -> String {
    format(time, if is_same_day(earlier, time) { Timestamp::clock } else { date_and_clock })
}

pub(super) fn duration(duration: Duration) -> String {
    match duration.as_secs() {
        0 => format!("{} ms", duration.as_millis()),
        1..10 => format!("{:.1} s", duration.as_secs_f64()),
        seconds @ 10..120 => format!("{seconds} s"),
        seconds @ 120..7200 => format!("{} min", seconds / 60),
        seconds @ 7200..172_800 => format!("{} h", seconds / 3600),
        seconds => format!("{} days", seconds / 86_400),
    }
}

fn format(time: Time, layout: fn(Timestamp) -> String) -> String {
    time.utc().map_or("unknown time".to_owned(), layout)
}

fn date_and_clock(time: Timestamp) -> String {
    format!("{} {}", time.date(), time.clock())
}

fn is_same_day(a: Time, b: Time) -> bool {
    a.utc().map(Timestamp::date) == b.utc().map(Timestamp::date)
}
