//! Tests of changes to Kubernetes objects.

mod control_plane;
mod encode;
mod object_check;
pub(super) mod objects;
mod volumes;
