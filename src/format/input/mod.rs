//! Turns a backup, in whatever form it is stored, into a path that the readers can open.
//!
//! ```text
//!  file or pipe -> age -> gzip | zstd | xz -> tar | zip -> snapshot, data directory, .wal or .snap
//! ```
//!
//! Each step is optional and is detected by content. Plain files and directories are used in
//! place. Everything else is unpacked into a private temporary directory. Only regular files and
//! directories are created there, so an archive cannot redirect a write with a link.
//!
//! A stream that has no known signature in its first MiB is refused before it is stored. A leaf page
//! counts as a signature, so a database that has lost both meta pages still reaches its reader.
//!
//! A directory that holds one snapshot, and is not part of a data directory, means that snapshot.
//! The output of `etcdctl backup` does not count as a data directory, because it has no v3 keys.
//!
//! A file that ends in a valid SHA-256 never gets a WAL. If such a file was copied over a member's
//! database, the keys of that data directory are those of the file.

mod archive;
mod bundle;
mod compression;
pub(crate) mod encryption;
mod error;
mod extract;
mod format;
mod gardener;
mod open;
mod scratch;
mod select;
mod signature;
mod text;
mod v2_backup;

pub(crate) use crate::base::text::{decode_text, to_utf8};
pub(crate) use bundle::Bundle;
pub(crate) use compression::decompress;
pub(crate) use error::Error;
pub(crate) use open::{
    HistoryRetention, InputOptions, InputSubject, SeparateWal, UnpackedInput, open, open_fetched,
};
pub(crate) use scratch::Scratch;
pub(crate) use select::{is_backup, is_blank, is_named_snapshot, may_be_backup};
pub(crate) use text::{NotText, TextContent, open_text};
