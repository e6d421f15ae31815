//! The permission rule of every RPC. With auth enabled, an RPC without a rule is denied.

use crate::server::error::{Refused, texts};
use crate::server::grpc::ServerCall;
use crate::server::node::ServerNode;

/// What a caller needs before the handler runs. A handler may require more.
#[derive(Debug, Clone, Copy)]
enum Rule {
    /// Nothing. The token is ignored.
    Public,
    /// Nothing, but an invalid token is rejected.
    OptionalUser,
    AnyUser,
    Root,
    /// The handler does the whole check, because it depends on the request.
    InHandler,
}

fn rule(path: &str) -> Option<Rule> {
    Some(match path.strip_prefix('/')?.split_once('/')? {
        ("etcdserverpb.KV", "Range" | "RangeStream" | "Put" | "DeleteRange" | "Txn")
        | ("etcdserverpb.Watch", "Watch")
        | ("etcdserverpb.Lease", "LeaseKeepAlive")
        | ("etcdserverpb.Cluster", "MemberAdd")
        | ("v3lockpb.Lock", "Lock" | "Unlock")
        | ("v3electionpb.Election", "Campaign" | "Proclaim" | "Leader" | "Observe" | "Resign") => {
            Rule::InHandler
        }

        ("etcdserverpb.Auth", "Authenticate")
        | ("grpc.health.v1.Health", "Check" | "List" | "Watch") => Rule::Public,

        ("etcdserverpb.Auth", "AuthStatus") => Rule::OptionalUser,

        (
            "etcdserverpb.Lease",
            "LeaseGrant" | "LeaseRevoke" | "LeaseTimeToLive" | "LeaseLeases",
        )
        | ("etcdserverpb.Cluster", "MemberList")
        | ("etcdserverpb.Maintenance", "Status" | "Alarm")
        | ("etcdserverpb.Auth", "UserGet" | "RoleGet") => Rule::AnyUser,

        ("etcdserverpb.KV", "Compact")
        | ("etcdserverpb.Cluster", "MemberRemove" | "MemberUpdate" | "MemberPromote")
        | (
            "etcdserverpb.Maintenance",
            "Defragment" | "Hash" | "HashKV" | "Snapshot" | "MoveLeader" | "Downgrade",
        )
        | ("etcdserverpb.Auth", "AuthEnable" | "AuthDisable")
        | ("etcdserverpb.Auth", "UserAdd" | "UserDelete" | "UserList" | "UserChangePassword")
        | ("etcdserverpb.Auth", "UserGrantRole" | "UserRevokeRole")
        | ("etcdserverpb.Auth", "RoleAdd" | "RoleDelete" | "RoleList")
        | ("etcdserverpb.Auth", "RoleGrantPermission" | "RoleRevokePermission") => Rule::Root,

        _ => return None,
    })
}

/// Rejects a call whose sender does not satisfy the rule of its RPC.
pub(crate) fn admit(node: &ServerNode, call: &ServerCall) -> Result<(), Refused> {
    if !node.auth_enabled() {
        return Ok(());
    }
    match rule(call.method).ok_or(texts::PERMISSION_DENIED)? {
        Rule::Public | Rule::InHandler => Ok(()),
        Rule::OptionalUser => node.caller(call).map(drop),
        Rule::AnyUser => node.caller(call)?.check_identified(),
        Rule::Root => node.caller(call)?.check_admin(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::server::ListenerKind;
    use crate::server::net::routes::table;

    #[test]
    fn every_served_rpc_has_a_rule() {
        let table = table(ListenerKind::Client);
        let missing: Vec<_> = table.paths().filter(|path| rule(path).is_none()).collect();
        assert_eq!(missing, [""; 0]);
        assert!(rule("/etcdserverpb.KV/Undeclared").is_none());
    }
}
