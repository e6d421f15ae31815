# shellcheck shell=bash
# SIZE STOPPED CHANGE: compares the prediction of --dry-run with the effect of the change.
for ((n = $1 - $2; n < $1; n++)); do ekd cluster kill m$n --no-wait; done
case $3 in
    add) change=(add new --peer-urls http://127.0.0.1:1) ;;
    remove-running) change=(remove "$(field m1 id)") ;;
    remove-stopped) change=(remove "$(field m$(($1 - 1)) id)") ;;
esac
exits 0 ekctl member "${change[@]}" --dry-run -w json
is '.not_checked == null'
if is '.risks[0].kind == "no-leader"'; then
    exits 1 etcdctl member "${change[@]}" --command-timeout 2s
    exit
fi
voters=$(ekctl member "${change[@]}" --force -w json | jq '.members | length')
is ".voters | length == $voters"
if is '.risks[0].kind == "loses-quorum"'; then
    is '(.voters | map(select(.is_connected)) | length) < .quorum'
    exits 1 etcdctl put k v --command-timeout 2s
else
    is '(.voters | map(select(.is_connected)) | length) >= .quorum'
    eventually etcdctl put k v
fi
