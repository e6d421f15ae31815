//! Tests of `cp` and `mv`.

use etcdkit::server::embedded::Fault;
use serde_json::json;

use crate::editing::harness::EmbeddedServer;
use crate::support::shell::bash;
use crate::support::terminal::run_on_terminal;

#[test]
fn copies_share_the_lease_of_their_source() {
    let cluster = EmbeddedServer::with("/a/1=x /ab=y");
    cluster.ok("ekctl put /a/2 z --ttl 1h; ekctl cp --prefix /a/ /b/; ekctl mv /a/ /c/ --prefix; ekctl mv /ab /abc");
    assert_eq!(cluster.state(), "/abc=y /b/1=x /b/2=z* /c/1=x /c/2=z*");
    assert_eq!(cluster.json("ekctl lease list --details -w ndjson")["key_count"], 2);
}

#[test]
fn existing_destination_keeps_its_value_and_its_source() {
    let cluster = EmbeddedServer::with("a1=x a2=x a3=x b2=x b3=y");
    assert_eq!(
        cluster.exits("ekctl mv a b --prefix --dry-run", 7, "--overwrite"),
        "+ a1 -> b1\n= a2 -> b2\n! a3 -> b3 (exists with another value or lease)\n\
         Dry run: 1 new, 0 overwritten, 2 deleted, 1 unchanged, 1 skipped (read at revision 6)\n"
    );
    let planned = cluster.json("ekctl mv a3 b3 --overwrite --dry-run -w json");
    assert_eq!(planned["changes"], json!([{"change": "changed", "key": "b3", "source": "a3"}]));
    assert_eq!(planned["revision"], 6);
    cluster.exits("ekctl mv a b --prefix", 7, "a3 -> b3");
    assert_eq!(cluster.state(), "a3=x b1=x b2=x b3=y");
    cluster.ok("ekctl mv a b --prefix --overwrite; ekctl mv a b --prefix --keep-after 6");
    assert_eq!(cluster.state(), "b1=x b2=x b3=x");
}

#[test]
fn keep_after_leaves_newer_sources_in_place() {
    let cluster = EmbeddedServer::with("a1=x a2=x a3=x");
    // The first run moved a1. Its owner then wrote it again.
    cluster.ok("ekctl mv a1 b1; ekctl put a1 x; ekctl put a2 y; ekctl put a4 y");
    cluster.exits("ekctl mv a b --prefix --keep-after 4", 7, "skipped 3 keys");
    assert_eq!(cluster.state(), "a1=x a2=y a4=y b1=x b3=x");
}

#[test]
fn mistakes_write_nothing() {
    let cluster = EmbeddedServer::with("/a/1=x /a/v/2=y /a/v/v/3=z");
    for (arguments, code, message) in [
        ("/a/1 /a/1", 128, "are the same"),
        ("/a/1 /a/v/2 /b", 128, "one source and one destination"),
        ("/a/ /a/old/ --prefix", 128, "\"/a/old/1\" is inside the source"),
        ("/a/v/ /a/ --prefix", 128, "\"/a/v/3\" is inside the source"),
        ("/a/1 '' --prefix", 128, "empty name"),
        ("/a/ /b/", 1, "pass --prefix"),
        ("/typo/ /a/ --prefix", 1, "nothing matches"),
        ("/a/1 /b --keep-after 99", 128, "the current revision, 4"),
        ("/a/1 /b -w protobuf", 4, "not supported"),
    ] {
        cluster.exits(&format!("ekctl mv {arguments}"), code, message);
    }
    cluster.ok("ekctl mv /a/v/v/ /a/ --prefix");
    assert_eq!(cluster.state(), "/a/1=x /a/3=z /a/v/2=y");
}

