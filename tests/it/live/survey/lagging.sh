# shellcheck shell=bash
# m2 answers heartbeats on the connections that it opens, but no snapshot reaches its peer URL.
peer=$(field m2 peer_url)
ekd cluster kill m2
ekctl member update m2 --peer-urls http://127.0.0.1:1
# The leader keeps 5,000 entries for a slow follower.
ekctl bench put --total 5500 --clients 50 >/dev/null
ekd cluster start m2 --no-wait

lags() {
    exits 1 ekctl status --can-stop m1
    grep -E 'found 1 other up-to-date voter, and a quorum needs 2; m2 is (receiving|[0-9]+ entries)' err
}
eventually lags
exits 1 ekctl member remove m1 --dry-run --if-safe -w json
is '.risks[0].kind == "loses-quorum" and (.voters[] | select(.name == "m2") | .is_connected and .is_up_to_date == false)'
ekctl doctor -w json >out || true
is 'any(.findings[]; .check == "quorum" and (.message | test("^2 of 3 .*; m2 is (receiving|[0-9]+ entries)")))'

exits 1 ekctl defrag --member m2 --command-timeout 2s
grep -E 'not caught up|unreachable' err

# etcd agrees: it commits nothing without m1.
ekd cluster pause m1 --no-wait
exits 1 etcdctl put k v --command-timeout 1s
ekd cluster resume m1 --no-wait

ekctl status --can-stop m1 --wait 1m &
stop=$!
ekctl member add m3 --peer-urls http://127.0.0.1:2 --dry-run --if-safe --wait 1m &
add=$!
# The commands above are still waiting after a whole check.
eventually lags
eventually ekctl member update m2 --peer-urls "$peer" --force
wait $stop
wait $add
