//! The variables of the drop-in image. `live::containers::images` tests its volumes.

use std::path::Path;
use std::process::Command;

use rustix::process::Signal;

use crate::support::ekd::ekd;
use crate::support::process::{Server, start_command};
use crate::support::sandbox::Outcome;
use crate::support::shell::bash;

const PASSWORD: (&str, &str) = ("ETCD_ROOT_PASSWORD", "s3cret");

fn in_image(dir: &Path, variables: &[(&str, &str)]) -> Command {
    let mut command = ekd(dir);
    command.env("EKD_DROP_IN", "1").env("ETCD_BCRYPT_COST", "4").envs(variables.iter().copied());
    command
}

fn start(dir: &Path, variables: &[(&str, &str)]) -> Server {
    start_command(in_image(dir, variables), dir, &["--data-dir=data"])
}

fn assert_requires(server: &Server, password: &str) {
    Outcome::from(server.ctl(&["get", "a"])).exits(1).warns("user name is empty");
    Outcome::from(server.ctl(&["--user=root:wrong", "get", "a"])).warns("authentication failed");
    server.stdout(&[&format!("--user=root:{password}"), "user", "list"]);
}

#[test]
fn password_protects_a_new_store_and_is_not_changed_later() {
    let dir = tempfile::tempdir().unwrap();
    let server = start(dir.path(), &[PASSWORD, ("ALLOW_NONE_AUTHENTICATION", "yes")]);
    assert_requires(&server, "s3cret");
    // Dropping the server kills it, so the next start finds the user in the WAL.
    drop(server);
    let log = start(dir.path(), &[PASSWORD]).stop_with(Signal::TERM);
    assert!(!log.contains("ETCD_ROOT_PASSWORD") && !log.contains("s3cret"), "{log}");

    let server = start(dir.path(), &[("ETCD_ROOT_PASSWORD", "other")]);
    assert_requires(&server, "s3cret");
    assert!(server.read_log().contains("already enabled with another password"));
}

#[test]
fn password_protects_an_existing_open_store() {
    for setup in [
        "cp -R \"$FIXTURES\"/data-3.4 data; chmod -R u+w data",
        "ekd run --data-dir data -- ekctl user add root:earlier",
        "ekd run --data-dir data -- ekctl user add root --no-password",
    ] {
        let dir = tempfile::tempdir().unwrap();
        bash(dir.path(), &format!("{setup}; echo 'from file' >secret"));
        let server = start(dir.path(), &[PASSWORD, ("ETCD_ROOT_PASSWORD_FILE", "secret")]);
        assert_requires(&server, "from file");
    }
}

#[test]
fn server_does_not_start_if_it_would_be_open_by_mistake() {
    let dir = tempfile::tempdir().unwrap();
    bash(dir.path(), "echo >empty");
    let (long, members) = ("x".repeat(73), "default=http://a:2380,b=http://b:2380");
    for (variable, flags, message) in [
        (("ETCD_ROOT_PASSWORD", ""), &[][..], "ALLOW_NONE_AUTHENTICATION=yes"),
        (("ALLOW_NONE_AUTHENTICATION", "no"), &[], "ETCD_ROOT_PASSWORD is empty or not set"),
        (("ETCD_ROOT_PASSWORD_FILE", ""), &[], "ETCD_ROOT_PASSWORD is empty or not set"),
        (("ETCD_ROOT_PASSWORD_FILE", "missing"), &[], "missing: no such file or directory"),
        (("ETCD_ROOT_PASSWORD_FILE", "empty"), &[], "empty: the file is empty"),
        (("ETCD_ROOT_PASSWORD", &long), &[], "cannot enable authentication"),
        (PASSWORD, &["--auth-token=jwt,sign-method=RS256,priv-key=missing"], "--auth-token"),
        (PASSWORD, &["--test-controls"], "would disable authentication"),
        (("ETCD_INITIAL_CLUSTER", members), &[], "lists other members"),
        (("ETCD_INITIAL_CLUSTER", members), &[], "packaging/compose-cluster.yaml"),
        (("ETCD_CFG_CA_FILE", "ca.pem"), &[], "ETCD_CFG_CA_FILE may restrict access"),
        (("ETCD_CFG_CLIENT_CERT_AUTH", "true"), &["--name=a"], "is started with --name"),
        (("ETCD_CFG_CLIENT_CERT_AUTH", "yes"), &[], "for ETCD_CFG_CLIENT_CERT_AUTH: parse error"),
    ] {
        let mut command = in_image(dir.path(), &[variable]);
        let output = command.args(["--port=0", "--ephemeral"]).args(flags).output().unwrap();
        Outcome::from(output).exits(1).warns(message);
    }
}

