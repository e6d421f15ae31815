//! `ekctl` never reaches another etcd than the one that a name means.

use serde_json::{Value, json};

use super::scene::Scene;

const BLUE: &str = "color\nblue\n";

/// Puts the container on the host's network, where a script starts it.
fn run_from_script(container: &mut Value, port: u16) {
    container["Path"] = json!("/start.sh");
    container["Args"] = json!([]);
    container["HostConfig"]["NetworkMode"] = json!("host");
    container["NetworkSettings"]["Ports"] = json!({"2379/tcp": [{"HostPort": port.to_string()}]});
}

fn start_record(name: &str, url: &str) -> Value {
    json!({"level": "info", "ts": "2026-01-01T00:00:00.000Z", "caller": "embed/etcd.go:1",
        "msg": "starting an etcd server", "name": name, "data-dir": "/data", "advertise-client-urls": [url],
        "listen-client-urls": ["http://0.0.0.0:2379"]})
}

#[test]
fn a_guessed_address_must_have_the_member_of_the_settings() {
    let scene = Scene::new();
    for setting in ["--name=other", "--advertise-client-urls=http://other:2379"] {
        scene.container(|it| it["Args"].as_array_mut().unwrap().push(json!(setting)));
        scene.pod(|pod| {
            pod["spec"]["hostNetwork"] = json!(true);
            pod["spec"]["containers"][0]["args"].as_array_mut().unwrap().push(json!(setting));
        });
        for target in ["--container store", "--pod etcd-0"] {
            for command in ["del color", "snapshot save copy.db", "defrag", "lease grant 9"] {
                let outcome = scene.run(&format!("! ekctl {target} {command}"));
                outcome.warns("leads to another etcd").warns("etcd.invalid").warns("other").ok();
            }
        }
    }
    // A forward into a Pod's own network needs no check.
    scene.pod(|pod| pod["spec"]["containers"][0]["args"] = json!(["--name=other"]));
    assert_eq!(scene.run("test ! -e copy.db; ekctl --pod etcd-0 get color").ok(), BLUE);
}

#[test]
fn the_log_identifies_a_member_that_a_script_starts() {
    let scene = Scene::new();
    scene.container(|it| {
        run_from_script(it, scene.port());
        // The script overrides this variable.
        it["Config"]["Env"] = json!(["ETCD_NAME=unused"]);
    });
    scene.write("log", start_record("store", "http://127.0.0.1:4001"));
    scene
        .run("ekctl --container store del color")
        .exits(1)
        .warns("runs member \"store\"")
        .warns("--endpoints");
    scene.run("ekctl context import --container store").exits(1).warns("leads to another etcd");
    // An equal name proves nothing.
    scene.container(|it| {
        run_from_script(it, scene.port());
        it["Config"]["Env"] = json!(["ETCD_NAME=default"]);
    });
    scene.write("log", start_record("default", "http://127.0.0.1:4001"));
    scene.run("ekctl --container store del color").exits(1).warns("leads to another etcd");
    scene.write("log", start_record("default", "http://etcd.invalid:2379"));
    let outcome = scene.run("ekctl --container store get color");
    assert_eq!((&*outcome.stdout, &*outcome.stderr), (BLUE, ""));
    // Without a listener, as in the log of ekd, the advertised URL gives the port.
    let mut record = start_record("default", "http://127.0.0.1:1");
    record.as_object_mut().unwrap().remove("listen-client-urls");
    scene.write("log", record);
    scene.run("ekctl --container store get color").warns("http://store:1: connection refused");
}

#[test]
fn equal_settings_do_not_confirm_the_host_network_of_another_engine() {
    let scene = Scene::new();
    scene.container(|it| it["HostConfig"]["NetworkMode"] = json!("host"));
    scene.write("log", start_record("store", "http://etcd.invalid:2379"));
    scene.run("ekctl --container store del color").exits(1).warns("leads to another etcd");
}

#[test]
fn an_advertised_url_that_etcd_replaces_is_not_compared() {
    let scene = Scene::new();
    scene.container(|it| {
        it["Args"] = json!([
            "--listen-client-urls=http://0.0.0.0:2379",
            "--advertise-client-urls=http://localhost:2379"
        ]);
    });
    assert_eq!(scene.run("ekctl --container store get color").warns("cannot confirm").ok(), BLUE);
}

#[test]
fn without_evidence_a_read_warns_once_and_a_change_is_refused() {
    let scene = Scene::new();
    scene.container(|it| run_from_script(it, scene.port()));
    let outcome = scene.run("ekctl --container store get color");
    let warning = format!("cannot confirm that the etcd at 127.0.0.1:{} ", scene.port());
    assert_eq!(outcome.stderr.matches(&warning).count(), 1, "{outcome:?}");
    assert_eq!(outcome.ok(), BLUE);
    let refusal = scene.run("ekctl --container store del color").exits(1).warns(&warning);
    refusal.warns("so no change was sent").warns("pass that with --endpoints");
    assert_eq!(scene.run("ekctl --container store get color").ok(), BLUE);
    scene.run("ekctl --container store snapshot save a.db").ok();
}

