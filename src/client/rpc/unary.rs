//! The [`Client`] handle and its unary RPCs.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::Instant;

use super::rpc_errors;
use crate::base::release::Version;
use crate::base::tls::CertificateChain;
use crate::client::config::Config;
use crate::client::error::{Error, Outcome};
use crate::client::grpc::method::UnaryRpc;
use crate::client::layers::call::TokenChoice;
use crate::client::state::core::{Core, HandleOptions};
use crate::client::state::login::{LoggedIn, Token};
use crate::client::transport::dial::Peer;
use crate::pb::etcdserverpb::*;
use crate::pb::{v3electionpb, v3lockpb};

/// The oldest release that [`Client::reject_old_cluster`] accepts.
const OLDEST: (i64, i64) = (3, 6);
const OLDEST_TEXT: &str = "3.6";

/// A handle to an etcd cluster.
///
/// Cloning is cheap, and clones share their connections and auth token. Methods such as
/// [`within`](Self::within) and [`at`](Self::at) return a clone with different call settings.
///
/// Every RPC returns [`Error`] if no endpoint is reachable, the deadline passes or the server
/// rejects the request. The [module documentation](crate::client#retries) explains which failures
/// are retried.
#[derive(Debug, Clone)]
pub struct Client {
    pub(in crate::client) core: Arc<Core>,
    pub(in crate::client) options: HandleOptions,
}

impl Client {
    /// Creates a client. It connects on the first call.
    ///
    /// # Errors
    ///
    /// Returns [`Error::Config`] if there are no endpoints, the token is malformed, or an endpoint
    /// needs a TLS file that cannot be loaded.
    ///
    /// # Examples
    ///
    /// ```
    /// use etcdkit::client::{Client, Config};
    ///
    /// let client = Client::new(Config { endpoints: vec!["10.0.0.1:2379".into()], ..Config::default() })?;
    /// assert_eq!(client.endpoints(), ["10.0.0.1:2379"]);
    /// # Ok::<(), etcdkit::client::Error>(())
    /// ```
    pub fn new(config: Config) -> Result<Self, Error> {
        Self::builder(config).build()
    }

    pub(crate) fn config(&self) -> &Config {
        &self.core.config
    }

    /// Fails as a call to `method` would if the client is read-only.
    pub(crate) fn check_writable(&self, method: &'static str) -> Result<(), Error> {
        let source = self.core.read_only.as_ref();
        source.map_or(Ok(()), |source| Err(Error::ReadOnly { by: source.to_string(), method }))
    }

    /// Returns the certificate that `endpoint` presented on its current connection.
    pub(crate) fn server_certificate(&self, endpoint: &str) -> Option<CertificateChain> {
        self.core.channel(endpoint).server_certificate()
    }

    /// Returns a handle whose calls must all finish by `deadline`.
    #[must_use]
    pub fn with_deadline(&self, deadline: Instant) -> Self {
        self.with(|options| options.deadline = Some(deadline))
    }

    /// Returns a handle whose calls each time out after `time`, including retries.
    #[must_use]
    pub fn within(&self, time: Duration) -> Self {
        self.with(|options| options.timeout = Some(time))
    }

    /// Returns a handle whose reads of keys outlast their deadline while data arrives. They time
    /// out after a silence of `time`.
    pub(crate) fn while_receiving(&self, time: Duration) -> Self {
        self.with(|options| options.max_silence = Some(time))
    }

    /// Returns a handle that calls only `endpoint`, which need not be in the endpoint list.
    #[must_use]
    pub fn at(&self, endpoint: &str) -> Self {
        let channel = self.core.channel(endpoint);
        self.with(|options| options.endpoint = Some(channel))
    }

    /// Returns a handle that overrides [`Config::require_leader`].
    ///
    /// Unlike the `Config` field, this override also applies to serializable reads. Pass `true` to
    /// keep those reads away from a partitioned member.
    #[must_use]
    pub fn require_leader(&self, require: bool) -> Self {
        self.with(|options| options.require_leader = Some(require))
    }

    /// Returns a handle that overrides [`Config::wait_for_ready`].
    #[must_use]
    pub fn wait_for_ready(&self, wait: bool) -> Self {
        self.with(|options| options.wait_for_ready = Some(wait))
    }

    /// Returns a handle whose watches use stream `number`. By default, all watches share stream 0.
    #[must_use]
    pub fn watch_stream(&self, number: u32) -> Self {
        self.with(|options| options.watch_stream = number)
    }

    fn with(&self, change: impl FnOnce(&mut HandleOptions)) -> Self {
        let mut client = self.clone();
        change(&mut client.options);
        client
    }

    /// Returns the current endpoint list.
    pub fn endpoints(&self) -> Vec<String> {
        self.core.balancer.channels().iter().map(|channel| channel.endpoint.text.clone()).collect()
    }

    /// Returns the addresses of the TCP connection to `endpoint`, if one is established.
    pub fn peer(&self, endpoint: &str) -> Option<Peer> {
        self.core.channel(endpoint).peer()
    }

