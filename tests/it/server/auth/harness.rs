//! Runs `ekd` or etcd, and calls any RPC by name with a JSON request.

use std::net::SocketAddr;
use std::path::Path;
use std::sync::LazyLock;
use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use http_body_util::BodyExt as _;
use jsonwebtoken::{EncodingKey, Header};
use prost_reflect::{DescriptorPool, DynamicMessage, Kind, MessageDescriptor, MethodDescriptor};
use rustix::process::Signal;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::server::gateway::http_client;
use crate::support::fixtures::{fixture, read_fixture};
use crate::support::process::{Server, add_member_flags};
use crate::support::runtime::block_on;
use crate::support::sandbox;
use crate::support::wire::{self, GRPC};

pub(super) use crate::support::sandbox::EKD;

pub(super) const ANONYMOUS: &str = "";

pub(super) const DENIED: &str = "etcdserver: permission denied";
pub(super) const NO_USER: &str = "etcdserver: user name is empty";
pub(super) const BAD_TOKEN: &str = "etcdserver: invalid auth token";
pub(super) const OLD_REVISION: &str = "etcdserver: revision of auth store is old";
pub(super) const BAD_LOGIN: &str = "etcdserver: authentication failed, invalid user ID or password";

const TIMEOUT: Duration = Duration::from_secs(90);

/// The first response message, `Null` if there is none, or the error message.
pub(super) type Reply = Result<Value, String>;

pub(super) static METHODS: LazyLock<Vec<MethodDescriptor>> = LazyLock::new(|| {
    let descriptors: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/descriptors.bin"));
    let pool = DescriptorPool::decode(descriptors).unwrap();
    pool.services().flat_map(|service| service.methods().collect::<Vec<_>>()).collect()
});

fn method(name: &str) -> &'static MethodDescriptor {
    METHODS.iter().find(|method| method.name() == name).expect(name)
}

/// A server process and a client for its RPCs.
pub(super) struct AuthHarness {
    pub(super) process: Server,
    pub(super) address: SocketAddr,
    _scratch: TempDir,
}

impl AuthHarness {
    /// Starts on `data`, or on a new directory. Flags may name files in `tests/fixtures/auth`.
    /// `CLIENT` in a flag stands for the plaintext client URL.
    pub(super) fn start(program: impl AsRef<Path>, data: Option<&Path>, flags: &[&str]) -> Self {
        let scratch = tempfile::tempdir().unwrap();
        let mut command = sandbox::command(&fixture("auth"), program.as_ref());
        let endpoint = add_member_flags(&mut command, data.unwrap_or(&scratch.path().join("data")));
        command.args(["--bcrypt-cost=4", "--heartbeat-interval=20", "--election-timeout=200"]);
        command
            .args(flags.iter().map(|flag| flag.replace("CLIENT", &format!("http://{endpoint}"))));
        let mut process = Server::spawn(&mut command, endpoint, scratch.path().join("log"));
        process.wait_until("the server is ready", |process| {
            process.try_http("/version").ok().filter(|page| page.contains("\"etcdcluster\":\"3"))
        });
        Self { address: process.address(), process, _scratch: scratch }
    }

    /// Starts a new `ekd` and calls [`AuthHarness::enable_auth`].
    pub(super) fn with_auth(flags: &[&str]) -> Self {
        Self::start(EKD, None, flags).enable_auth()
    }

    /// Adds `root` and `app`, who may read and write the prefix `app/`, and enables auth.
    pub(super) fn enable_auth(self) -> Self {
        self.add_user(ANONYMOUS, "root", &[]);
        self.add_user(ANONYMOUS, "app", &[("READWRITE", "app/", "app0")]);
        self.ok(ANONYMOUS, "AuthEnable", json!({}));
        self
    }

    /// Adds a user with the password `NAME-secret` and a role of the same name.
    pub(super) fn add_user(&self, token: &str, name: &str, grants: &[(&str, &str, &str)]) {
        self.ok(token, "UserAdd", json!({"name": name, "password": format!("{name}-secret")}));
        self.ok(token, "RoleAdd", json!({"name": name}));
        self.ok(token, "UserGrantRole", json!({"user": name, "role": name}));
        for (kind, key, range_end) in grants {
            let perm = json!({"permType": kind, "key": key, "range_end": range_end});
            self.ok(token, "RoleGrantPermission", json!({"name": name, "perm": perm}));
        }
    }

    pub(super) fn log_in(&self, name: &str, password: &str) -> Result<String, String> {
        let request = json!({"name": name, "password": password});
        Ok(self.call(ANONYMOUS, "Authenticate", request)?["token"].as_str().unwrap().to_owned())
    }

    /// Logs in as a user from [`AuthHarness::add_user`].
    pub(super) fn token(&self, name: &str) -> String {
        self.log_in(name, &format!("{name}-secret")).unwrap()
    }

    pub(super) fn auth_revision(&self) -> u64 {
        let status = self.ok(ANONYMOUS, "AuthStatus", json!({}));
        status["authRevision"].as_str().unwrap().parse().unwrap()
    }

