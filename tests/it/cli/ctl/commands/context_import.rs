//! `context import` without the name of a distribution.

use std::fs;

use crate::support::certificates::Authority;
use crate::support::ekd::start_ekd;
use crate::support::process::free_ports;
use crate::support::sandbox::Outcome;
use crate::support::shell::bash_command;

#[test]
fn import_finds_a_unit_with_an_environment_file() {
    let directory = tempfile::tempdir().unwrap();
    let root = directory.path();
    let run = |script: &str| Outcome::from(bash_command(root, script).output().unwrap());
    run("ekctl context import --root .").exits(1).warns("found no configuration");

    let authority = Authority::new();
    let pair = authority.issue(&["127.0.0.1"]);
    for (name, pem) in [("ca.pem", authority.pem()), ("cert.pem", pair.cert), ("key.pem", pair.key)]
    {
        fs::write(root.join(name), pem).unwrap();
    }
    let url = format!("https://127.0.0.1:{}", free_ports(1)[0]);
    run(&format!(
        "mkdir -p etc/systemd/system
        printf '[Service]\nEnvironmentFile=/settings\nExecStart=/usr/bin/etcd\n' >etc/systemd/system/etcd.service
        printf 'ETCD_%s\n' NAME=m0 {{LISTEN,ADVERTISE}}_CLIENT_URLS={url} CLIENT_CERT_AUTH=true \
            TRUSTED_CA_FILE=/ca.pem CERT_FILE=/cert.pem KEY_FILE=/key.pem >settings"
    ))
    .ok();
    run("ekctl context import --root . --name stopped").warns("cannot connect").ok();

    let flags = format!(
        "--name=m0 --listen-client-urls={url} --advertise-client-urls={url} --client-cert-auth \
         --trusted-ca-file=ca.pem --cert-file=cert.pem --key-file=key.pem"
    );
    let _server = start_ekd(root, &flags.split(' ').collect::<Vec<_>>());
    for source in ["", "--config settings"] {
        let import = run(&format!("ekctl context import --root . {source} --use --force"));
        import.warns("connected to member \"m0\"").warns("/key.pem").ok();
        assert_eq!(run("ekctl put a b; ekctl get a").ok(), "OK\na\nb\n");
    }
    run("grep PRIVATE .config/ekctl/config.yaml").exits(1);
    run("sed -i s/m0/m1/ settings").ok();
    run("ekctl context import --root . --force").exits(1).warns("leads to another etcd");
    run(&format!("ekctl context import --root . --force --endpoints {url}")).ok();
    run("rm key.pem; ekctl context import --root . --force").exits(1).warns("--cert and --key");
}

#[test]
fn import_keeps_the_certificates_of_a_member_with_mixed_listeners() {
    let directory = tempfile::tempdir().unwrap();
    let root = directory.path();
    let run = |script: &str| Outcome::from(bash_command(root, script).output().unwrap());
    let authority = Authority::new();
    let pair = authority.issue(&["127.0.0.1"]);
    let settings = "ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:1,https://127.0.0.1:2
        ETCD_ADVERTISE_CLIENT_URLS=https://127.0.0.1:2
        ETCD_TRUSTED_CA_FILE=/ca.pem
        ETCD_CERT_FILE=/cert.pem
        ETCD_KEY_FILE=/key.pem";
    for (name, text) in [
        ("ca.pem", &*authority.pem()),
        ("cert.pem", &pair.cert),
        ("key.pem", &pair.key),
        ("settings", settings),
    ] {
        fs::write(root.join(name), text).unwrap();
    }
    let import = "ekctl context import --root . --config settings --force; ekctl context show";
    let saved = run(import).ok();
    for part in ["http://127.0.0.1:1", "/ca.pem", "/cert.pem", "/key.pem"] {
        assert!(saved.contains(part), "{saved}");
    }
    run(&format!("rm key.pem; {import}")).warns("cannot use the members' TLS URLs").ok();
}

#[test]
fn file_without_a_server_setting_is_refused() {
    let home = tempfile::tempdir().unwrap();
    let run = |script: &str| Outcome::from(bash_command(home.path(), script).output().unwrap());
    fs::write(home.path().join("etcd.env"), "export ETCDCTL_ENDPOINTS=127.0.0.1:1\n").unwrap();
    let refusal = run("ekctl context import --config etcd.env --name shared").exits(1);
    refusal.warns("etcd.env has no settings of etcd").warns("`ekctl context add`");
    assert!(!run("ekctl context list").ok().contains("shared"));
}
