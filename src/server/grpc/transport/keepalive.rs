//! Closes an HTTP/2 connection whose client has vanished.
//!
//! hyper's keepalive counts only requests as activity. It would close the connection of a slow
//! download, because the ping waits behind the data. Here, as in grpc-go, every frame counts.

use std::future::pending;

use tokio::time::sleep;

use super::connection::TransportLimits;
use super::guarded::Activity;

/// Pings an idle client. Returns once the client has shown no activity since a ping.
pub(super) async fn until_silent(activity: &Activity, limits: &TransportLimits) {
    let Some(interval) = limits.ping_after else { return pending().await };
    loop {
        let last = activity.last_seen();
        sleep(interval.saturating_sub(last.elapsed())).await;
        if activity.last_seen() != last {
            continue;
        }
        activity.request_ping();
        // Wake the connection's task, which sends the ping.
        tokio::task::yield_now().await;
        let mut remaining = limits.ping_timeout;
        while activity.last_seen() == last {
            if remaining.is_zero() {
                return;
            }
            // Check in steps, so that a long timeout does not delay the next ping.
            let step = remaining.min(interval);
            sleep(step).await;
            remaining -= step;
        }
    }
}
