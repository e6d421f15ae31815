//! Warns about the elections, slow syncs and slow requests of the last hour.

use super::log::{Log, on};
use crate::base::text::count;
use crate::base::text::size::humanize;
use crate::deployment::server_log::{LeaderChange, SlowMethod};
use crate::doctor::elections::many_elections;

const MAX_PREFIXES: usize = 3;
/// Fewer slow syncs get no warning by themselves, because healthy members log an occasional one.
const MANY_SLOW_SYNCS: u64 = 3;
/// Fewer slow requests get no warning, because a single pause of a healthy member can cause them.
const MANY_SLOW_REQUESTS: u64 = 20;

/// Returns the totals of each method that was slow in the last hour.
pub(super) fn methods(log: &Log<'_>) -> Vec<SlowMethod> {
    let all = log.report.slow_requests.methods.iter();
    all.filter(|it| it.member == log.member.name && log.is_recent(it.span.last)).cloned().collect()
}

pub(super) fn warnings(log: &Log<'_>, name: &str, voters: usize) -> Vec<String> {
    let mut warnings = Vec::new();
    let changes = log.report.leaders.iter().filter(|it| {
        matches!(it.change, LeaderChange::Election | LeaderChange::Unknown)
            && log.is_recent(it.time)
    });
    let total = changes.clone().count() as u64;
    let has_many_elections = total >= many_elections(voters);
    if has_many_elections && let Some(time) = changes.map(|change| change.time).max() {
        warnings.push(format!(
            "the leader changed {total} times within an hour, last{}; `ekutl logs` on all members' \
             logs shows what preceded the elections",
            on(time)
        ));
    }
    let recent = log.member.activity.iter().filter(|it| log.is_recent(it.time));
    let requests: u64 = recent.clone().map(|it| it.slow_requests).sum();
    if requests >= MANY_SLOW_REQUESTS {
        let names = Vec::from_iter(methods(log).into_iter().map(|it| it.method)).join(", ");
        warnings.push(format!("{name} logged {requests} slow requests within an hour ({names})"));
    }
    let syncs: u64 = recent.map(|it| it.slow_syncs).sum();
    if syncs >= MANY_SLOW_SYNCS || (syncs > 0 && has_many_elections) {
        warnings.push(format!(
            "{name}'s disk was slow: {} took over a second; look for other I/O on that disk",
            count(syncs, "WAL sync")
        ));
    }
    let reads = log.report.slow_requests.expensive.iter();
    let reads = reads.filter(|it| it.member == log.member.name && log.is_recent(it.span.last));
    warnings.extend(reads.take(MAX_PREFIXES).map(|read| {
        let keys = match read.prefix.as_deref() {
            Some("") => "all keys",
            prefix => prefix.unwrap_or("keys that the log does not name"),
        };
        let clients = match &read.clients[..] {
            [] => "the client".to_owned(),
            clients => format!("the client at {}", clients.join(", ")),
        };
        format!(
            "{name} served {} of {keys}, with up to {} and {}, last{}; make {clients} read \
             in pages or watch",
            count(read.span.count, "expensive read"),
            count(read.max_keys, "key"),
            humanize(read.max_bytes),
            on(read.span.last)
        )
    }));
    warnings
}
