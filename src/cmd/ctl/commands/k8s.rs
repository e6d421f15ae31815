//! `k8s`: recovers, audits, decodes and encodes the Kubernetes objects of a cluster.

use std::io::Write;

use crate::cmd::analysis::check_revision;
use crate::cmd::analysis::k8s::{
    AuditFlags, DecodeArgs, EncodeArgs, KubernetesTask, ManifestFlags, Selected, TaskError,
};
use crate::cmd::ctl::session::CtlContext;
use crate::cmd::{Error, Exit, formats};

#[derive(Debug, clap::Args)]
pub(crate) struct K8sArgs {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    /// Print objects as manifests for `kubectl apply`
    #[command(
        override_usage = "manifests [options] [prefix...]",
        after_help = ManifestFlags::HELP,
        after_long_help = "  ekctl k8s manifests --namespace shop --rev 1200 --show-secrets > shop.yaml",
        arg = formats::objects()
    )]
    Manifests(ManifestFlags),
    /// List undecodable objects and each Secret's encryption key
    #[command(
        override_usage = "audit [options] [prefix...]",
        after_help = AuditFlags::HELP,
        after_long_help = "  ekctl k8s audit --resource secrets",
        arg = formats::summary()
    )]
    Audit(AuditFlags),
    /// Decode one stored value from stdin or a file
    #[command(
        override_usage = "decode [options] [file]",
        after_help = DecodeArgs::HELP,
        after_long_help = "  ekctl k8s decode value.bin",
        arg = formats::objects()
    )]
    Decode(DecodeArgs),
    /// Encode one object from stdin or a file in its stored form
    #[command(
        override_usage = "encode [options] [file]",
        after_help = EncodeArgs::HELP,
        after_long_help = "  ekctl k8s encode web.yaml | ekctl put /registry/pods/shop/web",
        arg = formats::no_effect()
    )]
    Encode(EncodeArgs),
}

pub(in crate::cmd::ctl) fn run(args: &K8sArgs, context: &mut CtlContext) -> Result<(), Error> {
    let exit = match &args.command {
        Command::Manifests(flags) => read(flags, context)?,
        Command::Audit(flags) => read(flags, context)?,
        Command::Decode(args) => args.run(context.output()?.format, &mut context.out)?,
        Command::Encode(args) => args.run(&mut context.out)?,
    };
    context.out.flush()?;
    if exit == Exit::Success { Ok(()) } else { Err(Error::reported(exit)) }
}

fn read(task: &dyn KubernetesTask, context: &mut CtlContext) -> Result<Exit, Error> {
    let Selected { selector, rev, args } = task.selected();
    let (selector, _) = selector.with_inputs(args, 0).map_err(Error::usage)?;
    let revision = check_revision(*rev).map_err(Error::usage)?;
    let session = context.connect()?;
    let source = session.source(&selector, revision)?;
    match task.run(&source, &selector, session.output.format, &mut context.out) {
        Err(TaskError::Source(error)) => Err(session.explain_read(error, &selector)),
        result => Ok(result?),
    }
}