    /// Replaces the endpoint list of this client and its clones. An empty list is ignored.
    pub fn set_endpoints(&self, endpoints: &[String]) {
        self.core.set_endpoints(endpoints);
    }

    /// Replaces the endpoint list with the members' client URLs, and returns the new list.
    ///
    /// The new list omits learners, and members that have not started. If no member remains, the
    /// list is unchanged.
    pub async fn sync_members(&self) -> Result<Vec<String>, Error> {
        let reply = self.member_list(MemberListRequest { linearizable: true }).await?;
        let fit = |member: &&Member| !member.name.is_empty() && !member.is_learner;
        let urls: Vec<_> =
            reply.members.iter().filter(fit).flat_map(|m| m.client_ur_ls.clone()).collect();
        self.core.set_endpoints(&urls);
        Ok(self.endpoints())
    }

    /// Checks that every endpoint runs etcd 3.6 or later.
    ///
    /// # Errors
    ///
    /// Returns [`Error::OldCluster`] for an older server. Also fails if an endpoint does not
    /// respond.
    pub async fn reject_old_cluster(&self) -> Result<(), Error> {
        for endpoint in self.endpoints() {
            let version = self.at(&endpoint).status().await?.version;
            if Version::parse_release(&version).is_none_or(|it| (it.major, it.minor) < OLDEST) {
                return Err(Error::OldCluster { endpoint, version, oldest: OLDEST_TEXT });
            }
        }
        Ok(())
    }

    /// Logs in now, instead of at the first call.
    ///
    /// # Errors
    ///
    /// Returns [`Error::Login`] if the cluster is unreachable or rejects the password.
    pub async fn log_in(&self) -> Result<LoggedIn, Error> {
        self.core.login.renew(&self.core, &Token::default(), self.limit()).await
    }

    /// Returns the deadline of a call that starts now.
    pub(crate) fn limit(&self) -> Option<Instant> {
        let within = self.options.timeout.map(|time| Instant::now() + time);
        [within, self.options.deadline].into_iter().flatten().min()
    }

    /// Closes all connections and streams. Later calls on any clone fail with [`Error::Closed`].
    pub fn close(&self) {
        self.core.balancer.shared.tasks.stop();
        // Wake the calls that wait for an endpoint, so that they fail.
        self.core.balancer.shared.changed.notify_waiters();
    }

    pub(in crate::client) async fn call<R: UnaryRpc>(&self, request: R) -> Result<R::Reply, Error> {
        Ok(self.core.unary(&self.options, request, TokenChoice::Current).await?.0)
    }

    /// Grants a lease.
    ///
    /// If the ID is 0, the client picks a random one, so a retry cannot create a second lease.
    pub async fn lease_grant(
        &self,
        request: LeaseGrantRequest,
    ) -> Result<LeaseGrantResponse, Error> {
        let chosen = request.id == 0;
        let mut request = request;
        if chosen {
            request.id = fastrand::i64(1..=i64::MAX);
        }
        let id = request.id;
        match self.call(request).await {
            // The ID is random, so an existing lease with this ID must come from an earlier attempt
            // of this call.
            Err(error) if chosen && error.is_text(rpc_errors::LEASE_EXISTS) => {
                let found =
                    self.lease_time_to_live(LeaseTimeToLiveRequest { id, keys: false }).await?;
                let ttl = found.granted_ttl;
                Ok(LeaseGrantResponse { header: found.header, id, ttl, error: String::new() })
            }
            result => result,
        }
    }

    /// Revokes a lease and deletes its keys.
    ///
    /// A missing lease is an error, unless an earlier attempt of this call may have revoked it.
    pub async fn lease_revoke(
        &self,
        request: LeaseRevokeRequest,
    ) -> Result<LeaseRevokeResponse, Error> {
        match self.call(request).await {
            // `Unknown` means that an earlier attempt may have revoked the lease.
            Err(error)
                if error.outcome() == Outcome::Unknown
                    && error.is_text(rpc_errors::LEASE_NOT_FOUND) =>
            {
                Ok(LeaseRevokeResponse::default())
            }
            result => result,
        }
    }
}

