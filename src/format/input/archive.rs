//! Walks the entries of tar and zip archives.

use std::cell::Cell;
use std::ffi::OsStr;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read};
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};

use tar::EntryType;
use zip::result::ZipError;

use super::error::ErrorKind;
use super::extract::Extractor;
use super::format::TAR_BLOCK;
use super::open::ProgressReader;

/// The limit on one tar entry's long name, extended headers and sparse map, which stay in memory.
const MAX_HEADER_BYTES: u64 = 16 << 20;

pub(super) fn extract_zip(file: File, extractor: &mut Extractor<'_>) -> Result<(), ErrorKind> {
    let reader = BufReader::new(ProgressReader::new(file, extractor.progress));
    let mut archive = zip::ZipArchive::new(reader).map_err(|error| match error {
        // The index is at the end of the file, so an interrupted download has none.
        ZipError::InvalidArchive(reason) if reason.contains("EOCD") => ErrorKind::Truncated,
        error => zip_error(error),
    })?;
    for index in 0..archive.len() {
        let mut entry = archive.by_index(index).map_err(zip_error)?;
        // Some Windows tools write backslashes.
        let name = entry.name().map_err(zip_error)?.replace('\\', "/");
        let Some(path) = extractor.admit(Path::new(&name), entry.size())? else { continue };
        if entry.is_symlink() {
            extractor.links.insert(path);
        } else if name.ends_with('/') {
            extractor.create_directory(&path)?;
        } else if !zip::SUPPORTED_COMPRESSION_METHODS.contains(&entry.compression()) {
            // Name the cause now, because a read would fail as if the entry were corrupt.
            return Err(ErrorKind::Unsupported(format!("the compression method of {name:?}")));
        } else {
            extractor.write_file(&path, &mut entry)?;
        }
    }
    Ok(())
}

fn zip_error(error: ZipError) -> ErrorKind {
    match error {
        ZipError::Io(error) => error.into(),
        ZipError::InvalidArchive(_) => ErrorKind::Corrupt(error.to_string()),
        ZipError::UnsupportedArchive(feature) => ErrorKind::Unsupported(feature.to_owned()),
        _ => ErrorKind::Unsupported(error.to_string()),
    }
}

pub(super) fn extract_tar(
    stream: &mut dyn Read,
    extractor: &mut Extractor<'_>,
) -> Result<(), ErrorKind> {
    let allowance = Cell::new(MAX_HEADER_BYTES);
    let mut archive = tar::Archive::new(TarStream { inner: stream, allowance: &allowance });
    for entry in archive.entries()? {
        let mut entry = entry?;
        allowance.set(u64::MAX);
        extract_tar_entry(&mut entry, extractor)?;
        extractor.discard(&mut entry)?;
        allowance.set(MAX_HEADER_BYTES);
    }
    // A decompressor verifies its checksum only at the end of the stream.
    extractor.discard(archive.into_inner().inner)
}

fn extract_tar_entry(
    entry: &mut tar::Entry<'_, TarStream<'_>>,
    extractor: &mut Extractor<'_>,
) -> Result<(), ErrorKind> {
    let kind = entry.header().entry_type();
    let is_file = matches!(kind, EntryType::Regular | EntryType::Continuous | EntryType::GNUSparse);
    let sparse = if is_file { pax_sparse_header(entry)? } else { None };
    let (name, size) = match &sparse {
        Some(header) => header.clone(),
        None => (entry.path()?.into_owned(), entry.size()),
    };
    let Some(path) = extractor.admit(&name, size)? else { return Ok(()) };
    if kind.is_symlink() || kind.is_hard_link() {
        extractor.links.insert(path);
    } else if kind.is_dir() || name.as_os_str().as_bytes().ends_with(b"/") {
        extractor.create_directory(&path)?;
    } else if sparse.is_some() {
        extract_pax_sparse(&mut BufReader::new(entry), &path, size, extractor)?;
    } else if is_file {
        extractor.write_file(&path, entry)?;
    }
    Ok(())
}

/// Returns the real name and size of a sparse file in the PAX 1.0 format.
///
/// bsdtar stores preallocated WAL segments this way by default, and the `tar` crate does not
/// expand them.
fn pax_sparse_header(
    entry: &mut tar::Entry<'_, TarStream<'_>>,
) -> Result<Option<(PathBuf, u64)>, ErrorKind> {
    let mut name = None;
    let mut size = None;
    // The parser rejects binary values that contain a newline. Those are extended attributes.
    for extension in entry.pax_extensions()?.into_iter().flatten().flatten() {
        let value = extension.value_bytes();
        match extension.key_bytes() {
            b"GNU.sparse.name" => name = Some(PathBuf::from(OsStr::from_bytes(value))),
            b"GNU.sparse.realsize" => size = Some(sparse_number(value)?),
            b"GNU.sparse.size" => {
                return Err(ErrorKind::Unsupported("PAX sparse format 0.x".to_owned()));
            }
            _ => {}
        }
    }
    Ok(name.zip(size))
}

/// Expands a PAX 1.0 sparse file. Each number is a line of decimal text.
///
/// ```text
///  count | offset, length | ... | padding to 512 bytes | the data of each extent
/// ```
fn extract_pax_sparse(
    content: &mut impl BufRead,
    path: &Path,
    size: u64,
    extractor: &mut Extractor<'_>,
) -> Result<(), ErrorKind> {
    let mut map = content.by_ref().take(MAX_HEADER_BYTES);
    let mut next_number = || {
        let mut line = Vec::new();
        map.read_until(b'\n', &mut line)?;
        sparse_number(&line)
    };
    let mut extents = Vec::new();
    for _ in 0..next_number()? {
        extents.push((next_number()?, next_number()?));
    }
    let map_length = MAX_HEADER_BYTES - map.limit();
    let padding = map_length.next_multiple_of(TAR_BLOCK as u64) - map_length;
    extractor.discard(&mut content.by_ref().take(padding))?;

    let file = extractor.create_file(path)?;
    for (offset, length) in extents {
        if offset.saturating_add(length) > size
            || extractor.write_at(&file, offset, &mut content.by_ref().take(length))? < length
        {
            return Err(invalid_sparse_map());
        }
    }
    extractor.set_length(&file, size)
}

fn sparse_number(text: &[u8]) -> Result<u64, ErrorKind> {
    String::from_utf8_lossy(text).trim_end().parse().map_err(|_| invalid_sparse_map())
}

fn invalid_sparse_map() -> ErrorKind {
    ErrorKind::Corrupt("invalid sparse file map".to_owned())
}

/// Adds two checks that the `tar` crate lacks: the archive must reach its end marker, and headers
/// must fit in `allowance`.
struct TarStream<'a> {
    inner: &'a mut dyn Read,
    allowance: &'a Cell<u64>,
}

impl Read for TarStream<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if buffer.is_empty() {
            return Ok(0);
        }
        let count = self.inner.read(buffer)?;
        if count == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        let left = self.allowance.get().checked_sub(count as u64);
        self.allowance.set(left.ok_or_else(|| io::Error::other("a tar header exceeds 16 MiB"))?);
        Ok(count)
    }
}
