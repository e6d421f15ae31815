//! Compares the three records of cluster membership in a data directory.
//!
//! | Source | Content | Current as of |
//! |---|---|---|
//! | Database | The `members` and `members_removed` buckets | The consistent index |
//! | `.snap` | The v2 store of the newest readable file | That file's index |
//! | WAL | The changes since its first entry or first conf state | The commit index |
//!
//! etcd 3.4 writes no conf state to the WAL, so once the first segment is purged, the initial
//! members come from the `.snap` file. A difference between two sources is reported unless a WAL
//! entry between their indexes changes that member. [`Roster`] skips the changes that etcd rejects.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use super::unapplied::{UnappliedError, unreadable};
use super::{OpenError, Opening, with_database};
use crate::base::excerpt::Url;
use crate::format::data_dir::DataDir;
use crate::format::schema::{self, Bucket, LoggedChange, Membership as _, Roster, Row};
use crate::format::snap::{self, Attributes, FileKind, Snap};
use crate::format::wal::{
    self, Access, Break, ConfChangeType, Entry, EntryKind, EntryPayload, Listing, Metadata,
    ReadAllError, ScannedWal, SnapshotRecord, Start, Wal, first_metadata,
};
use crate::pb::raftpb::ConfState;

/// A member according to one source. Attributes that the source lacks are `None`.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct MemberFacts {
    /// The name that the member published when it started.
    pub name: Option<String>,
    /// The URLs at which the other members reach it.
    pub peer_urls: Option<Vec<String>>,
    /// The URLs that it advertises to clients.
    pub client_urls: Option<Vec<String>>,
    /// Whether it receives entries without having a vote.
    pub is_learner: bool,
}

impl MemberFacts {
    pub(crate) fn peer_url_list(&self) -> Vec<Url> {
        self.peer_urls.iter().flatten().map(Url::new).collect()
    }

    pub(crate) fn client_url_list(&self) -> Vec<Url> {
        self.client_urls.iter().flatten().map(Url::new).collect()
    }

    /// Copies the settings that this record lacks from another record of the same member.
    pub(crate) fn fill_in(&mut self, other: &Self) {
        fn fill<T: Clone + Default + PartialEq>(value: &mut Option<T>, other: &Option<T>) {
            if value.as_ref().is_none_or(|value| *value == T::default()) {
                value.clone_from(other);
            }
        }
        fill(&mut self.name, &other.name);
        fill(&mut self.peer_urls, &other.peer_urls);
        fill(&mut self.client_urls, &other.client_urls);
    }
}

/// Voters and learners, by member ID.
pub(super) type MembersById = BTreeMap<u64, MemberFacts>;

/// The membership according to one source.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Membership {
    /// The database, `.snap` file or WAL directory that was read.
    pub file: PathBuf,
    /// The index of the last entry that the source includes.
    pub index: u64,
    /// The voters and learners, by member ID.
    pub members: BTreeMap<u64, MemberFacts>,
    /// The IDs of former members, which cannot join again.
    pub removed: Vec<u64>,
    /// Members whose record cannot be read.
    pub unread: Vec<u64>,
}

impl Membership {
    /// Applies a change from the WAL, unless `roster` rejects it.
    pub(super) fn apply(&mut self, roster: &mut Roster, change: LoggedChange) {
        if !roster.apply(&change) {
            return;
        }
        let id = change.node;
        let member = change.context.member;
        if change.kind == ConfChangeType::UpdateNode {
            if let Some(facts) = self.members.get_mut(&id) {
                facts.peer_urls = Some(member.peer_urls);
            }
        } else if let Some(is_learner) = roster.learner(id) {
            self.members.entry(id).or_insert_with(|| member.into()).is_learner = is_learner;
        } else {
            self.members.remove(&id);
        }
        if change.kind == ConfChangeType::RemoveNode {
            self.removed.push(id);
        }
    }
}

/// The result of [`members`]: each source's membership, or why it could not be read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MembersReport {
    /// The membership in the database's buckets.
    pub database: Result<Membership, String>,
    /// The membership in the newest usable `.snap` file.
    pub snap: Result<Membership, String>,
    /// The membership that results from the changes in the WAL.
    pub log: Result<Membership, String>,
    /// The member and cluster IDs in the WAL.
    pub writer: Option<Metadata>,
    /// Whether a source exists but is not fully readable.
    pub damaged: bool,
    /// The records and newer `.snap` files that were skipped as unreadable.
    pub left_out: Vec<String>,
    /// Differences that no change in the log explains.
    pub disagreements: Vec<String>,
}

