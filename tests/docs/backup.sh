# A temporary server with three keys, and its snapshot.
exec ekd run --seed "$FIXTURES/../docs/reference/keys.yaml" -- bash
ekctl snapshot save backup.db >/dev/null 2>&1
