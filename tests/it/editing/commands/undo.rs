//! Tests of the two rules of `revert --undo`.

use crate::editing::harness::EmbeddedServer;
use crate::editing::safety::prompts::converse;

#[test]
fn undos_work_in_reverse_order() {
    let etcd = EmbeddedServer::with("/host=1 /port=1");
    etcd.ok("echo '{/host: b, /port: b}' | ekctl import --overwrite
        ekctl put /host c; ekctl mv /port /moved; ekctl mv /moved /again");
    for revision in (4..=7).rev() {
        etcd.ok(&format!("ekctl revert --prefix / --undo {revision}"));
    }
    assert_eq!(etcd.state(), "/host=1 /port=1");
}

#[test]
fn key_with_the_same_value_and_another_lease_is_skipped() {
    let etcd = EmbeddedServer::with("/a=1");
    etcd.ok("ekctl put /a 2; ekctl put /a 2 --ttl 1h");
    etcd.exits("ekctl revert /a --undo 3", 7, "changed in the meantime");
    assert_eq!(etcd.state(), "/a=2*");
}

#[test]
fn undo_of_a_move_never_loses_a_value() {
    for (change, undo, expected) in [
        (
            "mv --prefix /a/ /b/; ekctl put /a/1 new",
            "--prefix / --undo 5",
            "/a/1=new /a/2=y /b/1=x /c=z",
        ),
        ("mv --prefix /a/ /b/", "--prefix /b/ --undo 5", "/b/1=x /b/2=y /c=z"),
        (
            "mv /a/1 /c --overwrite; ekctl put /a/1 new",
            "--prefix / --undo 5",
            "/a/1=new /a/2=y /c=x",
        ),
        (
            "mv /a/1 /t; ekctl mv /t /u; ekctl put /a/1 new",
            "--prefix / --undo 5-6",
            "/a/1=new /a/2=y /c=z /u=x",
        ),
    ] {
        let etcd = EmbeddedServer::with("/a/1=x /a/2=y /c=z");
        etcd.ok(&format!("ekctl {change}"));
        etcd.exits(&format!("ekctl revert {undo}"), 7, "the only copy of a moved value");
        assert_eq!(etcd.state(), expected, "{change}");
    }
}

#[test]
fn move_can_be_undone_in_parts_or_by_force() {
    let etcd = EmbeddedServer::with("/a/1=x /a/2=y");
    etcd.ok("ekctl mv --prefix /a/ /b/; ekctl revert /a/1 --undo 4; ekctl revert /b/1 --undo 4");
    assert_eq!(etcd.state(), "/a/1=x /b/2=y");
    etcd.ok("ekctl revert /b/2 --undo 4 --force");
    assert_eq!(etcd.state(), "/a/1=x");
}

#[test]
fn old_name_that_is_taken_during_the_prompt_keeps_the_new_one() {
    let etcd = EmbeddedServer::with("/a/1=x /a/2=y");
    etcd.ok("ekctl mv --prefix /a/ /b/");
    let answer = || {
        etcd.ok("ekctl put /a/1 new");
        "y\n"
    };
    assert_eq!(converse(&etcd, "ekctl revert --prefix / --undo 4", "[y/N] ", &answer).1, 7);
    assert_eq!(etcd.state(), "/a/1=new /a/2=y /b/1=x");
}
