# shellcheck shell=bash
# Enables a downgrade, keeps the release, and follows the advice of the doctors.
minor=$(field m0 version | cut -d. -f2)
older=3.$((minor - 1)) newer=3.$((minor + 1))
node_doctor() { ekutl doctor "$(data_dir m0)" --wal-dir "$(wal_dir m0)" -w json "$@" >out || :; }
cluster_doctor() { ekctl doctor "${METRICS[@]}" -w json "$@" >out || :; }
node_says() { node_doctor && is "(.warnings | tostring | test(\"downgrade cancel\")) == $1"; }

eventually ekctl downgrade validate "$older"
# etcd 3.5 applies `enable` and `cancel`, but does not answer them. The proposal stays pending meanwhile.
ekctl downgrade enable "$older" --force --command-timeout 1m &
eventually node_says true

cluster_doctor --etcd-version "$newer"
is 'any(.findings[]; .check == "versions" and (.message | test("downgrade")) and (.hint | test("downgrade cancel")))'
is 'any(.findings[]; .check == "upgrade" and .status == "error" and (.hint | test("downgrade cancel")))'
is 'all(.findings[]; .message | test("stuck|writes are waiting|versions allow") | not)'
wait $! || [ "$minor" = 5 ]
node_doctor --etcd-version "$newer"
is '.steps | tostring | test("downgrade cancel")'

ekctl downgrade cancel --command-timeout 2s || [ "$minor" = 5 ]
eventually node_says false
cluster_doctor --etcd-version "$newer"
is 'all(.findings[]; .message | test("downgrade") | not)'
has_risen() { node_doctor && is ".etcdVersion == \"3.$minor\""; }
eventually has_risen
ekd cluster stop m0
ekd cluster start m0
