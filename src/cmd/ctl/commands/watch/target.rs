//! The keys that one watch follows.

use crate::cmd::Error;
use crate::cmd::ctl::session::CtlSession;
use crate::cmd::selection::warn_empty;
use crate::keys::analysis::{Fetch, KeySelector, KeySource, NO_PROGRESS};
use crate::ops::analysis::{range_of, readable_scopes, scopes_to_watch};
use crate::pb::etcdserverpb::RangeRequest;

pub(super) struct WatchTarget {
    /// The ranges that hold the current keys.
    pub(super) reads: Vec<RangeRequest>,
    pub(super) watches: Vec<RangeRequest>,
    /// Narrows the ranges.
    pub(super) selector: Option<KeySelector>,
    /// The first revision to watch if there is no `--rev`. 0 leaves it to the server.
    pub(super) next_revision: i64,
}

impl WatchTarget {
    pub(super) fn range(key: Vec<u8>, end: Vec<u8>) -> Self {
        let range = RangeRequest { key: key.into(), range_end: end.into(), ..Default::default() };
        Self { reads: vec![range.clone()], watches: vec![range], selector: None, next_revision: 0 }
    }

    pub(super) fn selected(selector: KeySelector, session: &CtlSession) -> Result<Self, Error> {
        let source = session.source(&selector, 0)?;
        // Waiting for a new key is normal, but an empty namespace is often a mistyped one.
        if selector.objects().is_set() || selector.scopes().is_empty() {
            let first = source
                .scan(&selector, Fetch::Keys, NO_PROGRESS)
                .and_then(|mut it| it.next().transpose());
            if first.map_err(|error| session.explain_read(error, &selector))?.is_none() {
                warn_empty(&selector);
            }
        }
        let client = session.client_with_timeout();
        let reads = session.run(readable_scopes(&client, &selector))?;
        let watches = session.run(scopes_to_watch(&client, &reads))?;
        Ok(Self {
            reads: reads.iter().map(range_of).collect(),
            watches: watches.iter().map(range_of).collect(),
            selector: Some(selector),
            next_revision: source.revision() + 1,
        })
    }
}
