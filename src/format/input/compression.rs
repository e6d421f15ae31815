//! Streaming decompression of gzip, zstd and xz.

use std::io::{self, BufRead, BufReader, Read};

use flate2::bufread::GzDecoder;
use liblzma::stream::{CONCATENATED, Stream};

use super::format::{Format, peek};

const BUFFER_SIZE: usize = 256 << 10;
/// Decoders may use a window of up to 2 GiB, which `zstd --long=31` needs.
const MAX_WINDOW_LOG: u32 = 31;

/// Decompresses `reader` if it starts with gzip, zstd or xz data, and passes it through otherwise.
pub(crate) fn decompress<'a>(reader: impl Read + 'a) -> io::Result<Box<dyn Read + 'a>> {
    let (format, reader) = peek(reader)?;
    let reader = BufReader::with_capacity(BUFFER_SIZE, reader);
    Ok(match format {
        Format::Gzip => Box::new(GzipMembers(Some(GzDecoder::new(reader)))),
        Format::Zstd => {
            let mut decoder = zstd::Decoder::with_buffer(reader)?;
            decoder.window_log_max(MAX_WINDOW_LOG)?;
            Box::new(decoder)
        }
        Format::Xz => {
            let stream = Stream::new_stream_decoder(1 << MAX_WINDOW_LOG, CONCATENATED)?;
            Box::new(liblzma::bufread::XzDecoder::new_stream(reader, stream))
        }
        _ => Box::new(reader),
    })
}

/// Reads concatenated gzip members. Unlike `MultiGzDecoder`, it accepts the zero padding that
/// bsdtar appends when it writes to a pipe.
struct GzipMembers<R>(Option<GzDecoder<R>>);

impl<R: BufRead> Read for GzipMembers<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while let Some(member) = &mut self.0 {
            let count = member.read(buffer)?;
            if count > 0 || buffer.is_empty() {
                return Ok(count);
            }
            if skip_padding(member.get_mut())? {
                self.0 = self.0.take().map(|done| GzDecoder::new(done.into_inner()));
            } else {
                self.0 = None;
            }
        }
        Ok(0)
    }
}

/// Skips zero bytes, and returns whether data follows them.
fn skip_padding(reader: &mut impl BufRead) -> io::Result<bool> {
    loop {
        let buffered = reader.fill_buf()?;
        match buffered.iter().take_while(|byte| **byte == 0).count() {
            0 => return Ok(!buffered.is_empty()),
            zeros => reader.consume(zeros),
        }
    }
}
