//! Signals, cleanup and `ekd run`.

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::os::unix::process::ExitStatusExt as _;
use std::path::Path;
use std::process::Stdio;

use rustix::process::Signal;

use crate::support::ekd::{ekd, rejected, start_ekd, start_ignoring, text};
use crate::support::process::{send_signal, wait_until};
use crate::support::sandbox::EKCTL;
use crate::support::terminal::terminal;

#[test]
fn ephemeral_server_leaves_no_files() {
    let dir = tempfile::tempdir().unwrap();
    let server = start_ekd(dir.path(), &["--ephemeral"]);
    assert_eq!(fs::read_dir(dir.path().join("tmp")).unwrap().count(), 1);
    server.stop_with(Signal::INT);
    assert_eq!(fs::read_dir(dir.path().join("tmp")).unwrap().count(), 0);
    assert!(!dir.path().join("default.etcd").exists());
}

#[test]
fn run_exits_with_the_status_of_the_command() {
    let dir = tempfile::tempdir().unwrap();
    let script = format!(
        "test \"$ETCD_ENDPOINTS\" = \"$ETCDCTL_ENDPOINTS\" && '{EKCTL}' put a 1 && '{EKCTL}' get a && exit 7"
    );
    let output = ekd(dir.path()).args(["run", "--", "sh", "-c", &script]).output().unwrap();
    assert_eq!(output.status.code(), Some(7), "{}", text(&output.stderr));
    assert_eq!(text(&output.stdout), "OK\na\n1\n");
    assert_eq!(text(&output.stderr), "");
    assert_eq!(fs::read_dir(dir.path().join("tmp")).unwrap().count(), 0);
    // As in a shell, a signal gives 128 plus its number, and a missing command gives 127.
    let output = ekd(dir.path()).args(["run", "sh", "-c", "kill -9 $$"]).output().unwrap();
    assert_eq!(output.status.code(), Some(137));
    let text = rejected(dir.path(), &["run", "--", "no-such-command"], 127);
    assert_eq!(text, "ekd: no-such-command: no such file or directory\n");
    let text = rejected(dir.path(), &["run"], 2);
    assert!(text.starts_with("ekd: missing command"), "{text}");
    // `ekd run` ignores variables that were meant for another server.
    let mut command = ekd(dir.path());
    command.envs([("ETCD_DATA_DIR", "real"), ("ETCD_LISTEN_CLIENT_URLS", "http://127.0.0.1:1")]);
    let output = command.args(["run", "--", EKCTL, "put", "a", "1"]).output().unwrap();
    assert_eq!(output.stdout, b"OK\n", "{output:?}");
    assert!(!dir.path().join("real").exists());
    // It uses a directory that is given as a flag.
    let args = ["run", "--data-dir=real", "--", EKCTL, "put", "a", "1"];
    assert!(ekd(dir.path()).args(args).status().unwrap().success());
    assert!(dir.path().join("real").exists());
}

/// Asserts that `ekd run` forwards `signal` to its command, and exits with the command's status.
fn assert_forwarded(dir: &Path, signal: Signal, name: &str, stdin: Stdio) {
    let script = format!("trap 'echo heard; exit 3' {name}; echo up; while :; do sleep 0.05; done");
    let mut child = ekd(dir)
        .args(["run", "--", "sh", "-c", &script])
        .stdin(stdin)
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let mut lines = BufReader::new(child.stdout.take().unwrap()).lines();
    assert_eq!(lines.next().unwrap().unwrap(), "up");
    send_signal(&child, signal);
    assert_eq!(lines.next().unwrap().unwrap(), "heard");
    assert_eq!(child.wait().unwrap().code(), Some(3));
}

#[test]
fn run_forwards_sigterm() {
    let dir = tempfile::tempdir().unwrap();
    assert_forwarded(dir.path(), Signal::TERM, "TERM", Stdio::null());
}

#[test]
fn sighup_and_sigquit_remove_temporary_files() {
    let dir = tempfile::tempdir().unwrap();
    for signal in [Signal::HUP, Signal::QUIT] {
        let server = start_ekd(dir.path(), &["--ephemeral"]);
        assert!(server.stop_with(signal).contains("\"msg\":\"closed etcd server\""), "{signal:?}");
        assert_eq!(fs::read_dir(dir.path().join("tmp")).unwrap().count(), 0);
    }
    let server = start_ekd(dir.path(), &["--data-dir", "d"]);
    assert!(!server.stop_with(Signal::HUP).contains("\"msg\":\"closing etcd server\""));
    // nohup starts a process with SIGHUP ignored.
    let server = start_ignoring(dir.path(), "HUP", &["--ephemeral"]);
    send_signal(&server.child, Signal::HUP);
    assert_eq!(server.stdout(&["put", "a", "1"]), "OK\n");
    server.stop_with(Signal::TERM);
    assert_forwarded(dir.path(), Signal::HUP, "HUP", Stdio::null());
    assert_forwarded(dir.path(), Signal::QUIT, "QUIT", Stdio::null());
    assert_eq!(fs::read_dir(dir.path().join("tmp")).unwrap().count(), 0);
}

#[test]
fn inherited_ignored_sigint_still_stops_the_server() {
    let dir = tempfile::tempdir().unwrap();
    let server = start_ignoring(dir.path(), "INT", &["--ephemeral"]);
    assert!(server.stop_with(Signal::INT).contains("\"msg\":\"closed etcd server\""));
}

#[test]
fn run_forwards_sigint_from_another_process() {
    let dir = tempfile::tempdir().unwrap();
    let (_controller, device) = terminal();
    assert_forwarded(dir.path(), Signal::INT, "INT", device.into());
}

#[test]
fn signal_ends_the_wait_for_a_locked_directory() {
    let dir = tempfile::tempdir().unwrap();
    let first = start_ekd(dir.path(), &["--data-dir=data"]);
    // The member list advertises the port that was actually bound.
    assert!(first.stdout(&["member", "list"]).contains(&format!(", {}, ", first.endpoint)));
    for signal in [Signal::TERM, Signal::INT] {
        let mut command = ekd(dir.path());
        command.args(["--data-dir=data", "--port=0"]).stdout(Stdio::null()).stderr(Stdio::piped());
        let mut second = command.spawn().unwrap();
        let mut lines = BufReader::new(second.stderr.take().unwrap()).lines();
        assert!(lines.any(|line| line.unwrap().contains("db file is flocked by another process")));
        send_signal(&second, signal);
        let ended = wait_until("the second server exits", || second.try_wait().unwrap());
        assert_eq!(ended.signal(), Some(signal.as_raw()));
    }
    first.stop_with(Signal::TERM);
}
