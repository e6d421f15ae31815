//! A read-only context against `ekd`.

use crate::support::process::start_command;
use crate::support::sandbox::{self, EKD, Outcome};
use crate::support::shell::{bash, bash_command};

const CHANGES: [&str; 39] = [
    "put a b",
    "put a b --if-rev 2",
    "put a b --ttl 60",
    "del a",
    "txn <<<$'value(\"a\") = \"1\"\\n\\nget a\\n\\ndel a\\n'",
    "compaction 2",
    "cp a c",
    "mv a c",
    "revert a --rev 2",
    "import keys.json",
    "edit a",
    "lease grant 60",
    "lease revoke $LEASE",
    "lease keep-alive $LEASE",
    "lease keep-alive --once $LEASE",
    "lock job true",
    "elect race me",
    "user add new:password",
    "user delete u",
    "user passwd u --interactive=false <<<password",
    "user grant-role u r",
    "role add new",
    "role delete r",
    "role grant-permission r read a",
    "auth enable",
    "auth disable",
    "member add m --learner --peer-urls http://127.0.0.1:1",
    "member remove 1 --wait 1m",
    "member update 1 --peer-urls http://127.0.0.1:1",
    "member promote 1",
    "move-leader 1",
    "downgrade enable 3.6",
    "defrag",
    "defrag --cluster --compact --disarm",
    "make-mirror --prefix a --dest-prefix copy $ENDPOINT",
    "make-mirror --prefix a --dest-prefix copy ${ENDPOINT/127.0.0.1/localhost}",
    "bench put --total 3",
    "check perf",
    "check datascale",
];

const READS: [&str; 15] = [
    "get a",
    "txn <<<$'value(\"a\") = \"1\"\\n\\nget a\\n\\nget b\\n'",
    "del a --dry-run",
    "history a",
    "export",
    "lease list",
    "lease timetolive $LEASE",
    "member list",
    "member add m --peer-urls http://127.0.0.1:1 --dry-run",
    "status --settings",
    "endpoint health",
    "doctor --sample 0",
    "defrag --cluster --compact --move-leader --disarm --dry-run",
    "snapshot save s.db",
    "backup run b --once",
];

#[test]
fn read_only_context_sends_no_change() {
    let home = tempfile::tempdir().unwrap();
    let server = start_command(sandbox::command(home.path(), EKD), home.path(), &["--ephemeral"]);
    let run = |script: &str| {
        let script = format!("LEASE=$(cat lease || true); {script}");
        let mut command = bash_command(home.path(), &script);
        command.env("ENDPOINT", &server.endpoint).env("EDITOR", "sed -i s/2/3/");
        Outcome::from(command.output().unwrap())
    };
    run("ekctl context add rw --endpoints $ENDPOINT; ekctl put a 1; ekctl put a 2
         ekctl user add u:password; ekctl role add r; echo '{\"new\": \"key\"}' >keys.json
         ekctl lease grant 600 | cut -d' ' -f2 >lease
         ekctl context add prod --read-only --use --endpoints $ENDPOINT --command-timeout 60s")
    .ok();
    let state = || {
        let status = run("ekctl endpoint status -w json").json();
        status[0]["Status"]["raftIndex"].as_u64().unwrap()
    };
    let before = state();
    for change in CHANGES {
        let got = run(&format!("ekctl {change}"));
        let output = format!("{}{}", got.stdout, got.stderr);
        assert!(got.code != 0 && output.contains("context prod is read-only"), "{change}: {got:?}");
    }
    assert_eq!(state(), before);
    for read in READS {
        let got = run(&format!("ekctl {read}"));
        assert_eq!(got.code, 0, "{read}: {got:?}");
    }
    let expected = "Error: context prod is read-only, so the Put request was not sent\n\
                    hint: to make changes, use --context with a context that is not read-only\n";
    for flags in
        ["", "--member default", "--endpoints $ENDPOINT", "--context prod --endpoints $ENDPOINT"]
    {
        assert_eq!(run(&format!("ekctl put a b {flags}")).exits(1).stderr, expected, "{flags}");
    }
    assert!(run("ekctl context show").ok().contains("read-only: true\n"));
    assert_eq!(run("ekctl context list -w json").json()[0]["read_only"], true);
    assert_eq!(run("ekctl put a b --context rw").ok(), "OK\n");
}

/// Servers with the default peer URL have the same cluster ID.
#[test]
fn read_only_source_is_mirrored_into_another_server_with_its_cluster_id() {
    let script = r#"trap 'kill $! || true; for name in a b; do ekd stop --data-dir $name; done' EXIT
        source=$(ekd start --port 0 --data-dir a); copy=$(ekd start --port 0 --data-dir b)
        ekctl --endpoints $source put color blue
        ekctl context add prod --read-only --use --endpoints $source >&2
        ekctl make-mirror $copy >&2 &
        ekctl --endpoints $copy wait color --timeout 1m
        ekctl make-mirror ${source/127.0.0.1/localhost} 2>&1 || true"#;
    let home = tempfile::tempdir().unwrap();
    insta::assert_snapshot!(bash(home.path(), script), @r"
    OK
    blue
    Error: cannot write to the destination: it has the source's cluster ID cdf818194e3a8c32, and context prod is read-only, so the Put request was not sent
    hint: to make changes, use --context with a context that is not read-only
    ");
}

#[test]
fn guard_covers_an_address_whose_certificates_come_from_variables() {
    let script = r#"ekd run --auto-mtls -- bash -ec 'address=$EKD_HOST:$EKD_PORT
        ekctl context add prod --read-only --use --endpoints $address >&2
        for url in $address https://$address; do ekctl --endpoints $url del a || true; done' 2>&1"#;
    let output = bash(tempfile::tempdir().unwrap().path(), script);
    assert_eq!(output.matches("Error: context prod is read-only").count(), 2, "{output}");
}

#[test]
fn closed_tunnel_does_not_guard_a_plaintext_server_on_its_port() {
    let script = r#"ekd run -- bash -ec '
        ekctl context add prod --read-only --use --endpoints https://$EKD_HOST:$EKD_PORT >&2
        ekctl put color green'"#;
    assert_eq!(bash(tempfile::tempdir().unwrap().path(), script), "OK\n");
}
