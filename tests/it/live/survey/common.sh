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

[ "$(ekd cluster status -w json | jq -r .leader)" = m0 ] || ekctl move-leader m0
