# shellcheck shell=bash
# Until its election timeout expires, m1 names a leader but serves no read. The leader keeps committing.
leader=$(field m0 endpoint) stale=$(field m1 endpoint)
ekd cluster isolate m1 --no-wait
ekctl put k v --endpoints "$leader"

# A check starts at a random endpoint, and each one must reach the same answer.
checks=()
for _ in 1 2 3 4 5 6; do
    ekctl status --can-stop m1 --endpoints "$stale,$leader" &
    checks+=($!)
done
for check in "${checks[@]}"; do wait "$check"; done
