//! Streaming calls: the handler's request and reply streams, and the task that runs it.
//!
//! hyper polls a response body only while the client's flow-control window has room. Each handler
//! therefore has its own task, where it reads requests and keeps its timers whatever the window
//! holds. It waits only if its own replies pile up: the stream buffers at most [`Outgoing::ROOM`]
//! bytes plus one reply. Other tasks on the same thread can [`push`](Outgoing::push) replies
//! through a clone of [`Outgoing`].

use std::cell::{Cell, RefCell};
use std::collections::HashMap;
use std::fmt;
use std::future::poll_fn;
use std::marker::PhantomData;
use std::panic::AssertUnwindSafe;
use std::pin::Pin;
use std::rc::{Rc, Weak};
use std::task::{Context, Poll, Waker, ready};

use bytes::Bytes;
use futures_util::FutureExt as _;
use prost::Message;
use tokio::task::JoinHandle;

use crate::pb::framing::HEADER_BYTES;

use super::frame::{self, HandlerReply, Messages, Undecodable};
use super::observer::Observed;
use super::reply_queue::{ReplyFrame, ReplyQueue};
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
    pub(crate) fn poll_next(&mut self, cx: &mut Context<'_>) -> Poll<Result<Option<Q>, Refused>> {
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
    observed: Observed,
    closed: Cell<bool>,
    /// The encoded frames that are not yet sent.
    buffer: RefCell<ReplyQueue>,
    /// The number of replies so far, and their total size.
    sent: Rc<Cell<(u64, u64)>>,
    /// The result of the handler, once it has ended.
    outcome: RefCell<Option<Result<(), Refused>>>,
    /// The task that runs the handler.
    handler: Cell<Option<Waker>>,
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

impl<R: HandlerReply> Outgoing<R> {
    /// The number of buffered bytes at which [`Outgoing::send`] waits.
    pub(crate) const ROOM: usize = 64 << 10;

    pub(crate) fn new(gzip: bool, observed: Observed) -> Self {
        let shared = Shared {
            gzip,
            observed,
            closed: Cell::new(false),
            buffer: RefCell::default(),
            sent: Rc::default(),
            outcome: RefCell::default(),
            handler: Cell::default(),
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
        self.write(|queue| {
            if queue.is_empty() {
                // An encoded reply is not copied.
                queue.push_frame(reply.into());
            } else {
                reply.append(queue.tail());
            }
        })
    }

    /// Returns whether replies are compressed or logged, so that they cannot have a gap.
    pub(crate) fn needs_whole_replies(&self) -> bool {
        self.shared.gzip || self.shared.observed.is_set()
    }

    /// Like [`Outgoing::send`], for a frame that may have a gap if the stream allows one.
    pub(crate) async fn send_frame(&self, frame: ReplyFrame) -> Result<(), StreamClosed> {
        assert!(frame.gap.is_none() || !self.needs_whole_replies(), "the reply must be whole");
        self.ready().await?;
        self.write(|queue| queue.push_frame(frame))
    }

    /// Waits for buffer space. Fails if the stream has ended.
    pub(crate) async fn ready(&self) -> Result<(), StreamClosed> {
        poll_fn(|cx| self.poll_ready(cx)).await
    }

    /// The polling form of [`Outgoing::ready`].
    pub(crate) fn poll_ready(&self, cx: &mut Context<'_>) -> Poll<Result<(), StreamClosed>> {
        self.poll_below(Self::ROOM, cx)
    }

    /// Waits until fewer than `limit` bytes are buffered. Fails if the stream has ended.
    pub(crate) fn poll_below(
        &self,
        limit: usize,
        cx: &mut Context<'_>,
    ) -> Poll<Result<(), StreamClosed>> {
        if self.shared.closed.get() {
            return Poll::Ready(Err(StreamClosed));
        }
        if self.shared.buffer.borrow().len() < limit {
            return Poll::Ready(Ok(()));
        }
        let mut writers = self.shared.writers.borrow_mut();
        if !writers.iter().any(|waker| waker.will_wake(cx.waker())) {
            writers.push(cx.waker().clone());
        }
        Poll::Pending
    }

    /// Sends a reply without waiting. Fails if the stream has ended.
    ///
    /// The caller must bound the buffer by checking [`Outgoing::has_room`].
    pub fn push(&self, reply: &R) -> Result<(), StreamClosed> {
        if self.needs_whole_replies() {
            return self.write(|queue| reply.append(queue.tail()));
        }
        self.write(|queue| reply.enqueue(queue))
    }

    /// Sends the frame that `append` adds to a queue.
    fn write(&self, append: impl FnOnce(&mut ReplyQueue)) -> Result<(), StreamClosed> {
        if self.shared.closed.get() {
            return Err(StreamClosed);
        }
        let mut buffer = self.shared.buffer.borrow_mut();
        let before = buffer.len();
        if self.needs_whole_replies() {
            let mut plain = ReplyQueue::default();
            append(&mut plain);
            let plain = std::mem::take(plain.tail());
            self.shared.observed.report(|observer| observer.sent(&plain[HEADER_BYTES..]));
            if self.shared.gzip {
                frame::zip(&plain, buffer.tail());
            } else {
                buffer.tail().unsplit(plain);
            }
        } else {
            append(&mut buffer);
        }
        let (replies, bytes) = self.shared.sent.get();
        let more = (buffer.len() - before).saturating_sub(HEADER_BYTES);
        self.shared.sent.set((replies + 1, bytes + more as u64));
        drop(buffer);
        wake(&self.shared.reader);
        Ok(())
    }
}

fn wake(task: &Cell<Option<Waker>>) {
    if let Some(waker) = task.take() {
        waker.wake();
    }
}

impl Shared {
    /// Takes the next unsent bytes, if any. Wakes the writers once none are left.
    fn poll_take(&self, cx: &mut Context<'_>) -> Poll<Option<Result<Bytes, Refused>>> {
        let mut buffer = self.buffer.borrow_mut();
        let next = buffer.poll_next(cx);
        if buffer.is_empty() {
            for writer in self.writers.borrow_mut().drain(..) {
                writer.wake();
            }
        }
        next
    }
}

/// The open streams of a runtime, and the memory budget that all its calls share.
#[derive(Debug, Default)]
pub(crate) struct Streams {
    open: RefCell<HashMap<u64, Weak<Shared>>>,
    opened: Cell<u64>,
    end: RefCell<Option<Refused>>,
    ending: tokio::sync::Notify,
    pub(crate) unfinished: frame::UnfinishedBytes,
}

impl Streams {
    /// Ends all current and future streams with the status `with`, after their buffered replies.
    pub(crate) fn end(&self, with: Refused) {
        *self.end.borrow_mut() = Some(with);
        let open: Vec<_> = self.open.borrow().values().filter_map(Weak::upgrade).collect();
        for shared in open {
            wake(&shared.handler);
        }
        self.ending.notify_waiters();
    }

    /// Ends the streams that are open now, and returns their number. New streams are accepted.
    pub(crate) fn close_open(&self) -> usize {
        let open: Vec<_> = self.open.take().values().filter_map(Weak::upgrade).collect();
        for shared in &open {
            shared.closed.set(true);
            wake(&shared.handler);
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

/// Runs `handler` until it returns, its stream is closed, or the server stops.
async fn drive(shared: Rc<Shared>, streams: Rc<Streams>, mut handler: Handler) {
    let run = poll_fn(|cx| {
        if shared.closed.get() {
            return Poll::Ready(Err(texts::STOPPED));
        }
        if let Poll::Ready(outcome) = handler.as_mut().poll(cx) {
            return Poll::Ready(outcome);
        }
        shared.handler.set(Some(cx.waker().clone()));
        streams.end.borrow().clone().map_or(Poll::Pending, |status| Poll::Ready(Err(status)))
    });
    // Catch a panic and end the call, or its client would wait forever.
    let outcome = AssertUnwindSafe(run).catch_unwind().await;
    let outcome = outcome.unwrap_or_else(|_| Err(Refused::unknown("the handler panicked")));
    shared.observed.report(|observer| observer.ended(outcome.as_ref().err()));
    shared.outcome.replace(Some(outcome));
    wake(&shared.reader);
}

/// The buffered replies of a running handler. Dropping this cancels the handler.
pub(crate) struct Running {
    shared: Rc<Shared>,
    task: JoinHandle<()>,
    streams: Rc<Streams>,
    id: u64,
}

impl fmt::Debug for Running {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.shared.fmt(f)
    }
}

impl Running {
    /// Starts `handler` on its own task.
    pub(crate) fn spawn<R: HandlerReply>(
        outgoing: &Outgoing<R>,
        streams: &Rc<Streams>,
        handler: Handler,
    ) -> Self {
        let shared = Rc::clone(&outgoing.shared);
        let streams = Rc::clone(streams);
        let id = streams.opened.get();
        streams.opened.set(id + 1);
        streams.open.borrow_mut().insert(id, Rc::downgrade(&shared));
        let task =
            tokio::task::spawn_local(drive(Rc::clone(&shared), Rc::clone(&streams), handler));
        Self { shared, task, streams, id }
    }

    /// Waits until there are replies to send or the handler has ended.
    fn poll_ready(&self, cx: &Context<'_>) -> Poll<()> {
        if self.shared.outcome.borrow().is_some() || !self.shared.buffer.borrow().is_empty() {
            return Poll::Ready(());
        }
        self.shared.reader.set(Some(cx.waker().clone()));
        Poll::Pending
    }

    /// Waits for the first reply. Returns the handler's result if it ends without one.
    pub(crate) async fn status_without_replies(&self) -> Option<Result<(), Refused>> {
        poll_fn(|cx| self.poll_ready(cx)).await;
        let outcome = self.shared.outcome.borrow().clone()?;
        self.shared.buffer.borrow().is_empty().then_some(outcome)
    }

    /// Returns the next bytes, or `Err` with the final status. A status of `None` means OK.
    pub(crate) fn poll_data(&self, cx: &mut Context<'_>) -> Poll<Result<Bytes, Option<Refused>>> {
        ready!(self.poll_ready(cx));
        Poll::Ready(match ready!(self.shared.poll_take(cx)) {
            Some(next) => next.map_err(Some),
            None => Err(self.shared.outcome.borrow().clone().and_then(Result::err)),
        })
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        self.task.abort();
        self.streams.open.borrow_mut().remove(&self.id);
        self.shared.closed.set(true);
        for writer in self.shared.writers.borrow_mut().drain(..) {
            writer.wake();
        }
    }
}
