//! Tests the hub against etcd's watch rules, and against a model that lists every event.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::path::Path;
use std::sync::Arc;
use std::task::Waker;

use bytes::{Bytes, BytesMut};
use proptest::prelude::*;
use prost::Message;

use super::event::MemoryBudget;
use super::*;
use crate::base::disk::{InMemory, Open, Storage as _};
use crate::format::bolt::{Db, Options};
use crate::pb::etcdserverpb::{WatchCreateRequest, WatchResponse};
use crate::store::{self, KeyRange, LoadedStore, StoreView};

const LIMIT: usize = 4000;
const IDS: Ids = Ids { cluster: 7, member: 8, term: 2 };

/// An expected event: its main revision, its key, and its value unless it is a deletion.
type ModelEvent = (i64, Vec<u8>, Option<Vec<u8>>);

struct Fixture {
    storage: InMemory,
    loaded: LoadedStore,
    hub: Hub,
    events: Vec<ModelEvent>,
    /// The views that were published but not yet fed to the hub.
    views: Vec<Arc<StoreView>>,
}

impl Fixture {
    fn new(memory: usize) -> Self {
        let storage = InMemory::new();
        let options = Options { create: Some(0o600), reserve: 1 << 16, ..Options::default() };
        let db = Db::open(&storage, Path::new("db"), &options).unwrap();
        let loaded = store::load(db, options).unwrap();
        let mut hub = Hub::new(IDS, LIMIT, &loaded.writer.shared().view());
        hub.budget = MemoryBudget::with_limit(memory);
        Self { storage, loaded, hub, events: Vec::new(), views: Vec::new() }
    }

    fn view(&self) -> Arc<StoreView> {
        self.loaded.writer.shared().view()
    }

    /// Runs one transaction. A value of `None` deletes the key. Each key may appear only once.
    fn txn(&mut self, changes: &[(&[u8], Option<&[u8]>)]) {
        let mut txn = self.loaded.writer.txn();
        let main = txn.revision() + 1;
        for (key, value) in changes {
            match value {
                Some(value) => txn.put(key, value, 0),
                None if txn.delete(KeyRange::one(key), |_, _| {}) == 0 => continue,
                None => {}
            }
            self.events.push((main, key.to_vec(), value.map(<[u8]>::to_vec)));
        }
        txn.finish();
    }

    fn publish(&mut self) {
        self.loaded.writer.publish();
        self.views.push(self.view());
    }

    fn feed(&mut self) {
        for view in self.views.drain(..) {
            self.hub.feed(&view).unwrap();
        }
    }

    fn put(&mut self, key: &[u8], value: &[u8]) {
        self.txn(&[(key, Some(value))]);
        self.publish();
        self.feed();
    }

    fn delete(&mut self, key: &[u8]) {
        self.txn(&[(key, None)]);
        self.publish();
        self.feed();
    }

    fn compact(&mut self, at: i64) {
        self.loaded.writer.compact(at).unwrap();
        self.publish();
        self.feed();
        self.commit();
    }

    /// Commits the buffered rows and finishes any compaction.
    fn commit(&mut self) {
        if let Some(job) = self.loaded.writer.freeze() {
            self.loaded.committer.commit(job).unwrap();
        }
        while self.loaded.committer.compacts() {
            self.loaded.committer.compact().unwrap();
        }
    }

    fn catch_up(&mut self) {
        while self.hub.catch_up(&self.view()).unwrap() {}
    }

    fn create(&mut self, stream: StreamId, request: &WatchCreateRequest) {
        let view = self.view();
        self.hub.create(stream, request, &view);
    }

    fn cancel(&mut self, stream: StreamId, id: i64) {
        let view = self.view();
        self.hub.cancel(stream, id, &view);
    }

    fn progress(&mut self, stream: StreamId) {
        let view = self.view();
        self.hub.progress(stream, &view);
    }

    /// Returns a stream's next response, after checking its encoding against prost.
    fn next(&mut self, stream: StreamId) -> Option<WatchResponse> {
        let response = self.hub.next(stream, Waker::noop())?;
        let mut bytes = BytesMut::new();
        response.encode(&mut bytes);
        assert_eq!(bytes.len(), response.encoded_len());
        let decoded = WatchResponse::decode(&*bytes).unwrap();
        assert_eq!(decoded.encode_to_vec(), bytes, "the encoding must match prost");
        let header = decoded.header.as_ref().unwrap();
        assert_eq!((header.cluster_id, header.member_id, header.raft_term), (7, 8, 2));
        Some(decoded)
    }

