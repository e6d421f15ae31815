//! A model of etcd's key space, and endpoints that serve it.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::fs::File;
use std::io::Write;
use std::path::Path;
use std::rc::Rc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::{StreamExt, stream};
use prost::Message;
use tokio::sync::Notify;
use tokio::time::sleep;

use crate::backup::Error;
use crate::backup::format::Hash;
use crate::backup::record::source::{
    Cluster, Events, MemberConnection, MemberStatus, Revisions, Standing, Vote, add_row,
};
use crate::base::disk::{OnDisk, Open, Storage, Unsynced};
use crate::base::sha256::Sha256;
use crate::format::bolt::BulkBuilder;
use crate::format::mvcc::Revision;
use crate::pb::leasepb::Lease;
use crate::pb::mvccpb::KeyValue;

/// The key that is written once, at revision 2.
const FIRST_KEY: &str = "first";
/// The raft index of a new or restored cluster.
const FIRST_INDEX: i64 = 4;
const LEASE_TTL: i64 = 600;
/// The time that a slow watch takes for each revision.
const SLOW_WATCH_DELAY: Duration = Duration::from_secs(3);

/// One cluster's data. Every revision changes one key, and a deletion has version 0.
#[derive(Clone)]
pub(super) struct History {
    pub(super) cluster_id: u64,
    /// The row of revision 2 comes first.
    pub(super) rows: Vec<KeyValue>,
    pub(super) compacted: i64,
    /// The raft index minus the revision.
    pub(super) index_lead: i64,
    pub(super) auth: u8,
    /// The IDs of the leases, in order. No key uses them.
    pub(super) leases: Vec<i64>,
}

impl History {
    pub(super) fn new(cluster_id: u64) -> Self {
        let mut history = Self {
            cluster_id,
            rows: Vec::new(),
            compacted: -1,
            index_lead: FIRST_INDEX - 1,
            auth: 0,
            leases: Vec::new(),
        };
        history.write(FIRST_KEY, Some(cluster_id));
        history
    }

    pub(super) fn revision(&self) -> i64 {
        self.rows.len() as i64 + 1
    }

    /// Returns this history as a restore of `revision` has it.
    pub(super) fn restored(&self, revision: i64) -> Self {
        Self {
            rows: self.up_to(revision).to_vec(),
            compacted: -1,
            index_lead: FIRST_INDEX - revision,
            leases: self.leases.clone(),
            ..*self
        }
    }

    /// Puts `value`, or deletes the key if it exists.
    pub(super) fn write(&mut self, key: &str, value: Option<u64>) {
        let mod_revision = self.revision() + 1;
        let previous = self.rows.iter().rfind(|row| row.key == key).filter(|row| row.version > 0);
        let mut row = KeyValue { key: key.to_owned().into(), mod_revision, ..KeyValue::default() };
        if value.is_some() || previous.is_none() {
            row.value = value.unwrap_or(0).to_string().into();
            row.version = previous.map_or(1, |row| row.version + 1);
            row.create_revision = previous.map_or(mod_revision, |row| row.create_revision);
        }
        self.rows.push(row);
    }

    fn up_to(&self, revision: i64) -> &[KeyValue] {
        &self.rows[..revision as usize - 1]
    }

    pub(super) fn keys(&self, revision: i64) -> Vec<KeyValue> {
        let mut latest = BTreeMap::new();
        latest.extend(self.up_to(revision).iter().map(|row| (&row.key[..], row)));
        latest.into_values().filter(|row| row.version > 0).cloned().collect()
    }

    /// Returns the backend's keys and values up to `last`. Of the compacted rows, it has those
    /// that are current at `kept_at`.
    fn backend(&self, last: i64, kept_at: i64) -> Vec<(Vec<u8>, Vec<u8>)> {
        let kept: Vec<_> = self.keys(kept_at).iter().map(|row| row.mod_revision).collect();
        let rows = self.up_to(last).iter();
        rows.filter(|row| row.mod_revision > self.compacted || kept.contains(&row.mod_revision))
            .map(|row| {
                let key = Revision::new(row.mod_revision, 0).encode().to_vec();
                if row.version > 0 {
                    return (key, row.encode_to_vec());
                }
                let tombstone = KeyValue { key: row.key.clone(), ..KeyValue::default() };
                ([&key[..], b"t"].concat(), tombstone.encode_to_vec())
            })
            .collect()
    }

    fn snapshot(&self, directory: &Path) -> Vec<u8> {
        let path = directory.join("model.db");
        File::create(&path).unwrap();
        let mut bulk =
            BulkBuilder::new(Unsynced(OnDisk::default()).open(&path, Open::Write).unwrap(), 4096);
        bulk.bucket(b"key", 0).unwrap();
        for (key, value) in self.backend(self.revision(), self.compacted.max(1)) {
            bulk.put(&key, &value).unwrap();
        }
        bulk.bucket(b"lease", 0).unwrap();
        for &id in &self.leases {
            let lease = Lease { id, ttl: LEASE_TTL, remaining_ttl: 0 };
            bulk.put(&id.to_be_bytes(), &lease.encode_to_vec()).unwrap();
        }
        bulk.bucket(b"meta", 0).unwrap();
        if self.compacted > 0 {
            for name in ["finishedCompactRev", "scheduledCompactRev"] {
                bulk.put(name.as_bytes(), &Revision::new(self.compacted, 0).encode()).unwrap();
            }
        }
        bulk.finish(2).unwrap();
        let mut snapshot = std::fs::read(path).unwrap();
        snapshot.extend(Sha256::digest(&snapshot));
        snapshot
    }
}

