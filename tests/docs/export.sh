# A data directory in which a key was deleted and then compacted.
ekd run --data-dir data -- sh -ec '
    ekctl put /app/port 8080
    ekctl del /app/port
    ekctl put /app/color red
    ekctl compact 4 --physical' >/dev/null
