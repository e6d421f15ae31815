# shellcheck shell=bash
# m2 shuts down, freezes and is cut off. It never counts, although it may answer heartbeats or its status.
# No command gets the metrics URLs, so in the production layout only the probe can tell.
export ETCDCTL_ENDPOINTS=$ALL
needs_m1() {
    exits 1 ekctl status --can-stop m1 --command-timeout 2s
    grep 'do not stop m1' err
    exits 1 ekctl member remove m1 --command-timeout 2s
    grep 'nothing was changed: .*a quorum needs 2' err
}
exits 0 ekctl status --can-stop m1 --wait 1m

ekd cluster pause m2 --no-wait
needs_m1
ekd cluster resume m2

ekd cluster isolate m2 --no-wait
needs_m1
# Its own list and snapshot are doubtful, because the others go on.
cut_off=(--endpoints "$(field m2 endpoint)" --command-timeout 2s)
has_no_leader() { exits 1 ekctl status -w json "${cut_off[@]}" && is '.members[2].error == "it has no leader"'; }
eventually has_no_leader
exits 7 ekctl member list "${cut_off[@]}"
[ "$(wc -l <out)" = 3 ]
ekd cluster heal m2
exits 0 ekctl status --can-stop m1 --wait 1m

# With an open watch, etcd closes its client port, and answers heartbeats for seconds.
address=$(field m2 endpoint)
ETCDCTL_ENDPOINTS=$address "$BIN/etcdctl" watch k >events 2>/dev/null &
watcher=$!
trap 'kill $watcher || :' EXIT
has_event() { etcdctl put k v >/dev/null && [ -s events ]; }
eventually has_event
kill -TERM "$(field m2 pid)"
is_closed() { ! (: <"/dev/tcp/127.0.0.1/${address##*:}") 2>/dev/null; }
eventually is_closed
needs_m1

# Without a quorum, the survivor's list is the newest.
ekd cluster kill m1 --no-wait
exits 0 ekctl member list --command-timeout 2s
[ "$(wc -l <out)" = 3 ]
