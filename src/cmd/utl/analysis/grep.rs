//! `grep`: searches the keys and values of a database.

use super::source::{SourceArgs, explain_order};
use crate::cmd::analysis::{FilterStage, GrepFlags, SummaryFormat};
use crate::cmd::utl::UtlContext;
use crate::cmd::{Error, Exit};

#[derive(Debug, clap::Args)]
pub(in crate::cmd::utl) struct GrepArgs {
    #[command(flatten)]
    flags: GrepFlags,
    #[command(flatten)]
    source: SourceArgs,
}

pub(super) fn run(args: &GrepArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    search(args, context).map_err(|failure| failure.with_exit(Exit::CannotTell))
}

fn search(args: &GrepArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    let (grep, files) = args.flags.prepare(1).map_err(Error::usage)?;
    let format = SummaryFormat::of(context.output()?.format);
    let [input] = &files[..] else {
        return Err(Error::new("grep takes a pattern and a file or data directory"));
    };
    let explain = |failure| explain_order(failure, args.flags.arguments(), "grep PATTERN");
    let input = args.source.input(input, context).map_err(explain)?;
    args.source.read(&input, grep.revision, context, |keys, context| {
        Ok(grep.run(keys.source(), FilterStage::InSource, format, &mut context.out)?)
    })
}
