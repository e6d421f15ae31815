//! Daily tasks with `--glob`, `--exclude` and `--prefix=P`, their guards, and their hints.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde_json::json;

use crate::editing::harness::{EmbeddedServer, Run, on_each_etcd, on_ekd};
use crate::support::assertions::assert_has;
use crate::support::terminal::run_on_terminal;

const KEYS: &str = "/a/1/tmp=Db /a/2/tmp=x /a/keep/tmp=db /b=y";

fn undo_command(screen: &str) -> &str {
    screen.lines().find(|line| line.starts_with("  ekctl revert")).expect(screen)
}

#[test]
fn daily_tasks_take_one_command() {
    let etcd = EmbeddedServer::with(KEYS);
    assert_eq!(etcd.ok("ekctl grep -il db --exclude /a/keep/"), "/a/1/tmp\n");
    let values = |flags| etcd.ok(&format!("ekctl get --print-value-only {flags}"));
    assert_eq!(values("/b --exact-key /a/2/tmp --exact-key /none"), "x\ny\n");
    assert_eq!(values("/a/2 /b --exclude /a/k"), "x\n");
    assert_eq!(values("/a/2 --from-key --exclude /a/k"), "x\ny\n");
    assert_eq!(values("/a/2 --prefix=true"), "x\n");
    assert_eq!(values("/a/2 --prefix=0"), "");
    let map = etcd.ok("ekctl snapshot save - | ekutl export --exclude /a/ --format yaml -");
    assert_eq!(map, "# etcdkit key map\n/b: 'y'\n");
    let screen =
        run_on_terminal(etcd.command("ekctl del --glob '/a/*/tmp' --exclude /a/k"), 80, "y\n");
    assert_has(&screen, "Delete 2 keys?");
    assert_eq!(etcd.state(), "/a/keep/tmp=db /b=y");
    etcd.ok(undo_command(&screen));
    assert_eq!(etcd.state(), KEYS);
}

#[test]
fn doubtful_selections_change_nothing() {
    let etcd = EmbeddedServer::with(KEYS);
    for (line, message) in [
        ("del --exclude /b", "needs a selection"),
        ("get --prefix /a --prefix /b", "write --prefix=P for each"),
        ("del --prefix /a --prefix /b", "write --prefix=P for each"),
        ("watch --prefix /a --prefix /b", "write --prefix=P for each"),
        ("del --prefix=", "must not be empty"),
        ("del --prefix --glob '*'", "need a key"),
        ("del /b --prefix=yes", "cannot be combined"),
        ("del --prefix=0 --glob '*tmp'", "write `0 --prefix`"),
        ("del --prefix=/a --prefix=f", "--prefix=f is a boolean"),
        ("del --exact-key /b --if-rev 2", "write `del KEY --if-rev N`"),
        ("del --glob ''", "the pattern is empty"),
        ("del --prefix=/a --exclude ''", "the pattern is empty"),
        ("del --prefix=/a --exclude '/a/[k'", "unclosed character class"),
        ("revert --rev 2 --exclude /b", "name the keys"),
        ("import --prune --exclude /b seed", "--prune needs"),
    ] {
        etcd.exits(&format!("ekctl {line}"), 128, message);
    }
    etcd.exits("exec -a etcdctl ekctl del --prefix=/a", 1, "ParseBool");
    etcd.exits("exec -a etcdctl ekctl del --glob '*'", 1, "unknown flag");
    for command in
        ["del --prefix=/a/", "mv /a/ /c/ --prefix", "revert --prefix=/a/ --rev 2", "import seed"]
    {
        let text =
            etcd.ok(&format!("ekctl {command} --dry-run --exclude keep --exclude /a/k 2>&1"));
        assert_has(&text, "--exclude \"keep\" matches no selected key");
        assert_eq!(text.matches("matches no").count(), 1, "{text}");
    }
    assert_eq!(etcd.state(), KEYS);
}

