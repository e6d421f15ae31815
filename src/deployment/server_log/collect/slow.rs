//! Counts slow requests, and ranks those with large responses.
//!
//! etcd logs one request up to three times, with different thresholds and no common ID. Each kind
//! of record is therefore counted by itself, and the highest count is reported.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};
use std::time::Duration;

use foldhash::fast::FixedState;

use super::fact::{add_address, host_of};
use super::marks::Place;
use super::methods::{Methods, method_of};
use super::prefix::prefix_of;
use crate::base::excerpt::truncate;
use crate::deployment::server_log::Time;
use crate::deployment::server_log::attribute::roster::LogRoster;
use crate::deployment::server_log::classify::pattern::{MessageMatch, split_at};
use crate::deployment::server_log::parse::fields::FieldValue;
use crate::deployment::server_log::report::{
    Expensive, LogSpan, SlowActivity, SlowCounts, SlowRequests,
};

/// etcd's default threshold. A lower setting or the debug level also logs fast requests.
const SLOW: Duration = Duration::from_millis(100);
const EXPENSIVE_BYTES: u64 = 1_000_000;
const EXPENSIVE_KEYS: u64 = 1000;
/// At this number of prefixes, the half with the fewest bytes is dropped.
const MAX_GROUPS: usize = 4096;
const MAX_PREFIX_BYTES: usize = 200;
/// At this number of periods, their length is doubled.
const MAX_PERIODS: usize = 1 << 15;
/// The shortest period is 2^16 microseconds.
const MIN_PERIOD_BITS: u32 = 16;

#[derive(Debug, Clone, Copy)]
pub(super) enum SlowSource {
    Apply,
    Call,
    Trace,
}

/// One sum for each [`SlowSource`].
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Tally([u64; 3]);

impl Tally {
    pub(super) fn add(&mut self, source: SlowSource, amount: u64) {
        self.0[source as usize] = self.0[source as usize].saturating_add(amount);
    }

    pub(super) fn merge(&mut self, other: Self) {
        self.0 = std::array::from_fn(|index| self.0[index].saturating_add(other.0[index]));
    }

    pub(super) fn total(self) -> u64 {
        self.0.into_iter().fold(0, u64::max)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Class {
    Range,
    /// Writes, transactions and lease requests.
    Write,
    Expensive,
    Other,
}

#[derive(Debug, Clone, Copy, Default)]
struct Counts {
    by_class: [Tally; 4],
    failed: u64,
    read_retries: u64,
    longest_wait: Option<Duration>,
}

#[derive(Debug, Default)]
struct Request<'a> {
    took: Option<Duration>,
    bytes: u64,
    keys: u64,
    text: &'a str,
    client: &'a str,
    method: &'a str,
}

#[derive(Debug)]
struct Group {
    span: LogSpan,
    count: Tally,
    bytes: Tally,
    max_bytes: u64,
    max_keys: u64,
    longest: Option<Duration>,
    clients: Vec<String>,
}

impl Group {
    fn merge(&mut self, other: &Self) {
        self.span.merge(&other.span);
        self.count.merge(other.count);
        self.bytes.merge(other.bytes);
        self.max_bytes = self.max_bytes.max(other.max_bytes);
        self.max_keys = self.max_keys.max(other.max_keys);
        self.longest = self.longest.max(other.longest);
        other.clients.iter().for_each(|client| add_address(&mut self.clients, client));
    }
}

#[derive(Debug, Default)]
pub(crate) struct Slow {
    counts: BTreeMap<usize, Counts>,
    groups: HashMap<(usize, Option<String>), Group, FixedState>,
    methods: Methods,
    pub(crate) dropped_prefixes: bool,
    /// The slow requests and syncs of each writer and period.
    periods: HashMap<(usize, i64), (Tally, u64), FixedState>,
    doublings: u32,
}

impl Slow {
    /// Reads `apply request took too long`.
    pub(crate) fn apply(&mut self, place: Place<'_>, known: &MessageMatch<'_>, is_cut: bool) {
        let [took, FieldValue(text), response, error] =
            known.get(["took", "request", "response", "error"]);
        let took = took.duration();
        if (!error.is_empty() || response.0.starts_with("error:")) && took >= Some(SLOW) {
            self.counts.entry(place.writer).or_default().failed += 1;
        }
        let number =
            |name| split_at(response.0, name).and_then(|(_, rest)| FieldValue(rest).number());
        let class = if is_cut && response.is_empty() {
            Class::Other
        } else if text.starts_with("key:") {
            Class::Range
        } else if text.is_empty() || text.contains("key:") || text.contains(" lease_") {
            Class::Write
        } else {
            Class::Other
        };
        let [bytes, keys] = ["size:", "count:"].map(|name| number(name).unwrap_or(0));
        let request = Request { took, bytes, keys, text, client: "", method: &method_of(text) };
        self.add(place, SlowSource::Apply, class, &request);
    }

