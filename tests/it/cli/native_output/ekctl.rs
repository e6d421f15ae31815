//! The native commands of `ekctl`.

use super::ekutl::{CONFIG_MAP, STORED_CONFIG_MAP};
use super::example::Example;

/// Saves the contexts `prod` and `lab`. No command connects to them.
fn with_contexts(line: &'static str) -> Example {
    let endpoints = "https://etcd-1:2379,https://etcd-2:2379";
    Example::offline(line)
        .after(&format!("ekctl context add prod --endpoints {endpoints} --user alice"))
        .after("ekctl context add lab --endpoints lab:2379")
        .without_variables()
}

/// Masks everything that a benchmark measures. Its counts remain.
fn bench(line: &'static str) -> Example {
    Example::online(line)
        .mask(r"\b((in|mean|stddev|fastest|slowest|cost here) +)[\d.]+ (µs|ms|s)\b", "$1[time]")
        .mask(r"[\d.]+ requests/s", "[rate] requests/s")
        .mask(r"(^  ≤ .*\n)+", "  [histogram]\n")
        // Only a run of more than two seconds has this chart.
        .mask(r"\nrequests/s over time\n(  .*\n)+", "")
        .mask_fields("seconds wall_seconds requests_per_second client_cpu_us_per_request")
        .mask_fields("latency_ms percentiles_ms histogram over_time")
}

#[test]
fn auth_apply() {
    Example::online("ekctl auth apply access.yaml")
        .after("ekctl auth export | sed s/jobs/tasks/ >access.yaml")
        .check();
}

#[test]
fn auth_export() {
    Example::online("ekctl auth export").check();
}

#[test]
fn auth_whoami() {
    Example::online("ekctl auth whoami --user alice:alicepw").after("ekctl auth enable").check();
}

#[test]
fn backup_run() {
    Example::online("ekctl backup run backups --once")
        .mask(r"^\d{4}-\S+Z ", "[time] ")
        .mask(r"(chain-\d{8})-[0-9a-f]{8}", "$1-[random]")
        .check();
}

#[test]
fn bench_lease_keepalive() {
    bench("ekctl bench lease-keepalive --total 4").check();
}

#[test]
fn bench_put() {
    bench("ekctl bench put --total 4").check();
}

#[test]
fn bench_range() {
    bench("ekctl bench range /app/config --total 4").check();
}

#[test]
fn bench_stm() {
    bench("ekctl bench stm --total 4").check();
}

#[test]
fn bench_txn_mixed() {
    // Each request is a read or a write at random, so both kinds occur among this many.
    bench("ekctl bench txn-mixed --total 60")
        .mask(r"(read|write): \d+ requests", "$1: [count] requests")
        .mask_fields("requests")
        .check();
}

#[test]
fn bench_txn_put() {
    bench("ekctl bench txn-put --total 4").check();
}

#[test]
fn bench_watch() {
    bench("ekctl bench watch --streams 1 --watch-per-stream 2 --put-total 4").check();
}

#[test]
fn bench_watch_latency() {
    bench("ekctl bench watch-latency --streams 1 --watchers-per-stream 2 --put-total 4").check();
}

#[test]
fn check_disk() {
    // The verdict and the exit code depend on the disk. The command's unit tests have each verdict.
    Example::offline("ekctl check disk --dir . --count 3")
        .mask(r"in [\d.]+ s, \d+ a second", "in [time], [rate] a second")
        .mask(r" +\d+\.\d{3} ms +\d+\.\d{3} ms$", "    [time]      [time]")
        .mask(r"^(PASS|WARN|FAIL): .*", "[verdict]")
        .mask(r"^\[exit code 1\]\n", "")
        .mask_fields("seconds appends_per_second write_ms fdatasync_ms verdict")
        .check();
}

#[test]
fn context_add() {
    Example::offline("ekctl context add prod --endpoints https://etcd-1:2379 --user alice")
        .without_variables()
        .check();
}

#[test]
fn context_deselect() {
    with_contexts("ekctl context deselect").check();
}

#[test]
fn context_import() {
    Example::online("ekctl context import --root . --config etcd.env")
        .after("echo ETCD_NAME=m0 >etcd.env")
        .after(r"printf '%s\n' ETCD_{LISTEN,ADVERTISE}_CLIENT_URLS=$ETCDCTL_ENDPOINTS >>etcd.env")
        .without_variables()
        .check();
}

#[test]
fn context_list() {
    with_contexts("ekctl context list").check();
}

#[test]
fn context_remove() {
    with_contexts("ekctl context remove lab").check();
}

#[test]
fn context_show() {
    with_contexts("ekctl context show prod").check();
}

#[test]
fn context_use() {
    with_contexts("ekctl context use lab").check();
}

#[test]
fn cp() {
    Example::online("ekctl cp /app/ /staging/ --prefix").check();
}

#[test]
fn diff() {
    Example::online("ekctl diff monday.db --values").check();
}

#[test]
fn doctor() {
    Example::online("ekctl doctor --sample 0")
        .mask(r"at most \S+ ms", "at most # ms")
        .mask_fields("fsync_p99_seconds")
        .check();
}

#[test]
fn edit() {
    Example::online("EDITOR='sed -i.old s/green/red/' ekctl edit /app/config").check();
}

#[test]
fn export() {
    Example::online("ekctl export --out keys.ndjson").check();
}

#[test]
fn grep() {
    Example::online("ekctl grep db.internal").check();
}

#[test]
fn history() {
    Example::online("ekctl history /app/config").check();
}

#[test]
fn import() {
    Example::online("ekctl import monday.ndjson --overwrite")
        .after("ekutl export monday.db --out monday.ndjson")
        .check();
}

#[test]
fn k8s_audit() {
    Example::serving("kubernetes/snapshot.db.gz", "ekctl k8s audit --resource secrets").check();
}

#[test]
fn k8s_decode() {
    Example::offline("ekctl k8s decode settings.bin").after(STORED_CONFIG_MAP).check();
}

#[test]
fn k8s_encode() {
    Example::offline("ekctl k8s encode settings.yaml | cat -v").after(CONFIG_MAP).check();
}

#[test]
fn k8s_manifests() {
    let line = "ekctl k8s manifests --namespace shop --resource configmaps";
    Example::serving("kubernetes/shop.db.gz", line).check();
}

#[test]
fn lock_ls() {
    Example::online("ekctl lock ls")
        .after("for id in a b; do ekctl lease grant 900 --id $id; done")
        .after("for id in a b; do ekctl put job/$id web-$id --lease $id; done")
        .mask(r"^(job .* )\d{3}s ", "${1}###s ")
        .mask_fields("ttl")
        .check();
}

#[test]
fn mv() {
    Example::online("ekctl mv /jobs/ /tasks/ --prefix").check();
}

#[test]
fn revert() {
    Example::online("ekctl revert --prefix /app/ --rev 6").check();
}

#[test]
fn status() {
    // The width of the last column follows the response time.
    Example::online("ekctl status")
        .mask(r" +TIME$", "    TIME")
        .mask(r" +[\d.]+ ms$", "  [time]")
        .mask_fields("time response_seconds")
        .check();
}

#[test]
fn top() {
    Example::online("ekctl top").check();
}

#[test]
fn ls() {
    Example::online("ekctl ls /app").check();
}

#[test]
fn tree() {
    Example::online("ekctl tree").check();
}

#[test]
fn wait() {
    Example::online("ekctl wait /jobs/1 --value done").check();
}

#[test]
fn member_restart() {
    Example::online("ekctl member restart --dry-run --force").mask_fields("id version").check();
}
