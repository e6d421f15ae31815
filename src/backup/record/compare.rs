//! Decides whether a server continues a stored chain.
//!
//! A restored cluster can have the same ID, a higher revision and even the same last write, so
//! the data decides. If the server has compacted that data, its raft index can still show a restore.

use super::index_lead::was_restored;
use super::recorder::BackupRecorder;
use super::source::{MemberConnection, STALL_TIMEOUT, add_row};
use super::status::FailedPart;
use crate::backup::Error;
use crate::backup::chain::Chain;
use crate::backup::format::{Hash, Header, State};
use crate::backup::restore::with_replay;
use crate::format::bolt::Tx;
use crate::inspect::{self, Between, Database, GetRequest, Keys, Order, SortBy};

/// How many files [`BackupRecorder::contradicts_last_rows`] searches for rows.
const RECENT_FILES: u64 = 4;

/// The result of a comparison, from the strongest agreement to a disagreement.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Match {
    /// The server's data at the chain's last revision equals the chain's.
    Same,
    /// The server has compacted that revision. Its keys from before then are all in the chain.
    Plausible,
    /// The server has compacted that revision, and has no key from before then.
    Compacted,
    /// The chain cannot be replayed.
    Unverified,
    Different,
}

impl Match {
    pub(super) fn is_compacted(self) -> bool {
        matches!(self, Self::Plausible | Self::Compacted)
    }
}

/// What a member had at the revision after which it continues a watch.
///
/// The receiver collects this at once, because the member may have compacted the revision by the
/// time that the storage allows a comparison.
pub(super) struct Evidence {
    revision: i64,
    data: Data,
}

enum Data {
    /// The member matched the receiver's last hash and the rows after it.
    Confirmed,
    Hash(Hash),
    /// Old servers cannot hash the compaction revision, and a hash without keys cannot be reproduced.
    Checksums(Vec<u32>),
    /// The member is too large to hash, and was not restored.
    Unhashed,
}

impl Evidence {
    /// Returns `None` if the member has compacted the last revision of `end`.
    pub(super) async fn collect(
        member: &impl MemberConnection,
        end: &State,
    ) -> Result<Option<Self>, Error> {
        let revision = end.revision;
        let data = if matches_summary(member, end).await? {
            Some(Data::Confirmed)
        } else if member.count_keys(revision).await? != Some(0)
            && let Some(hash) = member.hash(revision).await?
        {
            Some(Data::Hash(hash))
        } else {
            member.checksums(revision, revision).await?.map(Data::Checksums)
        };
        Ok(data.map(|data| Self { revision, data }))
    }

    /// Like [`Evidence::collect`], for a member that was not restored and must not be hashed.
    pub(super) async fn unhashed(
        member: &impl MemberConnection,
        end: &State,
    ) -> Result<Option<Self>, Error> {
        let evidence = Self { revision: end.revision, data: Data::Unhashed };
        Ok(member.has(end.revision).await?.then_some(evidence))
    }

    pub(super) fn hash(&self) -> Option<Hash> {
        if let Data::Hash(hash) = self.data { Some(hash) } else { None }
    }
}

/// Compares members with one chain. They share its replays.
pub(super) struct Comparison<'a> {
    pub(super) recorder: &'a BackupRecorder,
    pub(super) chain: &'a Chain,
    pub(super) head: &'a Header,
    /// The chain's hash for each compaction revision that was asked for.
    hashes: Vec<(i64, Option<u32>)>,
    checksums: Option<Vec<u32>>,
    /// Why the chain cannot be replayed.
    pub(super) obstacle: Option<Error>,
}

impl<'a> Comparison<'a> {
    pub(super) fn new(recorder: &'a BackupRecorder, chain: &'a Chain, head: &'a Header) -> Self {
        Self { recorder, chain, head, hashes: Vec::new(), checksums: None, obstacle: None }
    }

