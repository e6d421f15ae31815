//! A replay with helper watchers has the events of one watch.

use std::path::Path;

use etcdkit::client::Client;
use etcdkit::pb::etcdserverpb::request_op::Request;
use etcdkit::pb::etcdserverpb::watch_request::RequestUnion;
use etcdkit::pb::etcdserverpb::{
    RangeResponse, StatusResponse, WatchCreateRequest, WatchRequest, WatchResponse,
};
use etcdkit::pb::mvccpb::Event;
use futures_util::stream::{self, StreamExt as _};
use serde_json::Value;

use crate::editing::harness::{EmbeddedServer, shell};
use crate::support::client::client_of;
use crate::support::cluster::Cluster;
use crate::support::etcd;
use crate::support::fake_server::{Exchange, FakeServer};
use crate::support::requests::{delete, put, txn};
use crate::support::responses::{header, pair};
use crate::support::sandbox::Outcome;

/// Writes a dense stretch under `/a/`, a silence, and a sparse stretch with transactions.
async fn write_history(client: &Client, stretch: usize) {
    let write = |number: usize| {
        let put = |key: String| Request::RequestPut(put(&key, &number.to_string()));
        let own = format!("/a/{}", number % 7);
        client.txn(txn(match (number / stretch, number % 6) {
            (0, 0) => vec![Request::RequestDeleteRange(delete(&own, "")), put("/b".into())],
            (0, _) => vec![put(own)],
            (2, 0 | 3) => vec![put(own), put("/b".into()), put("/a/txn".into())],
            _ => vec![put("/b".into())],
        }))
    };
    let writes = stream::iter(0..3 * stretch).map(write).buffer_unordered(100);
    writes.for_each(async |reply| drop(reply.unwrap())).await;
}

async fn lines(directory: &Path, endpoint: &str, script: &str) -> Vec<Value> {
    let output = tokio::process::Command::from(shell(directory, endpoint, script)).output().await;
    Outcome::from(output.unwrap()).exits(0).json_lines()
}

