# A key to back up, and the data directory of a stopped member.
ekctl put /app/color green >/dev/null
ekd run --data-dir data -- ekctl put /app/color red >/dev/null
