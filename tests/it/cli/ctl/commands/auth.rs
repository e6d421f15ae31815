//! Tests of `ekctl auth`.

use std::sync::{Arc, Mutex};

use etcdkit::pb::etcdserverpb::*;

use crate::cli::ctl::harness::{call, outcome, unexpected};
use crate::support::fake_server::FakeServer;
use crate::support::responses::header;

#[tokio::test(flavor = "multi_thread")]
async fn enable_creates_the_root_role() {
    let ready = Arc::new(Mutex::new(false));
    let fake = FakeServer::start(move |exchange| async move {
        match exchange.path.as_str() {
            "/etcdserverpb.Auth/AuthEnable" if *ready.lock().unwrap() => {
                exchange.answer(&AuthEnableResponse { header: header(1) }).await;
            }
            "/etcdserverpb.Auth/AuthEnable" => {
                exchange.reject(9, "etcdserver: root user does not have root role").await;
            }
            "/etcdserverpb.Auth/RoleAdd" => {
                exchange.answer(&AuthRoleAddResponse { header: header(1) }).await;
            }
            "/etcdserverpb.Auth/UserGrantRole" => {
                *ready.lock().unwrap() = true;
                exchange.answer(&AuthUserGrantRoleResponse { header: header(1) }).await;
            }
            _ => unexpected(exchange).await,
        }
    })
    .await;
    assert_eq!(
        call("etcdctl", &fake, &["auth", "enable"], "").await,
        outcome("Authentication Enabled\n", "", 0)
    );
    let names: Vec<_> = fake.seen.lock().unwrap().clone();
    let names: Vec<_> = names.iter().map(|path| path.rsplit('/').next().unwrap()).collect();
    assert_eq!(names, ["AuthEnable", "RoleAdd", "UserGrantRole", "AuthEnable"]);
}
