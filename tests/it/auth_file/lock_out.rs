//! A doubtful password or a missing login is refused or reported.

use super::harness::Cluster;

#[tokio::test]
async fn empty_password_is_refused_or_reported() {
    let cluster = Cluster::ekd().await;
    cluster.run("ekctl user add root:pw; ekctl auth enable").ok();
    for input in ["", r"\n", r" \r\n", r"\nlater"] {
        let line = format!("ekctl user passwd root --interactive=false < <(printf '{input}')");
        cluster.run(&line).exits(128).warns("is empty, so nothing was changed");
    }
    for user in ["a:", "b --interactive=false"] {
        cluster.run(&format!("ekctl user add {user}")).warns("--no-password").ok();
    }
    cluster.run("ekctl user add 'c:${PW}'").warns("looks like a variable").ok();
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
    cluster.write("random", "${CANARY}\n");
    for (field, flaw) in [
        ("password: $CANARY!", None),
        ("password-file: random", None),
        ("password: ${CANARY}", Some("that looks like a variable")),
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
