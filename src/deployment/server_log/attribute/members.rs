//! Decides which member wrote each part of the logs, and finds the names for IDs.
//!
//! A part belongs to the member that it names. Otherwise it belongs to the member of a copy, or to
//! the only member of its log. If none of these exists, its prefix or file stands for the member.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::roster::{Author, LogRoster};
use super::writers::{Origin, Part, Writer, Writers};
use crate::deployment::server_log::Time;
use crate::deployment::server_log::report::Id;

type Times = Option<(Time, Time)>;

/// The rotated files of one log, and the prefix in them.
type LogKey<'a> = (&'a str, &'a str);

impl Origin {
    pub(crate) fn log(&self) -> LogKey<'_> {
        (&self.family, &self.source)
    }

    /// Returns what the streams of one member have in common.
    fn owner(&self) -> &str {
        if self.source.is_empty() { &self.family } else { &self.source }
    }

    fn label(&self) -> &str {
        if self.owner().is_empty() { &self.file } else { self.owner() }
    }

    fn unknown(&self) -> Author {
        Author::Unknown(match self.source.as_str() {
            "" => "unknown".to_owned(),
            source => format!("unknown ({source})"),
        })
    }
}

/// What is known about a part, or about a whole log.
#[derive(Debug, Clone, Default)]
struct Summary {
    times: Times,
    ids: BTreeSet<u64>,
    clusters: BTreeSet<u64>,
}

impl Summary {
    fn add_times(&mut self, times: Times) {
        let all = self.times.into_iter().chain(times);
        self.times = all.reduce(|(first, last), (other_first, other_last)| {
            (first.min(other_first), last.max(other_last))
        });
    }

    /// Returns whether they share most of the shorter period. A corrected clock causes less overlap.
    fn is_concurrent(&self, other: &Self) -> bool {
        let Some((first, last)) = self.times else { return false };
        let Some((other_first, other_last)) = other.times else { return false };
        let shortest = last.since(first).min(other_last.since(other_first));
        let overlap = last.since(other_first).min(other_last.since(first));
        overlap > (shortest / 2).max(Duration::from_secs(1))
    }

    fn runs_beside(&self, other: &Self) -> bool {
        differ(&self.ids, &other.ids) && self.is_concurrent(other)
    }

    fn is_other_member(&self, other: &Self) -> bool {
        self.runs_beside(other) || differ(&self.clusters, &other.clusters)
    }
}

struct Resolver<'w> {
    writers: &'w Writers,
    parts: &'w [Part],
    summaries: Vec<Summary>,
    /// The author of each part, once it is decided.
    authors: Vec<Option<Author>>,
    /// The names that were logged with each ID. A cloned member shares its ID with another.
    own_names: BTreeMap<u64, BTreeSet<&'w str>>,
}

/// `copies` has the pairs of parts that are from one log.
pub(crate) fn resolve(writers: &Writers, copies: &[(usize, usize)]) -> LogRoster {
    let mut resolver = Resolver::new(writers);
    resolver.find_proxies();
    let parts = &writers.parts;
    let with_records = (0..parts.len()).filter(|part| resolver.summaries[*part].times.is_some());
    let owners = group(with_records, |part| parts[part].origin.owner());
    owners.values().for_each(|relatives| resolver.name_by_id(relatives));
    resolver.name_other_ids();
    resolver.name_by_copy(copies);
    owners.values().for_each(|relatives| resolver.name_by_relatives(relatives));
    resolver.name_by_copy(copies);
    // A part without an author takes that of its original, or else its own prefix or file name.
    let originals: BTreeMap<_, _> = copies.iter().copied().collect();
    for (index, part) in parts.iter().enumerate() {
        let original =
            originals.get(&index).and_then(|original| resolver.authors[*original].clone());
        let label = || Author::Member(part.origin.label().to_owned());
        let original = original.filter(|author| matches!(author, Author::Member(_)));
        resolver.authors[index].get_or_insert_with(|| original.unwrap_or_else(label));
    }
    for (name, namesakes) in group(0..parts.len(), |part| resolver.name(part).map(str::to_owned)) {
        if let Some(name) = name {
            resolver.separate(&name, &namesakes);
        }
    }
    let names = resolver.names();
    let authors: Vec<_> =
        writers.writers.iter().map(|writer| resolver.author(writer, &names)).collect();
    LogRoster::new(writers, &authors, names)
}

impl<'w> Resolver<'w> {
    fn new(writers: &'w Writers) -> Self {
        let parts = &writers.parts;
        let is_mixed = |part: &Part| writers.mixed_streams.contains(&part.origin.stream);
        let mut summaries = vec![Summary::default(); parts.len()];
        let mut own_names = BTreeMap::<_, BTreeSet<_>>::new();
        for Writer { part, claim, times, .. } in &writers.writers {
            summaries[*part].add_times(*times);
            summaries[*part].ids.extend(claim.id);
            summaries[*part].clusters.extend(claim.cluster);
            let name = if is_mixed(&parts[*part]) { &claim.name } else { &parts[*part].name };
            if let Some((id, name)) = claim.id.zip(name.as_deref()) {
                own_names.entry(id).or_default().insert(name);
            }
        }
        let authors = parts.iter().map(|part| {
            if is_mixed(part) {
                Some(part.origin.unknown())
            } else {
                part.name.clone().map(Author::Member)
            }
        });
        Self { writers, parts, summaries, authors: authors.collect(), own_names }
    }

