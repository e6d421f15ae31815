//! The member that a session reads from.

use std::time::{Duration, Instant};

use crate::backup::format::{Hash, Mark};
use crate::backup::{Error, Time};
use crate::client::choice::{Standing, revision_read};
use crate::client::{self, Client, ConnectionId, PinnedWatch};
use crate::pb::errors;
use crate::pb::etcdserverpb::{HashKvRequest, RangeRequest};

/// A slower read says too little about when the cluster had its revision.
const MAX_PROBE_TIME: Duration = Duration::from_secs(2);
/// The timeout of requests that read the whole database.
pub(super) const SCAN_TIMEOUT: Duration = Duration::from_secs(300);

#[derive(Clone)]
pub(super) struct Member {
    pub(super) endpoint: String,
    pub(super) client: Client,
    /// For streams.
    pub(super) untimed: Client,
    pub(super) cluster_id: u64,
    pub(super) version: Vec<u64>,
    connection: ConnectionId,
}

impl Member {
    /// Connects to a current voter of the cluster that most endpoints belong to. Successive
    /// attempts take turns, because a session can also fail for a reason that only it meets.
    pub(super) async fn choose(
        client: &Client,
        attempt: usize,
        timeout: Duration,
    ) -> Result<Self, Error> {
        let candidates = client.wait_for_ready(false).within(timeout).choose_member().await?;
        let current = candidates.iter().filter(|each| each.is_current()).count();
        let chosen = &candidates[attempt % current.max(1)];
        match &chosen.standing {
            Standing::Current => Self::connect(client, &chosen.endpoint, timeout).await,
            Standing::Unconfirmed(error) | Standing::Unreachable(error) => {
                Err(error.clone().into())
            }
            _ => Err(Error::Member(chosen.doubt().unwrap_or_default())),
        }
    }

    async fn connect(client: &Client, endpoint: &str, timeout: Duration) -> Result<Self, Error> {
        let untimed = client.at(endpoint).require_leader(true).wait_for_ready(false);
        let client = untimed.within(timeout);
        client.range(count_at(0)).await?;
        let connection = client.pinned_watch().await?.connection();
        let status = client.status().await?;
        Ok(Self {
            endpoint: endpoint.to_owned(),
            cluster_id: status.header.unwrap_or_default().cluster_id,
            version: status.version.split('.').map(|part| part.parse().unwrap_or(0)).collect(),
            client,
            untimed,
            connection,
        })
    }

    /// Returns whether compaction removes the deletions at the compaction revision itself.
    pub(super) fn drops_tombstones(&self) -> bool {
        let fixed = if self.version.starts_with(&[3, 4]) { [3, 4, 34] } else { [3, 5, 16] };
        self.version[..] < fixed[..]
    }

    pub(super) fn error(&self, problem: impl std::fmt::Display) -> Error {
        Error::Member(format!("{}: {problem}", self.endpoint))
    }

    pub(super) async fn watch(&self) -> Result<PinnedWatch, Error> {
        let watch = self.client.pinned_watch().await?;
        let is_same = watch.connection() == self.connection;
        if is_same { Ok(watch) } else { Err(self.error("the connection was lost")) }
    }

    /// Fails if the client has reconnected, because replies may then be from another history.
    pub(super) async fn check_connection(&self) -> Result<(), Error> {
        self.watch().await.map(drop)
    }

    /// Reads the cluster's revision. A stale or partitioned member cannot answer this.
    pub(super) async fn probe(&self) -> Result<Mark, Error> {
        for _ in 0..3 {
            let started = Instant::now();
            let header = self.client.range(count_at(0)).await?.header.unwrap_or_default();
            let (time, revision) = (Time::now().0, header.revision);
            if started.elapsed() <= MAX_PROBE_TIME {
                self.check_connection().await?;
                return Ok(Mark { time, revision, confirmed: true, catch_up: false });
            }
        }
        Err(self.error("the member responds too slowly"))
    }

    /// Returns whether `revision` is not yet compacted.
    pub(super) async fn has(&self, revision: i64) -> Result<bool, Error> {
        let request = RangeRequest { serializable: true, ..count_at(revision) };
        let reply = unless_compacted(self.client.range(request).await)?;
        self.check_connection().await?;
        Ok(reply.is_some())
    }

    /// Returns `None` if the revision is compacted.
    pub(super) async fn count_keys(&self, revision: i64) -> Result<Option<i64>, Error> {
        let request = RangeRequest { range_end: "\0".into(), ..count_at(revision) };
        let reply = unless_compacted(self.client.within(SCAN_TIMEOUT).range(request).await)?;
        Ok(reply.map(|reply| reply.count))
    }

    /// Returns `None` if the revision is compacted.
    pub(super) async fn hash(&self, revision: i64) -> Result<Option<Hash>, Error> {
        let client = self.client.within(SCAN_TIMEOUT);
        let reply = unless_compacted(client.hash_kv(HashKvRequest { revision }).await)?;
        self.check_connection().await?;
        Ok(reply.map(|reply| Hash {
            revision,
            compact_revision: reply.compact_revision,
            value: reply.hash,
        }))
    }
}

fn count_at(revision: i64) -> RangeRequest {
    RangeRequest { revision, ..revision_read() }
}

pub(super) fn unless_compacted<T>(result: Result<T, client::Error>) -> Result<Option<T>, Error> {
    match result {
        Err(error) if error.status().is_some_and(|it| it.message == errors::COMPACTED) => Ok(None),
        other => Ok(Some(other?)),
    }
}
