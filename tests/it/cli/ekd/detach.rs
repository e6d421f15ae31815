//! `--detach` and `--pid-file`.

use std::fs;
use std::path::Path;

use crate::support::ekd::{rejected, within};
use crate::support::sandbox::Outcome;

/// Runs a script with `TMPDIR` in `dir`. Stops the server of the PID file `p` if the script does not.
fn run(dir: &Path, script: &str) -> Outcome {
    let script = format!("trap 'test ! -e p || kill $(cat p)' EXIT; {script}");
    within(dir, "bash".as_ref()).args(["-ec", &script]).output().unwrap().into()
}

#[test]
fn detached_server_holds_no_pipe_and_cleans_up_after_kill() {
    let dir = tempfile::tempdir().unwrap();
    // The substitution ends only when descriptors 1, 2 and 7 are closed.
    let script = r#"echo 4194304 >p
        all=$(ETCD_TYPO=1 ekd --detach --ephemeral --port 0 --pid-file p --log-requests \
            --log-outputs stdout --seed <(echo 'color: blue') 2>&1 7>&1)
        echo "$all" >&2
        ekctl --endpoints "${all##*$'\n'}" get color
        grep -c Range "$(sed -n "s/^ekd: process $(cat p) logs to //p" <<<"$all")"
        ekd --detach --ephemeral --port 0 --pid-file p || echo "exit $?"
        kill $(cat p)
        while [ -e p ]; do sleep 0.05; done
        ls tmp"#;
    let outcome = run(dir.path(), script).warns("ETCD_TYPO").warns("a running server uses it");
    assert_eq!(outcome.ok(), "color\nblue\n1\nexit 1\n");
}

#[test]
fn stdout_has_only_the_endpoint_and_a_named_log_is_kept() {
    let dir = tempfile::tempdir().unwrap();
    let script = r#"url=$(ekd --detach --auto-mtls --port 0 --pid-file p --ready-file r --log-outputs log)
        test "$url" = "$(cat r)"
        kill $(cat p)
        while [ -e p ]; do sleep 0.05; done
        grep -c 'closed etcd server' log"#;
    assert_eq!(run(dir.path(), script).warns("logs to log\nexport ETCDCTL_ENDPOINTS").ok(), "1\n");
}

#[test]
fn failed_start_has_its_error_and_its_exit_code() {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("notes"), "keep\n").unwrap();
    for (flag, code, message) in [
        ("--seed=missing.yaml", 1, "missing.yaml"),
        ("--log-level=loud", 2, "unrecognized level"),
        ("--pid-file=notes", 1, "it exists and is not a PID file"),
        ("--pid-file=missing/p", 1, "cannot write the PID file missing/p"),
        ("--exit-with-parent", 1, "outlives its parent"),
    ] {
        let stderr = rejected(dir.path(), &["--detach", "--ephemeral", "--port=0", flag], code);
        assert!(stderr.starts_with("ekd: ") && stderr.contains(message), "{stderr}");
        assert_eq!(dir.path().join("tmp").read_dir().unwrap().count(), 0, "{flag}");
    }
    assert!(rejected(dir.path(), &["run", "--detach", "--", "true"], 2).contains("--detach"));
    assert!(rejected(dir.path(), &["--port=0", "start"], 1).contains("ekd start [OPTIONS]"));
}
