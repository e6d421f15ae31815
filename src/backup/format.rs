//! The names and bytes of stored files. docs/reference/formats/backup.md explains each field.
//!
//! ```text
//!  | "EKBACKUP" | version: u32 | header length: u32 | Header | body | SHA-256 |
//! ```
//!
//! In version 1, the body is `zstd(rows)`. In version 2, it is an age file, which `keyring` reads.

use prost::Message;

use super::Error;
use super::rows::Rows;
use crate::base::diagnostic::Diagnostic;
use crate::base::sha256::Sha256;

const MAGIC: &[u8] = b"EKBACKUP";
const PLAIN_VERSION: u32 = 1;
const ENCRYPTED_VERSION: u32 = 2;
pub(super) const DIGEST_LENGTH: usize = 32;

pub(super) const LATEST: &str = "etcdkit-latest";
pub(super) const PRUNED_BEFORE: &str = "etcdkit-pruned";
pub(super) const DISPLACED: &str = "etcdkit-displaced";
pub(super) const HEAD: &str = "head";
const SNAPSHOT: &str = "snapshot.db.zst";
pub(super) const ENCRYPTED_SNAPSHOT: &str = "snapshot.db.zst.age";

/// The values of [`Header::kind`].
pub(super) mod kind {
    pub(crate) const CHANGES: u32 = 1;
    pub(crate) const HEAD: u32 = 2;
    pub(crate) const LATEST: u32 = 3;
    /// Also the head of a chain that has not caught up yet. Readers skip both.
    pub(crate) const PRUNED: u32 = 4;
    pub(crate) const DISPLACED: u32 = 5;
}

/// The values of [`Origin::reason`].
pub(super) mod reason {
    pub(crate) const FIRST: &str = "first";
    pub(crate) const SCHEDULED: &str = "scheduled";
    pub(crate) const REQUESTED: &str = "requested";
    pub(crate) const AUTH_CHANGED: &str = "auth-changed";
    pub(crate) const ENCRYPTION_CHANGED: &str = "encryption-changed";
    pub(crate) const COMPACTED: &str = "compacted";
    pub(crate) const FAR_BEHIND: &str = "far-behind";
    pub(crate) const HISTORY_CHANGED: &str = "history-changed";
    pub(crate) const CLOCK_STEPPED: &str = "clock-stepped";
    pub(crate) const DAMAGED: &str = "damaged";
    pub(crate) const UNVERIFIED: &str = "unverified";
    pub(crate) const NO_CONDITIONAL_WRITES: &str = "no-conditional-writes";
}

/// The header of every file except the snapshot.
#[derive(Clone, PartialEq, Message)]
pub(super) struct Header {
    #[prost(uint32, tag = "1")]
    pub(super) kind: u32,
    #[prost(message, required, tag = "2")]
    pub(super) origin: Origin,
    #[prost(uint64, tag = "3")]
    pub(super) sequence: u64,
    #[prost(bytes, tag = "4")]
    pub(super) link: Vec<u8>,
    #[prost(message, required, tag = "5")]
    pub(super) state: State,
    #[prost(message, repeated, tag = "6")]
    pub(super) marks: Vec<Mark>,
    #[prost(message, repeated, tag = "7")]
    pub(super) leases: Vec<Lease>,
    #[prost(int64, repeated, tag = "8")]
    pub(super) ended_leases: Vec<i64>,
    #[prost(bool, tag = "9")]
    pub(super) leases_listed: bool,
    #[prost(bool, tag = "10")]
    pub(super) leases_complete: bool,
    #[prost(uint64, tag = "11")]
    pub(super) rows_length: u64,
}

/// How a chain began.
#[derive(Clone, PartialEq, Message)]
pub(super) struct Origin {
    #[prost(string, tag = "1")]
    pub(super) name: String,
    #[prost(string, tag = "2")]
    pub(super) history: String,
    #[prost(string, tag = "3")]
    pub(super) reason: String,
    #[prost(uint64, tag = "4")]
    pub(super) cluster_id: u64,
    #[prost(int64, tag = "5")]
    pub(super) revision: i64,
    #[prost(int64, tag = "6")]
    pub(super) time: i64,
    #[prost(bytes, tag = "7")]
    pub(super) snapshot_digest: Vec<u8>,
    #[prost(uint64, tag = "8")]
    pub(super) snapshot_bytes: u64,
    #[prost(bytes, tag = "9")]
    pub(super) auth: Vec<u8>,
    /// 0 if the writer did not record it.
    #[prost(int64, tag = "10")]
    pub(super) oldest_revision: i64,
    #[prost(message, optional, tag = "11")]
    pub(super) encryption: Option<Encryption>,
}

