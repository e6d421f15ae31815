//! `del` of one key or one range: asks, and then deletes with a single request.

use std::io::Write;
use std::os::unix::ffi::OsStrExt;

use super::dry_run::KeyList;
use super::{DelArgs, Deletion};
use crate::base::go::flags::quoted;
use crate::base::text;
use crate::client::Client;
use crate::cmd::Error;
use crate::cmd::analysis::{escape, get_hints};
use crate::cmd::ctl::bulk::{
    BulkInterrupt, BulkKind, BulkTally, EarlierRuns, Ending, UndoCommand, add_volumes,
};
use crate::cmd::ctl::conditional;
use crate::cmd::ctl::confirm::{PREVIEW_KEYS, cluster_name, preview};
use crate::cmd::ctl::findings::{Approved, Consent, Findings};
use crate::cmd::ctl::session::{CtlContext, CtlSession};
use crate::keys::analysis::KeySelector;
use crate::ops::edit::{VolumesAtRisk, WrittenRevisions};
use crate::pb::errors;
use crate::pb::etcdserverpb::{
    DeleteRangeRequest, DeleteRangeResponse, RangeRequest, RangeResponse,
};

pub(super) fn run(
    args: &DelArgs,
    Deletion { selector, condition, .. }: &Deletion,
    request: DeleteRangeRequest,
    session: &CtlSession,
    context: &mut CtlContext,
) -> Result<(), Error> {
    let client = session.client_with_timeout();
    let range = [&request.key[..], &request.range_end];
    let volumes = VolumesAtRisk::of_range(&client, &session.runtime, selector.root(), range);
    let mut findings = Findings::default();
    add_volumes(&volumes.map_err(|error| session.explain(error))?, &mut findings);
    if args.dry_run {
        if let Some(condition) = condition {
            conditional::check(&request.key, condition, &client, session)?;
        }
        session.block_on(list_keys(&request, &client, session, context))?;
        findings.print();
        return Ok(());
    }
    let approved = decide(args, &request, findings, &client, session)?;
    if !request.range_end.is_empty() {
        return delete_range(args, selector, request, approved, session, context);
    }
    let response = match condition {
        None => session.run(client.delete_range(request))?,
        Some(condition) => conditional::delete(request, condition, &client, session)?,
    };
    show(args, &response, session, context)
}

/// On a terminal, asks before more than one key is deleted, or if a volume is at risk.
fn decide(
    args: &DelArgs,
    request: &DeleteRangeRequest,
    mut findings: Findings,
    client: &Client,
    session: &CtlSession,
) -> Result<Approved, Error> {
    let Consent { yes, can_ask, .. } = args.consent();
    let is_range = !request.range_end.is_empty();
    let mut first = RangeResponse::default();
    if is_range && can_ask && !yes {
        let limit = PREVIEW_KEYS as i64;
        let read = RangeRequest { keys_only: true, limit, ..range_to_delete(request) };
        first = session.run(client.range(read))?;
        findings.ask_if(first.count > 1);
    }
    // Assume `--yes` for a script that names one key, because it has plainly asked to delete it.
    let consent = Consent { yes: yes || (!is_range && !can_ask), ..args.consent() };
    args.decide(findings, consent, || Ok(question(args, &first, session)))
}

/// Deletes a range, and prints the undo even if the outcome is unknown.
fn delete_range(
    args: &DelArgs,
    selector: &KeySelector,
    request: DeleteRangeRequest,
    _: Approved,
    session: &CtlSession,
    context: &mut CtlContext,
) -> Result<(), Error> {
    let client = &session.client_with_timeout();
    let undo = UndoCommand::new(selector, &args.keys.objects, context);
    let read_at = current_revision(&request, client, session)?;
    let interrupt = BulkInterrupt::listen(session)?;
    let mut written = WrittenRevisions::default();
    let mut response = DeleteRangeResponse::default();
    let sent = interrupt.run(async {
        let deletion = client.delete_range(request);
        response = match read_at {
            Some(revision) => written.send(revision, deletion).await?,
            None => deletion.await?,
        };
        Ok(())
    });
    if response.deleted > 0 {
        written.add(response.header.unwrap_or_default().revision);
    }
    let ending = Ending {
        session,
        interrupt: &interrupt,
        kind: BulkKind::Deletion,
        undo: &undo,
        keep_after: None,
        earlier_runs: &EarlierRuns::default(),
        read_at,
        written: &written,
        tally: BulkTally { done: response.deleted.unsigned_abs(), total: None },
    };
    let result = sent.and_then(|sent| sent.map_err(|error| session.explain_request(error)));
    ending.report(result, || show(args, &response, session, context))
}

/// Returns `None` if the user may only write the keys.
fn current_revision(
    request: &DeleteRangeRequest,
    client: &Client,
    session: &CtlSession,
) -> Result<Option<i64>, Error> {
    let read = RangeRequest { count_only: true, ..RangeRequest::new(&request.key) };
    match session.block_on(client.range(read)) {
        Ok(reply) => Ok(reply.header.map(|header| header.revision)),
        Err(error) if error.is(errors::PERMISSION_DENIED) => Ok(None),
        Err(error) => Err(session.explain_request(error)),
    }
}

/// Prints the result, and a hint about a pattern that matched nothing.
fn show(
    args: &DelArgs,
    response: &DeleteRangeResponse,
    session: &CtlSession,
    context: &mut CtlContext,
) -> Result<(), Error> {
    context.show(&session.output, response)?;
    context.out.flush()?;
    let key = args.args[0].as_bytes();
    if response.deleted == 0 && key.contains(&b'*') && context.out.is_terminal() {
        get_hints::not_found(key, false);
    }
    Ok(())
}

fn range_to_delete(request: &DeleteRangeRequest) -> RangeRequest {
    let key = request.key.clone();
    let range_end = request.range_end.clone();
    RangeRequest { key, range_end, ..Default::default() }
}

async fn list_keys(
    request: &DeleteRangeRequest,
    client: &Client,
    session: &CtlSession,
    context: &mut CtlContext,
) -> Result<(), Error> {
    let keys = RangeRequest { keys_only: true, ..range_to_delete(request) };
    let mut pages = client.pages(keys, None).expect("the range is in ascending key order");
    let mut list = KeyList::new(session.output.format);
    while let Some(page) = session.run_async(pages.next()).await? {
        for pair in &page.kvs {
            list.write_key(&pair.key, &mut context.out)?;
        }
    }
    Ok(list.finish(&mut context.out)?)
}

/// Names the range, the cluster and the first keys.
fn question(args: &DelArgs, first: &RangeResponse, session: &CtlSession) -> String {
    let key = quoted(args.args[0].as_bytes());
    let range = match args.args.get(1) {
        Some(end) => format!("from {key} up to {}", quoted(end.as_bytes())),
        None if args.prefix => format!("with prefix {key}"),
        None if args.from_key => format!("from {key} to the end"),
        None => return format!("Delete key {key} on {}?", cluster_name(session)),
    };
    let count = first.count.unsigned_abs();
    let keys = preview(first.kvs.iter().map(|pair| escape(&pair.key)), count);
    let total = text::count(count, "key");
    format!("Keys {range} on {}:{keys}\nDelete {total}?", cluster_name(session))
}
