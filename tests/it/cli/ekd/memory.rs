//! The settings that `ekd start` remembers.

use super::background::run;

/// `said` prints the remembered settings that a command shows.
const HELPERS: &str = r#"said() { "$@" 2>&1 >/dev/null | sed -n 's/^ekd: using the remembered settings: //p'; }
"#;

fn remember(script: &str) -> crate::support::sandbox::Outcome {
    run(&format!("{HELPERS}{script}"))
}

#[test]
fn variables_of_env_stay_valid_after_a_stop() {
    let script = r#"echo 'users: {root: {password: from-seed}}' >seed.yaml
        for flags in --auto-mtls --auto-auth '--seed seed.yaml'; do
            ETCD_MAX_REQUEST_BYTES=300 ekd start --port 0 $flags >&2; before=$(ekd env -w plain)
            (eval "$(ekd env)"; ekctl put color blue >&2; ekd stop
             said ekd start; ekd start >&2; ekctl get color --print-value-only
             code ekctl put key $(printf %0400d 0))
            test "$(ekd env -w plain)" = "$before"; ekd rm --yes
        done"#;
    let outcome = remember(script).warns("request is too large");
    assert!(!outcome.stderr.contains("not loaded"), "{}", outcome.stderr);
    let expected = [
        "--auto-mtls --max-request-bytes 300 --port 0",
        "--auto-auth --max-request-bytes 300 --port 0",
        "--max-request-bytes 300 --port 0 --seed seed.yaml",
    ];
    assert_eq!(outcome.ok(), expected.map(|flags| format!("{flags}\nblue\n1\n")).concat());
}

#[test]
fn flag_or_variable_replaces_only_its_own_setting() {
    let script = r#"url=$(ekd start --port 0 --auto-mtls --max-txn-ops 5 --unsafe-no-fsync --force-new-cluster)
        ekd stop; said ekd start --auto-mtls=false --name default; test $(field endpoint) = ${url/https/http}
        ekd stop; ETCD_MAX_TXN_OPS=7 said ekd start --data-dir default.etcd
        ekd restart --auto-mtls --max-wals 3 >&2; test $(field endpoint) = $url
        ekd stop; said ekd start --listen-client-urls https://127.0.0.1:0
        ekd stop; said ekd start --forget --port 0; ekd stop; said ekd restart
        ekd restart --max-wals 4 >&2; ekd restart --forget --port 0 >&2; ekd stop; said ekd start"#;
    let expected = "--max-txn-ops 5 --port 0\n\
                    --auto-mtls=false --port 0\n\
                    --auto-mtls --max-txn-ops 7 --max-wals 3\n\
                    --port 0\n--port 0\n";
    assert_eq!(remember(script).warns("so repeat `ekd env`").ok(), expected);
}

#[test]
fn temporary_server_and_failed_start_leave_the_record_alone() {
    let script = r#"ekd start --port 0 --auto-mtls >&2; ekd stop; cp default.etcd/ekd.instance before
        ekd run -- ekctl snapshot save backup.db >&2
        for flag in --ephemeral --from=backup.db; do
            ekd start --port 0 --max-wals 2 $flag | cut -d: -f1; ekd restart --max-wals 3 >&2; ekd stop
        done
        code ekd start --max-wals 1 --pid-file missing/p; code ekd start --cert-file c
        cmp before default.etcd/ekd.instance"#;
    let outcome = remember(script).warns("remove --cert-file\nhint: to drop the remembered");
    assert_eq!(outcome.ok(), "http\nhttp\n1\n1\n");
}

#[test]
fn taken_port_changes_only_if_the_user_asks_for_any() {
    let script = r#"url=$(ekd start --port 0); ekd stop; ekd start --name other --port ${url##*:} >&2
        code ekd start; test $(ekd start --port 0) != $url"#;
    assert_eq!(remember(script).warns("so the endpoint changes").ok(), "1\n");
}

#[test]
fn record_holds_no_password() {
    let script = r#"ekd start --port 0 --seed <(echo 'users: {root: {password: hunter2}}') \
            --discovery-password hunter2 --advertise-client-urls http://me:hunter2@db:1 >&2
        code grep hunter2 default.etcd/ekd.instance; ls -l default.etcd/ekd.instance | cut -c-10
        ekd stop; said ekd start"#;
    let expected = "1\n-rw-------\n--advertise-client-urls http://db:1 --port 0\n";
    assert_eq!(remember(script).ok(), expected);
}

