//! `--pod` on a real kubeadm node.

use std::fs;

use crate::support::certificates::Authority;
use crate::support::host::{self, Host};

const LOGS: &str = "-w json | jq -r '[.members[].name] | sort | join(\" \")'";

/// Starts the StatefulSet after a `sed` script has edited its manifest.
fn start_members(host: &Host, edit: &str, ekctl: &str) {
    host.bash(&format!(r#""$HOSTS/statefulset.sh" | sed '{edit}' | kubectl apply -f -"#));
    host.wait_for(&format!("{ekctl} endpoint health --cluster"));
    // From now on, this machine resolves no name of the cluster, like a workstation.
    host.bash("echo 'hosts: files' >/etc/nsswitch.conf");
}

/// Runs the commands that must need nothing but the target and the credentials.
fn check_commands(host: &Host, pod: &str, credentials: &str, members: &[&str]) {
    let ekctl = format!("ekctl --pod {pod} {credentials}");
    host.bash(&format!("{ekctl} put color blue; {ekctl} snapshot save backup.db"));
    assert_eq!(host.bash(&format!("{ekctl} get color")), "color\nblue\n");
    assert_eq!(host.bash("ekutl get color backup.db; rm backup.db"), "color\nblue\n");
    host.bash(&format!("{ekctl} defrag --cluster"));
    let status = host.bash(&format!("{ekctl} status"));
    assert!(status.contains(&format!("{0} of {0} voter", members.len())), "{status}");
    let report = host.bash(&format!("{ekctl} doctor"));
    assert!(report.contains(&format!("{0} of {0} members respond", members.len())), "{report}");
    assert!(!report.contains("member update") && !report.contains("127.0.0.1"), "{report}");
    let report = host.bash(&format!("ekutl doctor --pod {pod}"));
    assert!(report.contains("etcd is running.") && report.contains("inside the Pod"), "{report}");
    assert_eq!(host.bash(&format!("ekutl logs --pod {pod} {LOGS}")).trim(), members.join(" "));
    host.wait_for("! pgrep -x kubectl");
}

#[test]
#[ignore = "needs root, containerd and Kubernetes"]
fn manual_kube_tls_is_verified_for_advertised_names() {
    host::kube(|host| {
        let authority = Authority::new();
        let pair = authority.issue(&["*.etcd.default.svc.cluster.local"]);
        for (name, pem) in
            [("ca.crt", authority.pem()), ("tls.crt", pair.cert), ("tls.key", pair.key)]
        {
            fs::write(host.path().join(name), pem).unwrap();
        }
        host.bash("for n in 0 1 2; do install -D -t /var/lib/pv/$n tls.*; done");
        let edit = "s/client-urls=http/&s/; \
            s|command: .etcd|&, --cert-file=/data/tls.crt, --key-file=/data/tls.key|";
        start_members(host, edit, "ekctl --pod etcd-0 --cacert ca.crt");
        check_commands(host, "etcd-1", "--cacert ca.crt", &["etcd-0", "etcd-1", "etcd-2"]);
        host.run("ekctl --pod etcd-0 get color").exits(1).warns("--cacert");
        let other = "ekctl --pod etcd-0 --cacert ca.crt --tls-server-name other get color";
        host.run(other).exits(1).warns("not \"other\"");

        let (pod, pki) = ("kube-system/etcd-node1", "/etc/kubernetes/pki/etcd");
        host.wait_for("kubectl wait -n kube-system --for condition=Ready pod/etcd-node1");
        host.run(&format!("ekctl --pod {pod} get color")).warns("--cacert, --cert and --key");
        let client = format!("{pki}/healthcheck-client");
        let credentials = format!("--cacert {pki}/ca.crt --cert {client}.crt --key {client}.key");
        check_commands(host, pod, &credentials, &["node1"]);
    });
}

#[test]
#[ignore = "needs root, containerd and Kubernetes"]
fn manual_kube_statefulset_survives_replaced_and_broken_pods() {
    host::kube(|host| {
        start_members(host, "", "ekctl --pod etcd-0");
        check_commands(host, "default/etcd-0", "", &["etcd-0", "etcd-1", "etcd-2"]);
        host.bash("ekctl --pod etcd-0 --member etcd-2 defrag; ekctl --pod etcd-2 defrag");
        let count = "for n in 0 1 2; do kubectl logs etcd-$n | grep -c '\"defragmenting\"'; done";
        assert_eq!(host.bash(count), "1\n1\n3\n");

        host.bash(
            "ekctl --pod etcd-0 watch /n/ --prefix --rev 1 >events 2>watch.log &
            ekctl --pod etcd-0 backup run backups >backup.log 2>&1 &
            (while [ ! -e stop ]; do
                ekctl --pod etcd-$((++n % 3)) put /n/$RANDOM$RANDOM v || :; sleep 0.3
            done; touch stopped) >writer.log 2>&1 &",
        );
        host.wait_for("grep /n/ events; ekutl get color backups");
        let steps = host.bash(
            "ekctl --pod etcd-0 member restart -- sh -c 'kubectl delete pod $EKCTL_MEMBER_NAME'",
        );
        assert_eq!(steps.matches("is back").count(), 3, "{steps}");
        host.wait_for("touch stop; test -e stopped; ekctl --pod etcd-0 put /n/last v");
        host.wait_for("cat watch.log; grep /n/last events");
        let keys = "kubectl exec etcd-1 -- etcdctl get /n/ --prefix --sort-by MODIFY | grep /n/";
        assert_eq!(host.bash("grep /n/ events"), host.bash(keys));
        host.wait_for(&format!(
            "cat backup.log; diff <(ekutl get /n/ --prefix backups | grep /n/) <({keys} | sort)"
        ));

        host.bash("ekctl --pod etcd-1 member remove etcd-1 --wait 1m");
        host.wait_for("kubectl get pod etcd-1 | grep CrashLoopBackOff");
        assert_eq!(host.bash("ekctl --pod etcd-1 get color"), "color\nblue\n");
        let report = host.run("ekutl doctor --pod etcd-1").exits(1).stdout;
        assert!(report.contains("removed"), "{report}");
    });
}

#[test]
#[ignore = "needs root, containerd and Kubernetes"]
fn manual_kube_doctor_reports_the_verdict_of_the_kubelet() {
    host::kube(|host| {
        // The Pod has a volume, because the doctor would otherwise report its lost data as the cause.
        host.bash(
            r#"kubectl run absent --image localhost/absent:1 --image-pull-policy Never
            kubectl run probed --image $IMAGE_ETCD --override-type strategic --overrides '{"spec":
                {"volumes": [{"name": "data", "emptyDir": {}}], "containers": [{"name": "probed",
                "volumeMounts": [{"name": "data", "mountPath": "/data"}], "livenessProbe":
                {"tcpSocket": {"port": 1}, "periodSeconds": 2}}]}}' --command -- etcd --data-dir /data/etcd
            kubectl wait --timeout 3m --for 'jsonpath={.status.containerStatuses[0].restartCount}=2' pod/probed"#,
        );
        for (pod, cause) in [("absent", "ErrImageNeverPull"), ("probed", "liveness probe")] {
            let report = host.run(&format!("ekutl doctor --pod {pod} -w json")).exits(1);
            assert!(report.json_lines()[0]["causes"].to_string().contains(cause), "{report:?}");
        }
    });
}
