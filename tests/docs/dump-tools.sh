# A data directory with two writes to one key.
ekd run --data-dir data -- sh -ec 'ekctl put /app/color red; ekctl put /app/color green' >/dev/null 2>&1
