# shellcheck shell=bash
# Follows the doctor's plan for a full database that was compacted before.
head -c 200000 /dev/zero >value
fill() {
    while etcdctl put k <value >/dev/null 2>err; do sleep 0.02; done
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
kept=$(($(revision) - 2))
etcdctl compaction "$kept"
repair
etcdctl get k --rev "$kept" --keys-only
