//! `auth`: turns authentication on and off, and keeps users and roles in a file.

mod admin_login;
mod apply;
mod report;
mod whoami;

use std::ffi::OsString;
use std::io::Write;
use std::time::Instant;

use crate::client;
use crate::cmd::ctl::session::{CtlContext, CtlSession, RpcName};
use crate::cmd::output::OutputFormat;
use crate::cmd::parser::NATIVE_ONLY;
use crate::cmd::{Error, formats};
use crate::keys::key_file::seed::Accounts;
use crate::ops::auth::read_accounts;
use crate::pb::errors;
use crate::pb::etcdserverpb::{AuthRoleAddRequest, AuthUserGrantRoleRequest};

#[derive(Debug, clap::Args)]
#[command(arg = formats::text_only())]
pub(crate) struct Auth {
    #[command(subcommand)]
    pub command: AuthCommand,
}

#[derive(Debug, clap::Subcommand)]
pub(crate) enum AuthCommand {
    /// Show whether authentication is on
    #[command(override_usage = "status", arg = formats::message())]
    #[command(after_long_help = "  ekctl auth status")]
    Status(AuthArgs),
    /// Require clients to log in; the root user must exist
    #[command(override_usage = "enable")]
    #[command(after_long_help = "  ekctl auth enable")]
    Enable(EnableArgs),
    /// Give every client full access without logging in
    #[command(override_usage = "disable")]
    #[command(after_long_help = "  ekctl auth disable --user root")]
    Disable(AuthArgs),
    /// Show your user, roles and permissions
    #[command(
        override_usage = "whoami",
        next_help_heading = NATIVE_ONLY,
        after_long_help = "  ekctl auth whoami",
        arg = formats::report()
    )]
    Whoami(AuthArgs),
    /// Print all users, roles and permissions as YAML, without passwords
    #[command(
        override_usage = "export",
        next_help_heading = NATIVE_ONLY,
        after_long_help = "  ekctl auth export > access.yaml",
        arg = formats::report()
    )]
    Export(AuthArgs),
    /// Make users and roles match a file
    #[command(
        override_usage = "apply [options] <file>",
        next_help_heading = NATIVE_ONLY,
        after_help = "The file is YAML or JSON with the sections that `ekctl auth export` prints, \
                      or - for stdin. A new user needs password-file, password-env, password or \
                      `no-password: true`. Authentication is turned on only for `auth: true`, and \
                      is never turned off. To finish an interrupted run, repeat it.\n\n\
                      Exit codes: 3 if the file is invalid or unsafe to apply, and 7 if a user \
                      keeps a password despite `no-password: true`. With --exit-code, 1 if the cluster differs, and 2 if the comparison failed.",
        after_long_help = "  ekctl auth apply access.yaml\n  \
                           ekctl auth apply access.yaml --prune --dry-run --exit-code",
        arg = formats::summary()
    )]
    Apply(apply::ApplyArgs),
}

#[derive(Debug, clap::Args)]
pub(crate) struct AuthArgs {
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct EnableArgs {
    /// Enable it even if no administrator could log in
    #[arg(long, help_heading = NATIVE_ONLY)]
    force: bool,
    #[command(flatten)]
    rest: AuthArgs,
}

pub(crate) fn run(command: &AuthCommand, context: &mut CtlContext) -> Result<(), Error> {
    match command {
        AuthCommand::Status(args) => status(args, context),
        AuthCommand::Enable(args) => enable(args, context),
        AuthCommand::Disable(args) => disable(args, context),
        AuthCommand::Whoami(args) => no_args(args, "whoami").and_then(|()| whoami::run(context)),
        AuthCommand::Export(args) => export(args, context),
        AuthCommand::Apply(args) => apply::run(args, context),
    }
}

fn no_args(args: &AuthArgs, name: &str) -> Result<(), Error> {
    if args.args.is_empty() {
        return Ok(());
    }
    Err(Error::usage(format!("auth {name} command does not accept any arguments")))
}

fn status(args: &AuthArgs, context: &mut CtlContext) -> Result<(), Error> {
    no_args(args, "status")?;
    let session = context.connect()?;
    let client = session.client_with_deadline(context.deadline());
    let answer = session.run_logged(RpcName::AUTH_STATUS, client.auth_status())?;
    context.show(&session.output, &answer)
}

/// Enables authentication. Like etcdctl, it creates and grants the `root` role if the user `root`
/// lacks it, and then retries.
fn enable(args: &EnableArgs, context: &mut CtlContext) -> Result<(), Error> {
    no_args(&args.rest, "enable")?;
    let session = context.connect()?;
    let started = Instant::now();
    let login = session.block_on(admin_login::predict(&session))?;
    if let Some(login) = login {
        admin_login::approve(login, args.force, &session)?;
    }
    context.extend_deadline(started.elapsed());
    let client = session.client_with_deadline(context.deadline());
    session.block_on(async {
        loop {
            let enabled = client.auth_enable().await;
            let Err(error) = enabled else { return Ok(()) };
            let error = session.explained(error).await;
            let failure = session.failed(RpcName::AUTH_ENABLE, &error);
            if !lacks_root_role(&error) {
                return Err(failure);
            }
            let role = AuthRoleAddRequest { name: "root".to_owned() };
            session.run_logged_async(RpcName::ROLE_ADD, client.role_add(role)).await?;
            let grant =
                AuthUserGrantRoleRequest { user: "root".to_owned(), role: "root".to_owned() };
            session
                .run_logged_async(RpcName::USER_GRANT_ROLE, client.user_grant_role(grant))
                .await?;
        }
    })?;
    if let Some(login) = login {
        admin_login::confirm(login, &session)?;
    }
    Ok(context.out.write_all(b"Authentication Enabled\n")?)
}

fn lacks_root_role(error: &client::Error) -> bool {
    error.is(errors::ROOT_ROLE_MISSING)
}

fn disable(args: &AuthArgs, context: &mut CtlContext) -> Result<(), Error> {
    no_args(args, "disable")?;
    let session = context.connect()?;
    let client = session.client_with_deadline(context.deadline());
    session.run_logged(RpcName::AUTH_DISABLE, client.auth_disable())?;
    Ok(context.out.write_all(b"Authentication Disabled\n")?)
}

fn export(args: &AuthArgs, context: &mut CtlContext) -> Result<(), Error> {
    no_args(args, "export")?;
    let session = context.connect()?;
    match session.output.format {
        OutputFormat::Json | OutputFormat::Ndjson => {
            Ok(read_cluster(&session)?.write_json(&mut context.out)?)
        }
        _ => Ok(read_cluster(&session)?.write_seed(&mut context.out)?),
    }
}

fn read_cluster(session: &CtlSession) -> Result<Accounts, Error> {
    let client = session.client_with_timeout();
    session.run(read_accounts(&client)).map_err(|error| {
        if error.is(errors::PERMISSION_DENIED) {
            return error.without_hints().hint("only a user with the root role can list users");
        }
        error
    })
}
