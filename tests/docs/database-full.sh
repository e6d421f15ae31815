# Fills the server with Kubernetes objects, then rewrites one large ConfigMap.
ekutl export "$FIXTURES/kubernetes/snapshot.db.gz" | ekctl import --ignore-leases >/dev/null
for _ in $(seq 20); do
  printf '%200000s' '' | ekctl put /registry/configmaps/ci/build-status >/dev/null
done
