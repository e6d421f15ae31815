//! How `ekctl` selects a container or a Pod, and how it fails.

use serde_json::json;

use super::scene::Scene;
use crate::support::fixtures::fixture;
use crate::support::process::eventually;

const BLUE: &str = "color\nblue\n";

#[test]
fn a_read_runs_kubectl_only_to_get_and_forward() {
    let scene = Scene::new();
    assert_eq!(scene.run("ekctl --pod shop/etcd-0 get color").ok(), BLUE);
    assert_eq!(
        scene.run("cat calls").ok(),
        "get pod etcd-0 -o json -n shop\nport-forward pod/etcd-0 :2379 --address 127.0.0.1 -n shop\n"
    );
}

#[test]
fn podman_is_used_if_docker_is_missing() {
    let scene = Scene::new();
    scene
        .run("mv bin/docker bin/podman; ln -s \"$(command -v ekctl)\" \"$(command -v cat)\" bin")
        .ok();
    assert_eq!(scene.run("PATH=$PWD/bin ekctl --container store get color").ok(), BLUE);
    scene.run("rm bin/podman bin/kubectl").ok();
    for (flag, program) in [("container", "docker or podman"), ("pod", "kubectl")] {
        let outcome = scene.run(&format!("PATH=$PWD/bin ekctl --{flag} store get color"));
        outcome.exits(2).warns(&format!("cannot find {program} in PATH"));
    }
}

#[test]
fn invalid_targets_run_no_program() {
    let scene = Scene::new();
    for (flags, message) in [
        ("--pod a --container b", "cannot be used together"),
        ("--pod a --endpoints unix:none", "cannot be used together"),
        ("--kube-context a", "requires --pod"),
        ("--pod=--all", "must be NAME or NAMESPACE/NAME"),
        ("--pod a/b/c", "must be NAME or NAMESPACE/NAME"),
        ("--container ''", "must be a name or an ID"),
    ] {
        scene.run(&format!("ekctl {flags} get color")).exits(128).warns(message);
    }
    scene.run("exec -a etcdctl ekctl --pod a get color").warns("unknown flag: --pod");
    let compat = "ETCDCTL_POD=a exec -a etcdctl ekctl --endpoints 127.0.0.1:$(cat port) get color";
    assert_eq!(scene.run(compat).ok(), BLUE);
    scene.run("test ! -e calls").ok();
}

#[test]
fn mistaken_targets_get_a_hint() {
    let scene = Scene::new();
    scene.run("rm pod.json").ok();
    for (line, hint) in [
        ("ekctl --pod etcd-0 -n shop get color", "--pod NAMESPACE/NAME"),
        ("ekutl logs --pod etcd-0 --kubeconfig a", "KUBECONFIG"),
        ("ekctl --pod pod/etcd-0 get color", "without a kind of object"),
        ("ekctl --container store snapshot restore a.db", "`ekutl snapshot restore a.db`"),
        ("ekctl --container a --container store get color", "--container is repeated"),
    ] {
        scene.run(line).warns(hint);
    }
    let inherited = "ETCDCTL_CONTAINER=store ETCDCTL_POD=a ekd run -- ekctl get color";
    assert_eq!(scene.run(inherited).ok(), "");
}

#[test]
fn a_flag_overrides_the_variable_of_another_target() {
    let scene = Scene::new();
    for line in [
        "ETCDCTL_ENDPOINTS=unix:none ekctl --container store",
        "ETCDCTL_POD=a ETCDCTL_KUBE_CONTEXT=b ekctl --endpoints 127.0.0.1:$(cat port)",
    ] {
        let read = scene.run(&format!("{line} get color"));
        assert!(!read.stderr.contains("overrides"), "only a terminal gets the note: {read:?}");
        assert_eq!(read.ok(), BLUE);
    }
}

