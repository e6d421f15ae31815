//! The table of RPCs. Each entry names the generated client to call, and says whether the RPC is
//! safe to retry, which members can serve it, and which cluster version it needs.
//!
//! These properties can depend on the request. For example, a transaction is safe to retry if it
//! only reads.

use futures_util::future::BoxFuture;
use futures_util::stream::Stream;
use prost::Message;
use tonic::Streaming;

use super::generated::auth_client::AuthClient;
use super::generated::cluster_client::ClusterClient;
use super::generated::election_client::ElectionClient;
use super::generated::kv_client::KvClient;
use super::generated::lease_client::LeaseClient;
use super::generated::lock_client::LockClient;
use super::generated::maintenance_client::MaintenanceClient;
use super::generated::watch_client::WatchClient;
use super::stub::Stub;
use super::trace::AttemptTrace;
use crate::pb::etcdserverpb::alarm_request::AlarmAction;
use crate::pb::etcdserverpb::downgrade_request::DowngradeAction;
use crate::pb::etcdserverpb::request_op::Request as Op;
use crate::pb::etcdserverpb::*;
use crate::pb::{v3electionpb, v3lockpb};

/// The properties of an RPC that control routing and retries.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct RpcMethod {
    pub(crate) path: &'static str,
    pub(crate) shape: RpcShape,
    /// Applying the RPC twice is harmless, so any transient failure is retried.
    pub(crate) repeatable: bool,
    /// The RPC changes the cluster, so a failed attempt may still have been applied.
    pub(crate) writes: bool,
    /// A learner can serve the RPC.
    pub(crate) learner: bool,
    /// A member needs a leader to serve the RPC.
    pub(crate) leader: bool,
    /// Set if the RPC appends a raft entry that some supported releases cannot apply.
    pub(crate) min_cluster: Option<MinCluster>,
}

/// The lowest cluster version at which every member can apply an RPC's raft entry. Each variant
/// holds the minor version.
///
/// To find these RPCs, compare `InternalRaftRequest` and its messages between etcd's releases. The
/// only entry that 3.6 or 3.7 added is `DowngradeVersionTest`, which no RPC sends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum MinCluster {
    /// The release added the RPC. An older member panics on its entry.
    NewRpc(u64),
    /// The release changed the entry. An older member serves the RPC correctly, but misreads the
    /// entry of a newer member.
    NewEncoding(u64),
}

impl MinCluster {
    pub(crate) fn minor(self) -> u64 {
        let (Self::NewRpc(minor) | Self::NewEncoding(minor)) = self;
        minor
    }
}

impl RpcMethod {
    const fn needs(self, version: MinCluster) -> Self {
        Self { min_cluster: Some(version), ..self }
    }

    /// Returns the name without the service, such as `Range`.
    pub(crate) fn name(self) -> &'static str {
        self.path.rsplit('/').next().unwrap_or_default()
    }

    /// Returns whether a read-only client must reject the RPC. A renewal is retried like a read,
    /// but it extends a lease.
    pub(crate) fn changes_cluster(self) -> bool {
        self.writes || self.path == LeaseKeepAliveRequest::METHOD.path
    }
}

/// Which sides of an RPC send more than one message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RpcShape {
    Unary,
    ServerStream,
    Duplex,
}

/// A running call of a generated client.
pub(crate) type StubFuture<T> = BoxFuture<'static, Result<tonic::Response<T>, tonic::Status>>;

/// The request of a unary RPC.
pub(crate) trait UnaryRpc: Message + Clone + Send + Sync + 'static {
    type Reply: Send + 'static;
    fn method(&self) -> RpcMethod;
    fn invoke(stub: &Stub, request: Self) -> StubFuture<Self::Reply>;
}

/// The request of an RPC that returns a stream.
pub(crate) trait StreamRpc: Clone + Send + Sync + 'static {
    type Reply: Send + 'static;
    fn method(&self) -> RpcMethod;
    fn invoke(stub: &Stub, request: Self) -> StubFuture<Streaming<Self::Reply>>;
}

/// A request on a bidirectional stream.
pub(crate) trait DuplexRpc: Sized + Send + 'static {
    type Reply: Send + 'static;
    const METHOD: RpcMethod;
    fn invoke(
        stub: &Stub,
        requests: impl Stream<Item = Self> + Send + 'static,
    ) -> StubFuture<Streaming<Self::Reply>>;
}

