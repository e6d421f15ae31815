# shellcheck shell=bash
# Saves the only survivor on its own host. It runs in a new network namespace, without `common.sh`.
set -eu -o pipefail
trap 'kill -KILL $(jobs -p) 2>/dev/null' EXIT
eventually() { for _ in $(seq 600); do "$@" >/dev/null 2>&1 && return; sleep 0.1; done; "$@"; }
exits() { local code=0; "${@:2}" >out 2>&1 || code=$?; cat out; [ $code = "$1" ]; }

unshare -n sleep 600 &
host=$!
is_apart() { [ "$(readlink /proc/$host/ns/net)" != "$(readlink /proc/$$/ns/net)" ]; }
eventually is_apart
there="nsenter -n -t $host"
ip link set lo up
ip link add near up type veth peer name far netns $host
ip addr add 192.0.2.1/24 dev near
# shellcheck disable=SC2016 # The inner shell expands the variable.
$there sh -ec 'ip link set lo up; ip link set far up; for n in 2 3; do ip addr add 192.0.2.$n/24 dev far; done'

peers=m1=http://192.0.2.1:2380,m2=http://192.0.2.2:2380,m3=http://192.0.2.3:2380
for n in 1 2 3; do
    place=$there
    [ $n != 1 ] || place=
    $place "$ETCD" --name m$n --initial-cluster $peers \
        --{listen,advertise}-client-urls=http://192.0.2.$n:2379 \
        --{listen,initial-advertise}-peer-urls=http://192.0.2.$n:2380 >m$n.log 2>&1 &
    pids[n]=$!
done
export ETCDCTL_ENDPOINTS=http://192.0.2.1:2379
eventually ekctl endpoint health --cluster
ekctl put last write

# The other host is up, and refuses connections.
kill -KILL "${pids[2]}" "${pids[3]}"
exits 0 ekctl snapshot save refused.db
[ "$(ekutl get last refused.db --print-value-only)" = write ]
exits 0 ekctl member list

# The other host is silent, as it would be to a member that is cut off.
$there ip addr flush dev far
exits 7 ekctl snapshot save silent.db
grep -e --force out
exits 0 ekctl snapshot save silent.db --force
