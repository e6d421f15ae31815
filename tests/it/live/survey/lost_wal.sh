# shellcheck shell=bash
# Without its WAL, etcd 3.5 serves reads, but skips each new entry up to its database's index.
ekctl bench put --total 300 >/dev/null
ekd cluster stop m0
rm "$(wal_dir m0)"/*.wal
ekd cluster start m0 --no-wait
eventually etcdctl get k
exits 1 etcdctl put k v --command-timeout 1s

exits 1 ekctl status --command-timeout 2s
grep '1 member stalled' out
exits 1 ekctl doctor --sample 0 --command-timeout 2s -w json
is 'any(.findings[]; .check == "writes" and .status == "error")'
