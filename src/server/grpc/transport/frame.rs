//! Encodes replies into gRPC frames and reads requests out of them, with optional gzip.

use std::cell::Cell;
use std::future::poll_fn;
use std::io::{Read as _, Write as _};
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, ready};

use bytes::{Buf as _, BufMut as _, Bytes, BytesMut};
use futures_util::stream::{LocalBoxStream, StreamExt as _};
use http_body::Body as _;
use hyper::body::Incoming;
use prost::Message;

use super::observer::Observed;
use super::reply_queue::ReplyQueue;
use crate::pb::framing::{Frames, HEADER_BYTES};
use crate::pb::status::Code;
use crate::server::error::Refused;

/// A handler's reply: a protobuf message, or bytes that the handler encoded itself.
pub trait HandlerReply: 'static {
    /// Appends the reply as a gRPC frame, including the five-byte prefix.
    fn append(&self, out: &mut BytesMut);

    /// Like [`HandlerReply::append`], but may share the reply's buffers instead of copying them.
    fn enqueue(&self, queue: &mut ReplyQueue) {
        self.append(queue.tail());
    }

    /// Converts the reply into a gRPC frame.
    fn frame(self) -> BytesMut
    where
        Self: Sized,
    {
        let mut out = BytesMut::new();
        self.append(&mut out);
        out
    }
}

impl<M: Message + 'static> HandlerReply for M {
    fn append(&self, out: &mut BytesMut) {
        let length = self.encoded_len();
        out.reserve(HEADER_BYTES + length);
        out.put_u8(0);
        put_length(out, length);
        self.encode_raw(out);
    }
}

/// Converts a length for the frame prefix, saturating at `u32::MAX`. A unary call never sends a
/// saturated length, because it rejects a reply above [`MAX_REPLY_BYTES`].
pub(super) fn framed_length(length: usize) -> u32 {
    u32::try_from(length).unwrap_or(u32::MAX)
}

fn put_length(out: &mut BytesMut, length: usize) {
    out.put_u32(framed_length(length));
}

/// grpc-go's limit on the size of a sent message.
const MAX_REPLY_BYTES: usize = i32::MAX as usize;

/// Checks the length of a reply, excluding its prefix.
pub(crate) fn check_reply_size(length: usize) -> Result<(), Refused> {
    if length <= MAX_REPLY_BYTES {
        return Ok(());
    }
    let text =
        format!("grpc: trying to send message larger than max ({length} vs. {MAX_REPLY_BYTES})");
    Err(Refused::with(Code::ResourceExhausted, text))
}

/// A message that its handler encodes directly. Space is reserved for the frame prefix.
#[derive(Debug)]
pub struct Encoded(BytesMut);

impl Default for Encoded {
    fn default() -> Self {
        Self::with_capacity(0)
    }
}

impl Encoded {
    /// Creates an empty message with capacity for `length` bytes.
    pub(crate) fn with_capacity(length: usize) -> Self {
        let mut bytes = BytesMut::with_capacity(HEADER_BYTES + length);
        bytes.put_bytes(0, HEADER_BYTES);
        Self(bytes)
    }

    /// Like [`Encoded::with_capacity`], but reserves `front` bytes for fields that go first. The
    /// caller must write those fields later with [`Encoded::put_front`].
    pub(crate) fn with_front(front: usize, length: usize) -> Self {
        let mut out = Self::with_capacity(front + length);
        out.0.put_bytes(0, front);
        out
    }

    /// Writes `fields` into the `front` reserved bytes, and drops the unused ones.
    ///
    /// # Panics
    /// `fields` must not be longer than `front`.
    pub(crate) fn put_front(&mut self, front: usize, fields: &[u8]) {
        let free = front - fields.len();
        self.0.advance(free);
        self.0[..HEADER_BYTES].fill(0);
        self.0[HEADER_BYTES..HEADER_BYTES + fields.len()].copy_from_slice(fields);
    }

    /// Returns the buffer to which fields are appended.
    pub fn fields(&mut self) -> &mut BytesMut {
        &mut self.0
    }

    /// Returns the length of the message without the frame prefix.
    pub(crate) fn len(&self) -> usize {
        self.0.len() - HEADER_BYTES
    }
}

impl HandlerReply for Encoded {
    fn append(&self, out: &mut BytesMut) {
        out.reserve(self.0.len());
        out.put_u8(0);
        put_length(out, self.len());
        out.extend_from_slice(&self.0[HEADER_BYTES..]);
    }

    fn frame(mut self) -> BytesMut {
        let length = self.len();
        (&mut self.0[1..HEADER_BYTES]).put_u32(framed_length(length));
        self.0
    }
}

