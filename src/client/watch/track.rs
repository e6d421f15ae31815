//! Tracks what one watcher has received, and where it resumes after a reconnect.
//!
//! `Track` keeps two revisions:
//!
//! - `floor`: an event below this revision is a duplicate and is dropped. Only events advance it.
//! - `resume`: the watch restarts at this revision after a reconnect. Events advance it, and so do
//!   progress notifications that are addressed to this watcher.
//!
//! A progress notification to the whole stream advances neither, because it can overtake events in
//! etcd releases older than 3.4.25 and 3.5.8. If the hub has ruled that out, it passes the
//! notification on as one that is addressed to this watcher.

use crate::pb::etcdserverpb::watch_create_request::FilterType;
use crate::pb::etcdserverpb::{WatchCreateRequest, WatchResponse};
use crate::pb::mvccpb::Event;

#[derive(Debug)]
pub(super) struct Track {
    request: WatchCreateRequest,
    floor: i64,
    resume: i64,
    created: bool,
    fragments: Vec<Event>,
    /// The size of `fragments` in bytes.
    held: usize,
    /// Whether the caller wants progress notifications. The client always asks the server for them.
    wants_progress: bool,
    /// Whether each complete revision is delivered without waiting for the last fragment.
    splits_responses: bool,
}

impl Track {
    /// `now` is the store's current revision. It is used only if `request` has no start revision.
    pub(super) fn new(mut request: WatchCreateRequest, now: Option<i64>) -> Self {
        let start = match (request.start_revision, now) {
            (0, Some(now)) => now + 1,
            (start, _) => start,
        };
        let wants_progress = request.progress_notify;
        // Progress notifications keep `resume` current while there are no events. Otherwise a
        // compaction could overtake `resume`, and the watch would fail at the next reconnect.
        request.progress_notify = true;
        Self {
            request,
            floor: start,
            resume: start,
            created: false,
            fragments: Vec::new(),
            held: 0,
            wants_progress,
            splits_responses: false,
        }
    }

    /// Delivers a large response in parts. The events of one revision still arrive together. Each
    /// part but the last has `fragment` set.
    pub(super) fn splitting_responses(self, splits_responses: bool) -> Self {
        Self { splits_responses, ..self }
    }

    pub(super) fn splits_responses(&self) -> bool {
        self.splits_responses
    }

    /// Returns whether the events can have values, which deletions lack.
    pub(super) fn receives_values(&self) -> bool {
        self.request.prev_kv || !self.request.filters.contains(&FilterType::Noput.into())
    }

    /// Returns the request that creates or resumes the watch.
    pub(super) fn create(&self) -> WatchCreateRequest {
        let mut request = self.request.clone();
        if self.created {
            request.start_revision = self.resume;
        }
        request
    }

    pub(super) fn was_created(&self) -> bool {
        self.created
    }

    pub(super) fn key(&self) -> &bytes::Bytes {
        &self.request.key
    }

    pub(super) fn resume(&self) -> i64 {
        self.resume
    }

    pub(super) fn created(&mut self, reply: &WatchResponse) {
        if !self.created && self.resume == 0 {
            // Resume at the header's revision, not after it, because the server may still send that
            // revision's events.
            self.resume = reply.header.as_ref().map_or(0, |header| header.revision);
        }
        self.created = true;
    }

    /// Discards incomplete fragments. The next stream sends the whole revision again.
    pub(super) fn broken(&mut self) {
        self.fragments.clear();
        self.held = 0;
    }

    /// Processes a reply of `size` bytes. Returns the reply to deliver, if any, and its size.
    ///
    /// `addressed_to_watch` is false for a progress notification to the whole stream.
    pub(super) fn take(
        &mut self,
        mut reply: WatchResponse,
        size: usize,
        addressed_to_watch: bool,
    ) -> Option<(WatchResponse, usize)> {
        if reply.events.is_empty() && !reply.fragment && self.fragments.is_empty() {
            let revision = reply.header.as_ref().map_or(0, |header| header.revision);
            if addressed_to_watch {
                // A replay ends at a progress notification. etcd sends none on request while a
                // watch starts at a future revision. `floor` drops the repeated events.
                let next =
                    if self.splits_responses { revision } else { revision.saturating_add(1) };
                // Never move back, because a lagging member can report a revision that the watch
                // has passed.
                self.resume = self.resume.max(next);
            }
            // Deliver periodic notifications only if the caller set `progress_notify`.
            return (!addressed_to_watch || self.wants_progress).then_some((reply, size));
        }
        let size = size + std::mem::take(&mut self.held);
        if !self.fragments.is_empty() {
            let mut events = std::mem::take(&mut self.fragments);
            events.append(&mut reply.events);
            reply.events = events;
        }
        if reply.fragment {
            // Hold back the newest revision, because it may continue in the next fragment.
            let newest = reply.events.last().map_or(0, revision);
            let complete = if self.splits_responses {
                reply.events.partition_point(|event| revision(event) < newest)
            } else {
                0
            };
            if complete == 0 {
                self.fragments = reply.events;
                self.held = size;
                return None;
            }
            self.fragments = reply.events.split_off(complete);
        }
        let floor = self.floor;
        reply.events.retain(|event| revision(event) >= floor);
        let last = reply.events.iter().map(revision).max()?;
        self.floor = last.saturating_add(1);
        self.resume = self.resume.max(self.floor);
        Some((reply, size))
    }
}

