//! `ekd start`, `stop`, `status` and `env`.

use std::fs;
use std::path::Path;

use crate::support::etcd;
use crate::support::process::{Server, free_ports};
use crate::support::sandbox::Outcome;
use crate::support::shell::bash_command;

const PRELUDE: &str = r#"export TMPDIR=$PWD/tmp ETCDCTL_ENDPOINTS=unix:///nonexistent; mkdir -p tmp
    trap 'ekd stop --all; ekd stop --pid-file p' EXIT
    field() { ekd status -w json | jq -r ".$1"; }
    code() { "$@" >&2 && echo 0 || echo $?; }
"#;

fn run_in(dir: &Path, script: &str) -> Outcome {
    bash_command(dir, &format!("{PRELUDE}{script}")).output().unwrap().into()
}

/// Runs a script in a directory whose name needs quotes, and stops the servers that it leaves.
pub(super) fn run(script: &str) -> Outcome {
    run_in(tempfile::Builder::new().prefix("it's a, $b").tempdir().unwrap().path(), script)
}

#[test]
fn start_and_stop_can_be_repeated() {
    let script = r#"code ekd status; code ekd stop
        url=$(ekd start --port 0 --data-dir "$PWD/default.etcd")
        test "$(ekd start --port=0 --log-requests=false)" = "$url"
        test "$(field endpoint)" = "$url"
        test "$(field data_dir)" -ef default.etcd
        grep -c 'ready to serve' "$(field log)"
        code ekd start --port 0 --ephemeral --max-txn-ops 5
        code ekd --detach --port 0
        code ekd stop --data-dir ''
        code ekd start --port 0 --from default.etcd
        code ekd start --name other --port "${url##*:}"
        kill -STOP $(field pid)
        ekd stop; field running || true; echo *.etcd default.etcd/*"#;
    let outcome = run(script)
        .warns("settings:\n  --ephemeral is false, not true\n  --max-txn-ops is 128, not 5\nhint: to replace it, run `ekd stop")
        .warns("default.etcd is in use by process")
        .warns("ekd: no server is running in /")
        .warns("also needs its own --name")
        .warns("would modify the backup");
    let files = "default.etcd other.etcd default.etcd/ekd.instance default.etcd/ekd.log default.etcd/member";
    assert_eq!(outcome.ok(), format!("3\n0\n1\n1\n1\n2\n1\n1\nfalse\n{files}\n"));
}

#[test]
fn no_log_blocks_a_restore() {
    let script = r#"ekd --detach --port 0 >&2; eval "$(ekd env)"; ekctl snapshot save backup.db >&2
        ekd stop; ls default.etcd; rm -r default.etcd
        ekd start --port 0 >&2; ekd stop; mv default.etcd/member old
        ekutl snapshot restore backup.db --data-dir default.etcd >&2; ls default.etcd"#;
    assert_eq!(run(script).ok(), "member\nekd.instance\nekd.log\nmember\n");
}

#[test]
fn simultaneous_starts_give_one_server() {
    let script = r#"for n in 1 2 3 4; do ekd start --ephemeral --port 0 >>urls & done; wait
        grep -cx "$(field endpoint)" urls; field temporary; ekd stop
        for n in 1 2 3 4; do ekd --detach --ephemeral --port 0 --pid-file p >>won & done; wait
        grep -c http won; ekd stop --pid-file p; ls; ls tmp"#;
    assert_eq!(run(script).ok(), "4\ntrue\n1\ntmp\nurls\nwon\n");
}

#[test]
fn simultaneous_starts_share_new_parent_directories() {
    let script = r#"d=$(seq -s / 40)
        for n in 1 2 3 4; do ekd start --data-dir $d --port 0 >>urls & done; wait
        ekd stop --data-dir $d; grep -c http urls"#;
    assert_eq!(run(script).ok(), "4\n");
}

#[test]
fn start_after_a_failed_start_has_no_warning() {
    let script = r#"start() { ekd start --port 0 --log-outputs ./default.etcd/my.log "$@"; }
        code start --seed missing.yaml; start >&2
        printf 'keys: {a: %03000000d}' 0 >large.yaml
        ekd start --name b --port 0 --seed large.yaml & first=$!
        while [ ! -e b.etcd/member.seeding ] && kill -0 $first; do :; done
        ekd start --name b --port 0 >&2"#;
    let outcome = run(script);
    assert!(!outcome.stderr.contains("a new database is created"), "{}", outcome.stderr);
    assert_eq!(outcome.ok(), "1\n");
}

#[test]
fn stop_trusts_no_stale_or_copied_file() {
    let script = r#"ekd start --port 0 --pid-file p >&2; eval "$(ekd env)"
        cp -R default.etcd copy.etcd; cp p q
        code ekd status --name copy; ekd stop --name copy; ekd stop --pid-file q
        ekctl put color blue
        kill -9 $(field pid); code ekd status
        jq ".pid = $$" copy.etcd/ekd.lock >default.etcd/ekd.lock; echo $$ >p
        ekd stop; ekd stop --pid-file p
        ekd start --port 0 --pid-file p >&2; eval "$(ekd env)"; ekctl get color"#;
    assert_eq!(run(script).ok(), "3\nOK\n3\ncolor\nblue\n");
}

#[test]
fn start_fails_if_another_server_takes_the_directory_meanwhile() {
    // The server reads its seed after it has claimed the directory, and before it opens the data.
    let script = r#"mkfifo seed; code ekd start --port 0 --seed seed >result & exec 7>seed
        ekd --port 0 --pid-file p >log 2>&1 7>&- &
        until [ -e p ]; do kill -0 $!; sleep 0.05; done
        echo 'color: blue' >&7; exec 7>&-; wait %1; cat result"#;
    let outcome = run(script).warns("locked by another process");
    assert!(!outcome.stderr.contains("doctor"), "{}", outcome.stderr);
    assert_eq!(outcome.ok(), "1\n");
}

#[test]
fn env_passes_the_credentials() {
    let script = r#"ekd start --port 0 --auto-mtls --auto-auth >&2
        export ETCDCTL_POD=other ETCDCTL_PASSWORD=other
        eval "$(ekd env)"; ekctl user list
        ekd env -w plain | grep -cFx "ETCDCTL_KEY=$ETCDCTL_KEY"
        ekd env -w fish | grep -cF "it\\'s a"
        grep -rlF -e "${ETCDCTL_USER#root:}" default.etcd | xargs ls -l | cut -c-10"#;
    assert_eq!(run(script).ok(), "root\n1\n3\n-rw-------\n-rw-------\n");
}

#[test]
fn env_passes_a_saved_password_while_root_has_it() {
    let script = r#"ekd start --port 0 --auto-auth >&2; ekd stop
        ekd start --port 0 >&2; eval "$(ekd env)"
        echo changed | ekctl user passwd root --interactive=false; ekd stop
        ekd start --port 0 >&2; export ETCDCTL_USER=root:changed; eval "$(ekd env)"; ekctl user list"#;
    assert_eq!(run(script).ok(), "Password updated\nroot\n");
}

#[test]
fn start_warns_if_the_seed_has_changed() {
    let script = r#"start() { ekd start --ephemeral --port 0 --seed seed.yaml 2>&1 | grep -c changed || true; }
        for color in blue blue green; do echo "color: $color" >seed.yaml; start; done"#;
    assert_eq!(run(script).ok(), "0\n0\n1\n");
}

#[test]
fn hint_for_a_changed_input_loads_it_into_the_right_server() {
    let script = r#"echo 'color: blue' >seed.yaml; ekd start --port 0 --seed seed.yaml >&2
        eval "$(ekd env)"; ekctl backup run backup --once >&2
        start() { ekd start --name 'a b' --port 0 --from backup 2>said; }
        url=$(start); start >&2; grep -c changed said || true
        ekctl put color red >&2; ekctl backup run backup --once >&2
        code start; eval "$(sed -n 's/^hint: .*`\(.*\)`/\1/p' said)" >&2
        echo 'color: green' >seed.yaml; ekd start --port 0 --seed seed.yaml 2>&1 | sed -n 2p
        ekd restart 2>&1 | grep -c 'has changed'
        eval "$(ekd env --name 'a b')"; ekctl get color"#;
    let warning = "ekd: warning: seed.yaml has changed, and the store has its earlier version\n";
    assert_eq!(run(script).ok(), format!("0\n1\n{warning}1\ncolor\nred\n"));
}

#[test]
fn empty_input_selects_no_data() {
    let script = r#"for flag in from data-dir name config-file; do
            ekd run --$flag '' -- true 2>&1 && exit 1; ekd start --port 0 --$flag= 2>/dev/null && exit 1
        done
        code ekd --port 0 --from ''; ls"#;
    let expected = "ekd: --from is empty; give it a backup or remove it\n\
                    ekd: --data-dir is empty; give it a value or remove it\n\
                    ekd: --name is empty; give it a value or remove it\n\
                    ekd: --config-file is empty; give it a value or remove it\n1\ntmp\n";
    assert_eq!(run(script).ok(), expected);
}

#[test]
fn run_says_when_its_store_is_new() {
    let script = "for flag in --data-dir=data --data-dir=data --ephemeral; do ekd run $flag -- true 2>&1; done";
    assert_eq!(run(script).ok(), "ekd: created a new store in data\n");
}

#[test]
fn habits_from_other_tools_work_or_get_a_hint() {
    let script = r#"test "$(ekd version)" = "$(ekd --version)"; test "$(ekd help)" = "$(ekd --help)"
        for name in start logs run cluster; do test "$(ekd help $name)" = "$(ekd $name --help)"; done
        ekd -h | grep 'See --help'
        for words in 'start ci' 'status -o json' 'inspect' 'ps -a' 'run --seed tmp -- true'; do
            ekd $words 2>&1 | tail -1 | sed 's/,"endpoint.*//' || true
        done"#;
    let expected = "See --help for: --version, and more options\n\
        hint: `ekd start --name ci` creates one\n\
        {\"running\":false\n\
        {\"running\":false\n\
        NAME  KIND  STATE  ENDPOINT  DIRECTORY\n\
        ekd: tmp: a seed must be a file; use `ekd --from` for a data directory or a backup\n";
    assert_eq!(run(script).ok(), expected);
}

