//! Tests of `ekctl get`.

use std::sync::{Arc, Mutex};

use etcdkit::pb::etcdserverpb::*;

use crate::cli::ctl::harness::{call, outcome, ranged, unexpected};
use crate::support::fake_server::{Exchange, FakeServer};
use crate::support::responses::{header, pair};

#[tokio::test(flavor = "multi_thread")]
async fn count_only_supports_each_format() {
    let fake = FakeServer::start(|mut exchange: Exchange| async move {
        let request: RangeRequest = exchange.message().await.unwrap();
        let count = if &request.key[..] == b"k" { 7 } else { 0 };
        let answer = RangeResponse { header: header(2), kvs: vec![], more: false, count };
        exchange.answer(&answer).await;
    })
    .await;
    let fields_alone = "Error: --count-only is only for `--write-out=fields`\n";
    for (name, key, format, stdout, stderr, code) in [
        ("ekctl", "k", "simple", "7\n", "", 0),
        ("ekctl", "k", "table", "7\n", "", 0),
        ("ekctl", "k", "raw", "7\n", "", 0),
        ("ekctl", "k", "ndjson", "{\"count\":7}\n", "", 0),
        ("ekctl", "none", "ndjson", "{\"count\":0}\n", "", 0),
        ("etcdctl", "k", "simple", "", fields_alone, 128),
    ] {
        let answer = call(name, &fake, &["get", key, "--count-only", "-w", format], "").await;
        assert_eq!(answer, outcome(stdout, stderr, code), "{name} {format}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn paged_output_equals_unpaged_output() {
    const TOTAL: usize = 2500;
    let asked = Arc::new(Mutex::new(Vec::new()));
    let seen = asked.clone();
    let fake = FakeServer::start(move |mut exchange| async move {
        match exchange.path.as_str() {
            "/etcdserverpb.KV/Range" => {
                // The client may cancel its revision probe before sending it.
                let Some(request) = exchange.message::<RangeRequest>().await else { return };
                // If the first page is slow, the client also probes the revision with a single
                // key.
                if !request.range_end.is_empty() {
                    seen.lock().unwrap().push((request.limit, request.revision));
                }
                let answer = ranged(&request, TOTAL);
                exchange.answer(&answer).await;
            }
            _ => unexpected(exchange).await,
        }
    })
    .await;
    for format in ["simple", "json", "fields"] {
        asked.lock().unwrap().clear();
        let at_once =
            call("ekctl", &fake, &["get", "k", "--prefix", "--no-paging", "-w", format], "").await;
        assert_eq!(*asked.lock().unwrap(), [(0, 0)]);
        asked.lock().unwrap().clear();
        let paged = call("ekctl", &fake, &["get", "k", "--prefix", "-w", format], "").await;
        assert_eq!(paged, at_once, "{format}");
        assert_eq!(paged.code, 0);
        let asked = asked.lock().unwrap();
        // The first page has the revision too, if the probe was answered before the stream.
        assert!(asked.len() > 1 && matches!(asked[0], (1000, 0 | 9)), "{asked:?}");
        assert!(asked[1..].iter().all(|(_, revision)| *revision == 9), "one revision: {asked:?}");
    }
    asked.lock().unwrap().clear();
    let limited = call(
        "ekctl",
        &fake,
        &["get", "k", "--prefix", "--limit=5", "--page-size=2", "-w", "fields"],
        "",
    )
    .await;
    assert!(limited.stdout.ends_with("\"More\" : true\n\"Count\" : 2500\n"), "{}", limited.stdout);
    assert_eq!(limited.stdout.matches("\"Key\"").count(), 5);
    // Compatibility mode sends one request, as etcdctl does.
    asked.lock().unwrap().clear();
    call("etcdctl", &fake, &["get", "k", "--prefix"], "").await;
    assert_eq!(*asked.lock().unwrap(), [(0, 0)]);
}

#[tokio::test(flavor = "multi_thread")]
async fn kubernetes_formats_decode_values() {
    let fake = FakeServer::start(|exchange: Exchange| async move {
        if !exchange.path.ends_with("/Range") {
            return unexpected(exchange).await;
        }
        let object = r#"{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"w"}}"#;
        let kvs = vec![pair("/registry/w", object, 2)];
        exchange.answer(&RangeResponse { header: header(2), kvs, more: false, count: 1 }).await;
    })
    .await;
    for mode in ["--no-paging", "--prefix"] {
        let got = call("ekctl", &fake, &["get", "/registry/w", mode, "-w=k8s-json"], "").await;
        let object: serde_json::Value = serde_json::from_str(&got.stdout).unwrap();
        assert_eq!(object["metadata"]["name"], "w");
        let got = call("ekctl", &fake, &["get", "/registry/w", mode, "-w=k8s-yaml"], "").await;
        assert!(
            got.stdout.starts_with("---\n") && got.stdout.contains("\nkind: Widget\n"),
            "{got:?}"
        );
    }
    assert_eq!(call("ekctl", &fake, &["get", "k", "--show-secrets"], "").await.code, 128);
    assert_eq!(call("ekctl", &fake, &["put", "k", "v", "-w=k8s-json"], "").await.code, 4);
    assert_eq!(call("etcdctl", &fake, &["get", "k", "-w=k8s-json"], "").await.code, 4);
}
