//! Members that cannot serve a request: learners, and members without a leader.

use std::time::Duration;

use etcdkit::client::{Client, Config, Identity, KeepAliveError, LoggedIn, WatchError};
use etcdkit::pb::etcdserverpb::{AlarmRequest, AuthenticateResponse};

use crate::support::client::client_of;
use crate::support::fake_server::{Exchange, FakeServer, reply_ok};
use crate::support::requests::watch;

const LEARNER: &str = "rpc not supported for learner";

#[tokio::test]
async fn streams_fail_if_every_endpoint_is_a_learner() {
    let learner = || {
        FakeServer::start(|mut exchange: Exchange| async move {
            exchange.raw_message().await;
            exchange.end(9, &format!("etcdserver: {LEARNER}"));
        })
    };
    let (one, two) = (learner().await, learner().await);
    for endpoints in [vec![one.endpoint()], vec![one.endpoint(), two.endpoint()]] {
        let watched = client_of(&endpoints, |_| {}).watch(watch("k", 1)).await;
        assert!(matches!(watched, Err(WatchError::Failed(error)) if error.is_text(LEARNER)));
        let renewed = client_of(&endpoints, |_| {}).keep_alive_once(7).await;
        assert!(matches!(renewed, Err(KeepAliveError::Failed(error)) if error.is_text(LEARNER)));
    }
}

#[tokio::test]
async fn login_and_alarm_list_leave_a_member_without_a_leader() {
    let isolated = FakeServer::start(|exchange: Exchange| async move {
        assert_eq!(exchange.header("hasleader"), Some("true"), "{} would hang", exchange.path);
        exchange.reject(14, "etcdserver: no leader").await;
    })
    .await;
    let healthy = FakeServer::start(|exchange: Exchange| async move {
        if exchange.path.ends_with("/Authenticate") {
            return exchange
                .answer(&AuthenticateResponse { header: None, token: "t".into() })
                .await;
        }
        reply_ok(exchange).await;
    })
    .await;
    // Each client starts at a random endpoint.
    for identity in [Identity::Password { user: "u".into(), password: "p".into() }, Identity::None]
    {
        let before = isolated.count("");
        while isolated.count("") == before {
            let client = client_of(&[isolated.endpoint(), healthy.endpoint()], |config| {
                config.require_leader = true;
                config.identity = identity.clone();
            });
            client.alarm(AlarmRequest::default()).await.unwrap();
        }
    }
}

#[tokio::test]
async fn login_leaves_a_member_that_keeps_its_leader_and_never_answers() {
    let member = |is_stalled: bool| {
        FakeServer::start(move |mut exchange: Exchange| async move {
            if exchange.path.ends_with("/Watch") {
                exchange.raw_message().await;
                return exchange.end(12, "not implemented");
            }
            if !exchange.path.ends_with("/Authenticate") {
                return reply_ok(exchange).await;
            }
            if is_stalled {
                std::future::pending::<()>().await;
            }
            exchange.answer(&AuthenticateResponse { header: None, token: "t".into() }).await;
        })
    };
    let (stalled, healthy) = (member(true).await, member(false).await);
    // Each client starts at a random endpoint.
    while stalled.count("/Authenticate") == 0 {
        let config = Config {
            endpoints: vec![stalled.endpoint(), healthy.endpoint()],
            identity: Identity::Password { user: "u".into(), password: "p".into() },
            login_timeout: Some(Duration::from_secs(30)),
            ..Config::default()
        };
        assert_eq!(Client::new(config).unwrap().log_in().await.unwrap(), LoggedIn::Yes);
    }
}
