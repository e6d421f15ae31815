//! Decides which member wrote each part of the logs, and finds the names for IDs.
//!
//! Most records do not name their writer. They belong to the latest name and ID that appeared in
//! the same file behind the same prefix.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use regex::Regex;

use super::Time;
use super::fact::host_of;
use super::fields::Value;
use super::pattern::split_at;
use super::redact::truncate;
use super::report::{Id, Member};

/// The most identities, names and addresses that are remembered.
const MAX_ENTRIES: usize = 10_000;
const MAX_NAME_BYTES: usize = 255;

/// The records of one stream that have the same name and ID.
#[derive(Debug, Clone)]
struct Writer {
    /// The first writer of the stream, which has no name or ID.
    origin: usize,
    file: Arc<str>,
    /// The host or Pod in the prefix.
    source: Arc<str>,
    name: Option<String>,
    id: Option<u64>,
    cluster: Option<u64>,
    times: Option<(Time, Time)>,
    /// The first writer that followed this one.
    next: Option<usize>,
}

impl Writer {
    /// Returns what the rotated files of one log have in common.
    fn family(&self) -> String {
        static ROTATION: LazyLock<Regex> = LazyLock::new(|| {
            let dated = "-[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9.-]+";
            let pattern =
                format!(r"((^|/)[0-9]+|{dated})?\.log([.-][^/]*)?$|(\.[0-9]+)?(\.gz|\.zst|\.xz)?$");
            Regex::new(&pattern).expect("the pattern is valid")
        });
        if self.source.is_empty() {
            ROTATION.replace(&self.file, "").into()
        } else {
            self.source.to_string()
        }
    }

    fn overlaps(&self, other: &Self) -> bool {
        let shared = self.times.zip(other.times).map(|(a, b)| a.1.min(b.1).since(a.0.max(b.0)));
        shared > Some(Duration::from_secs(1))
    }
}

#[derive(Debug, Default)]
pub(super) struct Writers {
    writers: Vec<Writer>,
    index: BTreeMap<(usize, Option<String>, Option<u64>), usize>,
    /// The `host:port` of each member's peer URL.
    addresses: BTreeMap<u64, String>,
    names_by_address: BTreeMap<String, String>,
    /// A stream went back and forth between IDs.
    interleaved: bool,
}

impl Writers {
    pub(super) fn open(&mut self, file: &Arc<str>, source: &str) -> usize {
        let origin = self.writers.len();
        let (file, source) = (file.clone(), truncate(source, MAX_NAME_BYTES).into());
        self.writers.push(Writer {
            origin,
            file,
            source,
            name: None,
            id: None,
            cluster: None,
            times: None,
            next: None,
        });
        origin
    }

    pub(super) fn saw(&mut self, writer: usize, time: Time) {
        let (first, last) = self.writers[writer].times.get_or_insert((time, time));
        (*first, *last) = (time.min(*first), time.max(*last));
    }

    /// A new process can have another ID, so this forgets the current one.
    pub(super) fn start(&mut self, writer: &mut usize, name: &str) {
        self.switch(writer, Some(truncate(name, MAX_NAME_BYTES).to_owned()), None);
    }

    pub(super) fn set_name(&mut self, writer: &mut usize, name: &str) {
        let current = &self.writers[*writer];
        if current.name.is_none() && !name.is_empty() {
            self.switch(writer, Some(truncate(name, MAX_NAME_BYTES).to_owned()), current.id);
        }
    }

    pub(super) fn set_id(&mut self, writer: &mut usize, id: u64) {
        let current = &self.writers[*writer];
        match current.id {
            None => self.switch(writer, current.name.clone(), Some(id)),
            Some(other) if other != id => {
                self.interleaved |= self.index.contains_key(&(current.origin, None, Some(id)));
                self.switch(writer, None, Some(id));
            }
            Some(_) => {}
        }
    }

    pub(super) fn set_cluster(&mut self, writer: usize, cluster: Option<u64>) {
        self.writers[writer].cluster = cluster.or(self.writers[writer].cluster);
    }