    /// Runs catch-up and returns a summary of every queued response.
    fn responses(&mut self, stream: StreamId) -> Vec<String> {
        let mut all = Vec::new();
        loop {
            self.catch_up();
            let Some(response) = self.next(stream) else { return all };
            all.push(summarize(&response));
        }
    }
}

fn summarize(response: &WatchResponse) -> String {
    let mut text = format!("{}@{}", response.watch_id, revision(response));
    for (is, word) in [
        (response.created, "created"),
        (response.canceled, "canceled"),
        (response.fragment, "fragment"),
    ] {
        if is {
            text = format!("{text} {word}");
        }
    }
    if response.compact_revision != 0 {
        text = format!("{text} compacted={}", response.compact_revision);
    }
    if !response.cancel_reason.is_empty() {
        text = format!("{text} ({})", response.cancel_reason);
    }
    for event in &response.events {
        let kv = event.kv.as_ref().unwrap();
        let key = kv.key.escape_ascii();
        text = match event.r#type {
            0 => format!("{text} {key}={}:{}", kv.value.escape_ascii(), kv.mod_revision),
            _ => format!("{text} -{key}:{}", kv.mod_revision),
        };
        if let Some(before) = &event.prev_kv {
            text = format!("{text}<{}", before.value.escape_ascii());
        }
    }
    text
}

fn revision(response: &WatchResponse) -> i64 {
    response.header.as_ref().unwrap().revision
}

fn watch(key: &[u8], end: &[u8], start: i64) -> WatchCreateRequest {
    WatchCreateRequest {
        key: Bytes::copy_from_slice(key),
        range_end: Bytes::copy_from_slice(end),
        start_revision: start,
        ..WatchCreateRequest::default()
    }
}

#[test]
fn watcher_receives_its_keys_from_its_start_revision() {
    let mut fixture = Fixture::new(1 << 20);
    let stream = fixture.hub.open();
    fixture.put(b"a", b"1");
    fixture.put(b"b", b"2");
    fixture.delete(b"a");
    fixture.create(stream, &watch(b"a", b"", 0));
    fixture.create(stream, &watch(b"a", b"c", 1));
    fixture.create(stream, &watch(b"", b"\0", 3));
    fixture.create(stream, &watch(b"", b"", 2));
    assert_eq!(
        fixture.responses(stream),
        [
            "0@4 created",
            "1@4 created",
            "2@4 created",
            "3@4 created",
            "1@4 a=1:2 b=2:3 -a:4",
            "2@4 b=2:3 -a:4"
        ]
    );
    fixture.txn(&[(b"c", Some(b"3")), (b"a", Some(b"4"))]);
    fixture.publish();
    fixture.feed();
    let mut responses = fixture.responses(stream);
    responses.sort();
    assert_eq!(responses, ["0@5 a=4:5", "1@5 a=4:5", "2@5 c=3:5 a=4:5"]);
    fixture.cancel(stream, 2);
    fixture.cancel(stream, 2);
    fixture.cancel(stream, 99);
    fixture.put(b"\0", b"0");
    assert_eq!(fixture.responses(stream), ["2@5 canceled", "3@6 \\x00=0:6"]);
}

#[test]
fn create_errors_and_watch_ids_match_etcd() {
    let mut fixture = Fixture::new(1 << 20);
    let stream = fixture.hub.open();
    let with_id = |id: i64| WatchCreateRequest { watch_id: id, ..watch(b"a", b"", 0) };
    fixture.create(stream, &with_id(1));
    fixture.create(stream, &with_id(0));
    fixture.create(stream, &with_id(0));
    fixture.create(stream, &with_id(2));
    fixture.create(stream, &with_id(-7));
    fixture.create(stream, &watch(b"b", b"a", 0));
    fixture.create(stream, &watch(b"b", b"b", 0));
    fixture.create(stream, &WatchCreateRequest { watch_id: 60, ..watch(b"b", b"b", -1) });
    fixture.cancel(stream, 0);
    fixture.create(stream, &with_id(0));
    let duplicate = "(mvcc: duplicate watch ID provided on the WatchStream)";
    let empty = "-1@1 created canceled (mvcc: watcher range is empty)";
    assert_eq!(
        fixture.responses(stream),
        [
            "1@1 created",
            "0@1 created",
            "2@1 created",
            &format!("-1@1 created canceled {duplicate}"),
            "-7@1 created",
            empty,
            empty,
            "-1@1 created canceled (etcdserver: mvcc: required revision has been compacted)",
            "0@1 canceled",
            "3@1 created",
        ]
    );
    assert_eq!(fixture.hub.counts().watchers, 4);
}

