//! Builds the in-memory key space of a database file.

mod build;
mod scan;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, RwLock};

use super::committer::Committer;
use super::leases::StoreLeases;
use super::pace::BatchLimits;
use super::rows::Rows;
use super::view::{RowsSnapshot, StoreView};
use super::writer::StoreWriter;
use super::{Error, SharedStore};
use crate::format::bolt::{Db, Options, Tx};
use crate::format::mvcc::Revision;
use crate::format::schema::{self, Bucket, Row};

/// A loaded store, ready for writes.
#[derive(Debug)]
pub struct LoadedStore {
    pub writer: StoreWriter,
    pub committer: Committer,
    /// The contents of the `meta` bucket.
    pub meta: schema::Meta,
    /// One warning for each key that is attached to a missing lease. etcd also tolerates such keys.
    pub warnings: Vec<String>,
}

/// Builds the index of a database, and reschedules any interrupted compaction.
///
/// # Errors
/// Fails if the database is corrupt or contains malformed rows.
pub fn load(mut db: Db, options: Options) -> Result<LoadedStore, Error> {
    let base = Arc::new(db.snapshot()?);
    let tx = base.tx();
    let meta = read_meta(tx)?;
    let mut leases = StoreLeases::default();
    each_row(tx, Bucket::Lease, |row| {
        if let Row::Lease(lease) = row {
            leases.grant(lease.id, lease.ttl, lease.remaining_ttl);
        }
    })?;
    let stripes = match tx.bucket(Bucket::Key.name().as_bytes())? {
        Some(bucket) => scan::scan(&bucket)?,
        None => Vec::new(),
    };
    let last = stripes.iter().filter_map(|stripe| stripe.last).max().map(|(_, revision)| revision);
    // The scan read the whole bucket. Release its pages from this process's resident memory.
    base.forget();
    let bounds = meta.bounds(last);
    if bounds.current > Revision::LAST {
        let row = Revision::new(bounds.current, 0);
        let reason = format!("expected a revision of at most {}", Revision::LAST);
        return Err(Error::Row { row, reason });
    }
    let build::KeySpace { index, history, leased } = build::build(stripes);
    let mut warnings = Vec::new();
    for (key, lease) in leased {
        if !leases.attach(&key, lease) {
            let key = key.escape_ascii();
            warnings
                .push(format!("key {key} is attached to lease {lease:016x}, which does not exist"));
        }
    }
    let history = Arc::new(RwLock::new(history));
    let rows = Arc::new(Rows::default());
    let view = StoreView {
        revision: bounds.current,
        compacted: bounds.compact,
        index: index.clone(),
        active: RowsSnapshot { rows: Arc::clone(&rows), length: 0 },
        frozen: None,
        base: Arc::clone(&base),
        history: Arc::clone(&history),
        recent_counts: Arc::default(),
    };
    let finished = meta.finished_compact.map_or(-1, |mark| mark.revision.main);
    let shared = Arc::new(SharedStore {
        view: Mutex::new(Arc::new(view)),
        dead: Mutex::default(),
        sizes: Default::default(),
        finished_compaction: finished.into(),
        compactions: super::Compactions::default(),
        commits: super::Durations::new(std::time::Duration::from_millis(1), 14),
    });
    shared.set_sizes(db.sizes());
    let applied = (meta.consistent_index.unwrap_or(0), meta.term.unwrap_or(0));
    let writer = StoreWriter {
        shared: Arc::clone(&shared),
        index,
        history,
        revision: bounds.current,
        compacted: bounds.compact,
        rows,
        other_rows: BTreeMap::new(),
        leases,
        applied,
        compaction: None,
        pending_since: None,
        scratch: Vec::new(),
        published: 0,
        min_lease_ttl: 0,
        pace: BatchLimits::default(),
    };
    let mut committer = Committer::new(db, shared, options);
    committer.applied = applied;
    if bounds.compact > finished {
        committer.scheduled.push_back(bounds.compact);
    }
    Ok(LoadedStore { writer, committer, meta, warnings })
}

/// Decodes each row of a bucket and passes it to `visit`.
pub fn each_row(tx: Tx<'_>, bucket: Bucket, mut visit: impl FnMut(Row<'_>)) -> Result<(), Error> {
    each(tx, bucket, |key, value| {
        visit(decode(tx, bucket, key, value)?);
        Ok(())
    })
}

/// Reads the `meta` bucket.
pub(crate) fn read_meta(tx: Tx<'_>) -> Result<schema::Meta, Error> {
    let mut meta = schema::Meta::default();
    each(tx, Bucket::Meta, |key, value| {
        // Like etcd, treat an invalid storage version as absent.
        match meta.take(key, value) {
            Err(_) if key == schema::keys::STORAGE_VERSION => Ok(()),
            Err(source) => Err(schema_error(tx, source)),
            Ok(()) => Ok(()),
        }
    })?;
    Ok(meta)
}

/// Calls `visit` with each key and value of a bucket. A missing bucket counts as empty.
pub(crate) fn each(
    tx: Tx<'_>,
    bucket: Bucket,
    mut visit: impl FnMut(&[u8], &[u8]) -> Result<(), Error>,
) -> Result<(), Error> {
    let Some(bucket) = tx.bucket(bucket.name().as_bytes())? else { return Ok(()) };
    let mut cursor = bucket.cursor();
    cursor.first()?;
    while let Some(entry) = cursor.entry()? {
        visit(entry.key, entry.value)?;
        cursor.forward()?;
    }
    Ok(())
}

pub(super) fn decode<'a>(
    tx: Tx<'_>,
    bucket: Bucket,
    key: &'a [u8],
    value: &'a [u8],
) -> Result<Row<'a>, Error> {
    schema::decode(bucket.name().as_bytes(), key, value).map_err(|source| schema_error(tx, source))
}

fn schema_error(tx: Tx<'_>, source: schema::Undecodable) -> Error {
    Error::Schema { file: tx.reader().image().path().to_owned(), source }
}
