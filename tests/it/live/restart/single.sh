# shellcheck shell=bash source=hooks.sh
# Raises the quota of a single member that is full, and then starts it on other data.
. "$SCRIPTS/../restart/hooks.sh"

exits 1 ekctl member restart -- bash -c note_call
grep 'to accept that, pass --force' err
called ''

etcdctl put kept yes
exits 0 ekctl member restart --force -- bash -c 'stop_member; cp -a cluster/m0 old; ekd cluster start m0 --no-wait -- --quota-backend-bytes=1'
called m0
exits 1 etcdctl put more no
is_full() { etcdctl alarm list | grep NOSPACE; }
eventually is_full

exits 0 ekctl member restart --force -- bash -c restart_member
grep 'because etcd grants no lease during a NOSPACE alarm' err
called m0
ekctl alarm disarm
etcdctl put more yes

exits 1 ekctl member restart --force -- bash -c 'stop_member; ekd cluster start m0 --no-wait -- --data-dir old'
grep 'm0 came back at revision 2, but the cluster was at 3' err
# The old data has the lock of the run that copied it.
expire_lock || true

start_stray() {
    stop_member
    env -i timeout 120 "$BIN/etcd" --data-dir stray --initial-cluster default=unix://stray:1 \
        --listen-peer-urls unix://stray:1 --initial-advertise-peer-urls unix://stray:1 \
        --listen-client-urls "$ALL" --advertise-client-urls "$ALL" >stray.log 2>&1 &
    echo $! >stray.pid
}
export -f start_stray
trap 'kill "$(cat stray.pid)"' EXIT
exits 1 ekctl member restart --force -- bash -c start_stray
grep 'another cluster, .*, answers at the address of m0' err
