//! `ekd restart`.

use super::background::run;

/// `same` restarts from another directory, and checks that only the process has changed.
/// `refused` checks that a restart fails, and leaves the process alone.
const HELPERS: &str = r#"same() {
        local dir=$PWD/default.etcd variables=$(ekd env -w plain) old=$(field pid)
        test "$(cd /; ekd restart --data-dir "$dir")" = "$(field endpoint)"
        test "$(ekd env -w plain)" = "$variables"; test $(field pid) != $old
    }
    refused() {
        local old=$(field pid); test $(code ekd restart "$@" </dev/null) = 1; test $(field pid) = $old
    }
"#;

fn restart(script: &str) -> crate::support::sandbox::Outcome {
    run(&format!("{HELPERS}{script}"))
}

#[test]
fn watch_and_lease_outlast_a_restart() {
    let script = r#"has() { for _ in $(seq 1200); do grep -q "$1" "$2" && return; sleep 0.05; done; false; }
        for flags in '' --auto-mtls --auto-auth; do (
            ekd start --port 0 $flags >&2; eval "$(ekd env)"
            lease=$(ekctl lease grant 600 | cut -d' ' -f2); ekctl put --lease $lease key before >&2
            ekctl watch key --rev 1 >events & watch=$!
            ekctl lock held -- sh -c 'echo locked; until [ -e done ]; do sleep 0.05; done' >lock & lock=$!
            trap 'kill $watch; touch done' EXIT
            has before events; has locked lock; same; same
            ekctl put --lease $lease key after >&2; has after events
            ekctl get --prefix held/ --keys-only | grep -c held
            touch done; wait $lock; xargs <events
            ekd start --port 0 $flags >&2; ekd stop
        ); rm -r default.etcd done events lock; done"#;
    let outcome = restart(script).warns("already running");
    assert_eq!(outcome.ok(), "1\nPUT key before PUT key after\n".repeat(3));
}

#[test]
fn temporary_data_begins_again_with_the_same_credentials() {
    let script = r#"echo 'color: blue' >seed.yaml
        ekd start --ephemeral --port 0 --auto-mtls --auto-auth --seed seed.yaml >&2; eval "$(ekd env)"
        ekctl put shape round >&2; ca=$(cat "$ETCDCTL_CACERT"); echo 'color: green' >seed.yaml
        same; same; test "$(cat "$ETCDCTL_CACERT")" = "$ca"; ekctl get --prefix ''
        ekd stop; ls tmp; eval "$(ekd env --unset)"
        ekd run --data-dir data -- ekctl put color red >&2
        ekd start --port 0 --from data >&2; eval "$(ekd env)"; ekctl del color; same; ekctl get color
        ekd stop; ls tmp"#;
    let outcome = restart(script)
        .warns("note: the temporary data begins again from the seed\n")
        .warns("note: the temporary data begins again from the backup\n");
    assert_eq!(outcome.ok(), "color\ngreen\n1\ncolor\nred\n");
}

