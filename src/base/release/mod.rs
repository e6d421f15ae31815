//! What etcdkit knows about etcd's releases.
//!
//! `supported` says which releases each tool accepts, and `patches` which patch releases changed a
//! behavior. A rule that depends only on the minor version stays beside the code that it affects.

mod etcd_version;
pub(crate) mod faults;
pub(crate) mod patches;
mod supported;
mod version;

pub(crate) use etcd_version::{EtcdVersion, skipped_minor};
pub(crate) use supported::{
    API_VERSION, MIGRATABLE, Minors, NEWEST, READABLE, RELEASED, UPGRADE_TARGETS, WRITABLE,
};
pub use version::Version;
pub(crate) use version::VersionSupport;
