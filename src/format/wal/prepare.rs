//! Preallocates the next segment, alternating between `0.tmp` and `1.tmp`.
//!
//! ```text
//!   begin   create, lock, fallocate and fsync the file, which then reads as zeros
//!   step    write zeros over the next chunk and fdatasync; repeat, with pauses, to the end
//!   take    hand the file to the writer at a rotation, even if some steps remain
//! ```
//!
//! A failed preallocation is retried when the segment is needed, because space may be free by
//! then.
//!
//! The segment is filled with zeros to make later appends sync faster. The first write to a block
//! that was only allocated makes the filesystem update the extent's metadata too. The zeros are
//! written in chunks so that they do not delay WAL syncs. The background thread writes them only
//! once the current segment is half full, because a lightly used server never needs the next one.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::thread::JoinHandle;
use std::time::Duration;

use crate::base::disk::{Error, Handle, Lock, Open, Storage};

/// The strategy for preparing the next segment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Preallocation {
    /// Allocates each segment at the rotation. This suits tools that write a log and exit.
    Never,
    /// Zeroes the segment on a background thread, with this pause between chunks.
    Background(Duration),
    /// Zeroes one chunk after each batch on the caller's thread, for deterministic simulations.
    Steps,
}

impl Preallocation {
    /// The default, which prepares a 64 MB segment in about two seconds.
    pub(crate) const DEFAULT: Self = Self::Background(Duration::from_millis(10));
}

const ZERO_CHUNK_BYTES: u64 = 512 * 1024;

/// A preallocated segment, which may be only partly zeroed.
#[derive(Debug)]
pub(super) struct PreparedSegment {
    pub(super) path: PathBuf,
    pub(super) file: Arc<dyn Handle>,
    length: u64,
    zeroed: u64,
}

#[derive(Debug, Clone)]
pub(super) struct SegmentFactory {
    storage: Arc<dyn Storage>,
    folder: PathBuf,
    length: u64,
    /// The number of files created so far. The next file's name is this number modulo 2.
    number: u64,
}

impl SegmentFactory {
    fn begin(&mut self) -> Result<PreparedSegment, Error> {
        let path = self.folder.join(format!("{}.tmp", self.number % 2));
        self.number += 1;
        // Remove a file that an earlier run has left, because it may contain stale records.
        self.storage.remove_all(&path)?;
        self.create(&path).inspect_err(|_| self.discard(&path))
    }

    fn create(&self, path: &Path) -> Result<PreparedSegment, Error> {
        let file = self.storage.open(path, Open::New(super::writer::MODE))?;
        if !file.try_lock(Lock::Segment)? {
            return Err(Error::Locked { file: path.to_owned() });
        }
        file.allocate(self.length)?;
        file.sync_all()?;
        Ok(PreparedSegment { path: path.to_owned(), file, length: self.length, zeroed: 0 })
    }

    /// Removes an unused file, as etcd does at shutdown.
    fn discard(&self, path: &Path) {
        // Ignore errors, because the next start removes leftover files.
        let _ = self.storage.remove(path);
    }

    /// Creates the next segment or zeroes one chunk. Returns false when done or after a failure.
    fn advance(&mut self, next: &mut Option<PreparedSegment>) -> bool {
        let outcome = match next {
            None => self.begin().map(|prepared| {
                *next = Some(prepared);
                true
            }),
            Some(prepared) => prepared.step(),
        };
        outcome.unwrap_or_else(|error| {
            tracing::warn!(%error, "failed to preallocate the next WAL segment");
            if let Some(prepared) = next.take() {
                self.discard(&prepared.path);
            }
            false
        })
    }
}

impl PreparedSegment {
    /// Zeroes the next chunk. Returns whether more chunks remain.
    fn step(&mut self) -> Result<bool, Error> {
        let chunk = ZERO_CHUNK_BYTES.min(self.length - self.zeroed);
        if chunk == 0 {
            return Ok(false);
        }
        let zeros = vec![0; usize::try_from(chunk).expect("a chunk fits in usize")];
        self.file.write_at(&zeros, self.zeroed)?;
        self.file.sync_data()?;
        self.zeroed += chunk;
        Ok(self.zeroed < self.length)
    }
}

/// Keeps one segment prepared ahead of the writer.
#[derive(Debug)]
pub(super) enum Preparer {
    Inline {
        factory: SegmentFactory,
        /// Whether `step` has work to do.
        has_work: bool,
        /// Whether the mode is [`Preallocation::Steps`]. Otherwise `take` does all the work.
        prepares_in_steps: bool,
        next: Option<PreparedSegment>,
    },
    /// `sender` and `thread` are `Some` until the preparer is dropped.
    Thread {
        sender: Option<Sender<Request>>,
        thread: Option<JoinHandle<()>>,
        length: u64,
        /// Whether [`Request::Zero`] was sent for the next segment.
        zeroing_requested: bool,
    },
}

