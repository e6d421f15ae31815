# shellcheck shell=bash source=hooks.sh disable=SC2016
# Each fault ends the run at its first member.
. "$SCRIPTS/../restart/hooks.sh"

exits 128 ekctl member restart m1
exits 128 ekctl member restart m0 -- 'ssh host restart'
exits 128 ekctl member restart m9 -- bash -c note_call
exits 128 ekctl member restart --member m1 -- bash -c note_call
ekctl context add viewer --endpoints "$ALL" --read-only \
    ${ETCDCTL_CACERT:+--cacert "$ETCDCTL_CACERT" --cert "$ETCDCTL_CERT" --key "$ETCDCTL_KEY"}
exits 1 ekctl member restart --context viewer -- bash -c note_call
grep read-only err
ekctl context remove viewer
called ''

# The hook does nothing.
exits 1 ekctl member restart --wait 1s -- bash -c note_call
grep 'm1 did not restart within 1s' err
called m1
exits 7 ekctl member restart -- bash -c note_call
expire_lock

# The hook fails.
exits 1 ekctl member restart -- bash -c 'note_call; echo "$EKCTL_MEMBER_ID $EKCTL_MEMBER_HOST" >variables; exit 3'
grep 'the command for m1 failed: exit status 3' err
[ "$(cat variables)" = "$(ekctl member list | awk -F', ' '$3 == "m1" { print $1 }') 127.0.0.1" ]
called m1
expire_lock

# The hook of the first run starts a second one.
exits 0 ekctl member restart m2 -- bash -c 'ekctl member restart -- bash -c note_call 2>second; [ $? = 7 ] && restart_member'
grep 'another run of `member restart` holds the lock' second
called m2

# The member does not come back. A new run takes no second member, but the printed one goes on.
exits 1 ekctl member restart --wait 3s -- bash -c '[ -e repaired ] || { stop_member; exit; }; restart_member'
grep 'm1 did not come back within 3s' err
called m1
resume=$(sed -n 's/^hint: to go on.*, run: //p' err)
expire_lock
exits 1 ekctl member restart -- bash -c note_call
grep 'nothing was restarted: m1 does not answer' err
exits 1 ekctl member restart m2 -- bash -c note_call
called ''
touch repaired
exits 0 eval "${resume/--wait=3s/}"
[ "$(head -1 calls)" = m1 ]
[ "$(sort calls | xargs)" = 'm0 m1 m2' ]
