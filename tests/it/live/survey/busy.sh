# shellcheck shell=bash
# Healthy members can stop, although steady writes keep the followers a little behind.
ekctl bench put --total 100000000 --clients 20 --rate 1000 --endpoints "$ALL" &>/dev/null &
trap 'kill $!' EXIT
for n in $(seq 100); do
    exits 0 ekctl status --can-stop "m$((1 + n % 2))"
    # With readable metrics, nothing is left unchecked.
    exits 0 ekctl status --can-stop "m$((n % 3))" "${METRICS[@]}"
    [ ! -s err ]
done
kill -0 $!
exits 0 ekctl status -w json
is '.revision > 100'
