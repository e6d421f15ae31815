//! `--log-requests`, and the requests in the debug log. `live::request_stats` compares with etcd.

use std::io::Write as _;
use std::path::Path;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use etcdkit::pb::etcdserverpb::watch_request::RequestUnion;
use etcdkit::pb::etcdserverpb::{WatchCancelRequest, WatchRequest, WatchResponse};
use regex::Regex;
use rustix::process::Signal;
use serde_json::{Value, json};

use crate::support::ekd::{ekd, start_ekd};
use crate::support::grpc_stream::Stream;
use crate::support::process::eventually;
use crate::support::shell::bash;
use crate::support::{requests, wire};

/// `post PATH BODY [CURL FLAGS]` calls the gateway or a test control.
const PRELUDE: &str = r#"
post() { curl -s -m 60 -o /dev/null -X POST "$EKD_ENDPOINT/$1" -d "$2" "${@:3}"; }
"#;

/// Runs a script under `ekd run`, and returns the server's log.
fn log_of(dir: &Path, flags: &str, script: &str) -> String {
    std::fs::write(dir.join("script"), format!("{PRELUDE}{script}")).unwrap();
    let flags = format!("--log-outputs log --bcrypt-cost 4 --test-controls {flags}");
    bash(dir, &format!("rm -f log; ekd run {flags} -- bash -e script >/dev/null; cat log"))
}

/// Returns the readable lines of a console log, without their times, ports and durations.
fn readable(log: &str) -> Vec<String> {
    let line = Regex::new(r"(?m)^\S+Z\tinfo\t127\.0\.0\.1:\d+ ?(.*) \d+\.\d{3}ms$").unwrap();
    line.captures_iter(log).map(|found| found[1].to_owned()).collect()
}

#[test]
fn each_call_has_one_readable_line() {
    let script = r#"
        ekctl put /app/color blue
        ekctl get /app/color --keys-only
        printf 'value("/app/color") = "red"\nmod("b") < "7"\n\nput b 1\n\ndel /app/color\nget b\n\n' | ekctl txn
        ekctl put k v --lease 1f || true
        post v3/kv/txn '{"success": [{"request_txn": {"failure": [{"request_put": {"key": "Cg=="}}],
            "compare": [{"key": "Yg==", "version": 1}]}}]}'
        post v3/lease/grant '{"ID": 31, "TTL": 60}'
        post v3/lease/keepalive '{"ID": 31} {"ID": 32}'
        post v3/kv/put '{"key": 5}'
        post v3/kv/misspelt '{}'
        post 'ekd/test/fail-next?error=no-leader' ''
        post v3/kv/put '{"key": "YQ=="}'
        post 'ekd/test/fail-next?error=timeout&when=after' ''
        post v3/kv/put '{"key": "YQ=="}'
        post 'ekd/test/fail-next?error=no-leader&method=Watch' ''
        post v3/watch '{"create_request": {"key": "YQ=="}}'"#;
    let dir = tempfile::tempdir().unwrap();
    let log = log_of(dir.path(), "--log-requests --log-format console --log-level error", script);
    let expected = [
        r#"- Put "/app/color" value_size=4 -> OK revision=2"#,
        r#"- Range "/app/color" keys_only -> OK count=1 revision=2"#,
        r#"- Txn if [value("/app/color") = (3 bytes); mod("b") < 7] else [DeleteRange "/app/color"; Range "b" count=0] -> OK succeeded=false revision=3"#,
        r#"- Put "k" value_size=1 lease=000000000000001f -> NotFound "etcdserver: requested lease not found""#,
        r#"/gateway - Txn if [] then [Txn if [version("b") = 1] else [Put "\n" value_size=0]] -> OK succeeded=true revision=4"#,
        "/gateway - LeaseGrant lease=000000000000001f ttl=60 -> OK lease=000000000000001f ttl=60 revision=4",
        "/gateway - LeaseKeepAlive lease=000000000000001f -> OK ttl=60 revision=4",
        "/gateway - LeaseKeepAlive lease=0000000000000020 -> OK ttl=0 revision=4",
        r#"/gateway - Put -> InvalidArgument "malformed request""#,
        r#"/gateway - /v3/kv/misspelt -> NotFound "Not Found""#,
        r#"/gateway - Put "a" value_size=0 -> Unavailable "etcdserver: no leader" injected=before"#,
        r#"/gateway - Put "a" value_size=0 -> Unavailable "etcdserver: request timed out" injected=after revision=5"#,
        r#"/gateway - Watch -> Unavailable "etcdserver: no leader" injected=before"#,
    ];
    assert_eq!(readable(&log), expected, "{log}");
    assert_eq!(log.lines().count(), expected.len(), "the log level is unchanged: {log}");
}

