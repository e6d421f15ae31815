
using namespace System.Management.Automation
using namespace System.Management.Automation.Language

Register-ArgumentCompleter -Native -CommandName 'ekctl' -ScriptBlock {
    param($wordToComplete, $commandAst, $cursorPosition)

    $commandElements = $commandAst.CommandElements
    $command = @(
        'ekctl'
        for ($i = 1; $i -lt $commandElements.Count; $i++) {
            $element = $commandElements[$i]
            if ($element -isnot [StringConstantExpressionAst] -or
                $element.StringConstantType -ne [StringConstantType]::BareWord -or
                $element.Value.StartsWith('-') -or
                $element.Value -eq $wordToComplete) {
                break
        }
        $element.Value
    }) -join ';'

    $completions = @(switch ($command) {
        'ekctl' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('-V', '-V ', [CompletionResultType]::ParameterName, 'Print version')
            [CompletionResult]::new('--version', '--version', [CompletionResultType]::ParameterName, 'Print version')
            [CompletionResult]::new('get', 'get', [CompletionResultType]::ParameterValue, 'Read a key or a range of keys')
            [CompletionResult]::new('put', 'put', [CompletionResultType]::ParameterValue, 'Write a key')
            [CompletionResult]::new('del', 'del', [CompletionResultType]::ParameterValue, 'Delete a key or a range of keys')
            [CompletionResult]::new('txn', 'txn', [CompletionResultType]::ParameterValue, 'Compare keys, then run requests atomically')
            [CompletionResult]::new('compaction', 'compaction', [CompletionResultType]::ParameterValue, 'Discard the history before a revision')
            [CompletionResult]::new('alarm', 'alarm', [CompletionResultType]::ParameterValue, 'List or clear alarms')
            [CompletionResult]::new('defrag', 'defrag', [CompletionResultType]::ParameterValue, 'Release free space in members'' database files')
            [CompletionResult]::new('endpoint', 'endpoint', [CompletionResultType]::ParameterValue, 'Show the health, status or hash of each endpoint')
            [CompletionResult]::new('move-leader', 'move-leader', [CompletionResultType]::ParameterValue, 'Make another member the leader')
            [CompletionResult]::new('watch', 'watch', [CompletionResultType]::ParameterValue, 'Print changes to keys as they happen')
            [CompletionResult]::new('version', 'version', [CompletionResultType]::ParameterValue, 'Show the client and API versions')
            [CompletionResult]::new('lease', 'lease', [CompletionResultType]::ParameterValue, 'Manage leases, which make keys expire')
            [CompletionResult]::new('member', 'member', [CompletionResultType]::ParameterValue, 'List or change the members of the cluster')
            [CompletionResult]::new('snapshot', 'snapshot', [CompletionResultType]::ParameterValue, 'Back up a member''s database')
            [CompletionResult]::new('backup', 'backup', [CompletionResultType]::ParameterValue, 'Back up continuously, to a directory or S3')
            [CompletionResult]::new('make-mirror', 'make-mirror', [CompletionResultType]::ParameterValue, 'Copy keys to another cluster and keep them in sync')
            [CompletionResult]::new('lock', 'lock', [CompletionResultType]::ParameterValue, 'Hold a lock until interrupted, or while a command runs')
            [CompletionResult]::new('elect', 'elect', [CompletionResultType]::ParameterValue, 'Campaign in an election, or follow its leader')
            [CompletionResult]::new('auth', 'auth', [CompletionResultType]::ParameterValue, 'Turn authentication on or off')
            [CompletionResult]::new('user', 'user', [CompletionResultType]::ParameterValue, 'Manage users and their roles')
            [CompletionResult]::new('role', 'role', [CompletionResultType]::ParameterValue, 'Manage roles and their permissions')
            [CompletionResult]::new('check', 'check', [CompletionResultType]::ParameterValue, 'Test whether a cluster can handle a workload')
            [CompletionResult]::new('completion', 'completion', [CompletionResultType]::ParameterValue, 'Print a shell completion script')
            [CompletionResult]::new('downgrade', 'downgrade', [CompletionResultType]::ParameterValue, 'Prepare the cluster for the previous minor version')
            [CompletionResult]::new('bench', 'bench', [CompletionResultType]::ParameterValue, 'Measure throughput and latency under load')
            [CompletionResult]::new('tree', 'tree', [CompletionResultType]::ParameterValue, 'Show keys as a directory tree')
            [CompletionResult]::new('history', 'history', [CompletionResultType]::ParameterValue, 'Show every retained revision of a key')
            [CompletionResult]::new('grep', 'grep', [CompletionResultType]::ParameterValue, 'Search keys and decoded values')
            [CompletionResult]::new('diff', 'diff', [CompletionResultType]::ParameterValue, 'Compare the cluster with a backup or an earlier revision')
            [CompletionResult]::new('doctor', 'doctor', [CompletionResultType]::ParameterValue, 'Check the health of a cluster and suggest fixes')
            [CompletionResult]::new('top', 'top', [CompletionResultType]::ParameterValue, 'Show which keys use the most space or change most often')
            [CompletionResult]::new('export', 'export', [CompletionResultType]::ParameterValue, 'Write keys and their leases to a portable file')
            [CompletionResult]::new('import', 'import', [CompletionResultType]::ParameterValue, 'Load keys from an export file')
            [CompletionResult]::new('context', 'context', [CompletionResultType]::ParameterValue, 'Save connection settings and switch between clusters')
            [CompletionResult]::new('options', 'options', [CompletionResultType]::ParameterValue, 'List the flags that every command accepts')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;get' {
            [CompletionResult]::new('--consistency', '--consistency', [CompletionResultType]::ParameterName, 'Read mode: l is linearizable; s is local and may be stale')
            [CompletionResult]::new('--order', '--order', [CompletionResultType]::ParameterName, 'Sort direction: ASCEND (default) or DESCEND')
            [CompletionResult]::new('--sort-by', '--sort-by', [CompletionResultType]::ParameterName, 'Field to sort on: KEY, VALUE, VERSION, CREATE or MODIFY')
            [CompletionResult]::new('--limit', '--limit', [CompletionResultType]::ParameterName, 'Return at most this many keys')
            [CompletionResult]::new('--rev', '--rev', [CompletionResultType]::ParameterName, 'Read as of this revision')
            [CompletionResult]::new('--min-create-rev', '--min-create-rev', [CompletionResultType]::ParameterName, 'Skip keys created before this revision')
            [CompletionResult]::new('--max-create-rev', '--max-create-rev', [CompletionResultType]::ParameterName, 'Skip keys created after this revision')
            [CompletionResult]::new('--min-mod-rev', '--min-mod-rev', [CompletionResultType]::ParameterName, 'Skip keys last modified before this revision')
            [CompletionResult]::new('--max-mod-rev', '--max-mod-rev', [CompletionResultType]::ParameterName, 'Skip keys last modified after this revision')
            [CompletionResult]::new('--page-size', '--page-size', [CompletionResultType]::ParameterName, 'Keys per request; 0 adapts to their size')
            [CompletionResult]::new('--encryption-config', '--encryption-config', [CompletionResultType]::ParameterName, 'Decrypt Kubernetes objects with the keys in this EncryptionConfiguration')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table, ndjson, yaml, raw, k8s-json, k8s-yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table, ndjson, yaml, raw, k8s-json, k8s-yaml)')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--prefix', '--prefix', [CompletionResultType]::ParameterName, 'Read every key that starts with the given key')
            [CompletionResult]::new('--from-key', '--from-key', [CompletionResultType]::ParameterName, 'Read from the given key to the end of the key space')
            [CompletionResult]::new('--keys-only', '--keys-only', [CompletionResultType]::ParameterName, 'Omit the values')
            [CompletionResult]::new('--count-only', '--count-only', [CompletionResultType]::ParameterName, 'Print the number of matching keys')
            [CompletionResult]::new('--print-value-only', '--print-value-only', [CompletionResultType]::ParameterName, 'Omit the keys (simple format only)')
            [CompletionResult]::new('--stream', '--stream', [CompletionResultType]::ParameterName, 'Receive the range as one stream (etcd 3.7 or later)')
            [CompletionResult]::new('--no-paging', '--no-paging', [CompletionResultType]::ParameterName, 'Read the whole range in one request')
            [CompletionResult]::new('--show-secrets', '--show-secrets', [CompletionResultType]::ParameterName, 'Show the data of decoded Kubernetes Secrets instead of masking it')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;put' {
            [CompletionResult]::new('--lease', '--lease', [CompletionResultType]::ParameterName, 'Delete the key when this lease (hex ID) ends')
            [CompletionResult]::new('--if-rev', '--if-rev', [CompletionResultType]::ParameterName, 'Write only if the key has this mod revision (0: absent); else exit 7')
            [CompletionResult]::new('--if-value', '--if-value', [CompletionResultType]::ParameterName, 'Write only if the key has this value; else exit 7')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--prev-kv', '--prev-kv', [CompletionResultType]::ParameterName, 'Also print the key and value that were replaced')
            [CompletionResult]::new('--ignore-value', '--ignore-value', [CompletionResultType]::ParameterName, 'Keep the existing value')
            [CompletionResult]::new('--ignore-lease', '--ignore-lease', [CompletionResultType]::ParameterName, 'Keep the existing lease')
            [CompletionResult]::new('--if-absent', '--if-absent', [CompletionResultType]::ParameterName, 'Write only if the key does not exist; else exit 7')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;del' {
            [CompletionResult]::new('--if-rev', '--if-rev', [CompletionResultType]::ParameterName, 'Delete only if the key has this mod revision; else exit 7')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--prefix', '--prefix', [CompletionResultType]::ParameterName, 'Delete every key that starts with the given key')
            [CompletionResult]::new('--prev-kv', '--prev-kv', [CompletionResultType]::ParameterName, 'Also print the deleted keys and values')
            [CompletionResult]::new('--from-key', '--from-key', [CompletionResultType]::ParameterName, 'Delete from the given key to the end of the key space')
            [CompletionResult]::new('--range', '--range', [CompletionResultType]::ParameterName, 'Confirm that two arguments mean a range, which excludes range_end')
            [CompletionResult]::new('--dry-run', '--dry-run', [CompletionResultType]::ParameterName, 'List the matching keys without deleting them')
            [CompletionResult]::new('-y', '-y', [CompletionResultType]::ParameterName, 'Skip the confirmation prompt')
            [CompletionResult]::new('--yes', '--yes', [CompletionResultType]::ParameterName, 'Skip the confirmation prompt')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;txn' {
            [CompletionResult]::new('--file', '--file', [CompletionResultType]::ParameterName, 'Read the transaction from a YAML or JSON file (- for stdin)')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('-i', '-i', [CompletionResultType]::ParameterName, 'Print a prompt before each section')
            [CompletionResult]::new('--interactive', '--interactive', [CompletionResultType]::ParameterName, 'Print a prompt before each section')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;compaction' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--physical', '--physical', [CompletionResultType]::ParameterName, 'Return only after the old revisions are deleted from the database')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;alarm' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('disarm', 'disarm', [CompletionResultType]::ParameterValue, 'Clear every active alarm')
            [CompletionResult]::new('list', 'list', [CompletionResultType]::ParameterValue, 'Show the active alarms')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;alarm;disarm' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;alarm;list' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;alarm;help' {
            [CompletionResult]::new('disarm', 'disarm', [CompletionResultType]::ParameterValue, 'Clear every active alarm')
            [CompletionResult]::new('list', 'list', [CompletionResultType]::ParameterValue, 'Show the active alarms')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;alarm;help;disarm' {
            break
        }
        'ekctl;alarm;help;list' {
            break
        }
        'ekctl;alarm;help;help' {
            break
        }
        'ekctl;defrag' {
            [CompletionResult]::new('--if', '--if', [CompletionResultType]::ParameterName, 'Skip members unless a condition holds, such as free>30%')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--cluster', '--cluster', [CompletionResultType]::ParameterName, 'Defragment every member of the cluster, one at a time')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;endpoint' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--cluster', '--cluster', [CompletionResultType]::ParameterName, 'Query every member, not only --endpoints')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('health', 'health', [CompletionResultType]::ParameterValue, 'Test that each endpoint can reach a quorum and has no alarms')
            [CompletionResult]::new('status', 'status', [CompletionResultType]::ParameterValue, 'Show the version, database size and Raft state of each endpoint')
            [CompletionResult]::new('hashkv', 'hashkv', [CompletionResultType]::ParameterValue, 'Hash the key history on each endpoint, to compare members')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;endpoint;health' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--cluster', '--cluster', [CompletionResultType]::ParameterName, 'Query every member, not only --endpoints')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;endpoint;status' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--cluster', '--cluster', [CompletionResultType]::ParameterName, 'Query every member, not only --endpoints')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;endpoint;hashkv' {
            [CompletionResult]::new('--rev', '--rev', [CompletionResultType]::ParameterName, 'Hash up to this revision instead of the current one')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--cluster', '--cluster', [CompletionResultType]::ParameterName, 'Query every member, not only --endpoints')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;endpoint;help' {
            [CompletionResult]::new('health', 'health', [CompletionResultType]::ParameterValue, 'Test that each endpoint can reach a quorum and has no alarms')
            [CompletionResult]::new('status', 'status', [CompletionResultType]::ParameterValue, 'Show the version, database size and Raft state of each endpoint')
            [CompletionResult]::new('hashkv', 'hashkv', [CompletionResultType]::ParameterValue, 'Hash the key history on each endpoint, to compare members')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;endpoint;help;health' {
            break
        }
        'ekctl;endpoint;help;status' {
            break
        }
        'ekctl;endpoint;help;hashkv' {
            break
        }
        'ekctl;endpoint;help;help' {
            break
        }
        'ekctl;move-leader' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;watch' {
            [CompletionResult]::new('--rev', '--rev', [CompletionResultType]::ParameterName, 'Replay changes from this revision onward')
            [CompletionResult]::new('--encryption-config', '--encryption-config', [CompletionResultType]::ParameterName, 'Decrypt Kubernetes objects with the keys in this EncryptionConfiguration')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, ndjson, yaml, k8s-json, k8s-yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, ndjson, yaml, k8s-json, k8s-yaml)')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('-i', '-i', [CompletionResultType]::ParameterName, 'Read watch and progress commands from stdin')
            [CompletionResult]::new('--interactive', '--interactive', [CompletionResultType]::ParameterName, 'Read watch and progress commands from stdin')
            [CompletionResult]::new('--prefix', '--prefix', [CompletionResultType]::ParameterName, 'Watch every key that starts with the given key')
            [CompletionResult]::new('--prev-kv', '--prev-kv', [CompletionResultType]::ParameterName, 'Also print the key and value from before each change')
            [CompletionResult]::new('--progress-notify', '--progress-notify', [CompletionResultType]::ParameterName, 'Print the current revision periodically while idle')
            [CompletionResult]::new('--resync', '--resync', [CompletionResultType]::ParameterName, 'If missed changes were compacted, print the current keys and continue')
            [CompletionResult]::new('--show-secrets', '--show-secrets', [CompletionResultType]::ParameterName, 'Show the data of decoded Kubernetes Secrets instead of masking it')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;version' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;lease' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('grant', 'grant', [CompletionResultType]::ParameterValue, 'Create a lease that expires after ttl seconds')
            [CompletionResult]::new('revoke', 'revoke', [CompletionResultType]::ParameterValue, 'End a lease and delete its keys')
            [CompletionResult]::new('timetolive', 'timetolive', [CompletionResultType]::ParameterValue, 'Show how long a lease has left')
            [CompletionResult]::new('list', 'list', [CompletionResultType]::ParameterValue, 'Print the ID of every lease')
            [CompletionResult]::new('keep-alive', 'keep-alive', [CompletionResultType]::ParameterValue, 'Renew a lease until interrupted')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;lease;grant' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;lease;revoke' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;lease;timetolive' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--keys', '--keys', [CompletionResultType]::ParameterName, 'Also list the keys that use the lease')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;lease;list' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;lease;keep-alive' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--once', '--once', [CompletionResultType]::ParameterName, 'Renew the lease once and exit')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;lease;help' {
            [CompletionResult]::new('grant', 'grant', [CompletionResultType]::ParameterValue, 'Create a lease that expires after ttl seconds')
            [CompletionResult]::new('revoke', 'revoke', [CompletionResultType]::ParameterValue, 'End a lease and delete its keys')
            [CompletionResult]::new('timetolive', 'timetolive', [CompletionResultType]::ParameterValue, 'Show how long a lease has left')
            [CompletionResult]::new('list', 'list', [CompletionResultType]::ParameterValue, 'Print the ID of every lease')
            [CompletionResult]::new('keep-alive', 'keep-alive', [CompletionResultType]::ParameterValue, 'Renew a lease until interrupted')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;lease;help;grant' {
            break
        }
        'ekctl;lease;help;revoke' {
            break
        }
        'ekctl;lease;help;timetolive' {
            break
        }
        'ekctl;lease;help;list' {
            break
        }
        'ekctl;lease;help;keep-alive' {
            break
        }
        'ekctl;lease;help;help' {
            break
        }
        'ekctl;member' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('add', 'add', [CompletionResultType]::ParameterValue, 'Register a new member and print the settings to start it with')
            [CompletionResult]::new('remove', 'remove', [CompletionResultType]::ParameterValue, 'Take a member out of the cluster permanently')
            [CompletionResult]::new('update', 'update', [CompletionResultType]::ParameterValue, 'Change the peer URLs of a member')
            [CompletionResult]::new('list', 'list', [CompletionResultType]::ParameterValue, 'Show the members and their URLs')
            [CompletionResult]::new('promote', 'promote', [CompletionResultType]::ParameterValue, 'Turn a learner into a voting member')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;member;add' {
            [CompletionResult]::new('--peer-urls', '--peer-urls', [CompletionResultType]::ParameterName, 'URLs at which other members reach this one, separated by commas')
            [CompletionResult]::new('--wait', '--wait', [CompletionResultType]::ParameterName, 'Retry for this long while the cluster is not ready for the change')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--learner', '--learner', [CompletionResultType]::ParameterName, 'Join without a vote until promoted')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;member;remove' {
            [CompletionResult]::new('--wait', '--wait', [CompletionResultType]::ParameterName, 'Retry for this long while the cluster is not ready for the change')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;member;update' {
            [CompletionResult]::new('--peer-urls', '--peer-urls', [CompletionResultType]::ParameterName, 'URLs at which other members reach this one, separated by commas')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;member;list' {
            [CompletionResult]::new('--consistency', '--consistency', [CompletionResultType]::ParameterName, 'Read mode: l is linearizable; s is local and may be stale')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;member;promote' {
            [CompletionResult]::new('--wait', '--wait', [CompletionResultType]::ParameterName, 'Retry for this long while the learner starts and catches up')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;member;help' {
            [CompletionResult]::new('add', 'add', [CompletionResultType]::ParameterValue, 'Register a new member and print the settings to start it with')
            [CompletionResult]::new('remove', 'remove', [CompletionResultType]::ParameterValue, 'Take a member out of the cluster permanently')
            [CompletionResult]::new('update', 'update', [CompletionResultType]::ParameterValue, 'Change the peer URLs of a member')
            [CompletionResult]::new('list', 'list', [CompletionResultType]::ParameterValue, 'Show the members and their URLs')
            [CompletionResult]::new('promote', 'promote', [CompletionResultType]::ParameterValue, 'Turn a learner into a voting member')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;member;help;add' {
            break
        }
        'ekctl;member;help;remove' {
            break
        }
        'ekctl;member;help;update' {
            break
        }
        'ekctl;member;help;list' {
            break
        }
        'ekctl;member;help;promote' {
            break
        }
        'ekctl;member;help;help' {
            break
        }
        'ekctl;snapshot' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('save', 'save', [CompletionResultType]::ParameterValue, 'Download a member''s database and verify its hash')
            [CompletionResult]::new('status', 'status', [CompletionResultType]::ParameterValue, 'See `ekutl snapshot status`')
            [CompletionResult]::new('restore', 'restore', [CompletionResultType]::ParameterValue, 'See `ekutl snapshot restore`')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;snapshot;save' {
            [CompletionResult]::new('--compress', '--compress', [CompletionResultType]::ParameterName, 'Compress the snapshot with gzip or zstd; auto follows the file extension')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'No effect on this command; see --json')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'No effect on this command; see --json')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--json', '--json', [CompletionResultType]::ParameterName, 'Print the result as JSON')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;snapshot;status' {
            [CompletionResult]::new('--data-dir', '--data-dir', [CompletionResultType]::ParameterName, 'data-dir')
            [CompletionResult]::new('--wal-dir', '--wal-dir', [CompletionResultType]::ParameterName, 'wal-dir')
            [CompletionResult]::new('--name', '--name', [CompletionResultType]::ParameterName, 'name')
            [CompletionResult]::new('--initial-cluster', '--initial-cluster', [CompletionResultType]::ParameterName, 'initial-cluster')
            [CompletionResult]::new('--initial-cluster-token', '--initial-cluster-token', [CompletionResultType]::ParameterName, 'initial-cluster-token')
            [CompletionResult]::new('--initial-advertise-peer-urls', '--initial-advertise-peer-urls', [CompletionResultType]::ParameterName, 'initial-advertise-peer-urls')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--skip-hash-check', '--skip-hash-check', [CompletionResultType]::ParameterName, 'skip-hash-check')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;snapshot;restore' {
            [CompletionResult]::new('--data-dir', '--data-dir', [CompletionResultType]::ParameterName, 'data-dir')
            [CompletionResult]::new('--wal-dir', '--wal-dir', [CompletionResultType]::ParameterName, 'wal-dir')
            [CompletionResult]::new('--name', '--name', [CompletionResultType]::ParameterName, 'name')
            [CompletionResult]::new('--initial-cluster', '--initial-cluster', [CompletionResultType]::ParameterName, 'initial-cluster')
            [CompletionResult]::new('--initial-cluster-token', '--initial-cluster-token', [CompletionResultType]::ParameterName, 'initial-cluster-token')
            [CompletionResult]::new('--initial-advertise-peer-urls', '--initial-advertise-peer-urls', [CompletionResultType]::ParameterName, 'initial-advertise-peer-urls')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--skip-hash-check', '--skip-hash-check', [CompletionResultType]::ParameterName, 'skip-hash-check')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;snapshot;help' {
            [CompletionResult]::new('save', 'save', [CompletionResultType]::ParameterValue, 'Download a member''s database and verify its hash')
            [CompletionResult]::new('status', 'status', [CompletionResultType]::ParameterValue, 'See `ekutl snapshot status`')
            [CompletionResult]::new('restore', 'restore', [CompletionResultType]::ParameterValue, 'See `ekutl snapshot restore`')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;snapshot;help;save' {
            break
        }
        'ekctl;snapshot;help;status' {
            break
        }
        'ekctl;snapshot;help;restore' {
            break
        }
        'ekctl;snapshot;help;help' {
            break
        }
        'ekctl;backup' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('run', 'run', [CompletionResultType]::ParameterValue, 'Save a snapshot, and then store every change')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;backup;run' {
            [CompletionResult]::new('--interval', '--interval', [CompletionResultType]::ParameterName, 'Store the changes at least this often')
            [CompletionResult]::new('--full-interval', '--full-interval', [CompletionResultType]::ParameterName, 'Take a new snapshot this often')
            [CompletionResult]::new('--full-size', '--full-size', [CompletionResultType]::ParameterName, 'Take a new snapshot after this much changed data')
            [CompletionResult]::new('--hash-interval', '--hash-interval', [CompletionResultType]::ParameterName, 'Record the server''s hash this often, for `ekutl backup verify`')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, simple, ndjson, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, simple, ndjson, yaml)')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--once', '--once', [CompletionResultType]::ParameterName, 'Bring the backup up to date, and exit')
            [CompletionResult]::new('--full', '--full', [CompletionResultType]::ParameterName, 'Take a new snapshot now')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;backup;help' {
            [CompletionResult]::new('run', 'run', [CompletionResultType]::ParameterValue, 'Save a snapshot, and then store every change')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;backup;help;run' {
            break
        }
        'ekctl;backup;help;help' {
            break
        }
        'ekctl;make-mirror' {
            [CompletionResult]::new('--prefix', '--prefix', [CompletionResultType]::ParameterName, 'Copy only the keys that start with this prefix')
            [CompletionResult]::new('--rev', '--rev', [CompletionResultType]::ParameterName, 'Skip the initial copy and replay changes from this revision')
            [CompletionResult]::new('--max-txn-ops', '--max-txn-ops', [CompletionResultType]::ParameterName, 'Limit each transaction on the destination to this many operations')
            [CompletionResult]::new('--dest-prefix', '--dest-prefix', [CompletionResultType]::ParameterName, 'Replace --prefix with this prefix in the copied keys')
            [CompletionResult]::new('--dest-cert', '--dest-cert', [CompletionResultType]::ParameterName, 'Client certificate file for the destination')
            [CompletionResult]::new('--dest-key', '--dest-key', [CompletionResultType]::ParameterName, 'Private key file for --dest-cert')
            [CompletionResult]::new('--dest-cacert', '--dest-cacert', [CompletionResultType]::ParameterName, 'CA file that verifies the destination''s certificate')
            [CompletionResult]::new('--dest-insecure-transport', '--dest-insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext to the destination; set to false to require TLS')
            [CompletionResult]::new('--dest-user', '--dest-user', [CompletionResultType]::ParameterName, 'Log in to the destination as NAME or NAME:PASSWORD')
            [CompletionResult]::new('--dest-password', '--dest-password', [CompletionResultType]::ParameterName, 'Password for --dest-user; prompted for if missing')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--no-dest-prefix', '--no-dest-prefix', [CompletionResultType]::ParameterName, 'Remove --prefix from the copied keys')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;lock' {
            [CompletionResult]::new('--ttl', '--ttl', [CompletionResultType]::ParameterName, 'Seconds until the lock is released if this process dies')
            [CompletionResult]::new('--wait', '--wait', [CompletionResultType]::ParameterName, 'Exit 7 if the lock is still taken after this long; 0s tries once')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;elect' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('-l', '-l', [CompletionResultType]::ParameterName, 'Print each new leader instead of campaigning')
            [CompletionResult]::new('--listen', '--listen', [CompletionResultType]::ParameterName, 'Print each new leader instead of campaigning')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;auth' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('status', 'status', [CompletionResultType]::ParameterValue, 'Show whether authentication is on')
            [CompletionResult]::new('enable', 'enable', [CompletionResultType]::ParameterValue, 'Require clients to log in; the root user must exist')
            [CompletionResult]::new('disable', 'disable', [CompletionResultType]::ParameterValue, 'Give every client full access without logging in')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;auth;status' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;auth;enable' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;auth;disable' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;auth;help' {
            [CompletionResult]::new('status', 'status', [CompletionResultType]::ParameterValue, 'Show whether authentication is on')
            [CompletionResult]::new('enable', 'enable', [CompletionResultType]::ParameterValue, 'Require clients to log in; the root user must exist')
            [CompletionResult]::new('disable', 'disable', [CompletionResultType]::ParameterValue, 'Give every client full access without logging in')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;auth;help;status' {
            break
        }
        'ekctl;auth;help;enable' {
            break
        }
        'ekctl;auth;help;disable' {
            break
        }
        'ekctl;auth;help;help' {
            break
        }
        'ekctl;user' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('add', 'add', [CompletionResultType]::ParameterValue, 'Create a user')
            [CompletionResult]::new('delete', 'delete', [CompletionResultType]::ParameterValue, 'Remove a user account')
            [CompletionResult]::new('get', 'get', [CompletionResultType]::ParameterValue, 'Show the roles of a user')
            [CompletionResult]::new('list', 'list', [CompletionResultType]::ParameterValue, 'Print the user names')
            [CompletionResult]::new('passwd', 'passwd', [CompletionResultType]::ParameterValue, 'Set a new password for a user')
            [CompletionResult]::new('grant-role', 'grant-role', [CompletionResultType]::ParameterValue, 'Assign a role to a user')
            [CompletionResult]::new('revoke-role', 'revoke-role', [CompletionResultType]::ParameterValue, 'Take a role away from a user')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;user;add' {
            [CompletionResult]::new('--interactive', '--interactive', [CompletionResultType]::ParameterName, 'Prompt twice for the password; if false, use the first word of stdin')
            [CompletionResult]::new('--new-user-password', '--new-user-password', [CompletionResultType]::ParameterName, 'Use this password instead of prompting')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--no-password', '--no-password', [CompletionResultType]::ParameterName, 'Allow login only by client certificate')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;user;delete' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;user;get' {
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, ndjson, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, ndjson, yaml)')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--detail', '--detail', [CompletionResultType]::ParameterName, 'Include the permissions of each role')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;user;list' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;user;passwd' {
            [CompletionResult]::new('--interactive', '--interactive', [CompletionResultType]::ParameterName, 'Prompt twice for the password; if false, use the first word of stdin')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;user;grant-role' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;user;revoke-role' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;user;help' {
            [CompletionResult]::new('add', 'add', [CompletionResultType]::ParameterValue, 'Create a user')
            [CompletionResult]::new('delete', 'delete', [CompletionResultType]::ParameterValue, 'Remove a user account')
            [CompletionResult]::new('get', 'get', [CompletionResultType]::ParameterValue, 'Show the roles of a user')
            [CompletionResult]::new('list', 'list', [CompletionResultType]::ParameterValue, 'Print the user names')
            [CompletionResult]::new('passwd', 'passwd', [CompletionResultType]::ParameterValue, 'Set a new password for a user')
            [CompletionResult]::new('grant-role', 'grant-role', [CompletionResultType]::ParameterValue, 'Assign a role to a user')
            [CompletionResult]::new('revoke-role', 'revoke-role', [CompletionResultType]::ParameterValue, 'Take a role away from a user')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;user;help;add' {
            break
        }
        'ekctl;user;help;delete' {
            break
        }
        'ekctl;user;help;get' {
            break
        }
        'ekctl;user;help;list' {
            break
        }
        'ekctl;user;help;passwd' {
            break
        }
        'ekctl;user;help;grant-role' {
            break
        }
        'ekctl;user;help;revoke-role' {
            break
        }
        'ekctl;user;help;help' {
            break
        }
        'ekctl;role' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('add', 'add', [CompletionResultType]::ParameterValue, 'Create a role with no permissions')
            [CompletionResult]::new('delete', 'delete', [CompletionResultType]::ParameterValue, 'Delete a role and remove it from its users')
            [CompletionResult]::new('get', 'get', [CompletionResultType]::ParameterValue, 'Show the permissions of a role')
            [CompletionResult]::new('list', 'list', [CompletionResultType]::ParameterValue, 'Print the role names')
            [CompletionResult]::new('grant-permission', 'grant-permission', [CompletionResultType]::ParameterValue, 'Give a role read, write or readwrite access to keys')
            [CompletionResult]::new('revoke-permission', 'revoke-permission', [CompletionResultType]::ParameterValue, 'Remove a role''s access to keys')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;role;add' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;role;delete' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;role;get' {
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, ndjson, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, ndjson, yaml)')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;role;list' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;role;grant-permission' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--prefix', '--prefix', [CompletionResultType]::ParameterName, 'Apply to every key that starts with the given key')
            [CompletionResult]::new('--from-key', '--from-key', [CompletionResultType]::ParameterName, 'Apply from the given key to the end of the key space')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;role;revoke-permission' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--prefix', '--prefix', [CompletionResultType]::ParameterName, 'Apply to every key that starts with the given key')
            [CompletionResult]::new('--from-key', '--from-key', [CompletionResultType]::ParameterName, 'Apply from the given key to the end of the key space')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;role;help' {
            [CompletionResult]::new('add', 'add', [CompletionResultType]::ParameterValue, 'Create a role with no permissions')
            [CompletionResult]::new('delete', 'delete', [CompletionResultType]::ParameterValue, 'Delete a role and remove it from its users')
            [CompletionResult]::new('get', 'get', [CompletionResultType]::ParameterValue, 'Show the permissions of a role')
            [CompletionResult]::new('list', 'list', [CompletionResultType]::ParameterValue, 'Print the role names')
            [CompletionResult]::new('grant-permission', 'grant-permission', [CompletionResultType]::ParameterValue, 'Give a role read, write or readwrite access to keys')
            [CompletionResult]::new('revoke-permission', 'revoke-permission', [CompletionResultType]::ParameterValue, 'Remove a role''s access to keys')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;role;help;add' {
            break
        }
        'ekctl;role;help;delete' {
            break
        }
        'ekctl;role;help;get' {
            break
        }
        'ekctl;role;help;list' {
            break
        }
        'ekctl;role;help;grant-permission' {
            break
        }
        'ekctl;role;help;revoke-permission' {
            break
        }
        'ekctl;role;help;help' {
            break
        }
        'ekctl;check' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('perf', 'perf', [CompletionResultType]::ParameterValue, 'Write keys for 60 seconds and grade throughput and latency')
            [CompletionResult]::new('datascale', 'datascale', [CompletionResultType]::ParameterValue, 'Write many keys and report the memory growth of the first endpoint')
            [CompletionResult]::new('disk', 'disk', [CompletionResultType]::ParameterValue, 'Test whether a local disk syncs fast enough for the WAL')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;check;perf' {
            [CompletionResult]::new('--load', '--load', [CompletionResultType]::ParameterName, 'Writes per second: s (150), m (1,000), l (8,000) or xl (15,000)')
            [CompletionResult]::new('--prefix', '--prefix', [CompletionResultType]::ParameterName, 'Unused prefix for the test keys')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--auto-compact', '--auto-compact', [CompletionResultType]::ParameterName, 'Afterwards, discard the history of all keys in the cluster')
            [CompletionResult]::new('--auto-defrag', '--auto-defrag', [CompletionResultType]::ParameterName, 'Afterwards, defragment each endpoint')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;check;datascale' {
            [CompletionResult]::new('--load', '--load', [CompletionResultType]::ParameterName, 'Keys to write: s (10,000), m (100,000), l (1 million) or xl (3 million)')
            [CompletionResult]::new('--prefix', '--prefix', [CompletionResultType]::ParameterName, 'Unused prefix for the test keys')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--auto-compact', '--auto-compact', [CompletionResultType]::ParameterName, 'Afterwards, discard the history of all keys in the cluster')
            [CompletionResult]::new('--auto-defrag', '--auto-defrag', [CompletionResultType]::ParameterName, 'Afterwards, defragment each endpoint')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;check;disk' {
            [CompletionResult]::new('--dir', '--dir', [CompletionResultType]::ParameterName, 'A directory on the disk to test')
            [CompletionResult]::new('--size', '--size', [CompletionResultType]::ParameterName, 'Size of each append in bytes')
            [CompletionResult]::new('--count', '--count', [CompletionResultType]::ParameterName, 'Number of appends, each followed by fdatasync')
            [CompletionResult]::new('--time', '--time', [CompletionResultType]::ParameterName, 'Stop after this long')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;check;help' {
            [CompletionResult]::new('perf', 'perf', [CompletionResultType]::ParameterValue, 'Write keys for 60 seconds and grade throughput and latency')
            [CompletionResult]::new('datascale', 'datascale', [CompletionResultType]::ParameterValue, 'Write many keys and report the memory growth of the first endpoint')
            [CompletionResult]::new('disk', 'disk', [CompletionResultType]::ParameterValue, 'Test whether a local disk syncs fast enough for the WAL')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;check;help;perf' {
            break
        }
        'ekctl;check;help;datascale' {
            break
        }
        'ekctl;check;help;disk' {
            break
        }
        'ekctl;check;help;help' {
            break
        }
        'ekctl;completion' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;downgrade' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('validate', 'validate', [CompletionResultType]::ParameterValue, 'Check whether the cluster can move to a version')
            [CompletionResult]::new('enable', 'enable', [CompletionResultType]::ParameterValue, 'Lower the cluster version, so that members can run the older release')
            [CompletionResult]::new('cancel', 'cancel', [CompletionResultType]::ParameterValue, 'Abandon a downgrade that is in progress')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;downgrade;validate' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;downgrade;enable' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;downgrade;cancel' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;downgrade;help' {
            [CompletionResult]::new('validate', 'validate', [CompletionResultType]::ParameterValue, 'Check whether the cluster can move to a version')
            [CompletionResult]::new('enable', 'enable', [CompletionResultType]::ParameterValue, 'Lower the cluster version, so that members can run the older release')
            [CompletionResult]::new('cancel', 'cancel', [CompletionResultType]::ParameterValue, 'Abandon a downgrade that is in progress')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;downgrade;help;validate' {
            break
        }
        'ekctl;downgrade;help;enable' {
            break
        }
        'ekctl;downgrade;help;cancel' {
            break
        }
        'ekctl;downgrade;help;help' {
            break
        }
        'ekctl;bench' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('put', 'put', [CompletionResultType]::ParameterValue, 'Measure writes of random or sequential keys')
            [CompletionResult]::new('range', 'range', [CompletionResultType]::ParameterValue, 'Measure reads of a key, range or prefix')
            [CompletionResult]::new('txn-put', 'txn-put', [CompletionResultType]::ParameterValue, 'Measure transactions of one or more writes')
            [CompletionResult]::new('txn-mixed', 'txn-mixed', [CompletionResultType]::ParameterValue, 'Measure a mix of read and write transactions')
            [CompletionResult]::new('watch', 'watch', [CompletionResultType]::ParameterValue, 'Measure watch creation and event delivery')
            [CompletionResult]::new('watch-latency', 'watch-latency', [CompletionResultType]::ParameterValue, 'Measure the delay between a write and its watch events')
            [CompletionResult]::new('lease-keepalive', 'lease-keepalive', [CompletionResultType]::ParameterValue, 'Measure lease renewals, with one lease per client')
            [CompletionResult]::new('stm', 'stm', [CompletionResultType]::ParameterValue, 'Measure read-modify-write transactions that retry on conflict')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;bench;put' {
            [CompletionResult]::new('--clients', '--clients', [CompletionResultType]::ParameterName, 'Concurrent clients, each with one request in flight')
            [CompletionResult]::new('--conns', '--conns', [CompletionResultType]::ParameterName, 'Connections shared among the clients')
            [CompletionResult]::new('--key-size', '--key-size', [CompletionResultType]::ParameterName, 'Bytes per key')
            [CompletionResult]::new('--val-size', '--val-size', [CompletionResultType]::ParameterName, 'Bytes per value')
            [CompletionResult]::new('--rate', '--rate', [CompletionResultType]::ParameterName, 'Limit in requests per second; 0 means none')
            [CompletionResult]::new('--total', '--total', [CompletionResultType]::ParameterName, 'Requests to send')
            [CompletionResult]::new('--key-space-size', '--key-space-size', [CompletionResultType]::ParameterName, 'Number of distinct keys to choose from')
            [CompletionResult]::new('--compact-interval', '--compact-interval', [CompletionResultType]::ParameterName, 'Compact this often during the run; 0s means never')
            [CompletionResult]::new('--compact-index-delta', '--compact-index-delta', [CompletionResultType]::ParameterName, 'Revisions that each compaction retains')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--sample', '--sample', [CompletionResultType]::ParameterName, 'Also report each second separately')
            [CompletionResult]::new('--precise', '--precise', [CompletionResultType]::ParameterName, 'Do not round the results')
            [CompletionResult]::new('--sequential-keys', '--sequential-keys', [CompletionResultType]::ParameterName, 'Choose keys in order instead of at random')
            [CompletionResult]::new('--check-hashkv', '--check-hashkv', [CompletionResultType]::ParameterName, 'Afterwards, time a hash of the key space')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;bench;range' {
            [CompletionResult]::new('--clients', '--clients', [CompletionResultType]::ParameterName, 'Concurrent clients, each with one request in flight')
            [CompletionResult]::new('--conns', '--conns', [CompletionResultType]::ParameterName, 'Connections shared among the clients')
            [CompletionResult]::new('--rate', '--rate', [CompletionResultType]::ParameterName, 'Limit in requests per second; 0 means none')
            [CompletionResult]::new('--total', '--total', [CompletionResultType]::ParameterName, 'Requests to send')
            [CompletionResult]::new('--consistency', '--consistency', [CompletionResultType]::ParameterName, 'Read mode: l is linearizable; s is local and may be stale')
            [CompletionResult]::new('--limit', '--limit', [CompletionResultType]::ParameterName, 'Most keys to return per read; 0 means all')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--sample', '--sample', [CompletionResultType]::ParameterName, 'Also report each second separately')
            [CompletionResult]::new('--precise', '--precise', [CompletionResultType]::ParameterName, 'Do not round the results')
            [CompletionResult]::new('--count-only', '--count-only', [CompletionResultType]::ParameterName, 'Count the keys instead of reading them')
            [CompletionResult]::new('--keys-only', '--keys-only', [CompletionResultType]::ParameterName, 'Omit the values')
            [CompletionResult]::new('--stream', '--stream', [CompletionResultType]::ParameterName, 'Receive each range as a stream (etcd 3.7 or later)')
            [CompletionResult]::new('--paginate', '--paginate', [CompletionResultType]::ParameterName, 'Read each range in pages of 10,000 keys')
            [CompletionResult]::new('--prefix', '--prefix', [CompletionResultType]::ParameterName, 'Read every key that starts with the given key')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;bench;txn-put' {
            [CompletionResult]::new('--clients', '--clients', [CompletionResultType]::ParameterName, 'Concurrent clients, each with one request in flight')
            [CompletionResult]::new('--conns', '--conns', [CompletionResultType]::ParameterName, 'Connections shared among the clients')
            [CompletionResult]::new('--key-size', '--key-size', [CompletionResultType]::ParameterName, 'Bytes per key')
            [CompletionResult]::new('--val-size', '--val-size', [CompletionResultType]::ParameterName, 'Bytes per value')
            [CompletionResult]::new('--txn-ops', '--txn-ops', [CompletionResultType]::ParameterName, 'Writes in each transaction')
            [CompletionResult]::new('--rate', '--rate', [CompletionResultType]::ParameterName, 'Limit in requests per second; 0 means none')
            [CompletionResult]::new('--total', '--total', [CompletionResultType]::ParameterName, 'Requests to send')
            [CompletionResult]::new('--key-space-size', '--key-space-size', [CompletionResultType]::ParameterName, 'Number of distinct keys to choose from')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--sample', '--sample', [CompletionResultType]::ParameterName, 'Also report each second separately')
            [CompletionResult]::new('--precise', '--precise', [CompletionResultType]::ParameterName, 'Do not round the results')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;bench;txn-mixed' {
            [CompletionResult]::new('--clients', '--clients', [CompletionResultType]::ParameterName, 'Concurrent clients, each with one request in flight')
            [CompletionResult]::new('--conns', '--conns', [CompletionResultType]::ParameterName, 'Connections shared among the clients')
            [CompletionResult]::new('--key-size', '--key-size', [CompletionResultType]::ParameterName, 'Bytes per key')
            [CompletionResult]::new('--val-size', '--val-size', [CompletionResultType]::ParameterName, 'Bytes per value')
            [CompletionResult]::new('--rate', '--rate', [CompletionResultType]::ParameterName, 'Limit in requests per second; 0 means none')
            [CompletionResult]::new('--total', '--total', [CompletionResultType]::ParameterName, 'Requests to send')
            [CompletionResult]::new('--end-key', '--end-key', [CompletionResultType]::ParameterName, 'End of the range to read; defaults to the end of the key space')
            [CompletionResult]::new('--limit', '--limit', [CompletionResultType]::ParameterName, 'Most keys to return per read; 0 means all')
            [CompletionResult]::new('--key-space-size', '--key-space-size', [CompletionResultType]::ParameterName, 'Number of distinct keys to choose from')
            [CompletionResult]::new('--consistency', '--consistency', [CompletionResultType]::ParameterName, 'Read mode: l is linearizable; s is local and may be stale')
            [CompletionResult]::new('--rw-ratio', '--rw-ratio', [CompletionResultType]::ParameterName, 'Reads per write')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--sample', '--sample', [CompletionResultType]::ParameterName, 'Also report each second separately')
            [CompletionResult]::new('--precise', '--precise', [CompletionResultType]::ParameterName, 'Do not round the results')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;bench;watch' {
            [CompletionResult]::new('--clients', '--clients', [CompletionResultType]::ParameterName, 'Concurrent clients, each with one request in flight')
            [CompletionResult]::new('--conns', '--conns', [CompletionResultType]::ParameterName, 'Connections shared among the clients')
            [CompletionResult]::new('--streams', '--streams', [CompletionResultType]::ParameterName, 'Watch streams to open')
            [CompletionResult]::new('--watch-per-stream', '--watch-per-stream', [CompletionResultType]::ParameterName, 'Watches on each stream')
            [CompletionResult]::new('--watched-key-total', '--watched-key-total', [CompletionResultType]::ParameterName, 'Keys to spread the watches over')
            [CompletionResult]::new('--put-rate', '--put-rate', [CompletionResultType]::ParameterName, 'Limit in writes per second; 0 means none')
            [CompletionResult]::new('--put-total', '--put-total', [CompletionResultType]::ParameterName, 'Writes to send')
            [CompletionResult]::new('--key-size', '--key-size', [CompletionResultType]::ParameterName, 'Bytes per key')
            [CompletionResult]::new('--key-space-size', '--key-space-size', [CompletionResultType]::ParameterName, 'Number of distinct keys to choose from')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, simple, ndjson, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, simple, ndjson, yaml)')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--sample', '--sample', [CompletionResultType]::ParameterName, 'Also report each second separately')
            [CompletionResult]::new('--precise', '--precise', [CompletionResultType]::ParameterName, 'Do not round the results')
            [CompletionResult]::new('--sequential-keys', '--sequential-keys', [CompletionResultType]::ParameterName, 'Choose keys in order instead of at random')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;bench;watch-latency' {
            [CompletionResult]::new('--clients', '--clients', [CompletionResultType]::ParameterName, 'Concurrent clients, each with one request in flight')
            [CompletionResult]::new('--conns', '--conns', [CompletionResultType]::ParameterName, 'Connections shared among the clients')
            [CompletionResult]::new('--streams', '--streams', [CompletionResultType]::ParameterName, 'Watch streams to open')
            [CompletionResult]::new('--watchers-per-stream', '--watchers-per-stream', [CompletionResultType]::ParameterName, 'Watches on each stream')
            [CompletionResult]::new('--put-total', '--put-total', [CompletionResultType]::ParameterName, 'Writes to send')
            [CompletionResult]::new('--put-rate', '--put-rate', [CompletionResultType]::ParameterName, 'Limit in writes per second; 0 means none')
            [CompletionResult]::new('--key-size', '--key-size', [CompletionResultType]::ParameterName, 'Bytes per key')
            [CompletionResult]::new('--val-size', '--val-size', [CompletionResultType]::ParameterName, 'Bytes per value')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--sample', '--sample', [CompletionResultType]::ParameterName, 'Also report each second separately')
            [CompletionResult]::new('--precise', '--precise', [CompletionResultType]::ParameterName, 'Do not round the results')
            [CompletionResult]::new('--prevkv', '--prevkv', [CompletionResultType]::ParameterName, 'Include the previous value in each event')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;bench;lease-keepalive' {
            [CompletionResult]::new('--clients', '--clients', [CompletionResultType]::ParameterName, 'Concurrent clients, each with one request in flight')
            [CompletionResult]::new('--conns', '--conns', [CompletionResultType]::ParameterName, 'Connections shared among the clients')
            [CompletionResult]::new('--total', '--total', [CompletionResultType]::ParameterName, 'Requests to send')
            [CompletionResult]::new('--rate', '--rate', [CompletionResultType]::ParameterName, 'Limit in requests per second; 0 means none')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--sample', '--sample', [CompletionResultType]::ParameterName, 'Also report each second separately')
            [CompletionResult]::new('--precise', '--precise', [CompletionResultType]::ParameterName, 'Do not round the results')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;bench;stm' {
            [CompletionResult]::new('--clients', '--clients', [CompletionResultType]::ParameterName, 'Concurrent clients, each with one request in flight')
            [CompletionResult]::new('--conns', '--conns', [CompletionResultType]::ParameterName, 'Connections shared among the clients')
            [CompletionResult]::new('--isolation', '--isolation', [CompletionResultType]::ParameterName, 'Isolation level: c (read committed), r (repeatable read), s (serializable), ss (snapshot)')
            [CompletionResult]::new('--keys', '--keys', [CompletionResultType]::ParameterName, 'Number of distinct keys to choose from')
            [CompletionResult]::new('--keys-per-txn', '--keys-per-txn', [CompletionResultType]::ParameterName, 'Keys that each transaction reads')
            [CompletionResult]::new('--txn-wr-percent', '--txn-wr-percent', [CompletionResultType]::ParameterName, 'Share of those keys that it also writes, in percent')
            [CompletionResult]::new('--stm-locker', '--stm-locker', [CompletionResultType]::ParameterName, 'Lock around each transaction: stm (none), lock-client or lock-rpc')
            [CompletionResult]::new('--val-size', '--val-size', [CompletionResultType]::ParameterName, 'Bytes per value')
            [CompletionResult]::new('--rate', '--rate', [CompletionResultType]::ParameterName, 'Limit in requests per second; 0 means none')
            [CompletionResult]::new('--total', '--total', [CompletionResultType]::ParameterName, 'Requests to send')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--sample', '--sample', [CompletionResultType]::ParameterName, 'Also report each second separately')
            [CompletionResult]::new('--precise', '--precise', [CompletionResultType]::ParameterName, 'Do not round the results')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;bench;help' {
            [CompletionResult]::new('put', 'put', [CompletionResultType]::ParameterValue, 'Measure writes of random or sequential keys')
            [CompletionResult]::new('range', 'range', [CompletionResultType]::ParameterValue, 'Measure reads of a key, range or prefix')
            [CompletionResult]::new('txn-put', 'txn-put', [CompletionResultType]::ParameterValue, 'Measure transactions of one or more writes')
            [CompletionResult]::new('txn-mixed', 'txn-mixed', [CompletionResultType]::ParameterValue, 'Measure a mix of read and write transactions')
            [CompletionResult]::new('watch', 'watch', [CompletionResultType]::ParameterValue, 'Measure watch creation and event delivery')
            [CompletionResult]::new('watch-latency', 'watch-latency', [CompletionResultType]::ParameterValue, 'Measure the delay between a write and its watch events')
            [CompletionResult]::new('lease-keepalive', 'lease-keepalive', [CompletionResultType]::ParameterValue, 'Measure lease renewals, with one lease per client')
            [CompletionResult]::new('stm', 'stm', [CompletionResultType]::ParameterValue, 'Measure read-modify-write transactions that retry on conflict')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;bench;help;put' {
            break
        }
        'ekctl;bench;help;range' {
            break
        }
        'ekctl;bench;help;txn-put' {
            break
        }
        'ekctl;bench;help;txn-mixed' {
            break
        }
        'ekctl;bench;help;watch' {
            break
        }
        'ekctl;bench;help;watch-latency' {
            break
        }
        'ekctl;bench;help;lease-keepalive' {
            break
        }
        'ekctl;bench;help;stm' {
            break
        }
        'ekctl;bench;help;help' {
            break
        }
        'ekctl;tree' {
            [CompletionResult]::new('--depth', '--depth', [CompletionResultType]::ParameterName, 'Number of levels to show; 0 means all')
            [CompletionResult]::new('--delimiter', '--delimiter', [CompletionResultType]::ParameterName, 'Separator between the levels of a key')
            [CompletionResult]::new('--rev', '--rev', [CompletionResultType]::ParameterName, 'Read as of this revision')
            [CompletionResult]::new('--prefix', '--prefix', [CompletionResultType]::ParameterName, 'Select the keys with this prefix (repeatable)')
            [CompletionResult]::new('--exact-key', '--exact-key', [CompletionResultType]::ParameterName, 'Select this key (repeatable)')
            [CompletionResult]::new('--namespace', '--namespace', [CompletionResultType]::ParameterName, 'Select a Kubernetes namespace and its objects (repeatable)')
            [CompletionResult]::new('--resource', '--resource', [CompletionResultType]::ParameterName, 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)')
            [CompletionResult]::new('--k8s-root', '--k8s-root', [CompletionResultType]::ParameterName, 'The API server''s --etcd-prefix, if it is not /registry (repeatable)')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, simple, ndjson, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, simple, ndjson, yaml)')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--count', '--count', [CompletionResultType]::ParameterName, 'Show the number of keys under each entry')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;history' {
            [CompletionResult]::new('--prefix', '--prefix', [CompletionResultType]::ParameterName, 'Select the keys with this prefix (repeatable)')
            [CompletionResult]::new('--exact-key', '--exact-key', [CompletionResultType]::ParameterName, 'Select this key (repeatable)')
            [CompletionResult]::new('--namespace', '--namespace', [CompletionResultType]::ParameterName, 'Select a Kubernetes namespace and its objects (repeatable)')
            [CompletionResult]::new('--resource', '--resource', [CompletionResultType]::ParameterName, 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)')
            [CompletionResult]::new('--k8s-root', '--k8s-root', [CompletionResultType]::ParameterName, 'The API server''s --etcd-prefix, if it is not /registry (repeatable)')
            [CompletionResult]::new('--encryption-config', '--encryption-config', [CompletionResultType]::ParameterName, 'Decrypt Kubernetes objects with the keys in this EncryptionConfiguration')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, simple, ndjson, yaml, k8s-json, k8s-yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, simple, ndjson, yaml, k8s-json, k8s-yaml)')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--diff', '--diff', [CompletionResultType]::ParameterName, 'Show what changed from each revision to the next')
            [CompletionResult]::new('--decode', '--decode', [CompletionResultType]::ParameterName, 'Decode Kubernetes objects and escape binary values, even when ekctl writes to a pipe')
            [CompletionResult]::new('--show-secrets', '--show-secrets', [CompletionResultType]::ParameterName, 'Show the data of decoded Kubernetes Secrets instead of masking it')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;grep' {
            [CompletionResult]::new('-e', '-e', [CompletionResultType]::ParameterName, 'Search for this pattern instead of the first argument (repeatable)')
            [CompletionResult]::new('--regexp', '--regexp', [CompletionResultType]::ParameterName, 'Search for this pattern instead of the first argument (repeatable)')
            [CompletionResult]::new('--in', '--in', [CompletionResultType]::ParameterName, 'Search only the keys or only the values')
            [CompletionResult]::new('-m', '-m', [CompletionResultType]::ParameterName, 'Stop after this many keys')
            [CompletionResult]::new('--max-count', '--max-count', [CompletionResultType]::ParameterName, 'Stop after this many keys')
            [CompletionResult]::new('--rev', '--rev', [CompletionResultType]::ParameterName, 'Search the keys as they were at this revision')
            [CompletionResult]::new('--prefix', '--prefix', [CompletionResultType]::ParameterName, 'Select the keys with this prefix (repeatable)')
            [CompletionResult]::new('--exact-key', '--exact-key', [CompletionResultType]::ParameterName, 'Select this key (repeatable)')
            [CompletionResult]::new('--namespace', '--namespace', [CompletionResultType]::ParameterName, 'Select a Kubernetes namespace and its objects (repeatable)')
            [CompletionResult]::new('--resource', '--resource', [CompletionResultType]::ParameterName, 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)')
            [CompletionResult]::new('--k8s-root', '--k8s-root', [CompletionResultType]::ParameterName, 'The API server''s --etcd-prefix, if it is not /registry (repeatable)')
            [CompletionResult]::new('--encryption-config', '--encryption-config', [CompletionResultType]::ParameterName, 'Decrypt Kubernetes objects with the keys in this EncryptionConfiguration')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, simple, ndjson, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, simple, ndjson, yaml)')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('-F', '-F ', [CompletionResultType]::ParameterName, 'Treat patterns as plain text')
            [CompletionResult]::new('--fixed-strings', '--fixed-strings', [CompletionResultType]::ParameterName, 'Treat patterns as plain text')
            [CompletionResult]::new('-E', '-E ', [CompletionResultType]::ParameterName, 'Treat patterns as regular expressions, which is the default')
            [CompletionResult]::new('--extended-regexp', '--extended-regexp', [CompletionResultType]::ParameterName, 'Treat patterns as regular expressions, which is the default')
            [CompletionResult]::new('-i', '-i', [CompletionResultType]::ParameterName, 'Ignore case')
            [CompletionResult]::new('--ignore-case', '--ignore-case', [CompletionResultType]::ParameterName, 'Ignore case')
            [CompletionResult]::new('--word-regexp', '--word-regexp', [CompletionResultType]::ParameterName, 'Match only whole words')
            [CompletionResult]::new('-x', '-x', [CompletionResultType]::ParameterName, 'Match only whole keys, lines or field values')
            [CompletionResult]::new('--line-regexp', '--line-regexp', [CompletionResultType]::ParameterName, 'Match only whole keys, lines or field values')
            [CompletionResult]::new('-v', '-v', [CompletionResultType]::ParameterName, 'List the keys that have no match')
            [CompletionResult]::new('--invert-match', '--invert-match', [CompletionResultType]::ParameterName, 'List the keys that have no match')
            [CompletionResult]::new('-l', '-l', [CompletionResultType]::ParameterName, 'Print only the keys')
            [CompletionResult]::new('--keys-only', '--keys-only', [CompletionResultType]::ParameterName, 'Print only the keys')
            [CompletionResult]::new('-o', '-o', [CompletionResultType]::ParameterName, 'Print only the matching part of each line')
            [CompletionResult]::new('--only-matching', '--only-matching', [CompletionResultType]::ParameterName, 'Print only the matching part of each line')
            [CompletionResult]::new('-c', '-c', [CompletionResultType]::ParameterName, 'Print only the number of keys')
            [CompletionResult]::new('--count', '--count', [CompletionResultType]::ParameterName, 'Print only the number of keys')
            [CompletionResult]::new('-q', '-q', [CompletionResultType]::ParameterName, 'Print no results, and only set the exit code')
            [CompletionResult]::new('--quiet', '--quiet', [CompletionResultType]::ParameterName, 'Print no results, and only set the exit code')
            [CompletionResult]::new('--strict', '--strict', [CompletionResultType]::ParameterName, 'Exit with 2 if a value is encrypted or damaged')
            [CompletionResult]::new('--show-secrets', '--show-secrets', [CompletionResultType]::ParameterName, 'Show the data of decoded Kubernetes Secrets instead of masking it')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;diff' {
            [CompletionResult]::new('--rev-a', '--rev-a', [CompletionResultType]::ParameterName, 'Read A at this revision')
            [CompletionResult]::new('--rev-b', '--rev-b', [CompletionResultType]::ParameterName, 'Read B at this revision')
            [CompletionResult]::new('--prefix', '--prefix', [CompletionResultType]::ParameterName, 'Select the keys with this prefix (repeatable)')
            [CompletionResult]::new('--exact-key', '--exact-key', [CompletionResultType]::ParameterName, 'Select this key (repeatable)')
            [CompletionResult]::new('--namespace', '--namespace', [CompletionResultType]::ParameterName, 'Select a Kubernetes namespace and its objects (repeatable)')
            [CompletionResult]::new('--resource', '--resource', [CompletionResultType]::ParameterName, 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)')
            [CompletionResult]::new('--k8s-root', '--k8s-root', [CompletionResultType]::ParameterName, 'The API server''s --etcd-prefix, if it is not /registry (repeatable)')
            [CompletionResult]::new('--encryption-config', '--encryption-config', [CompletionResultType]::ParameterName, 'Decrypt Kubernetes objects with the keys in this EncryptionConfiguration')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, simple, ndjson, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, simple, ndjson, yaml)')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--strict', '--strict', [CompletionResultType]::ParameterName, 'Also require equal revisions and versions, and the same history in two files')
            [CompletionResult]::new('--values', '--values', [CompletionResultType]::ParameterName, 'Show how each value changed, with Kubernetes objects decoded')
            [CompletionResult]::new('--summary', '--summary', [CompletionResultType]::ParameterName, 'Print the totals without listing the keys')
            [CompletionResult]::new('--show-secrets', '--show-secrets', [CompletionResultType]::ParameterName, 'Show the data of decoded Kubernetes Secrets instead of masking it')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;doctor' {
            [CompletionResult]::new('--metrics-urls', '--metrics-urls', [CompletionResultType]::ParameterName, 'Read metrics from these URLs, for members whose client port does not serve them')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, simple, table, ndjson, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, simple, table, ndjson, yaml)')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--skip-hash', '--skip-hash', [CompletionResultType]::ParameterName, 'Do not compare data hashes, which makes each member read its whole database')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;top' {
            [CompletionResult]::new('--by', '--by', [CompletionResultType]::ParameterName, 'Group keys by prefix, or by Kubernetes resource or namespace')
            [CompletionResult]::new('--prefix', '--prefix', [CompletionResultType]::ParameterName, 'Select the keys with this prefix (repeatable)')
            [CompletionResult]::new('--exact-key', '--exact-key', [CompletionResultType]::ParameterName, 'Select this key (repeatable)')
            [CompletionResult]::new('--namespace', '--namespace', [CompletionResultType]::ParameterName, 'Select a Kubernetes namespace and its objects (repeatable)')
            [CompletionResult]::new('--resource', '--resource', [CompletionResultType]::ParameterName, 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)')
            [CompletionResult]::new('--k8s-root', '--k8s-root', [CompletionResultType]::ParameterName, 'The API server''s --etcd-prefix, if it is not /registry (repeatable)')
            [CompletionResult]::new('--depth', '--depth', [CompletionResultType]::ParameterName, 'Number of key segments in a group (default: 2, or 1 after --prefix)')
            [CompletionResult]::new('--delimiter', '--delimiter', [CompletionResultType]::ParameterName, 'Character that separates key segments')
            [CompletionResult]::new('--limit', '--limit', [CompletionResultType]::ParameterName, 'Maximum rows in each table, or 0 for all')
            [CompletionResult]::new('--watch', '--watch', [CompletionResultType]::ParameterName, 'Show write rates instead, measured for this long or until Ctrl-C')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, simple, ndjson, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, simple, ndjson, yaml)')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;export' {
            [CompletionResult]::new('--prefix', '--prefix', [CompletionResultType]::ParameterName, 'Select the keys with this prefix (repeatable)')
            [CompletionResult]::new('--exact-key', '--exact-key', [CompletionResultType]::ParameterName, 'Select this key (repeatable)')
            [CompletionResult]::new('--namespace', '--namespace', [CompletionResultType]::ParameterName, 'Select a Kubernetes namespace and its objects (repeatable)')
            [CompletionResult]::new('--resource', '--resource', [CompletionResultType]::ParameterName, 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)')
            [CompletionResult]::new('--k8s-root', '--k8s-root', [CompletionResultType]::ParameterName, 'The API server''s --etcd-prefix, if it is not /registry (repeatable)')
            [CompletionResult]::new('--rev', '--rev', [CompletionResultType]::ParameterName, 'Export the keys as they were at this revision')
            [CompletionResult]::new('--encryption-config', '--encryption-config', [CompletionResultType]::ParameterName, 'With --deleted, check encrypted Kubernetes objects with this EncryptionConfiguration')
            [CompletionResult]::new('--out', '--out', [CompletionResultType]::ParameterName, 'Write to this file instead of stdout')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, simple, ndjson, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, simple, ndjson, yaml)')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--deleted', '--deleted', [CompletionResultType]::ParameterName, 'Export each deleted key as it was before its deletion began, instead of the live keys')
            [CompletionResult]::new('--strict', '--strict', [CompletionResultType]::ParameterName, 'Fail if no key matches, or if an --exact-key is missing')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;import' {
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, simple, ndjson, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, simple, ndjson, yaml)')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--dry-run', '--dry-run', [CompletionResultType]::ParameterName, 'Report what would change, and write nothing')
            [CompletionResult]::new('--overwrite', '--overwrite', [CompletionResultType]::ParameterName, 'Replace keys that exist with another value or lease')
            [CompletionResult]::new('--ignore-leases', '--ignore-leases', [CompletionResultType]::ParameterName, 'Import keys without their leases, so that they never expire')
            [CompletionResult]::new('--skip-checksum', '--skip-checksum', [CompletionResultType]::ParameterName, 'Accept an edited export: do not check its record count and checksum')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;context' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('add', 'add', [CompletionResultType]::ParameterValue, 'Save the given connection flags under a name')
            [CompletionResult]::new('use', 'use', [CompletionResultType]::ParameterValue, 'Select the context that commands use by default')
            [CompletionResult]::new('list', 'list', [CompletionResultType]::ParameterValue, 'List the saved contexts')
            [CompletionResult]::new('show', 'show', [CompletionResultType]::ParameterValue, 'Show the settings of a context, by default the current one')
            [CompletionResult]::new('remove', 'remove', [CompletionResultType]::ParameterValue, 'Delete a saved context')
            [CompletionResult]::new('import', 'import', [CompletionResultType]::ParameterValue, 'Create a context for the etcd on this Kubernetes node')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;context;add' {
            [CompletionResult]::new('--password-file', '--password-file', [CompletionResultType]::ParameterName, 'Read the password from the first line of this file')
            [CompletionResult]::new('--password-command', '--password-command', [CompletionResultType]::ParameterName, 'Read the password from the first line of this shell command''s output')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--store-password', '--store-password', [CompletionResultType]::ParameterName, 'Allow saving a password or token in plain text (file mode 0600)')
            [CompletionResult]::new('--use', '--use', [CompletionResultType]::ParameterName, 'Also make it the current context')
            [CompletionResult]::new('--force', '--force', [CompletionResultType]::ParameterName, 'Replace an existing context with the same name')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;context;use' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;context;list' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;context;show' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;context;remove' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;context;import' {
            [CompletionResult]::new('--name', '--name', [CompletionResultType]::ParameterName, 'Context name; defaults to the name of the distribution')
            [CompletionResult]::new('--root', '--root', [CompletionResultType]::ParameterName, 'Directory where the node''s file system is mounted')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, simple, ndjson, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, simple, ndjson, yaml)')
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--use', '--use', [CompletionResultType]::ParameterName, 'Also make it the current context')
            [CompletionResult]::new('--force', '--force', [CompletionResultType]::ParameterName, 'Replace an existing context with the same name')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;context;help' {
            [CompletionResult]::new('add', 'add', [CompletionResultType]::ParameterValue, 'Save the given connection flags under a name')
            [CompletionResult]::new('use', 'use', [CompletionResultType]::ParameterValue, 'Select the context that commands use by default')
            [CompletionResult]::new('list', 'list', [CompletionResultType]::ParameterValue, 'List the saved contexts')
            [CompletionResult]::new('show', 'show', [CompletionResultType]::ParameterValue, 'Show the settings of a context, by default the current one')
            [CompletionResult]::new('remove', 'remove', [CompletionResultType]::ParameterValue, 'Delete a saved context')
            [CompletionResult]::new('import', 'import', [CompletionResultType]::ParameterValue, 'Create a context for the etcd on this Kubernetes node')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;context;help;add' {
            break
        }
        'ekctl;context;help;use' {
            break
        }
        'ekctl;context;help;list' {
            break
        }
        'ekctl;context;help;show' {
            break
        }
        'ekctl;context;help;remove' {
            break
        }
        'ekctl;context;help;import' {
            break
        }
        'ekctl;context;help;help' {
            break
        }
        'ekctl;options' {
            [CompletionResult]::new('--endpoints', '--endpoints', [CompletionResultType]::ParameterName, 'Comma-separated client addresses')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, protobuf, simple, table)')
            [CompletionResult]::new('--dial-timeout', '--dial-timeout', [CompletionResultType]::ParameterName, 'Time limit for connecting and logging in')
            [CompletionResult]::new('--command-timeout', '--command-timeout', [CompletionResultType]::ParameterName, 'Time limit for a request')
            [CompletionResult]::new('--keepalive-time', '--keepalive-time', [CompletionResultType]::ParameterName, 'Idle time before the client pings the server')
            [CompletionResult]::new('--keepalive-timeout', '--keepalive-timeout', [CompletionResultType]::ParameterName, 'Time to wait for a ping reply before reconnecting')
            [CompletionResult]::new('--max-request-bytes', '--max-request-bytes', [CompletionResultType]::ParameterName, 'Largest request to send; 0 means 2 MiB')
            [CompletionResult]::new('--max-recv-bytes', '--max-recv-bytes', [CompletionResultType]::ParameterName, 'Largest response to accept; 0 means 2 GiB')
            [CompletionResult]::new('--insecure-transport', '--insecure-transport', [CompletionResultType]::ParameterName, 'Allow plaintext for endpoints without a scheme')
            [CompletionResult]::new('--insecure-discovery', '--insecure-discovery', [CompletionResultType]::ParameterName, 'Allow plaintext endpoints from SRV records')
            [CompletionResult]::new('--cert', '--cert', [CompletionResultType]::ParameterName, 'Client certificate file (PEM)')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Private key file for --cert (PEM)')
            [CompletionResult]::new('--cacert', '--cacert', [CompletionResultType]::ParameterName, 'File of CA certificates to trust (PEM)')
            [CompletionResult]::new('--auth-jwt-token', '--auth-jwt-token', [CompletionResultType]::ParameterName, 'Authenticate with this JWT instead of a password')
            [CompletionResult]::new('--user', '--user', [CompletionResultType]::ParameterName, 'Log in as NAME or NAME:PASSWORD; prompts for a missing password')
            [CompletionResult]::new('--password', '--password', [CompletionResultType]::ParameterName, 'Password for --user; the user name may then contain colons')
            [CompletionResult]::new('-d', '-d', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv', '--discovery-srv', [CompletionResultType]::ParameterName, 'Find the endpoints in the SRV records of this domain')
            [CompletionResult]::new('--discovery-srv-name', '--discovery-srv-name', [CompletionResultType]::ParameterName, 'SRV service suffix that selects one cluster in the domain')
            [CompletionResult]::new('--context', '--context', [CompletionResultType]::ParameterName, 'Use the connection settings saved under this name')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Send the command to these members of the cluster, by name or ID')
            [CompletionResult]::new('--debug', '--debug', [CompletionResultType]::ParameterName, 'Print the value of each global flag to stderr')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Print keys, values and IDs in hexadecimal')
            [CompletionResult]::new('--insecure-skip-tls-verify', '--insecure-skip-tls-verify', [CompletionResultType]::ParameterName, 'Trust any server certificate (unsafe)')
            [CompletionResult]::new('--wait-for-ready', '--wait-for-ready', [CompletionResultType]::ParameterName, 'Retry unreachable endpoints until --command-timeout')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekctl;help' {
            [CompletionResult]::new('get', 'get', [CompletionResultType]::ParameterValue, 'Read a key or a range of keys')
            [CompletionResult]::new('put', 'put', [CompletionResultType]::ParameterValue, 'Write a key')
            [CompletionResult]::new('del', 'del', [CompletionResultType]::ParameterValue, 'Delete a key or a range of keys')
            [CompletionResult]::new('txn', 'txn', [CompletionResultType]::ParameterValue, 'Compare keys, then run requests atomically')
            [CompletionResult]::new('compaction', 'compaction', [CompletionResultType]::ParameterValue, 'Discard the history before a revision')
            [CompletionResult]::new('alarm', 'alarm', [CompletionResultType]::ParameterValue, 'List or clear alarms')
            [CompletionResult]::new('defrag', 'defrag', [CompletionResultType]::ParameterValue, 'Release free space in members'' database files')
            [CompletionResult]::new('endpoint', 'endpoint', [CompletionResultType]::ParameterValue, 'Show the health, status or hash of each endpoint')
            [CompletionResult]::new('move-leader', 'move-leader', [CompletionResultType]::ParameterValue, 'Make another member the leader')
            [CompletionResult]::new('watch', 'watch', [CompletionResultType]::ParameterValue, 'Print changes to keys as they happen')
            [CompletionResult]::new('version', 'version', [CompletionResultType]::ParameterValue, 'Show the client and API versions')
            [CompletionResult]::new('lease', 'lease', [CompletionResultType]::ParameterValue, 'Manage leases, which make keys expire')
            [CompletionResult]::new('member', 'member', [CompletionResultType]::ParameterValue, 'List or change the members of the cluster')
            [CompletionResult]::new('snapshot', 'snapshot', [CompletionResultType]::ParameterValue, 'Back up a member''s database')
            [CompletionResult]::new('backup', 'backup', [CompletionResultType]::ParameterValue, 'Back up continuously, to a directory or S3')
            [CompletionResult]::new('make-mirror', 'make-mirror', [CompletionResultType]::ParameterValue, 'Copy keys to another cluster and keep them in sync')
            [CompletionResult]::new('lock', 'lock', [CompletionResultType]::ParameterValue, 'Hold a lock until interrupted, or while a command runs')
            [CompletionResult]::new('elect', 'elect', [CompletionResultType]::ParameterValue, 'Campaign in an election, or follow its leader')
            [CompletionResult]::new('auth', 'auth', [CompletionResultType]::ParameterValue, 'Turn authentication on or off')
            [CompletionResult]::new('user', 'user', [CompletionResultType]::ParameterValue, 'Manage users and their roles')
            [CompletionResult]::new('role', 'role', [CompletionResultType]::ParameterValue, 'Manage roles and their permissions')
            [CompletionResult]::new('check', 'check', [CompletionResultType]::ParameterValue, 'Test whether a cluster can handle a workload')
            [CompletionResult]::new('completion', 'completion', [CompletionResultType]::ParameterValue, 'Print a shell completion script')
            [CompletionResult]::new('downgrade', 'downgrade', [CompletionResultType]::ParameterValue, 'Prepare the cluster for the previous minor version')
            [CompletionResult]::new('bench', 'bench', [CompletionResultType]::ParameterValue, 'Measure throughput and latency under load')
            [CompletionResult]::new('tree', 'tree', [CompletionResultType]::ParameterValue, 'Show keys as a directory tree')
            [CompletionResult]::new('history', 'history', [CompletionResultType]::ParameterValue, 'Show every retained revision of a key')
            [CompletionResult]::new('grep', 'grep', [CompletionResultType]::ParameterValue, 'Search keys and decoded values')
            [CompletionResult]::new('diff', 'diff', [CompletionResultType]::ParameterValue, 'Compare the cluster with a backup or an earlier revision')
            [CompletionResult]::new('doctor', 'doctor', [CompletionResultType]::ParameterValue, 'Check the health of a cluster and suggest fixes')
            [CompletionResult]::new('top', 'top', [CompletionResultType]::ParameterValue, 'Show which keys use the most space or change most often')
            [CompletionResult]::new('export', 'export', [CompletionResultType]::ParameterValue, 'Write keys and their leases to a portable file')
            [CompletionResult]::new('import', 'import', [CompletionResultType]::ParameterValue, 'Load keys from an export file')
            [CompletionResult]::new('context', 'context', [CompletionResultType]::ParameterValue, 'Save connection settings and switch between clusters')
            [CompletionResult]::new('options', 'options', [CompletionResultType]::ParameterValue, 'List the flags that every command accepts')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekctl;help;get' {
            break
        }
        'ekctl;help;put' {
            break
        }
        'ekctl;help;del' {
            break
        }
        'ekctl;help;txn' {
            break
        }
        'ekctl;help;compaction' {
            break
        }
        'ekctl;help;alarm' {
            [CompletionResult]::new('disarm', 'disarm', [CompletionResultType]::ParameterValue, 'Clear every active alarm')
            [CompletionResult]::new('list', 'list', [CompletionResultType]::ParameterValue, 'Show the active alarms')
            break
        }
        'ekctl;help;alarm;disarm' {
            break
        }
        'ekctl;help;alarm;list' {
            break
        }
        'ekctl;help;defrag' {
            break
        }
        'ekctl;help;endpoint' {
            [CompletionResult]::new('health', 'health', [CompletionResultType]::ParameterValue, 'Test that each endpoint can reach a quorum and has no alarms')
            [CompletionResult]::new('status', 'status', [CompletionResultType]::ParameterValue, 'Show the version, database size and Raft state of each endpoint')
            [CompletionResult]::new('hashkv', 'hashkv', [CompletionResultType]::ParameterValue, 'Hash the key history on each endpoint, to compare members')
            break
        }
        'ekctl;help;endpoint;health' {
            break
        }
        'ekctl;help;endpoint;status' {
            break
        }
        'ekctl;help;endpoint;hashkv' {
            break
        }
        'ekctl;help;move-leader' {
            break
        }
        'ekctl;help;watch' {
            break
        }
        'ekctl;help;version' {
            break
        }
        'ekctl;help;lease' {
            [CompletionResult]::new('grant', 'grant', [CompletionResultType]::ParameterValue, 'Create a lease that expires after ttl seconds')
            [CompletionResult]::new('revoke', 'revoke', [CompletionResultType]::ParameterValue, 'End a lease and delete its keys')
            [CompletionResult]::new('timetolive', 'timetolive', [CompletionResultType]::ParameterValue, 'Show how long a lease has left')
            [CompletionResult]::new('list', 'list', [CompletionResultType]::ParameterValue, 'Print the ID of every lease')
            [CompletionResult]::new('keep-alive', 'keep-alive', [CompletionResultType]::ParameterValue, 'Renew a lease until interrupted')
            break
        }
        'ekctl;help;lease;grant' {
            break
        }
        'ekctl;help;lease;revoke' {
            break
        }
        'ekctl;help;lease;timetolive' {
            break
        }
        'ekctl;help;lease;list' {
            break
        }
        'ekctl;help;lease;keep-alive' {
            break
        }
        'ekctl;help;member' {
            [CompletionResult]::new('add', 'add', [CompletionResultType]::ParameterValue, 'Register a new member and print the settings to start it with')
            [CompletionResult]::new('remove', 'remove', [CompletionResultType]::ParameterValue, 'Take a member out of the cluster permanently')
            [CompletionResult]::new('update', 'update', [CompletionResultType]::ParameterValue, 'Change the peer URLs of a member')
            [CompletionResult]::new('list', 'list', [CompletionResultType]::ParameterValue, 'Show the members and their URLs')
            [CompletionResult]::new('promote', 'promote', [CompletionResultType]::ParameterValue, 'Turn a learner into a voting member')
            break
        }
        'ekctl;help;member;add' {
            break
        }
        'ekctl;help;member;remove' {
            break
        }
        'ekctl;help;member;update' {
            break
        }
        'ekctl;help;member;list' {
            break
        }
        'ekctl;help;member;promote' {
            break
        }
        'ekctl;help;snapshot' {
            [CompletionResult]::new('save', 'save', [CompletionResultType]::ParameterValue, 'Download a member''s database and verify its hash')
            [CompletionResult]::new('status', 'status', [CompletionResultType]::ParameterValue, 'See `ekutl snapshot status`')
            [CompletionResult]::new('restore', 'restore', [CompletionResultType]::ParameterValue, 'See `ekutl snapshot restore`')
            break
        }
        'ekctl;help;snapshot;save' {
            break
        }
        'ekctl;help;snapshot;status' {
            break
        }
        'ekctl;help;snapshot;restore' {
            break
        }
        'ekctl;help;backup' {
            [CompletionResult]::new('run', 'run', [CompletionResultType]::ParameterValue, 'Save a snapshot, and then store every change')
            break
        }
        'ekctl;help;backup;run' {
            break
        }
        'ekctl;help;make-mirror' {
            break
        }
        'ekctl;help;lock' {
            break
        }
        'ekctl;help;elect' {
            break
        }
        'ekctl;help;auth' {
            [CompletionResult]::new('status', 'status', [CompletionResultType]::ParameterValue, 'Show whether authentication is on')
            [CompletionResult]::new('enable', 'enable', [CompletionResultType]::ParameterValue, 'Require clients to log in; the root user must exist')
            [CompletionResult]::new('disable', 'disable', [CompletionResultType]::ParameterValue, 'Give every client full access without logging in')
            break
        }
        'ekctl;help;auth;status' {
            break
        }
        'ekctl;help;auth;enable' {
            break
        }
        'ekctl;help;auth;disable' {
            break
        }
        'ekctl;help;user' {
            [CompletionResult]::new('add', 'add', [CompletionResultType]::ParameterValue, 'Create a user')
            [CompletionResult]::new('delete', 'delete', [CompletionResultType]::ParameterValue, 'Remove a user account')
            [CompletionResult]::new('get', 'get', [CompletionResultType]::ParameterValue, 'Show the roles of a user')
            [CompletionResult]::new('list', 'list', [CompletionResultType]::ParameterValue, 'Print the user names')
            [CompletionResult]::new('passwd', 'passwd', [CompletionResultType]::ParameterValue, 'Set a new password for a user')
            [CompletionResult]::new('grant-role', 'grant-role', [CompletionResultType]::ParameterValue, 'Assign a role to a user')
            [CompletionResult]::new('revoke-role', 'revoke-role', [CompletionResultType]::ParameterValue, 'Take a role away from a user')
            break
        }
        'ekctl;help;user;add' {
            break
        }
        'ekctl;help;user;delete' {
            break
        }
        'ekctl;help;user;get' {
            break
        }
        'ekctl;help;user;list' {
            break
        }
        'ekctl;help;user;passwd' {
            break
        }
        'ekctl;help;user;grant-role' {
            break
        }
        'ekctl;help;user;revoke-role' {
            break
        }
        'ekctl;help;role' {
            [CompletionResult]::new('add', 'add', [CompletionResultType]::ParameterValue, 'Create a role with no permissions')
            [CompletionResult]::new('delete', 'delete', [CompletionResultType]::ParameterValue, 'Delete a role and remove it from its users')
            [CompletionResult]::new('get', 'get', [CompletionResultType]::ParameterValue, 'Show the permissions of a role')
            [CompletionResult]::new('list', 'list', [CompletionResultType]::ParameterValue, 'Print the role names')
            [CompletionResult]::new('grant-permission', 'grant-permission', [CompletionResultType]::ParameterValue, 'Give a role read, write or readwrite access to keys')
            [CompletionResult]::new('revoke-permission', 'revoke-permission', [CompletionResultType]::ParameterValue, 'Remove a role''s access to keys')
            break
        }
        'ekctl;help;role;add' {
            break
        }
        'ekctl;help;role;delete' {
            break
        }
        'ekctl;help;role;get' {
            break
        }
        'ekctl;help;role;list' {
            break
        }
        'ekctl;help;role;grant-permission' {
            break
        }
        'ekctl;help;role;revoke-permission' {
            break
        }
        'ekctl;help;check' {
            [CompletionResult]::new('perf', 'perf', [CompletionResultType]::ParameterValue, 'Write keys for 60 seconds and grade throughput and latency')
            [CompletionResult]::new('datascale', 'datascale', [CompletionResultType]::ParameterValue, 'Write many keys and report the memory growth of the first endpoint')
            [CompletionResult]::new('disk', 'disk', [CompletionResultType]::ParameterValue, 'Test whether a local disk syncs fast enough for the WAL')
            break
        }
        'ekctl;help;check;perf' {
            break
        }
        'ekctl;help;check;datascale' {
            break
        }
        'ekctl;help;check;disk' {
            break
        }
        'ekctl;help;completion' {
            break
        }
        'ekctl;help;downgrade' {
            [CompletionResult]::new('validate', 'validate', [CompletionResultType]::ParameterValue, 'Check whether the cluster can move to a version')
            [CompletionResult]::new('enable', 'enable', [CompletionResultType]::ParameterValue, 'Lower the cluster version, so that members can run the older release')
            [CompletionResult]::new('cancel', 'cancel', [CompletionResultType]::ParameterValue, 'Abandon a downgrade that is in progress')
            break
        }
        'ekctl;help;downgrade;validate' {
            break
        }
        'ekctl;help;downgrade;enable' {
            break
        }
        'ekctl;help;downgrade;cancel' {
            break
        }
        'ekctl;help;bench' {
            [CompletionResult]::new('put', 'put', [CompletionResultType]::ParameterValue, 'Measure writes of random or sequential keys')
            [CompletionResult]::new('range', 'range', [CompletionResultType]::ParameterValue, 'Measure reads of a key, range or prefix')
            [CompletionResult]::new('txn-put', 'txn-put', [CompletionResultType]::ParameterValue, 'Measure transactions of one or more writes')
            [CompletionResult]::new('txn-mixed', 'txn-mixed', [CompletionResultType]::ParameterValue, 'Measure a mix of read and write transactions')
            [CompletionResult]::new('watch', 'watch', [CompletionResultType]::ParameterValue, 'Measure watch creation and event delivery')
            [CompletionResult]::new('watch-latency', 'watch-latency', [CompletionResultType]::ParameterValue, 'Measure the delay between a write and its watch events')
            [CompletionResult]::new('lease-keepalive', 'lease-keepalive', [CompletionResultType]::ParameterValue, 'Measure lease renewals, with one lease per client')
            [CompletionResult]::new('stm', 'stm', [CompletionResultType]::ParameterValue, 'Measure read-modify-write transactions that retry on conflict')
            break
        }
        'ekctl;help;bench;put' {
            break
        }
        'ekctl;help;bench;range' {
            break
        }
        'ekctl;help;bench;txn-put' {
            break
        }
        'ekctl;help;bench;txn-mixed' {
            break
        }
        'ekctl;help;bench;watch' {
            break
        }
        'ekctl;help;bench;watch-latency' {
            break
        }
        'ekctl;help;bench;lease-keepalive' {
            break
        }
        'ekctl;help;bench;stm' {
            break
        }
        'ekctl;help;tree' {
            break
        }
        'ekctl;help;history' {
            break
        }
        'ekctl;help;grep' {
            break
        }
        'ekctl;help;diff' {
            break
        }
        'ekctl;help;doctor' {
            break
        }
        'ekctl;help;top' {
            break
        }
        'ekctl;help;export' {
            break
        }
        'ekctl;help;import' {
            break
        }
        'ekctl;help;context' {
            [CompletionResult]::new('add', 'add', [CompletionResultType]::ParameterValue, 'Save the given connection flags under a name')
            [CompletionResult]::new('use', 'use', [CompletionResultType]::ParameterValue, 'Select the context that commands use by default')
            [CompletionResult]::new('list', 'list', [CompletionResultType]::ParameterValue, 'List the saved contexts')
            [CompletionResult]::new('show', 'show', [CompletionResultType]::ParameterValue, 'Show the settings of a context, by default the current one')
            [CompletionResult]::new('remove', 'remove', [CompletionResultType]::ParameterValue, 'Delete a saved context')
            [CompletionResult]::new('import', 'import', [CompletionResultType]::ParameterValue, 'Create a context for the etcd on this Kubernetes node')
            break
        }
        'ekctl;help;context;add' {
            break
        }
        'ekctl;help;context;use' {
            break
        }
        'ekctl;help;context;list' {
            break
        }
        'ekctl;help;context;show' {
            break
        }
        'ekctl;help;context;remove' {
            break
        }
        'ekctl;help;context;import' {
            break
        }
        'ekctl;help;options' {
            break
        }
        'ekctl;help;help' {
            break
        }
    })

    $completions.Where{ $_.CompletionText -like "$wordToComplete*" } |
        Sort-Object -Property ListItemText
}
