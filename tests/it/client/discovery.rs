//! Tests of endpoint discovery through DNS and the member list.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use etcdkit::client::{Error, Resolver, Tls};
use etcdkit::pb::etcdserverpb::*;
use tokio::net::UdpSocket;
use tokio::task::JoinSet;

use crate::client::retry::put;
use crate::support::certificates::{Authority, acceptor};
use crate::support::client::client_of;
use crate::support::fake_server::{Exchange, FakeServer, reply_ok};
use crate::support::files::write_file;
use crate::support::process::until;
use crate::support::requests::get;

/// A DNS server with the SRV records of one domain. Every target is `localhost.`.
struct NameServer {
    address: SocketAddr,
    _task: JoinSet<()>,
}

impl NameServer {
    async fn start(domain: &'static str, secure: Vec<u16>, plain: Vec<u16>) -> Self {
        let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let address = socket.local_addr().unwrap();
        let mut task = JoinSet::new();
        task.spawn(async move {
            let mut buffer = [0; 512];
            loop {
                let (length, from) = socket.recv_from(&mut buffer).await.unwrap();
                let asked = &buffer[..length];
                let (name, end) = name_of(asked);
                let ports = if name == format!("_etcd-client-ssl._tcp.{domain}") {
                    Some(&secure)
                } else if name == format!("_etcd-client._tcp.{domain}") {
                    Some(&plain)
                } else {
                    None
                };
                socket.send_to(&answer(asked, end, ports), from).await.unwrap();
            }
        });
        Self { address, _task: task }
    }

    fn resolver(&self) -> Resolver {
        Resolver {
            servers: vec![self.address],
            search: Vec::new(),
            timeout: Duration::from_secs(5),
            attempts: 2,
        }
    }
}

/// Returns the name in a query, and the offset at which its question ends.
fn name_of(asked: &[u8]) -> (String, usize) {
    let (mut at, mut labels) = (12, Vec::new());
    while asked[at] != 0 {
        let end = at + 1 + usize::from(asked[at]);
        labels.push(String::from_utf8(asked[at + 1..end].to_vec()).unwrap());
        at = end;
    }
    (labels.join("."), at + 1 + 4)
}

fn answer(asked: &[u8], end: usize, ports: Option<&Vec<u16>>) -> Vec<u8> {
    let code = if ports.is_some() { 0 } else { 3 };
    let none = Vec::new();
    let ports = ports.unwrap_or(&none);
    let mut reply = asked[..2].to_vec();
    reply.extend_from_slice(&[0x81, 0x80 | code, 0, 1, 0, u8::try_from(ports.len()).unwrap()]);
    reply.extend_from_slice(&[0; 4]);
    reply.extend_from_slice(&asked[12..end]);
    for port in ports {
        // A pointer to the question's name, type SRV, class IN, a TTL of 60 s and 17 bytes of data:
        // the priority, weight, port and `localhost.`.
        reply.extend_from_slice(&[0xc0, 12, 0, 33, 0, 1, 0, 0, 0, 60, 0, 17, 0, 1, 0, 1]);
        reply.extend_from_slice(&port.to_be_bytes());
        reply.push(9);
        reply.extend_from_slice(b"localhost\0");
    }
    reply
}

