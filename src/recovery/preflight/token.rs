//! Binds the cluster token of several members, and so their IDs, to the restored data.
//!
//! The suffix `-data-DIGEST` covers the SHA-256 of the database and the resulting revision. It must
//! cover the bytes: snapshots with equal keys, revision and `hashkv` can still differ in a lease.
//!
//! Hosts that derive different suffixes cannot join each other. A host that gets a token with a
//! suffix checks it, and so refuses the wrong backup before it writes.

use crate::base::sha256::Sha256;

const SEPARATOR: &str = "-data-";
const DIGEST_BYTES: usize = 8;

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error("the token {token} belongs to another backup or another --bump-revision")]
pub(crate) struct WrongToken {
    token: String,
    /// The token without its suffix.
    pub(crate) base: String,
}

/// Returns the part before the suffix, if there is one.
fn strip_suffix(token: &str) -> Option<&str> {
    let (base, digest) = token.rsplit_once(SEPARATOR)?;
    let is_digest = hex::decode(digest).is_ok_and(|bytes| bytes.len() == DIGEST_BYTES);
    is_digest.then_some(base)
}

pub(crate) fn has_data_suffix(token: &str) -> bool {
    strip_suffix(token).is_some()
}

/// Adds the suffix to `token`, or replaces the one that it has.
pub(super) fn with_suffix(token: &str, sha256: &[u8; 32], revision: u64) -> String {
    let digest = Sha256::digest([&sha256[..], &revision.to_be_bytes()].concat());
    let base = strip_suffix(token).unwrap_or(token);
    format!("{base}{SEPARATOR}{}", hex::encode(&digest[..DIGEST_BYTES]))
}

/// Fails if `given` has a suffix that is not the one of `derived`.
pub(super) fn check(given: &str, derived: &str) -> Result<(), WrongToken> {
    match strip_suffix(given) {
        Some(base) if given != derived => {
            Err(WrongToken { token: given.to_owned(), base: base.to_owned() })
        }
        _ => Ok(()),
    }
}
