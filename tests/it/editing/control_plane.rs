//! Reverts a namespace under a real kube-apiserver and kube-controller-manager.

use crate::support::process::free_ports;
use crate::support::shell::bash;

#[test]
#[ignore = "needs kube-apiserver, kube-controller-manager, kubectl and openssl in PATH"]
fn manual_revert_releases_no_volume_and_names_unreadable_secrets() {
    let directory = tempfile::tempdir().unwrap();
    std::fs::write(directory.path().join("check.sh"), include_str!("control_plane.sh")).unwrap();
    let port = free_ports(1)[0];
    bash(
        directory.path(),
        &format!("ekd run -- bash -ex check.sh {port} >log 2>&1 || {{ cat log; exit 1; }}"),
    );
}
