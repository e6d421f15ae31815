//! What the recorder needs from a cluster.

use std::fs::File;
use std::path::Path;
use std::time::Duration;

use bytes::Bytes;
use futures_util::stream::{LocalBoxStream, StreamExt};
use prost::Message;

use crate::backup::Error;
use crate::backup::format::Hash;
use crate::client;
use crate::pb::errors;
use crate::pb::mvccpb::KeyValue;

/// How long a watch may take to deliver a revision that the member is known to have.
pub(super) const STALL_TIMEOUT: Duration = Duration::from_secs(60);
/// The timeout of requests that read the whole database.
pub(super) const SCAN_TIMEOUT: Duration = Duration::from_secs(300);

/// The endpoints that the user gave.
pub(super) trait Cluster: Clone + 'static {
    type Member: MemberConnection;

    fn endpoints(&self) -> Vec<String>;

    /// Returns a checksum of the endpoints that does not depend on their order.
    fn fingerprint(&self) -> u32 {
        let mut endpoints = self.endpoints();
        endpoints.sort();
        crc32c::crc32c(endpoints.join(",").as_bytes())
    }

    /// Asks every endpoint which cluster it belongs to, and ranks them. The cluster that most of
    /// them report wins.
    async fn vote(&self) -> Vote;

    /// Connects to an endpoint that serves linearizable reads.
    async fn connect(&self, endpoint: &str) -> Result<Self::Member, Error>;
}

pub(super) struct Vote {
    /// Every endpoint, with the most trusted one first.
    pub(super) endpoints: Vec<(String, Standing)>,
    /// Why no endpoint is current.
    pub(super) failure: Option<Error>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Standing {
    /// A member of the winning cluster that has served a linearizable read.
    Current,
    /// Any other member of the winning cluster.
    Responding,
    Silent,
    /// A member of another cluster. After a tie, every endpoint is outvoted.
    Outvoted,
}

impl Vote {
    pub(super) fn count(&self, standing: Standing) -> usize {
        self.endpoints.iter().filter(|(_, each)| *each == standing).count()
    }
}

/// What a member reports about itself.
#[derive(Clone, Copy)]
pub(super) struct MemberStatus {
    /// 0 if the server does not report it.
    pub(super) applied_index: u64,
    pub(super) committed_index: u64,
    /// Whether a hash would block the member's writes only briefly.
    pub(super) is_hash_harmless: bool,
}

/// One connection to one member. Every method fails after a reconnect, because another etcd process
/// may then be listening at the address.
pub(super) trait MemberConnection: Clone + 'static {
    fn endpoint(&self) -> &str;

    fn cluster_id(&self) -> u64;

    /// Returns whether compaction removes the deletions at the compaction revision itself.
    fn drops_tombstones(&self) -> bool;

    /// Reads the cluster's revision. A stale or partitioned member cannot answer this.
    async fn revision(&self) -> Result<i64, Error>;

    async fn status(&self) -> Result<MemberStatus, Error>;

    /// Returns whether `revision` is not yet compacted.
    async fn has(&self, revision: i64) -> Result<bool, Error>;

    /// Reads one key. Fails with [`Error::Compacted`] if the revision is compacted.
    async fn get(&self, key: Bytes, revision: i64) -> Result<Option<KeyValue>, Error>;

    /// Hashes the keys at `revision`, or returns `None` if it is compacted. This blocks the
    /// member's writes.
    async fn hash(&self, revision: i64) -> Result<Option<Hash>, Error>;

    /// Returns `None` if the revision is compacted.
    async fn count_keys(&self, revision: i64) -> Result<Option<i64>, Error>;

    /// Returns the [`add_row`] checksum of each key at `revision` whose last change is no later
    /// than `changed_by`, in key order. Returns `None` if the revision is compacted.
    async fn checksums(&self, revision: i64, changed_by: i64) -> Result<Option<Vec<u32>>, Error>;

    /// Watches all keys from the revision after `revision`.
    async fn events(&self, revision: i64) -> Result<Events<'_>, Error>;

    /// Returns a value that changes with the auth settings.
    async fn auth_fingerprint(&self) -> Result<Vec<u8>, Error>;

    /// Returns whether a user's password can change without a change of the auth fingerprint.
    async fn hides_password_changes(&self) -> Result<bool, Error>;

    /// Returns the cluster's revision and the IDs of its leases.
    async fn leases(&self) -> Result<(i64, Vec<i64>), Error>;

    /// Returns the granted TTL of each lease, or 0 if it has ended.
    async fn lease_ttls(&self, ids: &[i64]) -> Result<Vec<i64>, Error>;

    /// Writes a snapshot to `file`, which is in `directory`. The first call of `progress` marks the
    /// time at which the snapshot began to arrive.
    async fn download(
        &self,
        file: &mut File,
        directory: &Path,
        progress: &mut dyn FnMut(u64, u64),
    ) -> Result<(), Error>;

    fn error(&self, problem: impl std::fmt::Display) -> Error {
        Error::Member(format!("{}: {problem}", self.endpoint()))
    }
}

/// Whole, consecutive revisions.
pub(super) struct Events<'a>(pub(super) LocalBoxStream<'a, Result<Revisions, Error>>);

impl Events<'_> {
    /// This method is cancel safe, because the stream keeps an unfinished read between calls.
    pub(super) async fn next(&mut self) -> Result<Revisions, Error> {
        self.0.next().await.expect("the stream has no end")
    }
}

/// The rows of zero or more whole revisions.
pub(super) struct Revisions {
    pub(super) rows: Vec<KeyValue>,
    /// The server may have read the rows from its database, where compaction can remove some.
    pub(super) is_backlog: bool,
}

/// Extends a CRC-32C with a row, as a change file encodes it.
pub(super) fn add_row(crc: u32, row: &KeyValue) -> u32 {
    crc32c::crc32c_append(crc, &row.encode_length_delimited_to_vec())
}

/// Returns whether the cluster will not accept this process's settings or credentials.
pub(super) fn rejects_user(error: &Error) -> bool {
    const REJECTIONS: [&str; 3] =
        [errors::USER_EMPTY, errors::PERMISSION_DENIED, errors::AUTH_FAILED];
    let Error::Cluster(error) = error else { return false };
    // etcd's maintenance service uses the prefix `auth:` instead of `etcdserver:`.
    let text = error.status().map(|status| status.message.replacen("auth:", "etcdserver:", 1));
    matches!(**error, client::Error::Config(_))
        || text.is_some_and(|text| REJECTIONS.contains(&&*text))
}