const WRITE: RpcMethod = RpcMethod {
    path: "",
    shape: RpcShape::Unary,
    repeatable: false,
    writes: true,
    learner: false,
    leader: true,
    min_cluster: None,
};
const READ: RpcMethod = RpcMethod { repeatable: true, writes: false, ..WRITE };
const IDEMPOTENT: RpcMethod = RpcMethod { repeatable: true, ..WRITE };
/// A read that a member serves from its local state, without a leader.
const LOCAL: RpcMethod = RpcMethod { leader: false, ..READ };

/// etcd 3.5 moves the password's hash to a new field. A 3.4 member would store an empty password.
const SETS_PASSWORD: RpcMethod = WRITE.needs(MinCluster::NewEncoding(5));

/// Starts one call of a generated client.
macro_rules! invoke {
    ($client:ident :: $function:ident, $method:expr, $stub:expr, $message:expr) => {{
        let trace = AttemptTrace::start($stub, &|| $method);
        let mut client =
            $client::with_origin($stub.transport(), $stub.channel.endpoint.origin.clone())
                .max_decoding_message_size($stub.max_reply);
        let request = $stub.request($message);
        Box::pin(async move {
            let result = client.$function(request).await;
            if let Some(mut trace) = trace {
                trace.set_result(result.as_ref().err());
            }
            result
        })
    }};
}

macro_rules! rpcs {
    (impl $rpc:ident as $shape:ident -> $output:ty;
     $(service $service:literal $client:ident:
        $($name:literal $function:ident($request:ty) -> $reply:ty, |$this:pat_param| $kind:expr;)*)*
    ) => {
        $($(impl $rpc for $request {
            type Reply = $reply;

            fn method(&self) -> RpcMethod {
                let $this = self;
                RpcMethod { path: concat!("/", $service, "/", $name), shape: RpcShape::$shape, ..$kind }
            }

            fn invoke(stub: &Stub, request: Self) -> StubFuture<$output> {
                invoke!($client::$function, <Self as $rpc>::method(&request), stub, request)
            }
        })*)*
    };
}

