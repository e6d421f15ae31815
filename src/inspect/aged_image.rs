//! A database for tests whose leaves are scattered over the file, as in an aged one.

use std::borrow::Cow;
use std::collections::{BTreeMap, HashMap};
use std::path::Path;
use std::sync::Mutex;
use std::thread::{self, ThreadId};

use prost::Message as _;

use crate::base::disk::{self, Image, OnDisk};
use crate::format::bolt::{Db, Options, Reader};
use crate::format::mvcc::Revision;
use crate::pb::mvccpb::KeyValue;

const ROWS: i64 = 8000;
const KEYS: u32 = 1500;

/// Counts the reads that go backward in the file.
pub(super) struct AgedImage {
    bytes: Vec<u8>,
    /// The rows of bucket `key`, in revision order. A tombstone has version 0.
    pub(super) rows: Vec<(Vec<u8>, KeyValue)>,
    pub(super) live: BTreeMap<Vec<u8>, KeyValue>,
    /// The last offset and the number of backward reads of each thread.
    reads: Mutex<HashMap<ThreadId, (u64, usize)>>,
}

impl AgedImage {
    /// `edit` can change the rows before they are stored.
    pub(super) fn new(edit: impl FnOnce(&mut Vec<(Vec<u8>, KeyValue)>)) -> Self {
        let mut random = fastrand::Rng::with_seed(7);
        let mut live = BTreeMap::<_, KeyValue>::new();
        let mut rows = Vec::new();
        for main in 2..2 + ROWS {
            let key = format!("/{}", random.u32(..KEYS)).into_bytes();
            let mut row = Revision::new(main, 0).encode().to_vec();
            let mut kv = KeyValue { key: key.clone().into(), ..KeyValue::default() };
            let old = live.remove(&key);
            if old.is_some() && random.u8(..5) == 0 {
                row.push(b't');
            } else {
                kv.create_revision = old.as_ref().map_or(main, |old| old.create_revision);
                kv.version = old.map_or(1, |old| old.version + 1);
                kv.mod_revision = main;
                kv.value = vec![b'v'; random.usize(..1500)].into();
                live.insert(key, kv.clone());
            }
            rows.push((row, kv));
        }
        edit(&mut rows);
        let mut shuffled: Vec<_> = rows.iter().collect();
        random.shuffle(&mut shuffled);
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("db");
        let options = Options { create: Some(0o600), headroom: 0, ..Options::default() };
        let mut db = Db::open(&OnDisk::default(), &path, &options).unwrap();
        for batch in shuffled.chunks(200) {
            let mut tx = db.begin().unwrap();
            tx.bucket_or_create(b"meta").unwrap();
            let bucket = tx.bucket_or_create(b"key").unwrap();
            for (row, kv) in batch {
                tx.put(bucket, row, &kv.encode_to_vec()).unwrap();
            }
            tx.commit().unwrap();
        }
        Self { bytes: std::fs::read(path).unwrap(), rows, live, reads: Mutex::default() }
    }

    /// Asserts that the reads so far went backward far less often than one scan in key order does.
    pub(super) fn assert_read_in_file_order(&self) {
        let backward: usize = self.reads.lock().unwrap().values().map(|(_, count)| count).sum();
        let reader = Reader::open(self).unwrap();
        let parts = reader.tx().bucket(b"key").unwrap().unwrap().parts().unwrap();
        let in_key_order = parts.pages().windows(2).filter(|pair| pair[1] < pair[0]).count();
        assert!(backward * 4 < in_key_order, "{backward} of {in_key_order}");
    }
}

impl Image for AgedImage {
    fn path(&self) -> &Path {
        Path::new("aged.db")
    }

    fn len(&self) -> u64 {
        self.bytes.len() as u64
    }

    fn bytes(&self, offset: u64, length: usize) -> Result<Cow<'_, [u8]>, disk::Error> {
        let mut reads = self.reads.lock().unwrap();
        let (last, backward) = reads.entry(thread::current().id()).or_default();
        if *last > offset {
            *backward += 1;
        }
        *last = offset;
        Ok(self.bytes[offset as usize..][..length].into())
    }
}
