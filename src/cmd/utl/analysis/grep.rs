//! `grep`: searches the keys and values of a database.

use super::source::{SourceArgs, native_output};
use crate::cmd::Exit;
use crate::cmd::analysis::{GrepFlags, SummaryFormat};
use crate::cmd::utl::source::Purpose;
use crate::cmd::utl::{Context, Failure};

#[derive(Debug, clap::Args)]
pub(in crate::cmd::utl) struct GrepArgs {
    #[command(flatten)]
    flags: GrepFlags,
    #[command(flatten)]
    source: SourceArgs,
}

pub(super) fn run(args: &GrepArgs, context: &mut Context) -> Result<Exit, Failure> {
    search(args, context).map_err(|failure| failure.with_exit(Exit::CannotTell))
}

fn search(args: &GrepArgs, context: &mut Context) -> Result<Exit, Failure> {
    let (grep, files) = args.flags.prepare(1).map_err(Failure::Args)?;
    let format = SummaryFormat::of(native_output(context)?.format)?;
    let [input] = &files[..] else {
        return Err(Failure::new("grep takes a pattern and a file or data directory"));
    };
    let input = args.source.input(input, context)?;
    input.read(&args.source, grep.revision, Purpose::Complete, context, |keys, context| {
        Ok(grep.run(keys.source(), format, &mut context.out)?)
    })
}
