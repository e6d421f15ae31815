# Print an optspec for argparse to handle cmd's options that are independent of any subcommand.
function __fish_ekd_global_optspecs
    string join \n data-dir= wal-dir= ephemeral= seed= from= archive-path= max-unpacked-size= max-archive-entries= unsafe-no-fsync= memory-mlock= port= listen-client-urls= advertise-client-urls= listen-client-http-urls= listen-metrics-urls= enable-grpc-gateway= cors= host-whitelist= socket-reuse-port= grpc-keepalive-interval= grpc-keepalive-timeout= cert-file= key-file= trusted-ca-file= auto-tls= client-cert-auth= client-crl-file= client-cert-allowed-hostname= client-cert-allowed-cn= self-signed-cert-validity= cipher-suites= tls-min-version= tls-max-version= auth-token= auth-token-ttl= bcrypt-cost= auto-mtls= auto-auth= test-controls= quota-backend-bytes= max-txn-ops= max-request-bytes= max-concurrent-streams= auto-compaction-mode= auto-compaction-retention= compaction-batch-limit= compaction-sleep-interval= backend-batch-interval= backend-batch-limit= bootstrap-defrag-threshold-megabytes= snapshot-count= max-snapshots= max-wals= name= initial-advertise-peer-urls= initial-cluster= initial-cluster-token= initial-cluster-state= force-new-cluster= guard-membership= strict-reconfig-check= max-learners= election-timeout= heartbeat-interval= config-file= ready-file= log-level= log-format= log-outputs= logger= metrics= warning-apply-duration= warning-unary-request-duration= watch-progress-notify-interval= feature-gates= discovery-token= discovery-endpoints= discovery-srv= listen-peer-urls= peer-cert-file= peer-key-file= peer-client-cert-file= peer-client-key-file= peer-client-cert-auth= peer-trusted-ca-file= peer-auto-tls= peer-crl-file= peer-cert-allowed-cn= peer-cert-allowed-hostname= peer-skip-client-san-verification= raft-read-timeout= raft-write-timeout= snapshot-catchup-entries= corrupt-check-time= compact-hash-check-time= downgrade-check-time= initial-election-tick-advance= pre-vote= discovery-dial-timeout= discovery-request-timeout= discovery-keepalive-time= discovery-keepalive-timeout= discovery-insecure-transport= discovery-insecure-skip-tls-verify= discovery-cert= discovery-key= discovery-cacert= discovery-user= discovery-password= discovery-srv-name= discovery-fallback= client-cert-file= client-key-file= grpc-keepalive-min-time= socket-reuse-address= backend-bbolt-freelist-type= enable-pprof= enable-log-rotation= log-rotation-config-json= enable-distributed-tracing= distributed-tracing-address= distributed-tracing-service-name= distributed-tracing-instance-id= distributed-tracing-sampling-rate= v2-deprecation= cluster-active-size= cluster-remove-delay= cluster-sync-interval= config= force= max-result-buffer= max-retry-attempts= peer-heartbeat-interval= peer-election-timeout= retry-interval= snapshot= v= vv= h/help V/version
end

function __fish_ekd_needs_command
    # Figure out if the current invocation already has a command.
    set -l cmd (commandline -opc)
    set -e cmd[1]
    argparse -s (__fish_ekd_global_optspecs) -- $cmd 2>/dev/null
    or return
    if set -q argv[1]
        # Also print the command, so this can be used to figure out what it is.
        echo $argv[1]
        return 1
    end
    return 0
end

function __fish_ekd_using_subcommand
    set -l cmd (__fish_ekd_needs_command)
    test -z "$cmd"
    and return 1
    contains -- $cmd[1] $argv
end