#[test]
fn unsupported_variables_get_a_warning_even_with_a_config_file() {
    let dir = tempfile::tempdir().unwrap();
    bash(dir.path(), "echo 'name: a' >etcd.yml");
    let names = ["ETCD_ON_K8S", "ETCD_CFG_NAEM", "BITNAMI_DEBUG"];
    for flags in [&[][..], &["--config-file=etcd.yml"]] {
        let command = in_image(dir.path(), &names.map(|name| (name, "yes")));
        let log = start_command(command, dir.path(), flags).stop_with(Signal::TERM);
        for name in names {
            assert_eq!(log.matches(name).count(), 1, "{log}");
        }
    }
}

#[test]
fn variables_have_no_effect_outside_the_image_or_in_ekd_run() {
    let dir = tempfile::tempdir().unwrap();
    let mut command = ekd(dir.path());
    command.env("ALLOW_NONE_AUTHENTICATION", "no");
    start_command(command, dir.path(), &["--ephemeral"]).stdout(&["put", "a", "b"]);
    bash(dir.path(), "EKD_DROP_IN=1 ETCD_ROOT_PASSWORD=s3cret ekd run -- ekctl put a b");
}

#[test]
fn cfg_variables_require_a_client_certificate() {
    let dir = tempfile::tempdir().unwrap();
    bash(
        dir.path(),
        "openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out crt \
         -subj /CN=etcd -addext subjectAltName=IP:127.0.0.1",
    );
    let variables = [
        ("ALLOW_NONE_AUTHENTICATION", "yes"),
        ("ETCD_CFG_CERT_FILE", "crt"),
        ("ETCD_CFG_KEY_FILE", "key"),
        ("ETCD_CFG_TRUSTED_CA_FILE", "crt"),
        ("ETCD_CFG_CLIENT_CERT_AUTH", "true"),
    ];
    let server = start_command(in_image(dir.path(), &variables), dir.path(), &["--ephemeral"]);
    let get = format!("curl -fs --cacert crt {}/livez", server.endpoint);
    let script = format!("{get} --cert crt --key key; {get} || echo refused");
    assert_eq!(bash(dir.path(), &script), "ok\nrefused\n");
    assert!(!server.read_log().contains("ETCD_CFG"), "{}", server.read_log());
}

#[test]
fn plain_listen_url_cannot_bypass_cfg_variables() {
    let dir = tempfile::tempdir().unwrap();
    let variables =
        [("ETCD_CFG_CLIENT_CERT_AUTH", "true"), ("ETCD_LISTEN_CLIENT_URLS", "http://127.0.0.1:0")];
    let output = in_image(dir.path(), &variables).output().unwrap();
    Outcome::from(output).exits(1).warns("rename the variable to ETCD_CFG_LISTEN_CLIENT_URLS");
}

#[test]
fn cfg_variables_keep_a_service_that_ignored_them_working() {
    let dir = tempfile::tempdir().unwrap();
    let start =
        |variable, flags| start_command(in_image(dir.path(), &[variable]), dir.path(), flags);
    start(("ETCD_CFG_CLIENT_CERT_AUTH", "false"), &["--name=default"][..])
        .stdout(&["put", "a", "b"]);
    assert_eq!(start(("ETCD_CFG_NAME", "n1"), &[]).stdout(&["get", "a"]), "a\nb\n");
}

#[test]
fn server_stays_on_loopback_without_a_listen_url_or_a_login_variable() {
    let dir = tempfile::tempdir().unwrap();
    let log = start(dir.path(), &[("EKD_DEFAULT_HOST", "0.0.0.0")]).stop_with(Signal::TERM);
    let advice = "set ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379";
    assert!(log.contains(advice) && log.contains(r#""address":"127.0.0.1:"#), "{log}");
}
