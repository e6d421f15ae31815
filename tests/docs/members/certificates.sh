# shellcheck shell=bash source=hosts.sh
. "$(dirname "$0")/hosts.sh"

# usage: check_served HOST PORT FILE
check_served() {
  local served
  served=$(openssl s_client -connect "127.0.0.$1:$2" </dev/null 2>/dev/null || true)
  [ "$(openssl x509 <<<"$served")" = "$(cat "$3")" ] || fail "m$1 does not serve $3"
}

# The doctor warns about the first certificates, because they expire within 30 days.
create_cluster "$NEW_ETCD" 's/-days 365/-days 20/'
# Python 3.13 verifies this strictly. OpenSSL 4 adds no key identifiers unless it is asked to.
openssl verify -x509_strict -CAfile ca.crt m1/server.crt m1/peer.crt root.crt

# The open connections hide a certificate that was issued for another key, until a member restarts.
installed=$work/hosts/1/etc/etcd/pki/peer.crt
cp m1/server.crt "$installed"
! ekctl doctor -w json >mismatch.json || fail "the doctor accepts a certificate of another key"
jq -e '.findings[] | select(.status == "error").message | startswith("the peer certificate of m1 is not served")' mismatch.json
cp m1/peer.crt "$installed"
start_writer

# A certificate for another key is not installed.
follow certificates#1-issue-new-certificates
cp m1/peer.new m1/server.new
! (follow certificates#2-replace-them-on-one-member) || fail "the guide installs a certificate of another key"
check_served 1 "$CLIENT_PORT" m1/server.crt

for n in 1 2 3; do
  follow certificates#1-issue-new-certificates $n
  follow certificates#2-replace-them-on-one-member $n
  [ $n != 1 ] || follow certificates#3-check-that-member
  check_served $n "$CLIENT_PORT" m$n/server.new
  check_served $n "$PEER_PORT" m$n/peer.new
done
renew root && mv root.new root.crt
ekctl doctor -w json | jq -e '[.findings[] | select(.check == "certificates").status] == ["ok"]' || fail "the doctor still warns"

cp ca.crt old-ca.crt
follow certificates#renew-the-ca
! cmp -s ca.crt old-ca.crt || fail "the CA was not renewed"
change_each_member certificates#install-the-renewed-ca
ekctl endpoint health --cacert old-ca.crt
check_writes

unset ETCDCTL_ENDPOINTS ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY
follow certificates#use-tls-with-ekd
follow certificates#require-client-certificates
