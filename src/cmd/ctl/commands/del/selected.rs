//! `del` with `--namespace` or `--resource`, which deletes one range per resource.

use std::io::Write;

use super::DelArgs;
use crate::analysis::{Fetch, NO_PROGRESS, Scope, Selector, Source};
use crate::client::prefix_end;
use crate::cmd::Exit;
use crate::cmd::analysis::{Coverage, count, escape, note};
use crate::cmd::ctl::confirm::{PREVIEW_KEYS, cluster_name, confirm, is_interactive, preview};
use crate::cmd::ctl::failure::Failure;
use crate::cmd::ctl::session::{Context, Session};
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::response_op::Response;
use crate::pb::etcdserverpb::{DeleteRangeRequest, DeleteRangeResponse, RequestOp, TxnRequest};

/// etcd's default `--max-txn-ops`.
const MAX_RANGES: usize = 128;

pub(super) fn run(
    args: &DelArgs,
    selector: &Selector,
    session: &Session,
    context: &mut Context,
) -> Result<(), Failure> {
    let explain = |error| session.explain_read(error, selector);
    let source = session.source(selector, 0)?;
    let coverage = Coverage::new(selector);
    let mut scopes: Vec<Scope> = Vec::new();
    let mut first = Vec::new();
    let mut keys = 0;
    for pair in source.scan(selector, Fetch::Keys, NO_PROGRESS).map_err(explain)? {
        let key = pair.map_err(explain)?.key;
        coverage.add(&key);
        keys += 1;
        if !scopes.last().is_some_and(|scope| scope.contains(&key)) {
            scopes.push(selector.exact_scope_of(&key));
        }
        if args.dry_run {
            context.out.write_all(&[&key[..], b"\n"].concat())?;
        } else if first.len() < PREVIEW_KEYS {
            first.push(escape(&key));
        }
    }
    context.out.flush()?;
    coverage.warn();
    if args.dry_run {
        note(format_args!("{} would be deleted", count(keys, "key")));
        return Ok(());
    }
    if keys > 1 && !args.yes && is_interactive() {
        let question = format!(
            "Keys of the {selector} on {}:{}\n\
             This skips finalizers. Deleting a claim can make Kubernetes erase its volume.\n\
             Delete {keys} keys?",
            cluster_name(session),
            preview(first.into_iter(), keys)
        );
        if !confirm(&question)? {
            return Err(Failure::with(Exit::Interrupted, "nothing was deleted"));
        }
    }
    let mut all = DeleteRangeResponse { header: Some(source.header()), ..Default::default() };
    for batch in scopes.chunks(MAX_RANGES) {
        delete(batch, args.prev_kv, &mut all, session).map_err(|failure| match all.deleted {
            0 => failure,
            done => failure.hint(
                session.voice,
                &format!("{done} of {keys} keys were deleted; run the command again for the rest"),
            ),
        })?;
    }
    context.show(&session.look, &all)
}

/// Deletes `scopes` in one transaction, and adds the result to `all`.
fn delete(
    scopes: &[Scope],
    prev_kv: bool,
    all: &mut DeleteRangeResponse,
    session: &Session,
) -> Result<(), Failure> {
    let operation = |scope: &Scope| {
        let range_end = match scope {
            Scope::Key(_) => Vec::new(),
            Scope::Prefix(prefix) => prefix_end(prefix).to_vec(),
        };
        let key = scope.start().to_vec().into();
        let range = DeleteRangeRequest { key, range_end: range_end.into(), prev_kv };
        RequestOp { request: Some(Request::RequestDeleteRange(range)) }
    };
    let txn = TxnRequest { success: scopes.iter().map(operation).collect(), ..Default::default() };
    let reply = session.block_on(session.call("KV/Txn", session.patient().txn(txn)))?;
    all.header = reply.header;
    for response in reply.responses {
        if let Some(Response::ResponseDeleteRange(range)) = response.response {
            all.deleted += range.deleted;
            all.prev_kvs.extend(range.prev_kvs);
        }
    }
    Ok(())
}