/// The public facts about an encrypted chain.
#[derive(Clone, PartialEq, Message)]
pub(super) struct Encryption {
    #[prost(bytes, tag = "1")]
    pub(super) recipients_digest: Vec<u8>,
    #[prost(bytes, tag = "2")]
    pub(super) passphrase_file: Vec<u8>,
    #[prost(bytes, tag = "3")]
    pub(super) snapshot_file_digest: Vec<u8>,
}

impl Origin {
    /// Returns the oldest revision that the snapshot is known to have.
    pub(super) fn oldest(&self) -> i64 {
        if self.oldest_revision > 0 { self.oldest_revision } else { self.revision }
    }

    pub(super) fn recipients_digest(&self) -> Option<String> {
        self.encryption.as_ref().map(|encryption| hex::encode(&encryption.recipients_digest))
    }

    pub(super) fn snapshot_name(&self) -> String {
        snapshot_name(&self.name, self.encryption.is_some())
    }

    /// Returns the first and last revision that are missing between `last` and this chain.
    pub(super) fn gap_after(&self, last: i64) -> Option<[i64; 2]> {
        let next = last.saturating_add(1);
        // After a change of history, the revision numbers of earlier chains are unrelated.
        let is_gap = self.reason != reason::HISTORY_CHANGED && next < self.oldest();
        is_gap.then(|| [next, self.oldest() - 1])
    }
}

/// A summary of a chain up to one file.
#[derive(Clone, PartialEq, Message)]
pub(super) struct State {
    #[prost(int64, tag = "1")]
    pub(super) revision: i64,
    #[prost(int64, tag = "2")]
    pub(super) time: i64,
    #[prost(message, required, tag = "3")]
    pub(super) confirmed: Mark,
    #[prost(message, optional, tag = "4")]
    pub(super) hash: Option<Hash>,
    #[prost(uint32, tag = "5")]
    pub(super) rows_crc: u32,
    #[prost(uint64, tag = "6")]
    pub(super) row_bytes: u64,
    #[prost(uint64, tag = "7")]
    pub(super) file_bytes: u64,
    #[prost(message, repeated, tag = "8")]
    pub(super) catch_ups: Vec<Period>,
    #[prost(message, optional, tag = "9")]
    pub(super) writer: Option<Writer>,
    #[prost(message, optional, tag = "10")]
    pub(super) due: Option<Due>,
    #[prost(message, repeated, tag = "11")]
    pub(super) incidents: Vec<Incident>,
    /// A lower bound of the cluster's raft index minus its revision.
    #[prost(sint64, optional, tag = "12")]
    pub(super) index_lead: Option<i64>,
}

/// The process that wrote a file.
#[derive(Clone, Copy, PartialEq, Message)]
pub(super) struct Writer {
    #[prost(fixed64, tag = "1")]
    pub(super) id: u64,
    #[prost(uint64, tag = "2")]
    pub(super) interval: u64,
    #[prost(bool, tag = "3")]
    pub(super) is_running: bool,
    #[prost(fixed32, tag = "4")]
    pub(super) endpoints: u32,
    #[prost(fixed32, tag = "5")]
    pub(super) former_endpoints: u32,
}

impl Writer {
    pub(super) fn interval(self) -> std::time::Duration {
        std::time::Duration::from_micros(self.interval)
    }
}

/// A snapshot has been due since `time`.
#[derive(Clone, PartialEq, Message)]
pub(super) struct Due {
    #[prost(int64, tag = "1")]
    pub(super) time: i64,
    #[prost(string, tag = "2")]
    pub(super) reason: String,
}