/// Appends `frame` with its message compressed. Like grpc-go, it leaves an empty message as is.
pub(crate) fn zip(frame: &[u8], out: &mut BytesMut) {
    let message = &frame[HEADER_BYTES..];
    if message.is_empty() {
        out.extend_from_slice(frame);
        return;
    }
    let mut writer = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::default());
    let zipped = writer.write_all(message).and_then(|()| writer.finish());
    let zipped = zipped.expect("writing to a Vec cannot fail");
    out.reserve(HEADER_BYTES + zipped.len());
    out.put_u8(1);
    put_length(out, zipped.len());
    out.extend_from_slice(&zipped);
}

/// Returns Go's message for a gzip error, except that Go also reports the offset of corrupt data.
fn go_gzip_message(error: &std::io::Error, in_header: bool) -> String {
    let text = error.to_string();
    if error.kind() == std::io::ErrorKind::UnexpectedEof {
        "unexpected EOF".to_owned()
    } else if in_header || text.contains("header") {
        "gzip: invalid header".to_owned()
    } else if text.contains("checksum") {
        "gzip: invalid checksum".to_owned()
    } else {
        format!("flate: {text}")
    }
}

fn unzip(bytes: &[u8], limit: usize) -> Result<Bytes, Refused> {
    let reader = flate2::read::MultiGzDecoder::new(bytes);
    // grpc-go has separate messages for errors in the gzip header and after it.
    let (step, in_header) = match reader.header() {
        Some(_) => ("read decompressed data", false),
        None => ("decompress the message", true),
    };
    let mut out = Vec::new();
    reader.take(limit as u64 + 1).read_to_end(&mut out).map_err(|error| {
        let reason =
            if bytes.is_empty() { "EOF".to_owned() } else { go_gzip_message(&error, in_header) };
        Refused::with(Code::Internal, format!("grpc: failed to {step}: {reason}"))
    })?;
    if out.len() > limit {
        let text = format!("grpc: received message after decompression larger than max {limit}");
        return Err(Refused::with(Code::ResourceExhausted, text));
    }
    Ok(out.into())
}

/// Selects the message for a decoding error, which differs between unary calls and streams.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Undecodable {
    Unary,
    Stream,
}

pub(crate) fn decode<Q: Message + Default>(bytes: Bytes, kind: Undecodable) -> Result<Q, Refused> {
    Q::decode(bytes).map_err(|error| {
        let prefix = match kind {
            Undecodable::Unary => "grpc: error unmarshalling request: ",
            Undecodable::Stream => "grpc: failed to unmarshal the received message: ",
        };
        // etcd 3.7 reports only these two reasons.
        let reason = if error.to_string().contains("not UTF-8") {
            "string field contains invalid UTF-8"
        } else {
            "proto: cannot parse invalid wire-format data"
        };
        Refused::with(Code::Internal, format!("{prefix}{reason}"))
    })
}

/// The chunks of a request body.
pub(crate) type Chunks = LocalBoxStream<'static, Result<Bytes, Refused>>;

/// Where the frames of a request come from.
pub(crate) enum FrameSource {
    Network(Incoming),
    InProcess(Chunks),
}

impl std::fmt::Debug for FrameSource {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("FrameSource").finish_non_exhaustive()
    }
}

impl FrameSource {
    fn poll_chunk(&mut self, cx: &mut Context<'_>) -> Poll<Option<Result<Bytes, Refused>>> {
        match self {
            Self::Network(body) => Pin::new(body)
                .poll_frame(cx)
                // Request trailers have no meaning in gRPC.
                .map_ok(|frame| frame.into_data().unwrap_or_default())
                .map_err(Refused::unknown),
            Self::InProcess(chunks) => chunks.poll_next_unpin(cx),
        }
    }
}

/// Splits a request body into messages.
#[derive(Debug)]
pub(crate) struct Messages {
    body: FrameSource,
    frames: Frames,
    limits: Bounds,
    /// The request's `grpc-encoding`.
    encoding: GrpcEncoding,
    unfinished: UnfinishedBytes,
    pub(super) observed: Observed,
}

/// The byte limits for one message, and for all partly received messages of a runtime.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Bounds {
    pub(crate) message: usize,
    pub(crate) unfinished: usize,
}

/// The total size of the partly received messages of a runtime.
///
/// A client could open many calls and withhold the last byte of a large message on each.
/// `TransportLimits::unfinished` bounds that memory, and a message that exceeds it is rejected.
#[derive(Debug, Clone, Default)]
pub(crate) struct UnfinishedBytes(Rc<Cell<usize>>);

