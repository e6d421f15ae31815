//! Compares the `request stats` lines of `ekd` with those of etcd 3.7, for the same requests.

use std::path::Path;
use std::time::Duration;

use etcdkit::pb::etcdserverpb::{DeleteRangeRequest, PutRequest, RangeRequest};
use etcdkit::testing::disk::simulator::Random;
use prost::Message as _;
use serde_json::Value;

use crate::support::process::Server;
use crate::support::random_requests::{Requests, Step};
use crate::support::sandbox::EKD;
use crate::support::{etcd, wire};

const FIELDS: [&str; 6] = [
    "level",
    "response type",
    "request count",
    "request size",
    "response count",
    "request content",
];

/// etcd drops most `request stats` lines after the first 100 in a second.
const PAUSE: Duration = Duration::from_millis(11);

fn steps() -> Vec<Step> {
    let mut requests = Requests { random: Random::new(1), revision: 1, newest: true, auth: false };
    let mut steps: Vec<_> = (0..600).flat_map(|_| requests.next()).collect();
    let is_kept = ["KV/Range", "KV/Put", "KV/DeleteRange", "KV/Txn", "Lease/LeaseLeases"];
    steps.retain(|step| is_kept.contains(&&*step.method));
    let key = ["é \"'\\\n\t\x01\x7f\u{85}\u{200b}\u{fffd}".as_bytes(), b"\xff\xc3"].concat();
    for (method, body) in [
        ("KV/Put", PutRequest::new(&key, "value").encode_to_vec()),
        ("KV/Range", RangeRequest::prefix(&key).encode_to_vec()),
        ("KV/DeleteRange", DeleteRangeRequest::new(&key).encode_to_vec()),
    ] {
        steps.push(Step { method: method.to_owned(), body });
    }
    steps
}

async fn stats(program: &Path, steps: &[Step]) -> Vec<Vec<String>> {
    let dir = tempfile::tempdir().unwrap();
    let flags = ["--log-level=debug", "--unsafe-no-fsync"];
    let mut server = Server::start(program, &dir.path().join("data"), &flags);
    server
        .wait_until("it serves", |it| it.try_http("/health").ok().filter(|it| it.contains("true")));
    let sender = wire::connect(server.address()).await;
    for Step { method, body } in steps {
        wire::call(&sender, &format!("/etcdserverpb.{method}"), wire::raw(0, body)).await;
        tokio::time::sleep(PAUSE).await;
    }
    let log = server.read_log();
    let lines = log.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
    let fields =
        |line: Value| {
            let mut names = line.as_object().unwrap().keys().cloned().collect::<Vec<_>>();
            // Go's protobuf library adds a second space in some builds.
            names.extend(FIELDS.map(|name| {
                line[name].to_string().split_whitespace().collect::<Vec<_>>().join(" ")
            }));
            names
        };
    lines.filter(|line| line["msg"] == "request stats").map(fields).collect()
}

#[tokio::test]
#[ignore = "needs etcd 3.7 in ETCDKIT_LIVE"]
async fn manual_debug_log_agrees_with_etcd() {
    let steps = steps();
    let expected = stats(&etcd::binary("3.7", "etcd"), &steps).await;
    let found = stats(EKD.as_ref(), &steps).await;
    assert_eq!((expected.len(), found.len()), (steps.len(), steps.len()));
    for (found, expected) in found.iter().zip(&expected) {
        assert_eq!(found, expected);
    }
}