#[tokio::test]
async fn srv_records_select_tls_or_plaintext() {
    let dir = tempfile::tempdir().unwrap();
    let ours = Authority::new();
    let ca = Some(write_file(dir.path(), "ca.crt", &ours.pem()));
    let tls =
        FakeServer::start_with(Some(acceptor(&ours.issue(&["localhost"]), None)), reply_ok).await;
    let plain = FakeServer::start(reply_ok).await;
    let names =
        NameServer::start("example.org", vec![tls.address.port()], vec![plain.address.port()])
            .await;
    let found = names.resolver().endpoints("example.org", None).await.unwrap();
    let spelled =
        |scheme, fake: &FakeServer| format!("{scheme}://localhost.:{}", fake.address.port());
    assert_eq!(found, [spelled("https", &tls), spelled("http", &plain)]);
    let client = client_of(&found, |config| config.tls = Tls { ca, ..Tls::default() });
    for _ in 0..4 {
        client.put(put("k")).await.unwrap();
    }
    assert_eq!((tls.count("Put"), plain.count("Put")), (2, 2));

    let error = names.resolver().endpoints("example.com", None).await.unwrap_err();
    assert_eq!(
        error.to_string(),
        format!(
            "dns lookup errors: lookup _etcd-client-ssl._tcp.example.com on {0}: no such host and \
             lookup _etcd-client._tcp.example.com on {0}: no such host",
            names.address
        )
    );
}

/// Returns a member list with voters at these endpoints, a learner and an unstarted member.
fn members(urls: [&str; 2]) -> MemberListResponse {
    let member = |name: &str, url: &str, is_learner| Member {
        name: name.to_owned(),
        client_ur_ls: vec![format!("http://{url}")],
        is_learner,
        ..Default::default()
    };
    MemberListResponse {
        members: vec![
            member("a", urls[0], false),
            member("b", urls[1], false),
            member("learner", "127.0.0.1:1", true),
            member("", "127.0.0.1:2", false),
        ],
        ..Default::default()
    }
}

#[tokio::test]
async fn auto_sync_follows_the_member_list() {
    let other = FakeServer::start(reply_ok).await;
    let endpoint_of_other = other.endpoint();
    let asked = Arc::new(AtomicUsize::new(0));
    let count = asked.clone();
    let first = FakeServer::start(move |exchange: Exchange| async move {
        let is_list = exchange.path.ends_with("MemberList");
        let n = if is_list { count.fetch_add(1, Ordering::SeqCst) + 1 } else { 0 };
        match n {
            0 => reply_ok(exchange).await,
            // Neither a failed lookup nor an empty list changes the endpoints.
            1 => exchange.reject(13, "not now").await,
            2 => exchange.answer(&MemberListResponse::default()).await,
            _ => exchange.answer(&members([&endpoint_of_other, &endpoint_of_other])).await,
        }
    })
    .await;
    let client = client_of(&[first.endpoint()], |config| {
        config.auto_sync = Some(Duration::from_millis(20));
    });
    assert_eq!(asked.load(Ordering::SeqCst), 0, "nothing before the first call");
    client.range(get("k")).await.unwrap();
    while asked.load(Ordering::SeqCst) < 3 {
        assert_eq!(client.endpoints(), [first.endpoint()]);
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    let wanted = [format!("http://{}", other.endpoint())];
    until("the endpoints change", async || client.endpoints() == wanted).await;
    client.put(put("k")).await.unwrap();
    assert_eq!((other.count("Put"), first.count("Put")), (1, 0));
}

#[tokio::test]
async fn old_cluster_is_rejected() {
    let of = |version: &'static str| {
        FakeServer::start(move |exchange: Exchange| async move {
            let version = version.to_owned();
            exchange.answer(&StatusResponse { version, ..Default::default() }).await;
        })
    };
    let (new, old) = (of("3.6.14").await, of("3.5.1").await);
    client_of(&[new.endpoint()], |_| {}).reject_old_cluster().await.unwrap();
    let client = client_of(&[new.endpoint(), old.endpoint()], |_| {});
    let error = client.reject_old_cluster().await.unwrap_err();
    assert!(matches!(&error, Error::OldCluster { version, .. } if version == "3.5.1"), "{error}");
    assert_eq!(error.upstream_text(), "etcdclient: old cluster version");
    let dead = client_of(&[new.endpoint(), "127.0.0.1:1".to_owned()], |_| {});
    let error = dead.reject_old_cluster().await.unwrap_err();
    assert!(matches!(error, Error::Unreachable(_)), "{error}");
}
