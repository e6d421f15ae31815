# shellcheck shell=bash
# On this release, an updated learner is listed as a voter, but raft keeps it a learner.
peer=$(field m2 peer_url)
add_anew() {
    ekd cluster kill m2 --no-wait
    ekctl member remove m2 --wait 1m --if-safe
    rm -r cluster/m2
    ekctl member add m2 --peer-urls "$peer" --learner --wait 1m
    ekd cluster start m2
}
add_anew
exits 1 ekctl member update m2 --peer-urls "$peer"
grep 'm2 is a learner' err
ekctl member update m2 --peer-urls "$peer" --force
exits 1 ekctl status -w json
is '.voters == 2 and (.members[2] | .role == "learner" and (.error | test("listed as a voter")))'
ekctl doctor --sample 0 -w json >out || :
is '.cluster.members[] | select(.name == "m2") | .role == "learner"'
exits 1 ekctl status --can-stop m1 -w json
is '.other_connected_voters == 1 and .quorum == 2'

# The advised repair works. The new learner then keeps naming a leader that has died.
add_anew
exits 0 ekctl status
survivor=$(field m1 endpoint)
ekd cluster kill m0 --no-wait
lacks_leader() { exits 1 ekctl status -w json --endpoints "$survivor" && is '.leader == null'; }
eventually lacks_leader
