//! `ekutl doctor` asks its member.

use serde_json::json;

use crate::support::advice::commands;
use crate::support::assertions::assert_has;
use crate::support::host::{self, Host};

/// Runs a command with a terminal as its stdout.
fn on_terminal(host: &Host, command: &str) -> String {
    host.bash(&format!("script -qec '{command}' /dev/null"))
}

/// The private host has its own process IDs, and only one etcd.
fn assert_silence_is_a_cause(host: &Host, doctor: &str) {
    host.bash("kill -STOP $(pgrep -x etcd)");
    let report = host.run(&format!("{doctor} -w json")).exits(1).json_lines().remove(0);
    assert_eq!(report["causeIds"], json!(["no-answer"]));
    assert_has(&host.bash(&commands(&report["steps"][0])[0]), " T");
    let offline = host.run(&format!("{doctor} --offline")).exits(2).stdout;
    assert_has(&offline, "No request was tried");
    assert_has(&offline, "a signal has stopped process");
    host.bash("kill -CONT $(pgrep -x etcd)");
}

#[test]
#[ignore = "needs root and Docker's packages"]
fn docker_member_must_answer() {
    host::docker(|host| {
        host.bash(
            "docker run -d --name etcd -v data:/etcd $IMAGE_ETCD etcd --data-dir /etcd \
              --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://etcd:2379",
        );
        host.wait_for("docker exec etcd etcdctl put color blue");
        let doctor = "ETCDCTL_ENDPOINTS=127.0.0.1:1 ekutl doctor --container etcd";
        let report = on_terminal(host, doctor);
        assert!(report.lines().next().unwrap().contains("etcd is running. It answers"), "{report}");
        assert_has(&report, "1 member (default) and 1 key at revision 2");
        for command in [doctor, "ekctl doctor --sample 0 --container etcd"] {
            assert!(!on_terminal(host, command).contains("members respond"));
            assert_has(&on_terminal(host, &format!("{command} --all")), "1 of 1 members respond");
        }
        assert_silence_is_a_cause(host, doctor);

        host.bash("for step in 'user add root:pw' 'user grant-role root root' 'auth enable'; do docker exec etcd etcdctl $step; done");
        assert_eq!(host.run(&format!("{doctor} -w json")).json()["causes"], json!([]));
    });
}

#[test]
#[ignore = "needs root and Docker's packages"]
fn manual_docker_answer_outranks_old_errors_in_a_quiet_log() {
    host::docker(|host| {
        host.bash(
            "docker network create net
            for m in m1 m2; do
              docker create --name $m --network net --tmpfs /etcd $IMAGE_ETCD etcd --name $m \
                --log-level warn --data-dir /etcd --listen-client-urls http://0.0.0.0:2379 \
                --advertise-client-urls http://$m:2379 --listen-peer-urls http://0.0.0.0:2380 \
                --initial-advertise-peer-urls http://$m:2380 \
                --initial-cluster m1=http://m1:2380,m2=http://m2:2380
            done
            docker start m1",
        );
        host.wait_for("docker logs m1 2>&1 | grep 'failed to publish'");
        let doctor = "ekutl doctor --container m1 -w json";
        assert_has(&host.run(doctor).exits(1).stdout, "Do not stop a member");
        host.bash("docker start m2");
        host.wait_for("docker exec m1 etcdctl put color blue");
        assert_eq!(host.run(doctor).json_lines()[0]["causes"], json!([]));

        host.bash("docker kill m2");
        host.wait_for("docker exec m1 etcdctl endpoint status 2>&1 | grep 'no leader'");
        let advice = host.run("ekctl doctor --container m1").exits(1).stdout.clone();
        assert_has(&advice, "snapshot save rescued.db");
        assert!(!advice.contains("without loss"), "{advice}");
    });
}

#[test]
#[ignore = "needs root and Docker's packages"]
fn docker_cluster_with_authentication_gets_usable_advice() {
    host::docker(|host| {
        host.bash(
            "docker network create net
            for m in m1 m2 m3; do
              docker run -d --name $m --network net -v $m:/etcd $IMAGE_ETCD etcd --name $m \
                --data-dir /etcd --listen-client-urls http://0.0.0.0:2379 \
                --advertise-client-urls http://$m:2379 --listen-peer-urls http://0.0.0.0:2380 \
                --initial-advertise-peer-urls http://$m:2380 \
                --initial-cluster m1=http://m1:2380,m2=http://m2:2380,m3=http://m3:2380
            done",
        );
        host.wait_for("docker exec m1 etcdctl endpoint health --cluster");
        host.bash(
            "for step in 'user add root:pw' 'user grant-role root root' 'user add app:pw' 'auth enable'
            do docker exec m1 etcdctl $step; done",
        );
        assert_has(
            &host.bash("ekctl --container m1 --user app:pw doctor --sample 0"),
            "skipped hashes",
        );

        host.bash(
            "ekctl context add prod --container m1 --user root:pw --store-password; docker stop m3",
        );
        let report = host.run("ekctl doctor --sample 0").exits(1).stdout;
        let removal = report.lines().find(|line| line.contains("ekctl member remove")).unwrap();
        assert_has(removal, "--context prod");
        assert_has(&host.bash(removal), "removed");

        host.bash("docker pause m2");
        assert_has(&host.run("ekutl doctor --container m2").exits(2).stdout, "etcd is paused.");

        // Otherwise etcd could notice the missing directory, and exit.
        host.bash("kill -STOP $(docker inspect -f '{{.State.Pid}}' m1); rm -r /var/lib/docker/volumes/m1/_data/member");
        assert_has(
            &host.run("ekutl doctor --container m1 --offline").exits(1).stdout,
            "Save the data of",
        );
    });
}

#[test]
#[ignore = "needs root and Kubernetes"]
fn manual_kube_healthy_node_gets_a_short_report() {
    host::kube(|host| {
        let report = host.bash("ekutl doctor");
        assert_has(&report, "etcd is running. It answers requests.");
        assert!(report.lines().count() <= 10 && !report.contains("Warnings"), "{report}");
        // The exit code is 2 until the Pod has passed its startup probe.
        let report = host.bash("ekutl doctor --pod kube-system/etcd-node1 || [ $? = 2 ]");
        assert!(!report.contains("reissue"), "{report}");
        assert_silence_is_a_cause(host, "ekutl doctor");

        host.bash("cd /etc/kubernetes/manifests; mv kube-* ..; sed -i s/100Mi/2GB/ etcd.yaml");
        host.wait_for("(ekutl doctor -w json || true) | grep 'quantities must match'");
    });
}
