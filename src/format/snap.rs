//! Reads and writes raft snapshot (`.snap`) files.
//!
//! ```text
//!  snap/0000000000000002-00000000000002ca.snap       term - index
//!       snappb.Snapshot    1 crc   2 data            CRC-32C of data
//!         raftpb.Snapshot  1 data  2 metadata        metadata: conf state, index, term
//!           JSON           {"Root":{..},..}          the v2 store
//! ```
//!
//! [`Snap::read`] decodes a file, and [`list`] classifies the files of a `snap` directory. The
//! newest file is the last by name. Unlike etcd, reading never renames or deletes a file.
//!
//! # Examples
//!
//! Find the WAL entry after which a server would replay, and who voted at that time:
//!
//! ```
//! use std::path::Path;
//! use etcdkit::snap::Snap;
//!
//! let directory = Path::new("tests/fixtures/data-3.6/member/snap");
//! let snap = Snap::read(&directory.join("0000000000000002-00000000000002ca.snap"))?;
//! assert_eq!((snap.term, snap.index), (2, 714));
//! assert_eq!(snap.conf_state.voters, [0x9174365267f7af9]);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

// To write a file, build the JSON with `generate` or `update_membership`, then call `encode` and
// `save`. The file must be durable before its snapshot record is added to the WAL.

#![cfg_attr(
    not(test),
    warn(clippy::indexing_slicing, clippy::unwrap_used, clippy::cast_possible_truncation)
)]

mod store;

pub(crate) mod v2;
pub(crate) mod write;

use std::fmt;
use std::io;
use std::path::{Path, PathBuf};

use crate::base::disk::{self, Image};
use crate::pb::raftpb::ConfState;
use crate::pb::wire::{BYTES, Bad, Wire, conf_state, low_32};

pub(crate) use store::Node;
pub use store::{Attributes, Key, Member, Store};
pub(crate) use v2::{V2Membership, generate, update_membership};
pub(crate) use write::{choose, encode, purge, release_databases, remove_leftovers, save};

/// The reason that a `.snap` file cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{}: {}", file.display(), self.reason())]
    Empty { file: PathBuf },
    /// The file has no data, or a checksum of 0. etcd treats both as an empty snapshot.
    #[error("{}: {}", file.display(), self.reason())]
    NoData { file: PathBuf, length: usize, crc: u32 },
    #[error("{}: {}", file.display(), self.reason())]
    Crc { file: PathBuf, stored: u32, computed: u32, length: usize },
    #[error("{}: {}", file.display(), self.reason())]
    Long { file: PathBuf, length: u64 },
    #[error("{}: {}", file.display(), self.reason())]
    Hollow { file: PathBuf, length: u64 },
    #[error("{}: {}", file.display(), self.reason())]
    Envelope { file: PathBuf, bad: Bad },
    #[error("{}: {}", file.display(), self.reason())]
    Raft { file: PathBuf, bad: Bad },
    #[error(transparent)]
    Corrupt(#[from] disk::Corrupt),
    #[error(transparent)]
    Disk(#[from] disk::Error),
}

impl Error {
    /// Returns the file offset of the problem, if it is known.
    pub fn byte(&self) -> Option<u64> {
        match self {
            Self::Corrupt(corrupt) => Some(corrupt.offset),
            Self::Envelope { bad, .. } => Some(bad.at as u64),
            _ => None,
        }
    }

    /// Returns the message without the path and the offset.
    pub(crate) fn reason(&self) -> String {
        match self {
            Self::Empty { .. } => "the file is empty".to_owned(),
            Self::NoData { length, crc, .. } => {
                format!("the snapshot is empty: {length} bytes of data, checksum {crc:08x}")
            }
            Self::Crc { stored, computed, length, .. } => format!(
                "crc mismatch: stored {stored:08x}, computed {computed:08x} over {length} bytes"
            ),
            Self::Long { length, .. } => format!(
                "expected a snapshot of at most {MAX_FILE_BYTES} bytes, found a file of {length}"
            ),
            Self::Hollow { length, .. } => {
                format!("{length} bytes, most of which are a hole in the file")
            }
            Self::Envelope { bad, .. } => format!("expected a snapshot envelope, found {bad}"),
            Self::Raft { bad, .. } => {
                format!("expected a raft snapshot in the envelope, found {bad}")
            }
            Self::Corrupt(disk::Corrupt { expected, found, .. }) => {
                format!("expected {expected}, found {found}")
            }
            Self::Disk(error) => error.reason(),
        }
    }
}

/// The size limit of a `.snap` file, which is decoded in memory. Real files are smaller, because
/// they hold only the members and the v2 store.
const MAX_FILE_BYTES: u64 = 1 << 32;

/// The term and index in the name of a `.snap` file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct SnapName {
    pub term: u64,
    pub index: u64,
}

