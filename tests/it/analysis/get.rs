//! The behavior that both `get` commands share.

use super::harness::KubernetesSandbox;

#[test]
fn a_file_as_range_end_is_refused() {
    let sandbox = KubernetesSandbox::with_ekd("");
    sandbox.script("put /a live");
    assert_eq!(sandbox.ctl("get /a k8s.db").exits(128).warns("`ekutl get KEY FILE`").stdout, "");
    sandbox.ctl("get --prefix /a data").exits(128).warns("`ekutl get KEY FILE`");
    sandbox.utl("get k k8s.db k8s.db").exits(128).warns("get reads only one input, and k8s.db is");
    assert_eq!(sandbox.ctl("get /a /etc").stderr, "");
}

#[test]
fn a_terminal_gets_escaped_values_and_hints() {
    let sandbox = KubernetesSandbox::with_ekd("");
    sandbox.script("put /a/blob x\x1b[2J");
    sandbox.pipe("k8s\0", "put /pod").ok();
    sandbox.script("snapshot save now.db");
    for (tool, file) in [("ekctl", ""), ("ekutl", "now.db")] {
        let get = |line: &str| sandbox.on_terminal(&format!("{tool} get {line} {file}"));
        for line in ["/a/blob", "/a/ --prefix", "--prefix /a/"] {
            assert_eq!(get(line).ok(), "/a/blob\r\nx\\x1b[2J\r\n");
        }
        assert_eq!(get("/a/").warns("add --prefix").ok(), "");
        get("/pod").warns("-w k8s-yaml").ok();
    }
    let history = sandbox.on_terminal("ekctl history /a/blob").ok();
    assert!(history.contains("[2J") && !history.contains('\x1b'), "{history:?}");
    assert_eq!(sandbox.ctl("get /a/blob").ok(), "/a/blob\nx\x1b[2J\n");
    assert_eq!(sandbox.ctl("get /a/").stderr, "");
}

#[test]
fn limit_without_order_returns_the_first_keys_of_the_sort() {
    let sandbox = KubernetesSandbox::with_ekd("");
    sandbox.script("put ka 4; put kb 3; put kc 2; put kd 1; snapshot save now.db");
    for (tool, file) in [("ekctl", ""), ("ekutl", "now.db")] {
        let get =
            format!("{tool} get k --prefix {file} --print-value-only --sort-by VALUE --limit 1");
        assert_eq!(sandbox.on_terminal(&get).ok(), "1\r\n");
        let ordered = sandbox.on_terminal(&format!("{get} --order ASCEND"));
        assert_eq!((ordered.stderr.as_str(), ordered.stdout.as_str()), ("", "1\r\n"));
        let one_key = sandbox.on_terminal(&get.replace("k --prefix", "kb"));
        assert_eq!((one_key.stderr.as_str(), one_key.stdout.as_str()), ("", "3\r\n"));
    }
}

#[test]
fn a_kubernetes_selection_keeps_the_header() {
    let sandbox = KubernetesSandbox::with_ekd("");
    let header = |keys: &str| {
        let json = sandbox.utl(&format!("get {keys} k8s.db -w json")).ok();
        serde_json::from_str::<serde_json::Value>(&json).unwrap()["header"].clone()
    };
    assert!(header("/a")["raft_term"].as_u64() > Some(0));
    assert_eq!(header("--namespace shop"), header("/a"));
}

#[test]
fn both_tools_show_deleted_keys() {
    let sandbox = KubernetesSandbox::with_ekd("");
    sandbox
        .script("put ka 1; put kb 2; put kc 3; put kd 4; del ka kd --range; snapshot save now.db");
    for (line, expected) in [
        ("kb", "# deleted at revision 6, last written at revision 3\nkb\n2\n"),
        ("k --prefix --print-value-only", "1\n2\n3\n"),
        ("ka kc --print-value-only", "1\n2\n"),
        ("kb --from-key --order DESCEND --limit 1 -w raw", "3"),
        ("k --prefix --count-only", "3\n"),
        ("k --prefix --count-only -w raw", "3\n"),
        ("k --prefix --rev 5", ""),
        ("k --prefix --rev 5 -w ndjson", ""),
        ("k --prefix --min-mod-rev 99 -w ndjson", ""),
    ] {
        assert_eq!(sandbox.ctl(&format!("get --deleted {line}")).ok(), expected);
        assert_eq!(sandbox.utl(&format!("get --deleted {line} now.db")).ok(), expected);
    }
    for table in
        [sandbox.ctl("get --deleted kb -w table"), sandbox.utl("get --deleted kb -w table now.db")]
    {
        let table = table.ok();
        let lines = Vec::from_iter(table.lines());
        assert!(lines[0].ends_with("  DELETED REVISION"), "{table}");
        assert_eq!(Vec::from_iter(lines[1].split_whitespace()), ["kb", "2", "3", "3", "1", "6"]);
    }
    let earlier = sandbox.ctl("get --deleted k --prefix --rev 5 -w json").json();
    assert_eq!(earlier["header"]["revision"], 6);
    sandbox.script("compaction 4 --physical; snapshot save later.db");
    for revision in [3, 7] {
        sandbox
            .utl(&format!("get ka --rev {revision} later.db"))
            .exits(1)
            .warns("has revisions 4 to 6");
    }
}

#[test]
fn ndjson_has_no_record_if_a_revision_filter_matches_nothing() {
    let sandbox = KubernetesSandbox::with_ekd("");
    sandbox.script("put /a 1; snapshot save now.db");
    let get = "get /a --prefix --min-mod-rev 100000 -w ndjson";
    for flag in ["", "--no-paging", "--stream", "--sort-by MODIFY"] {
        assert_eq!(sandbox.ctl(&format!("{get} {flag}")).ok(), "", "{flag}");
    }
    assert_eq!(sandbox.utl(&format!("{get} now.db")).ok(), "");
}
