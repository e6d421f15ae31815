//! Decides whether a server continues a stored chain.
//!
//! A restored cluster can have the same ID, a higher revision and even the same last write, so
//! only the data can decide.

use std::sync::Arc;

use prost::Message;

use super::Recorder;
use super::events::{Events, STALL_TIMEOUT};
use super::member::{Member, SCAN_TIMEOUT, unless_compacted};
use crate::backup::Error;
use crate::backup::chain::Chain;
use crate::backup::format::State;
use crate::backup::restore::with_replay;
use crate::bolt::Tx;
use crate::inspect::{self, Between, Database, GetRequest, Keys, Order, SortBy};
use crate::pb::etcdserverpb::RangeRequest;
use crate::pb::mvccpb::KeyValue;

impl Recorder {
    /// Returns whether the server's data at the chain's last revision equals the chain's.
    pub(super) async fn continues(
        self: &Arc<Self>,
        member: &Member,
        chain: &Chain,
    ) -> Result<bool, Error> {
        let head = chain.end()?;
        let revision = head.state.revision;
        if member.cluster_id != head.origin.cluster_id || member.probe().await?.revision < revision
        {
            return Ok(false);
        }
        match matches_summary(member, &head.state).await {
            Ok(true) => return Ok(true),
            Ok(false) | Err(Error::Compacted(_)) => {}
            Err(error) => return Err(error),
        }
        // Old servers cannot hash the compaction revision, and some hashes cannot be reproduced.
        if let Some(hash) = member.hash(revision).await? {
            let compute = move |tx: Tx<'_>| {
                Ok(inspect::hashkv_after_compaction(tx, revision, hash.compact_revision)?)
            };
            if let Some(found) = self.replay(chain, Box::new(compute)).await? {
                return Ok(found == hash.value);
            }
        }
        let expected = sum_server_keys(member, revision).await?;
        Ok(self.replay(chain, Box::new(sum_stored_keys)).await? == Some(expected))
    }

    async fn replay(self: &Arc<Self>, chain: &Chain, sum: Checksum) -> Result<Option<u32>, Error> {
        self.observer.note(&format!("replaying {} to compare it with the server", chain.name));
        let chain = chain.clone();
        self.blocking(move |recorder| {
            let progress = |done, total| recorder.observer.progress(done, total);
            with_replay(&chain, &recorder.settings.temporary, &progress, |tx, _| sum(tx))
        })
        .await
    }
}

type Checksum = Box<dyn FnOnce(Tx<'_>) -> Result<Option<u32>, Error> + Send>;

/// Compares the last recorded hash and the rows after it. This works until the next compaction.
async fn matches_summary(member: &Member, state: &State) -> Result<bool, Error> {
    let Some(hash) = state.hash else { return Ok(false) };
    if member.hash(hash.revision).await? != Some(hash) {
        return Ok(false);
    }
    let (mut events, mut reached, mut crc) =
        (Events::after(member, hash.revision).await?, hash.revision, 0);
    while reached < state.revision {
        let next = tokio::time::timeout(STALL_TIMEOUT, events.next()).await;
        let rows = next.map_err(|_| member.error("the watch stalled"))??.rows;
        reached = rows.last().map_or(reached, |row| row.mod_revision);
        crc = rows.iter().filter(|row| row.mod_revision <= state.revision).fold(crc, add_row);
    }
    Ok(crc == state.rows_crc)
}

fn add_row(crc: u32, row: &KeyValue) -> u32 {
    crc32c::crc32c_append(crc, &row.encode_length_delimited_to_vec())
}

async fn sum_server_keys(member: &Member, revision: i64) -> Result<u32, Error> {
    let all =
        RangeRequest { key: "\0".into(), range_end: "\0".into(), revision, ..Default::default() };
    let mut pages = member.client.within(SCAN_TIMEOUT).pages(all, None).expect("sorted by key");
    let mut crc = 0;
    while let Some(page) =
        unless_compacted(pages.next().await)?.ok_or(Error::Compacted(revision + 1))?
    {
        crc = page.kvs.iter().fold(crc, add_row);
    }
    member.check_connection().await?;
    Ok(crc)
}

fn sum_stored_keys(tx: Tx<'_>) -> Result<Option<u32>, Error> {
    let all = GetRequest {
        keys: Keys::From(vec![0]),
        revision: 0,
        limit: 0,
        sort_by: SortBy::Key,
        order: Order::Ascending,
        keys_only: false,
        count_only: false,
        created: Between::default(),
        modified: Between::default(),
    };
    let mut crc = 0;
    inspect::get(&Database::of(tx.reader().image())?, &all)?.each(|row| {
        crc = add_row(crc, row);
        Ok::<_, Error>(())
    })?;
    Ok(Some(crc))
}