#[test]
fn filters_and_prev_kv_are_honored() {
    let mut fixture = Fixture::new(1 << 20);
    let stream = fixture.hub.open();
    let filtered =
        |filters: &[i32]| WatchCreateRequest { filters: filters.to_vec(), ..watch(b"a", b"", 0) };
    let previous = |start| WatchCreateRequest { prev_kv: true, ..watch(b"a", b"", start) };
    for request in [filtered(&[0]), filtered(&[1]), filtered(&[0, 1]), filtered(&[5]), previous(0)]
    {
        fixture.create(stream, &request);
    }
    fixture.responses(stream);
    fixture.put(b"a", b"1");
    assert_eq!(fixture.responses(stream), ["1@2 a=1:2", "3@2 a=1:2", "4@2 a=1:2"]);
    fixture.put(b"a", b"2");
    assert_eq!(fixture.responses(stream), ["1@3 a=2:3", "3@3 a=2:3", "4@3 a=2:3<1"]);
    fixture.delete(b"a");
    assert_eq!(fixture.responses(stream), ["0@4 -a:4", "3@4 -a:4", "4@4 -a:4<2"]);
    fixture.put(b"a", b"3");
    fixture.responses(stream);
    fixture.put(b"a", b"4");
    fixture.responses(stream);
    fixture.create(stream, &previous(1));
    assert_eq!(
        fixture.responses(stream),
        ["5@6 created", "5@6 a=1:2 a=2:3<1 -a:4<2 a=3:5 a=4:6<3"]
    );
    // A compacted previous value is omitted.
    fixture.compact(4);
    fixture.create(stream, &previous(4));
    assert_eq!(fixture.responses(stream), ["6@6 created", "6@6 -a:4 a=3:5 a=4:6<3"]);
}

#[test]
fn watch_below_the_compacted_revision_is_canceled() {
    let mut fixture = Fixture::new(1 << 20);
    let stream = fixture.hub.open();
    fixture.put(b"a", b"1");
    fixture.put(b"b", b"1");
    fixture.delete(b"a");
    fixture.compact(4);
    fixture.create(stream, &watch(b"a", b"c", 4));
    fixture.create(stream, &watch(b"a", b"c", 3));
    assert_eq!(
        fixture.responses(stream),
        ["0@4 created", "1@4 created", "1@0 canceled compacted=4", "0@4 -a:4"]
    );
    // As in etcd, the canceled watcher blocks progress responses and keeps its ID.
    fixture.progress(stream);
    assert_eq!(fixture.responses(stream), [""; 0]);
    fixture.create(stream, &WatchCreateRequest { watch_id: 1, ..watch(b"a", b"", 0) });
    fixture.cancel(stream, 1);
    fixture.progress(stream);
    assert_eq!(
        fixture.responses(stream),
        [
            "-1@4 created canceled (mvcc: duplicate watch ID provided on the WatchStream)",
            "1@4 canceled",
            "-1@4"
        ]
    );
    fixture.put(b"a", b"2");
    assert_eq!(fixture.responses(stream), ["0@5 a=2:5"]);
}

#[test]
fn catch_up_counts_previous_values_toward_the_response_size() {
    let mut fixture = Fixture::new(1 << 20);
    (0..40).for_each(|key| fixture.put(&[b'a', key], &vec![7; 200_000]));
    (0..40).for_each(|key| fixture.delete(&[b'a', key]));
    let stream = fixture.hub.open();
    fixture.create(stream, &WatchCreateRequest { prev_kv: true, ..watch(b"a", b"b", 42) });
    let mut events = 0;
    while let Some(response) = {
        fixture.catch_up();
        fixture.next(stream)
    } {
        assert!(response.encoded_len() < 4 << 20, "gRPC's default limit");
        events += response.events.len();
    }
    assert_eq!(events, 40);
}

