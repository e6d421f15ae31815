//! Encodes WAL records without the library's writer, and rewrites the WAL of a fixture.

use std::fs;
use std::path::PathBuf;

use etcdkit::testing::pb::write::varint;
use etcdkit::wal::{Access, Cursor, Entry, Listing, RecordKind, SnapshotRecord, Wal};

use super::fixtures::copy_data_dir;

pub(crate) const SEGMENT: &str = "0000000000000000-0000000000000000.wal";

/// A WAL record. `kind` is 1 for metadata, 2 for an entry, 3 for a hard state, 4 for a CRC and 5
/// for a snapshot.
#[derive(Clone)]
pub(crate) struct Record {
    pub(crate) kind: u64,
    pub(crate) data: Vec<u8>,
}

pub(crate) enum Field<'a> {
    Number(u32, u64),
    Bytes(u32, &'a [u8]),
}

pub(crate) fn message(fields: &[Field<'_>]) -> Vec<u8> {
    let mut out = Vec::new();
    for field in fields {
        match *field {
            Field::Number(number, value) => {
                varint(&mut out, u64::from(number) << 3);
                varint(&mut out, value);
            }
            Field::Bytes(number, bytes) => {
                varint(&mut out, u64::from(number) << 3 | 2);
                varint(&mut out, bytes.len() as u64);
                out.extend_from_slice(bytes);
            }
        }
    }
    out
}

pub(crate) fn entry(kind: u64, term: u64, index: u64, data: &[u8]) -> Record {
    use Field::{Bytes, Number};
    let data = message(&[Number(1, kind), Number(2, term), Number(3, index), Bytes(4, data)]);
    Record { kind: 2, data }
}

pub(crate) fn state(term: u64, vote: u64, commit: u64) -> Record {
    use Field::Number;
    Record { kind: 3, data: message(&[Number(1, term), Number(2, vote), Number(3, commit)]) }
}

/// Returns a snapshot record.
pub(crate) fn snapshot_record(index: u64, term: u64) -> Record {
    Record { kind: 5, data: message(&[Field::Number(1, index), Field::Number(2, term)]) }
}

/// Encodes a segment with valid checksums.
pub(crate) fn encode(records: &[Record]) -> Vec<u8> {
    let (mut log, mut crc) = (Vec::new(), 0);
    for Record { kind, data } in records {
        if *kind != 4 {
            crc = crc32c::crc32c_append(crc, data);
        }
        let head = [Field::Number(1, *kind), Field::Number(2, crc.into())];
        let mut body = message(&head);
        if *kind != 4 {
            body.extend(message(&[Field::Bytes(3, data)]));
        }
        let pad = body.len().next_multiple_of(8) - body.len();
        let top = if pad == 0 { 0 } else { (0x80 | pad as u64) << 56 };
        log.extend((body.len() as u64 | top).to_le_bytes());
        log.extend(&body);
        log.resize(log.len() + pad, 0);
    }
    log
}

pub(crate) fn decoded(record: &Record) -> Option<Entry<'_>> {
    (record.kind == 2).then(|| Entry::decode(&record.data).unwrap())
}

/// Returns the position in `records` of the entry with this Raft index.
pub(crate) fn entry_position(records: &[Record], index: u64) -> usize {
    let found = |record: &Record| decoded(record).is_some_and(|entry| entry.index == index);
    records.iter().rposition(found).unwrap()
}

pub(crate) fn term_of(records: &[Record], index: u64) -> u64 {
    decoded(&records[entry_position(records, index)]).unwrap().term
}

/// Removes the entries and snapshot records that etcd loses when it purges the WAL up to `to`.
pub(crate) fn purge(records: &mut Vec<Record>, to: u64) {
    records.retain(|record| match record.kind {
        2 => decoded(record).unwrap().index > to,
        5 => SnapshotRecord::decode(&record.data).unwrap().index >= to,
        _ => true,
    });
}

/// A copy of a single-segment data directory whose WAL is rewritten with valid checksums.
pub(crate) struct RewrittenWal {
    pub(crate) folder: tempfile::TempDir,
}

impl RewrittenWal {
    pub(crate) fn of(name: &str, change: impl FnOnce(&mut Vec<Record>)) -> Self {
        let changed = Self { folder: copy_data_dir(name) };
        let mut records = changed.records();
        change(&mut records);
        fs::write(changed.wal().join(SEGMENT), encode(&records)).unwrap();
        changed
    }

    pub(crate) fn wal(&self) -> PathBuf {
        self.folder.path().join("member/wal")
    }

    pub(crate) fn records(&self) -> Vec<Record> {
        let listing = Listing::read(&self.wal()).unwrap();
        let wal = Wal::open(&listing, 0..1, Access::Positioned).unwrap();
        let mut cursor = Cursor::new(&wal);
        let mut records = Vec::new();
        while let Some(located) = cursor.next() {
            let record = located.unwrap().record;
            let kind = match record.kind {
                RecordKind::Metadata => 1,
                RecordKind::Entry => 2,
                RecordKind::State => 3,
                RecordKind::Crc => 4,
                RecordKind::Snapshot => 5,
                RecordKind::Unknown(_) => panic!("etcd wrote an unknown record type"),
            };
            records.push(Record { kind, data: record.data().to_vec() });
        }
        records
    }
}
