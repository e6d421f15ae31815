//! Three endpoints, of which the first is faulty and lacks the cluster's newest data.

use std::path::Path;

use crate::support::cluster::Cluster;
use crate::support::process::{Server, eventually, free_ports, http_get};
use crate::support::sandbox::{self, Outcome};
use crate::support::shell::bash_command;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Fault {
    Killed,
    Paused,
    Isolated,
    Learner,
    Foreign,
}

pub(super) struct Scene {
    pub(super) cluster: Cluster,
    /// Keeps the other cluster running.
    _foreign: Option<Cluster>,
    pub(super) faulty: String,
    pub(super) healthy: String,
}

/// Runs a script in the cluster's directory, with these endpoints.
pub(super) fn run_at(cluster: &Cluster, endpoints: &str, script: &str) -> Outcome {
    let mut command = bash_command(cluster.directory(), script);
    command.env("ETCDCTL_ENDPOINTS", endpoints).output().unwrap().into()
}

/// Starts `etcd grpc-proxy` in front of all members, and waits until it serves.
pub(super) fn grpc_proxy(etcd: &Path, cluster: &Cluster) -> Server {
    let address = format!("127.0.0.1:{}", free_ports(1)[0]);
    let mut command = sandbox::command(cluster.directory(), etcd);
    command.args(["grpc-proxy", "start", "--endpoints", &cluster.endpoints().join(",")]);
    command.args(["--listen-addr", &address, "--advertise-client-url", &address]);
    let proxy = Server::spawn(&mut command, address, cluster.directory().join("proxy.log"));
    eventually("the proxy serves", || run_at(cluster, &proxy.endpoint, "ekctl get k").code == 0);
    proxy
}

/// Restarts a member with another program.
pub(super) fn upgrade(cluster: &Cluster, at: usize, etcd: &Path) {
    let name = format!("m{at}");
    cluster.control(&["stop", &name]);
    cluster.control(&["start", &name, "--etcd", etcd.to_str().unwrap()]);
}

/// Waits until `m0` reports a cluster version such as `3.5`.
pub(super) fn wait_for_cluster_version(cluster: &Cluster, version: &str) {
    let (address, field) = (cluster.endpoint(0).parse().unwrap(), format!("cluster\":\"{version}"));
    eventually("the cluster has the version", || {
        http_get(address, "/version").is_ok_and(|page| page.contains(&field))
    });
}

impl Scene {
    /// Stores old data, causes the fault in `m2`, and then stores new data through `m0` and `m1`.
    pub(super) fn new(etcd: &Path, fault: Fault, flags: &[&str], setup: &str) -> Self {
        let flags = [&["--unsafe-no-fsync", "--bcrypt-cost=4"], flags].concat();
        let mut cluster =
            Cluster::launch(etcd, if fault == Fault::Learner { 2 } else { 3 }, &flags);
        let healthy = format!("{},{}", cluster.url(0), cluster.url(1));
        if fault == Fault::Learner {
            cluster.add_member(true);
        }
        let old = "ekctl put /app/color old; ekctl lease grant 600 | cut -d' ' -f2 >old-lease";
        let new =
            "ekctl put /app/color new; ekctl lease revoke $(<old-lease); ekctl user add alice:pw
                   ekctl role add editors; ekctl lease grant 600 | cut -d' ' -f2 >new-lease";
        run_at(&cluster, &healthy, &format!("{old}; {setup}")).ok();
        let foreign = (fault == Fault::Foreign).then(|| Cluster::launch(etcd, 1, &flags));
        match (fault, &foreign) {
            (Fault::Killed, _) => drop(cluster.control(&["kill", "m2"])),
            (Fault::Paused, _) => drop(cluster.control(&["pause", "m2"])),
            (Fault::Isolated, _) => drop(cluster.control(&["isolate", "m2"])),
            (_, Some(other)) => drop(run_at(other, &other.url(0), "ekctl put /app/color old").ok()),
            (_, None) => {}
        }
        let faulty = foreign.as_ref().map_or_else(|| cluster.url(2), |other| other.url(0));
        let scene = Self { cluster, _foreign: foreign, faulty, healthy };
        scene.run_at(&scene.healthy, new).ok();
        scene
    }

    /// Runs a script with all three endpoints.
    pub(super) fn run(&self, script: &str) -> Outcome {
        self.run_at(&format!("{},{}", self.faulty, self.healthy), script)
    }

    /// Runs a script as the user in the file `user`, if there is one.
    pub(super) fn run_at(&self, endpoints: &str, script: &str) -> Outcome {
        let login = "[ ! -f user ] || export ETCDCTL_USER=$(<user)";
        run_at(&self.cluster, endpoints, &format!("{login}; {script}"))
    }
}
