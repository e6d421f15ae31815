//! Sends every `HashKV` that the user did not ask for.
//!
//! etcd holds a lock while it hashes its database, so the member applies no write meanwhile. That
//! takes about a second per GB. etcd also goes on hashing after the request has timed out, so a
//! caller must not hash another member after a timeout.

use std::time::Duration;

use tokio::sync::Mutex;

use crate::client::{Client, Error};
use crate::ops::survey::alarmed;
use crate::pb::etcdserverpb::{HashKvRequest, HashKvResponse, StatusResponse};

/// The largest size in use that is hashed by default.
pub(crate) const MAX_HASHED_BYTES: i64 = 200_000_000;
/// The timeout for the hash of a larger database.
pub(crate) const LARGE_HASH_TIMEOUT: Duration = Duration::from_secs(300);

pub(crate) fn is_large(status: &StatusResponse) -> bool {
    super::space::size_in_use(status) > MAX_HASHED_BYTES
}

/// Returns whether a hash delays no write for long. A CORRUPT alarm rejects all writes anyway.
pub(crate) fn is_hash_harmless(status: &StatusResponse) -> bool {
    !is_large(status) || !alarmed([status].into_iter(), "CORRUPT").is_empty()
}

/// Hashes the keys of `member` at `revision` (0 = latest), after any other hash of this process.
///
/// The timeout starts when the request is sent.
pub(crate) async fn hash_in_turn(member: &Client, revision: i64) -> Result<HashKvResponse, Error> {
    static TURN: Mutex<()> = Mutex::const_new(());
    let _turn = TURN.lock().await;
    member.hash_kv(HashKvRequest { revision }).await
}
