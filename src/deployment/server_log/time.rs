//! The timestamps of log records and of their prefixes.

use std::time::Duration;

use crate::base::calendar::{self, Timestamp};

const SECOND: i64 = 1_000_000;
const DAY_SECONDS: i64 = 86_400;

/// Microseconds since the Unix epoch.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Time(pub(super) i64);

impl Time {
    /// The time of a line in a file without timestamps. It sorts last, so nothing seems to end it.
    pub(super) const UNKNOWN: Self = Self(i64::MAX);

    pub(crate) fn now() -> Self {
        Self(Timestamp::now().unix_micros())
    }

    pub(crate) fn from_seconds(seconds: f64) -> Option<Self> {
        (0.0..1e11).contains(&seconds).then(|| Self((seconds * 1e6).round() as i64))
    }

    /// Parses a date with an optional time and zone. The default zone is UTC.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        ["", ":00", " 00:00:00"].iter().find_map(|padding| {
            Self::split(&format!("{text}{padding}")).filter(|it| it.1.is_empty()).map(|it| it.0)
        })
    }

    /// Splits a leading `2026-01-02T03:04:05`, with any fraction and zone, from the text after it.
    pub(super) fn split(text: &str) -> Option<(Self, &str)> {
        let date = text.as_bytes().first_chunk::<11>()?;
        if !matches!((date[4], date[7], date[10]), (b'-' | b'/', b'-' | b'/', b'T' | b' ')) {
            return None;
        }
        let midnight = midnight(number(&date[..4])?, number(&date[5..7])?, number(&date[8..10])?)?;
        let (clock, rest) = split_clock(&text[11..])?;
        let (offset, rest) = split_zone(rest).unwrap_or((0, rest));
        Some((Self(midnight + clock - offset * SECOND), rest))
    }

    /// Returns `None` if the log does not tell the time.
    pub(crate) fn utc(self) -> Option<Timestamp> {
        // `UNKNOWN` stays unknown when it is rounded down to the start of a period.
        (self.0 < Self::UNKNOWN.0 / 2).then(|| Timestamp::from_unix_micros(self.0))
    }

    /// Returns zero if `earlier` is later, or if either time is unknown.
    pub(crate) fn since(self, earlier: Self) -> Duration {
        let micros = if self == Self::UNKNOWN { 0 } else { self.0.saturating_sub(earlier.0) };
        Duration::from_micros(micros.try_into().unwrap_or(0))
    }

    /// Moves a time without a fraction to the last microsecond of its second.
    pub(crate) fn end_of_whole_second(self) -> Self {
        if self.0 % SECOND == 0 { Self(self.0 + SECOND - 1) } else { self }
    }

    pub(super) fn has_fraction(self) -> bool {
        self != Self::UNKNOWN && self.0 % SECOND != 0
    }

    pub(super) fn has_microseconds(self) -> bool {
        self != Self::UNKNOWN && self.0 % 1000 != 0
    }

    pub(super) fn is_in_second_of(self, other: Self) -> bool {
        self.0 / SECOND == other.0 / SECOND
    }

    pub(super) fn plus_days(self, days: i64) -> Self {
        Self(self.0.saturating_add(days * DAY_SECONDS * SECOND))
    }
}

impl serde::Serialize for Time {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.utc().map(Timestamp::to_rfc3339_micros).serialize(serializer)
    }
}

/// The time in a prefix.
#[derive(Debug, Clone, Copy)]
pub(super) enum Stamp {
    Full(Time),
    /// syslog's form. The month is 0 if its name is unknown.
    Yearless {
        month: u32,
        day: u32,
        clock: i64,
    },
}

impl Stamp {
    /// Splits a leading timestamp from the text after it.
    pub(super) fn split(text: &str) -> Option<(Self, &str)> {
        if let Some((time, rest)) = Time::split(text) {
            return Some((Self::Full(time), rest));
        }
        let (month, rest) = text.split_once(' ')?;
        let (day, rest) = rest.trim_start().split_once(' ')?;
        let day = day.parse().ok()?;
        let (clock, rest) = split_clock(rest)?;
        Some((Self::Yearless { month: month_number(month).unwrap_or(0), day, clock }, rest))
    }

