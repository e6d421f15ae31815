# A data directory whose database has lost both meta pages.
cp -R "$FIXTURES/data-3.6" data
chmod -R u+w data
dd if=/dev/zero of=data/member/snap/db bs=4096 count=2 conv=notrunc 2>/dev/null

# The logs of a cluster in which one member's disk turns slow.
cp -R "$FIXTURES/server-logs/3.5-disk" logs
chmod -R u+w logs
