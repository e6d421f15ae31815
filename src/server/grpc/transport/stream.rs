//! Streaming calls: the handler's request and reply streams, and the driver that polls it.
//!
//! hyper polls the driver only while the client's flow-control window has room. A client that
//! stops reading therefore stalls only its own handler, and the server buffers at most
//! [`Outgoing::ROOM`] bytes plus one reply for it. Other tasks on the same thread can
//! [`push`](Outgoing::push) replies through a clone of [`Outgoing`].

use std::cell::{Cell, RefCell};
use std::collections::HashMap;
use std::fmt;
use std::future::poll_fn;
use std::marker::PhantomData;
use std::pin::Pin;
use std::rc::{Rc, Weak};
use std::task::{Context, Poll, Waker};

use bytes::{Bytes, BytesMut};
use prost::Message;

use crate::framing::HEADER_BYTES;

use super::frame::{self, Messages, Reply, Undecodable};
use crate::server::error::{Refused, texts};

/// The error for sending on a stream whose call has ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the stream is closed")]
pub struct StreamClosed;

/// The requests of a stream.
#[derive(Debug)]
pub struct Incoming<Q> {
    messages: Messages,
    ended: bool,
    request: PhantomData<fn() -> Q>,
}

impl<Q: Message + Default> Incoming<Q> {
    pub(crate) fn new(messages: Messages) -> Self {
        Self { messages, ended: false, request: PhantomData }
    }

    /// Returns the next request, or `None` once the client closes its side. This is cancel safe.
    /// Fails if the client sent an invalid message. End the call with that error.
    pub async fn next(&mut self) -> Result<Option<Q>, Refused> {
        poll_fn(|cx| self.poll_next(cx)).await
    }

    /// The polling form of [`Incoming::next`].
    pub fn poll_next(&mut self, cx: &mut Context<'_>) -> Poll<Result<Option<Q>, Refused>> {
        if self.ended {
            return Poll::Ready(Ok(None));
        }
        self.messages.poll_next(cx).map(|next| {
            let request = next.and_then(|bytes| match bytes {
                Some(bytes) => frame::decode(bytes, Undecodable::Stream).map(Some),
                None => Ok(None),
            });
            self.ended = !matches!(request, Ok(Some(_)));
            request
        })
    }
}

/// The replies of a stream. Clones write to the same stream.
pub struct Outgoing<R> {
    shared: Rc<Shared>,
    reply: PhantomData<fn(R)>,
}

impl<R> Clone for Outgoing<R> {
    fn clone(&self) -> Self {
        Self { shared: Rc::clone(&self.shared), reply: PhantomData }
    }
}

impl<R> fmt::Debug for Outgoing<R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.shared.fmt(f)
    }
}

struct Shared {
    gzip: bool,
    closed: Cell<bool>,
    /// The encoded frames that are not yet sent.
    buffer: RefCell<BytesMut>,
    /// The number of replies so far, and their total size.
    sent: Rc<Cell<(u64, u64)>>,
    /// The task that waits for replies to send.
    reader: Cell<Option<Waker>>,
    /// The tasks that wait for buffer space.
    writers: RefCell<Vec<Waker>>,
}

impl fmt::Debug for Shared {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Outgoing({} bytes buffered)", self.buffer.borrow().len())
    }
}

impl<R: Reply> Outgoing<R> {
    /// The number of buffered bytes at which [`Outgoing::send`] waits.
    pub const ROOM: usize = 64 << 10;

    pub(crate) fn new(gzip: bool) -> Self {
        let shared = Shared {
            gzip,
            closed: Cell::new(false),
            buffer: RefCell::default(),
            sent: Rc::default(),
            reader: Cell::default(),
            writers: RefCell::default(),
        };
        Self { shared: Rc::new(shared), reply: PhantomData }
    }

    /// Returns the shared count of replies and their bytes.
    pub(crate) fn sent(&self) -> Rc<Cell<(u64, u64)>> {
        Rc::clone(&self.shared.sent)
    }

    /// Waits for buffer space and sends a reply. Fails if the stream has ended.
    pub async fn send(&self, reply: R) -> Result<(), StreamClosed> {
        self.ready().await?;
        self.push(&reply)
    }

    /// Waits for buffer space. Fails if the stream has ended.
    pub async fn ready(&self) -> Result<(), StreamClosed> {
        poll_fn(|cx| self.poll_ready(cx)).await
    }

    /// The polling form of [`Outgoing::ready`].
    pub fn poll_ready(&self, cx: &mut Context<'_>) -> Poll<Result<(), StreamClosed>> {
        if self.shared.closed.get() {
            return Poll::Ready(Err(StreamClosed));
        }
        if self.has_room() {
            return Poll::Ready(Ok(()));
        }
        let mut writers = self.shared.writers.borrow_mut();
        if !writers.iter().any(|waker| waker.will_wake(cx.waker())) {
            writers.push(cx.waker().clone());
        }
        Poll::Pending
    }

    pub fn has_room(&self) -> bool {
        self.shared.buffer.borrow().len() < Self::ROOM
    }

