//! Calls the KV and Lease handlers with the permissions of a lock or election client.

use std::rc::Rc;

use bytes::Bytes;
use prost::Message as _;

use crate::pb::etcdserverpb::compare::CompareResult::Equal;
use crate::pb::etcdserverpb::{
    Compare, DeleteRangeRequest, LeaseGrantRequest, PutRequest, RangeRequest, RangeResponse,
    ResponseHeader, TxnRequest, TxnResponse,
};
use crate::pb::nested::Deep;
use crate::server::error::Refused;
use crate::server::grpc::ServerCall;
use crate::server::grpc::services::{kv, lease};
use crate::server::net::context::Local;

/// The TTL in seconds of the lease granted to a request without one. The value is etcd's.
const DEFAULT_LEASE_TTL: i64 = 60;

/// An in-process client. As in etcd, its errors keep their text but have the code `Unknown`.
pub(super) struct KvClient {
    pub(super) local: Rc<Local>,
    pub(super) call: ServerCall,
}

impl KvClient {
    pub(super) async fn range(&self, request: RangeRequest) -> Result<RangeResponse, Refused> {
        let reply = self.send(kv::range, request).await?.into_whole().await?;
        RangeResponse::decode(reply.message()).map_err(Refused::unknown)
    }

    pub(super) async fn txn(&self, request: TxnRequest) -> Result<TxnResponse, Refused> {
        self.send(kv::txn, Deep(request)).await
    }

    pub(super) async fn delete(&self, key: Bytes) -> Result<Option<ResponseHeader>, Refused> {
        let request = DeleteRangeRequest::new(key);
        Ok(self.send(kv::delete_range, request).await?.header)
    }

    /// Returns `id`, or a new lease if `id` is zero.
    pub(super) async fn lease_or_grant(&self, id: i64) -> Result<i64, Refused> {
        if id != 0 {
            return Ok(id);
        }
        Ok(self.send(lease::grant, LeaseGrantRequest { id, ttl: DEFAULT_LEASE_TTL }).await?.id)
    }

    async fn send<Q, R>(
        &self,
        handler: impl AsyncFn(Rc<Local>, ServerCall, Q) -> Result<R, Refused>,
        request: Q,
    ) -> Result<R, Refused> {
        handler(Rc::clone(&self.local), self.call.clone(), request).await.map_err(Refused::unknown)
    }
}

/// Builds a put that runs only if `key` has the given create revision. Zero means absent.
pub(super) fn put_if_created_at(
    key: &Bytes,
    revision: i64,
    value: Bytes,
    lease: i64,
) -> TxnRequest {
    if_created_at(key, revision).then(PutRequest { lease, ..PutRequest::new(key, value) })
}

/// Builds a delete that runs only if `key` has the given create revision.
pub(super) fn delete_if_created_at(key: &Bytes, revision: i64) -> TxnRequest {
    if_created_at(key, revision).then(DeleteRangeRequest::new(key))
}

fn if_created_at(key: &Bytes, revision: i64) -> TxnRequest {
    TxnRequest::new().when(Compare::create_revision(key, Equal, revision))
}
