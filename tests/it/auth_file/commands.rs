//! The output, the passwords and the safety checks of the commands.

use std::io::{Read as _, Write as _};
use std::process::Stdio;

use etcdkit::pb::authpb::permission::Type::{Read, Write};
use etcdkit::server::embedded::Server;
use rustix::process::Signal;
use serde_json::json;

use super::harness::{Cluster, Login};
use super::model::{PREFIX, RANGES, State};
use crate::support::etcd;
use crate::support::process::send_signal;
use crate::support::sandbox::{EKD, Outcome};
use crate::support::terminal::terminal;

const FILE: &str = "\
auth: true
roles:
  app:
    - {access: read, prefix: /app/}
users:
  root: {password: pw}
  web: {password: pw, roles: [app]}
";
const CHANGES: &str = "\
+ role root
+ role app
+ role app: read prefix /app/
+ user root
+ user root: role root
+ user web
+ user web: role app
~ auth: enabled
";
const EMPTY: &str = "auth: false\nroles: {}\nusers: {}\n";
const ROUND_TRIP: &str = "ekctl auth export | ekctl auth apply - --prune";

fn outcome(stdout: &str, stderr: &str, code: i32) -> Outcome {
    Outcome { stdout: stdout.into(), stderr: stderr.into(), code }
}

#[tokio::test]
async fn dry_run_detects_drift_through_a_read_only_context() {
    let cluster = Cluster::ekd().await;
    cluster.write("f", FILE);
    cluster
        .run("unset ETCDCTL_USER; ekctl context add ro --endpoints $ETCDCTL_ENDPOINTS --read-only")
        .ok();
    let read_only = |flags| {
        cluster.run(&format!("unset ${{!ETCDCTL_*}}; ekctl --context ro auth apply f {flags}"))
    };
    let listed = format!("{CHANGES}Dry run: 8 changes\n");
    assert_eq!(read_only("--dry-run"), outcome(&listed, "", 0));
    assert_eq!(read_only("--dry-run --exit-code"), outcome(&listed, "", 1));
    let lines = read_only("--dry-run -w ndjson").exits(0).json_lines();
    let grant = json!({
        "change": "grant_permission", "role": "app", "access": "read",
        "key": "/app/", "range_end": "/app0", "temporary": false,
    });
    assert_eq!((lines.len(), &lines[2]), (8, &grant));
    read_only("").exits(1).warns("read-only");
    read_only("--exit-code").exits(128);
    assert_eq!(cluster.run("ekctl auth export").ok(), EMPTY);

    cluster.run("rm -r .config").ok();
    assert_eq!(cluster.apply(FILE, ""), outcome(&format!("{CHANGES}Applied 8 changes\n"), "", 0));
    assert_eq!(cluster.apply(FILE, "--dry-run --exit-code"), outcome("No changes\n", "", 0));
    cluster.apply(FILE, "--dry-run --exit-code --user web:pw").exits(2).warns("the root role");
    cluster.apply("users: {new: {password-env: UNSET}}", "--dry-run --exit-code").exits(1);
}

#[tokio::test]
async fn encodings_and_json_give_the_same_changes() {
    let cluster = Cluster::ekd().await;
    let json = format!("{:#}", serde_saphyr::from_str::<serde_json::Value>(FILE).unwrap());
    for text in [FILE, &json] {
        let windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
        let utf16: Vec<_> = windows.encode_utf16().flat_map(u16::to_le_bytes).collect();
        for content in [text.as_bytes(), windows.as_bytes(), &utf16] {
            assert_eq!(
                cluster.apply(content, "--dry-run").ok(),
                format!("{CHANGES}Dry run: 8 changes\n")
            );
        }
    }
}

#[tokio::test]
async fn exports_keep_every_range_online_and_offline() {
    let cluster = Cluster::ekd().await;
    let grants = [&RANGES.map(|range| (range, Read))[..], &[(PREFIX, Write)]].concat();
    cluster
        .reset(&State::default().role("no", &grants).role("a", &[]).user("x:y", &["no", "a"]))
        .await;
    cluster.run("ekctl user add root:pw").ok();
    let expected = r#"auth: false
roles:
  a: []
  "no":
    - {access: read, prefix: ""}
    - {access: read, key: /a}
    - {access: read, key: /a, range-end: "\0"}
    - {access: readwrite, prefix: /a}
    - {access: read, key: /a, range-end: /c}
    - {access: read, key: "null"}
    - {access: read, prefix: !!binary /gA=}
    - {access: read, key: !!binary /w==, range-end: "\0"}
users:
  root: {roles: []}
  "x:y": {roles: [a, "no"]}
"#;
    for script in [
        "ekctl auth export",
        "ekutl auth export data",
        "ekctl snapshot save - | ekutl auth export -",
    ] {
        assert_eq!(cluster.run(script).ok(), expected, "{script}");
    }
    assert_eq!(cluster.run(ROUND_TRIP).warns("authentication stays off").ok(), "No changes\n");
}

