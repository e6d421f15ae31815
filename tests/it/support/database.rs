//! Reads and edits the rows of a bbolt file.

use std::path::Path;

use etcdkit::disk::{Open, Storage};
use etcdkit::testing::bolt::{self, Bucket, Db, Error, Reader};

use super::data_dir::disk;

type Pairs = Vec<(Vec<u8>, Vec<u8>)>;

/// Returns the keys and values of a bucket, in key order.
pub(crate) fn forward(bucket: &Bucket<'_>) -> Result<Pairs, Error> {
    let mut rows = Pairs::new();
    let mut cursor = bucket.cursor();
    cursor.first()?;
    while let Some(entry) = cursor.entry()? {
        rows.push((entry.key.to_vec(), entry.value.to_vec()));
        cursor.forward()?;
    }
    Ok(rows)
}

/// The bucket name, key and value of every row in a database.
pub(crate) type Rows = Vec<(String, Vec<u8>, Vec<u8>)>;

pub(crate) fn rows_of(storage: &dyn Storage, db: &Path) -> Rows {
    let file = storage.open(db, Open::Read).unwrap();
    let image = file.window(file.length().unwrap()).unwrap();
    let (reader, mut rows) = (Reader::open(&*image).unwrap(), Rows::new());
    for (name, bucket) in reader.tx().buckets().unwrap() {
        let name = String::from_utf8(name).unwrap();
        // This marker makes empty buckets visible.
        rows.push((name.clone(), Vec::new(), Vec::new()));
        rows.extend(
            forward(&bucket).unwrap().into_iter().map(|(key, value)| (name.clone(), key, value)),
        );
    }
    rows
}

pub(crate) fn edit(path: &Path, edit: impl FnOnce(&mut bolt::WriteTx<'_>)) {
    let options = bolt::Options { headroom: 0, ..bolt::Options::default() };
    let mut db = Db::open(&*disk(), path, &options).unwrap();
    let mut tx = db.begin().unwrap();
    edit(&mut tx);
    tx.commit().unwrap();
}

/// Sets a key in a database file, or deletes it if `value` is `None`.
pub(crate) fn set(path: &Path, bucket: &str, key: &[u8], value: Option<&[u8]>) {
    edit(path, |tx| {
        let bucket = tx.bucket_or_create(bucket.as_bytes()).unwrap();
        match value {
            Some(value) => tx.put(bucket, key, value).unwrap(),
            None => drop(tx.delete(bucket, key).unwrap()),
        }
    });
}