impl SnapName {
    /// Parses a name with two numbers of exactly 16 hexadecimal digits, as etcd writes it.
    pub fn parse(name: &str) -> Option<Self> {
        let (term, index) = name.strip_suffix(".snap")?.split_once('-')?;
        Some(Self { term: hex(term)?, index: hex(index)? })
    }
}

impl fmt::Display for SnapName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}-{:016x}.snap", self.term, self.index)
    }
}

fn hex(digits: &str) -> Option<u64> {
    let is_valid = digits.len() == 16 && digits.bytes().all(|byte| byte.is_ascii_hexdigit());
    if is_valid { u64::from_str_radix(digits, 16).ok() } else { None }
}

/// The kind of a file in the `snap` directory, according to its name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FileKind {
    /// A `.snap` file. The value is `None` if the name does not have etcd's format.
    Snap(Option<SnapName>),
    /// A database received from a leader, with the index of its snapshot.
    SnapDb(Option<u64>),
    /// The database.
    Db,
    /// A `.snap` file that etcd renamed because it was unreadable.
    Broken,
    /// The output of an interrupted defragmentation.
    DefragScratch,
    /// A partly received database, or a partly written `.snap` file.
    Partial,
    Other,
}

impl FileKind {
    pub fn of(name: &str) -> Self {
        if name == "db" {
            Self::Db
        } else if name.ends_with(".snap") {
            Self::Snap(SnapName::parse(name))
        } else if let Some(index) = name.strip_suffix(".snap.db") {
            Self::SnapDb(hex(index))
        } else if name.ends_with(".broken") {
            Self::Broken
        } else if name.starts_with("db.tmp") {
            Self::DefragScratch
        } else if name.starts_with("tmp") {
            Self::Partial
        } else {
            Self::Other
        }
    }
}

/// Returns whether `name` ends in `.snap` or `.snap.broken` (etcd's suffix for unreadable files).
pub fn is_named_snap(name: &str) -> bool {
    name.ends_with(".snap") || name.ends_with(".snap.broken")
}

/// Returns whether a file looks like a snapshot envelope: a checksum, then data up to the end of
/// the file.
///
/// # Errors
/// Fails if the file cannot be read.
pub fn has_envelope(image: &dyn Image) -> Result<bool, disk::Error> {
    let head = usize::try_from(image.len()).unwrap_or(usize::MAX).min(32);
    Ok(envelope_length(&image.bytes(0, head)?) == Some(image.len()))
}

/// Returns the length of the `.snap` file that starts with `head`, or `None` if none can.
pub(crate) fn envelope_length(head: &[u8]) -> Option<u64> {
    let mut wire = Wire::new(head);
    let crc = wire.tag().ok()??;
    wire.number(crc).ok()?;
    let data = wire.tag().ok()??;
    let length = wire.varint().ok()?;
    if (crc.number, data.number, data.wire) != (1, 2, BYTES) {
        return None;
    }
    (wire.at() as u64).checked_add(length)
}