#[test]
fn settings_of_the_start_stay_unless_they_are_replaced() {
    let script = r#"url=$(ETCD_MAX_REQUEST_BYTES=200 ekd start --port 0 --pid-file p \
            --listen-metrics-urls http://127.0.0.1:0 --log-outputs own.log)
        eval "$(ekd env)"; ETCD_NAME=other ETCD_MAX_WALS=2 \
            ekd restart --data-dir default.etcd >&2
        same; test $(cat p) = $(field pid); code ekctl put key $(printf %0300d 0)
        ETCD_MAX_REQUEST_BYTES=900 ekd restart >&2; code ekctl put key $(printf %0300d 0)
        other=$(ekd start --name other --port 0)
        for flag in --port=${other##*:} --auto-auth --seed=p --ephemeral; do refused $flag; done
        jq -r 'select(.msg == "serving metrics").address' own.log | uniq -c | awk '{print $1}'"#;
    assert_eq!(
        restart(script).warns("request is too large").warns("changes --max-wals\n").ok(),
        "1\n0\n4\n"
    );
}

#[test]
fn config_file_can_change_all_but_the_target() {
    let script = r#"echo 'max-request-bytes: 200' >c.yaml
        ekd start --port 0 --config-file c.yaml >&2; eval "$(ekd env)"
        for text in 'max-txn-ops: many' 'data-dir: other' 'wal-dir: other' 'log-outputs: [no/log]'; do
            echo "$text" >c.yaml; refused
        done
        rm c.yaml; refused; echo 'max-request-bytes: 2000' >c.yaml
        same; ekctl put key $(printf %0300d 0)
        echo 'max-request-bytes: 200' >d.yaml; ekd restart --config-file d.yaml >&2
        code ekctl put key $(printf %0300d 0)"#;
    let outcome = restart(script)
        .warns("ekd: a restart cannot change --data-dir\n")
        .warns("note: the server was not restarted, and still runs\n")
        .warns("ekd: the restart changes --max-request-bytes\n");
    assert_eq!(outcome.ok(), "OK\n1\n");
}

#[test]
fn unusable_input_leaves_the_server_running() {
    let script = r#"echo 'color: blue' >seed.yaml
        ekd start --ephemeral --port 0 --max-request-bytes 200 --seed seed.yaml >&2; eval "$(ekd env)"
        ekctl put shape round >&2
        for text in '{' "color: x$(printf %0300d 0)" 'users: {root: {password: other}}'; do
            echo "$text" >seed.yaml; refused
        done
        rm seed.yaml; refused; ekctl get shape; ekctl snapshot save backup.db >&2; ekd stop
        ekd start --port 0 --from backup.db >&2; rm backup.db; echo oops >backup.db; refused; ekd stop
        ekd start --port 0 --ephemeral --seed <(echo 'color: blue') >&2; refused; ekd stop
        echo 'max-txn-ops: 5' | ekd start --port 0 --config-file /dev/stdin >&2; refused; ekd stop
        ekd start --forget --port 0 --auto-mtls >&2; echo oops >default.etcd/fixtures/mtls/server-key.pem; refused
        ls tmp"#;
    let outcome = restart(script)
        .warns("raise --max-request-bytes")
        .warns("the seed now gives root another login")
        .warns("--config-file /dev/stdin can be read only once");
    assert_eq!(outcome.ok(), "shape\nround\n");
}

#[test]
fn existing_store_needs_neither_its_seed_nor_its_authentication() {
    let script = r#"ekd start --port 0 --auto-auth --seed <(echo 'users: {root: {password: secret}}') >&2
        eval "$(ekd env)"; same; ekctl auth disable; ekd restart >&2; ekctl user list"#;
    assert_eq!(restart(script).ok(), "Authentication Disabled\nroot\n");
}

#[test]
fn renamed_project_and_detached_server_restart() {
    let script = r#"mkdir old; cd old; url=$(ekd --detach --port 0 --pid-file ../p); cd ..; mv old new
        test "$(ekd restart --data-dir new/default.etcd)" = $url; ekd stop --pid-file p; ls . new"#;
    assert_eq!(restart(script).ok(), ".:\nnew\ntmp\n\nnew:\ndefault.etcd\n");
}

#[test]
fn removed_temporary_directory_or_another_user_prevents_a_restart() {
    let script = r#"ekd start --port 0 --ephemeral >&2; rm -r tmp/ekd-*; refused; ekd stop; rm -rf default.etcd
        mkdir gone; (cd gone; ekd start --port 0 --data-dir "$OLDPWD/default.etcd" >&2); rmdir gone; same
        record=$(jq '.launcher.user += 1' default.etcd/ekd.lock)
        echo "$record" >default.etcd/ekd.lock; refused"#;
    restart(script)
        .warns("cannot open its temporary directory")
        .warns("belongs to another user")
        .ok();
}

#[test]
fn restart_starts_a_stored_instance_that_has_stopped() {
    let script = r#"code ekd restart; url=$(ekd start --port 0); kill -9 $(field pid); code ekd status
        test $(ekd restart) = $url; ekd stop
        ekd start --port 0 --ephemeral >&2; kill -9 $(field pid); code ekd restart"#;
    let outcome =
        restart(script).warns("no server is running in default.etcd\nhint: use `ekd start`");
    assert_eq!(outcome.ok(), "1\n3\n1\n");
}

#[test]
fn interrupted_restart_says_whether_a_server_runs() {
    // The check, and then the new server, each wait for a reader of the pipe that is their log.
    let script = r#"set -m; ekd start --port 0 >&2; old=$(field pid); mkfifo log
        has_child() { ps -A -o ppid= | grep -qw $1; }
        interrupt() {
            until has_child $1; do sleep 0.05; done
            kill -INT -- -$1; wait $1 || echo $?; tail -1 said; code ekd status
        }
        trap : INT
        ekd restart --log-outputs log 2>said & interrupt $!
        ekd restart --log-outputs log 2>said & cat log
        while ps -o stat= -p $old | grep -qv Z; do sleep 0.05; done; interrupt $!"#;
    let expected = "130\nnote: the server was not restarted, and still runs\n0\n130\n\
                    note: the old server has stopped, and no server is running in default.etcd\n3\n";
    assert_eq!(restart(script).ok(), expected);
}

/// Two projects get the same generated changes. One restarts, and the other stops and starts.
#[test]
fn restart_equals_stop_and_start() {
    const CHANGES: [&str; 12] = [
        "",
        "--max-txn-ops 5",
        "--max-txn-ops 0x10 --log-requests",
        "--quota-backend-bytes 64MiB",
        "--auto-mtls",
        "--auto-mtls=false",
        "--ready-file url",
        "--port 0",
        "--listen-metrics-urls http://127.0.0.1:0",
        "--unsafe-no-fsync",
        "--forget --port 0",
        "--experimental-max-learners 2",
    ];
    // The ports differ between the projects, so the state says only which are recorded.
    let mut script = r#"state() {
            jq -c '.flags | del(."unsafe-no-fsync")' $1/default.etcd/ekd.lock | sed "s|/$1/|/|g"
            jq -c '[(.settings | keys), (.ports | map(. > 0))]' $1/default.etcd/ekd.instance
        }
        mkdir -p one/sub two/sub; for p in one two; do (cd $p; ekd start --port 0 --pid-file pid >&2); done
    "#
    .to_owned();
    let mut random = fastrand::Rng::with_seed(1);
    for _ in 0..crate::support::sweep::seeds(12) {
        let flags = CHANGES[random.usize(..CHANGES.len())];
        let variable = ["", "ETCD_MAX_WALS=2", "ETCD_MAX_WALS=3"][random.usize(..3)];
        let (place, target) = [("", ""), ("sub", "-D ../default.etcd")][random.usize(..2)];
        script += &format!(
            "(cd one/{place}; {variable} ekd restart {target} {flags}) >&2
            (cd two/{place}; ekd stop {target}; {variable} ekd start {target} {flags}) >&2
            diff <(state one) <(state two) >&2\n"
        );
    }
    script += "ekd stop --all; for p in one two; do ekd start -D $p/default.etcd >&2; done
               diff <(state one) <(state two) >&2\n";
    assert_eq!(run(&format!("{script}state one | wc -l | xargs")).ok(), "2\n");
}