    fn name(&self, part: usize) -> Option<&str> {
        match &self.authors[part] {
            Some(Author::Member(name)) => Some(name),
            _ => None,
        }
    }

    /// Marks the logs of proxies. A log with only records of the gRPC library counts too, because
    /// that is all that remains once a proxy's start is rotated away.
    fn find_proxies(&mut self) {
        let parts = self.parts;
        let logs = group(0..parts.len(), |part| parts[part].origin.log());
        let is_grpc = |part: &Part| part.records > 0 && part.records == part.grpc_records;
        let has_server = !parts.iter().all(is_grpc);
        for log in logs.values() {
            let own = || log.iter().map(|part| &parts[*part]);
            let names_no_member = own().all(|part| part.name.is_none() && part.id.is_none());
            let has_only_grpc = has_server && own().all(is_grpc);
            let is_proxy = names_no_member && (own().any(|part| part.is_proxy) || has_only_grpc);
            if is_proxy {
                log.iter().for_each(|part| self.authors[*part] = Some(Author::Proxy));
            }
        }
    }

    /// Returns the name that the member itself or an `--initial-cluster` gives to `id`.
    fn logged_name(&self, id: u64) -> Option<&'w str> {
        match self.own_names.get(&id) {
            Some(names) => only(names.iter().copied()),
            None => self.listed_name(id),
        }
    }

    fn listed_name(&self, id: u64) -> Option<&'w str> {
        Some(self.writers.names_by_address.get(self.writers.addresses.get(&id)?)?)
    }

    fn fallback_name(&self, id: u64) -> String {
        self.writers.addresses.get(&id).cloned().unwrap_or_else(|| Id(id).to_string())
    }

    fn has_concurrent(&self, part: usize, others: &[usize]) -> bool {
        others.iter().any(|other| self.summaries[*other].is_concurrent(&self.summaries[part]))
    }

    /// Names the parts that have an ID but no name. `relatives` are the parts of one owner.
    fn name_by_id(&mut self, relatives: &[usize]) {
        let parts = self.parts;
        let named =
            Vec::from_iter(relatives.iter().copied().filter(|part| parts[*part].name.is_some()));
        let only_name = only(named.iter().filter_map(|part| parts[*part].name.as_deref()));
        let has_one_id =
            only(relatives.iter().flat_map(|part| &self.summaries[*part].ids)).is_some();
        for &index in relatives {
            let (Some(id), None) = (parts[index].id, &self.authors[index]) else { continue };
            let mut name = self.logged_name(id);
            if name.is_none() && has_one_id {
                let source = parts[index].origin.source.as_str();
                // Take the name from a related part, because a start that fails early logs a name,
                // but no ID.
                if only_name.is_some() && !self.has_concurrent(index, &named) {
                    name = only_name;
                } else if !source.is_empty() {
                    name = Some(source);
                }
                if let Some(name) = name {
                    self.own_names.entry(id).or_default().insert(name);
                }
            }
            self.authors[index] = name.map(|name| Author::Member(name.to_owned()));
        }
    }

    /// Names the IDs for which [`Self::name_by_id`] found no name in their own log.
    fn name_other_ids(&mut self) {
        for (index, part) in self.parts.iter().enumerate() {
            if let (Some(id), None) = (part.id, &self.authors[index]) {
                self.authors[index] = Some(Author::Member(self.id_name(id)));
            }
        }
    }

    /// Gives an unnamed part the name of its copy or its original.
    fn name_by_copy(&mut self, copies: &[(usize, usize)]) {
        let reversed = copies.iter().map(|&(copy, original)| (original, copy));
        for (to, from) in reversed.chain(copies.iter().copied()) {
            if self.authors[to].is_none() && self.name(from).is_some() {
                self.authors[to] = self.authors[from].clone();
            }
        }
    }

    fn id_name(&self, id: u64) -> String {
        self.logged_name(id).map_or_else(|| self.fallback_name(id), str::to_owned)
    }

    /// Gives the unnamed parts of one owner the author that all its other parts have.
    fn name_by_relatives(&mut self, relatives: &[usize]) {
        let (decided, undecided): (Vec<usize>, Vec<usize>) =
            relatives.iter().partition(|part| self.authors[**part].is_some());
        if decided.is_empty() {
            return;
        }
        let author = only(decided.iter().filter_map(|part| self.authors[*part].clone()));
        for index in undecided {
            let origin = &self.parts[index].origin;
            // Without a prefix, a part that ran beside the others can be another member's.
            let is_same_writer = !origin.source.is_empty() || !self.has_concurrent(index, &decided);
            self.authors[index] = Some(match &author {
                Some(author) if is_same_writer => author.clone(),
                _ => origin.unknown(),
            });
        }
    }

    /// Returns whether consecutive parts of a log have different IDs, and ran at the same time.
    fn has_concurrent_ids(&self, log: &[usize]) -> bool {
        let mut summaries = Vec::from_iter(log.iter().map(|part| &self.summaries[*part]));
        summaries.retain(|summary| !summary.ids.is_empty());
        summaries.sort_by_key(|summary| summary.times);
        summaries.windows(2).any(|pair| pair[0].runs_beside(pair[1]))
    }

    /// Gives longer names to different members of one name, such as `default` or `etcd-0`.
    fn separate(&mut self, name: &str, namesakes: &[usize]) {
        let parts = self.parts;
        let renamed = |label: &str| Author::Member(format!("{name} ({label})"));
        let logs = group(namesakes.iter().copied(), |part| parts[part].origin.log());
        if logs.values().any(|log| self.has_concurrent_ids(log)) {
            for &index in namesakes {
                let author = parts[index].id.map(|id| renamed(&Id(id).to_string()));
                self.authors[index] = Some(author.unwrap_or_else(|| parts[index].origin.unknown()));
            }
            return;
        }
        let totals =
            Vec::from_iter(logs.values().map(|log| (&parts[log[0]].origin, self.total(log))));
        let has_other_member =
            |total: &Summary| totals.iter().any(|(_, other)| total.is_other_member(other));
        if !totals.iter().any(|(_, total)| has_other_member(total)) {
            return;
        }
        for (log, (own_origin, own)) in logs.values().zip(&totals) {
            // All logs of one member take the label of its first log.
            let is_same_member =
                |other: &Summary| !other.ids.is_disjoint(&own.ids) && !other.is_other_member(own);
            let first = totals.iter().find(|(_, other)| is_same_member(other));
            let origin = first.map_or(*own_origin, |(origin, _)| *origin);
            let is_unique =
                totals.iter().filter(|(other, _)| other.label() == origin.label()).count() == 1;
            let author = renamed(if is_unique { origin.label() } else { &origin.family });
            log.iter().for_each(|part| self.authors[*part] = Some(author.clone()));
        }
    }

    fn total(&self, parts: &[usize]) -> Summary {
        let mut total = Summary::default();
        for summary in parts.iter().map(|part| &self.summaries[*part]) {
            total.add_times(summary.times);
            total.ids.extend(&summary.ids);
            total.clusters.extend(&summary.clusters);
        }
        total
    }

    /// Returns the best name for each ID.
    fn names(&self) -> BTreeMap<u64, String> {
        let ids = self
            .summaries
            .iter()
            .flat_map(|summary| &summary.ids)
            .chain(self.writers.addresses.keys());
        let mut names = BTreeMap::from_iter(ids.map(|id| (*id, self.id_name(*id))));
        let mut parts = Vec::from_iter(self.summaries.iter().enumerate());
        parts.sort_by_key(|(_, summary)| summary.times.map(|(_, last)| last));
        for (index, summary) in parts {
            names.extend(summary.ids.iter().filter_map(|id| Some((*id, self.name(index)?.into()))));
        }
        // If several logs have one ID, use the name that the peers list. The other logs are clones.
        for (id, own) in self.own_names.iter().filter(|(_, own)| own.len() > 1) {
            let listed = self.listed_name(*id).filter(|name| own.contains(name));
            names.extend(listed.map(|name| (*id, name.to_owned())));
        }
        names
    }

    fn author(&self, writer: &Writer, names: &BTreeMap<u64, String>) -> Author {
        let Writer { part, claim, .. } = writer;
        let is_mixed = self.writers.mixed_streams.contains(&self.parts[*part].origin.stream);
        if is_mixed && let Some(name) = claim.name.as_ref().or_else(|| names.get(&claim.id?)) {
            return Author::Member(name.clone());
        }
        self.authors[*part].clone().unwrap_or_else(|| self.parts[*part].origin.unknown())
    }
}

fn differ(a: &BTreeSet<u64>, b: &BTreeSet<u64>) -> bool {
    !a.is_empty() && !b.is_empty() && a.is_disjoint(b)
}

pub(crate) fn group<K: Ord>(
    items: impl Iterator<Item = usize>,
    key: impl Fn(usize) -> K,
) -> BTreeMap<K, Vec<usize>> {
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    items.for_each(|item| groups.entry(key(item)).or_default().push(item));
    groups
}

/// Returns the item if all items are equal.
pub(crate) fn only<T: PartialEq>(mut items: impl Iterator<Item = T>) -> Option<T> {
    items.next().filter(|first| items.all(|item| item == *first))
}
