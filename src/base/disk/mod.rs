//! File access for the readers and writers of etcd's formats.
//!
//! Readers see a file as an [`Image`], which is [`Mapped`] into memory, [`Positioned`] for
//! `pread`, or held in [`MemoryImage`]. [`Fields`] decodes fixed-width integers from its bytes.
//!
//! Writers go through the [`Storage`] trait, which [`OnDisk`] implements for the real filesystem.
//! The `test-util` feature adds `InMemory` and the crash-injecting `Simulator`, for this crate's
//! own tests.

mod atomic_file;
mod error;
mod exchange;
mod fields;
pub(crate) mod image;
mod inherit_owner;
mod lockable;
pub(crate) mod mapped;
#[cfg(any(test, feature = "test-util"))]
pub(crate) mod memory;
mod open;
mod owner;
pub(crate) mod positioned;
pub(crate) mod reader_locks;
mod real;
#[cfg(any(test, feature = "test-util"))]
pub(crate) mod simulator;
mod sparse;
mod storage;
mod sync;
pub(crate) mod unsynced;
mod zeros;

pub(crate) use atomic_file::{AtomicFile, is_at};
pub use error::{Corrupt, Error};
pub(crate) use exchange::Exchange;
pub use fields::{Fields, Short};
pub use image::Image;
pub(crate) use image::{MemoryImage, has_large_hole};
pub(crate) use inherit_owner::InheritOwner;
pub(crate) use lockable::Lockable;
pub(crate) use mapped::Mapped;
pub use open::{image, open_read_only};
pub(crate) use owner::FileOwner;
pub(crate) use positioned::Positioned;
pub use real::OnDisk;
pub(crate) use sparse::copy_sparse;
pub use storage::{Handle, Lock, Name, Open, Storage, Window};
pub(crate) use storage::{clean, parent_of, with_suffix};
pub(crate) use storage::{numbered_paths, unused_path};
pub(crate) use sync::{sync_all, sync_data};
pub(crate) use unsynced::Unsynced;
pub(crate) use zeros::{first_not_zero, is_zero};
#[cfg(test)]
pub(crate) use {memory::InMemory, simulator::Simulator};