    #[track_caller]
    pub(super) fn ok(&self, token: &str, rpc: &str, request: Value) -> Value {
        self.call(token, rpc, request).expect(rpc)
    }

    #[track_caller]
    pub(super) fn error(&self, token: &str, rpc: &str, request: Value) -> String {
        self.call(token, rpc, request).expect_err(rpc)
    }

    /// Calls over gRPC. The request's `bytes` fields are plain text.
    pub(super) fn call(&self, token: &str, rpc: &str, mut request: Value) -> Reply {
        let method = method(rpc);
        encode_bytes(&method.input(), &mut request);
        let frame = wire::framed(&DynamicMessage::deserialize(method.input(), request).unwrap());
        let path = format!("/{}/{rpc}", method.parent_service().full_name());
        let mut headers = vec![GRPC, ("te", "trailers"), ("token", token)];
        headers.retain(|(_, value)| !value.is_empty());
        finish(async {
            let mut sender = wire::connect(self.address).await;
            let request = wire::request(&path, "POST", &headers);
            let (response, mut stream) = sender.send_request(request, false).unwrap();
            // The server may reject a stream before it reads the request.
            let _ = stream.send_data(frame.into(), true);
            let (head, mut body) = response.await.unwrap().into_parts();
            let mut data = Vec::new();
            while let Some(Ok(chunk)) = body.data().await {
                data.extend(chunk);
                let Some((&[_, a, b, c, d], rest)) = data.split_first_chunk() else { continue };
                if let Some(message) = rest.get(..u32::from_be_bytes([a, b, c, d]) as usize) {
                    return Ok(json!(DynamicMessage::decode(method.output(), message).unwrap()));
                }
            }
            let status = body.trailers().await.ok().flatten().unwrap_or(head.headers);
            if status["grpc-status"] == "0" {
                return Ok(Value::Null);
            }
            Err(status["grpc-message"].to_str().unwrap().to_owned())
        })
    }

    /// Like [`AuthHarness::call`], but through the gateway at `/v3/ROUTE`.
    pub(super) fn post(&self, token: &str, rpc: &str, route: &str, mut request: Value) -> Reply {
        encode_bytes(&method(rpc).input(), &mut request);
        let (path, mut headers) = (format!("/v3/{route}"), vec![("authorization", token)]);
        headers.retain(|_| !token.is_empty());
        finish(async {
            let mut response = http_client::send(self.address, &path, &headers, request).await;
            let mut data = Vec::new();
            while let Some(frame) = response.frame().await {
                data.extend(frame.unwrap().into_data().unwrap_or_default());
                let first = serde_json::Deserializer::from_slice(&data).into_iter::<Value>().next();
                let Some(Ok(first)) = first else { continue };
                assert!(first.is_object(), "{route}: {first}");
                let inner = first.get("result").or(first.get("error")).unwrap_or(&first);
                return inner["message"]
                    .as_str()
                    .map_or(Ok(inner.clone()), |text| Err(text.into()));
            }
            assert_eq!((response.status().as_u16(), data.len()), (200, 0), "{route}");
            Ok(Value::Null)
        })
    }

    /// Stops the process and returns its log.
    pub(super) fn stop(mut self, signal: Signal) -> String {
        self.process.signal_and_wait(signal);
        self.process.read_log()
    }
}

/// Waits for a reply. A rejected watch counts as an error.
fn finish(call: impl Future<Output = Reply>) -> Reply {
    let reply = block_on(async { tokio::time::timeout(TIMEOUT, call).await.unwrap() })?;
    match reply["cancelReason"].as_str().or(reply["cancel_reason"].as_str()) {
        Some(reason) => Err(reason.split_once("desc = ").expect(reason).1.to_owned()),
        None => Ok(reply),
    }
}

fn encode_bytes(message: &MessageDescriptor, value: &mut Value) {
    if let Value::Array(items) = value {
        return items.iter_mut().for_each(|item| encode_bytes(message, item));
    }
    for (name, value) in value.as_object_mut().unwrap() {
        match message.get_field_by_name(name).expect(name).kind() {
            Kind::Bytes => *value = BASE64_STANDARD.encode(value.as_str().unwrap()).into(),
            Kind::Message(nested) => encode_bytes(&nested, value),
            _ => {}
        }
    }
}

/// The flag that makes a server accept the tokens of [`sign`].
pub(super) const HS256: &str = "--auth-token=jwt,sign-method=HS256,priv-key=hmac.key";

/// Signs a JWT as an external issuer would.
pub(super) fn sign(claims: &Value) -> String {
    sign_with(&Header::default(), &read_fixture("auth/hmac.key"), claims)
}

pub(super) fn sign_with(header: &Header, secret: &[u8], claims: &Value) -> String {
    jsonwebtoken::encode(header, claims, &EncodingKey::from_secret(secret).unwrap()).unwrap()
}
