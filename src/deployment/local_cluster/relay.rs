//! The HTTP relay at each advertised peer URL, which holds the traffic of isolated members.
//!
//! Holding traffic by its destination is not enough. A member reads raft messages from streams that
//! it opens to its peers, so an isolated member would still hear them. The relay therefore also
//! holds requests whose `X-Server-From` header names an isolated member, and their responses.
//!
//! Held traffic is neither answered nor refused, as in a network partition. The rules are checked
//! for each request and each piece of a body, so they also apply to open connections.
//!
//! A request without that header, such as a forwarded lease renewal, still passes from an isolated
//! member. One to such a member is dropped after a short hold. Before 3.6, etcd sends its version
//! checks with only a dial timeout, and would wait for the relay forever instead of shutting down.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::StreamExt as _;
use http::{Request, Response};
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt as _, BodyStream, StreamBody};
use hyper::body::Incoming;
use hyper::client::conn::http1::{SendRequest, handshake};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Mutex, watch};
use tokio::time::timeout;

use super::ports::loopback;

type Body = UnsyncBoxBody<Bytes, hyper::Error>;
pub(super) type BoxError = Box<dyn std::error::Error + Send + Sync>;

/// How long a request without a sender is held. It is about etcd's dial timeout.
const ANONYMOUS_HOLD: Duration = Duration::from_secs(2);

/// How to reach a member, and whether it may be reached.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Route {
    /// The port on which the member itself listens for peers, or `None` to refuse requests.
    pub(super) port: Option<u16>,
    pub(super) id: Option<u64>,
    pub(super) isolated: bool,
}

/// The route of each member, by name.
pub(super) type Routes = HashMap<String, Route>;

/// Decides whether the traffic between two members passes.
#[derive(Clone)]
struct Gate {
    routes: watch::Receiver<Routes>,
    destination: Arc<str>,
    sender: Option<u64>,
}

impl Gate {
    /// Waits until neither member is isolated, and returns the destination's port.
    async fn open(mut self) -> Option<u16> {
        let is_open = |routes: &Routes| {
            !routes.iter().any(|(name, route)| {
                let is_sender = self.sender.is_some() && route.id == self.sender;
                route.isolated && (is_sender || **name == *self.destination)
            })
        };
        // The wait fails only when the cluster is gone.
        let routes = self.routes.wait_for(is_open).await.ok()?;
        routes.get(&*self.destination)?.port
    }

    fn hold(self, body: Incoming) -> Body {
        let frames = BodyStream::new(body).then(move |frame| {
            let gate = self.clone();
            async move {
                gate.open().await;
                frame
            }
        });
        StreamBody::new(frames).boxed_unsync()
    }
}

/// The state of one connection to the relay.
struct Link {
    gate: Gate,
    upstream: Option<SendRequest<Body>>,
}

impl Link {
    async fn forward(&mut self, request: Request<Incoming>) -> Result<Response<Body>, BoxError> {
        // Remember the sender of the connection. etcd's health probes have no header, but share
        // connections with requests that do.
        self.gate.sender = sender(&request).or(self.gate.sender);
        let limit = if sender(&request).is_some() { Duration::MAX } else { ANONYMOUS_HOLD };
        let port = timeout(limit, self.gate.clone().open()).await?;
        let port = port.ok_or("the member has not started")?;
        let is_usable = match &mut self.upstream {
            Some(upstream) => upstream.ready().await.is_ok(),
            None => false,
        };
        let upstream = match &mut self.upstream {
            Some(upstream) if is_usable => upstream,
            slot => slot.insert(connect(port).await?),
        };
        let response =
            upstream.send_request(request.map(|body| self.gate.clone().hold(body))).await;
        timeout(limit, self.gate.clone().open()).await?;
        Ok(response?.map(|body| self.gate.clone().hold(body)))
    }
}

fn sender<B>(request: &Request<B>) -> Option<u64> {
    u64::from_str_radix(request.headers().get("x-server-from")?.to_str().ok()?, 16).ok()
}

/// Opens an HTTP/1 connection to a loopback port.
pub(super) async fn connect<B>(port: u16) -> Result<SendRequest<B>, BoxError>
where
    B: http_body::Body<Data: Send, Error: Into<BoxError>> + Send + 'static,
{
    let stream = TcpStream::connect(loopback(port)).await?;
    stream.set_nodelay(true)?;
    let (sender, connection) = handshake(TokioIo::new(stream)).await?;
    tokio::spawn(connection);
    Ok(sender)
}

