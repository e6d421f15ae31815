# Provides the backup of a Kubernetes cluster, its objects in the server, and an ordinary manifest.
cp "$FIXTURES/kubernetes/shop.db.gz" backup.db.gz
ekutl export backup.db.gz | ekctl import
echo '{apiVersion: v1, kind: ConfigMap, metadata: {name: web}}' >web.yaml
