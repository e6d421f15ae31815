//! Tests the default safeguards, and the events that the client logs.

use std::fmt::{Debug, Write as _};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use etcdkit::client::{Client, Config, Error, WatchError};
use etcdkit::pb::etcdserverpb::WatchCreateRequest;
use etcdkit::server::embedded::{Fault, Server};
use tracing::subscriber::NoSubscriber;
use tracing::{Dispatch, Event, Metadata, Subscriber, field::Field, span};

use crate::support::ekd::start_ekd;
use crate::support::proxy::Proxy;

#[tokio::test]
async fn check_members_keeps_writes_away_from_another_cluster() {
    let [home, other] = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let own = start_ekd(home.path(), &["--data-dir=data"]);
    let stray = start_ekd(other.path(), &["--data-dir=data", "--initial-cluster-token=other"]);
    let second = Proxy::start(own.address()).await;
    let endpoints = vec![stray.endpoint.clone(), own.endpoint.clone(), second.endpoint()];
    let client = Client::new(Config { endpoints, ..Config::default() }).unwrap();
    for _ in 0..9 {
        client.set("k", "v").await.unwrap();
    }
    assert_eq!(own.client().get("k").await.unwrap().unwrap().version, 9);
}

#[tokio::test]
async fn detect_restores_ends_a_watch_whose_revision_went_back() {
    let first = Server::start().unwrap();
    let port = first.endpoint().rsplit(':').next().unwrap().parse().unwrap();
    let client = Client::new(first.client_config()).unwrap();
    client.set("k", "v").await.unwrap();
    let mut watcher = client.watch(WatchCreateRequest::new("k")).await.unwrap();
    let replace = move || {
        first.stop().unwrap();
        Server::builder().port(port).start().unwrap()
    };
    let _second = tokio::task::spawn_blocking(replace).await.unwrap();
    let result = tokio::time::timeout(Duration::from_secs(120), watcher.next()).await.unwrap();
    assert!(matches!(result, Err(WatchError::Failed(Error::HistoryChanged { .. }))), "{result:?}");
}

#[derive(Clone, Default)]
struct Log(Arc<Mutex<String>>);

impl Subscriber for Log {
    fn enabled(&self, metadata: &Metadata<'_>) -> bool {
        metadata.target().starts_with("etcdkit::client")
    }

    fn event(&self, event: &Event<'_>) {
        let mut text = self.0.lock().unwrap();
        write!(text, "\n{}", event.metadata().level()).unwrap();
        event.record(&mut |_: &Field, value: &dyn Debug| write!(text, " {value:?}").unwrap());
    }

    fn new_span(&self, _: &span::Attributes<'_>) -> span::Id {
        span::Id::from_u64(1)
    }
    fn record(&self, _: &span::Id, _: &span::Record<'_>) {}
    fn record_follows_from(&self, _: &span::Id, _: &span::Id) {}
    fn enter(&self, _: &span::Id) {}
    fn exit(&self, _: &span::Id) {}
}

#[tokio::test]
async fn retries_and_reconnections_are_logged() {
    // With only one dispatcher, tracing lets another test's thread disable an event for all threads.
    let _second = Dispatch::new(NoSubscriber::new());
    let log = Log::default();
    let _default = tracing::subscriber::set_default(log.clone());
    let server = Server::builder().test_controls(true).start().unwrap();
    let client = server.client().wait_for_ready(true);
    server.fail_next(Fault::new("timeout").method("Range")).unwrap();
    client.get("k").await.unwrap();
    let mut watcher = client.watch(WatchCreateRequest::new("k")).await.unwrap();
    server.restart(Duration::ZERO).unwrap();
    client.get("k").await.unwrap();
    client.set("k", "v").await.unwrap();
    watcher.next().await.unwrap();
    let text = log.0.lock().unwrap().clone();
    for event in [
        r#"DEBUG retrying call "/etcdserverpb.KV/Range""#,
        r#"DEBUG succeeded "/etcdserverpb.KV/Range""#,
        r#"DEBUG resuming stream "/etcdserverpb.Watch/Watch""#,
        "WARN connection lost",
        "INFO reconnected",
    ] {
        assert!(text.contains(&format!("{event} {:?}", server.endpoint())), "{text}");
    }
}
