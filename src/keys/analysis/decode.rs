//! Decodes the values of an API server that may use a custom root (`--etcd-prefix`).

use crate::keys::kubernetes::{DecodeError, DecodedObject, KubernetesRoot, ObjectDecoder};

/// Like [`ObjectDecoder::decode`], but recognizes Secrets under `root`, not only under the default
/// roots.
///
/// A damaged Secret must be an error, because callers print any unrecognized value unmasked.
pub(crate) fn decode_under(
    root: &KubernetesRoot,
    decoder: &ObjectDecoder,
    key: &[u8],
    value: &[u8],
    mod_revision: i64,
) -> Result<Option<DecodedObject>, DecodeError> {
    let is_secret = || root.parse(key).is_some_and(|key| key.resource == b"secrets");
    match decoder.decode(key, value, mod_revision)? {
        None if !value.is_empty() && is_secret() => Err(DecodeError::UnrecognizedSecret),
        decoded => Ok(decoded),
    }
}
