//! `ekd list`, `ekd stop --all` and `ekd rm`.

use super::background::run;
use crate::support::etcd;
use crate::support::shell::bash_command;
use crate::support::terminal::run_on_terminal;

const STATES: &str = r#"states() { ekd list -w json | jq -r 'map("\(.name):\(.kind):\(.state)") | join(" ")'; }
"#;

#[test]
fn list_follows_the_locks_and_the_directories() {
    let script = r#"states; mkdir project; url=$(cd project; ekd start --name a --port 0)
        ekd start --name b --port 0 --ephemeral >&2; ekd start --name c --port 0 >&2
        kill -STOP $(ekd status c -w json | jq .pid); states; kill -9 $(ekd list -w ndjson | jq 'select(.name == "c").pid')
        test "$(ekd status project/a.etcd -w json | jq -r .endpoint)" = $url
        mv project renamed; until ekd list | grep -q "running.*$url.*/renamed/a.etcd"; do sleep 0.05; done
        ekd stop --all; states; rm -r c.etcd; states; test $(cd renamed; ekd start a) = $url; code ekd stop typo"#;
    let expected = "\nb:temporary:running c:server:running a:server:running\n\
                    c:server:stopped a:server:stopped\na:server:stopped\n0\n";
    assert_eq!(run(&format!("{STATES}{script}")).ok(), expected);
}

#[test]
fn rm_deletes_only_the_files_of_ekd() {
    let script = r#"ekd start --port 0 --auto-mtls --auto-auth >&2; code ekd rm; code ekd status
        ekd rm -y; ls; states; ekd rm --yes
        ekd start --port 0 --auto-tls --wal-dir disk >&2; echo mine >disk/notes
        (eval "$(ekd env)"; ekctl snapshot save default.etcd/backup.db >&2)
        for file in seed.yaml fixtures/mine member/snap/mine.db; do echo mine >default.etcd/$file; done
        mkdir linked; echo mine >linked/ca.pem; ln -s ../../linked default.etcd/fixtures/mtls
        ekd rm default -y; find default.etcd disk linked ! -type d | LC_ALL=C sort | xargs
        ekd start --port 0 >&2"#;
    let kept = "default.etcd/.gitignore default.etcd/backup.db default.etcd/fixtures/mine \
                default.etcd/fixtures/mtls default.etcd/member/snap/mine.db default.etcd/seed.yaml \
                disk/notes linked/ca.pem";
    let outcome = run(&format!("{STATES}{script}")).warns("hint: to confirm, add --yes");
    assert_eq!(outcome.ok(), format!("1\n0\ntmp\n\n{kept}\n"));
}

#[test]
fn rm_keeps_a_store_that_ekd_start_has_not_created() {
    let script = r#"real() { cp -R "$FIXTURES"/data-3.6/member $1; chmod -R u+w $1; }
        refused() { local before=$(find . -name db -o -name '*.wal'); code ekd rm --yes "$@"
                    test "$(find . -name db -o -name '*.wal')" = "$before"; }
        mkdir default.etcd; real default.etcd; refused
        ekd start --port 0 --force-new-cluster >&2; refused; code ekd status; ekd stop; rm -r default.etcd
        ekd start --port 0 >&2; ekd stop; rm -r default.etcd/member; real default.etcd; refused
        ekd start --force-new-cluster >&2; refused; ekd stop; rm -r default.etcd
        ekd start --port 0 >&2; ekd stop; ln -s default.etcd link.etcd; refused --data-dir link.etcd/
        mv default.etcd/member moved; ln -s ../moved default.etcd/member; refused
        rm default.etcd/member; mv moved default.etcd/member
        chmod 644 default.etcd/ekd.instance; refused; chmod 600 default.etcd/ekd.instance
        ekd run --data-dir default.etcd -- sh -c '! ekd rm --yes'
        (mkdir other; cd other; ekd rm default --yes; code ekd stop default); refused --data-dir .
        ekd start --port 0 --ephemeral >&2; refused; ekd stop; code ekd status; ls default.etcd/member | xargs
        ekd rm --yes; code test -e default.etcd"#;
    let outcome = run(script).warns("can be a real member's").warns("is a link");
    assert_eq!(outcome.ok(), "1\n1\n0\n1\n1\n1\n1\n1\n0\n1\n1\n3\nsnap wal\n1\n");
}

#[test]
fn rm_reaches_only_the_instance_that_it_names() {
    let script = r#"ekd start --data-dir main --port 0 >&2; ekd start --name ci --port 0 >&2; ekd stop --all
        ETCD_DATA_DIR=main code ekd rm --name ci --yes; ETCD_DATA_DIR=main code ekd start ci
        (mkdir other; cd other; code ekd rm ci --yes; code ekd start ci --forget --port 0)
        ekd start ci --ephemeral --port 0 >&2; kill -9 $(ekd inspect ci | jq .pid); code ekd status ci
        code ekd rm ci --yes; ls -d */member | xargs; ekd stop ci; ekd rm ci --yes
        cp -R "$FIXTURES"/data-3.6/member main; code ekd rm main --yes"#;
    let outcome =
        run(script).warns("a variable selects main").warns("would delete the stored instance");
    assert_eq!(outcome.ok(), "1\n1\n1\n1\n3\n1\nci.etcd/member main/member\n1\n");
}