fn revision(event: &Event) -> i64 {
    event.kv.as_ref().map_or(0, |kv| kv.mod_revision)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pb::etcdserverpb::ResponseHeader;
    use crate::pb::mvccpb::KeyValue;

    fn reply(header: i64, revisions: &[i64], fragment: bool) -> WatchResponse {
        let event = |mod_revision: &i64| Event {
            kv: Some(KeyValue { mod_revision: *mod_revision, ..Default::default() }),
            ..Default::default()
        };
        WatchResponse {
            header: Some(ResponseHeader { revision: header, ..Default::default() }),
            events: revisions.iter().map(event).collect(),
            fragment,
            ..Default::default()
        }
    }

    fn track(start: i64, now: Option<i64>) -> Track {
        let request = WatchCreateRequest { start_revision: start, ..Default::default() };
        Track::new(request, now)
    }

    fn revisions(reply: Option<(WatchResponse, usize)>) -> Vec<i64> {
        reply.map(|(reply, _)| reply.events.iter().map(revision).collect()).unwrap_or_default()
    }

    #[test]
    fn watch_from_now_resumes_after_the_known_revision() {
        let mut track = track(0, Some(7));
        assert_eq!(track.create().start_revision, 0);
        track.created(&reply(9, &[], false));
        assert_eq!(track.create().start_revision, 8, "an event at 8 or 9 may be on its way");
        track.take(reply(9, &[9], false), 9, true);
        assert_eq!(track.create().start_revision, 10);
    }

    #[test]
    fn replay_resumes_at_no_future_revision_after_a_notification() {
        let mut track = track(5, None).splitting_responses(true);
        track.created(&reply(9, &[], false));
        track.take(reply(9, &[], false), 9, true);
        assert_eq!(track.create().start_revision, 9);
    }

    #[test]
    fn repeated_events_are_dropped_and_the_rest_kept() {
        let mut track = track(5, None);
        assert_eq!(revisions(track.take(reply(6, &[5, 6], false), 9, true)), [5, 6]);
        assert_eq!(revisions(track.take(reply(7, &[6, 7], false), 9, true)), [7]);
        assert_eq!(revisions(track.take(reply(7, &[7], false), 9, true)), [] as [i64; 0]);
    }

    #[test]
    fn split_response_keeps_each_revision_together() {
        let mut track = track(2, None).splitting_responses(true);
        assert_eq!(revisions(track.take(reply(9, &[2, 3], true), 9, true)), [2]);
        assert_eq!(revisions(track.take(reply(9, &[3], true), 9, true)), [] as [i64; 0]);
        assert_eq!(revisions(track.take(reply(9, &[3, 4], true), 9, true)), [3, 3, 3]);
        assert_eq!(track.resume(), 4);
        assert_eq!(revisions(track.take(reply(9, &[4, 5], false), 9, true)), [4, 4, 5]);
    }

    #[test]
    fn a_header_ahead_of_its_events_does_not_move_the_watch() {
        let mut track = track(1, None);
        track.created(&reply(5000, &[], false));
        track.take(reply(5000, &[1, 2], false), 9, true);
        assert_eq!(track.create().start_revision, 3);
    }

    #[test]
    fn only_own_progress_advances_the_resume_revision() {
        let mut track = track(10, None);
        track.created(&reply(20, &[], false));
        assert!(track.take(reply(20, &[], false), 9, true).is_none(), "nobody asked for it");
        assert_eq!(track.resume(), 21);
        track.take(reply(6, &[], false), 9, true);
        assert_eq!(track.resume(), 21);
        assert!(track.take(reply(30, &[], false), 9, false).is_some());
        assert_eq!(track.resume(), 21);
        // An event that the notification overtook is still delivered.
        assert_eq!(revisions(track.take(reply(31, &[29], false), 9, true)), [29]);
    }

    #[test]
    fn fragments_are_joined_and_lost_together() {
        let mut track = track(1, None);
        track.created(&reply(1, &[], false));
        assert!(track.take(reply(2, &[2, 2], true), 9, true).is_none());
        track.broken();
        assert_eq!(track.create().start_revision, 1);
        assert!(track.take(reply(2, &[2, 2], true), 9, true).is_none());
        let (whole, size) = track.take(reply(2, &[2], false), 9, true).unwrap();
        assert_eq!(size, 18, "discarded fragments are not counted");
        assert_eq!(revisions(Some((whole, size))), [2, 2, 2]);
        assert_eq!(track.take(reply(3, &[3], false), 9, true).unwrap().1, 9);
    }
}
