# The only data directory that is left of a three-member cluster.
cp -R "$FIXTURES/data-3.5" m0
chmod -R u+w m0
