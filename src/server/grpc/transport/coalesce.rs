//! Delays HTTP/2 frames so that several share one write.
//!
//! h2 flushes acknowledgements and window updates before the handlers run. That costs an extra
//! system call and packet. This stream holds a small write until the thread's other tasks have run
//! once. The delay cannot be a number of flushes, because h2 flushes several times per poll.
//!
//! h2 also writes and flushes each DATA frame of 256 bytes or more by itself. This stream collects
//! such frames until another write follows, or until the other tasks have run once.

use std::io;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, ready};

use bytes::{Buf as _, BytesMut};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use super::slices::Turns;
use super::wait::Wait;

/// The limit for held control frames, such as acknowledgements and window updates.
const MAX_HELD_BYTES: usize = 64;

/// The bounds of the limit for collected DATA frames. Each write can wake the client, so a fast
/// link gets larger writes. On a slow link, they would delay the replies behind them.
const MIN_COLLECTED_BYTES: usize = 64 << 10;
const MAX_COLLECTED_BYTES: usize = 256 << 10;

/// A stream that merges small writes. It must be used on a [`tokio::task::LocalSet`].
#[derive(Debug)]
pub(super) struct Coalescing<T> {
    stream: T,
    held: BytesMut,
    /// The current delay. It starts at the first flush after bytes are held.
    wait: Option<Rc<Wait>>,
    turns: Rc<Turns>,
}

impl<T: AsyncWrite + Unpin> Coalescing<T> {
    pub(super) fn new(stream: T, turns: Rc<Turns>) -> Self {
        Self { stream, held: BytesMut::new(), wait: None, turns }
    }

    fn collection_limit(&self) -> usize {
        self.turns.queue_bytes.get().clamp(MIN_COLLECTED_BYTES, MAX_COLLECTED_BYTES)
    }

    /// Appends `bufs`, which must fit within `limit` together with the held bytes.
    fn hold(&mut self, bufs: &[io::IoSlice<'_>], limit: usize) {
        let start = self.held.len();
        if start > MAX_HELD_BYTES {
            // Several frames are being collected, so grow only once.
            self.held.reserve(limit - start);
        }
        bufs.iter().for_each(|buf| self.held.extend_from_slice(buf));
    }

    fn poll_release(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        while !self.held.is_empty() {
            let count = ready!(Pin::new(&mut self.stream).poll_write(cx, &self.held))?;
            self.written(count)?;
        }
        Poll::Ready(Ok(()))
    }

    /// Records a write of `count` bytes, which began with the held bytes. Removes those from
    /// `held`, and returns how many of the written bytes came from the caller's buffers.
    fn written(&mut self, count: usize) -> io::Result<usize> {
        if count == 0 {
            return Err(io::ErrorKind::WriteZero.into());
        }
        let held = count.min(self.held.len());
        self.held.advance(held);
        if self.held.is_empty() {
            if self.held.try_reclaim(16 * MAX_HELD_BYTES) {
                // Free the buffer, so that an idle connection does not keep it.
                self.held = BytesMut::new();
            }
            if let Some(wait) = self.wait.take() {
                wait.cancel();
            }
        }
        Ok(count - held)
    }
}

impl<T: AsyncRead + Unpin> AsyncRead for Coalescing<T> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_read(cx, buf)
    }
}

impl<T: AsyncWrite + Unpin> AsyncWrite for Coalescing<T> {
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
        let this = &mut *self;
        let size: usize = bufs.iter().map(|buf| buf.len()).sum();
        // h2 passes the payload of a large DATA frame as a separate slice.
        let limit = if bufs.len() > 1 { this.collection_limit() } else { MAX_HELD_BYTES };
        if this.held.len() + size <= limit {
            this.hold(bufs, limit);
            return Poll::Ready(Ok(size));
        }
        while !this.held.is_empty() {
            let mut all = Vec::with_capacity(1 + bufs.len());
            all.push(io::IoSlice::new(&this.held));
            all.extend_from_slice(bufs);
            let count = ready!(Pin::new(&mut this.stream).poll_write_vectored(cx, &all))?;
            let others = this.written(count)?;
            if others > 0 {
                return Poll::Ready(Ok(others));
            }
        }
        Pin::new(&mut this.stream).poll_write_vectored(cx, bufs)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        if !self.held.is_empty() {
            let this = &mut *self;
            if this.wait.get_or_insert_with(Wait::turn).poll(cx).is_pending() {
                // While collecting, report the flush as done, because h2 encodes the next frame
                // only after a flush. When the delay ends, the waker makes h2 flush again.
                let is_collecting = this.held.len() > MAX_HELD_BYTES;
                return if is_collecting { Poll::Ready(Ok(())) } else { Poll::Pending };
            }
        }
        ready!(self.poll_release(cx))?;
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        ready!(self.poll_release(cx))?;
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;
    use std::rc::Rc;

    use tokio::io::AsyncWriteExt as _;

    use super::*;

