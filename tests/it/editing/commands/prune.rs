//! Tests of `import --prune`, and of values in dry runs.

use serde_json::json;

use crate::editing::harness::EmbeddedServer;

#[test]
fn prune_makes_the_selection_match_the_file() {
    let cluster = EmbeddedServer::with("/a/changed=x /a/gone=x /a/same=x /ab=x");
    cluster.ok("echo '{/a/same: x, /a/new: y, /a/changed: y, /other: y}' > file");
    let prune = "ekctl import --prune --prefix /a/ file";
    assert_eq!(
        cluster.exits(
            &format!("{prune} --dry-run --values"),
            0,
            "ignored 1 key of the file outside"
        ),
        "~ /a/changed\n-x\n+y\n\n- /a/gone\n-x\n\n+ /a/new\n+y\n\n\
         Dry run: 1 new, 1 overwritten, 1 deleted, 1 unchanged, 0 skipped (read at revision 5)\n"
    );
    assert_eq!(
        cluster.json(&format!("{prune} --dry-run --values -w json"))["changes"][1],
        json!({"change": "removed", "key": "/a/gone", "before": {"value": "x"}, "after": null})
    );
    cluster.ok(prune);
    assert_eq!(cluster.state(), "/a/changed=y /a/new=y /a/same=x /ab=x");
    assert_eq!(cluster.json("ekctl import /a/ --prefix --prune -w json < file")["unchanged"], 3);
}

#[test]
fn prune_grants_the_leases_of_an_export() {
    let cluster = EmbeddedServer::with("b=x");
    cluster.ok("ekd run -- sh -c 'ekctl put a x --ttl 1h >&2; ekctl export' | ekctl import --prune --prefix '' --force");
    assert_eq!(cluster.state(), "a=x*");
}

#[test]
fn mistakes_delete_nothing() {
    let cluster = EmbeddedServer::with("/a/1=x /a/2=x");
    for (producer, flags, code, message) in [
        ("echo /a/1: x", "--prune", 128, "--prune needs --prefix"),
        ("echo /a/1: x", "--prune --prefix", 128, "--prefix needs a value"),
        ("echo /a/1: x", "--prune --prefix /a/ --values", 128, "needs --dry-run"),
        ("echo /b/1: x", "--prune --prefix /a/", 3, "would only delete"),
        ("echo /b/1: x", "--prune --prefix /b/ --prefix /a/", 3, "matches prefix \"/a/\", so"),
        ("echo {}", "--prune --prefix /a/", 3, "would only delete"),
        ("true", "--prune --prefix /a/ --force", 3, "the input is empty"),
        ("ekctl export | sed 3,4d", "--prune --prefix /a/", 3, "truncated"),
        ("ekctl get /a/ --prefix --limit 1 -w json", "--prune --prefix /a/", 3, "left out"),
    ] {
        cluster.exits(&format!("{producer} | ekctl import {flags}"), code, message);
    }
    assert_eq!(cluster.state(), "/a/1=x /a/2=x");
}

#[test]
fn one_of_several_prefixes_is_emptied_only_with_force() {
    let cluster = EmbeddedServer::with("/a/1=x /b/1=x");
    let prune = "ekctl import --prune --prefix /a/ --prefix /b/ file";
    cluster.exits(&format!("echo /a/1: y > file; {prune}"), 3, "would only delete");
    cluster.ok(&format!("{prune} --force; {prune}"));
    assert_eq!(cluster.state(), "/a/1=y");
}

#[test]
fn file_after_a_bare_prefix_is_not_reported_as_ignored() {
    let cluster = EmbeddedServer::with("/a/1=x");
    assert_eq!(cluster.ok("ekctl import /a/ seed --prefix --prune 2>&1 >/dev/null"), "");
}

#[test]
fn dry_run_shows_why_a_key_conflicts() {
    let cluster = EmbeddedServer::with("a=x");
    let output = cluster.exits("echo a: y | ekctl import --dry-run --values", 7, "--overwrite");
    assert!(output.starts_with("! a (exists with another value or lease)\n-x\n+y\n"), "{output}");
}
