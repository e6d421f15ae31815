//! `del` with a selection flag or `--match`: scans the keys, asks, and then deletes.

use std::io::Write;

use super::scan::{Found, Scan, Targets};
use super::{DelArgs, Deletion, matching, ranges};
use crate::cmd::analysis::count;
use crate::cmd::ctl::bulk::{
    BulkInterrupt, BulkKind, BulkTally, EarlierRuns, Ending, UndoCommand, check_keep_after,
};
use crate::cmd::ctl::confirm::cluster_name;
use crate::cmd::ctl::findings::{Approved, Findings};
use crate::cmd::ctl::session::{CtlContext, CtlSession};
use crate::cmd::selection::CandidateKeys;
use crate::cmd::{Error, Exit};
use crate::keys::analysis::Recording;
use crate::ops::edit::EditWriter;
use crate::pb::etcdserverpb::DeleteRangeResponse;

pub(super) fn run(
    args: &DelArgs,
    Deletion { selector, pattern, .. }: &Deletion,
    session: &CtlSession,
    context: &mut CtlContext,
) -> Result<(), Error> {
    let source = &session.source(selector, 0)?;
    if let Some(revision) = args.keep_after {
        check_keep_after(revision, source.header().revision)?;
    }
    let recording = &Recording::new(selector);
    let checked = args.keys.patterns.check(selector, &[CandidateKeys::Recorded(source, recording)]);
    let mistakes = checked.map_err(|error| session.explain_read(error, selector))?;
    let scan = Scan { args, selector, pattern: pattern.as_ref(), source, recording, session };
    if args.dry_run {
        mistakes.reject()?;
        return scan.list(&mut context.out);
    }
    let mut findings = Findings::of_selection(mistakes);
    let found = scan.find(&mut findings)?;
    findings.ask_if(needs_question(args, &found));
    let approved = args.decide(findings, args.consent(), || Ok(question(&scan, &found)))?;
    delete(&scan, &found, approved, context)
}

/// Returns whether to ask even if the deletion has no risk.
fn needs_question(args: &DelArgs, found: &Found) -> bool {
    match found.keys {
        0 => false,
        // Ask about a single key only if an argument follows `--exclude`, because it may be meant
        // as another exclusion.
        1 => args.args.iter().any(|word| args.keys.patterns.follows_exclusion(word)),
        _ => true,
    }
}

/// Names the selection, the cluster and the first keys.
fn question(scan: &Scan<'_>, found: &Found) -> String {
    let Scan { selector, pattern, session, .. } = scan;
    let scope = if selector.is_all() { String::new() } else { format!(" of the {selector}") };
    let filter = match pattern {
        Some(pattern) => format!(" that match '{}'", pattern.text),
        None => String::new(),
    };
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

/// Deletes the targets, and reports how that ended.
fn delete(
    scan: &Scan<'_>,
    found: &Found,
    _: Approved,
    context: &mut CtlContext,
) -> Result<(), Error> {
    let Scan { args, selector, source, session, .. } = scan;
    let undo = UndoCommand::new(selector, &args.keys.objects, context);
    let read_at = source.header().revision;
    let earlier_runs = find_earlier_runs(scan, read_at);
    let interrupt = BulkInterrupt::listen(session)?;
    let client = session.client_with_timeout();
    let mut writer = EditWriter::new(&client).until(&interrupt.must_stop);
    let mut response = DeleteRangeResponse { header: Some(source.header()), ..Default::default() };
    let mut skipped = found.kept;
    let prev_kv = args.prev_kv;
    let sent = interrupt.run(async {
        match &found.targets {
            Targets::Keys(pairs) => {
                matching::delete(pairs, prev_kv, &mut response, &mut skipped, &mut writer).await
            }
            Targets::Ranges(scopes) => {
                ranges::delete(scopes, prev_kv, &mut response, &mut writer, &client).await
            }
        }
    });

    let ending = Ending {
        session,
        interrupt: &interrupt,
        kind: BulkKind::Deletion,
        undo: &undo,
        keep_after: args.keep_after,
        earlier_runs: &earlier_runs,
        read_at: Some(read_at),
        written: &writer.written,
        tally: BulkTally { done: response.deleted.unsigned_abs(), total: Some(found.keys) },
    };
    let result = match sent {
        Ok(Ok(())) => Ok(()),
        Ok(Err(error)) => Err(session.explain_request(error)),
        Err(interruption) => Err(interruption),
    };
    ending.report(result, || {
        context.show(&session.output, &response)?;
        Ok(context.out.flush()?)
    })?;
    if skipped > 0 {
        return Err(Error::with(Exit::Conflict, format!("skipped {}", count(skipped, "key"))));
    }
    Ok(())
}

/// Returns what earlier runs have deleted, if `--keep-after` resumes one.
fn find_earlier_runs(scan: &Scan<'_>, read_at: i64) -> EarlierRuns {
    let Some(start) = scan.args.keep_after else { return EarlierRuns::default() };
    let matches = |key: &[u8]| scan.pattern.is_none_or(|pattern| pattern.selects(key));
    EarlierRuns::of_deletion(scan.session, scan.selector, [start, read_at], &matches)
}