#[test]
fn json_line_has_the_user_and_the_key() {
    let script = "ekctl del --prefix /app/; env -u ETCDCTL_USER ekctl get a || true";
    let dir = tempfile::tempdir().unwrap();
    let log = log_of(dir.path(), "--log-requests --auto-auth", script);
    let line = |method: &str| {
        let mut lines = log.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
        let mut line = lines.rfind(|line| line["method"] == method).unwrap();
        let fields = line.as_object_mut().unwrap();
        assert!(fields.remove("ts").is_some() && fields.remove("took-seconds").unwrap().is_f64());
        assert!(fields.remove("client").unwrap().as_str().unwrap().starts_with("127.0.0.1:"));
        line
    };
    let expected = json!({
        "level": "info", "msg": "request", "user": "root", "method": "DeleteRange", "key": "/app/",
        "range-end": "/app0", "request": "prefix \"/app/\"", "outcome": "OK", "result": "deleted=0",
        "revision": 1,
    });
    assert_eq!(line("DeleteRange"), expected);
    let expected = json!({
        "level": "info", "msg": "request", "method": "Range", "key": "a", "request": "\"a\"",
        "outcome": "InvalidArgument", "error": "etcdserver: user name is empty",
    });
    assert_eq!(line("Range"), expected);
}

