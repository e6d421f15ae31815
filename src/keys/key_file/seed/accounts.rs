//! The `users` and `roles` sections of a seed file.

use std::collections::{HashMap, HashSet};
use std::fmt::Display;

use bytes::Bytes;

use super::{Error, Password, PermissionRange};
use crate::base::text::yaml::{YamlEntry, YamlNode};
use crate::format::mvcc::range_order::prefix_end;
use crate::pb::authpb::{Permission, permission};

/// `\0`, which is the lowest possible key. As a range end, it means that there is no upper bound.
pub(super) const UNBOUNDED: Bytes = Bytes::from_static(&[0]);
/// The role that needs no definition.
pub(super) const ROOT: &str = "root";
const UNSORTED_RANGE: &str = "range-end must sort after key";

#[derive(Default)]
pub(crate) struct SeedRole {
    pub(crate) line: Option<usize>,
    pub(crate) name: String,
    pub(crate) permissions: Vec<Permission>,
    /// The ranges among `permissions` that must not be granted, each with its error. Older etcd
    /// releases store such ranges, so an export can have them.
    pub(crate) invalid_ranges: Vec<(PermissionRange, Error)>,
}

pub(crate) struct SeedUser {
    pub(crate) line: Option<usize>,
    pub(crate) name: String,
    pub(crate) password: Password,
    pub(crate) roles: Vec<String>,
}

impl SeedUser {
    /// Returns the error `user "NAME" PREDICATE` at the user's line.
    pub(crate) fn error(&self, predicate: impl Display) -> Error {
        Error::new(self.line, format!("user {:?} {predicate}", self.name))
    }
}

fn name(entry: &YamlEntry) -> Result<String, Error> {
    String::from_utf8(entry.name.to_vec()).map_err(|_| entry.value.error("the name is not UTF-8"))
}

pub(super) fn role(entry: &YamlEntry) -> Result<SeedRole, Error> {
    let mut permissions = Vec::new();
    let mut lines = HashMap::new();
    let mut invalid_ranges = Vec::new();
    for node in entry.value.items() {
        let permission = permission(node)?;
        // Reject a second grant for a range, because it would replace the first.
        let range = (permission.key.clone(), permission.range_end.clone());
        if let Some(first) = lines.insert(range, node.line) {
            return Err(node.error(format!(
                "line {first} already grants this range; use `access: readwrite` for both kinds"
            )));
        }
        if let Err(reason) = check_range(&permission) {
            invalid_ranges.push((PermissionRange::of(&permission), node.error(reason)));
        }
        permissions.push(permission);
    }
    Ok(SeedRole { line: Some(entry.value.line), name: name(entry)?, permissions, invalid_ranges })
}

fn permission(node: &YamlNode) -> Result<Permission, Error> {
    let [access, key, prefix, end] =
        node.fields("a permission", ["access", "key", "prefix", "range-end"])?;
    let access = access.ok_or_else(|| node.error("the permission has no access field"))?;
    let text = access.text("access")?;
    let kind = permission::Type::from_str_name(&text.to_uppercase()).ok_or_else(|| {
        access.error(format!("access must be read, write or readwrite, found {text:?}"))
    })?;
    let (key, range_end) = match (key, prefix, end) {
        (Some(key), None, None) => (key.bytes("key")?, Bytes::new()),
        (Some(key), None, Some(end)) => match end.bytes("range-end")? {
            range_end if range_end.is_empty() => return Err(end.error(UNSORTED_RANGE)),
            range_end => (key.bytes("key")?, range_end),
        },
        (None, Some(prefix), None) => {
            let prefix = prefix.bytes("prefix")?;
            let end = prefix_end(&prefix).map_or(UNBOUNDED, Bytes::from);
            (if prefix.is_empty() { UNBOUNDED } else { prefix }, end)
        }
        _ => return Err(node.error("a permission needs prefix, key, or key and range-end")),
    };
    Ok(Permission { perm_type: kind.into(), key, range_end })
}

fn check_range(Permission { key, range_end, .. }: &Permission) -> Result<(), &'static str> {
    if key.is_empty() {
        return Err("key is empty; use `prefix: \"\"` for all keys");
    }
    if !range_end.is_empty() && *range_end != UNBOUNDED && range_end <= key {
        return Err(UNSORTED_RANGE);
    }
    Ok(())
}

pub(super) fn user(entry: &YamlEntry, defined: &HashSet<&str>) -> Result<SeedUser, Error> {
    const FIELDS: [&str; 5] = ["password", "password-file", "password-env", "no-password", "roles"];
    // The error omits the field's name, because `{password:a}` and `{password: a,b}` turn a
    // password into a name.
    for YamlEntry { name, value } in entry.value.entries("a user")? {
        if !FIELDS.iter().any(|known| name == *known) {
            return Err(value.error(format!("unknown field; a user takes {}", FIELDS.join(", "))));
        }
    }
    let [sources @ .., granted] = entry.value.fields("a user", FIELDS)?;
    let mut roles = Vec::new();
    for node in granted.iter().flat_map(YamlNode::items) {
        let role = node.text("a role name")?;
        if role != ROOT && !defined.contains(role.as_str()) {
            return Err(node.error(format!("role {role:?} is not defined under roles")));
        }
        if roles.contains(&role) {
            return Err(node.error(format!("role {role:?} is listed twice")));
        }
        roles.push(role);
    }
    let line = Some(entry.value.line);
    let name = name(entry)?;
    let password = password(&entry.value, sources)
        .map_err(|error| Error::new(error.line, format!("user {name:?}: {error}")))?;
    Ok(SeedUser { line, name, password, roles })
}

fn password(
    user: &YamlNode,
    [text, file, variable, none]: [Option<YamlNode>; 4],
) -> Result<Password, Error> {
    let read = |node: YamlNode, field: &str| match node.text(field)? {
        text if text.is_empty() => {
            Err(node.error(format!("{field} is empty; set it or remove the field")))
        }
        text => Ok(text),
    };
    let is_disabled = none.map_or(Ok(false), |node| node.boolean("no-password"))?;
    match (text, file, variable, is_disabled) {
        (None, None, None, false) => Ok(Password::Unspecified),
        (None, None, None, true) => Ok(Password::Disabled),
        (Some(node), None, None, false) => Ok(Password::Text(read(node, "password")?)),
        (None, Some(node), None, false) => Ok(Password::File(read(node, "password-file")?.into())),
        (None, None, Some(node), false) => Ok(Password::Variable(read(node, "password-env")?)),
        _ => {
            Err(user.error("use only one of password, password-file, password-env and no-password"))
        }
    }
}
