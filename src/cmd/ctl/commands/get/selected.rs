//! `get` with `--deleted`, `--namespace` or `--resource`, which takes more than one range request.

use crate::analysis::Selector;
use crate::client::prefix_end;
use crate::cmd::Error;
use crate::cmd::analysis::Get;
use crate::cmd::analysis::deleted::DeletedView;
use crate::cmd::ctl::session::{Context, Session};
use crate::cmd::output::OutputOptions;
use crate::inspect::{Between, GetRequest, Keys, Order, SortBy};
use crate::ops::analysis::ClusterSource;
use crate::pb::etcdserverpb::RangeRequest;
use crate::pb::etcdserverpb::range_request::{SortOrder, SortTarget};
use crate::store::{End, KeyRange};

/// Prints the keys of `selector`, or else of `range`. Returns whether any was found.
pub(super) fn show(
    range: &RangeRequest,
    selector: Option<Selector>,
    deleted: bool,
    output: OutputOptions,
    session: &Session,
    context: &mut Context,
) -> Result<bool, Error> {
    if deleted {
        output.allows::<DeletedView<'_, usize>>()?;
    }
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
    .map_err(explain)?;
    let printer = context.kubernetes.as_ref();
    let get = Get { selector, request: &request(range), header: source.header(), output, printer };
    let write = if deleted { Get::write_deleted } else { Get::write_live };
    write(&get, &source, &mut context.out).map_err(explain)
}

/// Returns the key or the longest prefix that contains the range. The user must be able to read it.
fn enclosing(RangeRequest { key, range_end, .. }: &RangeRequest) -> Selector {
    let end = KeyRange::new(key, range_end).end;
    if end == End::One {
        return Selector::key(key);
    }
    let covers = |prefix: &&[u8]| match (KeyRange::new(prefix, &prefix_end(prefix)).end, end) {
        (End::Before(limit), End::Before(end)) => end <= limit,
        (limit, _) => limit == End::Open,
    };
    let mut prefixes = (1..=key.len()).rev().map(|length| &key[..length]);
    Selector::prefix(prefixes.find(covers).unwrap_or_default())
}

fn request(range: &RangeRequest) -> GetRequest {
    GetRequest {
        keys: Keys::of_request(&range.key, &range.range_end),
        revision: range.revision,
        limit: range.limit,
        sort_by: match range.sort_target() {
            SortTarget::Key => SortBy::Key,
            SortTarget::Version => SortBy::Version,
            SortTarget::Create => SortBy::Create,
            SortTarget::Mod => SortBy::Modified,
            SortTarget::Value => SortBy::Value,
        },
        order: match range.sort_order() {
            SortOrder::Descend => Order::Descending,
            SortOrder::None | SortOrder::Ascend => Order::Ascending,
        },
        keys_only: range.keys_only,
        count_only: range.count_only,
        created: Between { least: range.min_create_revision, most: range.max_create_revision },
        modified: Between { least: range.min_mod_revision, most: range.max_mod_revision },
    }
}
