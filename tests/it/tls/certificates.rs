//! One table of certificates, checked in both roles by our verifier and by Go's.

use std::process::Stdio;

use super::setup::{EKCTL, IDENTITY, MUTUAL, Site, put};
use crate::cli::ekd::{Server, wait_until, within};
use crate::support::etcd;
use crate::support::process::free_ports;

/// Valid for both servers and clients.
const VALID: [&str; 18] = [
    "leaf",
    "ca-true",
    "sha512",
    "critical-policy",
    "required-policy",
    "any-usage",
    "rotated-ca",
    "named-as-ca",
    "pinned",
    "p521",
    "rsa4224",
    "ed25519",
    "no-public-point",
    "intermediate",
    "trusted-intermediate",
    "v1-root",
    "pss",
    "within-constraints",
];

/// Invalid for servers, with part of `ekctl`'s message.
const INVALID: [(&str, &str); 21] = [
    ("v1", "\"127.0.0.1\""),
    ("wrong-name", "other"),
    ("client-only", "wrong extended key usage"),
    ("wrong-ca", "authority"),
    ("impostor-ca", "authority"),
    ("missing-intermediate", "authority"),
    ("expired", "has expired"),
    ("expired-root", "has expired"),
    ("not-yet-valid", "not valid yet"),
    ("sha1", "insecure algorithm"),
    ("critical-extension", "critical extension"),
    ("missing-policy", "policy constraint"),
    ("non-ascii-name", "malformed"),
    ("outside-constraints", "permitted subtree"),
    ("issued-by-leaf", "invalid CA"),
    ("issued-by-v1", "invalid CA"),
    ("wrong-ca-usage", "wrong extended key usage"),
    ("non-ca-root", "may not act as its CA"),
    ("no-cert-sign", "may not act as its CA"),
    ("path-too-long", "may not act as its CA"),
    ("weak-ca", "weak or unsupported key"),
];

/// The members of [`INVALID`] that a client may use.
const CLIENT_ONLY: [&str; 3] = ["v1", "wrong-name", "client-only"];

/// Each certificate, and the reason to reject it from a server.
fn cases() -> impl Iterator<Item = (&'static str, Option<&'static str>)> {
    let valid = VALID.into_iter().chain(["server-only"]).map(|name| (name, None));
    valid.chain(INVALID.map(|(name, reason)| (name, Some(reason))))
}

/// Describes a result that is not the expected one.
fn mismatch(name: &str, result: &Result<(), String>, reason: Option<&str>) -> Option<String> {
    match (result, reason) {
        (Ok(()), None) => None,
        (Err(error), Some(reason)) if error.contains(reason) => None,
        _ => Some(format!("{name}: expected rejection {reason:?}, found {result:?}")),
    }
}

fn check_client_certificates(site: &Site, endpoint: &str) {
    let wrong = cases().filter_map(|(name, _)| {
        let valid = VALID.contains(&name) || CLIENT_ONLY.contains(&name);
        mismatch(name, &site.put(endpoint, Some(name)), (!valid).then_some("certificate"))
    });
    assert_eq!(wrong.collect::<Vec<_>>(), [""; 0]);
}

#[test]
fn ekctl_verifies_server_certificates() {
    let site = Site::new();
    let server = site.serve(&[]);
    let wrong = cases().filter_map(|(name, reason)| {
        site.present(name);
        mismatch(name, &site.put(&server.endpoint, None), reason)
    });
    assert_eq!(wrong.collect::<Vec<_>>(), [""; 0]);
    site.present("v1");
    let mut client = site.client(EKCTL.as_ref(), &server.endpoint, None);
    put(client.arg("--insecure-skip-tls-verify")).unwrap();
}

#[test]
fn ekd_verifies_client_certificates() {
    let site = Site::new();
    for version in ["--tls-max-version=TLS1.2", "--tls-min-version=TLS1.3"] {
        check_client_certificates(&site, &site.serve(&[MUTUAL, version]).endpoint);
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn etcdctl_connects_with_mutual_tls() {
    let site = Site::new();
    let server = site.serve(&[MUTUAL]);
    for version in ["3.4", "3.5.1", "3.6.14", "3.7.1"] {
        let Some(etcdctl) = etcd::optional(version, "etcdctl") else { continue };
        for name in ["leaf", "v1", "p521", "rsa4224"] {
            let result = put(&mut site.client(&etcdctl, &server.endpoint, Some(name)));
            assert_eq!(result, Ok(()), "{version} {name}");
        }
    }
}

/// Older etcd releases use a Go that still accepts SHA-1 and short keys.
#[test]
#[ignore = "needs etcd 3.7 in ETCDKIT_LIVE"]
fn manual_etcdctl_agrees_on_server_certificates() {
    let (site, etcdctl) = (Site::new(), etcd::binary("3.7.1", "etcdctl"));
    let server = site.serve(&[]);
    let wrong = cases().filter_map(|(name, reason)| {
        site.present(name);
        let mut client = site.client(&etcdctl, &server.endpoint, None);
        if reason.is_some() {
            // etcdctl retries a failed handshake until it times out.
            client.args(["--dial-timeout=1s", "--command-timeout=1s"]);
        }
        mismatch(name, &put(&mut client), reason.and(Some("x509: ")))
    });
    assert_eq!(wrong.collect::<Vec<_>>(), [""; 0]);
}

#[test]
#[ignore = "needs etcd 3.7 in ETCDKIT_LIVE"]
fn manual_etcd_agrees_on_client_certificates() {
    let (site, ports) = (Site::new(), free_ports(2));
    let endpoint = format!("https://127.0.0.1:{}", ports[0]);
    let mut command = within(site.path(), &etcd::binary("3.7.1", "etcd"));
    command.args(IDENTITY).arg(MUTUAL).stderr(Stdio::null());
    command.args(["--listen-client-urls", &endpoint, "--advertise-client-urls", &endpoint]);
    command.arg(format!("--listen-peer-urls=http://127.0.0.1:{}", ports[1]));
    let server = Server { child: command.spawn().unwrap(), endpoint };
    wait_until("etcd is ready", || site.put(&server.endpoint, Some("leaf")).ok());
    check_client_certificates(&site, &server.endpoint);
}
