//! Segment files: their names, which of them belong to a log, and opening them read-only.

use std::borrow::Cow;
use std::fmt;
use std::io;
use std::ops::Range;
use std::path::{Path, PathBuf};

use crate::base::disk::{self, Image};

use super::frame::{RecordKind, plausible};

/// The size that etcd preallocates for a segment, and at which it closes that segment.
pub(crate) const SEGMENT_BYTES: u64 = 64_000_000;

/// The reason that a log's segments cannot be opened.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{}: {source}", folder.display())]
    Folder { folder: PathBuf, source: io::Error },
    #[error("{}: no WAL segment", folder.display())]
    NoSegment { folder: PathBuf },
    #[error("{}: no WAL segment begins at or before index {index}", folder.display())]
    NotFound { folder: PathBuf, index: u64 },
    /// The sequence numbers have a gap. `from` is the position in [`Listing::segments`] of the
    /// first segment that the replay needs.
    #[error("{}: WAL segments are missing: {after} is followed by {next}", folder.display())]
    Missing { folder: PathBuf, from: usize, after: SegmentName, next: SegmentName },
    #[error(transparent)]
    Disk(#[from] disk::Error),
}

impl Error {
    /// Returns the directory, if the error means that it does not exist or has no segments.
    pub fn without_log(&self) -> Option<&Path> {
        match self {
            Self::NoSegment { folder } => Some(folder),
            Self::Folder { folder, source } if source.kind() == std::io::ErrorKind::NotFound => {
                Some(folder)
            }
            _ => None,
        }
    }
}

/// The two numbers in a segment's file name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct SegmentName {
    pub sequence: u64,
    /// One more than the index of the last entry written before this segment was created.
    pub index: u64,
}

impl SegmentName {
    /// Parses a name as etcd does: two hexadecimal numbers of up to 16 digits, separated by a dash
    /// and followed by `.wal`.
    pub fn parse(name: &str) -> Option<Self> {
        let number = |text: &str| {
            let digits = text.bytes().take(16).take_while(u8::is_ascii_hexdigit).count();
            let (digits, rest) = text.split_at_checked(digits)?;
            Some((u64::from_str_radix(digits, 16).ok()?, rest.to_owned()))
        };
        let (sequence, rest) = number(name)?;
        let (index, rest) = number(rest.strip_prefix('-')?)?;
        (rest.starts_with(".wal") && rest.ends_with(".wal")).then_some(Self { sequence, index })
    }
}

impl fmt::Display for SegmentName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}-{:016x}.wal", self.sequence, self.index)
    }
}

/// Returns whether `name` is the file name of a segment, or of the backup that a repair leaves.
pub fn is_named_segment(name: &str) -> bool {
    name.ends_with(".wal") || name.ends_with(".wal.broken")
}

/// Returns whether a file has the extension of a segment, whatever the rest of its name is.
pub(crate) fn has_segment_extension(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == "wal")
}

/// Returns whether a directory has a `.wal` file. A directory that does not exist has none.
///
/// # Errors
/// Fails if the directory cannot be listed for another reason.
pub(crate) fn has_segments(directory: &Path) -> io::Result<bool> {
    match std::fs::read_dir(directory) {
        Ok(entries) => Ok(entries.flatten().any(|entry| has_segment_extension(&entry.path()))),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
        Err(error) => Err(error),
    }
}

/// Returns whether a file begins with a crc record, as every segment does.
///
/// # Errors
/// Fails if the file cannot be read.
pub fn has_segment_header(image: &dyn Image) -> Result<bool, disk::Error> {
    let head = usize::try_from(image.len()).unwrap_or(usize::MAX).min(32);
    let found = plausible(&image.bytes(0, head)?, image.len());
    Ok(found.is_some_and(|(_, kind)| kind == RecordKind::Crc))
}

/// The files in a WAL directory, sorted by name. For etcd's names, this is sequence order.
#[derive(Debug, Clone)]
pub struct Listing {
    pub folder: PathBuf,
    pub segments: Vec<(SegmentName, PathBuf)>,
    /// The files that are not segments, such as etcd's preallocated `.tmp` files.
    pub ignored: Vec<PathBuf>,
}

