//! `get` with `--deleted` or a selection flag, which takes more than one range request.

use crate::client::prefix_end;
use crate::cmd::Error;
use crate::cmd::analysis::Get;
use crate::cmd::ctl::long_replay::FOR_GET;
use crate::cmd::ctl::session::{CtlContext, CtlSession};
use crate::cmd::output::OutputOptions;
use crate::inspect::GetRequest;
use crate::keys::analysis::KeySelector;
use crate::ops::analysis::ClusterSource;
use crate::pb::etcdserverpb::RangeRequest;
use crate::store::{End, KeyRange};

/// Prints the keys of `selector`, or else of `range`. Returns whether any was found.
pub(super) fn show(
    range: &RangeRequest,
    selector: Option<KeySelector>,
    deleted: bool,
    output: OutputOptions,
    session: &CtlSession,
    context: &mut CtlContext,
) -> Result<bool, Error> {
    let selector = &selector.unwrap_or_else(|| enclosing(range));
    let explain = |error| session.explain_read(error, selector);
    let serializable = range.serializable && !deleted;
    let source = ClusterSource::open_with(
        session.client_with_timeout(),
        &session.runtime,
        selector,
        range.revision,
        serializable,
    )
    .map_err(explain)?
    .on_long_replay(FOR_GET);
    let printer = context.kubernetes.as_ref();
    let get =
        Get { selector, request: &GetRequest::of(range), header: source.header(), output, printer };
    let write = if deleted { Get::write_deleted } else { Get::write_live };
    write(&get, &source, &mut context.out).map_err(explain)
}

/// Returns the key or the longest prefix that contains the range. The user must be able to read it.
fn enclosing(RangeRequest { key, range_end, .. }: &RangeRequest) -> KeySelector {
    let end = KeyRange::new(key, range_end).end;
    if end == End::One {
        return KeySelector::key(key);
    }
    let covers = |prefix: &&[u8]| match (KeyRange::new(prefix, &prefix_end(prefix)).end, end) {
        (End::Before(limit), End::Before(end)) => end <= limit,
        (limit, _) => limit == End::Open,
    };
    let mut prefixes = (1..=key.len()).rev().map(|length| &key[..length]);
    KeySelector::prefix(prefixes.find(covers).unwrap_or_default())
}
