# A data directory with a changed, a deleted and an often rewritten key, and an earlier snapshot.
cat >writes.sh <<'SCRIPT'
ekctl put /app/db/host db1.internal
ekctl put /app/db/port 5432
ekctl put /app/color green
ekctl snapshot save before.db
ekctl put /app/db/host db2.internal
ekctl del /app/color
for i in $(seq 20); do seq 1000 | ekctl put /jobs/report/state; done

# One user registers a key, and another revokes its lease.
for user in root registrar cleaner; do
    ekctl user add $user:pw
    ekctl user grant-role $user root
done
ekctl auth enable
lease=$(ekctl --user registrar:pw lease grant 3600 | cut -d' ' -f2)
ekctl --user registrar:pw put /services/web up --lease "$lease"
ekctl --user cleaner:pw lease revoke "$lease"
SCRIPT
ekd run --data-dir data -- sh -e writes.sh >/dev/null
