//! The read-only view of a file that all decoders use.

use std::borrow::Cow;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::Error;

/// The read-only bytes of one file.
///
/// The length is fixed when the file is opened. Only a [`Window`](super::Window) can grow.
pub trait Image: Send + Sync {
    /// Returns the path to use in messages.
    fn path(&self) -> &Path;

    /// Returns the length in bytes.
    fn len(&self) -> u64;

    fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns exactly `length` bytes at `offset`. The range is checked before any allocation.
    fn bytes(&self, offset: u64, length: usize) -> Result<Cow<'_, [u8]>, Error>;

    /// Prefetches the byte at `offset` into the CPU cache, so that several cache misses can
    /// overlap. Returns false if the image is not mapped.
    fn warm(&self, _offset: u64) -> bool {
        false
    }

    /// Returns the first offset at or after `offset` that is not known to be in a hole, or `None`
    /// if the rest of the file is a hole.
    fn data_from(&self, offset: u64) -> Option<u64> {
        Some(offset)
    }

    /// Releases a range from the process's resident memory. The range stays readable.
    fn forget(&self, _offset: u64, _length: u64) {}
}

/// Ranges shorter than this are not checked for holes.
const MIN_SPARSE_CHECK: u64 = 64 << 20;

/// Returns whether a range of at least 64 MiB contains a large hole. A hole of 1 MiB or more is
/// always detected, and one under 512 KiB never is.
///
/// Decoders reject such a range, so that a sparse file cannot cause a huge allocation.
pub(crate) fn has_large_hole(image: &(impl Image + ?Sized), offset: u64, length: u64) -> bool {
    const STEP: u64 = 1 << 19;
    let end = offset.saturating_add(length);
    let mut at = if length < MIN_SPARSE_CHECK { end } else { offset };
    while at < end {
        match image.data_from(at) {
            Some(data) if data - at < STEP => at += STEP,
            _ => return end - at >= STEP,
        }
    }
    false
}

impl<T: Image + ?Sized> Image for Arc<T> {
    fn path(&self) -> &Path {
        (**self).path()
    }

    fn len(&self) -> u64 {
        (**self).len()
    }

    fn bytes(&self, offset: u64, length: usize) -> Result<Cow<'_, [u8]>, Error> {
        (**self).bytes(offset, length)
    }

    fn warm(&self, offset: u64) -> bool {
        (**self).warm(offset)
    }

    fn data_from(&self, offset: u64) -> Option<u64> {
        (**self).data_from(offset)
    }

    fn forget(&self, offset: u64, length: u64) {
        (**self).forget(offset, length);
    }
}

pub(super) fn check_range(
    image: &(impl Image + ?Sized),
    offset: u64,
    length: usize,
) -> Result<(), Error> {
    let wanted = length as u64;
    if offset.checked_add(wanted).is_none_or(|end| end > image.len()) {
        let file = image.path().to_owned();
        let length = image.len();
        return Err(Error::PastEnd { file, length, offset, wanted });
    }
    Ok(())
}

/// An image backed by a vector.
#[derive(Debug, Clone)]
pub struct MemoryImage {
    pub name: PathBuf,
    pub content: Vec<u8>,
}

impl Image for MemoryImage {
    fn path(&self) -> &Path {
        &self.name
    }

    fn len(&self) -> u64 {
        self.content.len() as u64
    }

    fn bytes(&self, offset: u64, length: usize) -> Result<Cow<'_, [u8]>, Error> {
        check_range(self, offset, length)?;
        let start = usize::try_from(offset).expect("offsets inside a vector fit usize");
        Ok(Cow::Borrowed(&self.content[start..start + length]))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn range_past_the_end_is_rejected_without_allocating() {
        let image = MemoryImage { name: "db".into(), content: vec![7; 10] };
        assert_eq!(image.bytes(2, 3).unwrap(), &[7, 7, 7][..]);
        for (offset, length) in [(0, 11), (11, 0), (u64::MAX, 1), (5, usize::MAX)] {
            assert!(matches!(image.bytes(offset, length), Err(Error::PastEnd { .. })));
        }
    }
}
