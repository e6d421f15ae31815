# shellcheck shell=bash source=hosts.sh
# Renews a CA and certificates that other tools have made. etcd and etcdctl judge them with Go's TLS.
. "$(dirname "$0")/hosts.sh"

# Each of these functions creates ca, m1/server, m1/peer and root, as .crt and .key.

# Like Go, this stores the name of the CA as a PrintableString. OpenSSL's default is a UTF8String.
create_with_openssl() {
  printf '[req]\ndistinguished_name=dn\nstring_mask=nombstr\n[dn]\n' >openssl.cnf
  openssl req -config openssl.cnf -x509 -newkey rsa:2048 -noenc -keyout ca.key -subj /CN=etcd-ca -out ca.crt \
    -addext basicConstraints=critical,CA:TRUE -addext subjectKeyIdentifier=hash
  follow certificates#2-issue-the-certificates 1 's/-days 365/-days 20/'
}

create_with_kubeadm() {
  cat >kubeadm.yaml <<EOF
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: 10.0.0.1}
nodeRegistration: {name: m1, criSocket: "unix://$PWD/none"}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
certificatesDir: $PWD
kubernetesVersion: $(kubeadm version -o short)
EOF
  for name in ca server peer healthcheck-client; do kubeadm init phase certs etcd-$name --config kubeadm.yaml; done
  mv etcd/ca.* . && mv etcd/{server,peer}.* m1
  mv etcd/healthcheck-client.crt root.crt && mv etcd/healthcheck-client.key root.key
}

create_with_cfssl() {
  local request='{"CN": "etcd-ca", "key": {"algo": "rsa", "size": 2048}, "names": [{"C": "US", "O": "etcd"}]}'
  cfssl gencert -initca - <<<"$request" | cfssljson -bare ca
  for name in m1/server m1/peer root; do
    cfssl gencert -ca ca.pem -ca-key ca-key.pem -hostname 127.0.0.1 - <<<"${request/etcd-ca/$name}" | cfssljson -bare $name
  done
  for name in ca m1/server m1/peer root; do mv $name.pem $name.crt && mv $name-key.pem $name.key; done
}

# usage: check_client CA CERTIFICATE
check_client() {
  env -i "${NEW_ETCD}ctl" --endpoints "https://127.0.0.1:$CLIENT_PORT" --cacert "$1" --cert "$2" --key root.key \
    --dial-timeout 60s --command-timeout 60s put color green || fail "$tool: etcdctl cannot connect with $*"
}

install_etcd "$NEW_ETCD"
installed=$work/hosts/1/etc/etcd/pki
for tool in $CA_TOOLS; do
  mkdir -p "$work/$tool/m1" && cd "$work/$tool"
  "create_with_$tool"
  follow certificates#3-configure-each-member 1 '/^ETCD_INITIAL_CLUSTER=/s/,.*//; /^ETCD_PEER_CERT_ALLOWED_CN/d; /ekutl doctor/d'
  cp ca.crt old-ca.crt
  rm m1/*.key
  check_client old-ca.crt root.crt

  follow certificates#renew-the-ca
  ! cmp -s ca.crt old-ca.crt || fail "$tool: the CA was not renewed"
  check_client ca.crt root.crt

  follow certificates#1-issue-new-certificates
  follow certificates#2-replace-them-on-one-member
  cmp m1/server.new "$installed/server.crt"
  renew root
  check_client old-ca.crt root.new

  follow certificates#install-the-renewed-ca
  systemctl stop
  systemctl start
  check_client old-ca.crt root.crt
  check_client ca.crt root.new
  systemctl stop
  rm -r "$work/hosts/1/var/lib/etcd"
done

# A bundle is left as it is, in the directory and on the host.
cp ca.crt single.crt
cat old-ca.crt >>ca.crt
! (follow certificates#renew-the-ca) || fail "the guide renews a bundle"
mv ca.crt "$installed/ca.crt" && mv single.crt ca.crt
! (follow certificates#install-the-renewed-ca) || fail "the guide overwrites a bundle"

# An expired CA can be renewed too.
: >index.txt
printf '[ca]\ndefault_ca=old\n[old]\ndatabase=index.txt\nnew_certs_dir=.\nrand_serial=yes\npolicy=names\ncopy_extensions=copy\n[names]\nCN=optional\nO=optional\nC=optional\n' >expired.cnf
openssl x509 -in ca.crt -x509toreq -key ca.key -copy_extensions copy -out ca.csr
openssl ca -batch -config expired.cnf -selfsign -keyfile ca.key -md sha256 -preserveDN -notext -in ca.csr \
  -startdate 20200101000000Z -enddate 20210101000000Z -out ca.crt
! openssl verify -CAfile ca.crt m1/server.new || fail "the CA has not expired"
follow certificates#renew-the-ca
openssl verify -CAfile ca.crt m1/server.new