#[test]
fn stream_can_be_closed_after_a_failed_catch_up() {
    let mut fixture = Fixture::new(1 << 20);
    let stream = fixture.hub.open();
    fixture.put(b"damaged", b"1");
    fixture.commit();
    fixture.put(b"b", b"1");
    let file = fixture.storage.open(Path::new("db"), Open::Write).unwrap();
    let mut bytes = vec![0; usize::try_from(file.length().unwrap()).unwrap()];
    file.read_at(&mut bytes, 0).unwrap();
    let record = memchr::memmem::find(&bytes, b"\x0a\x07damaged").unwrap();
    file.write_at(&[0xff; 9], record as u64).unwrap();
    fixture.create(stream, &watch(b"", b"\0", 1));
    assert!(fixture.hub.catch_up(&fixture.view()).is_err());
    fixture.hub.close(stream);
    assert!(!fixture.hub.is_behind());
}

#[test]
fn watcher_waits_for_a_future_start_revision() {
    let mut fixture = Fixture::new(1 << 20);
    let stream = fixture.hub.open();
    fixture.create(stream, &watch(b"a", b"", 4));
    fixture.progress(stream);
    fixture.put(b"a", b"1");
    fixture.put(b"a", b"2");
    assert_eq!(fixture.responses(stream), ["0@1 created"]);
    fixture.progress(stream);
    assert_eq!(fixture.responses(stream), [""; 0]);
    fixture.put(b"a", b"3");
    fixture.progress(stream);
    assert_eq!(fixture.responses(stream), ["0@4 a=3:4", "-1@4"]);
}

#[test]
fn progress_request_before_the_first_watcher_does_not_block_later_ones() {
    let mut fixture = Fixture::new(1 << 20);
    // A hub without watchers is not fed.
    fixture.txn(&[(b"a", Some(b"1"))]);
    fixture.publish();
    let stream = fixture.hub.open();
    fixture.progress(stream);
    fixture.create(stream, &watch(b"a", b"", 0));
    fixture.progress(stream);
    assert_eq!(fixture.responses(stream), ["0@2 created", "-1@2"]);
}

#[test]
fn progress_is_never_ahead_of_what_was_fed() {
    let mut fixture = Fixture::new(1 << 20);
    let stream = fixture.hub.open();
    fixture.progress(stream);
    assert_eq!(fixture.responses(stream), [""; 0], "no watcher, no progress");
    fixture.create(stream, &WatchCreateRequest { progress_notify: true, ..watch(b"a", b"", 0) });
    fixture.responses(stream);
    fixture.txn(&[(b"a", Some(b"1"))]);
    fixture.publish();
    // The put is visible to readers, but the hub has not received its event yet.
    fixture.progress(stream);
    fixture.hub.notify(stream);
    assert_eq!(fixture.responses(stream), ["0@1"]);
    fixture.create(stream, &watch(b"b", b"", 0));
    fixture.hub.notify(stream);
    fixture.feed();
    assert_eq!(fixture.responses(stream), ["1@2 created", "0@1", "0@2 a=1:2", "-1@2"]);
    // An event suppresses only the next progress notification.
    fixture.hub.notify(stream);
    assert_eq!(fixture.responses(stream), [""; 0]);
    fixture.hub.notify(stream);
    assert_eq!(fixture.responses(stream), ["0@2"]);
}

#[test]
fn large_responses_are_fragmented_on_request() {
    let mut fixture = Fixture::new(1 << 20);
    let stream = fixture.hub.open();
    let value = [b'x'; 1500];
    for key in [b"a", b"b", b"c", b"d", b"e"] {
        fixture.put(key, &value);
    }
    fixture.create(stream, &WatchCreateRequest { fragment: true, ..watch(b"a", b"z", 2) });
    fixture.create(stream, &watch(b"a", b"z", 2));
    let mut sizes = Vec::new();
    let mut pending = Vec::new();
    fixture.catch_up();
    while let Some(response) = fixture.next(stream) {
        pending.push(fixture.hub.counts().pending);
        let size = response.encoded_len();
        assert!(size < LIMIT || response.watch_id == 1);
        sizes.push((response.watch_id, response.fragment, response.events.len()));
    }
    assert_eq!(
        sizes,
        [(0, false, 0), (1, false, 0), (0, true, 2), (0, true, 2), (0, false, 1), (1, false, 5)]
    );
    assert_eq!(pending, [10, 10, 8, 6, 5, 0]);
    // A single event is never fragmented.
    fixture.put(b"f", &[b'x'; 9000]);
    let responses = [fixture.next(stream).unwrap(), fixture.next(stream).unwrap()];
    assert!(responses.iter().all(|response| !response.fragment && response.events.len() == 1));
}

