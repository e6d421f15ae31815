//! Breaks a real etcd, runs the printed commands unchanged, and compares every acknowledged key.

use std::fs;

use serde_json::Value;

use crate::support::advice::commands;
use crate::support::host::{self, Host};

const ZERO_METAS: &str = "dd if=/dev/zero bs=4096 count=2 conv=notrunc status=none";

/// Writes keys with etcd's own client, and remembers them.
struct Keys {
    etcdctl: String,
    expected: String,
}

impl Keys {
    fn write(host: &Host, etcdctl: &str) -> Self {
        let mut keys = Self { etcdctl: etcdctl.to_owned(), expected: String::new() };
        keys.write_more(host);
        keys
    }

    fn write_more(&mut self, host: &Host) {
        let first = self.expected.lines().count() / 2;
        let pairs =
            (first..first + 50).map(|at| (format!("/kept/{at:04}"), format!("value-{at}-end")));
        let puts: String =
            pairs.clone().map(|(key, value)| format!("put {key} {value}\n")).collect();
        host.wait_for(&format!("printf '\n{puts}\n\n' | {} txn", self.etcdctl));
        self.expected.extend(pairs.map(|(key, value)| format!("{key}\n{value}\n")));
    }

    #[track_caller]
    fn assert_kept(&mut self, host: &Host) {
        assert_eq!(host.wait_for(&format!("{} get /kept/ --prefix", self.etcdctl)), self.expected);
        self.write_more(host);
    }
}

/// Waits until the doctor's report mentions `text`, and returns it.
fn diagnose(host: &Host, doctor: &str, text: &str) -> Value {
    let script =
        format!("{doctor} -w json >report || true; cat report; grep -qF -- '{text}' report");
    serde_json::from_str(&host.wait_for(&script)).unwrap()
}

fn follow(host: &Host, step: &Value) {
    let commands = commands(step);
    assert!(commands.last().is_some_and(|last| last.contains(" doctor")), "{step:#}");
    for command in commands {
        let outcome = host.run(&command);
        assert_eq!(outcome.code, 0, "{step:#}\n{command}\n{outcome:#?}");
    }
}

