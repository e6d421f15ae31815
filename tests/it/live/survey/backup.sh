# shellcheck shell=bash
# A backup stalls, because nothing reads its output.
ekctl bench put --total 80 --val-size 1000000 >/dev/null
mkfifo backup
exec 3<>backup
ekctl snapshot save - >backup 3<&- &
head -c 1 <&3 >/dev/null
exits 1 ekctl defrag --cluster --command-timeout 2s "${METRICS[@]}"
grep 'nothing was defragmented: .* is still sending a backup' err
etcdctl get k
kill $!
exits 0 ekctl defrag --cluster "${METRICS[@]}"
[[ $(<err) != *warning* ]]
if has_http_listener; then
    exits 0 ekctl defrag --cluster
    grep 'not checked: whether a backup is running.*--metrics-urls' err
fi
