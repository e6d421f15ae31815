//! One server, `ekd` or etcd, and the ways to set up and observe its users and roles.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use etcdkit::client::{Client, Identity};
use etcdkit::pb::authpb::Permission;
use etcdkit::pb::etcdserverpb::*;
use serde_json::Value;

use super::model::{RANGES, State, USERS};
use crate::support::certificates::{Authority, Pair};
use crate::support::client::client_of;
use crate::support::holding_proxy::Proxy;
use crate::support::process::{Server, add_member_flags_for, until};
use crate::support::sandbox::{self, EKD, Outcome};
use crate::support::shell::bash_command;
use crate::support::wire;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Login {
    Simple,
    Jwt,
    Certificate,
    /// The server verifies certificates, but does not take the user from them.
    UnusedCertificate,
}

/// Every user has the password `pw`. With certificates, `NAME.crt` and `NAME.key` identify one.
pub(super) struct Cluster {
    server: Server,
    /// The real etcdctl, if the server is etcd.
    etcdctl: Option<PathBuf>,
    /// The authority's certificate, and root's pair.
    tls: Option<(String, Pair)>,
    directory: tempfile::TempDir,
}

impl Cluster {
    pub(super) async fn ekd() -> Self {
        Self::start(EKD.as_ref(), Login::Simple).await
    }