#[test]
fn words_of_docker_pg_ctl_and_supabase_manage_an_instance() {
    let script = r#"ekd run -d -D data -p 0 >&2
        export $(ekd status -D data -o env | grep ENDPOINTS); ekctl put a 1
        ekd restart -D data >&2; ekd stop -D data; ekd start -D data >&2
        for words in 'stop --no-backup' 'stop -m fast' 'start --rm' 'start -l log' 'status --format json'; do
            ekd $words -D data 2>&1 | grep -c ^hint || true
        done
        ekctl get a"#;
    assert_eq!(run(script).ok(), "OK\n1\n1\n1\n1\n1\na\n1\n");
}

#[test]
fn every_command_has_the_same_grammar_and_errors() {
    for name in [
        "start",
        "stop",
        "restart",
        "reset",
        "rm",
        "status",
        "logs",
        "env",
        "run",
        "cluster status",
    ] {
        let error = "ekd: unknown flag: --data-dri\nhint: did you mean --data-dir?\n\nUsage: ekd ";
        for typo in ["--data-dri", "-data-dri"] {
            let outcome = run(&format!("ekd {name} {typo} a")).exits(2);
            outcome.warns(error).warns(&format!("See `ekd {name} --help`."));
        }
    }
    let script = r#"ekd start -name a -port=0 >&2; ekd status a -write-out json | jq .running
        ekd logs -n1 -name=a | wc -l | xargs; code ekd status a -w xml; code ekd start a -prot 0
        code ekd stop -name; code ekd stop a b; ekd stop -name a"#;
    let outcome = run(script)
        .warns("invalid value \"xml\" for flag -write-out: use one of simple, json")
        .warns("did you mean --port?")
        .warns("flag needs an argument: -name")
        .warns("unexpected argument \"b\"");
    assert_eq!(outcome.ok(), "true\n1\n2\n2\n2\n2\n");
}