/// Relays the connections of `listener` to the member `destination`, until the runtime ends.
pub(super) async fn serve(
    listener: TcpListener,
    destination: String,
    routes: watch::Receiver<Routes>,
) {
    let gate = Gate { routes, destination: destination.into(), sender: None };
    loop {
        let Ok((stream, _)) = listener.accept().await else {
            // Pause and retry, because the process may be out of file descriptors.
            tokio::time::sleep(Duration::from_millis(50)).await;
            continue;
        };
        // Ignore a failure, which only adds latency.
        let _ = stream.set_nodelay(true);
        let link = Arc::new(Mutex::new(Link { gate: gate.clone(), upstream: None }));
        // An error closes the connection, which is what a peer sees of a member that is down.
        let service = service_fn(move |request| {
            let link = Arc::clone(&link);
            async move { link.lock().await.forward(request).await }
        });
        tokio::spawn(http1::Builder::new().serve_connection(TokioIo::new(stream), service));
    }
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;

    use http_body::Frame;
    use tokio::sync::mpsc;

    use super::*;

    const A: u64 = 0xa;
    const B: u64 = 0xb;

    /// Starts the member `c`, which echoes each request body, behind a relay.
    async fn start() -> (u16, watch::Sender<Routes>) {
        let member = TcpListener::bind(loopback(0)).await.unwrap();
        let relay = TcpListener::bind(loopback(0)).await.unwrap();
        let port = Some(member.local_addr().unwrap().port());
        let routes = [("a", A), ("b", B), ("c", 0xc)]
            .map(|(name, id)| (name.to_owned(), Route { port, id: Some(id), isolated: false }));
        let routes = watch::Sender::new(Routes::from(routes));
        let relay_port = relay.local_addr().unwrap().port();
        tokio::spawn(serve(relay, "c".to_owned(), routes.subscribe()));
        tokio::spawn(async move {
            loop {
                let stream = TokioIo::new(member.accept().await.unwrap().0);
                let echo = service_fn(async |request: Request<Incoming>| {
                    Ok::<_, Infallible>(Response::new(request.into_body()))
                });
                tokio::spawn(http1::Builder::new().serve_connection(stream, echo));
            }
        });
        (relay_port, routes)
    }

    fn isolate(routes: &watch::Sender<Routes>, name: &str, isolated: bool) {
        routes.send_modify(|routes| routes.get_mut(name).unwrap().isolated = isolated);
    }

    fn request<T>(sender: u64, body: T) -> Request<T> {
        Request::post("/raft").header("X-Server-From", format!("{sender:x}")).body(body).unwrap()
    }

    async fn round_trip(connection: &mut SendRequest<String>, sender: u64) {
        connection.ready().await.unwrap();
        let response = connection.send_request(request(sender, "hello".to_owned())).await.unwrap();
        assert_eq!(response.collect().await.unwrap().to_bytes(), "hello");
    }

    /// Asserts that `held` is still pending after several requests that are sent later complete.
    async fn assert_held(held: impl Future + Unpin) {
        let (port, _routes) = start().await;
        let others = async {
            for _ in 0..20 {
                round_trip(&mut connect(port).await.unwrap(), B).await;
            }
        };
        tokio::select! {
            _ = held => panic!("the traffic was not held"),
            () = others => {}
        }
    }

    #[tokio::test]
    async fn each_request_on_a_reused_connection_is_judged_by_its_own_sender() {
        let (port, routes) = start().await;
        let mut connection = connect(port).await.unwrap();
        round_trip(&mut connection, A).await;
        isolate(&routes, "a", true);
        round_trip(&mut connection, B).await;
        let mut held = Box::pin(round_trip(&mut connection, A));
        assert_held(&mut held).await;
        isolate(&routes, "a", false);
        held.await;
    }

    #[tokio::test]
    async fn open_stream_is_held_by_sender_and_by_destination() {
        let (port, routes) = start().await;
        let (pieces, mut queue) = mpsc::channel(1);
        let body = StreamBody::new(futures_util::stream::poll_fn(move |cx| queue.poll_recv(cx)));
        let send =
            async |text| pieces.send(Ok::<_, Infallible>(Frame::data(Bytes::from(text)))).await;
        send("first").await.unwrap();
        let mut connection = connect(port).await.unwrap();
        let mut echo = connection.send_request(request(A, body)).await.unwrap().into_body();
        let mut next = async || echo.frame().await.unwrap().unwrap().into_data().unwrap();
        assert_eq!(next().await, "first");
        for name in ["a", "c"] {
            isolate(&routes, name, true);
            send(name).await.unwrap();
            let mut held = Box::pin(next());
            assert_held(&mut held).await;
            isolate(&routes, name, false);
            assert_eq!(held.await, name);
        }
    }
}
