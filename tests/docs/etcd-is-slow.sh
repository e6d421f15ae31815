# The logs of a cluster in which one member's disk turns slow.
cp -R "$FIXTURES/server-logs/3.5-disk" logs
chmod -R u+w logs
