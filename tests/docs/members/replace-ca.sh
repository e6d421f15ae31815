# shellcheck shell=bash source=hosts.sh
. "$(dirname "$0")/hosts.sh"

create_cluster "$NEW_ETCD"
start_writer
follow certificates#1-create-the-new-ca

# Like an application, the writer keeps its paths, and gets new files there.
give_to_writer() { cp "$1" ../pki/new && mv ../pki/new "../pki/$2"; }
cp ../pki/root.crt old-root.crt
cp ../pki/root.key old-root.key

give_to_writer both.crt ca.crt
change_each_member certificates#2-trust-both-cas
change_each_member certificates#3-use-the-new-certificates
give_to_writer root.key root.key
give_to_writer root.crt root.crt
change_each_member certificates#4-stop-trusting-the-old-ca
check_writes

ekctl endpoint health --cacert ca.crt
! ekctl get any --cert old-root.crt --key old-root.key 2>rejection || fail "the old CA is still trusted"
grep 'client certificate rejected' rejection
