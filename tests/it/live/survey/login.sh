# shellcheck shell=bash
# A learner and a member that is cut off cannot take a password login.
export ETCDCTL_DIAL_TIMEOUT=30s
peer=$(field m2 peer_url)
ekd cluster kill m2 --no-wait
ekctl member remove m2 --wait 1m
rm -r cluster/m2
ekctl member add m2 --peer-urls "$peer" --learner --wait 1m
ekd cluster start m2
ekctl put k v
# etcd 3.5.1 rejects all simple tokens if it learns from a snapshot that authentication is on.
eventually ekctl get k --member m2 --consistency s
ekctl user add root:secret
ekctl auth enable
export ETCDCTL_USER=root:secret
has_key() { exits 0 ekctl get k --member m2 --consistency s && grep -x v out; }
eventually has_key
exits 7 ekctl snapshot save learner.db --member m2
[ "$(ekutl get k learner.db --print-value-only)" = v ]

ekctl member promote m2 --wait 1m
ekd cluster isolate m2
exits 1 ekctl snapshot save cut-off.db --member m2 --command-timeout 3s
grep 'm2 cannot accept a password login, because it has no leader' err
