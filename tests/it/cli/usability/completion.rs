//! Completion: the candidates of each tool, and what real shells insert.

use super::harness::Home;

fn assert_offers(home: &Home, cases: &[(&str, &str)]) {
    for (line, expected) in cases {
        let got = home.ok(&line.replacen(' ', " __completeNoDesc ", 1));
        assert_eq!(got.lines().collect::<Vec<_>>().join(" "), *expected, "{line}");
    }
}

#[test]
fn every_tool_completes_from_its_definition() {
    let home = Home::new();
    home.ok("ekctl context add prod --endpoints unix:a; ekctl context add lab --endpoints unix:b");
    assert_offers(
        &home,
        &[
            ("ekctl context use ''", "lab prod :4"),
            ("ekctl get --context p", "prod :4"),
            ("ekctl context import k", "kubeadm k3s :4"),
            ("ekctl get --endp", "--endpoints :4"),
            ("ekctl get --rev ''", ":4"),
            ("ekctl get --cacert ''", ":0"),
            ("ekctl get /unreachable", ":4"),
            ("ekctl top --by ''", "prefix resource namespace :4"),
            ("ekctl role grant-permission r w", "write :4"),
            ("ekctl snapshot save --compress ''", "auto gzip zstd :4"),
            ("ekctl diff back", ":0"),
            ("ekctl diff ./back", ":0"),
            ("ekctl get --namespace ''", ":4"),
            ("ekctl grep --resource po", "poddisruptionbudgets pods :4"),
            ("ekutl export --namespace ''", ":4"),
            ("ekutl export --resource cm,sec", "cm,secrets :4"),
            ("ekutl verify ''", ":0"),
            ("ekutl defrag ''", ":16"),
            ("ek-dump-db list-bucket --no", "--no-mmap :4"),
            ("ek-dump-db iterate-bucket backup.db le", "lease :4"),
            ("ek-dump-logs data --raw --wal", "--wal-dir :4"),
            ("ek-dump-logs -w ''", "simple json ndjson table :0"),
            ("ekd start --por", "--port :4"),
            ("ekd ru", "run :4"),
            ("ekd run --ephemeral --log-level w", "warn :4"),
            ("ekd --data-dir ''", ":16"),
            ("ekctl lock l", "ls :4"),
            ("ekctl lock ''", ":4"),
            ("ekctl lock -- l", ":4"),
            ("ekctl lock ls job ''", ":4"),
            ("ekctl lock -- ls ./scr", ":0"),
            ("ekctl lock job -- ek-dump-l", "ek-dump-logs :4"),
            ("ekd run --port 1 -- ek-dump-l", "ek-dump-logs :4"),
            ("ekd cluster -- ek-dump-l", "ek-dump-logs :4"),
            ("ekd run -- ./scr", ":0"),
            ("ekd run -- cat ek-dump-l", ":0"),
            ("ekd cluster kill --data-dir absent m", ":4"),
            ("ek-dump-logs --entry-type IRRP", "IRRPut :4"),
            ("ek-dump-logs --entry-type Put,T", "Put,Txn :4"),
        ],
    );
}

#[test]
fn every_completed_entry_type_is_accepted() {
    let home = Home::with_server(&[]);
    let types =
        "$(ek-dump-logs __completeNoDesc --entry-type '' 2>/dev/null | grep -v : | paste -sd, -)";
    let got = home.run(&format!("ek-dump-logs live --entry-type {types}"));
    assert!(got.stdout.contains("/app/port") && !got.stderr.contains("entry type"), "{got:?}");
}

