# Provides the backup of a Kubernetes cluster, its encryption keys, and its objects in the server.
cp "$FIXTURES/kubernetes/shop.db.gz" backup.db.gz
cp "$FIXTURES/kubernetes/encryption.yaml" enc.yaml
ekutl export backup.db.gz | ekctl import