/// Lists the files of a `snap` directory, sorted by name. The newest `.snap` is the last one.
pub fn list(directory: &Path) -> io::Result<Vec<(PathBuf, FileKind)>> {
    let mut names = Vec::new();
    for entry in std::fs::read_dir(directory)? {
        names.push(entry?.file_name());
    }
    names.sort();
    Ok(names
        .into_iter()
        .map(|name| (directory.join(&name), FileKind::of(&name.to_string_lossy())))
        .collect())
}

/// A decoded `.snap` file whose checksum is valid.
#[derive(Debug, Clone, PartialEq)]
pub struct Snap {
    pub file: PathBuf,
    pub crc: u32,
    pub index: u64,
    pub term: u64,
    pub conf_state: ConfState,
    /// The v2 store as unparsed JSON.
    data: Vec<u8>,
    /// The file offset of `data`.
    data_at: u64,
}

impl Snap {
    /// Reads and decodes a file.
    pub fn read(path: &Path) -> Result<Self, Error> {
        // Map the file, so that a huge file can be rejected without allocating memory for it.
        let file = disk::open_read_only(path)?;
        let image = disk::image(path, &file, false)?;
        Self::from_image(&*image)
    }

    /// Decodes an open file.
    pub fn from_image(image: &dyn Image) -> Result<Self, Error> {
        let (snap, errors) = Self::decode_leniently(image)?;
        errors.into_iter().next().map_or(Ok(snap), Err)
    }

    /// Decodes as much of a file as possible. A checksum mismatch or an invalid raft message is
    /// returned in the list of errors, and does not fail the call.
    pub(crate) fn decode_leniently(image: &dyn Image) -> Result<(Self, Vec<Error>), Error> {
        let file = || image.path().to_owned();
        if image.len() > MAX_FILE_BYTES {
            return Err(Error::Long { file: file(), length: image.len() });
        }
        if disk::has_large_hole(image, 0, image.len()) {
            return Err(Error::Hollow { file: file(), length: image.len() });
        }
        let length = usize::try_from(image.len()).unwrap_or(usize::MAX);
        let bytes = image.bytes(0, length)?;
        if bytes.is_empty() {
            return Err(Error::Empty { file: file() });
        }
        let (crc, data) = envelope(&bytes).map_err(|bad| Error::Envelope { file: file(), bad })?;
        if data.is_empty() || crc == 0 {
            return Err(Error::NoData { file: file(), length: data.len(), crc });
        }
        let computed = crc32c::crc32c(data);
        let mut errors = Vec::new();
        if computed != crc {
            errors.push(Error::Crc { file: file(), stored: crc, computed, length: data.len() });
        }
        let mut raft = Raft::default();
        errors.extend(raft.merge(data).err().map(|bad| Error::Raft { file: file(), bad }));
        let data_at = offset_in(&bytes, raft.data);
        let index = raft.index;
        let term = raft.term;
        let data = raft.data.to_vec();
        let conf_state = raft.conf_state;
        Ok((Self { file: file(), crc, index, term, conf_state, data, data_at }, errors))
    }

    /// Returns the JSON of the v2 store.
    pub fn json(&self) -> &[u8] {
        &self.data
    }

    /// Decodes the v2 store.
    pub fn store(&self) -> Result<Store, Error> {
        Ok(Store::decode(&self.file, self.data_at, &self.data)?)
    }
}

/// Returns the offset of the subslice `part` in `whole`.
fn offset_in(whole: &[u8], part: &[u8]) -> u64 {
    (part.as_ptr() as usize).saturating_sub(whole.as_ptr() as usize) as u64
}

fn envelope(bytes: &[u8]) -> Result<(u32, &[u8]), Bad> {
    let mut crc = 0;
    let mut data = &[][..];
    let mut wire = Wire::new(bytes);
    while let Some(tag) = wire.tag()? {
        match tag.number {
            1 => crc = low_32(wire.number(tag)?),
            2 => data = wire.bytes(tag)?,
            _ => drop(wire.skip(tag)?),
        }
    }
    Ok((crc, data))
}

/// A `raftpb.Snapshot`.
#[derive(Default)]
struct Raft<'a> {
    data: &'a [u8],
    index: u64,
    term: u64,
    conf_state: ConfState,
}

