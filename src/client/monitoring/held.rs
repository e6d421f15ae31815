//! Holds a connection of its own to a member, in order to notice when the member's process ends.
//!
//! It holds no stream, because an open stream delays etcd's graceful stop by 7 s.

use std::sync::Arc;
use std::time::Duration;

use tokio::task::JoinHandle;
use tokio::time::sleep;

use crate::client::Client;
use crate::client::error::Cause;
use crate::client::grpc::method::UnaryRpc;
use crate::client::grpc::stub::Stub;
use crate::client::transport::conn::{self, Conn, ConnectionTimes};
use crate::client::transport::dial::dial;
use crate::pb::etcdserverpb::StatusRequest;

/// Silence must not end the connection, because a member that is frozen has not stopped.
const NO_TIMEOUT: Duration = Duration::from_secs(365 * 86_400);
/// A host that has rebooted resets the connection only when it receives data. etcd would close an
/// idle connection that sends pings, so the data is a request.
const REQUEST_INTERVAL: Duration = Duration::from_secs(5);

/// A connection that only the other end closes, until it is dropped.
#[derive(Debug)]
pub(crate) struct HeldConnection {
    conn: Arc<Conn>,
    driver: JoinHandle<()>,
}

impl Client {
    /// Returns when `endpoint` has accepted the connection. The server need not have answered.
    pub(crate) async fn hold_connection(&self, endpoint: &str) -> Result<HeldConnection, Cause> {
        let channel = self.core.channel(endpoint);
        let dialing = &self.core.balancer.shared;
        let (stream, _) = dial(&channel.endpoint, dialing, || {}).await?;
        let times = ConnectionTimes { connect: NO_TIMEOUT, keepalive: None, ..dialing.times };
        let (conn, driver) = conn::open(stream, times, dialing.trust.has_certificate()).await?;
        let conn = Arc::new(conn);
        let stub = Stub::anonymous(channel, conn.clone());
        let driver = tokio::spawn(async move {
            tokio::select! {
                _ = driver.run() => {}
                () = send_requests(stub) => {}
            }
        });
        Ok(HeldConnection { conn, driver })
    }
}

async fn send_requests(stub: Stub) {
    loop {
        sleep(REQUEST_INTERVAL).await;
        let _ = StatusRequest::invoke(&stub, StatusRequest {}).await;
    }
}

impl HeldConnection {
    /// Returns whether a server has sent anything. A tunnel accepts connections without one.
    pub(crate) fn is_established(&self) -> bool {
        self.conn.is_established()
    }

    pub(crate) fn is_broken(&self) -> bool {
        self.driver.is_finished()
    }
}

impl Drop for HeldConnection {
    fn drop(&mut self) {
        self.driver.abort();
    }
}
