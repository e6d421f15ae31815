//! Writes the snapshot. It gets its name only when it is complete and durable.

use std::io::ErrorKind;
use std::path::Path;

use crate::base::disk::{self, AtomicFile, OnDisk, Open, Storage, Unsynced, parent_of};
use crate::format::bolt::trailer::digest;
use crate::format::data_dir::DataDir;
use crate::recovery::Error;
use crate::recovery::buckets::Buckets;
use crate::recovery::rows::Table;
use crate::recovery::scratch::{temporary_file, write_database, write_row};

/// Fails early if `out` exists, cannot be created, or would change the input directory.
pub(super) fn check_destination(out: &Path, input: Option<&DataDir>) -> Result<(), Error> {
    if out.symlink_metadata().is_ok() {
        return Err(Error::OutputExists(out.to_owned()));
    }
    let parent = parent_of(out)
        .canonicalize()
        .map_err(|source| Error::Output { path: out.to_owned(), source })?;
    let contains_out =
        |directory: &Path| directory.canonicalize().is_ok_and(|path| parent.starts_with(path));
    if input
        .is_some_and(|input| contains_out(parent_of(&input.snap())) || contains_out(input.wal()))
    {
        return Err(Error::OutputInsideInput(out.to_owned()));
    }
    temporary_file(parent_of(out)).map(drop)
}

pub(super) fn write_snapshot(
    table: &Table<'_>,
    buckets: &Buckets,
    out: &Path,
) -> Result<(), Error> {
    let failed = |source| Error::Output { path: out.to_owned(), source };
    let (output, temporary) = AtomicFile::create_named(out, AtomicFile::PRIVATE).map_err(failed)?;
    let file = Unsynced(OnDisk::default()).open(&temporary, Open::Write)?;
    write_database(&file, buckets, |bulk| {
        table.rows.iter().try_for_each(|row| write_row(bulk, table, row))
    })?;
    let length = file.length()?;
    let image = file.window(length)?;
    // Sync on another thread, so that the disk writes the pages while they are hashed.
    let (hash, synced) = std::thread::scope(|scope| {
        let sync =
            std::thread::Builder::new().spawn_scoped(scope, || disk::sync_data(output.file()));
        (digest(&image, length), sync.ok().and_then(|thread| thread.join().ok()))
    });
    synced.transpose().map_err(failed)?;
    file.write_at(&hash?, length)?;
    output.keep_existing().commit().map_err(|error| match error.kind() {
        ErrorKind::AlreadyExists => Error::OutputExists(out.to_owned()),
        _ => failed(error),
    })
}
