//! `tree`: shows the keys of a database as a directory tree.

use super::source::{SourceArgs, file_source, native_look, one_input};
use crate::cmd::Exit;
use crate::cmd::analysis::{Tree, TreeFlags};
use crate::cmd::utl::source::Purpose;
use crate::cmd::utl::{Context, Failure};

#[derive(Debug, clap::Args)]
pub(in crate::cmd::utl) struct TreeArgs {
    #[command(flatten)]
    flags: TreeFlags,
    #[command(flatten)]
    source: SourceArgs,
}

pub(super) fn run(args: &TreeArgs, context: &mut Context) -> Result<Exit, Failure> {
    let (selector, files) = args.flags.selector(1).map_err(Failure::Args)?;
    let look = native_look(context)?;
    look.allows::<Tree>()?;
    let path = context.database(one_input("tree", &files)?)?;
    let tree = args.source.open(&path, Purpose::Inspect, context, |rows, _| {
        Ok(args.flags.read(&file_source(rows, args.flags.revision())?, &selector)?)
    })?;
    look.show(&tree, &mut context.out)?;
    Ok(Exit::Success)
}
