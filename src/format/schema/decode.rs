//! Decodes a row of any bucket.

use prost::Message;
use serde::de::DeserializeOwned;

use super::{Bucket, ConfState, Downgrade, Member, Version, keys};
use crate::format::mvcc::{KeyValue, RowKey};
use crate::pb::etcdserverpb::AlarmMember;
use crate::pb::{authpb, leasepb};

/// A decoded row. Rows of the `key` bucket borrow their data, because there can be millions.
#[derive(Debug, Clone, PartialEq)]
pub enum Row<'a> {
    Alarm(AlarmMember),
    AuthEnabled(bool),
    AuthRevision(u64),
    Role(authpb::Role),
    User(authpb::User),
    ClusterVersion(Version),
    Downgrade(Downgrade),
    KeyValue(RowKey, KeyValue<'a>),
    Lease(leasepb::Lease),
    /// The member ID from the key, and the record. The decoder does not check that the IDs match.
    Member(u64, Member),
    RemovedMember(u64),
    ConsistentIndex(u64),
    Term(u64),
    ConfState(ConfState),
    ScheduledCompact(RowKey),
    FinishedCompact(RowKey),
    StorageVersion(Version),
    /// A bucket or key that no etcd release writes.
    Unknown,
}

/// A row of a known kind has an invalid key or value.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("bucket {bucket}, key {key}: expected {expected}, found {found}")]
pub struct Undecodable {
    pub bucket: &'static str,
    /// The key, with control and non-ASCII bytes escaped.
    pub key: String,
    pub expected: String,
    pub found: String,
}

/// Decodes a row of `bucket`.
///
/// # Errors
/// Fails if etcd defines this kind of row, but the key or value is malformed.
pub fn decode<'a>(bucket: &[u8], key: &'a [u8], value: &'a [u8]) -> Result<Row<'a>, Undecodable> {
    let Some(bucket) = Bucket::named(bucket) else { return Ok(Row::Unknown) };
    let row = match (bucket, key) {
        (Bucket::Key, _) => return key_value(key, value),
        (Bucket::Alarm, _) => alarm(key),
        (Bucket::Auth, keys::AUTH_ENABLED) => enabled(value).map(Row::AuthEnabled),
        (Bucket::Auth, keys::AUTH_REVISION) => number(value).map(Row::AuthRevision),
        (Bucket::AuthRoles, _) => message(value, "authpb.Role").map(Row::Role),
        (Bucket::AuthUsers, _) => message(value, "authpb.User").map(Row::User),
        (Bucket::Cluster, keys::CLUSTER_VERSION) => version(value).map(Row::ClusterVersion),
        (Bucket::Cluster, keys::DOWNGRADE) => json(value, "a downgrade job").map(Row::Downgrade),
        (Bucket::Lease, _) => lease(key, value),
        (Bucket::Members, _) => {
            member_id(key).and_then(|id| Ok(Row::Member(id, json(value, "a member")?)))
        }
        (Bucket::MembersRemoved, _) => removed(key, value),
        (Bucket::Meta, keys::CONSISTENT_INDEX) => number(value).map(Row::ConsistentIndex),
        (Bucket::Meta, keys::TERM) => number(value).map(Row::Term),
        (Bucket::Meta, keys::CONF_STATE) => json(value, "a ConfState").map(Row::ConfState),
        (Bucket::Meta, keys::SCHEDULED_COMPACT) => row_key(value).map(Row::ScheduledCompact),
        (Bucket::Meta, keys::FINISHED_COMPACT) => row_key(value).map(Row::FinishedCompact),
        (Bucket::Meta, keys::STORAGE_VERSION) => version(value).map(Row::StorageVersion),
        (Bucket::Auth | Bucket::Cluster | Bucket::Meta, _) => Ok(Row::Unknown),
    };
    row.map_err(|Mismatch { expected, found }| undecodable(bucket, key, expected, found))
}

/// Decodes a row of the `key` bucket. This is the hot path of every command that scans a database.
#[inline]
fn key_value<'a>(key: &'a [u8], value: &'a [u8]) -> Result<Row<'a>, Undecodable> {
    let row = RowKey::decode(key)
        .map_err(|error| undecodable(Bucket::Key, key, "a revision".into(), error.to_string()))?;
    let kv = KeyValue::decode(value).map_err(|error| {
        let expected = format!("{} at byte {} of the KeyValue", error.expected, error.offset);
        undecodable(Bucket::Key, key, expected, preview(value))
    })?;
    Ok(Row::KeyValue(row, kv))
}

#[cold]
fn undecodable(bucket: Bucket, key: &[u8], expected: String, found: String) -> Undecodable {
    Undecodable { bucket: bucket.name(), key: key.escape_ascii().to_string(), expected, found }
}

