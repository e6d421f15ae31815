//! Looks up leases.

use crate::client::{Client, Error, Pipeline};
use crate::pb::etcdserverpb::LeaseTimeToLiveRequest;

/// Returns the granted TTL of each lease in seconds, or `None` if the lease is gone.
pub(crate) async fn granted_ttls(
    client: &Client,
    pipeline: &Pipeline,
    ids: &[i64],
) -> Result<Vec<Option<i64>>, Error> {
    pipeline
        .call_each(ids, async |&id| {
            let lease =
                client.lease_time_to_live(LeaseTimeToLiveRequest { id, keys: false }).await?;
            Ok(Some(lease.granted_ttl).filter(|ttl| *ttl > 0))
        })
        .await
}
