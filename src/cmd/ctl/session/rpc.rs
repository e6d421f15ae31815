//! The names of the RPCs in the log of compatibility mode.

/// The RPC that etcdctl names in its log when a request fails.
#[derive(Debug, Clone, Copy)]
pub(crate) struct RpcName(&'static str);

impl RpcName {
    pub(crate) const COMPACT: Self = Self("KV/Compact");
    pub(crate) const DELETE_RANGE: Self = Self("KV/DeleteRange");
    pub(crate) const PUT: Self = Self("KV/Put");
    pub(crate) const RANGE: Self = Self("KV/Range");
    pub(crate) const TXN: Self = Self("KV/Txn");

    pub(crate) const WATCH: Self = Self("Watch/Watch");

    pub(crate) const LEASE_GRANT: Self = Self("Lease/LeaseGrant");
    pub(crate) const LEASE_LEASES: Self = Self("Lease/LeaseLeases");
    pub(crate) const LEASE_REVOKE: Self = Self("Lease/LeaseRevoke");
    pub(crate) const LEASE_TIME_TO_LIVE: Self = Self("Lease/LeaseTimeToLive");

    pub(crate) const MEMBER_ADD: Self = Self("Cluster/MemberAdd");
    pub(crate) const MEMBER_LIST: Self = Self("Cluster/MemberList");
    pub(crate) const MEMBER_PROMOTE: Self = Self("Cluster/MemberPromote");
    pub(crate) const MEMBER_REMOVE: Self = Self("Cluster/MemberRemove");
    pub(crate) const MEMBER_UPDATE: Self = Self("Cluster/MemberUpdate");

    pub(crate) const ALARM: Self = Self("Maintenance/Alarm");
    pub(crate) const DEFRAGMENT: Self = Self("Maintenance/Defragment");
    pub(crate) const DOWNGRADE: Self = Self("Maintenance/Downgrade");
    pub(crate) const HASH_KV: Self = Self("Maintenance/HashKV");
    pub(crate) const MOVE_LEADER: Self = Self("Maintenance/MoveLeader");
    pub(crate) const STATUS: Self = Self("Maintenance/Status");

    pub(crate) const AUTH_DISABLE: Self = Self("Auth/AuthDisable");
    pub(crate) const AUTH_ENABLE: Self = Self("Auth/AuthEnable");
    pub(crate) const AUTH_STATUS: Self = Self("Auth/AuthStatus");
    pub(crate) const AUTHENTICATE: Self = Self("Auth/Authenticate");
    pub(crate) const ROLE_ADD: Self = Self("Auth/RoleAdd");
    pub(crate) const ROLE_DELETE: Self = Self("Auth/RoleDelete");
    pub(crate) const ROLE_GET: Self = Self("Auth/RoleGet");
    pub(crate) const ROLE_GRANT_PERMISSION: Self = Self("Auth/RoleGrantPermission");
    pub(crate) const ROLE_LIST: Self = Self("Auth/RoleList");
    pub(crate) const ROLE_REVOKE_PERMISSION: Self = Self("Auth/RoleRevokePermission");
    pub(crate) const USER_ADD: Self = Self("Auth/UserAdd");
    pub(crate) const USER_CHANGE_PASSWORD: Self = Self("Auth/UserChangePassword");
    pub(crate) const USER_DELETE: Self = Self("Auth/UserDelete");
    pub(crate) const USER_GET: Self = Self("Auth/UserGet");
    pub(crate) const USER_GRANT_ROLE: Self = Self("Auth/UserGrantRole");
    pub(crate) const USER_LIST: Self = Self("Auth/UserList");
    pub(crate) const USER_REVOKE_ROLE: Self = Self("Auth/UserRevokeRole");

    pub(super) fn path(self) -> String {
        format!("/etcdserverpb.{}", self.0)
    }
}
