//! The reasons for which the auth state machine rejects a request.

/// Why a request was rejected. `server::error` maps each variant to etcd's gRPC code and message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum AuthError {
    /// The request has no user, or adds a user without a name.
    UserEmpty,
    /// Users or roles changed after the caller was authenticated.
    OldRevision,
    PermissionDenied,
    UserExists,
    UserNotFound,
    RoleEmpty,
    RoleExists,
    RoleNotFound,
    RoleNotGranted,
    PermissionNotGiven,
    PermissionNotGranted,
    RootUserMissing,
    RootRoleMissing,
    /// The change would remove root's access, or it grants an invalid range.
    InvalidManagement,
    /// The request has no usable password hash, or the user has no password.
    NoPassword,
    NameTooLong,
}