#[test]
fn start_advertises_its_listen_urls() {
    let script = r#"url=$(ekd start --listen-client-urls http://127.0.0.1:0)
        ekctl --endpoints $url member list | grep -cF $url"#;
    assert_eq!(run(script).ok(), "1\n");
}

#[test]
fn unknown_command_gets_a_hint() {
    for (word, hint) in [
        ("strat", "did you mean `ekd start`?"),
        ("log", "did you mean `ekd logs`?"),
        ("clean", "`ekd rm` stops an instance and deletes its data"),
        ("frobnicate", "`ekd -h` lists the commands"),
    ] {
        let error = format!("ekd: unknown command {word:?}\nhint: {hint}\n");
        run(&format!("ekd {word}")).exits(1).warns(&error);
    }
    run("(exec -a etcd ekd log)").exits(1).warns("is not a valid flag\"");
}

#[test]
fn missing_seed_names_its_variable_and_spares_an_existing_store() {
    let script = r#"export EKD_SEED=seed.yaml; code ekd start --port 0
        echo 'color: blue' >seed.yaml; ekd start --port 0 >&2; ekd stop; rm seed.yaml
        ekd start --port 0 >&2; eval "$(ekd env)"; ekctl get color; echo $EKD_SEED"#;
    let outcome = run(script).warns("ekd: EKD_SEED: seed.yaml").warns("ignoring EKD_SEED");
    assert_eq!(outcome.ok(), "1\ncolor\nblue\nseed.yaml\n");
}

