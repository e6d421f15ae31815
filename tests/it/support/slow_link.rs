//! A gRPC proxy that counts certain calls, and delays them as a distant server would.

use std::io;
use std::sync::Arc;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::SeqCst;
use std::time::Duration;

use http_body_util::{BodyExt, Either, Full};
use hyper::body::Incoming;
use hyper::service::service_fn;
use hyper_util::rt::{TokioExecutor, TokioIo};
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::Runtime;
use tokio::sync::watch;

const ROUND_TRIP: Duration = Duration::from_millis(10);
const FRAME_HEADER_BYTES: usize = 5;

/// Selects calls by the name of their method and by their request message.
pub(crate) type Filter = fn(&str, &[u8]) -> bool;

pub(crate) struct SlowLink {
    pub(crate) endpoint: String,
    counts: Arc<Counts>,
    _runtime: Runtime,
}

#[derive(Default)]
struct Counts {
    calls: AtomicUsize,
    in_flight: AtomicUsize,
    most_in_flight: watch::Sender<usize>,
}

impl SlowLink {
    /// After this many selected calls, the next ones wait until as many are in flight at once. A
    /// client that makes one call at a time therefore times out.
    pub(crate) const GATE: usize = 20;

    pub(crate) fn start(target: &str, filter: Filter) -> Self {
        let mut builder = tokio::runtime::Builder::new_multi_thread();
        let runtime = builder.worker_threads(1).enable_all().build().unwrap();
        let listener = runtime.block_on(TcpListener::bind("127.0.0.1:0")).unwrap();
        let endpoint = listener.local_addr().unwrap().to_string();
        let (target, counts) = (target.replace("http://", ""), Arc::new(Counts::default()));
        let shared = Arc::clone(&counts);
        runtime.spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                let server = TcpStream::connect(&target).await.unwrap();
                client.set_nodelay(true).and(server.set_nodelay(true)).unwrap();
                tokio::spawn(forward(client, server, filter, Arc::clone(&shared)));
            }
        });
        Self { endpoint, counts, _runtime: runtime }
    }

    pub(crate) fn calls(&self) -> usize {
        self.counts.calls.load(SeqCst)
    }

    pub(crate) fn most_in_flight(&self) -> usize {
        *self.counts.most_in_flight.borrow()
    }
}

impl Counts {
    async fn pass_gate(&self) {
        let in_flight = self.in_flight.fetch_add(1, SeqCst) + 1;
        self.most_in_flight.send_modify(|most| *most = in_flight.max(*most));
        if self.calls.fetch_add(1, SeqCst) >= SlowLink::GATE {
            let mut most = self.most_in_flight.subscribe();
            most.wait_for(|most| *most >= SlowLink::GATE).await.unwrap();
        }
    }
}

async fn forward(
    client: TcpStream,
    server: TcpStream,
    filter: Filter,
    counts: Arc<Counts>,
) -> hyper::Result<()> {
    let (sender, connection) =
        hyper::client::conn::http2::handshake(TokioExecutor::new(), TokioIo::new(server)).await?;
    tokio::spawn(connection);
    let service = service_fn(move |request: http::Request<Incoming>| {
        let (mut sender, counts) = (sender.clone(), Arc::clone(&counts));
        async move {
            let method = request.uri().path().rsplit('/').next().unwrap().to_owned();
            if method == "Watch" {
                return sender
                    .send_request(request.map(Either::Left))
                    .await
                    .map_err(io::Error::other);
            }
            let (head, body) = request.into_parts();
            let body = body.collect().await.map_err(io::Error::other)?.to_bytes();
            let is_selected = filter(&method, &body[FRAME_HEADER_BYTES..]);
            if is_selected {
                counts.pass_gate().await;
            }
            tokio::time::sleep(ROUND_TRIP).await;
            let request = http::Request::from_parts(head, Either::Right(Full::new(body)));
            let reply = sender.send_request(request).await;
            counts.in_flight.fetch_sub(usize::from(is_selected), SeqCst);
            reply.map_err(io::Error::other)
        }
    });
    let builder = hyper::server::conn::http2::Builder::new(TokioExecutor::new());
    builder.serve_connection(TokioIo::new(client), service).await
}