#[test]
fn catch_up_responses_have_at_most_1000_revisions() {
    let mut fixture = Fixture::new(1 << 24);
    let stream = fixture.hub.open();
    for at in 0..2500 {
        fixture.txn(&[(b"a", Some(b"1")), (b"b", Some(if at % 2 == 0 { b"x" } else { b"y" }))]);
    }
    fixture.publish();
    fixture.feed();
    fixture.create(stream, &watch(b"a", b"z", 2));
    fixture.catch_up();
    let counts: Vec<_> =
        std::iter::from_fn(|| fixture.next(stream)).map(|r| r.events.len()).collect();
    assert_eq!(counts, [0, 2000, 2000, 1000]);
    fixture.put(b"c", b"");
    assert_eq!(fixture.responses(stream), ["0@2502 c=:2502"]);
}

#[test]
fn stalled_clients_use_bounded_memory() {
    let mut fixture = Fixture::new(1 << 20);
    let streams: Vec<_> = (0..100).map(|_| fixture.hub.open()).collect();
    for stream in &streams {
        fixture.create(*stream, &watch(b"a", b"z", 0));
    }
    let reader = fixture.hub.open();
    fixture.create(reader, &watch(b"a", b"z", 0));
    fixture.responses(reader);
    let mut peak = 0;
    for at in 0..1000 {
        fixture.put(b"k", &[at as u8; 4000]);
        fixture.catch_up();
        peak = peak.max(fixture.hub.counts().bytes);
        assert_eq!(fixture.responses(reader).len(), 1, "stalled clients must not delay others");
    }
    assert!(peak < 2 << 20, "{peak} bytes");
    assert_eq!(fixture.hub.counts().slow, 100);
    // One of the stalled clients resumes reading.
    let mut next = 2;
    while let Some(response) = fixture.next(streams[7]) {
        for event in &response.events {
            assert_eq!(event.kv.as_ref().unwrap().mod_revision, next);
            next += 1;
        }
        fixture.catch_up();
    }
    assert_eq!(next, 1002);
    assert_eq!(fixture.hub.counts().slow, 99);
    for stream in streams {
        fixture.hub.close(stream);
    }
    fixture.hub.close(reader);
    assert_eq!(
        fixture.hub.counts(),
        Counts { events: fixture.hub.counts().events, ..Counts::default() }
    );
}

#[derive(Debug, Clone)]
enum Step {
    Txn(Vec<(u8, Option<u16>)>),
    Publish,
    Feed,
    CatchUp,
    Commit,
    Compact(u8),
    Open,
    Close(u8),
    Create { stream: u8, key: u8, end: u8, start: u8, flags: u8 },
    Cancel(u8, u8),
    Progress(u8),
    Notify(u8),
    Read(u8, u8),
}

fn step() -> impl Strategy<Value = Step> {
    let change = (0u8..8, prop::option::weighted(0.75, 0u16..6000));
    prop_oneof![
        12 => prop::collection::vec(change, 1..4).prop_map(Step::Txn),
        6 => Just(Step::Publish),
        6 => Just(Step::Feed),
        6 => Just(Step::CatchUp),
        2 => Just(Step::Commit),
        1 => any::<u8>().prop_map(Step::Compact),
        2 => Just(Step::Open),
        1 => any::<u8>().prop_map(Step::Close),
        5 => (any::<u8>(), 0u8..8, 0u8..9, any::<u8>(), any::<u8>())
            .prop_map(|(stream, key, end, start, flags)| Step::Create { stream, key, end, start, flags }),
        1 => any::<(u8, u8)>().prop_map(|(a, b)| Step::Cancel(a, b)),
        2 => any::<u8>().prop_map(Step::Progress),
        1 => any::<u8>().prop_map(Step::Notify),
        6 => (any::<u8>(), 0u8..6).prop_map(|(a, b)| Step::Read(a, b)),
    ]
}

#[derive(Debug)]
struct ClientWatcher {
    request: WatchCreateRequest,
    /// The first revision that the watcher should receive.
    start: i64,
    received: Vec<ModelEvent>,
    /// Whether the last response was a fragment with more to follow.
    in_fragment: bool,
    canceled: bool,
    compacted: Option<i64>,
}

