//! `k8s`: recovers, audits, decodes and encodes the Kubernetes objects of a database.

use super::source::{SourceArgs, one_input};
use crate::cmd::analysis::check_revision;
use crate::cmd::analysis::k8s::{
    AuditFlags, DecodeArgs, EncodeArgs, KubernetesTask, ManifestFlags, Selected,
};
use crate::cmd::utl::UtlContext;
use crate::cmd::utl::cli::{reader_timeout, unused_timeout};
use crate::cmd::{Error, Exit, formats};

#[derive(Debug, clap::Args)]
pub(in crate::cmd::utl) struct K8sArgs {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    /// Print objects as manifests for `kubectl apply`
    #[command(
        override_usage = "manifests [options] [prefix] <file|data-dir>",
        after_help = ManifestFlags::HELP,
        after_long_help = "  ekutl k8s manifests --namespace shop --show-secrets backup.db > shop.yaml",
        arg = reader_timeout(),
        arg = formats::objects()
    )]
    Manifests {
        #[command(flatten)]
        flags: ManifestFlags,
        #[command(flatten)]
        source: SourceArgs,
    },
    /// List undecodable objects and each Secret's encryption key
    #[command(
        override_usage = "audit [options] [prefix] <file|data-dir>",
        after_help = AuditFlags::HELP,
        after_long_help = "  ekutl k8s audit --encryption-config enc.yaml backup.db",
        arg = reader_timeout(),
        arg = formats::summary()
    )]
    Audit {
        #[command(flatten)]
        flags: AuditFlags,
        #[command(flatten)]
        source: SourceArgs,
    },
    /// Decode one stored value from stdin or a file
    #[command(
        override_usage = "decode [options] [file]",
        after_help = DecodeArgs::HELP,
        after_long_help = "  ekutl k8s decode value.bin",
        arg = unused_timeout(),
        arg = formats::objects()
    )]
    Decode(DecodeArgs),
    /// Encode one object from stdin or a file in its stored form
    #[command(
        override_usage = "encode [options] [file]",
        after_help = EncodeArgs::HELP,
        after_long_help = "  ekutl k8s encode web.yaml > value.bin",
        arg = unused_timeout(),
        arg = formats::no_effect()
    )]
    Encode(EncodeArgs),
}

pub(super) fn run(args: &K8sArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    match &args.command {
        Command::Manifests { flags, source } => read("k8s manifests", flags, source, context),
        Command::Audit { flags, source } => read("k8s audit", flags, source, context),
        Command::Decode(args) => Ok(args.run(context.output()?.format, &mut context.out)?),
        Command::Encode(args) => Ok(args.run(&mut context.out)?),
    }
}

fn read(
    name: &str,
    task: &dyn KubernetesTask,
    source: &SourceArgs,
    context: &mut UtlContext,
) -> Result<Exit, Error> {
    let Selected { selector, rev, args } = task.selected();
    let (selector, inputs) = selector.with_inputs(args, 1).map_err(Error::usage)?;
    let revision = check_revision(*rev).map_err(Error::usage)?;
    let format = context.output()?.format;
    let input = source.input(one_input(name, &inputs)?, context)?;
    source.read(&input, revision, context, |keys, context| {
        Ok(task.run(keys.source(), &selector, format, &mut context.out)?)
    })
}
