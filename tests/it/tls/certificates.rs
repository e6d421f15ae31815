//! One table of certificates, checked in both roles by our verifier and by Go's.

use super::setup::{CertificateDir, EKCTL, MUTUAL, put};
use crate::support::etcd;

/// Valid for both servers and clients.
const VALID: [&str; 32] = [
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
    "no-cn",
    "second-after-expired",
    "second-for-ca-true",
    "second-after-sha1",
    "second-after-usage",
    "second-after-non-ca",
    "second-after-constraint",
    "second-named-as-ca",
    "renewed-ca",
    "not-excluded",
    "permitted-names",
    "subject-email",
    "dotted-cn",
    "critical-crl-points",
];

/// Invalid for servers, with part of `ekctl`'s message.
const INVALID: [(&str, &str); 33] = [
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
    ("critical-in-ca", "critical extension"),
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
    ("expired-intermediate", "has expired"),
    ("excluded-uri", "excluded subtree"),
    ("excluded-uri-user", "name syntax"),
    ("excluded-email", "excluded subtree"),
    ("excluded-mailbox", "excluded subtree"),
    ("excluded-wildcard", "excluded subtree"),
    ("excluded-ip", "excluded subtree"),
    ("uri-without-host", "name constraints"),
    ("malformed-key-usage", "malformed"),
    ("malformed-named-as-ca", "malformed"),
    ("malformed-policies", "malformed"),
];

/// The members of [`INVALID`] that a client may use.
const CLIENT_ONLY: [&str; 3] = ["v1", "wrong-name", "client-only"];

/// The differences that tests/differences/README.md lists, and whether etcd accepts each. We do
/// the opposite.
const DIFFERENCES: [(&str, bool); 4] = [
    ("permitted-subdomain", true),
    ("ca-true-named-as-ca", true),
    ("directory-constraint", true),
    ("malformed-uri", false),
];

/// Go changed these rules after the releases that etcd 3.4 and 3.5.1 were built with.
const NEWER_GO_RULES: [&str; 6] = [
    "sha1",
    "weak-ca",
    "required-policy",
    "missing-policy",
    "excluded-wildcard",
    "uri-without-host",
];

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

fn check_client_certificates(certs: &CertificateDir, endpoint: &str, skipped: &[&str]) {
    let wrong = cases().filter(|(name, _)| !skipped.contains(name)).filter_map(|(name, _)| {
        let valid = VALID.contains(&name) || CLIENT_ONLY.contains(&name);
        mismatch(name, &certs.put(endpoint, Some(name)), (!valid).then_some("certificate"))
    });
    assert_eq!(wrong.collect::<Vec<_>>(), [""; 0]);
}

#[test]
fn ekctl_verifies_server_certificates() {
    let certs = CertificateDir::new();
    let server = certs.serve(&[]);
    let wrong = cases().filter_map(|(name, reason)| {
        certs.present(name);
        mismatch(name, &certs.put(&server.endpoint, None), reason)
    });
    assert_eq!(wrong.collect::<Vec<_>>(), [""; 0]);
    certs.present("v1");
    let mut client = certs.client(EKCTL.as_ref(), &server.endpoint, None);
    put(client.arg("--insecure-skip-tls-verify")).unwrap();
}

#[test]
fn ekd_verifies_client_certificates() {
    let certs = CertificateDir::new();
    for version in ["--tls-max-version=TLS1.2", "--tls-min-version=TLS1.3"] {
        check_client_certificates(&certs, &certs.serve(&[MUTUAL, version]).endpoint, &[]);
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn etcdctl_connects_with_mutual_tls() {
    let certs = CertificateDir::new();
    let server = certs.serve(&[MUTUAL]);
    for (version, _) in etcd::servers() {
        let etcdctl = etcd::binary(version, "etcdctl");
        for name in ["leaf", "v1", "p521", "rsa4224"] {
            let result = put(&mut certs.client(&etcdctl, &server.endpoint, Some(name)));
            assert_eq!(result, Ok(()), "{version} {name}");
        }
    }
}

/// Older etcd releases use a Go that still accepts SHA-1 and short keys.
#[test]
#[ignore = "needs etcd 3.7 in ETCDKIT_LIVE"]
fn manual_etcdctl_agrees_on_server_certificates() {
    let (certs, etcdctl) = (CertificateDir::new(), etcd::binary("3.7", "etcdctl"));
    let server = certs.serve(&[]);
    let wrong = cases().filter_map(|(name, reason)| {
        certs.present(name);
        let mut client = certs.client(&etcdctl, &server.endpoint, None);
        if reason.is_some() {
            // etcdctl retries a failed handshake until it times out.
            client.args(["--dial-timeout=1s", "--command-timeout=1s"]);
        }
        mismatch(name, &put(&mut client), reason.and(Some("x509: ")))
    });
    assert_eq!(wrong.collect::<Vec<_>>(), [""; 0]);
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn etcd_agrees_on_client_certificates() {
    for (version, etcd) in etcd::servers() {
        let certs = CertificateDir::new();
        let (real, ours) = (certs.serve_config(&etcd, ""), certs.serve(&[MUTUAL]));
        let skipped = if version == "3.7" { &[][..] } else { &NEWER_GO_RULES };
        check_client_certificates(&certs, &real.endpoint, skipped);
        for (name, accepted) in DIFFERENCES {
            let results = [&real, &ours].map(|it| certs.put(&it.endpoint, Some(name)).is_ok());
            assert_eq!(results, [accepted, !accepted], "{version} {name}");
        }
    }
}
