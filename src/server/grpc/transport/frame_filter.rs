//! Removes the HTTP/2 frames that etcd ignores and that h2 treats as a connection error.
//!
//! | Frame | Stream | Known sender |
//! |---|---|---|
//! | RST_STREAM, WINDOW_UPDATE | never opened | gRPC's C core, when a call is canceled early |
//! | DATA | never opened, or already closed by the client | grpc-java, after a cancellation |
//! | DATA with no bytes and no END_STREAM | any | |
//! | WINDOW_UPDATE of zero bytes | any | |
//!
//! The filter also passes each HEADERS frame to [`authority::rewrite_headers`], and removes
//! grpc-go's bandwidth probe so that its acknowledgement can be delayed. It removes the
//! acknowledgement of a keepalive ping too, because h2 did not send that ping.

use std::collections::VecDeque;

use bytes::{Buf as _, BytesMut};
use tokio::io::ReadBuf;

use super::authority;

const HEADER_BYTES: usize = 9;

const DATA: u8 = 0;
const HEADERS: u8 = 1;
const RST_STREAM: u8 = 3;
pub(super) const PING: u8 = 6;
pub(super) const WINDOW_UPDATE: u8 = 8;

const END_STREAM: u8 = 1;
pub(super) const ACK: u8 = 1;

/// The payload of the server's keepalive PING.
pub(super) const KEEPALIVE: [u8; 8] = [0; 8];

/// The payload of the PING with which grpc-go measures bandwidth.
pub(super) const PROBE: [u8; 8] = [2, 4, 16, 16, 9, 14, 7, 7];

/// HTTP/2's default maximum frame size, which this server does not raise.
const MAX_FRAME_BYTES: usize = 1 << 14;

/// The most streams that [`OpenStreams`] tracks.
const MAX_TRACKED_STREAMS: usize = 4096;

/// Filters the bytes that a client sends after the HTTP/2 preface.
#[derive(Debug, Default)]
pub(super) struct FrameFilter {
    input: BytesMut,
    /// The bytes of the current frame that have not left `input` yet.
    remaining: usize,
    /// Whether the current frame is forwarded.
    forward: bool,
    streams: OpenStreams,
    /// The number of frames so far, including the removed ones.
    pub(super) frames: u64,
    /// The size of the removed DATA payloads. The caller must return it to the client's window.
    pub(super) removed_data_bytes: usize,
    /// Whether a [`PROBE`] was removed. The caller must acknowledge it and clear this flag.
    pub(super) removed_probe: bool,
    /// The largest increment of the connection's window so far.
    pub(super) largest_window_update: usize,
}

impl FrameFilter {
    pub(super) fn push(&mut self, bytes: &[u8]) {
        self.input.extend_from_slice(bytes);
    }

    /// Moves filtered bytes to `out`, until `out` is full or the filter needs more input.
    pub(super) fn pull(&mut self, out: &mut ReadBuf<'_>) {
        while out.remaining() > 0 && !self.input.is_empty() {
            if self.remaining == 0 && self.begin_frame().is_none() {
                return;
            }
            let mut count = self.remaining.min(self.input.len());
            if self.forward {
                count = count.min(out.remaining());
                out.put_slice(&self.input[..count]);
            }
            self.input.advance(count);
            self.remaining -= count;
        }
        if self.input.is_empty() {
            // Free the buffer, so that an idle connection does not keep it.
            self.input = BytesMut::new();
        }
    }

    /// Decides whether to forward the next frame. Returns `None` if that takes more input.
    fn begin_frame(&mut self) -> Option<()> {
        let [a, b, c, kind, flags, stream @ ..] = *self.input.first_chunk::<HEADER_BYTES>()?;
        let length = usize::from(a) << 16 | usize::from(b) << 8 | usize::from(c);
        let stream = without_reserved_bit(stream);
        let payload = HEADER_BYTES..HEADER_BYTES + length;
        let ends = flags & END_STREAM != 0;
        self.forward = match kind {
            PING if (stream, flags, length) == (0, 0, PROBE.len()) && !self.removed_probe => {
                self.removed_probe = *self.input.get(payload)? == PROBE;
                !self.removed_probe
            }
            PING if (stream, flags, length) == (0, ACK, KEEPALIVE.len()) => {
                *self.input.get(payload)? != KEEPALIVE
            }
            WINDOW_UPDATE if (stream, length) == (0, 4) => {
                let increment = without_reserved_bit(*self.input[HEADER_BYTES..].first_chunk()?);
                self.largest_window_update = self.largest_window_update.max(increment as usize);
                true
            }
            // h2 handles the other frames that concern the whole connection, and oversized frames.
            _ if stream == 0 || length > MAX_FRAME_BYTES => true,
            HEADERS => {
                authority::rewrite_headers(self.input.get_mut(payload)?, flags);
                self.streams.open(stream);
                if ends {
                    self.streams.close(stream);
                }
                true
            }
            DATA if !self.streams.accepts_data(stream) => {
                self.removed_data_bytes += length;
                false
            }
            DATA if ends => {
                self.streams.close(stream);
                true
            }
            DATA => length > 0,
            RST_STREAM if length == 4 => {
                self.streams.close(stream);
                !self.streams.is_idle(stream)
            }
            WINDOW_UPDATE if length == 4 => {
                let increment = *self.input[HEADER_BYTES..].first_chunk()?;
                without_reserved_bit(increment) > 0 && !self.streams.is_idle(stream)
            }
            _ => true,
        };
        self.remaining = HEADER_BYTES + length;
        self.frames += 1;
        Some(())
    }
}

