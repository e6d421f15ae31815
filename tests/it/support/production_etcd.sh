#!/usr/bin/env bash
# Takes the place of etcd in `ekd cluster`, and starts real/etcd in the production layout of layout.rs.
set -eu
etcd=$(dirname "$0")/real/etcd
[ "$1" != --version ] || exec "$etcd" --version

flags=()
while [ $# -gt 0 ]; do
  case $1 in
    --data-dir) member=$2 && shift 2 && continue ;;
    --listen-client-urls) http_url=${2/127.0.0.1/127.0.0.2} ;;
    --listen-metrics-urls) metrics_url=$2 ;;
  esac
  flags+=("$1")
  shift
done
echo "$metrics_url" >"$member.metrics-url"

# `ekd cluster` looks for the WAL to see whether a member has data. So the WAL stays, and the data directory moves.
if [ -d "$member/member/snap" ]; then
  mkdir -p "$member/data/member"
  mv "$member/member/snap" "$member/data/member"
fi
flags+=(--data-dir "$member/data" --wal-dir "$member/member/wal")

if "$etcd" --help 2>&1 | grep -q -e --listen-client-http-urls; then
  flags+=(--listen-client-http-urls "$http_url")
fi
exec "$etcd" "${flags[@]}"