impl Listing {
    pub fn read(folder: &Path) -> Result<Self, Error> {
        let failed = |source| Error::Folder { folder: folder.to_owned(), source };
        let mut names = Vec::new();
        for entry in std::fs::read_dir(folder).map_err(failed)? {
            names.push(entry.map_err(failed)?.file_name());
        }
        names.sort();
        let mut segments = Vec::new();
        let mut ignored = Vec::new();
        for name in names {
            match name.to_str().and_then(SegmentName::parse) {
                Some(parsed) => segments.push((parsed, folder.join(&name))),
                None => ignored.push(folder.join(&name)),
            }
        }
        Ok(Self { folder: folder.to_owned(), segments, ignored })
    }

    /// Returns the range of segments that a replay after `index` needs.
    ///
    /// The range starts at the last segment whose name has an index of at most `index`, and runs to
    /// the end. Its sequence numbers must be consecutive.
    pub fn select(&self, index: u64) -> Result<Range<usize>, Error> {
        let folder = || self.folder.clone();
        if self.segments.is_empty() {
            return Err(Error::NoSegment { folder: folder() });
        }
        let Some(first) = self.segments.iter().rposition(|(name, _)| name.index <= index) else {
            return Err(Error::NotFound { folder: folder(), index });
        };
        let chosen = self.segments.get(first..).unwrap_or_default();
        for ((after, _), (next, _)) in chosen.iter().zip(chosen.iter().skip(1)) {
            // Like etcd, allow a gap after sequence number 0.
            if after.sequence != 0 && after.sequence.checked_add(1) != Some(next.sequence) {
                let after = *after;
                let next = *next;
                return Err(Error::Missing { folder: folder(), from: first, after, next });
            }
        }
        Ok(first..self.segments.len())
    }
}

/// One open segment.
pub struct Segment {
    pub name: SegmentName,
    image: Box<dyn Image>,
}

impl fmt::Debug for Segment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Segment({}, {} bytes)", self.path().display(), self.image.len())
    }
}

impl Segment {
    pub fn new(name: SegmentName, image: Box<dyn Image>) -> Self {
        Self { name, image }
    }

    pub fn path(&self) -> &Path {
        self.image.path()
    }

    pub fn image(&self) -> &dyn Image {
        &*self.image
    }

    pub(crate) fn into_image(self) -> Box<dyn Image> {
        self.image
    }
}

/// Stands in for a segment that could not be opened. Every read returns the original error.
struct Unreadable {
    path: PathBuf,
    kind: io::ErrorKind,
    message: String,
}

impl Unreadable {
    fn new(path: &Path, error: &disk::Error) -> Self {
        let (kind, message) = match error {
            disk::Error::Directory { .. } => {
                (io::ErrorKind::IsADirectory, "is a directory, not a file".to_owned())
            }
            disk::Error::Io { source, .. } => (source.kind(), source.to_string()),
            other => (io::ErrorKind::Other, other.to_string()),
        };
        Self { path: path.to_owned(), kind, message }
    }
}

impl Image for Unreadable {
    fn path(&self) -> &Path {
        &self.path
    }

    /// Returns the size of one length field, so that a cursor attempts a read and gets the error.
    fn len(&self) -> u64 {
        8
    }

    fn bytes(&self, _offset: u64, _length: usize) -> Result<Cow<'_, [u8]>, disk::Error> {
        let source = io::Error::new(self.kind, self.message.clone());
        Err(disk::Error::Io { file: self.path.clone(), source })
    }
}

/// Selects whether segments are memory-mapped or read with `pread`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Access {
    Mapped,
    Positioned,
}

/// Opens a segment file. The last segment is never mapped, because a running server truncates it at
/// a rotation, and reading a map past the end of its file raises SIGBUS.
fn open_segment(path: &Path, access: Access, last: bool) -> Result<Box<dyn Image>, disk::Error> {
    let file = disk::open_read_only(path)?;
    disk::image(path, &file, access == Access::Positioned || last)
}

/// The open segments of a log, in order. No lock is taken and nothing is written.
#[derive(Debug)]
pub struct Wal {
    segments: Vec<Segment>,
}

