//! `ekd reset`, and the messages that lead to it.

use super::background::run;

/// `follow` runs the `ekd reset` that a message on its stdin suggests.
const HELPERS: &str = r#"keys() { ekctl get --prefix '' | xargs; }
    follow() { eval "$(sed -n 's/^hint: .*`\(ekd reset.*\)`/\1/p') --yes" >&2; }
    echo 'color: blue' >seed.yaml; echo 'color: green' >other.yaml
"#;

fn reset(script: &str) -> crate::support::sandbox::Outcome {
    run(&format!("{HELPERS}{script}"))
}

#[test]
fn data_is_replaced_and_the_variables_stay_valid() {
    let script = r#"for flags in '' --ephemeral; do (
            ekd start --port 0 --auto-mtls --auto-auth --bcrypt-cost 4 --seed seed.yaml $flags >&2
            eval "$(ekd env)"; before=$(ekd env -w plain)
            ekctl put shape round >&2; ekctl snapshot save checkpoint.db >&2
            ekd reset --yes >&2; keys
            (cd /; ekd reset --yes -D "$OLDPWD/default.etcd" --seed "$OLDPWD/other.yaml" >&2); keys
            ekd reset --yes --from checkpoint.db >&2; keys
            ekd restart >&2; keys; ekd reset --yes >&2; keys
            test "$(ekd env -w plain)" = "$before"; field temporary; ekd rm --yes; rm checkpoint.db
        ); done; ls -A tmp; ls"#;
    let expected = "color blue\ncolor green\ncolor blue shape round\ncolor blue shape round\ncolor green\nfalse\n\
                    color blue\ncolor green\ncolor blue shape round\ncolor green\ncolor green\ntrue\n\
                    other.yaml\nseed.yaml\ntmp\n";
    assert_eq!(reset(script).ok(), expected);
}

#[test]
fn stopped_instance_starts_empty_and_keeps_other_files() {
    let script = r#"code ekd reset --yes; url=$(ekd start --port 0); eval "$(ekd env)"; ekctl put a 1 >&2; ekd stop
        echo mine >default.etcd/member/snap/mine.db; code ekd reset
        test $(ekd reset --yes) = $url; keys; cat default.etcd/member/snap/mine.db; ls default.etcd | xargs
        echo 'a: 2' | ekd reset --yes --seed /dev/stdin >&2; keys"#;
    let expected = "1\n1\n\nmine\nekd.instance ekd.lock ekd.log member\na 2\n";
    assert_eq!(reset(script).warns("to confirm, add --yes").ok(), expected);
}

#[test]
fn bad_input_loses_nothing() {
    let script = r#"ekd run -- ekctl snapshot save open.db >&2
        ekd run --auto-auth --bcrypt-cost 4 -- ekctl snapshot save locked.db >&2
        echo '{' >broken.yaml; head -c 5000 open.db >short.db
        for flags in '' --ephemeral; do (
            ekd start --port 0 --auto-auth --bcrypt-cost 4 $flags >&2; eval "$(ekd env)"
            ekctl put a 1 >&2; pid=$(field pid)
            for input in --seed={broken.yaml,missing} --from={short.db,missing,open.db,locked.db} '--from=locked.db --force'; do
                test $(code ekd reset --yes $input) = 1
            done
            test $(field pid) = $pid; keys; find . -name member.reset; ekd rm --yes
        ); done
        ekd start --port 0 >&2; code ekd reset --yes --from locked.db; code ekd reset --from open.db --seed seed.yaml"#;
    let outcome = reset(script)
        .warns("root has another password in the backup")
        .warns("would lose its login")
        .warns("the backup needs a login");
    assert_eq!(outcome.ok(), "a 1\na 1\n1\n2\n");
}

#[test]
fn seed_decides_only_on_a_login_that_it_defines() {
    let script = r#"echo 'users: {app: {password: example-app}}' >users.yaml
        echo 'users: {root: {password: example-root}}' >root.yaml
        ekd start --port 0 --bcrypt-cost 4 --seed users.yaml >&2; eval "$(ekd env)"
        ekd reset --yes --seed seed.yaml >&2; field auth; keys
        ekd reset --yes --seed root.yaml >&2; ekd restart >&2; eval "$(ekd env)"; echo $ETCDCTL_USER
        ekd reset --yes --seed seed.yaml >&2; field auth"#;
    let expected = "true\ncolor blue\nroot:example-root\nfalse\n";
    assert_eq!(reset(script).warns("so repeat `ekd env`").ok(), expected);
}