impl MembersReport {
    /// Reads a snapshot or database file, which has only one of the three sources.
    pub(crate) fn of_file(path: &Path, opening: &Opening) -> Result<Self, OpenError> {
        let (database, left_out) = of_database(path, opening)?;
        let absent = Err("the input is not a data directory".to_owned());
        Ok(Self {
            database: Ok(database),
            snap: absent.clone(),
            log: absent,
            writer: None,
            damaged: !left_out.is_empty(),
            left_out,
            disagreements: Vec::new(),
        })
    }

    /// Returns the sources and their names.
    pub fn sources(&self) -> [(&'static str, &Result<Membership, String>); 3] {
        [("database", &self.database), (".snap", &self.snap), ("log", &self.log)]
    }

    /// Returns the ID of every current or removed member in any source.
    pub fn ids(&self) -> Vec<u64> {
        let mut ids: Vec<u64> = Vec::new();
        for (_, source) in self.sources() {
            if let Ok(source) = source {
                ids.extend(source.members.keys());
                ids.extend(&source.removed);
                ids.extend(&source.unread);
            }
        }
        ids.sort_unstable();
        ids.dedup();
        ids
    }
}

/// Reads the membership from the database, the newest `.snap` file and the WAL.
///
/// `wal` overrides the WAL directory.
///
/// # Errors
///
/// Fails if the path is not a data directory. An unreadable source is part of the report.
pub fn members(
    path: &Path,
    wal: Option<&Path>,
    opening: &Opening,
) -> Result<MembersReport, crate::format::data_dir::Error> {
    Ok(read_members(&DataDir::open(path)?.with_wal_in(wal), None, opening))
}

/// Like [`members`]. `scanned` is the WAL of a stopped member, if the caller has read it.
pub(crate) fn read_members(
    data_dir: &DataDir,
    scanned: Option<&ScannedWal>,
    opening: &Opening,
) -> MembersReport {
    let mut left_out = Vec::new();
    let database = of_database(&data_dir.database(), opening).map_err(|error| error.to_string());
    let database = database.map(|(found, problems)| {
        left_out.extend(problems);
        found
    });
    let mut conflicts = Vec::new();
    let (snap, snap_is_damaged) = of_snap(&data_dir.snap(), &mut left_out, &mut conflicts);
    let mut log = WalMembership::default();
    let others = [snap.as_ref().ok(), database.as_ref().ok()];
    let read = log.read(data_dir.wal(), scanned, others).map_err(|error| error.to_string());
    // A server accepts a torn tail, but the WAL must still reach the index of the database and of
    // the `.snap` file.
    let applied = [&database, &snap].into_iter().flatten().map(|source| source.index).max();
    let read = read.and_then(|()| log.check_reaches(applied.unwrap_or(0), data_dir.wal()));
    let damaged = database.is_err() || snap_is_damaged || read.is_err() || !left_out.is_empty();
    let mut report = MembersReport {
        database,
        snap,
        log: read.map(|()| log.membership.clone()),
        writer: log.writer,
        damaged,
        left_out,
        disagreements: conflicts,
    };
    let between = disagreements(&report, &log);
    report.disagreements.extend(between);
    report
}

/// Returns the database's membership, and an error message for each unreadable record.
fn of_database(path: &Path, opening: &Opening) -> Result<(Membership, Vec<String>), OpenError> {
    with_database(path, opening, |database| {
        let tx = database.tx();
        let (meta, undecodable) = super::keyspace::history::read_meta(&tx)?;
        let index = meta.consistent_index.unwrap_or(0);
        let mut found = Membership { file: path.to_owned(), index, ..Membership::default() };
        let mut problems = Vec::new();
        for error in undecodable.iter().filter(|error| error.key == "consistent_index") {
            problems.push(format!("{}: {error}", path.display()));
        }
        // etcd 3.5 never writes client URLs to the `members` bucket, so treat an empty list as
        // unknown. A 3.5 database has a term but no storage version.
        let without_clients = meta.term.is_some() && meta.storage_version.is_none();
        for bucket in [Bucket::Members, Bucket::MembersRemoved] {
            let name = bucket.name().as_bytes();
            let Some(rows) = tx.bucket(name)? else { continue };
            let mut cursor = rows.cursor();
            cursor.first()?;
            while let Some(entry) = cursor.entry()? {
                let row = schema::decode(name, entry.key, entry.value);
                let what = match row {
                    Ok(Row::Member(id, member)) if member.id == id => {
                        let mut facts = MemberFacts::from(member);
                        if without_clients {
                            facts.client_urls = facts.client_urls.filter(|urls| !urls.is_empty());
                        }
                        found.members.insert(id, facts);
                        None
                    }
                    Ok(Row::Member(id, member)) => Some(format!(
                        "bucket members, key {id:x}: expected a record of that id, found {:x}",
                        member.id
                    )),
                    Ok(Row::RemovedMember(id)) => {
                        found.removed.push(id);
                        None
                    }
                    Ok(_) => None,
                    Err(error) => Some(error.to_string()),
                };
                if let Some(what) = what {
                    let id = str::from_utf8(entry.key).ok();
                    let id = id.and_then(|id| u64::from_str_radix(id, 16).ok());
                    if bucket == Bucket::Members {
                        found.unread.extend(id);
                    }
                    let byte = cursor
                        .place()
                        .map_or(String::new(), |(_, value)| format!("byte {value}: "));
                    problems.push(format!("{}: {byte}{what}", path.display()));
                }
                cursor.forward()?;
            }
        }
        found.removed.sort_unstable();
        Ok::<_, OpenError>((found, problems))
    })
}

impl From<schema::Member> for MemberFacts {
    fn from(member: schema::Member) -> Self {
        Self {
            name: Some(member.name),
            peer_urls: Some(member.peer_urls),
            client_urls: Some(member.client_urls),
            is_learner: member.is_learner,
        }
    }
}

/// Returns the membership in the newest usable `.snap` file. The flag is true if the result is an
/// error for any reason other than the absence of `.snap` files.
///
/// Adds an error to `left_out` for each unreadable newer file. Adds the differences between the
/// file's v2 store and its conf state to `conflicts`.
fn of_snap(
    directory: &Path,
    left_out: &mut Vec<String>,
    conflicts: &mut Vec<String>,
) -> (Result<Membership, String>, bool) {
    let files = match snap::list(directory) {
        Ok(files) => files,
        Err(error) => return (Err(format!("{}: {error}", directory.display())), true),
    };
    let mut skipped = Vec::new();
    for (path, kind) in files.iter().rev() {
        if !matches!(kind, FileKind::Snap(Some(_))) {
            continue;
        }
        // Like etcd, fall back to the next older file.
        let read = Snap::read(path).and_then(|snap| Ok((snap.store()?, snap)));
        let (store, Snap { index, conf_state, .. }) = match read {
            Ok(read) => read,
            Err(error) => {
                skipped.push(error.to_string());
                continue;
            }
        };
        let members = store.members.into_iter().map(|member| {
            let facts = MemberFacts {
                name: Some(member.name),
                peer_urls: Some(member.peer_urls),
                client_urls: Some(member.client_urls),
                is_learner: member.is_learner,
            };
            (member.id, facts)
        });
        let file = path.clone();
        let removed = store.removed;
        let members: MembersById = members.collect();
        for (id, a, b) in role_differences(&members, &configuration(&conf_state)) {
            conflicts.push(format!(
                "member {id:x}: role: the .snap file has {a} in its store but {b} in its conf state"
            ));
        }
        let found = Membership { file, index, members, removed, unread: Vec::new() };
        left_out.extend(skipped.into_iter().map(|error| format!("skipped: {error}")));
        return (Ok(found), false);
    }
    if skipped.is_empty() {
        return (Err(format!("no .snap file in {}", directory.display())), false);
    }
    (Err(skipped.join("; ")), true)
}

/// Returns the voters and learners of a conf state.
pub(super) fn configuration(state: &ConfState) -> MembersById {
    let voters = state.voters.iter().map(|id| (*id, false));
    let learners = state.learners.iter().map(|id| (*id, true));
    with_roles(voters.chain(learners))
}

/// Returns members of which only the role is known. Each item is an ID and whether it is a learner.
pub(super) fn with_roles(roles: impl Iterator<Item = (u64, bool)>) -> MembersById {
    roles
        .map(|(id, is_learner)| (id, MemberFacts { is_learner, ..MemberFacts::default() }))
        .collect()
}

/// Returns each member whose role differs between two sources, with its role in each of them.
pub(super) fn role_differences(
    a: &MembersById,
    b: &MembersById,
) -> Vec<(u64, &'static str, &'static str)> {
    let ids: BTreeSet<u64> = a.keys().chain(b.keys()).copied().collect();
    let roles = ids.into_iter().map(|id| (id, role(a.get(&id)), role(b.get(&id))));
    roles.filter(|(_, in_a, in_b)| in_a != in_b).collect()
}

pub(super) fn role(facts: Option<&MemberFacts>) -> &'static str {
    match facts {
        None => "no member",
        Some(facts) if facts.is_learner => "learner",
        Some(_) => "voter",
    }
}

