//! The commands of `ekd`. etcd has none.

use super::example::Example;
use super::scene::Scene;
use crate::support::ekd::ekd;
use crate::support::etcd;
use crate::support::process::start_command;

fn background(line: &'static str) -> Example {
    Example::offline(line).mask(r"(process|^pid)( +)\d+", "$1$2[pid]").mask_fields("pid")
}

fn with_server(line: &'static str) -> Example {
    background(line).after("ekd start --port 0")
}

#[test]
fn env() {
    // The variable encodes the port and the directory.
    with_server("ekd env")
        .without_variables()
        .mask("(EKD_ENV=1):[^;]+", "$1:[state]")
        .mask(r"(EKD_PORT=)\d+", "$1#####")
        .check();
}

#[test]
fn list() {
    with_server("ekd list").check();
}

#[test]
fn logs() {
    // `ekd start` can return before the last record is in the log.
    // A slow fsync would add a warning.
    background("ekd logs")
        .after("ekd start --port 0 --unsafe-no-fsync")
        .after("until grep -q milliseconds default.etcd/ekd.log; do sleep 0.05; done")
        .mask(r"^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{3} ", "[time] ")
        .mask(r"(ekd-version|milliseconds)=\S+", "$1=[varies]")
        .check();
}

#[test]
fn reset() {
    with_server("ekd reset --yes").check();
}

#[test]
fn restart() {
    with_server("ekd restart").check();
}

#[test]
fn rm() {
    with_server("ekd rm --yes").check();
}

#[test]
fn run() {
    Example::offline("ekd run --from tuesday.db -- ekctl get /jobs/1").check();
}

#[test]
fn start() {
    background("ekd start --port 0").check();
}

#[test]
fn status() {
    with_server("ekd status").check();
}

#[test]
fn stop() {
    with_server("ekd stop").check();
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn cluster() {
    let scene = Scene::new();
    std::os::unix::fs::symlink(etcd::binary("3.5.1", "etcd"), scene.path().join("etcd")).unwrap();
    let line = "ekd cluster --etcd ./etcd --data-dir rehearsal --ready-file ready & \
                until [ -s ready ]; do sleep 0.05; done; kill $!; wait $!";
    Example::offline(line).mask(r"ready in .*", "ready in [time]").check_in(&scene);
}

/// The commands share one cluster, which m0 leads. A long election timeout keeps it the leader.
#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn cluster_controls() {
    let mut scene = Scene::new();
    let mut command = ekd(&scene.path());
    command.args(["cluster", "--etcd"]).arg(etcd::binary("3.5.1", "etcd"));
    let flags = ["--data-dir=rehearsal", "--election-timeout=5000"];
    scene.server = Some(start_command(command, &scene.path(), &flags));
    scene.run("ekctl move-leader m0").ok();
    for (fault, line) in [
        (None, "ekd cluster status --data-dir rehearsal"),
        (None, "ekd cluster pause m2 --data-dir rehearsal"),
        (Some("pause"), "ekd cluster resume m2 --data-dir rehearsal"),
        (None, "ekd cluster isolate m2 --data-dir rehearsal"),
        (Some("isolate"), "ekd cluster heal m2 --data-dir rehearsal"),
        (None, "ekd cluster stop m2 --data-dir rehearsal"),
        (None, "ekd cluster kill m2 --data-dir rehearsal"),
        (Some("kill"), "ekd cluster start m2 --data-dir rehearsal"),
    ] {
        // At most one of the three undoes the previous command, and the others fail.
        let mut example = Example::offline(line)
            .after("export EKD_CLUSTER=$PWD/rehearsal")
            .after("for undo in resume heal start; do ekd cluster $undo m2 || true; done")
            // The members' IDs follow from their ports.
            .mask_fields("id pid");
        if let Some(fault) = fault {
            example = example.after(&format!("ekd cluster {fault} m2 --no-wait"));
        }
        example.check_in(&scene);
    }
}