/// A message to the background thread.
#[derive(Debug)]
pub(super) enum Request {
    /// Starts to fill the next segment with zeros.
    Zero,
    /// Asks for the next segment.
    Take(Sender<Result<PreparedSegment, Error>>),
}

impl Preparer {
    pub(super) fn new(
        storage: &Arc<dyn Storage>,
        folder: &Path,
        length: u64,
        mode: Preallocation,
    ) -> Result<Self, Error> {
        let factory = SegmentFactory {
            storage: storage.clone(),
            folder: folder.to_owned(),
            length,
            number: 0,
        };
        let Preallocation::Background(pause) = mode else {
            let prepares_in_steps = mode == Preallocation::Steps;
            let has_work = prepares_in_steps;
            return Ok(Self::Inline { factory, has_work, prepares_in_steps, next: None });
        };
        let (sender, requests) = mpsc::channel();
        let failed =
            |source| Error::Failed { operation: "start a thread", file: folder.to_owned(), source };
        let thread = std::thread::Builder::new()
            .name("wal-prepare".to_owned())
            .spawn(move || background(factory, pause, &requests))
            .map_err(failed)?;
        Ok(Self::Thread {
            sender: Some(sender),
            thread: Some(thread),
            length,
            zeroing_requested: false,
        })
    }

    /// Advances the preparation after a batch that ended at `offset` in the current segment.
    pub(super) fn step(&mut self, offset: u64) {
        match self {
            Self::Inline { factory, has_work, next, .. } if *has_work => {
                *has_work = factory.advance(next);
            }
            // Start the zeroing once, when the current segment is half full.
            Self::Thread { sender: Some(sender), length, zeroing_requested, .. }
                if !*zeroing_requested && offset >= *length / 2 =>
            {
                *zeroing_requested = sender.send(Request::Zero).is_ok();
            }
            _ => {}
        }
    }

    /// Returns the next segment. It is locked, has its full length and reads as zeros. Its
    /// directory entry is not yet durable.
    pub(super) fn take(&mut self) -> Result<PreparedSegment, Error> {
        match self {
            Self::Inline { factory, has_work, prepares_in_steps, next } => {
                *has_work = *prepares_in_steps;
                next.take().map_or_else(|| factory.begin(), Ok)
            }
            Self::Thread { sender, zeroing_requested, .. } => {
                *zeroing_requested = false;
                let (reply, answer) = mpsc::channel();
                let thread_alive =
                    "the thread ends only when its channel closes, and does not panic";
                sender
                    .as_ref()
                    .expect("the sender is set until drop")
                    .send(Request::Take(reply))
                    .expect(thread_alive);
                answer.recv().expect(thread_alive)
            }
        }
    }
}

impl Drop for Preparer {
    fn drop(&mut self) {
        match self {
            Self::Inline { factory, next, .. } => {
                if let Some(prepared) = next.take() {
                    factory.discard(&prepared.path);
                }
            }
            Self::Thread { sender, thread, .. } => {
                drop(sender.take());
                // Ignore a panic in the thread, which was already printed.
                let _ = thread.take().map(JoinHandle::join);
            }
        }
    }
}

fn background(mut factory: SegmentFactory, pause: Duration, requests: &Receiver<Request>) {
    let mut next: Option<PreparedSegment> = None;
    let mut has_work = true;
    let mut zeroing_requested = false;
    loop {
        // Create the file at once, but write zeros only after `Request::Zero`.
        let can_advance = has_work && (zeroing_requested || next.is_none());
        let request = if can_advance {
            requests.recv_timeout(pause)
        } else {
            requests.recv().map_err(|_| RecvTimeoutError::Disconnected)
        };
        match request {
            Ok(Request::Zero) => zeroing_requested = true,
            Ok(Request::Take(reply)) => {
                // The send fails only if the requester is gone.
                let _ = reply.send(next.take().map_or_else(|| factory.begin(), Ok));
                has_work = true;
                zeroing_requested = false;
            }
            Err(RecvTimeoutError::Timeout) => has_work = factory.advance(&mut next),
            Err(RecvTimeoutError::Disconnected) => {
                if let Some(prepared) = next {
                    factory.discard(&prepared.path);
                }
                return;
            }
        }
    }
}
