//! Three endpoints, of which the first is faulty and lacks the cluster's newest data.

use std::path::Path;

use crate::support::cluster::Cluster;
use crate::support::sandbox::Outcome;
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
    let mut command = bash_command(cluster.directory(), &format!("set -o pipefail; {script}"));
    command.env("ETCDCTL_ENDPOINTS", endpoints).env("ETCDCTL_COMMAND_TIMEOUT", "60s");
    command.env("ETCDCTL_DIAL_TIMEOUT", "60s").output().unwrap().into()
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