#[tokio::test]
async fn exports_quote_any_text() {
    let cluster = Cluster::ekd().await;
    let mut state = State::default();
    let long = "long name ".repeat(200).leak();
    let special =
        "\0\t\r\n\x1b\x7f\u{85}\u{a0}\u{2028}\u{feff}\u{fffe}\u{ffff}é😀 \"'\\#:,[]{}&*!|>%@~-?";
    for text in special.split_inclusive(|_| true).chain([special, long, "<<", "Null"]) {
        state = state.role(text, &[((text.as_bytes(), b""), Read)]).user(text, &[text]);
    }
    cluster.reset(&state).await;
    assert_eq!(cluster.run(ROUND_TRIP).ok(), "No changes\n");
}

#[tokio::test]
async fn an_invalid_file_changes_nothing_and_shows_no_password() {
    let cluster = Cluster::ekd().await;
    let long = format!("b: {{password: {}}}", "hunter2".repeat(11));
    for (user, message) in [
        ("b: {}", "f:4: user \"b\" is new"),
        ("b: {no-password: false}", "f:4: user \"b\" is new"),
        ("b: {password-env: hunter2}", "f:4: cannot read the password of \"b\": the variable in"),
        (
            "b: {password-file: hunter2}",
            "f:4: cannot read the password of \"b\": password-file: No such",
        ),
        ("b: {password: hunter2, no-password: true}", "f:4: user \"b\": use only one of"),
        ("b: {password:hunter2}", "f:4: unknown field"),
        ("b: {password: x,hunter2}", "f:4: unknown field"),
        ("b: {password: *hunter2}", "f:4: "),
        ("b: {password: !hunter2 }", "f:4: "),
        ("b: hunter2", "f:4: a user must be a map"),
        (&long, "f:4: user \"b\" has a password of more than 72 bytes"),
        ("b: {password: hunter2, roles: [x]}", "f:4: role \"x\" is not defined"),
        ("\nauth: true", "f:5: `auth: true` needs the user root"),
        ("root: {no-password: true}\nauth: true", "f:5: no user with the root role has a password"),
    ] {
        let file = format!("roles: {{r: []}}\nusers:\n  a: {{password: hunter2}}\n  {user}\n");
        let got = cluster.apply(file, "").exits(3).warns(message);
        assert!(got.stdout.is_empty() && !got.stderr.contains("hunter2"), "{got:?}");
    }
    for (file, message) in [
        ("roles:\n r: {access: read, key: z, range-end: a}", "f:2: range-end must sort after key"),
        ("/app/a: b", "`ekctl import`"),
        ("", "the file is empty"),
        ("{}", "--prune would only delete"),
        ("users:\nroles:\n", "--prune would only delete"),
    ] {
        cluster.apply(file, "--prune").exits(3).warns(message);
    }
    assert_eq!(cluster.run("ekctl auth export").ok(), EMPTY);
}

#[tokio::test]
async fn auth_is_enabled_only_on_request_and_is_never_disabled() {
    let cluster = Cluster::ekd().await;
    let is_enabled = async || cluster.client("root").auth_status().await.unwrap().enabled;
    let seed = FILE.replace("auth: true", "keys: {a: b}");
    cluster.apply(seed, "").warns("authentication stays off").warns("`ekctl import`").ok();
    assert!(!is_enabled().await);
    assert_eq!(cluster.run("ekctl get a").ok(), "");
    cluster.apply("auth: true\nusers: {root: {}}", "--dry-run").ok();
    assert_eq!(cluster.apply(FILE, ""), outcome("~ auth: enabled\nApplied 1 change\n", "", 0));
    cluster.apply(FILE.replace("true", "false"), "").warns("authentication stays on").ok();
    assert!(is_enabled().await);
}

