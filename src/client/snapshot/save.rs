//! Saves a snapshot to a file, or streams it to a writer.

use std::io::{self, Write};
use std::path::{Path, PathBuf};

use super::compress::{Compression, SnapshotEncoder};
use super::verify::Verifier;
use crate::base::disk::{AtomicFile, parent_of, sync_all};
use crate::client::{Client, Error};
use crate::format::input::encryption::Recipients;

/// A progress report from [`Client::save_snapshot`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Saving<'a> {
    /// The temporary file was created.
    Created(&'a Path),
    /// The server responded, possibly with an error.
    Opened,
    /// The first chunk arrived.
    Fetching,
    /// A chunk was written. `bytes` is the total so far, and `left` is the number of bytes that the
    /// server has yet to send.
    Written { bytes: u64, left: u64 },
    /// The last chunk arrived.
    Complete,
    /// The hash matches, and the temporary file is synced.
    Synced { bytes: u64, version: &'a str },
    /// The file was renamed to its final path.
    Saved,
}

/// The result of [`Client::save_snapshot`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Saved {
    /// The size of the snapshot, including its hash.
    pub bytes: u64,
    /// The server's storage version. Empty before etcd 3.6.
    pub version: String,
    /// The error from the fsync of the parent directory, if it failed. A power loss may then remove
    /// the saved file.
    pub unsynced: Option<String>,
}

/// An error from [`Client::save_snapshot`]. `part` is the temporary file.
#[derive(Debug, thiserror::Error)]
pub enum SaveError {
    /// The temporary file could not be created.
    #[error("could not open {} ({source})", part.display())]
    Create { part: PathBuf, source: io::Error },
    /// The request failed before any data arrived.
    #[error(transparent)]
    Refused(Error),
    /// The download was interrupted.
    #[error("could not write snapshot: {0}")]
    Broken(Error),
    /// The data could not be written.
    #[error("could not write snapshot: {}: {source}", part.display())]
    Write { part: PathBuf, source: io::Error },
    /// The data does not end with a hash.
    #[error("sha256 checksum not found [bytes: {bytes}]")]
    NoDigest { bytes: u64 },
    /// The server sent the hash `said`, but the data has the hash `found`.
    #[error("sha256 mismatch: expected {said}, but the received data has {found} [bytes: {bytes}]")]
    WrongDigest { said: String, found: String, bytes: u64 },
    /// The fsync failed.
    #[error("could not fsync snapshot: {}: {source}", part.display())]
    Sync { part: PathBuf, source: io::Error },
    /// The temporary file could not be renamed.
    #[error("could not rename {} to {} ({source})", part.display(), path.display())]
    Rename { part: PathBuf, path: PathBuf, source: io::Error },
}

/// A verified and synced snapshot that is not yet at its path. Dropping it removes the file.
pub(crate) struct DownloadedSnapshot {
    file: AtomicFile,
    /// The size of the file, after any compression and encryption.
    pub(crate) size: u64,
    part: PathBuf,
    path: PathBuf,
    saved: Saved,
}

impl DownloadedSnapshot {
    /// Renames the file to its path.
    pub(crate) fn publish(self) -> Result<Saved, SaveError> {
        let Self { mut file, part, path, saved, .. } = self;
        if let Err(source) = file.rename() {
            return Err(SaveError::Rename { part, path, source });
        }
        let directory = parent_of(&path).display();
        let unsynced = file.sync_directory().err().map(|error| format!("{directory}: {error}"));
        Ok(Saved { unsynced, ..saved })
    }
}

