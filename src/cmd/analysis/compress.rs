//! The `--compress` flag of `snapshot save` and `export`.

use std::io::{self, Write};
use std::path::Path;

use crate::client::snapshot::{Compression, SnapshotEncoder};
use crate::cmd::output::warn;

/// Parses `--compress`. If `warns` is set, a misleading extension of `path` gets a warning.
pub(crate) fn choose_compression(
    flag: Option<&str>,
    path: &Path,
    warns: bool,
) -> Result<Option<Compression>, String> {
    let named = [("gz", "gzip"), ("zst", "zstd")]
        .into_iter()
        .find(|(extension, _)| path.extension() == Some(extension.as_ref()));
    let format = match (flag, named) {
        (Some("auto"), None) if path.extension().is_some_and(|it| it == "zstd" || it == "gzip") => {
            warn("this file is not compressed; --compress auto knows only .gz and .zst");
            None
        }
        (Some("auto"), _) => named.map(|(_, format)| format),
        (None, Some((extension, format))) if warns => {
            warn(format_args!("this .{extension} file is not compressed; add --compress {format}"));
            None
        }
        (given, _) => given,
    };
    match format {
        None => Ok(None),
        Some("gzip") => Ok(Some(Compression::Gzip)),
        Some("zstd") => Ok(Some(Compression::Zstd)),
        Some(name) => Err(format!("--compress must be gzip or zstd, found {name:?}")),
    }
}

/// A writer whose output is complete only after [`Compressor::finish`].
pub(super) struct Compressor<'a> {
    encoder: SnapshotEncoder,
    out: &'a mut dyn Write,
}

impl<'a> Compressor<'a> {
    pub(super) fn new(compression: Compression, out: &'a mut dyn Write) -> io::Result<Self> {
        Ok(Self { encoder: SnapshotEncoder::new(Some(compression))?, out })
    }

    pub(super) fn finish(mut self) -> io::Result<()> {
        self.encoder.finish(&mut self.out)
    }
}

impl Write for Compressor<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.encoder.write(bytes, &mut self.out).map(|()| bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }
}
