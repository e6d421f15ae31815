#!/usr/bin/env bash
# Checks that the CronJob shrinks kubeadm's etcd: OURS=DIR kube_node.sh -- defrag_cronjob.sh
set -euo pipefail

pki=/etc/kubernetes/pki/etcd
address=$(kubectl get node node1 -o 'jsonpath={.status.addresses[0].address}')
export ETCDCTL_ENDPOINTS=https://$address:2379 ETCDCTL_CACERT=$pki/ca.crt ETCDCTL_COMMAND_TIMEOUT=60s
export ETCDCTL_CERT=$pki/healthcheck-client.crt ETCDCTL_KEY=$pki/healthcheck-client.key
size() { stat -c %s /var/lib/etcd/member/snap/db; }

for _ in $(seq 90); do head -c 1400000 /dev/zero | "$OURS/ekctl" put /filler >/dev/null; done
"$OURS/ekctl" compaction --keep 0 --physical
before=$(size)

kubectl create secret generic etcdkit-defrag-etcd-client \
  --from-file "$ETCDCTL_CACERT" --from-file "tls.crt=$ETCDCTL_CERT" --from-file "tls.key=$ETCDCTL_KEY"
sed "s|image: etcdkit|image: $IMAGE_OURS|; s|https://etcd-0.*|$ETCDCTL_ENDPOINTS|; s|0 3 \*|* * *|" \
  "$(dirname "$0")/../../packaging/defrag-kubernetes.yaml" | kubectl apply -f -
trap 'kubectl logs -l app.kubernetes.io/name=etcdkit-defrag' EXIT
kubectl wait --timeout 150s --for 'jsonpath={.status.lastSuccessfulTime}' cronjob/etcdkit-defrag
echo "the database went from $before to $(size) bytes"
(($(size) < before / 4))
