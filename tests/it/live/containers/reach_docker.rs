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
        assert!(!report.contains("Not checked"), "{report}");

        // Another etcd holds the advertised address on this machine.
        host.bash("docker run -d --name other --network host $IMAGE_ETCD etcd");
        host.wait_for("ekctl --container other put color red");
        assert_eq!(host.bash("ekctl --container etcd get color"), "color\nblue\n");
        let report = host.bash("ekctl --container etcd doctor --sample 0");
        assert!(report.contains("ok       client-urls"), "{report}");
        let report = host.bash("ekutl logs --container etcd --all");
        assert!(report.contains("started etcd") && !report.contains("hunter2"), "{report}");

        host.bash("docker-compose -p second up -d");
        host.run("ekctl --container etcd get a").exits(2).warns("app-etcd-1, second-etcd-1");
        host.run("ekctl --container none get a").exits(2).warns("has no container");

        host.bash("docker pause app-etcd-1");
        let report = host.run("ekutl doctor --container app-etcd-1").exits(2).stdout;
        assert!(report.contains("is paused"), "{report}");
        // The packets for the container get lost, as with an engine in a virtual machine.
        host.bash(
            "docker unpause app-etcd-1
            nsenter -n -t $(docker inspect -f '{{.State.Pid}}' app-etcd-1) ip address flush eth0",
        );
        host.run("ekctl --container app-etcd-1 get a").exits(1).warns("publish the port");
    });
}

#[test]
#[ignore = "needs root and Docker's packages"]
fn docker_watch_ignores_the_next_owner_of_an_address() {
    host::docker(|host| {
        let start = |name| format!("docker run -d --name {name} $IMAGE_ETCD etcd {LISTEN}");
        host.bash(&start("one"));
        host.wait_for("ekctl --container one put color blue");
        host.bash("ekctl --container one watch color --rev 1 >events 2>watch.log &");
        host.wait_for("grep blue events");
        host.bash(&format!("docker kill one; {}", start("two")));
        host.wait_for("for n in 1 2 3; do ekctl --container two put color red; done");
        host.bash("docker start one");
        host.wait_for("ekctl --container one put color green");
        host.wait_for("cat watch.log; grep green events");
        host.run("grep red events").exits(1);
    });
}

/// Runs a command that cannot see the engine's files, as on another machine.
fn remotely(command: &str) -> String {
    format!("unshare -m sh -c 'mount -t tmpfs none /var/lib/docker && {command}'")
}

#[test]
#[ignore = "needs root and Docker's packages"]
fn docker_data_is_read_through_its_volume_or_a_copy() {
    host::docker(|host| {
        start_service(host);
        let doctor = "ekutl doctor --container etcd";
        let check = |code, texts: &[&str]| {
            for (line, data) in [(doctor, "/_data ("), (&remotely(doctor), "app-etcd-1:/etcd (")] {
                let report = host.run(line).exits(code).stdout;
                assert!(texts.iter().chain([&data]).all(|it| report.contains(it)), "{report}");
                assert!(!report.contains("hunter2") && !report.contains("etcdkit-"), "{report}");
            }
        };
        check(0, &["etcd is running."]);
        let volume = "/var/lib/docker/volumes/app_data/_data";
        let report = host.bash(&format!(
            "docker logs app-etcd-1 2>log; cp -r {volume} copy; ekutl doctor copy --log log
            mkdir view; unshare -m sh -c 'mount -o bind,ro {volume} view; ekutl doctor view --log log'"
        ));
        assert!(!report.contains("not running"), "{report}");

        host.bash("docker stop app-etcd-1");
        check(0, &["would start", "(exited)"]);
        host.run("ekctl --container etcd get a").exits(2).warns("is not running (exited)");
        host.bash(&format!(
            "dd if=/dev/zero of={volume}/member/snap/db bs=8k count=1 conv=notrunc
            docker start app-etcd-1"
        ));
        host.wait_for("test $(docker inspect -f '{{.RestartCount}}' app-etcd-1) -gt 5");
        check(1, &["would not start"]);
    });
}

