//! Compresses a snapshot while it downloads.

use std::io::{self, Write};

use flate2::write::GzEncoder;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Compression {
    Gzip,
    Zstd,
}

/// An encoder that writes its trailer only in [`finish`](Self::finish).
///
/// `GzEncoder` writes its trailer on drop, which would make a failed download look complete. Each
/// encoder therefore writes to a buffer, and only `write` and `finish` copy that buffer to the
/// output.
pub(crate) enum SnapshotEncoder {
    Plain,
    Gzip(Box<GzEncoder<Vec<u8>>>),
    Zstd(zstd::Encoder<'static, Vec<u8>>),
}

impl SnapshotEncoder {
    pub(crate) fn new(compression: Option<Compression>) -> io::Result<Self> {
        Ok(match compression {
            None => Self::Plain,
            Some(Compression::Gzip) => {
                Self::Gzip(Box::new(GzEncoder::new(Vec::new(), flate2::Compression::default())))
            }
            Some(Compression::Zstd) => {
                let mut encoder = zstd::Encoder::new(Vec::new(), zstd::DEFAULT_COMPRESSION_LEVEL)?;
                encoder.include_checksum(true)?;
                Self::Zstd(encoder)
            }
        })
    }

    pub(crate) fn write(&mut self, data: &[u8], out: &mut impl Write) -> io::Result<()> {
        let compressed = match self {
            Self::Plain => return out.write_all(data),
            Self::Gzip(encoder) => {
                encoder.write_all(data)?;
                encoder.get_mut()
            }
            Self::Zstd(encoder) => {
                encoder.write_all(data)?;
                encoder.get_mut()
            }
        };
        out.write_all(compressed)?;
        compressed.clear();
        Ok(())
    }

    pub(crate) fn finish(self, out: &mut impl Write) -> io::Result<()> {
        match self {
            Self::Plain => {}
            Self::Gzip(encoder) => out.write_all(&encoder.finish()?)?,
            Self::Zstd(encoder) => out.write_all(&encoder.finish()?)?,
        }
        out.flush()
    }
}
