//! Writes a data directory for a model, damages it, and salvages it.

use std::collections::BTreeSet;
use std::fs;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use fastrand::Rng;
use prost::Message;

use super::model::{Commit, Keys, Model, keys_of};
use crate::base::disk::{MemoryImage, OnDisk, Storage, Unsynced};
use crate::base::sha256::Sha256;
use crate::format::bolt::{Reader, Root};
use crate::format::wal::{self, Metadata, SnapshotRecord};
use crate::inspect::Opening;
use crate::inspect::verify::{Severity, verify};
use crate::pb::mvccpb::KeyValue;
use crate::pb::raftpb::{ConfState, HardState};
use crate::pb::write::Release;
use crate::recovery::buckets::Buckets;
use crate::recovery::database::{DatabaseDistrust, RecoveredDatabase};
use crate::recovery::{
    Depth, Error, RecoveryInput, SalvageBase, SalvageOptions, SalvageReport, assess, salvage,
};

pub(super) const DB: &str = "data/member/snap/db";
const SEGMENT: &str = "data/member/wal/0000000000000000-0000000000000000.wal";
const PAGE: usize = 4096;

pub(super) struct Case<'m> {
    directory: tempfile::TempDir,
    pub(super) model: &'m Model,
    pub(super) commit: &'m Commit,
    /// The indexes of the entries that the WAL holds intact.
    pub(super) logged: BTreeSet<u64>,
}

pub(super) struct Salvaged {
    pub(super) report: SalvageReport,
    pub(super) rows: Vec<KeyValue>,
    pub(super) keys: Keys,
    pub(super) buckets: Buckets,
}

impl<'m> Case<'m> {
    /// Creates a healthy directory. Its WAL may be purged, and may skip to a received snapshot.
    pub(super) fn new(model: &'m Model, random: &mut Rng) -> Self {
        let commit = model.commits.iter().nth_back(random.usize(..4)).unwrap();
        let mut ends = [(); 3].map(|()| random.u64(2..=commit.index));
        ends.sort_unstable();
        let purged = random.u8(..4) > 0;
        let skipped = random.u8(..3) == 0;
        let is_logged = |index: &u64| {
            (!purged || *index > ends[0]) && (!skipped || *index <= ends[1] || *index > ends[2])
        };
        let logged = (1..=model.last().index).filter(is_logged).collect();
        let case = Self { directory: tempfile::tempdir().unwrap(), model, commit, logged };
        fs::create_dir_all(case.path("data/member/snap")).unwrap();
        fs::write(case.path(DB), &commit.file).unwrap();
        case.write_wal(model.last().index);
        case
    }

