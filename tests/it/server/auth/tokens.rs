//! Simple tokens, JWTs and client certificates.

use std::path::Path;
use std::time::Duration;

use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};
use jsonwebtoken::{Algorithm, Header};
use rustix::process::Signal;
use serde_json::json;

use super::harness::*;
use crate::support::ekd::rejected;
use crate::support::etcd;
use crate::support::fixtures::{fixture, read_fixture};
use crate::support::process::{free_ports, wait_until};
use crate::support::sandbox;

fn read(server: &AuthHarness, token: &str) -> Result<(), String> {
    server.call(token, "Range", json!({"key": "app/k"})).map(drop)
}

#[test]
fn simple_token_ends_with_its_credentials() {
    let server = AuthHarness::with_auth(&[]);
    let (root, first) = (server.token("root"), server.token("app"));
    let credentials = json!({"name": "app", "password": "app-secret"});
    server.add_user(&root, "unrelated", &[]);
    assert_eq!(read(&server, &format!("Bearer {first}")), Ok(()));
    server.ok(&root, "UserChangePassword", credentials.clone());
    assert_eq!(read(&server, &first).unwrap_err(), BAD_TOKEN);

    let second = server.token("app");
    server.ok(&root, "UserDelete", json!({"name": "app"}));
    server.ok(&root, "UserAdd", credentials);
    assert_eq!(read(&server, &second).unwrap_err(), BAD_TOKEN);

    server.ok(&root, "AuthDisable", json!({}));
    assert_eq!(read(&server, &second), Ok(()));
    server.ok(ANONYMOUS, "AuthEnable", json!({}));
    assert_eq!(read(&server, &root).unwrap_err(), BAD_TOKEN);
}

#[test]
fn unused_simple_token_expires() {
    let server = AuthHarness::with_auth(&["--auth-token-ttl=1"]);
    let token = server.token("app");
    // The token must stay unused for its whole TTL, and 1 s is the shortest TTL. Polling would keep
    // it alive.
    std::thread::sleep(Duration::from_secs(1));
    assert_eq!(read(&server, &token).unwrap_err(), BAD_TOKEN);
}

#[test]
fn jwt_expires_while_in_use() {
    let server = AuthHarness::with_auth(&[&format!("{HS256},ttl=2s")]);
    // On a busy machine, a token can expire before its first use.
    let token = wait_until("a new token works", || {
        Some(server.token("app")).filter(|token| read(&server, token).is_ok())
    });
    wait_until("the token expires", || {
        read(&server, &token).err().filter(|error| error == BAD_TOKEN)
    });
}

#[test]
fn external_jwt_needs_valid_claims_and_the_configured_method() {
    let server = AuthHarness::with_auth(&[HS256]);
    let (revision, future) = (server.auth_revision(), 9e9 + 0.5);
    let valid = json!({"username": "app", "revision": revision, "exp": future, "aud": "etcd"});
    assert_eq!(read(&server, &sign(&valid)), Ok(()));
    let encode = |part: String| BASE64_URL_SAFE_NO_PAD.encode(part);
    for token in [
        sign(&json!({"username": "app", "revision": revision, "nbf": future})),
        sign(&json!({"username": "app", "revision": revision, "exp": -1})),
        sign(&json!({"username": "app", "revision": revision, "exp": "never"})),
        sign(&json!({"username": "app", "revision": revision, "exp": null})),
        sign(&json!({"username": "app", "revision": revision, "nbf": null})),
        sign(&json!({"username": "app"})),
        sign(&json!({"revision": revision})),
        sign_with(&Header::new(Algorithm::HS512), &read_fixture("auth/hmac.key"), &valid),
        format!("{}.{}.", encode(json!({"alg": "none"}).to_string()), encode(valid.to_string())),
    ] {
        assert_eq!(read(&server, &token).unwrap_err(), BAD_TOKEN, "{token}");
    }
}

#[test]
fn auth_never_runs_without_its_jwt_key() {
    let flag = "--auth-token=jwt,sign-method=HS256,priv-key=missing.key";
    let server = AuthHarness::start(EKD, None, &[flag]);
    server.add_user(ANONYMOUS, "root", &[]);
    assert!(server.error(ANONYMOUS, "AuthEnable", json!({})).contains("missing.key"));

    let dir = tempfile::tempdir().unwrap();
    let data = dir.path().join("data");
    AuthHarness::start(EKD, Some(&data), &[HS256]).enable_auth().stop(Signal::KILL);
    let log = rejected(dir.path(), &["run", "--data-dir=data", flag, "--", "true"], 1);
    assert!(log.lines().last().unwrap().contains("cannot read priv-key missing.key"), "{log}");
    let server = AuthHarness::start(EKD, Some(&data), &[HS256]);
    assert_eq!(read(&server, &server.token("app")), Ok(()));
}

