//! The unsent bytes of a call: encoded frames, shared buffers, and gaps that a task fills later.

use std::collections::VecDeque;
use std::task::{Context, Poll, ready};

use bytes::{BufMut as _, Bytes, BytesMut};
use tokio::sync::mpsc;

use super::frame::{Encoded, HandlerReply, check_reply_size, framed_length};
use crate::pb::framing::HEADER_BYTES;
use crate::server::error::Refused;

/// A part of a message that is encoded while the message is sent.
#[derive(Debug)]
pub(crate) struct StreamedPart {
    /// The number of bytes that have not arrived yet.
    pub(crate) length: usize,
    /// The number of the message's bytes after the gap.
    pub(crate) following: usize,
    pub(crate) chunks: mpsc::Receiver<Result<Bytes, Refused>>,
}

impl StreamedPart {
    fn poll_chunk(&mut self, cx: &mut Context<'_>) -> Poll<Result<Bytes, Refused>> {
        let Some(chunk) = ready!(self.chunks.poll_recv(cx)).transpose()? else {
            return Poll::Ready(Err(Refused::unknown("the reply ended early")));
        };
        self.length -= chunk.len();
        Poll::Ready(Ok(chunk))
    }
}

/// The gRPC frame of one reply, which may have a gap.
#[derive(Debug)]
pub struct ReplyFrame {
    /// The frame without its gap. The length in the prefix includes the gap.
    pub(super) bytes: BytesMut,
    pub(super) gap: Option<Box<StreamedPart>>,
}

impl<R: HandlerReply> From<R> for ReplyFrame {
    fn from(reply: R) -> Self {
        Self { bytes: reply.frame(), gap: None }
    }
}

impl ReplyFrame {
    pub(crate) fn with_gap(message: Encoded, gap: StreamedPart) -> Self {
        let length = framed_length(message.len() + gap.length);
        let mut bytes = message.frame();
        (&mut bytes[1..HEADER_BYTES]).put_u32(length);
        Self { bytes, gap: Some(Box::new(gap)) }
    }

    /// Returns the length of the message, including its gap.
    pub(super) fn message_len(&self) -> usize {
        self.message().len() + self.gap.as_ref().map_or(0, |gap| gap.length)
    }

    /// Returns the message without its gap.
    pub(crate) fn message(&self) -> &[u8] {
        &self.bytes[HEADER_BYTES..]
    }

    /// Fills the gap, for a caller that needs the whole message in memory.
    pub(crate) async fn into_whole(self) -> Result<Self, Refused> {
        if self.gap.is_none() {
            return Ok(self);
        }
        check_reply_size(self.message_len())?;
        let mut bytes = BytesMut::with_capacity(HEADER_BYTES + self.message_len());
        let mut queue = ReplyQueue::default();
        queue.push_frame(self);
        while let Some(chunk) = std::future::poll_fn(|cx| queue.poll_next(cx)).await {
            bytes.extend_from_slice(&chunk?);
        }
        Ok(Self { bytes, gap: None })
    }
}

#[derive(Debug)]
enum Part {
    Ready(Bytes),
    Gap(Box<StreamedPart>),
}

/// The bytes that a call has yet to send, in order.
#[derive(Debug, Default)]
pub struct ReplyQueue {
    parts: VecDeque<Part>,
    parts_bytes: usize,
    /// The bytes after the last part.
    tail: BytesMut,
}

impl ReplyQueue {
    /// Returns the number of unsent bytes, including those of gaps.
    pub(super) fn len(&self) -> usize {
        self.parts_bytes + self.tail.len()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the buffer to which further bytes are appended.
    pub(crate) fn tail(&mut self) -> &mut BytesMut {
        &mut self.tail
    }

    /// Appends bytes without copying them.
    pub(crate) fn push_shared(&mut self, bytes: Bytes) {
        self.push_part(bytes.len(), Part::Ready(bytes));
    }

    pub(super) fn push_frame(&mut self, frame: ReplyFrame) {
        let ReplyFrame { mut bytes, gap } = frame;
        if let Some(gap) = gap {
            self.push_shared(bytes.split_to(bytes.len() - gap.following).freeze());
            self.push_part(gap.length, Part::Gap(gap));
        }
        // This copies nothing if the tail is empty.
        self.tail.unsplit(bytes);
    }

    fn push_part(&mut self, length: usize, part: Part) {
        self.parts_bytes += self.tail.len() + length;
        if !self.tail.is_empty() {
            self.parts.push_back(Part::Ready(std::mem::take(&mut self.tail).freeze()));
        }
        self.parts.push_back(part);
    }

    /// Takes the next bytes, or returns `None` if there are none. An error must end the call.
    pub(super) fn poll_next(
        &mut self,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Bytes, Refused>>> {
        let (bytes, left) = match self.parts.front_mut() {
            None if self.tail.is_empty() => return Poll::Ready(None),
            None => return Poll::Ready(Some(Ok(std::mem::take(&mut self.tail).freeze()))),
            Some(Part::Ready(bytes)) => (std::mem::take(bytes), 0),
            Some(Part::Gap(gap)) => (ready!(gap.poll_chunk(cx))?, gap.length),
        };
        if left == 0 {
            self.parts.pop_front();
        }
        self.parts_bytes -= bytes.len();
        Poll::Ready(Some(Ok(bytes)))
    }
}