#[test]
fn long_help_fits_two_screens_and_leads_to_all_flags() {
    let page = run("ekd --help").ok();
    assert!(page.lines().count() <= 80, "{page}");
    assert!(page.contains("--auto-auth") && !page.contains("--max-wals"), "{page}");
    assert!(run("ekd help flags").ok().contains("--max-wals"));
}

#[test]
fn second_voter_is_rejected_unless_the_name_is_etcd() {
    let script = r#"add='ekctl member add b --peer-urls http://127.0.0.1:1 --force'
        code ekd run -- $add; code ekd run --guard-membership=false -- $add; (exec -a etcd ekd run -- $add >&2)"#;
    assert_eq!(run(script).warns("--guard-membership rejects").ok(), "1\n0\n");
}

#[test]
fn short_help_shows_the_flags_for_credentials() {
    let script =
        "for name in '' run start; do ekd $name -h | grep -cE '^ +--auto-(auth|mtls)'; done";
    assert_eq!(run(script).ok(), "2\n2\n2\n");
}

/// The client opens an HTTP/2 connection and never reads it, as an idle grpcio 1.62 does.
fn restart_beside_an_idle_client(rounds: usize) {
    let port = free_ports(1)[0];
    let script = format!(
        r#"ekd start --port {port} >&2; eval "$(ekd env)"
        for n in $(seq {rounds}); do
            exec 7<>/dev/tcp/127.0.0.1/{port}
            printf 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0' >&7
            ekctl put key$n value >&2; ekd stop; ekd start --port {port} >&2
        done
        ekctl get --prefix key | grep -c value"#
    );
    assert_eq!(run(&script).ok(), format!("{rounds}\n"));
}

#[test]
fn restart_keeps_the_port_and_the_data() {
    restart_beside_an_idle_client(2);
}

#[test]
#[ignore = "waits for two minutes"]
fn manual_hundred_restarts_keep_the_port_and_the_data() {
    restart_beside_an_idle_client(100);
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn etcd_opens_the_directory_and_is_left_alone() {
    let dir = tempfile::tempdir().unwrap();
    let data = dir.path().join("default.etcd");
    let start_etcd = || {
        let mut server = Server::start(&etcd::newest(), &data, &[]);
        server
            .wait_until("etcd answers", |it| it.ctl(&["get", "a"]).status.success().then_some(()));
        server
    };
    start_etcd().stop();
    let script =
        r#"ekd start --port 0; eval "$(ekd env)"; ekctl put color blue; kill -9 $(field pid)"#;
    run_in(dir.path(), script).ok();
    assert!(fs::exists(data.join("ekd.lock")).unwrap());
    let server = start_etcd();
    let script =
        "for words in stop status 'start --port 0' '--detach --port 0'; do code ekd $words; done";
    assert_eq!(run_in(dir.path(), script).warns("did not start here").ok(), "1\n1\n1\n1\n");
    assert_eq!(server.stdout(&["get", "color"]), "color\nblue\n");
}
