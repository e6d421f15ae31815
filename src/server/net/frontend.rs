//! Takes a connection from the TLS handshake to its close, and routes its HTTP requests.

use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use hyper::body::Incoming;
use hyper::{Method, Request, Response, StatusCode, Version};
use tokio::io::AsyncWriteExt as _;

use super::context::Local;
use super::socket::Stream;
use super::tls::Security;
use super::{access, http};
use crate::pb::status::Code;
use crate::server::controls::{self, Controls, OpenConnection};
use crate::server::error::Refused;
use crate::server::gateway::{self, websocket};
use crate::server::grpc::transport::call::ClientPeer;
use crate::server::grpc::transport::connection::{ConnectionError, serve_connection};
use crate::server::grpc::transport::observer::Rejected;
use crate::server::grpc::transport::router::AnswerFuture;
use crate::server::grpc::{ResponseBody, Served};
use crate::server::net::listener_kind::ListenerKind;

/// How long the server discards input after its last HTTP/1 response.
///
/// Closing a socket with unread input resets it. A client that is still sending a rejected body
/// would then never see the error.
const LINGER: Duration = Duration::from_secs(2);

/// etcd's response to a gateway request whose client certificate has a common name. The gateway
/// does not use that name as the user, so etcd rejects the request.
const COMMON_NAME_IGNORED: &str = "CommonName of client sending a request against gateway will be ignored and not used as expected\n";

/// The services behind one listener.
pub(super) struct Frontend {
    pub(super) kind: ListenerKind,
    pub(super) security: Security,
    pub(super) served: Rc<Served<Local>>,
    /// The gRPC methods that the JSON gateway calls, or `None` if the gateway is disabled.
    pub(super) gateway: Option<Rc<Served<Local>>>,
    pub(super) controls: Option<Rc<(Arc<Controls>, OpenConnection)>>,
}

struct Connection {
    frontend: Frontend,
    peer: ClientPeer,
    /// Set by a WebSocket handshake, which is the last HTTP request on its connection.
    upgrade: Cell<Option<Box<websocket::Session>>>,
}

impl Frontend {
    pub(super) async fn serve(self, stream: Stream) -> Result<(), ConnectionError> {
        let controls = self.controls.clone();
        let must_close = async {
            match &controls {
                Some(controls) => Box::pin(controls.1.must_close()).await,
                None => std::future::pending().await,
            }
        };
        tokio::select! {
            biased;
            () = must_close => Ok(()),
            closed = self.serve_until_closed(stream) => closed,
        }
    }

    async fn serve_until_closed(self, stream: Stream) -> Result<(), ConnectionError> {
        let served = Rc::clone(&self.served);
        let address = stream.peer();
        let (stream, peer) = tokio::select! {
            negotiated = self.security.negotiate(stream.into_io()?, address) => negotiated?,
            () = served.stop.begun() => return Ok(()),
        };
        let connection = Rc::new(Connection { frontend: self, peer, upgrade: Cell::new(None) });
        let http = |request| Box::pin(Rc::clone(&connection).respond(request)) as AnswerFuture;
        let finished = serve_connection(&served, stream, &connection.peer, &http).await?;
        let Some(mut stream) = finished else { return Ok(()) };
        if let Some(session) = connection.upgrade.take() {
            Box::pin(session.run(&mut *stream)).await;
        }
        let drain = async {
            stream.shutdown().await?;
            tokio::io::copy(&mut stream, &mut tokio::io::sink()).await
        };
        tokio::select! {
            _ = tokio::time::timeout(LINGER, drain) => {}
            () = served.stop.begun() => {}
        }
        Ok(())
    }
}

impl Connection {
    async fn respond(self: Rc<Self>, request: Request<Incoming>) -> Response<ResponseBody> {
        let Frontend { kind, served, .. } = &self.frontend;
        // hyper omits the body of a HEAD response only on HTTP/1.
        let omit_body = request.method() == Method::HEAD && request.version() == Version::HTTP_2;
        let response = match kind {
            ListenerKind::Client | ListenerKind::Http => self.check_and_route(request).await,
            ListenerKind::Grpc | ListenerKind::Metrics => {
                served.table.plain(&served.state, request).await
            }
        };
        if omit_body { response.map(|_| ResponseBody::plain("")) } else { response }
    }