    /// Records each write, and accepts at most the given number of bytes per write.
    struct Writes(Rc<RefCell<Vec<Vec<u8>>>>, usize);

    impl AsyncWrite for Writes {
        fn poll_write(
            self: Pin<&mut Self>,
            cx: &mut Context<'_>,
            buf: &[u8],
        ) -> Poll<io::Result<usize>> {
            self.poll_write_vectored(cx, &[io::IoSlice::new(buf)])
        }

        fn poll_write_vectored(
            self: Pin<&mut Self>,
            _: &mut Context<'_>,
            bufs: &[io::IoSlice<'_>],
        ) -> Poll<io::Result<usize>> {
            let mut all: Vec<u8> = bufs.iter().flat_map(|buf| buf.iter().copied()).collect();
            all.truncate(self.1);
            let count = all.len();
            self.0.borrow_mut().push(all);
            Poll::Ready(Ok(count))
        }

        fn is_write_vectored(&self) -> bool {
            true
        }

        fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
            Poll::Ready(Ok(()))
        }

        fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
            Poll::Ready(Ok(()))
        }
    }

    fn run(test: impl Future<Output = ()>) {
        let mut builder = tokio::runtime::Builder::new_current_thread();
        let runtime = builder.enable_time().start_paused(true).build().unwrap();
        tokio::task::LocalSet::new().block_on(&runtime, test);
    }

    /// Polls a flush once, and returns whether it completed.
    async fn flushed(held: &mut Coalescing<Writes>) -> bool {
        std::future::poll_fn(|cx| Poll::Ready(Pin::new(&mut *held).poll_flush(cx).is_ready())).await
    }

    #[test]
    fn small_write_is_merged_with_the_next_one() {
        let writes = Rc::default();
        let mut held = Coalescing::new(Writes(Rc::clone(&writes), usize::MAX), Rc::default());
        run(async {
            held.write_all(&[1; 17]).await.unwrap();
            for _ in 0..3 {
                assert!(!flushed(&mut held).await && writes.borrow().is_empty());
            }
            held.write_all(&[2; 65]).await.unwrap();
            held.flush().await.unwrap();
            assert_eq!(*writes.borrow(), [[&[1; 17][..], &[2; 65]].concat()]);
            held.write_all(&[3; 9]).await.unwrap();
            held.flush().await.unwrap();
            assert_eq!(writes.borrow()[1], [3; 9]);
            held.write_all(&[4; 9]).await.unwrap();
            held.shutdown().await.unwrap();
            assert_eq!(writes.borrow().len(), 3);
        });
    }

    #[test]
    fn data_frames_share_writes_and_leave_after_one_turn() {
        let writes = Rc::default();
        let mut held = Coalescing::new(Writes(Rc::clone(&writes), usize::MAX), Rc::default());
        let mut wanted = Vec::new();
        run(async {
            for number in 0..100 {
                let frame = [number; 1000];
                let slices = [&frame[..9], &frame[9..]].map(io::IoSlice::new);
                assert_eq!(held.write_vectored(&slices).await.unwrap(), frame.len());
                assert!(flushed(&mut held).await);
                wanted.extend(frame);
            }
            assert_eq!(*writes.borrow(), [&wanted[..66_000]]);
            tokio::task::yield_now().await;
            assert!(flushed(&mut held).await);
        });
        assert_eq!(*writes.borrow(), [&wanted[..66_000], &wanted[66_000..]]);
        assert_eq!(held.held.capacity(), 0);
    }

    #[test]
    fn fast_link_gets_larger_writes() {
        let writes = Rc::default();
        let turns = Rc::<Turns>::default();
        turns.queue_bytes.set(4 << 20);
        let mut held = Coalescing::new(Writes(Rc::clone(&writes), usize::MAX), turns);
        run(async {
            let frame = [0; 10_000];
            let slices = [&frame[..9], &frame[9..]].map(io::IoSlice::new);
            for _ in 0..30 {
                assert_eq!(held.write_vectored(&slices).await.unwrap(), frame.len());
            }
            held.shutdown().await.unwrap();
        });
        assert_eq!(Vec::from_iter(writes.borrow().iter().map(Vec::len)), [270_000, 30_000]);
    }

    #[test]
    fn partial_writes_lose_nothing() {
        for max in 1..40 {
            let writes = Rc::default();
            let mut held = Coalescing::new(Writes(Rc::clone(&writes), max), Rc::default());
            let mut wanted = Vec::new();
            run(async {
                for (at, size) in [17, 30, 100, 3, 64, 65, 1, 200].into_iter().enumerate() {
                    let bytes = vec![u8::try_from(at).unwrap(); size];
                    held.write_all(&bytes).await.unwrap();
                    wanted.extend(bytes);
                    if at % 3 == 1 {
                        held.flush().await.unwrap();
                        assert_eq!(writes.borrow().concat(), wanted);
                    }
                }
                held.flush().await.unwrap();
            });
            assert_eq!(writes.borrow().concat(), wanted, "{max}");
        }
    }
}