    /// Reads `request stats`, which is the only record with the client's address.
    pub(crate) fn call(&mut self, place: Place<'_>, known: &MessageMatch<'_>) {
        let [took, FieldValue(client), method, keys, bytes, FieldValue(text)] = known.get([
            "time spent",
            "remote",
            "response type",
            "response count",
            "response size",
            "request content",
        ]);
        if bytes.is_empty() {
            return;
        }
        let class = match method.0.strip_prefix("/etcdserverpb.") {
            Some("KV/Range") => Class::Range,
            Some("KV/Put" | "KV/Txn" | "KV/DeleteRange") => Class::Write,
            Some("Lease/LeaseGrant" | "Lease/LeaseRevoke") => Class::Write,
            // These read or rewrite the whole database. A lock or an election waits by design.
            Some("KV/Compact" | "Maintenance/Defragment") | None => return,
            Some("Maintenance/Hash" | "Maintenance/HashKV") => return,
            Some(_) => Class::Other,
        };
        let method = method.0.rsplit('/').next().unwrap_or_default();
        let [bytes, keys] = [bytes, keys].map(|value| value.number().unwrap_or(0));
        // Use the count only for a range that returns keys, because the record counts the keys in
        // the range and not those in the response.
        let keys = if class != Class::Range || text.contains("count_only:true") {
            0
        } else {
            let limit = split_at(text, " limit:").and_then(|(_, rest)| FieldValue(rest).number());
            keys.min(limit.unwrap_or(keys))
        };
        self.add(
            place,
            SlowSource::Call,
            class,
            &Request { took: took.duration(), bytes, keys, text, client, method },
        );
    }

    /// Reads a trace, which is the only record of a write that waited for less than 300 ms.
    pub(crate) fn trace(&mut self, place: Place<'_>, known: &MessageMatch<'_>) {
        if let [FieldValue(operation @ ("put" | "transaction"))] = known.get(["operation"])
            && let [detail, took] = known.get(["detail", "duration"])
            && !detail.0.starts_with("{read_only:true")
        {
            let method = if operation == "put" { "Put" } else { "Txn" };
            let request = Request { took: took.duration(), method, ..Request::default() };
            self.add(place, SlowSource::Trace, Class::Write, &request);
        }
    }

    pub(crate) fn read_retry(&mut self, place: Place<'_>) {
        self.counts.entry(place.writer).or_default().read_retries += 1;
    }

    pub(crate) fn sync(&mut self, place: Place<'_>) {
        self.period(place).1 += 1;
    }

    fn add(
        &mut self,
        place: Place<'_>,
        source: SlowSource,
        mut class: Class,
        request: &Request<'_>,
    ) {
        // Skip fast requests, which etcd also logs with a lower threshold or the debug level.
        if request.took.is_some_and(|took| took < SLOW) {
            return;
        }
        if request.bytes >= EXPENSIVE_BYTES || request.keys >= EXPENSIVE_KEYS {
            class = Class::Expensive;
            self.add_expensive(place, source, request);
        } else if request.took.is_none() {
            return;
        }
        self.methods.add(place, source, request.method, request.took, host_of(request.client));
        let counts = self.counts.entry(place.writer).or_default();
        counts.by_class[class as usize].add(source, 1);
        if matches!(class, Class::Range | Class::Write) {
            counts.longest_wait = counts.longest_wait.max(request.took);
        }
        self.period(place).0.add(source, 1);
    }