#[tokio::test]
async fn each_watcher_has_a_start_and_an_end() {
    let dir = tempfile::tempdir().unwrap();
    let mut server =
        start_ekd(dir.path(), &["--ephemeral", "--log-requests", "--log-format=console"]);
    for args in [&["put", "a", "1"][..], &["put", "a", "2"], &["compaction", "3"]] {
        server.stdout(args);
    }
    let sender = wire::connect(server.address()).await;
    let mut stream = Stream::open(&sender, "Watch/Watch", &[]).await;
    let create = |key, revision| RequestUnion::CreateRequest(requests::watch(key, revision));
    let cancel = RequestUnion::CancelRequest(WatchCancelRequest { watch_id: 0 });
    for (request, replies) in [
        (create("a", 3), 2),
        (create("b", 0), 1),
        (create("c", 1), 2),
        (create("d", -1), 1),
        (cancel, 1),
    ] {
        stream.send(&WatchRequest { request_union: Some(request) });
        for _ in 0..replies {
            stream.next::<WatchResponse>().await.unwrap();
        }
    }
    wire::call(&sender, "/etcdserverpb.KV/Misspelt", wire::raw(0, b"")).await;
    stream.requests.send_reset(h2::Reason::CANCEL);
    // The runtime must be free to send the reset.
    let has_ended = move || {
        server.wait_until("the watch has ended", |server| {
            Some(readable(&server.read_log()))
                .filter(|lines| lines.last().is_some_and(|it| it.contains("Canceled")))
        })
    };
    let lines = tokio::task::spawn_blocking(has_ended).await.unwrap();
    let compacted = "etcdserver: mvcc: required revision has been compacted";
    let expected = [
        r#"- Watch "a" start_revision=3 -> OK started watch_id=0 revision=3"#,
        r#"- Watch "b" -> OK started watch_id=1 revision=3"#,
        r#"- Watch "c" start_revision=1 -> OK started watch_id=2 revision=3"#,
        &format!(
            r#"- Watch "c" start_revision=1 -> OutOfRange "{compacted}" ended watch_id=2 events=0 compact_revision=3 revision=3"#
        ),
        &format!(r#"- Watch "d" start_revision=-1 -> Unknown "{compacted}" revision=3"#),
        r#"- Watch "a" start_revision=3 -> OK ended watch_id=0 events=1 revision=3"#,
        r#"- /etcdserverpb.KV/Misspelt -> Unimplemented "unknown method Misspelt for service etcdserverpb.KV""#,
        r#"- Watch "b" -> Canceled ended watch_id=1 events=0 revision=3"#,
    ];
    assert_eq!(lines[lines.len() - expected.len()..], expected);
}

/// Every value and password contains `planted`. `$value` is such a value in base64.
const PLANTED: &str = r#"
    value=$(printf planted-value | base64)
    ekctl put a planted-1; ekctl put a planted-2 --prev-kv; ekctl get a; ekctl del a --prev-kv
    printf 'value("a") = "planted"\n\nput a planted\n\nput b planted\nget b\n\n' | ekctl txn
    post v3/kv/txn '{"success": [{"request_txn": {"success": [{"request_put": {"key": "YQ==", "value": "'$value'"}}],
        "compare": [{"key": "YQ==", "value": "'$value'"}]}}]}'
    ekctl put a planted --lease 99 || true
    post v3/watch '{"create_request": {"key": "YQ==", "start_revision": 1, "prev_kv": true}}' -m 1 || true
    post v3/election/campaign '{"name": "ZQ==", "value": "'$value'"}'
    post v3/election/proclaim '{"leader": {"name": "ZQ==", "key": "ZQ=="}, "value": "'$value'"}'
    post v3/election/leader '{"name": "ZQ=="}'
    post v3/election/observe '{"name": "ZQ=="}' -m 1 || true
    post v3/cluster/member/add '{"peerURLs": ["http://user:planted@127.0.0.1:1/path"], "isLearner": true}'
    ekctl snapshot save backup.db
    for body in '{"value": "planted!"}' '{"value": planted}' '{"lease": "planted"}' '"planted!"' planted; do
        post v3/kv/put "$body"
        post v3/watch '{"create_request": {"key": '"$body}}"
    done
    post 'v3/none?token=planted' ''
    post v3/kv/range '{"key": "YQ=="}' -H 'Grpc-Timeout: planted'
    post etcdserverpb.KV/Range '' --http2-prior-knowledge -H 'content-type: application/grpc' -H 'token-bin: planted!' || true
    post 'ekd/test/fail-next?error=timeout&when=after' ''
    post v3/kv/put '{"key": "YQ==", "value": "'$value'"}'
    ekctl user add root:planted-1
    echo planted-2 | ekctl user passwd root --interactive=false
    post v3/auth/user/add '{"name": "app", "hashedPassword": "planted"}'
    post v3/auth/user/changepw '{"name": "app", "hashedPassword": "planted"}'
    ekctl auth enable
    ekctl --user root:planted-3 get a || true
    ekctl --user planted-2:root get a || true
    curl -s $EKD_ENDPOINT/v3/auth/authenticate -d '{"name": "root", "password": "planted-2"}' | jq -j .token >token
    post v3/kv/range '{"key": "YQ=="}' -H "Authorization: $(cat token)"
    post v3/kv/range '{"key": "YQ=="}' -H 'Authorization: planted.1'
"#;

#[test]
fn neither_log_holds_a_value_a_password_or_a_token() {
    let dir = tempfile::tempdir().unwrap();
    let log = log_of(dir.path(), "--log-requests --log-level debug", PLANTED);
    let token = std::fs::read_to_string(dir.path().join("token")).unwrap();
    for secret in ["planted", &BASE64_STANDARD.encode("planted-value"), "$2", &token] {
        assert!(!log.contains(secret), "{secret} is in {log}");
    }
    let unary = "Put Range DeleteRange Txn Campaign Proclaim Leader MemberAdd UserAdd UserChangePassword Authenticate";
    for method in unary.split(' ') {
        assert!(
            log.contains(&format!("/{method}\",\"request count\"")),
            "{method} is not in {log}"
        );
    }
    for method in unary.split(' ').chain(["Watch", "Observe", "Snapshot"]) {
        assert!(log.contains(&format!("\"method\":\"{method}\"")), "{method} is not in {log}");
    }
}

