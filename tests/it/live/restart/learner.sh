# shellcheck shell=bash source=hooks.sh
# PEER_PORT: a learner first founds a cluster of its own, and then joins.
. "$SCRIPTS/../restart/hooks.sh"

peer=http://127.0.0.1:$1
ekctl member add m1 --learner --peer-urls "$peer"
env -i timeout 120 "$BIN/etcd" --name m1 --data-dir stray --initial-cluster "m1=$peer" \
    --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" \
    --listen-client-urls unix://stray:1 --advertise-client-urls unix://stray:1 2>stray.log &
stray=$!
exits 1 ekctl member promote m1 --wait 1m
grep 'another cluster, .*, answers at the address of the learner' err
kill $stray
wait $stray || true

# The restart of a learner needs no --force.
ekd cluster start m1
exits 0 ekctl member restart m1 -- bash -c restart_later
grep 'm1 is back' out
called m1
exits 0 ekctl member promote m1 --wait 1m

# Two voters lose their quorum, so the member that is down can be restarted without the lock.
ekd cluster stop m1 --no-wait
exits 0 ekctl member restart m1 --command-timeout 2s -- ekd cluster start m1 --no-wait
grep 'because the cluster has no quorum' err
