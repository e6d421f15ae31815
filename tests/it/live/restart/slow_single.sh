# shellcheck shell=bash source=hooks.sh
# The only member is down for longer than the lock's TTL, and its start gives the lease a new one.
. "$SCRIPTS/../restart/hooks.sh"

exits 0 ekctl member restart --force --endpoints "$ALL" -- bash -c 'stop_member; sleep 16; ekd cluster start m0 --no-wait'
exits 0 ekctl member restart --force --endpoints "$ALL" -- bash -c restart_member
called 'm0 m0'
