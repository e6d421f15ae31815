//! Limits the unsent bytes in a TCP socket to what the link carries in a short time.
//!
//! By default the kernel takes several megabytes. On a slow link, every later reply would wait
//! seconds behind them. A fixed low limit would cost a fast link many more wakeups.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use socket2::SockRef;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tokio::time::Instant;

use crate::server::grpc::transport::send_rate::SendRate;

pub(super) struct ShortQueue {
    stream: TcpStream,
    rate: SendRate,
    /// The socket's `TCP_NOTSENT_LOWAT`, or 0 before the first write.
    limit: usize,
}

impl ShortQueue {
    pub(super) fn new(stream: TcpStream) -> Self {
        Self { stream, rate: SendRate::new(Instant::now()), limit: 0 }
    }
}

impl AsyncRead for ShortQueue {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_read(cx, buf)
    }
}

impl AsyncWrite for ShortQueue {
    fn poll_write(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &[u8],
    ) -> Poll<io::Result<usize>> {
        self.poll_write_vectored(cx, &[io::IoSlice::new(buf)])
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bufs: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let count = ready!(Pin::new(&mut self.stream).poll_write_vectored(cx, bufs))?;
        let limit = self.rate.record(Instant::now(), count);
        if std::mem::replace(&mut self.limit, limit) != limit {
            // Ignore a failure. Some sandboxes lack this option, and it only shortens delays.
            let limit = u32::try_from(limit).unwrap_or(u32::MAX);
            let _ = SockRef::from(&self.stream).set_tcp_notsent_lowat(limit);
        }
        Poll::Ready(Ok(count))
    }

    fn is_write_vectored(&self) -> bool {
        true
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::AsyncWriteExt as _;

    use super::*;

    #[tokio::test]
    async fn new_connection_has_a_short_queue() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let stream = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
        let mut stream = ShortQueue::new(stream);
        stream.write_all(b"reply").await.unwrap();
        assert_eq!(SockRef::from(&stream.stream).tcp_notsent_lowat().unwrap(), 16 << 10);
    }
}
