# shellcheck shell=bash
# Checks the production layout itself, so that the other scripts do not pass in a simpler one.
etcdctl put k v
# Only a cluster with authentication refuses this.
exits 1 etcdctl user delete root
grep 'invalid auth management' err
for name in m0 m1 m2; do
    [[ $(curl -s "$(metrics_url $name)/metrics") = *"etcd_server_id{server_id=\"$(field $name id)\"}"* ]]
    [ -e "$(data_dir $name)/member/snap/db" ]
    [ ! -e "$(data_dir $name)/member/wal" ]
    ls "$(wal_dir $name)"/*.wal
done
curl -s --cacert "$ETCDCTL_CACERT" --cert "$ETCDCTL_CERT" --key "$ETCDCTL_KEY" "$ETCD_ENDPOINT/metrics" >page || :
if has_http_listener; then exits 1 grep etcd_server_id page; else exits 0 grep etcd_server_id page; fi

# A member keeps its data and its listeners across a restart.
url=$(metrics_url m2)
ekd cluster kill m2
ekd cluster start m2
[ "$(metrics_url m2)" = "$url" ]
[ "$(ekctl get k --print-value-only --member m2)" = v ]
