//! Tests of `ekctl put`.

use etcdkit::pb::etcdserverpb::compare::TargetUnion;
use etcdkit::pb::etcdserverpb::response_op::Response;
use etcdkit::pb::etcdserverpb::*;

use crate::cli::ctl::harness::{call, outcome};
use crate::support::fake_server::FakeServer;
use crate::support::responses::{header, pair};

#[tokio::test(flavor = "multi_thread")]
async fn false_condition_exits_7() {
    let fake = FakeServer::start(|mut exchange| async move {
        let request: TxnRequest = exchange.message().await.unwrap();
        let held = request.compare[0].target_union == Some(TargetUnion::ModRevision(7));
        let found = RangeResponse { kvs: vec![pair("k", "", 7)], count: 1, ..Default::default() };
        let response = if held {
            Response::ResponsePut(PutResponse::default())
        } else {
            Response::ResponseRange(found)
        };
        let responses = vec![ResponseOp { response: Some(response) }];
        exchange.answer(&TxnResponse { header: header(8), succeeded: held, responses }).await;
    })
    .await;
    assert_eq!(
        call("ekctl", &fake, &["put", "k", "v", "--if-rev=7"], "").await,
        outcome("OK\n", "", 0)
    );
    assert_eq!(
        call("ekctl", &fake, &["put", "k", "v", "--if-rev=5"], "").await,
        outcome(
            "",
            "Error: conflict: expected \"k\" to be at revision 5, but it is at revision 7, version 1\n",
            7
        )
    );
    assert_eq!(call("ekctl", &fake, &["put", "k", "v", "--if-absent"], "").await.code, 7);
    let both = call("ekctl", &fake, &["put", "k", "v", "--if-absent", "--if-rev=1"], "").await;
    assert_eq!(both.code, 128);
}

#[tokio::test(flavor = "multi_thread")]
async fn extra_words_and_leading_dashes_are_reported() {
    let fake =
        FakeServer::start(|exchange| async move { exchange.answer(&PutResponse::default()).await })
            .await;
    let args = ["put", "motd", "back", "at", "noon"];
    let error = "Error: unexpected extra arguments: \"at\" \"noon\"\nhint: quote an argument that contains spaces\n";
    assert_eq!(call("ekctl", &fake, &args, "").await, outcome("", error, 128));
    assert_eq!(call("etcdctl", &fake, &args, "").await, outcome("OK\n", "", 0));
    for flag in ["--if-absent", "-wjson"] {
        let got = call("ekctl", &fake, &["put", "k", "--", "-1", flag], "").await;
        assert!(got.stderr.contains("a flag after -- has no effect"), "{got:?}");
    }
    for value in ["-40", "--verbose", "-----BEGIN"] {
        let got = call("ekctl", &fake, &["put", "k", value], "").await;
        let hint = "write all flags first, and put -- before it";
        assert!(got.code == 1 && got.stderr.contains(hint), "{got:?}");
        assert_eq!(
            call("ekctl", &fake, &["put", "k", "--", value], "").await,
            outcome("OK\n", "", 0)
        );
    }
}