/// One server signs with each private key, and another verifies with the public key only.
fn exchange_jwts(signer: &Path, verifier: &Path, methods: &[(&str, &str)]) {
    for (method, key) in methods {
        let flag = format!("--auth-token=jwt,sign-method={method},pub-key={key}.pub");
        let signer = AuthHarness::start(signer, None, &[&format!("{flag},priv-key={key}.key")]);
        let signer = signer.enable_auth();
        let verifier = AuthHarness::start(verifier, None, &[&flag]).enable_auth();
        let (app, root) = (signer.token("app"), signer.token("root"));
        assert_eq!((read(&signer, &app), read(&verifier, &app)), (Ok(()), Ok(())), "{method}");
        let spliced = [root.rsplit_once('.').unwrap().0, app.rsplit_once('.').unwrap().1].join(".");
        assert_eq!(read(&verifier, &spliced).unwrap_err(), BAD_TOKEN, "{method}");
        assert!(verifier.log_in("app", "app-secret").unwrap_err().ends_with("verify-only key"));
    }
}

const KEYS: [(&str, &str); 6] = [
    ("EdDSA", "ed25519"),
    ("RS256", "rsa"),
    ("PS512", "rsa"),
    ("ES256", "p256"),
    ("ES384", "p384"),
    ("ES512", "p521"),
];

#[test]
fn every_key_type_signs_and_verifies() {
    exchange_jwts(EKD.as_ref(), EKD.as_ref(), &KEYS);
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn etcd_and_ekd_accept_each_others_jwts() {
    let (version, etcd) = (etcd::newest_version(), etcd::newest());
    // etcd 3.5 has no EdDSA.
    let methods = &KEYS[usize::from(version < "3.6")..];
    exchange_jwts(&etcd, EKD.as_ref(), methods);
    exchange_jwts(EKD.as_ref(), &etcd, methods);
}

#[test]
fn certificate_names_the_user_only_with_client_cert_auth() {
    for enabled in [true, false] {
        let url = format!("https://127.0.0.1:{}", free_ports(1)[0]);
        let server = AuthHarness::with_auth(&[
            &format!("--listen-client-urls=CLIENT,{url}"),
            &format!("--client-cert-auth={enabled}"),
            "--cert-file=../tls/leaf.crt",
            "--key-file=../tls/leaf.key",
            "--trusted-ca-file=../tls/roots.crt",
        ]);
        server.add_user(&server.token("root"), "leaf", &[("WRITE", "own", "")]);
        let put = |args: &[&str]| {
            let output = sandbox::tool(&fixture("tls"), "ekctl")
                .args(["--endpoints", &url, "--dial-timeout=60s", "--command-timeout=60s"])
                .args(["--cacert=roots.crt", "--cert=leaf.crt", "--key=leaf.key", "put"])
                .args(args)
                .output()
                .unwrap();
            String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
        };
        for (args, expected) in [
            (&["own", "v"][..], if enabled { "OK\n" } else { NO_USER }),
            (&["app/k", "v"], if enabled { DENIED } else { NO_USER }),
            // A token takes precedence over the certificate.
            (&["own", "v", "--user=app:app-secret"], DENIED),
        ] {
            let output = put(args);
            assert!(output.contains(expected), "{args:?}: {output}");
        }
    }
}

#[test]
fn passwords_and_tokens_reach_neither_the_log_nor_the_wal() {
    let data = tempfile::tempdir().unwrap();
    let flags = ["--log-level=debug", "--warning-unary-request-duration=1ns"];
    let server = AuthHarness::start(EKD, Some(data.path()), &flags).enable_auth();
    let root = server.token("root");
    let change = json!({"name": "app", "password": "new-secret"});
    server.post(&root, "UserChangePassword", "auth/user/changepw", change).unwrap();
    let unused = json!({"name": "x", "password": "x-secret", "options": {"no_password": true}});
    server.ok(&root, "UserAdd", unused);
    assert_eq!(server.log_in("app", "app-secret").unwrap_err(), BAD_LOGIN);
    assert_eq!(server.log_in("new-secret", "app").unwrap_err(), BAD_LOGIN);
    assert_eq!(read(&server, "token-secret").unwrap_err(), BAD_TOKEN);
    let log = server.stop(Signal::TERM);
    assert!(log.contains("login failed") && log.contains("AuthUserChangePassword"), "{log}");
    let wal = data.path().join("member/wal/0000000000000000-0000000000000000.wal");
    let wal = String::from_utf8_lossy(&std::fs::read(wal).unwrap()[..1 << 16]).into_owned();
    assert!(wal.contains("app/"));
    for secret in ["-secret", &root[..16]] {
        assert!(!log.contains(secret) && !wal.contains(secret), "{secret}");
    }
}
