//! Finds the values that the API server may be unable to read because of their encryption.
//!
//! One such value makes every list of its resource fail. The API server's configuration is usually
//! not at hand, so the live objects of the resource show what it reads. Keys are compared by provider
//! and name. A given configuration is checked as well, which also finds another key of the same name.

use super::survey::EditSurvey;
use crate::keys::analysis::SourceError;
use crate::keys::kubernetes::{Inspection, ObjectLocation};
use crate::pb::mvccpb::KeyValue;

/// The evidence for [`Risk::EncryptionKey`](crate::ops::edit::Risk::EncryptionKey).
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, prost::Message)]
pub(crate) struct UnreadableValue {
    /// The key that the value is encrypted with. It is absent for a value without encryption.
    #[prost(string, optional, tag = "1")]
    pub(crate) key: Option<String>,
    /// The given configuration cannot read the value. Otherwise no live object is stored like it.
    #[prost(bool, tag = "2")]
    pub(crate) by_configuration: bool,
    /// The live objects are unreadable, or give no evidence either way.
    #[prost(bool, tag = "3")]
    pub(crate) is_unchecked: bool,
}

/// Checks the value `new`, which has the contents `object` and replaces `old`.
pub(super) fn find_unreadable(
    survey: &mut EditSurvey<'_>,
    location: ObjectLocation<'_>,
    old: Option<&KeyValue>,
    new: &KeyValue,
    object: &Inspection,
) -> Result<Option<UnreadableValue>, SourceError> {
    let decoder = survey.decoder;
    let key = decoder.encryption_key(&new.value);
    if key.is_none() && object.object().is_none() {
        return Ok(None);
    }
    let by_configuration = decoder.is_configured()
        && match object {
            Inspection::Object(object) => {
                let pair = [&new.key[..], &new.value];
                !decoder.is_configured_for(&location.key, &object.api_version, pair)
            }
            _ => key.as_ref().is_some_and(|key| !key.is_kms()),
        };
    let is_like_old = old.is_some_and(|old| decoder.encryption_key(&old.value) == key);
    let is_unused = if by_configuration || is_like_old {
        Some(false)
    } else {
        survey.is_unused(location, &key)?
    };
    if !by_configuration && is_unused == Some(false) {
        return Ok(None);
    }
    Ok(Some(UnreadableValue {
        key: key.map(|key| key.to_string()),
        by_configuration,
        is_unchecked: is_unused.is_none(),
    }))
}
