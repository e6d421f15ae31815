//! Password hashes in the bcrypt format that etcd stores.

pub(crate) use crate::base::password::MAX_PASSWORD_BYTES;

/// The default of `--bcrypt-cost`.
pub(crate) const DEFAULT_BCRYPT_COST: u32 = 10;

/// Hashes a password with a random salt. The result starts with `$2a$`.
pub(crate) fn hash_password(password: &[u8], cost: u32) -> Result<String, bcrypt::BcryptError> {
    Ok(bcrypt::hash_with_result(password, cost)?.format_for_version(bcrypt::Version::TwoA))
}

/// Returns whether `password` matches `hash`. An empty or malformed hash matches nothing.
pub(crate) fn verify_password(password: &[u8], hash: &[u8]) -> bool {
    str::from_utf8(hash).is_ok_and(|hash| bcrypt::verify(password, hash).unwrap_or(false))
}
