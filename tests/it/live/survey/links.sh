# shellcheck shell=bash
# With wrong peer URLs, m1 and m2 cannot dial each other. Each still dials the leader, which suffices.
exits 0 ekctl status --can-stop m0 --wait 1m "${METRICS[@]}"
[ ! -s err ]
for n in 1 2; do
    ekd cluster kill m$n
    ekctl member update m$n --peer-urls http://127.0.0.1:$n --force
    ekd cluster start m$n
done
# A member that replays its log can connect to an old peer URL for a moment. One end then still
# reports the link, and the answer must say so. Another restart resets the metrics of m2, and a
# raft snapshot keeps the next one from replaying the old URL.
for _ in {1..10}; do
    exits 0 ekctl status --can-stop m1 --wait 1m "${METRICS[@]}"
    exits 1 ekctl status --can-stop m0 "${METRICS[@]}"
    if grep 'do not stop m0' err; then break; fi
    grep 'cannot tell .*only one of them reports their link' err
    ekd cluster kill m2
    ekd cluster start m2 -- --snapshot-count=1
done
grep 'cannot elect a leader, because m1 has no peer connection to m2' err
exits 0 ekctl member remove m0 --dry-run -w json "${METRICS[@]}"
is '[.risks[].kind] == ["loses-quorum", "still-connected"]'
ekctl doctor --sample 0 -w json "${METRICS[@]}" >out || :
is 'any(.findings[]; .check == "quorum" and (.message | endswith("stops if its leader fails")))'
exits 1 ekctl member remove m0 "${METRICS[@]}"
grep 'nothing was changed: the change leaves voters that cannot elect a leader' err
exits 0 ekctl defrag --move-leader "${METRICS[@]}"
grep 'stays the leader: a new leader would be cut off from a voter' err
if has_http_listener; then
    exits 1 ekctl status --can-stop m0
    grep 'cannot tell .* whether the other voters can reach each other.*--metrics-urls' err
fi

# The new leader's view shows the broken link too.
ekctl move-leader m1
exits 1 ekctl status --can-stop m0 "${METRICS[@]}"

# etcd agrees: it commits nothing without m0.
ekd cluster kill m0 --no-wait
exits 1 etcdctl put k v --endpoints "$(field m1 endpoint)" --command-timeout 3s
