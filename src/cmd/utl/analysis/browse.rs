//! `browse`: shows a database in the terminal browser.

use super::source::SourceArgs;
use crate::cmd::analysis::BrowseFlags;
use crate::cmd::utl::Context;
use crate::cmd::{Error, Exit};

#[derive(Debug, clap::Args)]
pub(in crate::cmd::utl) struct BrowseArgs {
    #[command(flatten)]
    flags: BrowseFlags,
    #[command(flatten)]
    source: SourceArgs,
}

#[cfg(not(feature = "browse"))]
pub(super) fn run(_: &BrowseArgs, _: &mut Context) -> Result<Exit, Error> {
    Err(BrowseFlags::unavailable())
}

#[cfg(feature = "browse")]
pub(super) fn run(args: &BrowseArgs, context: &mut Context) -> Result<Exit, Error> {
    use super::source::one_input;
    use crate::analysis::browse::MemoryStore;
    use crate::cmd::browse::Browser;
    use crate::cmd::offline::KeyInput;
    use crate::cmd::offline::Purpose;
    use crate::cmd::offline::describe_unapplied;
    use crate::inspect::analysis::{FileStore, Rows};

    let flags = &args.flags;
    let (selector, inputs) = flags.selector.with_inputs(&flags.args, 1).map_err(Error::usage)?;
    let input = one_input("browse", &inputs)?;
    let mut browser = Browser::new(flags, selector.root()).map_err(Error::usage)?;
    let path = match args.source.input(input, context)? {
        KeyInput::Database(path) => path,
        KeyInput::File(file) => {
            let store = MemoryStore::load(&*file, selector)?;
            return browser.run(&input.to_string_lossy(), &store).map_err(Error::new);
        }
    };
    let name = context.reader.name_of(&path);
    let source = args.source.at(&path);
    source.read(args.source.replay.then_some(Purpose::Inspect), context, |database, _| {
        // The screen hides the same warning on stderr.
        browser.notice = source.unapplied(database).as_ref().and_then(describe_unapplied);
        let rows = Rows::open(database)?;
        browser
            .run(&input.to_string_lossy(), &FileStore::new(&rows, selector, &path, &name))
            .map_err(Error::new)
    })
}