    fn switch(&mut self, writer: &mut usize, name: Option<String>, id: Option<u64>) {
        let key = (self.writers[*writer].origin, name, id);
        let next = match self.index.get(&key) {
            Some(next) => *next,
            None if self.index.len() >= MAX_ENTRIES => return,
            None => {
                let (name, current) = (key.1.clone(), self.writers[*writer].clone());
                self.writers.push(Writer {
                    name,
                    id,
                    cluster: None,
                    times: None,
                    next: None,
                    ..current
                });
                self.index.insert(key, self.writers.len() - 1);
                self.writers.len() - 1
            }
        };
        self.writers[*writer].next.get_or_insert(next);
        *writer = next;
    }

    /// Reads the value of `--initial-cluster`.
    pub(super) fn add_names(&mut self, list: &str) {
        for (name, url) in list.split(',').filter_map(|member| member.split_once('=')) {
            if let Some(address) =
                address_of(url).filter(|_| self.names_by_address.len() < MAX_ENTRIES)
            {
                let name = Value(truncate(name, MAX_NAME_BYTES)).text();
                self.names_by_address.insert(address.to_owned(), name.into_owned());
            }
        }
    }

    pub(super) fn add_address(&mut self, [id, urls]: [Value<'_>; 2]) {
        if let Some(id) = id.id()
            && !self.addresses.contains_key(&id)
            && self.addresses.len() < MAX_ENTRIES
            && let Some(address) = address_of(urls.0)
        {
            self.addresses.insert(id, address.to_owned());
        }
    }

    /// Members that run at the same time under one name, such as `default`, get longer names.
    fn separate_namesakes(&mut self, families: &[String]) {
        let identified = || self.writers.iter().zip(families).filter(|(it, _)| it.id.is_some());
        let clashes = |(a, family): &(&Writer, &String)| {
            identified().any(|(b, other)| {
                a.id != b.id && a.overlaps(b) && a.name == b.name && *family != other
            })
        };
        let shared: BTreeSet<_> =
            identified().filter(clashes).filter_map(|it| it.0.name.clone()).collect();
        for (writer, family) in self.writers.iter_mut().zip(families) {
            if let Some(name) = writer.name.as_mut().filter(|name| shared.contains(*name)) {
                *name = format!("{name} ({family})");
            }
        }
    }

    /// Returns the best name for each ID.
    fn names(&self, families: &[String]) -> BTreeMap<u64, String> {
        let listed = self
            .addresses
            .iter()
            .filter_map(|(id, address)| Some((*id, self.names_by_address.get(address)?.clone())));
        let own = self.writers.iter().filter_map(|it| it.id.zip(it.name.clone()));
        let mut names: BTreeMap<_, _> = listed.chain(own).collect();
        for (writer, family) in self.writers.iter().zip(families) {
            let Some(id) = writer.id.filter(|id| !names.contains_key(id)) else { continue };
            let relatives =
                || self.writers.iter().zip(families).filter(|it| it.1 == family).map(|it| it.0);
            // A start that fails early logs a name, but no ID.
            if only(relatives().filter_map(|it| it.id)).is_some() {
                let name = only(relatives().filter_map(|it| it.name.as_deref()));
                let name = name.or(Some(&*writer.source).filter(|it| !it.is_empty()));
                names.extend(name.map(|name| (id, name.to_owned())));
            }
        }
        for (id, address) in &self.addresses {
            names.entry(*id).or_insert_with(|| address.clone());
        }
        names
    }

    pub(super) fn finish(mut self) -> Roster {
        let families: Vec<_> = self.writers.iter().map(Writer::family).collect();
        // In a mixed stream, the name before an ID can be another member's.
        if self.interleaved {
            self.writers.iter_mut().filter(|it| it.id.is_some()).for_each(|it| it.name = None);
        }
        self.separate_namesakes(&families);
        let mut roster = Roster { names: self.names(&families), ..Roster::default() };
        let own_name = |it: &Writer| it.name.clone().or_else(|| Some(roster.name(it.id?)));
        let name_of = |(writer, family): (&Writer, &String)| {
            let relatives =
                || self.writers.iter().zip(&families).filter(|it| it.1 == family).map(|it| it.0);
            own_name(writer)
                .or_else(|| own_name(&self.writers[writer.next?]))
                .or_else(|| only(relatives().filter_map(own_name)))
                .unwrap_or_else(|| {
                    if family.is_empty() { writer.file.to_string() } else { family.clone() }
                })
        };
        let names: Vec<_> = self.writers.iter().zip(&families).map(name_of).collect();
        let mut by_name = BTreeMap::<_, Vec<_>>::new();
        for (writer, name) in self.writers.iter().zip(&names).filter(|it| it.0.times.is_some()) {
            by_name.entry(name).or_default().push(writer);
        }
        for (name, mut writers) in by_name {
            writers.sort_by_key(|writer| writer.times.map(|times| times.1));
            roster.has_overlap |=
                writers.windows(2).any(|it| it[0].file != it[1].file && it[0].overlaps(it[1]));
            roster.members.push(member(name, &writers));
        }
        // A writer without records has no member, and nothing refers to it.
        roster.by_writer = names.iter().map(|name| roster.position(name).unwrap_or(0)).collect();
        roster.addresses = self.addresses;
        roster.interleaved = self.interleaved;
        roster
    }
}

/// `writers` is sorted by the time of the last record.
fn member(name: &str, writers: &[&Writer]) -> Member {
    let times = || writers.iter().filter_map(|it| it.times).filter(|it| it.1 != Time::UNKNOWN);
    let files: BTreeSet<_> = writers.iter().map(|writer| writer.file.to_string()).collect();
    Member {
        name: name.to_owned(),
        id: writers.iter().rev().find_map(|writer| writer.id).map(Id),
        cluster_id: writers.iter().rev().find_map(|writer| writer.cluster).map(Id),
        version: None,
        first: times().map(|times| times.0).min().unwrap_or(Time::UNKNOWN),
        last: times().map(|times| times.1).max().unwrap_or(Time::UNKNOWN),
        files: files.into_iter().collect(),
        last_start: None,
        activity: Vec::new(),
    }
}

/// Returns the item if all items are equal.
fn only<T: PartialEq>(mut items: impl Iterator<Item = T>) -> Option<T> {
    items.next().filter(|first| items.all(|item| item == *first))
}

/// Returns the `host:port` of the first URL in `text`.
fn address_of(text: &str) -> Option<&str> {
    let authority = split_at(text, "://")?.1.split(['/', '"', ' ', ',']).next()?;
    Some(truncate(authority.rsplit('@').next()?.trim_end_matches(']'), MAX_NAME_BYTES))
}

/// The members, after all files are read.
#[derive(Debug, Default)]
pub(super) struct Roster {
    pub(super) members: Vec<Member>,
    /// The position in `members` for each writer.
    pub(super) by_writer: Vec<usize>,
    /// Two files cover the same period of one member.
    pub(super) has_overlap: bool,
    pub(super) interleaved: bool,
    names: BTreeMap<u64, String>,
    addresses: BTreeMap<u64, String>,
}

impl Roster {
    pub(super) fn name(&self, id: u64) -> String {
        self.names.get(&id).cloned().unwrap_or_else(|| Id(id).to_string())
    }

    /// Returns whether all `hosts` belong to members, and one of them to the member `id`.
    pub(super) fn are_peer_hosts(&self, hosts: &[String], id: u64) -> bool {
        let is_peer = |host: &String| self.addresses.values().any(|it| host_of(it) == host);
        hosts.iter().all(is_peer)
            && self
                .addresses
                .get(&id)
                .is_some_and(|it| hosts.iter().any(|host| host == host_of(it)))
    }

    /// Returns the member with this ID, if its log was read.
    pub(super) fn find(&self, id: u64) -> Option<usize> {
        self.position(&self.name(id))
    }

    fn position(&self, name: &str) -> Option<usize> {
        self.members.binary_search_by(|member| member.name.as_str().cmp(name)).ok()
    }
}