#[test]
fn every_hint_for_a_new_store_works() {
    let script = r#"said() { "$@" 2>&1 >/dev/null || true; }
        ekd start --port 0 --bcrypt-cost 4 >&2; eval "$(ekd env)"
        said ekd start --seed seed.yaml | follow; keys; ekctl snapshot save blue.db >&2
        said ekd restart --seed other.yaml | follow; keys
        ekd stop; echo 'color: red' >other.yaml; said ekd start >message; keys; follow <message; keys
        said ekd restart | grep -c warning || true
        said ekd restart --from blue.db | follow; keys
        ekd stop; said ekd start --auto-auth | follow; field auth"#;
    let expected = "color blue\ncolor green\ncolor green\ncolor red\n0\ncolor blue\ntrue\n";
    assert_eq!(reset(script).ok(), expected);
}

#[test]
fn store_of_another_origin_needs_force() {
    let script = r#"ekd start --port 0 >&2; eval "$(ekd env)"; ekctl snapshot save empty.db >&2
        restore() { ekd stop; ekutl snapshot restore empty.db --data-dir default.etcd --in-place >&2; }
        restore; ekd reset --yes --seed seed.yaml >&2; keys
        restore; ekd start >&2; rm -r default.etcd/member*.old; ekd rm --yes
        ekd start --port 0 >&2; restore; ekd rm --yes; code test -e default.etcd
        ekd --detach --port 0 --data-dir d >&2; code ekd reset d --yes; code ekd rm d --yes
        ETCD_DATA_DIR=d code ekd rm --yes --force; ETCD_DATA_DIR=d code ekd reset --yes --force
        ekd stop d; code ekd run --data-dir d -- ekd rm d --yes --force
        ekd rm d --yes --force; code test -e d
        ekd run --data-dir two -- ekctl member add b --learner --peer-urls http://127.0.0.1:1 >&2
        code ekd rm two --yes --force; code ekd reset two --yes --force"#;
    let outcome =
        reset(script).warns("only a variable names").warns("a member of a larger cluster");
    assert_eq!(outcome.ok(), "color blue\n1\n1\n1\n1\n1\n1\n1\n1\n1\n");
}

