# shellcheck shell=bash
# Compares `ekctl status` with etcdctl and /metrics, on three members that then fail in turn.
metric() { curl -s "$ETCD_ENDPOINT/metrics" | awk -v name="$1" '$1 == name {print $2}'; }
theirs() {
    ETCDCTL_ENDPOINTS=$ALL etcdctl endpoint status -w json | jq -c 'map([.Endpoint] + (.Status | [
        .leader == .header.member_id, .version, .header.revision, .dbSize, .dbSizeInUse,
        .raftIndex - .raftAppliedIndex]))'
}
agrees() {
    exits 0 ekctl status -w json && is "$(theirs)"' == (.members | map([
        .endpoint, .role == "leader", .version, .revision, .size_bytes, .in_use_bytes, .lag_entries]))'
}
etcdctl put k v
eventually agrees
is ".members[0].quota_bytes == $(metric etcd_server_quota_backend_bytes) and .revision == 2"
cluster_id=$(etcdctl get k -w fields | awk '/ClusterID/ {print $3}')
is ".cluster_id == \"$(printf %x "$cluster_id")\""
# Only the first sample of a watch sends the probes.
committed=$(metric etcd_server_proposals_committed_total)
{ ekctl status --watch --interval 50ms -w ndjson || :; } | head -n 4 >out
has_one_probe_each() { [ "$(metric etcd_server_proposals_committed_total)" = $((committed + 3)) ]; }
eventually has_one_probe_each

ekd cluster pause m2 --no-wait
exits 1 ekctl status --command-timeout 2s --endpoints "$ALL"
grep '^2 of 3 voters answer, revision 2, no alarms$' out
grep -E '^m2 +unreachable( +-){6}$' out
grep '^m2 (.*): accepted the connection but sent nothing' out
ekd cluster resume m2

# A watch outlives its only endpoint, and the restart of that member gives no negative rate.
"$BIN/etcdctl" watch k >/dev/null &
watcher=$!
ekctl status --watch --interval 200ms -w ndjson --endpoints "$(field m2 endpoint)" >samples &
status=$!
trap 'kill $watcher $status 2>/dev/null || true' EXIT
sampled() { cp samples out && is -s "$1"; }
eventually sampled 'length > 1 and last.members[0].activity.watchers == 1'
is -s 'first.members[0].activity.writes_per_second == null'
etcdctl put k v
etcdctl get k
eventually sampled 'map(.members[0].activity) |
    any(.writes_per_second > 0) and any(.reads_per_second > 0) and any(.fsync_mean_seconds > 0)'
ekd cluster kill m2
eventually sampled 'last.answering_voters == 2'
ekd cluster start m2 -- --quota-backend-bytes 100000 --discovery-srv-name planted
eventually sampled 'last.members[2].activity.writes_per_second == 0'
is -s '[.. | numbers] | min >= 0'
kill $watcher $status
trap - EXIT

exits 0 ekctl status --settings
[[ $(<out) == *'
* quota
      m0, m1: 2147483648 bytes
      m2: 100000 bytes
'*'
* --discovery-srv-name
      m0, m1: (not given)
      m2: (hidden)
'*'
  --name
      m0: m0
'* ]]
ekctl status --settings -w json >settings.json
[[ $(cat out settings.json) != *planted* ]]
diff <(jq -r '.settings[] | select(.kind == "feature_gate") | "\(.name) \([.values[]][0])"' settings.json | sort) \
    <(curl -s "$ETCD_ENDPOINT/metrics" | awk -F'"' '/^etcd_server_feature_enabled/ {print $2, / 1$/ ? "true" : "false"}' | sort)

exits 1 ekctl put big "$(printf %0100000d 0)" --member m2
eventually exits 1 ekctl status
grep '^3 of 3 voters answer, revision 3, NOSPACE alarm on m2$' out
etcdctl alarm disarm

ekd cluster kill m1
ekd cluster kill m2
exits 1 ekctl status -w json
is '.leader == null and .answering_voters == 1 and .revision == 3 and all(.members[]; .lag_entries == null)'
ekd cluster kill m0
exits 2 ekctl status