#[derive(Clone, Copy)]
pub(super) struct Endpoint {
    /// The index of the history that it serves, or `None` while it is unreachable.
    pub(super) history: Option<usize>,
    /// The value of [`FIRST_KEY`] is wrong on this member's disk.
    pub(super) is_damaged: bool,
    /// Watches fall behind, so a compaction can cancel them.
    pub(super) is_slow: bool,
    /// Changes when connections break.
    pub(super) process: u64,
}

pub(super) struct World {
    pub(super) histories: RefCell<Vec<History>>,
    pub(super) endpoints: RefCell<Vec<Endpoint>>,
    pub(super) changed: Notify,
    /// The members report a release whose compaction can remove deletions from a watch's backlog.
    pub(super) drops_tombstones: Cell<bool>,
    /// The additional time that a vote takes.
    pub(super) vote_delay: Cell<Duration>,
    /// The databases are too large for a hash by default.
    pub(super) is_large: Cell<bool>,
    /// How often a member has hashed its keys, and how often it has sent them all.
    pub(super) hashes: Cell<u32>,
    pub(super) full_reads: Cell<u32>,
}

impl World {
    /// Restarts an endpoint with another history, or stops it.
    pub(super) fn serve(&self, endpoint: usize, history: Option<usize>) {
        let endpoint = &mut self.endpoints.borrow_mut()[endpoint];
        endpoint.history = history;
        endpoint.process += 1;
        self.changed.notify_waiters();
    }
}

#[derive(Clone)]
pub(super) struct FakeCluster {
    pub(super) world: Rc<World>,
    pub(super) endpoints: Vec<usize>,
}

impl Cluster for FakeCluster {
    type Member = FakeMember;

    fn endpoints(&self) -> Vec<String> {
        self.endpoints.iter().map(usize::to_string).collect()
    }

    /// Like the client's vote, this cannot tell two histories with one cluster ID apart.
    async fn vote(&self) -> Vote {
        sleep(Duration::from_millis(50) + self.world.vote_delay.get()).await;
        let endpoints = self.world.endpoints.borrow();
        let histories = self.world.histories.borrow();
        let id_of = |at: &usize| Some(histories[endpoints[*at].history?].cluster_id);
        let ids: Vec<_> = self.endpoints.iter().filter_map(id_of).collect();
        let votes = |id: &u64| ids.iter().filter(|each| *each == id).count();
        let winner = ids.iter().find(|id| ids.iter().all(|it| it == *id || votes(it) < votes(id)));
        let standing = |at: &usize| match id_of(at) {
            Some(id) if Some(&id) == winner => Standing::Current,
            None if winner.is_some() || ids.is_empty() => Standing::Silent,
            _ => Standing::Outvoted,
        };
        let mut endpoints: Vec<_> =
            self.endpoints.iter().map(|at| (at.to_string(), standing(at))).collect();
        endpoints.sort_by_key(|(_, standing)| *standing as u8);
        Vote { endpoints, failure: winner.is_none().then(|| Error::Member("no winner".into())) }
    }

    async fn connect(&self, endpoint: &str) -> Result<FakeMember, Error> {
        sleep(Duration::from_millis(5)).await;
        let at: usize = endpoint.parse().unwrap();
        let Endpoint { history, process, .. } = self.world.endpoints.borrow()[at];
        let history = history.ok_or_else(|| Error::Member(format!("{endpoint} is unreachable")))?;
        Ok(FakeMember {
            world: self.world.clone(),
            name: endpoint.to_owned(),
            at,
            history,
            process,
        })
    }
}

#[derive(Clone)]
pub(super) struct FakeMember {
    world: Rc<World>,
    name: String,
    at: usize,
    history: usize,
    process: u64,
}

impl FakeMember {
    fn read<T>(&self, work: impl FnOnce(&History) -> T) -> Result<T, Error> {
        if self.world.endpoints.borrow()[self.at].process != self.process {
            return Err(self.error("the connection was lost"));
        }
        Ok(work(&self.world.histories.borrow()[self.history]))
    }

    /// Like [`FakeMember::read`], for requests that read old rows from the disk.
    async fn scan<T>(&self, work: impl FnOnce(&History) -> T) -> Result<T, Error> {
        sleep(Duration::from_millis(100)).await;
        let mut history = self.read(History::clone)?;
        if self.world.endpoints.borrow()[self.at].is_damaged {
            history.rows[0].value = "damaged".into();
        }
        Ok(work(&history))
    }

