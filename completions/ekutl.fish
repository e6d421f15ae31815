# Print an optspec for argparse to handle cmd's options that are independent of any subcommand.
function __fish_ekutl_global_optspecs
    string join \n timeout= w/write-out= no-mmap archive-path= max-unpacked-size= max-archive-entries= h/help V/version
end

function __fish_ekutl_needs_command
    # Figure out if the current invocation already has a command.
    set -l cmd (commandline -opc)
    set -e cmd[1]
    argparse -s (__fish_ekutl_global_optspecs) -- $cmd 2>/dev/null
    or return
    if set -q argv[1]
        # Also print the command, so this can be used to figure out what it is.
        echo $argv[1]
        return 1
    end
    return 0
end

function __fish_ekutl_using_subcommand
    set -l cmd (__fish_ekutl_needs_command)
    test -z "$cmd"
    and return 1
    contains -- $cmd[1] $argv
end

complete -c ekutl -n "__fish_ekutl_needs_command" -l timeout -d 'How long to wait for the database lock; 0 waits forever' -r
complete -c ekutl -n "__fish_ekutl_needs_command" -s w -l write-out -d 'Output format: fields, json, protobuf, simple or table' -r
complete -c ekutl -n "__fish_ekutl_needs_command" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_needs_command" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_needs_command" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_needs_command" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_needs_command" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_needs_command" -s V -l version -d 'Print version'
complete -c ekutl -n "__fish_ekutl_needs_command" -f -a "snapshot" -d 'Show the status of a snapshot, or restore it'
complete -c ekutl -n "__fish_ekutl_needs_command" -f -a "backup" -d 'List, restore, verify or prune a continuous backup'
complete -c ekutl -n "__fish_ekutl_needs_command" -f -a "defrag" -d 'Shrink the database of a stopped member by removing free pages'
complete -c ekutl -n "__fish_ekutl_needs_command" -f -a "hashkv" -d 'Compute the key history hash that members use to compare their data'
complete -c ekutl -n "__fish_ekutl_needs_command" -f -a "migrate" -d 'Change the storage version of a stopped member'
complete -c ekutl -n "__fish_ekutl_needs_command" -f -a "members" -d 'Compare the membership in the database, the .snap file and the WAL'
complete -c ekutl -n "__fish_ekutl_needs_command" -f -a "snap" -d 'Print a raft .snap file, or list those of a data directory'
complete -c ekutl -n "__fish_ekutl_needs_command" -f -a "verify" -d 'Check a snapshot, data directory, .wal or .snap file for damage'
complete -c ekutl -n "__fish_ekutl_needs_command" -f -a "get" -d 'Read keys from a snapshot or data directory'
complete -c ekutl -n "__fish_ekutl_needs_command" -f -a "tree" -d 'Show keys as a directory tree'
complete -c ekutl -n "__fish_ekutl_needs_command" -f -a "grep" -d 'Search keys and decoded values'
complete -c ekutl -n "__fish_ekutl_needs_command" -f -a "top" -d 'Show what fills a database, and what compaction and defragmentation would free'
complete -c ekutl -n "__fish_ekutl_needs_command" -f -a "churn" -d 'Count the writes in a WAL by prefix and by key'
complete -c ekutl -n "__fish_ekutl_needs_command" -f -a "history" -d 'Show every stored revision of a key'
complete -c ekutl -n "__fish_ekutl_needs_command" -f -a "diff" -d 'Compare two snapshots, members or revisions'
complete -c ekutl -n "__fish_ekutl_needs_command" -f -a "export" -d 'Write keys and their leases as NDJSON for `ekctl import`'
complete -c ekutl -n "__fish_ekutl_needs_command" -f -a "report" -d 'Write a self-contained HTML report about a database'
complete -c ekutl -n "__fish_ekutl_needs_command" -f -a "doctor" -d 'Explain why etcd does not start, and what to do about it'
complete -c ekutl -n "__fish_ekutl_needs_command" -f -a "salvage" -d 'Recover the keys of a damaged directory or file into a new snapshot'
complete -c ekutl -n "__fish_ekutl_needs_command" -f -a "auth" -d 'List users and roles, or reset the root password, without a server'
complete -c ekutl -n "__fish_ekutl_needs_command" -f -a "version" -d 'Show the tool and API versions'
complete -c ekutl -n "__fish_ekutl_needs_command" -f -a "completion" -d 'Print a tab completion script for a shell'
complete -c ekutl -n "__fish_ekutl_needs_command" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and not __fish_seen_subcommand_from restore status help" -l timeout -d 'How long to wait for the database lock; 0 waits forever' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and not __fish_seen_subcommand_from restore status help" -s w -l write-out -d 'Output format: fields, json, protobuf, simple or table' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and not __fish_seen_subcommand_from restore status help" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and not __fish_seen_subcommand_from restore status help" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and not __fish_seen_subcommand_from restore status help" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and not __fish_seen_subcommand_from restore status help" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and not __fish_seen_subcommand_from restore status help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and not __fish_seen_subcommand_from restore status help" -f -a "restore" -d 'Create the data directory of a new cluster from a backup'
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and not __fish_seen_subcommand_from restore status help" -f -a "status" -d 'Show the hash, revision, key count and size of a snapshot'
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and not __fish_seen_subcommand_from restore status help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l bump-revision -d 'Raise the restored revision by this amount' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l data-dir -d 'Data directory to create (default NAME.etcd)' -r -f -a "(__fish_complete_directories)"
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l initial-advertise-peer-urls -d 'Comma-separated peer URLs of this member' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l initial-cluster -d 'All members of the new cluster, as name=URL pairs' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l initial-cluster-token -d 'Token from which the new cluster and member IDs are derived' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l initial-memory-map-size -d 'Accepted for compatibility and ignored' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l name -d 'Name of this member in --initial-cluster' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l wal-dir -d 'Create the WAL here instead of in the data directory' -r -f -a "(__fish_complete_directories)"
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l member -d 'Restore all of these members at once, as name=URL pairs' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l out -d 'Directory that receives one data directory per --member' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l source-wal-dir -d 'WAL directory of the input, if it is outside the input\'s data directory' -r -f -a "(__fish_complete_directories)"
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l timeout -d 'No effect on this command' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -s w -l write-out -d 'No effect on this command' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l mark-compacted -d 'Treat all earlier revisions as compacted; use with --bump-revision'
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l skip-hash-check -d 'Accept a file whose SHA-256 is missing or wrong'
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from restore" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -s w -l write-out -d 'Output format (fields, json, simple, table)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from status" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from help" -f -a "restore" -d 'Create the data directory of a new cluster from a backup'
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from help" -f -a "status" -d 'Show the hash, revision, key count and size of a snapshot'
complete -c ekutl -n "__fish_ekutl_using_subcommand snapshot; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and not __fish_seen_subcommand_from list restore verify prune help" -l timeout -d 'How long to wait for the database lock; 0 waits forever' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and not __fish_seen_subcommand_from list restore verify prune help" -s w -l write-out -d 'Output format: fields, json, protobuf, simple or table' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and not __fish_seen_subcommand_from list restore verify prune help" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and not __fish_seen_subcommand_from list restore verify prune help" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and not __fish_seen_subcommand_from list restore verify prune help" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and not __fish_seen_subcommand_from list restore verify prune help" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and not __fish_seen_subcommand_from list restore verify prune help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and not __fish_seen_subcommand_from list restore verify prune help" -f -a "list" -d 'Show the revisions and times that can be restored'
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and not __fish_seen_subcommand_from list restore verify prune help" -f -a "restore" -d 'Write a snapshot of any recorded revision or time'
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and not __fish_seen_subcommand_from list restore verify prune help" -f -a "verify" -d 'Replay the backup, and compare it with hashes from the server'
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and not __fish_seen_subcommand_from list restore verify prune help" -f -a "prune" -d 'Remove old snapshots and their changes'
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and not __fish_seen_subcommand_from list restore verify prune help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from list" -l max-age -d 'Exit with code 1 unless the backup was up to date this recently' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from list" -l chain -d 'Use only the chain with this name or number' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from list" -l timeout -d 'No effect on this command' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from list" -s w -l write-out -d 'Output format (json, simple, yaml)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from list" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from list" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from list" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from list" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from list" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l out -d 'Snapshot file to create' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l to-rev -d 'Restore this revision' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l to-time -d 'Restore the last revision by this time: RFC 3339, or an age such as "2m ago"' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l min-lease-ttl -d 'Raise shorter lease TTLs to this, so that their keys do not expire soon after the start' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l chain -d 'Use only the chain with this name or number' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l timeout -d 'No effect on this command' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from restore" -s w -l write-out -d 'Output format (json, simple, yaml)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from restore" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from restore" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from verify" -l chain -d 'Use only the chain with this name or number' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from verify" -l timeout -d 'No effect on this command' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from verify" -s w -l write-out -d 'Output format (json, simple, yaml)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from verify" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from verify" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from verify" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from verify" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from verify" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from prune" -l keep -d 'Keep this many of the newest chains' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from prune" -l keep-for -d 'Keep what is needed to restore this far back, such as 7d' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from prune" -l timeout -d 'No effect on this command' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from prune" -s w -l write-out -d 'Output format (json, simple, yaml)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from prune" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from prune" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from prune" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from prune" -l dry-run -d 'Only show what would be removed'
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from prune" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from prune" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from help" -f -a "list" -d 'Show the revisions and times that can be restored'
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from help" -f -a "restore" -d 'Write a snapshot of any recorded revision or time'
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from help" -f -a "verify" -d 'Replay the backup, and compare it with hashes from the server'
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from help" -f -a "prune" -d 'Remove old snapshots and their changes'
complete -c ekutl -n "__fish_ekutl_using_subcommand backup; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekutl -n "__fish_ekutl_using_subcommand defrag" -l data-dir -d 'Data directory of a stopped member' -r -f -a "(__fish_complete_directories)"
complete -c ekutl -n "__fish_ekutl_using_subcommand defrag" -s w -l write-out -d 'No effect on this command' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand defrag" -l timeout -d 'How long to wait for the database lock; 0 waits forever' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand defrag" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand defrag" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand defrag" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand defrag" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand defrag" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand hashkv" -l rev -d 'Hash the history up to this revision instead of the latest' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand hashkv" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand hashkv" -s w -l write-out -d 'Output format (fields, json, simple, table)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand hashkv" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand hashkv" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand hashkv" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand hashkv" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand hashkv" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand migrate" -l data-dir -d 'Data directory of a stopped member' -r -f -a "(__fish_complete_directories)"
complete -c ekutl -n "__fish_ekutl_using_subcommand migrate" -l target-version -d 'Storage version to convert to, such as 3.6; the oldest is 3.5' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand migrate" -l wal-dir -d 'WAL directory, if it is outside the data directory' -r -f -a "(__fish_complete_directories)"
complete -c ekutl -n "__fish_ekutl_using_subcommand migrate" -s w -l write-out -d 'No effect on this command' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand migrate" -l timeout -d 'How long to wait for the database lock; 0 waits forever' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand migrate" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand migrate" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand migrate" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand migrate" -l force -d 'Set the version even if the data is not compatible with it'
complete -c ekutl -n "__fish_ekutl_using_subcommand migrate" -l dry-run -d 'Show the steps and what blocks them, without changing anything'
complete -c ekutl -n "__fish_ekutl_using_subcommand migrate" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand migrate" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand members" -l wal-dir -d 'WAL directory, if it is outside the data directory' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand members" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand members" -s w -l write-out -d 'Output format (json, simple, table)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand members" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand members" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand members" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand members" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand members" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand snap" -l wal-dir -d 'WAL directory, if it is outside the data directory' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand snap" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snap" -s w -l write-out -d 'Output format (json, simple)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snap" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand snap" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snap" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand snap" -l data -d 'Print only the raw payload, which is the v2 store as JSON'
complete -c ekutl -n "__fish_ekutl_using_subcommand snap" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand snap" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand verify" -l as -d 'Override file type detection: db or snapshot' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand verify" -l wal-dir -d 'WAL directory, if it is outside the data directory' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand verify" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand verify" -s w -l write-out -d 'Output format (json, simple)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand verify" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand verify" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand verify" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand verify" -l all -d 'Print all findings instead of the first 200'
complete -c ekutl -n "__fish_ekutl_using_subcommand verify" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand verify" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l order -d 'Sort direction: ASCEND or DESCEND' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l sort-by -d 'Field to sort by: CREATE, KEY, MODIFY, VALUE or VERSION' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l limit -d 'Print at most this many keys' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l rev -d 'Read at this revision instead of the latest' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l min-create-rev -d 'Skip keys created before this revision' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l max-create-rev -d 'Skip keys created after this revision' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l min-mod-rev -d 'Skip keys last changed before this revision' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l max-mod-rev -d 'Skip keys last changed after this revision' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l wal-dir -d 'WAL directory, if it is outside the data directory' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l encryption-config -d 'Decrypt Kubernetes objects with the keys in this EncryptionConfiguration' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -s w -l write-out -d 'Output format (fields, json, k8s-json, k8s-yaml, ndjson, protobuf, raw, simple, table, yaml)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l prefix -d 'Match every key that starts with the given key'
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l from-key -d 'Match the given key and every key after it'
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l keys-only -d 'Omit the values'
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l count-only -d 'Print the number of matching keys'
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l print-value-only -d 'Print each value and a newline; -w raw prints the exact bytes'
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l hex -d 'Show keys and values in hexadecimal'
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l replay -d 'Apply the data directory\'s WAL in memory first'
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l deleted -d 'Show deleted keys with their last value'
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l from-wal -d 'With --deleted, also search the WAL for values that were compacted'
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l show-secrets -d 'Show the data of decoded Kubernetes Secrets instead of masking it'
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand get" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand tree" -l depth -d 'Number of levels to show; 0 means all' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand tree" -l delimiter -d 'Separator between the levels of a key' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand tree" -l rev -d 'Read as of this revision' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand tree" -l prefix -d 'Select the keys with this prefix (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand tree" -l exact-key -d 'Select this key (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand tree" -l namespace -d 'Select a Kubernetes namespace and its objects (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand tree" -l resource -d 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand tree" -l k8s-root -d 'The API server\'s --etcd-prefix, if it is not /registry (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand tree" -l wal-dir -d 'WAL directory, if it is outside the data directory' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand tree" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand tree" -s w -l write-out -d 'Output format (json, ndjson, simple, yaml)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand tree" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand tree" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand tree" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand tree" -l count -d 'Show the number of keys under each entry'
complete -c ekutl -n "__fish_ekutl_using_subcommand tree" -l replay -d 'Apply the data directory\'s WAL in memory first, to include the latest writes'
complete -c ekutl -n "__fish_ekutl_using_subcommand tree" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand tree" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -s e -l regexp -d 'Search for this pattern instead of the first argument (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -l in -d 'Search only the keys or only the values' -r -f -a "keys\t''
values\t''"
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -s m -l max-count -d 'Stop after this many keys' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -l rev -d 'Search the keys as they were at this revision' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -l prefix -d 'Select the keys with this prefix (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -l exact-key -d 'Select this key (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -l namespace -d 'Select a Kubernetes namespace and its objects (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -l resource -d 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -l k8s-root -d 'The API server\'s --etcd-prefix, if it is not /registry (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -l encryption-config -d 'Decrypt Kubernetes objects with the keys in this EncryptionConfiguration' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -l wal-dir -d 'WAL directory, if it is outside the data directory' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -s w -l write-out -d 'Output format (json, ndjson, simple, yaml)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -s F -l fixed-strings -d 'Treat patterns as plain text'
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -s E -l extended-regexp -d 'Treat patterns as regular expressions, which is the default'
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -s i -l ignore-case -d 'Ignore case'
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -l word-regexp -d 'Match only whole words'
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -s x -l line-regexp -d 'Match only whole keys, lines or field values'
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -s v -l invert-match -d 'List the keys that have no match'
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -s l -l keys-only -d 'Print only the keys'
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -s o -l only-matching -d 'Print only the matching part of each line'
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -s c -l count -d 'Print only the number of keys'
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -s q -l quiet -d 'Print no results, and only set the exit code'
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -l strict -d 'Exit with 2 if a value is encrypted or damaged'
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -l show-secrets -d 'Show the data of decoded Kubernetes Secrets instead of masking it'
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -l replay -d 'Apply the data directory\'s WAL in memory first, to include the latest writes'
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand grep" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand top" -l by -d 'Group keys by prefix, or by Kubernetes resource or namespace' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand top" -l prefix -d 'Select the keys with this prefix (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand top" -l exact-key -d 'Select this key (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand top" -l namespace -d 'Select a Kubernetes namespace and its objects (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand top" -l resource -d 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand top" -l k8s-root -d 'The API server\'s --etcd-prefix, if it is not /registry (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand top" -l depth -d 'Number of key segments in a group (default: 2, or 1 after --prefix)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand top" -l delimiter -d 'Character that separates key segments' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand top" -l limit -d 'Maximum rows in each table, or 0 for all' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand top" -l wal-dir -d 'WAL directory, if it is outside the data directory' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand top" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand top" -s w -l write-out -d 'Output format (json, ndjson, simple, yaml)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand top" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand top" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand top" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand top" -l replay -d 'Apply the data directory\'s WAL in memory first, to include the latest writes'
complete -c ekutl -n "__fish_ekutl_using_subcommand top" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand top" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand churn" -l by -d 'Group keys by prefix, or by Kubernetes resource or namespace' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand churn" -l prefix -d 'Select the keys with this prefix (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand churn" -l exact-key -d 'Select this key (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand churn" -l namespace -d 'Select a Kubernetes namespace and its objects (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand churn" -l resource -d 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand churn" -l k8s-root -d 'The API server\'s --etcd-prefix, if it is not /registry (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand churn" -l depth -d 'Number of key segments in a group (default: 2, or 1 after --prefix)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand churn" -l delimiter -d 'Character that separates key segments' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand churn" -l limit -d 'Maximum rows in each table, or 0 for all' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand churn" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand churn" -s w -l write-out -d 'Output format (json, ndjson, simple, yaml)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand churn" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand churn" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand churn" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand churn" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand churn" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand history" -l prefix -d 'Select the keys with this prefix (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand history" -l exact-key -d 'Select this key (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand history" -l namespace -d 'Select a Kubernetes namespace and its objects (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand history" -l resource -d 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand history" -l k8s-root -d 'The API server\'s --etcd-prefix, if it is not /registry (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand history" -l encryption-config -d 'Decrypt Kubernetes objects with the keys in this EncryptionConfiguration' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand history" -l wal-dir -d 'WAL directory, if it is outside the data directory' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand history" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand history" -s w -l write-out -d 'Output format (json, k8s-json, k8s-yaml, ndjson, simple, yaml)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand history" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand history" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand history" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand history" -l diff -d 'Show what changed from each revision to the next'
complete -c ekutl -n "__fish_ekutl_using_subcommand history" -l decode -d 'Decode Kubernetes objects and escape binary values, even when ekctl writes to a pipe'
complete -c ekutl -n "__fish_ekutl_using_subcommand history" -l show-secrets -d 'Show the data of decoded Kubernetes Secrets instead of masking it'
complete -c ekutl -n "__fish_ekutl_using_subcommand history" -l from-wal -d 'Also search the WAL for changes that were compacted'
complete -c ekutl -n "__fish_ekutl_using_subcommand history" -l replay -d 'Apply the data directory\'s WAL in memory first, to include the latest writes'
complete -c ekutl -n "__fish_ekutl_using_subcommand history" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand history" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand diff" -l rev-a -d 'Read A at this revision' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand diff" -l rev-b -d 'Read B at this revision' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand diff" -l prefix -d 'Select the keys with this prefix (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand diff" -l exact-key -d 'Select this key (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand diff" -l namespace -d 'Select a Kubernetes namespace and its objects (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand diff" -l resource -d 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand diff" -l k8s-root -d 'The API server\'s --etcd-prefix, if it is not /registry (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand diff" -l encryption-config -d 'Decrypt Kubernetes objects with the keys in this EncryptionConfiguration' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand diff" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand diff" -s w -l write-out -d 'Output format (json, ndjson, simple, yaml)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand diff" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand diff" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand diff" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand diff" -l strict -d 'Also require equal revisions and versions, and the same history in two files'
complete -c ekutl -n "__fish_ekutl_using_subcommand diff" -l values -d 'Show how each value changed, with Kubernetes objects decoded'
complete -c ekutl -n "__fish_ekutl_using_subcommand diff" -l summary -d 'Print the totals without listing the keys'
complete -c ekutl -n "__fish_ekutl_using_subcommand diff" -l show-secrets -d 'Show the data of decoded Kubernetes Secrets instead of masking it'
complete -c ekutl -n "__fish_ekutl_using_subcommand diff" -l replay -d 'Apply the WAL of each data directory in memory first'
complete -c ekutl -n "__fish_ekutl_using_subcommand diff" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand diff" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand export" -l prefix -d 'Select the keys with this prefix (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand export" -l exact-key -d 'Select this key (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand export" -l namespace -d 'Select a Kubernetes namespace and its objects (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand export" -l resource -d 'Select a Kubernetes resource, such as pods or widgets.example.com (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand export" -l k8s-root -d 'The API server\'s --etcd-prefix, if it is not /registry (repeatable)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand export" -l rev -d 'Export the keys as they were at this revision' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand export" -l encryption-config -d 'With --deleted, check encrypted Kubernetes objects with this EncryptionConfiguration' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand export" -l out -d 'Write to this file instead of stdout' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand export" -l wal-dir -d 'WAL directory, if it is outside the data directory' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand export" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand export" -s w -l write-out -d 'Output format (json, ndjson, simple, yaml)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand export" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand export" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand export" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand export" -l deleted -d 'Export each deleted key as it was before its deletion began, instead of the live keys'
complete -c ekutl -n "__fish_ekutl_using_subcommand export" -l strict -d 'Fail if no key matches, or if an --exact-key is missing'
complete -c ekutl -n "__fish_ekutl_using_subcommand export" -l from-wal -d 'With --deleted, also search the WAL for values that were compacted'
complete -c ekutl -n "__fish_ekutl_using_subcommand export" -l replay -d 'Apply the data directory\'s WAL in memory first, to include the latest writes'
complete -c ekutl -n "__fish_ekutl_using_subcommand export" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand export" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand report" -l out -d 'File to write, or - for stdout' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand report" -l delimiter -d 'Character that separates key segments in the treemap' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand report" -l wal-dir -d 'WAL directory to verify, if it is outside the data directory' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand report" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand report" -s w -l write-out -d 'Output format (json, simple)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand report" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand report" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand report" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand report" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand report" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand doctor" -l etcd-version -d 'etcd version to check for, 3.4 to 3.7 (default: the version that wrote the data)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand doctor" -l wal-dir -d 'WAL directory, if it is outside the data directory' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand doctor" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand doctor" -s w -l write-out -d 'Output format (json, simple)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand doctor" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand doctor" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand doctor" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand doctor" -l quorum-lost -d 'Print the steps that rebuild the cluster from these data directories alone'
complete -c ekutl -n "__fish_ekutl_using_subcommand doctor" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand doctor" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand salvage" -l out -d 'Snapshot file to create (required)' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand salvage" -l base -d 'Add an older backup or another member\'s data (repeatable)' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand salvage" -l to-rev -d 'Recover the keys as they were at this revision' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand salvage" -l wal-dir -d 'WAL directory, if it is outside the data directory' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand salvage" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand salvage" -s w -l write-out -d 'Output format (json, simple)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand salvage" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand salvage" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand salvage" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand salvage" -l include-uncommitted -d 'Include the WAL writes that the cluster is not known to have committed'
complete -c ekutl -n "__fish_ekutl_using_subcommand salvage" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand salvage" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and not __fish_seen_subcommand_from show reset-root help" -l timeout -d 'How long to wait for the database lock; 0 waits forever' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and not __fish_seen_subcommand_from show reset-root help" -s w -l write-out -d 'Output format: fields, json, protobuf, simple or table' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and not __fish_seen_subcommand_from show reset-root help" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and not __fish_seen_subcommand_from show reset-root help" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and not __fish_seen_subcommand_from show reset-root help" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and not __fish_seen_subcommand_from show reset-root help" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and not __fish_seen_subcommand_from show reset-root help" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and not __fish_seen_subcommand_from show reset-root help" -f -a "show" -d 'List users, roles and permissions'
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and not __fish_seen_subcommand_from show reset-root help" -f -a "reset-root" -d 'Write a snapshot in which root has a new password'
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and not __fish_seen_subcommand_from show reset-root help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and __fish_seen_subcommand_from show" -l wal-dir -d 'WAL directory, if it is outside the data directory' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and __fish_seen_subcommand_from show" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and __fish_seen_subcommand_from show" -s w -l write-out -d 'Output format (json, simple)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and __fish_seen_subcommand_from show" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and __fish_seen_subcommand_from show" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and __fish_seen_subcommand_from show" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and __fish_seen_subcommand_from show" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and __fish_seen_subcommand_from show" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and __fish_seen_subcommand_from reset-root" -l out -d 'Snapshot file to create (required)' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and __fish_seen_subcommand_from reset-root" -l wal-dir -d 'WAL directory, if it is outside the data directory' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and __fish_seen_subcommand_from reset-root" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and __fish_seen_subcommand_from reset-root" -s w -l write-out -d 'Output format (json, simple)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and __fish_seen_subcommand_from reset-root" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and __fish_seen_subcommand_from reset-root" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and __fish_seen_subcommand_from reset-root" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and __fish_seen_subcommand_from reset-root" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and __fish_seen_subcommand_from reset-root" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and __fish_seen_subcommand_from help" -f -a "show" -d 'List users, roles and permissions'
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and __fish_seen_subcommand_from help" -f -a "reset-root" -d 'Write a snapshot in which root has a new password'
complete -c ekutl -n "__fish_ekutl_using_subcommand auth; and __fish_seen_subcommand_from help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekutl -n "__fish_ekutl_using_subcommand version" -l timeout -d 'How long to wait for the database lock; 0 waits forever' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand version" -s w -l write-out -d 'Output format: fields, json, protobuf, simple or table' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand version" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand version" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand version" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand version" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand version" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand completion" -l timeout -d 'How long to wait for the database lock; 0 waits forever' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand completion" -s w -l write-out -d 'Output format: fields, json, protobuf, simple or table' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand completion" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ekutl -n "__fish_ekutl_using_subcommand completion" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand completion" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ekutl -n "__fish_ekutl_using_subcommand completion" -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ekutl -n "__fish_ekutl_using_subcommand completion" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and not __fish_seen_subcommand_from snapshot backup defrag hashkv migrate members snap verify get tree grep top churn history diff export report doctor salvage auth version completion help" -f -a "snapshot" -d 'Show the status of a snapshot, or restore it'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and not __fish_seen_subcommand_from snapshot backup defrag hashkv migrate members snap verify get tree grep top churn history diff export report doctor salvage auth version completion help" -f -a "backup" -d 'List, restore, verify or prune a continuous backup'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and not __fish_seen_subcommand_from snapshot backup defrag hashkv migrate members snap verify get tree grep top churn history diff export report doctor salvage auth version completion help" -f -a "defrag" -d 'Shrink the database of a stopped member by removing free pages'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and not __fish_seen_subcommand_from snapshot backup defrag hashkv migrate members snap verify get tree grep top churn history diff export report doctor salvage auth version completion help" -f -a "hashkv" -d 'Compute the key history hash that members use to compare their data'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and not __fish_seen_subcommand_from snapshot backup defrag hashkv migrate members snap verify get tree grep top churn history diff export report doctor salvage auth version completion help" -f -a "migrate" -d 'Change the storage version of a stopped member'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and not __fish_seen_subcommand_from snapshot backup defrag hashkv migrate members snap verify get tree grep top churn history diff export report doctor salvage auth version completion help" -f -a "members" -d 'Compare the membership in the database, the .snap file and the WAL'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and not __fish_seen_subcommand_from snapshot backup defrag hashkv migrate members snap verify get tree grep top churn history diff export report doctor salvage auth version completion help" -f -a "snap" -d 'Print a raft .snap file, or list those of a data directory'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and not __fish_seen_subcommand_from snapshot backup defrag hashkv migrate members snap verify get tree grep top churn history diff export report doctor salvage auth version completion help" -f -a "verify" -d 'Check a snapshot, data directory, .wal or .snap file for damage'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and not __fish_seen_subcommand_from snapshot backup defrag hashkv migrate members snap verify get tree grep top churn history diff export report doctor salvage auth version completion help" -f -a "get" -d 'Read keys from a snapshot or data directory'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and not __fish_seen_subcommand_from snapshot backup defrag hashkv migrate members snap verify get tree grep top churn history diff export report doctor salvage auth version completion help" -f -a "tree" -d 'Show keys as a directory tree'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and not __fish_seen_subcommand_from snapshot backup defrag hashkv migrate members snap verify get tree grep top churn history diff export report doctor salvage auth version completion help" -f -a "grep" -d 'Search keys and decoded values'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and not __fish_seen_subcommand_from snapshot backup defrag hashkv migrate members snap verify get tree grep top churn history diff export report doctor salvage auth version completion help" -f -a "top" -d 'Show what fills a database, and what compaction and defragmentation would free'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and not __fish_seen_subcommand_from snapshot backup defrag hashkv migrate members snap verify get tree grep top churn history diff export report doctor salvage auth version completion help" -f -a "churn" -d 'Count the writes in a WAL by prefix and by key'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and not __fish_seen_subcommand_from snapshot backup defrag hashkv migrate members snap verify get tree grep top churn history diff export report doctor salvage auth version completion help" -f -a "history" -d 'Show every stored revision of a key'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and not __fish_seen_subcommand_from snapshot backup defrag hashkv migrate members snap verify get tree grep top churn history diff export report doctor salvage auth version completion help" -f -a "diff" -d 'Compare two snapshots, members or revisions'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and not __fish_seen_subcommand_from snapshot backup defrag hashkv migrate members snap verify get tree grep top churn history diff export report doctor salvage auth version completion help" -f -a "export" -d 'Write keys and their leases as NDJSON for `ekctl import`'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and not __fish_seen_subcommand_from snapshot backup defrag hashkv migrate members snap verify get tree grep top churn history diff export report doctor salvage auth version completion help" -f -a "report" -d 'Write a self-contained HTML report about a database'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and not __fish_seen_subcommand_from snapshot backup defrag hashkv migrate members snap verify get tree grep top churn history diff export report doctor salvage auth version completion help" -f -a "doctor" -d 'Explain why etcd does not start, and what to do about it'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and not __fish_seen_subcommand_from snapshot backup defrag hashkv migrate members snap verify get tree grep top churn history diff export report doctor salvage auth version completion help" -f -a "salvage" -d 'Recover the keys of a damaged directory or file into a new snapshot'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and not __fish_seen_subcommand_from snapshot backup defrag hashkv migrate members snap verify get tree grep top churn history diff export report doctor salvage auth version completion help" -f -a "auth" -d 'List users and roles, or reset the root password, without a server'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and not __fish_seen_subcommand_from snapshot backup defrag hashkv migrate members snap verify get tree grep top churn history diff export report doctor salvage auth version completion help" -f -a "version" -d 'Show the tool and API versions'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and not __fish_seen_subcommand_from snapshot backup defrag hashkv migrate members snap verify get tree grep top churn history diff export report doctor salvage auth version completion help" -f -a "completion" -d 'Print a tab completion script for a shell'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and not __fish_seen_subcommand_from snapshot backup defrag hashkv migrate members snap verify get tree grep top churn history diff export report doctor salvage auth version completion help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and __fish_seen_subcommand_from snapshot" -f -a "restore" -d 'Create the data directory of a new cluster from a backup'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and __fish_seen_subcommand_from snapshot" -f -a "status" -d 'Show the hash, revision, key count and size of a snapshot'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and __fish_seen_subcommand_from backup" -f -a "list" -d 'Show the revisions and times that can be restored'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and __fish_seen_subcommand_from backup" -f -a "restore" -d 'Write a snapshot of any recorded revision or time'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and __fish_seen_subcommand_from backup" -f -a "verify" -d 'Replay the backup, and compare it with hashes from the server'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and __fish_seen_subcommand_from backup" -f -a "prune" -d 'Remove old snapshots and their changes'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and __fish_seen_subcommand_from auth" -f -a "show" -d 'List users, roles and permissions'
complete -c ekutl -n "__fish_ekutl_using_subcommand help; and __fish_seen_subcommand_from auth" -f -a "reset-root" -d 'Write a snapshot in which root has a new password'