#[tokio::test]
async fn root_and_the_caller_keep_the_root_role() {
    for (login, verb) in
        [(Login::Simple, "may be"), (Login::Jwt, "are"), (Login::Certificate, "are")]
    {
        let cluster = Cluster::start(EKD.as_ref(), login).await;
        cluster.apply(FILE.replace("[app]", "[root]"), "").ok();
        let flags = match login {
            Login::Certificate | Login::UnusedCertificate => {
                "--cert web.crt --key web.key".to_owned()
            }
            Login::Simple | Login::Jwt => {
                format!("--auth-jwt-token {}", cluster.token("web").await)
            }
        };
        cluster
            .apply(FILE, &flags)
            .exits(3)
            .warns(&format!("f:7: you {verb} logged in as \"web\""));
        let only_role = "roles: {app: {access: read, prefix: /app/}}";
        cluster.apply(only_role, "--prune --user web:pw").exits(3).warns("you are logged in as");
        assert_eq!(cluster.apply("users: {root: {roles: []}}", "").ok(), "No changes\n");
        assert_eq!(cluster.apply(only_role, "--prune").ok(), "- user web\nApplied 1 change\n");
    }
}

#[tokio::test]
async fn root_needs_no_password_if_the_caller_has_its_certificate() {
    let cluster = Cluster::start(EKD.as_ref(), Login::Certificate).await;
    let file = "auth: true\nusers: {root: {no-password: true}}";
    cluster.apply(file, "--cert web.crt --key web.key").exits(3);
    cluster.apply(file, "").ok();
    assert!(cluster.run("ekctl auth export").ok().starts_with("auth: true\n"));
}

fn write_file_with_secrets(cluster: &Cluster) {
    cluster.run("mkdir etc").ok();
    cluster.write("etc/web", "\u{feff}first one\r\n");
    let users = "users:
  root: {password-env: ROOT}
  web: {password-file: web}
  cron: {no-password: true}";
    cluster.write("etc/f", format!("auth: true\n{users}"));
}

fn check_passwords(cluster: &Cluster) {
    write_file_with_secrets(cluster);
    cluster.run("ROOT=$'pw\\n' ekctl auth apply etc/f").exits(3).warns("contains a line break");
    cluster.run("ekctl user add root --no-password").ok();
    cluster.apply("auth: true\nusers: {root: {}}", "").exits(3).warns("no user with the root role");
    cluster.run("ekctl user delete root").ok();
    for (user, flags, reason) in [
        ("root --no-password", "--update-passwords", "was created without a password"),
        ("root:forgotten", "", "exists with another password"),
    ] {
        cluster.run(&format!("ekctl user add {user}")).ok();
        cluster.run(&format!("ROOT=pw ekctl auth apply etc/f {flags}")).exits(3).warns(reason);
        cluster.run("ekctl user delete root").ok();
    }
    cluster.run("ROOT=pw ekctl auth apply etc/f; ekctl user get web --user 'web:first one'").ok();
    // The server accepts a password for this user, but the password never works.
    let passwd = cluster.run("echo pw | ekctl user passwd cron --interactive=false");
    assert_eq!(passwd.exits(1).warns("was created without a password").stdout, "");
    cluster.apply("users: {cron: {password: pw}}", "").exits(7).warns("without a password");
    cluster.run("ekctl user get cron --user cron:pw").exits(2);
    cluster
        .apply("users: {cron: {password: pw}}", "--update-passwords")
        .exits(3)
        .warns("f:1: user \"cron\" was created without a password");

    cluster
        .apply("users: {web: {no-password: true}}", "--update-passwords")
        .exits(3)
        .warns("etcd cannot remove it");

    cluster.write("etc/web", "second");
    let drift = cluster.run("ekctl auth apply etc/f").exits(7).warns("pass --update-passwords");
    assert_eq!(drift.stdout, "Found 1 rejected password\n");
    cluster.run("ekctl auth apply etc/f --dry-run --exit-code").exits(1);
    let skipped = cluster.run("ekctl auth apply etc/f --update-passwords=false");
    assert_eq!(skipped, outcome("No changes\n", "", 0));
    let rest = cluster.apply("{users: {web: {password: other}}, roles: {later: []}}", "-w json");
    assert_eq!(rest.exits(7).json_lines()[0]["rejected_passwords"], 1);
    cluster.run("ekctl role delete later; ekctl auth apply etc/f --update-passwords=false").ok();
    let update = "ROOT=new ekctl auth apply etc/f --update-passwords";
    let changes = "~ user web: password\n~ user root: password\nApplied 2 changes\n";
    assert_eq!(cluster.run(update), outcome(changes, "", 0));
    assert_eq!(cluster.run(&format!("{update} --user root:new")).ok(), "No changes\n");
    cluster.run("ekctl user get web --user web:second").ok();
}

