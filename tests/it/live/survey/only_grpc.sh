# shellcheck shell=bash
# PORT...: the client ports serve only gRPC, as on k3s. `ekd cluster` does not allow that, so this
# starts its own members, with four ports each.
ports=("$@")
url() { echo "http://127.0.0.1:${ports[4 * $1 + $2]}"; }
trap 'jobs -p | xargs kill -KILL' EXIT
for n in 0 1 2; do
    env -i "$BIN/etcd" --name m$n --initial-cluster "m0=$(url 0 1),m1=$(url 1 1),m2=$(url 2 1)" \
        --{listen,advertise}-client-urls="$(url $n 0)" --{listen,initial-advertise}-peer-urls="$(url $n 1)" \
        --listen-client-http-urls "$(url $n 2)" --listen-metrics-urls "$(url $n 3)" &>m$n.log &
done
export ETCDCTL_ENDPOINTS=http://127.0.0.1:$1
metrics=--metrics-urls=$(url 0 3),$(url 1 3)
eventually ekctl status
kill -KILL $!
wait $! || :
eventually ekctl put k v

exits 1 ekctl status --settings
grep -e --metrics-urls out
exits 1 ekctl status --settings "$metrics" -w json
is '.members[0].metrics_error == null and .metrics_errors == []'
exits 1 ekctl member remove m2 --if-safe
grep -e --metrics-urls err

exits 1 ekctl doctor --sample 0
grep 'ekctl member remove' out | grep -v -e --if-safe
exits 1 ekctl doctor --sample 0 "$metrics"
grep 'ekctl member remove .* --if-safe' out | bash -e
