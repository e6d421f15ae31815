
using namespace System.Management.Automation
using namespace System.Management.Automation.Language

Register-ArgumentCompleter -Native -CommandName 'ekutl' -ScriptBlock {
    param($wordToComplete, $commandAst, $cursorPosition)

    $commandElements = $commandAst.CommandElements
    $command = @(
        'ekutl'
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
        'ekutl' {
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'How long to wait for the database lock; 0 waits forever')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format: fields, json, protobuf, simple or table')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format: fields, json, protobuf, simple or table')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('-V', '-V ', [CompletionResultType]::ParameterName, 'Print version')
            [CompletionResult]::new('--version', '--version', [CompletionResultType]::ParameterName, 'Print version')
            [CompletionResult]::new('snapshot', 'snapshot', [CompletionResultType]::ParameterValue, 'Show the status of a snapshot, or restore it')
            [CompletionResult]::new('backup', 'backup', [CompletionResultType]::ParameterValue, 'List, restore, verify or prune a continuous backup')
            [CompletionResult]::new('defrag', 'defrag', [CompletionResultType]::ParameterValue, 'Shrink the database of a stopped member by removing free pages')
            [CompletionResult]::new('hashkv', 'hashkv', [CompletionResultType]::ParameterValue, 'Compute the key history hash that members use to compare their data')
            [CompletionResult]::new('migrate', 'migrate', [CompletionResultType]::ParameterValue, 'Change the storage version of a stopped member')
            [CompletionResult]::new('members', 'members', [CompletionResultType]::ParameterValue, 'Compare the membership in the database, the .snap file and the WAL')
            [CompletionResult]::new('snap', 'snap', [CompletionResultType]::ParameterValue, 'Print a raft .snap file, or list those of a data directory')
            [CompletionResult]::new('verify', 'verify', [CompletionResultType]::ParameterValue, 'Check a snapshot, data directory, .wal or .snap file for damage')
            [CompletionResult]::new('get', 'get', [CompletionResultType]::ParameterValue, 'Read keys from a snapshot or data directory')
            [CompletionResult]::new('tree', 'tree', [CompletionResultType]::ParameterValue, 'Show keys as a directory tree')
            [CompletionResult]::new('grep', 'grep', [CompletionResultType]::ParameterValue, 'Search keys and decoded values')
            [CompletionResult]::new('top', 'top', [CompletionResultType]::ParameterValue, 'Show what fills a database, and what compaction and defragmentation would free')
            [CompletionResult]::new('churn', 'churn', [CompletionResultType]::ParameterValue, 'Count the writes in a WAL by prefix and by key')
            [CompletionResult]::new('history', 'history', [CompletionResultType]::ParameterValue, 'Show every stored revision of a key')
            [CompletionResult]::new('diff', 'diff', [CompletionResultType]::ParameterValue, 'Compare two snapshots, members or revisions')
            [CompletionResult]::new('export', 'export', [CompletionResultType]::ParameterValue, 'Write keys and their leases as NDJSON for `ekctl import`')
            [CompletionResult]::new('report', 'report', [CompletionResultType]::ParameterValue, 'Write a self-contained HTML report about a database')
            [CompletionResult]::new('doctor', 'doctor', [CompletionResultType]::ParameterValue, 'Explain why etcd does not start, and what to do about it')
            [CompletionResult]::new('salvage', 'salvage', [CompletionResultType]::ParameterValue, 'Recover the keys of a damaged directory or file into a new snapshot')
            [CompletionResult]::new('auth', 'auth', [CompletionResultType]::ParameterValue, 'List users and roles, or reset the root password, without a server')
            [CompletionResult]::new('version', 'version', [CompletionResultType]::ParameterValue, 'Show the tool and API versions')
            [CompletionResult]::new('completion', 'completion', [CompletionResultType]::ParameterValue, 'Print a tab completion script for a shell')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekutl;snapshot' {
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'How long to wait for the database lock; 0 waits forever')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format: fields, json, protobuf, simple or table')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format: fields, json, protobuf, simple or table')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('restore', 'restore', [CompletionResultType]::ParameterValue, 'Create the data directory of a new cluster from a backup')
            [CompletionResult]::new('status', 'status', [CompletionResultType]::ParameterValue, 'Show the hash, revision, key count and size of a snapshot')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekutl;snapshot;restore' {
            [CompletionResult]::new('--bump-revision', '--bump-revision', [CompletionResultType]::ParameterName, 'Raise the restored revision by this amount')
            [CompletionResult]::new('--data-dir', '--data-dir', [CompletionResultType]::ParameterName, 'Data directory to create (default NAME.etcd)')
            [CompletionResult]::new('--initial-advertise-peer-urls', '--initial-advertise-peer-urls', [CompletionResultType]::ParameterName, 'Comma-separated peer URLs of this member')
            [CompletionResult]::new('--initial-cluster', '--initial-cluster', [CompletionResultType]::ParameterName, 'All members of the new cluster, as name=URL pairs')
            [CompletionResult]::new('--initial-cluster-token', '--initial-cluster-token', [CompletionResultType]::ParameterName, 'Token from which the new cluster and member IDs are derived')
            [CompletionResult]::new('--initial-memory-map-size', '--initial-memory-map-size', [CompletionResultType]::ParameterName, 'Accepted for compatibility and ignored')
            [CompletionResult]::new('--name', '--name', [CompletionResultType]::ParameterName, 'Name of this member in --initial-cluster')
            [CompletionResult]::new('--wal-dir', '--wal-dir', [CompletionResultType]::ParameterName, 'Create the WAL here instead of in the data directory')
            [CompletionResult]::new('--member', '--member', [CompletionResultType]::ParameterName, 'Restore all of these members at once, as name=URL pairs')
            [CompletionResult]::new('--out', '--out', [CompletionResultType]::ParameterName, 'Directory that receives one data directory per --member')
            [CompletionResult]::new('--source-wal-dir', '--source-wal-dir', [CompletionResultType]::ParameterName, 'WAL directory of the input, if it is outside the input''s data directory')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'No effect on this command')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'No effect on this command')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'No effect on this command')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--mark-compacted', '--mark-compacted', [CompletionResultType]::ParameterName, 'Treat all earlier revisions as compacted; use with --bump-revision')
            [CompletionResult]::new('--skip-hash-check', '--skip-hash-check', [CompletionResultType]::ParameterName, 'Accept a file whose SHA-256 is missing or wrong')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;snapshot;status' {
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, simple, table)')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;snapshot;help' {
            [CompletionResult]::new('restore', 'restore', [CompletionResultType]::ParameterValue, 'Create the data directory of a new cluster from a backup')
            [CompletionResult]::new('status', 'status', [CompletionResultType]::ParameterValue, 'Show the hash, revision, key count and size of a snapshot')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekutl;snapshot;help;restore' {
            break
        }
        'ekutl;snapshot;help;status' {
            break
        }
        'ekutl;snapshot;help;help' {
            break
        }
        'ekutl;backup' {
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'How long to wait for the database lock; 0 waits forever')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format: fields, json, protobuf, simple or table')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format: fields, json, protobuf, simple or table')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('list', 'list', [CompletionResultType]::ParameterValue, 'Show the revisions and times that can be restored')
            [CompletionResult]::new('restore', 'restore', [CompletionResultType]::ParameterValue, 'Write a snapshot of any recorded revision or time')
            [CompletionResult]::new('verify', 'verify', [CompletionResultType]::ParameterValue, 'Replay the backup, and compare it with hashes from the server')
            [CompletionResult]::new('prune', 'prune', [CompletionResultType]::ParameterValue, 'Remove old snapshots and their changes')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekutl;backup;list' {
            [CompletionResult]::new('--max-age', '--max-age', [CompletionResultType]::ParameterName, 'Exit with code 1 unless the backup was up to date this recently')
            [CompletionResult]::new('--chain', '--chain', [CompletionResultType]::ParameterName, 'Use only the chain with this name or number')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'No effect on this command')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, simple, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, simple, yaml)')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;backup;restore' {
            [CompletionResult]::new('--out', '--out', [CompletionResultType]::ParameterName, 'Snapshot file to create')
            [CompletionResult]::new('--to-rev', '--to-rev', [CompletionResultType]::ParameterName, 'Restore this revision')
            [CompletionResult]::new('--to-time', '--to-time', [CompletionResultType]::ParameterName, 'Restore the last revision by this time: RFC 3339, or an age such as "2m ago"')
            [CompletionResult]::new('--min-lease-ttl', '--min-lease-ttl', [CompletionResultType]::ParameterName, 'Raise shorter lease TTLs to this, so that their keys do not expire soon after the start')
            [CompletionResult]::new('--chain', '--chain', [CompletionResultType]::ParameterName, 'Use only the chain with this name or number')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'No effect on this command')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, simple, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, simple, yaml)')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;backup;verify' {
            [CompletionResult]::new('--chain', '--chain', [CompletionResultType]::ParameterName, 'Use only the chain with this name or number')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'No effect on this command')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, simple, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, simple, yaml)')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;backup;prune' {
            [CompletionResult]::new('--keep', '--keep', [CompletionResultType]::ParameterName, 'Keep this many of the newest chains')
            [CompletionResult]::new('--keep-for', '--keep-for', [CompletionResultType]::ParameterName, 'Keep what is needed to restore this far back, such as 7d')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'No effect on this command')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, simple, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, simple, yaml)')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--dry-run', '--dry-run', [CompletionResultType]::ParameterName, 'Only show what would be removed')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;backup;help' {
            [CompletionResult]::new('list', 'list', [CompletionResultType]::ParameterValue, 'Show the revisions and times that can be restored')
            [CompletionResult]::new('restore', 'restore', [CompletionResultType]::ParameterValue, 'Write a snapshot of any recorded revision or time')
            [CompletionResult]::new('verify', 'verify', [CompletionResultType]::ParameterValue, 'Replay the backup, and compare it with hashes from the server')
            [CompletionResult]::new('prune', 'prune', [CompletionResultType]::ParameterValue, 'Remove old snapshots and their changes')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekutl;backup;help;list' {
            break
        }
        'ekutl;backup;help;restore' {
            break
        }
        'ekutl;backup;help;verify' {
            break
        }
        'ekutl;backup;help;prune' {
            break
        }
        'ekutl;backup;help;help' {
            break
        }
        'ekutl;defrag' {
            [CompletionResult]::new('--data-dir', '--data-dir', [CompletionResultType]::ParameterName, 'Data directory of a stopped member')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'No effect on this command')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'No effect on this command')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'How long to wait for the database lock; 0 waits forever')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;hashkv' {
            [CompletionResult]::new('--rev', '--rev', [CompletionResultType]::ParameterName, 'Hash the history up to this revision instead of the latest')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, simple, table)')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;migrate' {
            [CompletionResult]::new('--data-dir', '--data-dir', [CompletionResultType]::ParameterName, 'Data directory of a stopped member')
            [CompletionResult]::new('--target-version', '--target-version', [CompletionResultType]::ParameterName, 'Storage version to convert to, such as 3.6; the oldest is 3.5')
            [CompletionResult]::new('--wal-dir', '--wal-dir', [CompletionResultType]::ParameterName, 'WAL directory, if it is outside the data directory')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'No effect on this command')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'No effect on this command')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'How long to wait for the database lock; 0 waits forever')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--force', '--force', [CompletionResultType]::ParameterName, 'Set the version even if the data is not compatible with it')
            [CompletionResult]::new('--dry-run', '--dry-run', [CompletionResultType]::ParameterName, 'Show the steps and what blocks them, without changing anything')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;members' {
            [CompletionResult]::new('--wal-dir', '--wal-dir', [CompletionResultType]::ParameterName, 'WAL directory, if it is outside the data directory')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, simple, table)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, simple, table)')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;snap' {
            [CompletionResult]::new('--wal-dir', '--wal-dir', [CompletionResultType]::ParameterName, 'WAL directory, if it is outside the data directory')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, simple)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, simple)')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--data', '--data', [CompletionResultType]::ParameterName, 'Print only the raw payload, which is the v2 store as JSON')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;verify' {
            [CompletionResult]::new('--as', '--as', [CompletionResultType]::ParameterName, 'Override file type detection: db or snapshot')
            [CompletionResult]::new('--wal-dir', '--wal-dir', [CompletionResultType]::ParameterName, 'WAL directory, if it is outside the data directory')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, simple)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, simple)')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--all', '--all', [CompletionResultType]::ParameterName, 'Print all findings instead of the first 200')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;get' {
            [CompletionResult]::new('--order', '--order', [CompletionResultType]::ParameterName, 'Sort direction: ASCEND or DESCEND')
            [CompletionResult]::new('--sort-by', '--sort-by', [CompletionResultType]::ParameterName, 'Field to sort by: CREATE, KEY, MODIFY, VALUE or VERSION')
            [CompletionResult]::new('--limit', '--limit', [CompletionResultType]::ParameterName, 'Print at most this many keys')
            [CompletionResult]::new('--rev', '--rev', [CompletionResultType]::ParameterName, 'Read at this revision instead of the latest')
            [CompletionResult]::new('--min-create-rev', '--min-create-rev', [CompletionResultType]::ParameterName, 'Skip keys created before this revision')
            [CompletionResult]::new('--max-create-rev', '--max-create-rev', [CompletionResultType]::ParameterName, 'Skip keys created after this revision')
            [CompletionResult]::new('--min-mod-rev', '--min-mod-rev', [CompletionResultType]::ParameterName, 'Skip keys last changed before this revision')
            [CompletionResult]::new('--max-mod-rev', '--max-mod-rev', [CompletionResultType]::ParameterName, 'Skip keys last changed after this revision')
            [CompletionResult]::new('--wal-dir', '--wal-dir', [CompletionResultType]::ParameterName, 'WAL directory, if it is outside the data directory')
            [CompletionResult]::new('--encryption-config', '--encryption-config', [CompletionResultType]::ParameterName, 'Decrypt Kubernetes objects with the keys in this EncryptionConfiguration')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (fields, json, k8s-json, k8s-yaml, ndjson, protobuf, raw, simple, table, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (fields, json, k8s-json, k8s-yaml, ndjson, protobuf, raw, simple, table, yaml)')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--prefix', '--prefix', [CompletionResultType]::ParameterName, 'Match every key that starts with the given key')
            [CompletionResult]::new('--from-key', '--from-key', [CompletionResultType]::ParameterName, 'Match the given key and every key after it')
            [CompletionResult]::new('--keys-only', '--keys-only', [CompletionResultType]::ParameterName, 'Omit the values')
            [CompletionResult]::new('--count-only', '--count-only', [CompletionResultType]::ParameterName, 'Print the number of matching keys')
            [CompletionResult]::new('--print-value-only', '--print-value-only', [CompletionResultType]::ParameterName, 'Print each value and a newline; -w raw prints the exact bytes')
            [CompletionResult]::new('--hex', '--hex', [CompletionResultType]::ParameterName, 'Show keys and values in hexadecimal')
            [CompletionResult]::new('--replay', '--replay', [CompletionResultType]::ParameterName, 'Apply the data directory''s WAL in memory first')
            [CompletionResult]::new('--deleted', '--deleted', [CompletionResultType]::ParameterName, 'Show deleted keys with their last value')
            [CompletionResult]::new('--from-wal', '--from-wal', [CompletionResultType]::ParameterName, 'With --deleted, also search the WAL for values that were compacted')
            [CompletionResult]::new('--show-secrets', '--show-secrets', [CompletionResultType]::ParameterName, 'Show the data of decoded Kubernetes Secrets instead of masking it')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;tree' {
            [CompletionResult]::new('--depth', '--depth', [CompletionResultType]::ParameterName, 'Number of levels to show; 0 means all')
            [CompletionResult]::new('--delimiter', '--delimiter', [CompletionResultType]::ParameterName, 'Separator between the levels of a key')
            [CompletionResult]::new('--rev', '--rev', [CompletionResultType]::ParameterName, 'Read as of this revision')
            [CompletionResult]::new('--prefix', '--prefix', [CompletionResultType]::ParameterName, 'Select the keys with this prefix (repeatable)')
            [CompletionResult]::new('--exact-key', '--exact-key', [CompletionResultType]::ParameterName, 'Select this key (repeatable)')
            [CompletionResult]::new('--namespace', '--namespace', [CompletionResultType]::ParameterName, 'Select a Kubernetes namespace and its objects (repeatable)')
            [CompletionResult]::new('--resource', '--resource', [CompletionResultType]::ParameterName, 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)')
            [CompletionResult]::new('--k8s-root', '--k8s-root', [CompletionResultType]::ParameterName, 'The API server''s --etcd-prefix, if it is not /registry (repeatable)')
            [CompletionResult]::new('--wal-dir', '--wal-dir', [CompletionResultType]::ParameterName, 'WAL directory, if it is outside the data directory')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, ndjson, simple, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, ndjson, simple, yaml)')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--count', '--count', [CompletionResultType]::ParameterName, 'Show the number of keys under each entry')
            [CompletionResult]::new('--replay', '--replay', [CompletionResultType]::ParameterName, 'Apply the data directory''s WAL in memory first, to include the latest writes')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;grep' {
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
            [CompletionResult]::new('--wal-dir', '--wal-dir', [CompletionResultType]::ParameterName, 'WAL directory, if it is outside the data directory')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, ndjson, simple, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, ndjson, simple, yaml)')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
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
            [CompletionResult]::new('--replay', '--replay', [CompletionResultType]::ParameterName, 'Apply the data directory''s WAL in memory first, to include the latest writes')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;top' {
            [CompletionResult]::new('--by', '--by', [CompletionResultType]::ParameterName, 'Group keys by prefix, or by Kubernetes resource or namespace')
            [CompletionResult]::new('--prefix', '--prefix', [CompletionResultType]::ParameterName, 'Select the keys with this prefix (repeatable)')
            [CompletionResult]::new('--exact-key', '--exact-key', [CompletionResultType]::ParameterName, 'Select this key (repeatable)')
            [CompletionResult]::new('--namespace', '--namespace', [CompletionResultType]::ParameterName, 'Select a Kubernetes namespace and its objects (repeatable)')
            [CompletionResult]::new('--resource', '--resource', [CompletionResultType]::ParameterName, 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)')
            [CompletionResult]::new('--k8s-root', '--k8s-root', [CompletionResultType]::ParameterName, 'The API server''s --etcd-prefix, if it is not /registry (repeatable)')
            [CompletionResult]::new('--depth', '--depth', [CompletionResultType]::ParameterName, 'Number of key segments in a group (default: 2, or 1 after --prefix)')
            [CompletionResult]::new('--delimiter', '--delimiter', [CompletionResultType]::ParameterName, 'Character that separates key segments')
            [CompletionResult]::new('--limit', '--limit', [CompletionResultType]::ParameterName, 'Maximum rows in each table, or 0 for all')
            [CompletionResult]::new('--wal-dir', '--wal-dir', [CompletionResultType]::ParameterName, 'WAL directory, if it is outside the data directory')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, ndjson, simple, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, ndjson, simple, yaml)')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--replay', '--replay', [CompletionResultType]::ParameterName, 'Apply the data directory''s WAL in memory first, to include the latest writes')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;churn' {
            [CompletionResult]::new('--by', '--by', [CompletionResultType]::ParameterName, 'Group keys by prefix, or by Kubernetes resource or namespace')
            [CompletionResult]::new('--prefix', '--prefix', [CompletionResultType]::ParameterName, 'Select the keys with this prefix (repeatable)')
            [CompletionResult]::new('--exact-key', '--exact-key', [CompletionResultType]::ParameterName, 'Select this key (repeatable)')
            [CompletionResult]::new('--namespace', '--namespace', [CompletionResultType]::ParameterName, 'Select a Kubernetes namespace and its objects (repeatable)')
            [CompletionResult]::new('--resource', '--resource', [CompletionResultType]::ParameterName, 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)')
            [CompletionResult]::new('--k8s-root', '--k8s-root', [CompletionResultType]::ParameterName, 'The API server''s --etcd-prefix, if it is not /registry (repeatable)')
            [CompletionResult]::new('--depth', '--depth', [CompletionResultType]::ParameterName, 'Number of key segments in a group (default: 2, or 1 after --prefix)')
            [CompletionResult]::new('--delimiter', '--delimiter', [CompletionResultType]::ParameterName, 'Character that separates key segments')
            [CompletionResult]::new('--limit', '--limit', [CompletionResultType]::ParameterName, 'Maximum rows in each table, or 0 for all')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, ndjson, simple, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, ndjson, simple, yaml)')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;history' {
            [CompletionResult]::new('--prefix', '--prefix', [CompletionResultType]::ParameterName, 'Select the keys with this prefix (repeatable)')
            [CompletionResult]::new('--exact-key', '--exact-key', [CompletionResultType]::ParameterName, 'Select this key (repeatable)')
            [CompletionResult]::new('--namespace', '--namespace', [CompletionResultType]::ParameterName, 'Select a Kubernetes namespace and its objects (repeatable)')
            [CompletionResult]::new('--resource', '--resource', [CompletionResultType]::ParameterName, 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)')
            [CompletionResult]::new('--k8s-root', '--k8s-root', [CompletionResultType]::ParameterName, 'The API server''s --etcd-prefix, if it is not /registry (repeatable)')
            [CompletionResult]::new('--encryption-config', '--encryption-config', [CompletionResultType]::ParameterName, 'Decrypt Kubernetes objects with the keys in this EncryptionConfiguration')
            [CompletionResult]::new('--wal-dir', '--wal-dir', [CompletionResultType]::ParameterName, 'WAL directory, if it is outside the data directory')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, k8s-json, k8s-yaml, ndjson, simple, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, k8s-json, k8s-yaml, ndjson, simple, yaml)')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--diff', '--diff', [CompletionResultType]::ParameterName, 'Show what changed from each revision to the next')
            [CompletionResult]::new('--decode', '--decode', [CompletionResultType]::ParameterName, 'Decode Kubernetes objects and escape binary values, even when ekctl writes to a pipe')
            [CompletionResult]::new('--show-secrets', '--show-secrets', [CompletionResultType]::ParameterName, 'Show the data of decoded Kubernetes Secrets instead of masking it')
            [CompletionResult]::new('--from-wal', '--from-wal', [CompletionResultType]::ParameterName, 'Also search the WAL for changes that were compacted')
            [CompletionResult]::new('--replay', '--replay', [CompletionResultType]::ParameterName, 'Apply the data directory''s WAL in memory first, to include the latest writes')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;diff' {
            [CompletionResult]::new('--rev-a', '--rev-a', [CompletionResultType]::ParameterName, 'Read A at this revision')
            [CompletionResult]::new('--rev-b', '--rev-b', [CompletionResultType]::ParameterName, 'Read B at this revision')
            [CompletionResult]::new('--prefix', '--prefix', [CompletionResultType]::ParameterName, 'Select the keys with this prefix (repeatable)')
            [CompletionResult]::new('--exact-key', '--exact-key', [CompletionResultType]::ParameterName, 'Select this key (repeatable)')
            [CompletionResult]::new('--namespace', '--namespace', [CompletionResultType]::ParameterName, 'Select a Kubernetes namespace and its objects (repeatable)')
            [CompletionResult]::new('--resource', '--resource', [CompletionResultType]::ParameterName, 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)')
            [CompletionResult]::new('--k8s-root', '--k8s-root', [CompletionResultType]::ParameterName, 'The API server''s --etcd-prefix, if it is not /registry (repeatable)')
            [CompletionResult]::new('--encryption-config', '--encryption-config', [CompletionResultType]::ParameterName, 'Decrypt Kubernetes objects with the keys in this EncryptionConfiguration')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, ndjson, simple, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, ndjson, simple, yaml)')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--strict', '--strict', [CompletionResultType]::ParameterName, 'Also require equal revisions and versions, and the same history in two files')
            [CompletionResult]::new('--values', '--values', [CompletionResultType]::ParameterName, 'Show how each value changed, with Kubernetes objects decoded')
            [CompletionResult]::new('--summary', '--summary', [CompletionResultType]::ParameterName, 'Print the totals without listing the keys')
            [CompletionResult]::new('--show-secrets', '--show-secrets', [CompletionResultType]::ParameterName, 'Show the data of decoded Kubernetes Secrets instead of masking it')
            [CompletionResult]::new('--replay', '--replay', [CompletionResultType]::ParameterName, 'Apply the WAL of each data directory in memory first')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;export' {
            [CompletionResult]::new('--prefix', '--prefix', [CompletionResultType]::ParameterName, 'Select the keys with this prefix (repeatable)')
            [CompletionResult]::new('--exact-key', '--exact-key', [CompletionResultType]::ParameterName, 'Select this key (repeatable)')
            [CompletionResult]::new('--namespace', '--namespace', [CompletionResultType]::ParameterName, 'Select a Kubernetes namespace and its objects (repeatable)')
            [CompletionResult]::new('--resource', '--resource', [CompletionResultType]::ParameterName, 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)')
            [CompletionResult]::new('--k8s-root', '--k8s-root', [CompletionResultType]::ParameterName, 'The API server''s --etcd-prefix, if it is not /registry (repeatable)')
            [CompletionResult]::new('--rev', '--rev', [CompletionResultType]::ParameterName, 'Export the keys as they were at this revision')
            [CompletionResult]::new('--encryption-config', '--encryption-config', [CompletionResultType]::ParameterName, 'With --deleted, check encrypted Kubernetes objects with this EncryptionConfiguration')
            [CompletionResult]::new('--out', '--out', [CompletionResultType]::ParameterName, 'Write to this file instead of stdout')
            [CompletionResult]::new('--wal-dir', '--wal-dir', [CompletionResultType]::ParameterName, 'WAL directory, if it is outside the data directory')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, ndjson, simple, yaml)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, ndjson, simple, yaml)')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--deleted', '--deleted', [CompletionResultType]::ParameterName, 'Export each deleted key as it was before its deletion began, instead of the live keys')
            [CompletionResult]::new('--strict', '--strict', [CompletionResultType]::ParameterName, 'Fail if no key matches, or if an --exact-key is missing')
            [CompletionResult]::new('--from-wal', '--from-wal', [CompletionResultType]::ParameterName, 'With --deleted, also search the WAL for values that were compacted')
            [CompletionResult]::new('--replay', '--replay', [CompletionResultType]::ParameterName, 'Apply the data directory''s WAL in memory first, to include the latest writes')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;report' {
            [CompletionResult]::new('--out', '--out', [CompletionResultType]::ParameterName, 'File to write, or - for stdout')
            [CompletionResult]::new('--delimiter', '--delimiter', [CompletionResultType]::ParameterName, 'Character that separates key segments in the treemap')
            [CompletionResult]::new('--wal-dir', '--wal-dir', [CompletionResultType]::ParameterName, 'WAL directory to verify, if it is outside the data directory')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, simple)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, simple)')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;doctor' {
            [CompletionResult]::new('--etcd-version', '--etcd-version', [CompletionResultType]::ParameterName, 'etcd version to check for, 3.4 to 3.7 (default: the version that wrote the data)')
            [CompletionResult]::new('--wal-dir', '--wal-dir', [CompletionResultType]::ParameterName, 'WAL directory, if it is outside the data directory')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, simple)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, simple)')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--quorum-lost', '--quorum-lost', [CompletionResultType]::ParameterName, 'Print the steps that rebuild the cluster from these data directories alone')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;salvage' {
            [CompletionResult]::new('--out', '--out', [CompletionResultType]::ParameterName, 'Snapshot file to create (required)')
            [CompletionResult]::new('--base', '--base', [CompletionResultType]::ParameterName, 'Add an older backup or another member''s data (repeatable)')
            [CompletionResult]::new('--to-rev', '--to-rev', [CompletionResultType]::ParameterName, 'Recover the keys as they were at this revision')
            [CompletionResult]::new('--wal-dir', '--wal-dir', [CompletionResultType]::ParameterName, 'WAL directory, if it is outside the data directory')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, simple)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, simple)')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--include-uncommitted', '--include-uncommitted', [CompletionResultType]::ParameterName, 'Include the WAL writes that the cluster is not known to have committed')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;auth' {
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'How long to wait for the database lock; 0 waits forever')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format: fields, json, protobuf, simple or table')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format: fields, json, protobuf, simple or table')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('show', 'show', [CompletionResultType]::ParameterValue, 'List users, roles and permissions')
            [CompletionResult]::new('reset-root', 'reset-root', [CompletionResultType]::ParameterValue, 'Write a snapshot in which root has a new password')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekutl;auth;show' {
            [CompletionResult]::new('--wal-dir', '--wal-dir', [CompletionResultType]::ParameterName, 'WAL directory, if it is outside the data directory')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, simple)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, simple)')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;auth;reset-root' {
            [CompletionResult]::new('--out', '--out', [CompletionResultType]::ParameterName, 'Snapshot file to create (required)')
            [CompletionResult]::new('--wal-dir', '--wal-dir', [CompletionResultType]::ParameterName, 'WAL directory, if it is outside the data directory')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format (json, simple)')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format (json, simple)')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;auth;help' {
            [CompletionResult]::new('show', 'show', [CompletionResultType]::ParameterValue, 'List users, roles and permissions')
            [CompletionResult]::new('reset-root', 'reset-root', [CompletionResultType]::ParameterValue, 'Write a snapshot in which root has a new password')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekutl;auth;help;show' {
            break
        }
        'ekutl;auth;help;reset-root' {
            break
        }
        'ekutl;auth;help;help' {
            break
        }
        'ekutl;version' {
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'How long to wait for the database lock; 0 waits forever')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format: fields, json, protobuf, simple or table')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format: fields, json, protobuf, simple or table')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;completion' {
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'How long to wait for the database lock; 0 waits forever')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format: fields, json, protobuf, simple or table')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format: fields, json, protobuf, simple or table')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ekutl;help' {
            [CompletionResult]::new('snapshot', 'snapshot', [CompletionResultType]::ParameterValue, 'Show the status of a snapshot, or restore it')
            [CompletionResult]::new('backup', 'backup', [CompletionResultType]::ParameterValue, 'List, restore, verify or prune a continuous backup')
            [CompletionResult]::new('defrag', 'defrag', [CompletionResultType]::ParameterValue, 'Shrink the database of a stopped member by removing free pages')
            [CompletionResult]::new('hashkv', 'hashkv', [CompletionResultType]::ParameterValue, 'Compute the key history hash that members use to compare their data')
            [CompletionResult]::new('migrate', 'migrate', [CompletionResultType]::ParameterValue, 'Change the storage version of a stopped member')
            [CompletionResult]::new('members', 'members', [CompletionResultType]::ParameterValue, 'Compare the membership in the database, the .snap file and the WAL')
            [CompletionResult]::new('snap', 'snap', [CompletionResultType]::ParameterValue, 'Print a raft .snap file, or list those of a data directory')
            [CompletionResult]::new('verify', 'verify', [CompletionResultType]::ParameterValue, 'Check a snapshot, data directory, .wal or .snap file for damage')
            [CompletionResult]::new('get', 'get', [CompletionResultType]::ParameterValue, 'Read keys from a snapshot or data directory')
            [CompletionResult]::new('tree', 'tree', [CompletionResultType]::ParameterValue, 'Show keys as a directory tree')
            [CompletionResult]::new('grep', 'grep', [CompletionResultType]::ParameterValue, 'Search keys and decoded values')
            [CompletionResult]::new('top', 'top', [CompletionResultType]::ParameterValue, 'Show what fills a database, and what compaction and defragmentation would free')
            [CompletionResult]::new('churn', 'churn', [CompletionResultType]::ParameterValue, 'Count the writes in a WAL by prefix and by key')
            [CompletionResult]::new('history', 'history', [CompletionResultType]::ParameterValue, 'Show every stored revision of a key')
            [CompletionResult]::new('diff', 'diff', [CompletionResultType]::ParameterValue, 'Compare two snapshots, members or revisions')
            [CompletionResult]::new('export', 'export', [CompletionResultType]::ParameterValue, 'Write keys and their leases as NDJSON for `ekctl import`')
            [CompletionResult]::new('report', 'report', [CompletionResultType]::ParameterValue, 'Write a self-contained HTML report about a database')
            [CompletionResult]::new('doctor', 'doctor', [CompletionResultType]::ParameterValue, 'Explain why etcd does not start, and what to do about it')
            [CompletionResult]::new('salvage', 'salvage', [CompletionResultType]::ParameterValue, 'Recover the keys of a damaged directory or file into a new snapshot')
            [CompletionResult]::new('auth', 'auth', [CompletionResultType]::ParameterValue, 'List users and roles, or reset the root password, without a server')
            [CompletionResult]::new('version', 'version', [CompletionResultType]::ParameterValue, 'Show the tool and API versions')
            [CompletionResult]::new('completion', 'completion', [CompletionResultType]::ParameterValue, 'Print a tab completion script for a shell')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ekutl;help;snapshot' {
            [CompletionResult]::new('restore', 'restore', [CompletionResultType]::ParameterValue, 'Create the data directory of a new cluster from a backup')
            [CompletionResult]::new('status', 'status', [CompletionResultType]::ParameterValue, 'Show the hash, revision, key count and size of a snapshot')
            break
        }
        'ekutl;help;snapshot;restore' {
            break
        }
        'ekutl;help;snapshot;status' {
            break
        }
        'ekutl;help;backup' {
            [CompletionResult]::new('list', 'list', [CompletionResultType]::ParameterValue, 'Show the revisions and times that can be restored')
            [CompletionResult]::new('restore', 'restore', [CompletionResultType]::ParameterValue, 'Write a snapshot of any recorded revision or time')
            [CompletionResult]::new('verify', 'verify', [CompletionResultType]::ParameterValue, 'Replay the backup, and compare it with hashes from the server')
            [CompletionResult]::new('prune', 'prune', [CompletionResultType]::ParameterValue, 'Remove old snapshots and their changes')
            break
        }
        'ekutl;help;backup;list' {
            break
        }
        'ekutl;help;backup;restore' {
            break
        }
        'ekutl;help;backup;verify' {
            break
        }
        'ekutl;help;backup;prune' {
            break
        }
        'ekutl;help;defrag' {
            break
        }
        'ekutl;help;hashkv' {
            break
        }
        'ekutl;help;migrate' {
            break
        }
        'ekutl;help;members' {
            break
        }
        'ekutl;help;snap' {
            break
        }
        'ekutl;help;verify' {
            break
        }
        'ekutl;help;get' {
            break
        }
        'ekutl;help;tree' {
            break
        }
        'ekutl;help;grep' {
            break
        }
        'ekutl;help;top' {
            break
        }
        'ekutl;help;churn' {
            break
        }
        'ekutl;help;history' {
            break
        }
        'ekutl;help;diff' {
            break
        }
        'ekutl;help;export' {
            break
        }
        'ekutl;help;report' {
            break
        }
        'ekutl;help;doctor' {
            break
        }
        'ekutl;help;salvage' {
            break
        }
        'ekutl;help;auth' {
            [CompletionResult]::new('show', 'show', [CompletionResultType]::ParameterValue, 'List users, roles and permissions')
            [CompletionResult]::new('reset-root', 'reset-root', [CompletionResultType]::ParameterValue, 'Write a snapshot in which root has a new password')
            break
        }
        'ekutl;help;auth;show' {
            break
        }
        'ekutl;help;auth;reset-root' {
            break
        }
        'ekutl;help;version' {
            break
        }
        'ekutl;help;completion' {
            break
        }
        'ekutl;help;help' {
            break
        }
    })

    $completions.Where{ $_.CompletionText -like "$wordToComplete*" } |
        Sort-Object -Property ListItemText
}
