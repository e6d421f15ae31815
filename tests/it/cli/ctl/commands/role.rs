//! Tests of `ekctl role`.

use etcdkit::pb::authpb::Permission;
use etcdkit::pb::authpb::permission::Type;
use etcdkit::pb::etcdserverpb::*;

use crate::cli::ctl::harness::{call, outcome};
use crate::support::fake_server::FakeServer;
use crate::support::responses::header;

#[tokio::test(flavor = "multi_thread")]
async fn get_supports_each_format() {
    let perm = |kind: Type, key: &'static str, end: &'static str| Permission {
        perm_type: kind as i32,
        key: key.into(),
        range_end: end.into(),
    };
    let perms = vec![
        perm(Type::Read, "k", ""),
        perm(Type::Readwrite, "p", "q"),
        perm(Type::Write, "f", "\0"),
    ];
    let fake = FakeServer::start(move |exchange| async move {
        exchange.answer(&AuthRoleGetResponse { header: header(1), perm: perms }).await;
    })
    .await;
    for name in ["etcdctl", "ekctl"] {
        assert_eq!(
            call(name, &fake, &["role", "get", "r1"], "").await,
            outcome(
                "Role r1\nKV Read:\n\tk\n\t[p, q) (prefix p)\nKV Write:\n\t[p, q) (prefix p)\n\
                 \t[f, <open ended>\n",
                "",
                0
            )
        );
    }
    let yaml = call("ekctl", &fake, &["role", "get", "r1", "-w", "ndjson"], "").await;
    assert_eq!(
        yaml.stdout,
        "{\"key\":\"k\"}\n{\"perm_type\":2,\"key\":\"p\",\"range_end\":\"q\"}\n\
         {\"perm_type\":1,\"key\":\"f\",\"range_end\":\"\\u0000\"}\n"
    );
    assert_eq!(
        call("etcdctl", &fake, &["role", "get", "r1", "-w", "table"], "").await,
        outcome("", "Error: table not supported as output format\n", 4)
    );
    let calls = fake.seen.lock().unwrap().len();
    assert_eq!(
        call("ekctl", &fake, &["role", "get", "r1", "-w", "table"], "").await,
        outcome(
            "",
            "Error: table not supported as output format\n\
             hint: `ekctl role get` supports fields, json, protobuf, simple, ndjson, yaml\n",
            4
        )
    );
    assert_eq!(fake.seen.lock().unwrap().len(), calls, "refused before the call");
}
