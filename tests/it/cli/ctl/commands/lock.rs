//! Tests of `ekctl lock`.

use std::sync::{Arc, Mutex};

use etcdkit::pb::etcdserverpb::response_op::Response;
use etcdkit::pb::etcdserverpb::*;

use crate::cli::ctl::harness::{call, outcome, unexpected};
use crate::support::fake_server::FakeServer;
use crate::support::responses::header;
use crate::support::shell::bash;

/// Starts a server that grants every lock, and records the deleted keys.
async fn lock_server() -> (FakeServer, Arc<Mutex<Vec<String>>>) {
    let deleted = Arc::new(Mutex::new(Vec::new()));
    let seen = deleted.clone();
    let fake = FakeServer::start(move |mut exchange| async move {
        match exchange.path.as_str() {
            "/etcdserverpb.Lease/LeaseGrant" => {
                let request: LeaseGrantRequest = exchange.message().await.unwrap();
                let answer = LeaseGrantResponse {
                    header: header(4),
                    id: request.id,
                    ttl: request.ttl,
                    error: String::new(),
                };
                exchange.answer(&answer).await;
            }
            "/etcdserverpb.Lease/LeaseKeepAlive" => {
                while let Some(ping) = exchange.message::<LeaseKeepAliveRequest>().await {
                    exchange.send(&LeaseKeepAliveResponse {
                        header: header(4),
                        id: ping.id,
                        ttl: 10,
                    });
                }
                exchange.end(0, "");
            }
            "/etcdserverpb.Lease/LeaseRevoke" => {
                exchange.answer(&LeaseRevokeResponse { header: header(4) }).await;
            }
            "/etcdserverpb.KV/Txn" => {
                let put = Response::ResponsePut(PutResponse::default());
                let holders = Response::ResponseRange(RangeResponse::default());
                let op = |response| ResponseOp { response: Some(response) };
                let answer = TxnResponse {
                    header: header(5),
                    succeeded: true,
                    responses: vec![op(put), op(holders)],
                };
                exchange.answer(&answer).await;
            }
            "/etcdserverpb.KV/DeleteRange" => {
                let request: DeleteRangeRequest = exchange.message().await.unwrap();
                let key = String::from_utf8(request.key.to_vec()).unwrap();
                seen.lock().unwrap().push(key);
                let answer =
                    DeleteRangeResponse { header: header(6), deleted: 1, ..Default::default() };
                exchange.answer(&answer).await;
            }
            _ => unexpected(exchange).await,
        }
    })
    .await;
    (fake, deleted)
}