    async fn next_revisions(&self, after: i64, start: i64) -> Result<Revisions, Error> {
        loop {
            let changed = self.world.changed.notified();
            let rows = self.read(|history| history.rows[after as usize - 1..].to_vec())?;
            if !rows.is_empty() && self.world.endpoints.borrow()[self.at].is_slow {
                sleep(SLOW_WATCH_DELAY).await;
                if !self.has(after).await? {
                    return Err(Error::Compacted(after + 1));
                }
                return Ok(Revisions { rows: rows[..1].to_vec(), is_backlog: true });
            }
            if !rows.is_empty() {
                return Ok(Revisions { rows, is_backlog: after == start });
            }
            changed.await;
        }
    }
}

impl MemberConnection for FakeMember {
    fn endpoint(&self) -> &str {
        &self.name
    }

    fn cluster_id(&self) -> u64 {
        self.world.histories.borrow()[self.history].cluster_id
    }

    fn drops_tombstones(&self) -> bool {
        self.world.drops_tombstones.get()
    }

    async fn revision(&self) -> Result<i64, Error> {
        self.read(History::revision)
    }

    async fn status(&self) -> Result<MemberStatus, Error> {
        let index = self.read(|history| (history.revision() + history.index_lead) as u64)?;
        let is_hash_harmless = !self.world.is_large.get();
        Ok(MemberStatus { applied_index: index, committed_index: index, is_hash_harmless })
    }

    async fn has(&self, revision: i64) -> Result<bool, Error> {
        self.read(|history| revision >= history.compacted)
    }

    async fn get(&self, key: Bytes, revision: i64) -> Result<Option<KeyValue>, Error> {
        let find = |history: &History| {
            if revision < history.compacted {
                return Err(Error::Compacted(revision));
            }
            Ok(history.keys(revision).into_iter().find(|row| row.key == key))
        };
        self.scan(find).await?
    }

    async fn count_keys(&self, revision: i64) -> Result<Option<i64>, Error> {
        self.read(|it| (revision >= it.compacted).then(|| it.keys(revision).len() as i64))
    }

    async fn hash(&self, revision: i64) -> Result<Option<Hash>, Error> {
        if revision > self.read(History::revision)? {
            return Err(self.error("the revision is in the future"));
        }
        self.world.hashes.update(|count| count + 1);
        self.scan(|history| {
            let rows = history.backend(revision, revision).into_iter();
            let add = |crc, (key, value): (Vec<u8>, Vec<u8>)| {
                crc32c::crc32c_append(crc32c::crc32c_append(crc, &key), &value)
            };
            let value = rows.fold(crc32c::crc32c(b"key"), add);
            let compact_revision = history.compacted;
            (revision >= compact_revision).then_some(Hash { revision, compact_revision, value })
        })
        .await
    }

    async fn checksums(&self, revision: i64, changed_by: i64) -> Result<Option<Vec<u32>>, Error> {
        self.world.full_reads.update(|count| count + 1);
        self.scan(|history| {
            if revision < history.compacted {
                return None;
            }
            let rows = history.keys(revision).into_iter();
            let rows = rows.filter(|row| row.mod_revision <= changed_by);
            Some(rows.map(|row| add_row(0, &row)).collect())
        })
        .await
    }

    /// As in etcd, a compaction does not affect a watch that has caught up.
    async fn events(&self, start: i64) -> Result<Events<'_>, Error> {
        if !self.has(start).await? {
            return Ok(Events(
                stream::repeat_with(move || Err(Error::Compacted(start + 1))).boxed_local(),
            ));
        }
        let revisions = stream::unfold(start, move |after| async move {
            let next = self.next_revisions(after, start).await;
            let count = next.as_ref().map_or(0, |revisions| revisions.rows.len());
            Some((next, after + count as i64))
        });
        Ok(Events(revisions.boxed_local()))
    }

    async fn auth_fingerprint(&self) -> Result<Vec<u8>, Error> {
        self.read(|history| vec![history.auth])
    }

    async fn hides_password_changes(&self) -> Result<bool, Error> {
        Ok(false)
    }

    async fn leases(&self) -> Result<(i64, Vec<i64>), Error> {
        sleep(Duration::from_millis(2)).await;
        self.read(|history| (history.revision(), history.leases.clone()))
    }

    async fn lease_ttls(&self, ids: &[i64]) -> Result<Vec<i64>, Error> {
        self.read(|history| {
            ids.iter().map(|id| if history.leases.contains(id) { LEASE_TTL } else { 0 }).collect()
        })
    }

    async fn download(
        &self,
        file: &mut File,
        directory: &Path,
        progress: &mut dyn FnMut(u64, u64),
    ) -> Result<(), Error> {
        let snapshot = self.scan(|history| history.snapshot(directory)).await?;
        progress(0, 0);
        sleep(Duration::from_millis(700)).await;
        self.read(|_| file.write_all(&snapshot).unwrap())
    }
}
