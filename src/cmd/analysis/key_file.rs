//! The flag and the hints of the commands that read a key file.

use crate::analysis::export::ReadError;
use crate::analysis::seed::Verify;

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

/// Returns the next step for a key file that cannot be read.
pub(crate) fn key_file_hint(error: &ReadError) -> &'static str {
    match error {
        ReadError::Io(_) => "check that the file is readable and complete",
        ReadError::Spool(_) => "set TMPDIR to a directory with enough free space",
        ReadError::Empty => "check the command that produced the input",
        ReadError::Binary => "to import from a snapshot, run `ekutl export FILE | ekctl import`",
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
