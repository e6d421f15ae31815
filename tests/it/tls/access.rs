//! Which clients are admitted: revocation lists, allow-lists and certificates without a common
//! name.

use std::fs;
use std::path::Path;

use super::setup::{CertificateDir, EKCTL, EKD, IDENTITY, MUTUAL, assert_rejected};
use crate::support::ekd::ekd;
use crate::support::etcd;
use crate::support::sweep;

/// Config lines, and the certificates that etcd admits with them.
const GO_FIELDS: [(&str, &str); 5] = [
    ("x: &tls {CRLFile: crl}\nClientTLSInfo: *tls", "leaf comma-cn no-cn wrong-name"),
    ("ClientTLSInfo: {CRLFile: crl}", "leaf comma-cn no-cn wrong-name"),
    ("ClientTLSInfo: {AllowedCN: 'leaf, production'}", "comma-cn"),
    ("clienttlsinfo: {allowedhostname: other}", "wrong-name"),
    ("ClientTLSInfo: {AllowedCN: '', CRLFile: ''}", "leaf comma-cn no-cn wrong-name revoked"),
];

/// Like [`GO_FIELDS`], for the keys that etcd 3.5.1 lacks.
const LISTS: [(&str, &str); 6] = [
    ("  allowed-cn: [leaf, revoked]\n  allowed-cn: [revoked]", "revoked"),
    ("  allowed-cn: ['leaf, production']", "comma-cn"),
    ("  allowed-cn: [' leaf', revoked]", "revoked"),
    ("  allowed-cn: ['']", "no-cn"),
    ("  allowed-cn: []", "leaf comma-cn no-cn wrong-name revoked"),
    ("  allowed-hostname: ['']", ""),
];

fn check_admitted(program: &Path, cases: &[(&str, &str)]) {
    for (config, expected) in
        sweep::choose(cases, |(_, expected)| [expected.split(' ').count().to_string()])
    {
        let certs = CertificateDir::new();
        certs.install("revoked-der.crl", "crl");
        let server = certs.serve_config(program, config);
        let mut admitted = vec!["leaf", "comma-cn", "no-cn", "wrong-name", "revoked"];
        admitted.retain(|name| certs.put(&server.endpoint, Some(name)).is_ok());
        assert_eq!(admitted.join(" "), *expected, "{config}");
    }
}

fn check_certificate_without_common_name(program: &Path) {
    let certs = CertificateDir::new();
    let server = certs.serve_config(program, "");
    let run = |line: &str| {
        let mut client = certs.client(EKCTL.as_ref(), &server.endpoint, Some("no-cn"));
        let output = client.args(line.split(' ')).output().unwrap();
        output.status.success().then_some(()).ok_or(String::from_utf8(output.stderr).unwrap())
    };
    for line in ["user add root:pw", "user grant-role root root", "auth enable"] {
        run(line).unwrap();
    }
    for line in ["endpoint health", "endpoint status", "member list", "lease grant 60"] {
        assert_eq!(run(line), Ok(()), "{line}");
    }
    for line in ["get k", "put k v", "del k"] {
        assert_rejected(run(line), "permission denied");
    }
    for line in ["user list", "user get root", "auth disable"] {
        assert_rejected(run(line), "user name is empty");
    }
}

#[test]
fn config_file_restricts_clients() {
    check_admitted(EKD.as_ref(), &[&GO_FIELDS[..], &LISTS].concat());
}

