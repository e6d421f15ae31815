# Provides the backup of a Kubernetes cluster.
cp "$FIXTURES/kubernetes/shop.db.gz" backup.db.gz