/// `create` makes the volume, and prints its path on the host.
fn repair_container(host: &Host, volume: &str, create: &str) {
    const DOCTOR: &str = "ekutl doctor --container etcd";
    let data = format!("'{}'", host.bash(create).trim_end());
    host.bash(&format!(
        "chown 1001 {data}; chmod 700 {data}
        docker run -d --name etcd --user 1001 --restart always -v '{volume}:/etcd' $IMAGE_ETCD etcd \
          --data-dir /etcd --quota-backend-bytes 3000000 \
          --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://etcd:2379"
    ));
    // Like a health check, this logs an alarm request before the first write.
    host.wait_for("docker exec etcd etcdctl alarm list");
    let mut keys = Keys::write(host, "docker exec -i etcd etcdctl");
    let damage_wal = "at=$(grep -abo value-200-end member/wal/*.wal | sed -n 1p | cut -d: -f1)
        printf X | dd of=$(ls member/wal/*.wal) bs=1 seek=$at conv=notrunc status=none";
    // Docker can restart the container by itself after `chown`. After three stops, that would look
    // like a restart loop, so this damage comes first.
    for (damage, advice) in [
        ("chown -R 0 member", "chown"),
        (&*format!("{ZERO_METAS} of=member/snap/db"), "--in-place"),
        (damage_wal, "--in-place"),
    ] {
        keys.write_more(host);
        host.bash(&format!("docker stop etcd; cd {data}; {damage}; docker start etcd"));
        host.wait_for("[ $(docker inspect -f '{{.RestartCount}}' etcd) -gt 0 ]");
        let step = &diagnose(host, DOCTOR, advice)["steps"][0];
        assert!(step.to_string().contains("--min-revision"), "{step:#}");
        follow(host, step);
        keys.assert_kept(host);
        host.bash(DOCTOR);
    }
    host.wait_for("! head -c 900000 /dev/zero | docker exec -i etcd etcdctl put filler");
    let report = diagnose(host, DOCTOR, "NOSPACE");
    follow(host, report["steps"].as_array().unwrap().last().unwrap());
    keys.assert_kept(host);
}

#[test]
#[ignore = "needs root and Docker's packages"]
fn docker_named_volume_is_repaired_as_printed() {
    let create = "docker volume inspect -f '{{.Mountpoint}}' $(docker volume create data)";
    host::docker(|host| repair_container(host, "data", create));
}

#[test]
#[ignore = "needs root and Docker's packages"]
fn manual_docker_bind_mount_is_repaired_as_printed() {
    let create = "mkdir '/var/lib/my data'; echo '/var/lib/my data'";
    host::docker(|host| repair_container(host, "/var/lib/my data", create));
}

#[test]
#[ignore = "needs root and Docker's packages"]
fn docker_data_on_no_volume_survives_new_settings() {
    host::docker(|host| {
        for (name, option) in [("kept", ""), ("temporary", "--rm")] {
            let run = format!("docker run -d {option} --name {name}");
            let etcd = "$IMAGE_ETCD etcd --listen-client-urls http://0.0.0.0:2379 \
                --advertise-client-urls http://etcd:2379";
            host.bash(&format!("{run} {etcd} --quota-backend-bytes 2000000"));
            let mut keys = Keys::write(host, &format!("docker exec -i {name} etcdctl"));
            host.wait_for(&format!("! head -c 900000 /dev/zero | {} put filler", keys.etcdctl));
            let report = diagnose(host, &format!("ekutl doctor --container {name}"), "at least");
            let mut steps = report["steps"].as_array().unwrap().iter();
            let step = steps.find(|step| step.to_string().contains("at least")).unwrap();
            host.bash(&commands(step)[..3].join("\n"));
            let volume = format!("-v $PWD/{name}.data:/default.etcd");
            host.wait_for(&format!("docker rm -f {name}; {run} {volume} {etcd}"));
            host.bash(&commands(step)[3..].join("\n"));
            keys.assert_kept(host);
        }
    });
}

/// Starts three members. `.env` holds the settings that the user edits during a repair.
const COMPOSE: &str = r#"mkdir -p ~/.docker/cli-plugins image/bin
ln -s "$(command -v docker-compose)" ~/.docker/cli-plugins
cp "$(dirname "$(command -v dockerd)")/../../bin/busybox" image/bin/sh; ln -s sh image/bin/mv
tar -C image -c . | docker import - busybox
echo services: >compose.yaml
for n in e1 e2 e3; do cat <<END; done >>compose.yaml
  $n:
    image: $IMAGE_ETCD
    container_name: $n
    volumes: [/var/lib/$n:/data]
    env_file: .env
    command: etcd --name $n --data-dir /data
      --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://$n:2379
      --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://$n:2380
END
echo ETCD_INITIAL_CLUSTER=e1=http://e1:2380,e2=http://e2:2380,e3=http://e3:2380 >.env
docker compose -p app up -d"#;

#[test]
#[ignore = "needs root and Docker's packages"]
fn docker_compose_cluster_is_repaired_as_printed() {
    host::docker(|host| {
        host.bash(COMPOSE);
        let mut keys = Keys::write(host, "docker exec -i e3 etcdctl");
        host.wait_for("docker exec e1 etcdctl endpoint health --cluster");
        let replace = format!("docker stop e3; {ZERO_METAS} of=/var/lib/e3/member/snap/db");
        let rebuild = "ekutl doctor --quorum-lost --container e1 /var/lib/e[123]";
        for (damage, doctor, part) in [
            (&*replace, "ekctl doctor --container e1", "/fix_first"),
            ("docker kill e1 e2 e3", rebuild, "/steps/0"),
        ] {
            host.bash(damage);
            for command in commands(diagnose(host, doctor, "member add").pointer(part).unwrap()) {
                let output = host.bash(&command);
                if command.contains("member add") {
                    let lines = output.lines().filter(|it| it.starts_with("ETCD_INITIAL_CLUSTER"));
                    fs::write(host.path().join(".env"), Vec::from_iter(lines).join("\n")).unwrap();
                }
            }
            keys.assert_kept(host);
            host.bash("ls /var/lib/e3/member.*.old/snap/db");
        }
        // The last check of a repair does not wait for a removed member's container.
        host.bash("ekctl --container e1 member remove e3 --wait=1m; docker stop e3");
        host.bash(
            "ekctl --container e1 endpoint health --cluster --wait-for-ready --command-timeout=1h",
        );
    });
}

/// Starts three members with a small quota. The volume of e2 is mounted only while it runs, and
/// the path of e1's depends on a variable. So does the data directory of all three.
const SMALL_QUOTA: &str = r#"mkdir -p ~/.docker/cli-plugins /var/lib/disk/e{1,2,3}
ln -s "$(command -v docker-compose)" ~/.docker/cli-plugins
for n in e1 e2 e3; do cat <<END; done | sed '1i services:' >compose.yaml
  $n:
    image: $IMAGE_ETCD
    container_name: $n
    volumes: ['$([ $n = e1 ] && echo '${DISK:-.}/e1' || echo $n):/data']
    command: etcd --name $n --data-dir /data\${SUBDIRECTORY-/new} --quota-backend-bytes=2000000
      --initial-cluster e1=http://e1:2380,e2=http://e2:2380,e3=http://e3:2380
      --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://$n:2379
      --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://$n:2380
END
echo 'volumes: {e2: {driver_opts: {type: none, o: bind, device: /var/lib/disk/e2}}, e3: {}}' >>compose.yaml
DISK=/var/lib/disk SUBDIRECTORY= docker compose up -d"#;

#[test]
#[ignore = "needs root and Docker's packages"]
fn manual_docker_quota_is_raised_for_every_member_on_its_own_volume() {
    host::docker(|host| {
        host.bash(SMALL_QUOTA);
        let mut keys = Keys::write(host, "docker exec -i e1 etcdctl");
        assert!(
            host.bash("ekutl doctor --container e2 --offline || :").contains("/var/lib/disk/e2 (")
        );
        host.wait_for("! head -c 900000 /dev/zero | docker exec -i e1 etcdctl put filler");
        let report = diagnose(host, "ekutl doctor --container e1", "of at least");
        let mut steps = report["steps"].as_array().unwrap().iter();
        let plan = commands(steps.find(|step| step.to_string().contains("of at least")).unwrap())
            .join("\n");
        host.bash("sed -i s/=2000000/=64000000/ compose.yaml");
        host.run(&plan).exits(1).warns("Compose would not mount /var/lib/disk/e1");
        let plan = format!("test ! -e e1; export DISK=/var/lib/disk\n{plan}");
        host.run(&plan).exits(1).warns("the new container lacks --data-dir /data;");
        host.bash(&format!("test ! -e /var/lib/disk/e1/new; export SUBDIRECTORY=; {plan}"));
        assert_eq!(host.bash("docker inspect -f '{{.Args}}' e1 e2 e3 | grep -c =64000000"), "3\n");
        keys.assert_kept(host);

        host.bash(
            "docker run -d --name memory --tmpfs /data $IMAGE_ETCD etcd --data-dir /data --quota-backend-bytes=2000000 \
             --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://memory:2379",
        );
        Keys::write(host, "docker exec -i memory etcdctl");
        host.wait_for("! head -c 900000 /dev/zero | docker exec -i memory etcdctl put filler");
        let report = diagnose(host, "ekutl doctor --container memory", "NOSPACE").to_string();
        assert!(!report.contains("docker stop") && !report.contains("docker restart"), "{report}");
        host.bash("ekctl --container memory defrag --compact --disarm; docker exec memory etcdctl member add gone --peer-urls http://127.0.0.1:1");
        diagnose(host, "ekctl doctor --container memory", "Do not stop a member that runs");
    });
}

/// Returns the commands of the first `sh` block under a heading of the restore guide.
fn guide_commands(heading: &str) -> String {
    let page = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/guides/backup-restore.md");
    let page = fs::read_to_string(page).unwrap();
    let block = page.split_once(heading).unwrap().1.split_once("```sh\n").unwrap().1;
    block.split_once("```").unwrap().0.to_owned()
}

#[test]
#[ignore = "needs root and Kubernetes"]
fn manual_kube_static_pod_is_repaired_as_printed() {
    host::kube(|host| {
        let pki = "/etc/kubernetes/pki/etcd";
        let tls = format!("--cacert {pki}/ca.crt --cert {pki}/peer.crt --key {pki}/peer.key");
        let etcdctl = format!("kubectl -n kube-system exec -i etcd-node1 -- etcdctl {tls}");
        let mut keys = Keys::write(host, &etcdctl);
        let create = |name: &str| host.wait_for(&format!("kubectl create secret generic {name}"));
        let list = || host.wait_for("kubectl get secrets -o jsonpath='{.items[*].metadata.name}'");
        // The private host has its own process IDs, and this is its only etcd.
        let crash_after = |damage: &str| {
            host.bash(&format!("pid=$(pgrep -x etcd); kill -STOP $pid; {damage}; kill -KILL $pid"))
        };

        create("a");
        crash_after(&format!("{ZERO_METAS} of=/var/lib/etcd/member/snap/db"));
        follow(host, &diagnose(host, "ekutl doctor", "--in-place")["steps"][0]);
        keys.assert_kept(host);
        create("b");
        assert_eq!(list(), "a b");

        crash_after(&format!(
            "cd {pki}; for name in server peer healthcheck-client ../apiserver-etcd-client; do
              openssl x509 -x509toreq -copy_extensions copy -in $name.crt -key $name.key -out request
              openssl x509 -req -copy_extensions copy -in request -CA ca.crt -CAkey ca.key -days -1 -out $name.crt
            done"
        ));
        follow(host, &diagnose(host, "ekutl doctor", "expired")["steps"][0]);
        keys.assert_kept(host);
        assert_eq!(list(), "a b");

        host.bash(&format!("ekctl {tls} snapshot save backup.db; kubectl delete secret a"));
        create("lost");
        host.bash(&guide_commands("### kubeadm"));
        keys.assert_kept(host);
        create("c");
        assert_eq!(list(), "a b c");
        host.bash("ekutl doctor");
    });
}

const SPARE_VOLUME: &str = "kubectl apply -f - <<END
apiVersion: v1
kind: PersistentVolume
metadata: {name: spare$n}
spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /var/lib/pv/spare$n, type: DirectoryOrCreate}}
END";

#[test]
#[ignore = "needs root and Kubernetes"]
fn manual_kube_stateful_set_member_is_replaced_as_printed() {
    host::kube(|host| {
        host.bash(r#""$HOSTS/statefulset.sh" | kubectl apply -f -"#);
        let mut keys = Keys::write(host, "kubectl exec -i etcd-0 -- etcdctl");
        host.wait_for("kubectl exec etcd-0 -- etcdctl endpoint health --cluster");
        let spec = || host.bash("kubectl get statefulset etcd -o jsonpath='{.spec}'");
        let original = spec();
        let zero = format!("{ZERO_METAS} of=member/snap/db");
        for (n, healthy, damage, doctor, part) in [
            (2, "etcd-0 etcd-1", &*zero, "ekutl doctor --pod etcd-2", "/steps/0"),
            (0, "etcd-1 etcd-2", "rm -r member", "ekutl doctor --pod etcd-0", "/steps/0"),
            (1, "etcd-0 etcd-2", &*zero, "ekctl doctor --pod etcd-0", "/fix_first"),
        ] {
            let ids = format!(
                "kubectl get pod {healthy} -o jsonpath='{{..containerStatuses[0].containerID}}'"
            );
            let before = host.bash(&ids);
            // A leader that has lost its data can rejoin by itself, if no peer answers while it
            // starts. The next leader does not know how long its log was.
            let (leader, _) = healthy.split_once(' ').unwrap();
            host.wait_for(&format!("ekctl move-leader {leader} --pod {leader}"));
            host.bash(&format!(
                "n={n}; {SPARE_VOLUME}
                pid=$(pgrep -f '^etcd --name=etcd-{n}')
                kill -STOP $pid; cd /var/lib/pv/{n}; {damage}; kill -KILL $pid"
            ));
            follow(host, diagnose(host, doctor, "member add").pointer(part).unwrap());
            keys.etcdctl = format!("kubectl exec -i etcd-{n} -- etcdctl");
            keys.assert_kept(host);
            assert_eq!((host.bash(&ids), spec()), (before, original.clone()));
            host.bash(&format!("kubectl get pv pv{n} | grep Retain"));
        }
    });
}

#[test]
#[ignore = "needs root and Kubernetes"]
fn manual_kube_member_on_an_empty_dir_keeps_its_new_data() {
    host::kube(|host| {
        host.bash(
            "\"$HOSTS/statefulset.sh\" | sed 's/^  volumeClaimTemplates.*/      volumes: [{name: data, emptyDir: {}}]/' |
                kubectl apply -f -",
        );
        let mut keys = Keys::write(host, "kubectl exec -i etcd-1 -- etcdctl");
        host.wait_for("kubectl exec etcd-1 -- etcdctl endpoint health --cluster");
        host.bash("kubectl delete pod etcd-1");
        follow(host, &diagnose(host, "ekutl doctor --pod etcd-1", "member add")["steps"][0]);
        keys.assert_kept(host);
        host.bash("kubectl get statefulset etcd -o jsonpath='{.spec.updateStrategy.type}' | grep OnDelete");
    });
}
