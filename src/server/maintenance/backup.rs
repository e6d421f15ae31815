//! Streams one committed state of the database to a client, in etcd's snapshot format.
//!
//! ```text
//!   page 0, 1    generated: the pinned commit and its predecessor    SnapshotResponse
//!   page 2 ...   from the file, up to the high-water mark            32 KiB each, the last shorter
//!   SHA-256 of all pages                                             32 bytes, in its own message
//! ```
//! The file is read in blocks of 512 KiB, one block ahead of the client. Unlike etcd, the server
//! disconnects a client that reads nothing for [`STALL_TIMEOUT`], because an open snapshot prevents
//! page reuse.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;

use crate::base::disk;
use crate::base::sha256::Sha256;
use crate::pb::etcdserverpb::SnapshotResponse;
use crate::pb::status::Code;
use crate::server::error::Refused;
use crate::server::grpc::Outgoing;
use crate::store::StoreView;

/// The size of the data in one message.
const CHUNK_BYTES: usize = 32 << 10;

const BLOCK_BYTES: usize = 16 * CHUNK_BYTES;

/// How long a client may go without reading a message.
const STALL_TIMEOUT: Duration = Duration::from_secs(600);

struct SnapshotReader {
    /// Keeps the commit's pages from being reused.
    view: Arc<StoreView>,
    meta_pages: Vec<u8>,
    length: u64,
    read: u64,
    checksum: Sha256,
}

impl SnapshotReader {
    fn new(view: Arc<StoreView>) -> Self {
        let base = view.base();
        let meta_pages = base.meta_pages().concat();
        let length = base.meta().hwm.0.saturating_mul(u64::from(base.meta().page_size));
        Self { meta_pages, length, read: 0, checksum: Sha256::new(), view }
    }

    /// Reads the next block, which is empty at the end.
    fn next_block(&mut self) -> Result<Bytes, disk::Error> {
        let left = usize::try_from(self.length - self.read).unwrap_or(usize::MAX);
        let size = left.min(BLOCK_BYTES);
        let mut block = Vec::with_capacity(size);
        let at = usize::try_from(self.read).unwrap_or(usize::MAX);
        if let Some(meta_pages) = self.meta_pages.get(at..) {
            block.extend_from_slice(&meta_pages[..meta_pages.len().min(size)]);
        }
        let from = self.read + block.len() as u64;
        let rest = size - block.len();
        if rest > 0 {
            let image = self.view.base().image();
            block.extend_from_slice(&image.bytes(from, rest)?);
            image.forget(from, rest as u64);
        }
        self.read += size as u64;
        self.checksum.update(&block);
        Ok(block.into())
    }
}

/// Streams the database of `view`, followed by its checksum.
pub(crate) async fn send(
    view: Arc<StoreView>,
    version: String,
    out: Outgoing<SnapshotResponse>,
) -> Result<(), Refused> {
    let source = SnapshotReader::new(view);
    let mut remaining = source.length;
    let read = |mut source: SnapshotReader| {
        tokio::task::spawn_blocking(move || source.next_block().map(|block| (source, block)))
    };
    let mut next = read(source);
    loop {
        let (mut source, block) =
            next.await.map_err(Refused::unknown)?.map_err(Refused::unknown)?;
        if block.is_empty() {
            let blob = Bytes::copy_from_slice(&std::mem::take(&mut source.checksum).finalize());
            return send_chunk(&out, 0, blob, &version).await.map(drop);
        }
        // Read the next block while this one is sent.
        next = read(source);
        let mut block = block;
        while !block.is_empty() {
            let chunk = block.split_to(block.len().min(CHUNK_BYTES));
            remaining -= chunk.len() as u64;
            if !send_chunk(&out, remaining, chunk, &version).await? {
                return Ok(());
            }
        }
    }
}

/// Sends one message. Returns `false` if the client has disconnected.
async fn send_chunk(
    out: &Outgoing<SnapshotResponse>,
    remaining_bytes: u64,
    blob: Bytes,
    version: &str,
) -> Result<bool, Refused> {
    let reply =
        SnapshotResponse { header: None, remaining_bytes, blob, version: version.to_owned() };
    match tokio::time::timeout(STALL_TIMEOUT, out.send(reply)).await {
        Ok(sent) => Ok(sent.is_ok()),
        Err(_) => Err(Refused::new(
            Code::Aborted,
            "etcdserver: snapshot download canceled: the client read nothing for ten minutes",
        )),
    }
}
