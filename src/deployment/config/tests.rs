//! The settings of recorded containers and Pods. No test here starts a process.

use std::fs;

use serde_json::json;

use super::{connection_settings, docker, pod, service};
use crate::base::container::Workload;
use crate::base::container::manifest::Manifest;
use crate::base::container::recorded::{ENGINES, container, pod};
use crate::deployment::server_config::Flag;
use crate::deployment::{Installer, MemberSettings, NodeRoot, RejectedSetting};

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

const DEFAULT: &str = "EKD_DEFAULT_HOST=0.0.0.0";
const DROP_IN: &str = "EKD_DEFAULT_HOST=0.0.0.0 EKD_DROP_IN=1";

/// Reads the settings of a container that has these volumes, and these files on them.
fn diagnose(
    variables: &str,
    command: &str,
    volumes: &str,
    files: &[(&str, &str)],
) -> MemberSettings {
    let root = tempfile::tempdir().unwrap();
    let mut settings =
        MemberSettings { root: NodeRoot::at(root.path()), ..MemberSettings::default() };
    for (path, text) in files {
        let path = settings.root.locate(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }
    let [variables, command, volumes] =
        [variables, command, volumes].map(|it| Vec::from_iter(it.split_whitespace()));
    let mounts = volumes.iter().map(|path| json!({"Source": path, "Destination": path}));
    let inspect = json!({
        "Path": command[0],
        "Args": command[1..],
        "Config": {"Env": variables, "WorkingDir": "/var/lib/etcd"},
        "Mounts": Vec::from_iter(mounts),
    });
    docker::read(&serde_json::from_value(inspect).unwrap(), &mut settings)
        .apply(&mut settings)
        .unwrap();
    settings
}

#[test]
fn image_decides_the_listener() {
    for (image, command, expected) in [
        ("", "etcd", Some("http://localhost:2379")),
        (DEFAULT, "etcd", Some("http://0.0.0.0:2379")),
        (DEFAULT, "ekd --port 7 --auto-mtls", Some("https://0.0.0.0:7")),
        (DEFAULT, "ekd --ephemeral --test-controls", Some("http://localhost:2379")),
        (DEFAULT, "ekd --port 7 --no-such-flag", None),
        (DROP_IN, "etcd --max-wals many --quota-backend-bytes 1GiB", None),
        (DROP_IN, "etcd --enable-v2 --quota-backend-bytes 1GiB", Some("http://127.0.0.1:2379")),
        (DROP_IN, "etcd --listen-client-urls http://0.0.0.0:7", Some("http://0.0.0.0:7")),
    ] {
        let settings = diagnose(image, command, "", &[]);
        assert_eq!(settings.raw(Flag::ListenClientUrls), expected, "{image} {command}");
        let rejections = if expected.is_none() { 1 } else { 0 };
        assert_eq!(settings.rejections.len(), rejections, "{image} {command}");
    }
}

#[test]
fn drop_in_image_on_the_host_network_is_no_more_open_than_the_replaced_image() {
    for (image, variables, expected) in [
        (DEFAULT, "", "http://0.0.0.0:2379"),
        (DROP_IN, "", "http://127.0.0.1:2379"),
        (DROP_IN, "ETCD_AUTO_TLS=true", "https://127.0.0.1:2379"),
        (DROP_IN, "ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:7", "http://0.0.0.0:7"),
        (DROP_IN, "ALLOW_NONE_AUTHENTICATION=yes", "http://0.0.0.0:2379"),
        (DROP_IN, "ETCD_ROOT_PASSWORD_FILE=/secret", "http://0.0.0.0:2379"),
        (DROP_IN, "ALLOW_NONE_AUTHENTICATION=yes ETCD_CFG_NAME=a", "http://127.0.0.1:2379"),
        (DROP_IN, "ETCD_CFG_LISTEN_CLIENT_URLS=http://0.0.0.0:7", "http://0.0.0.0:7"),
    ] {
        let all = Vec::from_iter(image.split_whitespace().chain(variables.split_whitespace()));
        let inspect =
            json!({"Path": "etcd", "Config": {"Env": all}, "HostConfig": {"NetworkMode": "host"}});
        let mut settings = MemberSettings::default();
        docker::read(&serde_json::from_value(inspect).unwrap(), &mut settings).guess(&mut settings);
        assert_eq!(settings.raw(Flag::ListenClientUrls), Some(expected), "{all:?}");
    }
}

#[test]
fn cfg_variables_override_the_other_variables_and_the_file() {
    let config = &[("/opt/bitnami/etcd/conf/etcd.yaml", "name: file")][..];
    for (variables, command, files, flag, expected) in [
        ("ETCD_CFG_NAME=cfg ETCD_NAME=plain", "etcd --log-requests", &[][..], Flag::Name, "cfg"),
        ("ETCD_CFG_NAME= ETCD_NAME=plain", "etcd", &[], Flag::Name, "plain"),
        ("ETCD_CFG_NAME=cfg", "etcd", config, Flag::Name, "cfg"),
        ("ETCD_CFG_NAME=cfg", "etcd --name flag", &[], Flag::Name, "flag"),
        ("ETCD_CFG_CLIENT_CERT_FILE=/crt", "etcd", &[], Flag::CertFile, "/crt"),
        ("ETCD_CFG_CLIENT_CERT_AUTH=true", "etcd", &[], Flag::ClientCertAuth, "true"),
        ("ETCD_CFG_GRPC_KEEPALIVE_TIMEOUT=5", "etcd", &[], Flag::GrpcKeepaliveTimeout, "5ns"),
        ("ETCD_CFG_EXPERIMENTAL_MAX_LEARNERS=2", "etcd", &[], Flag::MaxLearners, "2"),
    ] {
        let settings = diagnose(&format!("{DROP_IN} {variables}"), command, "/opt", files);
        assert_eq!(settings.raw(flag), Some(expected), "{variables} {command}");
    }
}

#[test]
fn image_decides_the_data_directory() {
    let bitnami = "BITNAMI_APP_NAME=etcd";
    let both = "/bitnami/etcd /own";
    let store = &[("/bitnami/etcd/data/member/snap/db", "")][..];
    let config = &[("/opt/bitnami/etcd/conf/etcd.yaml", "data-dir: /file")][..];
    for (image, command, volumes, files, expected) in [
        ("", "etcd", both, store, Some("/own")),
        (bitnami, "/opt/bitnami/scripts/etcd/run.sh", "/own", &[], Some("/bitnami/etcd/data")),
        (bitnami, "etcd", both, store, Some("/own")),
        (DEFAULT, "ekd", both, store, Some("/own")),
        (DEFAULT, "ekd --ephemeral", both, store, None),
        (DROP_IN, "etcd", both, store, Some("/bitnami/etcd/data")),
        (DROP_IN, "etcd", both, &[], Some("/own")),
        (DROP_IN, "etcd", "/bitnami", &[], Some("/bitnami/etcd/data")),
        (DROP_IN, "etcd", "/bitnami /opt", config, Some("/file")),
        (DROP_IN, "etcd --no-such-flag", both, store, None),
    ] {
        let settings = diagnose(&format!("{image} ETCD_DATA_DIR=/own"), command, volumes, files);
        assert_eq!(
            settings.own_data_dir(),
            expected.map(Into::into),
            "{image} {command} {volumes}"
        );
    }
}

#[test]
fn name_of_the_image_decides_in_a_pod() {
    for (image, expected) in [
        ("etcd:3.6.1", "/own"),
        ("etcdkit", "/own"),
        ("etcdkit:drop-in", "/bitnami/etcd/data"),
        ("bitnamilegacy/etcd:3.5", "/bitnami/etcd/data"),
    ] {
        let document = json!({"spec": {"containers": [{
            "image": image,
            "env": [{"name": "ETCD_DATA_DIR", "value": "/own"}],
            "volumeMounts": [{"name": "data", "mountPath": "/bitnami/etcd"}],
        }]}});
        let mut settings = MemberSettings::default();
        pod::read(&Manifest::from_document(&document).unwrap(), &mut settings)
            .apply(&mut settings)
            .unwrap();
        assert_eq!(settings.own_data_dir(), Some(expected.into()), "{image}");
    }
}

#[test]
fn rejected_setting_keeps_the_other_flags() {
    let variables = format!("{DROP_IN} ETCD_NAME= ETCD_DATA_DIR=/data");
    let settings = diagnose(&variables, "etcd --name a --data-dir /data", "/data", &[]);
    assert_eq!(settings.own_data_dir(), Some("/data".into()));
    assert!(
        matches!(&settings.rejections[..], [RejectedSetting::Conflict { flag, .. }] if flag == "data-dir")
    );
}

#[test]
fn bitnami_script_uses_its_config_file() {
    let files = [("/opt/bitnami/etcd/conf/etcd.yaml", "data-dir: /data")];
    let volumes = "/opt/bitnami/etcd/conf /bitnami/etcd /data";
    let settings = diagnose("", "/opt/bitnami/scripts/etcd/run.sh", volumes, &files);
    assert_eq!(settings.own_data_dir(), Some("/data".into()));
}
