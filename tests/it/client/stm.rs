//! Tests `Stm` against scripted servers.

use etcdkit::client::{Isolation, Stm};
use etcdkit::pb::etcdserverpb::{RangeRequest, RangeResponse, ResponseHeader};
use etcdkit::pb::mvccpb::KeyValue;

use crate::support::client::client_of;
use crate::support::fake_server::FakeServer;

/// A follower that lags serves the pinned revision only to a linearizable read.
#[tokio::test]
async fn read_at_the_pinned_revision_waits_for_a_lagging_follower() {
    let follower = FakeServer::start(async |mut exchange| {
        let request: RangeRequest = exchange.message().await.unwrap();
        if request.serializable {
            let text = "etcdserver: mvcc: required revision is a future revision";
            return exchange.reject(11, text).await;
        }
        let value = format!("at {}", request.revision).into();
        let reply = RangeResponse {
            header: Some(ResponseHeader { revision: 7, ..Default::default() }),
            kvs: vec![KeyValue { key: request.key, value, ..Default::default() }],
            ..Default::default()
        };
        exchange.answer(&reply).await;
    })
    .await;
    let mut stm = Stm::new(&client_of(&[follower.endpoint()], |_| {}), Isolation::Serializable);
    assert_eq!(stm.get(b"first").await.unwrap().unwrap(), "at 0");
    assert_eq!(stm.get(b"second").await.unwrap().unwrap(), "at 7");
}
