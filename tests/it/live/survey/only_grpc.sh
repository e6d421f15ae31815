# shellcheck shell=bash
# HTTP_PORT METRICS_PORT: the leader's client port serves only gRPC, as on k3s.
metrics=--metrics-urls=http://127.0.0.1:$2
ekd cluster kill m2
ekd cluster kill m0 --no-wait
ekd cluster start m0 -- "--listen-client-http-urls=http://127.0.0.1:$1" "--listen-${metrics#--}"
eventually ekctl move-leader m0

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
