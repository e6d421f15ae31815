//! Entry points for the fuzzers and for `cargo test`. Each must accept any bytes without panicking.

use crate::base::disk::MemoryImage;
use crate::format::bolt::{Metas, Reader, check};
use crate::format::schema;
use crate::format::snap::{self, Snap};
use crate::format::wal::{self, Cursor, Segment, SegmentName, Start, Wal};
use crate::pb::write::varint;

fn memory(bytes: &[u8]) -> MemoryImage {
    MemoryImage { name: "input".into(), content: bytes.to_vec() }
}

/// Checks a database, walks every bucket in both directions, and decodes every row.
pub fn bolt(bytes: &[u8]) {
    let image = memory(bytes);
    let _ = check::check(&image);
    let _ = Metas::read(&image).map(|metas| metas.copied_pages());
    let Ok(reader) = Reader::open(&image) else { return };
    let tx = reader.tx();
    let _ = tx.freelist();
    let Ok(buckets) = tx.buckets() else { return };
    // Many buckets of a corrupt file can refer to the same tree.
    for (name, bucket) in buckets.iter().take(32) {
        let mut cursor = bucket.cursor();
        if cursor.first().is_err() {
            continue;
        }
        let mut steps = 0;
        while let Ok(Some(entry)) = cursor.entry() {
            let _ = schema::decode(name, entry.key, entry.value);
            steps += 1;
            if steps > 10_000 || cursor.forward().is_err() {
                break;
            }
        }
        let mut cursor = bucket.cursor();
        let mut steps = 0;
        if cursor.last().is_ok() {
            while let Ok(Some(_)) = cursor.entry() {
                steps += 1;
                if steps > 10_000 || cursor.backward().is_err() {
                    break;
                }
            }
        }
        let _ = bucket.get(b"consistent_index");
    }
}

/// Walks a WAL segment with and without look-ahead, checks it, and reads it as a server would.
pub fn wal(bytes: &[u8]) {
    let name = SegmentName { sequence: 0, index: 0 };
    let _ = wal::has_segment_header(&memory(bytes));
    let log = Wal::new(vec![Segment::new(name, Box::new(memory(bytes)))]);
    for mut cursor in [Cursor::new(&log), Cursor::looking_ahead(&log)] {
        let mut events = 0u64;
        while cursor.next().is_some() {
            events += 1;
            assert!(events <= bytes.len() as u64 + 2, "the walk does not end");
        }
    }
    let _ = wal::check(&log);
    let _ = wal::read_all(&log, Start::default());
    let _ = wal::valid_snapshots(&log);
    let _ = wal::first_metadata(&log);
}

/// Decodes a `.snap` file and its store. Also decodes the bytes inside a valid envelope, because a
/// fuzzer cannot guess the checksum.
pub fn snap(bytes: &[u8]) {
    let mut sealed = vec![8];
    varint(&mut sealed, crc32c::crc32c(bytes).into());
    sealed.push(0x12);
    varint(&mut sealed, bytes.len() as u64);
    sealed.extend(bytes);
    for image in [memory(bytes), memory(&sealed)] {
        let _ = snap::has_envelope(&image);
        if let Ok(snap) = Snap::from_image(&image) {
            let _ = snap.store();
        }
    }
}

/// Decodes a row. The first byte selects the bucket, and the second is the key's length.
pub fn schema(bytes: &[u8]) {
    let [bucket, key, row @ ..] = bytes else { return };
    let buckets = schema::Bucket::ALL;
    let bucket = buckets[usize::from(*bucket) % buckets.len()];
    let (key, value) = row.split_at(usize::from(*key).min(row.len()));
    let _ = schema::decode(bucket.name().as_bytes(), key, value);
}

/// Runs the server's gRPC framing.
pub fn grpc_framing(bytes: &[u8]) {
    crate::server::grpc::transport::fuzz::grpc_framing(bytes);
}

/// Runs the server's HPACK rewriter.
pub fn hpack(bytes: &[u8]) {
    crate::server::grpc::transport::fuzz::hpack_rewriter(bytes);
}

/// Runs the parsers of `ekctl txn`.
pub fn txn(bytes: &[u8]) {
    crate::cmd::ctl::parse::fuzz_txn(bytes);
}

/// Runs the Kubernetes decoder.
pub fn kubernetes(bytes: &[u8]) {
    crate::keys::kubernetes::fuzz(bytes);
}

/// Runs the export file reader.
pub fn export(bytes: &[u8]) {
    crate::keys::key_file::export::fuzz(bytes);
}

/// Runs the reader of server logs.
pub fn server_log(bytes: &[u8]) {
    crate::deployment::server_log::fuzz(bytes);
}