/// A loss or a risk. An `end` of 0 means that it goes on.
#[derive(Clone, PartialEq, Message)]
pub(super) struct Incident {
    #[prost(string, tag = "1")]
    pub(super) kind: String,
    #[prost(string, tag = "2")]
    pub(super) chain: String,
    #[prost(int64, tag = "3")]
    pub(super) start: i64,
    #[prost(int64, tag = "4")]
    pub(super) end: i64,
    #[prost(int64, tag = "5")]
    pub(super) first_revision: i64,
    #[prost(int64, tag = "6")]
    pub(super) last_revision: i64,
}

/// The cluster had reached `revision` by `time`.
#[derive(Clone, Copy, PartialEq, Message)]
pub(super) struct Mark {
    #[prost(int64, tag = "1")]
    pub(super) time: i64,
    #[prost(int64, tag = "2")]
    pub(super) revision: i64,
    /// The mark comes from a linearizable read or from the chain's snapshot, so `revision` was the
    /// cluster's latest at about `time`.
    #[prost(bool, tag = "3")]
    pub(super) confirmed: bool,
    /// The times of the revisions since the previous confirmed mark are unknown.
    #[prost(bool, tag = "4")]
    pub(super) catch_up: bool,
}

/// A period in which the times of revisions are unknown.
#[derive(Clone, Copy, PartialEq, Message)]
pub(super) struct Period {
    #[prost(message, required, tag = "1")]
    pub(super) from: Mark,
    #[prost(message, required, tag = "2")]
    pub(super) to: Mark,
}

/// A HashKV response.
#[derive(Clone, Copy, PartialEq, Message)]
pub(super) struct Hash {
    #[prost(int64, tag = "1")]
    pub(super) revision: i64,
    #[prost(int64, tag = "2")]
    pub(super) compact_revision: i64,
    #[prost(uint32, tag = "3")]
    pub(super) value: u32,
}

/// A lease that existed at `revision`. A `ttl` of 0 is unknown.
#[derive(Clone, Copy, PartialEq, Message)]
pub(super) struct Lease {
    #[prost(int64, tag = "1")]
    pub(super) id: i64,
    #[prost(int64, tag = "2")]
    pub(super) ttl: i64,
    #[prost(int64, tag = "3")]
    pub(super) revision: i64,
}

impl Header {
    /// Returns a header that only names a chain.
    pub(super) fn naming(kind: u32, chain: &str) -> Self {
        let origin = Origin { name: chain.to_owned(), ..Origin::default() };
        Self { kind, origin, ..Self::default() }
    }

    fn version(&self) -> u32 {
        if self.origin.encryption.is_some() { ENCRYPTED_VERSION } else { PLAIN_VERSION }
    }

    /// Returns a file in which nothing is encrypted.
    pub(super) fn to_file(&self, rows: &[u8]) -> Vec<u8> {
        assert!(rows.is_empty() || self.origin.encryption.is_none(), "the rows need encryption");
        self.to_file_with(|_| compress(rows))
    }

    /// Returns a file with the body that `body` makes from the encoded header.
    pub(super) fn to_file_with(&self, body: impl FnOnce(&[u8]) -> Vec<u8>) -> Vec<u8> {
        let header = self.encode_to_vec();
        let length = u32::try_from(header.len()).expect("a header is smaller than 4 GiB");
        let numbers = [self.version().to_be_bytes(), length.to_be_bytes()].concat();
        let mut file = [MAGIC, &numbers, &header, &body(&header)].concat();
        let digest = Sha256::digest(&file);
        file.extend_from_slice(&digest);
        file
    }

    /// Returns the head of a chain that ends with `file`, which has this header.
    pub(super) fn to_head(&self, file: &[u8]) -> Self {
        let file_bytes = self.state.file_bytes.saturating_add(file.len() as u64);
        Self {
            kind: kind::HEAD,
            origin: self.origin.clone(),
            sequence: self.sequence,
            link: file[file.len() - DIGEST_LENGTH..].to_vec(),
            state: State { file_bytes, ..self.state.clone() },
            ..Self::default()
        }
    }
}

pub(super) fn compress(rows: &[u8]) -> Vec<u8> {
    if rows.is_empty() {
        return Vec::new();
    }
    zstd::encode_all(rows, 1).expect("a Vec accepts every write")
}

