//! Tests of argument validation across commands.

use crate::cli::ctl::harness::{call, unexpected};
use crate::support::fake_server::FakeServer;

#[tokio::test(flavor = "multi_thread")]
async fn invalid_arguments_fail_before_any_request() {
    let fake = FakeServer::start(unexpected).await;
    let folder = tempfile::tempdir().unwrap();
    let empty = folder.path().join("empty");
    std::fs::write(&empty, "").unwrap();
    let (empty, here) = (empty.to_str().unwrap(), folder.path().to_str().unwrap());
    for (args, part, code) in [
        (
            &["txn", "--file", empty][..],
            "no transaction found; expected compare, success or failure",
            3,
        ),
        (&["check", "disk", "--dir", here, "--time=0s"], "--time must be positive", 128),
        (&["context", "rename"], "unknown command \"rename\" for \"ekctl context\"", 1),
        (&["bench", "nope"], "unknown command \"nope\" for \"ekctl bench\"", 1),
        (&["lease", "nope"], "unknown command \"nope\" for \"ekctl lease\"", 1),
        (&["get", "k", "--hex", "-w", "table"], "--hex requires -w simple", 128),
        (&["get", "k", "--hex", "-w", "ndjson"], "--hex requires -w simple", 128),
        (&["snapshot", "save", here], "not of a directory", 128),
        (&["snapshot", "save", "/dev/null"], "not a regular file", 128),
        (&["context", "show"], "ekctl context add", 1),
    ] {
        let answer = call("ekctl", &fake, args, "").await;
        let found = (answer.code, answer.stderr.contains(part), &*answer.stdout);
        assert_eq!(found, (code, true, ""), "{args:?}: {answer:?}");
    }
    assert!(fake.seen.lock().unwrap().is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn compatibility_mode_hides_extensions() {
    let fake = FakeServer::start(unexpected).await;
    for args in [&["bench", "put"][..], &["tree"], &["history", "k"], &["context", "list"]] {
        let answer = call("etcdctl", &fake, args, "").await;
        assert!(answer.stderr.starts_with("Error: unknown command"), "{answer:?}");
    }
    for args in [
        &["put", "k", "v", "--if-absent"][..],
        &["lock", "l", "--wait=1s"],
        &["get", "k", "-w", "yaml"],
    ] {
        let answer = call("etcdctl", &fake, args, "").await;
        assert_ne!(answer.code, 0, "{args:?}");
    }
    assert!(fake.seen.lock().unwrap().is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn surplus_arguments_of_a_read_get_one_warning() {
    let fake = FakeServer::start(unexpected).await;
    for line in ["get a b", "version", "lease list", "member list", "endpoint status"] {
        let mut args: Vec<_> = line.split(' ').collect();
        assert!(!call("ekctl", &fake, &args, "").await.stderr.contains("ignoring"), "{line}");
        args.push("x");
        let got = call("ekctl", &fake, &args, "").await;
        assert_eq!(
            got.stderr.matches("ignoring extra arguments: \"x\"\n").count(),
            1,
            "{line}: {got:?}"
        );
    }
    let rejected = call("ekctl", &fake, &["del", "a", "b", "x"], "").await;
    assert!(rejected.code == 128 && !rejected.stderr.contains("ignoring"), "{rejected:?}");
}