#[tokio::test]
async fn passwords_change_only_on_request() {
    check_passwords(&Cluster::ekd().await);
}

#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn passwords_change_only_on_request_in_etcd() {
    for (_, binary) in etcd::sampled_servers() {
        check_passwords(&Cluster::start(&binary, Login::Simple).await);
    }
}

#[tokio::test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
async fn invalid_ranges_of_an_old_etcd_survive_an_export() {
    let cluster = Cluster::start(&etcd::binary("3.5.1", "etcd"), Login::Simple).await;
    cluster.reset(&State::default().role("r", &[((b"", b"\0"), Read), ((b"z", b"a"), Read)])).await;
    assert_eq!(cluster.run(ROUND_TRIP).ok(), "No changes\n");
    cluster.apply("roles: {r: []}", "").ok();
    assert_eq!(cluster.state().await, State::default().role("r", &[]));
}

#[tokio::test]
async fn a_seed_reads_the_same_passwords() {
    let cluster = Cluster::ekd().await;
    write_file_with_secrets(&cluster);
    let run =
        "ekd run --bcrypt-cost 4 --seed etc/f -- ekctl auth apply etc/f --update-passwords --prune";
    assert_eq!(cluster.run(&format!("ROOT=other {run}")).ok(), "No changes\n");
    let missing = cluster.run(run).warns("etc/f:3: cannot read the password");
    assert_ne!(missing.code, 0);

    let path = cluster.run("realpath etc/f").ok();
    let error = Server::builder().seed(path.trim()).start().unwrap_err();
    assert!(error.to_string().contains("use password-file"), "{error}");
}

#[tokio::test]
async fn a_terminal_confirms_the_changes() {
    let cluster = Cluster::ekd().await;
    cluster.write("f", FILE);
    for (answer, code, users) in [("n\n", 5, ""), ("y\n", 0, "root\nweb\n")] {
        let (mut user, program) = terminal();
        user.write_all(answer.as_bytes()).unwrap();
        let output = cluster.command("ekctl auth apply - < f").stderr(program).output().unwrap();
        Outcome::from(output).exits(code);
        let mut screen = Vec::new();
        // Linux reports the end of the output as EIO.
        let _ = user.read_to_end(&mut screen);
        let screen = String::from_utf8_lossy(&screen);
        assert!(screen.contains("  ~ auth: enabled\r\n8 changes. Continue? [y/N]"), "{screen}");
        assert_eq!(cluster.run("ekctl user list").ok(), users);
    }
}

#[tokio::test]
async fn a_signal_reports_what_was_applied() {
    let cluster = Cluster::ekd().await;
    cluster.write("f", FILE);
    let mut proxy = cluster.proxy().await;
    let mut command = cluster.command("exec ekctl auth apply f");
    command.env("ETCDCTL_ENDPOINTS", &proxy.endpoint);
    let child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let second_reply = tokio::time::timeout(std::time::Duration::from_secs(60), async {
        proxy.changes.recv().await.unwrap().send(()).unwrap();
        proxy.changes.recv().await
    });
    let _held = second_reply.await.unwrap();
    send_signal(&child, Signal::INT);
    let got = Outcome::from(child.wait_with_output().unwrap()).exits(130);
    assert_eq!(got.stdout, "+ role root\n");
    got.warns("applied 1 of 8 changes; the next one is not confirmed: + role app\n")
        .warns("some users may have extra access");
}

#[tokio::test]
async fn an_endless_or_wide_file_is_refused() {
    let cluster = Cluster::ekd().await;
    cluster.run("ekctl auth apply - < <(yes)").exits(3).warns("exceeds 16 MiB");
    let wide = format!("users:\n{}", "-\n".repeat(1_000_000));
    cluster.apply(wide, "").exits(3).warns("more than 1 million names and values\n");
}
