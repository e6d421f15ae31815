//! Decodes and encodes the objects that Kubernetes stores in etcd.
//!
//! [`ObjectDecoder`] converts a stored value to the JSON that the API server returns for the
//! object's storage version, and [`encode`] is its inverse. [`ObjectKey`] extracts the resource and
//! namespace from a key.
//!
//! The encoder and the decoder walk the same field table.

#[warn(clippy::indexing_slicing, clippy::unwrap_used)]
mod cbor;
mod decoder;
mod document;
#[warn(clippy::indexing_slicing, clippy::unwrap_used)]
mod editable;
mod encoder;
#[warn(clippy::indexing_slicing, clippy::unwrap_used)]
mod encryption;
mod field_types;
mod identity;
#[warn(clippy::indexing_slicing, clippy::unwrap_used)]
mod key;
#[warn(clippy::indexing_slicing, clippy::unwrap_used)]
mod layout;
mod lifecycle;
mod managed_fields;
pub(crate) mod manifest;
mod prefilter;
#[warn(clippy::indexing_slicing, clippy::unwrap_used)]
mod protobuf;
#[warn(clippy::indexing_slicing, clippy::unwrap_used)]
mod raw;
mod resource;
mod restore_order;
mod schema;
mod secret;
mod storage;
mod validate;

pub(crate) use decoder::{
    DecodeError, DecodeWarning, DecodedObject, ObjectDecoder, contains_binary_object, fuzz,
};
pub(crate) use document::parse_object;
pub(crate) use editable::Editable;
pub(crate) use encoder::{ObjectEncodeError, StoredAs, encode};
pub(crate) use encryption::{EncryptionConfigError, EncryptionKeyring, KeyName};
pub(crate) use identity::{json_object, opaque_format};
pub(crate) use key::{KubernetesRoot, ObjectKey};
pub(crate) use lifecycle::{Inspection, Lifecycle, ObjectLocation};
pub(crate) use managed_fields::hide_managed_fields;
pub(crate) use prefilter::Prefilter;
pub(crate) use resource::ResourceName;
pub(crate) use restore_order::in_restore_order;
pub(crate) use secret::{MASKED, mask_secret, masked_copy};
pub(crate) use storage::{Binding, ClaimRelation, Replicas};
pub(crate) use validate::{ObjectDefect, validate, validate_value};
