//! Input that never ends is refused with its limit, before it fills the memory.

use crate::support::sandbox::Outcome;
use crate::support::shell::bash_command;

/// Runs `script` under `ekd run`.
fn run(script: &str) -> Outcome {
    let directory = tempfile::tempdir().unwrap();
    std::fs::write(directory.path().join("script"), script).unwrap();
    bash_command(directory.path(), "ekd run -- bash -e script").output().unwrap().into()
}

#[cfg(target_os = "linux")]
#[test]
fn endless_input_fails_within_512_mib() {
    for (line, code, message) in [
        ("ekctl put k </dev/zero", 128, "from stdin: the input exceeds 64 MiB"),
        ("ekctl txn </dev/zero", 3, "the input exceeds 64 MiB"),
        ("yes '' | ekctl txn", 3, "the input exceeds 262144 lines"),
        ("(echo; yes put k v) | ekctl txn", 3, "the input exceeds 262144 lines"),
        ("ekctl txn --file /dev/zero", 3, "/dev/zero: the input exceeds 64 MiB"),
        ("ekctl watch -i </dev/zero", 3, "request line: the input exceeds 64 MiB"),
        ("ekctl k8s decode </dev/zero", 1, "the input exceeds 64 MiB"),
        (
            "ekctl --endpoints https://127.0.0.1:1 --cacert /dev/zero get k",
            128,
            "the input exceeds 16 MiB",
        ),
        ("(exec -a etcdctl ekctl user add u --interactive=false) </dev/zero", 128, "exceeds 1 MiB"),
        ("ekd --config-file /dev/zero", 1, "/dev/zero: the input exceeds 16 MiB"),
        (
            "ekd run --auto-auth --auth-token jwt,sign-method=HS256,priv-key=/dev/zero -- true",
            1,
            "16 MiB",
        ),
        ("ekd run --seed /dev/zero -- true", 1, "invalid text"),
    ] {
        // The limit is on data, because the address space also has the unused arenas of threads.
        run(&format!("ulimit -d 524288; {line}")).exits(code).warns(message);
    }
}

#[test]
fn larger_requests_raise_the_limit() {
    let put = "ETCDCTL_MAX_REQUEST_BYTES=$((17 << 20)) ekctl put k </dev/zero";
    run(put).exits(128).warns("the input exceeds 68 MiB");
}

#[test]
fn long_transaction_names_its_invalid_line() {
    let lines = "echo; seq -f 'put %g v' 1100; echo put; seq -f 'get %g' 10";
    run(&format!("({lines}) | ekctl txn")).exits(3).warns("line 1102: invalid txn request");
}

#[test]
fn unreadable_stdin_is_not_called_empty() {
    let outcome = run("ekctl put k </").exits(128).warns("from stdin: Is a directory");
    assert!(!outcome.stderr.contains("empty"), "{}", outcome.stderr);
}