    /// Sends a reply without waiting. Fails if the stream has ended.
    ///
    /// The caller must bound the buffer by checking [`Outgoing::has_room`].
    pub fn push(&self, reply: &R) -> Result<(), StreamClosed> {
        if self.shared.closed.get() {
            return Err(StreamClosed);
        }
        let mut buffer = self.shared.buffer.borrow_mut();
        let before = buffer.len();
        if self.shared.gzip {
            let mut plain = BytesMut::new();
            reply.append(&mut plain);
            frame::zip(&plain, &mut buffer);
        } else {
            reply.append(&mut buffer);
        }
        let (replies, bytes) = self.shared.sent.get();
        let more = (buffer.len() - before).saturating_sub(HEADER_BYTES);
        self.shared.sent.set((replies + 1, bytes + more as u64));
        drop(buffer);
        self.shared.wake();
        Ok(())
    }

    pub fn is_closed(&self) -> bool {
        self.shared.closed.get()
    }
}

impl Shared {
    fn wake(&self) {
        if let Some(reader) = self.reader.take() {
            reader.wake();
        }
    }

    /// Takes the buffered frames, if any, and wakes the writers.
    fn take(&self) -> Option<Bytes> {
        let bytes = std::mem::take(&mut *self.buffer.borrow_mut());
        if bytes.is_empty() {
            return None;
        }
        for writer in self.writers.borrow_mut().drain(..) {
            writer.wake();
        }
        Some(bytes.freeze())
    }
}

/// The open streams of a runtime, and the memory budget that all its calls share.
#[derive(Debug, Default)]
pub(crate) struct Streams {
    open: RefCell<HashMap<u64, Weak<Shared>>>,
    opened: Cell<u64>,
    end: RefCell<Option<Refused>>,
    ending: tokio::sync::Notify,
    pub(crate) unfinished: frame::Unfinished,
}

impl Streams {
    /// Ends all current and future streams with the status `with`, after their buffered replies.
    pub(crate) fn end(&self, with: Refused) {
        *self.end.borrow_mut() = Some(with);
        let open: Vec<_> = self.open.borrow().values().filter_map(Weak::upgrade).collect();
        for shared in open {
            shared.wake();
        }
        self.ending.notify_waiters();
    }

    /// Ends the streams that are open now, and returns their number. New streams are accepted.
    pub(crate) fn close_open(&self) -> usize {
        let open: Vec<_> = self.open.take().values().filter_map(Weak::upgrade).collect();
        for shared in &open {
            shared.closed.set(true);
            shared.wake();
        }
        open.len()
    }

    /// Waits for [`Streams::end`] and returns its status.
    pub(crate) async fn ended(&self) -> Refused {
        loop {
            if let Some(status) = self.end.borrow().clone() {
                return status;
            }
            self.ending.notified().await;
        }
    }
}

type Handler = Pin<Box<dyn Future<Output = Result<(), Refused>>>>;

/// A running stream handler and its buffered replies.
pub(crate) struct Running {
    shared: Rc<Shared>,
    handler: Option<Handler>,
    streams: Rc<Streams>,
    id: u64,
    end: Option<Refused>,
}

impl fmt::Debug for Running {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.shared.fmt(f)
    }
}

impl Running {
    pub(crate) fn new<R: Reply>(
        outgoing: &Outgoing<R>,
        streams: &Rc<Streams>,
        handler: Handler,
    ) -> Self {
        let (shared, streams) = (Rc::clone(&outgoing.shared), Rc::clone(streams));
        let id = streams.opened.get();
        streams.opened.set(id + 1);
        streams.open.borrow_mut().insert(id, Rc::downgrade(&shared));
        Self { shared, handler: Some(handler), streams, id, end: None }
    }

    /// Polls the handler. Returns `Ready` when there are replies to send or the handler has ended.
    pub(crate) fn poll_run(&mut self, cx: &mut Context<'_>) -> Poll<()> {
        if self.shared.closed.get() && self.handler.take().is_some() {
            self.end = Some(texts::STOPPED);
        }
        if let Some(handler) = &mut self.handler {
            let outcome = match handler.as_mut().poll(cx) {
                Poll::Ready(outcome) => Some(outcome),
                Poll::Pending => self.streams.end.borrow().clone().map(Err),
            };
            if let Some(outcome) = outcome {
                self.end = outcome.err();
                self.handler = None;
            }
        }
        if self.handler.is_none() || !self.shared.buffer.borrow().is_empty() {
            return Poll::Ready(());
        }
        self.shared.reader.set(Some(cx.waker().clone()));
        Poll::Pending
    }

    /// Returns the final status if the handler has ended with no replies to send.
    pub(crate) fn status_without_replies(&mut self) -> Option<Option<Refused>> {
        let over = self.handler.is_none() && self.shared.buffer.borrow().is_empty();
        over.then(|| self.end.take())
    }

    /// Returns the next frames, or `Err` with the final status. A status of `None` means OK.
    pub(crate) fn poll_data(
        &mut self,
        cx: &mut Context<'_>,
    ) -> Poll<Result<Bytes, Option<Refused>>> {
        if self.poll_run(cx).is_pending() {
            return Poll::Pending;
        }
        Poll::Ready(match self.shared.take() {
            Some(bytes) => Ok(bytes),
            None => Err(self.end.take()),
        })
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        self.streams.open.borrow_mut().remove(&self.id);
        self.shared.closed.set(true);
        for writer in self.shared.writers.borrow_mut().drain(..) {
            writer.wake();
        }
    }
}
