//! `ekd logs`.

use regex::Regex;

use super::background::run;
use crate::support::shell::bash_command;
use crate::support::terminal::run_on_terminal;

#[test]
fn pipe_gets_the_end_of_the_file() {
    let script = r#"code ekd logs; mkdir default.etcd; log=default.etcd/ekd.log
        for fill in : 'seq 30000' 'printf \n\na\nb' 'printf \n'; do
            $fill >$log
            for n in 0 1 3 20000 40000; do cmp <(ekd logs -n $n) <(tail -n $n $log | awk 1); done
        done
        seq 30 >$log; ekd logs | wc -l | xargs"#;
    let outcome = run(script).warns("ekd: there is no log file at default.etcd/ekd.log\n");
    assert_eq!(outcome.ok(), "1\n20\n");
}

#[test]
fn log_outlasts_a_crash() {
    let script = r#"for flags in --ephemeral --log-outputs=own.log; do
            ekd start --port 0 $flags >&2; kill -9 $(field pid); code ekd status
            ekd logs | jq -r .msg | grep -cx ready; rm -r default.etcd
        done"#;
    assert_eq!(run(script).warns("note: no server is running").ok(), "3\n1\n3\n1\n");
}

#[test]
fn lock_file_without_a_command_still_names_its_log() {
    let script = r#"ekd start --port 0 --ephemeral --log-outputs own.log >&2
        record=$(jq 'del(.command, .handover)' default.etcd/ekd.lock); echo "$record" >default.etcd/ekd.lock
        code ekd status; kill -9 $(field pid); ekd logs | grep -c 'ready to serve'
        ekd start --port 0 >&2; ekd stop"#;
    assert_eq!(run(script).ok(), "0\n1\n");
}

#[test]
fn log_says_why_a_start_has_failed() {
    let script = r#"last() { ekd logs -n 1 | jq -r .error | grep -c -- "$1"; }
        url=$(ekd start --name other --port 0)
        for flag in --ephemeral --log-level=info; do
            code ekd start $flag --port ${url##*:}; last 'address already in use'
            code ekd start $flag --port 0 --seed missing.yaml; last missing.yaml
        done
        ekd start --port 0 --log-outputs own.log >&2; ekd stop
        code ekd start --cert-file c; last 'requires --key-file'; code ekd start --pid-file no/p; last no/p"#;
    assert_eq!(run(script).ok(), "1\n".repeat(12));
}

#[test]
fn follow_continues_after_a_restart_and_ends_with_its_reader() {
    let script = r#"has() { for _ in $(seq 1200); do grep -q "$1" seen && return; sleep 0.05; done; false; }
        for flag in --ephemeral --unsafe-no-fsync; do
            ekd start --port 0 --log-requests $flag >&2; eval "$(ekd env)"
            ekd logs -f >seen & ekctl put first 1 >&2; has first
            ekd restart >&2; ekctl put later 2 >&2; has later; kill $!
            jq -r 'select(.method == "Put").key' seen | xargs; rm seen
            ekd logs -f | grep -cm1 later; ekd stop
        done"#;
    assert_eq!(run(script).ok(), "first later\n1\n".repeat(2));
}

#[test]
fn terminal_gets_readable_lines() {
    let dir = tempfile::tempdir().unwrap();
    let script = r#"export NO_COLOR=1; trap 'ekd stop 2>/dev/null' EXIT
        url=$(ekd start --port 0 --log-requests 2>/dev/null); ekctl --endpoints $url put a b >/dev/null
        printf 'panic\033[2J\n{"level":"warn","ts":"2026-01-02T15:04:05.000000Z","caller":"a.rs:1",' >>default.etcd/ekd.log
        echo '"msg":"slow\u001b","took":2,"path":"a b"}' >>default.etcd/ekd.log; ekd logs -n 3"#;
    let screen = run_on_terminal(bash_command(dir.path(), script), 80, "");
    let request = r#"^[\d-]{10} [\d:.]{12} 127\.0\.0\.1:\d+ - Put "a" value_size=1 -> OK revision=2 [\d.]+ms\n"#;
    let rest = Regex::new(request).unwrap().replace(&screen, "");
    assert_eq!(
        rest,
        "panic\\u{1b}[2J\n2026-01-02 15:04:05.000 warn slow\\u{1b} took=2 path=\"a b\"\n"
    );
}
