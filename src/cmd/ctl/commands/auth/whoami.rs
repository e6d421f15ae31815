//! `auth whoami`: shows the user that the cluster sees, and what that user may do.

use std::io::{self, Write};

use serde_json::{Value, json};

use crate::client::Identity;
use crate::cmd::Error;
use crate::cmd::analysis::{SummaryFormat, escape};
use crate::cmd::ctl::confirm::cluster_name;
use crate::cmd::ctl::session::{CtlContext, CtlSession};
use crate::cmd::output::permission::describe_keys;
use crate::cmd::output::{single_line, table};
use crate::keys::key_file::seed::{access_by_range, permissions_json};
use crate::ops::auth::CallerRights;

pub(super) fn run(context: &mut CtlContext) -> Result<(), Error> {
    let session = context.connect()?;
    let client = session.client_with_timeout();
    let caller = session.run(CallerRights::read(&client))?;
    let login = if caller.auth_enabled {
        match &client.config().identity {
            Identity::Token(_) => "token",
            Identity::Password { user, password } if !user.is_empty() && !password.is_empty() => {
                "password"
            }
            _ => "certificate",
        }
    } else {
        "none"
    };
    let roles = caller.roles.as_ref().map(|roles| {
        Value::from_iter(roles.iter().map(|(name, granted)| (name, permissions_json(granted))))
    });
    let document = json!({
        "cluster_id": caller.cluster_id.map(|id| format!("{id:x}")),
        "context": Some(&session.globals.context).filter(|name| !name.is_empty()),
        "endpoints": session.globals.endpoints,
        "auth_enabled": caller.auth_enabled,
        "user": caller.user,
        "login": login,
        "roles": roles,
    });
    let format = SummaryFormat::of(session.output.format);
    Ok(format
        .write(&document, &mut context.out, |_, out| write_text(&caller, login, &session, out))?)
}

fn write_text(
    caller: &CallerRights,
    login: &str,
    session: &CtlSession,
    out: &mut dyn Write,
) -> io::Result<()> {
    let id = caller.cluster_id.map(|id| format!("{id:x} at ")).unwrap_or_default();
    writeln!(out, "Cluster: {id}{}", cluster_name(session))?;
    if !caller.auth_enabled {
        return writeln!(
            out,
            "User:    none; authentication is off, so every client has full access"
        );
    }
    let Some(user) = &caller.user else {
        return writeln!(
            out,
            "User:    unknown; the credentials do not name one\nLogin:   {login}"
        );
    };
    writeln!(out, "User:    {}\nLogin:   {login}", single_line(user))?;
    let Some(roles) = &caller.roles else {
        return writeln!(out, "Roles:   none; the cluster has no such user");
    };
    let names = Vec::from_iter(roles.keys().map(|name| single_line(name))).join(", ");
    writeln!(out, "Roles:   {}", if roles.is_empty() { "none" } else { &names })?;
    let mut rows = Vec::new();
    for (role, permissions) in roles {
        for (range, access) in access_by_range(permissions) {
            let keys = describe_keys(&range.with_access(access), escape);
            rows.push(vec![role.clone(), access.as_str_name().to_lowercase(), keys]);
        }
    }
    writeln!(out)?;
    if rows.is_empty() {
        return writeln!(out, "The user has no permissions.");
    }
    table::borderless(out, &["role", "access", "keys"], &rows)
}
