//! Runs a server node in the test process, without its gRPC layer.

use std::path::Path;
use std::sync::Arc;

use etcdkit::pb::etcdserverpb::PutRequest;
use etcdkit::testing::disk::{OnDisk, Storage, Unsynced};
use etcdkit::testing::server::{ServerNode, ServerOptions, WriteRequest, WriteThreads, start};

pub(crate) fn options(dir: &Path) -> ServerOptions {
    ServerOptions {
        ahead: etcdkit::testing::wal::Preallocation::Never,
        ..ServerOptions::new(dir.join("data"))
    }
}

/// Starts a node without fsync, which can outlast the proposal timeout on a busy disk. The crash
/// tests cover durability.
pub(crate) fn serve(options: &ServerOptions) -> (ServerNode, WriteThreads) {
    let storage: Arc<dyn Storage> = Arc::new(Unsynced(OnDisk::default()));
    start(&storage, options).unwrap().run(storage).unwrap()
}

pub(crate) fn put(key: &str, value: &str) -> WriteRequest {
    let (key, value) = (key.to_owned().into(), value.to_owned().into());
    WriteRequest::Put(PutRequest { key, value, ..PutRequest::default() })
}
