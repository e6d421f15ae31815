//! Tests of `ekctl user`.

use std::sync::{Arc, Mutex};

use etcdkit::pb::etcdserverpb::*;

use crate::cli::ctl::harness::{call, outcome, unexpected};
use crate::support::fake_server::FakeServer;
use crate::support::responses::header;

#[tokio::test(flavor = "multi_thread")]
async fn password_is_confirmed() {
    let added = Arc::new(Mutex::new(Vec::new()));
    let seen = added.clone();
    let fake = FakeServer::start(move |mut exchange| async move {
        if !exchange.path.ends_with("/UserAdd") {
            return unexpected(exchange).await;
        }
        let request: AuthUserAddRequest = exchange.message().await.unwrap();
        seen.lock().unwrap().push((request.name, request.password));
        exchange.answer(&AuthUserAddResponse { header: header(1) }).await;
    })
    .await;
    let asked = "Password of u: \nType password of u again for confirmation: \n";
    assert_eq!(
        call("etcdctl", &fake, &["user", "add", "u"], "pw\npw\n").await,
        outcome(&format!("{asked}User u created\n"), "", 0)
    );
    assert_eq!(
        call("etcdctl", &fake, &["user", "add", "u"], "pw\nother\n").await,
        outcome(asked, "Error: given passwords are different\n", 128)
    );
    assert_eq!(
        call("etcdctl", &fake, &["user", "add", "u"], "\n").await,
        outcome("Password of u: \n", "Error: empty password\n", 128)
    );
    let args = ["user", "add", "u2", "--interactive=false"];
    for cut in ["a horse\n", "pw \n", " pw\n", "a\tb"] {
        call("ekctl", &fake, &args, cut).await.exits(128).warns("pipe the password twice");
    }
    assert_eq!(
        call("ekctl", &fake, &args, "\u{feff}pw2\r\n").await,
        outcome("User u2 created\n", "", 0)
    );
    call("ekctl", &fake, &["user", "add", "u4"], "a b\na b\n").await.exits(0);
    assert_eq!(
        call("etcdctl", &fake, &["user", "add", "u3:a:b", "-w", "json"], "").await.stdout,
        "{\"header\":{\"cluster_id\":1,\"member_id\":2,\"revision\":1,\"raft_term\":3}}\n"
    );
    let text = |name: &str, password: &str| (name.to_owned(), password.to_owned());
    let added = added.lock().unwrap();
    assert_eq!(*added, [text("u", "pw"), text("u2", "pw2"), text("u4", "a b"), text("u3", "a:b")]);
}