    pub(super) async fn compare(&mut self, member: &impl MemberConnection) -> Result<Match, Error> {
        let revision = self.head.state.revision;
        let current = member.revision().await?;
        if member.cluster_id() != self.head.origin.cluster_id || current < revision {
            return Ok(Match::Different);
        }
        let may_hash = self.recorder.may_hash(member.status().await?);
        // Only the data can show that a restore has lost nothing.
        let can_compare_data = may_hash && member.has(revision).await?;
        if !can_compare_data && was_restored(member, &self.head.state).await? {
            return Ok(Match::Different);
        }
        let verdict = |is_same| if is_same { Match::Same } else { Match::Different };
        if may_hash {
            // The rows after the last hash come from a watch, for which etcd reads all later ones.
            let hashed = self.head.state.hash.map_or(revision, |hash| hash.revision);
            let is_costly =
                hashed < revision && self.recorder.settings.forbids_replay(current - hashed);
            if !is_costly && matches_summary(member, &self.head.state).await? {
                return Ok(Match::Same);
            }
            // Old servers cannot hash the compaction revision, and some hashes cannot be reproduced.
            if let Some(hash) = member.hash(revision).await?
                && let Some(stored) = self.stored_hash(hash).await?
            {
                return Ok(verdict(stored == hash.value));
            }
        } else if let Some(verdict) = self.compare_sample(member).await? {
            return Ok(verdict);
        }
        let Some(stored) = self.stored_checksums().await? else { return Ok(Match::Unverified) };
        if let Some(server) = member.checksums(revision, revision).await? {
            return Ok(verdict(server == stored));
        }
        // If only the chain's last revision is compacted, no gap will be reported. The next
        // revision then has almost all keys to compare.
        let unchanged = match member.checksums(current.min(revision + 1), revision).await? {
            None => member.checksums(member.revision().await?, revision).await?,
            found => found,
        };
        let mut stored = stored.iter();
        Ok(match unchanged.filter(|unchanged| !unchanged.is_empty()) {
            Some(rows) if rows.iter().all(|row| stored.any(|each| each == row)) => Match::Plausible,
            Some(_) => Match::Different,
            None => Match::Compacted,
        })
    }

    async fn confirms(
        &mut self,
        member: &impl MemberConnection,
        &Evidence { revision, ref data }: &Evidence,
    ) -> Result<bool, Error> {
        // The member may differ from the snapshot in the revisions between the two.
        if revision < self.head.origin.revision {
            return Ok(false);
        }
        Ok(match data {
            Data::Confirmed => true,
            Data::Unhashed => match self.compare_sample(member).await {
                Ok(verdict) => verdict.is_none_or(|verdict| verdict == Match::Same),
                // Accept the changes without a comparison. The member has failed again, and the
                // spool may be the only copy of its changes.
                Err(error) if FailedPart::of(&error) == FailedPart::Cluster => true,
                Err(error) => return Err(error),
            },
            Data::Hash(hash) => self.stored_hash(*hash).await? == Some(hash.value),
            Data::Checksums(server) => {
                self.replay(move |tx| checksum_keys(tx, revision)).await?.as_ref() == Some(server)
            }
        })
    }

    async fn stored_hash(&mut self, server: Hash) -> Result<Option<u32>, Error> {
        let Hash { revision, compact_revision, .. } = server;
        if let Some((_, hash)) = self.hashes.iter().find(|(each, _)| *each == compact_revision) {
            return Ok(*hash);
        }
        let compute =
            move |tx: Tx<'_>| Ok(inspect::hashkv_after_compaction(tx, revision, compact_revision)?);
        let hash = self.replay(compute).await?.flatten();
        self.hashes.push((compact_revision, hash));
        Ok(hash)
    }

    pub(super) async fn stored_checksums(&mut self) -> Result<Option<&[u32]>, Error> {
        if self.checksums.is_none() {
            self.checksums = self.replay(|tx| checksum_keys(tx, 0)).await?;
        }
        Ok(self.checksums.as_deref())
    }

    /// Returns `None` if no retry could replay the chain.
    pub(super) async fn replay<T: Send + 'static>(
        &mut self,
        read: impl FnOnce(Tx<'_>) -> Result<T, Error> + Send + 'static,
    ) -> Result<Option<T>, Error> {
        if self.obstacle.is_some() {
            return Ok(None);
        }
        let chain = self.chain.clone();
        let status = self.recorder.status.clone();
        let temporary = self.recorder.settings.temporary.clone();
        status.note(&format!("replaying {} to compare it with the server", chain.name));
        let replay = self.recorder.blocking(move |store| {
            let progress = |done, total| status.progress(done, total);
            let replayed = with_replay(&chain, &temporary, &progress, |tx, _| read(tx));
            // Check that the location still answers, because a failure of the whole location says
            // nothing about this chain.
            if replayed.is_err() {
                store.list("")?;
            }
            Ok(replayed)
        });
        match replay.await? {
            Ok(result) => Ok(Some(result)),
            Err(error) if is_outage(&error) => Err(error),
            Err(error) => {
                let chain = &self.chain.name;
                self.recorder.status.warn(format_args!("cannot replay {chain}: {error}"));
                self.obstacle = Some(error);
                Ok(None)
            }
        }
    }
}

