# Print an optspec for argparse to handle cmd's options that are independent of any subcommand.
function __fish_ekctl_global_optspecs
    string join \n endpoints= debug w/write-out= hex dial-timeout= command-timeout= keepalive-time= keepalive-timeout= max-request-bytes= max-recv-bytes= insecure-transport= insecure-discovery= insecure-skip-tls-verify cert= key= cacert= auth-jwt-token= user= password= d/discovery-srv= discovery-srv-name= context= member= wait-for-ready h/help V/version
end

function __fish_ekctl_needs_command
    # Figure out if the current invocation already has a command.
    set -l cmd (commandline -opc)
    set -e cmd[1]
    argparse -s (__fish_ekctl_global_optspecs) -- $cmd 2>/dev/null
    or return
    if set -q argv[1]
        # Also print the command, so this can be used to figure out what it is.
        echo $argv[1]
        return 1
    end
    return 0
end

function __fish_ekctl_using_subcommand
    set -l cmd (__fish_ekctl_needs_command)
    test -z "$cmd"
    and return 1
    contains -- $cmd[1] $argv
end

complete -c ekctl -n "__fish_ekctl_needs_command" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_needs_command" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_needs_command" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_needs_command" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_needs_command" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_needs_command" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_needs_command" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_needs_command" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_needs_command" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_needs_command" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_needs_command" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_needs_command" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_needs_command" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_needs_command" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_needs_command" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_needs_command" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_needs_command" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_needs_command" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_needs_command" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_needs_command" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_needs_command" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_needs_command" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_needs_command" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_needs_command" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_needs_command" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_needs_command" -s V -l version -d 'Print version'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "get" -d 'Read a key or a range of keys'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "put" -d 'Write a key'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "del" -d 'Delete a key or a range of keys'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "txn" -d 'Compare keys, then run requests atomically'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "compaction" -d 'Discard the history before a revision'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "alarm" -d 'List or clear alarms'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "defrag" -d 'Release free space in members\' database files'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "endpoint" -d 'Show the health, status or hash of each endpoint'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "move-leader" -d 'Make another member the leader'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "watch" -d 'Print changes to keys as they happen'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "version" -d 'Show the client and API versions'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "lease" -d 'Manage leases, which make keys expire'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "member" -d 'List or change the members of the cluster'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "snapshot" -d 'Back up a member\'s database'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "backup" -d 'Back up continuously, to a directory or S3'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "make-mirror" -d 'Copy keys to another cluster and keep them in sync'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "lock" -d 'Hold a lock until interrupted, or while a command runs'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "elect" -d 'Campaign in an election, or follow its leader'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "auth" -d 'Turn authentication on or off'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "user" -d 'Manage users and their roles'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "role" -d 'Manage roles and their permissions'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "check" -d 'Test whether a cluster can handle a workload'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "completion" -d 'Print a shell completion script'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "downgrade" -d 'Prepare the cluster for the previous minor version'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "bench" -d 'Measure throughput and latency under load'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "tree" -d 'Show keys as a directory tree'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "history" -d 'Show every retained revision of a key'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "grep" -d 'Search keys and decoded values'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "diff" -d 'Compare the cluster with a backup or an earlier revision'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "doctor" -d 'Check the health of a cluster and suggest fixes'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "top" -d 'Show which keys use the most space or change most often'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "export" -d 'Write keys and their leases to a portable file'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "import" -d 'Load keys from an export file'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "context" -d 'Save connection settings and switch between clusters'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "options" -d 'List the flags that every command accepts'
complete -c ekctl -n "__fish_ekctl_needs_command" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l consistency -d 'Read mode: l is linearizable; s is local and may be stale' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l order -d 'Sort direction: ASCEND (default) or DESCEND' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l sort-by -d 'Field to sort on: KEY, VALUE, VERSION, CREATE or MODIFY' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l limit -d 'Return at most this many keys' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l rev -d 'Read as of this revision' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l min-create-rev -d 'Skip keys created before this revision' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l max-create-rev -d 'Skip keys created after this revision' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l min-mod-rev -d 'Skip keys last modified before this revision' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l max-mod-rev -d 'Skip keys last modified after this revision' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l page-size -d 'Keys per request; 0 adapts to their size' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l encryption-config -d 'Decrypt Kubernetes objects with the keys in this EncryptionConfiguration' -r -F
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table, ndjson, yaml, raw, k8s-json, k8s-yaml)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l prefix -d 'Read every key that starts with the given key'
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l from-key -d 'Read from the given key to the end of the key space'
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l keys-only -d 'Omit the values'
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l count-only -d 'Print the number of matching keys'
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l print-value-only -d 'Omit the keys (simple format only)'
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l stream -d 'Receive the range as one stream (etcd 3.7 or later)'
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l no-paging -d 'Read the whole range in one request'
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l show-secrets -d 'Show the data of decoded Kubernetes Secrets instead of masking it'
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand get" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l lease -d 'Delete the key when this lease (hex ID) ends' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l if-rev -d 'Write only if the key has this mod revision (0: absent); else exit 7' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l if-value -d 'Write only if the key has this value; else exit 7' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l prev-kv -d 'Also print the key and value that were replaced'
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l ignore-value -d 'Keep the existing value'
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l ignore-lease -d 'Keep the existing lease'
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l if-absent -d 'Write only if the key does not exist; else exit 7'
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand put" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l if-rev -d 'Delete only if the key has this mod revision; else exit 7' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l prefix -d 'Delete every key that starts with the given key'
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l prev-kv -d 'Also print the deleted keys and values'
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l from-key -d 'Delete from the given key to the end of the key space'
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l range -d 'Confirm that two arguments mean a range, which excludes range_end'
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l dry-run -d 'List the matching keys without deleting them'
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -s y -l yes -d 'Skip the confirmation prompt'
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand del" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -l file -d 'Read the transaction from a YAML or JSON file (- for stdin)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -s i -l interactive -d 'Print a prompt before each section'
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand txn" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -l physical -d 'Return only after the old revisions are deleted from the database'
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand compaction" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -f -a "disarm" -d 'Clear every active alarm'
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -f -a "list" -d 'Show the active alarms'
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and not __fish_seen_subcommand_from disarm list help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from disarm" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from list" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from help" -f -a "disarm" -d 'Clear every active alarm'
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from help" -f -a "list" -d 'Show the active alarms'
complete -c ekctl -n "__fish_ekctl_using_subcommand alarm; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l if -d 'Skip members unless a condition holds, such as free>30%' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l cluster -d 'Defragment every member of the cluster, one at a time'
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand defrag" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -l cluster -d 'Query every member, not only --endpoints'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -f -a "health" -d 'Test that each endpoint can reach a quorum and has no alarms'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -f -a "status" -d 'Show the version, database size and Raft state of each endpoint'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -f -a "hashkv" -d 'Hash the key history on each endpoint, to compare members'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and not __fish_seen_subcommand_from health status hashkv help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -l cluster -d 'Query every member, not only --endpoints'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from health" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -l cluster -d 'Query every member, not only --endpoints'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from status" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l rev -d 'Hash up to this revision instead of the current one' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l cluster -d 'Query every member, not only --endpoints'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from hashkv" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from help" -f -a "health" -d 'Test that each endpoint can reach a quorum and has no alarms'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from help" -f -a "status" -d 'Show the version, database size and Raft state of each endpoint'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from help" -f -a "hashkv" -d 'Hash the key history on each endpoint, to compare members'
complete -c ekctl -n "__fish_ekctl_using_subcommand endpoint; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand move-leader" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l rev -d 'Replay changes from this revision onward' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l encryption-config -d 'Decrypt Kubernetes objects with the keys in this EncryptionConfiguration' -r -F
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, ndjson, yaml, k8s-json, k8s-yaml)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -s i -l interactive -d 'Read watch and progress commands from stdin'
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l prefix -d 'Watch every key that starts with the given key'
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l prev-kv -d 'Also print the key and value from before each change'
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l progress-notify -d 'Print the current revision periodically while idle'
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l resync -d 'If missed changes were compacted, print the current keys and continue'
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l show-secrets -d 'Show the data of decoded Kubernetes Secrets instead of masking it'
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand watch" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand version" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -f -a "grant" -d 'Create a lease that expires after ttl seconds'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -f -a "revoke" -d 'End a lease and delete its keys'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -f -a "timetolive" -d 'Show how long a lease has left'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -f -a "list" -d 'Print the ID of every lease'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -f -a "keep-alive" -d 'Renew a lease until interrupted'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and not __fish_seen_subcommand_from grant revoke timetolive list keep-alive help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from grant" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from revoke" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -l keys -d 'Also list the keys that use the lease'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from timetolive" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from list" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -l once -d 'Renew the lease once and exit'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from keep-alive" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from help" -f -a "grant" -d 'Create a lease that expires after ttl seconds'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from help" -f -a "revoke" -d 'End a lease and delete its keys'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from help" -f -a "timetolive" -d 'Show how long a lease has left'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from help" -f -a "list" -d 'Print the ID of every lease'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from help" -f -a "keep-alive" -d 'Renew a lease until interrupted'
complete -c ekctl -n "__fish_ekctl_using_subcommand lease; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -f -a "add" -d 'Register a new member and print the settings to start it with'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -f -a "remove" -d 'Take a member out of the cluster permanently'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -f -a "update" -d 'Change the peer URLs of a member'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -f -a "list" -d 'Show the members and their URLs'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -f -a "promote" -d 'Turn a learner into a voting member'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and not __fish_seen_subcommand_from add remove update list promote help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l peer-urls -d 'URLs at which other members reach this one, separated by commas' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l wait -d 'Retry for this long while the cluster is not ready for the change' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l learner -d 'Join without a vote until promoted'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from add" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -l wait -d 'Retry for this long while the cluster is not ready for the change' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from remove" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -l peer-urls -d 'URLs at which other members reach this one, separated by commas' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from update" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -l consistency -d 'Read mode: l is linearizable; s is local and may be stale' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from list" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -l wait -d 'Retry for this long while the learner starts and catches up' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from promote" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from help" -f -a "add" -d 'Register a new member and print the settings to start it with'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from help" -f -a "remove" -d 'Take a member out of the cluster permanently'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from help" -f -a "update" -d 'Change the peer URLs of a member'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from help" -f -a "list" -d 'Show the members and their URLs'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from help" -f -a "promote" -d 'Turn a learner into a voting member'
complete -c ekctl -n "__fish_ekctl_using_subcommand member; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -f -a "save" -d 'Download a member\'s database and verify its hash'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -f -a "status" -d 'See `ekutl snapshot status`'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -f -a "restore" -d 'See `ekutl snapshot restore`'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and not __fish_seen_subcommand_from save status restore help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l compress -d 'Compress the snapshot with gzip or zstd; auto follows the file extension' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -s w -l write-out -d 'No effect on this command; see --json' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l json -d 'Print the result as JSON'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from save" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l data-dir -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l wal-dir -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l name -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l initial-cluster -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l initial-cluster-token -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l initial-advertise-peer-urls -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l skip-hash-check
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l data-dir -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l wal-dir -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l name -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l initial-cluster -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l initial-cluster-token -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l initial-advertise-peer-urls -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l skip-hash-check
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from help" -f -a "save" -d 'Download a member\'s database and verify its hash'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from help" -f -a "status" -d 'See `ekutl snapshot status`'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from help" -f -a "restore" -d 'See `ekutl snapshot restore`'
complete -c ekctl -n "__fish_ekctl_using_subcommand snapshot; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -f -a "run" -d 'Save a snapshot, and then store every change'
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and not __fish_seen_subcommand_from run help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l interval -d 'Store the changes at least this often' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l full-interval -d 'Take a new snapshot this often' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l full-size -d 'Take a new snapshot after this much changed data' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l hash-interval -d 'Record the server\'s hash this often, for `ekutl backup verify`' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -s w -l write-out -d 'Output format (json, simple, ndjson, yaml)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l once -d 'Bring the backup up to date, and exit'
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l full -d 'Take a new snapshot now'
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from run" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from help" -f -a "run" -d 'Save a snapshot, and then store every change'
complete -c ekctl -n "__fish_ekctl_using_subcommand backup; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l prefix -d 'Copy only the keys that start with this prefix' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l rev -d 'Skip the initial copy and replay changes from this revision' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l max-txn-ops -d 'Limit each transaction on the destination to this many operations' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l dest-prefix -d 'Replace --prefix with this prefix in the copied keys' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l dest-cert -d 'Client certificate file for the destination' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l dest-key -d 'Private key file for --dest-cert' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l dest-cacert -d 'CA file that verifies the destination\'s certificate' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l dest-insecure-transport -d 'Allow plaintext to the destination; set to false to require TLS' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l dest-user -d 'Log in to the destination as NAME or NAME:PASSWORD' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l dest-password -d 'Password for --dest-user; prompted for if missing' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l no-dest-prefix -d 'Remove --prefix from the copied keys'
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand make-mirror" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l ttl -d 'Seconds until the lock is released if this process dies' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l wait -d 'Exit 7 if the lock is still taken after this long; 0s tries once' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand lock" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -s l -l listen -d 'Print each new leader instead of campaigning'
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand elect" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -f -a "status" -d 'Show whether authentication is on'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -f -a "enable" -d 'Require clients to log in; the root user must exist'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -f -a "disable" -d 'Give every client full access without logging in'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and not __fish_seen_subcommand_from status enable disable help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from status" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from enable" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from disable" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from help" -f -a "status" -d 'Show whether authentication is on'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from help" -f -a "enable" -d 'Require clients to log in; the root user must exist'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from help" -f -a "disable" -d 'Give every client full access without logging in'
complete -c ekctl -n "__fish_ekctl_using_subcommand auth; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -f -a "add" -d 'Create a user'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -f -a "delete" -d 'Remove a user account'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -f -a "get" -d 'Show the roles of a user'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -f -a "list" -d 'Print the user names'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -f -a "passwd" -d 'Set a new password for a user'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -f -a "grant-role" -d 'Assign a role to a user'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -f -a "revoke-role" -d 'Take a role away from a user'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and not __fish_seen_subcommand_from add delete get list passwd grant-role revoke-role help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l interactive -d 'Prompt twice for the password; if false, use the first word of stdin' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l new-user-password -d 'Use this password instead of prompting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l no-password -d 'Allow login only by client certificate'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from add" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from delete" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, ndjson, yaml)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -l detail -d 'Include the permissions of each role'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from get" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from list" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l interactive -d 'Prompt twice for the password; if false, use the first word of stdin' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from passwd" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from grant-role" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from revoke-role" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from help" -f -a "add" -d 'Create a user'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from help" -f -a "delete" -d 'Remove a user account'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from help" -f -a "get" -d 'Show the roles of a user'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from help" -f -a "list" -d 'Print the user names'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from help" -f -a "passwd" -d 'Set a new password for a user'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from help" -f -a "grant-role" -d 'Assign a role to a user'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from help" -f -a "revoke-role" -d 'Take a role away from a user'
complete -c ekctl -n "__fish_ekctl_using_subcommand user; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -f -a "add" -d 'Create a role with no permissions'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -f -a "delete" -d 'Delete a role and remove it from its users'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -f -a "get" -d 'Show the permissions of a role'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -f -a "list" -d 'Print the role names'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -f -a "grant-permission" -d 'Give a role read, write or readwrite access to keys'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -f -a "revoke-permission" -d 'Remove a role\'s access to keys'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and not __fish_seen_subcommand_from add delete get list grant-permission revoke-permission help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from add" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from delete" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, ndjson, yaml)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from get" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from list" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l prefix -d 'Apply to every key that starts with the given key'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l from-key -d 'Apply from the given key to the end of the key space'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from grant-permission" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l prefix -d 'Apply to every key that starts with the given key'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l from-key -d 'Apply from the given key to the end of the key space'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from revoke-permission" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from help" -f -a "add" -d 'Create a role with no permissions'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from help" -f -a "delete" -d 'Delete a role and remove it from its users'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from help" -f -a "get" -d 'Show the permissions of a role'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from help" -f -a "list" -d 'Print the role names'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from help" -f -a "grant-permission" -d 'Give a role read, write or readwrite access to keys'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from help" -f -a "revoke-permission" -d 'Remove a role\'s access to keys'
complete -c ekctl -n "__fish_ekctl_using_subcommand role; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -f -a "perf" -d 'Write keys for 60 seconds and grade throughput and latency'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -f -a "datascale" -d 'Write many keys and report the memory growth of the first endpoint'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -f -a "disk" -d 'Test whether a local disk syncs fast enough for the WAL'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and not __fish_seen_subcommand_from perf datascale disk help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l load -d 'Writes per second: s (150), m (1,000), l (8,000) or xl (15,000)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l prefix -d 'Unused prefix for the test keys' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l auto-compact -d 'Afterwards, discard the history of all keys in the cluster'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l auto-defrag -d 'Afterwards, defragment each endpoint'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from perf" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l load -d 'Keys to write: s (10,000), m (100,000), l (1 million) or xl (3 million)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l prefix -d 'Unused prefix for the test keys' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l auto-compact -d 'Afterwards, discard the history of all keys in the cluster'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l auto-defrag -d 'Afterwards, defragment each endpoint'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from datascale" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l dir -d 'A directory on the disk to test' -r -F
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l size -d 'Size of each append in bytes' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l count -d 'Number of appends, each followed by fdatasync' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l time -d 'Stop after this long' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from disk" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from help" -f -a "perf" -d 'Write keys for 60 seconds and grade throughput and latency'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from help" -f -a "datascale" -d 'Write many keys and report the memory growth of the first endpoint'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from help" -f -a "disk" -d 'Test whether a local disk syncs fast enough for the WAL'
complete -c ekctl -n "__fish_ekctl_using_subcommand check; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand completion" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -f -a "validate" -d 'Check whether the cluster can move to a version'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -f -a "enable" -d 'Lower the cluster version, so that members can run the older release'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -f -a "cancel" -d 'Abandon a downgrade that is in progress'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and not __fish_seen_subcommand_from validate enable cancel help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from validate" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from enable" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from cancel" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from help" -f -a "validate" -d 'Check whether the cluster can move to a version'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from help" -f -a "enable" -d 'Lower the cluster version, so that members can run the older release'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from help" -f -a "cancel" -d 'Abandon a downgrade that is in progress'
complete -c ekctl -n "__fish_ekctl_using_subcommand downgrade; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -f -a "put" -d 'Measure writes of random or sequential keys'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -f -a "range" -d 'Measure reads of a key, range or prefix'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -f -a "txn-put" -d 'Measure transactions of one or more writes'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -f -a "txn-mixed" -d 'Measure a mix of read and write transactions'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -f -a "watch" -d 'Measure watch creation and event delivery'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -f -a "watch-latency" -d 'Measure the delay between a write and its watch events'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -f -a "lease-keepalive" -d 'Measure lease renewals, with one lease per client'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -f -a "stm" -d 'Measure read-modify-write transactions that retry on conflict'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and not __fish_seen_subcommand_from put range txn-put txn-mixed watch watch-latency lease-keepalive stm help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l clients -d 'Concurrent clients, each with one request in flight' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l conns -d 'Connections shared among the clients' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l key-size -d 'Bytes per key' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l val-size -d 'Bytes per value' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l rate -d 'Limit in requests per second; 0 means none' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l total -d 'Requests to send' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l key-space-size -d 'Number of distinct keys to choose from' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l compact-interval -d 'Compact this often during the run; 0s means never' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l compact-index-delta -d 'Revisions that each compaction retains' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l sample -d 'Also report each second separately'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l precise -d 'Do not round the results'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l sequential-keys -d 'Choose keys in order instead of at random'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l check-hashkv -d 'Afterwards, time a hash of the key space'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from put" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l clients -d 'Concurrent clients, each with one request in flight' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l conns -d 'Connections shared among the clients' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l rate -d 'Limit in requests per second; 0 means none' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l total -d 'Requests to send' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l consistency -d 'Read mode: l is linearizable; s is local and may be stale' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l limit -d 'Most keys to return per read; 0 means all' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l sample -d 'Also report each second separately'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l precise -d 'Do not round the results'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l count-only -d 'Count the keys instead of reading them'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l keys-only -d 'Omit the values'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l stream -d 'Receive each range as a stream (etcd 3.7 or later)'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l paginate -d 'Read each range in pages of 10,000 keys'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l prefix -d 'Read every key that starts with the given key'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from range" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l clients -d 'Concurrent clients, each with one request in flight' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l conns -d 'Connections shared among the clients' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l key-size -d 'Bytes per key' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l val-size -d 'Bytes per value' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l txn-ops -d 'Writes in each transaction' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l rate -d 'Limit in requests per second; 0 means none' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l total -d 'Requests to send' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l key-space-size -d 'Number of distinct keys to choose from' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l sample -d 'Also report each second separately'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l precise -d 'Do not round the results'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-put" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l clients -d 'Concurrent clients, each with one request in flight' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l conns -d 'Connections shared among the clients' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l key-size -d 'Bytes per key' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l val-size -d 'Bytes per value' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l rate -d 'Limit in requests per second; 0 means none' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l total -d 'Requests to send' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l end-key -d 'End of the range to read; defaults to the end of the key space' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l limit -d 'Most keys to return per read; 0 means all' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l key-space-size -d 'Number of distinct keys to choose from' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l consistency -d 'Read mode: l is linearizable; s is local and may be stale' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l rw-ratio -d 'Reads per write' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l sample -d 'Also report each second separately'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l precise -d 'Do not round the results'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from txn-mixed" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l clients -d 'Concurrent clients, each with one request in flight' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l conns -d 'Connections shared among the clients' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l streams -d 'Watch streams to open' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l watch-per-stream -d 'Watches on each stream' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l watched-key-total -d 'Keys to spread the watches over' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l put-rate -d 'Limit in writes per second; 0 means none' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l put-total -d 'Writes to send' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l key-size -d 'Bytes per key' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l key-space-size -d 'Number of distinct keys to choose from' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -s w -l write-out -d 'Output format (json, simple, ndjson, yaml)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l sample -d 'Also report each second separately'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l precise -d 'Do not round the results'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l sequential-keys -d 'Choose keys in order instead of at random'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l clients -d 'Concurrent clients, each with one request in flight' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l conns -d 'Connections shared among the clients' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l streams -d 'Watch streams to open' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l watchers-per-stream -d 'Watches on each stream' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l put-total -d 'Writes to send' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l put-rate -d 'Limit in writes per second; 0 means none' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l key-size -d 'Bytes per key' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l val-size -d 'Bytes per value' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l sample -d 'Also report each second separately'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l precise -d 'Do not round the results'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l prevkv -d 'Include the previous value in each event'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from watch-latency" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l clients -d 'Concurrent clients, each with one request in flight' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l conns -d 'Connections shared among the clients' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l total -d 'Requests to send' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l rate -d 'Limit in requests per second; 0 means none' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l sample -d 'Also report each second separately'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l precise -d 'Do not round the results'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from lease-keepalive" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l clients -d 'Concurrent clients, each with one request in flight' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l conns -d 'Connections shared among the clients' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l isolation -d 'Isolation level: c (read committed), r (repeatable read), s (serializable), ss (snapshot)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l keys -d 'Number of distinct keys to choose from' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l keys-per-txn -d 'Keys that each transaction reads' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l txn-wr-percent -d 'Share of those keys that it also writes, in percent' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l stm-locker -d 'Lock around each transaction: stm (none), lock-client or lock-rpc' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l val-size -d 'Bytes per value' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l rate -d 'Limit in requests per second; 0 means none' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l total -d 'Requests to send' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l sample -d 'Also report each second separately'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l precise -d 'Do not round the results'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from stm" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from help" -f -a "put" -d 'Measure writes of random or sequential keys'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from help" -f -a "range" -d 'Measure reads of a key, range or prefix'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from help" -f -a "txn-put" -d 'Measure transactions of one or more writes'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from help" -f -a "txn-mixed" -d 'Measure a mix of read and write transactions'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from help" -f -a "watch" -d 'Measure watch creation and event delivery'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from help" -f -a "watch-latency" -d 'Measure the delay between a write and its watch events'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from help" -f -a "lease-keepalive" -d 'Measure lease renewals, with one lease per client'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from help" -f -a "stm" -d 'Measure read-modify-write transactions that retry on conflict'
complete -c ekctl -n "__fish_ekctl_using_subcommand bench; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l depth -d 'Number of levels to show; 0 means all' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l delimiter -d 'Separator between the levels of a key' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l rev -d 'Read as of this revision' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l prefix -d 'Select the keys with this prefix (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l exact-key -d 'Select this key (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l namespace -d 'Select a Kubernetes namespace and its objects (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l resource -d 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l k8s-root -d 'The API server\'s --etcd-prefix, if it is not /registry (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -s w -l write-out -d 'Output format (json, simple, ndjson, yaml)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l count -d 'Show the number of keys under each entry'
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand tree" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l prefix -d 'Select the keys with this prefix (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l exact-key -d 'Select this key (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l namespace -d 'Select a Kubernetes namespace and its objects (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l resource -d 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l k8s-root -d 'The API server\'s --etcd-prefix, if it is not /registry (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l encryption-config -d 'Decrypt Kubernetes objects with the keys in this EncryptionConfiguration' -r -F
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -s w -l write-out -d 'Output format (json, simple, ndjson, yaml, k8s-json, k8s-yaml)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l diff -d 'Show what changed from each revision to the next'
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l decode -d 'Decode Kubernetes objects and escape binary values, even when ekctl writes to a pipe'
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l show-secrets -d 'Show the data of decoded Kubernetes Secrets instead of masking it'
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand history" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -s e -l regexp -d 'Search for this pattern instead of the first argument (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l in -d 'Search only the keys or only the values' -r -f -a "keys\t''
values\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -s m -l max-count -d 'Stop after this many keys' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l rev -d 'Search the keys as they were at this revision' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l prefix -d 'Select the keys with this prefix (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l exact-key -d 'Select this key (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l namespace -d 'Select a Kubernetes namespace and its objects (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l resource -d 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l k8s-root -d 'The API server\'s --etcd-prefix, if it is not /registry (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l encryption-config -d 'Decrypt Kubernetes objects with the keys in this EncryptionConfiguration' -r -F
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -s w -l write-out -d 'Output format (json, simple, ndjson, yaml)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -s F -l fixed-strings -d 'Treat patterns as plain text'
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -s E -l extended-regexp -d 'Treat patterns as regular expressions, which is the default'
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -s i -l ignore-case -d 'Ignore case'
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l word-regexp -d 'Match only whole words'
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -s x -l line-regexp -d 'Match only whole keys, lines or field values'
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -s v -l invert-match -d 'List the keys that have no match'
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -s l -l keys-only -d 'Print only the keys'
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -s o -l only-matching -d 'Print only the matching part of each line'
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -s c -l count -d 'Print only the number of keys'
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -s q -l quiet -d 'Print no results, and only set the exit code'
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l strict -d 'Exit with 2 if a value is encrypted or damaged'
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l show-secrets -d 'Show the data of decoded Kubernetes Secrets instead of masking it'
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand grep" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l rev-a -d 'Read A at this revision' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l rev-b -d 'Read B at this revision' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l prefix -d 'Select the keys with this prefix (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l exact-key -d 'Select this key (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l namespace -d 'Select a Kubernetes namespace and its objects (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l resource -d 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l k8s-root -d 'The API server\'s --etcd-prefix, if it is not /registry (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l encryption-config -d 'Decrypt Kubernetes objects with the keys in this EncryptionConfiguration' -r -F
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -s w -l write-out -d 'Output format (json, simple, ndjson, yaml)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l strict -d 'Also require equal revisions and versions, and the same history in two files'
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l values -d 'Show how each value changed, with Kubernetes objects decoded'
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l summary -d 'Print the totals without listing the keys'
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l show-secrets -d 'Show the data of decoded Kubernetes Secrets instead of masking it'
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand diff" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l metrics-urls -d 'Read metrics from these URLs, for members whose client port does not serve them' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -s w -l write-out -d 'Output format (json, simple, table, ndjson, yaml)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l skip-hash -d 'Do not compare data hashes, which makes each member read its whole database'
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand doctor" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l by -d 'Group keys by prefix, or by Kubernetes resource or namespace' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l prefix -d 'Select the keys with this prefix (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l exact-key -d 'Select this key (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l namespace -d 'Select a Kubernetes namespace and its objects (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l resource -d 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l k8s-root -d 'The API server\'s --etcd-prefix, if it is not /registry (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l depth -d 'Number of key segments in a group (default: 2, or 1 after --prefix)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l delimiter -d 'Character that separates key segments' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l limit -d 'Maximum rows in each table, or 0 for all' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l watch -d 'Show write rates instead, measured for this long or until Ctrl-C' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -s w -l write-out -d 'Output format (json, simple, ndjson, yaml)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand top" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l prefix -d 'Select the keys with this prefix (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l exact-key -d 'Select this key (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l namespace -d 'Select a Kubernetes namespace and its objects (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l resource -d 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l k8s-root -d 'The API server\'s --etcd-prefix, if it is not /registry (repeatable)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l rev -d 'Export the keys as they were at this revision' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l encryption-config -d 'With --deleted, check encrypted Kubernetes objects with this EncryptionConfiguration' -r -F
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l out -d 'Write to this file instead of stdout' -r -F
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -s w -l write-out -d 'Output format (json, simple, ndjson, yaml)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l deleted -d 'Export each deleted key as it was before its deletion began, instead of the live keys'
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l strict -d 'Fail if no key matches, or if an --exact-key is missing'
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand export" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -s w -l write-out -d 'Output format (json, simple, ndjson, yaml)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l dry-run -d 'Report what would change, and write nothing'
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l overwrite -d 'Replace keys that exist with another value or lease'
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l ignore-leases -d 'Import keys without their leases, so that they never expire'
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l skip-checksum -d 'Accept an edited export: do not check its record count and checksum'
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand import" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -f -a "add" -d 'Save the given connection flags under a name'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -f -a "use" -d 'Select the context that commands use by default'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -f -a "list" -d 'List the saved contexts'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -f -a "show" -d 'Show the settings of a context, by default the current one'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -f -a "remove" -d 'Delete a saved context'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -f -a "import" -d 'Create a context for the etcd on this Kubernetes node'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and not __fish_seen_subcommand_from add use list show remove import help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l password-file -d 'Read the password from the first line of this file' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l password-command -d 'Read the password from the first line of this shell command\'s output' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l store-password -d 'Allow saving a password or token in plain text (file mode 0600)'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l use -d 'Also make it the current context'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l force -d 'Replace an existing context with the same name'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from add" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from use" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from list" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from show" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from remove" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l name -d 'Context name; defaults to the name of the distribution' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l root -d 'Directory where the node\'s file system is mounted' -r -F
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -s w -l write-out -d 'Output format (json, simple, ndjson, yaml)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l use -d 'Also make it the current context'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l force -d 'Replace an existing context with the same name'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from import" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from help" -f -a "add" -d 'Save the given connection flags under a name'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from help" -f -a "use" -d 'Select the context that commands use by default'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from help" -f -a "list" -d 'List the saved contexts'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from help" -f -a "show" -d 'Show the settings of a context, by default the current one'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from help" -f -a "remove" -d 'Delete a saved context'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from help" -f -a "import" -d 'Create a context for the etcd on this Kubernetes node'
complete -c ekctl -n "__fish_ekctl_using_subcommand context; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -l endpoints -d 'Comma-separated client addresses' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -s w -l write-out -d 'Output format (fields, json, protobuf, simple, table)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -l dial-timeout -d 'Time limit for connecting and logging in' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -l command-timeout -d 'Time limit for a request' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -l keepalive-time -d 'Idle time before the client pings the server' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -l keepalive-timeout -d 'Time to wait for a ping reply before reconnecting' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -l max-request-bytes -d 'Largest request to send; 0 means 2 MiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -l max-recv-bytes -d 'Largest response to accept; 0 means 2 GiB' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -l insecure-transport -d 'Allow plaintext for endpoints without a scheme' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -l insecure-discovery -d 'Allow plaintext endpoints from SRV records' -r -f -a "true\t''
false\t''"
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -l cert -d 'Client certificate file (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -l key -d 'Private key file for --cert (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -l cacert -d 'File of CA certificates to trust (PEM)' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -l auth-jwt-token -d 'Authenticate with this JWT instead of a password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -l user -d 'Log in as NAME or NAME:PASSWORD; prompts for a missing password' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -l password -d 'Password for --user; the user name may then contain colons' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -s d -l discovery-srv -d 'Find the endpoints in the SRV records of this domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -l discovery-srv-name -d 'SRV service suffix that selects one cluster in the domain' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -l context -d 'Use the connection settings saved under this name' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -l member -d 'Send the command to these members of the cluster, by name or ID' -r
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -l debug -d 'Print the value of each global flag to stderr'
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -l hex -d 'Print keys, values and IDs in hexadecimal'
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -l insecure-skip-tls-verify -d 'Trust any server certificate (unsafe)'
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -l wait-for-ready -d 'Retry unreachable endpoints until --command-timeout'
complete -c ekctl -n "__fish_ekctl_using_subcommand options" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "get" -d 'Read a key or a range of keys'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "put" -d 'Write a key'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "del" -d 'Delete a key or a range of keys'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "txn" -d 'Compare keys, then run requests atomically'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "compaction" -d 'Discard the history before a revision'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "alarm" -d 'List or clear alarms'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "defrag" -d 'Release free space in members\' database files'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "endpoint" -d 'Show the health, status or hash of each endpoint'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "move-leader" -d 'Make another member the leader'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "watch" -d 'Print changes to keys as they happen'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "version" -d 'Show the client and API versions'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "lease" -d 'Manage leases, which make keys expire'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "member" -d 'List or change the members of the cluster'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "snapshot" -d 'Back up a member\'s database'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "backup" -d 'Back up continuously, to a directory or S3'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "make-mirror" -d 'Copy keys to another cluster and keep them in sync'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "lock" -d 'Hold a lock until interrupted, or while a command runs'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "elect" -d 'Campaign in an election, or follow its leader'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "auth" -d 'Turn authentication on or off'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "user" -d 'Manage users and their roles'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "role" -d 'Manage roles and their permissions'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "check" -d 'Test whether a cluster can handle a workload'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "completion" -d 'Print a shell completion script'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "downgrade" -d 'Prepare the cluster for the previous minor version'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "bench" -d 'Measure throughput and latency under load'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "tree" -d 'Show keys as a directory tree'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "history" -d 'Show every retained revision of a key'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "grep" -d 'Search keys and decoded values'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "diff" -d 'Compare the cluster with a backup or an earlier revision'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "doctor" -d 'Check the health of a cluster and suggest fixes'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "top" -d 'Show which keys use the most space or change most often'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "export" -d 'Write keys and their leases to a portable file'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "import" -d 'Load keys from an export file'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "context" -d 'Save connection settings and switch between clusters'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "options" -d 'List the flags that every command accepts'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and not __fish_seen_subcommand_from get put del txn compaction alarm defrag endpoint move-leader watch version lease member snapshot backup make-mirror lock elect auth user role check completion downgrade bench tree history grep diff doctor top export import context options help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from alarm" -f -a "disarm" -d 'Clear every active alarm'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from alarm" -f -a "list" -d 'Show the active alarms'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from endpoint" -f -a "health" -d 'Test that each endpoint can reach a quorum and has no alarms'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from endpoint" -f -a "status" -d 'Show the version, database size and Raft state of each endpoint'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from endpoint" -f -a "hashkv" -d 'Hash the key history on each endpoint, to compare members'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from lease" -f -a "grant" -d 'Create a lease that expires after ttl seconds'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from lease" -f -a "revoke" -d 'End a lease and delete its keys'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from lease" -f -a "timetolive" -d 'Show how long a lease has left'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from lease" -f -a "list" -d 'Print the ID of every lease'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from lease" -f -a "keep-alive" -d 'Renew a lease until interrupted'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from member" -f -a "add" -d 'Register a new member and print the settings to start it with'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from member" -f -a "remove" -d 'Take a member out of the cluster permanently'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from member" -f -a "update" -d 'Change the peer URLs of a member'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from member" -f -a "list" -d 'Show the members and their URLs'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from member" -f -a "promote" -d 'Turn a learner into a voting member'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from snapshot" -f -a "save" -d 'Download a member\'s database and verify its hash'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from snapshot" -f -a "status" -d 'See `ekutl snapshot status`'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from snapshot" -f -a "restore" -d 'See `ekutl snapshot restore`'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from backup" -f -a "run" -d 'Save a snapshot, and then store every change'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from auth" -f -a "status" -d 'Show whether authentication is on'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from auth" -f -a "enable" -d 'Require clients to log in; the root user must exist'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from auth" -f -a "disable" -d 'Give every client full access without logging in'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from user" -f -a "add" -d 'Create a user'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from user" -f -a "delete" -d 'Remove a user account'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from user" -f -a "get" -d 'Show the roles of a user'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from user" -f -a "list" -d 'Print the user names'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from user" -f -a "passwd" -d 'Set a new password for a user'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from user" -f -a "grant-role" -d 'Assign a role to a user'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from user" -f -a "revoke-role" -d 'Take a role away from a user'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from role" -f -a "add" -d 'Create a role with no permissions'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from role" -f -a "delete" -d 'Delete a role and remove it from its users'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from role" -f -a "get" -d 'Show the permissions of a role'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from role" -f -a "list" -d 'Print the role names'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from role" -f -a "grant-permission" -d 'Give a role read, write or readwrite access to keys'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from role" -f -a "revoke-permission" -d 'Remove a role\'s access to keys'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from check" -f -a "perf" -d 'Write keys for 60 seconds and grade throughput and latency'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from check" -f -a "datascale" -d 'Write many keys and report the memory growth of the first endpoint'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from check" -f -a "disk" -d 'Test whether a local disk syncs fast enough for the WAL'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from downgrade" -f -a "validate" -d 'Check whether the cluster can move to a version'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from downgrade" -f -a "enable" -d 'Lower the cluster version, so that members can run the older release'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from downgrade" -f -a "cancel" -d 'Abandon a downgrade that is in progress'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from bench" -f -a "put" -d 'Measure writes of random or sequential keys'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from bench" -f -a "range" -d 'Measure reads of a key, range or prefix'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from bench" -f -a "txn-put" -d 'Measure transactions of one or more writes'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from bench" -f -a "txn-mixed" -d 'Measure a mix of read and write transactions'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from bench" -f -a "watch" -d 'Measure watch creation and event delivery'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from bench" -f -a "watch-latency" -d 'Measure the delay between a write and its watch events'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from bench" -f -a "lease-keepalive" -d 'Measure lease renewals, with one lease per client'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from bench" -f -a "stm" -d 'Measure read-modify-write transactions that retry on conflict'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from context" -f -a "add" -d 'Save the given connection flags under a name'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from context" -f -a "use" -d 'Select the context that commands use by default'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from context" -f -a "list" -d 'List the saved contexts'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from context" -f -a "show" -d 'Show the settings of a context, by default the current one'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from context" -f -a "remove" -d 'Delete a saved context'
complete -c ekctl -n "__fish_ekctl_using_subcommand help; and __fish_seen_subcommand_from context" -f -a "import" -d 'Create a context for the etcd on this Kubernetes node'
