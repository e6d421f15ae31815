//! An in-process watch on the runtime's hub.

use std::future::poll_fn;
use std::task::Poll;

use bytes::{Bytes, BytesMut};
use prost::Message as _;

use crate::pb::etcdserverpb::{WatchCreateRequest, WatchResponse};
use crate::pb::mvccpb::event::EventType;
use crate::pb::mvccpb::{Event, KeyValue};
use crate::server::net::context::Local;
use crate::server::watch::StreamId;

/// A watch that closes on drop. The caller must have checked read permission for its range.
pub(super) struct Watcher<'a> {
    local: &'a Local,
    stream: StreamId,
    events: std::vec::IntoIter<Event>,
}

impl<'a> Watcher<'a> {
    /// Watches the changes made after `revision`.
    pub(super) fn after(local: &'a Local, revision: i64, key: Bytes, range_end: Bytes) -> Self {
        let request = WatchCreateRequest {
            key,
            range_end,
            start_revision: revision + 1,
            ..Default::default()
        };
        let stream = local.watching.open();
        local.watching.hub().create(stream, &request, &local.node.view());
        Self { local, stream, events: Vec::new().into_iter() }
    }

    /// Waits for the next put.
    ///
    /// Returns `None` after a deletion, or if compaction removed events. The caller must then
    /// read the keys again.
    pub(super) async fn next_put(&mut self) -> Option<KeyValue> {
        loop {
            if let Some(event) = self.events.next() {
                let is_put = event.r#type == EventType::Put as i32;
                return if is_put { event.kv } else { None };
            }
            let response = poll_fn(|cx| {
                let next = self.local.watching.hub().next(self.stream, cx.waker());
                next.map_or(Poll::Pending, Poll::Ready)
            });
            let mut encoded = BytesMut::new();
            response.await.encode(&mut encoded);
            let response = WatchResponse::decode(encoded).expect("the hub encodes valid responses");
            if response.canceled {
                return None;
            }
            self.events = response.events.into_iter();
        }
    }
}

impl Drop for Watcher<'_> {
    fn drop(&mut self) {
        self.local.watching.close(self.stream);
    }
}
