
using namespace System.Management.Automation
using namespace System.Management.Automation.Language

Register-ArgumentCompleter -Native -CommandName 'ek-dump-logs' -ScriptBlock {
    param($wordToComplete, $commandAst, $cursorPosition)

    $commandElements = $commandAst.CommandElements
    $command = @(
        'ek-dump-logs'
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
        'ek-dump-logs' {
            [CompletionResult]::new('--wal-dir', '--wal-dir', [CompletionResultType]::ParameterName, 'Read the WAL from this directory')
            [CompletionResult]::new('--start-snap', '--start-snap', [CompletionResultType]::ParameterName, 'Start after this .snap file instead of the newest')
            [CompletionResult]::new('--start-index', '--start-index', [CompletionResultType]::ParameterName, 'Start after this index, or at it with --raw')
            [CompletionResult]::new('--end-index', '--end-index', [CompletionResultType]::ParameterName, 'Stop before this index')
            [CompletionResult]::new('--entry-type', '--entry-type', [CompletionResultType]::ParameterName, 'Show only these comma-separated entry types')
            [CompletionResult]::new('--stream-decoder', '--stream-decoder', [CompletionResultType]::ParameterName, 'Decode each entry with this program')
            [CompletionResult]::new('--raw', '--raw', [CompletionResultType]::ParameterName, 'Show records as written, including overwritten ones')
            [CompletionResult]::new('--from', '--from', [CompletionResultType]::ParameterName, 'Show entries from this index on')
            [CompletionResult]::new('--to', '--to', [CompletionResultType]::ParameterName, 'Show entries up to this index')
            [CompletionResult]::new('--key', '--key', [CompletionResultType]::ParameterName, 'Show entries that read or write this key')
            [CompletionResult]::new('--prefix', '--prefix', [CompletionResultType]::ParameterName, 'Show entries that read or write keys with this prefix')
            [CompletionResult]::new('-w', '-w', [CompletionResultType]::ParameterName, 'Output format')
            [CompletionResult]::new('--write-out', '--write-out', [CompletionResultType]::ParameterName, 'Output format')
            [CompletionResult]::new('--encryption-config', '--encryption-config', [CompletionResultType]::ParameterName, 'Decrypt Kubernetes objects with the keys in this EncryptionConfiguration')
            [CompletionResult]::new('--archive-path', '--archive-path', [CompletionResultType]::ParameterName, 'File or directory to read inside an archive')
            [CompletionResult]::new('--max-unpacked-size', '--max-unpacked-size', [CompletionResultType]::ParameterName, 'Largest unpacked size to accept (default 128GiB)')
            [CompletionResult]::new('--max-archive-entries', '--max-archive-entries', [CompletionResultType]::ParameterName, 'Most archive entries to accept (default 100000)')
            [CompletionResult]::new('--all', '--all', [CompletionResultType]::ParameterName, 'Show every record with its offset and state, and any damage')
            [CompletionResult]::new('--no-mmap', '--no-mmap', [CompletionResultType]::ParameterName, 'Read files with pread instead of mapping them')
            [CompletionResult]::new('--k8s', '--k8s', [CompletionResultType]::ParameterName, 'Show Kubernetes values as JSON objects')
            [CompletionResult]::new('--show-secrets', '--show-secrets', [CompletionResultType]::ParameterName, 'Show the data of decoded Kubernetes Secrets instead of masking it')
            [CompletionResult]::new('-V', '-V ', [CompletionResultType]::ParameterName, 'Print version')
            [CompletionResult]::new('--version', '--version', [CompletionResultType]::ParameterName, 'Print version')
            [CompletionResult]::new('-h', '-h', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            [CompletionResult]::new('--help', '--help', [CompletionResultType]::ParameterName, 'Print help (see more with ''--help'')')
            break
        }
    })

    $completions.Where{ $_.CompletionText -like "$wordToComplete*" } |
        Sort-Object -Property ListItemText
}
