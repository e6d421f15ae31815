//! The choices of this module, on recorded replies. No test here starts a process.

use std::path::Path;
use std::sync::Arc;

use serde_json::json;

use super::engines::address::{Basis, Placement};
use super::engines::choice::ContainerCandidates;
use super::engines::compose::Project;
use super::engines::inspect::{Inspect, NamedVolume};
use super::pods::manifest::{List, Manifest};
use super::pods::pod_status::Event;
use super::recorded::{ENGINES, container, pod, replies};
use super::{ComposeFile, Container, ContainerVolume, Error, WorkloadState, reply};

#[test]
fn every_engine_gives_the_command_and_the_state() {
    for engine in ENGINES {
        for (name, command, is_running, exit_code) in [
            ("private", "etcd", true, None),
            ("host", "etcd", true, None),
            ("failed", "etcd --no-such-flag", false, Some(2)),
            ("created", "etcd", false, None),
        ] {
            let inspect = container(engine, name).inspect;
            let state = WorkloadState::of_container(&inspect);
            assert_eq!(inspect.command().join(" "), command, "{engine} {name}");
            assert_eq!(
                [state.is_running, state.started.is_some()],
                [is_running; 2],
                "{engine} {name}"
            );
            assert_eq!(state.last_exit.map(|exit| exit.code), exit_code, "{engine} {name}");
            assert_eq!(inspect.host_config.auto_remove, name == "created", "{engine} {name}");
        }
        let inspect = container(engine, "published").inspect;
        assert_eq!(inspect.compose_label("project"), Some("shop"), "{engine}");
        assert!(
            inspect.hostname_path.as_ref().unwrap().contains(inspect.id.as_ref().unwrap()),
            "{engine}"
        );
        assert!(inspect.state.pid > Some(0), "{engine}");
    }
}

#[test]
fn engine_reply_with_a_wrong_type_is_rejected() {
    assert!(reply::parse::<Inspect>(json!({"Mounts": null, "Unknown": 1})).is_some());
    assert!(reply::parse::<Inspect>(json!({"State": {"Running": "yes"}})).is_none());
}

#[test]
fn address_depends_on_the_network_and_on_where_the_engine_runs() {
    use Basis::{Guessed, Private, Vouched};
    use Placement::{Local, Unknown};
    let remote = || Placement::Remote("far".to_owned());
    for engine in ENGINES {
        let own = if engine == "podman-5" { "10.88.0.3" } else { "192.0.2.3" };
        for (name, listener, placement, expected) in [
            ("published", "0.0.0.0", Local, Some(("127.0.0.1", 12379, Vouched))),
            ("published", "0.0.0.0", Unknown, Some(("127.0.0.1", 12379, Guessed))),
            ("published", "0.0.0.0", remote(), None),
            ("published", "localhost", Local, None),
            ("private", "0.0.0.0", Local, Some((own, 2379, Private))),
            ("private", "192.0.2.9", Local, Some(("192.0.2.9", 2379, Private))),
            ("private", "0.0.0.0", remote(), None),
            ("host", "localhost", Local, Some(("localhost", 2379, Guessed))),
            ("host", "::", Local, Some(("::1", 2379, Guessed))),
            ("host", "0.0.0.0", remote(), Some(("far", 2379, Guessed))),
            ("host", "localhost", remote(), None),
            ("created", "0.0.0.0", Local, None),
        ] {
            let address = container(engine, name).choose_address(listener, 2379, &placement).ok();
            let found = address.as_ref().map(|it| (&*it.host, it.port, it.basis));
            assert_eq!(found, expected, "{engine} {name} {listener} {placement:?}");
        }
    }
}

#[test]
fn every_engine_gives_the_volumes() {
    for engine in ENGINES {
        let named: Vec<NamedVolume> = replies(&format!("{engine}/volumes.json")).remove(0);
        let volumes = ContainerVolume::list(&container(engine, "published").inspect, &named);
        let holding = |path| ContainerVolume::holding(&volumes, Path::new(path));
        let source = |path| holding(path).unwrap().source.clone().unwrap();
        assert!(source("/data/etcd").ends_with("volumes/data/_data"), "{engine}");
        assert_eq!(source("/certs"), Path::new("/var/lib/certs"), "{engine}");
        assert!(holding("/scratch").unwrap().is_volatile, "{engine}");
        assert!(holding("/database").is_none(), "{engine}");
    }
}

#[test]
fn subpath_is_part_of_the_source() {
    for engine in ["docker-28", "podman-5"] {
        let volumes = ContainerVolume::list(&container(engine, "subpath").inspect, &[]);
        assert!(volumes[0].source.as_ref().unwrap().ends_with("data/_data/part"), "{engine}");
    }
}

#[test]
fn driver_decides_whether_a_volume_has_a_lasting_path() {
    let inspect = container("docker-28", "published").inspect;
    for (driver, options, source, is_volatile) in [
        ("local", json!({"device": "/srv", "o": "bind"}), Some("/srv"), false),
        ("local", json!({"device": ":/export", "type": "nfs"}), None, false),
        ("local", json!({"device": "tmpfs", "type": "tmpfs"}), None, true),
        ("plugin", json!(null), None, false),
    ] {
        let named = reply::parse(json!({"Name": "data", "Driver": driver, "Options": options}));
        let volumes = ContainerVolume::list(&inspect, named.as_slice());
        let data = ContainerVolume::holding(&volumes, "/data".as_ref()).unwrap();
        assert_eq!(
            (data.source.as_deref(), data.is_volatile),
            (source.map(Path::new), is_volatile),
            "{options}"
        );
    }
}