#[derive(Debug, Default)]
struct WalMembership {
    membership: Membership,
    /// Decides which changes etcd accepts.
    roster: Roster,
    writer: Option<Metadata>,
    /// The index after which the WAL was read. Earlier changes are unknown.
    base: u64,
    last: u64,
    /// The error for a torn tail, if there is one.
    torn: Option<String>,
    /// For each member, the indexes of the entries that change it. Uncommitted entries are
    /// included, because the database may have applied them.
    changes: BTreeMap<u64, Vec<u64>>,
}

impl WalMembership {
    /// Replays the WAL's membership changes. `others` holds the `.snap` file's membership and the
    /// database's, in that order. If a 3.4 WAL has lost its first segment to purging, the initial
    /// members come from the `.snap` file.
    fn read(
        &mut self,
        directory: &Path,
        scanned: Option<&ScannedWal>,
        others: [Option<&Membership>; 2],
    ) -> Result<(), UnappliedError> {
        let scanned = match scanned {
            Some(scanned) => scanned,
            None => &scan_wal(directory)?,
        };
        let wal = &scanned.wal;
        self.writer = first_metadata(wal);
        self.membership.file = directory.to_owned();
        let failed = |error: ReadAllError, start| {
            let (at, reason) = error.message(start);
            unreadable(wal, at, reason)
        };
        let first = wal.segments().first().map_or(0, |segment| segment.name.index);
        // Start after the last snapshot from a leader, because that snapshot replaces all earlier
        // entries. If the scan has failed, `read_all` below reports why.
        let first = first.max(scanned.summary().map_or(0, |summary| summary.base() + 1));
        let base = if first <= 1 {
            SnapshotRecord::default()
        } else {
            let marks =
                scanned.valid_snapshots().map_err(|error| failed(error, Start::default()))?;
            // Skip a snapshot record if the entries that follow it were purged.
            let has_successors = |mark: &&SnapshotRecord| mark.index.saturating_add(1) >= first;
            let with_members =
                marks.iter().filter(has_successors).find(|mark| mark.conf_state.is_some());
            if let Some(mark) = with_members {
                mark.clone()
            } else if let Some(snap) = others[0]
                && let Some(mark) = marks.iter().find(|mark| mark.index == snap.index)
            {
                // A 3.4 snapshot record has no conf state, so use the members in its `.snap` file.
                self.membership.members.clone_from(&snap.members);
                self.membership.removed.clone_from(&snap.removed);
                mark.clone()
            } else {
                SnapshotRecord::default()
            }
        };
        let start = Start { index: base.index, term: base.term };
        let summary = scanned.read_all(start).map_err(|error| failed(error, start))?;
        self.base = base.index;
        self.last = summary.last_index.unwrap_or(0).max(base.index);
        let why = |torn: &Break| unreadable(wal, torn.at, torn.message()).to_string();
        self.torn = summary.torn.as_ref().map(why);
        if let Some(state) = &base.conf_state {
            self.membership.members.extend(configuration(state));
        }
        self.begin(others.into_iter().flatten());
        let commit = summary.hard_state.commit();
        self.membership.index = commit;
        let failed_at = scanned.visit_cluster_entries(&summary, base.index, |entry| {
            self.entry(entry, entry.index <= commit);
        });
        if let Some(at) = failed_at {
            return Err(unreadable(wal, at, wal::REREAD_FAILED.to_owned()));
        }
        self.membership.removed.sort_unstable();
        Ok(())
    }

