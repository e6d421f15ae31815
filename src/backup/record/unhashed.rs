//! Compares a member with a chain if its database is too large to hash.
//!
//! A hash stops the member's writes, and a read of all keys costs it even more. So a member continues
//! a chain if it was not restored, and has the chain's most recently changed keys. That sample can
//! miss a damaged key or an early difference. The next snapshot settles the question at no cost to
//! the member: all its keys are compared with a replay of the chain.
//!
//! The sample has 100 keys. The full comparison does not happen if a compaction or a new chain
//! comes first.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::path::Path;

use bytes::Bytes;
use prost::Message;

use super::compare::{Comparison, Match, all_keys, checksum_keys, is_outage};
use super::recorder::BackupRecorder;
use super::source::{MemberConnection, MemberStatus, add_row};
use crate::backup::Error;
use crate::backup::chain::Chain;
use crate::backup::format::{Hash, Header, Origin};
use crate::base::disk;
use crate::format::bolt::Tx;
use crate::inspect::{self, Database, GetRequest, Order, SortBy};
use crate::ops::hashing::MAX_HASHED_BYTES;
use crate::pb::mvccpb::KeyValue;

const SAMPLE_KEYS: usize = 100;
/// How many change files are searched for those keys.
const SAMPLE_FILES: usize = 16;

/// The [`add_row`] checksum of each key, or `None` for a deleted one.
type KeySample = BTreeMap<Bytes, Option<u32>>;

/// What the recorder remembers about the members that it does not hash.
#[derive(Default)]
pub(super) struct Unhashed {
    is_announced: Cell<bool>,
    /// Only a sample has shown that the newest chain has its member's data.
    is_unproven: Cell<bool>,
    /// The chain and the endpoint of each snapshot that has differed from its chain.
    contradictions: RefCell<BTreeSet<(String, String)>>,
}

impl BackupRecorder {
    /// Returns whether a member with this status may be hashed. The first refusal is logged.
    pub(super) fn may_hash(&self, status: MemberStatus) -> bool {
        if status.is_hash_harmless || self.settings.hashes_any_size {
            return true;
        }
        if !self.unhashed.is_announced.replace(true) {
            self.status.note(&format!(
                "more than {} MB are in use, so the member is not hashed between snapshots unless \
                 --hash-interval is set",
                MAX_HASHED_BYTES / 1_000_000
            ));
        }
        false
    }

    /// Returns what etcd's hash of the snapshot's revision would be.
    pub(super) async fn hash_snapshot(&self, snapshot: &File) -> Result<Hash, Error> {
        let report = self.read_snapshot(snapshot, |tx| Ok(inspect::hashkv(tx, 0)?)).await?;
        let inspect::HashKvReport { hash, revision, compact_revision } = report;
        Ok(Hash { revision, compact_revision, value: hash })
    }

    /// Fails if a sample has vouched for the chain that ends with `head`, but `snapshot` has other
    /// keys at that revision. `member` then no longer continues the chain.
    pub(super) async fn check_unproven(
        &self,
        member: &impl MemberConnection,
        snapshot: &File,
        origin: &Origin,
        head: &Header,
    ) -> Result<(), Error> {
        if !self.unhashed.is_unproven.get() {
            return Ok(());
        }
        let revision = head.state.revision;
        let chain = self.chain_of(head)?;
        if !(origin.oldest()..=origin.revision).contains(&revision) {
            let name = &chain.name;
            self.status.note(&format!(
                "the snapshot lacks revision {revision}, so it was not compared with {name}"
            ));
            return Ok(());
        }
        let found = self.read_snapshot(snapshot, move |tx| checksum_keys(tx, revision)).await?;
        let mut comparison = Comparison::new(self, &chain, head);
        // If the chain cannot be replayed, the comparison has logged a warning.
        if comparison.stored_checksums().await?.is_some_and(|stored| stored != found) {
            let pair = (chain.name.clone(), member.endpoint().to_owned());
            self.unhashed.contradictions.borrow_mut().insert(pair);
            return Err(member.error(format!(
                "its snapshot differs from {} at revision {revision}",
                chain.name
            )));
        }
        self.unhashed.is_unproven.set(false);
        Ok(())
    }

    async fn read_snapshot<T: Send + 'static>(
        &self,
        snapshot: &File,
        read: impl FnOnce(Tx<'_>) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let file = snapshot.try_clone().map_err(Error::buffer(&self.settings.temporary))?;
        self.blocking(move |_| {
            let image = disk::image(Path::new("the snapshot"), &file, true)?;
            read(Database::of(&*image)?.tx())
        })
        .await
    }

    /// Returns an empty sample if the last files have no rows, or cannot be read.
    async fn sample_files(&self, chain: &Chain, head: &Header) -> Result<KeySample, Error> {
        let mut sample = KeySample::new();
        for sequence in (1..=head.sequence).rev().take(SAMPLE_FILES) {
            let mut encoded = match self.read_part(chain, sequence).await {
                Ok(part) => part.rows,
                Err(error) if is_outage(&error) => return Err(error),
                Err(_) => break,
            };
            let mut rows = Vec::new();
            while !encoded.is_empty() {
                let row = KeyValue::decode_length_delimited(&mut encoded);
                rows.push(row.map_err(|_| Error::damaged(format!("{} is corrupt", chain.name)))?);
            }
            for row in rows.into_iter().rev() {
                let checksum = (row.version > 0).then(|| add_row(0, &row));
                sample.entry(row.key).or_insert(checksum);
                if sample.len() == SAMPLE_KEYS {
                    return Ok(sample);
                }
            }
        }
        Ok(sample)
    }
}

impl Comparison<'_> {
    /// Compares the most recently changed keys. Returns `None` if the member has compacted the
    /// chain's last revision.
    pub(super) async fn compare_sample(
        &mut self,
        member: &impl MemberConnection,
    ) -> Result<Option<Match>, Error> {
        let Self { recorder, chain, head, .. } = *self;
        let pair = (chain.name.clone(), member.endpoint().to_owned());
        if recorder.unhashed.contradictions.borrow().contains(&pair) {
            return Ok(Some(Match::Different));
        }
        recorder.unhashed.is_unproven.set(true);
        if !member.has(head.state.revision).await? {
            return Ok(None);
        }
        let mut sample = recorder.sample_files(chain, head).await?;
        if sample.is_empty() {
            let Some(newest) = self.replay(sample_database).await? else {
                return Ok(Some(Match::Unverified));
            };
            sample = newest;
        }
        for (key, checksum) in sample {
            match member.get(key, head.state.revision).await {
                Ok(row) if row.as_ref().map(|row| add_row(0, row)) == checksum => {}
                Ok(_) => return Ok(Some(Match::Different)),
                Err(Error::Compacted(_)) => return Ok(None),
                Err(error) => return Err(error),
            }
        }
        Ok(Some(Match::Same))
    }
}

fn sample_database(tx: Tx<'_>) -> Result<KeySample, Error> {
    let newest = GetRequest {
        limit: SAMPLE_KEYS as _,
        sort_by: SortBy::Modified,
        order: Order::Descending,
        ..all_keys(0)
    };
    let mut sample = KeySample::new();
    inspect::get(&Database::of(tx.reader().image())?, &newest)?.each(|row| {
        sample.insert(row.key.clone(), Some(add_row(0, row)));
        Ok::<_, Error>(())
    })?;
    Ok(sample)
}
