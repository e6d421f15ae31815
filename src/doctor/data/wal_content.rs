//! Reads what a diagnosis needs from the WAL.

use super::logged_writes::LoggedWrites;
use crate::format::schema::{self, Version};
use crate::format::snap::Attributes;
use crate::format::wal::{ConfChange, ConfChangeType, Entry, EntryKind, EntryPayload, Metadata};
use crate::inspect::MemberFacts;
use crate::pb::etcdserverpb::AlarmRequest;
use crate::recovery::v2_keys::V2Keys;
use crate::recovery::{Buckets, Error, WalIndex};

/// What the usable WAL entries hold.
#[derive(Default)]
pub(crate) struct WalContent {
    pub(crate) writer: Option<Metadata>,
    /// The term of the last entry.
    pub(crate) last_term: u64,
    /// The last index that the WAL or the database holds.
    pub(crate) last_index: u64,
    /// The last index that this member knows to be committed.
    pub(crate) committed: u64,
    /// The highest index that any file shows to be committed, even if the entry is lost.
    pub(crate) highest_committed: u64,
    /// A higher index that a damaged file names, and that the comparison of members ignores.
    pub(crate) ignored_index: Option<u64>,
    /// The last index that the WAL holds. Unlike the database's index, it has a checksum.
    pub(crate) last_logged: u64,
    /// The highest index that the WAL records as committed.
    pub(crate) logged_commit: u64,
    /// The index in the name of the newest `.snap` file, or 0.
    pub(crate) newest_snap_file: u64,
    /// The term of the last committed entry that the files still have.
    pub(crate) committed_term: u64,
    /// The entries run without a gap from the cluster's creation past the database's index.
    pub(crate) is_full_history: bool,
    /// Why entries may be missing from the end, given that the input is damaged.
    pub(crate) end_problem: Option<String>,
    /// The index of the last v2 request, or 0. etcd 3.7.0 to 3.7.3 cannot decode these.
    pub(crate) last_v2: u64,
    /// The same without the two kinds that other releases accept: member attributes and the version.
    pub(crate) last_unconvertible_v2: u64,
    /// The most v2 keys that the member can have.
    pub(crate) v2_keys: u64,
    pub(crate) has_kubernetes_keys: bool,
    /// The committed requests that certainly raised the revision, if the history is full.
    pub(crate) certain_writes: i64,
    /// The index of the last put, delete or transaction, or 0.
    pub(crate) last_write: u64,
    pub(crate) cluster_version: Option<Version>,
    /// The entries that set the cluster version.
    pub(crate) version_changes: Vec<VersionChange>,
    /// The index of the entry that removes the writer from the cluster.
    pub(crate) own_removal: Option<u64>,
    /// The members that change after the database's index or the WAL's commit index.
    pub(crate) late_changes: Vec<u64>,
    /// The writer's name and peer URLs, which the other files forget when it is removed.
    pub(crate) own_facts: MemberFacts,
    /// The committed alarm requests that the database has not applied.
    pub(crate) alarm_requests: Vec<AlarmRequest>,
}

pub(crate) struct VersionChange {
    pub(crate) index: u64,
    pub(crate) minor: i64,
    /// etcd 3.5 and older log the change as a v2 request.
    pub(crate) is_v2: bool,
}