#[test]
fn likely_mistakes_get_one_warning() {
    let etcd = EmbeddedServer::with("/a/=dir /a/1=x 0a=y");
    for (line, warning) in [
        ("del --prefix=/ --exclude '/*/' --dry-run", "only keys that end in a slash"),
        ("get --exact-key /a/1 --exact-key /none", "/none"),
        ("history --since-rev 9", "revision 9 is in the future"),
    ] {
        let text = etcd.ok(&format!("ekctl {line} 2>&1"));
        assert_eq!(text.matches(warning).count(), 1, "{text}");
    }
    assert_eq!(etcd.ok("ekctl del --prefix=/ --exclude '/{a,b}/'"), "0\n");
    etcd.ok("ekctl del --glob '**/'; ekctl del 0 --prefix --glob '*a'");
    assert_eq!(etcd.state(), "/a/1=x");
    assert_has(&etcd.ok(r"printf '\nget /a --prefix=true\n\n\n' | ekctl txn"), "/a/1");
}

#[test]
fn excluded_destination_is_not_written() {
    let etcd = EmbeddedServer::with("/a/1=new /a/2=new /c/1=old");
    let text = etcd.ok("ekctl mv /a/ /c/ --prefix --overwrite --exclude /c/1 2>&1");
    assert!(text.starts_with("Moved") && text.lines().count() == 1, "{text}");
    assert_eq!(etcd.state(), "/a/1=new /c/1=old /c/2=new");
}

#[test]
fn excluded_dependency_is_left_out_of_manifests() {
    let etcd = EmbeddedServer::with_kubernetes();
    let manifests = "ekctl k8s manifests --namespace shop-gudido --resource configmaps";
    assert_has(&etcd.ok(manifests), "kind: Namespace");
    let text = etcd.ok(&format!("{manifests} --exclude /registry/namespaces/"));
    assert!(text.contains("kind: ConfigMap") && !text.contains("kind: Namespace"), "{text}");
}

#[test]
fn failed_deletion_prints_the_undo_of_its_finished_part() {
    let keys =
        Vec::from_iter((0..128).map(|number| format!("/a/{number:03}=v"))).join(" ") + " /b=v";
    let etcd = EmbeddedServer::with(&keys);
    etcd.ok(
        "ekctl user add root:pw; ekctl user add u:pw; ekctl role add r; ekctl user grant-role u r
        ekctl role grant-permission r read / --prefix
        ekctl role grant-permission r write /a/ --prefix; ekctl auth enable",
    );
    let screen = run_on_terminal(
        etcd.command("ETCDCTL_USER=u:pw ekctl del / --prefix --match . -y"),
        80,
        "",
    );
    assert_has(&screen, "deleted 128 of 129 keys");
    etcd.ok(&format!(
        "ETCDCTL_USER=u:pw {}; ekctl --user root:pw auth disable",
        undo_command(&screen)
    ));
    assert_eq!(etcd.state(), keys);
}

