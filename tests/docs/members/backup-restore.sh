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
  (follow backup-restore#3-restore-every-member $n 2>refusal) && fail "the outer directory was accepted"
  grep -q "probably $lib/etcd/default" refusal || fail "$(cat refusal)"
done
follow_on_each_host backup-restore#4-start-every-member
follow backup-restore#5-check-the-cluster

# usage: restore_again SECTION TOKEN BUMP [FUNCTION]
# Takes the directories from the output of step 1, as the reader does. FUNCTION runs before step 3.
restore_again() {
  ekctl put /app/color red
  for n in 1 2 3; do
    follow backup-restore#1-prepare-every-host $n "s/restore-1/$2/" >"found-$n"
  done
  follow_on_each_host backup-restore#2-stop-every-member
  ${4:-}
  for n in 1 2 3; do
    follow "backup-restore#$1" $n "s/1000000000/$3/; s/^DATA=.*/DATA=\$(found Data $n) WAL=\$(found WAL $n)/"
  done
  follow_on_each_host backup-restore#4-start-every-member
  follow backup-restore#5-check-the-cluster
  for n in 1 2 3; do
    [ "$(ekctl get /app/color --print-value-only --member m$n)" = green ] || fail "m$n was not restored"
  done
}
found() { sed -nE "s/^$1: +//; T; s/ \([a-z ]+\)$//; p" "found-$2"; }

restore_again 3-restore-every-member restore-2 2000000000

follow_on_each_host backup-restore#2-stop-every-member
for n in 1 2 3; do
  lib=$work/hosts/$n/var/lib
  mv "$lib/etcd/default/member/wal" "$lib/etcd-wal"
  # A link, like a mount point, must stay where it is.
  if [ $n = 2 ]; then mv "$lib/etcd-wal" "$lib/disk" && ln -s disk "$lib/etcd-wal"; fi
  echo "ETCD_WAL_DIR=$lib/etcd-wal" >>"$work/hosts/$n/etc/default/etcd"
done

# A copy that stops halfway leaves the WAL unchanged.
lib=$work/hosts/1/var/lib
before=$(cksum "$lib"/etcd-wal/*.wal)
stop_copy='s/-exec cp/-exec prlimit --fsize=512 --core=0 cp/; s#^DATA=/var/lib/etcd#&/default#'
(follow backup-restore#with-a-separate-wal-directory 1 "$stop_copy") && fail "the copy was whole"
[ "$(cksum "$lib"/etcd-wal/*.wal)" = "$before" ] || fail "the WAL changed"
mv "$lib/etcd/default/member/wal" "$lib/etcd/default/member/wal.partial"

follow_on_each_host backup-restore#4-start-every-member
follow backup-restore#5-check-the-cluster

# Host 2 has lost only its data disk, and host 3 is new.
lose_disks() {
  for n in 2 3; do rm -r "$(found Data $n)" && mkdir -p "$(found Data $n)/member"; done
  rm "$(found WAL 3)"/*
}
restore_again with-a-separate-wal-directory restore-3 3000000000 lose_disks

# The last lines change nothing once they have finished.
follow_on_each_host backup-restore#2-stop-every-member
before=$(cksum "$lib"/etcd-wal/*.wal)
last_lines='s/^sudo mkdir.*(sudo test -d)/\1/; s#^DATA=/var/lib/etcd#&/default#'
(follow backup-restore#with-a-separate-wal-directory 1 "$last_lines") && fail "they ran again"
[ -d "$lib/etcd/default/member/wal" ] && fail "the whole command ran"
said=$(unset DATA && follow backup-restore#with-a-separate-wal-directory 1 "/^DATA=/d; $last_lines" 2>&1) || true
[[ $said = *"DATA: parameter null or not set"* ]] || fail "in a new shell, they say: $said"
[ "$(cksum "$lib"/etcd-wal/*.wal)" = "$before" ] || fail "the WAL changed"
