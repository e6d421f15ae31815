# Print an optspec for argparse to handle cmd's options that are independent of any subcommand.
function __fish_ek_dump_db_global_optspecs
    string join \n timeout= no-mmap w/write-out= archive-path= max-unpacked-size= max-archive-entries= h/help V/version
end

function __fish_ek_dump_db_needs_command
    # Figure out if the current invocation already has a command.
    set -l cmd (commandline -opc)
    set -e cmd[1]
    argparse -s (__fish_ek_dump_db_global_optspecs) -- $cmd 2>/dev/null
    or return
    if set -q argv[1]
        # Also print the command, so this can be used to figure out what it is.
        echo $argv[1]
        return 1
    end
    return 0
end

function __fish_ek_dump_db_using_subcommand
    set -l cmd (__fish_ek_dump_db_needs_command)
    test -z "$cmd"
    and return 1
    contains -- $cmd[1] $argv
end

complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -s w -l write-out -d 'Output format: text, or json with one object per line' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -l no-mmap -d 'Read the file with pread instead of mapping it'
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -s V -l version -d 'Print version'
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -f -a "list-bucket" -d 'List the buckets'
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -f -a "iterate-bucket" -d 'Print the rows of a bucket, last key first'
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -f -a "scan-keys" -d 'Search every page for revisions, including freed pages'
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -f -a "hash" -d 'Compute the checksum of all buckets'
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -f -a "buckets" -d 'List the top-level buckets'
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -f -a "check" -d 'Check the page structure and list every problem'
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -f -a "dump" -d 'Show the bytes of pages in hexadecimal'
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -f -a "get" -d 'Show the value stored under a key'
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -f -a "info" -d 'Show the page size'
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -f -a "inspect" -d 'Show the bucket tree with key counts'
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -f -a "keys" -d 'List the keys of a bucket'
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -f -a "page" -d 'Decode the header and items of pages'
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -f -a "page-item" -d 'Show one item of a leaf page'
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -f -a "pages" -d 'List each page with its type and item count'
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -f -a "stats" -d 'Show page counts and how full the pages are'
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -f -a "version" -d 'Show the version'
complete -c ek-dump-db -n "__fish_ek_dump_db_needs_command" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand list-bucket" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand list-bucket" -s w -l write-out -d 'Output format: text, or json with one object per line' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand list-bucket" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand list-bucket" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand list-bucket" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand list-bucket" -l no-mmap -d 'Read the file with pread instead of mapping it'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand list-bucket" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand iterate-bucket" -l limit -d 'Print at most this many rows; 0 prints all' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand iterate-bucket" -l encryption-config -d 'Decrypt Kubernetes objects with the keys in this EncryptionConfiguration' -r -F
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand iterate-bucket" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand iterate-bucket" -s w -l write-out -d 'Output format: text, or json with one object per line' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand iterate-bucket" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand iterate-bucket" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand iterate-bucket" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand iterate-bucket" -l decode -d 'Decode each row instead of printing its bytes'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand iterate-bucket" -l k8s -d 'Show Kubernetes values as JSON objects'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand iterate-bucket" -l show-secrets -d 'Show the data of decoded Kubernetes Secrets instead of masking it'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand iterate-bucket" -l no-mmap -d 'Read the file with pread instead of mapping it'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand iterate-bucket" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand scan-keys" -l encryption-config -d 'Decrypt Kubernetes objects with the keys in this EncryptionConfiguration' -r -F
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand scan-keys" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand scan-keys" -s w -l write-out -d 'Output format: text, or json with one object per line' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand scan-keys" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand scan-keys" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand scan-keys" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand scan-keys" -l k8s -d 'Show Kubernetes values as JSON objects'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand scan-keys" -l show-secrets -d 'Show the data of decoded Kubernetes Secrets instead of masking it'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand scan-keys" -l no-mmap -d 'Read the file with pread instead of mapping it'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand scan-keys" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand hash" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand hash" -s w -l write-out -d 'Output format: text, or json with one object per line' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand hash" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand hash" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand hash" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand hash" -l no-mmap -d 'Read the file with pread instead of mapping it'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand hash" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand buckets" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand buckets" -s w -l write-out -d 'Output format: text, or json with one object per line' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand buckets" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand buckets" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand buckets" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand buckets" -l no-mmap -d 'Read the file with pread instead of mapping it'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand buckets" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand check" -l from-page -d 'Check only the subtree under this page' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand check" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand check" -s w -l write-out -d 'Output format: text, or json with one object per line' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand check" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand check" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand check" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand check" -l no-mmap -d 'Read the file with pread instead of mapping it'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand check" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand dump" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand dump" -s w -l write-out -d 'Output format: text, or json with one object per line' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand dump" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand dump" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand dump" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand dump" -l no-mmap -d 'Read the file with pread instead of mapping it'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand dump" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand get" -l format -d 'Encoding to print: auto, ascii-encoded, hex, bytes or redacted' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand get" -l parse-format -d 'Encoding of the key argument: ascii-encoded or hex' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand get" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand get" -s w -l write-out -d 'Output format: text, or json with one object per line' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand get" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand get" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand get" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand get" -l no-mmap -d 'Read the file with pread instead of mapping it'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand get" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand info" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand info" -s w -l write-out -d 'Output format: text, or json with one object per line' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand info" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand info" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand info" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand info" -l no-mmap -d 'Read the file with pread instead of mapping it'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand info" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand inspect" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand inspect" -s w -l write-out -d 'Output format: text, or json with one object per line' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand inspect" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand inspect" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand inspect" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand inspect" -l no-mmap -d 'Read the file with pread instead of mapping it'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand inspect" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand keys" -s f -l format -d 'Encoding to print: auto, ascii-encoded, hex, bytes or redacted' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand keys" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand keys" -s w -l write-out -d 'Output format: text, or json with one object per line' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand keys" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand keys" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand keys" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand keys" -l no-mmap -d 'Read the file with pread instead of mapping it'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand keys" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand page" -l format-value -d 'Encoding of leaf values: auto, ascii-encoded, hex, bytes or redacted' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand page" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand page" -s w -l write-out -d 'Output format: text, or json with one object per line' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand page" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand page" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand page" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand page" -l all -d 'Show every page'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand page" -l no-mmap -d 'Read the file with pread instead of mapping it'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand page" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand page-item" -l format -d 'Encoding to print: auto, ascii-encoded, hex, bytes or redacted' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand page-item" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand page-item" -s w -l write-out -d 'Output format: text, or json with one object per line' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand page-item" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand page-item" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand page-item" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand page-item" -l key-only -d 'Omit the value'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand page-item" -l value-only -d 'Omit the key'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand page-item" -l no-mmap -d 'Read the file with pread instead of mapping it'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand page-item" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand pages" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand pages" -s w -l write-out -d 'Output format: text, or json with one object per line' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand pages" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand pages" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand pages" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand pages" -l no-mmap -d 'Read the file with pread instead of mapping it'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand pages" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand stats" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand stats" -s w -l write-out -d 'Output format: text, or json with one object per line' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand stats" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand stats" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand stats" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand stats" -l no-mmap -d 'Read the file with pread instead of mapping it'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand stats" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand version" -l timeout -d 'Wait this long for the lock instead of reading a database in use' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand version" -s w -l write-out -d 'Output format: text, or json with one object per line' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand version" -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand version" -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand version" -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand version" -l no-mmap -d 'Read the file with pread instead of mapping it'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand version" -s h -l help -d 'Print help (see more with \'--help\')'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand help; and not __fish_seen_subcommand_from list-bucket iterate-bucket scan-keys hash buckets check dump get info inspect keys page page-item pages stats version help" -f -a "list-bucket" -d 'List the buckets'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand help; and not __fish_seen_subcommand_from list-bucket iterate-bucket scan-keys hash buckets check dump get info inspect keys page page-item pages stats version help" -f -a "iterate-bucket" -d 'Print the rows of a bucket, last key first'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand help; and not __fish_seen_subcommand_from list-bucket iterate-bucket scan-keys hash buckets check dump get info inspect keys page page-item pages stats version help" -f -a "scan-keys" -d 'Search every page for revisions, including freed pages'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand help; and not __fish_seen_subcommand_from list-bucket iterate-bucket scan-keys hash buckets check dump get info inspect keys page page-item pages stats version help" -f -a "hash" -d 'Compute the checksum of all buckets'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand help; and not __fish_seen_subcommand_from list-bucket iterate-bucket scan-keys hash buckets check dump get info inspect keys page page-item pages stats version help" -f -a "buckets" -d 'List the top-level buckets'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand help; and not __fish_seen_subcommand_from list-bucket iterate-bucket scan-keys hash buckets check dump get info inspect keys page page-item pages stats version help" -f -a "check" -d 'Check the page structure and list every problem'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand help; and not __fish_seen_subcommand_from list-bucket iterate-bucket scan-keys hash buckets check dump get info inspect keys page page-item pages stats version help" -f -a "dump" -d 'Show the bytes of pages in hexadecimal'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand help; and not __fish_seen_subcommand_from list-bucket iterate-bucket scan-keys hash buckets check dump get info inspect keys page page-item pages stats version help" -f -a "get" -d 'Show the value stored under a key'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand help; and not __fish_seen_subcommand_from list-bucket iterate-bucket scan-keys hash buckets check dump get info inspect keys page page-item pages stats version help" -f -a "info" -d 'Show the page size'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand help; and not __fish_seen_subcommand_from list-bucket iterate-bucket scan-keys hash buckets check dump get info inspect keys page page-item pages stats version help" -f -a "inspect" -d 'Show the bucket tree with key counts'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand help; and not __fish_seen_subcommand_from list-bucket iterate-bucket scan-keys hash buckets check dump get info inspect keys page page-item pages stats version help" -f -a "keys" -d 'List the keys of a bucket'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand help; and not __fish_seen_subcommand_from list-bucket iterate-bucket scan-keys hash buckets check dump get info inspect keys page page-item pages stats version help" -f -a "page" -d 'Decode the header and items of pages'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand help; and not __fish_seen_subcommand_from list-bucket iterate-bucket scan-keys hash buckets check dump get info inspect keys page page-item pages stats version help" -f -a "page-item" -d 'Show one item of a leaf page'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand help; and not __fish_seen_subcommand_from list-bucket iterate-bucket scan-keys hash buckets check dump get info inspect keys page page-item pages stats version help" -f -a "pages" -d 'List each page with its type and item count'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand help; and not __fish_seen_subcommand_from list-bucket iterate-bucket scan-keys hash buckets check dump get info inspect keys page page-item pages stats version help" -f -a "stats" -d 'Show page counts and how full the pages are'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand help; and not __fish_seen_subcommand_from list-bucket iterate-bucket scan-keys hash buckets check dump get info inspect keys page page-item pages stats version help" -f -a "version" -d 'Show the version'
complete -c ek-dump-db -n "__fish_ek_dump_db_using_subcommand help; and not __fish_seen_subcommand_from list-bucket iterate-bucket scan-keys hash buckets check dump get info inspect keys page page-item pages stats version help" -f -a "help" -d 'Print this message or the help of the given subcommand(s)'