/// Returns a container whose Compose project is the part of `name` before the hyphen.
fn composed(name: &str) -> Container {
    let mut found = Container { name: name.to_owned(), ..container("docker-28", "published") };
    let project = name.split('-').next().unwrap().to_owned();
    Arc::make_mut(&mut found.inspect)
        .config
        .labels
        .insert("com.docker.compose.project".to_owned(), project);
    found
}

#[test]
fn name_comes_before_a_service_and_a_service_before_an_id() {
    let shop = Some("{name: shop, services: {db: null}}");
    for (inspected, services, file, expected) in [
        (None, "", None, "nothing"),
        (Some("db"), "", None, "db"),
        (Some("db"), "shop-1", shop, "db, not shop-1"),
        (Some("db"), "", shop, "db, not the service in compose.yaml"),
        (Some("by-id"), "", None, "by-id"),
        (Some("by-id"), "shop-1", None, "shop-1, not by-id"),
        (None, "lab-1 shop-1", shop, "shop-1, not lab-1"),
        (None, "lab-1 shop-1", None, "ambiguous"),
        (None, "shop-1 shop-2", shop, "ambiguous"),
        (None, "lab-1", shop, "other project"),
        (None, "lab-1", Some("{name: shop, include: [more.yaml]}"), "other project"),
        (None, "lab-1", Some("{name: shop, services: {web: {}}}"), "lab-1"),
    ] {
        let candidates = ContainerCandidates {
            name: "db",
            inspected: inspected.map(composed),
            services: services.split_whitespace().map(composed).collect(),
            project: file.map(|text| Project {
                file: "compose.yaml".into(),
                documents: vec![ComposeFile::parse(text).unwrap()],
                name: None,
            }),
        };
        let choice = candidates.choose();
        let found = match &choice {
            Ok(None) => "nothing",
            Ok(Some(chosen)) => chosen.note.as_ref().unwrap_or(&chosen.name),
            Err(Error::AmbiguousService { .. }) => "ambiguous",
            Err(Error::OtherProject { .. }) => "other project",
            Err(error) => panic!("{error}"),
        };
        assert_eq!(
            found.trim_start_matches("--container db selects container "),
            expected,
            "{services} {file:?}"
        );
    }
}

#[test]
fn strongest_sign_selects_the_container_of_a_pod() {
    for (first, second, expected) in [
        (json!({"name": "a", "image": "etcd"}), json!({"name": "etcd"}), Some("etcd")),
        (json!({"image": "etcd"}), json!({"name": "b", "command": ["/bin/etcd"]}), Some("b")),
        (json!({"name": "a", "ports": [{"containerPort": 2379}]}), json!({}), Some("a")),
        (json!({"image": "etcd/proxy"}), json!({"name": "b", "image": "a/etcd:3"}), Some("b")),
        (json!({"image": "etcd"}), json!({"image": "etcd"}), None),
        (json!({"name": "etcd", "ports": 2379, "args": [1], "env": {}}), json!(7), Some("etcd")),
    ] {
        let document = json!({"spec": {"containers": [first, second]}});
        let manifest = Manifest::from_document(&document).unwrap();
        assert_eq!(manifest.etcd_container().map(|it| &*it.name), expected, "{document}");
    }
}

#[test]
fn status_and_events_give_the_state_of_a_pod() {
    for (name, status, exit_code, obstacle) in [
        ("etcd-node1", "Running", None, None),
        ("crashing", "CrashLoopBackOff", Some(2), None),
        ("no-image", "ErrImageNeverPull", None, Some("ErrImageNeverPull")),
        ("no-secret", "ContainerCreating", None, Some("FailedMount")),
    ] {
        let events: List<Event> = replies("kubectl/events.json").remove(0);
        let manifest = pod(name).manifest;
        let state = WorkloadState::of_pod(&manifest).with_events(&manifest, events.items);
        assert_eq!((&*state.status, state.last_exit.map(|it| it.code)), (status, exit_code));
        assert_eq!([state.is_running, state.started.is_some()], [status == "Running"; 2], "{name}");
        assert_eq!(state.obstacle.as_ref().and_then(|it| it.split(':').next()), obstacle);
    }
}

#[test]
fn owner_decides_which_pods_belong_together() {
    for (name, is_sibling, selector, deployment) in [
        ("etcd-1", true, Some("app=etcd"), None),
        ("etcd-node1", false, Some("component=etcd"), None),
        ("single", false, None, Some("single")),
        ("crashing", false, None, None),
    ] {
        let found = pod(name);
        assert_eq!(found.is_sibling(&pod("etcd-0")), is_sibling, "{name}");
        assert_eq!(
            (found.neighbor_selector().as_deref(), found.deployment()),
            (selector, deployment)
        );
    }
    assert!(!pod("crashing").is_sibling(&pod("no-image")));
}
