//! The error messages of etcd's API, for the client and the server.
//!
//! Clients match on these strings, so they must stay identical to etcd's.

pub(crate) const EMPTY_KEY: &str = "etcdserver: key is not provided";
pub(crate) const KEY_NOT_FOUND: &str = "etcdserver: key not found";
pub(crate) const VALUE_PROVIDED: &str = "etcdserver: value is provided";
pub(crate) const LEASE_PROVIDED: &str = "etcdserver: lease is provided";
pub(crate) const TOO_MANY_OPS: &str = "etcdserver: too many operations in txn request";
pub(crate) const DUPLICATE_KEY: &str = "etcdserver: duplicate key given in txn request";
pub(crate) const INVALID_CLIENT_API_VERSION: &str = "etcdserver: invalid client api version";
pub(crate) const INVALID_SORT_OPTION: &str = "etcdserver: invalid sort option";
pub(crate) const COMPACTED: &str = "etcdserver: mvcc: required revision has been compacted";
pub(crate) const FUTURE_REVISION: &str = "etcdserver: mvcc: required revision is a future revision";
pub(crate) const NO_SPACE: &str = "etcdserver: mvcc: database space exceeded";
pub(crate) const LEASE_NOT_FOUND: &str = "etcdserver: requested lease not found";
pub(crate) const LEASE_EXISTS: &str = "etcdserver: lease already exists";
pub(crate) const LEASE_TTL: &str = "etcdserver: too large lease TTL";
pub(crate) const WATCH_CANCELED: &str = "etcdserver: watch canceled";
pub(crate) const MEMBER_EXISTS: &str = "etcdserver: member ID already exist";
pub(crate) const PEER_URL_EXISTS: &str = "etcdserver: Peer URLs already exists";
pub(crate) const MEMBER_BAD_URLS: &str = "etcdserver: given member URLs are invalid";
pub(crate) const MEMBER_NOT_FOUND: &str = "etcdserver: member not found";
pub(crate) const MEMBER_NOT_LEARNER: &str = "etcdserver: can only promote a learner member";
pub(crate) const LEARNER_NOT_READY: &str =
    "etcdserver: can only promote a learner member which is in sync with leader";
pub(crate) const TOO_MANY_LEARNERS: &str = "etcdserver: too many learner members in cluster";
pub(crate) const CLUSTER_ID_MISMATCH: &str = "etcdserver: cluster ID mismatch";
pub(crate) const REQUEST_TOO_LARGE: &str = "etcdserver: request is too large";
pub(crate) const MEMBERS_NOT_STARTED: &str =
    "etcdserver: re-configuration failed due to not enough started members";
pub(crate) const TOO_MANY_REQUESTS: &str = "etcdserver: too many requests";
pub(crate) const USER_EMPTY: &str = "etcdserver: user name is empty";
pub(crate) const PERMISSION_DENIED: &str = "etcdserver: permission denied";
pub(crate) const AUTH_NOT_ENABLED: &str = "etcdserver: authentication is not enabled";
pub(crate) const INVALID_AUTH_TOKEN: &str = "etcdserver: invalid auth token";
pub(crate) const AUTH_OLD_REVISION: &str = "etcdserver: revision of auth store is old";
pub(crate) const AUTH_FAILED: &str =
    "etcdserver: authentication failed, invalid user ID or password";
pub(crate) const INVALID_AUTH_MANAGEMENT: &str = "etcdserver: invalid auth management";
pub(crate) const ROOT_USER_MISSING: &str = "etcdserver: root user does not exist";
pub(crate) const ROOT_ROLE_MISSING: &str = "etcdserver: root user does not have root role";
pub(crate) const USER_EXISTS: &str = "etcdserver: user name already exists";
pub(crate) const USER_NOT_FOUND: &str = "etcdserver: user name not found";
pub(crate) const ROLE_EMPTY: &str = "etcdserver: role name is empty";
pub(crate) const ROLE_EXISTS: &str = "etcdserver: role name already exists";
pub(crate) const ROLE_NOT_FOUND: &str = "etcdserver: role name not found";
pub(crate) const ROLE_NOT_GRANTED: &str = "etcdserver: role is not granted to the user";
pub(crate) const PERMISSION_NOT_GIVEN: &str = "etcdserver: permission not given";
pub(crate) const PERMISSION_NOT_GRANTED: &str = "etcdserver: permission is not granted to the role";
pub(crate) const NO_PASSWORD_USER: &str =
    "auth: authentication failed, password was given for no password user";
pub(crate) const VERIFY_ONLY: &str = "auth: token signing attempted with verify-only key";
pub(crate) const PASSWORD_TOO_LONG: &str = "bcrypt: password length exceeds 72 bytes";
pub(crate) const NO_LEADER: &str = "etcdserver: no leader";
pub(crate) const NOT_LEADER: &str = "etcdserver: not leader";
pub(crate) const LEADER_CHANGED: &str = "etcdserver: leader changed";
pub(crate) const NOT_CAPABLE: &str = "etcdserver: not capable";
pub(crate) const STOPPED: &str = "etcdserver: server stopped";
pub(crate) const TIMEOUT: &str = "etcdserver: request timed out";
pub(crate) const UNHEALTHY: &str = "etcdserver: unhealthy cluster";
pub(crate) const CORRUPT: &str = "etcdserver: corrupt cluster";
pub(crate) const NOT_FOR_LEARNER: &str = "etcdserver: rpc not supported for learner";
pub(crate) const BAD_TRANSFEREE: &str = "etcdserver: bad leader transferee";
pub(crate) const DOWNGRADE_VERSION_FORMAT: &str =
    "etcdserver: wrong downgrade target version format";
pub(crate) const DOWNGRADE_TARGET: &str = "etcdserver: invalid downgrade target version";
pub(crate) const CLUSTER_VERSION_UNKNOWN: &str =
    "etcdserver: cluster version not found during downgrade";
pub(crate) const DOWNGRADE_IN_PROCESS: &str = "etcdserver: cluster has a downgrade job in progress";
pub(crate) const NO_DOWNGRADE: &str = "etcdserver: no inflight downgrade job";
pub(crate) const CANCELED: &str = "etcdserver: request canceled";
pub(crate) const UNKNOWN_METHOD: &str = "etcdserver: unknown method";
pub(crate) const DEADLINE: &str = "context deadline exceeded";
pub(crate) const STREAM_SORTS: &str = "RangeStream does not support custom sort orders";
pub(crate) const STREAM_FILTERS: &str = "RangeStream does not support revision filters";
pub(crate) const UNKNOWN_SERVICE: &str = "unknown service";
pub(crate) const TIMEOUT_LEADER_FAILURE: &str =
    "etcdserver: request timed out, possibly due to previous leader failure";
pub(crate) const TIMEOUT_CONNECTION_LOST: &str =
    "etcdserver: request timed out, possibly due to connection lost";

/// Only `ekd` sends this message.
pub(crate) const MEMBERSHIP_GUARDED: &str = "etcdserver: --guard-membership rejects a second voting member: ekd does not replicate, so it would block all writes";
