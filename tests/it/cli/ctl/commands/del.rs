//! Tests of `ekctl del`.

use etcdkit::pb::etcdserverpb::*;

use crate::cli::ctl::harness::{call, outcome, ranged, unexpected};
use crate::support::fake_server::FakeServer;

#[tokio::test(flavor = "multi_thread")]
async fn dry_run_lists_keys() {
    let fake = FakeServer::start(|mut exchange| async move {
        match exchange.path.as_str() {
            "/etcdserverpb.KV/Range" => {
                let request: RangeRequest = exchange.message().await.unwrap();
                exchange.answer(&ranged(&request, 3)).await;
            }
            _ => unexpected(exchange).await,
        }
    })
    .await;
    assert_eq!(
        call("ekctl", &fake, &["del", "k", "--prefix", "--dry-run"], "").await,
        outcome("k00000\nk00001\nk00002\n", "3 keys would be deleted\n", 0)
    );
    assert!(fake.seen.lock().unwrap().iter().all(|path| !path.ends_with("DeleteRange")));
}
