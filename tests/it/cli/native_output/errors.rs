//! The most common error of each command that the README and the tutorials use.

use super::example::Example;

#[test]
fn ekctl_auth_enable() {
    Example::online("ekctl auth enable").after("ekctl user delete root").check_error();
}

#[test]
fn ekctl_defrag() {
    Example::online("ekctl defrag --user alice:alicepw")
        .after("ekctl auth enable")
        .mask(r"took [\d.]+[^\s.]+", "took [time]")
        .check_error();
}

#[test]
fn ekctl_del() {
    Example::online("ekctl del /jobs/1 --user alice:alicepw")
        .after("ekctl auth enable")
        .check_error();
}

#[test]
fn ekctl_get() {
    Example::offline("ekctl get /app/config").check_error();
}

#[test]
fn ekctl_history() {
    Example::online("ekctl history /app/config --user alice:wrong")
        .after("ekctl auth enable")
        .check_error();
}

#[test]
fn ekctl_lease_grant() {
    Example::online("ekctl lease grant").check_error();
}

#[test]
fn ekctl_lease_revoke() {
    Example::online("ekctl lease revoke a").check_error();
}

#[test]
fn ekctl_lease_timetolive() {
    Example::online("ekctl lease timetolive /app/config").check_error();
}

#[test]
fn ekctl_put() {
    Example::online("ekctl put /app/config blue --if-rev 2").check_error();
}

#[test]
fn ekctl_revert() {
    Example::online("ekctl revert --prefix /app/ --rev 6")
        .after("ekctl compaction 10")
        .check_error();
}

#[test]
fn ekctl_role_add() {
    Example::online("ekctl role add root").check_error();
}

#[test]
fn ekctl_role_grant_permission() {
    Example::online("ekctl role grant-permission reader read /app/ --prefix").check_error();
}

#[test]
fn ekctl_snapshot_save() {
    Example::online("ekctl snapshot save backups/today.db").check_error();
}

#[test]
fn ekctl_status() {
    Example::offline("ekctl status").check_error();
}

#[test]
fn ekctl_tree() {
    Example::online("ekctl tree /app/").after("ekctl auth enable").check_error();
}

#[test]
fn ekctl_user_add() {
    Example::online("ekctl user add alice:secret").check_error();
}

#[test]
fn ekctl_user_grant_role() {
    Example::online("ekctl user grant-role alice reader").check_error();
}

#[test]
fn ekctl_watch() {
    Example::online("ekctl watch /app/config --rev 1").after("ekctl compaction 10").check_error();
}

#[test]
fn ekutl_diff() {
    Example::offline("ekutl diff monday.db").check_error();
}

#[test]
fn ekutl_doctor() {
    Example::offline("ekutl doctor m0.etcd")
        .after("echo oops >m0.etcd/member/snap/db")
        .check_error();
}

#[test]
fn ekutl_get() {
    Example::offline("ekutl get tuesday.db /app/config").check_error();
}

#[test]
fn ekutl_grep() {
    Example::offline("ekutl grep 'db(' tuesday.db").check_error();
}

#[test]
fn ekutl_history() {
    Example::offline("ekutl history tuesday.db /app/config").check_error();
}

#[test]
fn ekutl_report() {
    Example::offline("ekutl report tuesday.db --out monday.db").check_error();
}

#[test]
fn ekutl_salvage() {
    Example::offline("ekutl salvage m0.etcd").check_error();
}

#[test]
fn ekutl_snap() {
    Example::offline("ekutl snap tuesday.db").check_error();
}

#[test]
fn ekutl_status() {
    Example::offline("ekutl status wednesday.db").check_error();
}

#[test]
fn ekutl_top() {
    Example::offline("ekutl top partial.db")
        .after("head -c 12000 tuesday.db >partial.db")
        .check_error();
}

#[test]
fn ekutl_verify() {
    Example::offline("ekutl verify partial.db")
        .after("head -c 12000 tuesday.db >partial.db")
        .check_error();
}

#[test]
fn dump_db_iterate_bucket() {
    Example::offline("ek-dump-db iterate-bucket tuesday.db keys").check_error();
}

#[test]
fn dump_db_locate() {
    Example::offline("ek-dump-db locate tuesday.db /app/color").check_error();
}

#[test]
fn dump_db_page() {
    Example::offline("ek-dump-db page tuesday.db 99").check_error();
}

#[test]
fn dump_db_tree() {
    Example::offline("ek-dump-db tree wednesday.db").check_error();
}

#[test]
fn dump_logs() {
    Example::offline("ek-dump-logs tuesday.db").check_error();
}

#[test]
fn ekd_env() {
    Example::offline("ekd env")
        .without_variables()
        .mask("(EKD_ENV=1):[^;]+", "EKD_ENV=1:[state]")
        .check_error();
}

#[test]
fn ekd_list() {
    Example::offline("ekd list default").check_error();
}

#[test]
fn ekd_rm() {
    Example::offline("ekd rm --data-dir m0.etcd --yes").check_error();
}

#[test]
fn ekd_run() {
    Example::offline("ekd run --from wednesday.db -- ekctl get /jobs/1").check_error();
}

#[test]
fn ekd_start() {
    Example::online(r#"ekd start --port "${ETCDCTL_ENDPOINTS##*:}""#)
        .mask(r"process \d+", "process [pid]")
        .check_error();
}

#[test]
fn ekd_stop() {
    Example::offline("ekd stop --nmae practice").check_error();
}
