# Starts a server that requires TLS and a login. It ends with the page's shell.
unset ETCDCTL_ENDPOINTS
export XDG_CONFIG_HOME=$PWD/config
ekd --data-dir prod --port 0 --auto-mtls --auto-auth --exit-with-parent --ready-file ready >prod.log 2>&1 &
until [ -s ready ]; do kill -0 $!; sleep 0.05; done
PROD=$(cat ready)
cp prod/fixtures/mtls/*.pem prod/fixtures/root-password .
