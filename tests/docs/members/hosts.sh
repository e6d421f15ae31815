# shellcheck shell=bash
# Stands in for the three hosts of the guides. tests/it/repo/member_guides.rs describes the variables.
#
# Host N is the directory hosts/N and the address 127.0.0.N.
set -euo pipefail
work=$PWD host='' writer='' planned=''
pids=()

fail() {
  echo "failed: $*"
  tail -n 20 "$work"/hosts/*/log "$work/writer.log"
  exit 1
}

clean_up() {
  touch "$work/stop-writer"
  kill "${pids[@]}" 2>/dev/null || true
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

# usage: hand_over_leadership HOST
# The guides say to do this before a leader restarts. In the simple layout, `--can-stop` can read
# the metrics, so the leader keeps its role there to test that answer.
hand_over_leadership() {
  [ "$LAYOUT" = production ] || return 0
  local leads
  leads=$(ekctl endpoint status --member "m$1" -w json | jq '.[0].Status | .leader == .header.member_id')
  [ "$leads" = false ] || ekctl move-leader "m$(($1 % 3 + 1))"
}

# Follows a section on one host at a time, and restarts that member.
change_each_member() {
  for n in 1 2 3; do
    follow "$1" $n
    hand_over_leadership $n
    follow certificates#restart-a-member $n
  done
}

# usage: add_production_settings ROOT
# tests/it/support/layout.rs describes the layout.
add_production_settings() {
  local file=$1/etc/default/etcd address=127.0.0.$host
  if grep -q ETCD_WAL_DIR "$file"; then return; fi
  echo "ETCD_WAL_DIR=$1/var/lib/etcd-wal" >>"$file"
  echo "ETCD_LISTEN_METRICS_URLS=http://$address:$METRICS_PORT" >>"$file"
  if [[ $("$1/usr/bin/etcd" --help 2>&1) = *--listen-client-http-urls* ]]; then
    echo "ETCD_LISTEN_CLIENT_HTTP_URLS=https://$address:$HTTP_PORT" >>"$file"
  fi
}

sudo() { "$@"; }

systemctl() {
  local root=$work/hosts/$host
  case $1 in
    start)
      if [ "$LAYOUT" = production ]; then add_production_settings "$root"; fi
      # The time limit ends a member even if this shell is killed.
      # shellcheck disable=SC2046
      timeout --foreground 600 env -i $(cat "$root/etc/default/etcd") "$root/usr/bin/etcd" >>"$root/log" 2>&1 &
      pids[host]=$!
      ;;
    stop)
      kill "${pids[host]}"
      wait "${pids[host]}" || true
      unset 'pids[host]'
      ;;
    restart)
      systemctl stop
      # The other two members must accept a write in the meantime.
      write "without-$host-$RANDOM" || write "without-$host-$RANDOM" || fail "no write without m$host"
      systemctl start
      ;;
  esac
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

write() { ekctl put "/written/$1" '' >>"$work/writer.log" 2>&1 && echo "/written/$1" >>"$work/acknowledged"; }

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
