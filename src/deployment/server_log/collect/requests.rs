//! Counts `request stats` records by client, method and key prefix, in bounded memory.

use std::cmp::Reverse;
use std::collections::{HashMap, HashSet, VecDeque};
use std::hash::BuildHasher;
use std::time::Duration;

use foldhash::fast::FixedState;

use super::fact::host_of;
use super::prefix::prefix_of;
use crate::base::excerpt::truncate;
use crate::base::text::count;
use crate::deployment::server_log::Time;
use crate::deployment::server_log::parse::call::LoggedCall;
use crate::deployment::server_log::parse::fields::FieldValue;
use crate::deployment::server_log::parse::record::{LogRecord, RecordFormat, RecordLevel};

const MAX_ROWS: usize = 20_000;
const MAX_METHOD_BYTES: usize = 32;
const MAX_PREFIX_BYTES: usize = 256;
/// The most records that are remembered to find their copies.
const MAX_RECORDS: usize = 900_000;
/// The default of `--warning-unary-request-duration`. It is fixed before etcd 3.6.
const SLOW: Duration = Duration::from_millis(300);
/// After this many records with one message in a second, zap writes only every hundredth.
const SAMPLING_LIMIT: usize = 100;
/// Joins the client, the method and the prefix of a row, so that a lookup allocates nothing.
const SEPARATOR: &str = "\n";

/// Which requests the log has.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum RequestCoverage {
    All,
    Slow,
    /// The log reached the rate above which etcd drops records.
    Sampled,
    Unknown,
}

#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Totals {
    pub(crate) count: u64,
    /// The sizes of the requests and the responses.
    pub(crate) bytes: Option<[u64; 2]>,
    pub(crate) time: Duration,
    pub(crate) longest: Duration,
}

impl Totals {
    fn add(&mut self, other: Self) {
        self.count += other.count;
        if let Some(bytes) = other.bytes {
            let sums = self.bytes.unwrap_or_default();
            self.bytes = Some([0, 1].map(|at| sums[at].saturating_add(bytes[at])));
        }
        self.time = self.time.saturating_add(other.time);
        self.longest = self.longest.max(other.longest);
    }

    fn rank(&self) -> (u64, u64) {
        (self.count, self.bytes.map_or(0, |[request, response]| request.saturating_add(response)))
    }
}

#[derive(Debug)]
pub(crate) struct RequestRow {
    pub(crate) client: Option<String>,
    pub(crate) method: Option<String>,
    pub(crate) prefix: Option<String>,
    /// The row is the sum of rare rows, which differ in the names that it lacks.
    pub(crate) is_merged: bool,
    pub(crate) totals: Totals,
}

#[derive(Debug)]
pub(crate) struct RequestReport {
    /// The row with the most requests comes first.
    pub(crate) rows: Vec<RequestRow>,
    pub(crate) coverage: RequestCoverage,
    pub(crate) period: Option<(Time, Time)>,
    /// The shortest request that etcd logged as a slow one.
    pub(crate) shortest_warning: Option<Duration>,
    pub(crate) notes: Vec<String>,
}

/// The times of one process's latest records.
#[derive(Debug, Default)]
pub(crate) struct Rate(VecDeque<Time>);

impl Rate {
    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns whether etcd may have dropped the records that follow this one.
    pub(crate) fn reaches_limit(&mut self, record: &LogRecord<'_>, time: Time) -> bool {
        self.0.push_back(time);
        let first = if self.0.len() == SAMPLING_LIMIT { self.0.pop_front() } else { None };
        // Neither `ekd` nor the default logger of 3.4 samples.
        first
            .is_some_and(|first| time.since(first).max(first.since(time)) <= Duration::from_secs(1))
            && record.caller.starts_with("v3rpc/interceptor.go")
    }
}

type Rows = HashMap<String, Totals, FixedState>;

#[derive(Debug, Default)]
pub(crate) struct RequestCollector {
    rows: Rows,
    /// The sums of rare rows by client and method. The empty name takes those that do not fit.
    merged: Rows,
    /// The buffer for the name of the current record's row.
    name: String,
    seen: HashSet<u64, FixedState>,
    copies: u64,
    truncated: u64,
    period: Option<(Time, Time)>,
    has_debug_records: bool,
    shortest_warning: Option<Duration>,
    is_sampled: bool,
    /// The logs of etcd that have no request so far. Their members may lack the setting.
    pub(crate) silent_logs: u64,
}

