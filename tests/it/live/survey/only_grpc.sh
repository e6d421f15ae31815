# shellcheck shell=bash
# The client ports serve only gRPC, as on k3s.
has_http_listener
metrics=--metrics-urls=$(metrics_url m0),$(metrics_url m1)
ekd cluster kill m2

exits 1 ekctl status --settings
grep -e --metrics-urls out
exits 1 ekctl status --settings "$metrics" -w json
is '.members[0].metrics_error == null and .metrics_errors == []'
exits 1 ekctl member remove m2 --if-safe
grep -e --metrics-urls err

exits 1 ekctl doctor --sample 0
grep 'ekctl member remove' out | grep -v -e --if-safe
grep 'if m2 is a zombie member' out
exits 1 ekctl doctor --sample 0 "$metrics"
cp out report
exits 1 grep zombie report
grep 'ekctl member remove .* --if-safe' report | bash -e