rpcs! {
    impl UnaryRpc as Unary -> Self::Reply;
    service "etcdserverpb.KV" KvClient:
        "Range" range(RangeRequest) -> RangeResponse, |r| range(r);
        "Put" put(PutRequest) -> PutResponse, |_| WRITE;
        "DeleteRange" delete_range(DeleteRangeRequest) -> DeleteRangeResponse, |_| WRITE;
        "Txn" txn(TxnRequest) -> TxnResponse, |r| if only_reads(r) { READ } else { WRITE };
        "Compact" compact(CompactionRequest) -> CompactionResponse, |_| WRITE;
    service "etcdserverpb.Lease" LeaseClient:
        // A grant with an ID is safe to repeat. `Client::lease_grant` always chooses an ID.
        "LeaseGrant" lease_grant(LeaseGrantRequest) -> LeaseGrantResponse, |r| if r.id != 0 { IDEMPOTENT } else { WRITE };
        "LeaseRevoke" lease_revoke(LeaseRevokeRequest) -> LeaseRevokeResponse, |_| IDEMPOTENT;
        "LeaseTimeToLive" lease_time_to_live(LeaseTimeToLiveRequest) -> LeaseTimeToLiveResponse, |_| READ;
        "LeaseLeases" lease_leases(LeaseLeasesRequest) -> LeaseLeasesResponse, |_| READ;
    service "etcdserverpb.Cluster" ClusterClient:
        "MemberAdd" member_add(MemberAddRequest) -> MemberAddResponse, |_| WRITE;
        "MemberRemove" member_remove(MemberRemoveRequest) -> MemberRemoveResponse, |_| WRITE;
        "MemberUpdate" member_update(MemberUpdateRequest) -> MemberUpdateResponse, |_| WRITE;
        "MemberPromote" member_promote(MemberPromoteRequest) -> MemberPromoteResponse, |_| WRITE;
        "MemberList" member_list(MemberListRequest) -> MemberListResponse, |r| if r.linearizable { READ } else { LOCAL };
    service "etcdserverpb.Maintenance" MaintenanceClient:
        // etcd sends even the request that lists alarms through Raft.
        "Alarm" alarm(AlarmRequest) -> AlarmResponse, |r| if r.action() == AlarmAction::Get { READ } else { IDEMPOTENT };
        "Status" status(StatusRequest) -> StatusResponse, |_| RpcMethod { learner: true, ..LOCAL };
        "Defragment" defragment(DefragmentRequest) -> DefragmentResponse, |_| RpcMethod { leader: false, ..WRITE };
        "Hash" hash(HashRequest) -> HashResponse, |_| LOCAL;
        "HashKV" hash_kv(HashKvRequest) -> HashKvResponse, |_| LOCAL;
        // Not repeatable: a retry could fail with "not leader" after the first attempt succeeded.
        "MoveLeader" move_leader(MoveLeaderRequest) -> MoveLeaderResponse, |_| WRITE;
        "Downgrade" downgrade(DowngradeRequest) -> DowngradeResponse,
            |r| if r.action() == DowngradeAction::Validate { READ } else { WRITE.needs(MinCluster::NewRpc(5)) };
    service "etcdserverpb.Auth" AuthClient:
        "AuthEnable" auth_enable(AuthEnableRequest) -> AuthEnableResponse, |_| WRITE;
        "AuthDisable" auth_disable(AuthDisableRequest) -> AuthDisableResponse, |_| WRITE;
        "AuthStatus" auth_status(AuthStatusRequest) -> AuthStatusResponse, |_| READ.needs(MinCluster::NewRpc(5));
        // Treated as a read, because a retry only creates an unused token.
        "Authenticate" authenticate(AuthenticateRequest) -> AuthenticateResponse, |_| READ;
        "UserAdd" user_add(AuthUserAddRequest) -> AuthUserAddResponse,
            |r| if r.options.as_ref().is_some_and(|it| it.no_password) { WRITE } else { SETS_PASSWORD };
        "UserGet" user_get(AuthUserGetRequest) -> AuthUserGetResponse, |_| READ;
        "UserList" user_list(AuthUserListRequest) -> AuthUserListResponse, |_| READ;
        "UserDelete" user_delete(AuthUserDeleteRequest) -> AuthUserDeleteResponse, |_| WRITE;
        "UserChangePassword" user_change_password(AuthUserChangePasswordRequest) -> AuthUserChangePasswordResponse, |_| SETS_PASSWORD;
        "UserGrantRole" user_grant_role(AuthUserGrantRoleRequest) -> AuthUserGrantRoleResponse, |_| WRITE;
        "UserRevokeRole" user_revoke_role(AuthUserRevokeRoleRequest) -> AuthUserRevokeRoleResponse, |_| WRITE;
        "RoleAdd" role_add(AuthRoleAddRequest) -> AuthRoleAddResponse, |_| WRITE;
        "RoleGet" role_get(AuthRoleGetRequest) -> AuthRoleGetResponse, |_| READ;
        "RoleList" role_list(AuthRoleListRequest) -> AuthRoleListResponse, |_| READ;
        "RoleDelete" role_delete(AuthRoleDeleteRequest) -> AuthRoleDeleteResponse, |_| WRITE;
        "RoleGrantPermission" role_grant_permission(AuthRoleGrantPermissionRequest) -> AuthRoleGrantPermissionResponse, |_| WRITE;
        "RoleRevokePermission" role_revoke_permission(AuthRoleRevokePermissionRequest) -> AuthRoleRevokePermissionResponse, |_| WRITE;
    service "v3lockpb.Lock" LockClient:
        "Lock" lock(v3lockpb::LockRequest) -> v3lockpb::LockResponse, |_| WRITE;
        "Unlock" unlock(v3lockpb::UnlockRequest) -> v3lockpb::UnlockResponse, |_| WRITE;
    service "v3electionpb.Election" ElectionClient:
        "Campaign" campaign(v3electionpb::CampaignRequest) -> v3electionpb::CampaignResponse, |_| WRITE;
        "Proclaim" proclaim(v3electionpb::ProclaimRequest) -> v3electionpb::ProclaimResponse, |_| WRITE;
        "Leader" leader(v3electionpb::LeaderRequest) -> v3electionpb::LeaderResponse, |_| READ;
        "Resign" resign(v3electionpb::ResignRequest) -> v3electionpb::ResignResponse, |_| WRITE;
}

