# shellcheck shell=bash
# Both doctors examine three healthy members in the production layout, under steady writes.
ekctl bench put --total 100000000 --rate 100 --endpoints "$ALL" &>/dev/null &
trap 'kill $!' EXIT

# An old release and a busy machine deserve their warnings.
exits 0 ekctl doctor "${METRICS[@]}" -w json
is '[.findings[] | select(.status == "warning").check] - ["versions", "fsync", "heartbeats", "load"] == []'
is 'all(.findings[]; .message | test("stuck|writes are waiting|cannot read the metrics") | not)'
exits 0 ekctl doctor --sample 0
kill $!
wait $! || :
trap - EXIT

# The files are checked at rest. A commit that is half written can look like damage, which is a known limit.
has_committed() { [ "$(ekutl get k --print-value-only "$(data_dir "$1")/member/snap/db")" = "$2" ]; }
ekctl put k first
for name in m0 m1 m2; do
    eventually has_committed $name first
    exits 0 ekutl doctor "$(data_dir $name)" --wal-dir "$(wal_dir $name)"
    exits 2 ekutl verify "$(data_dir $name)"
    exits 2 ekutl doctor "$(data_dir $name)" -w json
    is '.verdict == "unknown" and (.steps | length == 1 and (.[0] | .commands == [] and (.description | test("--wal-dir"))))'
done
exits 2 ekutl doctor "$(data_dir m0)" "$(data_dir m1)" "$(data_dir m2)"
grep -e --wal-dir out

# A copy of the WAL was left behind when the WAL moved.
cp -r "$(wal_dir m1)" "$(data_dir m1)/member/wal"
ekctl put k second
for name in m1 m2; do eventually has_committed $name second; done
exits 2 ekutl verify "$(data_dir m1)"
exits 2 ekutl doctor "$(data_dir m1)" -w json
is '.steps | length == 1 and (tostring | test("--wal-dir"))'

# The process shows that this WAL is nowhere else.
rm -r "$(wal_dir m2)"
exits 1 ekutl verify "$(data_dir m2)"
grep 'the WAL was deleted' out
