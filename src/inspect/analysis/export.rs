//! Exports keys from a database file.

use std::collections::HashMap;
use std::io::{self, Write};

use super::select::{find_deleted, scan_live};
use super::{RowId, Rows};
use crate::analysis::export::{ExportSummary, Writer};
use crate::analysis::{KeyList, OnProgress, Selection};
use crate::inspect::HistoryError;
use crate::schema::{Bucket, Row};

/// Writes the selected keys in key order. An `io::Error` always comes from `out`.
pub(crate) fn export<E: From<HistoryError> + From<io::Error>>(
    rows: &Rows<'_>,
    selection: &Selection,
    out: &mut dyn Write,
    progress: OnProgress<'_>,
) -> Result<ExportSummary, E> {
    let revision = rows.resolve(selection.revision)?;
    let wanted = |key: &[u8]| selection.scope.contains(key);
    let first_half = |done, total| progress(done, 2 * total);
    if selection.deleted {
        let found = find_deleted(rows, wanted, revision, &first_half)?;
        let keys = found.keys.iter().map(|key| (key.last_value, key.deleted_revision));
        let summary = write::<E>(rows, revision, keys, out, progress)?;
        return Ok(ExportSummary { compacted_keys: found.compacted, ..summary });
    }
    let mut keys = KeyList::default();
    scan_live(rows, wanted, revision, &first_half, |row| {
        keys.push(row.kv.key, RowId::of(row));
        Ok(())
    })?;
    keys.sort();
    write(rows, revision, keys.iter().map(|(_, id)| (*id, None)), out, progress)
}

fn write<E: From<HistoryError> + From<io::Error>>(
    rows: &Rows<'_>,
    revision: i64,
    keys: impl ExactSizeIterator<Item = (RowId, Option<i64>)>,
    out: &mut dyn Write,
    progress: OnProgress<'_>,
) -> Result<ExportSummary, E> {
    let mut ttls = HashMap::new();
    rows.scan_bucket(Bucket::Lease, |row| {
        if let Row::Lease(lease) = row {
            ttls.insert(lease.id, lease.ttl);
        }
    })?;
    let (mut writer, total) = (Writer::begin(out, revision)?, keys.len() as u64);
    for ((id, deleted_revision), done) in keys.zip(total..) {
        let pair = rows.pair(id)?;
        if writer.needs_lease(pair.lease)
            && let Some(ttl) = ttls.get(&pair.lease)
        {
            writer.lease(pair.lease, *ttl)?;
        }
        writer.key(&pair, deleted_revision)?;
        progress(done, 2 * total);
    }
    Ok(writer.finish()?)
}