#[test]
#[ignore = "needs root and Docker's packages"]
fn docker_settings_decide_how_a_container_is_reached() {
    host::docker(|host| {
        host.bash(
            "printf '%s-client-urls: http://0.0.0.0:4001\n' listen advertise >etcd.yaml
            docker run -d --name file -p 127.0.0.1::4001 -v $PWD:/conf $IMAGE_ETCD \
                etcd --config-file /conf/etcd.yaml
            docker run -d --name closed $IMAGE_ETCD etcd
            docker run --name readonly -v data:/data:ro $IMAGE_ETCD etcd --data-dir /data || :
            docker run --name typo $IMAGE_ETCD etdc || :",
        );
        host.wait_for("ekctl --container file put a 1");
        host.bash("ekctl --container file watch a --rev 1 >events 2>&1 &");
        host.wait_for("grep -x 1 events");
        // The restart changes the published port.
        host.bash("docker restart file");
        host.wait_for("ekctl --container file put a 2; grep -x 2 events");
        host.bash("ekutl doctor --container file");
        host.run("ekctl --container closed get a").exits(2).warns("listens only on localhost");
        for (name, cause) in [("readonly", "read-only"), ("typo", "cannot start")] {
            let report = host.run(&format!("ekutl doctor --container {name}")).exits(1).stdout;
            assert!(report.contains(cause), "{report}");
        }
    });
}

fn start_cluster(host: &Host) {
    host.bash(
            "docker network create net
            for n in 1 2 3; do docker run -d --name m$n --network net -p 127.0.0.1:400$n:2379 $IMAGE_ETCD \
                etcd --name m$n --listen-client-urls http://0.0.0.0:2379 \
                --advertise-client-urls http://m$n:2379 --listen-peer-urls http://0.0.0.0:2380 \
                --initial-advertise-peer-urls http://m$n:2380 \
                --initial-cluster m1=http://m1:2380,m2=http://m2:2380,m3=http://m3:2380
            done",
        );
}

#[test]
#[ignore = "needs root and Docker's packages"]
fn docker_cluster_is_reached_by_name_or_through_one_port() {
    host::docker(|host| {
        start_cluster(host);
        let health = host.wait_for("ekctl --container m1 endpoint health --cluster");
        assert!(
            host.bash("ekctl --container m1 status --settings").contains("3 of 3 voters answer")
        );
        host.run("ekctl --container m1 member remove m2 --if-safe")
            .exits(1)
            .warns("still connected");
        assert_eq!(health.lines().count(), 3, "{health}");
        let tunnel = "ekctl --endpoints 127.0.0.1:4001";
        let report = host.bash(&format!("{tunnel} doctor"));
        assert_eq!(report.matches("is outside").count(), 1, "{report}");
        assert!(!report.contains("ekctl member"), "{report}");
        host.run(&format!("{tunnel} endpoint health --cluster")).exits(1).warns("not checked");

        host.bash("docker stop m3");
        host.wait_for("ekctl --container m3 put color blue");
        let report = host.run(&format!("{tunnel} doctor")).exits(1).stdout;
        assert!(
            report.contains("connection to m3") && !report.contains("ekctl member"),
            "{report}"
        );
        let report = host.run("ekctl --container m1 doctor").exits(1).stdout;
        assert!(report.contains("container m3 is not running"), "{report}");
        assert!(!report.contains("--endpoints"), "{report}");
    });
}

#[test]
#[ignore = "needs root and Docker's packages"]
fn manual_docker_members_are_restarted_unless_that_erases_them() {
    host::docker(|host| {
        start_cluster(host);
        host.wait_for("ekctl --container m1 endpoint health --cluster");
        let steps = host.bash(
            "ekctl --container m1 member restart -- sh -c 'docker restart $EKCTL_MEMBER_NAME'",
        );
        assert_eq!(steps.matches("is back").count(), 3, "{steps}");

        host.bash(&format!(
            "docker run -d --name brief --tmpfs /data $IMAGE_ETCD etcd --data-dir /data/etcd {LISTEN}"
        ));
        host.wait_for("ekctl --container brief put color blue");
        let restart = "ekctl --container brief member restart -- docker restart brief";
        host.run(restart).exits(1).warns("is on a tmpfs");
    });
}
