//! A stream that replays the bytes consumed by protocol detection.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use bytes::{Buf as _, BytesMut};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use super::authority::AuthorityRewriter;

/// The read size while the rewriter inspects the stream.
const READ_BYTES: usize = 4 << 10;

/// Yields `head`, then the rest of `stream`.
pub(crate) struct Rewind<T> {
    head: BytesMut,
    rewriter: Option<AuthorityRewriter>,
    stream: T,
}

impl<T> Rewind<T> {
    pub(crate) fn new(head: BytesMut, stream: T) -> Self {
        Self { head, rewriter: None, stream }
    }

    /// Like `new`, but rewrites invalid `:authority` headers in the frames after the preface.
    pub(crate) fn http2(preface: BytesMut, stream: T) -> Self {
        Self { head: preface, rewriter: Some(AuthorityRewriter::default()), stream }
    }
}

impl<T: AsyncRead + Unpin> AsyncRead for Rewind<T> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let this = &mut *self;
        while this.head.is_empty() {
            let Some(rewriter) = &mut this.rewriter else {
                return Pin::new(&mut this.stream).poll_read(cx, buf);
            };
            let mut space = [0; READ_BYTES];
            let mut piece = ReadBuf::new(&mut space);
            ready!(Pin::new(&mut this.stream).poll_read(cx, &mut piece))?;
            let ended = piece.filled().is_empty();
            if ended || !rewriter.pass(piece.filled(), &mut this.head) {
                this.rewriter = None;
            }
        }
        let count = this.head.len().min(buf.remaining());
        buf.put_slice(&this.head[..count]);
        this.head.advance(count);
        if this.head.is_empty() {
            this.head = BytesMut::new();
        }
        Poll::Ready(Ok(()))
    }
}

impl<T: AsyncWrite + Unpin> AsyncWrite for Rewind<T> {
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
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}
