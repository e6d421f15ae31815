# shellcheck shell=bash
# Helpers for the scripts in this directory. Commands use only m0, which starts as the leader.
set -Eeuo pipefail
trap 'echo "failed at ${BASH_SOURCE[*]##*/}, lines $LINENO ${BASH_LINENO[*]}"; tail -n 60 out err' ERR

export ALL=$ETCDCTL_ENDPOINTS ETCDCTL_ENDPOINTS=$ETCD_ENDPOINT

exits() { # CODE COMMAND...: saves the output in the files out and err.
    local code=0
    "${@:2}" >out 2>err || code=$?
    [ "$code" = "$1" ]
}
is() { jq -e "$@" out >/dev/null; }
eventually() {
    local end=$((SECONDS + 60))
    until "$@"; do
        [ "$SECONDS" -lt "$end" ]
        sleep 0.1
    done
}
field() { ekd cluster status -w json | jq -r ".members[] | select(.name == \"$1\") | .$2"; }
etcdctl() { "$BIN/etcdctl" "$@"; }

# tests/it/support/layout.rs describes the layouts.
metrics_url() { if [ "$LAYOUT" = production ]; then cat "cluster/$1.metrics-url"; else field "$1" endpoint; fi; }
data_dir() { if [ "$LAYOUT" = production ]; then echo "cluster/$1/data"; else echo "cluster/$1"; fi; }
wal_dir() { echo "cluster/$1/member/wal"; }
has_http_listener() { [ "$LAYOUT" = production ] && [[ $("$BIN/etcd" --help 2>&1) = *--listen-client-http-urls* ]]; }

# The flag that names the metrics listeners of the first members. The simple layout needs none.
export METRICS=()
if [ "$LAYOUT" = production ]; then
    METRICS=("--metrics-urls=$(cat cluster/*.metrics-url | paste -sd,)")
    # The common name of the client certificate is the user.
    ekctl user add root --no-password >/dev/null
    ekctl auth enable >/dev/null
fi

[ "$(ekd cluster status -w json | jq -r .leader)" = m0 ] || ekctl move-leader m0
