# shellcheck shell=bash source=hooks.sh disable=SC2119
# A supervisor starts a member that was down, and the stop of its hook follows later.
. "$SCRIPTS/../restart/hooks.sh"

start_first() {
    if [ "$EKCTL_MEMBER_NAME" = m2 ]; then restart_later; return; fi
    ekd cluster start m1
    (sleep 3; restart_later) >>hook.log 2>&1 &
}
export -f start_first

ekd cluster stop m1
exits 0 ekctl member restart m1 m2 -- bash -c start_first
called 'm1 m2'
