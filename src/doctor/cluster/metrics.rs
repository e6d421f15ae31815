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
    let mut errors = Vec::new();
    let readings =
        join_all(urls.iter().map(async |url| Metrics::fetch(client, &url.address()).await)).await;
    for (url, reading) in urls.iter().zip(readings) {
        let id = reading.as_ref().ok().and_then(Metrics::member_id);
        match (reading, members.iter_mut().find(|member| Some(member.id) == id)) {
            (Ok(metrics), Some(member)) => member.metrics = Some(metrics),
            (Ok(_), None) => {
                errors.push(format!("{url}: its metrics belong to no member of this cluster"))
            }
            (Err(reason), _) => errors.push(format!("{url}: {reason}")),
        }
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
