//! Records three real members to MinIO while endpoints are cut off, wiped, damaged or copied.

use serde_json::Value;

use super::harness::{Monitor, QUICK, Recorder, wait_for_backup};
use super::s3::Minio;
use crate::support::assertions::assert_has;
use crate::support::cluster::Cluster;
use crate::support::etcd::{binary, newest_version};
use crate::support::process::{Server, eventually};
use crate::support::shell::bash;

const LOCATION: &str = "s3://bucket/b";

struct Production {
    version: &'static str,
    cluster: Cluster,
    minio: Minio,
    monitor: Monitor,
    /// Every acknowledged revision, with the keys that etcd had at it.
    states: Vec<(i64, Value)>,
}

impl Production {
    fn start() -> Self {
        let version = newest_version();
        let etcd = binary(version, "etcd");
        let cluster = Cluster::launch(&etcd, 3, &[]);
        Self { version, cluster, minio: Minio::new(), monitor: Monitor::new(), states: Vec::new() }
    }

    fn shell(&self, script: &str) -> String {
        bash(self.cluster.directory(), &format!("{}{script}", self.minio.exports()))
    }

    fn record(&self) -> Recorder {
        let endpoints = self.cluster.endpoints().join(",");
        let monitor = self.monitor.flag();
        let flags = format!("{LOCATION} --interval 1s --endpoints {endpoints} {monitor}");
        Recorder::start(self.cluster.directory(), &self.minio.exports(), &flags)
    }

    /// Writes through m1, and waits until the backup has that.
    fn write(&mut self, key: &str, value: &str) {
        let etcdctl = binary(self.version, "etcdctl");
        let etcdctl = format!("{etcdctl:?} --endpoints {} -w json", self.cluster.url(1));
        let mut reply = Value::Null;
        eventually("the write succeeds", || {
            let script =
                format!("{etcdctl} put {key} {value} >&2 && {etcdctl} get '' --prefix || true");
            reply = serde_json::from_str(&self.shell(&script)).unwrap_or_default();
            !reply.is_null()
        });
        self.states.push((reply["header"]["revision"].as_i64().unwrap(), reply["kvs"].take()));
        wait_for_backup(|| self.shell(&format!("ekutl backup list {LOCATION} -w json || true")));
    }

    fn assert_nothing_is_lost(&self) {
        for (revision, keys) in &self.states {
            let stored =
                self.shell(&format!("ekutl get '' --prefix {LOCATION}@{revision} -w json"));
            assert_eq!(serde_json::from_str::<Value>(&stored).unwrap()["kvs"], *keys);
        }
        self.shell(&format!("ekutl backup list {LOCATION} --strict --max-age 5m"));
        self.shell(&format!("ekutl backup verify {LOCATION}"));
        eventually("the recorder is healthy", || self.monitor.health().0 == 200);
    }

    fn log(&self) -> String {
        self.shell("cat run.log")
    }
}

#[test]
#[ignore = "needs real etcd and MinIO"]
fn a_partition_a_wiped_member_and_a_drill_lose_nothing() {
    let mut site = Production::start();
    let recorder = site.record();
    site.write("color", "first");
    let followed = site.monitor.health().1["endpoint"].as_str().unwrap().to_owned();
    // The writes go through m1, so the fault must hit another member.
    let victim = if site.cluster.endpoint(2) == followed { 2 } else { 0 };
    site.cluster.control(&["isolate", &format!("m{victim}")]);
    site.write("color", "isolated");
    site.cluster.control(&["heal"]);
    site.assert_nothing_is_lost();

    recorder.stop();
    site.cluster.kill(0);
    std::fs::remove_dir_all(site.cluster.data_dir(0)).unwrap();
    let alone = format!("--initial-cluster=m0={}", site.cluster.peer_url(0));
    site.cluster.run_with(0, &[&alone, "--initial-cluster-state=new"]);
    let get = format!("ekctl --endpoints {} get color && echo empty || true", site.cluster.url(0));
    eventually("m0 serves an empty cluster", || site.shell(&get) == "empty\n");
    let recorder = site.record();
    site.write("color", "wiped");
    site.assert_nothing_is_lost();

    site.shell(&format!("ekutl snapshot restore {LOCATION} --data-dir drill"));
    let drill_data = site.cluster.directory().join("drill");
    let drill = Server::start(&binary(site.version, "etcd"), &drill_data, &QUICK);
    let in_drill = format!("ekctl --endpoints {} --command-timeout 60s", drill.endpoint);
    eventually("the drill serves", || drill.ctl(&["get", "color"]).status.success());
    let output = site.shell(&format!(
        "{in_drill} put color drill; {in_drill} backup run {LOCATION} 2>&1 || echo \"exit $?\""
    ));
    assert_has(&output, "give each cluster its own location");
    assert_has(&output, "exit 1");
    site.write("color", "last");
    site.assert_nothing_is_lost();

    // Only the stray is left. Its word alone must not replace the history.
    site.cluster.kill_all([1, 2]);
    eventually("the stray is rejected", || site.log().contains("only 1 of 3 endpoints"));
    eventually("the recorder is unhealthy", || site.monitor.health().0 == 503);
    site.shell(&format!("! ekutl backup list {LOCATION} --max-age 10s"));
    assert_eq!(site.shell(&format!("ekutl get color {LOCATION}")), "color\nlast\n");
    drop(recorder);
}

#[test]
#[ignore = "needs real etcd and MinIO"]
fn a_member_with_a_damaged_value_is_not_recorded() {
    let mut site = Production::start();
    let recorder = site.record();
    site.write("owner", "alice-smith");
    recorder.stop();
    site.cluster.control(&["stop", "m0"]);
    site.shell("LC_ALL=C sed -i s/alice-smith/alice-smitX/g m0/member/snap/db");
    site.cluster.control(&["start", "m0"]);
    let endpoints = site.cluster.endpoints().join(",");
    let damaged = site.shell(&format!("ekctl --endpoints {} get owner", site.cluster.url(0)));
    assert_eq!(damaged, "owner\nalice-smitX\n");

    let _recorder = site.record();
    site.write("color", "green");
    site.assert_nothing_is_lost();
    // A new location has no history to compare with, but the other members outvote the snapshot.
    site.shell(&format!("ekctl --endpoints {endpoints} backup run fresh --once"));
    assert_eq!(site.shell("ekutl get owner fresh"), "owner\nalice-smith\n");
}