#[test]
fn failures_of_kubectl_name_their_cause() {
    let scene = Scene::new();
    scene.pod(|pod| pod["spec"]["containers"] = json!([{"name": "one"}, {"name": "two"}]));
    scene.run("ekctl --pod etcd-0 get color").exits(2).warns("runs etcd (one, two)");
    scene.pod(|_| {});
    let found = "[ $1 != get ] || exec cat pod.json";
    for (script, flags, message) in [
        ("echo 'pods is forbidden' >&2; exit 1", "", "failed: pods is forbidden"),
        ("echo '<html>'", "", "not JSON"),
        (
            "printf 'Unable to connect: no plugin\\n\\nSee https://a\\n' >&2; exit 1",
            "",
            "no plugin",
        ),
        ("echo 'Enter the code AB12' >&2; exec sleep 600", "--dial-timeout 2s", "the code AB12"),
        ("exec sleep 600 >&- 2>&-", "--dial-timeout 200ms", "did not respond within 200ms"),
        ("exec yes >&2", "--dial-timeout 200ms", "did not respond within 200ms"),
        // On a busy machine, the limit for silence can come first.
        ("while echo; do sleep 0.02; done", "--dial-timeout 200ms", "it did not "),
        ("exec cat /dev/zero", "", "its output exceeds 64 MiB"),
        ("exec sleep 600", "--dial-timeout 200ms", "did not respond within 200ms"),
        (&format!("{found}; echo 'portforward is forbidden' >&2"), "", "portforward is forbidden"),
        (&format!("{found}; sleep 600"), "--dial-timeout 1s", "did not respond within 1s"),
    ] {
        scene.program("kubectl", script);
        scene.run(&format!("ekctl --pod etcd-0 {flags} get color")).exits(2).warns(message);
    }
}

#[test]
fn a_port_of_a_remote_engine_is_not_taken_for_a_local_one() {
    let scene = Scene::new();
    let outcome = scene.run("DOCKER_HOST=ssh://me@far.invalid ekctl --container store del color");
    outcome.exits(2).warns("it runs on far.invalid, and port 2379 is not published");
    assert_eq!(scene.run("ekctl --container store get color").ok(), BLUE);
}

#[test]
fn no_forward_outlives_a_killed_command() {
    let scene = Scene::new();
    scene.run("ekctl --pod etcd-0 watch color --rev 1 >events 2>&1 & echo $! >watch.pid").ok();
    eventually("the watch runs", || scene.run("grep blue events").code == 0);
    let is_forwarding = || scene.run("ps -o stat= -p $(cat forward.pid) | grep -v Z").code == 0;
    assert!(is_forwarding());
    scene.run("kill -KILL $(cat watch.pid)").ok();
    eventually("the forward ends", || !is_forwarding());
}

#[test]
fn a_context_pins_the_cluster_and_the_namespace() {
    let scene = Scene::new();
    scene.run("ekctl context add shop --pod etcd-0 --read-only; echo lab >current; rm calls").ok();
    assert_eq!(scene.run("ekctl get color").ok(), BLUE);
    let calls = scene.run("cat calls").ok();
    assert!(calls.lines().all(|call| call.ends_with(" --context prod")), "{calls}");
    assert!(calls.contains("get pod etcd-0 -o json -n shop"), "{calls}");
    assert_eq!(scene.run("ekctl context list").ok(), "* shop, pod shop/etcd-0, (read-only)\n");
    scene.run("ekctl --context shop --kube-context lab get color").warns("different clusters");
    for flags in ["", "--pod shop/etcd-0", "--pod etcd-0"] {
        scene.run(&format!("ekctl {flags} del color")).exits(1).warns("is read-only");
    }
}

#[test]
fn released_contexts_reach_their_container_and_pod() {
    let (scene, unpacked) = (Scene::new(), tempfile::tempdir().unwrap());
    let packed = std::fs::File::open(fixture("released/8ea1279/stored.tar.zst")).unwrap();
    tar::Archive::new(zstd::Decoder::new(packed).unwrap()).unpack(unpacked.path()).unwrap();
    let ekctl = format!("XDG_CONFIG_HOME='{}/config' ekctl", unpacked.path().display());
    for (context, call) in [("docker", "container store"), ("pod", "-n shop --context staging")] {
        assert_eq!(scene.run(&format!("{ekctl} --context {context} get color")).ok(), BLUE);
        let calls = scene.run("cat calls; rm calls").ok();
        assert!(calls.contains(call), "{calls}");
    }
    assert!(scene.run(&format!("{ekctl} context show named")).ok().contains("etcd.example"));
}

