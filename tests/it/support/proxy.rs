//! A TCP proxy that holds or closes the connections of a client.

use std::net::SocketAddr;

use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::task::JoinSet;

/// The faults that are currently active.
#[derive(Debug, Default)]
struct Rule {
    /// Connections stay open, but no bytes are forwarded.
    held: bool,
    /// Existing and new connections are closed.
    closed: bool,
}

/// A running proxy. Dropping it stops the proxy.
pub(crate) struct Proxy {
    pub(crate) address: SocketAddr,
    rule: watch::Sender<Rule>,
    /// Whether any connection has received bytes.
    has_bytes: watch::Receiver<bool>,
    _tasks: JoinSet<()>,
}

impl Proxy {
    pub(crate) async fn start(to: SocketAddr) -> Self {
        Self::balance(vec![to]).await
    }

    /// Passes each new connection to the next of `targets`.
    pub(crate) async fn balance(targets: Vec<SocketAddr>) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let rule = watch::Sender::new(Rule::default());
        let rules = rule.clone();
        let (has_bytes_tx, has_bytes) = watch::channel(false);
        let mut tasks = JoinSet::new();
        tasks.spawn(async move {
            let mut running = JoinSet::new();
            for to in targets.into_iter().cycle() {
                let (socket, _) = listener.accept().await.unwrap();
                while running.try_join_next().is_some() {}
                let has_bytes = has_bytes_tx.clone();
                running.spawn(proxy_connection(socket, to, rules.subscribe(), has_bytes));
            }
        });
        Self { address, rule, has_bytes, _tasks: tasks }
    }

    pub(crate) fn endpoint(&self) -> String {
        self.address.to_string()
    }

    /// Pauses or resumes forwarding. No bytes are lost.
    pub(crate) fn hold(&self, held: bool) {
        self.rule.send_modify(|rule| rule.held = held);
    }

    /// Waits until the proxy has received its first bytes, whether or not it holds them.
    pub(crate) async fn wait_for_bytes(&self) {
        self.has_bytes.clone().wait_for(|has_bytes| *has_bytes).await.unwrap();
    }

    /// While `closed` is true, closes every existing and new connection.
    pub(crate) fn close(&self, closed: bool) {
        self.rule.send_modify(|rule| rule.closed = closed);
    }
}

async fn proxy_connection(
    from: TcpStream,
    to: SocketAddr,
    rule: watch::Receiver<Rule>,
    has_bytes: watch::Sender<bool>,
) {
    if rule.borrow().closed {
        return;
    }
    let Ok(server) = TcpStream::connect(to).await else { return };
    let (from_read, from_write) = from.into_split();
    let (to_read, to_write) = server.into_split();
    let mut closing = rule.clone();
    let forward = async {
        tokio::join!(
            pump(from_read, to_write, rule.clone(), &has_bytes),
            pump(to_read, from_write, rule.clone(), &has_bytes),
        );
    };
    tokio::select! {
        () = forward => {}
        _ = closing.wait_for(|rule| rule.closed) => {}
    }
}

async fn pump(
    mut from: impl AsyncRead + Unpin,
    mut to: impl AsyncWrite + Unpin,
    mut rule: watch::Receiver<Rule>,
    has_bytes: &watch::Sender<bool>,
) {
    let mut buffer = vec![0; 16 << 10];
    while let Ok(read) = from.read(&mut buffer).await {
        if read == 0 {
            let _ = to.shutdown().await;
            return;
        }
        has_bytes.send_replace(true);
        // The result of `wait_for` holds a lock, so it must be dropped at once.
        let open = rule.wait_for(|rule| !rule.held).await.is_ok();
        if !open || to.write_all(&buffer[..read]).await.is_err() {
            return;
        }
    }
}