    /// Fails if the WAL in `directory` ends before entry `applied`.
    fn check_reaches(&self, applied: u64, directory: &Path) -> Result<(), String> {
        let last = self.last;
        if last >= applied {
            return Ok(());
        }
        if let Some(torn) = &self.torn {
            return Err(torn.clone());
        }
        let directory = directory.display();
        Err(format!("{directory}: the WAL ends at entry {last}, but entry {applied} was applied"))
    }

    /// Fills the roster with the initial members, so that it can validate the WAL's changes.
    fn begin<'m>(&mut self, others: impl Iterator<Item = &'m Membership> + Clone) {
        for (id, facts) in &self.membership.members {
            // A conf state has no peer URLs, so take them from the `.snap` file or the database.
            // Those URLs are wrong only if the member was updated after the conf state was saved.
            let later =
                || others.clone().find_map(|other| other.members.get(id)?.peer_urls.as_ref());
            let urls = facts.peer_urls.as_ref().or_else(later);
            self.roster.insert(*id, facts.is_learner, urls.map_or(&[], Vec::as_slice));
        }
        self.roster.removed(self.membership.removed.iter().copied());
        for other in others {
            self.roster.known(other.members.keys().chain(&other.removed).copied());
        }
    }

    fn entry(&mut self, entry: &Entry<'_>, committed: bool) {
        match entry.kind {
            EntryKind::ConfChange => {
                if let Some(change) = LoggedChange::decode(entry) {
                    self.changes.entry(change.node).or_default().push(entry.index);
                    if committed {
                        self.membership.apply(&mut self.roster, change);
                    }
                }
            }
            EntryKind::Normal => {
                if let Some((id, name, client_urls)) = published(entry) {
                    self.changes.entry(id).or_default().push(entry.index);
                    if committed && let Some(facts) = self.membership.members.get_mut(&id) {
                        facts.name = Some(name);
                        facts.client_urls = Some(client_urls);
                    }
                }
            }
            _ => {}
        }
    }
}

