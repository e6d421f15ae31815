# The data directory of a stopped etcd 3.6 member, and a snapshot with three keys.
cp -R "$FIXTURES/data-3.6" data
chmod -R u+w data
mkdir backups
ekd run --seed "$FIXTURES/../docs/reference/keys.yaml" -- ekctl snapshot save backups/monday.db >/dev/null 2>&1
