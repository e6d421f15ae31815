//! Tests of the repository: layering, documentation and generated files.

pub(crate) mod formats;
pub(crate) mod generated;
pub(crate) mod layers;
