# shellcheck shell=bash
# A user without any role sees every member, also one that cannot accept a new token.
export ETCDCTL_DIAL_TIMEOUT=30s
ekctl user add app:secret
root=$ETCDCTL_USER
unset ETCDCTL_PASSWORD
export ETCDCTL_USER=app:secret

exits 0 ekctl status --settings -w json
is '.answering_voters == 3 and all(.members[]; .quota_bytes == 2147483648) and .settings_notes == []'
exits 0 ekctl member remove m2 --dry-run -w json
is '[.risks[].kind] == ["still-connected"] and .not_checked == null'

ekd cluster isolate m2
exits 1 ekctl status -w json --command-timeout 3s
is '.members | map(.error != null) == [false, false, true] and (.[2].error | test("no leader"))'
exits 0 ekctl member remove m2 --dry-run --if-safe --endpoints "$ALL"
exits 1 env ETCDCTL_USER="$root" ekctl defrag --cluster --move-leader=false --command-timeout 3s
[ "$(grep -c ^Finished out)" = 2 ]
grep 'was not defragmented: it has no leader' err

# A watch logs in once, so it outlasts the quorum.
ekd cluster kill m2 --no-wait
ekctl status --watch --interval 200ms -w ndjson >samples &
trap 'kill $!' EXIT
has_samples() { [ "$(grep -c "$2" samples)" -ge "$1" ]; }
eventually has_samples 3 '"answering_voters":2'
ekd cluster kill m1 --no-wait
eventually has_samples 3 '"leader":null.*"answering_voters":1\|"answering_voters":1.*"leader":null'