    /// Supplies a missing year, so that the result is as late as possible but not after `limit`.
    pub(super) fn resolve(self, limit: Time) -> Option<Time> {
        match self {
            Self::Full(time) => Some(time),
            Self::Yearless { month, day, clock } => {
                let year = u32::try_from(calendar::date_time(limit.0 / SECOND).0.0).ok()?;
                let in_year = |year| Some(Time(midnight(year, month, day)? + clock));
                in_year(year).filter(|time| *time <= limit).or(in_year(year.checked_sub(1)?))
            }
        }
    }
}

/// journalctl prints months in the user's language.
fn month_number(name: &str) -> Option<u32> {
    const MONTHS: [&[&str]; 12] = [
        &["jan", "ene", "gen", "янв"],
        &["feb", "fév", "fev", "фев"],
        &["mar", "mär", "mrt", "мар"],
        &["apr", "avr", "abr", "апр"],
        &["may", "mai", "mag", "mei", "мая", "май"],
        &["jun", "juin", "giu", "июн"],
        &["jul", "juil", "lug", "июл"],
        &["aug", "aoû", "ago", "авг"],
        &["sep", "set", "сен"],
        &["oct", "okt", "ott", "out", "окт"],
        &["nov", "ноя"],
        &["dec", "dez", "déc", "dic", "дек"],
    ];
    if let Some(number) = name.strip_suffix(['月', '월']) {
        return number.parse().ok();
    }
    let matches = |it: &&str| name.get(..it.len()).is_some_and(|at| at.eq_ignore_ascii_case(it));
    (1..).zip(MONTHS).find(|(_, names)| names.iter().any(matches)).map(|(number, _)| number)
}

/// Parses at most nine digits.
fn number(digits: &[u8]) -> Option<u32> {
    digits
        .iter()
        .try_fold(0, |sum, it| it.is_ascii_digit().then(|| sum * 10 + u32::from(it - b'0')))
}

fn midnight(year: u32, month: u32, day: u32) -> Option<i64> {
    matches!((year, month, day), (1970..=9999, 1..=12, 1..=31))
        .then(|| calendar::day(year, month, day) * DAY_SECONDS * SECOND)
}

/// Splits off `03:04:05.678`, as microseconds.
fn split_clock(text: &str) -> Option<(i64, &str)> {
    let clock = text.as_bytes().first_chunk::<8>().filter(|it| it[2] == b':' && it[5] == b':')?;
    let (hour @ ..24, minute @ ..60, second @ ..=60) =
        (number(&clock[..2])?, number(&clock[3..5])?, number(&clock[6..])?)
    else {
        return None;
    };
    let whole = i64::from(hour * 3600 + minute * 60 + second) * SECOND;
    let Some(rest) = text[8..].strip_prefix('.') else { return Some((whole, &text[8..])) };
    let digits = rest.bytes().take_while(u8::is_ascii_digit).count();
    let kept = digits.min(6);
    let fraction = number(&rest.as_bytes()[..kept])? * 10u32.pow(6 - kept as u32);
    Some((whole + i64::from(fraction), &rest[digits..]))
}

/// Splits off `Z`, `+0800` or `-05:00`, as seconds.
fn split_zone(text: &str) -> Option<(i64, &str)> {
    let (sign, hours, minutes, length) = match *text.as_bytes() {
        [b'Z', ..] => return Some((0, &text[1..])),
        [sign @ (b'+' | b'-'), a, b, b':', c, d, ..] => (sign, [a, b], [c, d], 6),
        [sign @ (b'+' | b'-'), a, b, c, d, ..] => (sign, [a, b], [c, d], 5),
        _ => return None,
    };
    let seconds = i64::from(number(&hours)? * 3600 + number(&minutes)? * 60);
    Some((if sign == b'-' { -seconds } else { seconds }, &text[length..]))
}