complete -c ekd -n "__fish_ekd_needs_command" -l data-dir -d 'Data directory [default: <name>.etcd]' -r
complete -c ekd -n "__fish_ekd_needs_command" -l wal-dir -d 'Store the WAL here instead of in the data directory' -r
complete -c ekd -n "__fish_ekd_needs_command" -l ephemeral -d 'Use a temporary directory and skip fsync' -r
complete -c ekd -n "__fish_ekd_needs_command" -l seed -d 'Load a YAML, JSON or export file into a new store' -r
complete -c ekd -n "__fish_ekd_needs_command" -l from -d 'Serve a backup without modifying it' -r
complete -c ekd -n "__fish_ekd_needs_command" -l archive-path -d 'With --from: the entry to serve if an archive holds several backups' -r
complete -c ekd -n "__fish_ekd_needs_command" -l max-unpacked-size -d 'With --from: stop unpacking beyond this size, such as 200GiB' -r
complete -c ekd -n "__fish_ekd_needs_command" -l max-archive-entries -d 'With --from: reject an archive with more entries than this' -r
complete -c ekd -n "__fish_ekd_needs_command" -l unsafe-no-fsync -d 'Skip fsync; a power failure can lose acknowledged writes' -r
complete -c ekd -n "__fish_ekd_needs_command" -l memory-mlock -d 'Lock the database in RAM; fail if locking fails' -r
complete -c ekd -n "__fish_ekd_needs_command" -l port -d 'Port on 127.0.0.1; 0 picks a free one' -r
complete -c ekd -n "__fish_ekd_needs_command" -l listen-client-urls -d 'Where to listen' -r
complete -c ekd -n "__fish_ekd_needs_command" -l advertise-client-urls -d 'URLs in the member list' -r
complete -c ekd -n "__fish_ekd_needs_command" -l listen-client-http-urls -d 'Serve HTTP here, and only gRPC on the client URLs' -r
complete -c ekd -n "__fish_ekd_needs_command" -l listen-metrics-urls -d 'Extra listeners for /metrics and the health checks' -r
complete -c ekd -n "__fish_ekd_needs_command" -l enable-grpc-gateway -d 'Serve the JSON API under /v3/' -r
complete -c ekd -n "__fish_ekd_needs_command" -l cors -d 'Origins from which browsers may call the HTTP API' -r
complete -c ekd -n "__fish_ekd_needs_command" -l host-whitelist -d 'Host headers accepted in plaintext HTTP requests' -r
complete -c ekd -n "__fish_ekd_needs_command" -l socket-reuse-port -d 'Let other processes bind the same port (SO_REUSEPORT)' -r
complete -c ekd -n "__fish_ekd_needs_command" -l grpc-keepalive-interval -d 'Ping a connection that is idle this long; 0 disables pings' -r
complete -c ekd -n "__fish_ekd_needs_command" -l grpc-keepalive-timeout -d 'Close a connection if a ping is unanswered this long; 0 disables pings' -r
complete -c ekd -n "__fish_ekd_needs_command" -l cert-file -d 'Server certificate chain (PEM)' -r
complete -c ekd -n "__fish_ekd_needs_command" -l key-file -d 'Private key for --cert-file (PEM)' -r
complete -c ekd -n "__fish_ekd_needs_command" -l trusted-ca-file -d 'Require client certificates from these CAs' -r
complete -c ekd -n "__fish_ekd_needs_command" -l auto-tls -d 'Generate a self-signed certificate' -r
complete -c ekd -n "__fish_ekd_needs_command" -l client-cert-auth -d 'Require a client certificate and use its common name as the user' -r
complete -c ekd -n "__fish_ekd_needs_command" -l client-crl-file -d 'Reject the client certificates in this revocation list (DER or PEM)' -r
complete -c ekd -n "__fish_ekd_needs_command" -l client-cert-allowed-hostname -d 'Accept only client certificates that are valid for one of these hosts' -r
complete -c ekd -n "__fish_ekd_needs_command" -l client-cert-allowed-cn -d 'Accept only client certificates with one of these common names' -r
complete -c ekd -n "__fish_ekd_needs_command" -l self-signed-cert-validity -d 'Lifetime of generated certificates in years' -r
complete -c ekd -n "__fish_ekd_needs_command" -l cipher-suites -d 'Restrict TLS 1.2 to these cipher suites (IANA names)' -r
complete -c ekd -n "__fish_ekd_needs_command" -l tls-min-version -d 'Oldest protocol to accept: TLS1.2 or TLS1.3' -r
complete -c ekd -n "__fish_ekd_needs_command" -l tls-max-version -d 'Newest protocol to accept: TLS1.2 or TLS1.3' -r
complete -c ekd -n "__fish_ekd_needs_command" -l auth-token -d 'Token type: simple, or jwt,sign-method=ALG,priv-key=FILE[,pub-key=FILE][,ttl=5m]' -r
complete -c ekd -n "__fish_ekd_needs_command" -l auth-token-ttl -d 'Seconds until an unused simple token expires' -r
complete -c ekd -n "__fish_ekd_needs_command" -l bcrypt-cost -d 'Work factor for new password hashes, from 4 to 31' -r
complete -c ekd -n "__fish_ekd_needs_command" -l auto-mtls -d 'Generate a CA, server and client certificates' -r
complete -c ekd -n "__fish_ekd_needs_command" -l auto-auth -d 'Enable authentication in a new store, with a generated root password' -r
complete -c ekd -n "__fish_ekd_needs_command" -l test-controls -d 'Serve /ekd/test/ to expire leases, drop streams and inject errors; requires a temporary server on loopback' -r
complete -c ekd -n "__fish_ekd_needs_command" -l quota-backend-bytes -d 'Reject writes once the database exceeds this size; 0 means 2 GiB, negative means no limit' -r
complete -c ekd -n "__fish_ekd_needs_command" -l max-txn-ops -d 'Maximum operations per transaction' -r
complete -c ekd -n "__fish_ekd_needs_command" -l max-request-bytes -d 'Maximum request size in bytes' -r
complete -c ekd -n "__fish_ekd_needs_command" -l max-concurrent-streams -d 'Maximum open calls per connection' -r
complete -c ekd -n "__fish_ekd_needs_command" -l auto-compaction-mode -d 'Measure the retention in time (periodic) or in revisions (revision)' -r
complete -c ekd -n "__fish_ekd_needs_command" -l auto-compaction-retention -d 'History to keep: hours, a duration or a revision count; 0 keeps everything' -r
complete -c ekd -n "__fish_ekd_needs_command" -l compaction-batch-limit -d 'Revisions deleted per compaction batch; 0 means 1000' -r
complete -c ekd -n "__fish_ekd_needs_command" -l compaction-sleep-interval -d 'Delay between compaction batches; 0 means 10ms' -r
complete -c ekd -n "__fish_ekd_needs_command" -l backend-batch-interval -d 'Commit the database at least this often; 0 means 100ms' -r
complete -c ekd -n "__fish_ekd_needs_command" -l backend-batch-limit -d 'Commit the database after this many writes; 0 means 10000' -r
complete -c ekd -n "__fish_ekd_needs_command" -l bootstrap-defrag-threshold-megabytes -d 'Defragment at startup if this many MiB are free; 0 never does' -r
complete -c ekd -n "__fish_ekd_needs_command" -l snapshot-count -d 'WAL entries between Raft snapshots' -r
complete -c ekd -n "__fish_ekd_needs_command" -l max-snapshots -d 'Raft snapshot files to keep; 0 keeps all' -r
complete -c ekd -n "__fish_ekd_needs_command" -l max-wals -d 'WAL segments to keep; 0 keeps all' -r
complete -c ekd -n "__fish_ekd_needs_command" -l name -d 'Member name' -r
complete -c ekd -n "__fish_ekd_needs_command" -l initial-advertise-peer-urls -d 'Peer URLs recorded for a new member; they determine its ID' -r
complete -c ekd -n "__fish_ekd_needs_command" -l initial-cluster -d 'NAME=URL of the only member of a new cluster' -r
complete -c ekd -n "__fish_ekd_needs_command" -l initial-cluster-token -d 'Seed for the IDs of a new cluster' -r
complete -c ekd -n "__fish_ekd_needs_command" -l initial-cluster-state -d 'new creates a missing data directory; existing requires one' -r
complete -c ekd -n "__fish_ekd_needs_command" -l force-new-cluster -d 'Remove all other members from the data directory' -r
complete -c ekd -n "__fish_ekd_needs_command" -l guard-membership -d 'Reject a second voting member, which would block all writes' -r
complete -c ekd -n "__fish_ekd_needs_command" -l strict-reconfig-check -d 'Check that a membership change keeps a quorum' -r
complete -c ekd -n "__fish_ekd_needs_command" -l max-learners -d 'Maximum non-voting members' -r
complete -c ekd -n "__fish_ekd_needs_command" -l election-timeout -d 'In milliseconds; the minimum lease TTL is 1.5 times this' -r
complete -c ekd -n "__fish_ekd_needs_command" -l heartbeat-interval -d 'In milliseconds; at most a fifth of --election-timeout' -r
complete -c ekd -n "__fish_ekd_needs_command" -l config-file -d 'Read etcd\'s settings from YAML or JSON' -r
complete -c ekd -n "__fish_ekd_needs_command" -l ready-file -d 'Write the endpoint here when ready' -r
complete -c ekd -n "__fish_ekd_needs_command" -l log-level -d 'debug, info, warn or error' -r
complete -c ekd -n "__fish_ekd_needs_command" -l log-format -d 'json or console; without any log flag, a terminal shows warnings as text' -r
complete -c ekd -n "__fish_ekd_needs_command" -l log-outputs -d 'Log destinations: default, stderr, stdout or file paths' -r
complete -c ekd -n "__fish_ekd_needs_command" -l logger -d 'Must be zap' -r
complete -c ekd -n "__fish_ekd_needs_command" -l metrics -d 'basic, or extensive to add gRPC latency histograms' -r
complete -c ekd -n "__fish_ekd_needs_command" -l warning-apply-duration -d 'Warn if applying a batch of writes is slower than this' -r
complete -c ekd -n "__fish_ekd_needs_command" -l warning-unary-request-duration -d 'Warn about unary requests slower than this' -r
complete -c ekd -n "__fish_ekd_needs_command" -l watch-progress-notify-interval -d 'Interval of progress notifications on idle watches; 0 means 10m' -r
complete -c ekd -n "__fish_ekd_needs_command" -l feature-gates -d 'NAME=true|false pairs; only LeaseCheckpoint changes behavior' -r
complete -c ekd -n "__fish_ekd_needs_command" -l discovery-token -d 'Cluster token for a discovery service' -r
complete -c ekd -n "__fish_ekd_needs_command" -l discovery-endpoints -d 'Addresses of a discovery service' -r
complete -c ekd -n "__fish_ekd_needs_command" -l discovery-srv -d 'Domain for DNS discovery' -r
complete -c ekd -n "__fish_ekd_needs_command" -l listen-peer-urls -d 'Peer listeners' -r
complete -c ekd -n "__fish_ekd_needs_command" -l peer-cert-file -d 'Certificate for incoming peer connections' -r
complete -c ekd -n "__fish_ekd_needs_command" -l peer-key-file -d 'Key for incoming peer connections' -r
complete -c ekd -n "__fish_ekd_needs_command" -l peer-client-cert-file -d 'Certificate for outgoing peer connections' -r
complete -c ekd -n "__fish_ekd_needs_command" -l peer-client-key-file -d 'Key for outgoing peer connections' -r
complete -c ekd -n "__fish_ekd_needs_command" -l peer-client-cert-auth -d 'Mutual TLS between peers' -r
complete -c ekd -n "__fish_ekd_needs_command" -l peer-trusted-ca-file -d 'CAs of peers' -r
complete -c ekd -n "__fish_ekd_needs_command" -l peer-auto-tls -d 'Self-signed peer certificates' -r
complete -c ekd -n "__fish_ekd_needs_command" -l peer-crl-file -d 'Revoked peer certificates' -r
complete -c ekd -n "__fish_ekd_needs_command" -l peer-cert-allowed-cn -d 'Common names of peers' -r
complete -c ekd -n "__fish_ekd_needs_command" -l peer-cert-allowed-hostname -d 'Host names of peers' -r
complete -c ekd -n "__fish_ekd_needs_command" -l peer-skip-client-san-verification -d 'Address check of peer certificates' -r
complete -c ekd -n "__fish_ekd_needs_command" -l raft-read-timeout -d 'Peer read timeout' -r
complete -c ekd -n "__fish_ekd_needs_command" -l raft-write-timeout -d 'Peer write timeout' -r
complete -c ekd -n "__fish_ekd_needs_command" -l snapshot-catchup-entries -d 'Entries kept for slow followers' -r
complete -c ekd -n "__fish_ekd_needs_command" -l corrupt-check-time -d 'Interval of hash comparisons' -r
complete -c ekd -n "__fish_ekd_needs_command" -l compact-hash-check-time -d 'Interval of compaction hash comparisons' -r
complete -c ekd -n "__fish_ekd_needs_command" -l downgrade-check-time -d 'Interval of peer version checks' -r
complete -c ekd -n "__fish_ekd_needs_command" -l initial-election-tick-advance -d 'Early first election' -r
complete -c ekd -n "__fish_ekd_needs_command" -l pre-vote -d 'Raft pre-vote' -r
complete -c ekd -n "__fish_ekd_needs_command" -l discovery-dial-timeout -d 'Discovery connect timeout' -r
complete -c ekd -n "__fish_ekd_needs_command" -l discovery-request-timeout -d 'Discovery request timeout' -r
complete -c ekd -n "__fish_ekd_needs_command" -l discovery-keepalive-time -d 'Discovery ping interval' -r
complete -c ekd -n "__fish_ekd_needs_command" -l discovery-keepalive-timeout -d 'Discovery ping timeout' -r
complete -c ekd -n "__fish_ekd_needs_command" -l discovery-insecure-transport -d 'Discovery without TLS' -r
complete -c ekd -n "__fish_ekd_needs_command" -l discovery-insecure-skip-tls-verify -d 'Discovery without certificate checks' -r
complete -c ekd -n "__fish_ekd_needs_command" -l discovery-cert -d 'Discovery client certificate' -r
complete -c ekd -n "__fish_ekd_needs_command" -l discovery-key -d 'Discovery client key' -r
complete -c ekd -n "__fish_ekd_needs_command" -l discovery-cacert -d 'Discovery CA bundle' -r
complete -c ekd -n "__fish_ekd_needs_command" -l discovery-user -d 'Discovery user' -r
complete -c ekd -n "__fish_ekd_needs_command" -l discovery-password -d 'Discovery password' -r
complete -c ekd -n "__fish_ekd_needs_command" -l discovery-srv-name -d 'Discovery SRV suffix' -r
complete -c ekd -n "__fish_ekd_needs_command" -l discovery-fallback -d 'Must be exit' -r
complete -c ekd -n "__fish_ekd_needs_command" -l client-cert-file -d 'Certificate for outgoing connections; ekd makes none' -r
complete -c ekd -n "__fish_ekd_needs_command" -l client-key-file -d 'Key for outgoing connections; ekd makes none' -r
complete -c ekd -n "__fish_ekd_needs_command" -l grpc-keepalive-min-time -d 'ekd does not limit how often clients ping' -r
complete -c ekd -n "__fish_ekd_needs_command" -l socket-reuse-address -d 'SO_REUSEADDR is always set' -r
complete -c ekd -n "__fish_ekd_needs_command" -l backend-bbolt-freelist-type -d 'ekd has one freelist implementation' -r
complete -c ekd -n "__fish_ekd_needs_command" -l enable-pprof -d 'ekd has no Go profiler' -r
complete -c ekd -n "__fish_ekd_needs_command" -l enable-log-rotation -d 'Use logrotate with copytruncate instead' -r
complete -c ekd -n "__fish_ekd_needs_command" -l log-rotation-config-json -d 'Log rotation settings' -r
complete -c ekd -n "__fish_ekd_needs_command" -l enable-distributed-tracing -d 'ekd exports no traces' -r
complete -c ekd -n "__fish_ekd_needs_command" -l distributed-tracing-address -d 'Trace collector' -r
complete -c ekd -n "__fish_ekd_needs_command" -l distributed-tracing-service-name -d 'Service name in traces' -r
complete -c ekd -n "__fish_ekd_needs_command" -l distributed-tracing-instance-id -d 'Instance ID in traces' -r
complete -c ekd -n "__fish_ekd_needs_command" -l distributed-tracing-sampling-rate -d 'Traces sampled per million' -r
complete -c ekd -n "__fish_ekd_needs_command" -l v2-deprecation -d 'ekd does not serve the v2 API' -r
complete -c ekd -n "__fish_ekd_needs_command" -l cluster-active-size -d 'Ignored' -r
complete -c ekd -n "__fish_ekd_needs_command" -l cluster-remove-delay -d 'Ignored' -r
complete -c ekd -n "__fish_ekd_needs_command" -l cluster-sync-interval -d 'Ignored' -r
complete -c ekd -n "__fish_ekd_needs_command" -l config -d 'Ignored' -r
complete -c ekd -n "__fish_ekd_needs_command" -l force -d 'Ignored' -r
complete -c ekd -n "__fish_ekd_needs_command" -l max-result-buffer -d 'Ignored' -r
complete -c ekd -n "__fish_ekd_needs_command" -l max-retry-attempts -d 'Ignored' -r
complete -c ekd -n "__fish_ekd_needs_command" -l peer-heartbeat-interval -d 'Ignored' -r
complete -c ekd -n "__fish_ekd_needs_command" -l peer-election-timeout -d 'Ignored' -r
complete -c ekd -n "__fish_ekd_needs_command" -l retry-interval -d 'Ignored' -r
complete -c ekd -n "__fish_ekd_needs_command" -l snapshot -d 'Ignored' -r
complete -c ekd -n "__fish_ekd_needs_command" -l v -d 'Ignored' -r
complete -c ekd -n "__fish_ekd_needs_command" -l vv -d 'Ignored' -r
complete -c ekd -n "__fish_ekd_needs_command" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekd -n "__fish_ekd_needs_command" -s V -l version -d 'Print version'
complete -c ekd -n "__fish_ekd_needs_command" -f -a "run" -d 'Run a command against a temporary server'
complete -c ekd -n "__fish_ekd_using_subcommand run" -s h -l help -d 'Print help (see more with \'--help\')'
