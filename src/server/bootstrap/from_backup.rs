//! Makes a private copy of a backup, for `ekd --from` and for the embedded server.
//!
//! The backup first passes the checks of a restore. A data directory is then copied, so it keeps
//! its IDs and its version. Any other input is restored, with this server as the only member. The
//! file system makes a reflink if it can. Afterwards, nothing reads or locks the backup.

use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use crate::base::disk::{self, AtomicFile, Storage};
use crate::format::data_dir::layout;
use crate::format::input::UnpackedInput;
use crate::inspect::Opening;
use crate::maintain::{self, InitialCluster, Restore};
use crate::pb::write::Release;
use crate::recovery;
use crate::recovery::source::{self, CheckedInput, CheckedInputError, Checks, InputUsage};
use crate::server::options::{NewMember, ServerOptions};

/// Why a backup cannot be served.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Error {
    #[error(transparent)]
    Source(CheckedInputError),
    #[error("{}: {source}", path.display())]
    Io { path: PathBuf, source: io::Error },
    #[error(transparent)]
    Disk(#[from] disk::Error),
    #[error(transparent)]
    Cluster(#[from] maintain::ClusterError),
    #[error(transparent)]
    Restore(#[from] maintain::RestoreError),
    #[error("{} is in use by a running server; serve a snapshot from `ekctl snapshot save` instead", path.display())]
    InUse { path: PathBuf },
    #[error("{} has changed while it was read; try again when it is complete", path.display())]
    Changed { path: PathBuf },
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

/// Checks and locks an input, and logs its warnings. Without `replays`, the caller applies the WAL.
pub(crate) fn check_backup(
    input: &UnpackedInput,
    temporary: &Path,
    replays: bool,
) -> Result<CheckedInput, Error> {
    let opening = &Opening { temporary: temporary.to_owned(), ..Opening::default() };
    let checks = Checks { omitted: input.omission(), ..Checks::new(InputUsage::Serve) };
    let open = if replays { source::open } else { source::check };
    let files = recovery::RecoveryInput { path: input.path(), wal_dir: input.wal_dir(), opening };
    let source = match open(files, checks) {
        Err(CheckedInputError::InUse { file }) => return Err(Error::InUse { path: file }),
        source => source.map_err(Error::Source)?,
    };
    for warning in &source.warnings {
        tracing::warn!(backup = input.name(), "{}", input.display(warning));
    }
    Ok(source)
}

/// Fills the empty directory `options.data_dir` with the data of `input`.
pub(super) fn copy_backup(
    input: &UnpackedInput,
    storage: &Arc<dyn Storage>,
    options: &ServerOptions,
) -> Result<(), Error> {
    let path = input.path();
    let temporary = disk::parent_of(&options.data_dir);
    // Detect a change during the restore, because the lock stops a server, but not `cp`.
    let version = || path.metadata().ok().map(|it| (it.len(), it.mtime(), it.mtime_nsec()));
    let before = version();
    let has_own_wal = path.is_dir() && input.wal_dir().is_none();
    let source = check_backup(input, temporary, !has_own_wal)?;
    if has_own_wal {
        // Derive the directory from the database file, because the user may have named either the
        // data directory or its `member` directory.
        let member = source.database_file().ancestors().nth(2).unwrap_or(path);
        return copy_directory(member, &options.data_dir.join(layout::MEMBER));
    }
    let restored = restore(&source, storage, options);
    if version() != before {
        return Err(Error::Changed { path: path.to_owned() });
    }
    restored
}

fn restore(
    source: &CheckedInput,
    storage: &Arc<dyn Storage>,
    options: &ServerOptions,
) -> Result<(), Error> {
    let NewMember { name, peer_urls, token, .. } = &options.new;
    let pairs: Vec<String> = peer_urls.iter().map(|url| format!("{name}={url}")).collect();
    let cluster = InitialCluster::parse(&pairs.join(","))?;
    let plan = Restore {
        source: source.for_restore(),
        name,
        cluster: &cluster,
        token,
        data_dir: &options.data_dir,
        wal_dir: None,
        adopts_directory: false,
        bump_revision: 0,
        release: Release::V3_7,
        segment_bytes: options.segment_bytes,
    };
    maintain::restore(storage, &plan)?;
    Ok(())
}

/// Copies the files that links lead to. The copies are writable, even if the originals are not.
pub(super) fn copy_directory(from: &Path, to: &Path) -> Result<(), Error> {
    fs::create_dir(to).map_err(at(to))?;
    for entry in fs::read_dir(from).map_err(at(from))? {
        let entry = entry.map_err(at(from))?;
        let path = entry.path();
        let target = to.join(entry.file_name());
        let metadata = fs::metadata(&path).map_err(at(&path))?;
        if metadata.is_dir() {
            copy_directory(&path, &target)?;
        } else if metadata.is_file() {
            // Let the kernel copy only a dense database. It is faster, but would fill the holes and
            // the unused space of a WAL.
            let is_dense =
                path.ends_with(layout::DATABASE_NAME) && metadata.blocks() * 512 >= metadata.len();
            let copied = if is_dense {
                fs::copy(&path, &target).map(drop)
            } else {
                disk::copy_sparse(&path, &target)
            };
            let private = Permissions::from_mode(AtomicFile::PRIVATE);
            copied.and_then(|()| fs::set_permissions(&target, private)).map_err(|source| {
                let file = if is_write_error(&source) { target } else { path };
                Error::Io { path: file, source }
            })?;
        }
    }
    Ok(())
}
