//! The rules that turn a stored object into a manifest for `kubectl apply`.

mod clean;
mod object;
mod omit;
mod version;

pub(crate) use clean::clean;
pub(crate) use object::ManifestObject;
pub(crate) use omit::{Omission, Owners, is_runtime_state};
pub(crate) use version::{convert_built_in, convert_custom};
