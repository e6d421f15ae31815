# shellcheck shell=bash source=hosts.sh
. "$(dirname "$0")/hosts.sh"

cluster_id() { ekctl get any -w json | grep -o '"cluster_id":[0-9]*'; }

create_cluster "$OLD_ETCD"
ekctl put /app/color green
old_id=$(cluster_id)
follow backup-restore#take-a-backup
restore_cluster
[ "$(cluster_id)" != "$old_id" ] || fail "the cluster kept its ID"

# Debian's package keeps the data one level deeper.
follow_on_each_host backup-restore#2-stop-every-member
for n in 1 2 3; do
  lib=$work/hosts/$n/var/lib
  mkdir "$lib/etcd/default"
  mv "$lib/etcd/member" "$lib/etcd/default"
  rm -r "$lib/etcd/member.old"
  sed -i 's#^ETCD_DATA_DIR=.*#&/default#' "$work/hosts/$n/etc/default/etcd"
done
follow_on_each_host backup-restore#4-start-every-member
follow backup-restore#5-check-the-cluster

check_restored() {
  follow_on_each_host backup-restore#4-start-every-member
  follow backup-restore#5-check-the-cluster
  for n in 1 2 3; do
    [ "$(ekctl get /app/color --print-value-only --member m$n)" = green ] || fail "m$n was not restored"
  done
}

# The same line again is refused. The reader runs the one that the first host prints on all of them.
ekctl put /app/color red
follow_on_each_host backup-restore#2-stop-every-member
(follow backup-restore#3-restore-every-member 1 "$planned" 2>refusal) && fail "the cluster kept its ID"
line=$(grep '^  ekutl snapshot restore' refusal) || fail "$(cat refusal)"
for n in 1 2 3; do eval "${line//hosts\/1\//hosts/$n/}"; done
check_restored

ekctl put /app/color red
plan_restore
follow_on_each_host backup-restore#2-stop-every-member
for n in 1 2 3; do
  lib=$work/hosts/$n/var/lib
  mv "$lib/etcd/default/member/wal" "$lib/etcd-wal"
  # A link, like a mount point, must stay where it is.
  if [ $n = 2 ]; then mv "$lib/etcd-wal" "$lib/disk" && ln -s disk "$lib/etcd-wal"; fi
  echo "ETCD_WAL_DIR=$lib/etcd-wal" >>"$work/hosts/$n/etc/default/etcd"
done
# Host 2 has lost only its data disk, and host 3 is new.
rm -r "$work"/hosts/{2,3}/var/lib/etcd/default "$work/hosts/3/var/lib/etcd-wal"
follow_on_each_host backup-restore#3-restore-every-member "$planned"
[ -L "$work/hosts/2/var/lib/etcd-wal" ] || fail "the link was replaced"
check_restored