impl<'a> Raft<'a> {
    fn merge(&mut self, bytes: &'a [u8]) -> Result<(), Bad> {
        let mut wire = Wire::new(bytes);
        while let Some(tag) = wire.tag()? {
            match tag.number {
                1 => self.data = wire.bytes(tag)?,
                2 => self.metadata(wire.bytes(tag)?)?,
                _ => drop(wire.skip(tag)?),
            }
        }
        Ok(())
    }

    fn metadata(&mut self, bytes: &[u8]) -> Result<(), Bad> {
        let mut wire = Wire::new(bytes);
        while let Some(tag) = wire.tag()? {
            match tag.number {
                1 => conf_state(&mut self.conf_state, wire.bytes(tag)?)?,
                2 => self.index = wire.number(tag)?,
                3 => self.term = wire.number(tag)?,
                _ => drop(wire.skip(tag)?),
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::disk::MemoryImage;

    fn field(number: u8, bytes: &[u8]) -> Vec<u8> {
        let length = u8::try_from(bytes.len()).unwrap();
        assert!(length < 0x80);
        [&[number << 3 | 2, length][..], bytes].concat()
    }

    fn read(content: Vec<u8>) -> Result<Snap, Error> {
        Snap::from_image(&MemoryImage { name: "1.snap".into(), content })
    }

    fn sealed(raft: &[u8]) -> Vec<u8> {
        let mut content = vec![0x08];
        let mut crc = crc32c::crc32c(raft);
        while crc >= 0x80 {
            content.push((crc & 0x7f) as u8 | 0x80);
            crc >>= 7;
        }
        content.push(crc as u8);
        content.extend(field(2, raft));
        content
    }

    #[test]
    fn snap_decodes_and_any_damage_is_detected() {
        let metadata = [&field(1, &[8, 7, 0x28, 0])[..], &[0x10, 11, 0x18, 2]].concat();
        let raft = [field(1, b"{}"), field(2, &metadata)].concat();
        let content = sealed(&raft);
        let snap = read(content.clone()).unwrap();
        assert_eq!((snap.index, snap.term, snap.json()), (11, 2, &b"{}"[..]));
        assert_eq!(snap.conf_state.voters, [7]);
        let at = usize::try_from(snap.data_at).unwrap();
        assert_eq!(&content[at..at + 2], b"{}");
        for offset in 0..content.len() {
            let mut flipped = content.clone();
            flipped[offset] ^= 0x01;
            assert!(read(flipped).is_err(), "byte {offset}");
            assert!(read(content[..offset].to_vec()).is_err(), "truncated at {offset}");
        }
    }

    #[test]
    fn empty_data_or_zero_checksum_is_rejected() {
        assert!(matches!(read(Vec::new()), Err(Error::Empty { .. })));
        assert!(matches!(read(vec![8, 1]), Err(Error::NoData { length: 0, crc: 1, .. })));
        let no_crc = field(2, b"data");
        assert!(matches!(read(no_crc), Err(Error::NoData { length: 4, crc: 0, .. })));
    }

    #[test]
    fn file_kind_is_detected_from_the_name() {
        let name = SnapName { term: 2, index: 0x2ca };
        assert_eq!(
            FileKind::of("0000000000000002-00000000000002ca.snap"),
            FileKind::Snap(Some(name))
        );
        assert_eq!(name.to_string(), "0000000000000002-00000000000002ca.snap");
        for (name, kind) in [
            ("2-2ca.snap", FileKind::Snap(None)),
            ("00000000000002ca.snap.db", FileKind::SnapDb(Some(0x2ca))),
            ("x.snap.db", FileKind::SnapDb(None)),
            ("0000000000000002-00000000000002ca.snap.broken", FileKind::Broken),
            ("db", FileKind::Db),
            ("db.tmp.823", FileKind::DefragScratch),
            ("tmp823", FileKind::Partial),
            ("notes", FileKind::Other),
        ] {
            assert_eq!(FileKind::of(name), kind, "{name}");
        }
    }
}