#[tokio::test(flavor = "multi_thread")]
async fn command_runs_under_the_lock() {
    let (fake, deleted) = lock_server().await;
    let script = "echo \"${ETCD_LOCK_KEY%%/*} $ETCD_LOCK_REV\"; exit 9";
    let args = ["lock", "l", "--", "sh", "-c", script];
    assert_eq!(
        call("etcdctl", &fake, &args, "").await,
        outcome("l 5\n", "Error: exit status 9\n", 9)
    );
    assert_eq!(deleted.lock().unwrap().len(), 1);
    assert!(deleted.lock().unwrap()[0].starts_with("l/"));
    assert!(!fake.seen.lock().unwrap().iter().any(|path| path.ends_with("LeaseRevoke")));
    // Native mode also revokes the lease.
    assert_eq!(call("ekctl", &fake, &["lock", "l", "--", "true"], "").await, outcome("", "", 0));
    let revoked = || {
        let seen = fake.seen.lock().unwrap();
        seen.iter().filter(|path| path.ends_with("LeaseRevoke")).count()
    };
    assert_eq!(revoked(), 1);
    // After a signal, `lock` still exits with the command's status and revokes the lease.
    for status in [0, 7] {
        let script = format!("kill -TERM $PPID; sleep 0.2; exit {status}");
        let args = ["lock", "l", "--on-loss=warn", "--", "sh", "-c", &script];
        let got = call("ekctl", &fake, &args, "").await;
        assert_eq!(got.code, status, "{got:?}");
    }
    assert_eq!(revoked(), 3);
    // Stopping ekctl makes the signal and the command's exit arrive together.
    let script = "kill -STOP $PPID; kill -TERM $PPID; (sleep 0.05; kill -CONT $PPID) & exit 7";
    for round in 1..=8 {
        let args = ["lock", "l", "--on-loss=warn", "--", "sh", "-c", script];
        let got = call("ekctl", &fake, &args, "").await;
        assert_eq!((got.code, revoked()), (7, 3 + round), "{got:?}");
    }
    assert_eq!(
        call("etcdctl", &fake, &["lock", "l", "/nonexistent"], "").await,
        outcome("", "Error: fork/exec /nonexistent: no such file or directory\n", 1)
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn zero_wait_tries_once() {
    let (fake, _) = lock_server().await;
    for (wait, stdout, stderr, code) in [
        ("--wait=0s", "hi\n", "", 0),
        ("--wait=-1s", "", "Error: --wait cannot be negative\n", 128),
    ] {
        let answer = call("ekctl", &fake, &["lock", wait, "l", "--", "echo", "hi"], "").await;
        assert_eq!(answer, outcome(stdout, stderr, code), "{wait}");
    }
}

/// Runs a script next to `ekd`, and returns its stdout and stderr.
fn with_server(script: &str) -> String {
    let home = tempfile::tempdir().unwrap();
    std::fs::write(home.path().join("script"), script).unwrap();
    bash(home.path(), "ekd run -- bash script 2>&1")
}

#[test]
fn lock_passes_on_the_status_of_the_command() {
    let output = with_server("ekctl lock job -- sh -c 'exit 3'; echo $?; ekctl lock ls");
    assert_eq!(output, "Error: exit status 3\n3\n");
}

/// The orphan ignores SIGTERM, and the `timeout` child has a process group of its own.
#[test]
#[cfg(target_os = "linux")]
fn lock_ends_all_descendants_when_the_key_is_deleted() {
    let output = with_server(
        r#"cat >job <<'END'
trap 'echo terminated; exit' TERM
(sh -c 'trap "" TERM; echo $$ >orphan; exec sleep 600' &)
timeout 600 sh -c 'echo $$ >grouped; exec sleep 600' &
until [ -s orphan ] && [ -s grouped ]; do sleep 0.1; done
ekctl del $ETCD_LOCK_KEY >/dev/null &
while :; do wait; done
END
ekctl lock job -- sh job 2>said; echo "exit $?"; tail -1 said
grep -o "SIGTERM.* $(<grouped) " said | cut -d: -f1; grep -o "SIGKILL.* $(<orphan) " said | cut -d: -f1
grep -hs '^State:.[^Z]' /proc/$(<orphan)/status /proc/$(<grouped)/status || true"#,
    );
    let error = "Error: lost the lock, so the command was stopped: its key was deleted";
    assert_eq!(output, format!("terminated\nexit 7\n{error}\nSIGTERM\nSIGKILL\n"));
}

#[test]
fn default_ttl_is_longer_with_a_command() {
    let output = with_server(
        r#"export granted='ekctl lease timetolive ${ETCD_LOCK_KEY#*/} | grep -o "TTL([0-9]*s)"'
ekctl lock job -- sh -c "$granted"
ekctl lock job --ttl 10 -- sh -c "$granted"
(exec -a etcdctl ekctl lock job -- sh -c "$granted")
ekctl lock job >held & until [ -s held ]; do sleep 0.1; done
ETCD_LOCK_KEY=$(head -1 held) sh -c "$granted"; kill $!; wait"#,
    );
    assert_eq!(output, "TTL(60s)\nTTL(10s)\nTTL(10s)\nTTL(10s)\n");
}

#[test]
fn waiter_exits_when_its_lease_is_revoked() {
    let output = with_server(
        r#"ekctl put job/holder "" >/dev/null
ekctl lock job --ttl 3 true & until key=$(ekctl get job/ job/h --keys-only | grep .); do sleep 0.1; done
ekctl lease revoke ${key#*/} >/dev/null; wait $!; echo "exit $?""#,
    );
    assert!(output.starts_with("Error: lost the place in the queue: lease "), "{output}");
    assert!(output.ends_with("exit 1\n"), "{output}");
}

/// The worker sends the signal, and counts the lock's keys at the end of its slow shutdown.
#[test]
#[cfg(target_os = "linux")]
fn on_loss_stop_holds_the_lock_until_the_worker_has_shut_down() {
    let output = with_server(
        r#"cat >worker <<'END'
sleep 600 &
trap 'trap "" TERM; sleep 0.3; ekctl lock ls | grep -c job; exit' TERM
eval "$1"
while :; do wait; done
END
run() {
    setsid -w env --default-signal ekctl lock job --ttl 60 -- \
        sh -c "$2"'export ekctl=$PPID wrapper=$$; sh worker "$0" & wait' "$1" 2>/dev/null
    echo "exit $?"; ekctl lock ls
}
for signal in TERM INT HUP; do run "kill -$signal \$ekctl"; done
run 'kill -TERM 0'
run 'kill -KILL $wrapper'
run 'kill -TERM $wrapper' 'trap "exit 143" TERM; '
run 'kill -TERM $wrapper' 'trap "exit 1" TERM; '
run 'kill -TERM 0' 'trap "exit 0" TERM; '"#,
    );
    assert_eq!(output, "1\nexit 255\n".repeat(5) + "1\nexit 143\n1\nexit 1\n1\nexit 0\n");
}

/// The logger starts to read only after the command has failed.
#[test]
#[cfg(target_os = "linux")]
fn on_loss_stop_lets_the_logger_of_a_failed_command_finish() {
    let output = with_server(
        r#"cat >job <<'END'
exec > >(while [ -e /proc/$$ ]; do sleep 0.05; done; cat >log)
echo "disk full"; exit 3
END
ekctl lock job -- bash job; cat log; ekctl lock ls"#,
    );
    assert_eq!(output, "Error: exit status 3\ndisk full\n");
}

#[test]
fn on_loss_stop_kills_a_command_that_ignores_sigterm() {
    let output = with_server(
        r#"ekctl lock job --ttl 5 -- sh -c 'trap "" TERM; kill $PPID; exec sleep 600' 2>&1 | tail -1
ekctl lock ls"#,
    );
    assert_eq!(output, "Error: signal: killed\n");
}

#[test]
fn on_loss_stop_respects_nohup_and_leaves_the_daemon_of_a_finished_command() {
    let output = with_server(
        r#"trap '' HUP; mkfifo pipe
ekctl lock job -- sh -c 'echo alive >pipe & kill -HUP $PPID; sleep 0.3'
echo "exit $?"; timeout 60 cat pipe"#,
    );
    assert_eq!(output, "exit 0\nalive\n");
}

/// The daemon's child is in the daemon's session, and the child of `timeout` has only its own group.
#[test]
#[cfg(target_os = "linux")]
fn failed_command_keeps_its_daemon_and_loses_its_other_processes() {
    let output = with_server(
        r#"cat >job <<'END'
setsid sh -c 'sleep 600 & echo $$ $! >daemon; wait' >/dev/null 2>&1 &
timeout 600 sh -c 'echo $$ >grouped; exec sleep 600' &
until [ -s daemon ] && grep -qs sleep /proc/$(cat grouped 2>/dev/null)/comm; do sleep 0.1; done
exit 3
END
for wrapper in "" setsid; do
    rm -f daemon grouped; ekctl lock job -- $wrapper sh job 2>said; echo "exit $?"; ekctl lock ls
    for pid in $(cat daemon grouped); do grep -qs '^State:.[^Z]' /proc/$pid/status && echo runs; done
    grep -c "SIGTERM:.* $(<grouped) (sleep)" said; grep -o '([a-z]*)' said | sort | xargs
    kill $(<daemon)
done"#,
    );
    assert_eq!(output, "exit 3\nruns\nruns\n1\n(sleep) (timeout)\n".repeat(2));
}

#[test]
#[cfg(target_os = "linux")]
fn signal_also_stops_a_daemon() {
    let output = with_server(
        r#"ekctl lock job -- sh -c 'setsid sh -c "echo \$\$ >daemon; kill $PPID; exec sleep 600"; :' 2>said
grep -hs '^State:.[^Z]' /proc/$(<daemon)/status; grep -c "SIGTERM:.* $(<daemon) " said"#,
    );
    assert_eq!(output, "1\n");
}

#[test]
fn second_signal_kills_the_command_and_releases_the_lock() {
    let output = with_server(
        r#"ekctl lock job --ttl 1h -- sh -c 'trap "" TERM; while kill $PPID; do sleep 0.1; done' 2>said
echo "exit $?"; tail -1 said; ekctl lock ls"#,
    );
    assert_eq!(output, "exit 130\nError: interrupted by a second signal\n");
}

/// Without CAP_KILL, root may not signal another user's process. The long TTL delays no message.
#[test]
#[cfg(target_os = "linux")]
fn process_that_cannot_be_stopped_keeps_the_lock_also_as_root() {
    if !rustix::process::geteuid().is_root() {
        return;
    }
    let output = with_server(
        r#"cat >job <<'END'
setpriv --reuid 65534 sleep 600 >/dev/null 2>&1 &
until grep -q sleep /proc/$!/comm; do sleep 0.1; done; echo $! >other; exit 3
END
start() {
    : >said; setpriv --bounding-set -kill ekctl lock $1 --ttl 1h -- sh job 2>said &
    until [ -s said ]; do sleep 0.1; done; ekctl lock ls $1 | grep -c $1
}
start first; kill $(<other); wait $!; echo "exit $?"; sed "s/$(<other)/PID/" said
start second; while kill $! 2>/dev/null; do sleep 0.1; done; wait $!; echo "exit $?"
sed "1d; s/$(<other)/PID/" said; kill $(<other); ekctl lock ls | cut -d, -f1"#,
    );
    let expected = "1\nexit 3\nwarning: holding the lock until a second signal, or until these \
        processes exit, because ekctl cannot stop them: PID (sleep)\nError: exit status 3\n\
        1\nexit 130\nError: interrupted by a second signal; the lock stays until its lease expires\n\
        hint: end these processes yourself: PID (sleep)\nsecond\n";
    assert_eq!(output, expected);
}

/// `setsid -c` puts `ekctl` in the foreground of the terminal, and `kill -INT 0` acts as Ctrl-C.
#[test]
#[cfg(target_os = "linux")]
fn on_loss_stop_does_not_interrupt_the_cleanup_after_ctrl_c() {
    let home = tempfile::tempdir().unwrap();
    let server = etcdkit::server::embedded::Server::start().unwrap();
    let (_screen, device) = crate::support::terminal::terminal();
    let script = r#"setsid -wc ekctl lock job --ttl 60 -- \
        sh -c 'trap "sleep 0.5 && echo cleaned" INT; kill -INT 0; exit 3'"#;
    let mut command = crate::support::shell::bash_command(home.path(), script);
    let output =
        command.env("ETCDCTL_ENDPOINTS", server.endpoint()).stdin(device).output().unwrap();
    assert_eq!(
        (&output.stdout[..], output.status.code()),
        (&b"cleaned\n"[..], Some(3)),
        "{output:?}"
    );
}

/// A caller that retries after a failure would run the job twice.
#[test]
fn failed_unlock_keeps_the_success_of_the_command() {
    let script = "ekctl user add root:pw >/dev/null; \
        ekctl lock job --ttl 60 -- sh -c \"ekctl auth enable >/dev/null\" 2>&1; echo exit $?";
    let home = tempfile::tempdir().unwrap();
    let text = bash(home.path(), &format!("ekd run -- sh -c '{script}'"));
    assert!(text.contains("it will expire on its own") && text.ends_with("exit 0\n"), "{text}");
}
