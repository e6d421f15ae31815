//! Input that never ends is refused with its limit, before it fills the memory.

use crate::support::sandbox::Outcome;
use crate::support::shell::bash_command;
use crate::support::sweep;

/// Runs `script` under `ekd run`.
fn run(script: &str) -> Outcome {
    let directory = tempfile::tempdir().unwrap();
    std::fs::write(directory.path().join("script"), script).unwrap();
    bash_command(directory.path(), "ekd run -- bash -e script").output().unwrap().into()
}

#[cfg(target_os = "linux")]
#[test]
fn endless_input_fails_within_512_mib() {
    let cases = [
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
    ];
    for (line, code, message) in sweep::choose(cases, |(_, code, _)| [code.to_string()]) {
        // The limit is on data, because the address space also has the unused arenas of threads.
        run(&format!("ulimit -d 524288; {line}")).exits(code).warns(message);
    }
}

#[test]
fn stream_without_a_signature_is_refused_before_it_is_stored() {
    const UNKNOWN: &str = "does not look like etcd data";
    const NO_MAP: &str = "cannot be read as a key file: line 1: the file must be a map";
    let cases = [
        ("yes | ekutl verify -", 2, UNKNOWN),
        ("yes | gzip | ekutl verify -", 2, UNKNOWN),
        ("seq 400000 | gzip >s.db.gz; ekutl verify s.db.gz", 2, UNKNOWN),
        ("ekutl snapshot restore - </dev/zero", 1, UNKNOWN),
        ("ekutl snapshot restore - --force=false </dev/zero", 1, UNKNOWN),
        ("ekutl get k - </dev/zero", 1, UNKNOWN),
        ("yes '' | ekutl get k -", 1, UNKNOWN),
        ("yes | ekutl get k -", 1, NO_MAP),
        ("yes 'a: b: c' | ekutl get k -", 1, "as a key file: line 1: mapping values"),
        ("yes | ekctl diff -", 2, NO_MAP),
        ("yes | ek-dump-db stats -", 1, UNKNOWN),
        ("yes | ek-dump-logs -", 1, UNKNOWN),
        ("yes | ekd run --from /dev/stdin -- true", 1, UNKNOWN),
    ];
    for (line, code, message) in
        sweep::choose(cases, |(_, code, message)| [format!("{code} {message}")])
    {
        run(&format!("ulimit -f 4096; {line}")).exits(code).warns(message);
    }
}

#[cfg(target_os = "linux")]
#[test]
fn key_file_that_nests_too_deeply_is_refused_at_its_start() {
    for input in ["yes '['", "yes '{\"a\":'", "(echo 'a: 1'; echo b:; yes - | tr '\\n' ' ')"] {
        for (command, code) in
            [("ekctl import -", 3), ("ekutl get k -", 1), ("ekd run --seed /dev/stdin -- true", 1)]
        {
            let outcome =
                run(&format!("ulimit -d 524288 -f 4096; {input} | {command}")).exits(code);
            outcome.warns("the value is nested too deeply");
        }
    }
}

#[test]
fn long_key_files_are_read_from_a_stream() {
    let script = r#"
        value=$(printf %01000d 7)
        seq -f "/k/%g: $value" 1100 >map.yaml
        ekutl get /k/1100 - --print-value-only <map.yaml | grep -cx $value
        iconv -t UTF-16 map.yaml | ekutl get /k/1100 - --print-value-only | grep -cx $value
        ekutl export map.yaml | ekutl get /k/1100 - --print-value-only | grep -cx $value
    "#;
    assert_eq!(run(script).exits(0).stdout, "1\n1\n1\n");
}

#[test]
fn damaged_snapshot_can_be_rescued_from_a_stream() {
    let script = r#"
        for key in $(seq 30); do seq -f %099g 1000 | ekctl put /k/$key; done >&2
        ekctl snapshot save s.db >&2
        zero() { dd if=/dev/zero of=s.db bs=1024 count=$1 conv=notrunc 2>/dev/null; }
        verdict() {
            if ekutl "$@" <s.db 2>&1 | grep -q 'no known signature'; then echo refused; else echo read; fi
        }
        zero 32; verdict verify -
        zero 1024; verdict verify -
        verdict verify - --as db
        verdict doctor -
        verdict get /k/30 - --force
        ekutl salvage - --out saved.db <s.db >&2 || true
        # The zeros have destroyed about 11 values. Which ones depends on the commits of the server.
        test $(ekutl get /k/ saved.db --prefix --print-value-only | grep -cx '0*1000') -ge 15
    "#;
    assert_eq!(run(script).exits(0).stdout, "read\nrefused\nread\nread\nread\n");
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
