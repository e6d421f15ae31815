//! Answers HTTP/1 probes that close their sending side before they read, as netcat does.
//!
//! hyper cancels a request at the end of input. Its `half_close` option turns that off for all
//! requests, which would leak abandoned watches and lock waiters. This stream hides the end of
//! input only until the response to a probe is sent.

use std::cell::Cell;
use std::io;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker, ready};

use futures_util::FutureExt as _;
use http_body::Body as _;
use hyper::body::Incoming;
use hyper::{Method, Request};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use super::router::AnswerFuture;

/// The progress of the probe on a connection.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Probe {
    Absent,
    Running,
    /// The response exists but has not been flushed.
    Answered,
}

pub(super) struct HalfClose<T> {
    stream: T,
    probe: Rc<Cell<Probe>>,
    /// The task from which the end of input was hidden.
    reader: Option<Waker>,
}

impl<T> HalfClose<T> {
    pub(super) fn new(stream: T) -> Self {
        Self { stream, probe: Rc::new(Cell::new(Probe::Absent)), reader: None }
    }

    /// Wraps the connection's request handler, so that the stream knows when a probe runs.
    pub(super) fn track<'a>(
        &self,
        handler: &'a dyn Fn(Request<Incoming>) -> AnswerFuture,
    ) -> impl Fn(Request<Incoming>) -> AnswerFuture + use<'a, T> {
        let probe = Rc::clone(&self.probe);
        move |request| {
            // A POST or a request with an unfinished body can wait indefinitely, so it must stay
            // cancelable. Every other request counts as a probe.
            if request.method() == Method::POST || !request.body().is_end_stream() {
                return handler(request);
            }
            probe.set(Probe::Running);
            let probe = Rc::clone(&probe);
            Box::pin(handler(request).inspect(move |_| probe.set(Probe::Answered)))
        }
    }

    pub(super) fn into_inner(self) -> T {
        self.stream
    }
}

impl<T: AsyncRead + Unpin> AsyncRead for HalfClose<T> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let before = buf.filled().len();
        let result = ready!(Pin::new(&mut self.stream).poll_read(cx, buf));
        let ended = match &result {
            Ok(()) => buf.filled().len() == before,
            // A TLS client closed without a close_notify alert.
            Err(error) => error.kind() == io::ErrorKind::UnexpectedEof,
        };
        if ended && self.probe.get() != Probe::Absent {
            self.reader = Some(cx.waker().clone());
            return Poll::Pending;
        }
        Poll::Ready(result)
    }
}

impl<T: AsyncWrite + Unpin> AsyncWrite for HalfClose<T> {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(cx, buf)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bufs: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write_vectored(cx, bufs)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        ready!(Pin::new(&mut self.stream).poll_flush(cx))?;
        // hyper flushes the stream only after it has written all that it buffered.
        if self.probe.get() == Probe::Answered {
            self.probe.set(Probe::Absent);
            if let Some(reader) = self.reader.take() {
                reader.wake();
            }
        }
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}