impl Client {
    /// Saves a member's database to `path`, and calls `progress` at each step.
    ///
    /// Choose the member with [`Client::at`]. The data goes to `PATH.part` with mode 0600. That
    /// file is verified, synced and then renamed, so `path` never holds a partial snapshot.
    /// If `PATH.part` already exists, the save uses an unnamed file instead.
    /// File writes block the current thread.
    ///
    /// # Errors
    ///
    /// Fails if the download fails, the SHA-256 does not match or the file cannot be written. The
    /// temporary file is then removed.
    pub async fn save_snapshot(
        &self,
        path: &Path,
        mut progress: impl FnMut(Saving<'_>),
    ) -> Result<Saved, SaveError> {
        let recipients = Recipients::default();
        let saved =
            self.download_snapshot(path, None, &recipients, &mut progress).await?.publish()?;
        progress(Saving::Saved);
        Ok(saved)
    }

    /// The first part of [`Client::save_snapshot`], with optional compression and encryption.
    pub(crate) async fn download_snapshot(
        &self,
        path: &Path,
        compression: Option<Compression>,
        recipients: &Recipients,
        mut progress: impl FnMut(Saving<'_>),
    ) -> Result<DownloadedSnapshot, SaveError> {
        let mut part = path.to_owned();
        part.as_mut_os_string().push(".part");
        let mut file = AtomicFile::create_at(path, &part)
            .map_err(|source| SaveError::Create { part: part.clone(), source })?;
        progress(Saving::Created(&part));
        let saved = self
            .stream_encrypted_snapshot(&mut file, &part, compression, recipients, &mut progress)
            .await?;
        sync_all(file.file()).map_err(|source| SaveError::Sync { part: part.clone(), source })?;
        progress(Saving::Synced { bytes: saved.bytes, version: &saved.version });
        let size = file.file().metadata().map(|it| it.len());
        let size = size.map_err(|source| SaveError::Write { part: part.clone(), source })?;
        Ok(DownloadedSnapshot { file, size, part, path: path.to_owned(), saved })
    }

    /// Like [`Client::stream_snapshot`], and encrypts the output if there are recipients.
    pub(crate) async fn stream_encrypted_snapshot(
        &self,
        out: &mut impl Write,
        name: &Path,
        compression: Option<Compression>,
        recipients: &Recipients,
        progress: impl FnMut(Saving<'_>),
    ) -> Result<Saved, SaveError> {
        let write_error = |source| SaveError::Write { part: name.to_owned(), source };
        let mut out = recipients.encrypt(out).map_err(write_error)?;
        let saved = self.stream_snapshot(&mut out, name, compression, progress).await?;
        out.finish().map(|_| saved).map_err(write_error)
    }

    /// Writes a snapshot to `out` and verifies its hash. Error messages refer to `out` as `name`.
    ///
    /// [`SaveError::Refused`] means that nothing was written. After any other error, discard the
    /// output. Compressed output gets its trailer only once the hash is verified.
    pub(crate) async fn stream_snapshot(
        &self,
        out: &mut impl Write,
        name: &Path,
        compression: Option<Compression>,
        mut progress: impl FnMut(Saving<'_>),
    ) -> Result<Saved, SaveError> {
        let write_error = |source| SaveError::Write { part: name.to_owned(), source };
        let mut encoder = SnapshotEncoder::new(compression).map_err(write_error)?;
        let mut messages = self.snapshot();
        let first = messages.next().await;
        if first.as_ref().err().is_none_or(|error| error.status().is_some()) {
            progress(Saving::Opened);
        }
        let mut next = first.map_err(SaveError::Refused)?;
        let mut version = String::new();
        if let Some(first) = &next {
            version.clone_from(&first.version);
            progress(Saving::Fetching);
        }
        let mut verifier = Verifier::default();
        while let Some(message) = next {
            verifier.update(&message.blob);
            encoder.write(&message.blob, out).map_err(write_error)?;
            progress(Saving::Written { bytes: verifier.bytes, left: message.remaining_bytes });
            // Dropping the message first lets the decoder reuse its buffer.
            drop(message);
            next = messages.next().await.map_err(SaveError::Broken)?;
        }
        progress(Saving::Complete);
        let bytes = verifier.finish()?;
        encoder.finish(out).map_err(write_error)?;
        Ok(Saved { bytes, version, unsynced: None })
    }
}
