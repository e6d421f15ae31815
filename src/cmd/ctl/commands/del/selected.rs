//! `del` with a selection flag or `--match`.
//!
//! The command deletes one range per prefix or resource. With `--match`, `--glob` or `--exclude`,
//! it deletes single keys instead.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write;

use super::{DelArgs, KeyList, Pattern, Undo, matching};
use crate::analysis::{Fetch, NO_PROGRESS, ObjectFilter, Scope, Selector, Source, SourceError};
use crate::cmd::analysis::{count, escape};
use crate::cmd::ctl::bulk::{Group, warn_about_volumes};
use crate::cmd::ctl::confirm::{PREVIEW_KEYS, cluster_name, confirm, is_interactive};
use crate::cmd::ctl::session::{Context, Session};
use crate::cmd::output::warn;
use crate::cmd::selection::{Coverage, check_exclusions};
use crate::cmd::{Error, Exit};
use crate::ops::analysis::range_of;
use crate::ops::edit::{Exposure, Written};
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::response_op::Response;
use crate::pb::etcdserverpb::{
    DeleteRangeRequest, DeleteRangeResponse, RangeRequest, RequestOp, TxnRequest,
};

/// etcd's default `--max-txn-ops`.
const MAX_RANGES: usize = 128;

pub(super) fn run(
    args: &DelArgs,
    selector: &Selector,
    pattern: Option<&Pattern>,
    undo: Option<&Undo>,
    session: &Session,
    context: &mut Context,
) -> Result<(), Error> {
    let explain = |error| session.explain_read(error, selector);
    let source = session.source(selector, 0)?;
    let coverage = Coverage::new(selector);
    let mut scopes: Vec<Scope> = Vec::new();
    // The first key of each scope.
    let mut samples = Vec::new();
    let mut preview = Group::default();
    let mut keys = 0;
    let mut list = KeyList::new(session.output.format);
    let mut exposure = Exposure::default();
    let mut matches = Vec::new();
    let is_filtered = pattern.is_some() || !selector.patterns().is_empty();
    let has_objects = selector.objects().is_set();
    let needs_values = is_filtered && args.prev_kv && !args.dry_run;
    let fetch = if needs_values { Fetch::Values } else { Fetch::Keys };
    for pair in source.scan(selector, fetch, NO_PROGRESS).map_err(explain)? {
        let pair = pair.map_err(explain)?;
        coverage.add(&pair.key);
        if pattern.is_some_and(|pattern| !pattern.selects(&pair.key)) {
            continue;
        }
        if is_filtered && !args.dry_run {
            matches.push(matching::detach(&pair));
        }
        let key = pair.key;
        exposure.add(selector.root(), &key);
        keys += 1;
        if (has_objects || !is_filtered) && !scopes.last().is_some_and(|scope| scope.contains(&key))
        {
            scopes.push(selector.without_patterns().exact_scope_of(&key));
            samples.push(key.to_vec());
        }
        if args.dry_run {
            list.write_key(&key, &mut context.out)?;
        } else {
            preview.add_key(&key, selector.root(), PREVIEW_KEYS, || escape(&key));
        }
    }
    context.out.flush()?;
    coverage.warn();
    check_exclusions(selector, &[&source]);
    warn_shared_names(selector, &samples);
    // Only a prefix makes the selector guess a root. Only a range can delete too much.
    if has_objects
        && (args.prefix || !args.keys.prefixes.is_empty())
        && !is_filtered
        && let Some(key) = find_unselected(&source, selector, &scopes).map_err(explain)?
    {
        let text =
            format!("the Kubernetes root of {} is ambiguous, so nothing was deleted", escape(&key));
        return Err(Error::new(text).hint("set the root with --k8s-root"));
    }
    let volumes = exposure.read(&session.client_with_timeout(), &session.runtime);
    let volumes = volumes.map_err(|error| session.explain(error))?;
    warn_about_volumes(&volumes);
    if args.dry_run {
        return Ok(list.finish(&mut context.out)?);
    }
    if (keys > 1 || !volumes.is_empty()) && !args.yes && is_interactive() {
        let scope = if selector.is_all() { String::new() } else { format!(" of the {selector}") };
        let filter = pattern.map(|it| format!(" that match '{}'", it.text)).unwrap_or_default();
        let caution = if has_objects {
            "This skips finalizers. Deleting a claim can make Kubernetes erase its volume.\n"
        } else {
            ""
        };
        let question = format!(
            "Keys{scope}{filter} on {}:{}\n{caution}Delete {}?",
            cluster_name(session),
            preview.list(),
            count(keys, "key")
        );
        if !confirm(&question)? {
            return Err(Error::with(Exit::Interrupted, "nothing was deleted"));
        }
    } else {
        args.warn_and_wait();
    }
    let mut written = Written::default();
    let mut all = DeleteRangeResponse { header: Some(source.header()), ..Default::default() };
    let skipped = if is_filtered {
        matching::delete(&matches, args.prev_kv, &mut all, &mut written, session)
    } else {
        let mut batches = scopes.chunks(MAX_RANGES);
        batches
            .try_for_each(|batch| delete(batch, args.prev_kv, &mut all, &mut written, session))
            .map(|()| 0)
    };
    if let Some(undo) = undo.filter(|_| skipped.is_err()) {
        undo.print_partial(&written);
    }
    let skipped = skipped.map_err(|failure| match all.deleted {
        0 => failure,
        done => failure.hint(format!(
            "{done} of {keys} keys were deleted; run the command again for the rest"
        )),
    })?;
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

/// Warns if `--resource` matches resources of one name in several API groups.
fn warn_shared_names(selector: &Selector, keys: &[Vec<u8>]) {
    if selector.objects().resources.is_empty() {
        return;
    }
    let mut names: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for object in keys.iter().filter_map(|key| selector.root().parse(key)) {
        let resource = escape(object.resource);
        let name = match object.group {
            Some(group) => format!("{resource}.{}", escape(group)),
            None => resource.clone(),
        };
        names.entry(resource).or_default().insert(name);
    }
    for shared in names.into_values().filter(|shared| shared.len() > 1) {
        let shared = Vec::from_iter(shared).join(", ");
        warn(format_args!("--resource matches in several API groups: {shared}"));
    }
}

/// Returns a key that a range in `scopes` would delete although it is not selected.
fn find_unselected(
    source: &dyn Source,
    selector: &Selector,
    scopes: &[Scope],
) -> Result<Option<Vec<u8>>, SourceError> {
    let ranges = scopes.iter().filter(|scope| matches!(scope, Scope::Prefix(_)));
    let prefixes: Vec<_> = ranges.map(|scope| scope.start().to_vec()).collect();
    if prefixes.is_empty() {
        return Ok(None);
    }
    let covered = Selector::new(prefixes, Vec::new(), ObjectFilter::default());
    for pair in source.scan(&covered, Fetch::Keys, NO_PROGRESS)? {
        let key = pair?.key;
        if !selector.contains(&key) {
            return Ok(Some(key.to_vec()));
        }
    }
    Ok(None)
}

/// Deletes `scopes` in one transaction, and adds the result to `all`.
fn delete(
    scopes: &[Scope],
    prev_kv: bool,
    all: &mut DeleteRangeResponse,
    written: &mut Written,
    session: &Session,
) -> Result<(), Error> {
    let operation = |scope: &Scope| {
        let RangeRequest { key, range_end, .. } = range_of(scope);
        let range = DeleteRangeRequest { key, range_end, prev_kv };
        RequestOp { request: Some(Request::RequestDeleteRange(range)) }
    };
    let txn = TxnRequest { success: scopes.iter().map(operation).collect(), ..Default::default() };
    let reply = session.block_on(session.call("KV/Txn", session.client_with_timeout().txn(txn)))?;
    all.header = reply.header;
    for response in reply.responses {
        if let Some(Response::ResponseDeleteRange(range)) = response.response {
            if range.deleted > 0 {
                written.add(reply.header.unwrap_or_default().revision);
            }
            all.deleted += range.deleted;
            all.prev_kvs.extend(range.prev_kvs);
        }
    }
    Ok(())
}
