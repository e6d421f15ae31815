//! Looks at a port without gRPC: whether it accepts connections, its certificate and its pages.

use std::time::Duration;

use http::{Method, Response, Version};
use tokio::time::{Instant, timeout_at};

use super::metrics::exchange;
use crate::base::container::EtcdService;
use crate::base::tls::{Greeting, observe_handshake};
use crate::client::Client;
use crate::client::error::Cause;
use crate::client::transport::dial::{dial_http1, socket};
use crate::client::transport::endpoint::Endpoint;

/// Firewalls often drop connections to peer ports, and that must not delay a report for long.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);

/// Returns the cluster that a peer port names in its reply to `/members`.
pub(crate) fn peer_cluster_id(page: &Response<String>) -> Option<u64> {
    u64::from_str_radix(page.headers().get("x-etcd-cluster-id")?.to_str().ok()?, 16).ok()
}

impl Client {
    /// Returns the container or Pod that an endpoint stands for.
    pub(crate) fn service_at(&self, endpoint: &str) -> Option<&EtcdService> {
        Some(&self.core.balancer.shared.route(&Endpoint::parse(endpoint, false))?.service)
    }

    /// Connects to a port, and returns its TLS handshake if it makes one before `deadline`.
    ///
    /// The server gets no client certificate and no request.
    pub(crate) async fn observe_port(
        &self,
        port: &Endpoint,
        deadline: Instant,
    ) -> Result<Greeting, Cause> {
        let limit = CONNECT_TIMEOUT.min(deadline - Instant::now());
        let dialing = &self.core.balancer.shared;
        let stream = socket(port, dialing, Instant::now() + limit, limit).await?;
        if !port.tls {
            return Ok(Greeting::None);
        }
        let name = dialing.route(port).map_or(&port.name, |it| &it.service.server_name);
        Ok(timeout_at(deadline, observe_handshake(stream, name)).await.unwrap_or_default())
    }

    /// Fetches a page from a peer port. With TLS, the client's CA must vouch for that port, even
    /// if the client skips verification for its own endpoints.
    pub(crate) async fn peer_page(
        &self,
        port: &Endpoint,
        path: &str,
        deadline: Instant,
    ) -> Option<Response<String>> {
        if port.tls && self.config().tls.skip_verify {
            return None;
        }
        let fetch = async {
            let stream = dial_http1(port, &self.core.balancer.shared).await?;
            exchange(stream, port, Version::HTTP_11, Method::GET, path, &false.into()).await.ok()
        };
        timeout_at(deadline, fetch).await.ok()?.filter(|page| page.status().is_success())
    }
}
