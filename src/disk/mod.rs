//! File access for the readers and writers of etcd's formats.
//!
//! Readers see a file as an [`Image`], which is [`Mapped`] into memory, [`Positioned`] for
//! `pread`, or held in [`Memory`]. [`Fields`] decodes fixed-width integers from its bytes.
//!
//! Writers go through the [`Storage`] trait, which [`OnDisk`] implements for the real filesystem.
//! The `test-util` feature adds `InMemory` and the crash-injecting `Simulator`, for this crate's
//! own tests.

mod atomic_file;
mod error;
mod exchange;
mod fields;
mod image;
mod inherit_owner;
mod lockable;
mod mapped;
#[cfg(any(test, feature = "test-util"))]
mod memory;
mod open;
mod owner;
mod positioned;
mod real;
mod released;
#[cfg(any(test, feature = "test-util"))]
#[doc(hidden)]
pub mod simulator;
mod sparse;
mod storage;
mod sync;
mod unsynced;
mod zeros;

pub(crate) use atomic_file::{AtomicFile, is_at};
pub use error::{Corrupt, Error};
pub(crate) use exchange::Exchange;
pub use fields::{Fields, Short};
pub use image::{Image, Memory, has_large_hole};
pub(crate) use inherit_owner::InheritOwner;
pub use lockable::Lockable;
pub use mapped::Mapped;
#[cfg(any(test, feature = "test-util"))]
#[doc(hidden)]
pub use memory::InMemory;
pub use open::{image, open_read_only};
pub(crate) use owner::Owner;
pub use positioned::Positioned;
pub use real::OnDisk;
#[cfg(any(test, feature = "test-util"))]
#[doc(hidden)]
pub use simulator::Simulator;
pub use sparse::copy_sparse;
pub use storage::{Handle, Lock, Name, Open, Storage, Window, clean, parent_of, with_suffix};
pub(crate) use storage::{numbered_paths, unused_path};
pub(crate) use sync::{sync_all, sync_data};
pub use unsynced::Unsynced;
pub(crate) use zeros::{first_not_zero, is_zero};

#[doc(hidden)]
pub use released::*;
