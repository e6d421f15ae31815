# shellcheck shell=bash
# Runs `ekutl doctor` beside the etcd in $1. It has its own network, mounts and processes.
set -Eeuo pipefail
trap 'echo "failed at line $LINENO"; cat report' ERR
etcd=$1
for path in /etc /var/lib/rancher /var/log; do [ ! -d $path ] || mount -t tmpfs none $path; done
mkdir /etc/default
ip link set lo up
ip addr add 10.77.0.11/32 dev lo
# Any address can now be bound, as beside keepalived.
echo 1 >/proc/sys/net/ipv4/ip_nonlocal_bind

start() { # ADVERTISED-URL
    if [ -n "${pid:-}" ]; then kill -KILL "$pid" && wait "$pid" || :; fi
    rm -rf data
    printf 'ETCD_%s\n' "DATA_DIR=$PWD/data" "ADVERTISE_CLIENT_URLS=$1" BCRYPT_COST=4 \
        LISTEN_CLIENT_URLS=http://127.0.0.1:2379,http://10.77.0.11:2379 \
        {LISTEN,INITIAL_ADVERTISE}_PEER_URLS=http://127.0.0.1:2380 \
        INITIAL_CLUSTER=default=http://127.0.0.1:2380 >/etc/default/etcd
    mapfile -t settings </etc/default/etcd
    (ulimit -n 256 && exec env "${settings[@]}" "$etcd") >log 2>&1 &
    pid=$!
    ekctl endpoint health --wait-for-ready --command-timeout=2m
}
doctor() { # CODE TEXT
    local code=0
    ekutl doctor -w json >report || code=$?
    [ "$code" = "$1" ]
    grep -q "$2" report
}

# A Kubernetes Service, or an address behind NAT.
start http://10.96.0.7:2379
doctor 0 'the advertised URL http://10.96.0.7:2379'

start http://10.77.0.11:2479
doctor 1 'every remote client is refused'

start http://10.77.0.11:2379
doctor 0 answered
ekctl user add root:pw && ekctl user grant-role root root && ekctl auth enable
for _ in {1..120}; do
    exec {socket}<>/dev/tcp/10.77.0.11/2379
    printf 'GET /version HTTP/1.1\r\nHost: x\r\n\r\n' >&"$socket"
done
doctor 1 'of 256 open files.*10.77.0.11 holds'
