# shellcheck shell=bash
# Replaces members of a cluster of three, and checks the risks at each step.
risks() { # KINDS ARGUMENTS...
    exits 0 ekctl member "${@:2}" --dry-run -w json
    is "[.risks[].kind] == ($1) and .not_checked == null"
}
elsewhere=--peer-urls=http://127.0.0.1:1
peer=$(field m2 peer_url)

risks '[]' add m3 $elsewhere
risks '["duplicate-peer-url"]' add m3 --learner --peer-urls "$peer"
exits 0 ekctl status --can-stop m0
risks '[]' update m2 --peer-urls "$peer"
risks '["still-connected"]' update m2 $elsewhere
exits 1 ekctl member remove m0 --if-safe
grep 'nothing was changed: m0 is still connected' err

# A member is connected even if both of its URLs are wrong.
ekd cluster kill m2
exits 0 ekctl member update m2 $elsewhere --if-safe
ekd cluster start m2 -- --advertise-client-urls http://127.0.0.1:1
risks '["still-connected"]' remove m2
ekctl member update m2 --peer-urls "$peer" --force

# If the leader is out of reach, a stopped member cannot be told from a hidden one.
ekctl move-leader m2 --endpoints "$ALL"
ekd cluster kill m1
exits 1 ekctl member remove m1 --if-safe
grep 'cannot tell whether the change is safe: cannot ask the leader' err
exits 1 ekctl status --can-stop m0
grep 'cannot tell whether m0 can stop: cannot ask the leader' err
risks '[]' remove m1 --endpoints "$ALL"
ekd cluster start m1

ekd cluster pause m1 --no-wait
risks '["loses-quorum", "still-connected"]' remove m0 --endpoints "$ALL"
ekd cluster resume m1

# The leader has died a moment ago.
ekd cluster kill m2 --no-wait
risks '[]' remove m2 --wait 1m
risks '["loses-quorum"]' add m3 $elsewhere
exits 1 ekctl status --can-stop m1
grep 'do not stop m1: found 1 other running voter, and a quorum needs 2' err

# The guide's replacement gives no warning.
exits 0 ekctl member remove m2 --wait 1m
[ ! -s err ]
exits 1 ekctl member remove m1 --if-safe
grep 'keep it running, because the quorum needs it' err
rm -r cluster/m2
exits 0 ekctl member add m2 --peer-urls "$peer" --learner --wait 1m
[ ! -s err ]
risks '[]' remove "$(awk 'NR == 1 {print $2}' out)"
exits 1 ekctl status
grep 'added but has not started' out
ekd cluster start m2
risks '["still-connected"]' remove m2
is '.quorum == 2 and [.voters[].name] == ["m0", "m1"]'
exits 0 ekctl status -w json
is '.voters == 2 and .members[2].role == "learner"'
exits 1 ekctl status -w json --endpoints "$(field m2 endpoint)"
is '.leader == null and .voters == null and [.members[].role] == ["learner"]'
risks '[]' promote m2
ekd cluster stop m2 --no-wait
exits 0 ekctl member remove m2 --if-safe

ekd cluster kill m1 --no-wait
risks '["no-leader"]' remove m1 --command-timeout 2s
