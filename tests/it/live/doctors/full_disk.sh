# shellcheck shell=bash
# Follows the hints of a defragmentation that fills the disk of the etcd in $1.
set -Eeuo pipefail
trap 'echo "failed at line $LINENO"; cat err' ERR
etcd=$1
ip link set lo up
mkdir disk
mount -t tmpfs -o size=100M none disk

start() {
    "$etcd" --data-dir disk/data --wal-dir wal --unsafe-no-fsync >log 2>&1 &
    pid=$!
    ekctl endpoint health --wait-for-ready --command-timeout=2m
}
start
head -c 500000 /dev/zero | tr '\0' x >value
for _ in {1..30}; do ekctl put k <value; done
fallocate -l $(($(df -B1 --output=avail disk | tail -1) - 6000000)) disk/other

if ekctl defrag 2>err; then false; fi
grep -F 'member/snap/db.tmp*' err
grep 'repeat this command with --compact' err
kill -KILL "$pid"
wait "$pid" || :
rm -f disk/data/member/snap/db.tmp*
start
ekctl defrag --compact 2>err