    fn write_wal(&self, end: u64) {
        let storage: Arc<dyn Storage> = Arc::new(Unsynced(OnDisk::default()));
        let options = wal::Options { segment_bytes: 1 << 19, ..wal::Options::new(Release::V3_7) };
        let metadata = Metadata { node_id: 1, cluster_id: 1 };
        let mut log =
            wal::create(&storage, &self.path("data/member/wal"), metadata, &options).unwrap();
        for index in 1..=end {
            let entry = self.model.entry(index);
            let state = HardState { term: Some(entry.term), vote: Some(1), commit: Some(index) };
            let conf_state = Some(ConfState { voters: vec![1], ..ConfState::default() });
            if self.logged.contains(&index) {
                log.append([entry], Some(state)).unwrap();
                if index == 1 && self.model.is_restored {
                    log.append_snapshot(&SnapshotRecord { index, term: 1, conf_state }).unwrap();
                }
            } else if self.logged.contains(&(index + 1)) || index == end {
                log.append_snapshot(&SnapshotRecord { index, term: 2, conf_state }).unwrap();
                log.append([], Some(state)).unwrap();
            }
        }
        log.flush().unwrap();
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    /// Returns whether the WAL has every entry after `index`.
    pub(super) fn reaches(&self, index: u64) -> bool {
        (index + 1..=self.model.last().index).all(|index| self.logged.contains(&index))
    }

    /// Destroys parts of the database in a way that its structure reveals.
    pub(super) fn lose_pages(&self, random: &mut Rng) {
        let mut file = self.commit.file.clone();
        let count = file.len() / PAGE;
        let mut zero = |page: usize| file[page * PAGE..][..PAGE].fill(0);
        let heads = |kind: u8| {
            (2..count).filter(move |page| {
                self.commit.file[page * PAGE..][..10]
                    == [&(*page as u64).to_le_bytes()[..], &[kind, 0]].concat()
            })
        };
        match random.u8(..8) {
            0 => return fs::remove_file(self.path(DB)).unwrap(),
            1 => file.truncate(random.usize(2..count) * PAGE),
            2 => heads(1).for_each(zero),
            3 => (random.usize(..2)..2).for_each(zero),
            _ => {
                let leaves: Vec<_> = heads(2).collect();
                (0..random.u8(1..5)).for_each(|_| zero(leaves[random.usize(..leaves.len())]));
            }
        }
        fs::write(self.path(DB), file).unwrap();
    }

    /// Gives parts of the database the content that they had at an earlier commit.
    pub(super) fn revert_pages(&self, random: &mut Rng) {
        let mut file = self.commit.file.clone();
        let commits = &self.model.commits;
        let count = commits.partition_point(|commit| commit.index < self.commit.index);
        let old = &commits[random.usize(..count.max(1))].file;
        let mut revert = |pages: Range<usize>| {
            let bytes = pages.start * PAGE..(pages.end * PAGE).min(old.len()).min(file.len());
            if !bytes.is_empty() {
                file[bytes.clone()].copy_from_slice(&old[bytes]);
            }
        };
        let page = random.usize(2..old.len() / PAGE);
        match (random.u8(..3), key_root(&self.commit.file)) {
            // The disk lost the write of the root, which every commit makes.
            (0, Some(root)) => {
                if self.repeats_an_alarm_request() {
                    cov_mark::hit!(root_is_outdated_after_repeated_alarm_requests);
                }
                revert(root..root + 1);
            }
            // `cp` read the start of the file before its end.
            (1, _) => revert(0..page),
            _ => revert(page..page + random.usize(1..4)),
        }
        fs::write(self.path(DB), file).unwrap();
    }

    /// Returns whether the WAL begins at entry 1, and skips a put that recurs after `backup`.
    pub(super) fn repeats_a_put_from_a_gap_after(&self, backup: &Commit) -> bool {
        let puts = || self.model.events.iter().filter(|event| event.pair.version > 0);
        let skipped = puts().filter(|put| !self.logged.contains(&put.index));
        let skipped: BTreeSet<_> = skipped.map(|put| (&put.pair.key, &put.pair.value)).collect();
        let mut later = puts().filter(|put| put.index > backup.index);
        self.logged.contains(&1)
            && later.any(|put| skipped.contains(&(&put.pair.key, &put.pair.value)))
    }

    fn repeats_an_alarm_request(&self) -> bool {
        let applied = self.logged.range(..=self.commit.index);
        let alarms: Vec<_> =
            applied.filter_map(|at| self.model.entry(*at).request()?.alarm).collect();
        alarms.windows(2).any(|pair| pair[0] == pair[1])
    }

    /// Replaces the database with an earlier commit, or the WAL with an earlier copy, or both.
    pub(super) fn mix_moments(&mut self, random: &mut Rng) {
        let kind = random.u8(..3);
        if kind != 0 {
            self.commit = &self.model.commits[random.usize(..self.model.commits.len())];
            fs::write(self.path(DB), &self.commit.file).unwrap();
        }
        if kind != 1 && self.commit.index > 3 {
            // A WAL that ends after the database's index is just an earlier state of the member.
            let end = random.u64(2..self.commit.index);
            self.logged.retain(|index| *index <= end);
            fs::remove_dir_all(self.path("data/member/wal")).unwrap();
            self.write_wal(end);
        }
    }

    /// Returns the findings of an assessment that are more than notes.
    pub(super) fn assess(&self, depth: Depth) -> Vec<String> {
        let report = self.with_input("data", |input| assess(input, None, depth)).unwrap().report;
        let findings = report.findings.iter().filter(|finding| finding.severity > Severity::Note);
        findings.map(|finding| finding.what.clone()).collect()
    }

    /// Flips a bit in the key or the value of a stored row. Returns false if there is no such row.
    pub(super) fn flip_bit(&self, pair: &KeyValue, random: &mut Rng) -> bool {
        let mut file = self.commit.file.clone();
        let (database, rows) = read(&file);
        let Some(number) = rows.iter().position(|row| row == pair) else { return false };
        let value_end = KeyValue { lease: 0, ..pair.clone() }.encoded_len();
        let at = if random.bool() {
            2 + random.usize(..pair.key.len())
        } else {
            value_end - 1 - random.usize(..pair.value.len())
        };
        file[database.rows[number].offset as usize + at] ^= 1 << random.u8(..8);
        fs::write(self.path(DB), file).unwrap();
        true
    }

    /// Zeroes a sector in the middle of the WAL.
    pub(super) fn lose_entries(&mut self, random: &mut Rng) {
        let mut file = fs::read(self.path(SEGMENT)).unwrap();
        let sectors = file.iter().rposition(|byte| *byte != 0).unwrap() / 512;
        if sectors > 12 {
            file[random.usize(1..sectors - 10) * 512..][..512].fill(0);
            fs::write(self.path(SEGMENT), file).unwrap();
            let log = self.with_input("data", |input| input.open(|_, log| Ok(log))).unwrap();
            self.logged = log.unwrap().runs().flatten().collect();
        }
    }

    /// Saves a commit as a snapshot.
    pub(super) fn backup(&self, commit: &Commit) -> Vec<SalvageBase> {
        let path = self.path("backup.db");
        fs::write(&path, [&commit.file[..], &Sha256::digest(&commit.file)].concat()).unwrap();
        vec![SalvageBase { path, wal_dir: None }]
    }

    pub(super) fn with_input<T>(&self, name: &str, read: impl FnOnce(RecoveryInput<'_>) -> T) -> T {
        read(RecoveryInput { path: &self.path(name), wal_dir: None, opening: &Opening::default() })
    }

    /// Salvages, and checks that the result is a valid snapshot.
    pub(super) fn salvage(&self, input: &str, options: &SalvageOptions) -> Result<Salvaged, Error> {
        let out = self.path("out.db");
        let report = self.with_input(input, |input| salvage(input, &out, options))?;
        let findings = verify(&out, None, None, &Opening::default()).unwrap().findings;
        assert!(findings.iter().all(|finding| finding.severity < Severity::Unread), "{findings:?}");
        let (database, rows) = read(&fs::read(&out).unwrap());
        fs::remove_file(out).unwrap();
        Ok(Salvaged { report, keys: keys_of(rows.iter()), rows, buckets: database.buckets })
    }
}

impl Salvaged {
    pub(super) fn names(&self, key: &[u8]) -> bool {
        let SalvageReport { uncertain_keys, missing_keys, unconfirmed_keys, .. } = &self.report;
        [uncertain_keys, missing_keys, unconfirmed_keys]
            .iter()
            .flat_map(|list| &list.keys)
            .any(|listed| listed.key == key)
    }
}

/// Returns the root page of bucket `key`, unless the bucket is inline.
fn key_root(file: &[u8]) -> Option<usize> {
    let image = MemoryImage { name: Path::new("db").into(), content: file.to_vec() };
    match Reader::open(&image).unwrap().tx().bucket(b"key").unwrap()?.root() {
        Root::Page(id) => Some(id.0 as usize),
        Root::Inline(_) => None,
    }
}

/// Reads an intact database.
pub(super) fn read(file: &[u8]) -> (RecoveredDatabase, Vec<KeyValue>) {
    let database = RecoveredDatabase::read(
        &MemoryImage { name: Path::new("db").into(), content: file.to_vec() },
        None,
        DatabaseDistrust::None,
    );
    let rows = database.rows.iter().map(|row| KeyValue {
        mod_revision: row.main,
        ..KeyValue::decode(&file[row.offset as usize..][..row.length as usize]).unwrap()
    });
    let rows = rows.collect();
    (database, rows)
}
