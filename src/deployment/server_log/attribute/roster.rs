//! The members, after all files are read.

use std::collections::{BTreeMap, BTreeSet};

use super::members::group;
use super::writers::Writers;
use crate::deployment::server_log::Time;
use crate::deployment::server_log::collect::fact::host_of;
use crate::deployment::server_log::report::{Id, LoggedMember};

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Author {
    Member(String),
    /// Nothing proves the member. The text stands in for its name.
    Unknown(String),
    Proxy,
}

/// Whose records a writer has.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Attribution {
    /// The position in [`LogRoster::members`].
    pub(crate) member: usize,
    pub(crate) run: usize,
    /// The same number for the rotated files of one log.
    pub(crate) log: usize,
}

#[derive(Debug, Default)]
pub(crate) struct LogRoster {
    /// The members by name, and then the stand-ins for unknown ones.
    pub(crate) members: Vec<LoggedMember>,
    /// The number of members before the stand-ins.
    pub(crate) known: usize,
    /// The records of a copy or of a proxy do not count, and have `None`.
    pub(crate) by_writer: Vec<Option<Attribution>>,
    pub(crate) interleaved: bool,
    pub(crate) has_copies: bool,
    pub(crate) has_several_clusters: bool,
    /// The number of records of proxies, if there is a proxy.
    pub(crate) proxy_records: Option<u64>,
    names: BTreeMap<u64, String>,
    addresses: BTreeMap<u64, String>,
}

impl LogRoster {
    /// `authors` has the author of each writer.
    pub(crate) fn new(all: &Writers, authors: &[Author], names: BTreeMap<u64, String>) -> Self {
        let Writers { writers, parts, .. } = all;
        let clusters =
            BTreeSet::from_iter(writers.iter().filter_map(|writer| writer.claim.cluster));
        let mut roster = Self {
            by_writer: vec![None; writers.len()],
            interleaved: !all.mixed_streams.is_empty(),
            has_several_clusters: clusters.len() > 1,
            names,
            addresses: all.addresses.clone(),
            ..Self::default()
        };
        let is_unknown = |writer: usize| matches!(authors[writer], Author::Unknown(_));
        let mut logs = BTreeMap::new();
        for (author, mut own) in group(0..writers.len(), |writer| &authors[writer]) {
            let (Author::Member(name) | Author::Unknown(name)) = author else {
                let own = BTreeSet::from_iter(own.iter().map(|writer| writers[*writer].part));
                roster.proxy_records = Some(own.iter().map(|part| parts[*part].records).sum());
                continue;
            };
            if own.iter().all(|writer| writers[*writer].times.is_none()) {
                continue;
            }
            for &index in &own {
                let is_copy = writers[index].copy_of.is_some_and(|original| {
                    authors[original] == *author || is_unknown(original) || is_unknown(index)
                });
                let part = &parts[writers[index].part];
                let log = *logs.entry(part.origin.log()).or_insert(index);
                let attribution = Attribution { member: roster.members.len(), run: part.run, log };
                roster.by_writer[index] = (!is_copy).then_some(attribution);
                roster.has_copies |= is_copy;
            }
            own.retain(|writer| writers[*writer].times.is_some());
            own.sort_by_key(|writer| writers[*writer].times.map(|(_, last)| last));
            roster.members.push(member(name, all, &own));
            if matches!(author, Author::Member(_)) {
                roster.known += 1;
            }
        }
        roster
    }

    /// Returns the name of the member for which the records of `writer` count.
    pub(crate) fn author(&self, writer: usize) -> Option<&str> {
        Some(&self.members[self.by_writer[writer]?.member].name)
    }

    pub(crate) fn name(&self, id: u64) -> String {
        self.names.get(&id).cloned().unwrap_or_else(|| Id(id).to_string())
    }

    /// Returns whether all `hosts` belong to members, and one of them to the member `id`.
    pub(crate) fn are_peer_hosts(&self, hosts: &[String], id: u64) -> bool {
        let Some(own) = self.addresses.get(&id) else { return false };
        let is_peer =
            |host: &String| self.addresses.values().any(|address| host_of(address) == host);
        hosts.iter().all(is_peer) && hosts.iter().any(|host| host == host_of(own))
    }

    pub(crate) fn is_same(&self, a: u64, b: u64) -> bool {
        a == b || self.names.get(&a).is_some_and(|name| Some(name) == self.names.get(&b))
    }

    /// Returns the member with this ID, if its log was read.
    pub(crate) fn find(&self, id: u64) -> Option<usize> {
        let name = self.names.get(&id)?;
        self.members[..self.known].binary_search_by(|member| member.name.cmp(name)).ok()
    }
}

/// `own` has the member's writers, sorted by the time of their last record.
fn member(name: &str, all: &Writers, own: &[usize]) -> LoggedMember {
    let writers = || own.iter().rev().map(|writer| &all.writers[*writer]);
    let times =
        || writers().filter_map(|writer| writer.times).filter(|(_, last)| *last != Time::UNKNOWN);
    let files: BTreeSet<_> = writers().map(|writer| &*all.parts[writer.part].origin.file).collect();
    LoggedMember {
        name: name.to_owned(),
        id: writers().find_map(|writer| writer.claim.id).map(Id),
        cluster_id: writers().find_map(|writer| writer.claim.cluster).map(Id),
        version: None,
        first: times().map(|(first, _)| first).min().unwrap_or(Time::UNKNOWN),
        last: times().map(|(_, last)| last).max().unwrap_or(Time::UNKNOWN),
        files: files.into_iter().map(str::to_owned).collect(),
        last_start: None,
        defragmenting_since: None,
        activity: Vec::new(),
    }
}
