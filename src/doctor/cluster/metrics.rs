//! Reads each member's metrics twice.

use std::time::Duration;

use futures_util::future::join_all;

use super::survey::Member;
use crate::client::{Cause, Client};
use crate::excerpt::Url;
use crate::ops::survey::Metrics;

/// Takes the first reading, from `urls` or else from the client ports. Returns an error for each
/// of `urls` that is unusable.
pub(super) async fn start(client: &Client, members: &mut [Member], urls: &[Url]) -> Vec<String> {
    let ids: Vec<_> = members.iter().map(|member| member.id).collect();
    let (mut readings, errors) = Metrics::fetch_all(client, urls, &ids).await;
    for member in members.iter_mut() {
        member.metrics = readings.remove(&member.id);
    }
    join_all(members.iter_mut().filter(|member| member.metrics.is_none()).map(async |member| {
        // A defragmentation blocks the status, but not the metrics.
        if member.state.is_err() && !matches!(member.cause, Some(Cause::Pending(_))) {
            return;
        }
        match Metrics::fetch_from(client, &member.endpoint.address(), member.id).await {
            Ok(metrics) => member.metrics = Some(metrics),
            Err(reason) => {
                if let Ok(state) = &mut member.state {
                    state.metrics_error = Some(reason);
                }
            }
        }
    }))
    .await;
    errors
}

/// Takes the second reading, at least `interval` after the first.
pub(super) async fn finish(client: &Client, members: &mut [Member], interval: Duration) {
    let readings = members.iter_mut().flat_map(|member| &mut member.metrics);
    join_all(readings.map(|metrics| metrics.read_again(client, interval))).await;
}
