//! Watches the selected keys, and reports their changes to the key browser.
//!
//! A watch reconnects silently, so a lack of events does not show that the cluster is reachable.
//! The feed therefore makes a linearizable read each second, as a heartbeat. The revision of that
//! read also shows whether events arrive late.

use std::time::Duration;

use futures_util::future::select_all;
use tokio::time::{Instant, sleep_until};

use crate::client::{Client, Watcher};
use crate::keys::analysis::KeySelector;
use crate::keys::analysis::browse::{KeyChange, Update};
use crate::ops::analysis::AnalysisError;
use crate::ops::analysis::replay::watch_of;
use crate::ops::analysis::scan::range_of;
use crate::pb::etcdserverpb::RangeRequest;
use crate::pb::mvccpb::event::EventType;

const HEARTBEAT: Duration = Duration::from_secs(1);
/// The watches restart at the current revision once events are late for this many heartbeats in a
/// row.
const MAX_LATE_HEARTBEATS: u32 = 10;

pub(super) struct Feed<'a> {
    client: Client,
    selector: &'a KeySelector,
    /// One watcher per scope. If the list is empty, the next heartbeat creates the watchers.
    watchers: Vec<Watcher>,
    heartbeat_at: Instant,
    /// The cluster's revision at the last heartbeat.
    revision: i64,
    /// The cluster's revision one heartbeat earlier. An event at or below this revision is late.
    overdue: i64,
    is_late: bool,
    late_heartbeats: u32,
}

impl<'a> Feed<'a> {
    pub(super) fn new(client: &Client, selector: &'a KeySelector) -> Self {
        Self {
            client: client.require_leader(true),
            selector,
            watchers: Vec::new(),
            heartbeat_at: Instant::now(),
            revision: 0,
            overdue: 0,
            is_late: false,
            late_heartbeats: 0,
        }
    }

    /// Returns the next update. Any failure restarts the feed. One such failure is a watch that
    /// etcd canceled because its unread events were compacted.
    pub(super) async fn next(&mut self) -> Update {
        self.try_next().await.unwrap_or_else(|error| {
            self.watchers.clear();
            self.heartbeat_at = Instant::now() + HEARTBEAT;
            Update::Lost(error.to_string())
        })
    }

    async fn try_next(&mut self) -> Result<Update, AnalysisError> {
        if self.watchers.is_empty() {
            sleep_until(self.heartbeat_at).await;
            return self.heartbeat().await;
        }
        // `select_all` picks the first ready watcher, so rotate the list to avoid starvation.
        self.watchers.rotate_left(1);
        let responses =
            select_all(self.watchers.iter_mut().map(|watcher| Box::pin(watcher.next())));
        let response = tokio::select! {
            biased;
            () = sleep_until(self.heartbeat_at) => None,
            (response, ..) = responses => Some(response?.ok_or(AnalysisError::WatchClosed)?),
        };
        let Some(response) = response else { return self.heartbeat().await };
        let mut changes = Vec::new();
        for event in response.events {
            let deleted = event.r#type() == EventType::Delete;
            let pair = event.kv.unwrap_or_default();
            self.is_late |= pair.mod_revision <= self.overdue;
            if self.selector.contains(&pair.key) {
                changes.push(KeyChange { key: pair.key.to_vec(), deleted });
            }
        }
        Ok(Update::Changes(changes))
    }

    async fn heartbeat(&mut self) -> Result<Update, AnalysisError> {
        let key = self.selector.scopes().first().map_or("\0".into(), |scope| range_of(scope).key);
        let request = RangeRequest { key, count_only: true, ..RangeRequest::default() };
        let revision = self.client.range(request).await?.header.unwrap_or_default().revision;
        self.heartbeat_at = Instant::now() + HEARTBEAT;
        let behind = std::mem::take(&mut self.is_late);
        self.late_heartbeats = if behind { self.late_heartbeats + 1 } else { 0 };
        let was_restored = revision < self.revision;
        self.overdue = std::mem::replace(&mut self.revision, revision);
        if !self.watchers.is_empty() && !was_restored && self.late_heartbeats < MAX_LATE_HEARTBEATS
        {
            return Ok(Update::Alive { revision, behind });
        }
        self.watchers.clear();
        (self.overdue, self.late_heartbeats) = (0, 0);
        for scope in self.selector.scopes() {
            self.watchers.push(self.client.watch(watch_of(scope, revision + 1)).await?);
        }
        Ok(Update::Reset { revision })
    }
}