rpcs! {
    impl StreamRpc as ServerStream -> Streaming<Self::Reply>;
    service "etcdserverpb.KV" KvClient:
        // A learner rejects `RangeStream` even if the read is serializable.
        "RangeStream" range_stream(RangeRequest) -> RangeStreamResponse, |r| RpcMethod { learner: false, ..range(r) };
    service "etcdserverpb.Maintenance" MaintenanceClient:
        "Snapshot" snapshot(SnapshotRequest) -> SnapshotResponse, |_| RpcMethod { learner: true, ..LOCAL };
    service "v3electionpb.Election" ElectionClient:
        "Observe" observe(v3electionpb::LeaderRequest) -> v3electionpb::LeaderResponse, |_| READ;
}

impl DuplexRpc for WatchRequest {
    type Reply = WatchResponse;
    const METHOD: RpcMethod =
        RpcMethod { path: "/etcdserverpb.Watch/Watch", shape: RpcShape::Duplex, ..READ };

    fn invoke(
        stub: &Stub,
        requests: impl Stream<Item = Self> + Send + 'static,
    ) -> StubFuture<Streaming<Self::Reply>> {
        invoke!(WatchClient::watch, Self::METHOD, stub, requests)
    }
}

impl DuplexRpc for LeaseKeepAliveRequest {
    type Reply = LeaseKeepAliveResponse;
    const METHOD: RpcMethod =
        RpcMethod { path: "/etcdserverpb.Lease/LeaseKeepAlive", shape: RpcShape::Duplex, ..READ };

    fn invoke(
        stub: &Stub,
        requests: impl Stream<Item = Self> + Send + 'static,
    ) -> StubFuture<Streaming<Self::Reply>> {
        invoke!(LeaseClient::lease_keep_alive, Self::METHOD, stub, requests)
    }
}

impl RpcMethod {
    /// Returns whether the call only reads keys, so that its reply can be very large.
    pub(crate) fn reads_keys(&self) -> bool {
        !self.writes && self.path.starts_with("/etcdserverpb.KV/")
    }
}

pub(crate) const RANGE: &str = "/etcdserverpb.KV/Range";
pub(crate) const RANGE_STREAM: &str = "/etcdserverpb.KV/RangeStream";

fn range(request: &RangeRequest) -> RpcMethod {
    if request.serializable { RpcMethod { learner: true, ..LOCAL } } else { READ }
}

fn only_reads(txn: &TxnRequest) -> bool {
    txn.success.iter().chain(&txn.failure).all(|op| match &op.request {
        Some(Op::RequestRange(_)) => true,
        Some(Op::RequestTxn(txn)) => only_reads(txn),
        Some(Op::RequestPut(_) | Op::RequestDeleteRange(_)) | None => false,
    })
}

#[cfg(test)]
mod tests {
    use super::{Op, UnaryRpc};
    use crate::pb::etcdserverpb::*;
    use crate::pb::v3lockpb;

    #[test]
    fn a_transaction_is_a_read_only_if_all_of_it_reads() {
        let op = |request| RequestOp { request: Some(request) };
        let get = || op(Op::RequestRange(RangeRequest::default()));
        let put = || op(Op::RequestPut(PutRequest::default()));
        let txn = |success, failure| TxnRequest { compare: Vec::new(), success, failure };
        assert!(txn(vec![get()], vec![get()]).method().repeatable);
        assert!(!txn(vec![get()], vec![put()]).method().repeatable);
        let nested = |inner| txn(vec![op(Op::RequestTxn(inner))], Vec::new());
        assert!(nested(txn(vec![get()], Vec::new())).method().repeatable);
        assert!(!nested(txn(vec![put()], Vec::new())).method().repeatable);
    }

    #[test]
    fn paths_match_the_grpc_methods() {
        assert_eq!(HashKvRequest::default().method().path, "/etcdserverpb.Maintenance/HashKV");
        assert_eq!(v3lockpb::LockRequest::default().method().path, "/v3lockpb.Lock/Lock");
    }

    #[test]
    fn learners_receive_only_supported_methods() {
        assert!(!RangeRequest::default().method().learner);
        assert!(RangeRequest { serializable: true, ..Default::default() }.method().learner);
        assert!(StatusRequest {}.method().learner);
        assert!(!HashKvRequest::default().method().learner);
    }
}
