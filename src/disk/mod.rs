//! File access for the readers and writers of etcd's formats.
//!
//! Readers see a file as an [`Image`], which is [`Mapped`] into memory, [`Positioned`] for
//! `pread`, or held in [`Memory`]. [`Fields`] decodes fixed-width integers from its bytes.
//!
//! Writers go through the [`Storage`] trait, which [`OnDisk`] implements for the real filesystem.
//! The `test-util` feature adds `InMemory` and the crash-injecting `Simulator`.

mod atomic_file;
mod error;
mod fields;
mod image;
mod lockable;
mod mapped;
#[cfg(any(test, feature = "test-util"))]
mod memory;
mod open;
mod owner;
mod positioned;
mod real;
mod signals;
#[cfg(any(test, feature = "test-util"))]
pub mod simulator;
mod sparse;
mod storage;
mod unsynced;

pub(crate) use atomic_file::AtomicFile;
pub use error::{Corrupt, Error};
pub use fields::{Fields, Short};
pub use image::{Image, Memory, has_large_hole};
pub use lockable::Lockable;
pub use mapped::Mapped;
#[cfg(any(test, feature = "test-util"))]
pub use memory::InMemory;
pub use open::{image, open_read_only};
pub(crate) use owner::Owner;
pub use positioned::Positioned;
pub use real::OnDisk;
#[cfg(feature = "browse")]
pub(crate) use signals::SignalTrap;
pub(crate) use signals::{TerminationHook, enable_termination_as_init};
pub use signals::{discard_nonfatal_signals, exit_on_sigbus, ignore_signal};
#[cfg(any(test, feature = "test-util"))]
pub use simulator::Simulator;
pub use sparse::copy_sparse;
pub use storage::{Handle, Lock, Name, Open, Storage, Window, clean, parent_of, with_suffix};
pub use unsynced::Unsynced;

// Aliases for names that earlier releases exported.
#[doc(hidden)]
pub use self::{
    discard_nonfatal_signals as outlive_signals, exit_on_sigbus as tell_of_lost_bytes,
    has_large_hole as is_hollow, with_suffix as beside,
};
