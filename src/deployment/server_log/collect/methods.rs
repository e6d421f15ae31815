//! Counts the slow requests of each method, and finds their main client.

use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::time::Duration;

use super::marks::Place;
use super::slow::{SlowSource, Tally};
use crate::deployment::server_log::attribute::roster::LogRoster;
use crate::deployment::server_log::report::{LogSpan, SlowMethod};

/// etcd has about 40 methods, so only a damaged log reaches this number.
const MAX_METHODS: usize = 100;
const MAX_METHOD_BYTES: usize = 32;
const MAX_CLIENTS: usize = 64;
const UNKNOWN: &str = "unknown";

#[derive(Debug)]
struct Totals {
    span: LogSpan,
    count: Tally,
    longest: Option<Duration>,
    clients: BTreeMap<String, u64>,
}

impl Totals {
    /// If there are too many clients, this lowers every count instead, which keeps the frequent ones.
    fn add_client(&mut self, host: &str) {
        if let Some(count) = self.clients.get_mut(host) {
            *count += 1;
        } else if self.clients.len() < MAX_CLIENTS {
            self.clients.insert(host.to_owned(), 1);
        } else {
            self.clients.values_mut().for_each(|count| *count -= 1);
            self.clients.retain(|_, count| *count > 0);
        }
    }

    fn merge(&mut self, other: Self) {
        self.span.merge(&other.span);
        self.count.merge(other.count);
        self.longest = self.longest.max(other.longest);
        for (host, count) in other.clients {
            *self.clients.entry(host).or_default() += count;
        }
    }
}

/// The totals by writer and method.
#[derive(Debug, Default)]
pub(super) struct Methods(BTreeMap<usize, Vec<(String, Totals)>>);

impl Methods {
    /// `host` is empty if the record names no client.
    pub(super) fn add(
        &mut self,
        place: Place<'_>,
        source: SlowSource,
        method: &str,
        took: Option<Duration>,
        host: &str,
    ) {
        let methods = self.0.entry(place.writer).or_default();
        let is_name = (1..=MAX_METHOD_BYTES).contains(&method.len())
            && method.bytes().all(|byte| byte.is_ascii_alphabetic());
        let method = if is_name && methods.len() < MAX_METHODS { method } else { UNKNOWN };
        let at = methods.iter().position(|it| it.0 == method).unwrap_or_else(|| {
            let (count, longest, clients) = Default::default();
            methods
                .push((method.to_owned(), Totals { span: place.span(), count, longest, clients }));
            methods.len() - 1
        });
        let totals = &mut methods[at].1;
        totals.span.add(place.time, place.line);
        totals.count.add(source, 1);
        totals.longest = totals.longest.max(took);
        if !host.is_empty() {
            totals.add_client(host);
        }
    }

    /// Returns a row for each member and method. The most frequent come first.
    pub(super) fn finish(self, roster: &LogRoster) -> Vec<SlowMethod> {
        let mut merged = BTreeMap::<_, Totals>::new();
        for (writer, methods) in self.0 {
            let Some(member) = roster.author(writer) else { continue };
            for (method, totals) in methods {
                match merged.get_mut(&(member, method.clone())) {
                    Some(earlier) => earlier.merge(totals),
                    None => _ = merged.insert((member, method), totals),
                }
            }
        }
        let mut rows =
            Vec::from_iter(merged.into_iter().map(|((member, method), totals)| SlowMethod {
                member: member.to_owned(),
                method,
                span: LogSpan { count: totals.count.total(), ..totals.span },
                longest: totals.longest,
                main_client:
                    totals.clients.into_iter().min_by_key(|it| Reverse(it.1)).map(|it| it.0),
            }));
        rows.sort_by_key(|row| Reverse(row.span.count));
        rows
    }
}

/// Returns the gRPC method of a request in protobuf's text format, from the name of its first field.
pub(super) fn method_of(request: &str) -> Cow<'static, str> {
    let body = if request.starts_with("header:") {
        request.split_once(['>', '}']).map_or("", |(_, body)| body.trim_start())
    } else {
        request
    };
    Cow::Borrowed(match body.split_once(':').map_or("", |it| it.0) {
        "key" => "Range",
        "put" => "Put",
        "txn" | "compare" | "success" | "failure" => "Txn",
        "compaction" => "Compact",
        field => {
            // Drop `auth_`, because the methods for users and roles lack that prefix of their
            // fields.
            let short = field.strip_prefix("auth_").filter(|rest| rest.contains('_'));
            let words =
                short.unwrap_or(field).split('_').filter_map(|word| word.split_at_checked(1));
            return words
                .map(|(first, rest)| first.to_uppercase() + rest)
                .collect::<String>()
                .into();
        }
    })
}
