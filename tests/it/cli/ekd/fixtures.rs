//! What test fixtures rely on: the environment of `ekd run`, and `--exit-with-parent`.

use std::io::{self, BufRead as _, BufReader};
use std::path::Path;
use std::process::Stdio;

use crate::support::ekd::{ekd, rejected, start_ekd, text, within};
use crate::support::sandbox::{EKCTL, EKD};

/// Runs `script` under `ekd run`. Returns its stdout and stderr.
fn run(dir: &Path, flags: &[&str], variables: &[(&str, &str)], script: &str) -> (String, String) {
    let mut command = ekd(dir);
    command.envs(variables.iter().copied()).arg("run").args(flags);
    let output = command.args(["--", "sh", "-ec", script]).output().unwrap();
    assert!(output.status.success(), "{}", text(&output.stderr));
    (text(&output.stdout), text(&output.stderr))
}

#[test]
fn run_sets_the_host_and_the_port() {
    let dir = tempfile::tempdir().unwrap();
    let script = r#"test "https://$EKD_HOST:$EKD_PORT" = "$EKD_ENDPOINT"; echo $EKD_HOST"#;
    assert_eq!(run(dir.path(), &["--auto-tls"], &[("EKD_PORT", "1")], script).0, "127.0.0.1\n");
}

#[test]
fn run_advertises_its_listener_and_restarts_on_a_unix_socket() {
    // The path of a socket must be short.
    let dir = tempfile::tempdir_in("/tmp").unwrap();
    let url = format!("unix://{}/s", dir.path().display());
    let post = "curl -fsS --unix-socket s -X POST http://localhost/ekd/test";
    let script = format!(
        r#"test -z "${{EKD_HOST+set}}${{EKD_PORT+set}}"; '{EKCTL}' member list; '{EKCTL}' put k v
        {post}/restart; {post}/restart?seconds=0.05; until test -S s; do sleep 0.01; done; '{EKCTL}' get k"#
    );
    let flags = ["--test-controls", "--listen-client-urls", &url];
    let (stdout, _) = run(dir.path(), &flags, &[("EKD_HOST", "other"), ("EKD_PORT", "1")], &script);
    assert!(stdout.ends_with(&format!("{url}, false\nOK\n{{}}\n{{}}\nk\nv\n")), "{stdout}");
    assert!(!dir.path().join("s").exists());
}

#[test]
fn run_ignores_the_variables_of_another_member() {
    let dir = tempfile::tempdir().unwrap();
    let variables = [
        ("ETCD_NAME", "a"),
        ("ETCD_INITIAL_CLUSTER", "a=https://a.invalid:2380,b=https://b.invalid:2380"),
        ("ETCD_INITIAL_CLUSTER_STATE", "existing"),
        ("ETCD_CERT_FILE", "server.crt"),
        ("ETCD_KEY_FILE", "server.key"),
        ("ETCD_TRUSTED_CA_FILE", ""),
        ("ETCD_LOG_OUTPUTS", "member.log"),
        ("ETCD_ENABLE_LOG_ROTATION", "true"),
        ("ETCD_DISCOVERY_FALLBACK", "proxy"),
        ("ETCD_MAX_REQUEST_BYTES", "100"),
    ];
    let script = format!("'{EKCTL}' put k v; ! '{EKCTL}' put k {}", "x".repeat(200));
    let (stdout, stderr) = run(dir.path(), &[], &variables, &script);
    assert_eq!(stdout, "OK\n");
    let ignored = "ekd run ignores ETCD_INITIAL_CLUSTER, ETCD_INITIAL_CLUSTER_STATE, \
                   ETCD_LOG_OUTPUTS, ETCD_DISCOVERY_FALLBACK, ETCD_ENABLE_LOG_ROTATION, \
                   ETCD_CERT_FILE, ETCD_KEY_FILE;";
    assert!(stderr.contains(ignored) && stderr.contains("request is too large"), "{stderr}");
    assert!(!dir.path().join("member.log").exists());
}

