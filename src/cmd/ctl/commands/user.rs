//! `user`: manages users and their roles.

use std::ffi::OsString;
use std::io::{self, Read, Write};

use serde_json::{Value, json};

use super::role;
use crate::base::password::{PasswordFlaw, PasswordOrigin, check};
use crate::base::text::bounded::Bounded;
use crate::cmd::ctl::args::text;
use crate::cmd::ctl::session::{CtlContext, CtlSession, RpcName};
use crate::cmd::output::permission::UserView;
use crate::cmd::output::{Note, OutputFormat, warn};
use crate::cmd::{Error, Mode, formats, password};
use crate::keys::analysis::json::member;
use crate::pb::authpb::{Permission, UserAddOptions};
use crate::pb::errors;
use crate::pb::etcdserverpb::{
    AuthUserAddRequest, AuthUserChangePasswordRequest, AuthUserDeleteRequest, AuthUserGetRequest,
    AuthUserGrantRoleRequest, AuthUserRevokeRoleRequest,
};
use crate::pb::redact::debug_only;

#[derive(Debug, clap::Args)]
#[command(arg = formats::response())]
pub(crate) struct User {
    #[command(subcommand)]
    pub command: UserCommand,
}

#[derive(Debug, clap::Subcommand)]
pub(crate) enum UserCommand {
    /// Create a user
    #[command(override_usage = "add <user name or user:password> [options]")]
    #[command(
        after_long_help = "  ekctl user add web\n  ekctl user add web --interactive=false < password.txt"
    )]
    Add(UserAddArgs),
    /// Remove a user account
    #[command(override_usage = "delete <user name>")]
    #[command(after_long_help = "  ekctl user delete web")]
    Delete(UserArgs),
    /// Show the roles of a user
    #[command(override_usage = "get <user name> [options]")]
    #[command(arg = formats::with_variant(formats::message(), "--detail", &formats::response()))]
    #[command(after_long_help = "  ekctl user get web --detail")]
    Get(UserGetArgs),
    /// Print the user names
    #[command(override_usage = "list", arg = formats::message())]
    #[command(after_long_help = "  ekctl user list")]
    List(UserArgs),
    /// Set a new password for a user
    #[command(override_usage = "passwd <user name> [options]")]
    #[command(after_long_help = "  ekctl user passwd web")]
    Passwd(PasswdArgs),
    /// Assign a role to a user
    #[command(override_usage = "grant-role <user name> <role name>")]
    #[command(after_long_help = "  ekctl user grant-role web app")]
    GrantRole(UserArgs),
    /// Take a role away from a user
    #[command(override_usage = "revoke-role <user name> <role name>")]
    #[command(after_long_help = "  ekctl user revoke-role web app")]
    RevokeRole(UserArgs),
}

