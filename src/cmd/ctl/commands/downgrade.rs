//! `downgrade`: prepares the cluster for the previous minor version.

use std::ffi::OsString;

use crate::base::diagnostic::Diagnostic;
use crate::base::release::Version;
use crate::cmd::ctl::args::text;
use crate::cmd::ctl::findings::Findings;
use crate::cmd::ctl::session::{CtlContext, RpcName};
use crate::cmd::output::Note;
use crate::cmd::parser::NATIVE_ONLY;
use crate::cmd::{Error, formats};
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
    ///
    /// ekctl refuses the version 3.4, because etcd 3.5 members could then not restart.
    #[command(override_usage = "enable <TARGET_VERSION>")]
    #[command(after_long_help = "  ekctl downgrade enable 3.6")]
    Enable(EnableArgs),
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

#[derive(Debug, clap::Args)]
pub(crate) struct EnableArgs {
    /// Enable the downgrade even if the members cannot restart afterwards
    #[arg(long, help_heading = NATIVE_ONLY)]
    force: bool,
    #[command(flatten)]
    target: DowngradeArgs,
}

pub(crate) fn run(command: &DowngradeCommand, context: &mut CtlContext) -> Result<(), Error> {
    let (name, action, version) = match command {
        DowngradeCommand::Validate(args) => ("validate", DowngradeAction::Validate, target(args)?),
        DowngradeCommand::Enable(args) => {
            ("enable", DowngradeAction::Enable, target(&args.target)?)
        }
        // Like etcdctl, ignore any arguments after `cancel`.
        DowngradeCommand::Cancel(_) => ("cancel", DowngradeAction::Cancel, String::new()),
    };
    let setup = context.configure()?;
    let is_3_4 = Version::parse_release(&version).is_some_and(|it| (it.major, it.minor) == (3, 4));
    if setup.behavior.warns && is_3_4 {
        object_to_3_4(command, &context.program())?;
    }
    let session = setup.connect(&setup.globals.endpoints)?;
    let client = session.client_with_deadline(context.deadline());
    let request = DowngradeRequest { action: action as i32, version };
    let answer = client.downgrade(request);
    let answer = session.run_logged(RpcName::DOWNGRADE, answer)?;
    let line = format!("Downgrade {name} success, cluster version {}", answer.version);
    context.show(&session.output, &Note { line, message: &answer })
}

/// etcd 3.5 validates and stores a downgrade, but never lowers the cluster version.
fn object_to_3_4(command: &DowngradeCommand, program: &str) -> Result<(), Error> {
    let finding = Diagnostic::new("after `downgrade enable 3.4`, etcd 3.5 members cannot restart");
    let mut findings = Findings::default();
    if matches!(command, DowngradeCommand::Enable(EnableArgs { force: false, .. })) {
        findings.refuse(finding.hints([
            "to return to 3.4, restore a snapshot from before the upgrade",
            "to go on anyway, pass --force",
        ]));
    } else {
        findings.warn(finding.hint(format!(
            "if the downgrade is enabled, run `{program} downgrade cancel` before any member \
             stops; `enable` and `cancel` time out on etcd 3.5, but take effect"
        )));
    }
    findings.refuse_or_warn().map(drop)
}

fn target(args: &DowngradeArgs) -> Result<String, Error> {
    match &args.args[..] {
        [] => Err(Error::usage("TARGET_VERSION not provided")),
        [version] if version.is_empty() => Err(Error::usage("target version not provided")),
        [version] => text(version),
        _ => Err(Error::usage("too many arguments")),
    }
}
