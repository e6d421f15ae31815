# Runs under `ekd run`. The argument is a free port for the API server.
port=$1
trap 'kill -KILL $(jobs -p) 2>/dev/null; wait' EXIT
openssl genrsa -out sa.key 2048
echo token,admin,admin,system:masters > tokens.csv
export KUBECONFIG=$PWD/kubeconfig
kubectl config set-cluster test --server "https://127.0.0.1:$port" --insecure-skip-tls-verify
kubectl config set-credentials admin --token token
kubectl config set-context test --cluster test --user admin --namespace db
kubectl config use-context test

wait_for() {
    for _ in $(seq 600); do "$@" && return; sleep 0.3; done
    return 1
}

# Starts the API server with the named encryption keys. The first one encrypts.
start_api() {
    [ -z "$api" ] || { kill -KILL "$api"; wait "$api" || true; }
    keys=$(for name; do echo "{name: $name, secret: $(printf %32s "$name" | base64)},"; done | tr -d '\n')
    echo "{apiVersion: apiserver.config.k8s.io/v1, kind: EncryptionConfiguration,
        resources: [{resources: [secrets], providers: [{aescbc: {keys: [$keys]}}]}]}" | sed '1i ---' > enc.yaml
    kube-apiserver --etcd-servers "$ETCDCTL_ENDPOINTS" --bind-address 127.0.0.1 --secure-port "$port" \
        --advertise-address 127.0.0.1 --endpoint-reconciler-type none --cert-dir certs \
        --service-cluster-ip-range 10.96.0.0/16 --token-auth-file tokens.csv --authorization-mode RBAC \
        --service-account-issuer test --service-account-key-file sa.key \
        --service-account-signing-key-file sa.key --encryption-provider-config enc.yaml >> api.log 2>&1 &
    api=$!
    wait_for kubectl get --raw /readyz
}

has_phase() { [ "$(kubectl get "$1" -o 'jsonpath={.status.phase}')" = "$2" ]; }

# Creates a claim and a volume, and waits until they are bound. The third argument lists owners.
bind() {
    kubectl create -f - <<END
apiVersion: v1
kind: PersistentVolume
metadata: {name: $2}
spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], csi: {driver: none.test, volumeHandle: $2}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: $1, ownerReferences: [$3]}
spec: {volumeName: $2, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
END
    wait_for has_phase "pvc/$1" Bound
}

start_api key1
kube-controller-manager --kubeconfig kubeconfig --leader-elect=false --secure-port 0 --pvclaimbinder-sync-period 1s \
    --controllers persistentvolume-binder,pvc-protection,pv-protection,garbagecollector > controllers.log 2>&1 &
kubectl create namespace db
kubectl create configmap settings --from-literal mode=good
kubectl create secret generic first --from-literal a=b
kubectl create secret generic second --from-literal a=b
bind again old
bind same same
ekctl snapshot save night.db

kubectl delete pvc again
kubectl delete pv old
bind again again
bind newer newer
owner=$(kubectl create configmap owner -o 'jsonpath={.metadata.uid}')
bind owned owned "{apiVersion: v1, kind: ConfigMap, name: owner, uid: $owner}"
kubectl label pvc same mistake=yes
kubectl patch configmap settings -p '{"data": {"mode": "bad"}}'

ekctl revert --namespace db --from night.db --yes || code=$?
[ "$code" = 7 ]
[ "$(kubectl get configmap settings -o 'jsonpath={.data.mode}')" = good ]
[ -z "$(kubectl get pvc -l mistake -o name)" ]
# The controllers have seen the revert once they bind a later claim.
bind later later
for volume in again newer owned same; do has_phase "pv/$volume" Bound; done

# The API server rejects a change of the volume's source. It reads the repair.
patch='{"spec": {"csi": {"volumeHandle": "moved"}}}'
kubectl patch pv later -p "$patch" && exit 1
kubectl patch pv later -p '{"metadata": {"finalizers": ["example.com/stuck"]}}'
EDITOR="sed -i -e '/- example.com.stuck$/d' -e 's/volumeHandle: later/volumeHandle: moved/'" \
    ekctl edit /registry/persistentvolumes/later
[ "$(kubectl get pv later -o 'jsonpath={.spec.csi.volumeHandle} {.metadata.finalizers}')" = \
    'moved ["kubernetes.io/pv-protection"]' ]

# The suggested command keeps the data of every volume that the warning names.
kubectl patch pv later same -p '{"spec": {"persistentVolumeReclaimPolicy": "Delete"}}'
ekctl del --namespace db --resource pvc --dry-run 2> warnings
eval "$(sed -n 's/^hint: .*first run: //p' warnings | grep 'pv later same')"
ekctl del --namespace db --resource pvc --dry-run 2>&1 | grep 'reclaim policy' && exit 1

# Without the review, the same revert releases the volumes.
ekctl revert --namespace db --from night.db --allow-unsafe --yes
for volume in again newer owned; do wait_for has_phase "pv/$volume" Released; done

start_api key2 key1
kubectl get secrets -o json | kubectl replace -f -
start_api key2
kubectl get secrets
ekctl revert --resource secrets --from night.db --dry-run 2> warnings
cat warnings
grep aescbc:key1 warnings
[ "$(grep -c '^  ~ /registry/secrets/db/\(first\|second\)$' warnings)" = 2 ]

# The warning is true.
ekctl revert --resource secrets --from night.db --yes
is_unreadable() { ! kubectl get secret "$1"; }
wait_for is_unreadable first
wait_for is_unreadable second