fn scan_wal(directory: &Path) -> Result<ScannedWal, UnappliedError> {
    let listing = Listing::read(directory)?;
    if listing.segments.is_empty() {
        return Err(wal::Error::NoSegment { folder: directory.to_owned() }.into());
    }
    Ok(ScannedWal::read(Wal::open(&listing, 0..listing.segments.len(), Access::Mapped)?))
}

/// Returns a member's ID, name and client URLs, if this entry publishes them.
fn published(entry: &Entry<'_>) -> Option<(u64, String, Vec<String>)> {
    match EntryPayload::decode(entry).ok()? {
        EntryPayload::V3(request) => {
            let request = request.cluster_member_attr_set?;
            let attributes = request.member_attributes.unwrap_or_default();
            Some((request.member_id, attributes.name, attributes.client_urls))
        }
        // etcd 3.5 and older publish to the v2 store.
        EntryPayload::V2(request) => {
            let id = Attributes::member_at(request.path())?;
            let Attributes { name, client_urls } = serde_json::from_str(request.val()).ok()?;
            Some((id, name, client_urls))
        }
        EntryPayload::Empty | EntryPayload::ConfChange => None,
    }
}

/// Lists the differences between sources that no entry between their indexes explains.
fn disagreements(report: &MembersReport, log: &WalMembership) -> Vec<String> {
    let mut found = Vec::new();
    let sources: Vec<_> = report
        .sources()
        .into_iter()
        .filter_map(|(name, source)| Some((name, source.as_ref().ok()?)))
        .collect();
    for id in report.ids() {
        let changed = log.changes.get(&id).map_or(&[][..], Vec::as_slice);
        for (position, (a_name, a)) in sources.iter().enumerate() {
            for (b_name, b) in &sources[position + 1..] {
                if a.unread.contains(&id) || b.unread.contains(&id) {
                    continue;
                }
                let (low, high) = (a.index.min(b.index), a.index.max(b.index));
                let up_to = |end: u64| changed.partition_point(|index| *index <= end);
                // etcd 3.8 never replaces a `.snap` file, so the entries after it can be gone.
                let lacks_entries = low < high.min(log.base);
                if lacks_entries || up_to(low) < up_to(high) {
                    continue;
                }
                for (what, a, b) in differences(a.members.get(&id), b.members.get(&id)) {
                    found.push(format!(
                        "member {id:x}: {what}: the {a_name} says {a}, the {b_name} {b}"
                    ));
                }
            }
        }
    }
    found
}

fn differences(
    a: Option<&MemberFacts>,
    b: Option<&MemberFacts>,
) -> Vec<(&'static str, String, String)> {
    let mut found = Vec::new();
    if role(a) != role(b) {
        found.push(("role", role(a).to_owned(), role(b).to_owned()));
    }
    let (Some(a), Some(b)) = (a, b) else { return found };
    let urls = |urls: &[String]| {
        if urls.is_empty() { "none".to_owned() } else { urls.join(" ") }
    };
    for (what, a, b) in
        [("peer URLs", &a.peer_urls, &b.peer_urls), ("client URLs", &a.client_urls, &b.client_urls)]
    {
        if let (Some(a), Some(b)) = (a, b)
            && urls(a) != urls(b)
        {
            found.push((what, urls(a), urls(b)));
        }
    }
    if let (Some(a), Some(b)) = (&a.name, &b.name)
        && a != b
        // Ignore an empty name, which only means that the member had not published it yet.
        && !a.is_empty()
        && !b.is_empty()
    {
        found.push(("name", format!("\"{a}\""), format!("\"{b}\"")));
    }
    found
}
