//! The flag and the hints of the commands that read a key file.

use crate::keys::key_file::export::ReadError;
use crate::keys::key_file::seed::{KeyFile, Verify};

// A doc comment here would replace the description of each command that flattens these flags.
#[derive(Debug, Clone, Copy, Default, clap::Args)]
pub(crate) struct ChecksumArgs {
    /// Accept an edited export: do not check its record count and checksum
    #[arg(long)]
    skip_checksum: bool,
}

impl ChecksumArgs {
    /// Returns `default` unless the flag was given.
    pub(crate) fn verify(&self, default: Verify) -> Verify {
        if self.skip_checksum { Verify::Never } else { default }
    }
}

/// Returns a reason and a hint if `file` is a map with the name of a snapshot.
///
/// A failed download can save an error message such as `{"error":"expired"}`, which is a valid map.
pub(crate) fn misnamed_map(file: &KeyFile, name: &str) -> Option<(&'static str, &'static str)> {
    (is_map_without_extension(file, name) && has_extension(name, &["db", "snap", "snapshot"]))
        .then_some((
            "is a JSON or YAML document, not a snapshot",
            "a failed download can save an error message; name a map of keys *.yaml or *.json",
        ))
}

/// Returns whether neither the name nor the keys of a map suggest that it is meant as one.
pub(crate) fn may_be_error_message(file: &KeyFile, name: &str) -> bool {
    is_map_without_extension(file, name)
        && !file.pairs().any(|pair| pair.is_ok_and(|pair| pair.key.contains(&b'/')))
}

fn is_map_without_extension(file: &KeyFile, name: &str) -> bool {
    matches!(file, KeyFile::Document(_)) && !has_extension(name, &["json", "yaml", "yml"])
}

/// Tests every extension, because a name can end in `.db.gz`.
fn has_extension(name: &str, extensions: &[&str]) -> bool {
    let file_name = name.rsplit('/').next().unwrap_or(name);
    file_name.split('.').skip(1).any(|part| extensions.contains(&part))
}

/// Returns the next step for a key file that cannot be read.
pub(crate) fn key_file_hint(error: &ReadError) -> &'static str {
    match error {
        ReadError::Io(_) => "check that the file is readable and complete",
        ReadError::Spool(_) => "set TMPDIR to a directory with enough free space",
        ReadError::Empty => "check the command that produced the input",
        ReadError::Binary => "if this is a snapshot, `ekutl export FILE` converts it to a key file",
        ReadError::NotUtf8 { .. } => "save the file with UTF-8 encoding",
        ReadError::Version(_) => "use a newer etcdkit",
        ReadError::Invalid { .. } | ReadError::Content(_) => {
            "a key file is an export, the output of `get -w json` or `-w ndjson`, or a YAML or JSON map"
        }
        ReadError::NoHeader
        | ReadError::Truncated { .. }
        | ReadError::AfterEnd { .. }
        | ReadError::Count { .. }
        | ReadError::Checksum { .. } => "export again; if you edited it, pass --skip-checksum",
    }
}
