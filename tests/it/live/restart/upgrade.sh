# shellcheck shell=bash source=hooks.sh disable=SC2016
# NEWER_ETCD: upgrades three members beside a writer, with a hook that returns early.
. "$SCRIPTS/../restart/hooks.sh"

write() { ETCDCTL_ENDPOINTS=$ALL etcdctl put "/written/$1" '' --command-timeout 3s >/dev/null 2>&1; }
keep_writing() {
    local count=0 started
    until [ -e finished ] || [ $SECONDS -gt 300 ]; do
        count=$((count + 1)) started=$SECONDS
        until write $count || [ $SECONDS -gt 300 ]; do sleep 0.1; done
        echo "/written/$count $((SECONDS - started))" >>acknowledged
        sleep 0.1
    done
}
keep_writing &
writer=$!

exits 0 ekctl member restart --dry-run -- bash -c note_call
[ "$(grep -o 'Would restart m.' out | xargs)" = 'Would restart m1 Would restart m2 Would restart m0' ]
grep 'Would move the leadership from m0 to m1' out
called ''

# The only endpoint is that of m0, which restarts too.
version=$("$1" --version | sed -n 's/^etcd Version: //p')
exits 0 ekctl member restart -w ndjson -- bash -c 'echo hook; restart_later --etcd "$0"' "$1"
touch finished
wait $writer
is -s --arg new "$version" \
    'map(select(.action == "rejoin" and .old_version != $new and .version == $new).name) | sort == ["m0", "m1", "m2"]'
took_turns() { [ "$(xargs <events)" = 'stop start stop start stop start' ]; }
eventually took_turns
[ "$(ekctl lease list)" = 'found 0 leases' ]

[ -s acknowledged ]
awk '$2 > 10 { print "waited too long:", $0; exit 1 }' acknowledged
cut -d' ' -f1 acknowledged | sort >expected
for name in m0 m1 m2; do
    ETCDCTL_ENDPOINTS=$(field $name endpoint) etcdctl get /written/ --prefix --keys-only | grep . | sort | cmp - expected
done
