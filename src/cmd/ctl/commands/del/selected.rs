//! `del` with a selection flag or `--match`: scans the keys, asks, and then deletes.

use std::io::Write;

use super::scan::{Found, Scan, Targets};
use super::{DelArgs, Pattern, Undo, matching, ranges};
use crate::analysis::Selector;
use crate::cmd::analysis::count;
use crate::cmd::ctl::confirm::{cluster_name, confirm, is_interactive};
use crate::cmd::ctl::session::{Context, Session};
use crate::cmd::selection::{Keys, check_write};
use crate::cmd::{Error, Exit};
use crate::ops::edit::Written;
use crate::pb::etcdserverpb::DeleteRangeResponse;

/// Keys that the user has agreed to delete, or that need no question. Only [`ask`] constructs it.
struct Confirmed(Found);

pub(super) fn run(
    args: &DelArgs,
    selector: &Selector,
    pattern: Option<&Pattern>,
    undo: Option<&Undo>,
    session: &Session,
    context: &mut Context,
) -> Result<(), Error> {
    let source = &session.source(selector, 0)?;
    let checked = check_write(selector, &[Keys::Live(source)])?;
    let scan = Scan { args, selector, pattern, source, session, _checked: checked };
    if args.dry_run {
        return scan.list(&mut context.out);
    }
    let found = scan.find()?;
    let confirmed = ask(&scan, found)?;
    delete(&scan, confirmed, undo, context)
}

/// On a terminal, asks before more than one key is deleted, or if a volume is at risk.
fn ask(scan: &Scan<'_>, found: Found) -> Result<Confirmed, Error> {
    let is_risky = found.keys > 1 || found.endangers_volumes;
    if !is_risky || scan.args.yes || !is_interactive() {
        scan.args.warn_and_wait();
    } else if !confirm(&question(scan, &found))? {
        return Err(Error::with(Exit::Interrupted, "nothing was deleted"));
    }
    Ok(Confirmed(found))
}

/// Names the selection, the cluster and the first keys.
fn question(scan: &Scan<'_>, found: &Found) -> String {
    let Scan { selector, pattern, session, .. } = scan;
    let scope = if selector.is_all() { String::new() } else { format!(" of the {selector}") };
    let filter = pattern.map(|it| format!(" that match '{}'", it.text)).unwrap_or_default();
    let caution = if selector.objects().is_set() {
        "This skips finalizers. Deleting a claim can make Kubernetes erase its volume.\n"
    } else {
        ""
    };
    format!(
        "Keys{scope}{filter} on {}:{}\n{caution}Delete {}?",
        cluster_name(session),
        found.preview,
        count(found.keys, "key")
    )
}

/// Deletes the targets. Prints the result, and the undo of what was deleted even after a failure.
fn delete(
    scan: &Scan<'_>,
    Confirmed(found): Confirmed,
    undo: Option<&Undo>,
    context: &mut Context,
) -> Result<(), Error> {
    let Scan { args, source, session, .. } = scan;
    let mut written = Written::default();
    let mut all = DeleteRangeResponse { header: Some(source.header()), ..Default::default() };
    let result = match &found.targets {
        Targets::Keys(pairs) => {
            matching::delete(pairs, args.prev_kv, &mut all, &mut written, session)
        }
        Targets::Ranges(scopes) => {
            let client = session.client_with_timeout();
            let deletion = ranges::delete(scopes, args.prev_kv, &mut all, &mut written, &client);
            session.run(deletion).map(|()| 0)
        }
    };
    let skipped = match result {
        Ok(skipped) => skipped,
        Err(failure) => {
            if let Some(undo) = undo {
                undo.print_partial(&written);
            }
            return Err(describe_progress(failure, all.deleted, found.keys, &written));
        }
    };
    context.show(&session.output, &all)?;
    context.out.flush()?;
    if let Some(undo) = undo.filter(|_| all.deleted > 0) {
        undo.print(&written);
    }
    if skipped > 0 {
        return Err(Error::with(Exit::Conflict, format!("skipped {}", count(skipped, "key"))));
    }
    Ok(())
}

/// Adds to a failure how far the deletion got.
fn describe_progress(mut failure: Error, deleted: i64, keys: u64, written: &Written) -> Error {
    if deleted > 0 {
        failure = failure.hint(format!(
            "{deleted} of {keys} keys were deleted; run the command again for the rest"
        ));
    }
    if let Some(revision) = written.in_doubt_after {
        failure = failure.hint(format!(
            "the failed request may have deleted keys; `ekctl history --since-rev {}` lists them",
            revision + 1
        ));
    }
    failure
}
