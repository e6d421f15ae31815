//! The settings of recorded containers and Pods. No test here starts a process.

use super::{connection_settings, service};
use crate::container::Workload;
use crate::container::recorded::{ENGINES, container, pod};
use crate::deployment::Installer;

#[test]
fn every_engine_gives_the_listener_and_the_data_directory() {
    for engine in ENGINES {
        for (name, listener, data_dir, user) in [
            ("published", "0.0.0.0", "/data/etcd", 0),
            ("private", "0.0.0.0", "/default.etcd", 0),
            ("host", "localhost", "/tmp/default.etcd", 1001),
        ] {
            let workload = Workload::Container(container(engine, name));
            let settings = connection_settings(&workload);
            assert!(settings.is_complete && settings.rejections.is_empty(), "{engine} {name}");
            assert_eq!(settings.own_data_dir(), Some(data_dir.into()), "{engine} {name}");
            assert_eq!(settings.user_id, Some(user), "{engine} {name}");
            assert_eq!(settings.version.unwrap().minor(), 5, "{engine} {name}");
            assert_eq!(service(workload).listener, listener, "{engine} {name}");
        }
    }
}

#[test]
fn stateful_set_pod_has_its_own_name_and_peers() {
    let of = |name| service(Workload::Pod(pod(name)));
    let own = of("etcd-0");
    assert_eq!(own.endpoint(), "http://etcd-0.default:2379");
    assert_eq!(own.server_name, "etcd-0.etcd.default.svc.cluster.local");
    let peers = own.peers_among(["single", "etcd-1", "crashing", "etcd-2"].map(of).into());
    assert_eq!(Vec::from_iter(peers.iter().map(|it| it.workload.name())), ["etcd-1", "etcd-2"]);
}

#[test]
fn kubeadm_pod_has_probes_and_host_paths() {
    let workload = Workload::Pod(pod("etcd-node1"));
    assert!(workload.uses_host_network());
    let mut settings = connection_settings(&workload);
    settings.is_remote = false;
    assert_eq!(settings.installer, Some(Installer::Kubeadm));
    assert_eq!(settings.data_dir(), Ok("/var/lib/etcd".into()));
    assert_eq!(
        Vec::from_iter(settings.probe_urls.iter().map(ToString::to_string)),
        ["http://127.0.0.1:2381"; 2]
    );
    assert_eq!(service(workload).endpoint(), "https://etcd-node1.kube-system:2379");
}