    /// Applies the host whitelist and CORS.
    async fn check_and_route(&self, request: Request<Incoming>) -> Response<ResponseBody> {
        let rules = &self.frontend.served.state.rules;
        // Check the host only without TLS. With TLS, the client verifies the server's certificate,
        // which prevents DNS rebinding.
        if !self.peer.tls && !access::host_allowed(&rules.hosts, request.headers()) {
            return access::misdirected(request.headers());
        }
        // The controls never send CORS headers, whatever `--cors` allows.
        if request.uri().path().starts_with(controls::http::PREFIX) {
            let controls = self.frontend.controls.as_deref();
            let node = &self.frontend.served.state.node;
            return Box::pin(controls::http::respond(controls, node, request)).await;
        }
        if rules.rejects_other_origins
            && let Err(error) = access::check_origin(rules, &self.peer, &request)
        {
            let path = request.uri().path();
            let peer = self.peer.address;
            let rejected = Rejected { path, peer, via_gateway: true, error: &error };
            self.frontend.served.table.log_rejected(&rejected);
            Box::pin(http::discard_body(request)).await;
            return gateway::http::error_response(&error);
        }
        let origin = access::allowed_origin(&rules.cors, request.headers());
        let mut response = self.route(request).await;
        if let Some(origin) = origin {
            access::add_cors_headers(response.headers_mut(), origin);
        }
        response
    }

    async fn route(&self, request: Request<Incoming>) -> Response<ResponseBody> {
        let Frontend { served, gateway, .. } = &self.frontend;
        if request.method() == Method::OPTIONS {
            return Response::new(ResponseBody::plain(""));
        }
        let redirect = match request.uri().path() {
            "/v3" if gateway.is_some() => http::redirect(&request, "/v3/"),
            _ => http::redirect_unclean_path(&request),
        };
        match (redirect, gateway) {
            (Some(redirect), _) => redirect,
            (None, Some(grpc)) if gateway::routes::is_gateway_path(request.uri().path()) => {
                let response = self.call_gateway(grpc, request).await;
                response.unwrap_or_else(|error| gateway::http::error_response(&error))
            }
            (None, _) => {
                let path = request.uri().path();
                let peer = self.peer.address;
                // Log these calls, because they come from a client of an API that is not served,
                // such as `/v3alpha`.
                if path.starts_with("/v2") || path.starts_with("/v3") {
                    let error = &Refused::new(Code::NotFound, "this API is not served");
                    served.table.log_rejected(&Rejected { path, peer, via_gateway: false, error });
                }
                served.table.plain(&served.state, request).await
            }
        }
    }

    async fn call_gateway(
        &self,
        grpc: &Rc<Served<Local>>,
        request: Request<Incoming>,
    ) -> Result<Response<ResponseBody>, Refused> {
        let uri = request.uri().clone();
        let reject = gateway::rejected(grpc, uri.path(), self.peer.address);
        if self.peer.common_name.as_deref().is_some_and(|name| !name.is_empty())
            && self.frontend.security.client_cert_auth()
            && grpc.state.node.auth_enabled()
        {
            reject(Refused::new(Code::InvalidArgument, COMMON_NAME_IGNORED.trim_end()));
            http::discard_body(request).await;
            return Ok(http::error(StatusCode::BAD_REQUEST, COMMON_NAME_IGNORED));
        }
        if !websocket::is_upgrade(request.headers()) {
            return gateway::http::respond(grpc, self.peer.address, request).await;
        }
        access::check_origin(&grpc.state.rules, &self.peer, &request).map_err(&reject)?;
        let accepted = websocket::Session::accept(grpc, self.peer.address, request);
        let (session, response) = accepted.map_err(reject)?;
        self.upgrade.set(Some(Box::new(session)));
        Ok(response)
    }
}