#[test]
fn record_with_another_mode_or_behind_a_link_chooses_nothing() {
    let script = r#"record=default.etcd/ekd.instance
        for spoil in "chmod 644 $record" "mv $record elsewhere; ln -s ../elsewhere $record"; do
            ekd start --port 0 --pid-file planted >&2; ekd stop; eval "$spoil"
            ekd start --port 0 >&2; code test -e planted; ekd stop
        done
        ekd start --auto-mtls >&2; ekd stop; chmod 644 $record
        code ekd start --port 0; ekd start --port 0 --auto-mtls | cut -d: -f1"#;
    let outcome = remember(script).warns("its settings are ignored").warns("lose its --auto-mtls");
    assert_eq!(outcome.ok(), "1\n1\n1\nhttps\n");
}

#[test]
fn relative_paths_follow_the_project() {
    let script = r#"mkdir old; cd old; printf 'data-dir: b.etcd\nwal-dir: b-wal\n' >b.yaml
        ekd start --name a --port 0 --wal-dir a-wal --ready-file a.url >&2
        ekd start --config-file b.yaml --port 0 >&2; ekd stop --all; cd ..; mv old new
        ekd start --data-dir new/a.etcd >&2; ekd start --data-dir new/b.etcd --pid-file p >&2
        ekd stop --all; ekd logs new/a.etcd -n 1000 | grep -c 'closed etcd server'; ls
        cp -Rp new/a.etcd new/copy.etcd; code ekd start --data-dir new/copy.etcd
        echo 'data-dir: c.etcd' >new/b.yaml; code ekd start --data-dir new/b.etcd"#;
    let outcome = remember(script).warns("there is no WAL at").warns("config file now names");
    assert_eq!(outcome.ok(), "2\nnew\ntmp\n1\n1\n");
}

#[test]
fn input_from_a_pipe_is_asked_for_again() {
    let script = r#"echo 'max-wals: 2' | ekd start --port 0 --config-file /dev/stdin >&2; ekd stop
        code ekd start; echo 'max-wals: 2' | ekd start --config-file /dev/stdin >&2"#;
    assert_eq!(remember(script).warns("pass --config-file again").ok(), "1\n");
}

#[test]
fn remembered_auto_auth_stops_only_the_start_of_another_store() {
    let script = r#"ekd start --port 0 --auto-auth >&2; eval "$(ekd env)"
        echo changed | ekctl user passwd root --interactive=false >&2; ekd stop
        code ekd run --data-dir default.etcd --auto-auth -- true
        ekd start >&2; ETCDCTL_USER=root:changed ekctl auth disable >&2; ekd stop
        code ekd start --auto-auth; ekd start >&2; ekd stop
        ekd run --data-dir open -- true; rm -r default.etcd/member; mv open/member default.etcd
        code ekd start; ekd start --auto-auth=false >&2"#;
    let outcome = remember(script).warns("is unknown; remove the flag").warns("needs no login");
    assert_eq!(outcome.ok(), "1\n1\n1\n");
}

#[test]
fn config_file_replaces_the_remembered_address() {
    let script = r#"ekd start --port 0 >&2; ekd stop; echo 'listen-client-urls: http://127.0.0.1:0' >c.yaml
        ekd start --config-file c.yaml >&2; ekd stop; said ekd start"#;
    assert_eq!(remember(script).ok(), "--config-file c.yaml\n");
}

#[test]
fn first_format_of_the_record_is_read() {
    let script = r#"mkdir default.etcd; umask 077
        echo '{"directory": "/gone/default.etcd", "working_dir": "/gone", "ports": [0], "log": null,
               "settings": {"auto-mtls": "true", "port": "0"}, "endpoint": "", "wal_dir": null,
               "created": [{"inode": 1, "born": 2}], "members": [3], "generated": ["fixtures/mtls"],
               "is_cluster": false}' >default.etcd/ekd.instance
        ekd start | cut -d: -f1"#;
    assert_eq!(remember(script).ok(), "https\n");
}

#[test]
#[ignore = "needs root, to give files to another user"]
fn manual_root_trusts_its_own_record_and_keeps_that_of_a_user() {
    let script = r#"mkdir d; chown 1000 d; ekd start --data-dir d --port 0 --max-wals 2 >&2; ekd stop d
        said ekd start d; ekd stop d; chown -R 1000 d; cp d/ekd.instance before
        ekd start d --port 0 >&2; cmp before d/ekd.instance"#;
    assert_eq!(remember(script).ok(), "--max-wals 2 --port 0\n");
}