impl Wal {
    /// Creates a log from segments that are already open.
    pub fn new(segments: Vec<Segment>) -> Self {
        Self { segments }
    }

    /// Opens the segments in the range `part` of a listing.
    pub fn open(listing: &Listing, part: Range<usize>, access: Access) -> Result<Self, Error> {
        let chosen = listing.segments.get(part).unwrap_or_default();
        let mut segments = Vec::with_capacity(chosen.len());
        for (position, (name, path)) in chosen.iter().enumerate() {
            let image = open_segment(path, access, position + 1 == chosen.len())?;
            segments.push(Segment::new(*name, image));
        }
        Ok(Self { segments })
    }

    /// Opens every segment of a listing. A segment that cannot be opened, such as a directory or a
    /// FIFO, is included and fails when it is read.
    pub fn open_each(listing: &Listing, access: Access) -> Self {
        let count = listing.segments.len();
        let mut segments = Vec::new();
        for (position, (name, path)) in listing.segments.iter().enumerate() {
            let image = match open_segment(path, access, position + 1 == count) {
                Ok(image) => image,
                // A running server purged the segment after it was listed.
                Err(_) if path.symlink_metadata().is_err() => continue,
                Err(error) => Box::new(Unreadable::new(path, &error)),
            };
            segments.push(Segment::new(*name, image));
        }
        Self { segments }
    }

    pub fn segments(&self) -> &[Segment] {
        &self.segments
    }

    pub(crate) fn into_segments(self) -> Vec<Segment> {
        self.segments
    }

    /// Returns the path of the segment at the given index.
    pub fn path(&self, segment: usize) -> &Path {
        self.segments.get(segment).map_or(Path::new(""), Segment::path)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failed_listing_differs_from_a_directory_without_segments() {
        let directory = tempfile::tempdir().unwrap();
        let path = |name: &str| directory.path().join(name);
        std::fs::write(path("0.tmp"), "").unwrap();
        assert!(!has_segments(directory.path()).unwrap());
        assert!(!has_segments(&path("missing")).unwrap());
        assert!(has_segments(&path("0.tmp")).is_err());
        std::fs::write(path("copy.wal"), "").unwrap();
        assert!(has_segments(directory.path()).unwrap());
    }

    #[test]
    fn segment_names_parse_as_in_etcd() {
        let name = SegmentName { sequence: 1, index: 0x3a8 };
        assert_eq!(name.to_string(), "0000000000000001-00000000000003a8.wal");
        assert_eq!(SegmentName::parse(&name.to_string()), Some(name));
        assert_eq!(SegmentName::parse("1-3A8.wal"), Some(name));
        for invalid in [
            "0.tmp",
            "0000000000000001-00000000000003a8.wal.broken",
            "0000000000000001.wal",
            "-1.wal",
            "1-.wal",
            "00000000000000001-0.wal",
            "é-0.wal",
        ] {
            assert_eq!(SegmentName::parse(invalid), None, "{invalid}");
        }
    }

    fn listing(names: &[(u64, u64)]) -> Listing {
        let segments = names
            .iter()
            .map(|&(sequence, index)| {
                let name = SegmentName { sequence, index };
                (name, PathBuf::from(name.to_string()))
            })
            .collect();
        Listing { folder: "wal".into(), segments, ignored: Vec::new() }
    }

    #[test]
    fn a_reader_starts_at_the_last_segment_not_above_its_index() {
        let listing = listing(&[(0, 0), (1, 76), (2, 147)]);
        for (index, first) in [(0, 0), (75, 0), (76, 1), (147, 2), (u64::MAX, 2)] {
            assert_eq!(listing.select(index).unwrap(), first..3);
        }
        let purged = super::tests::listing(&[(4, 50), (6, 70)]);
        assert!(matches!(purged.select(49), Err(Error::NotFound { index: 49, .. })));
        assert!(matches!(purged.select(60), Err(Error::Missing { from: 0, .. })));
        assert_eq!(purged.select(70).unwrap(), 1..2);
        assert!(matches!(super::tests::listing(&[]).select(0), Err(Error::NoSegment { .. })));
    }
}
