# shellcheck shell=bash
# A restore by etcdctl 3.4 keeps the old member in the database, and etcd 3.6 lists it again.
zombie=$(field m0 id) peer=$(field m0 peer_url)
etcdctl put k v
etcdctl snapshot save old.db
ekd cluster stop m0
rm -r cluster/m0
etcdctl snapshot restore old.db --name m0 --data-dir cluster/m0 --initial-cluster "m0=$peer" \
    --initial-advertise-peer-urls "$peer" --initial-cluster-token restored
has_version() { curl -s "$ETCD_ENDPOINT/version" | grep "cluster\":\"$1"; }
for version in 3.4 3.5.1; do
    ekd cluster start m0 --etcd "${BIN%/*}/$version/etcd"
    eventually has_version "${version:0:3}"
    for n in 1 2 3 4; do etcdctl put k $n; done
    ekd cluster stop m0
done
# ekd counts the zombie as a voter, so it would wait for the member to lose its leader.
ekd cluster start m0 --etcd "${BIN%/*}/3.6/etcd" --no-wait
eventually has_version 3.6

exits 0 ekctl member remove "$zombie" --dry-run -w json
is '[.risks[].kind] == ["zombie"] and .quorum == 1'
# Without /debug/vars, the checks rely on the leader never addressing a zombie.
curl -s "$ETCD_ENDPOINT/metrics" >metrics
exits 1 grep "^etcd_network_peer_sent_.*$zombie" metrics
exits 1 ekctl member remove "$zombie"
grep zombie err
exits 1 ekctl member update "$zombie" --peer-urls http://127.0.0.1:1
grep zombie err
etcdctl put k alive

exits 1 ekctl member remove "$zombie" --force
eventually grep 'panic: failed to delete member' cluster/m0.log