#[derive(clap::Args)]
pub(crate) struct UserAddArgs {
    /// Prompt twice for the password; if false, use the first word of stdin
    #[arg(long, value_name = "bool", num_args = 0..=1, default_value = "true", default_missing_value = "true", action = clap::ArgAction::Set)]
    pub interactive: bool,
    /// Use this password instead of prompting
    #[arg(long, value_name = "string", default_value = "", hide_default_value = true)]
    pub new_user_password: String,
    /// Allow login only by client certificate
    #[arg(long)]
    pub no_password: bool,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

// The argument can be `NAME:PASSWORD`.
debug_only!(UserAddArgs: interactive, no_password);

#[derive(Debug, clap::Args)]
pub(crate) struct UserArgs {
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct UserGetArgs {
    /// Include the permissions of each role
    #[arg(long)]
    pub detail: bool,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct PasswdArgs {
    /// Prompt twice for the password; if false, use the first word of stdin
    #[arg(long, value_name = "bool", num_args = 0..=1, default_value = "true", default_missing_value = "true", action = clap::ArgAction::Set)]
    pub interactive: bool,
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

pub(crate) fn run(command: &UserCommand, context: &mut CtlContext) -> Result<(), Error> {
    match command {
        UserCommand::Add(args) => add(args, context),
        UserCommand::Delete(args) => delete(args, context),
        UserCommand::Get(args) => get(args, context),
        UserCommand::List(args) => list(args, context),
        UserCommand::Passwd(args) => passwd(args, context),
        UserCommand::GrantRole(args) => grant(args, context),
        UserCommand::RevokeRole(args) => revoke(args, context),
    }
}

fn name(args: &[OsString], command: &str) -> Result<String, Error> {
    match args {
        [name] => text(name),
        _ => {
            Err(Error::usage(format!("user {command} command requires user name as its argument")))
        }
    }
}

fn add(args: &UserAddArgs, context: &mut CtlContext) -> Result<(), Error> {
    let given = name(&args.args, "add")?;
    if context.behavior.warns && args.no_password && !args.new_user_password.is_empty() {
        return Err(Error::usage("use either --no-password or --new-user-password, not both"));
    }
    let mut origin = PasswordOrigin::Inline;
    let (name, password) = if args.no_password {
        (given, String::new())
    } else if !args.new_user_password.is_empty() {
        (given, args.new_user_password.clone())
    } else if let Some((name, password)) = given.split_once(':') {
        if name.is_empty() {
            return Err(Error::usage("empty user name is not allowed"));
        }
        (name.to_owned(), password.to_owned())
    } else {
        let password = read_password(&given, args.interactive, context)?;
        origin = PasswordOrigin::Indirect;
        (given, password)
    };
    if !args.no_password {
        let if_empty = "for a user who logs in only with a certificate, pass --no-password";
        check_password(&name, &password, origin, if_empty, context)?;
    }
    let session = context.connect()?;
    let client = session.client_with_timeout();
    let request = AuthUserAddRequest {
        name: name.clone(),
        password,
        options: Some(UserAddOptions { no_password: args.no_password }),
        ..Default::default()
    };
    let answer = session.run_logged(RpcName::USER_ADD, client.user_add(request))?;
    let line = format!("User {name} created");
    context.show(&session.output, &Note { line, message: &answer })
}

/// Refuses a password that anyone could guess, and warns about other flaws. etcdctl checks nothing.
fn check_password(
    user: &str,
    password: &str,
    origin: PasswordOrigin,
    if_empty: &str,
    context: &CtlContext,
) -> Result<(), Error> {
    if !context.behavior.warns {
        return Ok(());
    }
    let Err(flaw) = check(password.as_bytes(), origin) else { return Ok(()) };
    let hint = match flaw {
        PasswordFlaw::Empty => if_empty,
        PasswordFlaw::Variable => {
            "pass the variable's value; a shell expands it only outside single quotes"
        }
        _ => {
            warn(format_args!("user {user:?} gets {flaw}"));
            return Ok(());
        }
    };
    Err(Error::usage(format!("user {user:?} would get {flaw}, so nothing was changed")).hint(hint))
}

const WHOLE_PASSWORD_HINT: &str = "to keep the spaces between words, leave out --interactive=false; \
    a script can pipe the password twice, with `printf '%s\\n' \"$PASSWORD\" \"$PASSWORD\"`";

/// Prompts twice for a password, or reads the first word of stdin.
fn read_password(name: &str, interactive: bool, context: &mut CtlContext) -> Result<String, Error> {
    if !interactive {
        let unreadable =
            |error: io::Error| Error::usage(format!("failed to read the password: {error}"));
        if context.mode == Mode::Compat {
            return first_word(&mut password::unbuffered_stdin().map_err(unreadable)?)
                .map_err(unreadable);
        }
        let line = password::ask_untrimmed("", &mut io::sink()).map_err(unreadable)?;
        let word = first_word(&mut &line[..]).map_err(unreadable)?;
        if !word.is_empty() && word.len() < line.len() {
            let text = "the password has a space, and --interactive=false reads only one word";
            return Err(Error::usage(text).hint(WHOLE_PASSWORD_HINT));
        }
        return Ok(word);
    }
    let asked = context.ask(&format!("Password of {name}: ")).map_err(unasked)?;
    if asked.is_empty() {
        return Err(Error::usage("empty password"));
    }
    let again = context.ask(&format!("Type password of {name} again for confirmation: "));
    if again.map_err(unasked)? != asked {
        return Err(Error::usage("given passwords are different"));
    }
    Ok(asked)
}

fn unasked(failure: Error) -> Error {
    failure
        .with_exit(crate::cmd::Exit::BadArgs)
        .map_text(|text| format!("failed to ask password: {text}"))
}

/// Reads a word as Go's `Scanf("%s")` does. It skips leading spaces, but not newlines.
fn first_word(input: &mut impl Read) -> io::Result<String> {
    let mut input = Bounded::new(input, crate::base::password::MAX_INPUT_BYTES);
    let mut word = Vec::new();
    // Read one byte at a time, to leave the remaining input for other readers.
    let mut byte = [0];
    while input.read(&mut byte)? > 0 {
        match byte[0] {
            b'\n' => break,
            byte if byte.is_ascii_whitespace() && word.is_empty() => {}
            byte if byte.is_ascii_whitespace() => break,
            byte => word.push(byte),
        }
    }
    String::from_utf8(word).map_err(|_| io::Error::other("it is not UTF-8"))
}

fn delete(args: &UserArgs, context: &mut CtlContext) -> Result<(), Error> {
    let name = name(&args.args, "delete")?;
    let session = context.connect()?;
    let client = session.client_with_timeout();
    let request = AuthUserDeleteRequest { name: name.clone() };
    let answer = session.run_logged(RpcName::USER_DELETE, client.user_delete(request))?;
    let line = format!("User {name} deleted");
    context.show(&session.output, &Note { line, message: &answer })
}

fn get(args: &UserGetArgs, context: &mut CtlContext) -> Result<(), Error> {
    let name = name(&args.args, "get")?;
    let session = context.connect()?;
    let request = AuthUserGetRequest { name: name.clone() };
    let client = session.client_with_timeout();
    let answer = session.run_logged(RpcName::USER_GET, client.user_get(request))?;
    if !args.detail {
        return context.show(&session.output, &UserView { user: &name, response: &answer });
    }
    if session.output.format == OutputFormat::Ndjson {
        let roles = answer.roles.iter().map(|role| role_json(role, &session));
        let roles = roles.collect::<Result<Vec<_>, _>>()?;
        return Ok(writeln!(context.out, "{}", json!({ "name": name, "roles": roles }))?);
    }
    // As in etcdctl, the user is plain text and only the roles use the requested format.
    writeln!(context.out, "User: {name}")?;
    for role in &answer.roles {
        context.out.write_all(b"\n")?;
        role::show(role, &session, context)?;
    }
    Ok(())
}

/// Reads a role, and returns it with the fields of `ekutl auth show`.
fn role_json(name: &str, session: &CtlSession) -> Result<Value, Error> {
    // The role root allows everything, and a user can hold it although it was never added.
    let grants = if name == "root" { Vec::new() } else { role::read(name, session)?.perm };
    let permissions = Value::from_iter(grants.iter().map(permission_json));
    Ok(json!({ "name": name, "permissions": permissions }))
}

fn permission_json(grant: &Permission) -> Value {
    Value::from_iter([
        member("type", grant.perm_type().as_str_name().as_bytes()),
        member("key", &grant.key),
        member("range_end", &grant.range_end),
    ])
}

fn list(args: &UserArgs, context: &mut CtlContext) -> Result<(), Error> {
    if !args.args.is_empty() {
        return Err(Error::usage("user list command requires no arguments"));
    }
    let session = context.connect()?;
    let client = session.client_with_timeout();
    let answer = session.run_logged(RpcName::USER_LIST, client.user_list())?;
    context.show(&session.output, &answer)
}

fn passwd(args: &PasswdArgs, context: &mut CtlContext) -> Result<(), Error> {
    let name = name(&args.args, "passwd")?;
    let password = read_password(&name, args.interactive, context)?;
    check_password(
        &name,
        &password,
        PasswordOrigin::Indirect,
        "pass it in the first line of stdin",
        context,
    )?;
    let session = context.connect()?;
    let client = session.client_with_timeout();
    let request = AuthUserChangePasswordRequest {
        name: name.clone(),
        password: password.clone(),
        ..Default::default()
    };
    let answer = client.user_change_password(request);
    let answer = session.run_logged(RpcName::USER_CHANGE_PASSWORD, answer)?;
    if session.mode == Mode::Native {
        expect_password_login(&name, &password, &session)?;
    }
    context.show(&session.output, &Note { line: "Password updated".to_owned(), message: &answer })
}

/// etcd accepts a new password for a user who was created without one, and never uses it.
///
/// The login follows the change, because an earlier one would fail and cause a warning in etcd's log.
fn expect_password_login(name: &str, password: &str, session: &CtlSession) -> Result<(), Error> {
    match session.block_on(session.client_with_timeout().is_password_valid(name, password)) {
        Err(error) if error.is(errors::NO_PASSWORD_USER) => {
            let text =
                format!("user {name:?} was created without a password, and etcd cannot add one");
            Err(Error::new(text)
                .hint("delete the user, add it with a password, and grant its roles again"))
        }
        Err(error) if !error.is(errors::AUTH_NOT_ENABLED) => {
            warn(format_args!("cannot test the new password: {error}"));
            Ok(())
        }
        _ => Ok(()),
    }
}

fn grant(args: &UserArgs, context: &mut CtlContext) -> Result<(), Error> {
    let [user, role] = &args.args[..] else {
        return Err(Error::usage(
            "user grant command requires user name and role name as its argument",
        ));
    };
    let user = text(user)?;
    let role = text(role)?;
    let session = context.connect()?;
    let client = session.client_with_timeout();
    let request = AuthUserGrantRoleRequest { user: user.clone(), role: role.clone() };
    let answer = session.run_logged(RpcName::USER_GRANT_ROLE, client.user_grant_role(request))?;
    let line = format!("Role {role} is granted to user {user}");
    context.show(&session.output, &Note { line, message: &answer })
}

fn revoke(args: &UserArgs, context: &mut CtlContext) -> Result<(), Error> {
    let [user, role] = &args.args[..] else {
        return Err(Error::usage(
            "user revoke-role requires user name and role name as its argument",
        ));
    };
    let name = text(user)?;
    let role = text(role)?;
    let session = context.connect()?;
    let client = session.client_with_timeout();
    let request = AuthUserRevokeRoleRequest { name: name.clone(), role: role.clone() };
    let answer = session.run_logged(RpcName::USER_REVOKE_ROLE, client.user_revoke_role(request))?;
    let line = format!("Role {role} is revoked from user {name}");
    context.show(&session.output, &Note { line, message: &answer })
}

#[cfg(test)]
mod tests {
    use super::first_word;

    #[test]
    fn a_password_is_the_first_word_of_the_first_line() {
        for (input, word) in [
            ("pw\n", "pw"),
            ("  pw and more\n", "pw"),
            ("\nlater\n", ""),
            ("", ""),
            ("end", "end"),
            ("pw\r\n", "pw"),
        ] {
            assert_eq!(first_word(&mut input.as_bytes()).unwrap(), word, "{input:?}");
        }
    }
}
