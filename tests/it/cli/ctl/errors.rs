//! Tests of the message and exit code for each cause of failure, in both modes.

use std::path::Path;

use etcdkit::pb::etcdserverpb::AuthenticateResponse;

use crate::cli::ctl::harness::command_as;
use crate::support::certificates::{Authority, acceptor};
use crate::support::fake_server::{Exchange, FakeServer, RawServer, refusing_endpoint, reply_ok};
use crate::support::files::write_file;

/// Runs a command. Returns stderr without log lines or the address, and the exit code.
async fn run_masked(name: &'static str, line: &str, endpoint: &str, dir: &Path) -> (String, i32) {
    let words: Vec<_> = line
        .replace("EP", endpoint)
        .replace("DIR", &dir.display().to_string())
        .split_whitespace()
        .map(str::to_owned)
        .collect();
    let work = move || command_as(name).args(&words).output().unwrap();
    let output = tokio::task::spawn_blocking(work).await.unwrap();
    assert_eq!(String::from_utf8_lossy(&output.stdout), "", "{name} {line}");
    let stderr = String::from_utf8(output.stderr).unwrap();
    let lines = stderr.lines().filter(|line| !line.starts_with("{\"level\""));
    let text = lines.collect::<Vec<_>>().join("\n").replace(endpoint, "EP");
    let mut text = text.replace(&dir.display().to_string(), "DIR");
    // Mask durations, which vary between runs.
    for word in text.clone().split([' ', ':', ';']) {
        if word.len() > 1 && word.bytes().all(|byte| byte.is_ascii_digit()) && word != "127" {
            text = text.replace(&format!(" {word} ms"), " N ms");
        }
    }
    (text, output.status.code().unwrap())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_cause_has_its_message_in_both_modes() {
    let dir = tempfile::tempdir().unwrap();
    let (ours, theirs) = (Authority::new(), Authority::new());
    write_file(dir.path(), "ca.crt", &ours.pem());
    write_file(dir.path(), "other.crt", &theirs.pem());
    write_file(dir.path(), "junk.crt", "junk");
    let (stranger, other) = (theirs.issue(&["me"]), ours.issue(&["me"]));
    write_file(dir.path(), "stranger.crt", &stranger.cert);
    write_file(dir.path(), "stranger.key", &stranger.key);
    write_file(dir.path(), "other.key", &other.key);
    let silent = RawServer::silent().await;
    let pending = FakeServer::start(|exchange: Exchange| async move {
        let _held = exchange;
        std::future::pending::<()>().await;
    })
    .await;
    let plain = FakeServer::start(reply_ok).await;
    let secure = acceptor(&ours.issue(&["127.0.0.1"]), None);
    let secure = FakeServer::start_with(Some(secure), reply_ok).await;
    let asking = acceptor(&ours.issue(&["127.0.0.1"]), Some(&ours));
    let asking = FakeServer::start_with(Some(asking), reply_ok).await;
    let named = acceptor(&ours.issue(&["etcd-0.example"]), None);
    let named = FakeServer::start_with(Some(named), reply_ok).await;
    let status = |code, text: &'static str| {
        FakeServer::start(move |exchange: Exchange| async move {
            if exchange.path.ends_with("Authenticate") && !text.contains("authentication failed") {
                let token = "t".to_owned();
                return exchange
                    .answer(&AuthenticateResponse { token, ..Default::default() })
                    .await;
            }
            exchange.reject(code, text).await;
        })
    };
    let wrong = status(3, "etcdserver: authentication failed, invalid user ID or password").await;
    let learner = status(9, "etcdserver: rpc not supported for learner").await;
    let leaderless = status(14, "etcdserver: no leader").await;
    let full = status(8, "etcdserver: mvcc: database space exceeded").await;
    let denied = status(7, "etcdserver: permission denied").await;
    let nobody = status(3, "etcdserver: user name is empty").await;

    let late = "Error: context deadline exceeded";
    let table: &[(&str, String, &str, i32, &str, i32)] = &[
        (
            "get k --endpoints=EP",
            refusing_endpoint(),
            "Error: EP: connection refused\nhint: check that etcd is running and that --endpoints has the right port",
            1,
            late,
            1,
        ),
        (
            "put k v --endpoints=EP",
            silent.endpoint(),
            "Error: timed out after N ms: EP: accepted the connection but sent nothing for N ms\nhint: after a start, etcd answers only once it has joined a quorum; check that most members are running and can reach each other",
            1,
            late,
            1,
        ),
        (
            "get k --endpoints=EP",
            silent.endpoint(),
            "Error: timed out after N ms: EP: accepted the connection but sent nothing for N ms\nhint: after a start, etcd answers only once it has joined a quorum; check that most members are running and can reach each other",
            1,
            late,
            1,
        ),
        (
            "get k --endpoints=EP",
            pending.endpoint(),
            "Error: timed out after N ms: EP: no response within N ms",
            1,
            late,
            1,
        ),
        (
            "put k v --endpoints=EP",
            pending.endpoint(),
            "Error: timed out after N ms: EP: no response within N ms\nhint: it may have been applied; check the result before you retry",
            1,
            late,
            1,
        ),
        (
            "get k --endpoints=http://EP",
            secure.endpoint(),
            "Error: http://EP: the server requires TLS, but the client used plaintext\nhint: use an https:// endpoint, and --cacert if the server has a private CA",
            1,
            late,
            1,
        ),
        (
            "get k --endpoints=https://EP --insecure-skip-tls-verify",
            plain.endpoint(),
            "Error: https://EP: the server uses plaintext, but the client used TLS\nhint: use an http:// endpoint",
            1,
            late,
            1,
        ),
        (
            "get k --endpoints=https://EP --cacert=DIR/ca.crt",
            named.endpoint(),
            "Error: https://EP: the server certificate is valid for etcd-0.example, not \"127.0.0.1\"\nhint: use one of the certificate's names in --endpoints, or pass it with --tls-server-name",
            1,
            late,
            1,
        ),
        (
            "get k --endpoints=https://EP --cacert=DIR/other.crt",
            secure.endpoint(),
            "Error: https://EP: the server certificate is signed by an unknown authority\nhint: pass the server's CA certificate with --cacert FILE",
            1,
            late,
            1,
        ),
        (
            "get k --endpoints=https://EP --cacert=DIR/junk.crt",
            secure.endpoint(),
            "Error: DIR/junk.crt: no certificate in PEM form",
            128,
            late,
            1,
        ),
        (
            "get k --endpoints=https://EP --cacert=DIR/ca.crt",
            asking.endpoint(),
            "Error: https://EP: client certificate rejected: the server asked for one and none was configured\nhint: pass a client certificate with --cert and --key",
            1,
            late,
            1,
        ),
        (
            "get k --endpoints=https://EP --cert=DIR/stranger.crt --key=DIR/other.key",
            asking.endpoint(),
            "Error: DIR/other.key: does not belong to the certificate DIR/stranger.crt",
            128,
            "Error: tls: private key does not match public key",
            128,
        ),
        (
            "lease grant 5 --endpoints=https://EP --cacert=DIR/ca.crt",
            asking.endpoint(),
            "Error: failed to grant lease (https://EP: client certificate rejected: the server asked for one and none was configured)\nhint: pass a client certificate with --cert and --key",
            1,
            "Error: failed to grant lease (context deadline exceeded)",
            1,
        ),
        (
            "lease revoke 1 --endpoints=http://EP",
            secure.endpoint(),
            "Error: failed to revoke lease (http://EP: the server requires TLS, but the client used plaintext)\nhint: use an https:// endpoint, and --cacert if the server has a private CA",
            1,
            "Error: failed to revoke lease (context deadline exceeded)",
            1,
        ),
        (
            "get k --endpoints=EP --user=root:wrong",
            wrong.endpoint(),
            "Error: EP: etcdserver: authentication failed, invalid user ID or password",
            2,
            "Error: etcdserver: authentication failed, invalid user ID or password",
            2,
        ),
        (
            "get k --endpoints=EP",
            learner.endpoint(),
            "Error: EP: etcdserver: rpc not supported for learner\nhint: a learner serves only `get --consistency=s` and `endpoint status`; use another endpoint, or run `member promote`",
            1,
            "Error: etcdserver: rpc not supported for learner",
            1,
        ),
        (
            "put k v --endpoints=EP",
            leaderless.endpoint(),
            "Error: EP: etcdserver: no leader\nhint: the member is cut off, or most members are down; list every member in --endpoints, run `ekctl doctor`, or read possibly stale data with `ekctl get --consistency s`",
            1,
            "Error: etcdserver: no leader",
            1,
        ),
        (
            "put k v --endpoints=EP",
            full.endpoint(),
            "Error: EP: etcdserver: mvcc: database space exceeded\nhint: the write may still have been applied; `ekctl doctor` prints the `defrag` command that frees space and clears the alarm",
            1,
            "Error: etcdserver: mvcc: database space exceeded",
            1,
        ),
        (
            "put k v --endpoints=EP",
            denied.endpoint(),
            "Error: EP: etcdserver: permission denied",
            1,
            "Error: etcdserver: permission denied",
            1,
        ),
        (
            "put k v --endpoints=EP",
            nobody.endpoint(),
            "Error: EP: etcdserver: user name is empty\nhint: authentication is enabled; pass --user NAME or a client certificate (for a backup whose password you lack, see `ekutl auth reset-root`)",
            1,
            "Error: etcdserver: user name is empty",
            1,
        ),
        (
            "get k --endpoints=EP",
            "localhost".to_owned(),
            "Error: EP: address EP: missing port in address\nhint: endpoints look like 127.0.0.1:2379 or https://host:2379",
            1,
            late,
            1,
        ),
    ];
    let mut wrong = String::new();
    for (line, endpoint, ours, our_code, theirs, their_code) in table {
        for (name, text, code) in [("ekctl", ours, our_code), ("etcdctl", theirs, their_code)] {
            let timeout = if text.contains("no response") {
                // Allow enough time to send the request.
                "1500ms"
            } else if text.contains("timed out") || text.contains("deadline exceeded") {
                "400ms"
            } else {
                "30s"
            };
            let line = format!("{line} --command-timeout={timeout}");
            let got = run_masked(name, &line, endpoint, dir.path()).await;
            if got != ((*text).to_owned(), *code) {
                wrong.push_str(&format!(
                    "{name} {line}\n  wanted {text:?} {code}\n  got    {got:?}\n"
                ));
            }
        }
    }
    assert!(wrong.is_empty(), "\n{wrong}");
    // The server's TLS alert may or may not arrive. The hint must be the same in both cases.
    let line = "get k --endpoints=https://EP --cacert=DIR/ca.crt --cert=DIR/stranger.crt --key=DIR/stranger.key";
    let (text, code) = run_masked("ekctl", line, &asking.endpoint(), dir.path()).await;
    let hint = "hint: --cert must allow clientAuth and be signed by a CA in the server's --trusted-ca-file";
    assert!(text.starts_with("Error: https://EP: client certificate rejected: "), "{text}");
    assert!(text.ends_with(hint) && !text.contains("asked for one") && code == 1, "{text}");
}
