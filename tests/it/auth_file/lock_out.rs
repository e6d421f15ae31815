//! A doubtful password or a missing login is refused or reported.

use std::path::Path;

use super::harness::{Cluster, Login};
use crate::support::etcd;
use crate::support::sandbox::EKD;

#[tokio::test]
async fn guessable_password_is_refused() {
    let cluster = Cluster::ekd().await;
    cluster.run("ekctl user add root:pw; ekctl auth enable").ok();
    for input in ["", r"\n", r" \r\n", r"\nlater"] {
        let line = format!("ekctl user passwd root --interactive=false < <(printf '{input}')");
        cluster.run(&line).exits(128).warns("an empty password, so nothing was changed");
    }
    for user in ["a:", "b --interactive=false"] {
        cluster.run(&format!("ekctl user add {user}")).exits(128).warns("--no-password");
    }
    for line in [
        "ekctl user add 'c:${PW}'",
        "ekctl user add c --new-user-password '${PW:-x}'",
        "echo '${PW}' | ekctl user passwd root --interactive=false",
    ] {
        cluster.run(line).exits(128).warns("an unexpanded variable");
    }
    cluster.write("unrendered", "${PW}\n");
    for field in ["password: '${PW}'", "password-file: unrendered"] {
        let file = format!("users: {{c: {{{field}}}}}");
        let got = cluster.apply(file, "").exits(3).warns("an unexpanded variable");
        assert_eq!(got.stderr.contains("password-env"), field.contains('$'), "{got:?}");
    }
    assert_eq!(cluster.run("ekctl user list").ok(), "root\n");
    cluster.run("ekctl user add 'c:$PW'").warns("looks like a variable").ok();
    for line in [
        "ekctl user add d --no-password",
        "exec -a etcdctl ekctl user add e:",
        "exec -a etcdctl ekctl user passwd e --interactive=false",
    ] {
        assert_eq!(cluster.run(line).exits(0).stderr, "", "{line}");
    }
}

#[tokio::test]
async fn doubtful_password_in_a_file_gets_a_warning() {
    let cluster = Cluster::ekd().await;
    cluster.write("spaced", "CANARY \r\n");
    cluster.write("random", "x${CANARY}\n");
    for (field, flaw) in [
        ("password: $CANARY!", None),
        ("password-file: random", None),
        ("password: a${CANARY:-b}", Some("that looks like a variable")),
        ("password: $CANARY", Some("that looks like a variable")),
        ("password: |\n      CANARY", Some("with a line break")),
        ("password-file: spaced", Some("that ends in a space")),
    ] {
        let got = cluster.apply(format!("users:\n  web:\n    {field}\n"), "--dry-run").exits(0);
        let warning = format!("warning: f:2: user \"web\" has a password {}", flaw.unwrap_or(""));
        assert_eq!(got.stderr.contains(&warning), flaw.is_some(), "{field}: {got:?}");
        assert!(!got.stderr.contains("CANARY"), "{got:?}");
    }
    cluster.run("ekd run --bcrypt-cost 4 --seed f -- true").warns("ends in a space").ok();
}

#[tokio::test]
async fn endless_password_is_refused() {
    let cluster = Cluster::ekd().await;
    let saved = "ekctl context add a --force --endpoints $ETCDCTL_ENDPOINTS --user a";
    for line in [
        "ekctl get k --user a --password-file /dev/zero",
        &format!("{saved} --password-file /dev/zero; ekctl --context a get k"),
        &format!("{saved} --password-command yes; ekctl --context a get k"),
        "echo 'users: {a: {password-file: /dev/zero}}' | ekctl auth apply -",
    ] {
        let got = cluster.run(&format!("unset ETCDCTL_USER; {line}")).warns("exceeds 1 MiB");
        assert_ne!(got.code, 0);
    }
}

const ADD_ROOT: &str = "ekctl user add root --no-password";
const EXPORTED: &str = "auth: true\nusers: {root: {roles: [root]}}";

