# shellcheck shell=bash source=hosts.sh
. "$(dirname "$0")/hosts.sh"

cluster_id() { ekctl get any -w json | grep -o '"cluster_id":[0-9]*'; }

create_cluster "$OLD_ETCD"
ekctl put /app/color green
old_id=$(cluster_id)
follow backup-restore#take-a-backup
restore_cluster
[ "$(cluster_id)" != "$old_id" ] || fail "the cluster kept its ID"
