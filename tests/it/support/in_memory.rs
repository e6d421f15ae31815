//! A server that runs in the test process and keeps its data directory in memory.

use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;

use etcdkit::testing::disk::{InMemory, Storage};
use etcdkit::testing::server::{
    self, BoundSocket, ListenAddress, ListenerKind, Security, ServerBuilder, ServerNode,
    ServerOptions, Serving,
};

/// Listens on a random port. Dropping it stops the server, unless the test is panicking.
pub(crate) struct InMemoryServer {
    pub(crate) address: SocketAddr,
    serving: Option<Serving>,
}

impl InMemoryServer {
    pub(crate) fn start() -> Self {
        Self::start_with(|_, _| {})
    }

    pub(crate) fn start_with(change: impl FnOnce(&mut ServerOptions, &mut ServerBuilder)) -> Self {
        let storage: Arc<dyn Storage> = Arc::new(InMemory::default());
        let mut options = ServerOptions::new("data");
        options.segment_bytes = 1 << 20;
        let any = ListenAddress::Tcp("127.0.0.1:0".parse().unwrap());
        let socket = BoundSocket::bind(&any, false).unwrap();
        let ListenAddress::Tcp(address) = socket.address().unwrap() else {
            unreachable!("the socket is TCP")
        };
        let mut builder = ServerBuilder::default();
        builder.runtimes = 2;
        builder.sockets.push((ListenerKind::Client, socket, Security::Plaintext));
        change(&mut options, &mut builder);
        storage.create_dir_all(Path::new("data"), 0o700).unwrap();
        let parts = server::start(&storage, &options).unwrap();
        let (node, running) = parts.run(storage).unwrap();
        let serving = Some(builder.serve(node, running).unwrap());
        Self { address, serving }
    }

    pub(crate) fn node(&self) -> ServerNode {
        self.serving.as_ref().unwrap().node().clone()
    }

    pub(crate) fn stop(mut self) {
        self.serving.take().unwrap().stop().unwrap();
    }
}

impl Drop for InMemoryServer {
    fn drop(&mut self) {
        if let Some(serving) = self.serving.take()
            && !std::thread::panicking()
        {
            serving.stop().unwrap();
        }
    }
}
