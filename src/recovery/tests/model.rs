//! Runs a workload on a store, and records what really happened.

use std::collections::BTreeMap;
use std::fs;

use bytes::Bytes;
use fastrand::Rng;
use prost::Message;

use super::case::read;
use super::workload::Workload;
use crate::format::bolt::{self, Db};
use crate::format::mvcc::Revision;
use crate::format::schema::{Bucket, keys};
use crate::format::wal::{ConfChange, ConfChangeType, Entry, EntryKind};
use crate::pb::etcdserverpb::InternalRaftRequest;
use crate::pb::membershippb::ClusterVersionSetRequest;
use crate::pb::mvccpb::KeyValue;
use crate::pb::write::Release;
use crate::recovery::buckets::Buckets;
use crate::recovery::database::RecoveredDatabase;
use crate::recovery::rows::Row;
use crate::recovery::scratch::{temporary_file, write_database};
use crate::store::{self, Replayer};

const MEMBER: &str = r#"{"id":1,"peerURLs":["http://localhost:2380"],"name":"default"}"#;

pub(super) type Keys = BTreeMap<Bytes, KeyValue>;

/// A row, and the index of the entry that wrote it. A tombstone has version 0.
pub(super) struct Event {
    pub(super) index: u64,
    pub(super) pair: KeyValue,
}

/// The database file after an entry.
pub(super) struct Commit {
    pub(super) index: u64,
    pub(super) revision: i64,
    pub(super) file: Vec<u8>,
}

pub(super) struct Model {
    entries: Vec<Vec<u8>>,
    pub(super) events: Vec<Event>,
    /// The last one reflects every entry.
    pub(super) commits: Vec<Commit>,
    /// The WAL begins with a restore. The events before it have index 0.
    pub(super) is_restored: bool,
}

impl Model {
    pub(super) fn run(random: &mut Rng) -> Self {
        Self::run_from(&empty_buckets(), &[], Vec::new(), false, random)
    }

    /// Like [`Model::run`], with an eventful workload. Half of these histories begin with a restore.
    pub(super) fn run_eventful(random: &mut Rng) -> Self {
        if random.bool() {
            return Self::run_from(&empty_buckets(), &[], Vec::new(), true, random);
        }
        let Self { mut events, mut commits, .. } = Self::run(random);
        events.iter_mut().for_each(|event| event.index = 0);
        let Commit { revision, file, .. } = commits.pop().unwrap();
        let RecoveredDatabase { rows, mut buckets, .. } = read(&file).0;
        let encode = |row: &Row| {
            let key = [&row.revision().encode()[..], if row.tombstone { b"t" } else { b"" }];
            (key.concat(), file[row.offset as usize..][..row.length as usize].to_vec())
        };
        let mut rows: Vec<_> = rows.iter().map(encode).collect();
        if random.bool() {
            // `--bump-revision` with `--mark-compacted`
            let bumped = Revision::new(revision + 1_000_000, 0).encode();
            rows.push((bumped.to_vec(), Vec::new()));
            buckets.set(Bucket::Meta, keys::SCHEDULED_COMPACT, bumped);
        }
        for key in [keys::CONSISTENT_INDEX, keys::TERM] {
            buckets.set(Bucket::Meta, key, 1_u64.to_be_bytes());
        }
        buckets.get_mut(Bucket::Alarm).clear();
        Self { is_restored: true, ..Self::run_from(&buckets, &rows, events, true, random) }
    }

    /// Runs a workload on a database whose `rows` are the result of `events`.
    fn run_from(
        buckets: &Buckets,
        rows: &[(Vec<u8>, Vec<u8>)],
        events: Vec<Event>,
        is_eventful: bool,
        random: &mut Rng,
    ) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let (file, path) = temporary_file(directory.path()).unwrap();
        write_database(&file, buckets, |bulk| {
            Ok(rows.iter().try_for_each(|(key, value)| bulk.put(key, value))?)
        })
        .unwrap();
        let options = bolt::Options { headroom: 0, ..bolt::Options::default() };
        let loaded = store::load(Db::of_handle(file, &options).unwrap(), options).unwrap();
        let mut store = Replayer::new(loaded, path.to_owned()).unwrap();

        let add = ConfChange {
            id: 0,
            kind: ConfChangeType::AddNode,
            node_id: 1,
            context: MEMBER.as_bytes(),
        };
        let cluster_version_set = Some(ClusterVersionSetRequest { ver: "3.7.0".into() });
        let version = InternalRaftRequest { id: 1, cluster_version_set, ..Default::default() };
        let entries = vec![add.encode(Release::V3_7), version.encode_to_vec()];
        let mut model = Self { entries, events, commits: Vec::new(), is_restored: false };
        let mut workload = Workload::new(random.fork(), is_eventful);
        let mut keys = model.keys_at(i64::MAX);
        let last = random.u64(60..400);
        for index in 3..=last {
            let auth = store.auth().enabled().then(|| store.auth().revision());
            model
                .entries
                .push(workload.next(&keys, store.loaded.writer.revision(), auth).encode_to_vec());
            store.apply(&model.entry(index)).unwrap();
            for row in store.loaded.writer.publish().iter() {
                let pair =
                    KeyValue { mod_revision: row.main, ..KeyValue::decode(row.encoded).unwrap() };
                apply(&mut keys, &pair);
                model.events.push(Event { index, pair });
            }
            if index % 12 == 0 || index == last {
                store.commit().unwrap();
                // Some commits are caught before their compaction has run.
                let is_interrupted = random.u8(..5) == 0;
                while !is_interrupted && store.loaded.committer.compacts() {
                    store.loaded.committer.compact().unwrap();
                }
                let revision = store.loaded.writer.revision();
                model.commits.push(Commit { index, revision, file: fs::read(&*path).unwrap() });
            }
        }
        model
    }

    pub(super) fn entry(&self, index: u64) -> Entry<'_> {
        let (kind, term) =
            if index == 1 { (EntryKind::ConfChange, 1) } else { (EntryKind::Normal, 2) };
        Entry { kind, term, index, data: Some(&self.entries[index as usize - 1]) }
    }

    pub(super) fn last(&self) -> &Commit {
        self.commits.last().unwrap()
    }

    pub(super) fn keys_at(&self, revision: i64) -> Keys {
        keys_of(
            self.events
                .iter()
                .map(|event| &event.pair)
                .filter(|pair| pair.mod_revision <= revision),
        )
    }
}

fn empty_buckets() -> Buckets {
    let mut buckets = Buckets::default().initial();
    buckets.set(Bucket::Members, b"1", MEMBER);
    buckets.set(Bucket::Meta, keys::STORAGE_VERSION, "3.7.0");
    buckets.set(Bucket::Meta, b"confState", r#"{"voters":[1],"auto_leave":false}"#);
    buckets.set(Bucket::Cluster, b"clusterVersion", "3.7.0");
    buckets
}

pub(super) fn keys_of<'p>(rows: impl Iterator<Item = &'p KeyValue>) -> Keys {
    let mut keys = Keys::new();
    rows.for_each(|pair| apply(&mut keys, pair));
    keys
}

fn apply(keys: &mut Keys, pair: &KeyValue) {
    if pair.version == 0 {
        keys.remove(&pair.key);
    } else {
        keys.insert(pair.key.clone(), pair.clone());
    }
}
