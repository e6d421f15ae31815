# shellcheck shell=bash
# Follows the doctor's plan for a full database that was compacted before.
head -c 1000000 /dev/zero >value
restart() { ekd cluster stop m0 --no-wait && ekd cluster start m0 -- --quota-backend-bytes "$1"; }
# The history alone exceeds the quota, however many free pages the writes leave.
fill() {
    restart 100000000
    for _ in {1..9}; do etcdctl put k <value >/dev/null; done
    restart 8000000
    exits 1 etcdctl put a b
    grep 'space exceeded' err
}
revision() { etcdctl get k --keys-only -w json | jq .header.revision; }
repair() {
    exits 1 ekctl doctor --sample 0 -w json
    jq -r '.fix_first | [.] + .then | .[].commands[]' out | grep '^ekctl defrag' >plan
    exits 0 bash -e plan
    etcdctl put a b
    [ -z "$(etcdctl alarm list)" ]
    [ "$(grep -c ^Finished out)" = 1 ]
}

# The history has grown since the compaction, so a copy of it would only fill the disk.
etcdctl put a b
etcdctl compaction 2 --physical
fill
repair
[[ $(<out) = Skipped*'The history starts at'*Finished* ]]

# After a compaction under the alarm, etcd still reports the old size in use.
fill
kept=$(($(revision) - 1))
etcdctl compaction "$kept"
repair
etcdctl get k --rev "$kept" --keys-only

# The same holds if no old revision is left.
fill
etcdctl compaction "$(revision)"
repair

# Live keys fill the quota. The plan names them, and pauses no member for nothing.
restart 100000000
for n in {1..6}; do etcdctl put "/app/events/$n" <value >/dev/null; done
etcdctl compaction "$(revision)" --physical
etcdctl defrag
restart 8000000
ekctl doctor --sample 0 -w json >out || :
jq -r '.fix_first | [.] + .then | .[].commands[]' out | grep -E '^ekctl (top|defrag)' >plan
exits 0 bash -e plan
[[ $(<out) = */app/events/*Skipped* && $(<out) != *Finished* ]]
