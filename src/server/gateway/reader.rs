//! Buffers a request body within the server's limits and splits it into JSON messages.

use bytes::{Buf as _, Bytes, BytesMut};
use futures_util::StreamExt as _;

use crate::pb::status::Code;
use crate::server::error::Refused;
use crate::server::grpc::TransportLimits;
use crate::server::grpc::transport::frame::{Chunks, Reservation, UnfinishedBytes};

/// Returns the size limit of one JSON message. It leaves room for base64 and field names.
pub(super) fn max_json_bytes(limits: &TransportLimits) -> usize {
    limits.receive.saturating_mul(2)
}

pub(super) fn too_large(limit: usize) -> Refused {
    let text =
        format!("JSON request exceeds {limit} bytes; send less or raise --max-request-bytes");
    Refused::with(Code::ResourceExhausted, text)
}

/// Reads JSON messages from a request body.
pub(super) struct JsonReader {
    body: Chunks,
    buffer: BytesMut,
    limit: usize,
    reservation: Reservation,
}

impl JsonReader {
    /// Creates a reader. `body` must be a fused stream. Buffered bytes count toward `unfinished`,
    /// the runtime's total of partly received requests.
    pub(super) fn new(body: Chunks, limits: &TransportLimits, unfinished: UnfinishedBytes) -> Self {
        let reservation = Reservation::new(unfinished, limits.unfinished);
        Self { body, buffer: BytesMut::new(), limit: max_json_bytes(limits), reservation }
    }

    /// Reads the whole body as one message.
    pub(super) async fn read_to_end(&mut self) -> Result<Bytes, Refused> {
        while self.fill().await? {}
        Ok(std::mem::take(&mut self.buffer).freeze())
    }

    /// Reads the next of several concatenated objects.
    ///
    /// Input that is truncated or is not an object is returned as it is, for the decoder to reject.
    pub(super) async fn next_message(&mut self) -> Result<Option<Bytes>, Refused> {
        let mut scanner = ObjectScanner::default();
        let length = loop {
            self.buffer.advance(self.buffer.len() - self.buffer.trim_ascii_start().len());
            if self.buffer.first().is_some_and(|first| *first != b'{') {
                break self.buffer.len();
            }
            if let Some(length) = scanner.find_end(&self.buffer) {
                break length;
            }
            if !self.fill().await? {
                break self.buffer.len();
            }
        };
        if length > self.limit {
            return Err(too_large(self.limit));
        }
        Ok((length > 0).then(|| self.buffer.split_to(length).freeze()))
    }

    /// Appends one chunk to the buffer. Returns `false` at the end of the body.
    async fn fill(&mut self) -> Result<bool, Refused> {
        if self.buffer.len() > self.limit {
            return Err(too_large(self.limit));
        }
        if self.buffer.is_empty() {
            // Free the buffer, so that an idle stream does not keep the memory of its last message.
            self.buffer = BytesMut::new();
            self.reservation.resize(0)?;
        }
        let Some(chunk) = self.body.next().await.transpose()? else { return Ok(false) };
        // As with gRPC, a message that arrives in one chunk is accepted even when stalled uploads
        // have used up the budget.
        if !self.buffer.is_empty() {
            self.reservation.resize(self.buffer.len() + chunk.len())?;
        }
        self.buffer.extend_from_slice(&chunk);
        Ok(true)
    }
}

/// Finds the closing brace of an object in a growing buffer.
///
/// serde_json cannot resume, so parsing again after each chunk would take quadratic time.
#[derive(Default)]
struct ObjectScanner {
    offset: usize,
    depth: usize,
    in_string: bool,
}

impl ObjectScanner {
    /// Returns the length of the object once it is complete. `json` must start with `{`.
    fn find_end(&mut self, json: &[u8]) -> Option<usize> {
        while let Some(byte) = json.get(self.offset) {
            self.offset += 1;
            match (byte, self.in_string) {
                (b'"', _) => self.in_string = !self.in_string,
                (b'\\', true) => self.offset += 1,
                (b'{', false) => self.depth += 1,
                (b'}', false) if self.depth == 1 => return Some(self.offset),
                (b'}', false) => self.depth -= 1,
                _ => {}
            }
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use futures_util::stream;

    use super::*;

    fn body(text: &'static str, chunk_bytes: usize) -> Chunks {
        stream::iter(text.as_bytes().chunks(chunk_bytes)).map(Bytes::from).map(Ok).boxed_local()
    }

    #[tokio::test]
    async fn messages_do_not_depend_on_chunk_boundaries() {
        let text = concat!(r#" {"a":"}\"\\"}{"b":{}}"#, "\r\n", r#"{"c":"#);
        for size in 1..=text.len() {
            let mut reader = JsonReader::new(
                body(text, size),
                &TransportLimits::default(),
                UnfinishedBytes::default(),
            );
            let mut messages = Vec::new();
            while let Some(message) = reader.next_message().await.unwrap() {
                messages.push(message);
            }
            assert_eq!(messages, [r#"{"a":"}\"\\"}"#, r#"{"b":{}}"#, r#"{"c":"#], "{size}");
        }
    }

    #[tokio::test]
    async fn readers_share_one_memory_budget() {
        let limits = TransportLimits { unfinished: 12, ..TransportLimits::default() };
        let total = UnfinishedBytes::default();
        let reader = |size| JsonReader::new(body("0123456789", size), &limits, total.clone());
        let mut first = reader(5);
        first.read_to_end().await.unwrap();
        assert_eq!(reader(5).read_to_end().await.unwrap_err().code, Code::ResourceExhausted);
        assert_eq!(reader(10).read_to_end().await.unwrap(), "0123456789");
        drop(first);
        assert_eq!(reader(5).read_to_end().await.unwrap(), "0123456789");
    }
}
