//! Lists the leases of a database, and the keys that are attached to them.

use std::collections::BTreeMap;

use super::StoredRevisions;
use super::key_table::KeyTable;
use super::rows::is_put;
use crate::format::schema::{Bucket, Row};
use crate::inspect::HistoryError;
use crate::keys::analysis::OnProgress;

#[derive(Debug)]
pub(crate) struct StoredLease {
    pub(crate) granted_ttl: i64,
    /// The current keys, sorted. Empty unless they were requested.
    pub(crate) keys: Vec<Vec<u8>>,
}

/// Returns the leases by ID. `with_keys` reads every row, because a lease does not list its keys.
pub(crate) fn leases(
    rows: &StoredRevisions<'_>,
    with_keys: bool,
    progress: OnProgress<'_>,
) -> Result<BTreeMap<i64, StoredLease>, HistoryError> {
    let mut leases = BTreeMap::new();
    rows.scan_bucket(Bucket::Lease, |row| {
        if let Row::Lease(lease) = row {
            leases.insert(lease.id, StoredLease { granted_ttl: lease.ttl, keys: Vec::new() });
        }
    })?;
    if with_keys && !leases.is_empty() {
        KeyTable::<()>::new(rows).scan(
            rows,
            |_| true,
            progress,
            |table, row, hash| {
                let (_, is_newest) = table.hashed_entry(row, hash)?;
                if is_newest
                    && is_put(row)
                    && let Some(lease) = leases.get_mut(&row.kv.lease)
                {
                    lease.keys.push(row.kv.key.to_vec());
                }
                Ok(())
            },
        )?;
        leases.values_mut().for_each(|lease| lease.keys.sort_unstable());
    }
    Ok(leases)
}