    /// Starts a server that has no users.
    pub(super) async fn start(binary: &Path, login: Login) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path();
        let tls = matches!(login, Login::Certificate | Login::UnusedCertificate)
            .then(|| write_certificates(path));
        fs::write(path.join("jwt.key"), "s".repeat(32)).unwrap();
        let mut command = sandbox::command(path, binary);
        let scheme = if tls.is_some() { "https" } else { "http" };
        let endpoint = add_member_flags_for(scheme, &mut command, &path.join("data"));
        command.args([
            "--bcrypt-cost=4",
            "--unsafe-no-fsync",
            "--heartbeat-interval=20",
            "--election-timeout=200",
        ]);
        command.args(match login {
            Login::Simple => &["--auth-token=simple"][..],
            Login::Jwt => &["--auth-token=jwt,sign-method=HS256,priv-key=jwt.key"],
            Login::UnusedCertificate => {
                &["--trusted-ca-file=ca.crt", "--cert-file=root.crt", "--key-file=root.key"]
            }
            Login::Certificate => &[
                "--client-cert-auth",
                "--trusted-ca-file=ca.crt",
                "--cert-file=root.crt",
                "--key-file=root.key",
            ],
        });
        let server = Server::spawn(&mut command, endpoint, path.join("log"));
        let etcdctl = (binary != Path::new(EKD)).then(|| binary.with_file_name("etcdctl"));
        let cluster = Self { server, etcdctl, tls, directory };
        until("the server is ready", async || cluster.client("root").user_list().await.is_ok())
            .await;
        cluster
    }

    pub(super) async fn proxy(&self) -> Proxy {
        Proxy::start(self.server.endpoint.clone(), self.tls.as_ref()).await
    }

    pub(super) fn client(&self, user: &str) -> Client {
        client_of(std::slice::from_ref(&self.server.endpoint), |config| {
            config.call_timeout = Some(Duration::from_secs(30));
            if self.tls.is_some() {
                let file = |name: &str| Some(self.directory.path().join(name));
                config.tls.ca = file("ca.crt");
                config.tls.cert = file(&format!("{user}.crt"));
                config.tls.key = file(&format!("{user}.key"));
            } else {
                config.identity = Identity::Password { user: user.into(), password: "pw".into() };
            }
        })
    }

    /// Logs in to a server without TLS.
    pub(super) async fn token(&self, user: &str) -> String {
        let sender = wire::connect(self.server.address()).await;
        let request = AuthenticateRequest { name: user.into(), password: "pw".into() };
        let reply: AuthenticateResponse =
            wire::unary(&sender, "Auth/Authenticate", &request).await.unwrap();
        reply.token
    }

    /// Builds a shell command whose environment has the endpoint and root's credentials.
    pub(super) fn command(&self, script: &str) -> Command {
        let mut command = bash_command(self.directory.path(), script);
        command.env("ETCDCTL_ENDPOINTS", &self.server.endpoint);
        match self.tls {
            Some(_) => command.envs([
                ("ETCDCTL_CACERT", "ca.crt"),
                ("ETCDCTL_CERT", "root.crt"),
                ("ETCDCTL_KEY", "root.key"),
            ]),
            None => command.env("ETCDCTL_USER", "root:pw"),
        };
        command
    }

    pub(super) fn run(&self, script: &str) -> Outcome {
        self.command(script).output().unwrap().into()
    }

    pub(super) fn write(&self, name: &str, content: impl AsRef<[u8]>) {
        fs::write(self.directory.path().join(name), content).unwrap();
    }

    /// Saves `content` as the file `f`, and applies it.
    pub(super) fn apply(&self, content: impl AsRef<[u8]>, flags: &str) -> Outcome {
        self.write("f", content);
        self.run(&format!("ekctl auth apply f {flags}"))
    }

    /// Returns `None` for etcd 3.4, which does not report it.
    pub(super) async fn auth_revision(&self) -> Option<u64> {
        self.client("root").auth_status().await.ok().map(|status| status.auth_revision)
    }

    /// Replaces everything except root with `state`, through plain API calls.
    pub(super) async fn reset(&self, state: &State) {
        let client = self.client("root");
        for name in without_root(client.user_list().await.unwrap().users) {
            client.user_delete(AuthUserDeleteRequest { name }).await.unwrap();
        }
        for role in without_root(client.role_list().await.unwrap().roles) {
            client.role_delete(AuthRoleDeleteRequest { role }).await.unwrap();
        }
        for (name, grants) in &state.roles {
            client.role_add(AuthRoleAddRequest { name: name.clone() }).await.unwrap();
            for &((key, end), access) in grants {
                let perm =
                    Permission { perm_type: access.into(), key: key.into(), range_end: end.into() };
                let grant = AuthRoleGrantPermissionRequest { name: name.clone(), perm: Some(perm) };
                client.role_grant_permission(grant).await.unwrap();
            }
        }
        for (user, roles) in &state.users {
            let add = AuthUserAddRequest {
                name: user.clone(),
                password: "pw".into(),
                ..Default::default()
            };
            client.user_add(add).await.unwrap();
            for role in roles {
                let grant = AuthUserGrantRoleRequest { user: user.clone(), role: role.clone() };
                client.user_grant_role(grant).await.unwrap();
            }
        }
    }

    /// Reads the state through plain API calls.
    pub(super) async fn state(&self) -> State {
        let client = self.client("root");
        let mut state = State::default();
        for role in without_root(client.role_list().await.unwrap().roles) {
            let reply = client.role_get(AuthRoleGetRequest { role: role.clone() }).await.unwrap();
            state = with_role(state, &role, &reply.perm);
        }
        for name in without_root(client.user_list().await.unwrap().users) {
            let reply = client.user_get(AuthUserGetRequest { name: name.clone() }).await.unwrap();
            state.users.insert(name, reply.roles.into_iter().collect());
        }
        state.normalized()
    }

    /// Reads the state with the real etcdctl. Returns `None` if the server is `ekd`.
    pub(super) fn etcdctl_state(&self) -> Option<State> {
        let etcdctl = self.etcdctl.as_ref()?;
        let list = |args: &str, field: &str| {
            let reply = self.run(&format!("{etcdctl:?} -w json {args}")).json();
            reply[field].as_array().cloned().unwrap_or_default()
        };
        let names = |args: &str, field: &str| {
            without_root(serde_json::from_value(list(args, field).into()).unwrap())
        };
        let bytes = |it: &Value| BASE64_STANDARD.decode(it.as_str().unwrap_or("")).unwrap().into();
        let permission = |it: &Value| Permission {
            perm_type: it["permType"].as_i64().unwrap_or(0).try_into().unwrap(),
            key: bytes(&it["key"]),
            range_end: bytes(&it["range_end"]),
        };
        let mut state = State::default();
        for role in names("role list", "roles") {
            let granted = list(&format!("role get {role:?}"), "perm");
            state = with_role(state, &role, &granted.iter().map(permission).collect::<Vec<_>>());
        }
        for user in names("user list", "users") {
            let roles = names(&format!("user get {user:?}"), "roles").collect();
            state.users.insert(user, roles);
        }
        Some(state.normalized())
    }
}

fn without_root(names: Vec<String>) -> impl Iterator<Item = String> {
    names.into_iter().filter(|name| name != "root")
}

fn with_role(state: State, role: &str, permissions: &[Permission]) -> State {
    let grants = permissions.iter().map(|it| {
        let range = RANGES.into_iter().find(|(key, end)| it.key == key && it.range_end == end);
        (range.unwrap_or_else(|| panic!("{role} has a stray permission: {it:?}")), it.perm_type())
    });
    state.role(role, &grants.collect::<Vec<_>>())
}

fn write_certificates(directory: &Path) -> (String, Pair) {
    let authority = Authority::new();
    fs::write(directory.join("ca.crt"), authority.pem()).unwrap();
    let issue = |user: &str| {
        let pair = authority.issue_with(&["127.0.0.1"], |params| {
            params.distinguished_name.push(rcgen::DnType::CommonName, user);
        });
        fs::write(directory.join(format!("{user}.crt")), &pair.cert).unwrap();
        fs::write(directory.join(format!("{user}.key")), &pair.key).unwrap();
        pair
    };
    for user in USERS {
        issue(user);
    }
    (authority.pem(), issue("root"))
}