#[test]
fn only_logs_reaches_a_name_in_another_project() {
    let script = r#"mkdir shop blog; (cd shop; ekd start --name ci --ephemeral --port 0 >&2); cd blog
        for words in stop status env start restart 'reset --yes' 'rm --yes'; do
            echo $words $(code ekd $words ci 2>said) $(grep -c 'select it with.*shop/ci.etcd' said)
        done
        code ekd logs ci; eval "ekd stop $(ekd stop ci 2>&1 | sed -n 's/.*with `\(.*\)`/\1/p')"; states"#;
    let expected = "stop 0 1\nstatus 3 1\nenv 1 1\nstart 1 1\nrestart 1 1\nreset --yes 1 1\nrm --yes 1 1\n0\n\n";
    assert_eq!(run(&format!("{STATES}{script}")).ok(), expected);
}

#[test]
fn stop_without_a_name_fails_while_the_projects_server_runs() {
    let script = r#"stop() { echo $(cd $1; code ekd stop "${@:2}" 2>~/said) $(grep -c 'select it with' said); }
        mkdir -p shop/src blog; (cd shop; ekd start --name orders --port 0 >&2)
        stop shop; stop shop/src; stop shop/src default; stop shop -D other; stop blog
        ekd stop --all; ekd start --port 0 >&2; stop blog"#;
    assert_eq!(run(script).ok(), "1 1\n1 1\n0 1\n0 1\n0 0\n0 1\n");
}

#[test]
fn temporary_data_of_a_killed_server_is_removed() {
    let script = r#"for words in stop 'stop --all' 'rm --yes' 'start --port 0'; do
            ekd start --ephemeral --port 0 >&2; cp -Rp default.etcd copy.etcd; ekd rm copy --yes; ls tmp | grep -c ekd-
            kill -9 $(field pid); ekd status >&2 || true; ekd $words >&2; ls tmp
        done"#;
    assert_eq!(run(script).ok(), "1\n1\n1\n1\n");
}

#[test]
fn status_shows_the_settings() {
    let script = r#"show() { ekd status -w json | jq -r '[(.listen[0] | sub(":[0-9]+$"; "")), .tls, .auth, (.seed != null)] | join(" ")'; }
        echo 'color: blue' >seed.yaml; ekd start --port 0 >&2; show; ekd rm --yes
        ekd start --port 0 --auto-mtls --auto-auth --bcrypt-cost 4 --seed seed.yaml >&2; show
        eval "$(ekd env)"; ekctl auth disable >&2; ekd status | grep -E '^(tls|auth)'"#;
    let expected = "http://127.0.0.1 off false false\nhttps://127.0.0.1 mutual true true\n\
                    tls        mutual\nauth       off\n";
    assert_eq!(run(script).ok(), expected);
}

#[test]
fn terminal_gets_the_next_step() {
    let dir = tempfile::tempdir().unwrap();
    let script = "trap 'ekd stop --all' EXIT; ekd start --name ci --port 0; ekd env ci";
    let screen = run_on_terminal(bash_command(dir.path(), script), 200, "");
    for hint in [r#"run `eval "$(ekd env --name ci)"`"#, r#"run `eval "$(ekd env ci)"`"#] {
        assert!(screen.contains(hint), "{screen}");
    }
}

#[test]
fn rm_knows_what_a_failed_start_has_created() {
    let script = r#"mkdir -p d/fixtures/client; echo mine >d/fixtures/client/key.pem
        start() { code ekd start --data-dir d --port 0 --auto-auth "$@"; }
        start --cert-file missing --key-file missing; start --pid-file missing/p
        ekd rm d --yes; find d -type f"#;
    assert_eq!(run(script).ok(), "1\n1\nd/fixtures/client/key.pem\n");
}

#[test]
fn backup_that_rm_has_kept_does_not_block_the_next_start() {
    let script = r#"mkdir d; url=$(ekd start --data-dir d --port 0)
        ekctl --endpoints $url snapshot save d/backup.db >&2; ekd rm d --yes
        ekd start --data-dir d --port 0 >&2; ls d/*.db"#;
    assert_eq!(run(script).ok(), "d/backup.db\n");
}

#[test]
fn rm_asks_on_a_terminal() {
    for (answer, left) in [("n\n", "default.etcd"), ("y\n", "nothing")] {
        let dir = tempfile::tempdir().unwrap();
        let script = "ekd start --port 0 &>/dev/null; ekd stop 2>/dev/null; ekd rm || true
                      ls -d *.etcd 2>/dev/null || echo nothing";
        let screen = run_on_terminal(bash_command(dir.path(), script), 200, answer);
        assert!(screen.contains("default.etcd, and delete its data? [y/N]"), "{screen}");
        assert_eq!(screen.lines().last(), Some(left), "{screen}");
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn clusters_are_listed_stopped_and_removed() {
    let script = format!(
        r#"{STATES}cluster() {{
            rm -f ready; ekd cluster --etcd '{}' --size 2 --ready-file ready "$@" >&2 &
            until [ -s ready ]; do kill -0 $!; sleep 0.05; done
        }}
        trap 'ekd stop --all' EXIT
        cluster --data-dir c --auto-mtls; states; code ekd status c; ekd stop --all; wait; states
        cluster --data-dir c --auto-mtls; ekd rm c --yes; wait; code test -e c
        cluster; ekd list -w json | jq -r '.[].kind'; ekd stop --all; wait; states"#,
        etcd::newest().display()
    );
    assert_eq!(run(&script).ok(), "c:cluster:running\n1\nc:cluster:stopped\n1\ncluster\n\n");
}
