# Stores a ConfigMap that a real API server wrote, saves a backup, then deletes the ConfigMap.
fixture_key=/registry/configmaps/shop-gudido/deleted-settings
ekutl export --exact-key $fixture_key --rev 295 "$FIXTURES/kubernetes/snapshot.db.gz" | ekctl import >/dev/null
ekctl snapshot save yesterday.db >/dev/null 2>&1
ekctl del $fixture_key >/dev/null
cp "$FIXTURES/kubernetes/shop.db.gz" backup.db.gz