#[test]
fn cluster_names_are_completed() {
    let home = Home::with_server(&[]);
    home.ok(r#"for key in /apple /app/db/host /big/z --prefix $'/bad/\e[2J' $'/bad/a\nb' $'/bad/\xff'; do
            ekctl put -- "$key" v
        done
        for n in 1 2 3; do { echo; printf "put /big/a/$n%s v\n" {1..100}; } | ekctl txn; done
        for key in namespaces/{shop,staging} apiextensions.k8s.io/customresourcedefinitions/widgets.a.test; do
            ekctl put /registry/$key v
        done
        ekctl user add ann:pw; ekctl role add ops"#);
    assert_offers(
        &home,
        &[
            ("ekctl get /ap", "/app/ /apple :6"),
            ("ekctl get -w k8s-yaml /app/", "/app/db/ /app/port :6"),
            ("ekctl del /app/p", "/app/port :4"),
            ("ekctl history /app/p", "/app/port :4"),
            ("ekctl del ''", "/ :6"),
            ("ekctl lock ls /bi", "/big/ :6"),
            ("ekctl get /big/", "/big/a/ /big/z :6"),
            ("ekctl get /bad/", ":4"),
            ("ekctl export --prefix /bi", "/big/ :6"),
            ("ekctl diff /bi", "/big/ :6"),
            ("ekctl diff /tmp/back", ":0"),
            ("ekctl get --namespace s", "shop staging :4"),
            ("ekctl tree --namespace shop,st", "shop,staging :4"),
            ("ekctl watch --resource w", "widgets.a.test :4"),
            ("ekctl member remove ''", "m0 :4"),
            ("ekctl --member ''", "m0 :4"),
            ("ekctl --endpoints unix:absent --member ''", ":4"),
            ("ekctl grep text /app/p", "/app/port :4"),
            ("ekctl user grant-role ''", "ann :4"),
            ("ekctl user grant-role ann ''", "ops :4"),
        ],
    );
    assert_eq!(home.ok("exec -a etcdctl ekctl __complete get /ap"), ":0\n");
}

#[test]
fn completion_never_prompts_or_hangs() {
    let home = Home::new();
    home.ok("ekctl context add p --endpoints unix:a --user u --password-command 'touch ran'");
    for flags in ["--user u", "--context p"] {
        let screen = home.on_terminal(80, &format!("ekctl __complete {flags} get /"), "");
        assert!(screen.contains(":4\n") && !screen.contains("Password"), "{screen}");
    }
    assert!(!home.path("ran").exists());
    let _silent = std::os::unix::net::UnixListener::bind(home.path("silent")).unwrap();
    home.ok("mkfifo fifo");
    for flags in ["--endpoints unix:silent --command-timeout 1h", "--user u --password-file fifo"] {
        let got = home.run(&format!("ekctl __complete {flags} get /"));
        assert!(matches!((got.code, &*got.stdout), (0, ":4\n") | (1, "")), "{got:?}");
    }
}

/// Types command lines with tabs into an interactive shell, and checks what the commands print.
fn type_into(shell: &str, setup: &str) {
    const KEYS: [&str; 5] = [
        "/1 $(touch ran) `touch ran`;*",
        "/2 it's \"x\" \\n !! é'",
        "/3:a=b@c",
        "/4 dir/leaf ",
        "~5",
    ];
    let home = Home::with_server(&[]);
    for key in KEYS {
        assert!(
            home.command("ekctl put \"$KEY\" v").env("KEY", key).output().unwrap().status.success()
        );
    }
    home.ok("ekctl snapshot save backup.db");
    let url = format!("ekctl --endpoints=http://{} get /app/p\t --write-out=ra\t", home.endpoint());
    let mut cases = vec![
        (url, "8080".to_owned()),
        ("ekutl get /app/port -w ra\t back\t".into(), "8080".into()),
        ("ek-dump-db inf\t --no-m\t back\t".into(), home.ok("ek-dump-db info backup.db")),
    ];
    for (typed, key) in [
        ("/1\t", 0),
        ("'/1\t", 0),
        ("\"/1\t", 0),
        ("/1\\ \\$\t", 0),
        ("/2\t", 1),
        ("'/2 i\t", 1),
        ("\"/2\t", 1),
        ("/3:\t", 2),
        ("/3:a=b@\t", 2),
        ("/4\tl\t", 3),
        ("\\~\t", 4),
    ] {
        cases.push((format!("ekctl get {typed}"), format!("{}\nv\n", KEYS[key])));
    }
    let lines = cases.iter().enumerate().map(|(index, (line, _))| format!("{line} >out{index}\n"));
    let keys = format!("{setup}\n{}exit\n", lines.collect::<String>());
    let script = format!("TERM=vt100 timeout -s HUP 60 setsid -cw {shell}");
    let screen = home.on_terminal(200, &script, &keys);
    for (index, (line, expected)) in cases.iter().enumerate() {
        let got = std::fs::read_to_string(home.path(&format!("out{index}"))).unwrap_or_default();
        assert_eq!(&got, expected, "{line:?}\n{screen}");
    }
    assert!(!home.path("ran").exists());
}

#[test]
#[ignore = "needs setsid from util-linux"]
fn bash_inserts_keys_as_text() {
    type_into("bash --norc -i", "for file in $REPO/completions/*.bash; do source $file; done");
}

#[test]
#[ignore = "needs zsh"]
fn manual_zsh_inserts_keys_as_text() {
    type_into("zsh -f -i", "fpath+=($REPO/completions); autoload compinit; compinit -u");
}

#[test]
#[ignore = "needs fish"]
fn manual_fish_inserts_keys_as_text() {
    type_into("fish --no-config -i", "set fish_complete_path $REPO/completions");
}
