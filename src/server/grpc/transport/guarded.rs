//! The stream between a client and h2. It filters frames and bounds the work of one connection.
//!
//! h2 reads until the socket is empty before it accepts a call or writes a frame. Its own defense
//! against floods is to close the connection, which also ends the watches and leases of a client
//! that only canceled many calls. This stream pauses reading instead.

use std::cell::Cell;
use std::io;
use std::mem::MaybeUninit;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, ready};

use bytes::{Buf as _, BufMut as _, BytesMut};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::Instant;

use super::frame_filter::{ACK, FrameFilter, KEEPALIVE, PING, PROBE, WINDOW_UPDATE};
use super::send_rate::SendRate;
use super::slices::Turns;
use super::wait::{PingAcks, Wait};

const READ_BYTES: usize = 16 << 10;

/// The number of frames after which the connection's task yields.
const FRAMES_PER_TURN: u64 = 1024;

/// An upper bound on the frames of one turn, which always finishes its last read.
pub(super) const MAX_FRAMES_PER_TURN: usize = FRAMES_PER_TURN as usize + READ_BYTES / 9 + 2;

/// The number of frames to read while the socket is full. Each can make h2 queue a response.
const MAX_FRAMES_WHILE_BLOCKED: u64 = 16_384;

/// The amount of removed DATA that is worth a WINDOW_UPDATE.
const WINDOW_UPDATE_BYTES: usize = 16 << 10;

/// After this many written bytes, a probe is acknowledged at once. The client enlarges its window
/// only then, and half of its first window is in use.
const BULK_BYTES: usize = 32 << 10;

/// The state that a [`Guarded`] stream shares with its connection's task.
#[derive(Debug)]
pub(super) struct Activity {
    /// The frames read since the task was last polled.
    turn_frames: Cell<u64>,
    /// Whether the last write found the socket full.
    blocked: Cell<bool>,
    last_seen: Cell<Instant>,
    /// Whether the next flush sends a PING.
    ping_due: Cell<bool>,
    pub(super) turns: Rc<Turns>,
}

impl Default for Activity {
    fn default() -> Self {
        Self {
            turn_frames: Cell::new(0),
            blocked: Cell::new(false),
            last_seen: Cell::new(Instant::now()),
            ping_due: Cell::new(false),
            turns: Rc::default(),
        }
    }
}

impl Activity {
    /// Must run before each poll of the connection.
    pub(super) fn begin_turn(&self) {
        self.turn_frames.set(0);
    }

    /// Returns when the client last sent a byte, or made room in a full socket.
    pub(super) fn last_seen(&self) -> Instant {
        self.last_seen.get()
    }

    /// Sends a PING when the connection is next polled.
    pub(super) fn request_ping(&self) {
        self.ping_due.set(true);
    }
}

pub(super) struct Guarded<T> {
    stream: T,
    /// The part of the connection preface that h2 has not read yet.
    preface: &'static [u8],
    filter: FrameFilter,
    activity: Rc<Activity>,
    /// The frames read since the socket became full.
    blocked_frames: u64,
    /// The unwritten responses to the frames that the filter removed.
    responses: BytesMut,
    ping_acks: PingAcks,
    /// The delay before a removed probe is acknowledged.
    probe_wait: Option<Rc<Wait>>,
    written_since_probe: usize,
    rate: SendRate,
}

impl<T> Guarded<T> {
    /// Wraps a stream from which `preface` has already been read.
    pub(super) fn new(
        preface: &'static [u8],
        stream: T,
        activity: Rc<Activity>,
        ping_acks: PingAcks,
    ) -> Self {
        Self {
            stream,
            preface,
            filter: FrameFilter::default(),
            activity,
            blocked_frames: 0,
            responses: BytesMut::new(),
            ping_acks,
            probe_wait: None,
            written_since_probe: 0,
            rate: SendRate::new(Instant::now()),
        }
    }

    /// Encodes the keepalive ping and the responses to removed frames, if they are due.
    fn queue_responses(&mut self, cx: &Context<'_>) {
        if self.activity.ping_due.take() {
            self.responses.put_slice(&[0, 0, 8, PING, 0, 0, 0, 0, 0]);
            self.responses.put_slice(&KEEPALIVE);
        }
        if self.filter.removed_data_bytes >= WINDOW_UPDATE_BYTES {
            let increment = self.filter.removed_data_bytes.min(i32::MAX as usize);
            self.filter.removed_data_bytes -= increment;
            self.responses.put_slice(&[0, 0, 4, WINDOW_UPDATE, 0, 0, 0, 0, 0]);
            self.responses.put_u32(increment as u32);
        }
        if self.filter.removed_probe
            && (self.written_since_probe >= BULK_BYTES
                || self.probe_wait.get_or_insert_with(|| self.ping_acks.wait()).poll(cx).is_ready())
        {
            self.filter.removed_probe = false;
            self.written_since_probe = 0;
            if let Some(wait) = self.probe_wait.take() {
                wait.cancel();
            }
            self.responses.put_slice(&[0, 0, 8, PING, ACK, 0, 0, 0, 0]);
            self.responses.put_slice(&PROBE);
        }
    }

