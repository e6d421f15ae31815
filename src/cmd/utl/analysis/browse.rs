//! `browse`: shows a database in the terminal browser.

use super::source::SourceArgs;
use crate::cmd::analysis::BrowseFlags;
use crate::cmd::utl::UtlContext;
use crate::cmd::{Error, Exit};

#[derive(Debug, clap::Args)]
pub(in crate::cmd::utl) struct BrowseArgs {
    #[command(flatten)]
    flags: BrowseFlags,
    #[command(flatten)]
    source: SourceArgs,
}

#[cfg(not(feature = "browse"))]
pub(super) fn run(_: &BrowseArgs, _: &mut UtlContext) -> Result<Exit, Error> {
    Err(BrowseFlags::unavailable())
}

#[cfg(feature = "browse")]
pub(super) fn run(args: &BrowseArgs, context: &mut UtlContext) -> Result<Exit, Error> {
    use super::source::one_input;
    use crate::cmd::browse::Browser;
    use crate::cmd::offline::KeyInput;
    use crate::inspect::analysis::FileStore;
    use crate::inspect::reader_locks;
    use crate::keys::analysis::browse::MemoryStore;

    let flags = &args.flags;
    let (selector, inputs) = flags.selector.with_inputs(&flags.args, 1).map_err(Error::usage)?;
    let input = one_input("browse", &inputs)?;
    let browser = Browser::new(flags, selector.root()).map_err(Error::usage)?;
    let opened = match args.source.input(input, context)? {
        KeyInput::Database(opened) => opened,
        KeyInput::File(file) => {
            let store = MemoryStore::load(&*file, selector)?;
            return browser.run(&input.to_string_lossy(), &store).map_err(Error::new);
        }
    };
    let name = opened.shown_path();
    args.source.open(&opened, context, |rows, _| {
        let store = FileStore::new(rows, selector, opened.path(), &name);
        reader_locks::release();
        let exit = browser.run(&input.to_string_lossy(), &store).map_err(Error::new)?;
        reader_locks::check().map_err(|taken| {
            Error::new(taken).with_exit(Exit::CannotTell).hint("run the command again")
        })?;
        Ok(exit)
    })
}
