//! A second etcd waits at each address that a wrong guess could reach.

use std::fs;

use crate::support::certificates::Authority;
use crate::support::host::{self, Host};

const LISTEN: &str =
    "--listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://a:2379";

/// Runs a write and a snapshot through `target`. Both must fail with `message`.
#[track_caller]
fn assert_refused(host: &Host, target: &str, message: &str) {
    for command in ["put color red", "snapshot save decoy.db"] {
        let outcome = host.run(&format!("{target} {command}"));
        assert!(outcome.code != 0 && outcome.stderr.contains(message), "{outcome:?}");
    }
    assert_eq!(host.bash("find . -name decoy.db"), "");
}

#[track_caller]
fn assert_untouched(host: &Host, decoy: &str) {
    assert_eq!(host.bash(&format!("{decoy} get color -w json | jq .header.revision")), "1\n");
}

#[test]
#[ignore = "needs root and Docker's packages"]
fn docker_host_network_and_other_projects_are_told_apart() {
    host::docker(|host| {
        host.bash("docker run -d --name decoy --network host $IMAGE_ETCD etcd");
        host.wait_for("ekctl --container decoy get color");
        // Script files hide two ports. The log gives one, and the main process the other.
        host.bash(
            r#"flags() { echo --name own --listen-peer-urls http://127.0.0.1:${1}2 \
                --{listen,advertise}-client-urls=http://127.0.0.1:${1}1; }
            echo "etcd $(flags 400); exit" >wrapped
            echo "exec etcd $(flags 500)" >replaced
            for name in wrapped replaced; do
                docker run -d --name $name --network host -v $PWD/$name:/start \
                    -v $RUNTIME/bin/busybox:/sh $IMAGE_ETCD /sh /start
            done"#,
        );
        for (name, port) in [("wrapped", 4001), ("replaced", 5001)] {
            host.wait_for(&format!("ekctl --endpoints 127.0.0.1:{port} get color"));
            host.bash(&format!("ekctl --container {name} put color {name}"));
            host.bash(&format!("ekctl --endpoints 127.0.0.1:{port} get color | grep {name}"));
        }
        // This container has the settings of the decoy, and fails on its port.
        host.bash("docker run -d --name looping --network host --restart always $IMAGE_ETCD etcd");
        for _ in 0..5 {
            assert_refused(host, "ekctl --container looping", "is not running");
        }
        host.bash("docker rm -f looping");
        assert_untouched(host, "ekctl");

        host.bash(&format!(
            "mkdir -p own/src other
            echo \"services: {{etcd: {{image: $IMAGE_ETCD, command: 'etcd {LISTEN}'}}}}\" | tee {{own,other}}/compose.yaml
            cd other; docker-compose up -d"
        ));
        host.wait_for("ekctl --container other-etcd-1 get color");
        assert_refused(host, "cd own/src; ekctl --container etcd", "runs it as other-etcd-1");
        host.bash("cd own; docker-compose up -d");
        host.wait_for("cd own/src; ekctl --container etcd put color blue");
        assert_eq!(host.bash("docker exec own-etcd-1 etcdctl get color"), "color\nblue\n");
        assert_untouched(host, "ekctl --container other-etcd-1");
    });
}

