//! Reads and computes a snapshot's trailer, the SHA-256 hash that follows the database.
//!
//! ```text
//!  | database: a multiple of 512 bytes | SHA-256 of the database: 32 bytes |
//! ```

use crate::base::disk::{Error, Image};
use crate::base::sha256::Sha256;

pub(crate) const LENGTH: u64 = 32;
/// The number of bytes hashed at a time, chosen to fit in the CPU cache.
const CHUNK: usize = 128 << 10;

/// Returns the offset of the trailer, if a file of this length has one.
pub(crate) fn offset(file_length: u64) -> Option<u64> {
    (file_length % 512 == LENGTH).then(|| file_length - LENGTH)
}

pub(crate) fn read(image: &dyn Image) -> Result<Option<[u8; 32]>, Error> {
    let Some(offset) = offset(image.len()) else { return Ok(None) };
    Ok(image.bytes(offset, 32)?.first_chunk().copied())
}

/// Returns whether the stored hash is correct, or `None` if the file has none.
pub(crate) fn matches(image: &dyn Image) -> Result<Option<bool>, Error> {
    let Some(length) = offset(image.len()) else { return Ok(None) };
    Ok(Some(read(image)? == Some(digest(image, length)?)))
}

pub(crate) fn digest(image: &dyn Image, length: u64) -> Result<[u8; 32], Error> {
    digest_growing([length], |offset, count| image.bytes(offset, count))
}

/// Hashes a file that is still being written. `lengths` yields the file's length as it grows.
///
/// `read` takes an offset and a count, and must return exactly that many bytes.
pub(crate) fn digest_growing<B: AsRef<[u8]>>(
    lengths: impl IntoIterator<Item = u64>,
    mut read: impl FnMut(u64, usize) -> Result<B, Error>,
) -> Result<[u8; 32], Error> {
    let mut hash = Sha256::new();
    let mut offset = 0;
    for length in lengths {
        while offset < length {
            let count = usize::try_from(length - offset).unwrap_or(CHUNK).min(CHUNK);
            hash.update(read(offset, count)?);
            offset += count as u64;
        }
    }
    Ok(hash.finalize())
}