fn without_reserved_bit(bytes: [u8; 4]) -> u32 {
    u32::from_be_bytes(bytes) & (u32::MAX >> 1)
}

/// The streams that the client has opened, and has neither ended nor reset.
///
/// A client need not close a stream that the server has reset, so the oldest entries are evicted.
#[derive(Debug, Default)]
struct OpenStreams {
    /// The stream IDs in ascending order.
    open: VecDeque<u32>,
    highest: u32,
    /// The highest evicted ID. The streams up to this one may be open.
    evicted: u32,
}

impl OpenStreams {
    fn open(&mut self, stream: u32) {
        if stream <= self.highest {
            return;
        }
        if self.open.len() == MAX_TRACKED_STREAMS {
            self.evicted = self.open.pop_front().unwrap_or_default();
        }
        self.open.push_back(stream);
        self.highest = stream;
    }

    fn close(&mut self, stream: u32) {
        if let Ok(at) = self.open.binary_search(&stream) {
            self.open.remove(at);
        }
    }

    /// Even IDs belong to the server, which opens no streams.
    fn is_idle(&self, stream: u32) -> bool {
        stream > self.highest || stream.is_multiple_of(2)
    }

    fn accepts_data(&self, stream: u32) -> bool {
        !self.is_idle(stream)
            && (stream <= self.evicted || self.open.binary_search(&stream).is_ok())
    }
}

/// Filters `bytes` in chunks of `chunk_bytes`. Returns the output and the size of the removed DATA.
pub(super) fn filter_in_chunks(bytes: &[u8], chunk_bytes: usize) -> (Vec<u8>, usize) {
    let mut filter = FrameFilter::default();
    let mut space = vec![0; bytes.len() + 1];
    let mut out = ReadBuf::new(&mut space);
    for chunk in bytes.chunks(chunk_bytes) {
        filter.push(chunk);
        filter.pull(&mut out);
        assert!(filter.input.len() < HEADER_BYTES + MAX_FRAME_BYTES);
    }
    (out.filled().to_vec(), filter.removed_data_bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn frame(kind: u8, flags: u8, stream: u32, payload: &[u8]) -> Vec<u8> {
        let length = u32::try_from(payload.len()).unwrap().to_be_bytes();
        [&length[1..], &[kind, flags], &stream.to_be_bytes(), payload].concat()
    }

    #[test]
    fn only_the_frames_that_h2_rejects_are_removed() {
        let one = 1_u32.to_be_bytes();
        let frames = [
            (false, frame(RST_STREAM, 0, 1, &one)),
            (false, frame(WINDOW_UPDATE, 0, 1, &one)),
            (false, frame(DATA, END_STREAM, 1, b"idle")),
            (true, frame(WINDOW_UPDATE, 0, 0, &one)),
            (true, frame(HEADERS, 4, 3, &[0x83])),
            (true, frame(HEADERS, 4, 5, &[0x83])),
            (true, frame(HEADERS, 4 | END_STREAM, 7, &[0x83])),
            (false, frame(RST_STREAM, 0, 2, &one)),
            (false, frame(DATA, 0, 3, b"")),
            (true, frame(DATA, 0, 3, b"open")),
            (true, frame(DATA, END_STREAM, 3, b"")),
            (false, frame(DATA, END_STREAM, 3, b"ended")),
            (true, frame(WINDOW_UPDATE, 0, 3, &one)),
            (false, frame(WINDOW_UPDATE, 0, 3, &[0; 4])),
            (true, frame(RST_STREAM, 0, 3, &one)),
            (true, frame(RST_STREAM, 0, 5, &one)),
            (false, frame(DATA, 0, 5, b"reset")),
            (false, frame(DATA, 0, 7, b"ended")),
            (true, frame(0xfa, 0, 9, b"unknown")),
        ];
        let input: Vec<u8> = frames.iter().flat_map(|(_, frame)| frame.clone()).collect();
        let kept = frames.iter().filter(|(kept, _)| *kept);
        let kept: Vec<u8> = kept.flat_map(|(_, frame)| frame.clone()).collect();
        for chunk_bytes in 1..=input.len() {
            assert_eq!(filter_in_chunks(&input, chunk_bytes), (kept.clone(), 19), "{chunk_bytes}");
        }
    }

    #[test]
    fn evicted_stream_still_accepts_data() {
        let mut streams = OpenStreams::default();
        (0..10_000).for_each(|number| streams.open(2 * number + 1));
        assert_eq!(streams.open.len(), MAX_TRACKED_STREAMS);
        assert!((0..10_000).all(|number| streams.accepts_data(2 * number + 1)));
    }
}
