complete -c ek-dump-logs -l wal-dir -d 'Read the WAL from this directory' -r -F
complete -c ek-dump-logs -l start-snap -d 'Start after this .snap file instead of the newest' -r
complete -c ek-dump-logs -l start-index -d 'Start after this index, or at it with --raw' -r
complete -c ek-dump-logs -l end-index -d 'Stop before this index' -r
complete -c ek-dump-logs -l entry-type -d 'Show only these comma-separated entry types' -r
complete -c ek-dump-logs -l stream-decoder -d 'Decode each entry with this program' -r
complete -c ek-dump-logs -l raw -d 'Show records as written, including overwritten ones' -r
complete -c ek-dump-logs -l from -d 'Show entries from this index on' -r
complete -c ek-dump-logs -l to -d 'Show entries up to this index' -r
complete -c ek-dump-logs -l key -d 'Show entries that read or write this key' -r
complete -c ek-dump-logs -l prefix -d 'Show entries that read or write keys with this prefix' -r
complete -c ek-dump-logs -s w -l write-out -d 'Output format' -r -f -a "simple\t''
json\t''"
complete -c ek-dump-logs -l encryption-config -d 'Decrypt Kubernetes objects with the keys in this EncryptionConfiguration' -r -F
complete -c ek-dump-logs -l archive-path -d 'File or directory to read inside an archive' -r -F
complete -c ek-dump-logs -l max-unpacked-size -d 'Largest unpacked size to accept (default 128GiB)' -r
complete -c ek-dump-logs -l max-archive-entries -d 'Most archive entries to accept (default 100000)' -r
complete -c ek-dump-logs -l all -d 'Show every record with its offset and state, and any damage'
complete -c ek-dump-logs -l no-mmap -d 'Read files with pread instead of mapping them'
complete -c ek-dump-logs -l k8s -d 'Show Kubernetes values as JSON objects'
complete -c ek-dump-logs -l show-secrets -d 'Show the data of decoded Kubernetes Secrets instead of masking it'
complete -c ek-dump-logs -s V -l version -d 'Print version'
complete -c ek-dump-logs -s h -l help -d 'Print help (see more with \'--help\')'