#[test]
fn run_applies_tls_variables_to_an_explicit_listener() {
    let dir = tempfile::tempdir().unwrap();
    run(dir.path(), &["--auto-mtls"], &[], r#"cp "${ETCDCTL_CACERT%/*}"/*.pem ."#);
    let variables = [
        ("ETCD_CERT_FILE", "server.pem"),
        ("ETCD_KEY_FILE", "server-key.pem"),
        ("ETCD_TRUSTED_CA_FILE", "ca.pem"),
        ("ETCD_CLIENT_CERT_AUTH", "true"),
    ];
    let script = r#"get() { curl -fsS --cacert ca.pem "$@" "$EKD_ENDPOINT/livez"; }
        get --cert client.pem --key client-key.pem; ! get"#;
    let flags = ["--listen-client-urls", "https://127.0.0.1:0"];
    assert_eq!(run(dir.path(), &flags, &variables, script).0, "ok\n");
}

#[test]
fn run_reports_invalid_flags_as_text() {
    let dir = tempfile::tempdir().unwrap();
    let stderr = rejected(dir.path(), &["run", "--port=70000", "--", "true"], 1);
    assert_eq!(stderr, "ekd: --port must be at most 65535\n");
}

#[test]
fn server_and_command_exit_with_a_killed_parent() {
    let dir = tempfile::tempdir().unwrap();
    for args in [
        &["--exit-with-parent", "--ephemeral", "--port=0"][..],
        &["run", "--exit-with-parent", "--", "sh", "-c", "echo ready; exec sleep 600"],
    ] {
        let mut parent = within(dir.path(), Path::new("sh"));
        parent.args(["-c", r#""$0" "$@" & wait"#, EKD]).args(args);
        let mut parent = parent.stdout(Stdio::piped()).stderr(Stdio::null()).spawn().unwrap();
        let mut stdout = BufReader::new(parent.stdout.take().unwrap());
        let mut line = String::new();
        stdout.read_line(&mut line).unwrap();
        assert!(line.contains("ready"), "{line}");
        parent.kill().unwrap();
        parent.wait().unwrap();
        // The pipe ends when the server and its command have exited.
        assert_eq!(io::read_to_string(stdout).unwrap(), "");
        assert_eq!(dir.path().join("tmp").read_dir().unwrap().count(), 0);
    }
}

#[test]
fn server_outlives_the_thread_that_started_it() {
    let dir = tempfile::tempdir().unwrap();
    let start = || start_ekd(dir.path(), &["--ephemeral", "--exit-with-parent"]);
    let server = std::thread::scope(|scope| scope.spawn(start).join().unwrap());
    assert_eq!(server.stdout(&["put", "k", "v"]), "OK\n");
}

#[test]
fn variables_set_flags_under_the_name_etcd() {
    let dir = tempfile::tempdir().unwrap();
    let script = r#"ln -s "$0" etcd; echo 'color: blue' >seed.yaml
        EKD_SEED=seed.yaml EKD_LOG_REQUESTS=true EKD_EXIT_WITH_PARENT=1 \
            ./etcd --ephemeral --port 0 --ready-file ready &
        until [ -e ready ]; do kill -0 $!; sleep 0.05; done
        ekctl --endpoints "$(cat ready)" get color"#;
    // The output ends when the server has exited.
    let output = within(dir.path(), Path::new("sh")).args(["-ec", script, EKD]).output().unwrap();
    assert_eq!(text(&output.stdout), "color\nblue\n");
    assert!(text(&output.stderr).contains(r#""method":"Range""#), "{}", text(&output.stderr));
}

#[test]
fn flags_override_their_variables_and_the_command_inherits_no_seed() {
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("seed.yaml"), "color: blue").unwrap();
    let variables = [("EKD_SEED", "seed.yaml"), ("EKD_LOG_REQUESTS", "1")];
    let script = r#"ekctl get color; echo "${EKD_SEED-unset} $EKD_LOG_REQUESTS"
        EKD_LOG_REQUESTS=maybe ekd run -- true || true"#;
    let (stdout, stderr) = run(dir.path(), &["--log-requests=false"], &variables, script);
    assert_eq!(stdout, "color\nblue\nunset 1\n");
    assert!(stderr.contains(r#"invalid value "maybe" for EKD_LOG_REQUESTS"#), "{stderr}");
    assert!(!stderr.contains(r#""msg":"request""#), "{stderr}");
}
