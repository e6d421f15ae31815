//! Prints users, roles and the authentication status.

use std::io::{self, Write};

use prost::Message;

use super::{Headed, OutputOptions, Show, ShowError, fields, json};
use crate::pb::authpb::Permission;
use crate::pb::authpb::permission::Type;
use crate::pb::etcdserverpb::{
    AuthRoleAddResponse, AuthRoleDeleteResponse, AuthRoleGetResponse,
    AuthRoleGrantPermissionResponse, AuthRoleListResponse, AuthRoleRevokePermissionResponse,
    AuthStatusResponse, AuthUserAddResponse, AuthUserChangePasswordResponse,
    AuthUserDeleteResponse, AuthUserGetResponse, AuthUserGrantRoleResponse, AuthUserListResponse,
    AuthUserRevokeRoleResponse, ResponseHeader,
};
use crate::store::{End, KeyRange};

macro_rules! header_alone {
    ($($message:ident)*) => { $(
        impl Headed for $message {
            const HAS_FIELDS: bool = true;

            fn header(&self) -> Option<&ResponseHeader> {
                self.header.as_ref()
            }
        }
    )* };
}

header_alone! {
    AuthRoleAddResponse
    AuthRoleDeleteResponse
    AuthRoleGrantPermissionResponse
    AuthRoleRevokePermissionResponse
    AuthUserAddResponse
    AuthUserChangePasswordResponse
    AuthUserDeleteResponse
    AuthUserGrantRoleResponse
    AuthUserRevokeRoleResponse
}

impl Show for AuthStatusResponse {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        writeln!(out, "Authentication Status: {}", self.enabled)?;
        writeln!(out, "AuthRevision: {}", self.auth_revision)
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::object(out, |object| {
            object.header(self.header.as_ref())?;
            object.flag("enabled", self.enabled)?;
            object.uint("authRevision", self.auth_revision)
        })
    }

    fn protobuf(&self) -> Result<Vec<u8>, ShowError> {
        Ok(self.encode_to_vec())
    }
}

/// A role and its permissions.
#[derive(Debug)]
pub(crate) struct RoleView<'a> {
    pub role: &'a str,
    pub response: &'a AuthRoleGetResponse,
}

/// Writes a permission's key or range, and marks a range that is a prefix.
fn write_range(permission: &Permission, out: &mut dyn Write) -> io::Result<()> {
    let Permission { key, range_end: end, .. } = permission;
    out.write_all(b"\t")?;
    out.write_all(&match KeyRange::new(key, end).end {
        End::One => key.to_vec(),
        End::Open => [b"[", &key[..], b", <open ended>"].concat(),
        End::Before(end) => [b"[", &key[..], b", ", end, b")"].concat(),
    })?;
    if !key.is_empty() && prefix_end(key) == end[..] {
        out.write_all(b" (prefix ")?;
        out.write_all(key)?;
        out.write_all(b")")?;
    }
    out.write_all(b"\n")
}

/// Returns the range end for `prefix`, or `\0` if the range has no upper bound.
pub(crate) fn prefix_end(prefix: &[u8]) -> Vec<u8> {
    crate::client::prefix_end(prefix).to_vec()
}

impl Show for RoleView<'_> {
    const IS_LIST: bool = true;

    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        writeln!(out, "Role {}", self.role)?;
        let has_every_key = self.role == "root" && self.response.perm.is_empty();
        for (title, kind) in [("KV Read:", Type::Read), ("KV Write:", Type::Write)] {
            writeln!(out, "{title}")?;
            if has_every_key {
                out.write_all(b"\t[, <open ended>\n")?;
            }
            for permission in &self.response.perm {
                let granted = permission.perm_type;
                if granted == kind as i32 || granted == Type::Readwrite as i32 {
                    write_range(permission, out)?;
                }
            }
        }
        Ok(())
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::object(out, |object| {
            object.header(self.response.header.as_ref())?;
            object.list("perm", &self.response.perm, |out, permission| {
                json::object(out, |object| {
                    object.int("permType", i64::from(permission.perm_type))?;
                    object.bytes("key", &permission.key)?;
                    object.bytes("range_end", &permission.range_end)
                })
            })
        })
    }

    fn fields(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        fields::header(self.response.header.as_ref(), output, out)?;
        for permission in &self.response.perm {
            let kind = Type::try_from(permission.perm_type)
                .map_or(permission.perm_type.to_string(), |kind| kind.as_str_name().to_owned());
            // etcdctl prints two spaces here.
            fields::plain(out, "PermType", format_args!(" {kind}"))?;
            fields::quoted(out, "Key", &permission.key)?;
            fields::quoted(out, "RangeEnd", &permission.range_end)?;
        }
        Ok(())
    }

    fn protobuf(&self) -> Result<Vec<u8>, ShowError> {
        Ok(self.response.encode_to_vec())
    }
}

impl Show for AuthRoleListResponse {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        self.roles.iter().try_for_each(|role| writeln!(out, "{role}"))
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::object(out, |object| {
            object.header(self.header.as_ref())?;
            object.texts("roles", &self.roles)
        })
    }

    fn fields(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        fields::header(self.header.as_ref(), output, out)?;
        let mut line = b"\"Roles\" :".to_vec();
        for role in &self.roles {
            line.push(b' ');
            super::super::quote::quote(&mut line, role.as_bytes());
        }
        line.push(b'\n');
        Ok(out.write_all(&line)?)
    }

    fn protobuf(&self) -> Result<Vec<u8>, ShowError> {
        Ok(self.encode_to_vec())
    }
}

/// A user and their roles.
#[derive(Debug)]
pub(crate) struct UserView<'a> {
    pub user: &'a str,
    pub response: &'a AuthUserGetResponse,
}

impl Show for UserView<'_> {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        write!(out, "User: {}\nRoles:", self.user)?;
        self.response.roles.iter().try_for_each(|role| write!(out, " {role}"))?;
        out.write_all(b"\n")
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::object(out, |object| {
            object.header(self.response.header.as_ref())?;
            object.texts("roles", &self.response.roles)
        })
    }

    fn protobuf(&self) -> Result<Vec<u8>, ShowError> {
        Ok(self.response.encode_to_vec())
    }
}

impl Show for AuthUserListResponse {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        self.users.iter().try_for_each(|user| writeln!(out, "{user}"))
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::object(out, |object| {
            object.header(self.header.as_ref())?;
            object.texts("users", &self.users)
        })
    }

    fn protobuf(&self) -> Result<Vec<u8>, ShowError> {
        Ok(self.encode_to_vec())
    }
}

/// Names the keys of a permission, such as `prefix /app/`.
pub(crate) fn describe_keys(grant: &Permission, escape: fn(&[u8]) -> String) -> String {
    let key = escape(&grant.key);
    match (&grant.key[..], KeyRange::new(&grant.key, &grant.range_end).end) {
        (_, End::One) => format!("key {key}"),
        ([] | [0], End::Open) => "all keys".to_owned(),
        (_, End::Open) => format!("from {key}"),
        (start, End::Before(end)) if prefix_end(start) == end => format!("prefix {key}"),
        (_, End::Before(end)) => format!("range [{key}, {})", escape(end)),
    }
}