const BUFFERS_FULL: Refused = Refused::new(
    Code::ResourceExhausted,
    "grpc: too many partly received requests; retry with fewer large requests at once",
);

/// A share of [`UnfinishedBytes`] for a request buffered outside [`Messages`]. Released on drop.
#[derive(Debug)]
pub(crate) struct Reservation {
    total: UnfinishedBytes,
    limit: usize,
    bytes: usize,
}

impl Reservation {
    pub(crate) fn new(total: UnfinishedBytes, limit: usize) -> Self {
        Self { total, limit, bytes: 0 }
    }

    /// Sets the number of reserved bytes. Fails if growing would exceed the runtime's limit.
    pub(crate) fn resize(&mut self, bytes: usize) -> Result<(), Refused> {
        let total = self.total.0.get() - self.bytes + bytes;
        if bytes > self.bytes && total > self.limit {
            return Err(BUFFERS_FULL);
        }
        self.total.0.set(total);
        self.bytes = bytes;
        Ok(())
    }
}

impl Drop for Reservation {
    fn drop(&mut self) {
        self.total.0.set(self.total.0.get() - self.bytes);
    }
}

/// The value of `grpc-encoding`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum GrpcEncoding {
    Identity,
    Gzip,
}

impl Messages {
    pub(crate) fn new(
        body: FrameSource,
        limits: Bounds,
        encoding: GrpcEncoding,
        unfinished: UnfinishedBytes,
    ) -> Self {
        let (frames, observed) = Default::default();
        Self { body, frames, limits, encoding, unfinished, observed }
    }

    /// Buffers a chunk. Bytes that are copied to reassemble a message count toward the limit.
    fn push(&mut self, part: Bytes) -> Result<(), Refused> {
        let before = self.frames.copied();
        self.frames.push(part);
        let more = self.frames.copied() - before;
        let held = &self.unfinished.0;
        held.set(held.get() + more);
        if more > 0 && held.get() > self.limits.unfinished {
            return Err(BUFFERS_FULL);
        }
        Ok(())
    }

    /// Returns the next message, or `None` at the end of the body. Fails if a message is too large,
    /// truncated or cannot be decompressed. The caller must then stop reading.
    pub(crate) async fn next(&mut self) -> Result<Option<Bytes>, Refused> {
        poll_fn(|cx| self.poll_next(cx)).await
    }

    pub(crate) fn poll_next(
        &mut self,
        cx: &mut Context<'_>,
    ) -> Poll<Result<Option<Bytes>, Refused>> {
        loop {
            if let Some(message) = self.take_message()? {
                self.observed.report(|observer| observer.received(&message));
                return Poll::Ready(Ok(Some(message)));
            }
            let part = match ready!(self.body.poll_chunk(cx)) {
                Some(chunk) => chunk?,
                None if self.frames.is_empty() => {
                    return Poll::Ready(Ok(None));
                }
                // grpc-go distinguishes a truncated prefix from a truncated message.
                None if self.frames.head().is_none() => {
                    return Poll::Ready(Err(Refused::unknown("EOF")));
                }
                None => return Poll::Ready(Err(Refused::unknown("unexpected EOF"))),
            };
            self.push(part)?;
        }
    }

    /// Receives the request of a unary call now, and keeps the result for [`Self::next`].
    pub(super) async fn read_ahead(&mut self) {
        let framed = |message: Bytes| {
            let size = u32::try_from(message.len()).unwrap_or(u32::MAX).to_be_bytes();
            Bytes::from([&[0][..], &size[..], &message[..]].concat())
        };
        let chunk = self.next().await.transpose().map(|message| message.map(framed));
        let body = FrameSource::InProcess(Box::pin(futures_util::stream::iter(chunk)));
        let observed = self.observed.clone();
        *self = Self::new(body, self.limits, self.encoding, self.unfinished.clone());
        self.observed = observed;
    }

    /// Removes and returns the first buffered message, if it is complete.
    fn take_message(&mut self) -> Result<Option<Bytes>, Refused> {
        let Some((flag, size)) = self.frames.head() else { return Ok(None) };
        let limit = self.limits.message;
        if size > limit {
            let text = format!("grpc: received message larger than max ({size} vs. {limit})");
            return Err(Refused::with(Code::ResourceExhausted, text));
        }
        let copied = self.frames.copied();
        let Some(message) = self.frames.take() else { return Ok(None) };
        let held = &self.unfinished.0;
        held.set(held.get() - (copied - self.frames.copied()));
        match (flag, self.encoding) {
            (0, _) => Ok(Some(message)),
            (1, GrpcEncoding::Gzip) => unzip(&message, limit).map(Some),
            (1, GrpcEncoding::Identity) => Err(Refused::new(
                Code::Internal,
                "grpc: compressed flag set with identity or empty encoding",
            )),
            (other, _) => Err(Refused::with(
                Code::Internal,
                format!("grpc: received unexpected payload format {other}"),
            )),
        }
    }
}

