# shellcheck shell=bash
# Two hosts neither answer nor refuse connections.
etcdctl put k v
ekd cluster pause m1 --no-wait
ekd cluster pause m2 --no-wait
has_no_leader() { [ "$(etcdctl endpoint status -w json | jq '.[0].Status.leader')" = null ]; }
eventually has_no_leader
exits 0 ekctl member list --command-timeout 2s --endpoints "$ALL"
[ "$(wc -l <out)" = 3 ]
exits 0 ekctl snapshot save rescue.db
grep 'may be outdated' err
[ "$(ekutl get k rescue.db --print-value-only)" = v ]
