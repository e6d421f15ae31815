//! etcd 3.2 is not supported, but it must not get a wrong answer.

use crate::support::etcd;
use crate::support::process::free_ports;
use crate::support::shell::bash;

#[test]
#[ignore = "needs etcd 3.2 in ETCDKIT_LIVE"]
fn manual_what_etcd_3_2_lacks_is_named() {
    let (etcd, home) = (etcd::binary(etcd::UNSUPPORTED, "etcd"), tempfile::tempdir().unwrap());
    let ports = free_ports(2);
    let [client, peer] = [0, 1].map(|at| format!("http://127.0.0.1:{}", ports[at]));
    let script = format!(
        r#"{etcd:?} --data-dir data --listen-peer-urls {peer} \
            --listen-client-urls {client} --advertise-client-urls {client} >log 2>&1 &
        trap 'kill $!' EXIT
        export ETCDCTL_ENDPOINTS={client}
        timeout 60 sh -c 'until ekctl put a b; do sleep 0.1; done'
        (ekctl doctor --sample 0 -w json || true) | jq -c '[.cluster.members[].lag]'
        timeout 60 ekctl backup run b 2>error || echo $?
        grep -o 'needs the HashKV call' error
        ekctl snapshot save saved.db >&2
        ekutl doctor saved.db | grep -o 'is from etcd 3.2'"#
    );
    let expected = "OK\n[null]\n1\nneeds the HashKV call\nis from etcd 3.2\n";
    assert_eq!(bash(home.path(), &script), expected);
}