#[derive(Debug, Default)]
struct Client {
    /// The unconfirmed create requests, each with the store's revision when the request was sent.
    unconfirmed: Vec<(WatchCreateRequest, i64)>,
    seen: BTreeMap<i64, ClientWatcher>,
}

fn wanted(seen: &ClientWatcher, entry: &ModelEvent) -> bool {
    let (main, key, value) = entry;
    let request = &seen.request;
    let filtered = request.filters.contains(&if value.is_some() { 0 } else { 1 });
    *main >= seen.start && KeyRange::new(&request.key, &request.range_end).holds(key) && !filtered
}

/// Checks a response against the model, and records it in `client`.
fn read(client: &mut Client, response: &WatchResponse, all: &[ModelEvent], compacted: i64) {
    let id = response.watch_id;
    let at = revision(response);
    if response.created {
        let (request, visible) = client.unconfirmed.remove(0);
        assert_eq!(at, visible);
        let start = if request.start_revision == 0 { at + 1 } else { request.start_revision };
        let seen = ClientWatcher {
            request,
            start,
            received: Vec::new(),
            in_fragment: false,
            canceled: false,
            compacted: None,
        };
        assert!(client.seen.insert(id, seen).is_none_or(|before| before.canceled));
        return;
    }
    if id == super::response::NO_WATCHER {
        for seen in client.seen.values().filter(|seen| !seen.canceled) {
            let expected = all.iter().filter(|entry| entry.0 <= at && wanted(seen, entry));
            assert_eq!(expected.count(), seen.received.len(), "progress must not pass an event");
        }
        return;
    }
    let seen = client.seen.get_mut(&id).unwrap();
    if seen.compacted.is_some() && response.canceled && response.compact_revision == 0 {
        // The client canceled a watcher that compaction had already canceled.
        return;
    }
    assert!(!seen.canceled);
    if response.canceled {
        seen.canceled = true;
        seen.compacted = (response.compact_revision > 0).then_some(response.compact_revision);
        return;
    }
    if response.events.is_empty() {
        let expected = all.iter().filter(|entry| entry.0 <= at && wanted(seen, entry));
        assert_eq!(expected.count(), seen.received.len(), "a notification must not pass an event");
    }
    for (index, event) in response.events.iter().enumerate() {
        let kv = event.kv.as_ref().unwrap();
        let value = (event.r#type == 0).then(|| kv.value.to_vec());
        assert!(kv.mod_revision <= at);
        if index == 0 && !seen.in_fragment {
            let last = seen.received.last();
            assert!(last.is_none_or(|last| last.0 < kv.mod_revision), "a revision is not split");
        }
        let entry = (kv.mod_revision, kv.key.to_vec(), value);
        let before = all.iter().rev().find(|e| e.0 < entry.0 && e.1 == entry.1);
        let before = before.and_then(|before| before.2.clone());
        match &event.prev_kv {
            Some(previous) => {
                assert!(seen.request.prev_kv);
                assert_eq!(Some(previous.value.to_vec()), before);
            }
            None if seen.request.prev_kv && entry.0 > compacted => assert_eq!(before, None),
            None => {}
        }
        seen.received.push(entry);
    }
    seen.in_fragment = response.fragment;
    assert!(seen.request.fragment || !response.fragment);
}

fn key(number: u8) -> Vec<u8> {
    vec![b'a' + number]
}

fn pick<T: Copy>(list: &[T], number: u8) -> Option<T> {
    if list.is_empty() { None } else { Some(list[usize::from(number) % list.len()]) }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 32, ..ProptestConfig::default() })]

    /// Each watcher receives its events once, in order and in whole revisions, however slowly its
    /// client reads. A progress response never reports a revision with undelivered events.
    #[test]
    fn every_watcher_receives_every_event_once(steps in prop::collection::vec(step(), 1..250)) {
        // With a memory budget of zero, each queue is limited to its minimum size.
        let mut fixture = Fixture::new(0);
        let mut streams: Vec<StreamId> = Vec::new();
        let mut clients: BTreeMap<StreamId, Client> = BTreeMap::new();
        for step in steps {
            match step {
                Step::Txn(mut changes) => {
                    changes.sort();
                    changes.dedup_by_key(|(key, _)| *key);
                    let owned: Vec<_> = changes
                        .iter()
                        .map(|(k, v)| (key(*k), v.map(|v| vec![v as u8; usize::from(v)])))
                        .collect();
                    let changes: Vec<_> =
                        owned.iter().map(|(k, v)| (&**k, v.as_deref())).collect();
                    fixture.txn(&changes);
                }
                Step::Publish => fixture.publish(),
                Step::Feed => fixture.feed(),
                Step::CatchUp => {
                    let view = fixture.view();
                    fixture.hub.catch_up(&view).unwrap();
                }
                Step::Commit => fixture.commit(),
                Step::Compact(part) => {
                    let newest = fixture.loaded.writer.revision();
                    let at = 1 + (newest - 1) * i64::from(part) / 255;
                    if fixture.loaded.writer.compact(at).is_ok() {
                        fixture.publish();
                    }
                }
                Step::Open => {
                    let stream = fixture.hub.open();
                    streams.push(stream);
                    clients.insert(stream, Client::default());
                }
                Step::Close(stream) => {
                    if let Some(stream) = pick(&streams, stream) {
                        fixture.hub.close(stream);
                        streams.retain(|other| *other != stream);
                        clients.remove(&stream);
                    }
                }
                Step::Create { stream, key: from, end, start, flags } => {
                    let Some(stream) = pick(&streams, stream) else { continue };
                    let end = match end {
                        8 => b"\0".to_vec(),
                        end if end <= from => Vec::new(),
                        end => key(end),
                    };
                    let current = fixture.view().revision();
                    let request = WatchCreateRequest {
                        start_revision: match flags % 3 {
                            0 => 0,
                            _ => 1 + i64::from(start) * (current + 3) / 255,
                        },
                        fragment: flags & 8 > 0,
                        prev_kv: flags & 16 > 0,
                        progress_notify: flags & 32 > 0,
                        filters: match flags >> 6 { 0 => vec![0], 1 => vec![1], _ => vec![] },
                        ..watch(&key(from), &end, 0)
                    };
                    fixture.create(stream, &request);
                    let client = clients.get_mut(&stream).unwrap();
                    client.unconfirmed.push((request, current));
                }
                Step::Cancel(stream, id) => {
                    if let Some(stream) = pick(&streams, stream) {
                        fixture.cancel(stream, i64::from(id % 8));
                    }
                }
                Step::Progress(stream) => {
                    if let Some(stream) = pick(&streams, stream) {
                        fixture.progress(stream);
                    }
                }
                Step::Notify(stream) => {
                    if let Some(stream) = pick(&streams, stream) {
                        fixture.hub.notify(stream);
                    }
                }
                Step::Read(stream, count) => {
                    let Some(stream) = pick(&streams, stream) else { continue };
                    for _ in 0..count {
                        let Some(response) = fixture.next(stream) else { break };
                        let compacted = fixture.view().compacted();
                        let client = clients.get_mut(&stream).unwrap();
                        read(client, &response, &fixture.events, compacted);
                    }
                }
            }
        }
        fixture.publish();
        fixture.feed();
        let compacted = fixture.view().compacted();
        loop {
            fixture.catch_up();
            let mut idle = true;
            for stream in &streams {
                while let Some(response) = fixture.next(*stream) {
                    idle = false;
                    read(clients.get_mut(stream).unwrap(), &response, &fixture.events, compacted);
                }
            }
            if idle {
                break;
            }
        }
        for seen in clients.values().flat_map(|client| client.seen.values()) {
            let mut expected: Vec<_> =
                fixture.events.iter().filter(|entry| wanted(seen, entry)).cloned().collect();
            if seen.canceled {
                let missing = expected.get(seen.received.len()).map_or(i64::MAX, |next| next.0);
                expected.truncate(seen.received.len());
                if let Some(compacted) = seen.compacted {
                    prop_assert!(missing < compacted || seen.start < compacted);
                }
            }
            prop_assert_eq!(&seen.received, &expected);
            prop_assert!(!seen.in_fragment || seen.canceled);
        }
        prop_assert_eq!((fixture.hub.counts().slow, fixture.hub.counts().pending), (0, 0));
        prop_assert_eq!(fixture.hub.counts().bytes, 0, "empty queues must hold no memory");
    }
}

#[test]
fn changes_are_visited_once_each() {
    // Confirms that the model used above matches the store.
    let mut fixture = Fixture::new(0);
    fixture.put(b"a", b"1");
    fixture.delete(b"a");
    let mut count = 0;
    fixture
        .view()
        .changes(0, |_| {
            count += 1;
            Ok(ControlFlow::Continue(()))
        })
        .unwrap();
    assert_eq!(count, fixture.events.len());
}
