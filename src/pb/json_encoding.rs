//! The two ways to write names, IDs and bytes in JSON.

use std::borrow::Cow;
use std::io::{self, Write};

use serde_json::Value;

use super::base64;

/// How a JSON document holds its names, IDs and bytes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Encoding {
    /// As in etcd's tools and `-w json`. IDs are numbers, and bytes are base64.
    Etcd,
    /// As in `-w ndjson` and `-w yaml`. Names are snake_case. IDs are hex strings, because most JSON
    /// parsers would round them. Bytes are text if they are UTF-8, and otherwise base64 in a
    /// `*_b64` member.
    Plain,
}

impl Encoding {
    /// Returns the name of a member. `name` is that of [`Encoding::Etcd`].
    pub(crate) fn name(self, name: &str) -> Cow<'_, str> {
        let needs_change = || name.bytes().any(|byte| byte == b'-' || byte.is_ascii_uppercase());
        if self == Self::Plain && needs_change() { snake(name).into() } else { name.into() }
    }

    /// Returns the ID of a cluster or a member, or any other opaque 64 bits.
    pub(crate) fn id(self, id: u64) -> Value {
        match self {
            Self::Etcd => id.into(),
            Self::Plain => format!("{id:x}").into(),
        }
    }

    /// Returns the ID of a lease, which etcd prints with a sign.
    pub(crate) fn signed_id(self, id: i64) -> Value {
        if self == Self::Etcd { id.into() } else { self.id(id.cast_unsigned()) }
    }

    pub(crate) fn ids(self, ids: &[u64]) -> Value {
        ids.iter().map(|id| self.id(*id)).collect()
    }

    /// Writes the name and the value of a member that holds bytes.
    pub(crate) fn write_bytes(
        self,
        out: &mut dyn Write,
        name: &str,
        bytes: &[u8],
    ) -> io::Result<()> {
        out.write_all(b"\"")?;
        out.write_all(self.name(name).as_bytes())?;
        if self == Self::Plain {
            if let Ok(text) = str::from_utf8(bytes) {
                out.write_all(b"\":")?;
                return Ok(serde_json::to_writer(out, text)?);
            }
            out.write_all(b"_b64")?;
        }
        out.write_all(b"\":\"")?;
        base64::write(out, bytes)?;
        out.write_all(b"\"")
    }
}

/// Converts a name such as `memberID` or `granted-ttl` to snake case.
fn snake(name: &str) -> String {
    let mut out = String::with_capacity(name.len() + 4);
    let bytes = name.as_bytes();
    for (at, &byte) in bytes.iter().enumerate() {
        let upper = |at: usize| bytes.get(at).is_some_and(u8::is_ascii_uppercase);
        let lower = |at: usize| bytes.get(at).is_some_and(u8::is_ascii_lowercase);
        match byte {
            b'-' => out.push('_'),
            // A word starts after a lowercase letter or a digit, or at the last of several
            // capitals. `URLs` is one word.
            b'A'..=b'Z' => {
                let word = at > 0
                    && (lower(at - 1)
                        || bytes.get(at - 1).is_some_and(u8::is_ascii_digit)
                        || (upper(at - 1) && lower(at + 1) && at + 2 < bytes.len()));
                if word {
                    out.push('_');
                }
                out.push(char::from(byte.to_ascii_lowercase()));
            }
            _ => out.push(char::from(byte)),
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_snake_case() {
        for (name, snaked) in [
            ("ID", "id"),
            ("memberID", "member_id"),
            ("granted-ttl", "granted_ttl"),
            ("peerURLs", "peer_urls"),
            ("raftAppliedIndex", "raft_applied_index"),
            ("dbSizeInUse", "db_size_in_use"),
            ("HashKV", "hash_kv"),
            ("isLearner", "is_learner"),
            ("CompactRevision", "compact_revision"),
            ("raft_term", "raft_term"),
            ("TTL", "ttl"),
            ("omittedV2Keys", "omitted_v2_keys"),
        ] {
            assert_eq!(Encoding::Plain.name(name), snaked);
        }
    }
}
