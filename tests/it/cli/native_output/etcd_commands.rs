//! The commands of etcd's tools that the README and the tutorials use, under etcdkit's names.

use super::example::Example;

#[test]
fn ekctl_auth_enable() {
    Example::online("ekctl auth enable").check_text();
}

#[test]
fn ekctl_defrag() {
    Example::online("ekctl defrag --compact")
        .mask(r"took [\d.]+[^\s.]+", "took [time]")
        .mask(r"\d+ kB -> \d+ kB", "[size] -> [size]")
        .check_text();
}

#[test]
fn ekctl_del() {
    Example::online("ekctl del --prefix /app/").check_text();
}

#[test]
fn ekctl_get() {
    Example::online("ekctl get --prefix /app/ -w table").check_text();
}

#[test]
fn ekctl_lease_grant() {
    Example::online("ekctl lease grant 1h").mask(r"^lease \S+", "lease [id]").check_text();
}

#[test]
fn ekctl_lease_revoke() {
    Example::online("ekctl lease revoke a").after("ekctl lease grant 900 --id a").check_text();
}

#[test]
fn ekctl_lease_timetolive() {
    Example::online("ekctl lease timetolive a")
        .after("ekctl lease grant 900 --id a")
        .mask(r"remaining\(\d+s\)", "remaining([time])")
        .check_text();
}

#[test]
fn ekctl_put() {
    Example::online("ekctl put /app/color green").check_text();
}

#[test]
fn ekctl_role_add() {
    Example::online("ekctl role add reader").check_text();
}

#[test]
fn ekctl_role_grant_permission() {
    Example::online("ekctl role grant-permission reader read /app/ --prefix")
        .after("ekctl role add reader")
        .check_text();
}

#[test]
fn ekctl_snapshot_save() {
    Example::online("ekctl snapshot save --compress gzip backup.db.gz").check_text();
}

#[test]
fn ekctl_user_add() {
    Example::online("ekctl user add web:web-secret").check_text();
}

#[test]
fn ekctl_user_grant_role() {
    Example::online("ekctl user grant-role alice reader")
        .after("ekctl role add reader")
        .check_text();
}

#[test]
fn ekctl_watch() {
    Example::online("ekctl watch /app/debug --rev 1 --count 2").check_text();
}

#[test]
fn dump_db_iterate_bucket() {
    Example::offline("ek-dump-db iterate-bucket m0.etcd meta --decode").check_text();
}

#[test]
fn dump_db_page() {
    Example::offline("ek-dump-db page tuesday.db 2 --decode").check_text();
}