#[test]
fn a_sibling_takes_over_only_if_the_pods_form_a_cluster() {
    let scene = Scene::new();
    for (cluster, code) in [("a=http://a:2380,b=http://b:2380", 0), ("", 2)] {
        let mut pod = scene.pod(|pod| {
            pod["spec"]["containers"][0]["env"] = json!([
                {"name": "ETCD_INITIAL_ADVERTISE_PEER_URLS", "value": "http://a:2380"},
                {"name": "ETCD_INITIAL_CLUSTER", "value": cluster},
            ]);
            pod["status"]["containerStatuses"][0]["state"] = json!({"waiting": {}});
        });
        pod["metadata"]["name"] = json!("etcd-1");
        pod["spec"]["containers"][0]["env"][0]["value"] = json!("http://b:2380");
        pod["status"]["containerStatuses"][0]["state"] = json!({"running": {}});
        scene.write("pods.json", json!({"items": [pod]}));
        scene.run("ekctl --pod etcd-0 get color").exits(code);
        scene.run("ekctl --pod etcd-0 defrag").exits(2).warns("Pod shop/etcd-0 is not running");
    }
}

#[test]
fn the_client_port_is_found_in_a_start_script() {
    let scene = Scene::new();
    let script = "IP=$(hostname -i)\nexec etcd \\\n --listen-client-urls \"http://$IP:4001,http://127.0.0.1:4002\"";
    scene.pod(|pod| {
        pod["spec"]["containers"] = json!([{"name": "etcd", "command": ["sh", "-ec", script]}])
    });
    scene.run("ekctl --pod etcd-0 get color; grep 'port-forward pod/etcd-0 :4002' calls").ok();
}

#[test]
fn a_context_stores_and_guards_the_container_behind_a_name() {
    let scene = Scene::new();
    scene.run("ekctl context add app --container 4f2a --read-only").ok();
    assert_eq!(scene.run("ekctl context list").ok(), "* app, container store, (read-only)\n");
    for name in ["store", "4f2a"] {
        scene.run(&format!("ekctl --container {name} del color")).exits(1).warns("is read-only");
    }
    scene.container(|container| container["Name"] = json!("/other"));
    scene.run("ekctl --container other del color").ok();
}

#[test]
fn printed_commands_repeat_the_target() {
    let scene = Scene::new();
    scene.run("ekctl context add app --container store").ok();
    for target in ["--container store", "--pod shop/etcd-0 --kube-context lab", "--context app"] {
        for (command, advice) in
            [("check perf --prefix c", "del --prefix c"), ("cp a b --prefix", "tree")]
        {
            let outcome = scene.run(&format!("ekctl {target} {command}"));
            outcome.warns(&format!("ekctl {target} {advice}"));
        }
    }
}

#[test]
fn a_copy_of_a_compose_project_does_not_take_over() {
    let scene = Scene::new();
    let member = |project: &str, name: &str, is_running: bool| {
        scene.container(|it| {
            it["Name"] = json!(format!("/{project}-{name}"));
            it["State"] = json!({"Status": if is_running { "running" } else { "exited" }, "Running": is_running});
            it["NetworkSettings"]["Networks"] = json!({"shared": {}});
            it["Config"]["Labels"] = json!({"com.docker.compose.project": project});
            it["Config"]["Env"] = json!([
                format!("ETCD_INITIAL_ADVERTISE_PEER_URLS=http://{name}:2380"),
                "ETCD_INITIAL_CLUSTER=a=http://a:2380,b=http://b:2380",
            ]);
        })
    };
    scene.program("docker", "case $* in ps*) echo others ;; *others) cat others ;; *lab-a) cat own ;; *) cat inspect.json ;; esac");
    scene.write("own", json!([member("lab", "a", false)]));
    // Each member can have a project of its own.
    scene.write("others", json!([member("prod", "b", true)]));
    assert_eq!(scene.run("ekctl --container lab-a get color").ok(), BLUE);
    scene.write("others", json!([member("prod", "a", true), member("prod", "b", true)]));
    scene.run("ekctl --container lab-a del color").exits(2).warns("lab-a is not running");
}
