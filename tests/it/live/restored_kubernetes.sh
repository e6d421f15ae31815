# SERVER is etcd. API, CLIENT and PEER are free ports.
trap 'kill -KILL $(jobs -p) 2>/dev/null; wait' EXIT
export KUBECONFIG=$PWD/kubeconfig ETCDCTL_ENDPOINTS=http://127.0.0.1:$CLIENT
openssl genrsa -out sa.key 2048
echo token,admin,admin,system:masters > tokens.csv
kubectl config set-cluster test --server "https://127.0.0.1:$API" --insecure-skip-tls-verify
kubectl config set-credentials admin --token token
kubectl config set-context test --cluster test --user admin --namespace app
kubectl config use-context test

wait_for() {
    for _ in $(seq 300); do "$@" && return; sleep 0.3; done
    return 1
}

start_etcd() {
    "$SERVER" --data-dir data --listen-client-urls "$ETCDCTL_ENDPOINTS" --advertise-client-urls "$ETCDCTL_ENDPOINTS" \
        --listen-peer-urls "http://127.0.0.1:$PEER" >> etcd.log 2>&1 &
    etcd=$!
    wait_for ekctl get x
}

# Resource version 0 reads the API server's cache.
lists() {
    kubectl get --raw '/api/v1/namespaces/app/configmaps?resourceVersion=0' > list || return
    [ "$(jq -r '[.items[].metadata.name] | sort | join(" ")' list)" = "$*" ]
}

start_etcd
kube-apiserver --etcd-servers "$ETCDCTL_ENDPOINTS" --bind-address 127.0.0.1 --secure-port "$API" \
    --advertise-address 127.0.0.1 --endpoint-reconciler-type none --cert-dir certs \
    --service-cluster-ip-range 10.96.0.0/16 --token-auth-file tokens.csv --authorization-mode RBAC \
    --service-account-issuer test --service-account-key-file sa.key \
    --service-account-signing-key-file sa.key >> api.log 2>&1 &
wait_for kubectl get --raw /readyz
kubectl create namespace app
kubectl create configmap kept
ekctl snapshot save backup.db

# The first two restores cannot see the old data, as when an installer deletes it first.
for restore in "rm -r data; ekutl snapshot restore backup.db --data-dir data"{,} \
    "ekutl snapshot restore backup.db --in-place --data-dir data"; do
    for name in later{1..5}; do wait_for kubectl create configmap "$name"; done
    wait_for lists kept later{1..5}
    kill -KILL "$etcd"
    wait "$etcd" || true
    eval "$restore"
    start_etcd
    wait_for lists kept
done
