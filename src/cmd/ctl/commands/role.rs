//! `role`: manages roles and permissions.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;

use crate::cmd::ctl::args::{reject_ignored, text};
use crate::cmd::ctl::session::{CtlContext, CtlSession, RpcName};
use crate::cmd::output::Note;
pub(super) use crate::cmd::output::permission::RoleView;
use crate::cmd::output::permission::prefix_end;
use crate::cmd::output::{warn, write_hint};
use crate::cmd::{Error, Mode, formats};
use crate::keys::key_file::seed::{PermissionRange, access_by_range};
use crate::pb::authpb::permission::Type;
use crate::pb::etcdserverpb::{
    AuthRoleAddRequest, AuthRoleDeleteRequest, AuthRoleGetRequest, AuthRoleGetResponse,
    AuthRoleGrantPermissionRequest, AuthRoleGrantPermissionResponse,
    AuthRoleRevokePermissionRequest, AuthRoleRevokePermissionResponse,
};
use crate::store::auth::ROOT;
use crate::store::{End, KeyRange};

#[derive(Debug, clap::Args)]
#[command(arg = formats::response())]
pub(crate) struct Role {
    #[command(subcommand)]
    pub command: RoleCommand,
}

#[derive(Debug, clap::Subcommand)]
pub(crate) enum RoleCommand {
    /// Create a role with no permissions
    #[command(override_usage = "add <role name>")]
    #[command(after_long_help = "  ekctl role add app")]
    Add(RoleArgs),
    /// Delete a role and remove it from its users
    #[command(override_usage = "delete <role name>")]
    #[command(after_long_help = "  ekctl role delete app")]
    Delete(RoleArgs),
    /// Show the permissions of a role
    #[command(override_usage = "get <role name>")]
    #[command(after_long_help = "  ekctl role get app")]
    Get(RoleArgs),
    /// Print the role names
    #[command(override_usage = "list")]
    #[command(after_long_help = "  ekctl role list")]
    List(RoleArgs),
    /// Give a role read, write or readwrite access to keys
    ///
    /// The grant replaces the access that the role has to exactly that range. If another permission
    /// has the same start key, less access can need a revoke first, which briefly denies the range.
    /// `ekctl auth apply` makes that change without an interruption.
    #[command(
        override_usage = "grant-permission [options] <role name> <permission type> <key> [endkey]"
    )]
    #[command(after_long_help = "  ekctl role grant-permission app readwrite /app/ --prefix")]
    GrantPermission(GrantArgs),
    /// Remove a role's access to keys
    #[command(override_usage = "revoke-permission <role name> <key> [endkey]")]
    #[command(after_long_help = "  ekctl role revoke-permission app /app/ --prefix")]
    RevokePermission(RevokeArgs),
}

