//! `cp` and `mv`: copy or rename a key or a prefix.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;

use crate::analysis::{Fetch, NO_PROGRESS, Selector, Source};
use crate::client::edit::{CopyOptions, plan_copy};
use crate::cmd::Progress;
use crate::cmd::analysis::SummaryFormat;
use crate::cmd::ctl::bulk::{BulkArgs, explain};
use crate::cmd::ctl::failure::Failure;
use crate::cmd::ctl::session::{Context, Session, complain};

#[derive(Debug, clap::Args)]
#[command(
    after_help = "Keys keep their leases. No concurrent change is overwritten or deleted.\n\n\
                        The exit code is 7 if keys were skipped because the destination exists, or \
                        because another client changed them."
)]
pub struct CopyArgs {
    /// Treat the source and the destination as prefixes
    #[arg(long)]
    prefix: bool,
    /// Replace destinations that exist with another value or lease
    #[arg(long)]
    overwrite: bool,
    #[command(flatten)]
    bulk: BulkArgs,
    /// Accept Kubernetes objects, which do not work under another key
    #[arg(long)]
    force: bool,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mode {
    Copy,
    Move,
}

impl CopyArgs {
    fn options(&self, mode: Mode) -> Result<CopyOptions<'_>, Failure> {
        let [from, to] = &self.args[..] else {
            return Err(Failure::args("give one source and one destination"));
        };
        if from == to {
            return Err(Failure::args("the source and the destination are the same"));
        }
        if !self.prefix && (from.is_empty() || to.is_empty()) {
            return Err(Failure::args("a key must not be empty"));
        }
        Ok(CopyOptions {
            from: from.as_bytes(),
            to: to.as_bytes(),
            prefix: self.prefix,
            delete_sources: mode == Mode::Move,
            overwrite: self.overwrite,
            allow_kubernetes: self.force,
        })
    }
}

pub(crate) fn run(args: &CopyArgs, mode: Mode, context: &mut Context) -> Result<(), Failure> {
    let options = args.options(mode)?;
    if options.from.ends_with(b"/") != options.to.ends_with(b"/") && !options.to.is_empty() {
        complain("warning: only one of the names ends with a slash; both are used as typed\n");
    }
    let session = context.connect()?;
    SummaryFormat::of(session.look.format)?;
    let [from, to] = options.selectors();
    let cluster = session.source(&from, 0)?;
    let cutoff = args.bulk.cutoff(&session, &to, cluster.revision())?;
    let progress = Progress::until_done(context.voice, "reading");
    let plan =
        plan_copy(&cluster, options, cutoff.as_ref(), &|done, total| progress.update(done, total));
    drop(progress);
    let plan = plan.map_err(|error| explain(error, &session))?;
    if plan.summary.is_empty() {
        let is_moved = mode == Mode::Move
            && cluster.scan(&to, Fetch::Keys, NO_PROGRESS)?.next().transpose()?.is_some();
        let hint = match (is_moved, args.prefix) {
            (true, _) => "the destination exists, so an earlier move may have finished",
            (false, true) => "`ekctl tree` lists the prefixes",
            (false, false) => "pass --prefix to select every key that starts with it",
        };
        // An interrupted move may have written its last transaction.
        if !is_moved || cutoff.is_none() {
            return Err(Failure::error(format!("nothing matches {from}\nhint: {hint}")));
        }
    }
    let (verb, title) = if mode == Mode::Move { ("Move", "Moved") } else { ("Copy", "Copied") };
    if args.prefix {
        args.bulk.confirm(&format!("{verb} {from} to {to}"), &plan, &session)?;
    }
    args.bulk.run(title, &plan, cluster.revision(), &session, &mut context.out)?;
    if mode == Mode::Move && !args.bulk.dry_run {
        warn_if_not_empty(&from, &session);
    }
    Ok(())
}

/// Reports the sources that were created during a move, so that nobody deletes them as leftovers.
fn warn_if_not_empty(from: &Selector, session: &Session) {
    let has_keys = session.source(from, 0).and_then(|cluster| {
        Ok(cluster.scan(from, Fetch::Keys, NO_PROGRESS)?.next().transpose()?.is_some())
    });
    match has_keys {
        Ok(false) => {}
        Ok(true) => complain(&format!(
            "warning: another client wrote to {from} during the move; those keys were not moved\n"
        )),
        Err(_) => complain(&format!("warning: cannot check whether {from} got new keys\n")),
    }
}