impl Drop for Messages {
    fn drop(&mut self) {
        let held = &self.unfinished.0;
        held.set(held.get() - self.frames.copied());
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pb::etcdserverpb::{AuthUserAddRequest, PutRequest};

    #[test]
    fn encoded_reply_is_framed_like_a_message() {
        let message = PutRequest { key: "k".into(), value: "v".into(), ..PutRequest::default() };
        let mut encoded = Encoded::with_capacity(1);
        message.encode_raw(encoded.fields());
        assert_eq!(encoded.len(), 6);
        let mut appended = BytesMut::new();
        encoded.append(&mut appended);
        assert_eq!(appended[..], b"\0\0\0\0\x06\x0a\x01k\x12\x01v"[..]);
        assert_eq!(encoded.frame(), appended);
        assert_eq!(message.frame(), appended);
    }

    #[test]
    fn gzip_round_trips_and_errors_match_grpc_go() {
        let message = PutRequest { value: vec![b'x'; 10_000].into(), ..PutRequest::default() };
        let plain = message.frame();
        let mut zipped = BytesMut::new();
        zip(&plain, &mut zipped);
        assert!(zipped.len() < 200);
        assert_eq!((zipped[0], zipped[4] as usize), (1, zipped.len() - HEADER_BYTES));
        assert_eq!(unzip(&zipped[HEADER_BYTES..], 20_000).unwrap(), plain[HEADER_BYTES..]);
        let refused = unzip(&zipped[HEADER_BYTES..], 9_000).unwrap_err();
        assert_eq!(refused.code, Code::ResourceExhausted);
        assert_eq!(refused.text, "grpc: received message after decompression larger than max 9000");
        let good = &zipped[HEADER_BYTES..];
        let with = |at: usize, byte: u8| {
            let mut bytes = good.to_vec();
            bytes[at] = byte;
            bytes
        };
        let in_header = "decompress the message";
        let in_body = "read decompressed data";
        for (bytes, step, reason) in [
            (Vec::new(), in_header, "EOF"),
            (good[..5].to_vec(), in_header, "unexpected EOF"),
            (b"no gzip at all".to_vec(), in_header, "gzip: invalid header"),
            (with(2, 7), in_header, "gzip: invalid header"),
            // This flag announces a header checksum, which is missing.
            (with(3, 2), in_header, "gzip: invalid header"),
            (good[..10].to_vec(), in_body, "unexpected EOF"),
            (good[..good.len() / 2].to_vec(), in_body, "unexpected EOF"),
            (good[..good.len() - 1].to_vec(), in_body, "unexpected EOF"),
            (with(good.len() - 8, !good[good.len() - 8]), in_body, "gzip: invalid checksum"),
            (with(good.len() - 1, 9), in_body, "gzip: invalid checksum"),
            ([good, b"something else"].concat(), in_body, "gzip: invalid header"),
            ([good, b"x"].concat(), in_body, "unexpected EOF"),
        ] {
            let refused = unzip(&bytes, 20_000).unwrap_err();
            assert_eq!(refused.code, Code::Internal);
            assert_eq!(refused.text, format!("grpc: failed to {step}: {reason}"));
        }
        assert_eq!(
            unzip(&[good, good].concat(), 30_000).unwrap().len(),
            2 * (plain.len() - HEADER_BYTES)
        );
        let mut empty = BytesMut::new();
        zip(&PutRequest::default().frame(), &mut empty);
        assert_eq!(empty[..], [0; 5]);
    }

    #[test]
    fn decoding_errors_match_etcd() {
        let put = |bytes: &'static [u8]| {
            decode::<PutRequest>(Bytes::from_static(bytes), Undecodable::Unary).map_err(|r| r.text)
        };
        assert!(put(b"\x0a\x01k").is_ok() && put(b"").is_ok());
        let broken =
            "grpc: error unmarshalling request: proto: cannot parse invalid wire-format data";
        assert_eq!(put(b"\x0a\x05ab").unwrap_err(), broken);
        let name = decode::<AuthUserAddRequest>(b"\x0a\x01\xff"[..].into(), Undecodable::Stream);
        assert_eq!(
            name.unwrap_err().text,
            "grpc: failed to unmarshal the received message: string field contains invalid UTF-8"
        );
    }
}
