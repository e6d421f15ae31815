//! Identifies a file by its first bytes.

use std::io::{self, Read};

use crate::format::bolt::Meta;

/// The offset of the second meta page at the usual page size.
const SECOND_META: usize = 4096;
pub(super) const TAR_BLOCK: usize = 512;
/// The starts of a binary and of an armored age file.
const AGE_PREFIXES: [&[u8]; 2] = [b"age-encryption.org/", b"-----BEGIN AGE"];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Format {
    Database,
    Age,
    Gzip,
    Zstd,
    Xz,
    Zip,
    Tar,
    Foreign(&'static Foreign),
    /// Left to the readers: a WAL segment, a `.snap` file or a damaged database.
    Other,
}

/// A kind of file that is often mistaken for a readable backup.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Foreign {
    /// Matched without regard to case, after any byte order mark and white space.
    prefixes: &'static [&'static [u8]],
    pub(super) description: &'static str,
    pub(super) hint: &'static str,
    /// The file can hold a backup that this program cannot read.
    pub(super) may_be_backup: bool,
}

const FAILED_DOWNLOAD: &str =
    "a download probably saved an error page; read the file, then check the URL and credentials";

static FOREIGN: [Foreign; 10] = [
    Foreign {
        prefixes: &[b"<!doctype html", b"<html", b"<head", b"<body", b"<a href", b"<!--"],
        description: "an HTML page, not etcd data",
        hint: FAILED_DOWNLOAD,
        may_be_backup: false,
    },
    Foreign {
        prefixes: &[b"<?xml", b"<error"],
        description: "an XML document, not etcd data",
        hint: FAILED_DOWNLOAD,
        may_be_backup: false,
    },
    Foreign {
        prefixes: &[b"{\"", b"{ \"", b"{\n ", b"{\r\n"],
        description: "a JSON document, not a snapshot",
        hint: "load an export with `ekctl import`; if it is an error response, repeat the download",
        may_be_backup: false,
    },
    Foreign {
        prefixes: &[b"[{\"etcdEvent\""],
        description: "a Gardener delta, which holds only the events after a full snapshot",
        hint: "read the Full-* file, or apply the deltas with Gardener's `etcdbrctl restore`",
        may_be_backup: false,
    },
    Foreign {
        prefixes: &[b"version https://git-lfs."],
        description: "a Git LFS pointer, not etcd data",
        hint: "run `git lfs pull` to fetch the file",
        may_be_backup: true,
    },
    Foreign {
        prefixes: &[b"SQLite format 3\0"],
        description: "a SQLite database, not etcd data",
        hint: "k3s uses SQLite unless it runs with --cluster-init; open this file with `sqlite3`",
        may_be_backup: false,
    },
    Foreign {
        prefixes: &[b"-----BEGIN PGP", b"Salted__"],
        description: "encrypted",
        hint: "decrypt it into a pipe, and pass `-` as the file name",
        may_be_backup: true,
    },
    Foreign {
        prefixes: &[b"BZh"],
        description: "compressed with bzip2, which is not supported",
        hint: "pipe it through `bzip2 -dc`, and pass `-` as the file name",
        may_be_backup: true,
    },
    Foreign {
        prefixes: &[b"\x04\x22\x4d\x18"],
        description: "compressed with LZ4, which is not supported",
        hint: "pipe it through `lz4 -dc`, and pass `-` as the file name",
        may_be_backup: true,
    },
    Foreign {
        prefixes: &[b"7z\xbc\xaf\x27\x1c"],
        description: "a 7-Zip archive, which is not supported",
        hint: "unpack it with `7z x` first",
        may_be_backup: true,
    },
];

pub(super) static SERVER_LOG: Foreign = Foreign {
    prefixes: &[],
    description: "a server log, not etcd data",
    hint: "read it with `ekutl logs`",
    may_be_backup: false,
};

static BIG_ENDIAN: Foreign = Foreign {
    prefixes: &[],
    description: "a big-endian database, which is not supported",
    hint: "start etcd on it on a big-endian machine such as s390x, then run `ekctl export`",
    may_be_backup: true,
};

impl Format {
    pub(super) fn is_json(self) -> bool {
        matches!(self, Self::Foreign(foreign) if foreign.prefixes.contains(&&b"{\""[..]))
    }

    pub(super) fn detect(head: &[u8]) -> Self {
        if is_tar_header(head) {
            return Self::Tar;
        }
        // A database stays readable when something else has overwritten its first page.
        let is_meta = |offset: usize| head.get(offset..).is_some_and(|at| Meta::read(at).is_ok());
        if is_meta(0) || is_meta(SECOND_META) {
            return Self::Database;
        }
        if AGE_PREFIXES.iter().any(|prefix| head.starts_with(prefix)) {
            return Self::Age;
        }
        match head {
            [0x1f, 0x8b, 0x08, ..] => Self::Gzip,
            // The second pattern is a skippable frame, which pzstd writes first.
            [0x28, 0xb5, 0x2f, 0xfd, ..] | [0x50..=0x5f, 0x2a, 0x4d, 0x18, ..] => Self::Zstd,
            [0xfd, b'7', b'z', b'X', b'Z', 0, ..] => Self::Xz,
            [b'P', b'K', 3, 4, ..] | [b'P', b'K', 5, 6, ..] => Self::Zip,
            _ => foreign(head).map_or(Self::Other, Self::Foreign),
        }
    }
}

/// Detects the format of a stream, and returns a reader that still yields every byte.
pub(super) fn peek<R: Read>(mut reader: R) -> io::Result<(Format, impl Read)> {
    let mut head = Vec::new();
    (&mut reader).take((SECOND_META + Meta::SIZE) as u64).read_to_end(&mut head)?;
    Ok((Format::detect(&head), io::Cursor::new(head).chain(reader)))
}

/// Tests the header checksum, because the oldest tar format has no magic number.
fn is_tar_header(head: &[u8]) -> bool {
    let Some(block) = head.get(..TAR_BLOCK) else { return false };
    let mut header = tar::Header::from_byte_slice(block).clone();
    let Ok(stored) = header.cksum() else { return false };
    header.set_cksum();
    header.cksum().is_ok_and(|computed| computed == stored)
}

fn foreign(head: &[u8]) -> Option<&'static Foreign> {
    if matches!(head.get(16..20), Some([0xed, 0x0c, 0xda, 0xed])) {
        return Some(&BIG_ENDIAN);
    }
    let text = head.strip_prefix(b"\xef\xbb\xbf").unwrap_or(head).trim_ascii_start();
    // The second field tells zap's records from a JSON file of keys.
    if text.starts_with(b"{\"level\":\"") && text.windows(7).take(20).any(|it| it == b"\",\"ts\":")
    {
        return Some(&SERVER_LOG);
    }
    let starts_with = |prefix: &&[u8]| {
        text.get(..prefix.len()).is_some_and(|start| start.eq_ignore_ascii_case(prefix))
    };
    FOREIGN.iter().find(|foreign| foreign.prefixes.iter().any(starts_with))
}
