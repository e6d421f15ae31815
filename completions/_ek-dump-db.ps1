
using namespace System.Management.Automation
using namespace System.Management.Automation.Language

Register-ArgumentCompleter -Native -CommandName 'ek-dump-db' -ScriptBlock {
    param($wordToComplete, $commandAst, $cursorPosition)

    $commandElements = $commandAst.CommandElements
    $command = @(
        'ek-dump-db'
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
        'ek-dump-db' {
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read the file with pread instead of mapping it')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('-V', '-V ', [CompletionResultType]::ParameterName, 'Print version')
            [CompletionResult]::new('--version', '--version', [CompletionResultType]::ParameterName, 'Print version')
            [CompletionResult]::new('list-bucket', 'list-bucket', [CompletionResultType]::ParameterValue, 'List the buckets')
            [CompletionResult]::new('iterate-bucket', 'iterate-bucket', [CompletionResultType]::ParameterValue, 'Print the rows of a bucket, last key first')
            [CompletionResult]::new('scan-keys', 'scan-keys', [CompletionResultType]::ParameterValue, 'Search every page for revisions, including freed pages')
            [CompletionResult]::new('hash', 'hash', [CompletionResultType]::ParameterValue, 'Compute the checksum of all buckets')
            [CompletionResult]::new('buckets', 'buckets', [CompletionResultType]::ParameterValue, 'List the top-level buckets')
            [CompletionResult]::new('check', 'check', [CompletionResultType]::ParameterValue, 'Check the page structure and list every problem')
            [CompletionResult]::new('dump', 'dump', [CompletionResultType]::ParameterValue, 'Show the bytes of pages in hexadecimal')
            [CompletionResult]::new('get', 'get', [CompletionResultType]::ParameterValue, 'Show the value stored under a key')
            [CompletionResult]::new('info', 'info', [CompletionResultType]::ParameterValue, 'Show the page size')
            [CompletionResult]::new('inspect', 'inspect', [CompletionResultType]::ParameterValue, 'Show the bucket tree with key counts')
            [CompletionResult]::new('keys', 'keys', [CompletionResultType]::ParameterValue, 'List the keys of a bucket')
            [CompletionResult]::new('page', 'page', [CompletionResultType]::ParameterValue, 'Decode the header and items of pages')
            [CompletionResult]::new('page-item', 'page-item', [CompletionResultType]::ParameterValue, 'Show one item of a leaf page')
            [CompletionResult]::new('pages', 'pages', [CompletionResultType]::ParameterValue, 'List each page with its type and item count')
            [CompletionResult]::new('stats', 'stats', [CompletionResultType]::ParameterValue, 'Show page counts and how full the pages are')
            [CompletionResult]::new('version', 'version', [CompletionResultType]::ParameterValue, 'Show the version')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ek-dump-db;list-bucket' {
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read the file with pread instead of mapping it')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ek-dump-db;iterate-bucket' {
            [CompletionResult]::new('--limit', '--limit', [CompletionResultType]::ParameterName, 'Print at most this many rows; 0 prints all')
            [CompletionResult]::new('--encryption-config', '--encryption-config', [CompletionResultType]::ParameterName, 'Decrypt Kubernetes objects with the keys in this EncryptionConfiguration')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--decode', '--decode', [CompletionResultType]::ParameterName, 'Decode each row instead of printing its bytes')
            [CompletionResult]::new('--k8s', '--k8s', [CompletionResultType]::ParameterName, 'Show Kubernetes values as JSON objects')
            [CompletionResult]::new('--show-secrets', '--show-secrets', [CompletionResultType]::ParameterName, 'Show the data of decoded Kubernetes Secrets instead of masking it')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read the file with pread instead of mapping it')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ek-dump-db;scan-keys' {
            [CompletionResult]::new('--encryption-config', '--encryption-config', [CompletionResultType]::ParameterName, 'Decrypt Kubernetes objects with the keys in this EncryptionConfiguration')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--k8s', '--k8s', [CompletionResultType]::ParameterName, 'Show Kubernetes values as JSON objects')
            [CompletionResult]::new('--show-secrets', '--show-secrets', [CompletionResultType]::ParameterName, 'Show the data of decoded Kubernetes Secrets instead of masking it')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read the file with pread instead of mapping it')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ek-dump-db;hash' {
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read the file with pread instead of mapping it')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ek-dump-db;buckets' {
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read the file with pread instead of mapping it')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ek-dump-db;check' {
            [CompletionResult]::new('--from-page', '--from-page', [CompletionResultType]::ParameterName, 'Check only the subtree under this page')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read the file with pread instead of mapping it')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ek-dump-db;dump' {
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read the file with pread instead of mapping it')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ek-dump-db;get' {
            [CompletionResult]::new('--format', '--format', [CompletionResultType]::ParameterName, 'Encoding to print: auto, ascii-encoded, hex, bytes or redacted')
            [CompletionResult]::new('--parse-format', '--parse-format', [CompletionResultType]::ParameterName, 'Encoding of the key argument: ascii-encoded or hex')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read the file with pread instead of mapping it')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ek-dump-db;info' {
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read the file with pread instead of mapping it')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ek-dump-db;inspect' {
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read the file with pread instead of mapping it')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ek-dump-db;keys' {
            [CompletionResult]::new('-f', '-f', [CompletionResultType]::ParameterName, 'Encoding to print: auto, ascii-encoded, hex, bytes or redacted')
            [CompletionResult]::new('--format', '--format', [CompletionResultType]::ParameterName, 'Encoding to print: auto, ascii-encoded, hex, bytes or redacted')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read the file with pread instead of mapping it')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ek-dump-db;page' {
            [CompletionResult]::new('--format-value', '--format-value', [CompletionResultType]::ParameterName, 'Encoding of leaf values: auto, ascii-encoded, hex, bytes or redacted')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--all', '--all', [CompletionResultType]::ParameterName, 'Show every page')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read the file with pread instead of mapping it')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ek-dump-db;page-item' {
            [CompletionResult]::new('--format', '--format', [CompletionResultType]::ParameterName, 'Encoding to print: auto, ascii-encoded, hex, bytes or redacted')
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--key-only', '--key-only', [CompletionResultType]::ParameterName, 'Omit the value')
            [CompletionResult]::new('--value-only', '--value-only', [CompletionResultType]::ParameterName, 'Omit the key')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read the file with pread instead of mapping it')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ek-dump-db;pages' {
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read the file with pread instead of mapping it')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ek-dump-db;stats' {
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read the file with pread instead of mapping it')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ek-dump-db;version' {
            [CompletionResult]::new('--timeout', '--timeout', [CompletionResultType]::ParameterName, 'Wait this long for the lock instead of reading a database in use')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format: text, or json with one object per line')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read the file with pread instead of mapping it')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
        'ek-dump-db;help' {
            [CompletionResult]::new('list-bucket', 'list-bucket', [CompletionResultType]::ParameterValue, 'List the buckets')
            [CompletionResult]::new('iterate-bucket', 'iterate-bucket', [CompletionResultType]::ParameterValue, 'Print the rows of a bucket, last key first')
            [CompletionResult]::new('scan-keys', 'scan-keys', [CompletionResultType]::ParameterValue, 'Search every page for revisions, including freed pages')
            [CompletionResult]::new('hash', 'hash', [CompletionResultType]::ParameterValue, 'Compute the checksum of all buckets')
            [CompletionResult]::new('buckets', 'buckets', [CompletionResultType]::ParameterValue, 'List the top-level buckets')
            [CompletionResult]::new('check', 'check', [CompletionResultType]::ParameterValue, 'Check the page structure and list every problem')
            [CompletionResult]::new('dump', 'dump', [CompletionResultType]::ParameterValue, 'Show the bytes of pages in hexadecimal')
            [CompletionResult]::new('get', 'get', [CompletionResultType]::ParameterValue, 'Show the value stored under a key')
            [CompletionResult]::new('info', 'info', [CompletionResultType]::ParameterValue, 'Show the page size')
            [CompletionResult]::new('inspect', 'inspect', [CompletionResultType]::ParameterValue, 'Show the bucket tree with key counts')
            [CompletionResult]::new('keys', 'keys', [CompletionResultType]::ParameterValue, 'List the keys of a bucket')
            [CompletionResult]::new('page', 'page', [CompletionResultType]::ParameterValue, 'Decode the header and items of pages')
            [CompletionResult]::new('page-item', 'page-item', [CompletionResultType]::ParameterValue, 'Show one item of a leaf page')
            [CompletionResult]::new('pages', 'pages', [CompletionResultType]::ParameterValue, 'List each page with its type and item count')
            [CompletionResult]::new('stats', 'stats', [CompletionResultType]::ParameterValue, 'Show page counts and how full the pages are')
            [CompletionResult]::new('version', 'version', [CompletionResultType]::ParameterValue, 'Show the version')
            [CompletionResult]::new('help', 'help', [CompletionResultType]::ParameterValue, 'Print this message or the help of the given subcommand(s)')
            break
        }
        'ek-dump-db;help;list-bucket' {
            break
        }
        'ek-dump-db;help;iterate-bucket' {
            break
        }
        'ek-dump-db;help;scan-keys' {
            break
        }
        'ek-dump-db;help;hash' {
            break
        }
        'ek-dump-db;help;buckets' {
            break
        }
        'ek-dump-db;help;check' {
            break
        }
        'ek-dump-db;help;dump' {
            break
        }
        'ek-dump-db;help;get' {
            break
        }
        'ek-dump-db;help;info' {
            break
        }
        'ek-dump-db;help;inspect' {
            break
        }
        'ek-dump-db;help;keys' {
            break
        }
        'ek-dump-db;help;page' {
            break
        }
        'ek-dump-db;help;page-item' {
            break
        }
        'ek-dump-db;help;pages' {
            break
        }
        'ek-dump-db;help;stats' {
            break
        }
        'ek-dump-db;help;version' {
            break
        }
        'ek-dump-db;help;help' {
            break
        }
    })

    $completions.Where{ $_.CompletionText -like "$wordToComplete*" } |
        Sort-Object -Property ListItemText
}
