//! Makes the replies of one HTTP/2 connection take turns.
//!
//! h2 gives the connection's flow-control window to its streams in order of arrival, and each takes
//! as much as it has queued. A small reply would thus wait for every large one before it. A
//! [`Sliced`] body queues one slice at a time, so the replies advance in rounds.
//!
//! A small reply can need several rounds. hyper first asks for one byte of window and only then for
//! the rest, and h2 sends the headers, the data and the trailers in separate turns. A round therefore
//! shrinks to fit into one window update, and into the queue that suits the link.
//!
//! Each slice costs a task switch, so slices are as large as the round allows.

use std::cell::Cell;
use std::convert::Infallible;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, ready};

use bytes::Bytes;
use http_body::{Frame, SizeHint};

use super::body::ResponseBody;
use super::send_rate::MIN_QUEUE_BYTES;

/// HTTP/2's default frame size.
///
/// This is also h2's send buffer per stream, so that hyper queues a slice only when less than one
/// frame of the previous slices is unsent.
pub(crate) const FRAME_BYTES: usize = 16 << 10;

const MIN_SLICE_BYTES: usize = 2 << 10;

/// The most frames that the replies of a connection share in one round. Each gets at least one.
const FRAMES_PER_ROUND: usize = 16;

/// What decides the size of one connection's slices and writes.
#[derive(Debug, Default)]
pub(super) struct Turns {
    /// The number of bodies that are sending a large reply.
    senders: Cell<usize>,
    /// The most that the client has added to the connection's window at once.
    pub(super) window_update: Cell<usize>,
    /// The latest result of [`SendRate::record`](super::send_rate::SendRate::record).
    pub(super) queue_bytes: Cell<usize>,
}

impl Turns {
    fn slice_bytes(&self) -> usize {
        let senders = self.senders.get().max(1);
        // grpc-go's usual update is half of its largest. A client starts with a window of four frames.
        let update = (self.window_update.get() / 2).max(FRAME_BYTES);
        let share = update.min(self.queue_bytes.get().max(MIN_QUEUE_BYTES)) / senders;
        match share / FRAME_BYTES {
            0 => share.max(MIN_SLICE_BYTES),
            frames => frames.min(FRAMES_PER_ROUND / senders).max(1) * FRAME_BYTES,
        }
    }
}

/// A response body that yields large chunks in slices.
pub(super) struct Sliced {
    body: ResponseBody,
    /// The part of the current chunk that hyper has not taken yet.
    rest: Bytes,
    turns: Rc<Turns>,
    /// Whether this body counts as a sender.
    is_counted: bool,
}

impl Sliced {
    pub(super) fn new(body: ResponseBody, turns: Rc<Turns>) -> Self {
        Self { body, rest: Bytes::new(), turns, is_counted: false }
    }

    fn set_counted(&mut self, is_counted: bool) {
        let senders = &self.turns.senders;
        if is_counted && !self.is_counted {
            senders.set(senders.get() + 1);
        } else if !is_counted && self.is_counted {
            senders.set(senders.get() - 1);
        }
        self.is_counted = is_counted;
    }

    fn next_slice(&mut self) -> Bytes {
        let length = self.rest.len();
        if length <= MIN_SLICE_BYTES {
            return std::mem::take(&mut self.rest);
        }
        self.set_counted(true);
        // Hold back the last frame, so that the body counts until h2 has sent the others.
        let limit = match (length - 1) / FRAME_BYTES {
            0 => length,
            frames => frames * FRAME_BYTES,
        };
        self.rest.split_to(self.turns.slice_bytes().min(limit))
    }
}

impl Drop for Sliced {
    fn drop(&mut self) {
        self.set_counted(false);
    }
}

impl http_body::Body for Sliced {
    type Data = Bytes;
    type Error = Infallible;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Infallible>>> {
        if self.rest.is_empty() {
            self.set_counted(false);
            let Some(Ok(frame)) = ready!(Pin::new(&mut self.body).poll_frame(cx)) else {
                return Poll::Ready(None);
            };
            match frame.into_data() {
                Ok(chunk) => self.rest = chunk,
                Err(trailers) => return Poll::Ready(Some(Ok(trailers))),
            }
        }
        Poll::Ready(Some(Ok(Frame::data(self.next_slice()))))
    }

    fn is_end_stream(&self) -> bool {
        self.rest.is_empty() && self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        let exact = self.body.size_hint().exact();
        exact.map_or_else(SizeHint::new, |size| SizeHint::with_exact(size + self.rest.len() as u64))
    }
}
