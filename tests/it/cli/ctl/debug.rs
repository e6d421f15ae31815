//! Tests the trace of `ekctl --debug`.

use etcdkit::server::embedded::{Fault, Server};
use regex::Regex;

use crate::support::sandbox::Outcome;
use crate::support::shell::bash_command;

#[test]
fn trace_explains_retries_and_holds_no_secret() {
    let server = Server::builder().test_controls(true).start().unwrap();
    let dir = tempfile::tempdir().unwrap();
    let run = |script: &str| -> Outcome {
        let mut shell = bash_command(dir.path(), script);
        shell.env("ETCDCTL_ENDPOINTS", server.endpoint()).output().unwrap().into()
    };
    let expect = |outcome: Outcome, lines: &[&str]| {
        let pattern = Regex::new(&lines.join(r".*\ndebug: \S+ ")).unwrap();
        assert!(pattern.is_match(&outcome.stderr), "{}", outcome.stderr);
        // A simple token has 16 letters, a dot and an index.
        assert!(!Regex::new(r"hunter2|[a-zA-Z]{16}\.\d").unwrap().is_match(&outcome.stderr));
    };
    server.fail_next(Fault::new("timeout").method("Range")).unwrap();
    expect(
        run("ekctl get k --debug").exits(0),
        &[
            r"Range \S+ failed after \S+ ms: .*timed out",
            r"Range \S+ retrying call in \S+ ms",
            r"Range \S+ succeeded",
        ],
    );
    server.fail_next(Fault::new("timeout").method("Put")).unwrap();
    expect(
        run("ekctl put k hunter2 --debug").exits(1),
        &[r"Put \S+ failed", "Put not retrying: the write may have been applied"],
    );
    run("ekctl user add root:hunter2; ekctl auth enable").ok();
    expect(
        run("ekctl put k hunter2 --debug --user root:hunter2").exits(0),
        &[r"Authenticate \S+ succeeded", r"\S+ logged in"],
    );
}

#[test]
fn trace_shows_that_a_lost_stream_is_reopened() {
    let dir = tempfile::tempdir().unwrap();
    let script = r#"
        ETCDCTL_ENDPOINTS=$(ekd --detach --ephemeral --port 0 --pid-file pid)
        export ETCDCTL_ENDPOINTS
        ekctl lease grant 600 --id 1
        timeout 60 ekctl lease keep-alive 1 --debug >trace 2>&1 &
        await() { until grep -qs "$1" trace || ! kill -0 $!; do sleep 0.05; done; }
        await keepalived; kill "$(cat pid)"; await reopening; kill $!; cat trace"#;
    let trace = Outcome::from(bash_command(dir.path(), script).output().unwrap()).exits(0).stdout;
    assert!(trace.contains("LeaseKeepAlive reopening stream in "), "{trace}");
    assert!(!trace.contains("connection lost: connection lost"), "{trace}");
}
