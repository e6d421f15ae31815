//! Where backups are kept: a directory or an S3 prefix.

mod directory;
mod location;
#[cfg(feature = "s3")]
mod s3;
mod store;

pub(super) use location::open;
pub(crate) use location::{RemoteFile, StorageEnvironment, is_url, reject_remote_path};
#[cfg(all(test, feature = "s3"))]
pub(super) use s3::unknown_session;
#[cfg(feature = "s3")]
pub(super) use s3::{bad_token, diagnostic_of};
pub(super) use store::BackupStore;
#[cfg(test)]
pub(super) use store::Download;