#[test]
fn a_member_with_authentication_is_identified_after_the_login() {
    let scene = Scene::new();
    let ekctl = "ekctl --container store --user root:pw --command-timeout 1m";
    scene.run("ekctl --container store user add root:pw; ekctl --container store auth enable").ok();
    // The log is slower than the default limit for a login.
    scene.program("docker", "case $1 in inspect) cat inspect.json ;; logs) sleep 2 ;; esac");
    let outcome = scene.run(&format!("{ekctl} get color"));
    assert_eq!((&*outcome.stdout, &*outcome.stderr), (BLUE, ""));
    scene.container(|it| it["Args"].as_array_mut().unwrap().push(json!("--name=other")));
    scene.run(&format!("! {ekctl} del color")).warns("leads to another etcd").ok();
}

#[test]
fn a_container_that_keeps_restarting_on_the_host_network_has_no_address() {
    let scene = Scene::new();
    scene.container(|it| {
        it["HostConfig"]["NetworkMode"] = json!("host");
        it["State"]["StartedAt"] = json!("NOW");
    });
    scene.program("docker", "sed s/NOW/$(date -u -d '+1 min' +%FT%T.%NZ)/ inspect.json");
    scene.run("ekctl --container store defrag").exits(2).warns("is not running (restarting)");
}

#[test]
fn a_context_refuses_another_engine_or_api_server() {
    let scene = Scene::new();
    scene.run("DOCKER_HOST=unix:///a.sock ekctl context add docker --container store").ok();
    scene.run("ekctl context add pod --pod etcd-0").ok();
    scene.write("server", "https://production:6443");
    for (context, saved, found) in [
        ("docker", "unix:///a.sock", "unix:///b.sock"),
        ("pod", "https://staging:6443", "https://production:6443"),
    ] {
        let ekctl = format!("DOCKER_HOST=unix:///b.sock ekctl --context {context}");
        let advice = format!("replace {saved} with {found} in ");
        scene.run(&format!("{ekctl} del color")).exits(2).warns(&advice);
        scene.run(&format!("sed -i 's|{saved}|{found}|' .config/ekctl/config.yaml")).ok();
        assert_eq!(scene.run(&format!("{ekctl} get color")).ok(), BLUE);
    }
}

#[test]
fn a_long_command_keeps_its_docker_context() {
    let scene = Scene::new();
    scene.program(
        "docker",
        "case $1 in context) echo lab unix:///lab.sock ;; *) echo $DOCKER_CONTEXT >>used; cat inspect.json ;; esac",
    );
    assert_eq!(
        scene.run("ekctl --container store member list >/dev/null; sort -u used").ok(),
        "lab\n"
    );
}

/// Describes a running Pod of the Deployment `etcd`, whose settings are in a ConfigMap.
fn replica(scene: &Scene, name: &str) -> Value {
    scene.pod(|pod| {
        pod["metadata"]["name"] = json!(name);
        pod["metadata"]["labels"] = json!({"pod-template-hash": "h"});
        pod["metadata"]["ownerReferences"] = json!([{"kind": "ReplicaSet", "name": "etcd-h"}]);
        pod["spec"]["containers"] = json!([{"name": "etcd", "command": ["etcd"], "envFrom": []}]);
    })
}

#[test]
fn replicas_that_the_named_member_does_not_list_get_no_request() {
    let (scene, other) = (Scene::new(), Scene::new());
    scene.write("port.etcd-b", other.port());
    scene.write("pods.json", json!({"items": [replica(&scene, "etcd-b")]}));
    let mut own = replica(&scene, "etcd-a");
    scene
        .run(r"for n in $(seq 8); do printf '\nput color red\n\n\n' | ekctl --pod etcd-a txn; done")
        .ok();
    assert_eq!(scene.run("ekctl --pod etcd-a get color").ok(), "color\nred\n");
    own["status"]["containerStatuses"][0]["state"] = json!({"waiting": {}});
    scene.write("pod.json", own);
    scene.run("ekctl --pod etcd-a del color").exits(2).warns("is not running");
    assert_eq!(other.run("ekctl --container store get color").ok(), BLUE);
}

#[test]
fn a_context_follows_the_only_pod_of_a_deployment() {
    let scene = Scene::new();
    let [second, third] = ["etcd-h-2", "etcd-h-3"].map(|name| replica(&scene, name));
    let mut first = replica(&scene, "etcd-h-1");
    scene.run("ekctl context add only --pod etcd-h-1 --read-only").ok();
    scene.write("pods.json", json!({"items": [second]}));
    scene.run("ekctl context add one-of-two --pod etcd-h-1").ok();

    first["status"] = json!({"phase": "Failed", "reason": "Evicted"});
    scene.write("pod.json", first);
    assert_eq!(scene.run("ekctl get color").ok(), BLUE);
    scene.run("rm pod.json").ok();
    assert_eq!(scene.run("ekctl get color").ok(), BLUE);
    scene.run("ekctl --context one-of-two get color").exits(2).warns("not found");
    scene.write("pods.json", json!({"items": [second, third]}));
    scene.run("ekctl get color").exits(2).warns("Deployment etcd has 2 other Pods");
    replica(&scene, "etcd-h-2");
    scene.run("ekctl --pod etcd-h-2 del color").exits(1).warns("is read-only");
    scene.run("ekctl --pod dev/etcd-h-2 put a b; ekctl --pod etcd-0 put a b").ok();
}