async fn check_admin_logins(binary: &Path) {
    let tls = Cluster::start(binary, Login::Certificate).await;
    assert_eq!(tls.run(&format!("{ADD_ROOT}; ekctl auth enable")).exits(0).stderr, "");
    tls.run("ekctl auth disable").ok();
    tls.apply(EXPORTED, "").warns("--client-cert-auth").ok();

    let unused = Cluster::start(binary, Login::UnusedCertificate).await;
    unused.run(&format!("{ADD_ROOT}; ekctl user add a:pw; ekctl user grant-role a root")).ok();
    unused.run("ETCDCTL_USER= ekctl auth enable").warns("as a login; pass --user").ok();
    unused.run("ekctl auth disable --user a:pw; ekctl user delete a").ok();
    unused.apply(EXPORTED, "").exits(1).warns("restart each member with --client-cert-auth");
    unused.run("ekctl user list").exits(1);

    let plain = Cluster::start(binary, Login::Simple).await;
    let certificate = tls.run("echo --cert $PWD/root.crt --key $PWD/root.key").ok();
    plain.run("exec -a etcdctl ekctl user add root:").ok();
    let flags = format!("--endpoints http://$ETCDCTL_ENDPOINTS {certificate}");
    plain.apply(EXPORTED, &flags).exits(3).warns("connect over TLS");
    plain.run(&format!("ekctl user delete root; {ADD_ROOT}")).ok();
    plain.apply(EXPORTED, &flags).exits(3).warns("connect over TLS");
    plain.run("ekctl auth enable").exits(1).warns("nobody could log in");
    plain.run("ETCDCTL_USER= ekctl user list").ok();
    plain.run("ekctl auth enable --force").warns("warning: nobody could log in").ok();
}

async fn check_unwanted_password(binary: &Path) {
    let cluster = Cluster::start(binary, Login::Simple).await;
    cluster.run("ekctl user add root:pw; ekctl user add a:pw; ekctl user add b --no-password").ok();
    let file = |user| format!("users: {{{user}: {{no-password: true}}}}");
    for step in ["true", "ekctl auth enable"] {
        assert_eq!(cluster.run(step).exits(0).stderr, "");
        cluster.apply(file("a"), "").warns("warning: f:1: user \"a\" has a password").exits(7);
        let drift = cluster.apply(file("a"), "--dry-run --exit-code").exits(1);
        assert_eq!(drift.stdout, "Cannot remove 1 unwanted password\n");
        assert_eq!(cluster.apply(file("a"), "-w json --dry-run").json()["unwanted_passwords"], 1);
        cluster.apply(file("b"), "--dry-run --exit-code").ok();
    }
    cluster.apply(file("root"), "").warns("disable authentication and delete the user").exits(7);
    cluster.run("ekctl auth disable; ekctl user delete root; ekctl auth apply f").ok();
    cluster.run("TMPDIR=absent ekctl auth apply f --dry-run --exit-code").warns("TMPDIR").ok();
}

#[tokio::test]
async fn forgotten_password_is_no_login() {
    let cluster = Cluster::ekd().await;
    cluster.run("ekctl user add root:forgotten").ok();
    let file = "auth: true\nusers: {root: {no-password: true}}";
    cluster.apply(file, "").exits(3).warns("connect over TLS");
    cluster.apply(EXPORTED, "").exits(3).warns("would reject the password");
    cluster.run("ekctl auth enable").exits(1).warns("would reject the password");
    cluster.run("echo pw | ekctl user passwd root --interactive=false").ok();
    assert_eq!(cluster.run("ekctl auth enable; ekctl user list").exits(0).stderr, "");
}

#[tokio::test]
async fn trimmed_spaces_are_reported() {
    let cluster = Cluster::ekd().await;
    cluster.write("spaced", " pw \r\n");
    for line in [
        "cat spaced spaced | ekctl user add root; :",
        "ekctl auth enable; ekctl snapshot save s.db; ekutl auth reset-root s.db --out new.db",
    ] {
        cluster.run(&format!("{line} <spaced")).warns("the spaces around the password").ok();
    }
}

#[tokio::test]
async fn certificate_counts_only_if_it_logs_in() {
    check_admin_logins(EKD.as_ref()).await;
}

#[tokio::test]
async fn unwanted_password_is_drift() {
    check_unwanted_password(EKD.as_ref()).await;
}

#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn logins_are_predicted_for_etcd() {
    for (_, binary) in etcd::sampled_servers() {
        check_admin_logins(&binary).await;
        check_unwanted_password(&binary).await;
    }
}
