//! `Debug` output holds no secret.

use std::fmt::Debug;

use etcdkit::client::{Client, Config, Identity, Mutex, Proxy, Session};
use etcdkit::pb::authpb::User;
use etcdkit::pb::etcdserverpb::*;
use etcdkit::server::embedded::Server;

const SECRET: &str = "hunter2";

#[track_caller]
fn assert_hides(value: impl Debug, secret: &str) {
    let text = format!("{value:?}");
    let as_numbers = format!("{:?}", secret.as_bytes());
    assert!(
        !text.contains(secret) && !text.contains(as_numbers.trim_matches(['[', ']'])),
        "{text}"
    );
}

#[test]
fn settings_hide_secrets() {
    let url = format!("http://app:{SECRET}@127.0.0.1:1");
    for identity in [
        Identity::Password { user: "app".into(), password: SECRET.into() },
        Identity::Token(SECRET.into()),
    ] {
        let config = Config { endpoints: vec![url.clone()], identity, ..Config::default() };
        assert!(format!("{config:?}").contains("http://127.0.0.1:1"));
        let builder =
            Client::builder(config).proxy(Proxy::new(&url, "")).client_cert_pem("", SECRET);
        assert_hides(&builder, SECRET);
        assert_hides(builder.build().unwrap().at(&url), SECRET);
    }
}

#[tokio::test]
async fn handles_of_a_logged_in_client_hide_the_password() {
    let builder = Server::builder().auto_auth(true).bcrypt_cost(4);
    let server = builder.start().unwrap();
    let Identity::Password { password, .. } = server.client_config().identity else {
        panic!("the server has a password")
    };
    let client = server.client();
    let mutex = Mutex::new(&Session::new(&client, 600).await.unwrap(), b"lock");
    let watcher = client.watch(WatchCreateRequest::new("k")).await.unwrap();
    assert_hides((&server, client.at(server.endpoint()), mutex, watcher), &password);
}

#[test]
fn messages_hide_secrets() {
    let (name, secret) = (|| "app".to_owned(), || SECRET.to_owned());
    let messages = (
        AuthenticateRequest { name: name(), password: secret() },
        AuthenticateResponse { header: None, token: secret() },
        InternalAuthenticateRequest { name: name(), password: secret(), simple_token: secret() },
        AuthUserAddRequest {
            name: name(),
            password: secret(),
            hashed_password: secret(),
            options: None,
        },
        AuthUserChangePasswordRequest {
            name: name(),
            password: secret(),
            hashed_password: secret(),
        },
        User { password: SECRET.into(), ..User::default() },
    );
    assert_eq!(format!("{:?}", messages.0), r#"AuthenticateRequest { name: "app", .. }"#);
    assert_hides(messages, SECRET);
}

#[test]
fn error_message_hides_the_login_of_an_endpoint() {
    use etcdkit::client::{Cause, Error, Failure};
    let endpoint = format!("http://app:{SECRET}@a:1");
    let error = Error::Unreachable(vec![Failure { endpoint, cause: Cause::Refused }]);
    assert_eq!(error.to_string(), "http://a:1: connection refused");
}
