//! Chooses the value with which a deleted key is restored.
//!
//! Kubernetes deletes many objects in two steps: it sets `metadata.deletionTimestamp`, and removes
//! the key when the finalizers are done. If an object is restored with that field set, Kubernetes
//! deletes it again.

use super::{KeyDeletion, PastValue, SourceError};
use crate::keys::kubernetes::{DecodeError, ObjectDecoder};

/// Which value was chosen.
#[derive(Debug)]
pub(crate) enum ChosenValue {
    /// The last value, which has no `deletionTimestamp`.
    Last,
    /// The newest value without a `deletionTimestamp`.
    Earlier,
    /// The last value, because no retained value is known to lack a `deletionTimestamp`.
    Terminating,
    /// The last value, which could not be decoded.
    Unchecked(DecodeError),
}

pub(crate) fn undelete(
    deletion: KeyDeletion<'_>,
    decoder: &ObjectDecoder,
) -> Result<(PastValue, ChosenValue), SourceError> {
    match is_terminating(&deletion.last, decoder) {
        Ok(true) => {}
        Ok(false) => return Ok((deletion.last, ChosenValue::Last)),
        Err(error) => return Ok((deletion.last, ChosenValue::Unchecked(error))),
    }
    for value in deletion.earlier {
        let value = value?;
        match is_terminating(&value, decoder) {
            Ok(true) => {}
            Ok(false) => return Ok((value, ChosenValue::Earlier)),
            // Stop at an undecodable value, because skipping it could restore an outdated one.
            Err(_) => break,
        }
    }
    Ok((deletion.last, ChosenValue::Terminating))
}

fn is_terminating(value: &PastValue, decoder: &ObjectDecoder) -> Result<bool, DecodeError> {
    let decoded = decoder.decode(&value.pair.key, &value.pair.value, 0)?;
    Ok(decoded.is_some_and(|decoded| !decoded.object["metadata"]["deletionTimestamp"].is_null()))
}
