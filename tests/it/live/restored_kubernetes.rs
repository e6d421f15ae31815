//! Restores one backup twice under a real kube-apiserver, which keeps running.

use crate::support::etcd;
use crate::support::process::free_ports;
use crate::support::shell::bash_command;

#[test]
#[ignore = "needs kube-apiserver, kubectl and openssl in PATH, and etcd in ETCDKIT_LIVE"]
fn manual_api_server_lists_the_objects_of_the_backup() {
    let directory = tempfile::tempdir().unwrap();
    let script = include_str!("restored_kubernetes.sh");
    std::fs::write(directory.path().join("check.sh"), script).unwrap();
    let mut command = bash_command(
        directory.path(),
        "timeout 600 bash -ex check.sh >log 2>&1 || { cat log; tail api.log; exit 1; }",
    );
    let ports = free_ports(3).into_iter().map(|port| port.to_string());
    command.env("SERVER", etcd::newest()).envs(["API", "CLIENT", "PEER"].into_iter().zip(ports));
    let output = command.output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stdout));
}