    /// Records whether a write or a flush found the socket full.
    fn track<R>(&mut self, cx: &Context<'_>, poll: Poll<R>) -> Poll<R> {
        let was_blocked = self.activity.blocked.replace(poll.is_pending());
        if was_blocked && poll.is_ready() {
            self.activity.last_seen.set(Instant::now());
            if self.blocked_frames >= MAX_FRAMES_WHILE_BLOCKED {
                cx.waker().wake_by_ref();
            }
        }
        poll
    }
}

impl<T: AsyncRead + Unpin> AsyncRead for Guarded<T> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let this = &mut *self;
        if !this.preface.is_empty() {
            let (now, later) = this.preface.split_at(this.preface.len().min(buf.remaining()));
            buf.put_slice(now);
            this.preface = later;
            return Poll::Ready(Ok(()));
        }
        let Activity { turn_frames, blocked, last_seen, turns, .. } = &*this.activity;
        let room = buf.remaining();
        loop {
            let before = this.filter.frames;
            this.filter.pull(buf);
            turns.window_update.set(this.filter.largest_window_update);
            let frames = this.filter.frames - before;
            turn_frames.set(turn_frames.get() + frames);
            this.blocked_frames = if blocked.get() { this.blocked_frames + frames } else { 0 };
            if buf.remaining() < room || room == 0 {
                return Poll::Ready(Ok(()));
            }
            if this.blocked_frames >= MAX_FRAMES_WHILE_BLOCKED {
                // The next successful write wakes the task.
                return Poll::Pending;
            }
            if turn_frames.get() >= FRAMES_PER_TURN {
                cx.waker().wake_by_ref();
                return Poll::Pending;
            }
            let mut space = [const { MaybeUninit::uninit() }; READ_BYTES];
            let mut input = ReadBuf::uninit(&mut space);
            ready!(Pin::new(&mut this.stream).poll_read(cx, &mut input))?;
            if input.filled().is_empty() {
                return Poll::Ready(Ok(()));
            }
            last_seen.set(Instant::now());
            this.filter.push(input.filled());
        }
    }
}

impl<T: AsyncWrite + Unpin> Guarded<T> {
    fn poll_responses(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        while !self.responses.is_empty() {
            let poll = Pin::new(&mut self.stream).poll_write(cx, &self.responses);
            match ready!(self.track(cx, poll))? {
                0 => return Poll::Ready(Err(io::ErrorKind::WriteZero.into())),
                count => self.responses.advance(count),
            }
        }
        Poll::Ready(Ok(()))
    }
}

impl<T: AsyncWrite + Unpin> AsyncWrite for Guarded<T> {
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
        ready!(self.poll_responses(cx))?;
        let poll = Pin::new(&mut self.stream).poll_write_vectored(cx, bufs);
        if let Poll::Ready(Ok(count)) = poll {
            self.written_since_probe = self.written_since_probe.saturating_add(count);
            let queue_bytes = self.rate.record(Instant::now(), count);
            self.activity.turns.queue_bytes.set(queue_bytes);
        }
        self.track(cx, poll)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        // h2 flushes only after whole frames, so other frames can be inserted here.
        ready!(self.poll_responses(cx))?;
        self.queue_responses(cx);
        ready!(self.poll_responses(cx))?;
        let poll = Pin::new(&mut self.stream).poll_flush(cx);
        self.track(cx, poll)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt as _;
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn only_a_large_reply_releases_the_acknowledgement_of_a_probe() {
        let test = async {
            let (mut client, server) = tokio::io::duplex(1 << 20);
            let mut server = Guarded::new(b"", server, Rc::default(), PingAcks::default());
            client
                .write_all(&[&[0, 0, 8, PING, 0, 0, 0, 0, 0][..], &PROBE[..]].concat())
                .await
                .unwrap();
            assert!(server.read(&mut [0; 64]).now_or_never().is_none());
            for (size, acknowledgement) in [(100, 0), (BULK_BYTES, 17)] {
                server.write_all(&vec![0; size]).await.unwrap();
                server.flush().await.unwrap();
                let received = client.read(&mut vec![0; 1 << 20]).await.unwrap();
                assert_eq!(received, size + acknowledgement);
            }
        };
        tokio::task::LocalSet::new().run_until(test).await;
    }
}
