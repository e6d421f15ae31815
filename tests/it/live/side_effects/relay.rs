//! A relay in front of each client port. It records the requests, and can hold a reply.

use std::collections::BTreeSet;
use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bytes::Bytes;
use etcdkit::pb::etcdserverpb::WatchRequest;
use etcdkit::pb::etcdserverpb::watch_request::RequestUnion;
use http::{Request, Response, Version};
use http_body_util::BodyExt as _;
use http_body_util::combinators::BoxBody;
use hyper::body::Incoming;
use hyper::client::conn::{http1, http2};
use hyper::service::service_fn;
use hyper_util::rt::{TokioExecutor, TokioIo};
use hyper_util::server::conn::auto;
use prost::Message as _;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{OnceCell, watch};

use super::bystanders::OLD_REVISIONS;
use super::classes::OLD_WATCH;

type Body = BoxBody<Bytes, hyper::Error>;

/// How long a hash stays in flight, so that two hashes that are sent together overlap.
const HASH_DELAY: Duration = Duration::from_millis(100);

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
enum Hold {
    #[default]
    Nothing,
    Awaits(&'static str),
    Holds,
}

/// What the relays of all members share.
#[derive(Default)]
pub(super) struct Relays {
    effects: Mutex<BTreeSet<String>>,
    /// Each hash in flight owns a clone.
    hashing: Arc<()>,
    hold: watch::Sender<Hold>,
}

impl Relays {
    /// Starts a relay to `member`, and returns its URL. It ends with the runtime.
    pub(super) async fn start(self: &Arc<Self>, member: SocketAddr) -> String {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let relays = Arc::clone(self);
        tokio::spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                tokio::spawn(Arc::clone(&relays).serve(client, member));
            }
        });
        url
    }

    /// Returns the effects of the requests since the last call.
    pub(super) fn take_effects(&self) -> BTreeSet<String> {
        std::mem::take(&mut self.effects.lock().unwrap())
    }

    /// Holds the next reply to `rpc` until [`Relays::release`].
    pub(super) fn hold(&self, rpc: &'static str) {
        self.hold.send_replace(Hold::Awaits(rpc));
    }

    pub(super) async fn until_holding(&self) {
        self.hold.subscribe().wait_for(|hold| *hold == Hold::Holds).await.unwrap();
    }

    pub(super) fn release(&self) {
        self.hold.send_replace(Hold::Nothing);
    }

    async fn serve(self: Arc<Self>, client: TcpStream, member: SocketAddr) {
        let _ = client.set_nodelay(true);
        let upstream = Arc::new(Upstream { member, http2: OnceCell::new() });
        let service = service_fn(|request| {
            let relays = Arc::clone(&self);
            let upstream = Arc::clone(&upstream);
            async move { relays.forward(request, &upstream).await }
        });
        let server = auto::Builder::new(TokioExecutor::new());
        let _ = server.serve_connection(TokioIo::new(client), service).await;
    }

    async fn forward(
        self: Arc<Self>,
        request: Request<Incoming>,
        upstream: &Upstream,
    ) -> io::Result<Response<Incoming>> {
        let path = request.uri().path().to_owned();
        let content_type = request.headers().get("content-type");
        if !content_type.is_some_and(|it| it.as_bytes().starts_with(b"application/grpc")) {
            self.record(format!("requests {path}"));
            return upstream.send(request.map(Incoming::boxed)).await;
        }
        let rpc = path.rsplit('/').next().unwrap_or_default();
        self.record(format!("calls {rpc}"));
        let _in_flight = if rpc.starts_with("Hash") { Some(self.begin_hash().await) } else { None };
        let inspect = |body: Incoming| match rpc {
            "Watch" => Arc::clone(&self).inspect_watches(body),
            _ => body.boxed(),
        };
        let reply = upstream.send(request.map(inspect)).await;
        let is_held = self.hold.send_if_modified(|hold| {
            let is_awaited = matches!(*hold, Hold::Awaits(awaited) if awaited == rpc);
            if is_awaited {
                *hold = Hold::Holds;
            }
            is_awaited
        });
        if is_held {
            let _ = self.hold.subscribe().wait_for(|hold| *hold != Hold::Holds).await;
        }
        reply
    }

    /// Records each watch that starts before the middle of the old history.
    fn inspect_watches(self: Arc<Self>, requests: Incoming) -> Body {
        let mut buffer = Vec::new();
        let inspected = requests.map_frame(move |frame| {
            buffer.extend(frame.data_ref().into_iter().flatten());
            while let Some((&[_, a, b, c, d], rest)) = buffer.split_first_chunk()
                && let Some(message) = rest.get(..u32::from_be_bytes([a, b, c, d]) as usize)
            {
                let request = WatchRequest::decode(message).unwrap().request_union;
                if let Some(RequestUnion::CreateRequest(watch)) = request
                    && (1..OLD_REVISIONS / 2).contains(&watch.start_revision)
                {
                    self.record(OLD_WATCH.to_owned());
                }
                buffer.drain(..5 + message.len());
            }
            frame
        });
        inspected.boxed()
    }

    async fn begin_hash(&self) -> Arc<()> {
        if Arc::strong_count(&self.hashing) > 1 {
            self.record("hashes several members at once".to_owned());
        }
        let in_flight = Arc::clone(&self.hashing);
        tokio::time::sleep(HASH_DELAY).await;
        in_flight
    }

    fn record(&self, effect: String) {
        self.effects.lock().unwrap().insert(effect);
    }
}

/// The member's side of one client connection.
struct Upstream {
    member: SocketAddr,
    http2: OnceCell<http2::SendRequest<Body>>,
}

impl Upstream {
    async fn send(&self, request: Request<Body>) -> io::Result<Response<Incoming>> {
        if request.version() != Version::HTTP_2 {
            let handshake = http1::handshake(self.connect().await?);
            let (mut sender, connection) = handshake.await.map_err(io::Error::other)?;
            tokio::spawn(connection);
            return sender.send_request(request).await.map_err(io::Error::other);
        }
        let sender = self.http2.get_or_try_init(|| async {
            let handshake = http2::handshake(TokioExecutor::new(), self.connect().await?);
            let (sender, connection) = handshake.await.map_err(io::Error::other)?;
            tokio::spawn(connection);
            io::Result::Ok(sender)
        });
        sender.await?.clone().send_request(request).await.map_err(io::Error::other)
    }

    async fn connect(&self) -> io::Result<TokioIo<TcpStream>> {
        let stream = TcpStream::connect(self.member).await?;
        stream.set_nodelay(true)?;
        Ok(TokioIo::new(stream))
    }
}
