//! Rejects a long stream that the caller cannot read, before it fills the temporary directory.

use std::io::{Cursor, Read};
use std::path::PathBuf;

use super::InputOptions;
use super::error::ErrorKind;
use super::format::Format;
use super::select::is_raft_file;
use crate::base::disk::MemoryImage;
use crate::base::text::is_utf16;
use crate::base::text::yaml::{self, HEAD_BYTES};
use crate::format::bolt::check::guess_page_size;
use crate::format::data_dir::layout;
use crate::format::{snap, wal};

/// Checks the first MiB of `stream`, and returns a reader that still yields every byte.
///
/// `name` is the file name of the content.
pub(super) fn check(
    mut stream: impl Read,
    name: PathBuf,
    options: &InputOptions,
) -> Result<impl Read, ErrorKind> {
    let mut head = MemoryImage { name, content: Vec::new() };
    stream.by_ref().take(HEAD_BYTES).read_to_end(&mut head.content)?;
    // Accept any shorter stream. Its reader says what is wrong with it.
    if head.content.len() as u64 == HEAD_BYTES
        && !options.accepts_unknown
        && !has_known_signature(&head)
    {
        if !options.accepts_json || !is_text(&head.content) {
            return Err(ErrorKind::NoSignature);
        }
        yaml::check_head(&head.content).map_err(ErrorKind::NoKeyFile)?;
    }
    Ok(Cursor::new(head.content).chain(stream))
}

/// Returns whether `head` starts an archive or one of etcd's files, which may be damaged.
fn has_known_signature(head: &MemoryImage) -> bool {
    // Accept any content under one of etcd's file names, because the readers go by that name.
    let has_etcd_name = head.name.ends_with(layout::DATABASE_NAME) || is_raft_file(&head.name);
    has_etcd_name
        || !matches!(Format::detect(&head.content), Format::Other | Format::Foreign(_))
        || matches!(wal::has_segment_header(head), Ok(true))
        || snap::envelope_length(&head.content).is_some()
        || matches!(guess_page_size(head), Ok((_, 1..)))
}

fn is_text(head: &[u8]) -> bool {
    if is_utf16(head) {
        return true;
    }
    !head.contains(&0) && !head.trim_ascii().is_empty()
}