#[test]
fn reset_refuses_before_any_change_if_the_server_could_not_start_there() {
    let script = r#"echo 'data-dir: a' >c.yaml; url=$(ekd start --config-file c.yaml --port 0); eval "$(ekd env a)"
        ekctl put key kept >&2; echo 'data-dir: b' >c.yaml; code ekd reset a --yes; code test -e b
        echo 'data-dir: a' >c.yaml; ekd stop a; ekd start --name other --port ${url##*:} >&2
        code ekd reset a --yes; ekd stop other; ekd start a >&2; keys"#;
    let outcome =
        reset(script).warns("now names the data directory").warns("address already in use");
    assert_eq!(outcome.ok(), "1\n1\n1\nkey kept\n");
}

#[test]
fn hint_from_another_project_names_the_right_instance() {
    let script = r#"mkdir one two; for p in one two; do (cd $p; ekd start --port 0 >&2); done; cd two
        (ekd restart ../one/default.etcd --seed ../seed.yaml 2>&1 || true) | follow
        for p in one two; do eval "$(ekd env ../$p/default.etcd)"; keys; done"#;
    assert_eq!(reset(script).ok(), "color blue\n\n");
}

#[test]
fn name_stays_and_a_new_backup_replaces_the_old_one() {
    let script = r#"ekd start --name ci --port 0 >&2; ekd stop ci; ekd reset ci --yes >&2
        ekctl --endpoints $(ekd start --name ci) member list | cut -d, -f3
        for name in seed other; do ekd run --seed $name.yaml -- ekctl snapshot save $name.db >&2; done
        ekd start --port 0 --from seed.db >&2; eval "$(ekd env)"; ekd reset --yes --from other.db >&2
        code ekd start --port 0 --from seed.db; ekd restart >&2; keys"#;
    assert_eq!(reset(script).ok(), " ci\n1\ncolor green\n");
}

#[test]
fn login_of_the_user_needs_the_same_hash_in_the_backup() {
    // The server commits nothing by itself, so the last change is only in the WAL.
    let script = r#"ekd run --auto-auth --bcrypt-cost 4 -- ekctl snapshot save foreign.db >&2
        ekd start --port 0 --bcrypt-cost 4 --backend-batch-interval 1h >&2; eval "$(ekd env)"
        echo example | ekctl user add root --interactive=false >&2; ekctl user grant-role root root >&2
        ekctl snapshot save open.db >&2; ekctl auth enable >&2; code ekd reset --yes --from open.db
        ekctl --user root:example snapshot save own.db >&2
        for stop in true 'ekd stop'; do
            $stop; echo $(for name in open foreign own; do code ekd reset --yes --from $name.db; done)
        done
        ekctl --user root:example user list; code ekd reset --yes --force --from foreign.db"#;
    let outcome = reset(script).warns("would lose its login").warns("the backup needs a login");
    assert_eq!(outcome.ok(), "1\n1 1 0\n1 1 0\nroot\n0\n");
}

#[test]
fn checkpoint_works_after_a_change_of_the_generated_password() {
    let script = r#"ekd start --port 0 --bcrypt-cost 4 --auto-auth >&2; eval "$(ekd env)"; generated=$ETCDCTL_USER
        ekctl snapshot save first.db >&2; echo example-new | ekctl user passwd root --interactive=false >&2
        export ETCDCTL_USER=root:example-new; ekctl put a 1 >&2; ekctl snapshot save second.db >&2
        ekd reset --yes --from second.db >&2; keys
        ekd reset --yes --from first.db >&2; ETCDCTL_USER=$generated ekctl user list"#;
    assert_eq!(reset(script).ok(), "a 1\nroot\n");
}

#[test]
fn backup_replaces_a_damaged_store() {
    let script = r#"ekd start --port 0 --seed seed.yaml >&2; eval "$(ekd env)"; ekctl snapshot save blue.db >&2
        ekd stop; echo oops >default.etcd/member/snap/db; ekd reset --yes --from blue.db >&2; keys"#;
    assert_eq!(reset(script).ok(), "color blue\n");
}

#[test]
fn seed_variable_applies_unless_the_instance_has_its_own_seed() {
    let script = r#"ekd start --port 0 >&2; eval "$(ekd env)"; ekctl snapshot save empty.db >&2
        EKD_SEED=other.yaml ekd reset --yes --from empty.db >&2; keys
        EKD_SEED=seed.yaml ekd reset --yes >&2; keys; EKD_SEED=other.yaml ekd reset --yes >&2; keys"#;
    assert_eq!(reset(script).ok(), "\ncolor blue\ncolor blue\n");
}

#[test]
fn piped_seed_must_be_passed_again() {
    let script = r#"ekd start --port 0 --seed /dev/stdin <seed.yaml >&2; eval "$(ekd env)"
        for command in status stop start restart; do ekd $command >&2; code ekd reset --yes; done | xargs
        keys; ekctl snapshot save blue.db >&2; ekd reset --yes --seed <(cat other.yaml) >&2; keys
        ekd reset --yes --from blue.db >&2; code ekd reset --yes; keys"#;
    let expected = "1 1 1 1\ncolor blue\ncolor green\n1\ncolor blue\n";
    assert_eq!(reset(script).warns("pass --seed again").ok(), expected);
}

#[test]
fn member_keeps_a_name_that_differs_from_its_directory() {
    let script = r#"name() { ekctl --endpoints $(ekd reset --yes -D $1) member list | cut -d, -f3; }
        ekd start --port 0 -D foo.etcd >&2; ekd stop foo; name foo.etcd
        ekd start --port 0 --name ci >&2; ekd stop ci; ekd start -D ci.etcd >&2; name ci.etcd
        ekd start --port 0 --name early --backend-batch-interval 1h >&2
        kill -9 $(ekd status early -w json | jq .pid); ekd stop early; name early.etcd"#;
    assert_eq!(reset(script).ok(), " default\n ci\n early\n");
}

#[test]
fn file_in_place_of_an_instance_gets_its_flag() {
    let script = r#"hint() { ekd reset --yes "$@" 2>&1 | grep ^hint; }; touch a.db
        hint seed.yaml; hint a.db; hint ci seed.yaml; hint --name ci a.db"#;
    let expected = "hint: did you mean `--seed seed.yaml`?\nhint: did you mean `--from a.db`?\n";
    assert_eq!(reset(&format!("set +o pipefail; {script}")).ok(), expected.repeat(2));
}

#[test]
fn hint_for_a_separate_wal_empties_only_that_instance() {
    let script = r#"start() { ekd start --name ci --port 0 --wal-dir wal >&2; eval "$(ekd env ci)"; }
        ekd start --port 0 >&2; start; ekctl put a 1 >&2
        code ekd reset ci --yes --seed seed.yaml 2>message; keys
        eval "$(sed -n 's/^hint: .*`\(ekd rm.*\)`.*/\1/p' message) --yes"; start; keys; field running"#;
    assert_eq!(reset(script).ok(), "1\na 1\n\ntrue\n");
}