#[test]
fn kubernetes_objects_need_force() {
    let cluster = EmbeddedServer::with_kubernetes();
    for prefix in ["pods", "secrets", "apiextensions.k8s.io"] {
        cluster.exits(
            &format!("ekctl mv /registry/{prefix}/ /x/ --prefix"),
            1,
            "Kubernetes object",
        );
    }
    cluster.ok("ekctl get /registry/secrets/ --prefix -w raw > before
        ekctl mv /registry/secrets/ /x/ --prefix --force
        ekctl get /x/ --prefix -w raw | cmp - before");
}

#[test]
fn move_adapts_to_limits_and_passes_over_an_oversized_key() {
    let directory = tempfile::tempdir().unwrap();
    // The plan exceeds the part that is kept in memory.
    let line = |key| format!("a{key}: {key}{}\n", "x".repeat(if key < 150 { 1 } else { 30_000 }));
    let seed = (100..190).map(line).collect::<String>() + &format!("a0: {}", "x".repeat(90_000));
    std::fs::write(directory.path().join("seed"), seed).unwrap();
    let script = "ekd run --seed seed --max-txn-ops 9 -- sh -ec '
        ekctl get a1 --prefix -w raw > before
        ekctl mv a b --prefix --max-request-bytes 70000 2> errors || echo $?
        grep -c \"a0 -> b0 (exceeds\" errors
        ekctl get b --prefix -w raw | cmp - before
        ekctl get a --prefix --keys-only'";
    assert_eq!(
        bash(directory.path(), script),
        "Moved: 90 new, 0 overwritten, 90 deleted, 0 unchanged, 1 skipped (read at revision 92)\n1\n1\na0\n\n"
    );
}

#[test]
fn unknown_outcome_is_resolved_and_applied_once() {
    let cluster = EmbeddedServer::with("a=x");
    cluster.lose_reply("timeout");
    assert_eq!(cluster.json("ekctl mv a b -w json")["deleted"], 1);
    cluster.server.fail_next(Fault::new("leader-changed").method("Txn")).unwrap();
    assert_eq!(cluster.json("ekctl cp b c -w json")["created"], 1);
    assert_eq!(cluster.state(), "b=x c=x");
    assert_eq!(cluster.json("ekctl get a -w json")["header"]["revision"], 4);
}

#[test]
fn retry_does_not_undo_a_deletion() {
    let cluster = EmbeddedServer::with("a=x");
    cluster.lose_reply("timeout");
    cluster.server.fail_next(Fault::new("timeout").method("Txn").count(100_000)).unwrap();
    std::thread::scope(|threads| {
        let copy = threads.spawn(|| cluster.exits("ekctl cp a b", 7, "changed in the meantime"));
        while cluster.ok("ekctl del b") != "1\n" && !copy.is_finished() {}
        cluster.server.clear_faults().unwrap();
    });
    assert_eq!(cluster.state(), "a=x");
}

#[test]
fn one_slash_gets_the_likely_arguments() {
    let cluster = EmbeddedServer::with("/apple=x /app/a=x");
    for (arguments, result, likely) in [
        ("mv /apple /app/", "/apple becomes the key /app/\n", "/apple /app/apple"),
        ("cp --prefix /app/ /bak", "/app/NAME becomes the key /bakNAME\n", "--prefix /app/ /bak/"),
        ("cp /apple 'a b/'", "/apple becomes the key a b/\n", "/apple 'a b/apple'"),
    ] {
        let message = format!("{result}hint: you may have meant the arguments `{likely}`\n");
        cluster.exits(&format!("ekctl {arguments}"), 1, &message);
        cluster.exits(&format!("ekctl {arguments} --force --dry-run"), 0, result);
    }
    assert_eq!(cluster.state(), "/app/a=x /apple=x");
}

#[test]
fn empty_destination_needs_force() {
    let cluster = EmbeddedServer::with("/app/a=x");
    let warning = "warning: the destination is empty, so the key /app/NAME becomes the key NAME\n";
    cluster.exits("ekctl mv --prefix /app/ ''", 1, "then pass --force");
    assert_eq!(cluster.state(), "/app/a=x");
    cluster.exits("ekctl mv --prefix /app/ '' --force", 0, warning);
    assert_eq!(cluster.state(), "a=x");
}

#[test]
fn keep_after_is_mentioned_only_if_it_helps() {
    let cluster = EmbeddedServer::with("a1=x a2=x");
    let errors = |command: &str| cluster.ok(&format!("ekctl {command} 2>&1 >/dev/null || true"));
    assert_eq!(errors("cp a b --prefix"), "");
    assert_eq!(
        errors("cp a c --prefix --max-request-bytes 30"),
        "note: if this is interrupted, run the command again with --keep-after 4\n"
    );
    cluster.server.fail_next(Fault::new("no-space").method("Txn")).unwrap();
    let failed = errors("cp a d --prefix");
    assert!(failed.starts_with("Error: ") && !failed.contains("--keep-after"), "{failed}");
}

#[test]
fn denied_move_names_the_ranges_and_the_access() {
    let cluster = EmbeddedServer::with("");
    let seed = "keys: {/a/1: x, /a/2: x}\nusers: {u: {password: p, roles: [r]}, root: {password: p}}\n\
                roles: {r: [{access: read, prefix: /a/}, {access: readwrite, prefix: /b/}]}";
    std::fs::write(cluster.path("users"), seed).unwrap();
    for to in ["/b/", "/c/"] {
        let run = "ekd run --bcrypt-cost 4 --seed users -- env -u ETCDCTL_USER -u ETCDCTL_PASSWORD";
        let errors =
            cluster.ok(&format!("{run} ekctl --user u:p mv /a/ {to} --prefix 2>&1 || true"));
        let hint = format!(
            "mv needs read and write permission for both prefix \"/a/\" and prefix \"{to}\""
        );
        assert!(errors.contains(&hint) && !errors.contains("again"), "{errors}");
    }
}

#[test]
fn denied_lease_is_explained_and_a_password_pipe_is_not_repeated() {
    let cluster = EmbeddedServer::with("");
    let seed = "keys: {/a/1: x}\nusers: {u: {password: p, roles: [r]}, root: {password: p}}\n\
                roles: {r: [{access: read, prefix: /a/}, {access: readwrite, prefix: /b/}]}";
    std::fs::write(cluster.path("users"), seed).unwrap();
    let script = "unset ETCDCTL_USER ETCDCTL_PASSWORD; echo p >saved
        ekctl --user root:p put /a/2 x --ttl 600
        ekctl --user u:p cp /a/2 /b/2 --yes
        ekctl --user u --password-file <(echo p) cp /a/1 /b/piped --yes
        ekctl --user u --password-file saved cp /a/1 /b/saved --yes";
    std::fs::write(cluster.path("script"), script).unwrap();
    let text = run_on_terminal(
        cluster.command("ekd run --bcrypt-cost 4 --seed users -- bash script"),
        300,
        "",
    );
    assert!(text.contains("write permission for the other keys of that lease"), "{text}");
    let undos = Vec::from_iter(text.lines().filter(|line| line.contains("ekctl revert")));
    let names_file = Vec::from_iter(undos.iter().map(|line| line.contains("--password-file")));
    assert_eq!(names_file, [false, true], "{text}");
}
