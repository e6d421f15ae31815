//! Collects what the members' ports show without gRPC. It also works on members that do not serve.

use std::time::Duration;

use futures_util::future::join_all;
use tokio::time::Instant;

use super::survey::SurveyedMember;
use crate::base::tls::{CertificateChain, Greeting, Handshake};
use crate::client::{Cause, Client, Endpoint, peer_cluster_id};
use crate::format::schema;

const MAX_PROBE_TIME: Duration = Duration::from_secs(2);

/// What a member's peer port showed to this machine.
#[derive(Debug, Default)]
pub(super) struct PeerPort {
    /// Whether it accepted a connection. `None` if none was tried.
    pub(super) connection: Option<Result<(), String>>,
    pub(super) handshake: Option<Handshake>,
    /// Whether it ended the handshake with an internal error, before it showed a certificate.
    pub(super) has_internal_error: bool,
    /// This field and the following ones are requested only if the client port fails.
    pub(super) cluster_id: Option<u64>,
    /// The list may be outdated.
    pub(super) members: Vec<schema::Member>,
    pub(super) version: Option<String>,
}

impl PeerPort {
    /// Returns whether a process answered. A connection alone does not show that, because the
    /// kernel accepts it for a frozen process, and a port forwarder for a dead one.
    pub(super) fn has_answered(&self) -> bool {
        self.handshake.is_some() || self.cluster_id.is_some()
    }

    async fn observe(client: &Client, url: &Endpoint, deadline: Instant) -> Self {
        let (connection, greeting) = match client.observe_port(url, deadline).await {
            Ok(greeting) => (Ok(()), greeting),
            Err(cause) => (Err(format!("{}: {cause}", url.text)), Greeting::None),
        };
        Self {
            connection: Some(connection),
            has_internal_error: matches!(greeting, Greeting::InternalError),
            handshake: greeting.into_handshake(),
            ..Self::default()
        }
    }

    /// Reads the two pages that need no quorum and have no side effects.
    async fn identify(&mut self, client: &Client, url: &Endpoint, deadline: Instant) {
        if self.connection != Some(Ok(())) {
            return;
        }
        let Some(page) = client.peer_page(url, "/members", deadline).await else { return };
        self.cluster_id = peer_cluster_id(&page);
        self.members = serde_json::from_str(page.body()).unwrap_or_default();
        self.version = client.peer_page(url, "/version", deadline).await.and_then(|page| {
            let page: serde_json::Value = serde_json::from_str(page.body()).ok()?;
            Some(page.get("etcdserver")?.as_str()?.to_owned())
        });
    }
}

/// Returns the deadline of probes that start now. They may follow a request that timed out, so
/// they get only half of the client's timeout.
pub(super) fn deadline(client: &Client) -> Instant {
    let now = Instant::now();
    now + client.limit().map_or(MAX_PROBE_TIME, |limit| MAX_PROBE_TIME.min((limit - now) / 2))
}

/// Returns the certificate of a client port. `cause` is the failure of a request to it, if any.
pub(super) async fn server_certificate(
    client: &Client,
    endpoint: &str,
    cause: Option<&Cause>,
    deadline: Instant,
) -> Option<CertificateChain> {
    if !cause.is_some_and(Cause::is_tls_failure) {
        return client.server_certificate(endpoint);
    }
    let port = Endpoint::parse(endpoint, client.config().tls.is_set());
    Some(client.observe_port(&port, deadline).await.ok()?.into_handshake()?.chain)
}

/// Fills in the server certificate and the peer port of every member.
pub(super) async fn examine(client: &Client, members: &mut [SurveyedMember]) {
    let has_peers = members.len() > 1;
    let deadline = deadline(client);
    join_all(members.iter_mut().map(async |member| {
        let address = member.endpoint.address();
        (member.server_certificate, member.peer_port) = tokio::join!(
            server_certificate(client, &address, member.cause.as_ref(), deadline),
            peer_port(client, member, has_peers, deadline),
        );
    }))
    .await;
}

async fn peer_port(
    client: &Client,
    member: &SurveyedMember,
    has_peers: bool,
    by: Instant,
) -> PeerPort {
    // Skip a container or a Pod, whose peer URLs mean something else on this machine.
    if member.workload.is_some() {
        return PeerPort::default();
    }
    // Skip the loopback address of a remote member, which would lead to this machine.
    let is_local = |url: &str| Endpoint::parse(url, false).is_local();
    let runs_here =
        is_local(&member.endpoint.address()) && client.endpoints().iter().any(|url| is_local(url));
    let urls = member.peer_urls.iter().map(Endpoint::of);
    let urls = urls.filter(|url| (runs_here || !url.is_local()) && (has_peers || url.tls));
    let ports = join_all(urls.map(async |url| {
        let mut port = PeerPort::observe(client, &url, by).await;
        if member.state.is_err() {
            port.identify(client, &url, by).await;
        }
        port
    }));
    let ports = ports.await.into_iter();
    ports
        .max_by_key(|port| (port.has_answered(), port.connection == Some(Ok(()))))
        .unwrap_or_default()
}