#[test]
fn certificate_without_common_name_can_monitor_but_not_read() {
    check_certificate_without_common_name(EKD.as_ref());
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn etcd_admits_the_same_clients() {
    for (_, etcd) in etcd::servers_where(|version| ("3.5".."3.7").contains(&version)) {
        check_admitted(&etcd, &GO_FIELDS);
    }
    if let Some(etcd) = etcd::optional("3.7", "etcd") {
        check_admitted(&etcd, &[&GO_FIELDS[..], &LISTS].concat());
        check_certificate_without_common_name(&etcd);
    }
}

#[test]
fn empty_hostname_list_admits_nobody() {
    let certs = CertificateDir::new();
    for flag in ["--client-cert-allowed-hostname=", "--client-cert-allowed-hostname=,"] {
        let server = certs.serve(&[MUTUAL, flag]);
        assert_rejected(certs.put(&server.endpoint, Some("leaf")), "certificate");
    }
}

/// Starts `ekd` with flags and `ETCD_` variables, and expects it to fail with `message`.
#[track_caller]
fn assert_start_fails(certs: &CertificateDir, settings: &str, message: &str) {
    let (flags, variables): (Vec<_>, Vec<_>) =
        settings.split(' ').partition(|it| it.starts_with("--"));
    let mut command = ekd(certs.path());
    command.envs(variables.iter().map(|variable| variable.split_once('=').unwrap()));
    let output =
        command.arg("run").args(IDENTITY).args(flags).args(["--", "true"]).output().unwrap();
    let log = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.code() == Some(1) && log.contains(message), "{message}: {output:?}");
}

#[test]
fn list_in_a_flag_or_variable_is_never_ignored() {
    let certs = CertificateDir::new();
    fs::write(certs.path().join("f"), "name: a").unwrap();
    for (settings, message) in [
        ("--client-crl-file=crl", "requires --trusted-ca-file"),
        ("--client-cert-allowed-cn=a", "requires --trusted-ca-file"),
        ("--trusted-ca-file=ca.crt --client-cert-allowed-cn=,", "is empty"),
        ("--config-file=f --client-crl-file=crl", "--client-crl-file restricts access"),
        ("--config-file=f ETCD_HOST_WHITELIST=a", "ETCD_HOST_WHITELIST restricts access"),
        ("ETCD_CLIENT_CERT_ALLOWED_HOSTNAME=''", "only literal quotes"),
        ("ETCD_CLIENT_CERT_ALLOWED_CN=a", "use --client-cert-allowed-cn"),
    ] {
        assert_start_fails(&certs, settings, message);
    }
}

#[test]
fn list_in_a_config_file_is_never_ignored() {
    let certs = CertificateDir::new();
    for (config, message) in [
        ("client-transport-security: {crl-file: crl}", "did you mean client-crl-file"),
        ("client_transport_security: {allowed-cn: [a]}", "could admit unwanted clients"),
        ("ClientTLSInfo: {AllowedCNs: [a]}", "could admit unwanted clients"),
        ("client-transport-security: {allowed-cn: ''}", "is empty"),
        ("x: {allowed-cn: [a]}\nclient-cert-allowed-cn: [a, b]", "could admit unwanted clients"),
        ("crl-files: [a, b]\nclient-crl-file: a", "could admit unwanted clients"),
        ("allowed_cn: '*'", "could admit unwanted clients"),
        ("host-whitelist: a\nhost-whitelist: '*'", "discards host-whitelist"),
        ("host-whitelist: []", "is empty"),
        ("client-crl-file: a\nClientTLSInfo: {CRLFile: b}", "conflicts with another key"),
        ("ClientTLSInfo: {CRLFile: a}\nClientTLSInfo: {AllowedCN: b}", "discards client-crl-file"),
    ] {
        fs::write(certs.path().join("f"), config).unwrap();
        assert_start_fails(&certs, "--config-file=f", message);
    }
}

#[test]
fn ignored_list_that_rejects_no_further_client_is_accepted() {
    let certs = CertificateDir::new();
    for (config, variable) in [
        ("host-whitelist: a,b", "b, a"),
        ("host-whitelist: a", "a,b"),
        ("name: a", "\"*\""),
        ("host_whitelist: '*'", ""),
        ("host-whitelist: '*'\nhost-whitelist: a", ""),
    ] {
        fs::write(certs.path().join("f"), config).unwrap();
        let mut command = ekd(certs.path());
        command.env("ETCD_HOST_WHITELIST", variable).args(["run", "--config-file=f", "--", "true"]);
        let output = command.output().unwrap();
        assert!(output.status.success(), "{config}: {output:?}");
    }
}
