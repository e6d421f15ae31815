//! `browse`: shows a cluster in the terminal browser.

use crate::cmd::analysis::BrowseFlags;
use crate::cmd::ctl::session::CtlContext;
use crate::cmd::{Error, formats};

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "browse [options] [prefix]",
    after_long_help = "  ekctl browse\n  ekctl browse /app/",
    after_help = "The browser never writes. Press ? for its key bindings.",
    arg = formats::no_effect()
)]
pub(crate) struct BrowseArgs {
    #[command(flatten)]
    flags: BrowseFlags,
}

#[cfg(not(feature = "browse"))]
pub(in crate::cmd::ctl) fn run(_: &BrowseArgs, _: &mut CtlContext) -> Result<(), Error> {
    Err(BrowseFlags::unavailable())
}

#[cfg(feature = "browse")]
pub(in crate::cmd::ctl) fn run(args: &BrowseArgs, context: &mut CtlContext) -> Result<(), Error> {
    use crate::client::Code;
    use crate::cmd::Exit;
    use crate::cmd::analysis::count;
    use crate::cmd::browse::Browser;
    use crate::cmd::selection::Positional;
    use crate::ops::analysis::browse::{ClusterStore, check_access, readable_keys};

    let flags = &args.flags;
    let (mut selector, _) =
        flags.selector.parse(&flags.args, 0, Positional::Prefix).map_err(Error::usage)?;
    let mut browser = Browser::new(flags, selector.root()).map_err(Error::usage)?;
    if flags.names_input() {
        browser.notice = Some("This is the cluster. To read a file, use `ekutl browse`".into());
    }
    let setup = context.configure()?;
    let session = setup.connect(&setup.globals.endpoints)?;
    session.block_on(session.wait_until_ready())?;
    // Use a new client. In compatibility mode, the session's own client logs its retries over the
    // screen.
    let client =
        setup.client(&session.client.endpoints())?.wait_for_ready(false).within(session.timeout());
    match session.block_on(check_access(&client, &selector)) {
        Ok(readable) => selector = readable,
        Err(error) if error.code() == Code::PermissionDenied && selector.is_all() => {
            let (readable, others) = session.block_on(readable_keys(&client)).ok_or_else(|| {
                Error::new(error).hint("name a prefix that you can read: `ekctl browse /app/`")
            })?;
            selector = readable;
            browser.notice = Some(match others {
                0 => "Showing the keys that your roles can read".into(),
                _ => format!(
                    "Showing your prefixes and keys, but not {}",
                    count(others, "other granted range")
                ),
            });
        }
        Err(error) if error.code() == Code::PermissionDenied => {
            return Err(Error::new(error)
                .hint("without a selection, `ekctl browse` shows the keys that you can read"));
        }
        Err(error) => return Err(session.advise(&error)),
    }
    setup.pin.mute();
    let name = client.endpoints().join(",");
    let store = ClusterStore::new(client, &session.runtime, selector);
    match browser.run(&name, &store).map_err(Error::new)? {
        Exit::Success => Ok(()),
        exit => Err(Error::reported(exit)),
    }
}
