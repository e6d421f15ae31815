//! Reverts a namespace under a real kube-apiserver and kube-controller-manager.

use crate::support::etcd;
use crate::support::process::free_ports;
use crate::support::shell::bash;

/// Checks that a revert releases no volume and names the unreadable Secrets.
fn check_revert(server: &str) {
    let directory = tempfile::tempdir().unwrap();
    std::fs::write(directory.path().join("check.sh"), include_str!("control_plane.sh")).unwrap();
    let port = free_ports(1)[0];
    bash(
        directory.path(),
        &format!(
            "{server} -- bash -ex check.sh {port} >log 2>&1 || {{ cat log; tail api.log; exit 1; }}"
        ),
    );
}

#[test]
#[ignore = "needs kube-apiserver, kube-controller-manager, kubectl and openssl in PATH"]
fn manual_on_ekd() {
    check_revert("ekd run");
}

#[test]
#[ignore = "needs the same programs, and etcd in ETCDKIT_LIVE"]
fn manual_each_version_of_etcd() {
    check_revert(&format!("ekd cluster --size 1 --etcd '{}'", etcd::newest().display()));
}
