# shellcheck shell=bash source=hooks.sh disable=SC2016
# PORT PORT PORT: the member has two gRPC-only listeners, and a watcher delays the stop of each.
. "$SCRIPTS/../restart/hooks.sh"

urls=http://127.0.0.1:$1,http://127.0.0.1:$2
flags=(--listen-client-urls "$ALL,$urls" --advertise-client-urls "$urls" --listen-client-http-urls "http://127.0.0.1:$3")
ekd cluster stop m0
ekd cluster start m0 -- "${flags[@]}"

# etcd closes its listeners in a random order, so one run can miss the fault.
for _ in 1 2 3; do
    watchers=()
    for url in "$ALL" ${urls/,/ }; do
        ETCDCTL_ENDPOINTS=$url timeout 120 "$BIN/etcdctl" watch key >/dev/null 2>&1 &
        watchers+=($!)
    done
    old=$(field m0 pid)
    exits 0 ekctl member restart --force --endpoints "$urls" -- bash -c 'restart_later -- "$@"' - "${flags[@]}"
    grep 'a broken connection is the only proof' err
    [ ! -e "/proc/$old" ]
    kill "${watchers[@]}"
done
