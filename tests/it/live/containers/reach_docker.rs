//! `--container` on a real Docker engine.

use std::fs;

use crate::support::host::{self, Host};

const LISTEN: &str =
    "--listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://127.0.0.1:2379";

/// Starts a service that has no shell and no published port, and writes one key.
fn start_service(host: &Host) {
    let compose = format!(
        "services:
  etcd:
    image: $IMAGE_ETCD
    command: etcd {LISTEN} --data-dir /etcd
    environment: [ETCD_ROOT_PASSWORD=hunter2]
    volumes: ['data:/etcd']
    restart: always
volumes: {{data: {{}}}}"
    );
    fs::write(host.path().join("compose.yaml"), compose).unwrap();
    host.bash("docker-compose -p app up -d");
    host.wait_for("docker exec app-etcd-1 etcdctl put color blue");
}

#[test]
#[ignore = "needs root and Docker's packages"]
fn docker_compose_service_needs_only_the_flag() {
    host::docker(|host| {
        start_service(host);
        for name in ["app-etcd-1", "etcd"] {
            assert_eq!(host.bash(&format!("ekctl --container {name} get color")), "color\nblue\n");
        }
        host.bash("ekctl --container etcd snapshot save backup.db");
        assert_eq!(host.bash("ekutl get color backup.db"), "color\nblue\n");
        let report = host.bash("ekutl doctor --container etcd");
        assert!(report.contains("etcd is running.") && report.contains("(sound)"), "{report}");
    });
}
