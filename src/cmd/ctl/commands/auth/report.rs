//! Prints the changes of `auth apply`.

use std::io::{self, Write};

use serde_json::{Value, json};

use crate::cmd::Error;
use crate::cmd::analysis::{SummaryFormat, count, escape};
use crate::cmd::output::OutputFormat;
use crate::cmd::output::permission::describe_keys;
use crate::keys::analysis::json::member;
use crate::ops::auth::AuthStep;
use crate::pb::authpb::Permission;

pub(super) struct AuthPlanReport<'a> {
    /// The changes that were applied, or that a dry run found.
    pub(super) changes: &'a [AuthStep<'a>],
    /// The number of users who have a password despite `no-password: true`.
    pub(super) unwanted_passwords: usize,
    /// The number of users who cannot log in with their password in the file.
    pub(super) rejected_passwords: usize,
    pub(super) dry_run: bool,
    /// No change of the plan is missing from `changes`.
    pub(super) complete: bool,
    /// A prompt has just listed the changes on the same screen.
    pub(super) is_listed: bool,
}

impl AuthPlanReport<'_> {
    pub(super) fn write(&self, format: OutputFormat, out: &mut dyn Write) -> Result<(), Error> {
        let changes: Vec<_> = self.changes.iter().map(to_json).collect();
        if format == OutputFormat::Ndjson {
            changes.iter().try_for_each(|change| writeln!(out, "{change}"))?;
        } else {
            let mut report =
                json!({"dry_run": self.dry_run, "complete": self.complete, "changes": changes});
            if self.unwanted_passwords > 0 {
                report["unwanted_passwords"] = self.unwanted_passwords.into();
            }
            if self.rejected_passwords > 0 {
                report["rejected_passwords"] = self.rejected_passwords.into();
            }
            SummaryFormat::of(format).write(&report, out, |_, out| self.write_text(out))?;
        }
        Ok(out.flush()?)
    }

    fn write_text(&self, out: &mut dyn Write) -> io::Result<()> {
        if !self.is_listed {
            self.changes.iter().try_for_each(|change| writeln!(out, "{}", describe(change)))?;
        }
        if !self.complete {
            return Ok(());
        }
        match self.changes.len() as u64 {
            0 if self.unwanted_passwords > 0 => {
                let passwords = count(self.unwanted_passwords as u64, "unwanted password");
                writeln!(out, "Cannot remove {passwords}")
            }
            0 if self.rejected_passwords > 0 => {
                let passwords = count(self.rejected_passwords as u64, "rejected password");
                writeln!(out, "Found {passwords}")
            }
            0 => writeln!(out, "No changes"),
            total if self.dry_run => writeln!(out, "Dry run: {}", count(total, "change")),
            total => writeln!(out, "Applied {}", count(total, "change")),
        }
    }
}

/// Formats a change as one line, with the markers of `import`.
pub(super) fn describe(change: &AuthStep<'_>) -> String {
    let name = |name: &str| escape(name.as_bytes());
    let of_role = |marker, role: &str, permission: &Permission, temporary| {
        let keys = describe_keys(permission, escape);
        let suffix = if temporary { " (temporary)" } else { "" };
        format!("{marker} role {}: {} {keys}{suffix}", name(role), access(permission))
    };
    match change {
        AuthStep::AddRole { role } => format!("+ role {}", name(role)),
        AuthStep::DeleteRole { role } => format!("- role {}", name(role)),
        AuthStep::GrantPermission { role, permission, temporary } => {
            of_role('+', role, permission, *temporary)
        }
        AuthStep::UpdatePermission { role, permission } => of_role('~', role, permission, false),
        AuthStep::RevokePermission { role, permission, temporary } => {
            of_role('-', role, permission, *temporary)
        }
        AuthStep::AddUser { user } => format!("+ user {}", name(user)),
        AuthStep::DeleteUser { user } => format!("- user {}", name(user)),
        AuthStep::SetPassword { user } => format!("~ user {}: password", name(user)),
        AuthStep::GrantRole { user, role } => format!("+ user {}: role {}", name(user), name(role)),
        AuthStep::RevokeRole { user, role } => {
            format!("- user {}: role {}", name(user), name(role))
        }
        AuthStep::EnableAuth => "~ auth: enabled".to_owned(),
    }
}

fn to_json(change: &AuthStep<'_>) -> Value {
    match change {
        AuthStep::AddRole { role } => json!({"change": "add_role", "role": role}),
        AuthStep::DeleteRole { role } => json!({"change": "delete_role", "role": role}),
        AuthStep::GrantPermission { role, permission, temporary } => {
            permission_change_json("grant_permission", role, permission, *temporary)
        }
        AuthStep::UpdatePermission { role, permission } => {
            permission_change_json("update_permission", role, permission, false)
        }
        AuthStep::RevokePermission { role, permission, temporary } => {
            permission_change_json("revoke_permission", role, permission, *temporary)
        }
        AuthStep::AddUser { user } => json!({"change": "add_user", "user": user}),
        AuthStep::DeleteUser { user } => json!({"change": "delete_user", "user": user}),
        AuthStep::SetPassword { user } => json!({"change": "set_password", "user": user}),
        AuthStep::GrantRole { user, role } => {
            json!({"change": "grant_role", "user": user, "role": role})
        }
        AuthStep::RevokeRole { user, role } => {
            json!({"change": "revoke_role", "user": user, "role": role})
        }
        AuthStep::EnableAuth => json!({"change": "enable_auth"}),
    }
}

fn permission_change_json(
    change: &str,
    role: &str,
    permission: &Permission,
    temporary: bool,
) -> Value {
    let (key_field, key) = member("key", &permission.key);
    let (end_field, end) = member("range_end", &permission.range_end);
    json!({
        "change": change,
        "role": role,
        "access": access(permission),
        key_field: key,
        end_field: end,
        "temporary": temporary,
    })
}

fn access(permission: &Permission) -> String {
    permission.perm_type().as_str_name().to_lowercase()
}
