//! Asks a member what it knows.
//!
//! The metrics and peer listeners answer without a login and without a quorum. The `Status` RPC may
//! need both, and the passwords in a backup are not known.

use std::time::Duration;

use bytes::Bytes;
use http::{HeaderMap, Request, header};
use http_body_util::{BodyExt as _, Empty, Limited};

use super::relay::connect;
use crate::client::{self, Client, Config, Tls, prometheus};
use crate::format::schema;

const TIMEOUT: Duration = Duration::from_secs(5);
const MAX_PAGE_BYTES: usize = 16 << 20;

/// What a member reports about itself.
#[derive(Debug, Clone, Default)]
pub(super) struct Metrics {
    pub(super) id: u64,
    pub(super) has_leader: bool,
    pub(super) is_leader: bool,
    pub(super) applied_index: u64,
    pub(super) revision: i64,
}

/// The cluster, as one member knows it.
#[derive(Debug, Clone, Default)]
pub(super) struct Membership {
    pub(super) cluster_id: String,
    pub(super) members: Vec<schema::Member>,
}

impl Membership {
    pub(super) fn voters(&self) -> impl Iterator<Item = u64> {
        self.members.iter().filter(|member| !member.is_learner).map(|member| member.id)
    }
}

async fn get(port: u16, path: &str) -> Option<(HeaderMap, Bytes)> {
    let exchange = async {
        let request = Request::get(path).header(header::HOST, format!("127.0.0.1:{port}"));
        let request = request.body(Empty::<Bytes>::new()).ok()?;
        let response = connect(port).await.ok()?.send_request(request).await.ok()?;
        let (head, body) = response.into_parts();
        let body = Limited::new(body, MAX_PAGE_BYTES).collect().await.ok()?;
        head.status.is_success().then(|| (head.headers, body.to_bytes()))
    };
    tokio::time::timeout(TIMEOUT, exchange).await.ok()?
}

pub(super) async fn metrics(port: u16) -> Option<Metrics> {
    let (_, page) = get(port, "/metrics").await?;
    let page = str::from_utf8(&page).ok()?;
    let value = |name| prometheus::value(page, name);
    Some(Metrics {
        id: prometheus::member_id(page)?,
        has_leader: value("etcd_server_has_leader")? > 0.0,
        is_leader: value("etcd_server_is_leader")? > 0.0,
        applied_index: value("etcd_server_proposals_applied_total")? as u64,
        revision: value("etcd_debugging_mvcc_current_revision").unwrap_or_default() as i64,
    })
}

pub(super) async fn membership(peer_port: u16) -> Option<Membership> {
    let (headers, body) = get(peer_port, "/members").await?;
    let cluster_id = headers.get("x-etcd-cluster-id")?.to_str().ok()?.to_owned();
    Some(Membership { cluster_id, members: serde_json::from_slice(&body).ok()? })
}

/// Returns whether a member answers gRPC calls within `patience`. A refusal is an answer.
///
/// etcd accepts connections at once, but reads from them only after it has joined a quorum.
pub(super) async fn serves(endpoint: String, tls: Tls, patience: Duration) -> bool {
    let config = Config { endpoints: vec![endpoint], tls, max_attempts: 1, ..Config::default() };
    let Ok(client) = Client::new(config) else { return false };
    matches!(client.within(patience).status().await, Ok(_) | Err(client::Error::Status { .. }))
}
