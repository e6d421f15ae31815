//! Encodes the records of a large reply while the reply is sent.
//!
//! gRPC sends the length of a message first. A scan therefore notes the row and the length of each
//! record, and a task reads the rows again as the client takes them, into a few reused buffers.
//!
//! A view keeps the database from reusing its pages, so the task moves to the newest view every
//! second. Rows never change, but a compaction can delete those that were overwritten or deleted.
//! The task copies these rows before it leaves the view that still has them. A stalled client thus
//! holds no pages, and its reply stays the same.

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use bytes::{Bytes, BytesMut};
use tokio::sync::mpsc;
use tokio::time::{Instant, interval_at};

use super::scan::{SLICE, unreadable};
use super::sink::{field_length, put_record};
use crate::format::mvcc::{KeyValue, Revision};
use crate::server::error::Refused;
use crate::server::node::ServerNode;
use crate::store::{Error, StoreView};

const VIEW_LIFETIME: Duration = Duration::from_secs(1);

/// One chunk is being sent, one waits, and one is being filled.
const BUFFERS: usize = 3;

/// The records of a reply that are not encoded yet.
#[derive(Debug, Default)]
pub(super) struct DeferredRecords {
    /// Each row, with the length of its field in the reply.
    rows: VecDeque<(Revision, usize)>,
    /// The sum of those lengths.
    pub(super) length: usize,
}

impl DeferredRecords {
    pub(super) fn push(&mut self, row: Revision, record: &[u8]) {
        let length = field_length(record);
        self.rows.push_back((row, length));
        self.length += length;
    }

    /// Starts the task that encodes the records. They are those of revision `at`, which `view` must
    /// be able to read. The task ends when the receiver is dropped.
    pub(super) fn spawn(
        self,
        node: &ServerNode,
        view: &Arc<StoreView>,
        at: i64,
    ) -> mpsc::Receiver<Result<Bytes, Refused>> {
        let (sender, chunks) = mpsc::channel(1);
        let encoder = ChunkEncoder {
            node: node.clone(),
            view: Arc::clone(view),
            rows: self.rows,
            copies: HashMap::new(),
            safe_until: at,
            buffers: Default::default(),
        };
        tokio::task::spawn_local(async move {
            if let Err(error) = encoder.run(&sender).await {
                // This fails only if the call has ended.
                let _ = sender.send(Err(error.into())).await;
            }
        });
        chunks
    }
}

struct ChunkEncoder {
    node: ServerNode,
    /// Has each of `rows` that is not in `copies`.
    view: Arc<StoreView>,
    rows: VecDeque<(Revision, usize)>,
    copies: HashMap<Revision, Box<[u8]>>,
    /// A compaction up to this revision deletes no row that is needed from the view.
    safe_until: i64,
    buffers: [BytesMut; BUFFERS],
}

impl ChunkEncoder {
    async fn run(mut self, sender: &mpsc::Sender<Result<Bytes, Refused>>) -> Result<(), Error> {
        let mut view_expiry = interval_at(Instant::now() + VIEW_LIFETIME, VIEW_LIFETIME);
        while !self.rows.is_empty() {
            tokio::select! {
                biased;
                _ = view_expiry.tick() => {
                    self.take_newest_view().await?;
                    view_expiry.reset();
                }
                permit = sender.reserve() => {
                    let Ok(permit) = permit else { return Ok(()) };
                    permit.send(Ok(self.next_chunk()?));
                    tokio::task::yield_now().await;
                }
            }
        }
        Ok(())
    }

    /// Returns the rows of the slice that starts at index `from`, and the length of their fields.
    fn slice_at(&self, from: usize) -> (Vec<Revision>, usize) {
        let mut rows = Vec::new();
        let mut bytes = 0;
        for &(row, length) in self.rows.range(from..) {
            rows.push(row);
            bytes += length;
            if rows.len() >= SLICE.rows || bytes >= SLICE.bytes {
                break;
            }
        }
        (rows, bytes)
    }

    fn next_chunk(&mut self) -> Result<Bytes, Error> {
        let (rows, bytes) = self.slice_at(0);
        self.rows.drain(..rows.len());
        self.buffers.rotate_left(1);
        let out = &mut self.buffers[0];
        // This reuses the buffer if its last chunk has been sent.
        out.reserve(bytes);
        let mut rest = &rows[..];
        while let [first, others @ ..] = rest {
            if let Some(record) = self.copies.remove(first) {
                put_record(out, &record);
                rest = others;
                continue;
            }
            let stored = rest.iter().take_while(|row| !self.copies.contains_key(row)).count();
            self.view.each_record(&rest[..stored], |_, record| {
                put_record(out, record);
                Ok(())
            })?;
            rest = &rest[stored..];
        }
        Ok(out.split().freeze())
    }

    async fn take_newest_view(&mut self) -> Result<(), Error> {
        let newest = self.node.view();
        if newest.compacted() > self.safe_until {
            self.copy_superseded_rows(&newest).await?;
            self.safe_until = newest.revision();
        }
        self.view = newest;
        Ok(())
    }

    /// Copies each row that is no longer the newest of its key.
    async fn copy_superseded_rows(&mut self, newest: &StoreView) -> Result<(), Error> {
        let mut from = 0;
        while from < self.rows.len() {
            let (mut rows, _) = self.slice_at(from);
            from += rows.len();
            rows.retain(|row| !self.copies.contains_key(row));
            self.view.each_record(&rows, |row, record| {
                let key = KeyValue::decode(record).map_err(|error| unreadable(row, &error))?.key;
                if newest.newest_row(key) != Some(row) {
                    self.copies.insert(row, record.into());
                }
                Ok(())
            })?;
            tokio::task::yield_now().await;
        }
        Ok(())
    }
}
