//! Measures a member's database against its quota.

use crate::client::{Client, Error, prometheus};
use crate::keys::analysis::LeaseSpace;
use crate::pb::etcdserverpb::StatusResponse;

pub(crate) const QUOTA_WARNING_PERCENT: i64 = 80;
/// The doctors advise no defragmentation that shrinks a full database by less.
pub(crate) const MIN_GAIN_PERCENT: u64 = 5;
const QUOTA_METRIC: &str = "etcd_server_quota_backend_bytes";
/// etcd's default request size limit, 1.5 MiB.
const MAX_REQUEST_BYTES: i64 = 3 << 19;

/// Returns the size below which a database is safely under its quota, with room for a large request.
pub(crate) fn safe_size(quota: i64) -> i64 {
    let margin = quota / 100 * (100 - QUOTA_WARNING_PERCENT);
    quota - margin.max(MAX_REQUEST_BYTES.min(quota / 2))
}

/// etcd 3.3 does not report the size in use, so the size of the file stands for it.
pub(crate) fn size_in_use(status: &StatusResponse) -> i64 {
    if status.db_size_in_use > 0 { status.db_size_in_use } else { status.db_size }
}

pub(crate) fn fits(size: i64, quota: i64) -> bool {
    size < safe_size(quota)
}

/// Returns whether half of a database is free, and enough to justify the pause of a defragmentation.
pub(crate) fn is_fragmented(size: i64, in_use: i64) -> bool {
    const MIN_FREE_BYTES: i64 = 100_000_000;
    size.saturating_sub(in_use) >= in_use.max(MIN_FREE_BYTES)
}

/// Returns a member's quota. The status reply has it since etcd 3.6, and older servers have only
/// the metric.
pub(crate) fn quota_of(status: &StatusResponse, metrics: &str) -> Option<i64> {
    let metric = prometheus::value(metrics, QUOTA_METRIC).unwrap_or(0.0) as i64;
    [status.db_size_quota, metric].into_iter().find(|quota| *quota > 0)
}

/// Returns the size of the database as a percentage of `quota`, rounded down.
pub(crate) fn quota_percent(status: &StatusResponse, quota: i64) -> Option<i64> {
    status.db_size.saturating_mul(100).checked_div(quota)
}

/// Counts the leases. A member does not list them to a user without root.
pub(crate) async fn lease_space(client: &Client) -> Result<LeaseSpace, Error> {
    Ok(LeaseSpace::of(client.lease_leases().await?.leases.len() as u64))
}
