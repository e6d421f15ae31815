# A copy of a kubeadm node whose peer certificate has expired.
pki=/etc/kubernetes/pki/etcd
mkdir -p node/var/lib node/etc/kubernetes/manifests "node$pki"
cp -R "$FIXTURES/data-3.5" node/var/lib/etcd
chmod -R u+w node
cp "$FIXTURES/tls/expired.crt" "node$pki/peer.crt"
cp "$FIXTURES/tls/leaf.key" "node$pki/peer.key"
touch "node$pki/ca.key"
cat >node/etc/kubernetes/manifests/etcd.yaml <<END
spec:
  containers:
  - command: [etcd, --data-dir=/var/lib/etcd, --peer-cert-file=$pki/peer.crt, --peer-key-file=$pki/peer.key]
    args: ["--listen-peer-urls=https://0.0.0.0:2380"]
END

# A data directory whose database has lost both meta pages.
cp -R "$FIXTURES/data-3.6" data
chmod -R u+w data
dd if=/dev/zero of=data/member/snap/db bs=4096 count=2 conv=notrunc 2>/dev/null

# The logs of a cluster in which one member's disk turns slow.
cp -R "$FIXTURES/server-logs/3.5-disk" logs
chmod -R u+w logs
