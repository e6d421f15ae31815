//! `get --deleted`: shows deleted keys with their last values.

use std::io;

use crate::analysis::{NO_PROGRESS, Selector, Source};
use crate::client::prefix_end;
use crate::cmd::analysis::deleted::{DeletedView, warn_compacted};
use crate::cmd::ctl::failure::Failure;
use crate::cmd::ctl::session::{Context, Session, complain};
use crate::cmd::output::Look;
use crate::inspect::analysis::{DeletedKey, DeletedKeys, arrange};
use crate::inspect::{Between, GetRequest, Keys, Order, SortBy};
use crate::pb::etcdserverpb::RangeRequest;
use crate::pb::etcdserverpb::range_request::{SortOrder, SortTarget};
use crate::store::{End, KeyRange};

pub(super) fn show(
    range: &RangeRequest,
    look: &Look,
    session: &Session,
    context: &mut Context,
) -> Result<(), Failure> {
    look.allows::<DeletedView<'_, usize>>()?;
    let (request, selector) = (&request(range), enclosing(range));
    let source = session.source(&selector, range.revision)?;
    let deletions = source.deleted(&selector, NO_PROGRESS)?;
    let (mut pairs, mut keys) = (Vec::new(), Vec::new());
    for deletion in deletions.keys {
        let deletion = deletion?;
        if request.keys.contain(&deletion.last.pair.key) {
            let deleted_revision = deletion.deleted_revision;
            keys.push(DeletedKey {
                last_value: pairs.len(),
                deleted_revision,
                outcome_unknown: false,
            });
            pairs.push(deletion.last.pair);
        }
    }
    let all = DeletedKeys { count: keys.len(), keys, more: false, compacted: deletions.compacted };
    let load = &|index: &usize| io::Result::Ok(pairs[*index].clone());
    let found = arrange(all, request, load)?;
    warn_compacted(&found, 0);
    if found.count == 0 {
        complain(
            "note: found no deleted keys; those deleted before the last compaction need a backup\n",
        );
    }
    let printer = context.kubernetes.as_ref();
    let view = DeletedView { revision: source.current_revision(), load, request, found, printer };
    Ok(look.show(&view, &mut context.out)?)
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