/// The user can read `/a/` without `/a/s/`, and `/c/`.
fn check_limited_user(run: Run<'_>) {
    assert_eq!(run("ekctl auth whoami -w json").json()["auth_enabled"], false);
    run("for key in /c/1 /a/z /a/s/1 /b/1 /a/1 /c/2; do ekctl put $key v; done
        ekctl user add root:pw; ekctl user add u:pw; ekctl role add r; ekctl user grant-role u r
        for keys in '/a/ /a/s/' '/a/s0 /a0' '/c/ --prefix'; do
            ekctl role grant-permission r readwrite $keys
        done
        ekctl auth enable")
    .ok();
    let as_user = |line: &str| run(&format!("timeout 60 ekctl --user u:pw {line}"));
    let flags = "--glob '/a/*' --glob '/c/?' --exclude /a/s/";
    let keys = |command| {
        let text = as_user(&format!("{command} {flags}")).ok();
        Vec::from_iter(text.split_whitespace().filter(|word| word.starts_with('/'))).join(" ")
    };
    assert_eq!(keys("get"), "/a/1 /a/z /c/1 /c/2");
    assert_eq!(keys("watch --rev 1 --count 4"), "/c/1 /a/z /a/1 /c/2");
    assert_eq!(keys("history --last 3 -w table"), "/a/z /a/1 /c/2");
    assert_eq!(as_user(&format!("del {flags} 2>&1")).ok(), "4\n");
    as_user("put /b/1 v").exits(1).warns("`ekctl auth whoami` lists the permissions of user \"u\"");
    let caller = as_user("auth whoami -w json").json();
    assert_eq!([&caller["user"], &caller["login"]], ["u", "password"]);
    assert_eq!(caller["roles"]["r"][2], json!({"access": "readwrite", "prefix": "/c/"}));
    assert_has(&run("ekctl --user root:pw auth whoami").ok(), "root readwrite all keys");
    run("ekctl auth whoami").exits(1).warns("pass --user");
}

#[test]
fn limited_user_needs_only_the_selected_ranges() {
    on_ekd(check_limited_user);
}

#[test]
#[ignore = "needs etcd"]
fn manual_limited_user_needs_only_the_selected_ranges_on_etcd() {
    on_each_etcd(check_limited_user);
}

#[test]
fn exported_map_imports_byte_for_byte() {
    let parts = [
        "a", "a", "\n", "\n", " ", "\t", "\r", "'", "\"", "\\", "#", ": ", "---", "~", "null",
        "1.0", "é", "\0", "\u{85}", "\u{2028}", "\u{feff}",
    ];
    let mut random = fastrand::Rng::with_seed(1);
    let text =
        |_| String::from_iter((0..random.usize(1..7)).map(|_| parts[random.usize(..parts.len())]));
    let mut texts =
        std::collections::BTreeSet::from_iter((0..400).map(text).map(String::into_bytes));
    texts.extend([vec![0xff], vec![b'k'; 2000], b"a\n\n  b\n".to_vec(), b"#a\n---".to_vec()]);
    let lines = texts
        .iter()
        .map(|text| format!("!!binary {0}: !!binary {0}", BASE64_STANDARD.encode(text)));
    let etcd = EmbeddedServer::with("");
    std::fs::write(etcd.path("in.yaml"), Vec::from_iter(lines).join("\n")).unwrap();
    let round_trip = "ekctl export --format yaml --force --out out.yaml; ekctl diff out.yaml";
    for change in ["true", "ekctl import in.yaml", "ekctl put type key; ekctl put key ''"] {
        etcd.ok(&format!("{change}; {round_trip}"));
    }
    etcd.ok("ekctl del '' --prefix; ekctl import out.yaml; ekctl del --glob '{type,key}'; ekctl diff in.yaml");
    etcd.exits("ekctl put /l v --ttl 600; ekctl export /l --format yaml", 1, "left out 1 key");
    let failed =
        etcd.exits("ekctl export /l --exact-key /none --strict --format yaml", 1, "incomplete");
    assert_eq!(failed, "");
}

#[test]
fn hints_lead_to_the_right_command() {
    let etcd = EmbeddedServer::with(KEYS);
    for (line, hint) in [
        ("get '/a/*/tmp'", "--glob '/a/*/tmp'"),
        ("del '/a/*'", "--glob '/a/*'"),
        ("history '/a/*'", "--glob '/a/*'"),
        ("get /b /a/1/tmp", "--exact-key /b --exact-key /a/1/tmp"),
        ("log", "ekctl history --last"),
        ("lease timetolive 9223372036854775807", "7fffffffffffffff"),
        ("put k v --lease 9223372036854775807", "7fffffffffffffff"),
        ("role add r; ekctl role grant-permission r read '/a/*'", "not a wildcard"),
    ] {
        assert_has(&run_on_terminal(etcd.command(&format!("ekctl {line}")), 80, ""), hint);
    }
}
