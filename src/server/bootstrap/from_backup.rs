//! Serves a backup without modifying it (`ekd --from`).
//!
//! The database is read in place through an overlay that keeps changed pages in memory. If the
//! backup is a data directory, its WAL and `.snap` files are copied. If it is a snapshot, any
//! checksum is verified, and a restore creates a new WAL with this server as the only member.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use crate::bolt::trailer;
use crate::data_dir;
use crate::data_dir::layout;
use crate::disk::{self, OnDisk, Storage, Unsynced};
use crate::maintain::{self, InitialCluster, Restore, RestoreOptions, RestoreSource};
use crate::pb::write::Release;
use crate::server::options::{NewMember, Options};
use crate::store::OverlayFs;

/// Why a backup cannot be served.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Error {
    #[error(transparent)]
    What(#[from] data_dir::Error),
    #[error("{}: {source}", path.display())]
    Io { path: PathBuf, source: io::Error },
    #[error(transparent)]
    Disk(#[from] disk::Error),
    #[error(
        "{}: the SHA-256 checksum does not match its {length} bytes: the snapshot is damaged or was modified",
        path.display()
    )]
    Hash { path: PathBuf, length: u64 },
    #[error(transparent)]
    Cluster(#[from] maintain::ClusterError),
    #[error(transparent)]
    Restore(#[from] maintain::RestoreError),
    #[error("{} is in use by a running server; serve a snapshot from `ekctl snapshot save` instead", path.display())]
    InUse { path: PathBuf },
}

pub(super) fn at(path: &Path) -> impl FnOnce(io::Error) -> Error {
    move |source| Error::Io { path: path.to_owned(), source }
}

/// Whether an error was caused by a full or read-only disk.
pub(crate) fn is_write_error(error: &(dyn std::error::Error + 'static)) -> bool {
    use io::ErrorKind::{FileTooLarge, QuotaExceeded, ReadOnlyFilesystem, StorageFull};
    let full = |error: &io::Error| {
        matches!(error.kind(), StorageFull | QuotaExceeded | FileTooLarge | ReadOnlyFilesystem)
    };
    std::iter::successors(Some(error), |error| error.source())
        .any(|error| error.downcast_ref().is_some_and(full))
}

/// Returns a storage that presents `backup` as the data directory `options.data_dir`.
///
/// `options.data_dir` must be empty. Fails if `backup` is neither a snapshot nor a data directory,
/// is damaged, or is in use by a server.
pub(crate) fn on_backup(backup: &Path, options: &Options) -> Result<Arc<dyn Storage>, Error> {
    let kind = data_dir::Kind::with_database(backup)?;
    let file = kind.file();
    let length = fs::metadata(&file).map_err(at(&file))?.len();
    let member = options.data_dir.join(layout::MEMBER);
    let open_overlay = |length, place: &Path| {
        OverlayFs::new(Unsynced(OnDisk::default()), &file, length, place).map_err(|error| {
            match error {
                disk::Error::Locked { file } => Error::InUse { path: file },
                other => other.into(),
            }
        })
    };
    if let data_dir::Kind::DataDir(_) = kind {
        let overlay = open_overlay(length, &member.join(layout::DATABASE_IN_MEMBER))?;
        // The user may have named either the data directory or its `member` directory.
        let source = file.ancestors().nth(2).unwrap_or(backup);
        copy_except(source, &member, Some(&file))?;
        return Ok(Arc::new(overlay));
    }
    let hash_offset = trailer::offset(length);
    let length = hash_offset.unwrap_or(length);
    let unfinished = options.data_dir.join(layout::UNFINISHED_MEMBER);
    let overlay = open_overlay(length, &unfinished.join(layout::DATABASE_IN_MEMBER))?;
    if hash_offset.is_some() {
        verify_checksum(&file, length)?;
    }
    let storage: Arc<dyn Storage> = Arc::new(overlay);
    let NewMember { name, peer_urls, token, .. } = &options.new;
    let pairs: Vec<String> = peer_urls.iter().map(|url| format!("{name}={url}")).collect();
    let cluster = InitialCluster::parse(&pairs.join(","))?;
    let plan = Restore {
        snapshot: &file,
        name,
        cluster: &cluster,
        token,
        data_dir: &options.data_dir,
        wal_dir: None,
        skip_hash_check: true,
        bump_revision: 0,
        release: Release::V3_7,
        segment_bytes: options.segment_bytes,
    };
    RestoreOptions { source: RestoreSource::Placed, adopt_directory: false }
        .restore(&storage, &plan)?;
    Ok(storage)
}

pub(super) fn copy_except(from: &Path, to: &Path, skip: Option<&Path>) -> Result<(), Error> {
    fs::create_dir(to).map_err(at(to))?;
    for entry in fs::read_dir(from).map_err(at(from))? {
        let entry = entry.map_err(at(from))?;
        let path = entry.path();
        let target = to.join(entry.file_name());
        let kind = fs::metadata(&path).map_err(at(&path))?.file_type();
        if kind.is_dir() {
            copy_except(&path, &target, skip)?;
        } else if kind.is_file() && Some(&*path) != skip {
            disk::copy_sparse(&path, &target).map_err(|source| {
                let file = if is_write_error(&source) { target } else { path };
                Error::Io { path: file, source }
            })?;
        }
    }
    Ok(())
}

/// Verifies the SHA-256 that follows the first `length` bytes.
fn verify_checksum(path: &Path, length: u64) -> Result<(), Error> {
    let image = disk::Positioned::new(path, disk::open_read_only(path)?)?;
    if trailer::matches(&image)? == Some(true) {
        return Ok(());
    }
    Err(Error::Hash { path: path.to_owned(), length })
}
