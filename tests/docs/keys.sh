# A temporary server with three keys, one of them changed, and the backup of a Kubernetes cluster.
cp "$FIXTURES/kubernetes/shop.db.gz" .
exec ekd run --seed "$FIXTURES/../docs/reference/keys.yaml" -- bash
ekctl put /app/color red >/dev/null