/// A replay writes only to the temporary directory, so a lack of space is no outage of the storage.
pub(super) fn is_outage(error: &Error) -> bool {
    error.io_kind().is_some() && !error.is_permanent() && !error.is_out_of_space()
}

impl BackupRecorder {
    /// Fails unless `evidence` proves that `member` continues the chain that ends with `head`.
    pub(super) async fn check_evidence(
        &self,
        head: &Header,
        member: &impl MemberConnection,
        evidence: &Evidence,
    ) -> Result<(), Error> {
        let chain = self.chain_of(head)?;
        let mut comparison = Comparison::new(self, &chain, head);
        if self.retry(async || comparison.confirms(member, evidence).await).await? {
            return Ok(());
        }
        Err(member.error(format!("cannot confirm that it continues {}", chain.name)))
    }

    /// Compares the server with the last rows of a chain. This takes neither a hash nor a replay.
    pub(super) async fn contradicts_last_rows(
        &self,
        member: &impl MemberConnection,
        chain: &Chain,
    ) -> Result<bool, Error> {
        let head = chain.head()?;
        if member.cluster_id() != head.origin.cluster_id
            || member.revision().await? < head.state.revision
        {
            return Ok(true);
        }
        for sequence in (1..=head.sequence).rev().take(RECENT_FILES as usize) {
            let part = self.read_part(chain, sequence).await?;
            if let Some((first, _)) = part.first_after(0) {
                let server = sum_rows(member, first - 1, head.state.revision).await?;
                return Ok(server.is_some_and(|crc| crc != crc32c::crc32c(&part.rows)));
            }
        }
        Ok(false)
    }
}

/// Compares the last recorded hash and the rows after it. This works until the next compaction.
async fn matches_summary(member: &impl MemberConnection, state: &State) -> Result<bool, Error> {
    let Some(hash) = state.hash else { return Ok(false) };
    Ok(member.hash(hash.revision).await? == Some(hash)
        && sum_rows(member, hash.revision, state.revision).await? == Some(state.rows_crc))
}

/// Returns the CRC-32C of the server's rows after `after` up to `last`, unless it lacks some.
async fn sum_rows(
    member: &impl MemberConnection,
    after: i64,
    last: i64,
) -> Result<Option<u32>, Error> {
    // Even a watch that is canceled at once can make etcd read its history.
    if after >= last {
        return Ok(Some(0));
    }
    let mut events = member.events(after).await?;
    let mut reached = after;
    let mut crc = 0;
    while reached < last {
        let next = tokio::time::timeout(STALL_TIMEOUT, events.next()).await;
        let rows = match next.map_err(|_| member.error("the watch stalled"))? {
            Err(Error::Compacted(_)) => return Ok(None),
            revisions => revisions?.rows,
        };
        reached = rows.last().map_or(reached, |row| row.mod_revision);
        crc = rows.iter().filter(|row| row.mod_revision <= last).fold(crc, add_row);
    }
    Ok(Some(crc))
}

/// Revision 0 is the last one.
pub(super) fn all_keys(revision: i64) -> GetRequest {
    GetRequest {
        keys: Keys::From(vec![0]),
        revision,
        limit: 0,
        sort_by: SortBy::Key,
        order: Order::Ascending,
        keys_only: false,
        count_only: false,
        created: Between::default(),
        modified: Between::default(),
    }
}

pub(super) fn checksum_keys(tx: Tx<'_>, revision: i64) -> Result<Vec<u32>, Error> {
    let mut checksums = Vec::new();
    inspect::get(&Database::of(tx.reader().image())?, &all_keys(revision))?.each(|row| {
        checksums.push(add_row(0, row));
        Ok::<_, Error>(())
    })?;
    Ok(checksums)
}