#[test]
fn debug_log_and_slow_request_warning_have_the_request() {
    for (flag, level) in
        [("--log-level=debug", "debug"), ("--warning-unary-request-duration=0s", "warn")]
    {
        let dir = tempfile::tempdir().unwrap();
        let server = start_ekd(dir.path(), &["--ephemeral", flag]);
        server.stdout(&["put", "b", "x", "--prev-kv"]);
        server.stdout(&["get", "b"]);
        let log = server.stop_with(Signal::TERM);
        let lines = log.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
        let names = ["level", "request count", "request size", "response count", "request content"];
        let stats: Vec<_> = lines
            .filter(|line| line["response type"].as_str().is_some_and(|it| it.contains("KV/")))
            .map(|line| json!(names.map(|name| &line[name])))
            .collect();
        let put = json!([level, 1, 8, 0, "key:\"b\" value_size:1 prev_kv:true "]);
        assert_eq!(stats, [put, json!([level, 0, 3, 1, "key:\"b\""])]);
    }
}

#[test]
fn log_explains_lost_keys_old_clients_and_delays() {
    let script = r#"
        post v3/lease/grant '{"ID": 1, "TTL": 1}'
        until grep -q LeaseExpired log; do test $SECONDS -lt 60; sleep 0.1; done
        post v3/lease/grant '{"ID": 2, "TTL": 600}'
        post 'ekd/test/delay-next?seconds=0.01' ''
        post v3/kv/put '{"key": "YQ==", "lease": 2}'
        post 'ekd/test/advance-leases?seconds=600' ''
        post ekd/test/reset ''
        post 'v2/keys/a?value=secret' ''
        post v3alpha/kv/range '{}'"#;
    let dir = tempfile::tempdir().unwrap();
    let flags = "--log-requests --log-format console --log-level error --election-timeout 500";
    let log = log_of(dir.path(), flags, script);
    let expected = [
        "\tserver - LeaseExpired lease=0000000000000001 -> OK revision=1 ",
        r#" Put "a" value_size=0 lease=0000000000000002 -> OK injected=delay-before revision=2 "#,
        "\tserver - LeaseExpired lease=0000000000000002 -> OK revision=3 ",
        "\tserver - Reset -> OK ",
        r#" - /v2/keys/a -> NotFound "this API is not served" "#,
        " - /v3alpha/kv/range -> NotFound ",
    ];
    let lines: Vec<_> = log.lines().filter(|line| !line.contains("LeaseGrant")).collect();
    assert_eq!(lines.len(), expected.len(), "{log}");
    assert!(lines.iter().zip(expected).all(|(line, text)| line.contains(text)), "{log}");
}

#[test]
fn full_non_blocking_pipe_loses_no_line() {
    let dir = tempfile::tempdir().unwrap();
    let (reader, mut writer) = std::io::pipe().unwrap();
    rustix::io::ioctl_fionbio(&writer, true).unwrap();
    while writer.write(b"\n").is_ok() {}
    // The first put waits for its line until curl gives up.
    let script = r#"put() { curl -s -m $1 -o /dev/null $EKD_ENDPOINT/v3/kv/put -d '{"key": "YQ=="}'; }
        put 1; touch sent; put 60"#;
    let args = ["run", "--log-requests", "--log-level=error", "--", "sh", "-c", script];
    let mut server = ekd(dir.path()).args(args).stderr(writer).spawn().unwrap();
    eventually("the first put is sent", || dir.path().join("sent").exists());
    let log = std::io::read_to_string(reader).unwrap();
    assert!(server.wait().unwrap().success());
    assert_eq!(log.matches(r#""method":"Put""#).count(), 2, "{}", log.trim());
}