struct Mismatch {
    expected: String,
    found: String,
}

fn mismatch(expected: impl Into<String>, found: &[u8]) -> Mismatch {
    Mismatch { expected: expected.into(), found: preview(found) }
}

/// Formats bytes for an error message, and truncates long input.
fn preview(found: &[u8]) -> String {
    const MAX_SHOWN: usize = 32;
    if found.is_empty() {
        "nothing".to_owned()
    } else if found.len() <= MAX_SHOWN {
        format!("\"{}\"", found.escape_ascii())
    } else {
        format!("{} bytes that begin \"{}\"", found.len(), found[..MAX_SHOWN].escape_ascii())
    }
}

fn number(value: &[u8]) -> Result<u64, Mismatch> {
    let array = value.try_into().map_err(|_| mismatch("an 8-byte big-endian number", value))?;
    Ok(u64::from_be_bytes(array))
}

fn enabled(value: &[u8]) -> Result<bool, Mismatch> {
    match value {
        [0] => Ok(false),
        [1] => Ok(true),
        // Report any other value, because etcd would silently treat it as "auth disabled".
        _ => Err(mismatch("one byte, 0 or 1 (etcd treats any other value as disabled)", value)),
    }
}

fn row_key(value: &[u8]) -> Result<RowKey, Mismatch> {
    RowKey::decode(value)
        .map_err(|error| Mismatch { expected: "a revision".into(), found: error.to_string() })
}

fn version(value: &[u8]) -> Result<Version, Mismatch> {
    str::from_utf8(value)
        .ok()
        .and_then(Version::parse)
        .ok_or_else(|| mismatch("a version such as 3.6.0", value))
}

fn message<M: Message + Default>(value: &[u8], name: &str) -> Result<M, Mismatch> {
    M::decode(value).map_err(|error| Mismatch {
        expected: format!("a protobuf {name}"),
        found: format!("{} ({error})", preview(value)),
    })
}

fn json<T: DeserializeOwned>(value: &[u8], what: &str) -> Result<T, Mismatch> {
    // Require an object, as Go does. serde would also accept an array for a struct.
    if value.trim_ascii_start().first() != Some(&b'{') {
        return Err(mismatch(format!("JSON of {what}"), value));
    }
    serde_json::from_slice(value).map_err(|error| Mismatch {
        expected: format!("JSON of {what}"),
        found: format!("{} ({error})", preview(value)),
    })
}

fn alarm<'a>(key: &[u8]) -> Result<Row<'a>, Mismatch> {
    message(key, "AlarmMember").map(Row::Alarm)
}

fn lease<'a>(key: &[u8], value: &[u8]) -> Result<Row<'a>, Mismatch> {
    let id = number(key).map_err(|_| mismatch("an 8-byte lease ID as the key", key))?;
    let lease: leasepb::Lease = message(value, "leasepb.Lease")?;
    if lease.id.cast_unsigned() != id {
        return Err(Mismatch {
            expected: format!("lease {id:016x} to match the key"),
            found: format!("lease {:016x}", lease.id),
        });
    }
    Ok(Row::Lease(lease))
}

fn member_id(key: &[u8]) -> Result<u64, Mismatch> {
    let hex = |key: &[u8]| key.iter().all(|b| matches!(b, b'0'..=b'9' | b'a'..=b'f'));
    str::from_utf8(key)
        .ok()
        .filter(|text| hex(text.as_bytes()))
        .and_then(|text| u64::from_str_radix(text, 16).ok())
        .ok_or_else(|| mismatch("a member ID of 1 to 16 hex digits as the key", key))
}

