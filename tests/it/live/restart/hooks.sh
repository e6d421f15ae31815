# shellcheck shell=bash
# Hooks for `member restart`, as exported functions. Each notes its member in the file `calls`.
note_call() { echo "$EKCTL_MEMBER_NAME" >>calls; }
stop_member() { note_call && ekd cluster stop "$EKCTL_MEMBER_NAME" --no-wait; }
restart_member() { stop_member; ekd cluster start "$EKCTL_MEMBER_NAME" --no-wait "$@"; }
# Returns before the stop begins, as `systemctl restart --no-block` does.
restart_later() {
    (
        sleep 1
        echo stop >>events
        restart_member "$@"
        echo start >>events
    ) >>hook.log 2>&1 &
}
export -f note_call stop_member restart_member restart_later

called() { # NAMES: compares and clears the notes.
    [ "$(xargs <calls)" = "$1" ]
    : >calls
}
: >calls

LOCK=656b726573746172
# A run that has not seen its member come back leaves the lock to expire.
expire_lock() { ekctl lease revoke $LOCK --endpoints "$ALL"; }
