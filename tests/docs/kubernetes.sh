# Provides the backup of a Kubernetes cluster and its encryption keys.
cp "$FIXTURES/kubernetes/shop.db.gz" backup.db.gz
cp "$FIXTURES/kubernetes/encryption.yaml" enc.yaml

# Stores a ConfigMap that a real API server wrote, saves a backup, then deletes the ConfigMap.
fixture_key=/registry/configmaps/shop-gudido/deleted-settings
{
  ekutl export --exact-key $fixture_key --rev 295 "$FIXTURES/kubernetes/snapshot.db.gz"
  # The cluster still uses the encryption keys of the backup.
  echo '{"type":"key","key":"/registry/secrets/other/a","value":"k8s:enc:aescbc:v1:key2:x"}'
  echo '{"type":"key","key":"/registry/secrets/other/b","value":"k8s:enc:aesgcm:v1:key1:x"}'
} | ekctl import --skip-checksum >/dev/null
ekctl snapshot save yesterday.db >/dev/null 2>&1
ekctl del $fixture_key >/dev/null

# The volumes have outlived their namespace.
ekutl export --resource persistentvolumes backup.db.gz | ekctl import >/dev/null
