# shellcheck shell=bash source=hosts.sh
. "$(dirname "$0")/hosts.sh"

minor() { "$1" --version | sed -nE 's/^etcd Version: (3\.[0-9]+).*/\1/p'; }
old=$(minor "$OLD_ETCD") new=$(minor "$NEW_ETCD")
versions="s/3\.6/NEW/g; s/3\.5/$old/g; s/NEW/$new/g"

# usage: change_program HOST PROGRAM
change_program() {
  hand_over_leadership "$1"
  follow upgrade#4-upgrade-one-member "$1" "s#etcd-3\.6/etcd#$2#"
  local running
  running=$(ekctl endpoint status --member "m$1" -w json | jq -r '.[0].Status.version')
  [[ $running = $(minor "$2").* ]] || fail "m$1 runs $running"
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
change_program 1 "$NEW_ETCD"
change_program 1 "$OLD_ETCD"

for n in 1 2 3; do change_program $n "$NEW_ETCD"; done
check_result "$versions"

if [ "$new" = 3.5 ]; then
  check_writes
  restore_cluster s/backup.db.gz/before-upgrade.db/
else
  follow upgrade#after-the-cluster-version-rises 1 "$versions"
  for n in 1 2 3; do change_program $n "$OLD_ETCD"; done
  check_writes
fi
check_result "s/3\.6/$old/"
