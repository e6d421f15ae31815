# shellcheck shell=bash
# Stands in for the three hosts of the guides. tests/it/repo/member_guides.rs describes the variables.
#
# Host N is the directory hosts/N and the address 127.0.0.N.
set -euo pipefail
export work=$PWD
host='' writer='' planned=''
scripts=$(dirname "$0")
# shellcheck source=bin/service.sh
. "$scripts/bin/service.sh"
PATH=$scripts/bin:$PATH

clean_up() {
  touch "$work/stop-writer"
  for host in 1 2 3; do systemctl stop & done
  ekd stop --data-dir "$work/pki/default.etcd" || true
  wait
}
trap clean_up EXIT

# usage: follow PAGE#ANCHOR [HOST] [SED_SCRIPT]
# Runs the commands of a section. They show m1, so each line that names only m1 is changed to fit the host.
follow() {
  host=${2:-1}
  echo "== $1 on host $host"
  sed -E -e "${3:-}" \
    -e "/m2|10\.0\.0\.2/! { s/\bm1\b/m$host/g; s/10\.0\.0\.1/10.0.0.$host/g }" \
    -e "s/10\.0\.0\./127.0.0./g; s/:2379/:$CLIENT_PORT/g; s/:2380/:$PEER_PORT/g; s/-o etcd //" \
    -e "s#/(etc|var/lib|usr/bin)/#$work/hosts/$host&#g" "$work/sections/$1" >"$work/section.sh"
  set +e
  # shellcheck source=/dev/null
  . "$work/section.sh"
  set -e
}

follow_on_each_host() {
  for n in 1 2 3; do follow "$1" $n "${2:-}"; done
}

# Follows a section on every host, and then restarts the members.
change_each_member() {
  follow_on_each_host "$1"
  follow certificates#restart-the-members
}

# usage: install_etcd PROGRAM
install_etcd() {
  for n in 1 2 3; do
    mkdir -p "$work/hosts/$n"/{etc/default,var/lib,usr/bin}
    install "$1" "$work/hosts/$n/usr/bin/etcd"
  done
}

# usage: create_cluster PROGRAM [SED_SCRIPT]
# Follows the guide to certificates, and leaves the shell in `pki`.
create_cluster() {
  install_etcd "$1"
  follow certificates#1-create-a-ca
  follow certificates#2-issue-the-certificates 1 "${2:-}"
  follow_on_each_host certificates#3-configure-each-member
  follow certificates#4-check-the-cluster
  if [ "$LAYOUT" = production ]; then enable_auth; fi
}

# The common name of the client certificate is the user.
enable_auth() {
  ekctl user add root --no-password
  ekctl auth enable
}

start_writer() {
  for ((count = 0; count < 3000; count++)); do
    [ ! -e "$work/stop-writer" ] || break
    write $count || true
    sleep 0.2
  done &
  writer=$!
}

# Stops the writer, and checks that every member has every acknowledged write.
check_writes() {
  touch "$work/stop-writer"
  wait "$writer"
  writer=''
  [ -s "$work/acknowledged" ] || fail "no write succeeded"
  for n in 1 2 3; do
    ekctl get /written/ --prefix --keys-only --member m$n | sort >"$work/stored"
    lost=$(sort "$work/acknowledged" | comm -23 - "$work/stored")
    [ -z "$lost" ] || fail "m$n lacks $lost"
  done
}

# usage: plan_restore [SED_SCRIPT]
# Follows the dry run, and sets `planned` to the sed script that puts its token and bump into the guide's line.
plan_restore() {
  follow backup-restore#1-plan-the-restore 1 "${1:-}" | tee "$work/plan"
  planned="s/--initial-cluster-token [^']*/$(grep -o -- '--initial-cluster-token .*' "$work/plan")/; ${1:-}"
}

# usage: restore_cluster [SED_SCRIPT]
# Follows the restore guide, and checks that a later write is gone. The backup must have the key /app/color.
restore_cluster() {
  ekctl put /app/color red
  plan_restore "${1:-}"
  follow_on_each_host backup-restore#2-stop-every-member
  follow_on_each_host backup-restore#3-restore-every-member "$planned"
  install_etcd "$OLD_ETCD"
  follow_on_each_host backup-restore#4-start-every-member
  follow backup-restore#5-check-the-cluster
  for n in 1 2 3; do
    [ "$(ekctl get /app/color --print-value-only --member m$n)" = green ] || fail "m$n was not restored"
  done
}
