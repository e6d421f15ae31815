//! `downgrade`: prepares the cluster for the previous minor version.

use std::ffi::OsString;

use crate::cmd::ctl::args::text;
use crate::cmd::ctl::session::{Context, Rpc};
use crate::cmd::output::{Note, write_stderr_line};
use crate::cmd::{Error, formats};
use crate::diagnostic::Diagnostic;
use crate::pb::etcdserverpb::DowngradeRequest;
use crate::pb::etcdserverpb::downgrade_request::DowngradeAction;

#[derive(Debug, clap::Args)]
#[command(arg = formats::message())]
pub(crate) struct Downgrade {
    #[command(subcommand)]
    pub command: DowngradeCommand,
}

#[derive(Debug, clap::Subcommand)]
pub(crate) enum DowngradeCommand {
    /// Check whether the cluster can move to a version
    #[command(override_usage = "validate <TARGET_VERSION>")]
    #[command(after_long_help = "  ekctl downgrade validate 3.6")]
    Validate(DowngradeArgs),
    /// Lower the cluster version, so that members can run the older release
    #[command(override_usage = "enable <TARGET_VERSION>")]
    #[command(after_long_help = "  ekctl downgrade enable 3.6")]
    Enable(DowngradeArgs),
    /// Abandon a downgrade that is in progress
    #[command(override_usage = "cancel")]
    #[command(after_long_help = "  ekctl downgrade cancel")]
    Cancel(DowngradeArgs),
}

#[derive(Debug, clap::Args)]
pub(crate) struct DowngradeArgs {
    #[arg(hide = true)]
    pub args: Vec<OsString>,
}

pub(crate) fn run(command: &DowngradeCommand, context: &mut Context) -> Result<(), Error> {
    let (name, action, version) = match command {
        DowngradeCommand::Validate(args) => ("validate", DowngradeAction::Validate, target(args)?),
        DowngradeCommand::Enable(args) => ("enable", DowngradeAction::Enable, target(args)?),
        // Like etcdctl, ignore any arguments after `cancel`.
        DowngradeCommand::Cancel(_) => ("cancel", DowngradeAction::Cancel, String::new()),
    };
    let setup = context.configure()?;
    if setup.behavior.warns && version.split('.').take(2).eq(["3", "4"]) {
        warn_about_etcd_3_5(&context.program());
    }
    let session = setup.connect(&setup.globals.endpoints)?;
    let client = session.client_with_deadline(context.deadline());
    let request = DowngradeRequest { action: action as i32, version };
    let answer = client.downgrade(request);
    let answer = session.run_logged(Rpc::DOWNGRADE, answer)?;
    let line = format!("Downgrade {name} success, cluster version {}", answer.version);
    context.show(&session.output, &Note { line, message: &answer })
}

/// etcd 3.5 validates and stores a downgrade, but never lowers the cluster version.
fn warn_about_etcd_3_5(program: &str) {
    let text = "after `downgrade enable 3.4`, etcd 3.5 members cannot restart";
    let hint = format!(
        "if the downgrade is enabled, run `{program} downgrade cancel` before any member stops; \
         `enable` and `cancel` time out on etcd 3.5, but take effect"
    );
    write_stderr_line(Diagnostic::warning(text).hint(hint));
}

fn target(args: &DowngradeArgs) -> Result<String, Error> {
    match &args.args[..] {
        [] => Err(Error::usage("TARGET_VERSION not provided")),
        [version] if version.is_empty() => Err(Error::usage("target version not provided")),
        [version] => text(version),
        _ => Err(Error::usage("too many arguments")),
    }
}
