# A temporary server with three keys, inside the shell of an empty one for `make-mirror`.
# Each new shell reads on from stdin.
exec ekd run -- bash
export DESTINATION=$ETCDCTL_ENDPOINTS
exec ekd run --seed "$FIXTURES/../docs/reference/keys.yaml" -- bash
cat >repaint.yaml <<'FILE'
compare:
- {key: /app/color, value: blue}
success:
- put: {key: /app/color, value: red}
failure:
- get: {key: /app/color}
FILE
