//! Gateway calls over WebSocket.

use futures_util::{SinkExt as _, StreamExt as _};
use serde_json::{Value, json};
use tokio::net::TcpStream;
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::client::IntoClientRequest as _;
use tokio_tungstenite::tungstenite::{Error, Message};

use super::http_client::{bounded, call, send, wait_for_watchers};
use crate::support::in_memory::InMemoryServer;

struct Socket(WebSocketStream<TcpStream>);

impl Socket {
    /// Connects, or returns the HTTP status of the rejection.
    async fn open(
        server: &InMemoryServer,
        path: &str,
        headers: &[(&'static str, &str)],
    ) -> Result<Self, u16> {
        let mut request = format!("ws://localhost{path}").into_client_request().unwrap();
        for (name, value) in headers {
            request.headers_mut().insert(*name, value.parse().unwrap());
        }
        let stream = TcpStream::connect(server.address).await.unwrap();
        match bounded(tokio_tungstenite::client_async(request, stream)).await {
            Ok((socket, _)) => Ok(Self(socket)),
            Err(Error::Http(response)) => Err(response.status().as_u16()),
            Err(error) => panic!("{error}"),
        }
    }

    async fn message(&mut self) -> Message {
        bounded(self.0.next()).await.unwrap().unwrap()
    }

    async fn json(&mut self) -> Value {
        serde_json::from_str(self.message().await.to_text().unwrap()).unwrap()
    }

    async fn exchange(&mut self, request: Value) -> Value {
        self.0.send(Message::text(request.to_string())).await.unwrap();
        self.json().await
    }
}

#[tokio::test]
async fn watch_is_bidirectional_and_ends_with_the_socket() {
    let server = InMemoryServer::start();
    let mut socket = Socket::open(&server, "/v3/watch", &[]).await.unwrap();
    for key in ["YQ==", "Yg=="] {
        let reply = socket.exchange(json!({"create_request": {"key": key}})).await;
        assert_eq!(reply["result"]["created"], true);
    }
    call(server.address, "/v3/kv/put", json!({"key": "Yg==", "value": "MQ=="})).await;
    assert_eq!(socket.json().await["result"]["events"][0]["kv"]["value"], "MQ==");
    let reply = socket.exchange(json!({"cancel_request": {"watch_id": 1}})).await;
    assert_eq!(reply["result"]["canceled"], true);

    socket.0.send(Message::Ping("p".into())).await.unwrap();
    assert_eq!(socket.message().await, Message::Pong("p".into()));
    socket.0.close(None).await.unwrap();
    assert!(socket.message().await.is_close());
    wait_for_watchers(server.address, 0).await;
}

#[tokio::test]
async fn token_is_read_from_the_subprotocol_or_a_cookie() {
    let server = InMemoryServer::start();
    let root = json!({"name": "root", "password": "secret"});
    call(server.address, "/v3/auth/user/add", &root).await;
    call(server.address, "/v3/auth/user/grant", json!({"user": "root", "role": "root"})).await;
    call(server.address, "/v3/auth/enable", "").await;
    let login = call(server.address, "/v3/auth/authenticate", &root).await;

    let mut anonymous = Socket::open(&server, "/v3/kv/put", &[]).await.unwrap();
    assert_eq!(
        anonymous.exchange(json!({"key": "YQ=="})).await["message"],
        "etcdserver: user name is empty"
    );
    let protocol = format!("Bearer, {}", login["token"].as_str().unwrap());
    let headers = [("sec-websocket-protocol", &*protocol)];
    let mut socket = Socket::open(&server, "/v3/kv/put", &headers).await.unwrap();
    assert_eq!(socket.exchange(json!({"key": "YQ=="})).await["header"]["revision"], "2");
    assert!(socket.message().await.is_close());

    let token = login["token"].as_str().unwrap();
    for (cookie, error) in [
        (format!("theme=dark; token={token}; a=b"), None),
        (format!("token=\"{token}\""), None),
        (format!("csrftoken={token}"), Some("etcdserver: user name is empty")),
        ("token=stale.1".to_owned(), Some("etcdserver: invalid auth token")),
    ] {
        let headers = [("cookie", &*cookie)];
        let mut socket = Socket::open(&server, "/v3/kv/put", &headers).await.unwrap();
        assert_eq!(
            socket.exchange(json!({"key": "YQ=="})).await["message"].as_str(),
            error,
            "{cookie}"
        );
        // Only a WebSocket reads the cookie.
        let posted = send(server.address, "/v3/kv/put", &headers, json!({"key": "YQ=="})).await;
        assert_eq!(posted.status(), 400);
    }
}

#[tokio::test]
async fn oversized_message_closes_the_socket_with_an_error() {
    let server = InMemoryServer::start_with(|_, listen| listen.limits.receive = 1000);
    let mut socket = Socket::open(&server, "/v3/watch", &[]).await.unwrap();
    let reply = socket.exchange(json!({"create_request": {"key": "A".repeat(8000)}})).await;
    assert_eq!(reply["error"]["code"], 8);
    assert!(socket.message().await.is_close());
}

#[tokio::test]
async fn unlisted_origin_is_rejected() {
    let server = InMemoryServer::start_with(|_, listen| {
        listen.rules.cors = vec!["http://app.test:80".to_owned()]
    });
    for (origin, rejection) in
        [("http://app.test:80", None), ("http://localhost", None), ("http://other.test", Some(403))]
    {
        let opened = Socket::open(&server, "/v3/watch", &[("origin", origin)]).await;
        assert_eq!(opened.err(), rejection, "{origin}");
    }
}