#[test]
#[ignore = "needs root and Docker's packages"]
fn manual_docker_second_engine_is_not_taken_for_this_one() {
    host::docker(|host| {
        let run = format!("docker run -d --name store $IMAGE_ETCD etcd {LISTEN}");
        let publish =
            format!("docker run -d --name published -p 4001:2379 $IMAGE_ETCD etcd {LISTEN}");
        host.bash(&format!(r#"{run}; {publish}; "$HOSTS/second_engine.sh""#));
        let second = "DOCKER_HOST=unix:///run/second.sock";
        // Both engines give `store` the same address and the same settings.
        host.bash(&format!("{second} {run}; {second} {publish} --name second"));
        for name in ["store", "published"] {
            host.wait_for(&format!("ekctl --container {name} get color"));
            host.wait_for(&format!("{second} docker exec {name} etcdctl get color"));
        }
        assert_refused(host, &format!("{second} ekctl --container store"), "has another network");
        assert_refused(host, &format!("{second} ekctl --container published"), "another etcd");
        host.bash(&format!("{second} ekctl context add second --container store"));
        assert_refused(host, "ekctl --context second", "belongs to unix:///run/second.sock");
        for name in ["store", "published"] {
            assert_untouched(host, &format!("ekctl --container {name}"));
        }
    });
}

#[test]
#[ignore = "needs root and Docker's packages"]
fn docker_import_finds_certificates_on_a_bind_mount() {
    host::docker(|host| {
        let authority = Authority::new();
        let pair = authority.issue(&["localhost"]);
        for (name, pem) in [("ca", authority.pem()), ("cert", pair.cert), ("key", pair.key)] {
            fs::write(host.path().join(name), pem).unwrap();
        }
        host.bash(&format!(
            "docker run -d --name store -v $PWD:/tls $IMAGE_ETCD etcd {} --client-cert-auth \
                --trusted-ca-file /tls/ca --cert-file /tls/cert --key-file /tls/key",
            LISTEN.replace("http:", "https:")
        ));
        host.wait_for("docker logs store 2>&1 | grep 'serving client traffic'");
        let import = "ekctl context import --container store --use";
        for command in ["get a", "snapshot save a.db"] {
            host.run(&format!("ekctl --container store {command}"))
                .warns("--cert and --key")
                .warns(import);
        }
        host.run(import).warns("connected to member").ok();
        assert_eq!(host.bash("ekctl put a b; ekctl get a"), "OK\na\nb\n");
    });
}

#[test]
#[ignore = "needs root and Podman's packages"]
fn manual_podman_runs_the_client_and_the_doctor() {
    host::podman(|host| {
        for (name, flags) in [("private", ""), ("published", "-p 127.0.0.1:4001:2379")] {
            // With the image's default command, `podman inspect` repeats the program in `Args`.
            host.bash(&format!(
                "podman run -d --name {name} {flags} -v {name}:/data -e ETCD_DATA_DIR=/data \
                    -e ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379 \
                    -e ETCD_ADVERTISE_CLIENT_URLS=http://a:2379 $IMAGE_ETCD"
            ));
            let ekctl = format!("ekctl --container {name}");
            host.wait_for(&format!("{ekctl} put color {name}; {ekctl} snapshot save {name}.db"));
            let both = host.run(&format!("{ekctl} get color; ekutl get color {name}.db"));
            assert_eq!(
                (both.stdout, both.stderr),
                (format!("color\n{name}\n").repeat(2), String::new())
            );
            let report = host.bash(&format!("ekutl doctor --container {name}"));
            assert!(report.contains("etcd is running.") && report.contains("(sound)"), "{report}");
        }
    });
}

#[test]
#[ignore = "needs root, containerd and Kubernetes"]
fn manual_kube_replicas_and_the_control_plane_are_told_apart() {
    host::kube(|host| {
        host.run("ekctl get a").warns("`sudo ekctl context import --use`");
        host.run("ekctl context import").warns("connected to member \"node1\"").ok();
        assert!(
            host.bash("ekctl get /registry/ --prefix --keys-only")
                .contains("/registry/minions/node1")
        );

        // The ConfigMaps hide the settings. The default port on the node is the control plane's.
        host.bash(
            r#"kubectl create configmap beside --from-literal ETCD_NAME=beside \
                --from-literal ETCD_LISTEN_PEER_URLS=http://127.0.0.1:4002 \
                --from-literal=ETCD_{LISTEN,ADVERTISE}_CLIENT_URLS=http://127.0.0.1:4001
            kubectl run beside --image $IMAGE_ETCD --override-type strategic --overrides '{"spec": {"hostNetwork": true,
                "containers": [{"name": "beside", "envFrom": [{"configMapRef": {"name": "beside"}}]}]}}' --command -- etcd
            kubectl create configmap store --from-literal ETCD_DATA_DIR=/tmp/data
            kubectl create deployment store --image $IMAGE_ETCD --replicas 2 --dry-run=client -o json -- etcd |
                jq '.spec.template.spec.containers[0].envFrom = [{configMapRef: {name: "store"}}]' | kubectl apply -f -
            kubectl rollout status deployment store --timeout 3m
            kubectl wait --timeout 3m --for condition=Ready pod/beside"#,
        );
        host.wait_for("kubectl logs beside | grep 'serving client traffic'");
        host.bash("ekctl --pod beside put color blue; ekctl --endpoints 127.0.0.1:4001 get color | grep blue");
        assert_eq!(host.bash("ekctl get color"), "");

        let pods = "kubectl get pods -l app=store -o name | cut -d/ -f2";
        let names = host.bash(pods);
        let (own, decoy) = names.trim().split_once('\n').unwrap();
        host.wait_for(&format!("ekctl --pod {own} get color; ekctl --pod {decoy} get color"));
        host.bash(&format!(
            r"for n in $(seq 8); do printf '\nput color blue\n\n\n' | ekctl --pod {own} txn; done
            ekctl --pod {own} lock job true"
        ));
        assert_untouched(host, &format!("ekctl --pod {decoy}"));

        host.bash("kubectl scale deployment store --replicas 1");
        host.wait_for(&format!("test $({pods} | wc -l) = 1"));
        host.bash(&format!(
            "ekctl context add store --use --pod $({pods})
            kubectl rollout restart deployment store; kubectl rollout status deployment store --timeout 3m"
        ));
        host.wait_for("ekctl put color green");
        host.wait_for(&format!("kubectl exec $({pods}) -- etcdctl get color | grep green"));
        host.bash("sed s/:6443/:6444/ $KUBECONFIG >other.conf");
        assert_refused(host, "KUBECONFIG=other.conf ekctl", "the API server is now");
    });
}
