# shellcheck shell=bash source=hosts.sh
. "$(dirname "$0")/hosts.sh"

minor() { "$1" --version | sed -nE 's/^etcd Version: (3\.[0-9]+).*/\1/p'; }
old=$(minor "$OLD_ETCD") new=$(minor "$NEW_ETCD")
versions="s/3\.6/NEW/g; s/3\.5/$old/g; s/NEW/$new/g"

# usage: use_program PROGRAM
use_program() { follow upgrade#4-upgrade-the-members 1 "s#etcd-3\.6/etcd#$1#"; }

# usage: check_versions MINOR MINOR MINOR
check_versions() {
  local running
  running=$(ekctl endpoint status --member m1,m2,m3 -w json | jq -r '.[].Status.version' | cut -d. -f1,2 | xargs)
  [ "$running" = "$*" ] || fail "the members run $running"
}

# usage: check_result SED_SCRIPT
check_result() {
  local port=$CLIENT_PORT
  if grep -q CLIENT_HTTP_URLS "$work/hosts/1/etc/default/etcd"; then port=$HTTP_PORT; fi
  follow upgrade#5-check-the-result 1 "$1; s#:2379/version#:$port/version#"
}

create_cluster "$OLD_ETCD"
ekctl put /app/color green
[ "$LAYOUT" = production ] || enable_auth
start_writer

follow upgrade#1-check-the-cluster 1 "$versions"
follow_on_each_host upgrade#2-check-each-member "$versions"
follow upgrade#3-back-up

# The way back before the cluster version rises.
use_program "$NEW_ETCD"
ekctl member restart m1 -- sh upgrade.sh
use_program "$OLD_ETCD"
follow upgrade#before-the-cluster-version-rises 1 's/m1 m3/m1/'
check_versions "$old" "$old" "$old"

use_program "$NEW_ETCD"
follow upgrade#all-but-one-member
check_versions "$new" "$old" "$new"
follow upgrade#the-last-member
check_versions "$new" "$new" "$new"
check_result "$versions"

if [ "$new" = 3.5 ]; then
  check_writes
  restore_cluster s/backup.db.gz/before-upgrade.db/
else
  follow upgrade#after-the-cluster-version-rises 1 "$versions"
  use_program "$OLD_ETCD"
  ekctl member restart -- sh upgrade.sh
  check_versions "$old" "$old" "$old"
  check_writes
fi
check_result "s/3\.6/$old/"