impl WalContent {
    /// `seen` has the entries that the checks have read.
    pub(super) fn read(
        log: &WalIndex,
        seen: LoggedWrites,
        buckets: &Buckets,
        applied: Option<u64>,
    ) -> Result<Self, Error> {
        let last = log.last_index();
        let mut content = Self {
            writer: log.summary.metadata,
            last_term: log.summary.term,
            last_index: last.max(applied.unwrap_or(0)),
            committed: log.summary.commit.max(applied.unwrap_or(0)),
            last_logged: last.max(log.snapshot_index()),
            logged_commit: log.summary.commit.max(log.snapshot_index()),
            newest_snap_file: log.summary.newest_snap_file,
            is_full_history: log.initial_run_end() == Some(last) && Some(last) >= applied,
            end_problem: log.end_problem(applied, true),
            committed_term: if applied > Some(last) { buckets.meta().term.unwrap_or(0) } else { 0 },
            ..Self::default()
        };
        // Fall back on the v2 store. Without a database, as in etcd 2, only it keeps the version
        // after a purge of the WAL.
        let stored = log.v2_store().and_then(|store| Version::parse(&store.version?));
        content.cluster_version =
            stored.filter(|version| version.major == 2 || buckets.cluster_version().is_none());
        let settled = log.summary.commit.min(applied.unwrap_or(0));
        let late = log.summary.changes.iter().filter(|change| change.index > settled);
        content.late_changes = late.map(|change| change.node).collect();
        content.highest_committed = content.committed.max(log.summary.newest_snap_file);
        content.committed_term = content.committed_term.max(log.term_at(content.committed)?);
        let mut v2_keys = V2Keys::stored(log.v2_store(), log.snapshot_index());
        log.each_cluster_entry(|entry| match entry.kind {
            EntryKind::ConfChange => content.read_change(entry),
            _ => content.read_request(entry, applied.unwrap_or(0), &mut v2_keys),
        })?;
        content.v2_keys = v2_keys.count();
        let writes = if seen.cover(log) { seen } else { LoggedWrites::read(log)? };
        content.last_write = writes.last;
        content.certain_writes = writes.count_certain(content.logged_commit);
        content.has_kubernetes_keys = writes.has_kubernetes_keys;
        Ok(content)
    }

    fn is_writer(&self, id: u64) -> bool {
        self.writer.is_some_and(|writer| writer.node_id == id)
    }

    fn read_change(&mut self, entry: &Entry<'_>) {
        let change = ConfChange::decode(entry.data()).ok();
        let Some(change) = change.filter(|change| self.is_writer(change.node_id)) else { return };
        if change.kind == ConfChangeType::RemoveNode {
            self.own_removal.get_or_insert(entry.index);
        } else if let Ok(member) = serde_json::from_slice::<schema::Member>(change.context) {
            self.own_facts.is_learner = member.is_learner;
            if !member.peer_urls.is_empty() {
                self.own_facts.peer_urls = Some(member.peer_urls);
            }
            self.read_name(change.node_id, &member.name);
        }
    }

    fn read_name(&mut self, id: u64, name: &str) {
        if self.is_writer(id) && !name.is_empty() {
            self.own_facts.name = Some(name.to_owned());
        }
    }

    fn read_version(&mut self, entry: &Entry<'_>, text: &str, is_v2: bool) {
        self.cluster_version = Version::parse(text);
        let change = |it: &Version| VersionChange { index: entry.index, minor: it.minor, is_v2 };
        self.version_changes.extend(self.cluster_version.as_ref().map(change));
    }

    fn read_request(&mut self, entry: &Entry<'_>, applied: u64, v2_keys: &mut V2Keys) {
        match EntryPayload::decode(entry) {
            Ok(EntryPayload::V2(request)) => {
                self.last_v2 = entry.index;
                v2_keys.apply(entry.index, &request);
                match (request.method(), request.path(), Attributes::member_at(request.path())) {
                    ("PUT", "/0/version", _) => self.read_version(entry, request.val(), true),
                    ("PUT", _, Some(id)) => {
                        let attributes = serde_json::from_str::<Attributes>(request.val());
                        self.read_name(id, &attributes.unwrap_or_default().name);
                    }
                    _ => self.last_unconvertible_v2 = entry.index,
                }
            }
            Ok(EntryPayload::V3(request)) => {
                if let Some(set) = &request.cluster_version_set {
                    self.read_version(entry, &set.ver, false);
                }
                if let Some(set) = &request.cluster_member_attr_set
                    && let Some(attributes) = &set.member_attributes
                {
                    self.read_name(set.member_id, &attributes.name);
                }
                if entry.index > applied && entry.index <= self.committed {
                    self.alarm_requests.extend(request.alarm);
                }
            }
            _ => {}
        }
    }
}
