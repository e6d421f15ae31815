//! A setting for data or protection takes effect, or `ekd` does not start.

use std::fs;
use std::path::Path;
use std::process::Command;

use rustix::process::Signal;

use crate::support::ekd::{ekd, start_ekd, within};
use crate::support::process::{Server, start_command};
use crate::support::sandbox::{EKD, Outcome};
use crate::support::shell::bash;

fn as_etcd(dir: &Path) -> Command {
    let _ = std::os::unix::fs::symlink(EKD, dir.join("etcd"));
    within(dir, &dir.join("etcd"))
}

/// Runs a start that must fail. The PID file keeps a wrong success from serving forever.
fn refusal(mut command: Command, args: &[&str]) -> Outcome {
    Outcome::from(command.args(args).arg("--pid-file=missing/p").output().unwrap()).exits(1)
}

const PLAINTEXT: &str = "listen-client-urls: http://127.0.0.1:0\n";

#[test]
fn ekd_refuses_and_etcd_warns() {
    let dir = tempfile::tempdir().unwrap();
    let dir = dir.path();
    bash(
        dir,
        "ekd run --data-dir volume/data -- ekctl snapshot save backup.db; mkdir backups; mv backup.db backups
         openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out crt -subj /CN=a",
    );
    fs::write(dir.join("plain.yml"), PLAINTEXT).unwrap();
    fs::write(dir.join("typo.yml"), format!("{PLAINTEXT}data_dir: volume/data")).unwrap();
    let urls = "--listen-client-urls=http://127.0.0.1:0 --advertise-client-urls=http://a:1";
    let config = "--listen-client-urls=http://127.0.0.1:0 --config-file";
    for (line, correction) in [
        ("--port=0 --data-dir=volume", "use --data-dir volume/data,"),
        ("--port=0 --data-dir=volume/data/member", "volume/data, or for a new store"),
        ("--port=0 --data-dir=volume/data/member/snap", "volume/data, or for a new store"),
        ("--port=0 --data-dir=volume/data/default", "volume/data, or for a new store"),
        ("--port=0 --data-dir=backups", "use --from backups/backup.db"),
        ("--port=0 --data-dir=~/data", "does not expand ~"),
        (&format!("{config}=typo.yml"), r#"did you mean `data-dir: \"volume/data\"`"#),
        (&format!("{config}=plain.yml --data-dir=new"), r#"put `data-dir: \"new\"` into"#),
        (
            &format!("{config}=plain.yml --auto-tls"),
            "`client-transport-security: {auto-tls: true}`",
        ),
        (&format!("{urls} --cert-file=crt --key-file=key"), "to https://127.0.0.1:0"),
        ("--port=0 --cert-file=crt --key-file=key --client-cert-auth", "add --trusted-ca-file"),
    ] {
        let args = Vec::from_iter(line.split(' '));
        let before = bash(dir, "find . -name db");
        refusal(ekd(dir), &args).warns("failed to verify flags").warns(correction);
        assert_eq!(bash(dir, "find . -name db"), before, "{line}");
        bash(dir, "rm -rf copy; mkdir copy; cp -R backups volume crt key *.yml copy");
        let copy = dir.join("copy");
        let log = start_command(as_etcd(&copy), &copy, &args).stop_with(Signal::TERM);
        assert!(log.contains(correction), "{line}: {log}");
    }
}

#[test]
fn existing_store_starts_unless_the_ignored_directory_has_data() {
    let dir = tempfile::tempdir().unwrap();
    let dir = dir.path();
    bash(
        dir,
        "for name in own other; do ekd run --data-dir $name -- true; done; echo 'data-dir: own' >f",
    );
    for flag in ["--data-dir=./own", "--data-dir=empty", "--name=a"] {
        start_ekd(dir, &["--config-file=f", flag]);
    }
    refusal(ekd(dir), &["--port=0", "--config-file=f", "--data-dir=other"]).warns("is ignored");
}

#[test]
fn ignored_password_or_snapshot_prevents_a_new_store_under_both_names() {
    let dir = tempfile::tempdir().unwrap();
    let dir = dir.path();
    bash(dir, "ekd run --data-dir old -- true");
    fs::write(dir.join("seed.yaml"), "users: {root: {password-env: ETCD_ROOT_PASSWORD}}").unwrap();
    let password = ("ETCD_ROOT_PASSWORD", "s3cret");
    for program in [ekd, as_etcd] {
        let with = |variables: &[(&str, &str)]| {
            let mut command = program(dir);
            command.envs(variables.iter().copied());
            command
        };
        for variable in [
            password,
            ("ETCD_ROOT_PASSWORD_FILE", "secret"),
            ("ETCD_START_FROM_SNAPSHOT", "yes"),
            ("ETCD_INIT_SNAPSHOT_FILENAME", "a.db"),
        ] {
            refusal(with(&[variable]), &["--port=0"]).warns(&format!("{} is ", variable.0));
            start_command(with(&[variable]), dir, &["--data-dir=old"]);
        }
        refusal(with(&[password, ("EKD_DROP_IN", "1")]), &["--port=0", "--auto-auth"])
            .warns("gives root another login");
        assert!(!dir.join("default.etcd").exists());
        let harmless = [("ETCD_ROOT_PASSWORD", ""), ("ETCD_START_FROM_SNAPSHOT", "no")];
        start_command(with(&harmless), dir, &["--ephemeral"]);
        start_command(with(&[password]), dir, &["--ephemeral", "--seed=seed.yaml"]);
    }
}

#[test]
fn misspelled_variable_is_refused() {
    let dir = tempfile::tempdir().unwrap();
    let mut command = ekd(dir.path());
    command.env("ETCD_DATADIR", "data");
    refusal(command, &["--port=0"]).warns("did you mean ETCD_DATA_DIR?");
}

#[test]
fn auto_auth_gives_a_login_or_fails() {
    let dir = tempfile::tempdir().unwrap();
    let script = r#"for root in '{roles: [root]}' '{no-password: true}'; do
            echo "users: {root: $root}" >seed.yaml; ekd run --auto-auth --seed seed.yaml -- ekctl put a b
        done
        ekd run --data-dir data -- sh -c 'ekctl user add root:unknown && ekctl auth enable' >&2
        ekd run --data-dir data --auto-auth -- true 2>log || grep -c 'is unknown' log"#;
    assert_eq!(bash(dir.path(), script), "OK\nOK\n1\n");
}

#[test]
fn foreign_origin_gets_403_and_changes_nothing() {
    let dir = tempfile::tempdir().unwrap();
    let put = |server: &Server, origin: &str, protocol: &str| {
        let (url, body) = (&server.endpoint, r#"'{"key":"YQ==","value":"Yg=="}'"#);
        let tls = if url.starts_with("https") { "--insecure-skip-tls-verify" } else { "" };
        let script = format!(
            "curl -sk {protocol} -o reply -w '%{{http_code}} ' -H 'Origin: {origin}' -d {body} {url}/v3/kv/put
             ekctl --endpoints {url} {tls} del a"
        );
        bash(dir.path(), &script)
    };
    for (flag, protocol) in [("--auto-tls=false", "--http1.1"), ("--auto-tls", "--http2")] {
        let server = start_ekd(dir.path(), &["--ephemeral", flag]);
        for origin in ["https://other.test", "null", "http://127.0.0.1:1"] {
            assert_eq!(put(&server, origin, protocol), "403 0\n", "{origin}");
        }
        assert_eq!(put(&server, &server.endpoint, protocol), "200 1\n");
    }
    let server = start_ekd(dir.path(), &["--ephemeral", "--cors=https://app.test:443"]);
    assert_eq!(put(&server, "https://app.test", ""), "200 1\n");
    assert_eq!(put(&server, "https://other.test", ""), "403 0\n");
    let origins = ["https://app.test", "null", "tauri://localhost", "chrome-extension://abc"];
    let cors = format!("--cors={}", origins.join(","));
    let browsers = start_ekd(dir.path(), &["--ephemeral", &cors]);
    for origin in origins {
        assert_eq!(put(&browsers, origin, ""), "200 1\n", "{origin}");
    }
    assert_eq!(put(&browsers, "http://app.test", ""), "403 0\n");
    // With DNS rebinding, a page's own name leads to the server.
    for (host, expected) in [("other.test:80", "403 0\n"), ("localhost:80", "200 1\n")] {
        assert_eq!(put(&server, &format!("http://{host}"), &format!("-H Host:{host}")), expected);
    }
    for (command, flags) in [(ekd(dir.path()), &["--cors=*"][..]), (as_etcd(dir.path()), &[])] {
        let server = start_command(command, dir.path(), flags);
        assert_eq!(put(&server, "https://other.test", ""), "200 1\n");
    }
}

#[test]
fn origin_without_a_port_has_the_errors_of_etcd_under_its_name() {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("c.yaml"), "name: a\ncors: http://a\n").unwrap();
    let from_flag = "invalid value \"http://a\" for flag -cors: URL address does not have the form";
    for (variable, args, code, message) in [
        ("", &["--cors=http://a", "--version"][..], 2, from_flag),
        ("", &["--cors=http://a", "--cors=http://a:1"], 2, from_flag),
        ("http://a", &[], 1, "for ETCD_CORS: URL address does not have the form"),
        ("", &["--config-file=c.yaml"], 1, "c.yaml:2: cors has the invalid value"),
    ] {
        let mut command = as_etcd(dir.path());
        // The PID file keeps a wrong success from serving forever.
        command.env("ETCD_CORS", variable).args(args).arg("--pid-file=missing/pid");
        let output = command.output().unwrap();
        let stderr = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.code() == Some(code) && stderr.contains(message), "{stderr}");
    }
}

#[test]
fn help_of_etcd_shows_no_default_of_ekd_for_the_membership_guard() {
    let dir = tempfile::tempdir().unwrap();
    let output = as_etcd(dir.path()).arg("--help").output().unwrap();
    let page = String::from_utf8(output.stdout).unwrap();
    let (_, rest) = page.split_once("--guard-membership").unwrap();
    let (entry, _) = rest.split_once("--strict-reconfig-check").unwrap();
    assert!(entry.contains("off by default") && !entry.contains("[default"), "{entry}");
}