    fn add_expensive(&mut self, place: Place<'_>, source: SlowSource, request: &Request<'_>) {
        if self.groups.len() >= MAX_GROUPS {
            let mut groups: Vec<_> = self.groups.drain().collect();
            groups.select_nth_unstable_by_key(MAX_GROUPS / 2, |(_, group)| {
                Reverse(group.bytes.total())
            });
            self.groups.extend(groups.into_iter().take(MAX_GROUPS / 2));
            self.dropped_prefixes = true;
        }
        let mut group = Group {
            span: place.span(),
            count: Tally::default(),
            bytes: Tally::default(),
            max_bytes: request.bytes,
            max_keys: request.keys,
            longest: request.took,
            clients: Vec::new(),
        };
        group.count.add(source, 1);
        group.bytes.add(source, request.bytes);
        add_address(&mut group.clients, host_of(request.client));
        let prefix =
            prefix_of(request.text).map(|prefix| truncate(prefix, MAX_PREFIX_BYTES).to_owned());
        self.groups
            .entry((place.writer, prefix))
            .and_modify(|known| known.merge(&group))
            .or_insert(group);
    }

    fn period(&mut self, place: Place<'_>) -> &mut (Tally, u64) {
        if self.periods.len() >= MAX_PERIODS && MIN_PERIOD_BITS + self.doublings < 62 {
            self.doublings += 1;
            for ((writer, period), (requests, syncs)) in std::mem::take(&mut self.periods) {
                let merged = self.periods.entry((writer, period >> 1)).or_default();
                merged.0.merge(requests);
                merged.1 += syncs;
            }
        }
        let period = place.time.0 >> (MIN_PERIOD_BITS + self.doublings);
        self.periods.entry((place.writer, period)).or_default()
    }

    /// Also gives each member its activity.
    pub(crate) fn finish(self, roster: &mut LogRoster) -> SlowRequests {
        for ((writer, period), (requests, slow_syncs)) in self.periods {
            let time = Time(period << (MIN_PERIOD_BITS + self.doublings));
            let activity = SlowActivity { time, slow_requests: requests.total(), slow_syncs };
            if let Some(it) = roster.by_writer[writer] {
                roster.members[it.member].activity.push(activity);
            }
        }
        let name = |writer: usize| roster.author(writer).map(str::to_owned);
        let mut groups = BTreeMap::<_, Group>::new();
        for ((writer, prefix), group) in self.groups {
            let Some(name) = name(writer) else { continue };
            groups.entry((name, prefix)).and_modify(|known| known.merge(&group)).or_insert(group);
        }
        let mut expensive =
            Vec::from_iter(groups.into_iter().map(|((member, prefix), mut group)| {
                group.clients.sort();
                Expensive {
                    member,
                    prefix: prefix.map(|prefix| FieldValue(&prefix).text().into_owned()),
                    span: LogSpan { count: group.count.total(), ..group.span },
                    total_bytes: group.bytes.total(),
                    max_bytes: group.max_bytes,
                    max_keys: group.max_keys,
                    longest: group.longest,
                    clients: group.clients,
                }
            }));
        expensive.sort_by_key(|group| Reverse(group.total_bytes));

        let mut members = BTreeMap::<_, Counts>::new();
        for (writer, counts) in self.counts {
            let Some(name) = name(writer) else { continue };
            let merged = members.entry(name).or_default();
            merged.by_class.iter_mut().zip(counts.by_class).for_each(|(sum, it)| sum.merge(it));
            merged.failed += counts.failed;
            merged.read_retries += counts.read_retries;
            merged.longest_wait = merged.longest_wait.max(counts.longest_wait);
        }
        let members = members.into_iter().map(|(member, counts)| {
            let Counts { by_class, failed, read_retries, longest_wait } = counts;
            let [ranges, writes, expensive, other] = by_class.map(Tally::total);
            SlowCounts {
                member,
                expensive,
                waited: ranges + writes,
                other,
                failed,
                read_retries,
                longest_wait,
            }
        });
        SlowRequests { expensive, members: members.collect(), methods: self.methods.finish(roster) }
    }
}
