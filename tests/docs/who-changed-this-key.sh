# A data directory in which one user registered a key, and another revoked its lease.
cat >writes.sh <<'SCRIPT'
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
