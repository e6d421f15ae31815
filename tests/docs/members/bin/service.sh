# shellcheck shell=bash disable=SC2154
# The commands of a host. The caller sets `work` and the number `host`.

fail() {
  echo "failed: $*"
  tail -n 20 "$work"/hosts/*/log "$work/writer.log"
  exit 1
}

write() { ekctl put "/written/$1" '' >>"$work/writer.log" 2>&1 && echo "/written/$1" >>"$work/acknowledged"; }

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
  local root=$work/hosts/$host pid
  case $1 in
    start)
      if [ "$LAYOUT" = production ]; then add_production_settings "$root"; fi
      # The time limit ends a member even if this shell is killed.
      # shellcheck disable=SC2046
      timeout --foreground 600 env -i $(cat "$root/etc/default/etcd") "$root/usr/bin/etcd" >>"$root/log" 2>&1 &
      echo $! >"$root/pid"
      ;;
    stop)
      [ -e "$root/pid" ] || return 0
      pid=$(cat "$root/pid")
      rm "$root/pid"
      kill "$pid"
      # The member can be the child of another shell.
      while grep -qs '^State:.[RSD]' "/proc/$pid/status"; do sleep 0.05; done
      ;;
    restart)
      systemctl stop
      # The other two members must accept a write in the meantime.
      write "without-$host-$RANDOM" || write "without-$host-$RANDOM" || fail "no write without m$host"
      systemctl start
      ;;
  esac
}
