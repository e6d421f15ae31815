//! The watchers that replay one range on one stream.

use std::collections::BTreeMap;
use std::future::poll_fn;
use std::mem;
use std::task::Poll;

use futures_util::StreamExt;

use super::lookahead::{Batch, HelperUsage, Lookahead, WatcherId};
use crate::client::{WatchError, Watcher};
use crate::pb::etcdserverpb::{WatchCreateRequest, WatchResponse};

/// What a group has received.
pub(super) enum Received {
    /// The next events of the range, in order. There are none if a helper's events must wait.
    Events(WatchResponse),
    /// The first watcher got a progress notification with this revision.
    Progress(i64),
    /// The helpers cannot go on. One new watch must continue after the last event.
    Interrupted,
    Closed,
}

/// Carries out the decisions of a [`Lookahead`], so that its watchers look like one.
pub(super) struct WatchGroup<'a> {
    request: WatchCreateRequest,
    lookahead: Lookahead<'a>,
    /// Never empty.
    watchers: BTreeMap<WatcherId, Watcher>,
    /// The bytes that have arrived since the last batch.
    traffic: usize,
}

impl<'a> WatchGroup<'a> {
    /// Begins with the watcher of `request`. No helper starts after the revision `end`.
    pub(super) fn new(
        request: WatchCreateRequest,
        watcher: Watcher,
        end: i64,
        usage: &'a HelperUsage,
    ) -> Self {
        let start = request.start_revision;
        let lookahead = Lookahead::new(start, end, usage);
        Self { request, lookahead, watchers: BTreeMap::from([(start, watcher)]), traffic: 0 }
    }

    pub(super) fn forgo_helpers(&mut self) {
        self.lookahead.stop();
    }

    /// Returns the watcher whose events are next.
    pub(super) fn first(&self) -> &Watcher {
        self.watchers.values().next().expect("the first watcher is canceled only for another")
    }

    /// Returns the number of bytes that have arrived since the last call or the last batch.
    pub(super) fn take_received_bytes(&mut self) -> usize {
        let bytes = self.first().take_received_bytes();
        self.traffic += bytes;
        bytes
    }

    /// Waits for the next message of any watcher. This method is cancel safe.
    pub(super) async fn next(&mut self) -> Result<Received, WatchError> {
        loop {
            let (id, message) = self.next_message().await;
            let is_first = self.watchers.keys().next() == Some(&id);
            let response = match message {
                None => return Ok(Received::Closed),
                Some(Ok(response)) => response,
                // The first watcher may be past the compaction, but this stream is of no use:
                // etcd answers no progress request while it has a compacted watcher.
                Some(Err(WatchError::Compacted { .. })) if !is_first => {
                    return Ok(Received::Interrupted);
                }
                // A token can expire after the first watcher was created.
                Some(Err(WatchError::Canceled { .. })) if !is_first => {
                    self.watchers.remove(&id);
                    self.lookahead.give_up(id);
                    continue;
                }
                Some(Err(error)) => return Err(error),
            };
            // A proxy can merge the watchers of one range, which skips batches. The stream can
            // also move to a proxy after a failure.
            if self.watchers[&id].is_proxied() {
                if self.watchers.len() > 1 {
                    return Ok(Received::Interrupted);
                }
                self.forgo_helpers();
            }
            if !response.events.is_empty() {
                return Ok(Received::Events(self.put_in_order(id, response)));
            }
            if is_first {
                return Ok(Received::Progress(response.header.unwrap_or_default().revision));
            }
        }
    }

    /// Prefers the later watchers, because an earlier one can be canceled once they have events.
    async fn next_message(&mut self) -> (WatcherId, Option<Result<WatchResponse, WatchError>>) {
        poll_fn(|context| {
            for (id, watcher) in self.watchers.iter_mut().rev() {
                if let Poll::Ready(message) = watcher.poll_next_unpin(context) {
                    return Poll::Ready((*id, message));
                }
            }
            Poll::Pending
        })
        .await
    }

    /// Replaces the events of a response with those that can be delivered now.
    fn put_in_order(&mut self, watcher: WatcherId, response: WatchResponse) -> WatchResponse {
        self.take_received_bytes();
        let actions = self.lookahead.receive(Batch {
            watcher,
            events: response.events,
            is_partial: response.fragment,
            traffic: mem::take(&mut self.traffic),
        });
        for id in actions.cancel {
            self.watchers.remove(&id);
        }
        for start_revision in actions.create {
            let request = WatchCreateRequest { start_revision, ..self.request.clone() };
            self.watchers.insert(start_revision, self.first().add_to_replay(request));
        }
        WatchResponse { events: actions.deliver, ..response }
    }
}
