//! Tests of `ekctl bench`.

use std::path::Path;

use etcdkit::pb::etcdserverpb::*;

use crate::cli::ctl::harness::call;
use crate::support::fake_server::FakeServer;
use crate::support::responses::header;
use crate::support::sandbox::{self, EKCTL};

#[tokio::test(flavor = "multi_thread")]
async fn put_counts_requests_and_connections() {
    let fake = FakeServer::start(|exchange| async move {
        exchange.answer(&PutResponse { header: header(1), prev_kv: None }).await;
    })
    .await;
    let args = ["bench", "put", "--total=50", "--clients=5", "--conns=2", "-w", "json"];
    let answer = call("ekctl", &fake, &args, "").await;
    assert_eq!((answer.code, answer.stderr.as_str()), (0, ""));
    let read: serde_json::Value = serde_json::from_str(&answer.stdout).unwrap();
    assert_eq!(read["loads"][0]["requests"], 50);
    assert_eq!(read["loads"][0]["failed"], 0);
    assert_eq!(fake.seen.lock().unwrap().len(), 50);
    assert_eq!(fake.connections.load(std::sync::atomic::Ordering::SeqCst), 2);
    let unknown = call("ekctl", &fake, &["bench", "range"], "").await;
    assert_eq!(unknown.code, 128);
}

#[tokio::test(flavor = "multi_thread")]
async fn soft_open_file_limit_is_raised() {
    let fake =
        FakeServer::start(|exchange| async move { exchange.answer(&PutResponse::default()).await })
            .await;
    let script = "ulimit -Sn 24; exec \"$0\" --endpoints \"$1\" bench put --conns 40 --clients 40 --total 80";
    let mut shell = sandbox::command(Path::new("."), "sh");
    let output = shell.args(["-c", script, EKCTL, &fake.endpoint()]).output().unwrap();
    assert_eq!(fake.count("/Put"), 80, "{output:?}");
}