fn removed<'a>(key: &[u8], value: &[u8]) -> Result<Row<'a>, Mismatch> {
    let id = member_id(key)?;
    if value != b"removed" {
        return Err(mismatch("\"removed\"", value));
    }
    Ok(Row::RemovedMember(id))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::format::mvcc::Revision;

    fn read<'a>(bucket: &str, key: &'a [u8], value: &'a [u8]) -> Row<'a> {
        decode(bucket.as_bytes(), key, value).unwrap()
    }

    fn error_of(bucket: &str, key: &[u8], value: &[u8]) -> String {
        decode(bucket.as_bytes(), key, value).unwrap_err().to_string()
    }

    /// The bytes come from real databases.
    #[test]
    fn rows_written_by_etcd_decode() {
        let index = Row::ConsistentIndex(24);
        assert_eq!(read("meta", b"consistent_index", &24u64.to_be_bytes()), index);
        let mark = RowKey { revision: Revision::new(4, 0), tombstone: false };
        let bytes = mark.revision.encode();
        assert_eq!(read("meta", b"finishedCompactRev", &bytes), Row::FinishedCompact(mark));
        let version = Version::new(3, 6, 0);
        assert_eq!(read("meta", b"storageVersion", b"3.6.0"), Row::StorageVersion(version));
        let Row::Lease(lease) = read(
            "lease",
            b"\x77\xf8\xa2\x28\x76\x6b\x9c\x05",
            b"\x08\x85\xb8\xae\xb3\x87\xc5\xa8\xfc\x77\x10\xe8\x07\x18\xbc\x05",
        ) else {
            panic!("no lease")
        };
        assert_eq!((lease.ttl, lease.remaining_ttl), (1000, 700));
        let Row::Alarm(alarm) =
            read("alarm", b"\x08\xa6\xb5\xfa\x93\xcf\x99\x91\xea\x8e\x01\x10\x01", b"")
        else {
            panic!("no alarm")
        };
        assert_eq!(alarm.alarm, 1);
        let Row::Role(role) = read(
            "authRoles",
            b"r1",
            b"\x0a\x02r1\x12\x0c\x08\x02\x12\x03foo\x1a\x03bar\x12\x07\x12\x02zz\x1a\x01\0",
        ) else {
            panic!("no role")
        };
        assert_eq!(role.key_permission[1].range_end, &b"\0"[..]);
        assert_eq!(
            read("members_removed", b"9174365267f7af9", b"removed"),
            Row::RemovedMember(0x0917_4365_267f_7af9)
        );
        assert_eq!(read("auth", b"authEnabled", &[1]), Row::AuthEnabled(true));
        let row = RowKey { revision: Revision::new(5, 0), tombstone: true };
        let kv = KeyValue { key: b"a", ..KeyValue::default() };
        assert_eq!(
            read("key", b"\0\0\0\0\0\0\0\x05_\0\0\0\0\0\0\0\0t", b"\x0a\x01a"),
            Row::KeyValue(row, kv)
        );
    }

    #[test]
    fn unknown_buckets_and_keys_are_not_errors() {
        assert_eq!(read("keys", b"x", b"y"), Row::Unknown);
        assert_eq!(read("meta", b"nextThing", b"y"), Row::Unknown);
        assert_eq!(read("cluster", b"", b""), Row::Unknown);
    }

    #[test]
    fn errors_state_what_was_expected() {
        assert_eq!(
            error_of("meta", b"term", b"\x01"),
            r#"bucket meta, key term: expected an 8-byte big-endian number, found "\x01""#
        );
        assert_eq!(
            error_of("auth", b"authEnabled", b"\x02"),
            "bucket auth, key authEnabled: expected one byte, 0 or 1 (etcd treats any other value as disabled), found \"\\x02\""
        );
        assert_eq!(
            error_of("lease", &1u64.to_be_bytes(), b"\x08\x02\x10\x05"),
            r"bucket lease, key \x00\x00\x00\x00\x00\x00\x00\x01: expected lease 0000000000000001 to match the key, found lease 0000000000000002"
        );
        assert_eq!(
            error_of("members", b"A1", b"{}"),
            r#"bucket members, key A1: expected a member ID of 1 to 16 hex digits as the key, found "A1""#
        );
        assert_eq!(
            error_of("cluster", b"clusterVersion", b""),
            "bucket cluster, key clusterVersion: expected a version such as 3.6.0, found nothing"
        );
        assert_eq!(
            error_of("key", b"short", b""),
            "bucket key, key short: expected a revision, found invalid revision length: 5"
        );
        assert_eq!(
            error_of("key", &Revision::new(1, 0).encode(), b"\x0a\x09ab"),
            r#"bucket key, key \x00\x00\x00\x00\x00\x00\x00\x01_\x00\x00\x00\x00\x00\x00\x00\x00: expected a field of the declared length at byte 2 of the KeyValue, found "\n\tab""#
        );
        assert!(
            error_of("members", b"a1", b"[1]").contains("expected JSON of a member, found \"[1]\"")
        );
        assert!(
            error_of("authUsers", b"u", &[0xff; 40]).contains("found 40 bytes that begin \"\\xff")
        );
    }

    proptest! {
        #[test]
        fn arbitrary_bytes_do_not_panic_and_errors_stay_short(
            bucket in prop::sample::select(Bucket::ALL.to_vec()),
            named in prop::sample::select(vec![
                "authEnabled", "authRevision", "clusterVersion", "downgrade", "consistent_index",
                "term", "confState", "scheduledCompactRev", "finishedCompactRev", "storageVersion",
            ]),
            key: Vec<u8>,
            value: Vec<u8>,
        ) {
            for key in [&key[..], named.as_bytes()] {
                if let Err(error) = decode(bucket.name().as_bytes(), key, &value) {
                    prop_assert!(error.to_string().len() < 600 + 4 * key.len());
                }
            }
        }
    }
}
