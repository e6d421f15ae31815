//! The connection and request metadata that a generated tonic client uses for one attempt.

use std::sync::atomic::AtomicUsize;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use http::header::USER_AGENT;
use http::{HeaderMap, HeaderValue};
use tokio::time::Instant;
use tonic::metadata::MetadataMap;

use super::error::AttemptError;
use super::h2_transport::H2Transport;
use crate::base::release::API_VERSION;
use crate::client::state::login::Token;
use crate::client::transport::channel::Channel;
use crate::client::transport::conn::Conn;

const AGENT: &str = concat!("etcdkit/", env!("CARGO_PKG_VERSION"));
/// The largest `grpc-timeout` that is sent. tonic panics on values that it cannot encode.
const MAX_TIMEOUT: Duration = Duration::from_secs(99_999_999);
const MAX_SMALL_REPLY_BYTES: usize = 1 << 20;

/// The connection, token and settings of one attempt.
#[derive(Debug, Clone)]
pub(crate) struct Stub {
    pub(crate) channel: Arc<Channel>,
    pub(crate) conn: Arc<Conn>,
    pub(crate) token: Token,
    pub(crate) require_leader: bool,
    pub(crate) deadline: Option<Instant>,
    pub(crate) max_reply: usize,
    pub(crate) unary: bool,
    /// Set when the request is handed to the connection.
    pub(crate) sent_at: Arc<OnceLock<Instant>>,
    /// Counts the bytes of the replies as they arrive.
    pub(crate) received: Option<Arc<AtomicUsize>>,
}

impl Stub {
    /// Returns a stub for small unary calls on `conn`, without a login or a deadline.
    pub(crate) fn anonymous(channel: Arc<Channel>, conn: Arc<Conn>) -> Self {
        Self {
            channel,
            conn,
            token: Token::default(),
            require_leader: false,
            deadline: None,
            max_reply: MAX_SMALL_REPLY_BYTES,
            unary: true,
            sent_at: Arc::default(),
            received: None,
        }
    }

    pub(super) fn transport(&self) -> H2Transport {
        H2Transport {
            conn: self.conn.clone(),
            sent_at: self.sent_at.clone(),
            received: self.received.clone(),
            unary: self.unary,
        }
    }

    /// Wraps `message` with this attempt's metadata.
    pub(super) fn request<M>(&self, message: M) -> tonic::Request<M> {
        self.empty_request().map(|()| message)
    }

    fn empty_request(&self) -> tonic::Request<()> {
        let mut headers = HeaderMap::with_capacity(8);
        headers.insert(USER_AGENT, HeaderValue::from_static(AGENT));
        headers.insert("client-api-version", HeaderValue::from_static(API_VERSION));
        if let Some(token) = &self.token.value {
            headers.insert("token", token.clone());
        }
        if self.require_leader {
            headers.insert("hasleader", HeaderValue::from_static("true"));
        }
        let mut request = tonic::Request::new(());
        *request.metadata_mut() = MetadataMap::from_headers(headers);
        if let Some(deadline) = self.deadline {
            let remaining = deadline - Instant::now();
            request.set_timeout(remaining.clamp(Duration::from_micros(1), MAX_TIMEOUT));
        }
        request
    }

    /// Converts an error of the generated client.
    pub(crate) fn error(&self, status: &tonic::Status) -> AttemptError {
        AttemptError::from_tonic(status, self.max_reply)
    }
}
