//! A likely mistake is rejected, explained or easy to undo.

use serde_json::json;

use super::harness::Home;
use crate::support::assertions::assert_has;
use crate::support::sweep;

#[test]
fn tls_key_is_not_taken_for_a_selection() {
    let home = Home::with_server(&[]);
    home.ok("ekctl export --out saved.ndjson; ekctl put /app/port 9090");
    // With this scheme, the client reads no TLS file.
    let plain = format!("ETCDCTL_ENDPOINTS=http://{}", home.endpoint());
    for variable in ["", "ETCDCTL_CERT=client.crt"] {
        let import =
            format!("{plain} {variable} ekctl import --key /app/a --overwrite saved.ndjson");
        home.run(&import).exits(128).warns("--exact-key");
    }
    assert_eq!(
        home.ok(&format!("{plain} ETCDCTL_KEY=unused ekctl get /app/port")),
        "/app/port\n9090\n"
    );
    home.run("ekctl get ''").exits(1).warns("add --prefix");
    home.run("ekutl get '' live").exits(1).warns("add --prefix");
}

#[test]
fn printed_revert_undoes_only_the_deletion() {
    let home = Home::with_server(&[]);
    let keys = || home.ok("ekctl get '' --prefix");
    home.ok(r#"for key in "/a b'/"{1,2,3} $'/bin\xff\n' /registry/pods/shop/web; do ekctl put "$key" v; done"#);
    let before = keys();
    let selections = [
        r#"--prefix "/a b'/""#,
        r#"--range "/a b'/1" "/a b'/3""#,
        r"--prefix $'/bin\xff'",
        "--from-key /app",
        "--prefix /a --match '[12]$'",
        "--namespace shop",
    ];
    for selection in sweep::choose(selections, |selection| [selection.split(' ').take(1).collect()])
    {
        let screen = home.on_terminal(80, &format!("ekctl del -y {selection}"), "");
        let revert =
            screen.lines().find(|line| line.starts_with("  ekctl revert ")).expect(&screen);
        assert_ne!(keys(), before);
        home.ok(r#"ekctl put "/a b'/later" v"#);
        home.ok(&format!("ETCDCTL_ENDPOINTS=unix:absent {revert}"));
        assert_eq!(home.ok(r#"ekctl del "/a b'/later""#), "1\n", "{revert}");
        assert_eq!(keys(), before, "{revert}");
    }
    let screen =
        home.on_terminal(80, "ekctl del --prefix /bin --user me:canary --dial-timeout 1m", "");
    assert!(screen.contains("--user=me ") && !screen.contains("canary"), "{screen}");
    assert_eq!(home.on_terminal(80, "ekctl del --prefix /absent", ""), "0\n");
    assert_eq!(home.on_terminal(80, "ekctl del /app/port", ""), "1\n");
    assert_eq!(home.ok("ekctl del --prefix /a 2>&1"), "3\n");
}

#[test]
fn dry_run_of_del_prints_json() {
    let home = Home::with_server(&[]);
    home.ok(r"ekctl put $'/app/\xff' v");
    let changes = [
        json!({"change": "removed", "key": "/app/port"}),
        json!({"change": "removed", "key_b64": "L2FwcC//"}),
    ];
    for (selection, count) in [("/app/", 2), ("/app/ --match port", 1), ("/absent", 0)] {
        let run =
            |format| home.run(&format!("ekctl del --dry-run -w {format} --prefix {selection}"));
        let changes = &changes[..count];
        assert_eq!(
            run("json").json(),
            json!({"dry_run": true, "changes": changes, "deleted": count})
        );
        assert_eq!(run("ndjson").exits(0).json_lines(), changes);
    }
}

#[test]
fn context_survives_its_directory_and_can_be_deselected() {
    let home = Home::new();
    home.ok("mkdir -p real/work real/pki; ln -s real/work work; touch real/pki/1.crt; ln -s 1.crt real/pki/ca.crt");
    let add = "ekctl context add prod --force --endpoints unix:absent --cacert work/../pki/ca.crt";
    home.ok(add);
    assert_has(&home.ok("ekctl context show"), "/real/pki/ca.crt");
    home.ok("ekctl context deselect");
    home.ok(add);
    home.run("ekctl context show").exits(1).warns("no context is selected");
    home.ok("ekctl context use prod; ekctl context show");
}

#[test]
fn context_is_saved_without_an_invalid_login() {
    let home = Home::new();
    for (scheme, password) in
        [("", "canary"), ("http://", "canary/canary"), ("https://", "canary,canary")]
    {
        let add = format!(
            "ekctl context add a --force --endpoints 127.0.0.1:2,{scheme}u:{password}@127.0.0.1:1"
        );
        let added = home.run(&add).exits(0).warns("has an invalid user:password@ prefix");
        let file = home.ok("cat .config/ekctl/config.yaml");
        assert_has(&file, "127.0.0.1:2");
        assert_has(&file, &format!("{scheme}127.0.0.1:1"));
        assert!(!(file + &added.stderr).contains("canary"));
    }
}

#[test]
fn unreachable_server_is_not_a_bad_lease_id() {
    let failed = Home::new().run("ekctl lease timetolive /app/session").exits(2);
    assert!(failed.stderr.starts_with("Error: failed to read key"), "{failed:?}");
}

#[test]
fn lock_takes_a_duration_and_an_observer_ends_with_its_reader() {
    let home = Home::with_server(&[]);
    for ttl in ["90", "0x5a", "1m30s"] {
        let lock =
            format!("ekctl lock a --ttl {ttl} -- sh -c 'ekctl lease timetolive $ETCD_LOCK_KEY'");
        assert_has(&home.ok(&lock), "granted with TTL(90s)");
    }
    home.run("ekctl lock a --ttl 1.5s true").exits(1).warns("whole seconds");
    home.run("exec -a etcdctl ekctl lock a --ttl 1m true").exits(1).warns("strconv.ParseInt");
    assert_eq!(
        home.run("timeout 60 ekctl elect -l /app | head -1").exits(141).stdout,
        "/app/port\n"
    );
}

#[test]
fn grep_prints_the_context_that_the_system_grep_prints() {
    let home = Home::with_server(&[]);
    home.ok("seq 5 32 > x; seq 3 > y; ekctl put x < x; ekctl put y < y");
    for flags in ["-A1", "-B2", "-C1", "-C 4 -A1", "-C99"] {
        let expected = home.ok(&format!("grep {flags} '[13]$' x y"));
        assert_eq!(home.ok(&format!("ekctl grep {flags} '[13]$'")), expected, "{flags}");
    }
    let lines = json!([{"text": "1"}, {"text": "2", "context": true}]);
    assert_eq!(home.run("ekctl grep -A1 -x 1 -w json").json()["lines"], lines);
    let secret = json!({"apiVersion": "v1", "kind": "Secret", "data": {"a": "Y2FuYXJ5"}});
    home.ok(&format!("ekctl put /registry/secrets/shop/a '{secret}'"));
    assert_has(&home.ok("ekctl grep -C9 Secret"), "/registry/secrets/shop/a-data.a: <masked>");
}

#[test]
fn new_server_says_how_to_bypass_the_current_context() {
    let home = Home::new();
    home.ok("ekctl context add prod --endpoints unix:absent");
    let serve = "unset ETCDCTL_ENDPOINTS; rm -f ready; ekd --port 0 --data-dir data --ready-file ready & \
                 until [ -s ready ]; do kill -0 $!; sleep 0.05; done; cp ready endpoint; kill $!; wait";
    let screen = home.on_terminal(80, serve, "");
    assert_has(&screen, "note: ekctl uses the saved context prod");
    assert_has(&screen, &format!("`export ETCDCTL_ENDPOINTS={}`", home.ok("cat endpoint").trim()));
    assert!(!home.run(serve).exits(0).stderr.contains("saved context"));
    home.ok("ekctl context deselect");
    assert!(!home.on_terminal(80, serve, "").contains("saved context"));
}

#[test]
fn deposed_leader_exits() {
    let home = Home::with_server(&[]);
    for depose in ["del $key", "lease revoke ${key#race/}"] {
        let got = home.run(&format!(
            ": >elected; timeout 60 ekctl elect race me >elected &
             until [ -s elected ]; do kill -0 $!; sleep 0.01; done
             key=$(head -1 elected); ekctl {depose}; wait $!"
        ));
        assert_eq!(got.code, 1, "{got:?}");
        // A renewal can notice the revocation before the watch does.
        let reason = got.stderr.strip_prefix("Error: lost leadership: ");
        assert!(reason.is_some_and(|it| it.contains("lease")), "{got:?}");
    }
}

#[test]
fn key_that_looks_like_a_lease_id_gets_a_warning() {
    let home = Home::with_server(&[]);
    home.ok("ekctl lease grant 600 --id abc; ekctl put 1001 v --lease abc");
    let got = home.run("ekctl lease timetolive 1001").exits(0);
    assert_eq!(got.stdout, "lease 0000000000001001 already expired\n");
    let warning = "warning: \"1001\" was read as a lease ID, but is also a key\n\
                   hint: for that key, pass its lease 0000000000000abc\n";
    assert_eq!(got.stderr, warning);
    assert_eq!(home.run("ekctl lease timetolive 1002").exits(0).stderr, "");
}
