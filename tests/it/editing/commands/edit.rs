//! Tests of `edit`.

use crate::editing::harness::EmbeddedServer;

/// Returns a command that edits with `script`, which gets the file as `$1`.
pub(crate) fn edit(cluster: &EmbeddedServer, script: &str, arguments: &str) -> String {
    std::fs::write(cluster.path("editor"), script).unwrap();
    format!("umask 0; EDITOR='sh -e editor' ekctl edit {arguments}")
}

#[test]
fn edit_keeps_the_lease_and_leaves_no_file() {
    let cluster = EmbeddedServer::with("");
    cluster.ok("ekctl put k 80 --ttl 1h");
    cluster.lose_reply("timeout");
    let script = "ls -ld ${1%/*} $1 | cut -c1-10; echo 81 >> $1";
    assert_eq!(cluster.ok(&edit(&cluster, script, "k")), "drwx------\n-rw-------\nOK\n");
    assert_eq!(cluster.state(), "k=8081*");
    assert_eq!(cluster.ok("find . -name 'ekctl-edit*'"), "");
}

#[test]
fn final_newline_follows_the_old_value() {
    let cluster = EmbeddedServer::with("");
    cluster.exits(&edit(&cluster, "true", "k"), 1, "pass --create");
    for (saved, flags, result, value) in [
        (r"a\n", "--create", "OK\n", "a"),
        (r"a\n", "", "No changes\n", "a"),
        (r"b\r\n", "", "OK\n", "b"),
        (r"b\n", "--keep-newline", "OK\n", "b\n"),
        (r"c\n", "", "OK\n", "c\n"),
    ] {
        let script = format!("printf '{saved}' > $1.new; mv $1.new $1");
        assert_eq!(cluster.ok(&edit(&cluster, &script, &format!("k {flags}"))), result);
        assert_eq!(cluster.state(), format!("k={value}"));
    }
}

#[test]
fn failure_keeps_the_text() {
    let cluster = EmbeddedServer::with("k=old");
    cluster.exits(&edit(&cluster, ": > $1", "k"), 3, "the file is empty");
    for (then, flags, code, state) in [
        ("exit 1", "", 1, "k=old"),
        ("true", "--max-request-bytes 15", 1, "k=old"),
        ("ekctl put k theirs", "", 7, "k=theirs"),
        ("ekctl del k", "", 7, ""),
    ] {
        let command = edit(&cluster, &format!("echo mine > $1; {then}"), &format!("k {flags}"));
        cluster.exits(&command, code, "your text is in");
        assert_eq!(cluster.ok("cat ekctl-edit-*/value.txt; rm -r ekctl-edit-*"), "mine\n");
        assert_eq!(cluster.state(), state);
    }
}

#[test]
fn values_that_an_editor_would_damage_are_refused() {
    let cluster = EmbeddedServer::with_kubernetes();
    let first = |prefix| format!("$(ekctl get /registry/{prefix} --prefix --keys-only --limit 1)");
    cluster.ok(r"printf 'a\377' | ekctl put binary; ekctl put secret k8s:enc:aescbc:v1:key:text");
    cluster.ok(r"printf '\331\331\367\240' | ekctl put cbor");
    for (key, code, message) in [
        ("cbor".into(), 1, "a Kubernetes object in CBOR"),
        ("secret".into(), 1, "an encrypted Kubernetes object"),
        ("binary".into(), 1, "binary data"),
        (first("apiextensions"), 3, "must remain valid JSON"),
    ] {
        cluster.exits(&edit(&cluster, "echo x >> $1", &key), code, message);
    }
    assert_eq!(cluster.ok(&edit(&cluster, "echo ' ' >> $1", &first("apiextensions"))), "OK\n");
    let pod = first("pods");
    cluster.exits(&format!("ekctl get {pod} -w k8s-yaml | ekctl put {pod}"), 0, "cannot read YAML");
}

#[test]
fn json_must_stay_valid() {
    let cluster = EmbeddedServer::with("port=80");
    cluster.ok(r#"ekctl put k '{"a":{"b":1}}'"#);
    let lose_brace = r#"echo '{"a":{"b":2}' > $1"#;
    cluster.exits(&edit(&cluster, lose_brace, "k"), 3, "no longer valid JSON");
    assert_eq!(cluster.ok("cat ekctl-edit-*/value.json"), "{\"a\":{\"b\":2}\n");
    assert_eq!(cluster.state(), r#"k={"a":{"b":1}} port=80"#);
    cluster.ok(&edit(&cluster, lose_brace, "k --force"));
    cluster.ok(&edit(&cluster, "echo http > $1", "port"));
    assert_eq!(cluster.state(), r#"k={"a":{"b":2} port=http"#);
}