impl RequestCollector {
    pub(crate) fn add(&mut self, record: &LogRecord<'_>, time: Time, is_sampled: bool) {
        let Some(call) = LoggedCall::parse(record) else {
            self.truncated += 1;
            return;
        };
        if self.is_copy(&call, time) {
            self.copies += 1;
            return;
        }
        let LoggedCall { took, bytes, .. } = call;
        self.is_sampled |= is_sampled;
        let (first, last) = self.period.unwrap_or((time, time));
        self.period = Some((first.min(time), last.max(time)));
        if record.level == RecordLevel::Warning {
            self.shortest_warning = Some(self.shortest_warning.unwrap_or(took).min(took));
        } else {
            self.has_debug_records = true;
        }

        self.name.clear();
        self.name.extend([
            host_of(call.remote),
            SEPARATOR,
            truncate(call.method, MAX_METHOD_BYTES),
        ]);
        if let Some(prefix) = prefix_of(call.content) {
            let text = if record.format == RecordFormat::Zap {
                FieldValue(prefix).text()
            } else {
                prefix.into()
            };
            self.name.extend([SEPARATOR, truncate(&text, MAX_PREFIX_BYTES)]);
        }
        add_to(&mut self.rows, &self.name, Totals { count: 1, bytes, time: took, longest: took });
        if self.rows.len() > MAX_ROWS {
            self.merge_rare_rows();
        }
    }

    /// The client's port and the duration in nanoseconds tell simultaneous calls apart.
    fn is_copy(&mut self, call: &LoggedCall<'_>, time: Time) -> bool {
        let hash = FixedState::default().hash_one((time.0, call.took, call.remote, call.content));
        if self.seen.len() < MAX_RECORDS {
            !self.seen.insert(hash)
        } else {
            self.seen.contains(&hash)
        }
    }

    /// Frees at least half of the rows.
    fn merge_rare_rows(&mut self) {
        let mut ranks = Vec::from_iter(self.rows.values().map(Totals::rank));
        let median = *ranks.select_nth_unstable(MAX_ROWS / 2).1;
        for (name, totals) in self.rows.extract_if(|_, totals| totals.rank() <= median) {
            let end = memchr::memchr_iter(SEPARATOR.as_bytes()[0], name.as_bytes()).nth(1);
            let name = &name[..end.unwrap_or(name.len())];
            let fits = self.merged.len() < MAX_ROWS || self.merged.contains_key(name);
            add_to(&mut self.merged, if fits { name } else { "" }, totals);
        }
    }

    fn coverage(&self) -> RequestCoverage {
        if self.is_sampled {
            return RequestCoverage::Sampled;
        }
        match (self.has_debug_records, self.shortest_warning) {
            (true, None) if self.truncated == 0 && self.silent_logs == 0 => RequestCoverage::All,
            (false, Some(shortest)) if shortest >= SLOW => RequestCoverage::Slow,
            _ => RequestCoverage::Unknown,
        }
    }

    pub(crate) fn finish(self, mut notes: Vec<String>) -> RequestReport {
        if !self.merged.is_empty() {
            notes.push(format!(
                "there are over {MAX_ROWS} rows, so rare ones are merged; a merged row can include \
                 earlier requests of a listed prefix"
            ));
        }
        if self.silent_logs > 0 && self.period.is_some() {
            notes.push(format!("found no request in {} of the logs", self.silent_logs));
        }
        if self.truncated > 0 {
            notes.push(format!("skipped {}", count(self.truncated, "truncated record")));
        }
        if self.copies > 0 {
            let is_full = self.seen.len() >= MAX_RECORDS;
            let rest =
                if is_full { "; there are too many to find all, so some count twice" } else { "" };
            notes.push(format!("skipped {}{rest}", count(self.copies, "repeated record")));
        }
        let coverage = self.coverage();
        let exact = self.rows.into_iter().map(|row| (row, false));
        let mut rows = Vec::from_iter(exact.chain(self.merged.into_iter().map(|row| (row, true))));
        rows.sort_by(|a, b| a.0.0.cmp(&b.0.0));
        rows.sort_by_key(|((_, totals), _)| Reverse(totals.rank()));
        let rows = rows.into_iter().map(|((name, totals), is_merged)| {
            if name.is_empty() {
                return RequestRow { client: None, method: None, prefix: None, is_merged, totals };
            }
            let mut parts = name.splitn(3, SEPARATOR).map(str::to_owned);
            let (client, method, prefix) = (parts.next(), parts.next(), parts.next());
            RequestRow { client, method, prefix, is_merged, totals }
        });
        let period = self.period;
        let shortest_warning = self.shortest_warning;
        RequestReport { rows: rows.collect(), coverage, period, shortest_warning, notes }
    }
}

fn add_to(rows: &mut Rows, name: &str, totals: Totals) {
    match rows.get_mut(name) {
        Some(sum) => sum.add(totals),
        None => _ = rows.insert(name.to_owned(), totals),
    }
}
