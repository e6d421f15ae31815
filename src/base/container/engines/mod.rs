//! Containers of Docker and Podman.

pub(super) mod address;
pub(super) mod choice;
pub(super) mod compose;
pub(super) mod docker;
pub(super) mod engine;
pub(crate) mod inspect;
mod podman;
pub(super) mod process;
pub(super) mod volume;
