# shellcheck shell=bash source=hooks.sh
# Raises the quota of a single member that is full, and then wipes that member.
. "$SCRIPTS/../restart/hooks.sh"

exits 1 ekctl member restart -- bash -c note_call
grep 'to accept that, pass --force' err
called ''

etcdctl put kept yes
exits 0 ekctl member restart --force -- bash -c 'restart_member -- --quota-backend-bytes=1'
called m0
exits 1 etcdctl put more no
is_full() { etcdctl alarm list | grep NOSPACE; }
eventually is_full

exits 0 ekctl member restart --force -- bash -c restart_member
grep 'because etcd grants no lease during a NOSPACE alarm' err
called m0
ekctl alarm disarm
etcdctl put more yes

exits 1 ekctl member restart --force -- bash -c 'stop_member; rm -r cluster/m0/member; ekd cluster start m0 --no-wait'
grep 'm0 came back at revision 1, but the cluster was at 3' err