macro_rules! rpcs {
    ($($(#[$doc:meta])* $name:ident($($request:ident: $kind:ty)?) -> $reply:ty $(= $fixed:expr)?;)*) => {
        impl Client {
            $(
                $(#[$doc])*
                pub async fn $name(&self $(, $request: $kind)?) -> Result<$reply, Error> {
                    self.call(rpcs!(@request $($request)? $($fixed)?)).await
                }
            )*
        }
    };
    (@request $given:ident) => { $given };
    (@request $given:expr) => { $given };
}

rpcs! {
    /// Reads a key or a range of keys.
    range(request: RangeRequest) -> RangeResponse;
    /// Sets the value of a key. [`Client::set`] is the short form.
    put(request: PutRequest) -> PutResponse;
    /// Deletes a key or a range of keys.
    delete_range(request: DeleteRangeRequest) -> DeleteRangeResponse;
    /// Runs a transaction. If no branch writes, it is retried like a read.
    txn(request: TxnRequest) -> TxnResponse;
    /// Discards the history before a revision.
    compact(request: CompactionRequest) -> CompactionResponse;

    /// Returns a lease's remaining TTL, which is -1 if the lease does not exist.
    lease_time_to_live(request: LeaseTimeToLiveRequest) -> LeaseTimeToLiveResponse;
    /// Lists all leases.
    lease_leases() -> LeaseLeasesResponse = LeaseLeasesRequest {};

    /// Adds a member or a learner.
    member_add(request: MemberAddRequest) -> MemberAddResponse;
    /// Removes a member.
    member_remove(request: MemberRemoveRequest) -> MemberRemoveResponse;
    /// Changes a member's peer URLs.
    member_update(request: MemberUpdateRequest) -> MemberUpdateResponse;
    /// Makes a learner a voting member.
    member_promote(request: MemberPromoteRequest) -> MemberPromoteResponse;
    /// Lists the members.
    member_list(request: MemberListRequest) -> MemberListResponse;

    /// Lists, raises or clears alarms.
    alarm(request: AlarmRequest) -> AlarmResponse;
    /// Returns the status of the member chosen with [`Client::at`].
    status() -> StatusResponse = StatusRequest {};
    /// Defragments the member chosen with [`Client::at`]. The member pauses meanwhile.
    defragment() -> DefragmentResponse = DefragmentRequest {};
    /// Hashes the whole database of the member chosen with [`Client::at`].
    hash() -> HashResponse = HashRequest {};
    /// Hashes the key history of the member chosen with [`Client::at`].
    hash_kv(request: HashKvRequest) -> HashKvResponse;
    /// Transfers leadership. Send it to the current leader with [`Client::at`].
    move_leader(request: MoveLeaderRequest) -> MoveLeaderResponse;
    /// Validates, starts or cancels a cluster downgrade.
    downgrade(request: DowngradeRequest) -> DowngradeResponse;

    /// Turns authentication on.
    auth_enable() -> AuthEnableResponse = AuthEnableRequest {};
    /// Turns authentication off.
    auth_disable() -> AuthDisableResponse = AuthDisableRequest {};
    /// Returns whether authentication is on.
    ///
    /// Fails with [`Error::ClusterTooOld`] during an upgrade from etcd 3.4. So do starting or
    /// canceling a downgrade, and setting a password through an upgraded member.
    auth_status() -> AuthStatusResponse = AuthStatusRequest {};
    /// Creates a user.
    user_add(request: AuthUserAddRequest) -> AuthUserAddResponse;
    /// Returns a user's roles.
    user_get(request: AuthUserGetRequest) -> AuthUserGetResponse;
    /// Lists the users.
    user_list() -> AuthUserListResponse = AuthUserListRequest {};
    /// Deletes a user.
    user_delete(request: AuthUserDeleteRequest) -> AuthUserDeleteResponse;
    /// Sets a user's password.
    user_change_password(request: AuthUserChangePasswordRequest) -> AuthUserChangePasswordResponse;
    /// Gives a role to a user.
    user_grant_role(request: AuthUserGrantRoleRequest) -> AuthUserGrantRoleResponse;
    /// Takes a role from a user.
    user_revoke_role(request: AuthUserRevokeRoleRequest) -> AuthUserRevokeRoleResponse;
    /// Creates a role.
    role_add(request: AuthRoleAddRequest) -> AuthRoleAddResponse;
    /// Returns a role's permissions.
    role_get(request: AuthRoleGetRequest) -> AuthRoleGetResponse;
    /// Lists the roles.
    role_list() -> AuthRoleListResponse = AuthRoleListRequest {};
    /// Deletes a role.
    role_delete(request: AuthRoleDeleteRequest) -> AuthRoleDeleteResponse;
    /// Gives a role access to a key range.
    role_grant_permission(request: AuthRoleGrantPermissionRequest) -> AuthRoleGrantPermissionResponse;
    /// Removes a role's access to a key range.
    role_revoke_permission(request: AuthRoleRevokePermissionRequest) -> AuthRoleRevokePermissionResponse;

    /// Acquires a lock through the server's lock service. See also [`Mutex`](crate::client::Mutex).
    lock(request: v3lockpb::LockRequest) -> v3lockpb::LockResponse;
    /// Releases a lock acquired with [`Client::lock`].
    unlock(request: v3lockpb::UnlockRequest) -> v3lockpb::UnlockResponse;
    /// Waits for leadership through the server's election service. See also
    /// [`Election`](crate::client::Election).
    campaign(request: v3electionpb::CampaignRequest) -> v3electionpb::CampaignResponse;
    /// Changes the value of an election's leader.
    proclaim(request: v3electionpb::ProclaimRequest) -> v3electionpb::ProclaimResponse;
    /// Returns an election's current leader.
    leader(request: v3electionpb::LeaderRequest) -> v3electionpb::LeaderResponse;
    /// Gives up the leadership of an election.
    resign(request: v3electionpb::ResignRequest) -> v3electionpb::ResignResponse;
}