/// Compares the changes of each prefix with a watch that the key `PREFIXend` ends.
async fn assert_equals_one_watch(directory: &Path, endpoint: &str, prefixes: &[&str]) {
    let client = client_of(&[endpoint.to_owned()], |_| {});
    for prefix in prefixes {
        let script = format!(
            "ekctl --command-timeout 2m history --last 100000 --prefix '{prefix}' -w ndjson"
        );
        let replayed = lines(directory, endpoint, &script).await;
        let end = client.put(put(&format!("{prefix}end"), "")).await.unwrap();
        let end = end.header.unwrap().revision;
        let request =
            WatchCreateRequest { start_revision: 1, ..WatchCreateRequest::prefix(prefix) };
        let mut watcher = client.watch(request).await.unwrap();
        let mut watched = Vec::new();
        while watched.last().is_none_or(|(revision, _)| *revision < end) {
            let events = watcher.next().await.unwrap().unwrap().events;
            let pairs = events.into_iter().map(|event| event.kv.unwrap());
            watched.extend(pairs.map(|it| (it.mod_revision, it.key)));
        }
        watched.pop();
        let describe = |line: &Value| {
            (
                line["revision"].as_i64().unwrap(),
                line["kv"]["key"].as_str().unwrap().to_owned().into(),
            )
        };
        assert!(replayed.iter().map(describe).eq(watched), "{endpoint} {prefix}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn events_of_ekd_are_those_of_one_watch() {
    let keys = Vec::from_iter((0..3500).map(|number| format!("/a/{number}=v"))).join(" ");
    let etcd = EmbeddedServer::with(&format!("{keys} /b=v"));
    assert_equals_one_watch(&etcd.path(""), etcd.server.endpoint(), &["/a/"]).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs etcd"]
async fn events_of_etcd_are_those_of_one_watch() {
    for binary in [etcd::binary("3.4", "etcd"), etcd::newest()] {
        let cluster = Cluster::start(&binary, 1, &[]).await;
        write_history(&cluster.client(), 3000).await;
        assert_equals_one_watch(cluster.directory(), &cluster.url(0), &["/a/", ""]).await;
    }
}

/// What the fake server does to the helpers.
#[derive(Debug, Clone, Copy, PartialEq)]
enum Mishap {
    /// It rejects each helper.
    Rejection,
    /// It cancels a helper as compacted.
    Compaction,
    /// The stream fails. On the next one, a helper takes over before it has had another event, and
    /// receives a notification that was queued for the first watcher.
    StaleProgress,
}

const LAST_EVENT: i64 = 3500;
const REVISION: i64 = 3600;

fn events(watch_id: i64, revisions: std::ops::RangeInclusive<i64>) -> WatchResponse {
    let event = |revision| Event { kv: Some(pair("/a/k", "v", revision)), ..Event::default() };
    let events = revisions.map(event).collect();
    WatchResponse { header: header(REVISION), watch_id, events, ..WatchResponse::default() }
}

/// Serves one stream of a history that has an event at each revision up to [`LAST_EVENT`].
async fn serve_watches(mut exchange: Exchange, mishap: Mishap) {
    let progress = WatchResponse { header: header(REVISION), watch_id: -1, ..Default::default() };
    let mut has_sent_all = false;
    while let Some(WatchRequest { request_union: Some(request) }) = exchange.message().await {
        let watch = match request {
            RequestUnion::CreateRequest(watch) => watch,
            RequestUnion::CancelRequest(_) if mishap == Mishap::StaleProgress => {
                exchange.send(&progress);
                continue;
            }
            RequestUnion::ProgressRequest(_) if has_sent_all => {
                exchange.send(&progress);
                continue;
            }
            _ => continue,
        };
        let WatchCreateRequest { watch_id, start_revision: start, .. } = watch;
        let reply = WatchResponse { watch_id, ..progress.clone() };
        if watch_id > 1 && mishap == Mishap::Rejection {
            let cancel_reason = "etcdserver: invalid auth token".to_owned();
            let canceled = WatchResponse { canceled: true, cancel_reason, ..progress.clone() };
            exchange.send(&WatchResponse { created: true, ..canceled });
        } else {
            exchange.send(&WatchResponse { created: true, ..reply.clone() });
        }
        match (watch_id, start, mishap) {
            // The first batch is full, so helpers start at 2001 and 3001.
            (1, 1, _) => exchange.send(&events(1, 1..=1000)),
            (2, 2001, Mishap::Compaction) => {
                exchange.send(&WatchResponse { canceled: true, compact_revision: 2002, ..reply });
            }
            (2, 2001, Mishap::StaleProgress) => {
                exchange.send(&events(2, 2001..=2500));
                return exchange.end(14, "the member restarts");
            }
            (1, 1001, Mishap::StaleProgress) => {}
            (2, 2501, Mishap::StaleProgress) => exchange.send(&events(1, 1001..=2000)),
            (3, 3001, Mishap::Rejection) => {
                exchange.send(&events(1, 1001..=LAST_EVENT));
                has_sent_all = true;
            }
            (1, ..=LAST_EVENT, _) => {
                exchange.send(&events(1, start..=LAST_EVENT));
                has_sent_all = true;
            }
            _ => {}
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn mishap_of_a_helper_loses_no_event() {
    let directory = tempfile::tempdir().unwrap();
    for mishap in [Mishap::Rejection, Mishap::Compaction, Mishap::StaleProgress] {
        let fake = FakeServer::start(move |exchange: Exchange| async move {
            let header = header(REVISION);
            if exchange.path.ends_with("/Watch") {
                serve_watches(exchange, mishap).await;
            } else if exchange.path.ends_with("/Status") {
                let version = "3.7.1".to_owned();
                exchange.answer(&StatusResponse { header, version, ..Default::default() }).await;
            } else {
                exchange.answer(&RangeResponse { header, ..RangeResponse::default() }).await;
            }
        })
        .await;
        let script = "ekctl --command-timeout 1m history --prefix /a/ -w ndjson";
        let replayed = lines(directory.path(), &fake.endpoint(), script).await;
        let revisions = replayed.iter().map(|line| line["revision"].as_i64().unwrap());
        assert!(revisions.eq(1..=LAST_EVENT), "{mishap:?}: {} events", replayed.len());
    }
}
