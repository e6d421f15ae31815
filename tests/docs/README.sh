# The README examines the same broken node as the guide.
. "$FIXTURES/../docs/etcd-does-not-start.sh"