#[derive(Debug, clap::Args)]
pub(crate) struct RoleArgs {
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct GrantArgs {
    /// Apply to every key that starts with the given key
    #[arg(long)]
    pub prefix: bool,
    /// Apply from the given key to the end of the key space
    #[arg(long)]
    pub from_key: bool,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct RevokeArgs {
    /// Apply to every key that starts with the given key
    #[arg(long)]
    pub prefix: bool,
    /// Apply from the given key to the end of the key space
    #[arg(long)]
    pub from_key: bool,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

pub(crate) fn run(command: &RoleCommand, context: &mut CtlContext) -> Result<(), Error> {
    match command {
        RoleCommand::Add(args) => add(args, context),
        RoleCommand::Delete(args) => delete(args, context),
        RoleCommand::Get(args) => get(args, context),
        RoleCommand::List(args) => list(args, context),
        RoleCommand::GrantPermission(args) => grant(args, context),
        RoleCommand::RevokePermission(args) => revoke(args, context),
    }
}

fn name(args: &RoleArgs, command: &str) -> Result<String, Error> {
    match &args.args[..] {
        [name] => text(name),
        _ => {
            Err(Error::usage(format!("role {command} command requires role name as its argument")))
        }
    }
}

fn add(args: &RoleArgs, context: &mut CtlContext) -> Result<(), Error> {
    let name = name(args, "add")?;
    let session = context.connect()?;
    let client = session.client_with_timeout();
    let request = AuthRoleAddRequest { name: name.clone() };
    let answer = session.run_logged(RpcName::ROLE_ADD, client.role_add(request))?;
    let line = format!("Role {name} created");
    context.show(&session.output, &Note { line, message: &answer })
}

fn delete(args: &RoleArgs, context: &mut CtlContext) -> Result<(), Error> {
    let role = name(args, "delete")?;
    let session = context.connect()?;
    let client = session.client_with_timeout();
    let request = AuthRoleDeleteRequest { role: role.clone() };
    let answer = session.run_logged(RpcName::ROLE_DELETE, client.role_delete(request))?;
    let line = format!("Role {role} deleted");
    context.show(&session.output, &Note { line, message: &answer })
}

fn get(args: &RoleArgs, context: &mut CtlContext) -> Result<(), Error> {
    let role = name(args, "get")?;
    let session = context.connect()?;
    show(&role, &session, context)
}

pub(crate) fn show(
    role: &str,
    session: &CtlSession,
    context: &mut CtlContext,
) -> Result<(), Error> {
    context.show(&session.output, &RoleView { role, response: &read(role, session)? })
}

pub(super) fn read(role: &str, session: &CtlSession) -> Result<AuthRoleGetResponse, Error> {
    let client = session.client_with_timeout();
    let request = AuthRoleGetRequest { role: role.to_owned() };
    session.run_logged(RpcName::ROLE_GET, client.role_get(request))
}

fn list(args: &RoleArgs, context: &mut CtlContext) -> Result<(), Error> {
    if !args.args.is_empty() {
        return Err(Error::usage("role list command requires no arguments"));
    }
    let session = context.connect()?;
    let client = session.client_with_timeout();
    let answer = session.run_logged(RpcName::ROLE_LIST, client.role_list())?;
    context.show(&session.output, &answer)
}

fn grant(args: &GrantArgs, context: &mut CtlContext) -> Result<(), Error> {
    let [role, kind, keys @ ..] = &args.args[..] else { return Err(grant_arity()) };
    if keys.is_empty() {
        return Err(grant_arity());
    }
    let kind_text = kind.to_string_lossy();
    let perm_type = match kind_text.to_uppercase().as_str() {
        "READ" => Type::Read,
        "WRITE" => Type::Write,
        "READWRITE" => Type::Readwrite,
        _ => return Err(Error::usage(format!("invalid permission type: {kind_text}"))),
    };
    let (key, range_end) = range(keys, args.prefix, args.from_key)?;
    if keys[0].is_empty() {
        reject_ignored(keys.get(1..).unwrap_or_default(), context.behavior)?;
    }
    let role = text(role)?;
    let session = context.connect()?;
    let range = PermissionRange { key: key.into(), end: range_end.into() };
    let mut answer = send_grant(&role, &range, perm_type, &session)?;
    if context.mode == Mode::Native && perm_type != Type::Readwrite {
        let replaced = replace_old_access(&role, &range, perm_type, &session).map_err(|error| {
            let summary = format!("role {role:?} may have its old access to that range, or none");
            error.under(&summary).without_hints().hint("run the command again")
        })?;
        answer = replaced.unwrap_or(answer);
    }
    if context.behavior.warns && keys[0].as_bytes().contains(&b'*') {
        warn("* is not a wildcard in a permission, so it matches only that character");
        write_hint("to grant every key that starts with P, pass P --prefix, without the *");
    }
    let line = format!("Role {role} updated");
    context.show(&session.output, &Note { line, message: &answer })
}

fn send_grant(
    role: &str,
    range: &PermissionRange,
    access: Type,
    session: &CtlSession,
) -> Result<AuthRoleGrantPermissionResponse, Error> {
    let client = session.client_with_timeout();
    let perm = Some(range.with_access(access));
    let request = AuthRoleGrantPermissionRequest { name: role.to_owned(), perm };
    session.run_logged(RpcName::ROLE_GRANT_PERMISSION, client.role_grant_permission(request))
}

/// Revokes a range and grants it again if the role still has more than `access` after a grant.
///
/// etcd can leave the old access if another permission has the same start key. The range is denied
/// between the two calls. `auth apply` avoids that with temporary permissions, but their keys
/// contain a NUL byte, so `role revoke-permission` could not remove them after an interruption.
fn replace_old_access(
    role: &str,
    range: &PermissionRange,
    access: Type,
    session: &CtlSession,
) -> Result<Option<AuthRoleGrantPermissionResponse>, Error> {
    let stored = access_by_range(&read(role, session)?.perm);
    // etcd lists no stored permissions for the role `root`, only one that permits everything.
    if role == ROOT || stored.get(range) != Some(&Type::Readwrite) {
        return Ok(None);
    }
    send_revoke(role, range, session)?;
    send_grant(role, range, access, session).map(Some)
}

fn grant_arity() -> Error {
    Error::usage(
        "role grant command requires role name, permission type, and key [endkey] as its argument",
    )
}

fn revoke(args: &RevokeArgs, context: &mut CtlContext) -> Result<(), Error> {
    let [role, keys @ ..] = &args.args[..] else { return Err(revoke_arity()) };
    let Some(typed) = keys.first() else { return Err(revoke_arity()) };
    let (key, range_end) = range(keys, args.prefix, args.from_key)?;
    if keys[0].is_empty() {
        reject_ignored(keys.get(1..).unwrap_or_default(), context.behavior)?;
    }
    let role = text(role)?;
    let session = context.connect()?;
    let range = PermissionRange { key: key.into(), end: range_end.into() };
    let answer = send_revoke(&role, &range, &session)?;
    let line = revoked(&role, typed.as_bytes(), &range.end);
    context.show(&session.output, &Note { line, message: &answer })
}

fn send_revoke(
    role: &str,
    range: &PermissionRange,
    session: &CtlSession,
) -> Result<AuthRoleRevokePermissionResponse, Error> {
    let client = session.client_with_timeout();
    let PermissionRange { key, end: range_end } = range.clone();
    let request = AuthRoleRevokePermissionRequest { role: role.to_owned(), key, range_end };
    session.run_logged(RpcName::ROLE_REVOKE_PERMISSION, client.role_revoke_permission(request))
}

/// Returns the message for a revoked permission. `key` is the key as the user typed it.
fn revoked(role: &str, key: &[u8], end: &[u8]) -> Vec<u8> {
    let of = format!(" is revoked from role {role}");
    match KeyRange::new(key, end).end {
        End::One => [b"Permission of key ", key, of.as_bytes()].concat(),
        End::Open => [b"Permission of range [", key, b", <open ended>", of.as_bytes()].concat(),
        End::Before(end) => {
            [b"Permission of range [", key, b", ", end, b")", of.as_bytes()].concat()
        }
    }
}

fn revoke_arity() -> Error {
    Error::usage(
        "role revoke-permission command requires role name and key [endkey] as its argument",
    )
}

/// Returns the key and range end of a permission. An empty key means the smallest key.
fn range(keys: &[OsString], prefix: bool, from_key: bool) -> Result<(Vec<u8>, Vec<u8>), Error> {
    const BOTH: &str = "--from-key and --prefix flags are mutually exclusive";
    let key = keys[0].as_bytes();
    if key.is_empty() {
        if prefix && from_key {
            return Err(Error::usage(BOTH));
        }
        // Like etcdctl, ignore an end key after an empty key.
        let end = if prefix || from_key { vec![0] } else { Vec::new() };
        return Ok((vec![0], end));
    }
    let end = match (keys.get(1), prefix, from_key) {
        (None, true, true) => return Err(Error::usage(BOTH)),
        (None, true, false) => prefix_end(key),
        (None, false, true) => vec![0],
        (None, false, false) => Vec::new(),
        (Some(_), true, _) => {
            return Err(Error::usage("unexpected endkey argument with --prefix flag"));
        }
        (Some(_), false, true) => {
            return Err(Error::usage("unexpected endkey argument with --from-key flag"));
        }
        (Some(end), false, false) => end.as_bytes().to_vec(),
    };
    Ok((key.to_vec(), end))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ranged(keys: &[&str], prefix: bool, from_key: bool) -> Result<(Vec<u8>, Vec<u8>), String> {
        let keys: Vec<OsString> = keys.iter().map(OsString::from).collect();
        range(&keys, prefix, from_key).map_err(|failure| format!("{failure:?}"))
    }

    #[test]
    fn permission_ranges_match_etcdctl() {
        for (keys, prefix, from_key, key, end) in [
            (&["k"][..], false, false, &b"k"[..], &b""[..]),
            (&["a", "b"], false, false, b"a", b"b"),
            (&["a", "b", "ignored"], false, false, b"a", b"b"),
            (&["p"], true, false, b"p", b"q"),
            (&["p"], false, true, b"p", b"\0"),
            (&[""], false, false, b"\0", b""),
            (&[""], true, false, b"\0", b"\0"),
            (&[""], false, true, b"\0", b"\0"),
            // The end key is ignored, as in etcdctl.
            (&["", "z"], true, false, b"\0", b"\0"),
            (&["", "z"], false, false, b"\0", b""),
        ] {
            assert_eq!(
                ranged(keys, prefix, from_key),
                Ok((key.to_vec(), end.to_vec())),
                "{keys:?}"
            );
        }
        for (keys, prefix, from_key, error) in [
            (&["k"][..], true, true, "--from-key and --prefix flags are mutually exclusive"),
            (&[""], true, true, "--from-key and --prefix flags are mutually exclusive"),
            (&["a", "b"], true, true, "unexpected endkey argument with --prefix flag"),
            (&["a", "b"], false, true, "unexpected endkey argument with --from-key flag"),
        ] {
            let message = ranged(keys, prefix, from_key).unwrap_err();
            assert!(message.contains(error), "{message}");
        }
    }

    #[test]
    fn a_revoked_permission_is_named_as_it_was_typed() {
        for (key, end, line) in [
            (&b"k"[..], &b""[..], "Permission of key k is revoked from role r"),
            (b"a", b"b", "Permission of range [a, b) is revoked from role r"),
            (b"", b"\0", "Permission of range [, <open ended> is revoked from role r"),
        ] {
            assert_eq!(String::from_utf8(revoked("r", key, end)).unwrap(), line);
        }
    }
}
