# shellcheck shell=bash
# NEWER_ETCD: upgrades two of three members, and removes the third.
ekd cluster stop m1
ekd cluster start m1 --etcd "$1"
exits 0 ekctl member remove m2 --dry-run -w json
is '.warnings == []'
ekd cluster stop m0
ekd cluster start m0 --etcd "$1"
ekd cluster stop m2

exits 0 ekctl member remove m2 --dry-run --if-safe -w json --wait 1m
is '.is_safe and [.warnings[].kind] == ["finishes-upgrade"]'
exits 0 ekctl member remove m2 --if-safe --wait 1m
grep 'warning: this removal finishes the upgrade from etcd 3.4 to 3.5' err
is_upgraded() { curl -s "$ETCD_ENDPOINT/version" | grep '"etcdcluster":"3.5'; }
eventually is_upgraded
