//! `auth`: turns authentication on and off.

use std::ffi::OsString;
use std::io::Write;

use crate::client;
use crate::cmd::ctl::session::Context;
use crate::cmd::{Error, formats};
use crate::pb::errors;
use crate::pb::etcdserverpb::{AuthRoleAddRequest, AuthStatusResponse, AuthUserGrantRoleRequest};

#[derive(Debug, clap::Args)]
#[command(arg = formats::text_only())]
pub struct Auth {
    #[command(subcommand)]
    pub command: AuthCommand,
}

#[derive(Debug, clap::Subcommand)]
pub enum AuthCommand {
    /// Show whether authentication is on
    #[command(override_usage = "status", arg = formats::message())]
    #[command(after_long_help = "  ekctl auth status")]
    Status(AuthArgs),
    /// Require clients to log in; the root user must exist
    #[command(override_usage = "enable")]
    #[command(after_long_help = "  ekctl auth enable")]
    Enable(AuthArgs),
    /// Give every client full access without logging in
    #[command(override_usage = "disable")]
    #[command(after_long_help = "  ekctl auth disable --user root")]
    Disable(AuthArgs),
}

#[derive(Debug, clap::Args)]
pub struct AuthArgs {
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

pub(crate) fn run(command: &AuthCommand, context: &mut Context) -> Result<(), Error> {
    match command {
        AuthCommand::Status(args) => status(args, context),
        AuthCommand::Enable(args) => enable(args, context),
        AuthCommand::Disable(args) => disable(args, context),
    }
}

fn no_args(args: &AuthArgs, name: &str) -> Result<(), Error> {
    if args.args.is_empty() {
        return Ok(());
    }
    Err(Error::usage(format!("auth {name} command does not accept any arguments")))
}

fn status(args: &AuthArgs, context: &mut Context) -> Result<(), Error> {
    no_args(args, "status")?;
    let setup = context.configure()?;
    setup.can_show::<AuthStatusResponse>()?;
    let session = setup.connect(&setup.globals.endpoints)?;
    let client = session.client_with_deadline(context.deadline());
    let answer = session.block_on(session.call("Auth/AuthStatus", client.auth_status()))?;
    context.show(&session.output, &answer)
}

/// Enables authentication. Like etcdctl, it creates and grants the `root` role if the user `root`
/// lacks it, and then retries.
fn enable(args: &AuthArgs, context: &mut Context) -> Result<(), Error> {
    no_args(args, "enable")?;
    let session = context.connect()?;
    let client = session.client_with_deadline(context.deadline());
    session.block_on(async {
        loop {
            let enabled = client.auth_enable().await;
            let Err(error) = enabled else { return Ok(()) };
            let error = session.explained(error).await;
            let failure = session.failed("Auth/AuthEnable", &error);
            if !lacks_root_role(&error) {
                return Err(failure);
            }
            let role = AuthRoleAddRequest { name: "root".to_owned() };
            session.call("Auth/RoleAdd", client.role_add(role)).await?;
            let grant =
                AuthUserGrantRoleRequest { user: "root".to_owned(), role: "root".to_owned() };
            session.call("Auth/UserGrantRole", client.user_grant_role(grant)).await?;
        }
    })?;
    Ok(context.out.write_all(b"Authentication Enabled\n")?)
}

fn lacks_root_role(error: &client::Error) -> bool {
    error.is(errors::ROOT_ROLE_MISSING)
}

fn disable(args: &AuthArgs, context: &mut Context) -> Result<(), Error> {
    no_args(args, "disable")?;
    let session = context.connect()?;
    let client = session.client_with_deadline(context.deadline());
    session.block_on(session.call("Auth/AuthDisable", client.auth_disable()))?;
    Ok(context.out.write_all(b"Authentication Disabled\n")?)
}