#[test]
fn a_compose_service_means_the_project_of_this_directory() {
    let scene = Scene::new();
    let here = scene.run("echo 'services: {db: {}}' >compose.yaml; printf $PWD").ok();
    for (name, directory) in [("own-db", &*here), ("other-db", "/other"), ("db", "/other")] {
        let container = scene.container(|it| {
            it["Name"] = json!(name);
            it["Config"]["Labels"] = json!({"com.docker.compose.project": name, "com.docker.compose.project.working_dir": directory});
        });
        scene.write(&format!("{name}.container"), container);
    }
    scene.program(
        "docker",
        r#"case $1 in
        ps) ls | sed -n 's/-db.container$/-db/p' ;;
        inspect) shift 3; jq -s . $(printf '%s.container ' "$@") 2>/dev/null || { echo No such container >&2; exit 1; } ;;
        esac"#,
    );
    let get = "ekctl --container db get color";
    scene.run(get).warns("selects container db, not other-db or own-db").ok();
    scene.run(&format!("COMPOSE_PROJECT_NAME=down {get}")).warns("or the service in /").ok();
    scene.run("ekctl context add db --container db; rm db.container").ok();
    scene.run("ekctl get color").exits(2).warns("no longer has a container named db");
    scene.run(get).warns("selects container own-db, not other-db").ok();
    scene.run(&format!("COMPOSE_PROJECT_NAME=down {get}")).exits(2).warns("runs it as");
    scene.run(&format!("rm own-db.container; {get}")).exits(2).warns("runs it as other-db");
    let moved = "mv compose.yaml compose.override.yaml; echo 'services: {}' >compose.yaml";
    scene.run(&format!("{moved}; {get}")).exits(2).warns("runs it as other-db");
    scene.run(&format!("echo 'name: other-db' >>compose.yaml; {get}")).ok();
    let renamed =
        r#"printf 'A=C:\\\nB=C:\\\\\nexport COMPOSE_PROJECT_NAME="own-db" # local\r\n' >.env"#;
    scene.run(&format!("{renamed}; {get}")).exits(2).warns("runs it as other-db");
    let unknown = "echo 'COMPOSE_PROJECT_NAME=${STACK:-own}' >.env";
    scene.run(&format!("{unknown}; {get}")).exits(2).warns("runs it as other-db");
    scene.run(&format!("rm compose.yaml; {get}")).warns("selects container other-db\n").ok();
    let listed = r#"mv compose.override.yaml 'a b.yaml'; echo 'COMPOSE_FILE="a b.yaml"' >.env"#;
    scene.run(&format!("{listed}; {get}")).exits(2).warns("runs it as other-db");
}

/// Podman under the name `docker`. The file `default` names its default connection.
const PODMAN: &str = r#"case $1 in
system) printf '[{"Name": "%s", "URI": "unix:///%s.sock", "Default": true}]' $(cat default default) ;;
info) cat is-remote ;;
inspect) echo "$CONTAINER_CONNECTION" >used; cat inspect.json ;;
esac"#;

#[test]
fn a_context_refuses_another_podman_connection() {
    let scene = Scene::new();
    scene.program("docker", PODMAN);
    let get = |context: &str| scene.run(&format!("ekctl --context {context} get color; cat used"));
    scene
        .run("echo dev >default; echo false >is-remote; ekctl context add own --container store")
        .ok();
    scene.run("echo true >is-remote; ekctl context add dev --container store").ok();
    assert_eq!(get("dev").ok(), format!("{BLUE}dev\n"));

    scene.write("default", "prod\n");
    get("dev").exits(2).warns("now unix:///prod.sock, but the target belongs to unix:///dev.sock");
    get("own").exits(2).warns("belongs to local podman");
    scene
        .run("DOCKER_HOST=unix:///other.sock ekctl --context dev get color")
        .exits(2)
        .warns("prod.sock");
    // A Podman that is not a client ignores its default connection.
    scene.write("is-remote", false);
    assert_eq!(get("own").ok(), format!("{BLUE}\n"));

    // etcdkit 0.7 saved this address for every default connection.
    scene.write(".config/ekctl/config.yaml", "contexts: {old: {container: store, engine: local}}");
    assert_eq!(get("old").exits(0).stderr, "");
    scene.write("is-remote", true);
    get("old").warns("uses the current one, prod").ok();
}

#[test]
fn urls_that_a_report_would_redact_identify_the_member() {
    for urls in ["http://discovery:2379,http://localhost:2379", "http://token-store:2379"] {
        let scene = Scene::with_flags(&["--advertise-client-urls", urls]);
        scene.write("log", start_record("default", urls));
        let outcome = scene.run("ekctl --container store get color");
        assert_eq!((&*outcome.stdout, &*outcome.stderr), (BLUE, ""), "{urls}");
    }
}
