//! Looks up leases.

use crate::client::{Client, Error, Pipeline};
use crate::pb::etcdserverpb::{LeaseTimeToLiveRequest, LeaseTimeToLiveResponse};

/// Returns the granted TTL of each lease in seconds, or `None` if the lease is gone.
pub(crate) async fn granted_ttls(
    client: &Client,
    pipeline: &Pipeline,
    ids: &[i64],
) -> Result<Vec<Option<i64>>, Error> {
    look_up(client, pipeline, ids, |lease| lease.granted_ttl).await
}

/// Like [`granted_ttls`], for the seconds that each lease has left.
pub(super) async fn remaining_ttls(
    client: &Client,
    pipeline: &Pipeline,
    ids: &[i64],
) -> Result<Vec<Option<i64>>, Error> {
    look_up(client, pipeline, ids, |lease| lease.ttl.max(0)).await
}

async fn look_up(
    client: &Client,
    pipeline: &Pipeline,
    ids: &[i64],
    seconds: fn(&LeaseTimeToLiveResponse) -> i64,
) -> Result<Vec<Option<i64>>, Error> {
    pipeline
        .call_each(ids, async |&id| {
            let lease =
                client.lease_time_to_live(LeaseTimeToLiveRequest { id, keys: false }).await?;
            if lease.granted_ttl > 0 { Ok(Some(seconds(&lease))) } else { Ok(None) }
        })
        .await
}