/// The parts of a file that has a correct digest.
pub(super) struct Frame<'a> {
    pub(super) header: Header,
    pub(super) encoded_header: &'a [u8],
    pub(super) body: &'a [u8],
}

pub(super) fn corrupt(name: &str) -> Error {
    Error::damaged(format!("{name} is truncated or corrupt"))
}

/// Checks the digest and the version of the file `name`.
pub(super) fn split<'a>(name: &str, file: &'a [u8]) -> Result<Frame<'a>, Error> {
    let damaged = || corrupt(name);
    let (content, digest) = file.split_last_chunk::<DIGEST_LENGTH>().ok_or_else(damaged)?;
    let rest = content.strip_prefix(MAGIC).ok_or_else(damaged)?;
    if Sha256::digest(content)[..] != digest[..] {
        return Err(damaged());
    }
    let (version, rest) = rest.split_first_chunk().ok_or_else(damaged)?;
    let version = u32::from_be_bytes(*version);
    if let Some(frame) = split_content(rest)
        && frame.header.version() == version
    {
        return Ok(frame);
    }
    if version == PLAIN_VERSION {
        return Err(damaged());
    }
    Err(Error::invalid(
        Diagnostic::new(format!(
            "{name} has format version {version}, and this release reads version \
             {PLAIN_VERSION} and the encrypted chains of version {ENCRYPTED_VERSION}"
        ))
        .hint("upgrade etcdkit"),
    ))
}

fn split_content(content: &[u8]) -> Option<Frame<'_>> {
    let (length, rest) = content.split_first_chunk()?;
    let (encoded_header, body) = rest.split_at_checked(u32::from_be_bytes(*length) as usize)?;
    Some(Frame { header: Header::decode(encoded_header).ok()?, encoded_header, body })
}

/// Checks the file `name`, and returns its header and its rows, which are still compressed.
///
/// For an encrypted file, the header lacks its secret fields, and reading the rows fails.
pub(super) fn decode(name: &str, file: &[u8]) -> Result<(Header, Rows), Error> {
    let Frame { header, body, .. } = split(name, file)?;
    if header.origin.encryption.is_some() {
        let rows = Rows::new(Vec::new(), header.rows_length);
        return Ok((header, rows));
    }
    with_rows(header, body.to_vec()).ok_or_else(|| corrupt(name))
}

/// Returns `None` if the header does not declare such rows.
pub(super) fn with_rows(header: Header, compressed: Vec<u8>) -> Option<(Header, Rows)> {
    let has_rows = !compressed.is_empty();
    if has_rows != (header.rows_length > 0) || (has_rows && header.kind != kind::CHANGES) {
        return None;
    }
    let rows = Rows::new(compressed, header.rows_length);
    Some((header, rows))
}

pub(super) fn snapshot_name(chain: &str, is_encrypted: bool) -> String {
    format!("{chain}/{}", if is_encrypted { ENCRYPTED_SNAPSHOT } else { SNAPSHOT })
}

/// Returns whether an entry of a chain's directory has the name of a snapshot.
pub(super) fn is_snapshot(name: &str) -> bool {
    name == SNAPSHOT || name == ENCRYPTED_SNAPSHOT
}

pub(super) fn new_chain_name(number: u64) -> String {
    format!("chain-{number:08}-{:08x}", fastrand::u32(..))
}

/// Returns the number in a chain's name, or `None` for any other name.
pub(super) fn chain_number(name: &str) -> Option<u64> {
    let (number, random) = name.strip_prefix("chain-")?.split_once('-')?;
    let is_random = random.len() == 8 && random.bytes().all(|byte| byte.is_ascii_hexdigit());
    if is_random { decimal(number, 8) } else { None }
}

pub(super) fn changes_name(chain: &str, sequence: u64) -> String {
    format!("{chain}/{sequence:010}.changes")
}

/// Returns the number in a change file's name, or `None` for any other name.
pub(super) fn changes_number(name: &str) -> Option<u64> {
    decimal(name.strip_suffix(".changes")?, 10)
}

fn decimal(text: &str, width: usize) -> Option<u64> {
    if text.len() != width || text.starts_with('+') {
        return None;
    }
    text.parse().ok()
}
